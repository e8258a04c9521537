// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/replay.hpp"

#include "core/contains.hpp"
#include "core/find.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/input.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

namespace ballast::tidb {

namespace {

/// The pod of the name; where the plan knew none, one that leaves, or one that is still outdated.
LivePod* instance(LiveSet& set, const std::string& name, bool leaves) {
  if (LivePod* named = find_by(set.pods, name, &LivePod::name)) return named;
  if (!name.ends_with('?') || set.pods.empty()) return nullptr;
  if (!leaves)
    return find_where(set.pods, [](const LivePod& p) { return !p.updated && !p.marked; });
  LivePod* marked = find_by(set.pods, true, &LivePod::marked);
  return marked != nullptr ? marked : &set.pods.front();
}

void finish_rolling(LiveSet& set) {
  // A pod that is not ready keeps the StatefulSet from calling its update complete.
  if (!std::ranges::all_of(set.pods, [](const LivePod& p) { return p.updated && p.ready; })) return;
  set.current_revision = set.update_revision;
  set.generation_pending = false;
}

class Applier {
 public:
  explicit Applier(Input input) : result_(std::move(input)), live_(result_.live) {
    for (const Store& store : live_.stores) next_store_ = std::max(next_store_, store.id + 1);
    for (const Member& member : live_.members) next_member_ = std::max(next_member_, member.id + 1);
    for (const LiveSet& set : all_sets(live_)) {
      for (const LivePod& pod : set.pods) given_pods_.insert(pod.name);
    }
    for (LiveSet& set : all_sets(live_)) name_instances(set);
  }

  void apply(const Line& step) {
    ++n_;
    if (step.action == Action::CreateDiscovery) live_.exists = true;
    if (!step.component) return;
    if (row_of(*step.component).is_optional) changed_.insert(*step.component);
    LiveSet* set = live_.find(*step.component, step.set);
    const SetSpec* wished = result_.desired.find(*step.component, step.set);
    if (step.action == Action::CreateStatefulSet && wished != nullptr) return create(*wished, step);
    if (step.action == Action::UpdateService) return services(step);
    if (step.action == Action::Wait) return wait(step, set);
    if (set == nullptr) return;
    if (wished != nullptr && (is_scaling(step) || step.replaces_volumes))
      begin_replacement(*set, *wished);
    if (wished != nullptr && step.replaces_volumes) return renew(*set, *wished, step);
    change(*set, wished, step);
  }

  Input take() {
    for (const SetSpec* spec : replaced_) {
      LiveSet* set = live_.find(spec->component, spec->name);
      if (set == nullptr) continue;
      set->is_replacing =
          is_replacement_due(live_, *set, *spec) || contains(set->pods, false, &LivePod::ready);
      if (!set->is_replacing) set->rolling_update = !spec->on_delete;
    }
    for (const Component c : changed_) {
      const auto& sets = live_.of(c);
      // A busy phase holds other components back, so it must end with the work that it stands for.
      if (live_.phase_of(c) != "Suspend" && std::ranges::none_of(sets, &LiveSet::rolling))
        live_.phase_of(c).clear();
      live_.other_phases.erase(std::string(name_of(c)));
    }
    return std::move(result_);
  }

 private:
  bool is_v2() const { return result_.options.profile == Profile::V2; }

  /// A pod that has just started on the newest template. Under operator v2, a name that is unknown
  /// or taken is replaced by one with six letters and digits.
  LivePod new_pod(const LiveSet& set, const std::string& name, std::int64_t ordinal) {
    LivePod pod;
    pod.name = name;
    while (is_v2() && (pod.name.ends_with('?') || contains(set.pods, pod.name, &LivePod::name) ||
                       given_pods_.contains(pod.name)))
      pod.name = fmt::format("{}-n{:05}", set.statefulset, ++names_);
    pod.ordinal = ordinal;
    pod.revision = set.update_revision;
    pod.image = set.spec.image;
    return pod;
  }

  /// Gives a name to each pod of a group that has none, and to as many nameless stores or members.
  void name_instances(LiveSet& set) {
    for (LivePod& pod : set.pods) {
      if (!pod.name.ends_with('?')) continue;
      const std::string unknown = std::exchange(pod.name, new_pod(set, pod.name, 0).name);
      if (Store* store = find_by(live_.stores, unknown, &Store::pod)) store->pod = pod.name;
      if (Member* member = live_.member_of(unknown)) member->name = pod.name;
    }
  }

