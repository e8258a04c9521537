// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "kube/admission.hpp"
#include "kube/scheduling_state.hpp"
#include "kubectl/read/joined_lists.hpp"
#include "kubectl/read/readers.hpp"
#include "kubectl/read/surroundings.hpp"
#include "operators/input/object_health.hpp"
#include "operators/input/operator_scope.hpp"
#include "repository/text.hpp"

namespace ballast::kubectl {
namespace {

// The largest fields. Of a pod that runs neither a cluster nor an operator, only an eviction
// needs any.
constexpr auto kUnusedPodFields = std::to_array<std::string_view>(
    {"annotations", "args", "command", "env", "volumeMounts", "livenessProbe", "readinessProbe",
     "securityContext", "tolerations", "volumes", "conditions", "containerStatuses",
     "initContainerStatuses"});
constexpr auto kUnusedNodeFields = std::to_array<std::string_view>({"annotations", "images"});

/// Whether fdbcli or pd-ctl can run in one of the cluster's pods.
bool can_report_status(const Capture& capture, const doc::Tree& pod) {
  const kube::Pod read = kube::read_pod(pod, {});
  if (read.phase != "Running" || read.is_ready() != true || read.is_leaving()) return false;
  return capture.kind->owner == Operator::Fdb ||
         object_label(pod, "app.kubernetes.io/component") == "pd" ||
         object_label(pod, "pingcap.com/component") == "pd";
}

/// While a TidbCluster is paused or changing, its ConfigMaps can be older than its spec.
bool may_hold_edits_back(const Capture& capture) {
  const auto is_changing = [](const doc::Tree::Entry& component) {
    const std::string phase = text_at(component.second, {"phase"});
    return phase == "Scale" || phase == "Upgrade";
  };
  return capture.kind->owner == Operator::TidbV1 &&
         std::ranges::any_of(capture.current, [&](const doc::Tree& object) {
           return doc::is_true(object.at({"spec", "paused"})) ||
                  std::ranges::any_of(doc::entries_of(object.find("status")), is_changing);
         });
}

bool is_fdb_capture(const Capture& capture) { return capture.kind->owner == Operator::Fdb; }

bool has_statefulsets(const Capture& capture) { return capture.kind->owner == Operator::TidbV1; }

bool has_tidb_service(const Capture& capture) {
  return std::ranges::any_of(capture.current, [](const doc::Tree& object) {
    return doc::value_at(object, {"spec", "tidb", "service"}).is_map();
  });
}

const doc::Tree& pod_spec_of(const doc::Tree& workload) {
  const doc::Tree* of_template = workload.at({"spec", "template", "spec"});
  return of_template != nullptr ? *of_template : doc::value_at(workload, {"spec"});
}

const doc::Tree* operator_container(const doc::Tree& workload) {
  return find_where(doc::items_of(pod_spec_of(workload).find("containers")),
                    operators::runs_any_operator);
}

bool is_operator(const doc::Tree& workload) { return operator_container(workload) != nullptr; }

/// The trimmed pod or Deployment of an operator, with its health and its settings.
doc::Tree reduced_operator(const doc::Tree& workload) {
  const doc::Tree& whole = *operator_container(workload);
  doc::Tree kept = kube::trimmed_object(workload);
  kept.set("status", doc::value_at(workload, {"status"}));
  doc::Tree* spec = kept.find("spec");
  if (doc::Tree* holder = spec->find("template")) spec = holder->find("spec");
  doc::Tree& container = *find_by(spec->find("containers")->items(), text_at(whole, {"image"}),
                                  [](const doc::Tree& one) { return text_at(one, {"image"}); });
  for (const char* key : {"command", "args", "envFrom"}) {
    if (const doc::Tree* value = whole.find(key)) container.set(key, *value);
  }
  // A value can be a secret, so it stays only if it names a namespace or is part of a flag.
  const std::string flags = join(operators::command_line(whole), " ");
  container.set("env", doc::to_list(doc::items_of(whole.find("env")), [&](doc::Tree entry) {
                  const std::string name = text_at(entry, {"name"});
                  if (!name.ends_with("NAMESPACE") && !repo::has_text(flags, "$(" + name + ")"))
                    entry.erase("value");
                  return entry;
                }));
  return kept;
}

operators::OperatorProduct product_of(const Capture& capture) {
  using enum operators::OperatorProduct;
  if (is_fdb_capture(capture)) return Fdb;
  return capture.kind->owner == Operator::TidbV1 ? TidbV1 : TidbV2;
}

constexpr ListedKind kServiceList{"services", "Service"};
constexpr ListedKind kStatefulSetList{"statefulsets.apps", "StatefulSet"};
constexpr ListedKind kConfigMapList{"configmaps", "ConfigMap"};
constexpr ListedKind kClaimList{"persistentvolumeclaims", "PersistentVolumeClaim"};
constexpr ListedKind kTsoList{"tsos.core.pingcap.com", "TSO"};
constexpr ListedKind kPodList{"pods", "Pod"};
constexpr ListedKind kOperatorList{"deployments.apps", "Deployment", {}, is_operator};
constexpr ListedKind kBudgetList{"poddisruptionbudgets.policy", "PodDisruptionBudget"};
constexpr ListedKind kQuotaList{"resourcequotas", "ResourceQuota"};
constexpr ListedKind kLimitRangeList{"limitranges", "LimitRange"};
constexpr ListedKind kNodeList{"nodes", "Node", kUnusedNodeFields};
constexpr ListedKind kNamespaceList{"namespaces", "Namespace"};
constexpr ListedKind kVolumeList{"persistentvolumes", "PersistentVolume"};
constexpr ListedKind kStorageClassList{"storageclasses.storage.k8s.io", "StorageClass"};

/// Reads each resource once, and offers every object to the clusters of its namespace.
class ResourceReader {
 public:
  ResourceReader(const Options& options, Client& client, std::vector<Capture>& captures)
      : options_(options), client_(client), lists_(client) {
    for (Capture& capture : captures) {
      if (capture.is_plannable()) clusters_.push_back({&capture, Membership(capture)});
    }
  }

