// SPDX-License-Identifier: BSD-2-Clause
// The calls of the user's kubectl.
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/run_main.hpp"
#include "core/result.hpp"
#include "doc/tree.hpp"
#include "kubectl/cluster_kinds.hpp"
#include "repository/process.hpp"

namespace ballast::kubectl {

// The calls of the user's kubectl. Every call is a read, a server-side dry run or an exec.

struct Failure {
  enum class Kind { Denied, UnknownResource, TimedOut, Other };
  Kind kind = Kind::Other;
  std::string message;  ///< one line
};

template <class T>
using Reply = std::expected<T, Failure>;

using Keys = std::span<const std::string_view>;

/// The outcome of listing a resource in several namespaces.
struct Listing {
  std::map<std::string, Failure> failures;  ///< by namespace
  bool is_cluster_wide = false;             ///< the objects of all namespaces have arrived
};

/// Whether Client::list_in begins with one call for all namespaces.
bool is_cluster_wide(const std::set<std::string>& namespaces);
Listing failed_listing(const std::set<std::string>& namespaces, const Failure& failure);
/// `item` is the text of the object that cannot be parsed, or empty if the list is incomplete.
Failure invalid_list(std::string_view verb, std::string_view subject, std::string_view item);
/// The JSON of an object, as Client::list would pass it on.
std::string without_fields(std::string_view object, Keys skipped);

struct Printed {
  std::string output;
  std::string summary;  ///< standard output and standard error in one line, for an error message
};

class Client {
 public:
  Client(Words connection_flags, cli::Streams& streams)
      : connection_flags_(std::move(connection_flags)), streams_(streams) {}

  /// Empty: the namespace of the kubeconfig context.
  void set_namespace(std::string name_space) { namespace_ = std::move(name_space); }
  [[nodiscard]] const std::string& name_space() const { return namespace_; }

  /// Lists objects and passes them on one at a time, so that a large list is never held in memory.
  /// A list or a mapping under one of the `skipped` keys, at any depth, arrives empty, unless
  /// `needs_all` is true for the object without them.
  Reply<void> list(const Words& arguments, const std::function<void(doc::Tree)>& take,
                   Keys skipped = {}, bool (*needs_all)(const doc::Tree&) = nullptr);
  Reply<Objects> list(const Words& arguments);
  /// Passes on the kind and the JSON of each object, of which only the top level is checked.
  Reply<void> list_texts(Words arguments, std::chrono::seconds time_limit,
                         const std::function<void(std::string_view, std::string_view)>& take);
  /// Lists each object once, and passes it on with its namespace. Several namespaces share one
  /// cluster-wide call unless that is denied. No namespaces means all, and "" that of the context.
  Listing list_in(const std::set<std::string>& namespaces, const Words& arguments,
                  const std::function<void(const std::string&, doc::Tree)>& take);
  /// The result is empty if the object does not exist.
  Reply<Objects> get(const std::string& resource, const std::string& name);
  /// The qualified names of the resources of an API group.
  Reply<Words> resources(const std::string& group);
  /// kubectl reports a resource as unknown both if its CRD is missing and if the discovery of its
  /// API group has failed. This returns the second case as a failure of the kind Other.
  Failure explain_unknown(const Failure& failure, const ClusterKind& kind);
  /// The objects as the server would store them. `arguments` start with apply or patch.
  Reply<Objects> dry_run(Words arguments);
  /// Fails unless the command in the container ends with status 0.
  Reply<Printed> exec(const std::string& pod, const std::string& container, const Words& command);
  /// For a command that prints a mapping with one large list. It passes the items on like list(),
  /// and has no time limit.
  Reply<void> exec_list(const std::string& pod, const std::string& container, const Words& command,
                        const std::function<void(doc::Tree)>& take);
  /// Runs kubectl kustomize, or kustomize itself if kubectl is not installed.
  Reply<std::string> kustomize(const std::string& directory);

 private:
  [[nodiscard]] Words command_line(Words arguments) const;
  Reply<repo::ProcessEnd> run(repo::Process process);
  Reply<void> call(repo::Process process, bool forwards_warnings);
  Reply<void> call_for_items(const Words& arguments, const std::function<void(doc::Tree)>& take,
                             Keys skipped, bool (*needs_all)(const doc::Tree&));
  Reply<Objects> call_for_objects(Words arguments);

  Words connection_flags_;
  std::string namespace_;
  std::map<const ClusterKind*, Failure> explained_;
  cli::Streams& streams_;
};

}  // namespace ballast::kubectl
