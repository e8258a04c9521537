// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include "../fields/fields.hpp"
#include "../manifests/manifests.hpp"
#include "ballast/core/find.hpp"
#include "ballast/tidb/backend/blocks.hpp"
#include "ballast/tidb/backend/canonical.hpp"
#include "ballast/tidb/backend/list_form.hpp"
#include "ballast/tidb/backend/released_forms.hpp"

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
  const auto tag = image_tag(image);
  block.set("baseImage", Tree::string(tag ? image.substr(0, image.rfind(':')) : image));
  block.set("version", Tree::string(tag.value_or("latest")));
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

}  // namespace ballast::tidb
