// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/gate/dependencies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/objects.hpp"
#include "kube/pod_rules.hpp"
#include "kubectl/apply/applier.hpp"
#include "kubectl/gate/comparison.hpp"
#include "operators/input/operator_scope.hpp"
#include "operators/rules/pods.hpp"
#include "repository/deletion.hpp"
#include "repository/secrets.hpp"
#include "repository/text.hpp"
#include "tidb/model/releases.hpp"

namespace ballast::kubectl {
namespace {

using repo::Document;
using repo::has_any;
using repo::has_text;
using repo::is_one_of;
using repo::may_be_equal;

/// An operator's Deployment, or the chart or the remote base that installs it.
struct Installation {
  const Document* document;
  bool is_for_fdb;
  std::string version;
  operators::OperatorScope scope{};
  bool is_stopped = false;

  [[nodiscard]] bool watches(const Manifest& database) const {
    const Operator owner = cluster_kind(database.object)->owner;
    const auto release = tidb::parse_release(version.substr(0, version.find('-')));
    return is_for_fdb == (owner == Operator::Fdb) &&
           (is_for_fdb || !release || (release->front() >= 2) == (owner == Operator::TidbV2)) &&
           may_be_equal(scope.name_space, database.name_space) && scope.selects(database.object);
  }
};

std::string tag_of(const std::string& image) {
  return std::string(split_image_name(image).tag.value_or(""));
}

std::optional<Installation> deployed_operator(const Document& document) {
  const doc::Tree& object = document.object;
  for (const doc::Tree& container :
       doc::items_of(object.at({"spec", "template", "spec", "containers"}))) {
    const std::string image = text_at(container, {"image"});
    const Words arguments = mapped(doc::items_of(container.find("command")), &doc::Tree::text);
    // The image of TiDB Operator has other programs too.
    if (!repo::names_operator(image) ||
        (!arguments.empty() &&
         has_any(arguments.front(), "tidb-scheduler tidb-discovery admission-webhook")))
      continue;
    return Installation{&document, !has_text(image, "tidb-operator"), tag_of(image),
                        operators::read_operator_scope(container, object_namespace(object)),
                        doc::value_at(object, {"spec", "replicas"}).as_int() == 0};
  }
  return std::nullopt;
}

/// The operators' own charts are known well enough to be read without a download.
std::optional<Installation> installation_in(const Document& document) {
  const auto remote = repo::Remote::from_object(document.object);
  if (!remote) return deployed_operator(document);
  if (!repo::names_operator(remote->address) || has_any(remote->address, "crd rbac"))
    return std::nullopt;
  const doc::Tree& values = remote->values;
  Installation found{&document, !has_text(remote->address, "tidb-operator"), remote->version};
  // The version of FoundationDB's chart is not that of its operator.
  if (found.is_for_fdb && found.version.starts_with("0.")) found.version.clear();
  const std::string tag = text_at(values, {"image", "tag"}) +
                          text_at(values, {"operator", "image", "tag"}) +
                          tag_of(text_at(values, {"operatorImage"}));
  if (!tag.empty()) found.version = tag;
  if (remote->is_chart &&
      (found.is_for_fdb ? !doc::is_true(values.at({"globalMode", "enabled"}))
                        : doc::value_at(values, {"clusterScoped"}).as_bool() == false))
    found.scope.name_space = remote->name_space;
  const doc::Tree& manager =
      found.is_for_fdb ? values : doc::value_at(values, {"controllerManager"});
  found.scope.selector = joined(doc::items_of(manager.find("selector")), ",", &doc::Tree::text);
  found.is_stopped = doc::value_at(manager, {"replicas"}).as_int() == 0 ||
                     doc::value_at(manager, {"create"}).as_bool() == false;
  return found;
}

/// An object belongs to the environment of the nearest database with that name.
bool is_visible(const repo::Documents& revision, const Document& object, const Document& database) {
  const int own = closeness(object.origin, database.origin);
  return own >= 0 && std::ranges::none_of(revision, [&](const Document& other) {
           return other.origin.root != database.origin.root && !other.text.empty() &&
                  repo::identity_of(other.object) == repo::identity_of(database.object) &&
                  closeness(object.origin, other.origin) > own;
         });
}

/// The nearest operator that watches the database, and whose document `counts`.
template <class Predicate>
std::optional<Installation> operator_of(const repo::Documents& revision, const Manifest& database,
                                        Predicate counts) {
  std::optional<Installation> best;
  const auto rank = [&](const Installation& one) {
    return std::pair(closeness(one.document->origin, database.origin), !one.is_stopped);
  };
  for (const Document& document : revision) {
    const auto found = installation_in(document);
    if (found && found->watches(database) && rank(*found).first >= 0 && counts(document) &&
        (!best || rank(*found) > rank(*best)))
      best = found;
  }
  return best;
}

/// The Secrets that TiDB Operator finds by their names alone.
void add_tls_secrets(const std::vector<Manifest>& manifests, const std::string& cluster,
                     Words& used) {
  const bool has_tls = std::ranges::any_of(manifests, [](const Manifest& one) {
    return doc::is_true(one.object.at({"spec", "tlsCluster", "enabled"}));
  });
  if (has_tls) used.push_back(fmt::format("Secret/{}-cluster-client-secret", cluster));
  for (const Manifest& one : manifests) {
    const std::string prefix = "Secret/" + object_name(one.object);
    const doc::Tree& spec = doc::value_at(one.object, {"spec"});
    for (const char* component : {"pd", "tikv", "tidb", "tiflash", "ticdc", "tiproxy", "pump"}) {
      if (has_tls &&
          (spec.find(component) != nullptr ||
           lower_case(text_at(one.object, {"kind"})) == std::string(component) + "group"))
        used.push_back(fmt::format("{}-{}-cluster-secret", prefix, component));
    }
    if (doc::is_true(spec.at({"tidb", "tlsClient", "enabled"})) ||
        doc::is_true(spec.at({"template", "spec", "security", "tls", "mysql", "enabled"})))
      append_all(used, Words{prefix + "-tidb-server-secret", prefix + "-tidb-client-secret"});
  }
}

/// The fields that name an object, apart from those without which any pod does not start.
constexpr auto kNamingFields = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"*.storageClassName", "StorageClass"},
    {"*.imagePullSecrets[*].name", "Secret"},
    {"*SecretName", "Secret"},
    {"*SecretNames[*]", "Secret"},
    {"*ConfigMapName", "ConfigMap"},
    {"*.bootstrapSQL.name", "ConfigMap"},
});

