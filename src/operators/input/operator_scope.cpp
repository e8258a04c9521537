// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/operator_scope.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/evictions.hpp"
#include "kube/objects.hpp"

namespace ballast::operators {
namespace {

bool runs_operator(const doc::Tree& container, OperatorProduct product) {
  const std::string image = text_at(container, {"image"});
  const auto has = [&](std::string_view part) { return image.contains(part); };
  if (product == OperatorProduct::Fdb) return has("fdb-kubernetes-operator");
  // The image of v1 also runs the discovery service, the scheduler and the webhook.
  const bool is_v1 = std::ranges::any_of(command_line(container), [](const std::string& word) {
    return word.ends_with("tidb-controller-manager");
  });
  if (is_v1 || has("tidb-operator:v2.")) return is_v1 == (product == OperatorProduct::TidbV1);
  return text_at(container, {"name"}) == "tidb-operator";
}

using Variables = std::map<std::string, std::string>;

/// A reference to an unknown variable stays as it is. So does one that would make the text huge.
std::string expanded(std::string_view text, const Variables& variables) {
  constexpr std::size_t kLongest = 4096;
  std::string result;
  while (!text.empty() && result.size() < kLongest) {
    const std::size_t end =
        text.starts_with("$(") ? text.substr(0, kLongest).find(')') : std::string_view::npos;
    if (end == std::string_view::npos) {
      result += text.front();
      text.remove_prefix(text.starts_with("$$") ? 2 : 1);
      continue;
    }
    result += lookup(variables, std::string(text.substr(2, end - 2)),
                     std::string(text.substr(0, end + 1)));
    text.remove_prefix(end + 1);
  }
  return result.append(text);
}

/// Those whose values the manifest shows. A variable can refer to earlier ones.
Variables variables_of(const doc::Tree& container, const std::string& own_namespace) {
  Variables variables;
  for (const doc::Tree& entry : items_of(container.find("env"))) {
    const std::string name = text_at(entry, {"name"});
    const bool is_namespace =
        text_at(entry, {"valueFrom", "fieldRef", "fieldPath"}) == "metadata.namespace";
    if (const doc::Tree* value = entry.find("value")) {
      variables.insert_or_assign(name, expanded(value->text(), variables));
    } else if (is_namespace && !own_namespace.empty()) {
      variables.insert_or_assign(name, own_namespace);
    } else {
      variables.erase(name);
    }
  }
  return variables;
}

std::vector<std::string> expanded_command(const doc::Tree& container, const Variables& variables) {
  return mapped(command_line(container),
                [&](const std::string& word) { return expanded(word, variables); });
}

/// Empty if only the running pod knows a part of the value.
std::string known_value(const std::string& value) { return !value.contains("$(") ? value : ""; }

}  // namespace

bool runs_any_operator(const doc::Tree& container) {
  using enum OperatorProduct;
  return std::ranges::any_of(std::array{Fdb, TidbV1, TidbV2},
                             [&](auto product) { return runs_operator(container, product); });
}

bool OperatorScope::selects(const doc::Tree& cluster) const {
  const auto parsed = kube::parse_selector(selector);
  return !parsed || kube::selects(*parsed, kube::read_texts(cluster.at({"metadata", "labels"})));
}

std::vector<std::string> command_line(const doc::Tree& container) {
  auto words = mapped(doc::items_of(container.find("command")), &doc::Tree::text);
  append_all(words, mapped(doc::items_of(container.find("args")), &doc::Tree::text));
  return words;
}

OperatorScope read_operator_scope(const doc::Tree& container, const std::string& own_namespace) {
  const Variables variables = variables_of(container, own_namespace);
  const std::vector<std::string> words = expanded_command(container, variables);
  const auto flag = [&](const std::string& name) {
    std::optional<std::string> value;
    for (std::size_t i = 0; i < words.size(); ++i) {
      const std::string_view word = trimmed(words[i], "-");
      if (word.starts_with(name + "=")) value = word.substr(name.size() + 1);
      if (word == name && i + 1 < words.size()) value = words[i + 1];
    }
    return value;
  };

  const bool is_namespaced = go_bool(flag("cluster-scoped").value_or("")) == false;
  const std::string watched =
      flag("watch-namespace").value_or(lookup(variables, "WATCH_NAMESPACE"));
  return {is_namespaced ? own_namespace : known_value(watched),
          known_value(flag("label-selector").value_or(flag("selector").value_or("")))};
}

std::vector<std::string> OperatorPod::arguments() const {
  return expanded_command(*container,
                          variables_of(*container, text_at(*object, {"metadata", "namespace"})));
}

bool OperatorPod::is_deployment() const { return text_at(*object, {"kind"}) == "Deployment"; }

bool OperatorPod::is_stopped() const {
  return value_at(*object, {"spec", "replicas"}).as_int() == 0;
}

std::string OperatorPod::exclusion_of(const WatchedCluster& cluster) const {
  const auto scope = read_operator_scope(*container, text_at(*object, {"metadata", "namespace"}));
  if (!scope.name_space.empty() && !cluster.name_space.empty() &&
      scope.name_space != cluster.name_space)
    return "watches only the namespace " + scope.name_space;
  if (scope.selects(cluster.resource)) return "";
  return "watches only clusters with the labels " + scope.selector;
}

void prefer_pods(std::vector<OperatorPod>& pods,
                 const std::function<bool(const OperatorPod&)>& is_better) {
  if (std::ranges::any_of(pods, is_better)) std::erase_if(pods, std::not_fn(is_better));
}

std::vector<OperatorPod> operator_pods(const std::vector<doc::Tree>& objects,
                                       const WatchedCluster& cluster) {
  std::vector<OperatorPod> pods;
  for (const doc::Tree& object : objects) {
    const std::string kind = text_at(object, {"kind"});
    if (kind != "Pod" && kind != "Deployment") continue;
    const doc::Tree& spec =
        kind == "Pod" ? value_at(object, {"spec"}) : value_at(object, {"spec", "template", "spec"});
    for (const doc::Tree& container : items_of(spec.find("containers"))) {
      if (runs_operator(container, cluster.product)) pods.push_back({&object, &spec, &container});
    }
  }
  prefer_pods(pods, [&](const OperatorPod& pod) { return pod.exclusion_of(cluster).empty(); });
  const std::string home = cluster.name_space.empty() ? "default" : cluster.name_space;
  prefer_pods(pods, [&](const OperatorPod& pod) {
    return text_at(*pod.object, {"metadata", "namespace"}) == home;
  });
  return pods;
}

}  // namespace ballast::operators