  void join(Component component, const std::string& pod) {
    if (row_of(component).is_store())
      live_.add_store(component, pod).id = live_.stores_known ? next_store_++ : 0;
    if (row_of(component).is_member() && live_.member_of(pod) == nullptr) {
      Member& member = live_.members.emplace_back();
      member.name = pod;
      if (live_.members_known) member.id = next_member_++;
      std::ranges::sort(live_.members, {}, &Member::name);
    }
  }

  void leave(Component component, const std::string& pod) {
    std::erase_if(live_.members, [&](const Member& m) { return m.name == pod; });
    if (live_.leader == pod) live_.leader.clear();
    if (Store* store = live_.store_of(component, pod)) store->state = StoreState::Tombstone;
  }

  void heal(const LiveSet& set, LivePod& pod) {
    make_pod_well(pod);
    live_.mark_healthy(set.component, pod);
    Store* store = live_.store_of(set.component, pod.name);
    if (store != nullptr && store->state == StoreState::Up) store->leaders_before.reset();
  }

  void change(LiveSet& set, const SetSpec* wished, const Line& step) {
    const Action action = step.action;
    if (action == Action::DeleteStatefulSet) return remove_set(set, step);
    if (action == Action::ScaleIn) return in(set, step);
    if (action == Action::RestartPod) return restart(set, step);
    if (action == Action::FailoverMark) return mark(set, step);
    if (action == Action::FailoverReplace) return replace(set, step);
    if (action == Action::MarkInstance) {
      if (LivePod* pod = instance(set, step.object, false)) pod->marked = true;
    }
    if (action == Action::FailoverClear) {
      std::erase_if(set.failures,
                    [&](const Failure& failure) { return contains(step.dropped, failure.pod); });
    }
    if (wished == nullptr) return;
    if (action == Action::ScaleOut) out(set, *wished, step);
    if (action == Action::UpdateTemplate) update(set, *wished, step);
    if (action == Action::UpdateConfigMap) {
      set.spec.config = wished->config;
      set.spec.manages_config = wished->manages_config;
    }
    if (action == Action::ExpandVolume) expand(set, *wished, step);
    if (action == Action::ModifyVolume) modify(set, *wished, step);
  }

  void record_volumes(LivePod& pod, const std::vector<kube::ClaimRequest>& volumes) {
    pod.claim_templates = mapped(volumes, &kube::ClaimRequest::name);
    for (const kube::ClaimRequest& volume : volumes) {
      Claim& claim = live_.claim_named(claim_name(volume.name, pod.name));
      claim.pod = pod.name;
      claim.request_bytes = volume.bytes;
      claim.storage_class = volume.storage_class.value_or("");
    }
  }

  /// From here on, only the PVCs show which pods have the old volumes.
  void begin_replacement(LiveSet& set, const SetSpec& desired) {
    if (row_of(set.component).is_optional) return;
    if (!set.is_replacing && is_replacement_due(live_, set, desired)) {
      for (LivePod& pod : set.pods) record_volumes(pod, pod_volumes(live_, set, pod));
      set.is_replacing = true;
    }
    if (set.is_replacing) replaced_.insert(&desired);
  }

  /// A deleted pod is recreated at once, and stays Pending until its scale-out.
  void renew(LiveSet& set, const SetSpec& desired, const Line& step) {
    if (step.action == Action::UpdateTemplate) {
      if (!restart_fields(set.spec, desired).empty()) update(set, desired, step);
      set.spec = desired;
      return current_as_running(set);
    }

    LivePod& pod = *set.pod(step.ordinal);
    if (step.action == Action::ScaleOut) {
      if (!step.node.empty()) pod.node = step.node;
      join(set.component, pod.name);
      heal(set, pod);
      return finish_rolling(set);
    }

    leave(set.component, pod.name);
    if (!step.leader.empty()) live_.leader = step.leader;
    replace_claims(set, pod);
    const auto templates = pod.claim_templates;
    pod = new_pod(set, step.object, step.ordinal);
    pod.claim_templates = templates;
    if (!step.nodes.empty()) pod.node = step.nodes.front();
    pod.running = pod.ready = false;
    pod.ready_known = true;
    pod.created = result_.options.now;
  }

  void replace_claims(const LiveSet& set, LivePod& pod) {
    for (const kube::ClaimRequest& volume : pod_volumes(live_, set, pod)) {
      const std::string name = claim_name(volume.name, pod.name);
      std::erase_if(live_.claims, [&](const Claim& claim) { return claim.name == name; });
    }
    record_volumes(pod, claim_templates_of(set.spec));
  }