/// As KIND/NAME.
Words used_objects(const Capture& capture) {
  Words used;
  for (const Manifest& one : capture.manifests) {
    const doc::Tree& spec = doc::value_at(one.object, {"spec"});
    for (const auto& [kind, name] : operators::referenced_objects(spec))
      used.push_back(fmt::format("{}/{}", kind == "PVC" ? "PersistentVolumeClaim" : kind, name));
    doc::each_leaf(spec, "spec", false, [&](const std::string& path, const doc::Tree& leaf) {
      for (const auto& [pattern, kind] : kNamingFields) {
        if (matches_glob(pattern, path)) used.push_back(fmt::format("{}/{}", kind, leaf.text()));
      }
    });
  }
  add_tls_secrets(capture.manifests, capture.index.name, used);
  return used;
}

/// The starts of the names that the operator gives to the PVCs of a manifest's pods. Each has the
/// number of pods that certainly exist, if their names end with an ordinal.
std::map<std::string, std::optional<std::int64_t>> claim_prefixes(const doc::Tree& object) {
  std::map<std::string, std::optional<std::int64_t>> prefixes;
  const std::string name = object_name(object);
  const std::string kind = lower_case(text_at(object, {"kind"}));
  const doc::Tree& spec = doc::value_at(object, {"spec"});

  if (cluster_kind(object)->owner == Operator::Fdb) {
    for (const char* process_class : {"storage", "log", "transaction", "coordinator"})
      prefixes[fmt::format("{}-{}-", name, process_class)];
  }
  for (const doc::Tree& volume : doc::items_of(spec.at({"template", "spec", "volumes"})))
    prefixes[fmt::format("{}-{}-{}-", text_at(volume, {"name"}), name,
                         kind.substr(0, kind.rfind("group")))];
  if (kind != "tidbcluster") return prefixes;

  for (const auto& [component, block] : spec.entries()) {
    Words templates{component, "data"};
    for (const doc::Tree& volume : doc::items_of(block.find("storageVolumes")))
      templates.push_back(component + "-" + text_at(volume, {"name"}));
    for (std::size_t i = 0; i < doc::items_of(block.find("storageClaims")).size(); ++i)
      templates.push_back(fmt::format("data{}", i));
    for (const std::string& one : block.find("replicas") != nullptr ? templates : Words())
      prefixes[fmt::format("{}-{}-{}-", one, name, component)] = block.find("replicas")->as_int();
  }
  return prefixes;
}

