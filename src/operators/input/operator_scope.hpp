// SPDX-License-Identifier: BSD-2-Clause
// How an operator was started, and which clusters it therefore reconciles.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "doc/tree.hpp"

namespace ballast::operators {

/// An empty field sets no limit. A value that only the running pod knows is empty too.
struct OperatorScope {
  std::string name_space;
  std::string selector;  ///< for the labels of the clusters, as in "a=b,c!=d"

  [[nodiscard]] bool selects(const doc::Tree& cluster) const;
};

/// The container's `command`, followed by its `args`.
std::vector<std::string> command_line(const doc::Tree& container);

/// `container` runs the FoundationDB operator or TiDB Operator, in `own_namespace`.
OperatorScope read_operator_scope(const doc::Tree& container, const std::string& own_namespace);

enum class OperatorProduct : std::uint8_t { Fdb, TidbV1, TidbV2 };

/// Whether operator_pods() would accept the container for some cluster.
bool runs_any_operator(const doc::Tree& container);

struct WatchedCluster {
  const doc::Tree& resource;
  std::string name_space;  ///< empty if no input names it
  OperatorProduct product;
};

/// A pod or a Deployment that runs an operator. It points into the objects.
struct OperatorPod {
  const doc::Tree* object;
  const doc::Tree* spec;
  const doc::Tree* container;

  /// Its command line, in which Kubernetes has replaced each $(NAME) with a variable of the
  /// container. A variable whose value the manifest does not show stays in that form.
  [[nodiscard]] std::vector<std::string> arguments() const;
  [[nodiscard]] bool is_deployment() const;
  [[nodiscard]] bool is_stopped() const;
  /// Why it does not reconcile the cluster; empty if it may.
  [[nodiscard]] std::string exclusion_of(const WatchedCluster& cluster) const;
};

/// Keeps only the better ones, if there are any.
void prefer_pods(std::vector<OperatorPod>& pods,
                 const std::function<bool(const OperatorPod&)>& is_better);

/// The likeliest operators of the cluster: those that watch it, and among them those in its
/// namespace.
std::vector<OperatorPod> operator_pods(const std::vector<doc::Tree>& objects,
                                       const WatchedCluster& cluster);

}  // namespace ballast::operators