  void services(const Line& step) {
    if (!result_.current) return;
    for (SetSpec& set : result_.current->of(*step.component)) {
      const SetSpec* wished = result_.desired.find(*step.component, set.name);
      if (wished != nullptr && (step.set.empty() || step.set == set.name))
        set.service = wished->service;
    }
    if (row_of(*step.component).is_member()) result_.current->services = result_.desired.services;
  }

  void create(const SetSpec& spec, const Line& step) {
    const Component c = spec.component;
    live_.exists = true;
    LiveSet& set = live_.add_set(spec);
    set.current_revision = set.update_revision = spec.statefulset + "-1";
    const auto all = is_v2() ? ordinals(step.count, {}) : ordinals(step.count, spec.slots);
    for (const std::int64_t ordinal : all) {
      const std::string name =
          is_v2() ? set.statefulset + "-?" : pod_name(set.statefulset, ordinal);
      set.pods.push_back(new_pod(set, name, ordinal));
      if (set.pods.size() <= step.nodes.size())
        set.pods.back().node = step.nodes[set.pods.size() - 1];
      if (live_.store_of(c, set.pods.back().name) == nullptr) join(c, set.pods.back().name);
    }
    set.replicas = step.count;
    live_.suspended_of(c) = false;
    if (live_.phase_of(c) == "Suspend") live_.phase_of(c) = "Normal";
    if (live_.synced_of(c)) live_.synced_of(c) = true;
    // What was created is as wished.
    if (!result_.current) {
      result_.current = result_.desired;
      for (const Component other : kAllComponents) result_.current->of(other).clear();
    }
    auto& listed = result_.current->of(c);
    if (!contains(listed, spec.name, &SetSpec::name)) listed.push_back(spec);
    result_.current->given_of(c) = true;
  }

  void remove_set(LiveSet& set, const Line& step) {
    const Component c = set.component;
    const std::string name = set.name;
    auto& all = live_.of(c);
    if (step.reason_code == "SUSPENDED") {
      for (const LivePod& pod : set.pods) {
        leave(c, pod.name);
        std::erase_if(live_.stores, [&](const Store& store) { return store.pod == pod.name; });
      }
    } else if (result_.current) {
      std::erase_if(result_.current->of(c), [&](const SetSpec& s) { return s.name == name; });
    }
    all.erase(all.begin() + (&set - all.data()));
    if (step.reason_code == "SUSPENDED" && all.empty()) {
      live_.suspended_of(c) = true;
      live_.phase_of(c) = "Suspend";
    }
  }

  void out(LiveSet& set, const SetSpec& wished, const Line& step) {
    if (!is_v2()) {
      LivePod& pod =
          set.add_pod(new_pod(set, step.object, step.ordinal), wished, result_.options.profile);
      pod.node = step.node;
      if (!pod.updated) pod.revision = set.current_revision;
      join(set.component, step.object);
      for (const std::string& claim_template : wished.claim_templates) {
        const std::string claim = claim_name(claim_template, step.object);
        std::erase_if(live_.claims, [&](const Claim& c) { return c.name == claim && c.deferred; });
      }
      if (set.is_replacing)
        record_volumes(pod, claim_templates_of(step.has_old_volumes ? set.spec : wished));
    } else if (step.replicas_before == step.replicas_after) {  // an offline one taken back
      if (Store* store = live_.store_of(set.component, step.object)) store->state = StoreState::Up;
      if (LivePod* pod = instance(set, step.object, false)) pod->updated = true;
    } else {
      set.pods.push_back(new_pod(set, step.object, set.replicas));
      if (!step.nodes.empty()) set.pods.back().node = step.nodes.front();
      join(set.component, set.pods.back().name);
      set.replicas = std::ssize(set.pods);
    }
  }

