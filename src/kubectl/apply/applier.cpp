// SPDX-License-Identifier: BSD-2-Clause
// The tool that applies the manifests, and the fields that it removes.
#include "kubectl/apply/applier.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <tuple>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "kubectl/cluster_kinds.hpp"

namespace ballast::kubectl {
namespace {

constexpr std::string_view kArgoTrackingId = "argocd.argoproj.io/tracking-id";
constexpr std::string_view kArgoCustomLabel = "argocd.argoproj.io/instance";
constexpr std::string_view kArgoDefaultLabel = "app.kubernetes.io/instance";

struct ToolRow {
  Tool tool;
  std::string_view option;  ///< the value of --applied-by
  std::string_view title;
  std::string_view manager;
  Method method;
  /// The label or annotation that names the release.
  std::string_view name_key;
  std::string_view namespace_key;
};

/// A tool comes before the tools that it runs or takes objects over from.
constexpr std::array<ToolRow, 5> kTools{
    {{Tool::ArgoCd, "argocd", "Argo CD", "argocd-controller", Method::ClientSide, kArgoTrackingId,
      kArgoCustomLabel},
     {Tool::Flux, "flux", "Flux", "kustomize-controller", Method::ServerSide,
      "kustomize.toolkit.fluxcd.io/name", "kustomize.toolkit.fluxcd.io/namespace"},
     {Tool::FluxHelm, "flux", "Flux's helm-controller", "helm-controller", Method::HelmPatch,
      "helm.toolkit.fluxcd.io/name", "helm.toolkit.fluxcd.io/namespace"},
     {Tool::Helm, "helm", "Helm", "helm", Method::HelmPatch, "meta.helm.sh/release-name",
      "meta.helm.sh/release-namespace"},
     {Tool::Kubectl, "kubectl", "kubectl", "", Method::ClientSide, "applyset.kubernetes.io/part-of",
      ""}}};

const ToolRow& row_of(Tool tool) { return *find_by(kTools, tool, &ToolRow::tool); }

std::string label_or_annotation(const doc::Tree& object, std::string_view key) {
  const std::string label = object_label(object, key);
  return label.empty() ? object_annotation(object, key) : label;
}

Tool tool_of_manager(std::string_view manager) {
  if (const ToolRow* row = find_by(kTools, manager, &ToolRow::manager)) return row->tool;
  if (manager == "argocd-application-controller") return Tool::ArgoCd;
  // Helm's manager is the name of the program, such as helm3 or terraform-provider-helm.
  return manager.find("helm") == std::string_view::npos ? Tool::Kubectl : Tool::Helm;
}

/// Helm, Flux and Argo CD outrank kubectl, whose edits of their objects are usually manual fixes.
/// Of them, the last one to write counts. Among the others, the one with the most fields does.
std::optional<Applier> applier_in_managed_fields(const doc::Tree& live) {
  std::optional<Applier> best;
  std::tuple<bool, std::string, std::size_t, bool> best_rank;
  for (const doc::Tree& entry : doc::items_of(live.at({"metadata", "managedFields"}))) {
    const std::string manager = text_at(entry, {"manager"});
    const Tool tool = tool_of_manager(manager);
    const bool is_apply = text_at(entry, {"operation"}) == "Apply";
    const bool is_known = tool != Tool::Kubectl;
    const doc::Tree* spec = entry.at({"fieldsV1", "f:spec"});
    if (entry.find("subresource") != nullptr) continue;
    if (!is_known && !(is_apply ? spec != nullptr : owns_last_applied(entry))) continue;
    const std::tuple rank(is_known, is_known ? text_at(entry, {"time"}) : "",
                          doc::emit_json(doc::or_null(spec)).size(), is_apply);
    if (best && rank <= best_rank) continue;
    best_rank = rank;
    best = {tool, is_apply ? Method::ServerSide : row_of(tool).method,
            is_known || is_apply ? manager : ""};
  }
  return best;
}

/// Argo CD sets the label to the name of the Application, unless it tracks objects in another way.
bool has_argo_instance_label(const doc::Tree& live) {
  if (!object_label(live, kArgoCustomLabel).empty()) return false;
  const std::string label = object_label(live, kArgoDefaultLabel);
  return !label.empty() && label == release_of(Tool::ArgoCd, live);
}

bool is_skipped_by_flux(const doc::Tree& live, const doc::Tree& manifest) {
  return has_flux_setting(manifest, "ssa", "ifnotpresent") ||
         std::ranges::any_of(std::array{&live, &manifest}, [](const doc::Tree* object) {
           return has_flux_setting(*object, "reconcile", "disabled") ||
                  has_flux_setting(*object, "ssa", "ignore");
         });
}

std::string method_text(const Applier& applier, const doc::Tree& live) {
  const std::string_view title = title_of(applier.tool);
  if (applier.method == Method::Replace)
    return fmt::format("by {}, which replaces the whole object", title);
  if (applier.method == Method::HelmPatch)
    return fmt::format("by {}, which removes the fields that the chart no longer sets", title);
  if (applier.method == Method::ServerSide) {
    return fmt::format(
        "{}with server-side apply as field manager {}, which removes an omitted field unless "
        "another manager owns it",
        applier.tool == Tool::Kubectl ? "" : fmt::format("by {} ", title),
        applier.manager.empty() ? "kubectl" : applier.manager);
  }
  return fmt::format("{}with kubectl apply, which {}",
                     applier.tool == Tool::Kubectl ? "" : fmt::format("by {} ", title),
                     object_annotation(live, kube::kLastApplied).empty()
                         ? "removes no field, because the last-applied annotation is missing"
                         : "removes only the fields that it applied before");
}

}  // namespace

std::string_view title_of(Tool tool) { return row_of(tool).title; }

bool has_flux_setting(const doc::Tree& object, std::string_view name, std::string_view value) {
  return lower_case(label_or_annotation(
             object, fmt::format("kustomize.toolkit.fluxcd.io/{}", name))) == value;
}

bool owns_last_applied(const doc::Tree& entry) {
  return entry.at({"fieldsV1", "f:metadata", "f:annotations",
                   fmt::format("f:{}", kube::kLastApplied)}) != nullptr;
}

Applier detect_applier(const doc::Tree& live) {
  const std::optional<Applier> recorded = applier_in_managed_fields(live);
  if (recorded && recorded->tool != Tool::Kubectl) return *recorded;
  for (const ToolRow& row : kTools) {
    if (label_or_annotation(live, row.name_key).empty() &&
        label_or_annotation(live, row.namespace_key).empty())
      continue;
    if (!recorded) return {row.tool, row.method, std::string(row.manager)};
    // Argo CD runs the code of kubectl apply. The marks of the other tools are left over.
    if (row.tool == Tool::ArgoCd) return {row.tool, recorded->method, recorded->manager};
  }
  return recorded.value_or(Applier());
}

SyncOptions sync_options_of(const doc::Tree& object) {
  std::string text = object_annotation(object, "argocd.argoproj.io/sync-options");
  std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\n'; });
  return filtered(
      split(text, ','), [](std::string_view one) { return !one.empty(); },
      [](std::string_view one) { return std::string(one); });
}

Applier choose_applier(const Options& options, const doc::Tree& live, const SyncOptions& sync) {
  const Applier detected = detect_applier(live);
  const bool is_server_side = options.is_server_side || options.applied_by == "server-side";
  Applier chosen = detected;
  const auto choose = [&](Tool tool) {
    if (tool != chosen.tool)
      chosen = {tool, row_of(tool).method, std::string(row_of(tool).manager)};
  };
  const bool is_switch_to_server_side = is_server_side && options.applied_by.empty() &&
                                        options.field_manager.empty() &&
                                        detected.method != Method::ServerSide;
  if (options.applied_by == "kubectl" || is_switch_to_server_side) {
    chosen = {};
  } else if (options.applied_by == "server-side") {
    choose(Tool::Kubectl);
  } else if (const ToolRow* row = find_by(kTools, options.applied_by, &ToolRow::option)) {
    // Someone may have run Helm on the release of a HelmRelease, which still follows Helm's rule.
    const bool is_helm_release = row->tool == Tool::Flux && is_helm(detected.tool) &&
                                 !release_of(Tool::FluxHelm, live).empty();
    if (row->option != row_of(detected.tool).option && !is_helm_release) choose(row->tool);
  } else if (is_server_side && !options.field_manager.empty()) {
    choose(tool_of_manager(options.field_manager));
  }
  if (!options.field_manager.empty()) chosen.manager = options.field_manager;
  if (is_server_side) chosen.method = Method::ServerSide;
  chosen.is_detected = options.applied_by.empty() && !is_server_side;
  // An object without the trace of any tool, such as one that was not read, may be Argo CD's.
  const bool is_unknown = chosen.tool == Tool::Kubectl && chosen.is_detected;
  chosen.recreates = (chosen.tool == Tool::ArgoCd || is_unknown) && contains(sync, "Force=true") &&
                     contains(sync, "Replace=true");
  if (chosen.tool != Tool::ArgoCd) return chosen;
  if (contains(sync, "ServerSideApply=true")) chosen.method = Method::ServerSide;
  if (contains(sync, "ServerSideApply=false")) chosen.method = Method::ClientSide;
  if (contains(sync, "Replace=true")) chosen.method = Method::Replace;
  return chosen;
}

std::string release_of(Tool tool, const doc::Tree& live) {
  const std::string name = label_or_annotation(live, row_of(tool).name_key);
  const std::string other = label_or_annotation(live, row_of(tool).namespace_key);
  if (tool != Tool::ArgoCd) return name.empty() ? "" : other + "/" + name;
  if (!name.empty()) return name.substr(0, name.find(':'));
  return other.empty() ? object_label(live, kArgoDefaultLabel) : other;
}

bool is_protected_from_pruning(Tool tool, const doc::Tree& live) {
  if (tool == Tool::ArgoCd) return contains(sync_options_of(live), "Prune=false");
  if (tool == Tool::Flux)
    return has_flux_setting(live, "prune", "disabled") || is_skipped_by_flux(live, doc::Tree());
  return is_helm(tool) && object_annotation(live, "helm.sh/resource-policy") == "keep";
}

void keep_tracking_metadata(Tool tool, const doc::Tree& live, doc::Tree& desired) {
  std::vector<std::string_view> keys{row_of(tool).name_key, row_of(tool).namespace_key};
  if (is_helm(tool)) {
    keys.insert(keys.end(), {"app.kubernetes.io/managed-by", row_of(Tool::Helm).name_key,
                             row_of(Tool::Helm).namespace_key});
  }
  // With a tracking annotation, a label of the manifest may be the one that counts.
  if (tool == Tool::ArgoCd && has_argo_instance_label(live) &&
      (object_annotation(live, kArgoTrackingId).empty() ||
       object_label(desired, kArgoDefaultLabel).empty()))
    keys.push_back(kArgoDefaultLabel);
  for (const std::string_view key : keys) {
    for (const char* section : {"labels", "annotations"}) {
      if (const doc::Tree* value = live.at({"metadata", section, key}))
        doc::map_at(doc::map_at(desired, "metadata"), section).set(key, *value);
    }
  }
}

std::string describe(const Applier& applier, const doc::Tree& live, const doc::Tree& manifest) {
  std::string text = method_text(applier, live);
  if (applier.tool == Tool::ArgoCd && has_argo_instance_label(live) &&
      object_label(manifest, kArgoDefaultLabel).empty())
    text += fmt::format("; Argo CD keeps setting the label {}", kArgoDefaultLabel);
  if (applier.tool == Tool::Flux && is_skipped_by_flux(live, manifest))
    text += "; the setting that makes Flux skip the object is removed first";
  return text + (applier.is_detected ? " (use --applied-by for another tool)" : "");
}

namespace {

enum class Ownership { Own, TakenOver, Foreign };

/// The part of one manager's field set at some path.
struct FieldSet {
  Ownership ownership;
  const doc::Tree* fields;
};
using FieldSets = std::vector<FieldSet>;

class FieldRemover {
 public:
  FieldRemover(const Applier& applier, const doc::Tree& live, const doc::Tree& manifest,
               bool is_dry_run)
      : applier_(applier), live_(live), manifest_(manifest), is_dry_run_(is_dry_run) {}

