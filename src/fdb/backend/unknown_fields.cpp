// SPDX-License-Identifier: BSD-2-Clause
// The fields of a spec that the CRD lacks.
#include "../../operators/input/pruning.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/fdb/backend/readers.hpp"
#include "crd.hpp"
#include "spec_parts.hpp"

namespace ballast::fdb {
namespace {

doc::Tree known_part(doc::Tree spec, std::string_view schema, const std::string& path,
                     const ReadContext& context) {
  for (const auto& field : operators::prune(spec, operators::schema_named(schema), path)) {
    if (context.unknown_keys != nullptr) context.unknown_keys->push_back({field.path, ""});
    context.note("unknown-field", field.path + " is unknown and has no effect on the plan");
  }
  return spec;
}

std::vector<operators::UnknownField> unknown_in(doc::Tree spec) {
  return operators::prune(spec, operators::schema_named("ProposedFoundationDBCluster"), "spec");
}

/// The keys directly below `spec` that neither the CRD, a design document nor `other` has.
std::vector<operators::UnknownField> stray_keys(const doc::Tree& spec, const doc::Tree& other) {
  return filtered(unknown_in(spec), [&](const operators::UnknownField& field) {
    const std::string& key = field.keys.front();
    return field.keys.size() == 1 && other.find(key) == nullptr && !key.ends_with("PerDisk") &&
           lower_case(key) != "distributionconfig";
  });
}

}  // namespace

void reject_new_keys(const doc::Tree& current, doc::Tree& desired, Cluster& cluster) {
  for (const operators::UnknownField& field : stray_keys(desired, current)) {
    const std::string& key = field.keys.front();
    const std::string today = current_path(key);
    cluster.rejected_fields[field.path] =
        today == key ? field.advice : "; did you mean " + quoted(today) + "?";
    desired.erase(key);
  }
}

void drop_removed_keys(doc::Tree& current, const doc::Tree& desired) {
  for (const operators::UnknownField& field : stray_keys(current, desired))
    current.erase(field.keys.front());
}

void sort_unknown_fields(const doc::Tree& current, const doc::Tree& desired, CrdRelease crd,
                         Cluster& cluster) {
  const auto before = unknown_in(value_at(current, {"spec"}));
  const auto after = unknown_in(desired);
  std::erase_if(cluster.notes, [](const Remark& note) { return note.code == "unknown-field"; });
  for (const operators::UnknownField& field : after) {
    const operators::UnknownField* old = same_field(before, field);
    const bool is_in_template = field.path.find("Template.") != std::string::npos;
    const bool is_rejected = old == nullptr && (crd == CrdRelease::Known ||
                                                (crd == CrdRelease::Older && is_in_template));
    const bool may_act = !is_rejected && (old == nullptr || old->value != field.value);
    (may_act ? cluster.unknown_fields : cluster.dropped_fields).push_back(field.path);
    if (is_rejected) cluster.rejected_fields[field.path] = field.advice;
    // The commands that print no plan read a single manifest, and show only the notes.
    if (!is_rejected || current.is_null()) {
      cluster.notes.push_back(
          {"unknown-field",
           field.path + " is unknown and has no effect on the plan" + field.advice});
    }
  }
  // Removing a field changes nothing, unless the API server has stored it, so that its CRD has it.
  const bool is_stored = current.at({"metadata", "resourceVersion"}) != nullptr;
  for (const operators::UnknownField& field : before) {
    const bool may_act = is_stored && same_field(after, field) == nullptr;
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
