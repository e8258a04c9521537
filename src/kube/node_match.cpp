// SPDX-License-Identifier: BSD-2-Clause
// The rules that depend only on the pod and the node: selectors, node affinity and taints.
#include <algorithm>

#include "ballast/core/contains.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/kube/pod_rules.hpp"

namespace ballast::kube {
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

bool tolerates(const std::vector<Toleration>& tolerations, const Taint& taint) {
  return std::ranges::any_of(tolerations, [&](const Toleration& t) {
    if (!t.effect.empty() && t.effect != taint.effect) return false;
    if (t.key.empty()) return t.exists;
    return t.key == taint.key && (t.exists || t.value == taint.value);
  });
}

bool has_labels(const Machine& node, const Labels& wanted) {
  return std::ranges::includes(node.labels, wanted);
}

}  // namespace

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
