// SPDX-License-Identifier: BSD-2-Clause
// Kubernetes objects as kubectl prints them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "kube/object.hpp"

namespace ballast::kube {

// Objects of Kubernetes as kubectl prints them, as far as planners look at them.

/// A part of an object that cannot be read.
struct Unreadable {
  std::string kind;  ///< of the object
  std::string name;  ///< of the object
  std::string path;  ///< "spec.resources.requests.storage"
  const doc::Tree& value;
  std::string message;
};
/// Told of each. May be empty.
using Complain = std::function<void(const Unreadable&)>;

/// An entry of `conditions`.
struct Condition {
  std::string type;
  bool holds = false;
  std::string reason;
  std::string message;
  std::optional<std::int64_t> since{};  ///< of its last transition
};

struct Pod {
  ObjectMeta meta;
  std::string owner;  ///< name of the StatefulSet that it belongs to; empty: none
  std::string machine;
  std::string phase;
  std::vector<Condition> conditions;
  bool requests_known = false;  ///< a container says what it asks for
  std::int64_t cpu_milli = 0;
  std::int64_t memory_bytes = 0;
  std::string waiting_reason;  ///< of a container that does not start
  std::vector<std::string> claims;

  [[nodiscard]] bool is_leaving() const { return !meta.deletion_timestamp.empty(); }
  /// Nothing where the pod does not say.
  [[nodiscard]] std::optional<bool> is_ready() const;
};

struct Claim {
  ObjectMeta meta;
  std::string storage_class;
  std::string volume;
  std::optional<std::int64_t> request_bytes;
  std::optional<std::int64_t> capacity_bytes;
};

struct Taint {
  std::string key;
  std::string value;
  std::string effect;
  std::optional<std::int64_t> since{};
};

/// What Kubernetes calls a node.
struct Machine {
  std::string name;
  std::map<std::string, std::string> labels;
  std::vector<Taint> taints;
  bool ready = true;
  bool unschedulable = false;
  std::int64_t cpu_milli = 0;     ///< allocatable
  std::int64_t memory_bytes = 0;  ///< allocatable
  std::int64_t used_cpu_milli = 0;
  std::int64_t used_memory_bytes = 0;
  std::optional<std::int64_t> max_pods;
  /// Allocatable ephemeral storage, huge pages and extended resources, in whole units.
  std::map<std::string, std::int64_t> other_resources{};
  bool is_deleted{};
  std::string
      pressure{};  ///< a condition such as DiskPressure, under which the kubelet evicts pods
};

std::vector<Condition> read_conditions(const doc::Tree* list);
std::vector<Taint> read_taints(const doc::Tree* list);
/// Texts of a mapping; empty where there is none.
std::map<std::string, std::string> read_texts(const doc::Tree* map);

/// As much of the metadata as can be read.
ObjectMeta meta_of(const doc::Tree& object);

// `object` is of that kind.
Pod read_pod(const doc::Tree& object, const Complain& complain);
Claim read_claim(const doc::Tree& object, const Complain& complain);
Machine read_machine(const doc::Tree& object, const Complain& complain);

/// The number at the end of the name of a StatefulSet's pod.
std::optional<std::int64_t> ordinal_of(std::string_view pod);

// Files of Kubernetes objects.

/// doc::parse_manifests, and names of objects are names (is_object_name). Absent or empty ones are
/// nobody's error here.
Result<std::vector<doc::Tree>> parse_documents(std::string_view text, const std::string& file);
Result<std::vector<doc::Tree>> parse_documents(std::string_view text, const std::string& file,
                                               std::vector<CodedText>* repeats);

/// Documents flattened to objects: a List (kind ends with "List", or `items`) gives its items.
std::vector<doc::Tree> flatten_lists(std::vector<doc::Tree> documents);

// What kubectl, pd-ctl and fdbcli print besides a response, and instead of one.

/// The Error::code of a file that holds an error message instead of a response.
inline constexpr std::string_view kFailedQuery = "failed-query";

inline constexpr std::string_view kRulesAreOff = "placement rules feature is disabled";

/// Checks metadata.name and metadata.namespace of the object, and of the items if it is a list.
Status check_object_names(const doc::Tree& document);

/// Whether pd-ctl says that the placement rules are off, or that a scheduler does not run.
bool is_feature_off(std::string_view text);

/// `text` with its notices and prompts replaced by empty lines, which keeps the line numbers. None
/// if it has no notice. With `is_anywhere`, notices also count between and after the responses.
std::optional<std::string> without_notices(std::string_view text, bool is_anywhere);

/// Whether an object or a list begins here, unlike in a log line, a template or an INI file.
bool starts_json(std::string_view line);

/// The error messages in a program's output. Empty if the text also has prose, as a log or a note
/// that quotes such a message does.
std::vector<std::string_view> failure_lines(std::string_view text);

/// The error for a saved error message. Without `is_anywhere`, the text must start with it.
std::optional<Error> failed_query(std::string_view text, const std::string& file, bool is_anywhere);

}  // namespace ballast::kube
