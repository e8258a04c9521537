// SPDX-License-Identifier: BSD-2-Clause
#include "kube/volume_binder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <numeric>
#include <string_view>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/quantity.hpp"

namespace ballast::kube {
namespace {

/// The binding of a claim that was deleted. A new claim of the same name has nothing of the old
/// one.
constexpr std::size_t kDeleted = std::numeric_limits<std::size_t>::max();

std::string claim_key(const std::string& name_space, const std::string& claim) {
  std::string key;
  key.reserve(name_space.size() + 1 + claim.size());
  key.append(name_space).append("/").append(claim);
  return key;
}

/// The requirement that ties a local volume to one node by host name or node name; null for zonal
/// and network volumes.
const Requirement* host_requirement(const PersistentVolume& volume) {
  if (volume.node_terms.size() != 1) return nullptr;
  const NodeTerm& term = volume.node_terms.front();
  for (const Selector* selector : {&term.labels, &term.fields}) {
    for (const Requirement& rule : *selector) {
      const bool names_host = rule.key == "kubernetes.io/hostname" || rule.key == "metadata.name";
      if (names_host && rule.op == Requirement::Op::In && rule.values.size() == 1) return &rule;
    }
  }
  return nullptr;
}

bool can_serve(const PersistentVolume& volume, const ClaimRequest& claim) {
  const auto offers = [&](const std::string& mode) {
    return volume.access_modes.empty() || contains(volume.access_modes, mode);
  };
  return volume.bytes >= claim.bytes && volume.is_block == claim.is_block &&
         selects(claim.selector, volume.labels) && std::ranges::all_of(claim.access_modes, offers);
}

}  // namespace

struct VolumeBinder::Index {
  std::map<std::string, std::size_t> by_name;  ///< empty if no claim could name a volume
  std::map<std::string, std::size_t> by_claim;
  std::map<std::string, const ExistingClaim*> claims;
  std::vector<std::optional<std::size_t>> node_of;  ///< by volume; only local volumes have one
  /// These three list volumes by ascending size.
  std::vector<std::size_t> all;
  std::vector<std::vector<std::size_t>> local;  ///< by node
  std::vector<std::size_t> shared;              ///< unclaimed volumes that are not local
  std::set<std::string> static_classes;         ///< a guess, used if no StorageClass is given
  const StorageClass* default_class = nullptr;

  explicit Index(const SchedulingState& state)
      : node_of(state.volumes.size()), all(state.volumes.size()), local(state.nodes.size()) {
    std::multimap<std::string_view, std::size_t> hosts;
    for (std::size_t i = 0; i < state.nodes.size(); ++i) {
      hosts.emplace(state.nodes[i].name, i);
      const auto label = state.nodes[i].labels.find("kubernetes.io/hostname");
      if (label != state.nodes[i].labels.end() && label->second != state.nodes[i].name)
        hosts.emplace(label->second, i);
    }
    std::iota(all.begin(), all.end(), 0);
    std::ranges::stable_sort(all, {}, [&](std::size_t i) { return state.volumes[i].bytes; });
    for (const std::size_t i : all) add_volume(state, hosts, i);
    for (const ExistingClaim& claim : state.claims)
      claims.emplace(claim_key(claim.name_space, claim.request.name), &claim);
    for (const StorageClass& one : state.classes) {
      if (one.is_default && (default_class == nullptr || one.created > default_class->created))
        default_class = &one;
    }
  }