  Surroundings read() {
    announce_lists();
    read_own({kServiceList, "A-NO-SERVICES", "the services match the spec"}, is_fdb_capture);
    read_own({kServiceList, "A-NO-TIDB-SERVICES", "TiDB's Service matches the spec"},
             has_tidb_service);
    read_own({kStatefulSetList, "A-NO-STATEFULSETS", "no rollout is in progress"},
             has_statefulsets);
    // If this is denied, the plan itself says that it may lack earlier edits.
    read_own({kConfigMapList}, may_hold_edits_back);
    read_own({kClaimList, "A-NO-CLAIMS", "the PVCs match the spec"});
    // Only the instances say which TSO pod is the primary. The plan names that assumption itself.
    read_own({kTsoList}, [](const Capture& capture) {
      return std::ranges::any_of(capture.current, [](const doc::Tree& object) {
        return text_at(object, {"kind"}) == "TSOGroup";
      });
    });
    const Listing pods =
        read_own({kPodList, "A-NO-PODS", "all pods are running, ready and up to date"});
    for (const Cluster& cluster : clusters_) {
      Capture& capture = *cluster.capture;
      capture.has_pod_list = !pods.failures.contains(capture.index.name_space);
      if (capture.has_pod_list && !cluster.has_own_pods && !capture.current.empty())
        capture.assume("A-NO-PODS", "the cluster's pods exist, although its namespace lists none");
    }
    has_all_pods_ = pods.is_cluster_wide;
    read_operators();
    if (needs_budgets()) read_budgets();
    read_admission();
    if (options_.no_nodes) {
      assume_all("A-NO-NODES", "new and recreated pods can be scheduled (--no-nodes was given)");
    } else {
      read_nodes();
    }
    read_namespaces();
    if (options_.command == "drain") prepare_drain();
    if (are_deployments_denied_ && !has_all_pods_) assume_hidden_operators();
    return std::move(out_);
  }

