// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/roles.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/objects.hpp"
#include "operators/input/operator_scope.hpp"
#include "operators/input/sources.hpp"
#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace ballast::operators {
namespace {

/// How many typical parts of FoundationDB's status it has. Helm values often have the keys `client`
/// and `cluster` too, but none of these.
std::ptrdiff_t status_sections(const doc::Tree& document) {
  const doc::Tree& client = doc::value_at(document, {"client"});
  const doc::Tree& cluster = doc::value_at(document, {"cluster"});
  const auto has_address = [](const auto& process) { return process.second.find("address"); };
  const std::array sections{
      client.at({"database_status", "available"}) != nullptr,
      client.at({"coordinators", "quorum_reachable"}) != nullptr,
      client.at({"cluster_file", "up_to_date"}) != nullptr,
      doc::value_at(client, {"timestamp"}).as_int().has_value(),
      cluster.find("connection_string") != nullptr,
      cluster.find("database_available") != nullptr,
      cluster.at({"recovery_state", "name"}) != nullptr,
      doc::value_at(cluster, {"data", "state"}).is_map(),
      doc::value_at(cluster, {"fault_tolerance"}).is_map(),
      std::ranges::any_of(doc::entries_of(cluster.find("processes")), has_address)};
  return std::ranges::count(sections, true);
}

/// Whether it is a mapping with only such keys as `max-replicas`.
bool is_pd_section(const doc::Tree& section) {
  const auto is_setting = [](const auto& entry) {
    return contains(entry.first, '-') && entry.first == lower_case(entry.first);
  };
  return !section.entries().empty() && std::ranges::all_of(section.entries(), is_setting);
}

bool is_pd_output(const doc::Tree& document) {
  const auto lists = [&](std::string_view key, std::string_view fields) {
    const auto has_field = [&](const doc::Tree& item) {
      return std::ranges::any_of(split(fields, ' '), [&](auto field) { return item.find(field); });
    };
    const doc::Tree& list = doc::value_at(document, {key});
    return list.is_list() && std::ranges::all_of(list.items(), has_field);
  };
  const auto is_store_limit = [](const auto& entry) { return entry.second.find("add-peer"); };

  // The reader of these outputs rejects a list that it does not know.
  return document.is_list() || lists("stores", "store") ||
         lists("members", document.find("leader") != nullptr ? "name member_id"
                                                             : "member_id client_urls peer_urls") ||
         is_pd_section(doc::value_at(document, {"replication"})) ||
         is_pd_section(doc::value_at(document, {"schedule"})) ||
         (is_pd_section(document) && document.find("max-replicas") != nullptr) ||
         doc::value_at(document, {"store-id-ranges"}).is_map() ||
         (document.find("group_id") != nullptr &&
          (document.find("role") != nullptr || document.find("rules") != nullptr)) ||
         std::ranges::any_of(document.entries(), is_store_limit);
}

struct ReadKind {
  std::string_view kind;
  bool needs_operator = false;  ///< the planners read only an operator's own objects of this kind
  bool is_for_fdb = true;
};

constexpr auto kReadKinds = std::to_array<ReadKind>({
    {"ConfigMap", true},
    {"CustomResourceDefinition"},
    {"DaemonSet"},
    {"Deployment", true},
    {"LimitRange"},
    {"Namespace", true},
    {"Node"},
    {"PersistentVolume"},
    {"PersistentVolumeClaim"},
    {"Pod"},
    {"PodDisruptionBudget"},
    {"ResourceQuota"},
    {"Service", true},
    {"StatefulSet", true, false},
    {"StorageClass"},
    {"TSO", false, false},
});

const ReadKind* read_kind_of(const doc::Tree& object) {
  return find_by(kReadKinds, text_at(object, {"kind"}), &ReadKind::kind);
}

bool has_unread_kind(const doc::Tree& document) {
  return !text_at(document, {"kind"}).empty() && !is_cluster_object(document) &&
         read_kind_of(document) == nullptr;
}

bool deploys_operator(const doc::Tree& object) {
  return std::ranges::any_of(doc::items_of(object.at({"spec", "template", "spec", "containers"})),
                             runs_any_operator);
}

bool ends_with_any(std::string_view name, std::string_view endings) {
  return std::ranges::any_of(split(endings, ' '),
                             [&](std::string_view ending) { return name.ends_with(ending); });
}

/// The readers find these objects by their labels, names or keys. A user may have abridged the
/// rest.
bool may_concern_cluster(const doc::Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  const auto has_key = [&](std::string_view keys) {
    return std::ranges::any_of(split(keys, ' '),
                               [&](auto key) { return object.at({"data", key}) != nullptr; });
  };
  const auto is_of_operator = [&](const auto& label) {
    return kind == "Namespace" || label.second.text() == "tidb-operator" ||
           label.first.ends_with("fdb-cluster-name");
  };
  if (std::ranges::any_of(doc::entries_of(object.at({"metadata", "labels"})), is_of_operator))
    return true;

  if (kind == "Deployment") return deploys_operator(object);
  if (kind == "ConfigMap")
    return has_key("cluster-file config-file startup-script config_templ.toml pump-config");
  return ends_with_any(text_at(object, {"metadata", "name"}),
                       "-pd -peer -pump -scheduling -ticdc -tidb -tiflash -tikv -tiproxy -tso");
}

bool is_deployer_manifest(const doc::Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  return !is_exported(object) && (kind == "HelmRelease" || kind == "Kustomization" ||
                                  (kind.starts_with("Application") &&
                                   text_at(object, {"apiVersion"}).starts_with("argoproj.io/")));
}

bool are_namesakes(const doc::Tree& a, const doc::Tree& b) {
  const std::string first = text_at(a, {"metadata", "namespace"});
  const std::string second = text_at(b, {"metadata", "namespace"});
  return text_at(a, {"kind"}) == text_at(b, {"kind"}) &&
         text_at(a, {"metadata", "name"}) == text_at(b, {"metadata", "name"}) &&
         (first.empty() || second.empty() || first == second);
}

constexpr std::string_view kNotOfCluster =
    "it is not part of the cluster; to plan an edit, give the cluster's own manifest";

Error ignored_because(const doc::Tree& object, std::string_view reason) {
  return {
      fmt::format("{} is ignored, because {}",
                  visible(text_at(object, {"kind"}) + "/" + text_at(object, {"metadata", "name"})),
                  reason),
      object.place()};
}

}  // namespace

