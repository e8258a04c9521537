// SPDX-License-Identifier: BSD-2-Clause
// Building the running state.
#include "tidb/backend/live_builder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {
namespace {

class Builder {
 public:
  Builder(const LiveSources& sources, operators::InputEvidence& evidence)
      : from_(sources), evidence_(evidence), cluster_(sources.desired->name), live_(sources.base) {}

  Live build() {
    live_.exists = from_.current != nullptr;
    choose_namespace();
    config_maps_ = filtered(from_.kube.config_maps,
                            [&](const doc::Tree& one) { return here(namespace_of_object(one)); });
    auto scheduling = std::make_shared<kube::SchedulingState>(*live_.scheduling);
    scheduling->append(from_.kube.scheduling);
    live_.scheduling = std::move(scheduling);
    replication();
    if (live_.exists) {
      for (const Component c : kAllComponents) sets(c);
      stores();
      members();
      match_to_pods(*from_.current, live_);
      follow_unready_nodes();
      for (const ComponentRow& row : kComponentTable) {
        if (row.reports_health) pod_health(row.component);
        if ((row.is_member() && has_pd_members()) || (row.is_store() && from_.pd.has_stores))
          replace_status(row);
      }
      for (const SetSpec& spec : from_.current->of(Component::Tidb)) compare_service(spec);
      note_unlisted_pods();
    }
    claims();
    pods_elsewhere();
    append_all(live_.remarks, from_.pd.remarks);
    live_.newest = std::max({live_.newest, from_.kube.newest, from_.pd.newest});
    return std::move(live_);
  }

 private:
  bool here(const std::string& ns) const {
    return live_.ns.empty() || ns.empty() || ns == live_.ns;
  }

  /// No kubelet updates the pods of such a node, so they can still claim to be Ready.
  void follow_unready_nodes() {
    const auto unready = filtered(live_.nodes, std::not_fn(&Machine::ready), &Machine::name);
    for (LiveSet& set : all_sets(live_)) {
      for (LivePod& pod : set.pods) {
        if (!contains(unready, pod.node)) continue;
        pod.ready = false;
        pod.ready_known = true;
      }
    }
  }

  bool is_specified(Component c, const std::string& statefulset) const {
    return std::ranges::any_of(std::array{from_.current, from_.desired}, [&](const auto* spec) {
      return spec != nullptr && contains(spec->of(c), statefulset, &SetSpec::statefulset);
    });
  }

  /// The last resort, for hand-written input that has neither owner references nor labels.
  bool has_our_name(Component c, const std::string& statefulset) const {
    const std::string own = fmt::format("{}-{}", cluster_, name_of(c));
    return statefulset == own || statefulset.starts_with(own + "-");
  }

  bool owns(Component c, const KubeStatefulSet& set) const {
    if (is_specified(c, set.name)) return true;
    if (!set.owner.empty() && set.owner != "TidbCluster/" + cluster_) return false;
    if (set.owner.empty() && !set.instance.empty() && set.instance != cluster_) return false;
    return set.component.empty() ? has_our_name(c, set.name) : set.component == name_of(c);
  }

  void choose_namespace() {
    if (from_.current != nullptr) live_.ns = from_.current->ns;
    if (live_.ns.empty()) live_.ns = from_.desired->ns;
    if (!live_.ns.empty()) return;
    const auto is_ours = [&](const KubeStatefulSet& set) {
      return std::ranges::any_of(kAllComponents, [&](Component c) { return owns(c, set); });
    };
    if (const KubeStatefulSet* set = find_where(from_.kube.sets, is_ours)) {
      live_.ns = set->ns;
    } else if (const KubePod* pod = find_by(from_.kube.pods, cluster_, &KubePod::instance)) {
      live_.ns = pod->ns;
    }
  }

  void note_unlisted_pods() {
    if (unlisted_.empty() || !from_.has_kube_files || evidence_.are_simultaneous()) return;
    live_.assumptions.push_back(
        {"A-PODS-NOT-LISTED", "",
         fmt::format("the pods of {} are Ready (--kube lists none of them)", listed(unlisted_))});
  }

