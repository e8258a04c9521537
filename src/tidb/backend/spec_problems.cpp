// SPDX-License-Identifier: BSD-2-Clause
// What the operator rejects or does not know in a spec.
#include <arpa/inet.h>
#include <fmt/format.h>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/embedded.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "doc/toml.hpp"
#include "kube/quantity.hpp"
#include "operators/input/schema.hpp"
#include "operators/input/validation.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/edits.hpp"
#include "tidb/backend/live_builder.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/model/releases.hpp"

namespace ballast::tidb {

// Operator v1.6 runs ValidateTidbCluster before each reconcile. The API server does not.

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
    const std::string key = fmt::format("env[{}]", name_in_path(name));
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
  for (const Tree& volume : items_of(block.find("storageVolumes"))) {
    const std::string size = text_at(volume, {"storageSize"});
    require(kube::parse_quantity(size).has_value(), "storageVolumes",
            "a storageSize is not a quantity" + kube::quantity_advice(size));
  }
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

/// The operator makes TiFlash's volumes only from storageClaims, and ignores its requests.storage.
bool has_storage(Component component, const Tree& block) {
  if (component != Component::Tiflash) return block.at({"requests", "storage"}) != nullptr;

  const std::vector<Tree>& claims = items_of(block.find("storageClaims"));
  const auto has_size = [](const Tree& claim) {
    return claim.at({"resources", "requests", "storage"}) != nullptr;
  };
  return !claims.empty() && std::ranges::all_of(claims, has_size);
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
      path, quoted(trimmed(line.substr(0, line.find('=')))));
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
      if (row.data_volume.empty() || (old != nullptr && !has_storage(row.component, *old)))
        continue;
      require(has_storage(row.component, block), std::string(row.name),
              row.component == Component::Tiflash ? "storageClaims needs a storage request"
                                                  : "a storage request is missing");
    }
  }
  return edits.take();
}

// Which TiDB Operator runs, and which fields an older release lacks.

namespace {

/// A row `fields` of data/operators/releases.tsv.
struct AddedFieldRow {
  std::string_view since;    ///< The first release of each series that has the keys.
  std::string_view parents;  ///< The keys of the mappings that hold them. "*" is any component.
  std::string_view keys;
};

/// The build has checked the format of these rows.
std::vector<AddedFieldRow> read_added_fields() {
  std::vector<AddedFieldRow> rows;
  for (const auto& cells : tsv_rows(embedded::content(embedded::kOperatorFiles, "releases.tsv"))) {
    if (cells.at(1) != "fields") continue;
    const std::string_view fields = cells.at(3);
    const std::size_t colon = fields.find(": ");
    rows.push_back({.since = cells.at(2),
                    .parents = fields.substr(0, colon),
                    .keys = fields.substr(colon + 2)});
  }
  return rows;
}

/// The release that added the key, if `version` lacks it.
std::string_view added_in(std::string_view version, std::string_view parent, std::string_view key) {
  const bool is_component = parent == "discovery" || row_at_key(parent) != nullptr;
  const auto running = parse_release(version).value_or(Release{});
  static const std::vector rows = read_added_fields();
  for (const AddedFieldRow& row : rows) {
    const bool is_here =
        is_listed(row.parents, parent) || (is_component && is_listed(row.parents, "*"));
    if (!is_here || !is_listed(row.keys, key)) continue;
    std::string_view first;
    for (const std::string_view since : split(row.since, ' ')) {
      if (first.empty() || parse_release(since).value_or(Release{})[1] <= running[1]) first = since;
    }
    return running < parse_release(first) ? first : "";
  }
  return "";
}

/// The value of each removed key, and the release that added it, by path.
using RemovedKeys = std::map<std::string, std::pair<std::string, std::string_view>>;

void remove_new_keys(std::string_view version, Tree& node, std::string_view parent,
                     const std::string& path, RemovedKeys& removed) {
  for (std::size_t i = 0; node.is_list() && i < node.items().size(); ++i)
    remove_new_keys(version, node.items()[i], parent, fmt::format("{}[{}]", path, i), removed);
  if (!node.is_map()) return;
  std::erase_if(node.entries(), [&](const Tree::Entry& entry) {
    const std::string_view since = added_in(version, parent, entry.first);
    // Normalization has filled in the default of maxSkew.
    if (!since.empty() && !(entry.first == "maxSkew" && entry.second.text() == "1"))
      removed[path + "." + entry.first] = {canonical(entry.second), since};
    return !since.empty();
  });
  for (auto& [key, value] : node.entries()) {
    if (!is_listed("annotations config", key))
      remove_new_keys(version, value, key, fmt::format("{}.{}", path, key), removed);
  }
}

RemovedKeys remove_new_keys(std::string_view version, Documents& side) {
  RemovedKeys removed;
  for (Tree& object : side.objects) {
    const std::string prefix = is_part(side, object) ? object_name_of(object) + "." : "";
    remove_new_keys(version, *object.find("spec"), "spec", prefix + "spec", removed);
    if (Tree* annotations = find_below(object, {"metadata", "annotations"}))
      remove_new_keys(version, *annotations, "annotations", prefix + "annotations", removed);
  }
  return removed;
}

}  // namespace