void add_written_labels(const doc::Tree& node, std::multimap<std::string, std::string>& labels) {
  for (const auto& [key, value] : node.entries()) {
    if (key == "affinity") continue;
    if (is_one_of(key, "labels matchLabels")) {
      for (const auto& [name, text] : value.entries()) labels.emplace(name, text.text());
    }
    add_written_labels(value, labels);
  }
}

/// Whether each requirement holds for some pod of the cluster.
bool may_select(const kube::Selector& selector, const Capture& capture) {
  std::multimap<std::string, std::string> labels;
  const auto add = [&](std::string_view keys, std::string_view values) {
    for (const std::string_view key : split(keys, ' ')) {
      for (const std::string_view value : split(values, ' ')) labels.emplace(key, value);
    }
  };
  for (const Manifest& one : capture.manifests) {
    add_written_labels(doc::value_at(one.object, {"spec"}), labels);
    add(capture.kind->owner == Operator::Fdb
            ? "foundationdb.org/fdb-cluster-name fdb-cluster-name"
            : "app.kubernetes.io/instance pingcap.com/cluster pingcap.com/group",
        object_name(one.object));
  }
  if (capture.kind->owner == Operator::Fdb) {
    add("foundationdb.org/fdb-process-class fdb-process-class",
        "storage log transaction stateless coordinator cluster_controller proxy commit_proxy "
        "grv_proxy");
  } else {
    add("app.kubernetes.io/name", "tidb-cluster");
    add("app.kubernetes.io/managed-by pingcap.com/managed-by", "tidb-operator");
    add("app.kubernetes.io/component pingcap.com/component",
        "pd tikv tidb tiflash ticdc tiproxy discovery tso scheduling");
  }
  return std::ranges::all_of(selector, [&](const kube::Requirement& one) {
    const auto [first, last] = labels.equal_range(one.key);
    return first == last ? kube::selects({one}, {})
                         : std::any_of(first, last, [&](const auto& label) {
                             return kube::selects({one}, {label});
                           });
  });
}

std::optional<kube::Selector> pod_selector(const std::string& kind, const doc::Tree& spec) {
  if (kind == "NetworkPolicy")
    return kube::read_selector(spec.find("podSelector")).value_or(kube::Selector());
  if (kind == "CiliumNetworkPolicy") return kube::read_selector(spec.find("endpointSelector"));
  if (kind == "PodDisruptionBudget") return kube::read_selector(spec.find("selector"));
  if (kind != "Service" || doc::entries_of(spec.find("selector")).empty()) return std::nullopt;
  const doc::Tree selector = doc::Tree::map({{"matchLabels", *spec.find("selector")}});
  return kube::read_selector(&selector);
}

constexpr const char* kKeepFirst =
    "Make that deployer keep its objects first, in a change of its own.";

class DependencyCheck {
 public:
  DependencyCheck(const Options& options, const repo::Reading& reading, Capture& capture)
      : options_(options),
        reading_(reading),
        capture_(capture),
        before_(capture.base.front()),
        after_(capture.manifests.front()) {}

  void run() {
    needs_namespaces_of(after_);
    check_operator();
    check_objects();
    for (const Manifest& old : capture_.base) {
      const auto is_same = [&](const Manifest& one) {
        return qualified_name(one.object) == qualified_name(old.object);
      };
      if (const Manifest* now = find_where(capture_.manifests, is_same)) check_origin(old, *now);
    }
    if (!related_.empty())
      add("W-RELATED-CHANGE", plan::Severity::Warning,
          fmt::format("The change {}.", listed(related_)));
  }