  ForeignFields remove_from(doc::Tree& object) {
    if (doc::Tree* spec = object.find("spec"))
      visit(*spec, doc::value_at(manifest_, {"spec"}), below(field_sets(true), "spec"), "spec");
    ForeignFields in_spec = foreign_;
    const FieldSets metadata = below(field_sets(false), "metadata");
    for (const char* section : {"labels", "annotations"}) {
      if (doc::Tree* map = doc::map_at(object, "metadata").find(section))
        visit(*map, doc::value_at(manifest_, {"metadata", section}), below(metadata, section),
              section);
    }
    return in_spec;
  }

 private:
  [[nodiscard]] bool is_taken_over(const doc::Tree& entry, bool is_spec) const {
    const std::string manager = text_at(entry, {"manager"});
    // TiDB Operator v1 rewrites configs and quantities, and so becomes the manager of fields that
    // came from the chart. Its other fields in the spec are defaults, which it sets again.
    if (applier_.method == Method::HelmPatch)
      return is_spec && manager == "tidb-controller-manager";
    if (is_helm(applier_.tool)) return manager == applier_.manager;
    if (applier_.tool != Tool::Flux)
      return text_at(entry, {"operation"}) == "Update" && owns_last_applied(entry);
    if (has_flux_setting(live_, "ssa", "merge") || has_flux_setting(manifest_, "ssa", "merge"))
      return false;
    return manager.starts_with("kubectl") || manager == "before-first-apply" ||
           manager == applier_.manager;
  }

