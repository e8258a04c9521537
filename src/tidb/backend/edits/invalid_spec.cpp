// SPDX-License-Identifier: BSD-2-Clause
// Operator v1.6 runs ValidateTidbCluster before each reconcile. The API server does not.
#include <arpa/inet.h>
#include <fmt/format.h>

#include "../../../core/trimmed.hpp"
#include "../manifests/manifests.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/toml/toml.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/tidb/backend/blocks.hpp"
#include "edits.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

/// Reports the rule for the field `key` of one mapping, unless it holds.
struct Requirer {
  std::string path;
  EditList& edits;
  void operator()(bool holds, const std::string& key, std::string_view rule) const {
    if (holds) return;
    const std::string text = fmt::format(
        "the operator rejects {}.{} ({}), and then stops reconciling this TidbCluster, including "
        "failover",
        path, key, rule);
    edits.add(Edit::Kind::Rejected, "B-INVALID-SPEC", path + "." + key, text).workaround =
        "correct " + path + "." + key;
  }
};

void validate_containers(const Tree& block, const Requirer& require) {
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) || c == '-' || c == '.' || c == '_';
  };
  for (const Tree& variable : items_of(block.find("env"))) {
    const std::string name = text_at(variable, {"name"});
    const std::string key = fmt::format("env[{}]", name);
    require(name.find_first_not_of("0123456789") == 0 && std::ranges::all_of(name, is_allowed), key,
            "the name is invalid");
    const auto& sources = entries_of(variable.find("valueFrom"));
    require(sources.size() + (text_at(variable, {"value"}).empty() ? 0 : 1) <= 1, key,
            "it has several values");
    for (const auto& [kind, source] : sources) {
      require(is_listed("configMapKeyRef secretKeyRef", kind), key, kind + " is not supported");
      require(source.find("name") != nullptr, key, "its source has no name");
      const std::string item = text_at(source, {"key"});
      require(!kind.ends_with("KeyRef") || (!item.empty() && std::ranges::all_of(item, is_allowed)),
              key, "the key of its source is invalid");
    }
  }
  for (const Tree& one : items_of(block.find("additionalContainers")))
    require(!text_at(one, {"image"}).empty(), "additionalContainers", "an image is missing");
}

void validate_volumes(const Tree& block, const Requirer& require) {
  for (const Tree& volume : items_of(block.find("storageVolumes")))
    require(kube::parse_quantity(text_at(volume, {"storageSize"})).has_value(), "storageVolumes",
            "a storageSize is not a quantity");
  const auto log_volume = [&](const char* key, bool is_used) {
    const std::string name = text_at(block, {key});
    const auto has = [&](const char* list) {
      return item_named(block.find(list), name) != nullptr;
    };
    const bool is_mounted =
        has("storageVolumes") || (has("additionalVolumes") && has("additionalVolumeMounts"));
    require(!is_used || name.empty() || is_mounted, key, "no such volume is mounted");
  };
  log_volume("slowLogVolumeName", text_at(block, {"separateSlowLog"}) != "false");
  log_volume("raftLogVolumeName", is_true(block.find("separateRaftLog")));
  log_volume("rocksDBLogVolumeName", is_true(block.find("separateRocksDBLog")));
}

bool is_cidr(std::string_view text) {
  const auto parts = split(trimmed(text), '/');
  const bool is_v6 = text.find(':') != std::string::npos;
  const auto length = parts.size() == 2 ? parse_count<int>(parts[1]) : std::nullopt;
  in6_addr address{};
  return length && *length <= (is_v6 ? 128 : 32) &&
         inet_pton(is_v6 ? AF_INET6 : AF_INET, std::string(parts[0]).c_str(), &address) == 1;
}

void validate_settings(const Tree& block, const Requirer& require) {
  for (const Tree& range : items_of(block.at({"service", "loadBalancerSourceRanges"})))
    require(is_cidr(range.text()), "service.loadBalancerSourceRanges",
            "a range is not in CIDR notation");
  const std::string timeout = text_at(block, {"evictLeaderTimeout"});
  require(timeout.empty() || timeout.find_first_of("123456789") != std::string::npos,
          "evictLeaderTimeout", "it must be positive");
  // Only TiFlash has a configuration below `config.config`.
  const Tree& given = value_at(block, {"config", "config"});
  const Tree config = given.as_string() ? doc::parse_toml(given.text()).value_or(Tree()) : given;
  for (const Tree* log :
       {config.at({"logger", "log"}), config.at({"logger", "errorlog"}),
        config.at({"flash", "flash_cluster", "log"}), config.at({"flash", "proxy", "log-file"})})
    require(log == nullptr || std::ranges::count(log->text(), '/') >= 2, "config.config",
            "a log path has no directory");
}

