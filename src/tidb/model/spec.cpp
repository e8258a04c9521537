// SPDX-License-Identifier: BSD-2-Clause
// The desired state of a TiDB cluster, and the names in it.
#include "tidb/model/releases.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/toml.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {

std::string_view name_of(Component component) { return row_of(component).name; }

std::optional<Component> component_named(std::string_view name) {
  const ComponentRow* row = find_by(kComponentTable, name, &ComponentRow::name);
  return row == nullptr ? std::nullopt : std::optional(row->component);
}

std::string_view name_of(Profile profile) {
  constexpr auto kNames = std::to_array<std::string_view>({"v1.0", "v1.6", "v2"});
  return kNames[static_cast<std::size_t>(profile)];
}

std::vector<std::string> differing(const Fields& left, const Fields& right) {
  std::vector<std::string> names;
  for (const auto& [name, value] : left) {
    const auto other = right.find(name);
    if (other == right.end() || other->second != value) names.push_back(name);
  }
  for (const auto& [name, value] : right) {
    if (!left.contains(name)) names.push_back(name);
  }
  std::ranges::sort(names);
  return names;
}

const SetSpec* ClusterSpec::find(Component component, std::string_view set) const {
  return find_by(of(component), set, &SetSpec::name);
}

std::vector<std::int64_t> ordinals(std::int64_t replicas, const std::vector<std::int64_t>& slots) {
  std::int64_t limit = replicas;
  for (const std::int64_t slot : slots) {
    if (slot >= 0 && slot < limit) ++limit;
  }
  std::vector<std::int64_t> result;
  for (std::int64_t ordinal = 0; ordinal < limit; ++ordinal) {
    if (!std::ranges::binary_search(slots, ordinal)) result.push_back(ordinal);
  }
  return result;
}

std::int64_t total_replicas(const std::vector<SetSpec>& sets) {
  return sum_of(sets, &SetSpec::replicas);
}

std::vector<std::string> config_fields(const SetSpec& now, const SetSpec& desired) {
  if (!desired.manages_config) return {};
  return now.manages_config ? differing(now.config, desired.config)
                            : std::vector<std::string>{"config"};
}

std::vector<std::string> restart_fields(const SetSpec& now, const SetSpec& wished) {
  std::vector<std::string> fields = differing(now.pod_template, wished.pod_template);
  if (now.group && wished.group && now.group->can_modify_gates)
    append_all(fields, differing(now.group->gates, wished.group->gates));
  if (!wished.group && now.config_rollout != wished.config_rollout) {
    fields.emplace_back("configUpdateStrategy");
  } else if (wished.config_rollout) {
    append_all(fields, config_fields(now, wished));
  }
  if (!wished.manages_config && now.has_config_digest) fields.emplace_back("config");
  // The directory is in the start script, which is part of the ConfigMap.
  if (wished.config_rollout && now.data_sub_dir != wished.data_sub_dir)
    fields.emplace_back("dataSubDir");
  std::ranges::sort(fields);
  return fields;
}

bool is_reloaded(const SetSpec& now, const SetSpec& desired) {
  return now.group && desired.group && now.group->reloadable != desired.group->reloadable &&
         restart_fields(now, desired).empty();
}

bool adds_tidb_cluster(const ClusterSpec& spec) {
  const auto is_single = [&](Component c) { return spec.of(c).size() <= 1; };
  return spec.form == Form::Hetero ||
         (spec.form == Form::Single && std::ranges::all_of(kComponents, is_single));
}

std::string_view new_set_noun(const ClusterSpec& spec) {
  if (spec.form == Form::Groups) return "group";
  return adds_tidb_cluster(spec) ? "heterogeneous TidbCluster" : "set";
}

std::string statefulset_name(std::string_view cluster, Component component, std::string_view set,
                             DefaultName style) {
  if (set == kDefaultSet && style == DefaultName::Plain) {
    return fmt::format("{}-{}", cluster, name_of(component));
  }
  return fmt::format("{}-{}-{}", cluster, name_of(component), set);
}

std::string config_map_name(std::string_view cluster, Component component, std::string_view set,
                            NameStyle style) {
  if (style.config_map == ConfigMapName::Short) {
    return fmt::format("{}-{}", set, name_of(component));
  }
  return statefulset_name(cluster, component, set, style.default_name);
}

std::string default_image(Component component) {
  const ComponentRow& row = row_of(component);
  return row.image.empty() ? fmt::format("pingcap/{}", row.name) : std::string(row.image);
}

std::optional<std::string> image_tag(std::string_view image) {
  const ImageName name = split_image_name(image);
  // The operator joins baseImage and version with a colon, so a digest's hash acts as the version.
  if (!name.digest.empty()) return std::string(name.digest.substr(name.digest.find(':') + 1));
  return std::optional<std::string>(name.tag);
}

std::string base_image(std::string_view image) {
  if (const auto tag = image_tag(image)) image.remove_suffix(tag->size() + 1);
  return std::string(image);
}

std::string pod_name(std::string_view statefulset, std::int64_t ordinal) {
  return fmt::format("{}-{}", statefulset, ordinal);
}

std::string claim_name(std::string_view claim_template, std::string_view pod) {
  return fmt::format("{}-{}", claim_template, pod);
}

std::string peer_service(std::string_view cluster, Component component) {
  return fmt::format("{}-{}-peer", cluster, name_of(component));
}

std::string client_service(std::string_view cluster, Component component) {
  return fmt::format("{}-{}", cluster, name_of(component));
}

std::string set_service(std::string_view cluster, std::string_view set) {
  return fmt::format("{}-tidb-{}", cluster, set);
}

bool is_dns_label(std::string_view name) {
  const auto alphanumeric = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); };
  return !name.empty() && name.size() <= 63 && alphanumeric(name.front()) &&
         alphanumeric(name.back()) &&
         std::ranges::all_of(name, [&](char c) { return alphanumeric(c) || c == '-'; });
}

std::optional<Release> parse_release(std::string_view text) {
  const auto parts = split_version(text);
  return parts && parts->suffix.empty() ? std::optional(parts->numbers) : std::nullopt;
}

bool is_modelled_release(std::string_view version, Profile profile) {
  Release series = parse_release(version).value_or(Release{});
  series.back() = 0;
  if (profile == Profile::V16) return series >= since::kModelled && series <= since::kNewest;
  if (profile == Profile::V2) return series >= since_v2::kModelled && series <= since_v2::kNewest;
  return series == parse_release(name_of(profile));
}

std::string release_name(const Release& release) {
  return fmt::format("v{}.{}.{}", release[0], release[1], release[2]);
}

bool predates(const Live& live, const Release& release) {
  return is_modelled_release(live.operator_version, Profile::V16) &&
         parse_release(live.operator_version) < release;
}

std::string version_in(const SetSpec& spec) {
  const std::string tag = std::string(split_image_name(spec.image).tag.value_or(""));
  return tag.empty() ? spec.version : tag;
}

doc::Tree config_of(const SetSpec& spec) {
  const doc::Tree& block = doc::or_null(spec.block.get());
  const doc::Tree& config =
      spec.group ? value_at(block, {"template", "spec", "config"}) : value_at(block, {"config"});
  return config.is_map() ? config : doc::parse_toml(config.text()).value_or(doc::Tree());
}

}  // namespace ballast::tidb
