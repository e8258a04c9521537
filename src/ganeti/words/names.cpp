// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/words/names.hpp"

namespace ballast::ganeti {
namespace {

std::string place_by(std::string Node::*word, const Cluster& cluster, const Placement& at) {
  const std::string& primary = cluster[at.primary].*word;
  return at.secondary.is_none() ? primary : primary + ":" + cluster[at.secondary].*word;
}

}  // namespace

std::string place_names(const Cluster& cluster, const Placement& placement) {
  return place_by(&Node::name, cluster, placement);
}

std::string place_aliases(const Cluster& cluster, const Placement& placement) {
  return place_by(&Node::alias, cluster, placement);
}

std::string unit_names(const Cluster& cluster) {
  std::string names;
  for (const StorageKey& key : cluster.storage_keys)
    names += (names.empty() ? "" : ", ") + to_string(key);
  return names;
}

}  // namespace ballast::ganeti