 private:
  struct Cluster {
    Capture* capture;
    Membership members;
    bool has_own_pods = false;
  };

  /// The clusters of one namespace.
  struct Readers {
    std::vector<Cluster*> all;
    std::map<std::string, std::set<Cluster*>> by_mark;
  };

  struct Resource {
    ListedKind list;
    const char* code = "";
    std::string_view assumed{};  ///< if the read is denied; empty: nothing is recorded
  };

  static void record(const Resource& resource, const Failure& failure, Capture& capture) {
    if (failure.kind != Failure::Kind::Denied) {
      if (!capture.error) capture.error = Error{failure.message, {}};
    } else if (!resource.assumed.empty()) {
      capture.assume(resource.code, fmt::format("{} (listing {} was denied)", resource.assumed,
                                                resource.list.resource));
    }
  }

  /// Only a denial is a lasting state of the account. Any other failure is an error.
  void record_all(const Resource& resource, const Listing& listing) {
    for (const Cluster& cluster : clusters_) {
      for (const auto& [name_space, failure] : listing.failures) {
        if (name_space.empty() || name_space == cluster.capture->index.name_space)
          record(resource, failure, *cluster.capture);
      }
    }
  }

  /// A drain and a roll evict the pods of all namespaces.
  [[nodiscard]] bool evicts() const { return options_.is_roll() || options_.command == "drain"; }

  void assume_all(const char* code, const char* text) {
    for (const Cluster& cluster : clusters_) cluster.capture->assume(code, text);
  }

  /// ConfigMaps and the pods of all namespaces are too large to wait in memory, and a missing CRD
  /// would fail the whole call. So those lists are read alone.
  void announce_lists() {
    if (!options_.no_nodes) {
      for (const ListedKind& kind : {kNodeList, kVolumeList, kStorageClassList})
        lists_.announce(kind);
    }
    lists_.announce(kNamespaceList);
    lists_.announce(kOperatorList);

    const auto announce_own = [&](const ListedKind& kind, bool (*is_needed)(const Capture&)) {
      const std::set<std::string> namespaces = readable_namespaces(is_needed);
      if (!namespaces.empty()) lists_.announce(kind, namespaces);
    };
    if (readable_namespaces().size() == 1) announce_own(kPodList, nullptr);
    announce_own(kClaimList, nullptr);
    announce_own(kServiceList, is_fdb_capture);
    announce_own(kServiceList, has_tidb_service);
    announce_own(kStatefulSetList, has_statefulsets);
    announce_own(kQuotaList, nullptr);
    announce_own(kLimitRangeList, nullptr);
    if (needs_budgets()) lists_.announce(kBudgetList, budget_namespaces());
  }

  Listing read_own(const Resource& resource,
                   const std::function<bool(const Capture&)>& is_needed = nullptr) {
    std::map<std::string, Readers> readers;
    std::set<std::string> namespaces;
    for (Cluster& cluster : clusters_) {
      if (cluster.capture->error || (is_needed && !is_needed(*cluster.capture))) continue;
      Readers& own = readers[cluster.capture->index.name_space];
      own.all.push_back(&cluster);
      for (const std::string& mark : cluster.members.marks()) own.by_mark[mark].insert(&cluster);
      namespaces.insert(cluster.capture->index.name_space);
    }
    if (namespaces.empty()) return {};
    const auto take = [&](const std::string& name_space, const doc::Tree& object) {
      add(name_space, object, readers[name_space]);
    };
    Listing listing = lists_.list_in(namespaces, resource.list, take);
    for (const auto& [name_space, failure] : listing.failures) {
      for (const Cluster* cluster : readers[name_space].all)
        record(resource, failure, *cluster->capture);
    }
    return listing;
  }