  void in(LiveSet& set, const Line& step) {
    LivePod* pod = instance(set, step.object, true);
    if (pod == nullptr) return;
    const std::string name = pod->name;
    if (step.reason_code == "VOLUME_REPLACED") replace_claims(set, *pod);
    if (!is_v2() && row_of(set.component).pvcs != PvcPolicy::Ignore) {
      for (const std::string& claim_template : set.spec.claim_templates) {
        Claim& claim = live_.claim_named(claim_name(claim_template, name));
        claim.deferred = true;
        if (claim.pod.empty()) claim.pod = name;
      }
    }
    if (step.forced) {
      if (Member* member = live_.member_of(name)) member->healthy = false;
    } else {
      leave(set.component, name);
      if (step.awaits_majority) regain_majority(live_);
    }
    if (!step.leader.empty()) live_.leader = step.leader;
    std::erase_if(set.pods, [&](const LivePod& p) { return p.name == name; });
    set.replicas = static_cast<std::int64_t>(set.pods.size());
    set.reset_partition(result_.options.profile);
    finish_rolling(set);
  }

  void update(LiveSet& set, const SetSpec& wished, const Line& step) {
    const SetSpec before = std::exchange(set.spec, wished);
    set.spec.storage_bytes = before.storage_bytes;
    set.spec.storage_class = before.storage_class;
    set.partition = step.partition;
    set.update_revision = fmt::format("{}-planned{}", set.statefulset, n_);
    // A written state can already have this revision from an earlier plan.
    while (set.update_revision == set.current_revision ||
           contains(set.pods, set.update_revision, &LivePod::revision))
      set.update_revision += 'x';
    bool goes_back = false;  // to a revision that some pods have
    for (const LivePod& pod : set.pods) {
      if (!pod.has_wished || pod.revision.empty()) continue;
      set.update_revision = pod.revision;
      goes_back = true;
    }
    set.generation_pending = false;
    if (set.current_revision.empty() || (set.current_revision == set.update_revision && !goes_back))
      set.current_revision = set.statefulset + "-before";
    for (LivePod& pod : set.pods) {
      if (pod.revision.empty()) pod.revision = set.current_revision;
      pod.updated = step.forced || pod.has_wished;
      pod.has_wished = false;
      if (pod.updated) pod.revision = set.update_revision;
      if (step.forced) heal(set, pod);
    }
    if (step.forced) live_.synced_of(set.component) = true;
    current_as_running(set);
    finish_rolling(set);
  }

  /// The specification of what runs.
  void current_as_running(const LiveSet& set) {
    if (!result_.current) return;
    SetSpec* listed = find_by(result_.current->of(set.component), set.name, &SetSpec::name);
    if (listed == nullptr) return;
    const std::int64_t replicas = listed->replicas;
    *listed = set.spec;
    listed->replicas = replicas;
  }

  void restart(LiveSet& set, const Line& step) {
    LivePod* pod = instance(set, step.object, false);
    if (pod == nullptr) return;
    pod->updated = true;
    pod->revision = set.update_revision;
    pod->image = set.spec.image;
    if (Store* store = live_.store_of(set.component, pod->name);
        store != nullptr && !store->version.empty())
      store->version = version_in(set.spec);
    pod->evict_begin.reset();
    pod->evict_end.reset();
    pod->asked_eviction.clear();
    if (!row_of(set.component).is_store()) join(set.component, pod->name);
    heal(set, *pod);
    if (auto& synced = live_.synced_of(set.component); synced && row_of(set.component).is_member())
      synced = true;
    if (step.partition) set.partition = step.partition;
    if (!step.leader.empty()) live_.leader = step.leader;
    if (is_v2() && live_.leader == pod->name) live_.leader.clear();
    finish_rolling(set);
  }

  void wait(const Line& step, LiveSet* set) {
    if (step.reason_code == "SUSPENDED") live_.phase_of(*step.component) = "Normal";
    if (auto& synced = live_.synced_of(*step.component)) synced = true;
    if (result_.options.assume_healthy) {
      for (Member& member : live_.members) member.healthy = true;
      for (Store& store : live_.stores) {
        if (store.state != StoreState::Tombstone && store.state != StoreState::Offline)
          store.state = StoreState::Up;
      }
    }
    LivePod* pod = set == nullptr ? nullptr : find_by(set->pods, step.object, &LivePod::name);
    if (pod == nullptr) return;
    if (step.reason_code == "EVICTION_ASKED") {
      pod->asked_eviction.clear();
      std::erase(live_.asked_evictions, pod->name);
    }
    if (step.reason_code == "REPLICAS_LOWERED") {
      // Known for long enough by now not to have a store.
      pod->created = result_.options.now - 1000;
    } else {
      heal(*set, *pod);
      if (Store* store = live_.store_of(set->component, pod->name)) {
        store->leaders_before.reset();
        pod->evict_end = pod->evict_begin = std::nullopt;
      }
    }
    finish_rolling(*set);
  }