 private:
  void add(std::string code, plan::Severity severity, std::string text) {
    capture_.findings.push_back({std::move(code), severity, std::move(text), {}, {}});
    capture_.is_touched = true;
  }

  static std::string label_of(const Document& one) {
    return repo::Remote::from_object(one.object) ? object_name(one.object)
                                                 : qualified_name(one.object);
  }

  /// The deletion of a namespace also deletes the deployers in it.
  void needs_namespaces_of(const Document& one) {
    namespaces_.push_back(object_namespace(one.object));
    for (const repo::Owner& owner : one.origin.deployers)
      namespaces_.push_back(owner.id.name_space);
  }

  /// The deployer that can delete the object, although the change only moves it. Otherwise empty.
  [[nodiscard]] std::string deleter_of(const Document* before, const Document* after) const {
    if (before == nullptr || after == nullptr) return "";
    const auto removal = repo::removal_of(*before, after, reading_.head);
    return removal && removal->deletion != repo::Deletion::Never ? removal->deployer : "";
  }

  void check_operator() {
    const repo::Documents& base = reading_.base.documents;
    const auto old = operator_of(
        base, before_, [&](const Document& one) { return is_visible(base, one, before_); });
    const auto now = operator_of(reading_.head.documents, after_, [&](const Document& one) {
      const bool is_near = is_visible(reading_.head.documents, one, after_);
      if (!old) return is_near;
      const bool is_new_there = std::ranges::none_of(base, [&](const Document& other) {
        return other.origin.root == one.origin.root && label_of(other) == label_of(one);
      });
      // An operator that has always been in another directory serves another environment.
      return one.origin.root == old->document->origin.root ||
             (is_new_there && (is_near || label_of(one) == label_of(*old->document)));
    });
    if (old && !now) {
      const auto* change = find_by(reading_.changes, old->document, &repo::ObjectChange::before);
      return add("U-OPERATOR-LOST", plan::Severity::Danger,
                 fmt::format("The change {} the operator {}. Afterwards, nothing applies edits to "
                             "this cluster or replaces its failed pods.",
                             change != nullptr && change->after == nullptr
                                 ? "removes"
                                 : "takes this cluster out of the scope of",
                             label_of(*old->document)));
    }
    if (!now) return;
    if (!old) return related_.push_back("hands it to the operator " + label_of(*now->document));
    needs_namespaces_of(*now->document);
    if (!deleter_of(old->document, now->document).empty())
      related_.push_back("reinstalls its operator " + label_of(*now->document));
    if (now->is_stopped && !old->is_stopped)
      return add(
          "W-OPERATOR-STOPPED", plan::Severity::Warning,
          "The change scales the operator to 0, so nothing applies edits or replaces failed pods.");
    const bool is_planned = tell_planner(*old, *now);
    // The rest of the operator's manifest is compared as if it had the old version.
    const auto text_of = [&](const Installation& one) {
      const std::string text =
          doc::emit_json(doc::canonical(repo::without_chart_labels(one.document->object), {}));
      return is_planned ? repo::replaced_all(text, one.version, "") : text;
    };
    if (text_of(*old) == text_of(*now)) return;
    related_.push_back(fmt::format("edits its operator {}{}", label_of(*now->document),
                                   is_planned || old->version == now->version
                                       ? ""
                                       : fmt::format(" ({} -> {})", old->version, now->version)));
  }

  /// Returns whether the plan covers both versions.
  bool tell_planner(const Installation& old, const Installation& now) {
    if (options_.is_offline && now.is_for_fdb &&
        text_at(now.document->object, {"kind"}) == "Deployment")
      capture_.add_input("operator.json", {&operators::SavedInput::kube, now.document->object});
    if (!tidb::parse_release(old.version) || !tidb::parse_release(now.version) ||
        !options_.operator_release.empty())
      return false;
    // The running pods are better evidence of an operator that does not change.
    if (options_.is_offline || old.version != now.version)
      capture_.operator_versions = {old.version, now.version};
    capture_.is_touched = capture_.is_touched || old.version != now.version;
    return true;
  }