  [[nodiscard]] std::set<std::string> readable_namespaces(
      bool (*is_needed)(const Capture&) = nullptr) const {
    std::set<std::string> namespaces;
    for (const Cluster& cluster : clusters_) {
      if (!cluster.capture->error && (is_needed == nullptr || is_needed(*cluster.capture)))
        namespaces.insert(cluster.capture->index.name_space);
    }
    return namespaces;
  }

  /// A plan needs them only for TiDB, whose stores can move to a set that no budget selects.
  [[nodiscard]] bool needs_budgets() const {
    return options_.command != "plan" || std::ranges::any_of(clusters_, [](const Cluster& one) {
             return !is_fdb_capture(*one.capture);
           });
  }

  [[nodiscard]] std::set<std::string> budget_namespaces() const {
    if (evicts()) return {};
    return readable_namespaces();
  }

  /// Only its Deployment shows an operator that is scaled to 0. If the list is denied, the
  /// planners look for the operator's pods.
  void read_operators() {
    const std::set<std::string> namespaces = readable_namespaces();
    const auto take = [&](const std::string& name_space, const doc::Tree& deployment) {
      if (is_operator(deployment)) add_operator(name_space, deployment);
    };
    if (namespaces.empty()) return;
    const Listing everywhere = lists_.list_in({}, kOperatorList, take);
    if (everywhere.is_cluster_wide) return;

    are_deployments_denied_ = everywhere.failures.at("").kind == Failure::Kind::Denied;
    if (!are_deployments_denied_) return record_all({kOperatorList}, everywhere);
    for (const std::string& one : namespaces)
      record_all({kOperatorList}, lists_.list_in({one}, kOperatorList, take));
  }

  void add_operator(const std::string& name_space, const doc::Tree& workload) {
    out_.add_operator(name_space, operators_.emplace_back(reduced_operator(workload)));
  }

  /// An operator often runs in a namespace of its own, so a limited account cannot expect to see
  /// it.
  void assume_hidden_operators() {
    for (const Cluster& cluster : clusters_) {
      Capture& capture = *cluster.capture;
      if (capture.current.empty()) continue;
      const operators::WatchedCluster watched{capture.current.front(), capture.index.name_space,
                                              product_of(capture)};
      if (operator_pods(operators_, watched).empty())
        capture.index.assumptions.push_back(operators::hidden_operator());
    }
  }

  /// An account that may not list budgets still gets its plans, and a quiet health report.
  void read_budgets() {
    if (readable_namespaces().empty()) return;
    const auto take = [&](const std::string& name_space, const doc::Tree& budget) {
      out_.add_object(name_space, kube::trimmed_object(budget));
      add_to_pool(budget);
    };
    const Listing listing = lists_.list_in(budget_namespaces(), kBudgetList, take);
    if (listing.failures.empty()) return;
    record_all({kBudgetList}, listing);
    // An account that is limited to some namespaces may still see the budgets of its databases.
    for (const std::string& one : evicts() ? readable_namespaces() : std::set<std::string>())
      record_all({kBudgetList}, lists_.list_in({one}, kBudgetList, take));
    if (options_.command != "plan")
      return assume_all("A-NO-BUDGETS",
                        "no PodDisruptionBudget holds up a drain (they could not be listed)");

    const bool assigns_new_set = std::ranges::any_of(
        options_.request.selection.sets, [](const auto& one) { return one.starts_with('+'); });
    for (const Cluster& cluster : clusters_) {
      Capture& capture = *cluster.capture;
      const bool adds_object = capture.desired.size() > capture.current.size();
      if (!capture.current.empty() && !is_fdb_capture(capture) && (assigns_new_set || adds_object))
        capture.assume("A-NO-BUDGETS",
                       "no PodDisruptionBudget misses the new pods (they could not be listed)");
    }
  }

