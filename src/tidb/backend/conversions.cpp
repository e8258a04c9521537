// SPDX-License-Identifier: BSD-2-Clause
// Conversions between the formats of the manifests.
#include <fmt/format.h>

#include <algorithm>

#include "core/find.hpp"
#include "doc/toml.hpp"
#include "kube/object.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/edits.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/backend/writers.hpp"
#include "tidb/model/live.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

/// Removes the keys of a mapping that `is_known` rejects, and records those that had a value.
template <class Predicate>
void keep_known(Tree& map, const std::string& path, Predicate is_known, Conversion& result) {
  if (!map.is_map()) return;
  std::erase_if(map.entries(), [&](const Tree::Entry& entry) {
    if (is_known(entry.first)) return false;
    if (!canonical(entry.second).empty())
      result.dropped.push_back(fmt::format("{}.{}", path, entry.first));
    return true;
  });
}

/// The CRD gives baseImage a default that overrides `image`, so the image is split in two.
void split_image(Tree& block) {
  const std::string image = text_of(block.find("image"));
  block.erase("image");
  if (image.empty() || !text_of(block.find("baseImage")).empty()) return;
  block.set("baseImage", Tree::string(base_image(image)));
  block.set("version", Tree::string(image_tag(image).value_or("latest")));
}

Tree released_block(Tree block, std::string_view component, const std::string& path,
                    Conversion& result) {
  block.erase("name");
  const auto field_of = [&](std::string_view key) {
    return find_field(Scope::Component, key, component);
  };
  keep_known(block, path, field_of, result);
  for (auto& [key, value] : block.entries()) {
    const std::string_view keys = field_of(key)->keys;
    if (keys.empty()) continue;
    keep_known(
        value, fmt::format("{}.{}", path, key),
        [&](std::string_view inner) { return is_listed(keys, inner); }, result);
  }
  split_image(block);
  // Without this key, the operator creates no ConfigMap and the pods cannot start.
  if (block.find("config") == nullptr) block.set("config", Tree::map());
  return block;
}

Tree& part_named(const std::string& name, const Tree& base, Conversion& result) {
  if (Tree* known = find_by(result.objects, name, object_name_of)) return *known;
  Tree part = renamed(base, name);
  Tree& spec = *part.find("spec");
  std::erase_if(spec.entries(), [](const Tree::Entry& entry) {
    const ComponentRow* row = row_at_key(entry.first);
    return entry.first == "discovery" || (row != nullptr && row->is_optional);
  });
  spec.set("cluster", Tree::map({{"name", Tree::string(object_name_of(base))}}));
  return result.objects.emplace_back(std::move(part));
}

/// Splits an object in the list form into TidbClusters.
void split_list_form(const Tree& list, bool is_chart, Conversion& result) {
  const auto is_set_list = [](const Tree::Entry& entry) {
    return component_named(entry.first) && entry.second.is_list();
  };
  Tree base = list;
  Tree& spec = *base.find("spec");
  std::erase_if(spec.entries(), is_set_list);
  keep_known(
      spec, "spec",
      [&](std::string_view key) {
        // These keys of the chart have another structure or meaning in the CRD.
        if (is_chart && is_listed("discovery nodeSelector tolerations", key)) return false;
        return find_field(Scope::TidbCluster, key) != nullptr;
      },
      result);
  result.objects.push_back(base);
  const std::string cluster = object_name_of(base);
  for (const Tree::Entry& entry : list.find("spec")->entries()) {
    if (!is_set_list(entry)) continue;
    for (const Tree& element : entry.second.items()) {
      const std::string set = text_of(element.find("name"));
      const bool is_main = set == kDefaultSet;
      Tree block =
          released_block(element, entry.first, fmt::format("{}[{}]", entry.first, set), result);
      // A set of TiDB servers is only isolated if clients can reach it by a Service of its own.
      if (!is_main && entry.first == "tidb" && block.find("service") == nullptr)
        block.set("service", Tree::map({{"type", Tree::string("ClusterIP")}}));
      part_named(is_main ? cluster : fmt::format("{}-{}", cluster, set), base, result)
          .find("spec")
          ->set(entry.first, std::move(block));
    }
  }
}

}  // namespace

Conversion to_clusters(const Documents& side, const SpecOptions& options, Diagnostics& errors) {
  Conversion result;
  if (side.kind == Documents::Kind::Groups) {
    errors.add("E020", "-", "groups of operator v2 cannot be converted to TidbClusters");
    return result;
  }
  if (side.kind == Documents::Kind::Values) {
    if (const Tree list = list_form(side, options, errors); errors.empty())
      split_list_form(manifest_of(list), true, result);
    return result;
  }
  for (const Tree& object : side.objects) {
    const Documents one = tidb_clusters({object});
    if (!is_proposal(one)) {
      result.objects.push_back(manifest_of(object));
    } else if (const Tree list = list_form(one, {}, errors); errors.empty()) {
      split_list_form(manifest_of(list), false, result);
    }
  }
  return result;
}

