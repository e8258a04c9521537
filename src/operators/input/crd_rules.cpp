// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/crd_rules.hpp"

#include <fmt/format.h>

#include <array>
#include <string_view>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"

namespace ballast::operators {
namespace {

using doc::Tree;
using Violations = std::vector<Violation>;

Violation breach(const RuleScope& scope, std::string_view below, const Tree& value,
                 const char* message) {
  return {Violation::Kind::Value, fmt::format("{}.{}", scope.path, below), message,
          value.key_place(), FreeText(value.text())};
}

bool has_volume(const Tree& spec, const std::string& name) {
  return contains(items_of(spec.find("volumes")), name,
                  [](const Tree& volume) { return text_at(volume, {"name"}); });
}

void check_server_labels(const RuleScope& scope, Violations& found) {
  for (const char* key : {"host", "region", "zone"}) {
    if (const Tree& value = value_at(scope.self, {key}); !value.is_null())
      found.push_back(breach(scope, key, value, "the operator sets this label itself"));
  }
}

void check_pod_labels(const RuleScope& scope, Violations& found) {
  for (const auto& [key, value] : entries_of(scope.self.find("labels"))) {
    if (!key.starts_with("pingcap.com/") || value.is_null()) continue;
    found.push_back(
        breach(scope, "labels." + name_in_path(key), value, "the prefix pingcap.com/ is reserved"));
  }
}

void check_claims(const RuleScope& scope, Violations& found) {
  for (const Tree& claim : items_of(scope.self.at({"overlay", "volumeClaims"}))) {
    if (has_volume(scope.self, text_at(claim, {"name"}))) continue;
    found.push_back(breach(scope, "overlay.volumeClaims", value_at(claim, {"name"}),
                           "each name must be the name of a volume"));
  }
}

void check_data_volume(const RuleScope& scope, Violations& found) {
  const bool is_excerpt = !scope.old_self.is_null() && scope.old_self.find("volumes") == nullptr;
  if (has_volume(scope.self, "data") || is_excerpt) return;
  found.push_back({Violation::Kind::Missing, scope.path + ".volumes",
                   R"(the CRD requires a volume with the name "data")", scope.self.place()});
}

/// The operator sets `bootstrapped`, so only a stored object shows that it is not set yet.
void check_bootstrap(const RuleScope& scope, Violations& found) {
  const Tree& replicas = value_at(scope.self, {"replicas"});
  if (scope.old_self.is_null() || replicas == value_at(scope.old_self, {"replicas"})) return;
  const bool was_bootstrapped = !scope.is_stored || is_true(scope.old_self.find("bootstrapped"));
  if (value_at(scope.self, {"bootstrapped"}).as_bool().value_or(was_bootstrapped)) return;
  found.push_back(breach(scope, "replicas", replicas,
                         "this field cannot change until the operator has set spec.bootstrapped"));
}

struct CelRule {
  std::string_view text;
  void (*check)(const RuleScope&, Violations&);
};

constexpr auto kCelRules = std::to_array<CelRule>({
    {"!('host' in self) && !('region' in self) && !('zone' in self)", check_server_labels},
    {"!has(self.labels) || self.labels.all(key, !key.startsWith('pingcap.com/'))",
     check_pod_labels},
    {"!has(self.overlay) || !has(self.overlay.volumeClaims) || (has(self.volumes) && "
     "self.overlay.volumeClaims.all(vc, vc.name in self.volumes.map(v, v.name)))",
     check_claims},
    {"has(self.volumes) && ('data' in self.volumes.map(v, v.name))", check_data_volume},
    {"self.bootstrapped || (self.replicas == oldSelf.replicas)", check_bootstrap},
});

}  // namespace

std::vector<Violation> broken_rules(const Schema& schema, const RuleScope& scope) {
  Violations found;
  for (const std::string& text : schema.constraints.rules) {
    if (const CelRule* rule = find_by(kCelRules, text, &CelRule::text)) rule->check(scope, found);
  }
  return found;
}

}  // namespace ballast::operators
