// SPDX-License-Identifier: BSD-2-Clause
// What the CRD adds to a spec and what it rejects.
#include "fdb/backend/crd.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <functional>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/spec.hpp"
#include "operators/input/schema.hpp"

namespace ballast::fdb {
namespace {

struct DefaultValue {
  std::string_view parent;  ///< key of the enclosing mapping or list; empty at the top
  std::string_view key;
  std::string_view text;
};

// Defaults that are empty strings are not listed, because empty strings never count as a change.
constexpr auto kCrdDefaults = std::to_array<DefaultValue>({
    {"", "imageType", "unified"},
    {"", "minimumUptimeSecondsForBounce", "600"},
    {"", "replaceInstancesWhenResourcesChange", "false"},
    {"", "skip", "false"},
    {"automationOptions", "deletionMode", "Zone"},
    {"automationOptions", "podUpdateStrategy", "ReplaceTransactionSystem"},
    {"automationOptions", "removalMode", "Zone"},
    {"automationOptions", "synchronizationMode", "local"},
    {"replacements", "maxConcurrentReplacements", "1"},
    {"databaseConfiguration", "storage_engine", "ssd-2"},
    {"ports", "protocol", "TCP"},
    {"fileKeyRef", "optional", "false"},
    {"azureDisk", "fsType", "ext4"},
    {"azureDisk", "readOnly", "false"},
    {"iscsi", "iscsiInterface", "default"},
    {"rbd", "keyring", "/etc/ceph/keyring"},
    {"rbd", "pool", "rbd"},
    {"rbd", "user", "admin"},
    {"scaleIO", "fsType", "xfs"},
    {"scaleIO", "storageMode", "ThinProvisioned"},
});

void strip_defaults(doc::Tree& node, std::string_view parent) {
  if (node.is_list()) {
    for (doc::Tree& item : node.items()) strip_defaults(item, parent);
  }
  if (!node.is_map()) return;
  for (const DefaultValue& row : kCrdDefaults) {
    if (row.parent == parent && doc::text_of(node.find(row.key)) == row.text) node.erase(row.key);
  }
  for (auto& [key, value] : node.entries()) strip_defaults(value, key);
}

std::vector<operators::UnknownField> unknown_in(doc::Tree spec) {
  return operators::prune(spec, operators::schema_named("ProposedFoundationDBCluster"), "spec");
}

void collect_fields(const doc::Tree& node, const std::string& path, const std::string& jq_path,
                    const std::vector<operators::UnknownField>& unknown,
                    std::map<std::string, SpecField>& fields) {
  for (const auto& [key, value] : node.entries()) {
    const bool is_plain = !key.empty() && std::ranges::all_of(key, [](char c) {
      return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    });
    const std::string step =
        is_plain ? "." + key : "[" + doc::emit_json(doc::Tree::string(key)) + "]";
    collect_fields(value, path + "." + key, jq_path + step, unknown, fields);
  }
  for (std::size_t i = 0; i < node.items().size(); ++i) {
    const std::string step = fmt::format("[{}]", i);
    collect_fields(node.items()[i], path + step, jq_path + step, unknown, fields);
  }
  if (node.is_null() || !node.entries().empty() || !node.items().empty()) return;
  // In an unknown field, even an empty value may differ from an absent one.
  const auto covers = [&](const operators::UnknownField& one) { return is_within(path, one.path); };
  if (!node.text().empty() || std::ranges::any_of(unknown, covers))
    fields[path] = {jq_path, doc::emit_json(node)};
}

}  // namespace

doc::Tree without_crd_defaults(const doc::Tree& node) {
  doc::Tree stripped = node;
  strip_defaults(stripped, "");
  return stripped;
}

SpecFields spec_fields(const doc::Tree& spec) {
  auto fields = std::make_shared<std::map<std::string, SpecField>>();
  collect_fields(without_crd_defaults(spec), "spec", ".spec", unknown_in(spec), *fields);
  return {std::move(fields)};
}

namespace {

using doc::Tree;

// Each of these returns what the CRD expects, or an empty string if it accepts the text.

std::string one_of_words(std::string_view text, const std::vector<std::string_view>& words) {
  if (contains(words, text)) return {};
  return fmt::format("one of {}{}", fmt::join(words, ", "), did_you_mean(text, words));
}

std::string expect_engine(std::string_view text) {
  return one_of_words(text,
                      {"ssd", "ssd-1", "ssd-2", "memory", "memory-1", "memory-2",
                       "ssd-redwood-1-experimental", "ssd-redwood-1", "ssd-rocksdb-experimental",
                       "ssd-rocksdb-v1", "ssd-sharded-rocksdb", "memory-radixtree-beta", "custom"});
}

std::string expect_wiggle_engine(std::string_view text) {
  return text.empty() || text == "none" ? std::string() : expect_engine(text);
}

std::string expect_migration_type(std::string_view text) {
  return text.empty() ? std::string() : one_of_words(text, {"disabled", "aggressive", "gradual"});
}

std::string expect_locality(std::string_view text) {
  const auto colon = text.find(':');
  const bool is_pair = colon != std::string_view::npos && colon > 0 && colon + 1 < text.size() &&
                       consists_of(text.substr(0, colon), "_.-") &&
                       consists_of(text.substr(colon + 1), "_.-");
  return is_pair || text == "0" ? "" : "KEY:VALUE or \"0\"";
}

std::string expect_prefix(std::string_view text) {
  const bool is_valid = text.size() >= 2 && consists_of(text, "-._") &&
                        consists_of(std::string{text.front(), text.back()}, "");
  return is_valid ? ""
                  : "at least 2 characters of a-z, A-Z, 0-9 and -._, with a letter or digit at "
                    "both ends";
}

std::string expect_group_id(std::string_view text) {
  const auto last = text.find_last_not_of("0123456789");
  const bool is_id = last != std::string_view::npos && last > 0 && last + 1 < text.size() &&
                     text[last] == '-' && consists_of(text, "_-");
  return is_id || text == "*" ? "" : "a process group ID such as storage-1";
}

std::string expect_taint_key(std::string_view text) {
  return consists_of(text, "-._/*") ? "" : "a taint key or *";
}

std::string expect_text(std::string_view text) {
  return text.empty() ? "at least 1 character" : "";
}

std::string expect_positive(std::string_view text) {
  return whole_number(text).value_or(1) < 1 ? "at least 1" : "";
}

std::string expect_flag(std::string_view text) {
  return text == "0" || text == "1" ? "" : "0 or 1";
}

std::string expect_number(std::string_view text) {
  return whole_number(text) ? "" : "a whole number";
}

struct FieldLimit {
  std::string_view path;  ///< below spec; * is any key, and a list stands for each of its items
  std::size_t most_items = 0;   ///< 0: no limit
  std::size_t most_length = 0;  ///< 0: no limit
  std::string (*expect)(std::string_view) = nullptr;
};

// Enumerations and ranges that read_spec checks are not repeated here.
constexpr auto kCrdLimits = std::to_array<FieldLimit>({
    {"automationOptions.ignoreLogGroupsForUpgrade", 10, 256},
    {"automationOptions.ignorePendingPodsDuration", 0, 0, expect_number},
    {"automationOptions.replacements.taintReplacementOptions", 32},
    {"automationOptions.replacements.taintReplacementOptions.key", 0, 256, expect_taint_key},
    {"buggify.blockRemoval", 1000, 63, expect_group_id},
    {"buggify.crashLoop", 0, 63, expect_group_id},
    {"buggify.crashLoopContainers", 8},
    {"buggify.crashLoopContainers.containerName", 0, 253, expect_text},
    {"buggify.crashLoopContainers.targets", 10000, 63, expect_group_id},
    {"buggify.ignoreDuringRestart", 1000, 63, expect_group_id},
    {"buggify.noSchedule", 0, 63, expect_group_id},
    {"databaseConfiguration.excluded_servers", 1024},
    {"databaseConfiguration.excluded_servers.address", 0, 48},
    {"databaseConfiguration.excluded_servers.locality", 0, 200},
    {"databaseConfiguration.log_spill", 0, 0, expect_number},
    {"databaseConfiguration.log_version", 0, 0, expect_number},
    {"databaseConfiguration.perpetual_storage_wiggle", 0, 0, expect_flag},
    {"databaseConfiguration.perpetual_storage_wiggle_engine", 0, 0, expect_wiggle_engine},
    {"databaseConfiguration.perpetual_storage_wiggle_locality", 0, 0, expect_locality},
    {"databaseConfiguration.redundancy_mode", 0, 0, expect_text},
    {"databaseConfiguration.regions.datacenters.satellite", 0, 0, expect_flag},
    {"databaseConfiguration.regions.satellite_redundancy_mode", 0, 100},
    {"databaseConfiguration.storage_engine", 0, 0, expect_engine},
    {"databaseConfiguration.storage_migration_type", 0, 0, expect_migration_type},
    {"labels.processClassLabels", 100},
    {"labels.processGroupIDLabels", 100},
    {"*.imageConfigs", 100},
    {"*.imageConfigs.baseImage", 0, 200},
    {"*.imageConfigs.tag", 0, 100},
    {"*.imageConfigs.tagSuffix", 0, 50},
    {"*.imageConfigs.version", 0, 20},
    {"*.peerVerificationRules", 0, 10000},
    {"minimumUptimeSecondsForBounce", 0, 0, expect_positive},
    {"processGroupIDPrefix", 0, 43, expect_prefix},
    {"processGroupsToRemove", 500, 63, expect_group_id},
    {"processGroupsToRemoveWithoutExclusion", 500, 63, expect_group_id},
    {"processes.*.customParameters", 100, 100},
    {"routing.dnsDomain", 0, 253, expect_text},
});

using FieldVisitor = std::function<void(const Tree& value, const std::string& path)>;

/// Visits the values that `pattern` selects below `node`. A list at the end is visited whole.
void visit_fields(const Tree& node, std::string_view pattern, const std::string& path,
                  const FieldVisitor& visit) {
  if (node.is_null()) return;
  if (pattern.empty()) return visit(node, path);
  for (const Tree& item : node.items()) visit_fields(item, pattern, path, visit);
  const std::string_view step = pattern.substr(0, pattern.find('.'));
  pattern.remove_prefix(std::min(pattern.size(), step.size() + 1));
  for (const auto& [key, value] : node.entries()) {
    if (step == "*" || step == key) visit_fields(value, pattern, path + "." + key, visit);
  }
}

void check_limit(const FieldLimit& limit, const Tree& value, const std::string& path,
                 operators::Diagnostics& errors) {
  if (limit.most_items > 0 && value.items().size() > limit.most_items) {
    errors.add("F013", path,
               fmt::format("the list has {} items, but the CRD allows at most {}",
                           value.items().size(), limit.most_items),
               value.place());
  }
  for (const Tree& item : value.items()) check_limit(limit, item, path, errors);
  if (!value.is_scalar()) return;
  if (limit.most_length > 0 && value.text().size() > limit.most_length) {
    errors.add("F013", path,
               fmt::format("the value has {} characters, but the CRD allows at most {}",
                           value.text().size(), limit.most_length),
               value.place());
  } else if (const std::string expected = limit.expect != nullptr ? limit.expect(value.text()) : "";
             !expected.empty()) {
    errors.add("F009", path, about_value(value.text(), "expected " + expected), value.place());
  }
}

void check_parameter(const Tree& parameter, const std::string& path,
                     operators::Diagnostics& errors) {
  const std::string& text = parameter.text();
  const auto reject = [&](std::string_view why) {
    errors.add("F010", path, fmt::format("{}: {}", quoted_parameter(text), why), parameter.place());
  };
  const auto equals = std::ranges::count(text, '=');
  if (equals == 0)
    return reject("expected NAME=VALUE; a parameter without a value crashes the operator");
  if (text.starts_with('-'))
    return reject("expected no leading dash; the operator adds two, and fdbserver would not start");
  // The operator rejects these names with hyphens, but fdbmonitor also takes them with underscores.
  std::string name = parameter_name(text);
  if (is_monitor_option(name)) return;
  std::ranges::replace(name, '_', '-');
  if (is_monitor_option(name)) {
    reject(
        "this is an fdbmonitor option; it never reaches the fdbserver command line, so the "
        "operator would restart the processes forever");
  }
}

}  // namespace

const operators::Schema& spec_schema() { return operators::schema_named("FoundationDBCluster"); }

std::string spec_path_advice(operators::Schema schema, const Tree& spec, std::string_view path) {
  using operators::Schema;
  // No CRD has these fields, because they are a proposal.
  const Schema any;
  const Schema distribution{
      .type = Schema::Type::Object,
      .fields = {{"enabled", &any}, {"desiredFaultDomains", &any}, {"mode", &any}}};
  Schema::Field* field = find_by(schema.fields, "faultDomain", &Schema::Field::name);
  assert(field != nullptr);
  Schema fault_domain = *field->schema;
  fault_domain.fields.push_back({"distribution", &distribution});
  field->schema = &fault_domain;
  // A headline shortens the path of a resource to one of these, which shows too little of it.
  const bool is_shortened =
      contains(split("limits requests resources", ' '), path.substr(0, path.find('.')));
  if (std::string advice = is_shortened ? "" : path_advice(schema, spec, path); !advice.empty())
    return advice;

  // Other operators have these fields under simpler names. {} stands for the last key.
  using Guess = std::pair<std::string_view, std::string_view>;
  constexpr auto kGuesses = std::to_array<Guess>({
      {"count pods replicas", "processCounts.storage"},
      {"redundancy replication", "databaseConfiguration.redundancy_mode"},
      {"engine", "databaseConfiguration.storage_engine"},
      {"density", "storageServersPerPod"},
      {"cpu memory",
       "processes.general.podTemplate.spec.containers[foundationdb].resources.requests.{}"},
      {"disk size storage storagesize volumesize",
       "processes.general.volumeClaimTemplate.spec.resources.requests.storage"},
      {"image tag", "version"},
  });
  const std::string key(path.substr(path.rfind('.') + 1));
  const Guess* guess = find_where(
      kGuesses, [&](const Guess& one) { return contains(split(one.first, ' '), lower_case(key)); });
  std::string_view meant = guess != nullptr ? guess->second : "";
  if (contains(split(path, '.'), "limits") && contains(split("cpu memory", ' '), key))
    meant = "processes.general.podTemplate.spec.containers[foundationdb].resources.limits.{}";
  if (key.starts_with("knob_")) meant = "processes.general.customParameters.{}";
  if (meant.empty()) return "";
  return fmt::format("; did you mean \"{}\"?", fmt::format(fmt::runtime(meant), visible(key)));
}

void check_types(const Tree& object, const Tree& current, const operators::Schema& schema,
                 operators::Diagnostics& errors) {
  using operators::Violation;
  const auto stored = current.find("status") != nullptr ? object_violations(current, schema)
                                                        : std::vector<Violation>();
  for (const Violation& one : object_violations(object, schema)) {
    const bool is_stored = one.kind == Violation::Kind::Unquoted && contains(stored, one);
    if (one.is_wrong_type() && !is_stored) errors.add("F004", one.path, one.message, one.place);
  }
  for (const Violation& one : fields_left_out(object, current, schema))
    errors.add("F004", one.path, one.message, one.place);
}

void check_crd_limits(const doc::Tree& spec, const doc::Tree* stored, const ReadContext& context) {
  for (const FieldLimit& limit : kCrdLimits) {
    std::vector<const Tree*> unchanged;
    if (stored != nullptr) {
      visit_fields(*stored, limit.path, "spec",
                   [&](const Tree& value, const std::string&) { unchanged.push_back(&value); });
    }
    visit_fields(spec, limit.path, "spec", [&](const Tree& value, const std::string& path) {
      if (std::ranges::none_of(unchanged, [&](const Tree* old) { return *old == value; }))
        check_limit(limit, value, path, *context.errors);
    });
  }
}

void check_operator_limits(const doc::Tree& spec, const ReadContext& context) {
  operators::Diagnostics& errors = *context.errors;
  visit_fields(spec, "processes.*.customParameters", "spec",
               [&](const Tree& list, const std::string& path) {
                 for (const Tree& parameter : list.items())
                   check_parameter(parameter, path, errors);
               });
  const auto count = [&](std::string_view key) {
    return whole_number(text_at(spec, {"databaseConfiguration", key})).value_or(0);
  };
  if (count("proxies") == 1 && count("commit_proxies") <= 0 && count("grv_proxies") <= 0 &&
      parse_version(text_at(spec, {"version"})) >= Version{7, 0, 0}) {
    errors.add(
        "F005", "spec.databaseConfiguration.proxies",
        "\"1\": expected at least 2, because FoundationDB needs a commit proxy and a GRV proxy",
        spec.at({"databaseConfiguration", "proxies"})->place());
  }
  visit_fields(
      spec, "processes.*.podTemplate.spec.containers", "spec",
      [&](const Tree& list, const std::string& path) {
        for (const Tree& container : list.items()) {
          const std::string name = text_at(container, {"name"});
          const std::string image = text_at(container, {"image"});
          const bool has_port = contains(split_image_name(image).repository, ':');
          if (!has_port || (name != "foundationdb" && name != "foundationdb-kubernetes-sidecar"))
            continue;
          errors.add("F011", path + ".image",
                     quoted(image) +
                         ": the operator mistakes the registry port for a tag; set this image as "
                         "baseImage in imageConfigs instead",
                     container.find("image")->place());
        }
      });
}

std::vector<std::pair<std::string, Place>> pod_specs_without_containers(const doc::Tree& spec) {
  std::vector<std::pair<std::string, Place>> found;
  visit_fields(spec, "processes.*.podTemplate.spec", "spec",
               [&](const Tree& pod, const std::string& path) {
                 if (value_at(pod, {"containers"}).is_null()) found.emplace_back(path, pod.place());
               });
  return found;
}

// The fields of a spec that the CRD lacks.

namespace {

doc::Tree known_part(doc::Tree spec, std::string_view schema, const std::string& path,
                     const ReadContext& context) {
  for (const auto& field : operators::prune(spec, operators::schema_named(schema), path)) {
    if (context.unknown_keys != nullptr) context.unknown_keys->push_back({field.path, ""});
    context.note("unknown-field", field.path + " is unknown and has no effect on the plan");
  }
  return spec;
}

/// The keys directly below `spec` that neither the CRD, a design document nor `other` has.
std::vector<operators::UnknownField> stray_keys(const doc::Tree& spec, const doc::Tree& other,
                                                const operators::Crd& crd) {
  return filtered(unknown_in(spec), [&](const operators::UnknownField& field) {
    const std::string& key = field.keys.front();
    return field.keys.size() == 1 && other.find(key) == nullptr && !crd.may_have(field) &&
           !key.ends_with("PerDisk") && lower_case(key) != "distributionconfig";
  });
}

}  // namespace

void reject_new_keys(const doc::Tree& current, doc::Tree& desired, const operators::Crd& crd,
                     Cluster& cluster) {
  for (const operators::UnknownField& field : stray_keys(desired, current, crd)) {
    const std::string& key = field.keys.front();
    const std::string today = current_path(key);
    cluster.rejected_fields[field.path] =
        today == key ? field.advice : "; did you mean " + quoted(today) + "?";
    desired.erase(key);
  }
}

void drop_removed_keys(doc::Tree& current, const doc::Tree& desired, const operators::Crd& crd) {
  for (const operators::UnknownField& field : stray_keys(current, desired, crd))
    current.erase(field.keys.front());
}

void sort_unknown_fields(const doc::Tree& current, const doc::Tree& desired,
                         const operators::Crd& crd, bool is_accepted, Cluster& cluster) {
  const auto before = unknown_in(value_at(current, {"spec"}));
  const auto after = unknown_in(desired);
  std::erase_if(cluster.notes, [](const CodedText& note) { return note.code == "unknown-field"; });
  for (const auto& field : crd.rejected_fields(value_at(current, {"spec"}), desired, "spec")) {
    // Logical fault domains get a warning of their own.
    if (!is_accepted && field.path != "spec.faultDomain.distribution")
      cluster.rejected_fields[field.path] = field.advice;
  }
  for (const operators::UnknownField& field : after) {
    const operators::UnknownField* old = same_field(before, field);
    const bool is_rejected = cluster.rejected_fields.contains(field.path);
    const bool may_act =
        !is_rejected && (crd.may_have(field) || old == nullptr || old->value != field.value);
    (may_act ? cluster.unknown_fields : cluster.dropped_fields).push_back(field.path);
    // The commands that print no plan read a single manifest, and show only the notes.
    if (current.is_null() || (!is_rejected && !crd.may_have(field))) {
      cluster.notes.push_back(
          {"unknown-field",
           field.path + " is unknown and has no effect on the plan" + field.advice});
    }
  }
  // Removing a field changes nothing, unless the CRD has it. A stored field proves that.
  const bool is_stored = current.at({"metadata", "resourceVersion"}) != nullptr;
  for (const operators::UnknownField& field : before) {
    const bool may_act = crd.may_have(field) || (is_stored && same_field(after, field) == nullptr);
    (may_act ? cluster.unknown_fields : cluster.dropped_fields).push_back(field.path);
  }
}

doc::Tree known_pod_spec(const doc::Tree& spec, const std::string& path,
                         const ReadContext& context) {
  return known_part(spec, "FdbPodSpec", path, context);
}

doc::Tree known_claim_spec(const doc::Tree& spec, const std::string& path,
                           const ReadContext& context) {
  return known_part(spec, "ClaimSpec", path, context);
}

}  // namespace ballast::fdb