std::string running_operator(const KubeData& kube, const Documents& desired, std::string_view ns) {
  const bool is_v2 = desired.kind == Documents::Kind::Groups;
  const auto is_ours = [&](const KubePod& pod) {
    return std::ranges::any_of(desired.objects, [&](const Tree& object) {
      const std::string own = ns.empty() ? namespace_of_object(object) : std::string(ns);
      return object_name_of(object) == pod.instance && (own.empty() || own == pod.ns);
    });
  };
  // Several operators can run, so their own pods count only if the discovery pod is missing.
  std::set<std::string> releases;
  for (const KubePod& pod : kube.pods) {
    for (const Tree& container : items_of(pod.spec.find("containers"))) {
      const std::string image = text_at(container, {"image"});
      // Operator v1 runs the discovery service from its own image. Operator v2 has no such pod.
      const bool is_operator = is_v2 ? image.find("tidb-operator:v2.") != std::string::npos
                                     : text_at(container, {"name"}) == "discovery" &&
                                           pod.component == "discovery" &&
                                           (desired.objects.empty() || is_ours(pod));
      if (is_operator) return std::string(split_image_name(image).tag.value_or(""));
      if (!is_v2 && pod.component == "controller-manager" && image.contains("tidb-operator:v1."))
        releases.emplace(split_image_name(image).tag.value_or(""));
    }
  }
  return releases.size() == 1 ? *releases.begin() : "";
}

std::vector<Edit> drop_newer_fields(std::string_view version, Documents& current,
                                    Documents& desired) {
  if (desired.kind != Documents::Kind::Cluster || !is_modelled_release(version, Profile::V16))
    return {};
  const RemovedKeys before = remove_new_keys(version, current);
  EditList edits;
  for (const auto& [path, value] : remove_new_keys(version, desired)) {
    if (lookup(before, path) != value)
      edits.ignored(path, fmt::format("operator {} lacks this setting, which v{} added", version,
                                      value.second));
  }
  return edits.take();
}

// The fields that never reach the operator: those that the CRD lacks, and the settings of a
// `config` mapping that the Go types of operator v1 lack.

namespace {

using operators::UnknownField;

constexpr auto kMappingTypes = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"pd", "PdMapping"}, {"tikv", "TikvMapping"}, {"tidb", "TidbMapping"}});

std::string spec_path(const Documents& side, const doc::Tree& object) {
  if (side.kind == Documents::Kind::Groups)
    return fmt::format("{}/{}.spec", kind_of_object(object), object_name_of(object));
  return is_part(side, object) ? object_name_of(object) + ".spec" : "spec";
}

/// The field table also has the fields of groups from the releases around the recorded one.
bool is_of_other_release(const UnknownField& field) {
  return field.keys.size() == 1 && find_field(Scope::Group, field.keys.front()) != nullptr;
}

std::vector<UnknownField> prune_object(doc::Tree* object, const std::string& path) {
  if (object == nullptr || object->is_null()) return {};
  const bool is_group = !component_of_group(kind_of_object(*object)).empty();
  return operators::prune(*object->find("spec"), input_schema(*object), path,
                          is_group ? is_of_other_release : nullptr);
}

/// Leaves out the fields that htidb reads although the recorded CRD lacks them.
std::vector<UnknownField> rejected_by(const operators::Crd& crd, const doc::Tree& before,
                                      const doc::Tree& after, const std::string& path) {
  auto found = crd.rejected_fields(value_at(before, {"spec"}), value_at(after, {"spec"}), path);
  const bool is_group = !component_of_group(kind_of_object(after)).empty();
  std::erase_if(found, [&](const UnknownField& field) {
    return !has_field(*crd.recorded, field.keys) &&
           (is_group ? is_of_other_release(field) : has_field(input_schema(after), field.keys));
  });
  return found;
}

/// Adds the changed fields whose effect is unknown to `edits`. Returns remarks about those that may
/// be mistakes.
std::vector<Remark> compare_unknown_fields(doc::Tree current, doc::Tree desired,
                                           const std::string& path, const operators::Crd& crd,
                                           const std::vector<UnknownField>& rejected,
                                           EditList& edits) {
  const auto before = prune_object(&current, path);
  const auto after = prune_object(&desired, path);
  const auto peer = [&](const std::vector<UnknownField>& side, const UnknownField& field) {
    return crd.may_have(field) ? find_by(side, field.path, &UnknownField::path)
                               : same_field(side, field);
  };
  std::vector<Remark> remarks;
  for (const UnknownField& field : after) {
    if (contains(rejected, field.path, &UnknownField::path)) continue;
    const UnknownField* old = peer(before, field);
    const bool changes = old == nullptr || old->value != field.value;
    if (changes) edits.unknown(field.path);
    if (crd.has(field) || (crd.is_newer && !changes)) continue;
    remarks.push_back({"W-UNKNOWN-KEY", field.path,
                       fmt::format("{}: unknown key {}{}", to_string(field.value.place()),
                                   quoted(field.keys.back()), field.advice)});
  }
  // The API server stores a field only if its CRD has it.
  const bool is_stored = current.at({"metadata", "resourceVersion"}) != nullptr;
  for (const UnknownField& field : before) {
    if ((is_stored || crd.may_have(field)) && peer(after, field) == nullptr)
      edits.unknown(field.path);
  }
  return remarks;
}