  [[nodiscard]] bool is_own(const doc::Tree& entry) const {
    const std::string manager = text_at(entry, {"manager"});
    if (applier_.method == Method::Replace) return true;
    // The name of Helm's manager changes with the program that runs it.
    if (applier_.method == Method::HelmPatch)
      return manager == applier_.manager || manager.find("helm") != std::string::npos;
    return text_at(entry, {"operation"}) == "Apply" &&
           manager == (applier_.manager.empty() ? "kubectl" : applier_.manager);
  }

  [[nodiscard]] FieldSets field_sets(bool is_spec) const {
    FieldSets sets;
    for (const doc::Tree& entry : doc::items_of(live_.at({"metadata", "managedFields"}))) {
      const doc::Tree* fields = entry.find("fieldsV1");
      if (fields == nullptr) continue;
      const Ownership other =
          is_taken_over(entry, is_spec) ? Ownership::TakenOver : Ownership::Foreign;
      sets.push_back({is_own(entry) ? Ownership::Own : other, fields});
    }
    return sets;
  }

  /// The manager of an atomic mapping owns all that is in it.
  static FieldSets below(const FieldSets& sets, const std::string& key) {
    FieldSets listed;
    FieldSets inherited;
    for (const FieldSet& set : sets) {
      if (const doc::Tree* fields = set.fields->find("f:" + key))
        listed.push_back({set.ownership, fields});
      if (set.fields->entries().empty()) inherited.push_back(set);
    }
    return listed.empty() ? inherited : listed;
  }

