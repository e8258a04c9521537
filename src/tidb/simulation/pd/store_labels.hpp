// SPDX-License-Identifier: BSD-2-Clause
// How the operator labels a store, and in which zone a pod is.
#pragma once

#include <string>
#include <vector>

#include "tidb/model/live.hpp"
#include "tidb/simulation/input.hpp"

namespace ballast::tidb {

/// The one value that the set's node selector or required node affinity fixes for any of the keys.
std::string pinned_value(const SetSpec& set, const std::vector<std::string>& keys);

/// The label that stands for an availability zone. PD's location labels can have any names, so
/// without `zone` it is the largest one that is no region, rack or host, such as `az` or `dc`.
std::string zone_label_of(const Live& live);

/// The label by which a drain selects these zones: the usual one, unless the stores have the names
/// under another location label.
std::string label_naming(const Live& live, const std::vector<std::string>& zones);

/// The store's value for the label, under its short or its long name; empty if it has none.
std::string place_of_store(const Store& store, const std::string& label);

/// The node labels from which the operator takes a store label, best first.
std::vector<std::string> node_keys_of(const std::string& label);

/// Whether `label` is `name`, or one of Kubernetes' labels that `name` abbreviates.
bool is_short_for(const std::string& name, const std::string& label);

/// PD's location-labels. The spec has them only until PD's own configuration is known.
std::vector<std::string> location_labels_of(const Input& input);

/// The value that the operator copies from the node to a store; empty if there is none.
std::string copied_label(const Input& input, const Machine& node, const std::string& label);

/// Derives the labels of the stores of one set.
class StoreLabeller {
 public:
  /// `domains` are wanted even if the operator does not copy them, because they fail all the same.
  StoreLabeller(const Input& input, const SetSpec& set, std::vector<std::string> domains);

  /// Adds the labels that a store on this node lacks. `node` is null if only its name is known.
  void complete(StoreLabels& labels, const std::string& name, const Machine* node) const;

 private:
  struct Source {
    std::string label;
    std::vector<std::string> node_keys;
    std::string pinned;
    bool is_host = false;
  };
  std::vector<Source> sources_;
};

}  // namespace ballast::tidb