  void add_volume(const SchedulingState& state,
                  const std::multimap<std::string_view, std::size_t>& hosts, std::size_t i) {
    const PersistentVolume& volume = state.volumes[i];
    if (!state.claims.empty()) by_name.emplace(volume.name, i);
    if (!volume.claim.empty()) by_claim.emplace(claim_key(volume.claim_namespace, volume.claim), i);
    const Requirement* host = host_requirement(volume);
    if (host == nullptr) {
      if (volume.available) shared.push_back(i);
      return;
    }
    // Dynamic provisioners name a volume after the UID of its claim.
    if (!volume.name.starts_with("pvc-")) static_classes.insert(volume.storage_class);
    const auto [first, last] = hosts.equal_range(host->values.front());
    for (auto node = first; node != last && !node_of[i]; ++node) {
      if (selects(volume.node_terms, state.nodes[node->second])) node_of[i] = node->second;
    }
    if (node_of[i]) local[*node_of[i]].push_back(i);
  }
};

VolumeBinder::VolumeBinder(std::shared_ptr<const SchedulingState> state)
    : state_(std::move(state)), index_(std::make_shared<const Index>(*state_)) {
  for (const PersistentVolume& volume : state_->volumes) available_.push_back(volume.available);
}

const ExistingClaim* VolumeBinder::existing(const PodRules& pod, const ClaimRequest& claim) const {
  if (index_->claims.empty()) return nullptr;
  const std::string key = claim_key(pod.name_space, claim.name);
  if (lookup(bound_, key) == kDeleted) return nullptr;
  const auto found = index_->claims.find(key);
  return found == index_->claims.end() ? nullptr : found->second;
}

std::optional<std::size_t> VolumeBinder::volume_of(const PodRules& pod,
                                                   const ClaimRequest& claim) const {
  const std::string key = claim_key(pod.name_space, claim.name);
  if (const auto found = bound_.find(key); found != bound_.end())
    return found->second == kDeleted ? std::nullopt : std::optional(found->second);
  if (const ExistingClaim* stored = existing(pod, claim)) {
    const auto found = index_->by_name.find(stored->volume);
    if (found != index_->by_name.end()) return found->second;
  }
  // A claimRef written by hand may lack the namespace.
  auto found = index_->by_claim.find(key);
  if (found == index_->by_claim.end()) found = index_->by_claim.find(claim_key("", claim.name));
  return found == index_->by_claim.end() ? std::nullopt : std::optional(found->second);
}

/// Whether the claim has a volume that the state does not list.
bool VolumeBinder::is_bound_elsewhere(const PodRules& pod, const ClaimRequest& claim) const {
  const ExistingClaim* stored = existing(pod, claim);
  return !claim.mounted_on.empty() || (stored != nullptr && !stored->volume.empty()) ||
         provisioned_.contains(claim_key(pod.name_space, claim.name));
}

StorageClass VolumeBinder::class_of(const ClaimRequest& claim) const {
  if (!claim.storage_class && index_->default_class != nullptr) return *index_->default_class;
  const std::string name = claim.storage_class.value_or("");
  if (state_->classes.empty()) return {name, false, !index_->static_classes.contains(name)};
  const auto found = std::ranges::find(state_->classes, name, &StorageClass::name);
  // Without a StorageClass, the claim binds at once to an existing volume, or never.
  return found == state_->classes.end() ? StorageClass{name, false, false, false} : *found;
}

bool VolumeBinder::needs_local(const ClaimRequest& claim) const {
  return !class_of(claim).provisions;
}

std::string VolumeBinder::match_unbound(const ClaimRequest& claim,
                                        const StorageClass& storage_class, std::size_t node,
                                        Match& match) const {
  const Machine& machine = state_->nodes[node];
  std::optional<std::size_t> best;
  const auto consider = [&](const std::vector<std::size_t>& volumes) {
    for (const std::size_t i : volumes) {
      const PersistentVolume& volume = state_->volumes[i];
      if (!available_[i] || volume.storage_class != storage_class.name) continue;
      const auto is_chosen = [i](const auto& chosen) { return chosen.second == i; };
      if (!can_serve(volume, claim) || std::ranges::any_of(match.volumes, is_chosen)) continue;
      if (storage_class.waits_for_pod && !selects(volume.node_terms, machine)) continue;
      if (!best || volume.bytes < state_->volumes[*best].bytes) best = i;
      return;
    }
  };
  if (storage_class.waits_for_pod) {
    consider(index_->local[node]);
    consider(index_->shared);
  } else {
    consider(index_->all);
  }
  if (best) {
    match.volumes.emplace(claim.name, *best);
    if (storage_class.waits_for_pod || selects(state_->volumes[*best].node_terms, machine))
      return {};
    return "volume node affinity conflict";
  }
  if (storage_class.provisions && claim.selector.empty()) {
    if (selects(storage_class.allowed_topologies, machine)) return "";
    return fmt::format("outside the allowed topologies of {}", storage_class.name);
  }
  if (!claim.storage_class && storage_class.name.empty() && !state_->classes.empty())
    return "no default StorageClass";
  if (is_missing_class(*state_, storage_class.name))
    return fmt::format("the StorageClass {} does not exist", storage_class.name);
  return fmt::format("no free volume of StorageClass {} with {}", storage_class.name,
                     format_bytes(claim.bytes));
}

VolumeBinder::Claims VolumeBinder::claims_of(const PodRules& pod) const {
  Claims claims;
  for (const ClaimRequest& claim : pod.claims) {
    if (const auto volume = volume_of(pod, claim)) {
      const auto host = index_->node_of[*volume];
      claims.bound.emplace_back(
          state_->volumes[*volume].node_terms,
          host ? "its volume is on " + state_->nodes[*host].name : "volume node affinity conflict");
    } else if (!is_bound_elsewhere(pod, claim)) {
      const ExistingClaim* stored = existing(pod, claim);
      const ClaimRequest& request = stored == nullptr ? claim : stored->request;
      claims.unbound.emplace_back(&request, class_of(request));
    } else if (!claim.mounted_on.empty() && needs_local(claim)) {
      const NodeTerm host{{}, {{"metadata.name", Requirement::Op::In, {claim.mounted_on}}}};
      claims.bound.emplace_back(std::vector{host}, "its volume is on " + claim.mounted_on);
    }
  }
  std::ranges::stable_sort(claims.unbound, {}, [](const auto& one) { return one.first->bytes; });
  return claims;
}

VolumeBinder::Match VolumeBinder::match(const Claims& claims, std::size_t node) const {
  for (const auto& [terms, refusal] : claims.bound) {
    if (!selects(terms, state_->nodes[node])) return {refusal, {}};
  }
  Match result;
  for (const auto& [claim, storage_class] : claims.unbound) {
    result.refusal = match_unbound(*claim, storage_class, node, result);
    if (!result.refusal.empty()) break;
  }
  return result;
}

void VolumeBinder::bind(const PodRules& pod, const Match& match) {
  for (const auto& [claim, volume] : match.volumes) {
    available_[volume] = false;
    bound_[claim_key(pod.name_space, claim)] = volume;
  }
  for (const ClaimRequest& claim : pod.claims) {
    if (!volume_of(pod, claim) && !is_bound_elsewhere(pod, claim))
      provisioned_.insert(claim_key(pod.name_space, claim.name));
  }
}

bool VolumeBinder::release(const std::string& name_space, const std::string& claim) {
  PodRules owner;
  owner.name_space = name_space;
  const auto volume = volume_of(owner, {claim});
  bound_[claim_key(name_space, claim)] = kDeleted;
  provisioned_.erase(claim_key(name_space, claim));
  if (!volume || !index_->node_of[*volume]) return false;
  const PersistentVolume& freed = state_->volumes[*volume];
  if (freed.is_retained || !needs_local({claim, freed.storage_class})) return false;
  available_[*volume] = true;
  return true;
}

std::optional<std::size_t> VolumeBinder::bound_node(const PodRules& pod) const {
  for (const ClaimRequest& claim : pod.claims) {
    const auto volume = volume_of(pod, claim);
    if (volume && index_->node_of[*volume]) return index_->node_of[*volume];
  }
  return std::nullopt;
}

std::map<std::string, std::int64_t> VolumeBinder::free_on(std::size_t node) const {
  std::map<std::string, std::int64_t> counts;
  for (const std::size_t i : index_->local[node]) {
    const PersistentVolume& volume = state_->volumes[i];
    if (available_[i])
      ++counts[fmt::format("{} {}", volume.storage_class, format_bytes(volume.bytes))];
  }
  return counts;
}

std::vector<CodedText> VolumeBinder::assumptions(const PodRules& pod) const {
  std::vector<CodedText> list;
  for (const ClaimRequest& claim : pod.claims) {
    if (volume_of(pod, claim) || provisioned_.contains(claim_key(pod.name_space, claim.name)))
      continue;
    const StorageClass storage_class = class_of(claim);
    const std::string name = storage_class.name.empty() ? "the default StorageClass"
                                                        : "StorageClass " + storage_class.name;
    if (is_bound_elsewhere(pod, claim)) {
      if (!storage_class.provisions && !claim.mounted_on.empty()) continue;
      list.push_back({"A-VOLUME-AFFINITY",
                      "recreated pods can mount their volumes on any node (their "
                      "PersistentVolumes were not given)"});
    } else if (!storage_class.waits_for_pod) {
      list.push_back({"A-IMMEDIATE-BINDING",
                      fmt::format("{} picks volumes that the new pods can reach (it binds "
                                  "immediately, before a node is chosen)",
                                  name)});
    } else if (storage_class.provisions) {
      list.push_back(
          {"A-PROVISIONING", fmt::format("{} can provision a volume for each new pod", name)});
    }
  }
  return list;
}

bool is_missing_class(const SchedulingState& state, const std::string& name) {
  return !name.empty() && !state.classes.empty() &&
         !contains(state.classes, name, &StorageClass::name) &&
         !contains(state.volumes, name, &PersistentVolume::storage_class);
}

std::string missing_class_advice(const SchedulingState& state, const std::string& name) {
  const auto names = mapped(state.classes, &StorageClass::name);
  const std::vector<std::string_view> known(names.begin(), names.end());
  const auto similar = nearest(name, known);
  return fmt::format("create the StorageClass {}, or correct its name ({})", name,
                     similar ? fmt::format("the nearest is {}", *similar)
                             : "the existing classes: " + listed(names, 10));
}

}  // namespace ballast::kube