  /// A holder, such as a namespace, takes its contents along even if it is created again.
  enum class Tie : std::uint8_t { None, Related, Needed, Holder };

  /// A PVC beyond the replicas of a StatefulSet may be left from a scale-in.
  [[nodiscard]] Tie tie_to_claim(const std::string& name) const {
    Tie tie = Tie::None;
    for (const auto* manifests : {&capture_.base, &capture_.manifests}) {
      for (const Manifest& manifest : *manifests) {
        for (const auto& [prefix, pods] : claim_prefixes(manifest.object)) {
          const bool is_spare = pods && kube::ordinal_of(name) >= pods;
          if (name.starts_with(prefix)) tie = std::max(tie, is_spare ? Tie::Related : Tie::Needed);
        }
      }
    }
    return tie;
  }

  [[nodiscard]] Tie tie_to(const Document& document) const {
    const doc::Tree& object = document.object;
    const repo::Identity id = repo::identity_of(object);
    const bool is_fdb = capture_.kind->owner == Operator::Fdb;
    const std::string_view domain = is_fdb ? "foundationdb.org" : "pingcap.com";
    const auto related_if = [](bool holds) { return holds ? Tie::Related : Tie::None; };
    if (const auto remote = repo::Remote::from_object(object)) {
      // The chart of a storage driver takes the names of its StorageClasses as values.
      bool has_class = false;
      doc::each_leaf(remote->values, "", false,
                     [&](const std::string& path, const doc::Tree& leaf) {
                       has_class = has_class || (matches_glob("*torageClass*.name", path) &&
                                                 contains(used_, "StorageClass/" + leaf.text()));
                     });
      if (has_class) return Tie::Related;
      if (installation_in(document) || !repo::names_operator(remote->address) ||
          is_fdb == has_text(remote->address, "tidb-operator"))
        return Tie::None;
      return has_text(remote->address, "crd") && !has_any(remote->address, "backups restores")
                 ? Tie::Holder
                 : Tie::Related;
    }
    const auto crd_of = [&](const Manifest& one) {
      return resource_of(*capture_.kind, one.object);
    };
    if (id.kind == "CustomResourceDefinition")
      return contains(capture_.manifests, id.name, crd_of) ? Tie::Holder
                                                           : related_if(id.name.ends_with(domain));
    if (id.kind == "Namespace")
      return id.name == after_.name_space || contains(namespaces_, id.name) ? Tie::Holder
                                                                            : Tie::None;
    if (id.kind == "PersistentVolume")
      return related_if(
          contains(used_, "StorageClass/" + text_at(object, {"spec", "storageClassName"})) ||
          has_text(text_at(object, {"spec", "claimRef", "name"}), capture_.index.name));
    if (id.kind.ends_with("Role")) return related_if(has_text(doc::emit_json(object), domain));
    if (has_text(text_at(object, {"apiVersion"}), domain))
      return related_if(!is_database(document) &&
                        has_text(doc::emit_json(doc::value_at(object, {"spec"})),
                                 "\"" + capture_.index.name + "\""));
    const std::string name = id.kind + "/" + id.name;
    if (contains(after_.origin.needs, name)) return Tie::Related;
    if (!may_be_equal(id.name_space, after_.name_space)) return Tie::None;
    const bool is_default_class =
        object_annotation(object, "storageclass.kubernetes.io/is-default-class") == "true" &&
        std::ranges::none_of(
            used_, [](const std::string& one) { return one.starts_with("StorageClass/"); });
    if (contains(used_, name) || is_default_class) return Tie::Needed;
    if (id.kind == "PersistentVolumeClaim") return tie_to_claim(id.name);
    const auto selector = pod_selector(id.kind, doc::value_at(object, {"spec"}));
    return related_if(is_one_of(id.kind, "ResourceQuota LimitRange") ||
                      (selector && may_select(*selector, capture_)));
  }

  [[nodiscard]] bool stays_near(const repo::ObjectChange& move) const {
    const repo::Origin& now = move.after->origin;
    return repo::is_within(now.root, after_.origin.root) ||
           closeness(now, after_.origin) >= closeness(move.before->origin, before_.origin);
  }