FileList list_for(const doc::Tree& document) {
  const std::string kind = text_at(document, {"kind"});
  if (is_cluster_object(document)) return &SavedInput::current;
  if (kind == "Node") return &SavedInput::nodes;
  if (kind == "PersistentVolume" || kind == "StorageClass") return &SavedInput::volumes;
  if (document.find("apiVersion") != nullptr || document.find("kind") != nullptr)
    return &SavedInput::kube;

  // A status may be abridged.
  if (status_sections(document) >= 2) return &SavedInput::status;
  if (document.find("nodes") != nullptr) return &SavedInput::nodes;
  if (is_pd_output(document)) return &SavedInput::pd;
  const bool has_values = document.find("pd") != nullptr || document.find("tikv") != nullptr;
  return has_values ? &SavedInput::current : nullptr;
}

bool is_response(const doc::Tree& document) {
  const FileList list = list_for(document);
  return list == &SavedInput::status || list == &SavedInput::pd;
}

bool only_resembles_response(const doc::Tree& document) {
  constexpr std::array kKeys{"client",       "cluster",     "group_id", "members",
                             "max-replicas", "replication", "schedule", "stores"};
  return list_for(document) == nullptr && status_sections(document) == 0 &&
         std::ranges::any_of(kKeys, [&](const char* key) { return document.find(key); });
}

bool is_exported(const doc::Tree& object) {
  return !doc::entries_of(object.find("status")).empty() ||
         object.at({"metadata", "uid"}) != nullptr;
}

bool serves_planner(const doc::Tree& document, bool is_fdb) {
  const ReadKind* row = read_kind_of(document);
  if (row == nullptr) return !has_unread_kind(document);
  if (is_fdb && !row->is_for_fdb) return false;

  // An export counts even without an object of the cluster, because it shows that there is none.
  return !row->needs_operator || is_exported(document) || may_concern_cluster(document);
}