  /// A health report starts no pod, so it needs no assumption about their admission.
  [[nodiscard]] Resource admission_input(const ListedKind& list, std::string_view assumed) const {
    return {list, "A-NO-ADMISSION", options_.command == "analyze" ? "" : assumed};
  }

  void read_admission() {
    if (readable_namespaces().empty()) return;
    const auto read_list = [&](const Resource& resource, std::set<std::string>& found_in) {
      Listing listing = lists_.list_in(readable_namespaces(), resource.list,
                                       [&](const std::string& name_space, const doc::Tree& object) {
                                         out_.add_object(name_space, kube::trimmed_object(object));
                                         found_in.insert(name_space);
                                       });
      record_all(resource, listing);
      return listing;
    };
    std::set<std::string> with_quotas;
    std::set<std::string> with_ranges;
    read_list(admission_input(kQuotaList, "no ResourceQuota rejects the new pods"), with_quotas);
    const Listing ranges = read_list(
        admission_input(kLimitRangeList, "no LimitRange rejects the new pods"), with_ranges);

    // A quota can demand amounts that only a LimitRange adds, so it matters that there is none.
    for (const std::string& name_space : with_quotas) {
      if (readable_namespaces().contains(name_space) && !with_ranges.contains(name_space) &&
          !ranges.failures.contains(name_space))
        out_.add_object(name_space, kube::empty_limit_range(name_space));
    }
  }

  void read_namespaces() {
    read_global(admission_input(kNamespaceList, "Pod Security admits the new pods"), {},
                [&](const doc::Tree& one) {
                  if (object_name(one) == "kube-system")
                    out_.cluster_uid = text_at(one, {"metadata", "uid"});
                  out_.add_object("", kube::trimmed_object(one));
                  add_to_pool(one);
                });
  }

  /// A drain has no step that starts a pod, so no other check would ask for these inputs.
  void prepare_drain() {
    out_.prepare_drain(options_.drain.nodes, options_.drain.zones);
    constexpr auto kNeeded =
        std::to_array<std::string_view>({"A-NO-ADMISSION", "A-NO-BUDGETS", "A-NO-CLAIMS",
                                         "A-NO-NODES", "A-NO-OTHER-PODS", "A-NO-VOLUMES"});
    const auto is_needed = [&](const CodedText& one) { return contains(kNeeded, one.code); };
    for (const Cluster& cluster : clusters_) {
      if (std::ranges::any_of(cluster.capture->index.assumptions, is_needed))
        cluster.capture->assume("A-EVICTIONS", "the pods can be evicted, and start again");
    }
  }

  void add_to_pool(const doc::Tree& object) {
    if (!evicts()) return;
    const doc::Tree reduced = kube::trimmed_object(object);
    out_.pool.add(reduced);
    if (options_.is_roll() && !options_.save.empty()) out_.pool_text.add(reduced);
  }

  void add(const std::string& name_space, const doc::Tree& object, const Readers& readers) {
    const std::string kind = text_at(object, {"kind"});
    const bool is_pod = kind == "Pod";
    const std::string node = text_at(object, {"spec", "nodeName"});
    if (is_pod || kind == "PersistentVolumeClaim") add_to_pool(object);
    if (is_pod) {
      out_.node_names.insert(node);
      if (is_operator(object)) return add_operator(name_space, object);
    }
    if (readers.all.empty()) {
      const std::string phase = text_at(object, {"status", "phase"});
      if (is_pod && !options_.is_roll() && phase != "Succeeded" && phase != "Failed")
        out_.add_object(name_space, kube::trimmed_object(object));
      return;
    }
    const std::size_t key = is_pod || kind == "PersistentVolumeClaim"
                                ? out_.add_object(name_space, kube::trimmed_object(object))
                                : out_.add_private_object();
    std::set<Cluster*> candidates;
    for (const std::string& mark : marks_of(object))
      candidates.merge(lookup(readers.by_mark, mark));
    for (Cluster* cluster : candidates) {
      if (!cluster->members.includes(object)) continue;
      Capture& capture = *cluster->capture;
      capture.own_objects[key] = object;
      if (!is_pod) continue;
      cluster->has_own_pods = true;
      capture.nodes.insert(node);
      if (can_report_status(capture, object)) capture.ready_pods.push_back(read_ready_pod(object));
    }
  }