  /// Whether the object stays in Kubernetes when its manifest is removed.
  [[nodiscard]] bool is_kept(const Document& one) const {
    if (const auto removal = repo::removal_of(one, nullptr, reading_.head))
      return removal->deletion == repo::Deletion::Never;
    const doc::Tree& cluster = capture_.current.empty() ? before_.object : capture_.current.front();
    return is_protected_from_pruning(choose_applier(options_, cluster).tool, one.object);
  }

  /// Whether another manifest in the cluster's environment still defines the same object.
  [[nodiscard]] bool has_copy(const Document& removed) const {
    return std::ranges::any_of(reading_.head.documents, [&](const Document& other) {
      return other.object == removed.object && !is_lost_to(reading_, {&removed, &other}, before_);
    });
  }

  void check_objects() {
    used_ = used_objects(capture_);
    Words removed;
    for (const repo::ObjectChange& change : reading_.changes) {
      const Tie tie = std::max(tie_to(change.latest()),
                               change.before == nullptr ? Tie::None : tie_to(*change.before));
      if (tie == Tie::None ||
          !concerns(reading_, change, change.before == nullptr ? after_ : before_))
        continue;
      const bool is_lost = is_lost_to(reading_, change, before_);
      const std::string deleter = deleter_of(change.before, change.after);
      if (!is_lost && deleter.empty() && !change.is_edited() && stays_near(change)) continue;
      if (tie >= Tie::Needed && is_lost && !is_kept(*change.before) &&
          (tie == Tie::Holder || !has_copy(*change.before))) {
        const bool is_hook = change.before->becomes != repo::Hook::None;
        append_once(removed, label_of(change.latest()) + (is_hook ? " (it becomes a hook)" : ""));
      } else if (tie == Tie::Holder && !deleter.empty()) {
        add_danger_once("U-DEPLOYER-CHANGES",
                        fmt::format("The change takes {} away from {}, which can then delete it "
                                    "with all that it holds. {}",
                                    label_of(*change.before), deleter, kKeepFirst));
      } else {
        append_once(related_, fmt::format("{} {}", change.verb(), label_of(change.latest())));
      }
    }
    if (!removed.empty())
      add("U-DEPENDENCY-REMOVED", plan::Severity::Danger,
          fmt::format("The change removes {}, which this cluster uses.", listed(removed)));
  }

  void add_danger_once(const char* code, std::string text) {
    if (!contains(capture_.findings, code, &plan::Warning::code))
      add(code, plan::Severity::Danger, std::move(text));
  }

  void check_opaque_inputs(const repo::Origin& old, const repo::Origin& now) {
    for (const auto* inputs : {&old.opaque, &now.opaque}) {
      for (const auto& [what, text] : *inputs) {
        if (lookup(old.opaque, what) == lookup(now.opaque, what)) continue;
        if (now.unknown_sources.contains(what) && !old.unknown_sources.contains(what) &&
            !old.deployers.empty()) {
          add_danger_once(
              "U-NOT-READ",
              fmt::format(
                  "The change alters {}, so this repository no longer shows what the cluster gets.",
                  what));
        } else {
          append_once(related_, fmt::format("alters {} (not read)", what));
        }
      }
    }
  }

  void check_origin(const Manifest& before, const Manifest& after) {
    const repo::Origin& old = before.origin;
    const repo::Origin& now = after.origin;
    if (old.is_given || now.is_given) return;
    check_opaque_inputs(old, now);
    const auto owner = [](const repo::Origin& one) {
      return one.deployers.empty() ? "the directory " + repo::first_of(one.root, ".")
                                   : one.deployers.back().label();
    };
    const auto removal = repo::removal_of(before, &after, reading_.head);
    if (removal && removal->deletion != repo::Deletion::Never) {
      add_danger_once(
          "U-DEPLOYER-CHANGES",
          fmt::format("The change takes this cluster away from {}, which can then delete it. {}",
                      removal->deployer,
                      now.deployers.empty() ? "No deployer of this repository has it afterwards."
                                            : kKeepFirst));
    } else if ((removal || old.deployers.empty()) && owner(old) != owner(now)) {
      append_once(related_, fmt::format("moves it from {} to {}", owner(old), owner(now)));
    } else if (removal || old.root != now.root) {
      append_once(related_,
                  fmt::format("moves its deployer from {} to {}", repo::first_of(old.root, "."),
                              repo::first_of(now.root, ".")));
    } else if (const std::string& start = old.sources.front();
               (repo::is_chart(start) || repo::is_kustomization(start)) &&
               repo::name_of(start) != repo::name_of(now.sources.front()) &&
               reading_.both.head.files().contains(start)) {
      // The loose files beside a chart or a kustomization have the same root as its objects.
      append_once(related_, "takes it out of " + start);
    }
    for (const repo::Owner& one : now.deployers) {
      const auto* earlier =
          find_where(old.deployers, [&](const repo::Owner& other) { return other.may_be(one); });
      if (earlier != nullptr && earlier->is_suspended != one.is_suspended)
        append_once(related_, (one.is_suspended ? "suspends " : "resumes ") + one.label());
    }
  }