std::optional<Error> mistyped_cluster(std::span<const doc::Tree> documents) {
  constexpr auto kMeant = std::to_array<std::string_view>(
      {"FoundationDBCluster", "TidbCluster", "Cluster", "PDGroup", "TiCDCGroup", "TiDBGroup",
       "TiFlashGroup", "TiKVGroup", "TiProxyGroup", "TSOGroup"});
  for (const doc::Tree& object : documents) {
    if (!has_unread_kind(object)) continue;
    const std::string kind = text_at(object, {"kind"});
    const std::string version = text_at(object, {"apiVersion"});
    const std::string_view* meant = find_where(kMeant, [&](std::string_view known) {
      return edit_distance(lower_case(kind), lower_case(known)) <= 1;
    });
    // Other projects have a kind Cluster too.
    if (meant == nullptr || (*meant == "Cluster" && !version.contains("pingcap"))) continue;
    return ignored_because(object, *meant == kind
                                       ? "its apiVersion is not core.pingcap.com/v1alpha1"
                                       : fmt::format("its kind is not {}", *meant));
  }
  return std::nullopt;
}

std::optional<Error> ignored_edit(std::span<const doc::Tree> documents) {
  if (auto mistyped = mistyped_cluster(documents)) return mistyped;

  const doc::Tree* deployer = find_where(documents, is_deployer_manifest);
  if (deployer == nullptr) return std::nullopt;
  return ignored_because(*deployer, kNotOfCluster);
}

std::optional<Error> misplaced_cluster(std::span<const doc::Tree> documents,
                                       std::span<const doc::Tree> planned) {
  for (const doc::Tree& object : documents) {
    if (!is_cluster_object(object)) continue;
    const auto is_namesake = [&](const doc::Tree& one) { return are_namesakes(one, object); };
    const auto is_repeated = [&](const doc::Tree& one) {
      return is_namesake(one) && doc::value_at(one, {"spec"}) == doc::value_at(object, {"spec"});
    };
    // The export of a namespace also has its other clusters.
    const bool is_neighbour = is_exported(object) && std::ranges::none_of(planned, is_namesake);
    if (!is_neighbour && std::ranges::none_of(planned, is_repeated))
      return ignored_because(object, "this option reads no cluster; give a new manifest with -f");
  }
  return std::nullopt;
}

std::optional<Error> ignored_objects(std::span<const doc::Tree> documents, bool is_fdb) {
  if (auto edit = ignored_edit(documents)) return edit;

  const auto serves = [&](const doc::Tree& document) { return serves_planner(document, is_fdb); };
  const doc::Tree* ignored = find_where(documents, [&](const auto& one) { return !serves(one); });
  // Exports, charts and an operator's installation have other objects beside the needed ones. But
  // if a rendering lacks the database, a budget or a PVC in it is not what the user wants planned.
  const auto is_purpose = [&](const doc::Tree& document) {
    const FileList list = list_for(document);
    // An abridged export may have lost its status, but a rendering has no owners.
    const bool has_owner = document.at({"metadata", "ownerReferences"}) != nullptr;
    return serves(document) && (is_exported(document) || has_owner || deploys_operator(document) ||
                                (list != &SavedInput::kube && list != &SavedInput::volumes));
  };
  if (ignored == nullptr || std::ranges::any_of(documents, is_purpose)) return std::nullopt;
  return ignored_because(*ignored, kNotOfCluster);
}

bool has_other_ending(const std::string& file) {
  return ends_with_any(lower_case(file),
                       "~ .md .html .sh .py .toml .bak .orig .old .diff .patch .zip .7z .tar .tgz "
                       ".tar.gz .tar.bz2 .tar.xz .tar.zst");
}

bool has_data_ending(const std::string& file) {
  std::string name = lower_case(file);
  if (ends_with_any(name, ".gz .bz2 .xz .zst")) name.erase(name.rfind('.'));
  return ends_with_any(name, ".json .yaml .yml");
}

bool looks_like_input(const std::string& text) {
  const auto starts_document = [](std::string_view line) {
    return kube::starts_json(line) || line.starts_with("apiVersion:") || line.starts_with("kind:");
  };
  const std::string rest = kube::without_notices(text, false).value_or(text);
  return std::ranges::any_of(split(trimmed(rest), '\n'), starts_document);
}

bool is_pd_notice(const std::string& text) {
  return !contains(text, '{') &&
         std::ranges::any_of(kube::failure_lines(text), kube::is_feature_off);
}

}  // namespace ballast::operators