  bool has_pd_members() const { return from_.pd.has_members || from_.pd.has_health; }

  /// The output of pd-ctl replaces the status, which may be stale, unless the operator has never
  /// got past PD.
  void replace_status(const ComponentRow& row) {
    std::optional<bool>& synced = live_.synced_of(row.component);
    if (row.is_member() && synced == false &&
        2 * live_.healthy_members() > std::ssize(live_.members))
      live_.remarks.push_back(
          {"W-PD-UNREACHED", cluster_,
           "PD responds to pd-ctl, but status.pd.synced is false. If that lasts, the operator "
           "cannot reach PD; check NetworkPolicies, DNS and its TLS Secret"});
    if (!is_never_created(Component::Tikv)) synced.reset();
  }

  /// Operator v1 replaces all annotations of TiDB's Service.
  void compare_service(const SetSpec& spec) {
    if (spec.service.empty() || spec.group || from_.current->form == Form::Values) return;
    for (const doc::Tree& service : from_.kube.services) {
      if (object_name_of(service) != spec.statefulset || !here(namespace_of_object(service)))
        continue;
      if (const doc::Tree* type = service.at({"spec", "type"});
          type != nullptr && canonical(*type) != lookup(spec.service, "type"))
        live_.symptoms.push_back(
            fmt::format("Service {} has type {}, unlike its spec", spec.statefulset, type->text()));
      doc::Tree annotations = value_at(service, {"metadata", "annotations"});
      if (annotations.is_map()) annotations.erase("pingcap.com/last-applied-configuration");
      if (canonical(annotations) == lookup(spec.service, "annotations")) continue;
      live_.remarks.push_back(
          {"W-SERVICE-REWRITTEN", spec.statefulset,
           fmt::format("the annotations of Service {} differ from the spec, so the operator "
                       "overwrites them. If another controller sets them, add them to the spec",
                       spec.statefulset)});
    }
  }

  void replication() {
    live_.max_replicas = from_.pd.max_replicas;
    live_.pd_scheduling = std::make_shared<PdScheduling>(from_.pd.scheduling);
    live_.placement_rules_enabled = from_.pd.placement_rules_enabled;
    live_.placement_rules_off = from_.pd.are_rules_off && !from_.pd.placement_rules_enabled;
    live_.store_labels_known = from_.pd.has_stores;
    live_.location_labels = from_.pd.location_labels;
    live_.isolation = from_.pd.isolation;
    if (from_.pd.low_space_ratio) live_.low_space_ratio = *from_.pd.low_space_ratio;
  }

  const KubeStatefulSet* kube_set(const std::string& name) const {
    return find_where(from_.kube.sets,
                      [&](const KubeStatefulSet& set) { return set.name == name && here(set.ns); });
  }

  /// The StatefulSets of a component are all given where one of them is.
  bool sets_complete(Component c) const {
    return std::ranges::any_of(
        from_.kube.sets, [&](const KubeStatefulSet& set) { return here(set.ns) && owns(c, set); });
  }

  /// Neither source is enough alone, because both can be excerpts.
  bool is_never_created(Component c) const {
    return status(c).is_empty && status(c).sets.empty() && sets_complete(Component::Pd) &&
           !sets_complete(c);
  }

