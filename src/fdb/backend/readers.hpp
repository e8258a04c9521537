// SPDX-License-Identifier: BSD-2-Clause
// The readers of each kind of input.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "doc/tree.hpp"
#include "fdb/backend/load.hpp"
#include "fdb/model/cluster.hpp"
#include "kube/object.hpp"
#include "operators/input/evidence.hpp"
#include "operators/input/map_reader.hpp"
#include "operators/input/object_health.hpp"
#include "operators/input/sources.hpp"

namespace ballast::fdb {

// Canonical texts of Kubernetes values, for comparing and for the hashes that the operator writes.

/// Compact JSON with sorted keys; quantities below `resources` are canonical, nulls are left out.
std::string canonical_json(const doc::Tree& node);

/// The leaves of the same: "containers[foundationdb].resources.requests.cpu" -> "1". Elements of
/// lists go by their name where they have one, else by their position.
std::map<std::string, std::string> leaves_of(const doc::Tree& node);

/// What the operator would hash: fields that its JSON leaves out are gone (empty maps of labels,
/// selectors and amounts, empty lists and texts, false and 0 where those are the defaults).
doc::Tree without_empty_fields(const doc::Tree& node);

/// The hash of a volume claim's spec, defaults filled in.
std::string volume_hash(const doc::Tree* claim_spec);

/// An item of customParameters for a message. Its value may be a password, even after a wrong
/// separator.
std::string quoted_parameter(std::string_view text);

/// Bytes that a claim asks for (128G by default).
std::int64_t volume_bytes(const doc::Tree* claim_spec);

// Documents to model, one reader a kind of document. Problems go to the context's errors.

using operators::MapReader;
using operators::ReadContext;
using operators::UnknownKey;
using operators::whole_number;

constexpr operators::ReadCodes kReadCodes{"F004", "F005", "F009"};

/// Older names of spec and status fields become today's; one note per name. Works on a whole
/// FoundationDBCluster.
void resolve_aliases(doc::Tree& object, const ReadContext& context);

/// `spec` of a cluster. `name` is the default of the log group and of labels.
ClusterSpec read_spec(const doc::Tree* spec, const std::string& cluster_name, bool is_v1beta1,
                      bool is_lenient, const ReadContext& context);
/// The same with the defaults of an operator release.
ClusterSpec read_spec(const doc::Tree* spec, const std::string& cluster_name, bool is_v1beta1,
                      bool is_lenient, const ReadContext& context, const Version& operator_version);
void read_processes(const doc::Tree* processes, ClusterSpec& spec, const ReadContext& context);
/// `is_live`: the database tells it, and may be in a redundancy mode that no specification can
/// wish.
DatabaseConfiguration read_configuration(const doc::Tree* node, std::string path,
                                         DatabaseConfiguration base, const ReadContext& context,
                                         bool is_live = false);

/// The part of a pod's or claim's spec that Kubernetes knows: the rest never reaches the operator,
/// and each key of it is an unknown one of the context.
doc::Tree known_pod_spec(const doc::Tree& spec, const std::string& path,
                         const ReadContext& context);
doc::Tree known_claim_spec(const doc::Tree& spec, const std::string& path,
                           const ReadContext& context);

/// Containers of a pod or a template.
std::vector<Container> read_containers(const doc::Tree* list, const std::string& path,
                                       const ReadContext& context);

/// `status` of the snapshot: groups, conditions, densities; the six older fields too.
void read_status(const doc::Tree* status, Cluster& cluster, const ReadContext& context);

/// Pods, claims, services, config maps, nodes. `has_peers`: those of other objects may stand alone,
/// and then say nothing of this one.
void read_objects(const std::vector<doc::Tree>& objects, Cluster& cluster,
                  const ReadContext& context, bool has_peers = false);

/// `status json`. Sets `cluster.database` and the processes of the groups. With `adds_groups`, the
/// processes also tell which groups exist.
void read_database(const doc::Tree& document, Cluster& cluster, std::optional<Time> now,
                   const ReadContext& context, bool adds_groups = false);
/// `client.timestamp`, if it is there.
std::optional<Time> database_time(const doc::Tree& document);

/// Healthy stand-ins for kinds of input that were not given.
void assume_absent(Cluster& cluster);

/// Notes the servers that belong to no group of the object, nor to one of its peers. They are
/// counted, not listed: a database may have tens of thousands of them.
void note_foreign(Cluster& cluster, const std::set<std::string>& of_peers);

/// Finds a group, or adds one in its place in the order of IDs.
ProcessGroup& group_for(Cluster& cluster, const std::string& id, ProcessClass fallback);

// A stand-in for the status of a cluster of which only the manifest is known.

/// Gives the cluster the process groups and coordinators that its spec asks for. Groups that
/// `desired` newly lists for removal are among them.
void assume_running(Cluster& cluster, const ClusterSpec& desired);

// Compares the status of the FoundationDBCluster with its pods and with the database's status.

struct InputDocuments {
  const doc::Tree& resource;
  std::span<const doc::Tree> objects;
  const doc::Tree* status;  ///< null if none was given
};

/// Reports the identity that the database's status states. `cluster` holds what the readers found,
/// without any assumption.
void identify_database(const Cluster& cluster, const InputDocuments& documents,
                       operators::InputEvidence& evidence);

/// Changes `cluster` on each point for which `evidence` prefers the operator's status.
void reconcile_inputs(Cluster& cluster, const InputDocuments& documents,
                      operators::InputEvidence& evidence);

// Which release of the operator runs the cluster, which one carries out the plan, and how it is
// deployed.

/// Both are unknown if nothing contradicts the newest release.
struct OperatorVersions {
  Version running;
  Version planned;
};

/// The namespace of the FoundationDBCluster. Empty if neither it nor --namespace names one.
std::string name_space_of(const doc::Tree& object, const operators::Selection& selection);

/// `object` is the FoundationDBCluster. Adds to `cluster` what is assumed or not modelled.
OperatorVersions find_operator_versions(const operators::Selection& selection,
                                        const Options& options, const doc::Tree& object,
                                        const std::vector<doc::Tree>& objects, Cluster& cluster);

/// Sets Cluster::operator_process from the operator's Deployment, or else from its pods.
/// `object` has the metadata of the FoundationDBCluster after the edit.
void read_operator_process(const operators::Selection& selection, const doc::Tree& object,
                           const std::vector<doc::Tree>& objects,
                           operators::OperatorHealth if_absent, Cluster& cluster);

// Parts of read_spec, each for one mapping of the spec. A mapping that is absent leaves the
// defaults.

/// A path below `spec`, or a --set assignment, with a renamed first key replaced.
std::string current_path(const std::string& path);

void read_automation(MapReader reader, Automation& options, bool is_v1beta1);
/// Needs the redundancy mode, which the number of domains defaults to.
void read_fault_domain(MapReader reader, ClusterSpec& spec);
void read_routing(MapReader reader, Routing& routing, bool has_old_defaults);
void read_labels(MapReader reader, ClusterSpec& spec, const std::string& name);

// Labels, annotations and texts of Kubernetes objects, and the pod that an object describes.

constexpr std::string_view kPrefix = "foundationdb.org/";

/// An annotation of the operator; empty where there is none.
inline std::string annotation(const kube::ObjectMeta& metadata, std::string_view key) {
  return lookup(metadata.annotations, std::string(kPrefix) + std::string(key));
}

/// Today's label, or the older one that stood for it.
inline std::string label(const kube::ObjectMeta& metadata, const std::string& key,
                         const std::string& older) {
  return lookup(metadata.labels, key, lookup(metadata.labels, older));
}

/// Reports a name that is no process class as an error about `key`, at the node `at`.
inline std::optional<ProcessClass> read_class(const std::string& name, const MapReader& reader,
                                              std::string_view key, const doc::Tree& at) {
  const auto c = parse_process_class(name);
  if (!c)
    reader.complain("F008", at, key,
                    quoted(name) + ": expected a process class, such as storage, log or stateless");
  return c;
}

/// The fields of a volume claim's spec, in the order in which the operator hashes them.
inline const std::vector<std::string_view> kClaimKeys{
    "accessModes", "selector",         "resources",
    "volumeName",  "storageClassName", "volumeMode",
    "dataSource",  "dataSourceRef",    "volumeAttributesClassName"};

/// Reads the containers and the security context of a pod spec into a Pod or a PodTemplate.
template <class Target>
void read_pod_spec(const MapReader& spec, Target& target) {
  const auto containers = [&](std::string_view key) {
    return read_containers(spec.find(key), spec.path_of(key), spec.context());
  };
  target.containers = containers("containers");
  target.init_containers = containers("initContainers");
  const MapReader security = spec.child("securityContext");
  target.run_as_user = security.value("runAsUser").as_int();
  target.run_as_group = security.value("runAsGroup").as_int();
  target.fs_group = security.value("fsGroup").as_int();
  target.fs_group_change_policy = security.string("fsGroupChangePolicy");
}

/// The pod that the object describes. Values that cannot be read are reported through `object`.
Pod pod_of(const MapReader& object, const kube::ObjectMeta& metadata, ProcessClass c);

/// Applies further --set assignments to `spec`, the document of the desired spec, and reads the
/// result. None if they are not valid.
std::optional<ClusterSpec> assign_fields(const Loaded& loaded, bool is_seed,
                                         const std::vector<std::string>& sets, doc::Tree& spec);

/// What the recovery waits for, from the section `cluster` of the status. Empty if it is not known.
std::string read_recovery_need(const MapReader& section);

}  // namespace ballast::fdb
