// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/search/placement/zone.hpp"
#include "../basis/store_changes.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"

#include <array>

namespace ballast::tidb {

namespace {

constexpr std::array kZoneKeys{std::string_view{"topology.kubernetes.io/zone"},
                               std::string_view{"failure-domain.beta.kubernetes.io/zone"},
                               std::string_view{"zone"}};

bool is_zone_key(std::string_view key) { return contains(kZoneKeys, key); }

}  // namespace

ZoneFinder::ZoneFinder(const Input& input, const Capacity& capacity)
    : input_(input), capacity_(capacity) {
  labels_ = input.live.location_labels;
  if (labels_.empty() && input.current) labels_ = input.current->location_labels;
  if (labels_.empty() && !input.live.exists) labels_ = input.desired.location_labels;
  if (const std::string* label = find_where(labels_, is_zone_key)) label_key_ = *label;
  if (!label_key_.empty()) keys_.push_back(label_key_);
  for (const std::string_view key : kZoneKeys) keys_.emplace_back(key);
}

std::string ZoneFinder::of_node(const std::string& name) const {
  const Machine* node = capacity_.node(name);
  if (node == nullptr) return "";
  for (const std::string& key : keys_) {
    if (node->labels.contains(key)) return node->labels.at(key);
  }
  return "";
}

std::string ZoneFinder::of_store(const Store& store) const {
  if (!label_key_.empty() && store.labels.contains(label_key_)) return store.labels.at(label_key_);
  if (!capacity_.is_active()) return "";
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
