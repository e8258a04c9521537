// SPDX-License-Identifier: BSD-2-Clause
// The parts of a pod that decide where it may run.
#include "kube/pod_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/value_types.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"

namespace ballast::kube {
namespace {

using doc::Tree;

constexpr std::string_view kRequiredRule = "requiredDuringSchedulingIgnoredDuringExecution";

Selector read_requirements(const Tree* list) {
  using Op = Requirement::Op;
  static constexpr std::array<std::pair<std::string_view, Op>, 5> kOperators{
      {{"NotIn", Op::NotIn},
       {"Exists", Op::Exists},
       {"DoesNotExist", Op::DoesNotExist},
       {"Gt", Op::Gt},
       {"Lt", Op::Lt}}};
  Selector selector;
  for (const Tree& item : items_of(list)) {
    Requirement requirement{text_at(item, {"key"}), Op::In, strings_of(item.find("values"))};
    for (const auto& [name, op] : kOperators) {
      if (name == text_at(item, {"operator"})) requirement.op = op;
    }
    selector.push_back(std::move(requirement));
  }
  return selector;
}

std::int64_t integer_at(const Tree& map, std::string_view key, std::int64_t otherwise) {
  const Tree* value = map.find(key);
  return value == nullptr ? otherwise : value->as_int().value_or(otherwise);
}

NodeTerm read_node_term(const Tree& term) {
  return {read_requirements(term.find("matchExpressions")),
          read_requirements(term.find("matchFields"))};
}

PodTerm read_pod_term(const Tree& term) {
  return {text_at(term, {"topologyKey"}),          read_selector(term.find("labelSelector")),
          strings_of(term.find("namespaces")),     read_selector(term.find("namespaceSelector")),
          strings_of(term.find("matchLabelKeys")), strings_of(term.find("mismatchLabelKeys"))};
}

/// Sets the listed amounts and keeps the others.
void read_amounts(const Tree* list, Resources& amounts, PodRules& pod) {
  if (list == nullptr) return;
  for (const auto& [name, value] : list->entries()) {
    if (value.is_null()) continue;
    if (const auto quantity = parse_quantity(value.text())) {
      amounts[name] = name == "cpu" ? quantity->milli : quantity->value();
    } else {
      pod.unchecked.push_back(
          fmt::format("the invalid {} quantity {}", name, quoted_value(value.text(), kNotShown)));
    }
  }
}

Resources container_requests(const Tree& container, PodRules& pod) {
  Resources amounts;
  read_amounts(container.at({"resources", "limits"}), amounts, pod);
  read_amounts(container.at({"resources", "requests"}), amounts, pod);
  return amounts;
}

void add_amounts(Resources& sum, const Resources& amounts) {
  // No node is this large, and the cap keeps sums over many pods from overflowing.
  constexpr std::int64_t kLargestRequest = std::int64_t{1} << 48;
  for (const auto& [name, amount] : amounts) {
    sum[name] =
        std::min(sum[name] + std::clamp<std::int64_t>(amount, 0, kLargestRequest), kLargestRequest);
  }
}

bool is_sidecar(const Tree& init_container) {
  return text_at(init_container, {"restartPolicy"}) == "Always";
}

/// Init containers run one at a time, next to the sidecars that started before them.
void read_requests(const Tree& spec, PodRules& pod) {
  Resources init_peak;
  for (const Tree& container : items_of(spec.find("initContainers"))) {
    Resources running = pod.requests;
    add_amounts(running, container_requests(container, pod));
    for (const auto& [name, amount] : running) init_peak[name] = std::max(init_peak[name], amount);
    if (is_sidecar(container)) pod.requests = std::move(running);
  }
  for (const Tree& container : items_of(spec.find("containers")))
    add_amounts(pod.requests, container_requests(container, pod));
  for (const auto& [name, amount] : init_peak)
    pod.requests[name] = std::max(pod.requests[name], amount);
  // A pod-level limit stands in for a request only if no container has one.
  Resources pod_limits;
  read_amounts(spec.at({"resources", "limits"}), pod_limits, pod);
  pod.requests.merge(pod_limits);
  read_amounts(spec.at({"resources", "requests"}), pod.requests, pod);
  Resources overhead;
  read_amounts(spec.find("overhead"), overhead, pod);
  add_amounts(pod.requests, overhead);
}

void read_host_ports(const Tree& container, bool uses_host_network, PodRules& pod) {
  for (const Tree& port : items_of(container.find("ports"))) {
    HostPort host{integer_at(port, "hostPort", 0), text_at(port, {"protocol"}),
                  text_at(port, {"hostIP"})};
    if (host.port == 0 && uses_host_network) host.port = integer_at(port, "containerPort", 0);
    if (host.protocol.empty()) host.protocol = "TCP";
    if (host.address == "0.0.0.0") host.address.clear();
    if (host.port > 0) pod.ports.push_back(std::move(host));
  }
}

void read_topology_rules(const Tree& spec, PodRules& pod) {
  pod.node_terms =
      read_node_terms(spec.at({"affinity", "nodeAffinity", kRequiredRule, "nodeSelectorTerms"}));
  for (const Tree& term : items_of(spec.at({"affinity", "podAffinity", kRequiredRule})))
    pod.affinity.push_back(read_pod_term(term));
  for (const Tree& term : items_of(spec.at({"affinity", "podAntiAffinity", kRequiredRule})))
    pod.anti_affinity.push_back(read_pod_term(term));
  for (const Tree& rule : items_of(spec.find("topologySpreadConstraints"))) {
    const bool is_preference = text_at(rule, {"whenUnsatisfiable"}) == "ScheduleAnyway";
    auto& constraints = is_preference ? pod.preferences.spread : pod.spread;
    constraints.push_back({read_pod_term(rule), integer_at(rule, "maxSkew", 1),
                           integer_at(rule, "minDomains", 1),
                           text_at(rule, {"nodeAffinityPolicy"}) != "Ignore",
                           text_at(rule, {"nodeTaintsPolicy"}) == "Honor"});
  }
}

void read_preferred_affinity(const Tree& spec, Preferences& preferences) {
  const auto rules_of = [&](std::string_view kind) -> const std::vector<Tree>& {
    return items_of(spec.at({"affinity", kind, "preferredDuringSchedulingIgnoredDuringExecution"}));
  };
  const auto weight_of = [](const Tree& rule) {
    return std::clamp<std::int64_t>(integer_at(rule, "weight", 1), 1, 100);
  };

  for (const Tree& rule : rules_of("nodeAffinity"))
    preferences.nodes.push_back({read_node_term(value_at(rule, {"preference"})), weight_of(rule)});
  for (const auto& [kind, sign] : {std::pair("podAffinity", 1), std::pair("podAntiAffinity", -1)}) {
    for (const Tree& rule : rules_of(kind))
      preferences.pods.push_back(
          {read_pod_term(value_at(rule, {"podAffinityTerm"})), sign * weight_of(rule)});
  }
}

void read_pod_volumes(const Tree& spec, PodRules& pod) {
  for (const Tree& volume : items_of(spec.find("volumes"))) {
    const std::string claim = text_at(volume, {"persistentVolumeClaim", "claimName"});
    if (!claim.empty()) pod.claims.push_back({claim});
    if (doc::value_at(volume, {"emptyDir"}).is_map()) pod.has_empty_dir = true;
    for (const char* type :
         {"ephemeral", "awsElasticBlockStore", "gcePersistentDisk", "iscsi", "rbd"}) {
      if (volume.find(type) != nullptr) pod.unchecked.push_back(fmt::format("{} volumes", type));
    }
  }
}

}  // namespace

std::optional<Selector> read_selector(const Tree* selector) {
  if (selector == nullptr || !selector->is_map()) return std::nullopt;
  Selector result = read_requirements(selector->find("matchExpressions"));
  for (const auto& [key, value] : read_texts(selector->find("matchLabels")))
    result.push_back({key, Requirement::Op::In, {value}});
  return result;
}

std::vector<NodeTerm> read_node_terms(const Tree* terms) {
  return mapped(items_of(terms), read_node_term);
}

ClaimRequest read_claim_request(std::string name, const Tree& spec) {
  ClaimRequest claim{std::move(name)};
  if (const Tree* named = spec.find("storageClassName"); named != nullptr && !named->is_null())
    claim.storage_class = named->text();
  claim.bytes = parse_quantity(text_at(spec, {"resources", "requests", "storage"}))
                    .value_or(Quantity{})
                    .value();
  claim.selector = read_selector(spec.find("selector")).value_or(Selector{});
  claim.access_modes = strings_of(spec.find("accessModes"));
  claim.is_block = text_at(spec, {"volumeMode"}) == "Block";
  return claim;
}

PodRules read_pod_rules(const Tree& pod_spec) {
  PodRules pod;
  pod.node = text_at(pod_spec, {"nodeName"});
  pod.node_selector = read_texts(pod_spec.find("nodeSelector"));
  pod.scheduler = text_at(pod_spec, {"schedulerName"});
  pod.priority_class = text_at(pod_spec, {"priorityClassName"});
  read_requests(pod_spec, pod);
  read_topology_rules(pod_spec, pod);
  read_preferred_affinity(pod_spec, pod.preferences);
  read_pod_volumes(pod_spec, pod);
  for (const Tree& item : items_of(pod_spec.find("tolerations"))) {
    pod.tolerations.push_back({text_at(item, {"key"}), text_at(item, {"operator"}) == "Exists",
                               text_at(item, {"value"}), text_at(item, {"effect"})});
  }
  const bool uses_host_network = doc::is_true(pod_spec.find("hostNetwork"));
  for (const Tree& container : items_of(pod_spec.find("containers")))
    read_host_ports(container, uses_host_network, pod);
  for (const Tree& container : items_of(pod_spec.find("initContainers"))) {
    if (is_sidecar(container)) read_host_ports(container, uses_host_network, pod);
  }
  for (const char* key : {"resourceClaims", "schedulingGates", "runtimeClassName", "nodeName"}) {
    const Tree* value = pod_spec.find(key);
    if (value != nullptr && (!value->items().empty() || !value->text().empty()))
      pod.unchecked.emplace_back(key);
  }
  return pod;
}

// The rules that depend only on the pod and the node: selectors, node affinity and taints.

namespace {

bool compares(const Requirement& requirement, const std::string& label) {
  if (requirement.values.size() != 1) return false;
  const auto left = parse_number<std::int64_t>(label);
  const auto right = parse_number<std::int64_t>(requirement.values.front());
  if (!left || !right) return false;
  return requirement.op == Requirement::Op::Gt ? *left > *right : *left < *right;
}

/// `value` is null if the label is absent.
bool satisfies(const Requirement& requirement, const std::string* value) {
  const bool listed = value != nullptr && contains(requirement.values, *value);
  switch (requirement.op) {
    case Requirement::Op::In:
      return listed;
    case Requirement::Op::NotIn:
      return !listed;
    case Requirement::Op::Exists:
      return value != nullptr;
    case Requirement::Op::DoesNotExist:
      return value == nullptr;
    case Requirement::Op::Gt:
    case Requirement::Op::Lt:
      return value != nullptr && compares(requirement, *value);
  }
  return false;
}

bool has_labels(const Machine& node, const Labels& wanted) {
  return std::ranges::includes(node.labels, wanted);
}

}  // namespace

bool tolerates(const std::vector<Toleration>& tolerations, const Taint& taint) {
  return std::ranges::any_of(tolerations, [&](const Toleration& t) {
    if (!t.effect.empty() && t.effect != taint.effect) return false;
    if (t.key.empty()) return t.exists;
    return t.key == taint.key && (t.exists || t.value == taint.value);
  });
}

std::int64_t amount_of(const Resources& resources, const std::string& name) {
  const auto found = resources.find(name);
  return found == resources.end() ? 0 : found->second;
}

bool selects(const Selector& selector, const Labels& labels) {
  return std::ranges::all_of(selector, [&](const Requirement& requirement) {
    const auto label = labels.find(requirement.key);
    return satisfies(requirement, label == labels.end() ? nullptr : &label->second);
  });
}

bool selects(const std::vector<NodeTerm>& terms, const Machine& node) {
  const auto matches_name = [&](const Requirement& field) { return satisfies(field, &node.name); };
  return terms.empty() || std::ranges::any_of(terms, [&](const NodeTerm& term) {
           // Unlike an empty label selector, an empty term matches no node.
           return !(term.labels.empty() && term.fields.empty()) &&
                  selects(term.labels, node.labels) &&
                  std::ranges::all_of(term.fields, matches_name);
         });
}

const Taint* untolerated_taint(const Machine& node, const std::vector<Toleration>& tolerations) {
  for (const Taint& taint : node.taints) {
    if (taint.effect != "PreferNoSchedule" && !tolerates(tolerations, taint)) return &taint;
  }
  return nullptr;
}

bool matches_node_affinity(const Machine& node, const PodRules& pod) {
  return has_labels(node, pod.node_selector) && selects(pod.node_terms, node);
}

std::string node_mismatch(const Machine& node, const PodRules& pod) {
  if (!node.ready) return "not ready";
  if (node.unschedulable &&
      !tolerates(pod.tolerations, {"node.kubernetes.io/unschedulable", "", "NoSchedule"}))
    return "cordoned";
  if (const Taint* taint = untolerated_taint(node, pod.tolerations))
    return "untolerated taint " + taint->key;
  if (!has_labels(node, pod.node_selector)) return "node selector not matched";
  return selects(pod.node_terms, node) ? "" : "node affinity not matched";
}

}  // namespace ballast::kube
