// SPDX-License-Identifier: BSD-2-Clause
// The fixes for a scale-in that leaves fewer TiFlash stores than a table has replicas.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/pd/tiflash_replicas.hpp"

namespace ballast::tidb {
namespace {

/// PD's rules have only the IDs of the tables, so the database itself must write the statements.
std::string statements_command(const Input& input, std::int64_t replicas, bool has_labels) {
  // A statement without the labels of its table would remove them.
  constexpr std::string_view kLabels =
      R"sql(IF(LOCATION_LABELS = "", "", CONCAT(" LOCATION LABELS ", )sql"
      R"sql(REPLACE(JSON_QUOTE(LOCATION_LABELS), ",", ""","""))), )sql";
  const std::string query =
      fmt::format(R"sql(SELECT CONCAT("ALTER TABLE `", TABLE_SCHEMA, "`.`", TABLE_NAME, )sql"
                  R"sql("` SET TIFLASH REPLICA {0}", {1}";") )sql"
                  "FROM information_schema.tiflash_replica WHERE REPLICA_COUNT > {0}",
                  replicas, has_labels && replicas > 0 ? kLabels : "");

  const std::vector<SetSpec>& servers = input.desired.of(Component::Tidb);
  const std::string service =
      servers.empty() ? input.desired.name + "-tidb" : servers.front().statefulset;
  return fmt::format("mysql -h {} -P 4000 -u root -p -N -e {}",
                     shell_word(service + "." + namespace_of(input)), shell_word(query));
}

/// TiDB deletes the rule of a table that has no replicas.
void limit_table_replicas(std::int64_t replicas, Input& input) {
  auto scheduling = std::make_shared<PdScheduling>(pd_scheduling_of(input.live));
  for (PlacementRule& rule : scheduling->rules) {
    if (rule.group == kTiflashRuleGroup) rule.count = std::min(rule.count, replicas);
  }
  std::erase_if(scheduling->rules, [](const PlacementRule& rule) { return rule.count == 0; });
  input.live.pd_scheduling = std::move(scheduling);
}

}  // namespace

void tiflash_remedies(Candidates& into, const Input& input, const Line& block) {
  const BlockedSet at{input, block};
  if (block.code != "U-PLACEMENT-RULE" || at.component != Component::Tiflash) return;
  const std::int64_t left = total_replicas(input.desired.of(Component::Tiflash));
  const auto rules = filtered(pd_scheduling_of(input.live).rules, [&](const PlacementRule& rule) {
    return rule.group == kTiflashRuleGroup && rule.count > left;
  });
  if (rules.empty()) return add_old_replicas(into, input, block);

  const bool has_labels = std::ranges::any_of(
      rules, [](const PlacementRule& rule) { return !rule.location_labels.empty(); });
  into.add_action(
      fmt::format("first run ALTER TABLE ... SET TIFLASH REPLICA {} for each table that has more "
                  "replicas. This command prints the statements",
                  left),
      {Loss::Effort, left == 0 ? "their queries read from TiKV"
                               : "those tables keep " + counted(left, "replica")},
      {statements_command(input, left, has_labels)},
      [left](Input& changed) { limit_table_replicas(left, changed); });

  if (at.spec == nullptr) return;
  const std::int64_t needed =
      std::ranges::max(rules, {}, &PlacementRule::count).count - left + at.spec->replicas;
  at.stay_at(needed, into);
}

}  // namespace ballast::tidb