  const Options& options_;
  const repo::Reading& reading_;
  Capture& capture_;
  const Manifest& before_;
  const Manifest& after_;
  Words used_;
  Words namespaces_;  ///< of the cluster, its operator and their deployers
  Words related_;     ///< each completes "The change ..."
};

}  // namespace

bool concerns(const repo::Reading& reading, const repo::ObjectChange& change,
              const Document& database) {
  const Document& object = change.before != nullptr ? *change.before : *change.after;
  const repo::Identity id = repo::identity_of(object.object);
  const int own = closeness(object.origin, database.origin);
  const auto stands_in = [&](const Document& other) {
    if (&other == change.after || !(repo::identity_of(other.object) == id)) return false;
    const int theirs = closeness(other.origin, database.origin);
    return theirs > own ||
           (change.after == nullptr && other.origin.root == object.origin.root && theirs == own);
  };
  return is_visible((change.before != nullptr ? reading.base : reading.head).documents, object,
                    database) &&
         std::ranges::none_of(reading.head.documents, stands_in);
}

bool is_lost_to(const repo::Reading& reading, const repo::ObjectChange& change,
                const Document& database) {
  if (change.before == nullptr || change.after == nullptr) return change.after == nullptr;
  const repo::Origin& from = change.before->origin;
  const repo::Origin& to = change.after->origin;
  const Document* now = find_where(reading.head.documents, [&](const Document& one) {
    return one.origin.root == database.origin.root &&
           repo::identity_of(one.object) == repo::identity_of(database.object);
  });
  if (from.root == to.root || now == nullptr) return false;
  // Deployers with one destination share a Kubernetes cluster, but two overlays are two
  // environments.
  const bool leaves_overlay =
      from.root == database.origin.root && from.is_lasting && to.is_lasting && to.deployers.empty();
  return leaves_overlay || !is_visible(reading.head.documents, *change.after, *now);
}

void add_dependencies(const Options& options, const repo::Reading& reading, Capture& capture) {
  for (const Document& document : reading.head.documents) {
    if (capture.manifests.empty() ||
        !may_be_equal(object_namespace(document.object), capture.index.name_space) ||
        document.origin.root != capture.manifests.front().origin.root)
      continue;
    const std::string kind = text_at(document.object, {"kind"});
    if (kind == "ConfigMap") capture.config_maps.push_back(object_name(document.object));
    if (kind == "PodDisruptionBudget" && capture.kind->owner != Operator::Fdb)
      capture.budgets.push_back(as_written(document.object));
    if (kind == "LimitRange" ||
        (kind == "Namespace" && object_name(document.object) == capture.index.name_space))
      capture.quotas.push_back(as_written(document.object));
    if (kind != "ResourceQuota") continue;

    // The planners would reject an unknown amount as invalid.
    doc::Tree& quota = capture.quotas.emplace_back(as_written(document.object));
    for (const auto& [key, amount] : doc::entries_of(document.object.at({"spec", "hard"}))) {
      if (repo::has_placeholder(amount.text())) quota.find("spec")->find("hard")->erase(key);
    }
  }

  // A database that is created or deleted has nothing to lose by these changes.
  if (!capture.base.empty() && !capture.manifests.empty())
    DependencyCheck(options, reading, capture).run();
}

}  // namespace ballast::kubectl