  void sets(Component c) {
    const bool complete = sets_complete(c);
    // Without a status, a TidbCluster is what its current spec describes.
    const std::vector<SetSpec>& specs = from_.current->of(c);
    const bool is_suspended = live_.phase_of(c).empty()
                                  ? !specs.empty() && !specs.front().group &&
                                        std::ranges::all_of(specs, &SetSpec::suspended)
                                  : live_.phase_of(c) == "Suspend";
    live_.suspended_of(c) = is_suspended && status(c).sets.empty() && !complete;
    if (live_.suspended_of(c) || is_never_created(c)) return;
    std::set<std::string> done;
    for (const SetSpec& spec : from_.current->of(c)) {
      const KubeStatefulSet* kube = kube_set(spec.statefulset);
      done.insert(spec.statefulset);
      if (kube != nullptr || !complete) add_set(c, spec, kube);
    }
    for (const KubeStatefulSet& kube : from_.kube.sets) {
      if (!here(kube.ns) || !owns(c, kube) || !done.insert(kube.name).second) continue;
      SetSpec spec;
      if (const SetSpec* found = find_by(from_.desired->of(c), kube.name, &SetSpec::statefulset)) {
        spec = *found;
      } else if (from_.current->form == Form::Hetero && kube.replicas == 0) {
        continue;  // The operator leaves the empty StatefulSet of a removed block alone.
      } else {
        spec.component = c;
        spec.statefulset = kube.name;
        spec.config_map = kube.name;
        spec.name = unlisted_name(c, kube.name);
        if (!row_of(c).data_volume.empty())
          spec.claim_templates.emplace_back(row_of(c).data_volume);
      }
      add_set(c, spec, &kube);
    }
  }

  /// A running set that no side names is called by what follows the component; one that took the
  /// default's place by its full name.
  std::string unlisted_name(Component c, const std::string& statefulset) const {
    const std::string own = fmt::format("{}-{}-", cluster_, name_of(c));
    if (!statefulset.starts_with(own)) return statefulset;
    std::string name = statefulset.substr(own.size());
    return name == kDefaultSet || name.empty() ? statefulset : name;
  }

  void add_set(Component c, const SetSpec& spec, const KubeStatefulSet* kube) {
    LiveSet& set = live_.add_set(spec);
    set.is_replacing = contains(status(c).replacing, spec.name) ||
                       (spec.name == kDefaultSet && contains(status(c).replacing, ""));
    set.failures = filtered(status(c).failures, [&](const Failure& failure) {
      const auto split = split_pod_name(failure.pod);
      return split && split->first == spec.statefulset;
    });
    std::ranges::sort(set.failures, {}, [](const Failure& f) { return std::pair(f.id, f.pod); });
    std::vector<Remark> unused;
    const SetStatus* own =
        status_of(status(c), from_.current->of(c), set, kube == nullptr ? live_.remarks : unused);
    const std::int64_t specified = set.spec.replicas + set.failover_pods(from_.profile);
    const bool is_outdated =
        kube != nullptr && own != nullptr &&
        is_superseded(*kube, *own, own->replicas == specified && !may_hold_edits_back(), evidence_);
    if (kube != nullptr && !is_outdated) {
      from_kube(set, *kube);
    } else {
      set.replicas = specified;
      if (own != nullptr) from_status(*own, set);
      if (set.replicas < specified && has_last_pod(set, specified)) set.replicas = specified;
    }
    // If the only pod of a component is gone, a complete list has none of it.
    const SetStatus* progress = kube == nullptr ? own : &kube->status;
    const bool is_empty =
        !from_.kube.pods.empty() && progress != nullptr && progress->replicas == 0;
    const bool has_pods = pods(c, set, is_outdated, is_empty);
    live_.pods_known = live_.pods_known || has_pods;
    if (!has_pods && set.replicas > 0) append_once(unlisted_, std::string(name_of(c)));
    if (has_pods && own != nullptr && !is_outdated) compare_pods(set, *own, from_, evidence_);
    const LivePod* old = find_where(set.pods, runs_older_revision);
    if (old == nullptr) return;
    set.spec.observed.clear();
    const auto is_old = [&](const KubePod& pod) {
      return pod.pod.name == old->name && here(pod.ns);
    };
    if (const KubePod* pod = find_where(from_.kube.pods, is_old))
      set.spec.earlier = std::make_shared<const SetSpec>(spec_of_pod(*pod, config_maps_, set.spec));
  }

  const ComponentStatus& status(Component c) const { return from_.status.components[index_of(c)]; }

  static void copy_progress(const SetStatus& status, LiveSet& set) {
    set.current_revision = status.current_revision;
    set.update_revision = status.update_revision;
    set.ready_replicas = status.ready_replicas;
    set.updated_replicas = status.updated_replicas;
  }