namespace {

constexpr std::string_view kV2Version = "core.pingcap.com/v1alpha1";
constexpr std::size_t kLongestGroupName = 40;

/// Fields that have the same name in a v1 component and in a pod, or in its main container.
constexpr std::string_view kPodSpecKeys =
    "affinity automountServiceAccountToken dnsConfig dnsPolicy hostNetwork imagePullSecrets "
    "initContainers nodeSelector priorityClassName schedulerName terminationGracePeriodSeconds "
    "tolerations";
constexpr std::string_view kContainerKeys = "env envFrom imagePullPolicy securityContext";

/// Builds the group for one component of one TidbCluster.
class GroupWriter {
 public:
  GroupWriter(std::string_view component, const Tree& block, const Tree& object, Conversion& result)
      : component_(component),
        block_(block),
        cluster_spec_(*object.find("spec")),
        path_(fmt::format("{}.spec.{}", object_name_of(object), component)),
        result_(result) {}

  Tree template_spec(Diagnostics& errors) {
    image(errors);
    resources();
    config();
    volumes();
    for (const FieldValue& field : pod_fields(component_, block_, cluster_spec_)) overlay(field);
    constexpr std::string_view kConverted =
        "baseImage configUpdateStrategy image limits name replicas requests storageClaims "
        "storageClassName storageVolumes version";
    for (const auto& [key, value] : block_.entries()) {
      if (!is_pod_field(find_field(Scope::Component, key, component_)) &&
          !is_listed(kConverted, key))
        drop(key, value);
    }
    return std::move(spec_);
  }

 private:
  void drop(std::string_view key, const Tree& value) {
    if (!canonical(value).empty()) result_.dropped.push_back(fmt::format("{}.{}", path_, key));
  }

  const Tree& own_or_inherited(std::string_view key) const {
    const Tree& own = value_at(block_, {key});
    return own.is_null() ? value_at(cluster_spec_, {key}) : own;
  }

  void image(Diagnostics& errors) {
    std::string repository = text_of(block_.find("baseImage"));
    std::string version = own_or_inherited("version").text();
    if (repository.empty()) {
      const std::string image = text_of(block_.find("image"));
      repository = base_image(image);
      version = image_tag(image).value_or("");
    }
    if (std::ranges::count(version, '.') < 2) {
      errors.add(
          "E008", path_,
          fmt::format("a group needs a semantic version, but the version is {}", quoted(version)));
    }
    spec_.set("version", Tree::string(version));
    kube::put(spec_, "image", repository);
  }

  /// Operator v2 has one amount, which is both the request and the limit.
  void resources() {
    Tree amounts = Tree::map();
    for (const char* key : {"cpu", "memory"}) {
      const Tree& request = value_at(block_, {"requests", key});
      const Tree& limit = value_at(block_, {"limits", key});
      const Tree& amount = request.is_null() ? limit : request;
      if (!amount.is_null()) amounts.set(key, Tree::string(amount.text()));
      if (!request.is_null() && limit.text() != request.text())
        drop(fmt::format("limits.{}", key), limit);
    }
    if (!amounts.entries().empty()) spec_.set("resources", std::move(amounts));
  }

  void config() {
    const auto put = [&](std::string_view key, const Tree& value) {
      kube::put(spec_, key, value.is_map() ? doc::emit_toml(value) : value.text());
    };
    if (component_ == "tiflash") {
      put("config", value_at(block_, {"config", "config"}));
      put("proxyConfig", value_at(block_, {"config", "proxy"}));
    } else {
      put("config", value_at(block_, {"config"}));
    }
    if (own_or_inherited("configUpdateStrategy").text() != "RollingUpdate")
      spec_.set("updateStrategy", Tree::map({{"config", Tree::string("HotReload")}}));
  }

  void volumes() {
    Tree list = Tree::list();
    const auto add = [&](const std::string& name, Tree mount, const Tree& size, const Tree& owner) {
      if (size.is_null()) return;
      Tree volume = Tree::map({{"name", Tree::string(name)},
                               {"mounts", Tree::list({std::move(mount)})},
                               {"storage", Tree::string(size.text())}});
      kube::put(volume, "storageClassName", text_of(owner.find("storageClassName")));
      list.items().push_back(std::move(volume));
    };
    const Tree data = Tree::map({{"type", Tree::string("data")}});
    if (component_ == "pd" || component_ == "tikv")
      add("data", data, value_at(block_, {"requests", "storage"}), block_);
    const std::vector<Tree>& claims = value_at(block_, {"storageClaims"}).items();
    for (std::size_t i = 0; i < claims.size(); ++i) {
      if (i == 0)
        add("data", data, value_at(claims[i], {"resources", "requests", "storage"}), claims[i]);
      if (i > 0) drop(fmt::format("storageClaims[{}]", i), claims[i]);
    }
    for (const Tree& volume : value_at(block_, {"storageVolumes"}).items()) {
      // Any type that the operator does not know mounts the volume at the given path.
      Tree mount = Tree::map({{"type", Tree::string("custom")}});
      kube::put(mount, "mountPath", text_of(volume.find("mountPath")));
      add(text_of(volume.find("name")), std::move(mount), value_at(volume, {"storageSize"}),
          volume.find("storageClassName") == nullptr ? block_ : volume);
    }
    if (!list.items().empty()) spec_.set("volumes", std::move(list));
  }