  [[nodiscard]] bool is_removed(const FieldSets& sets) const {
    const auto has = [&](Ownership ownership) {
      return contains(sets, ownership, &FieldSet::ownership);
    };
    // A merge patch removes a whole mapping, including what others have added to it.
    if (applier_.method != Method::ServerSide)
      return has(Ownership::Own) || !has(Ownership::Foreign);
    // The key "." or an empty set marks the owner of a mapping itself. If the schema does not name
    // the mapping, the server removes it together with the fields that others own in it.
    const auto owns_itself = [&](Ownership ownership) {
      return std::ranges::any_of(sets, [&](const FieldSet& set) {
        return set.ownership == ownership &&
               (set.fields->find(".") != nullptr || set.fields->entries().empty());
      });
    };
    if (!is_dry_run_ && owns_itself(Ownership::Own) && !owns_itself(Ownership::Foreign))
      return true;
    return !has(Ownership::Foreign) &&
           (has(Ownership::TakenOver) || (has(Ownership::Own) && !is_dry_run_));
  }

  void visit(doc::Tree& map, const doc::Tree& written, const FieldSets& sets,
             const std::string& path) {
    if (!map.is_map()) return;
    std::vector<std::string> removed;
    for (auto& [key, value] : map.entries()) {
      const FieldSets owners = below(sets, key);
      const doc::Tree& wanted = doc::value_at(written, {key});
      const bool is_foreign = contains(owners, Ownership::Foreign, &FieldSet::ownership);
      std::string field = path;
      field.append(".").append(key);
      if (wanted.is_null() && is_removed(owners)) {
        removed.push_back(key);
      } else if (value.is_map() && !value.entries().empty() &&
                 (wanted.is_null() || wanted.is_map())) {
        visit(value, wanted, owners, field);
        if (wanted.is_null() && value.entries().empty()) removed.push_back(key);
      } else if (is_foreign && wanted != value) {
        (wanted.is_null() ? foreign_.omitted : foreign_.overwritten).push_back(field);
      }
    }
    for (const std::string& key : removed) map.erase(key);
  }

  const Applier& applier_;
  const doc::Tree& live_;
  const doc::Tree& manifest_;
  bool is_dry_run_;
  ForeignFields foreign_;
};

}  // namespace

ForeignFields remove_omitted_fields(const Applier& applier, const doc::Tree& live,
                                    const doc::Tree& manifest, bool is_dry_run, doc::Tree& object) {
  return FieldRemover(applier, live, manifest, is_dry_run).remove_from(object);
}

}  // namespace ballast::kubectl