  /// False if the read failed.
  bool read_global(const Resource& resource, const Words& arguments,
                   const std::function<void(doc::Tree)>& take) {
    const auto has_error = [](const Cluster& one) { return one.capture->error.has_value(); };
    if (std::ranges::all_of(clusters_, has_error)) return false;
    const auto done = arguments.empty()
                          ? lists_.list(resource.list, take)
                          : client_.list(arguments, take, resource.list.skipped, is_operator);
    if (done) return true;
    for (const Cluster& cluster : clusters_) record(resource, done.error(), *cluster.capture);
    return false;
  }

  void read_other_pods() {
    std::set<std::string> listed;
    for (const Cluster& cluster : clusters_) {
      const std::string& own = cluster.capture->index.name_space;
      if (cluster.capture->has_pod_list) listed.insert(own.empty() ? "default" : own);
    }
    if (listed.empty()) return;
    const ListedKind others{"pods in all namespaces", "Pod", evicts() ? Keys() : kUnusedPodFields};
    has_all_pods_ = read_global(
        {others, "A-NO-OTHER-PODS", "pods of other namespaces leave enough capacity"},
        {"pods", "--all-namespaces",
         "--field-selector=status.phase!=Succeeded,status.phase!=Failed,metadata.namespace!=" +
             joined(listed, ",metadata.namespace!=")},
        [&](const doc::Tree& pod) { add(object_namespace(pod), pod, {}); });
  }

  void add_node(const doc::Tree& node) {
    doc::Tree trimmed = kube::trimmed_object(node);
    // A planner is told only about the drained nodes that run its pods, but must avoid all of them.
    if (options_.selects_by_node() &&
        options_.drain.nodes.size() + options_.drain.zones.size() > 1 &&
        (contains(options_.drain.nodes, object_name(node)) ||
         contains(options_.drain.zones, zone_of_node(node))))
      doc::map_at(trimmed, "spec").set("unschedulable", doc::Tree::boolean(true));
    add_to_pool(trimmed);
    out_.add_node(std::move(trimmed));
  }

  /// The other objects here matter only for scheduling, so they are not read without the nodes.
  void read_nodes() {
    if (!read_global({kNodeList, "A-NO-NODES", "new and recreated pods can be scheduled"}, {},
                     [&](const doc::Tree& node) { add_node(node); }))
      return;
    if (!out_.has_nodes())
      return assume_all("A-NO-NODES", "nodes will be added for the pods (the cluster has none)");
    if (!has_all_pods_) read_other_pods();
    if (!read_global({kVolumeList, "A-NO-VOLUMES", "every volume can be mounted on every node"}, {},
                     [&](const doc::Tree& volume) {
                       out_.add_volume(kube::trimmed_object(volume));
                       add_to_pool(volume);
                     }))
      return;
    read_global({kStorageClassList, "A-NO-STORAGE-CLASSES",
                 "a StorageClass without local volumes provisions in every zone"},
                {},
                [&](const doc::Tree& one) { out_.add_storage_class(kube::trimmed_object(one)); });
  }

  const Options& options_;
  Client& client_;
  JoinedLists lists_;
  std::vector<Cluster> clusters_;
  Surroundings out_;
  Objects operators_;
  bool has_all_pods_ = false;
  bool are_deployments_denied_ = false;  ///< the list for all namespaces
};

}  // namespace

Surroundings read_resources(const Options& options, Client& client,
                            std::vector<Capture>& captures) {
  return ResourceReader(options, client, captures).read();
}

}  // namespace ballast::kubectl
