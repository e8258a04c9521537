// SPDX-License-Identifier: BSD-2-Clause
// Building the running state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operators/input/evidence.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {

/// What the operator wrote about one StatefulSet.
struct SetStatus {
  std::string key;  // set or StatefulSet name, where the status is a mapping of them
  std::optional<std::int64_t> replicas;
  std::optional<std::int64_t> ready_replicas;
  std::optional<std::int64_t> updated_replicas;
  std::optional<std::int64_t> observed_generation;
  std::string current_revision;
  std::string update_revision;
  std::string image;  // of the component's container; empty: not known
  Place place;
};

SetStatus read_set_status(FieldReader fields);

struct TidbMember {
  std::string name;
  bool healthy = true;
  std::optional<Time> since;
  std::string node;
};

struct ComponentStatus {
  std::vector<SetStatus> sets;  // in the order of the file
  bool is_list = false;
  bool is_empty = false;  // The operator writes {} until it has created the component.
  std::vector<Failure> failures;
  Place list_place;  // of its stores or members; no file: the status does not list them
  std::vector<std::string> replacing;  // the keys of the sets with volReplaceInProgress
};

/// The parts of a status that must still be matched with the sets and their pods.
struct StatusData {
  PerComponent<ComponentStatus> components;
  bool has_tiflash_stores = false;
  std::vector<TidbMember> tidb_members;
  std::map<std::uint64_t, Place> store_places;
  std::map<std::string, Place> member_places;
};

/// The status of the objects of one side; of heterogeneous clusters, all of them together. Phases,
/// stores and members are written to `live`.
StatusData read_status(const Documents& side, Live& live, Diagnostics& errors);

struct KubeStatefulSet {
  std::string name;
  std::string ns;
  std::int64_t replicas = 1;
  SetStatus status;
  std::int64_t generation = 0;
  bool rolling_update = true;
  std::optional<std::int64_t> partition;
  std::optional<std::vector<std::int64_t>> slots;
  doc::Tree pod_spec;  // spec.template.spec
  doc::Tree claims;    // spec.volumeClaimTemplates
  std::string owner;   // "KIND/NAME" of its controller; empty: none
  std::string instance;
  std::string component;
  /// spec.template as operator v1 last wrote it, without the defaults of the API server.
  doc::Tree applied_template{};
};

struct KubePod {
  LivePod pod;  // ordinal not yet set
  std::string ns;
  std::string owner;  // owning StatefulSet
  std::string component;
  std::string instance;
  std::string phase;
  doc::Tree spec;  // of the pod
  std::string file;
};

struct KubeClaim {
  Claim claim;
  std::string ns;
};

/// What `kubectl get statefulsets,pods,pvc,configmaps,services` printed, all files together.
/// Objects of other kinds are left out.
struct KubeData {
  std::vector<KubeStatefulSet> sets;
  std::vector<KubePod> pods;
  std::vector<KubeClaim> claims;
  std::vector<std::string> primaries;  ///< the TSO instances of operator v2 that are primary
  Time newest = 0;
  kube::SchedulingState scheduling;
  std::vector<doc::Tree> config_maps{};
  std::vector<doc::Tree> services{};
  std::vector<doc::Tree> objects{};  ///< of all kinds
};
KubeData read_kube(const operators::Sources& sources, operators::InputEvidence& evidence,
                   Diagnostics& errors);

struct InfraObjects {
  std::vector<doc::Tree> nodes, volumes;
};

/// --nodes: `kubectl get nodes` or the short form; its local volumes become volumes. Errors: E009,
/// E015.
/// --pvs: `kubectl get pv`. Both are written to `live`.
/// The simulated nodes and volumes of a written state in `kube` complete the lists that are given.
InfraObjects read_infra(const operators::InputSet& inputs, const KubeData& kube, Live& live,
                        operators::InputEvidence& evidence, Diagnostics& errors);

/// Everything that says something about what runs; which source wins is the builder's matter.
struct LiveSources {
  const ClusterSpec* current = nullptr;  // nullptr: a new cluster
  const ClusterSpec* desired = nullptr;
  Live base;  // what the status and the lists of nodes and volumes say, without any sets
  StatusData status;
  KubeData kube;
  PdOutput pd;
  InfraObjects infra;
  bool has_kube_files = false;
  Profile profile = Profile::V16;
};