bool has_storage(const Tree& block) {
  const std::vector<Tree>& claims = items_of(block.find("storageClaims"));
  const auto has_size = [](const Tree& claim) {
    return claim.at({"resources", "requests", "storage"}) != nullptr;
  };
  return claims.empty() ? block.at({"requests", "storage"}) != nullptr
                        : std::ranges::all_of(claims, has_size);
}

/// The first line of TOML text with a key like a.b, which the operator's parser predates.
std::string_view line_with_dotted_key(std::string_view toml) {
  bool is_in_string = false;
  for (const std::string_view line : split(toml, '\n')) {
    const std::string_view key = line.substr(0, line.find_first_of("=\"'#[,"));
    if (!is_in_string && key.find('.') != std::string_view::npos &&
        line.substr(key.size()).find_first_of("=\"'") == 0)
      return line;
    for (const std::string_view quotes : {R"(""")", "'''"}) {
      if (line.find(quotes) != std::string_view::npos && line.find(quotes) == line.rfind(quotes))
        is_in_string = !is_in_string;
    }
  }
  return {};
}

void reject_dotted_keys(const Tree& config, const std::string& path, EditList& edits) {
  const std::string_view line = config.as_string() ? line_with_dotted_key(config.text()) : "";
  if (line.empty()) return;
  const std::string text = fmt::format(
      "the operator cannot parse the dotted key in {} ({}), and then no longer sees changes to any "
      "TidbCluster",
      path, quoted(line));
  edits.add(Edit::Kind::Rejected, "B-INVALID-SPEC", path, text).workaround =
      "write the key below a [table] header";
}

}  // namespace

std::vector<Edit> unreadable_configs(const Documents& side) {
  EditList edits;
  for (const Tree& object : side.objects) {
    const std::string spec = is_part(side, object) ? object_name_of(object) + ".spec" : "spec";
    reject_mapping_types(value_at(object, {"spec"}), spec, edits);
    for (const ComponentRow& row : kComponentTable) {
      const Tree& block = or_null(find_block(value_at(object, {"spec"}), row.component));
      const std::string path = fmt::format("{}.{}.config", spec, row.name);
      reject_dotted_keys(value_at(block, {"config"}), path, edits);
      if (row.component != Component::Tiflash) continue;
      for (const char* key : {"config", "proxy"})
        reject_dotted_keys(value_at(block, {"config", key}), path + "." + key, edits);
    }
  }
  return edits.take();
}

std::vector<Edit> invalid_fields(const Documents& current, const Documents& desired) {
  EditList edits;
  for (const Tree& object : desired.objects) {
    const Tree& spec = value_at(object, {"spec"});
    const Tree& before = value_at(or_null(counterpart(current, object)), {"spec"});
    const Requirer require{is_part(desired, object) ? object_name_of(object) + ".spec" : "spec",
                           edits};
    validate_containers(value_at(spec, {"discovery"}), {require.path + ".discovery", edits});
    for (const Tree& url : items_of(spec.find("pdAddresses")))
      require(url.text().starts_with("http:") || url.text().starts_with("https:"), "pdAddresses",
              "http or https is required");
    constexpr std::string_view kFlags =
        "BashShebang NoWaitDNS PreferPDAddressesOverDiscovery WaitForDnsNameIpMatch";
    for (const Tree& flag : items_of(spec.find("startScriptV2FeatureFlags")))
      require(is_listed(kFlags, flag.text()), "startScriptV2FeatureFlags", "a flag is unknown");
    const std::string directory = "/" + text_at(spec, {"tikv", "dataSubDir"}) + "/";
    require(
        directory == "//" || (directory[1] != '/' && directory.find("/../") == std::string::npos),
        "tikv.dataSubDir", "it leaves the volume");
    for (const ComponentRow& row : kComponentTable) {
      const Tree& block = or_null(find_block(spec, row.component));
      if (!block.is_map() || row.component == Component::Tiproxy) continue;
      const Requirer inner{fmt::format("{}.{}", require.path, row.name), edits};
      validate_containers(block, inner);
      validate_volumes(block, inner);
      validate_settings(block, inner);
      // A component cannot have started without a size, so such a current spec is an excerpt.
      const Tree* old = find_block(before, row.component);
      if (!row.data_volume.empty() && (old == nullptr || has_storage(*old)))
        require(has_storage(block), std::string(row.name), "a storage request is missing");
    }
  }
  return edits.take();
}

}  // namespace ballast::tidb
