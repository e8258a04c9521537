// SPDX-License-Identifier: BSD-2-Clause
// How the processes of a pod start: its variables, the labels of its node, and the localities that
// follow. The rules are those of the operator's pod builder, of fdb-kubernetes-monitor (unified
// image) and of sidecar.py (split image).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "fdb/model/cluster.hpp"

namespace ballast::fdb {

/// The value of an environment variable, or of an argument of fdbserver.
struct StartValue {
  enum class State : std::uint8_t {
    Known,
    Unknown,  ///< the inputs do not show it
    Unset,    ///< nothing defines the variable
    NoLabel,  ///< the node lacks the label behind the variable
  };
  State state = State::Known;
  /// For an unknown value, a placeholder if all pods have the same one, and otherwise empty.
  std::string text{};
  /// Where the value comes from. On one pod and node, equal sources give equal values.
  std::string source{};

  [[nodiscard]] bool is_known() const { return state == State::Known; }
  [[nodiscard]] bool is_missing() const { return state == State::Unset || state == State::NoLabel; }
  [[nodiscard]] bool is_node_name() const { return source == "spec.nodeName"; }
  [[nodiscard]] bool is_node_label() const { return source.starts_with("NODE_LABEL_"); }
};

/// The variables that one pod offers to its monitor configuration.
class PodEnvironment {
 public:
  /// `group` must have a pod, which the operator built from `built_from`. Something outside the
  /// template, such as a webhook or the image, sets the variables in `injected`. All arguments must
  /// outlive the object.
  PodEnvironment(const Cluster& cluster, const ClusterSpec& built_from, const ProcessGroup& group,
                 const std::set<std::string>* injected = nullptr);

  /// The value that replaces `$name`. The sidecar of the split image leaves `$name` as it is
  /// unless sidecarVariables lists it.
  [[nodiscard]] StartValue substitute(const std::string& name) const;
  /// The value that the pod reports to the operator while it runs with the monitor configuration
  /// of `active`. It is known and empty if the pod does not report the variable.
  [[nodiscard]] StartValue report(const std::string& name, const ClusterSpec& active) const;
  /// Why the pod cannot load the monitor configuration of `spec`, with the fix. Empty if it can.
  [[nodiscard]] std::string rejection(const ClusterSpec& spec) const;
  [[nodiscard]] ProcessClass process_class() const { return group_.process_class; }

 private:
  using Leaves = std::map<std::string, std::string>;

  [[nodiscard]] bool is_split() const { return pod_.image_type == ImageType::Split; }
  [[nodiscard]] const std::string* leaf(const std::string& path) const;
  [[nodiscard]] bool has_leaves(const std::string& prefix) const;
  [[nodiscard]] bool passes(const std::string& list, std::string_view argument) const;
  [[nodiscard]] bool is_substituted(const std::string& name) const;
  [[nodiscard]] bool watches_node() const;
  [[nodiscard]] StartValue of_field(const std::string& path) const;
  [[nodiscard]] StartValue of_node_label(const std::string& name) const;
  [[nodiscard]] std::optional<StartValue> of_operator(const std::string& name) const;
  [[nodiscard]] StartValue of_container(const std::string& container,
                                        const std::string& name) const;
  [[nodiscard]] std::string advice(const std::string& name, const StartValue& value) const;

  const Cluster& cluster_;
  const ClusterSpec& spec_;
  const ProcessGroup& group_;
  const Pod& pod_;
  const std::set<std::string>* injected_;
  bool is_whole_;         ///< `leaves_` has the variables that the operator adds
  const Leaves& leaves_;  ///< of the pod if it was given whole, and otherwise of its template
};

/// A locality that no argument sets is known and empty.
struct Localities {
  StartValue zone, machine, data_hall, data_center;
};

/// The localities of a process that starts in the pod with the monitor configuration of `spec`.
Localities localities_of(const ClusterSpec& spec, const PodEnvironment& environment);

/// Whether the sidecar substitutes the variable although sidecarVariables does not list it.
bool is_sidecar_default(std::string_view name);

/// The variable that the operator passes as locality_zoneid.
std::string zone_variable(const ClusterSpec& spec);

/// The variables that the class's monitor configuration takes its localities and custom parameters
/// from.
std::vector<std::string> configured_variables(const ClusterSpec& spec, ProcessClass c);

/// The value of the label that the monitor offers as the variable `name`, or null.
const std::string* label_behind(const std::map<std::string, std::string>& labels,
                                std::string_view name);

/// The variables that healthy processes use although their templates do not define them.
std::set<std::string> injected_variables(const Cluster& cluster);

}  // namespace ballast::fdb
