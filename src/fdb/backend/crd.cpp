// SPDX-License-Identifier: BSD-2-Clause
// What the CRD adds to a spec and what it rejects.
#include "fdb/backend/crd.hpp"

#include <fmt/format.h>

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
#include "fdb/model/custom_parameter.hpp"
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

void check_parameter(const Tree& parameter, const std::string& path,
                     operators::Diagnostics& errors) {
  const std::string& text = parameter.text();
  const auto reject = [&](std::string_view why) {
    errors.add("F010", path, fmt::format("{}: {}", quoted_parameter(text), why), parameter.place());
  };
  const CustomParameter parts = split_parameter(text);
  if (!parts.value)
    return reject("expected NAME=VALUE; a parameter without a value crashes the operator");
  if (text.starts_with('-'))
    return reject("expected no leading dash; the operator adds two, and fdbserver would not start");
  // The operator rejects these names with hyphens, but fdbmonitor also takes them with underscores.
  std::string name(parts.name);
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

std::string error_code(const operators::Violation& violation) {
  using Kind = operators::Violation::Kind;
  if (violation.kind == Kind::Size) return "F013";
  if (violation.kind == Kind::Unknown) return "F018";
  return violation.kind == Kind::Value || violation.kind == Kind::Duplicate ? "F009" : "F004";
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
  if (const auto wiggle = count("perpetual_storage_wiggle"); wiggle != 0 && wiggle != 1) {
    const Tree& value = value_at(spec, {"databaseConfiguration", "perpetual_storage_wiggle"});
    errors.add("F009", "spec.databaseConfiguration.perpetual_storage_wiggle",
               about_value(value.text(), "expected 0 or 1"), value.place());
  }
  if (const Tree& prefix = value_at(spec, {"processGroupIDPrefix"}); prefix.text().contains('.')) {
    errors.add("F009", "spec.processGroupIDPrefix",
               about_value(prefix.text(),
                           "expected no dot, because the CRD allows none in the process group IDs "
                           "that the operator must save"),
               prefix.place());
  }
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
                     quoted(shown_image(image)) +
                         ": the operator mistakes the registry port for a tag; set this image as "
                         "baseImage in imageConfigs instead",
                     container.find("image")->place());
        }
      });
}

std::vector<std::string> pod_specs_without_containers(const doc::Tree& spec) {
  std::vector<std::string> found;
  visit_fields(spec, "processes.*.podTemplate.spec", "spec",
               [&](const Tree& pod, const std::string& path) {
                 if (value_at(pod, {"containers"}).is_null()) found.push_back(path);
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