  /// Otherwise the operator has written every template, and the spec is the more exact source.
  bool may_hold_edits_back() const {
    return from_.current->paused || !from_.base.symptoms.empty() ||
           std::ranges::any_of(kAllComponents, [&](Component c) {
             return is_listed("Scale Upgrade", from_.base.phase_of(c));
           });
  }

  void from_kube(LiveSet& set, const KubeStatefulSet& kube) {
    set.seen = true;
    set.replicas = kube.replicas;
    set.partition = kube.partition;
    set.rolling_update = kube.rolling_update;
    copy_progress(kube.status, set);
    set.generation_pending = kube.status.observed_generation &&
                             kube.generation > *kube.status.observed_generation &&
                             kube.status.replicas == kube.replicas;
    if (kube.slots) set.spec.slots = *kube.slots;
    overlay_running_template(kube, set.spec);
    SetSpec applied = set.spec;
    overlay_applied_template(kube, config_maps_, applied);
    if (may_hold_edits_back()) {
      set.spec = std::move(applied);
    } else if (from_.current->form != Form::Values && set.spec.manages_config) {
      report_unapplied(set.spec, applied);
      set.spec.earlier = std::make_shared<const SetSpec>(std::move(applied));
    }
  }

  /// An operator that is down or fails early leaves every phase Normal. Only the fields that it
  /// copies as they are count, because its releases derive the others differently.
  void report_unapplied(const SetSpec& spec, const SetSpec& applied) {
    for (const char* key : {"annotations", "config", "labels"}) {
      if (lookup(spec.pod_template, key) != lookup(applied.pod_template, key) ||
          lookup(spec.config, key) != lookup(applied.config, key))
        live_.symptoms.push_back(fmt::format(
            "{} does not have the {} of its spec yet. If that lasts, check the operator's log",
            spec.statefulset, key));
    }
  }

  static void from_status(const SetStatus& own, LiveSet& set) {
    if (own.replicas >= 0 && own.replicas <= kMostReplicas) set.replicas = *own.replicas;
    copy_progress(own, set);
  }

  /// A StatefulSet's status counts only the pods that exist, so a lower number need not mean that
  /// the set is smaller. The store or member of its last pod shows that.
  bool has_last_pod(const LiveSet& set, std::int64_t replicas) const {
    const std::string pod = pod_name(set.statefulset, ordinals(replicas, set.spec.slots).back());
    const Store* store = from_.base.store_of(set.component, pod);
    return (store != nullptr && store->state != StoreState::Tombstone) ||
           from_.base.member_of(pod) != nullptr ||
           contains(from_.status.tidb_members, pod, &TidbMember::name);
  }

  /// Returns whether --kube lists the pods of the component. `is_outdated` says that the list is
  /// older than the set, so that it shows neither all of its pods nor their revisions.
  bool pods(Component c, LiveSet& set, bool is_outdated, bool is_empty) {
    if (from_.desired->form == Form::Groups) {
      set.pods = group_instances(from_, set);
      set.replicas = static_cast<std::int64_t>(set.pods.size());
      return is_empty || lists_instances(from_, c);
    }
    const bool complete = is_empty || std::ranges::any_of(from_.kube.pods, [&](const KubePod& pod) {
                            return here(pod.ns) && belongs(c, pod);
                          });
    for (const std::int64_t ordinal : ordinals(set.replicas, set.spec.slots)) {
      LivePod pod;
      const KubePod* kube = kube_pod(set.statefulset, ordinal);
      if (kube != nullptr) {
        pod = is_outdated ? kube->pod : observed_pod(*kube, set, *from_.desired);
      } else {
        pod.name = pod_name(set.statefulset, ordinal);
        pod.ready_known = complete && !is_outdated;
        pod.ready = !pod.ready_known;
      }
      if (kube == nullptr || is_outdated)
        pod.updated = is_assumed_updated(set, std::ssize(set.pods));
      pod.ordinal = ordinal;
      set.pods.push_back(std::move(pod));
    }
    return complete;
  }

  bool belongs(Component c, const KubePod& pod) const {
    const auto split = split_pod_name(pod.pod.name);
    const std::string owner = !pod.owner.empty() || !split ? pod.owner : split->first;
    if (is_specified(c, owner)) return true;
    if (pod.instance.empty() || pod.component.empty()) return has_our_name(c, owner);
    return pod.instance == cluster_ && pod.component == name_of(c);
  }

