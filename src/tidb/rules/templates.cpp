// SPDX-License-Identifier: BSD-2-Clause
// Edits of a pod template that the operator rolls out, but after which a pod may not come back.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "../backend/fields/fields.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/kube/quantity.hpp"
#include "ballast/tidb/search/basis/versions.hpp"
#include "ballast/tidb/search/placement/capacity.hpp"
#include "rules.hpp"

namespace ballast::tidb {
namespace {

bool changes_placement(const plan::Change& change) {
  return std::ranges::any_of(
      std::array{".nodeSelector", ".affinity", ".tolerations", ".topology"},
      [&](const char* key) { return change.path.find(key) != std::string::npos; });
}

void check_limits(const SetSpec& spec, const LiveSet* live, plan::Plan& plan) {
  for (const std::string_view resource : {"cpu", "memory"}) {
    const auto limit = resource_amount(spec, "limits", resource);
    if (!limit) continue;
    const auto request = resource_amount(spec, "requests", resource);
    // Without a limit, a pod could count only on its request.
    auto before = live == nullptr ? limit : resource_amount(live->spec, "limits", resource);
    if (!before) before = resource_amount(live->spec, "requests", resource);
    if (request && *limit < *request) {
      add_plan_warning(
          plan,
          {"W-LIMIT-BELOW-REQUEST", "",
           fmt::format("the {} limit of {} is below its request, so Kubernetes rejects the pods",
                       resource, spec.statefulset)});
    } else if (resource == "memory" && (!before || *limit < *before)) {
      append_once(plan.assumptions,
                  {"A-LESS-MEMORY", fmt::format("the processes of {} fit in the new memory limit",
                                                spec.statefulset)});
    }
  }
}

bool is_valid_label_value(std::string_view text) {
  constexpr std::size_t kLongest = 63;
  const auto is_alphanumeric = [](unsigned char c) { return std::isalnum(c) != 0; };
  const auto is_allowed = [&](char c) {
    return is_alphanumeric(static_cast<unsigned char>(c)) || c == '-' || c == '.' || c == '_';
  };
  return text.empty() ||
         (text.size() <= kLongest && std::ranges::all_of(text, is_allowed) &&
          std::ranges::all_of(std::array{text.front(), text.back()}, is_alphanumeric));
}

/// Covers the fields that the rules for pods claim.
bool is_valid_in_pod(const plan::Change& change) {
  const auto* text = change.to.get<std::string>();
  const auto keys = split(change.path, '.');
  if (change.to.is_null() || keys.size() < 2 || contains(keys, "config")) return true;
  if (is_listed("limits requests", keys[keys.size() - 2]))
    return is_listed("cpu ephemeral-storage memory storage", keys.back()) ||
           keys.back().starts_with("hugepages-") || keys.back().find('/') != std::string_view::npos;
  if (text == nullptr || text->empty()) return true;
  if (keys.back() == "imagePullPolicy") return is_listed("Always IfNotPresent Never", *text);
  if (contains(keys, "labels") || contains(keys, "nodeSelector"))
    return is_valid_label_value(*text);
  if (!changes_placement(change) || contains(keys, "matchLabels")) return true;
  if (keys.back() == "effect") return is_listed("NoExecute NoSchedule PreferNoSchedule", *text);
  return keys.back() != "operator" ||
         is_listed(
             contains(keys, "affinity") ? "DoesNotExist Exists Gt In Lt NotIn" : "Equal Exists",
             *text);
}

/// The ends of the paths that name an object without which a pod does not start.
constexpr auto kReferences = std::to_array<std::pair<std::string_view, std::string_view>>({
    {".priorityClassName", "PriorityClass"},
    {".serviceAccount", "ServiceAccount"},
    {".schedulerName", "scheduler"},
    {".claimName", "PVC"},
    {"ecretName", "Secret"},
    {".secretKeyRef.name", "Secret"},
    {".secretRef.name", "Secret"},
    {"ConfigMapName", "ConfigMap"},
    {".configMap.name", "ConfigMap"},
    {".configMapKeyRef.name", "ConfigMap"},
    {".configMapRef.name", "ConfigMap"},
});

void check_references(const plan::Change& change, plan::Plan& plan) {
  const auto* name = change.to.get<std::string>();
  for (const auto& [end, kind] : kReferences) {
    if (name == nullptr || *name == "default-scheduler" || !change.path.ends_with(end)) continue;
    append_once(plan.assumptions,
                {"A-REFERENCE",
                 fmt::format("the {} {} exists; otherwise the first restarted pod does not start",
                             kind, *name)});
  }
}

void check_new_set(const Input& input, const SetSpec& spec, plan::Plan& plan) {
  check_limits(spec, nullptr, plan);
  if (input.desired.tls && !input.live.suspended_of(spec.component))
    append_once(plan.assumptions, {"A-TLS-SECRETS",
                                   "you have created the cluster Secret of each new component; "
                                   "otherwise its pods do not start"});
  const auto runs_with = [&](const LiveSet& live) { return live.spec.image == spec.image; };
  const std::string version = version_in(spec);
  // TiProxy has its own version numbers, which the table of release series lacks.
  const bool is_release = spec.component == Component::Tiproxy
                              ? parse_version(version).has_value()
                              : upgrade_path(operators::Server::Tidb, version, version).path ==
                                    operators::UpgradePath::Documented;
  if (input.live.exists && !input.live.suspended_of(spec.component) &&
      !(is_release && has_official_image(spec)) &&
      std::ranges::none_of(input.live.of(spec.component), runs_with)) {
    append_once(plan.assumptions,
                {"A-NEW-SETTINGS", fmt::format("the pods of {} start with the image {}",
                                               spec.statefulset, spec.image)});
  }
}

void check_values(const Line& step, plan::Plan& plan) {
  for (const plan::Change& change : step.changes) {
    check_references(change, plan);
    const bool is_capacity = change.path.ends_with(".limits.storage") && !change.to.is_null();
    if (is_capacity && row_of(*step.component).is_store())
      append_once(plan.assumptions,
                  {"A-STORE-CAPACITY",
                   "the data of each store fits in limits.storage, which becomes its capacity"});
    if (change.path.ends_with("tidb.tlsClient.enabled") && !change.to.is_null())
      append_once(plan.assumptions, {"A-TLS-SECRETS",
                                     "you have created the server and client Secrets of TiDB; "
                                     "otherwise the first restarted pod does not start"});
    if (step.component == Component::Tidb && change.path.ends_with(".timezone"))
      append_once(plan.notes, {"N-TIME-ZONE",
                               "TiDB keeps the system time zone of its first start. To change the "
                               "time zone of SQL, also run SET GLOBAL time_zone"});
    if (is_valid_in_pod(change)) continue;
    add_plan_warning(
        plan, {"W-INVALID-TEMPLATE", "",
               fmt::format("{} is not valid in a pod, so Kubernetes rejects the new template",
                           change.path)});
  }
}

/// The simulation skips the pods whose node is not known. Yet they cannot fit if the set is too
/// large for the nodes.
void check_unplaced_set(const Input& input, const Outcome& outcome, const LiveSet& live,
                        std::optional<Capacity>& at_start, plan::Plan& plan) {
  const auto has_step = [&](Action action) {
    return std::ranges::any_of(outcome.steps, [&](const Line& step) {
      return step.action == action && step.component == live.component && step.set == live.name;
    });
  };
  const SetSpec* desired = input.desired.find(live.component, live.name);
  if (desired == nullptr || !std::ranges::all_of(live.pods, &std::string::empty, &LivePod::node))
    return;
  // A pod that does not restart can stay on a cordoned node.
  if (!has_step(Action::RestartPod) &&
      (!has_step(Action::ScaleOut) || contains(input.live.nodes, true, &Machine::unschedulable)))
    return;
  SetSpec spec = *desired;
  spec.claim_templates.clear();
  Capacity capacity = at_start ? *at_start : at_start.emplace(input);
  for (const LivePod& pod : live.pods) capacity.remove(pod.name);
  const auto pods = mapped(ordinals(spec.replicas, spec.slots), [&](std::int64_t ordinal) {
    return pod_name(spec.statefulset, ordinal);
  });
  std::vector<Capacity::Placed> placed;
  if (const auto refusal =
          capacity.add(spec, pods, total_replicas(input.desired.of(spec.component)), placed)) {
    add_plan_warning(plan, {"W-TOO-FEW-NODES", "",
                            fmt::format("the {} pods of {} do not all fit on the given nodes: {}",
                                        spec.replicas, spec.statefulset, refusal->text)});
  }
}

}  // namespace

std::optional<kube::Quantity> resource_amount(const SetSpec& spec, std::string_view kind,
                                              std::string_view resource) {
  // Operator v2 sets the limits to the requests.
  if (spec.group) kind = "requests";
  for (const char* path : {"{0}.{1}", "resources.{0}.{1}", "resources.{1}"}) {
    const auto quantity =
        kube::parse_quantity(lookup(spec.shown, fmt::format(fmt::runtime(path), kind, resource)));
    if (quantity) return *quantity;
  }
  return std::nullopt;
}

void add_plan_warning(plan::Plan& plan, const Remark& warning) {
  append_once(
      plan.warnings,
      {warning.code, severity_of(warning.code), warning.text, {}, {"", warning.subject, ""}});
}

void check_template_edits(const Input& input, const Outcome& outcome, plan::Plan& plan) {
  if (input.live.nodes_known && !contains(outcome.warnings, "U-CAPACITY", &plan::Warning::code)) {
    std::optional<Capacity> at_start;
    for (const LiveSet& live : all_sets(input.live))
      check_unplaced_set(input, outcome, live, at_start, plan);
  }
  for (const Line& step : outcome.steps) {
    if (!step.component) continue;
    const SetSpec* spec = input.desired.find(*step.component, step.set);
    if (spec != nullptr && step.action == Action::CreateStatefulSet)
      check_new_set(input, *spec, plan);
    if (step.changes.empty()) continue;
    check_values(step, plan);
    if (spec != nullptr) check_limits(*spec, input.live.find(*step.component, step.set), plan);
    // A local or zonal volume cannot follow its pod to the nodes that new rules select.
    if (!input.live.volumes_known && !row_of(*step.component).data_volume.empty() &&
        std::ranges::any_of(step.changes, changes_placement)) {
      append_once(plan.assumptions,
                  {"A-REPINNED",
                   "the nodes that the new placement rules select can mount the existing volumes; "
                   "otherwise a restarted pod stays Pending"});
    }
  }
}

}  // namespace ballast::tidb