/// If the status disagrees with kubectl or pd-ctl, `evidence` chooses. What no input shows is
/// assumed to be healthy, and each assumption is recorded.
Live build_live(const LiveSources& sources, operators::InputEvidence& evidence);

/// Reports the identities and times of all inputs.
void identify_inputs(const LiveSources& from, const Documents& current,
                     operators::InputEvidence& evidence);

/// PD's cluster ID in the status of a custom resource; empty if it has none.
std::string cluster_id_of(const doc::Tree& object);

/// The stores or members of pd-ctl, which must list them, completed and corrected by the status.
std::vector<Store> reconciled_stores(const LiveSources& from, operators::InputEvidence& evidence);
std::vector<Member> reconciled_members(const LiveSources& from, operators::InputEvidence& evidence);

/// Whether the plan should follow the status instead of the listed StatefulSet.
bool is_superseded(const KubeStatefulSet& kube, const SetStatus& status, bool status_matches_spec,
                   operators::InputEvidence& evidence);

/// Reports it if the status knows of a failure or a pod that the listed pods of `set` do not show.
void compare_pods(const LiveSet& set, const SetStatus& status, const LiveSources& from,
                  operators::InputEvidence& evidence);

/// The default set's name style that the running StatefulSets show; plain where they show none.
DefaultName running_style(const KubeData& kube, const std::string& cluster);

/// Instances of a group of operator v2, whose `replicas` say how many there are. kubectl's pods
/// win; else the names come from PD, where it knows exactly that many; else each is called
/// "GROUP-COMPONENT-??????". Sorted by name; `ordinal` is the index.
std::vector<LivePod> group_instances(const LiveSources& sources, const LiveSet& group);

/// kubectl shows all pods of a component of operator v2 if it shows one.
bool lists_instances(const LiveSources& sources, Component c);

/// Whether a pod is an instance of the group: its name, a hyphen and six letters or digits.
bool is_instance_of(std::string_view group, std::string_view pod);

// PD's names for members and stores are not always the names of their pods.

/// Operator v2 names a member after its instance, GROUP-SUFFIX, which runs in the pod
/// GROUP-COMPONENT-SUFFIX. Any other name is returned as it is.
std::string pod_of_instance(const LiveSet& group, const std::string& instance);

/// Renames each member, and the leader, to its pod. With clusterDomain or acrossK8s, PD knows
/// members by their host names. A member or store in another namespace or Kubernetes cluster keeps
/// its host name and becomes a peer, even if one of our pods has the same name.
void match_to_pods(const ClusterSpec& spec, Live& live);

/// Lays what a StatefulSet shows over a specification: image, requests, limits, environment,
/// placement and claim templates. Shortened dumps leave parts out; what is not shown stays as
/// specified.
void overlay_running_template(const KubeStatefulSet& statefulset, SetSpec& spec);

/// Does the same for the other fields that the operator copies to the template or to the ConfigMap.
/// `config_maps` are those of the StatefulSet's namespace.
void overlay_applied_template(const KubeStatefulSet& statefulset,
                              const std::vector<doc::Tree>& config_maps, SetSpec& spec);

/// `spec` with the image, the resources and the configuration of a pod of an older revision.
SetSpec spec_of_pod(const KubePod& pod, const std::vector<doc::Tree>& config_maps, SetSpec spec);

/// The pod that kubectl shows, compared with the templates of its set.
LivePod observed_pod(const KubePod& kube, const LiveSet& set, const ClusterSpec& desired);

/// Without a pod list, the updated pods are taken to be the last ones of the set.
inline bool is_assumed_updated(const LiveSet& set, std::int64_t index) {
  return set.update_revision.empty() || set.current_revision == set.update_revision ||
         set.replicas - index <= set.updated_replicas.value_or(0);
}

/// What the operator wrote about one set: matched by name or revision, else by position where the
/// lists are equally long, else not at all (nullptr, with a remark where there is a list).
const SetStatus* status_of(const ComponentStatus& status, const std::vector<SetSpec>& listed,
                           const LiveSet& set, std::vector<Remark>& remarks);

}  // namespace ballast::tidb