  const KubePod* kube_pod(const std::string& statefulset, std::int64_t ordinal) {
    if (pod_index_.empty()) {
      for (const KubePod& pod : from_.kube.pods) {
        const auto split = split_pod_name(pod.pod.name);
        if (!split || !here(pod.ns)) continue;
        pod_index_.emplace(pod_name(pod.owner.empty() ? split->first : pod.owner, split->second),
                           &pod);
      }
    }
    return lookup(pod_index_, pod_name(statefulset, ordinal));
  }

  void stores() {
    if (from_.pd.has_stores) {
      live_.stores_known = true;
      live_.stores = reconciled_stores(from_, evidence_);
      return;
    }
    for (const ComponentRow& row : kComponentTable) {
      const bool is_known =
          row.holds_regions() ? live_.stores_known : from_.status.has_tiflash_stores;
      if (!row.is_store() || is_known) continue;
      for (const LivePod& pod : all_pods(live_, row.component))
        live_.add_store(row.component, pod.name);
    }
  }

  void members() {
    if (!from_.pd.leader.empty()) live_.leader = from_.pd.leader;
    if (has_pd_members()) {
      live_.members_known = true;
      live_.members = reconciled_members(from_, evidence_);
      if (!from_.pd.has_health && !from_.base.members_known)
        live_.assumptions.push_back(
            {"A-MEMBER-HEALTH", "",
             "all PD members are healthy (pd-ctl member does not show their health)"});
    }
    if (live_.members_known) return;
    for (const LivePod& pod : all_pods(live_, Component::Pd))
      live_.members.emplace_back().name = pod.name;
    std::ranges::sort(live_.members, {}, &Member::name);
  }

  void pod_health(Component c) {
    for (LivePod& pod : all_pods(live_, c)) {
      const auto* found = find_by(from_.status.tidb_members, pod.name, &TidbMember::name);
      if (found == nullptr) continue;
      pod.healthy = found->healthy;
      if (!found->healthy) pod.unhealthy_since = found->since;
      if (pod.node.empty()) pod.node = found->node;
    }
  }

  void claims() {
    for (const KubeClaim& claim : from_.kube.claims) {
      if (here(claim.ns)) live_.claims.push_back(claim.claim);
    }
    std::ranges::sort(live_.claims, {}, &Claim::name);
  }

  void read_other_pod(const KubePod& pod) {
    for (const doc::Tree& volume : doc::items_of(pod.spec.find("volumes"))) {
      const std::string name = text_at(volume, {"persistentVolumeClaim", "claimName"});
      if (Claim* claim = find_by(live_.claims, name, &Claim::name)) claim->is_foreign = true;
    }
  }

  void pods_elsewhere() {
    std::set<std::string> ours;
    for (const LiveSet& set : all_sets(live_)) {
      for (const LivePod& pod : set.pods) ours.insert(pod.name);
    }
    for (const KubePod& pod : from_.kube.pods) {
      if (here(pod.ns) && pod.instance == cluster_ && pod.component == "discovery" &&
          !pod.pod.ready && pod.phase != "Failed")
        live_.symptoms.push_back(
            fmt::format("pod {} is not Ready, and a new PD member needs it", pod.pod.name));
      if (here(pod.ns) && ours.contains(pod.pod.name)) continue;
      if (pod.phase == "Succeeded" || pod.phase == "Failed") continue;
      if (here(pod.ns)) read_other_pod(pod);
      live_.other_pods.push_back(
          {pod.pod.name, pod.pod.node, pod.pod.cpu_milli, pod.pod.memory_bytes});
      if (here(pod.ns) && pod.instance == cluster_ && component_named(pod.component)) {
        live_.pods_without_set.push_back(pod.pod.name);
      }
    }
    std::ranges::sort(live_.pods_without_set);
  }