  void mark(LiveSet& set, const Line& step) {
    Failure& failure = set.failures.emplace_back();
    failure.pod = step.object;
    const Member* member = live_.member_of(step.object);
    failure.id = member != nullptr ? member->id : step.store;
    failure.created = result_.options.now;
    if (row_of(set.component).holds_regions() && live_.failover_uid.empty())
      live_.failover_uid = "planned";
  }

  void replace(LiveSet& set, const Line& step) {
    for (Failure& failure : set.failures) {
      if (failure.pod == step.object) failure.member_deleted = true;
    }
    if (live_.leader == step.object) live_.leader.clear();
    if (LivePod* pod = find_by(set.pods, step.object, &LivePod::name)) heal(set, *pod);
    if (Member* member = live_.member_of(step.object)) {
      member->healthy = true;
      member->since.reset();
    }
  }

  /// The PVC keeps its class. The set gets the new one with the volume of its last pod.
  void modify(LiveSet& set, const SetSpec& desired, const Line& step) {
    const auto templates = claim_templates_of(desired);
    for (const LivePod& pod : set.pods) {
      const auto* request = find_by(templates, step.object, [&](const kube::ClaimRequest& one) {
        return claim_name(one.name, pod.name);
      });
      if (request == nullptr) continue;
      if (Claim* claim = find_by(live_.claims, step.object, &Claim::name)) {
        claim->modified_class = request->storage_class.value_or("");
        claim->modified = result_.options.now;
      }
    }

    if (set.pods.empty() ||
        (!step.object.ends_with(set.pods.back().name) && !step.object.ends_with('?')))
      return;
    set.spec.storage_class = desired.storage_class;
    for (const kube::ClaimRequest& other : desired.placement.claims) {
      if (auto* running = find_by(set.spec.placement.claims, other.name, &kube::ClaimRequest::name))
        running->storage_class = other.storage_class;
    }
    current_as_running(set);
  }

  void expand(LiveSet& set, const SetSpec& wished, const Line& step) {
    for (const kube::ClaimRequest& other : wished.placement.claims) {
      if (other.name == row_of(set.component).data_volume ||
          step.object != claim_name(other.name, pod_name(set.statefulset, step.ordinal)))
        continue;
      live_.claim_named(step.object).request_bytes = other.bytes;
      auto* running = find_by(set.spec.placement.claims, other.name, &kube::ClaimRequest::name);
      if (running != nullptr && !set.pods.empty() && step.ordinal == set.pods.back().ordinal)
        running->bytes = other.bytes;
      return;
    }
    live_.claim_named(step.object).request_bytes = wished.storage_bytes;
    const bool last = set.pods.empty() || step.object.ends_with(set.pods.back().name);
    if (!last) return;
    set.spec.storage_bytes = wished.storage_bytes;
    current_as_running(set);
  }

  Input result_;
  Live& live_;
  std::uint64_t next_store_ = 1;
  std::uint64_t next_member_ = 1;
  std::size_t names_ = 0;
  std::set<std::string> given_pods_;   // a new instance never gets the name of a removed one
  std::set<Component> changed_;        // optional components that have steps
  std::set<const SetSpec*> replaced_;  // the sets whose replacement has steps
  std::size_t n_ = 0;
};

/// The steps after a blocked scale-in happen in the same reconciles as the removals before it. Once
/// some of those are done, so are the later components' steps of as many reconciles.
void apply_concurrent_steps(Applier& applier, std::span<const Line> steps, std::size_t count) {
  const auto block = std::ranges::find(steps, "B-TIKV-MAXREPLICAS", &Line::code);
  if (block == steps.end()) return;
  const auto rest = steps.begin() + static_cast<std::ptrdiff_t>(std::min(count, steps.size()));
  const auto reconciles = std::count_if(steps.begin(), rest, [&](const Line& step) {
    return step.component == block->component && is_scaling(step);
  });
  for (const Line& step : std::span(std::max(block, rest), steps.end())) {
    if (is_step(step) && step.reconcile <= reconciles) applier.apply(step);
  }
}

}  // namespace

Input after_steps(const Input& input, const Outcome& outcome, std::size_t count) {
  Applier applier(input);
  for (const Line& step : std::span(outcome.steps).first(std::min(count, outcome.steps.size()))) {
    if (is_step(step)) applier.apply(step);
  }
  apply_concurrent_steps(applier, outcome.steps, count);
  return applier.take();
}

}  // namespace ballast::tidb
