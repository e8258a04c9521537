// SPDX-License-Identifier: BSD-2-Clause
// Which clusters an operator reconciles.
#include "operators/input/operator_scope.hpp"

#include <optional>

#include "ballast/core/collect.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/kube/objects.hpp"
#include "core/strings.hpp"
#include "kube/evictions.hpp"

namespace ballast::operators {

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
  const auto variable = [&](std::string_view name) {
    std::string value;
    for (const doc::Tree& entry : doc::items_of(container.find("env"))) {
      if (doc::text_at(entry, {"name"}) != name) continue;
      value = doc::text_at(entry, {"valueFrom", "fieldRef", "fieldPath"}) == "metadata.namespace"
                  ? own_namespace
                  : doc::text_at(entry, {"value"});
    }
    return value;
  };
  const std::vector<std::string> words = command_line(container);
  const auto flag = [&](const std::string& name) {
    std::optional<std::string> value;
    for (std::size_t i = 0; i < words.size(); ++i) {
      const std::string_view word = trimmed(words[i], "-");
      if (word.starts_with(name + "=")) value = word.substr(name.size() + 1);
      if (word == name && i + 1 < words.size()) value = words[i + 1];
    }
    // Kubernetes replaces $(NAME) with a variable of the container.
    if (value && value->find("$(") != std::string::npos) value = variable(trimmed(*value, "$()"));
    return value;
  };
  return {flag("cluster-scoped") == "false"
              ? own_namespace
              : flag("watch-namespace").value_or(variable("WATCH_NAMESPACE")),
          flag("label-selector").value_or(flag("selector").value_or(""))};
}

}  // namespace ballast::operators