  const LiveSources& from_;
  operators::InputEvidence& evidence_;
  std::string cluster_;
  Live live_;
  std::vector<doc::Tree> config_maps_;  ///< of the cluster's namespace
  std::map<std::string, const KubePod*> pod_index_;
  std::vector<std::string> unlisted_;  ///< the components of which --kube lists no pod
};

}  // namespace

Live build_live(const LiveSources& sources, operators::InputEvidence& evidence) {
  return Builder(sources, evidence).build();
}

DefaultName running_style(const KubeData& kube, const std::string& cluster) {
  const auto runs = [&](DefaultName style) {
    return std::ranges::any_of(kAllComponents, [&](Component c) {
      return contains(kube.sets, statefulset_name(cluster, c, kDefaultSet, style),
                      &KubeStatefulSet::name);
    });
  };
  return runs(DefaultName::Suffixed) && !runs(DefaultName::Plain) ? DefaultName::Suffixed
                                                                  : DefaultName::Plain;
}

namespace {

/// Whether POD.SERVICE.NAMESPACE.svc.DOMAIN is in our namespace and domain, as far as it says.
bool is_local_host(const std::string& host, const ClusterSpec& spec, const std::string& ns) {
  const auto labels = split(host, '.');
  if (labels.size() > 2 && !ns.empty() && labels[2] != ns) return false;
  const std::size_t domain = host.find(".svc.");
  return domain == std::string::npos || spec.cluster_domain.empty() ||
         host.substr(domain + 5) == spec.cluster_domain;
}

bool runs_in_a_set(const Live& live, Component component, const std::string& pod) {
  const auto split = split_pod_name(pod);
  return split && contains(live.of(component), split->first, &LiveSet::statefulset);
}

std::string pod_of_member(const std::string& name, const ClusterSpec& spec, const Live& live) {
  if (spec.form == Form::Groups) {
    for (const LiveSet& group : live.of(Component::Pd)) {
      if (std::string pod = pod_of_instance(group, name); pod != name) return pod;
    }
    return name;
  }
  // The name goes into printed commands, so anything but a host name is not taken as ours.
  if (!kube::is_object_name(name)) return name;
  std::string pod = name.substr(0, name.find('.'));
  return is_local_host(name, spec, live.ns) && runs_in_a_set(live, Component::Pd, pod) ? pod : name;
}

}  // namespace

std::string pod_of_instance(const LiveSet& group, const std::string& instance) {
  if (!is_instance_of(group.name, instance)) return instance;
  return group.statefulset + instance.substr(group.name.size());
}

void match_to_pods(const ClusterSpec& spec, Live& live) {
  const bool has_parts = spec.form == Form::Hetero;
  for (Member& member : live.members) {
    if (std::string pod = pod_of_member(member.name, spec, live); pod != member.name)
      member.pd_name = std::exchange(member.name, std::move(pod));
    if (member.name.find('.') != std::string::npos) member.peer = true;
    const bool is_own = runs_in_a_set(live, Component::Pd, member.name);
    if (is_own ? has_parts : spec.is_part) member.peer = !is_own;
  }
  std::ranges::sort(live.members, {}, &Member::name);
  live.leader = pod_of_member(live.leader, spec, live);

  std::set<std::string> local_pods;
  std::set<std::string> own_pods;
  for (const Store& store : live.stores) {
    if (!store.peer && store.state != StoreState::Tombstone) own_pods.insert(store.pod);
    if (is_local_host(store.host, spec, live.ns)) local_pods.insert(store.pod);
  }
  for (Store& store : live.stores) {
    if (!is_local_host(store.host, spec, live.ns) && local_pods.contains(store.pod)) {
      store.pod = store.host;
      store.peer = true;
    } else if (store.peer && own_pods.contains(store.pod)) {
      // A pod has one store, so this is a namesake in another cluster whose address does not tell.
      store.pod += "." + std::to_string(store.id);
    } else if (const bool is_own = runs_in_a_set(
                   live, store.tiflash ? Component::Tiflash : Component::Tikv, store.pod);
               is_own ? has_parts : spec.is_part) {
      store.peer = !is_own;
    }
  }
}

}  // namespace ballast::tidb
