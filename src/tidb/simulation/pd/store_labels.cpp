// SPDX-License-Identifier: BSD-2-Clause
// Both operators copy PD's location-labels from the node to the store, and v1 also storeLabels.
#include "tidb/simulation/pd/store_labels.hpp"

#include <algorithm>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {
namespace {

std::string first_label(const Machine* node, const std::vector<std::string>& keys) {
  for (const std::string& key : keys) {
    if (node != nullptr && node->labels.contains(key)) return node->labels.at(key);
  }
  return "";
}

/// Those of PD's configuration, and then those that only its placement rules have.
std::vector<std::string> reported_location_labels(const Live& live) {
  std::vector<std::string> labels = live.location_labels;
  for (const PlacementRule& rule : pd_scheduling_of(live).rules) {
    for (const std::string& label : rule.location_labels) append_once(labels, label);
  }
  return labels;
}

}  // namespace

std::vector<std::string> node_keys_of(const std::string& label) {
  if (label == "host") return {label, "kubernetes.io/hostname"};
  if (label != "zone" && label != "region") return {label};
  return {label, "topology.kubernetes.io/" + label, "failure-domain.beta.kubernetes.io/" + label};
}

std::string zone_label_of(const Live& live) {
  const auto has_zone = [](const Store& store) { return !place_of_store(store, "zone").empty(); };
  if (std::ranges::any_of(live.stores, has_zone)) return "zone";

  const std::vector<std::string> labels = reported_location_labels(live);
  const auto is_zone = [](const std::string& label) { return is_short_for("zone", label); };
  const std::string* other = find_where(labels, [](const std::string& label) {
    return !is_short_for("region", label) && label != "rack" && !is_short_for("host", label);
  });
  return other == nullptr || std::ranges::any_of(labels, is_zone) ? "zone" : *other;
}

std::string label_naming(const Live& live, const std::vector<std::string>& zones) {
  std::vector<std::string> labels = reported_location_labels(live);
  // Without PD's configuration, any label of a store may be a location label.
  if (labels.empty()) {
    for (const Store& store : live.stores) {
      for (const auto& [label, value] : store.labels) append_once(labels, label);
    }
  }
  labels.insert(labels.begin(), zone_label_of(live));

  const std::string* found = find_where(labels, [&](const std::string& label) {
    return !is_short_for("host", label) && std::ranges::any_of(live.stores, [&](const Store& one) {
      return contains(zones, place_of_store(one, label));
    });
  });
  return found == nullptr ? labels.front() : *found;
}

std::string place_of_store(const Store& store, const std::string& label) {
  const std::vector<std::string> keys = node_keys_of(label);
  for (const auto& [key, value] : store.labels) {
    if (contains(keys, key)) return value;
  }
  return "";
}

std::string pinned_value(const SetSpec& set, const std::vector<std::string>& keys) {
  for (const std::string& key : keys) {
    const auto selector = set.placement.node_selector.find(key);
    if (selector != set.placement.node_selector.end()) return selector->second;
  }
  std::string value;
  for (const auto& term : set.placement.node_terms) {
    std::string here;
    for (const Requirement& requirement : term) {
      const bool fixes = requirement.op == Requirement::Op::In && requirement.values.size() == 1;
      if (fixes && contains(keys, requirement.key)) here = requirement.values.front();
    }
    if (here.empty() || (!value.empty() && here != value)) return "";
    value = here;
  }
  return value;
}

bool is_short_for(const std::string& name, const std::string& label) {
  return contains(node_keys_of(name), label);
}

std::vector<std::string> location_labels_of(const Input& input) {
  if (!input.live.location_labels.empty() || input.live.max_replicas)
    return input.live.location_labels;
  return (input.current ? *input.current : input.desired).location_labels;
}

std::string copied_label(const Input& input, const Machine& node, const std::string& label) {
  // Before v1.4, the operator knew only the short name of the host.
  if (input.options.profile == Profile::V10 && label != "host") return lookup(node.labels, label);
  return first_label(&node, node_keys_of(label));
}

StoreLabeller::StoreLabeller(const Input& input, const SetSpec& set,
                             std::vector<std::string> domains) {
  for (const std::string& label : location_labels_of(input)) append_once(domains, label);
  for (const doc::Tree& label : doc::items_of(set.block ? set.block->find("storeLabels") : nullptr))
    append_once(domains, label.text());
  for (const std::string& label : domains) {
    const std::vector<std::string> keys = node_keys_of(label);
    sources_.push_back({label, keys, pinned_value(set, keys), is_short_for("host", label)});
  }
}

void StoreLabeller::complete(StoreLabels& labels, const std::string& name,
                             const Machine* node) const {
  for (const Source& source : sources_) {
    if (labels.contains(source.label)) continue;
    std::string value = first_label(node, source.node_keys);
    if (value.empty()) value = source.pinned;
    if (value.empty() && source.is_host) value = name;
    if (!value.empty()) labels[source.label] = std::move(value);
  }
}

ZoneFinder::ZoneFinder(const Input& input, const Capacity& capacity)
    : input_(input),
      capacity_(capacity),
      labels_(location_labels_of(input)),
      keys_(node_keys_of("zone")) {
  if (const auto* label =
          find_where(labels_, [&](const auto& one) { return contains(keys_, one); })) {
    label_key_ = *label;
    keys_.insert(keys_.begin(), label_key_);
  }
}

std::string ZoneFinder::of_node(const std::string& node) const {
  return first_label(capacity_.node(node), keys_);
}

std::string ZoneFinder::of_store(const Store& store) const {
  if (!label_key_.empty() && store.labels.contains(label_key_)) return store.labels.at(label_key_);
  if (!capacity_.is_active())
    return is_pd_only(input_.live) ? place_of_store(store, zone_label_of(input_.live)) : "";
  for (const LiveSet& set : input_.live.of(Component::Tikv)) {
    if (const LivePod* pod = find_by(set.pods, store.pod, &LivePod::name))
      return of_node(pod->node);
  }
  return "";
}

std::string ZoneFinder::pinned_to(const SetSpec& set) const { return pinned_value(set, keys_); }

std::string ZoneFinder::of_pod(const std::string& pod, const SetSpec& set) const {
  if (std::string zone = pinned_to(set); !zone.empty()) return zone;
  if (row_of(set.component).holds_regions()) {
    if (const Store* store = input_.live.store_of(pod)) {
      if (std::string zone = of_store(*store); !zone.empty()) return zone;
    }
  }
  return of_node(capacity_.node_of(pod));
}

}  // namespace ballast::tidb