  Tree& pod(std::string_view part) { return map_at(map_at(map_at(spec_, "overlay"), "pod"), part); }

  void overlay(const FieldValue& field) {
    const std::string_view key = field.field->name;
    if (field.is_default() || key == "config" || key == "tlsCluster") return;
    if (key == "labels" || key == "annotations") {
      pod("metadata").set(key, field.value);
    } else if (key == "serviceAccount") {
      pod("spec").set("serviceAccountName", field.value);
    } else if (key == "podSecurityContext") {
      pod("spec").set("securityContext", field.value);
    } else if (is_listed(kPodSpecKeys, key)) {
      pod("spec").set(key, field.value);
    } else if (is_listed(kContainerKeys, key)) {
      if (pod("spec").find("containers") == nullptr)
        pod("spec").set("containers", Tree::list({Tree::map({{"name", kube::text(component_)}})}));
      pod("spec").find("containers")->items().front().set(key, field.value);
    } else if (key == "mode" && component_ == "pd") {
      spec_.set("mode", field.value);
    } else {
      drop(key, field.value);
    }
  }

  std::string_view component_;
  const Tree& block_;
  const Tree& cluster_spec_;
  std::string path_;
  Conversion& result_;
  Tree spec_ = Tree::map();
};

void add_group(std::string_view component, const Tree& block, const Tree& object,
               Conversion& result, Diagnostics& errors) {
  const Tree& cluster = result.objects.front();
  const std::string name = fmt::format("{}-{}", object_name_of(object), component);
  const auto known = component_named(component);
  const std::string_view kind = known ? row_of(*known).group_kind : "";
  if (kind.empty()) {
    result.dropped.push_back(fmt::format("{}.spec.{}", object_name_of(object), component));
    return;
  }
  if (name.size() > kLongestGroupName) {
    errors.add("E004", "-",
               fmt::format("the group name {} would be longer than {} characters", quoted(name),
                           kLongestGroupName));
  }
  Tree group = kube::object(kV2Version, kind, name, namespace_of_object(cluster));
  Tree spec = Tree::map({{"cluster", Tree::map({{"name", kube::text(object_name_of(cluster))}})},
                         {"replicas", value_at(block, {"replicas"})}});
  map_at(spec, "template")
      .set("spec", GroupWriter(component, block, object, result).template_spec(errors));
  group.set("spec", std::move(spec));
  result.objects.push_back(std::move(group));
}

}  // namespace

Conversion to_groups(const Documents& side, const SpecOptions& options, Diagnostics& errors) {
  Conversion result;
  if (side.kind == Documents::Kind::Groups) return {mapped(side.objects, manifest_of), {}};
  Conversion clusters = to_clusters(side, options, errors);
  if (!errors.empty() || clusters.objects.empty()) return result;
  result.dropped = std::move(clusters.dropped);
  std::stable_partition(clusters.objects.begin(), clusters.objects.end(), [](const Tree& object) {
    return object.at({"spec", "cluster", "name"}) == nullptr;
  });
  const Documents written = tidb_clusters(std::move(clusters.objects));
  Documents all = normalized(written, written);
  // Normalizing drops a setting that operator v1 adds to TiDB by itself, but v2 does not add it.
  for (std::size_t i = 0; i < all.objects.size(); ++i) {
    if (const Tree* config = written.objects[i].at({"spec", "tidb", "config"}))
      all.objects[i].find("spec")->find("tidb")->set("config", *config);
  }

  const Tree& main = all.objects.front();
  Tree cluster =
      kube::object(kV2Version, "Cluster", object_name_of(main), namespace_of_object(main));
  Tree& spec = map_at(cluster, "spec");
  if (is_true(main.at({"spec", "paused"}))) spec.set("paused", Tree::boolean(true));
  if (is_true(main.at({"spec", "tlsCluster", "enabled"})))
    map_at(spec, "tlsCluster").set("enabled", Tree::boolean(true));
  result.objects.push_back(std::move(cluster));
  for (const Tree& object : all.objects) {
    for (const auto& [key, block] : object.find("spec")->entries()) {
      const ComponentRow* row = row_at_key(key);
      if (row != nullptr && row->list_key.empty() && block.is_map()) {
        add_group(key, block, object, result, errors);
      } else if (row != nullptr && !row->list_key.empty()) {
        for (const Tree& service : block.items())
          add_group(text_of(service.find("name")), service, object, result, errors);
      } else if (!is_listed("cluster configUpdateStrategy paused version", key) &&
                 !canonical(block).empty() && !is_pod_field(find_field(Scope::TidbCluster, key))) {
        result.dropped.push_back(fmt::format("{}.spec.{}", object_name_of(object), key));
      }
    }
  }
  return result;
}

}  // namespace ballast::tidb