/// The operator writes a field that is a float in Go with a decimal point, also if it is whole.
/// Returns whether there was such a field.
bool restore_floats(doc::Tree& value, const operators::Schema& schema) {
  if (schema.type == operators::Schema::Type::Number && value.kind() == doc::Tree::Kind::Integer) {
    value = doc::Tree::floating(value.text() + ".0", value.place());
    return true;
  }
  bool has_float = false;
  if (!value.is_map()) return false;
  for (auto& [key, inner] : value.entries()) {
    if (const operators::Schema* field = schema.find(key))
      has_float |= restore_floats(inner, *field);
  }
  return has_float;
}

/// `written` is the object before normalization, which turns TOML text into a mapping too.
std::vector<UnknownField> prune_mappings(doc::Tree* object, const doc::Tree* written,
                                         const std::string& path, PrunedFields& result) {
  std::vector<UnknownField> dropped;
  for (const auto& [key, type] : kMappingTypes) {
    if (object == nullptr || !value_at(or_null(written), {"spec", key, "config"}).is_map())
      continue;
    doc::Tree* config = find_below(*object, {"spec", key, "config"});
    result.has_changed |= restore_floats(*config, operators::schema_named(type));
    for (UnknownField& field : operators::prune(*config, operators::schema_named(type),
                                                fmt::format("{}.{}.config", path, key))) {
      field.keys.emplace(field.keys.begin(), key);
      dropped.push_back(std::move(field));
    }
  }
  return dropped;
}

doc::Tree* writable_counterpart(Documents& side, const doc::Tree& like) {
  const doc::Tree* found = counterpart(side, like);
  return found == nullptr ? nullptr
                          : &side.objects.at(static_cast<std::size_t>(found - side.objects.data()));
}

}  // namespace

void EditList::not_in_crd(const std::string& path, std::string advice) {
  add(Edit::Kind::Pruned, "W-UNKNOWN-KEY", path, std::move(advice));
}

PrunedFields prune_fields(Documents& current, Documents& desired, const Documents& written_current,
                          const Documents& written_desired, bool is_accepted) {
  PrunedFields result;
  if (current.kind == Documents::Kind::Values || is_proposal(current) || is_proposal(desired))
    return result;
  EditList edits;
  for (doc::Tree& object : desired.objects) {
    const std::string path = spec_path(desired, object);
    doc::Tree* known = writable_counterpart(current, object);
    result.has_changed |= !prune_object(known, path).empty();
    result.has_changed |= !prune_object(&object, path).empty();
    // Normalization adds defaults and drops empty values, so the written objects are compared.
    const doc::Tree& before = or_null(counterpart(written_current, object));
    const doc::Tree& after = or_null(counterpart(written_desired, object));
    const operators::Crd crd = desired.crds->of(object);
    const auto rejected =
        is_accepted ? std::vector<UnknownField>() : rejected_by(crd, before, after, path);
    for (const UnknownField& field : rejected) edits.not_in_crd(field.path, field.advice);
    append_all(result.remarks, compare_unknown_fields(before, after, path, crd, rejected, edits));
    const auto old_settings =
        prune_mappings(known, counterpart(written_current, object), path, result);
    auto settings = prune_mappings(&object, counterpart(written_desired, object), path, result);
    // The order of the keys in a manifest must not affect the plan.
    std::ranges::sort(settings, {}, &UnknownField::path);
    for (const UnknownField& field : settings) {
      const UnknownField* old = same_field(old_settings, field);
      if (old != nullptr && old->value == field.value) continue;
      edits.add(Edit::Kind::Ignored, "W-SETTING-IGNORED", field.path,
                fmt::format("the operator drops {} from a mapping. Write config as TOML text{}",
                            field.path, field.advice));
    }
    result.has_changed |= !result.remarks.empty() || !old_settings.empty() || !settings.empty();
  }
  result.edits = edits.take();
  return result;
}

void reject_mapping_types(const doc::Tree& spec, const std::string& path, EditList& edits) {
  for (const auto& [key, type] : kMappingTypes) {
    const doc::Tree& config = value_at(spec, {key, "config"});
    if (!config.is_map()) continue;
    for (const operators::Violation& one : wrong_types(config, operators::schema_named(type),
                                                       fmt::format("{}.{}.config", path, key))) {
      edits
          .add(Edit::Kind::Rejected, "B-INVALID-SPEC", one.path,
               fmt::format("the operator cannot decode {} ({}), and then no longer sees changes to "
                           "any TidbCluster",
                           one.path, one.message))
          .workaround = "correct the type, or write config as TOML text";
    }
  }
}

}  // namespace ballast::tidb
