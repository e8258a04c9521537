// SPDX-License-Identifier: BSD-2-Clause
// `hcheck --what-if`.
#include "ganeti/cli/what_if.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/result.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/messages.hpp"
#include "ganeti/model/snapshot.hpp"

namespace ballast::ganeti::cli {
namespace {

report::Finding finding_of(const Cluster& cluster, const State& state, const Affected& affected) {
  const std::string& name = cluster[affected.instance].name;
  const std::string reason = reason_text(cluster, state, affected);
  report::Finding finding;
  finding.severity = report::Severity::Error;
  finding.code = affected.fate == Fate::Stuck ? "instance-cannot-run" : "instance-loses-disks";
  finding.text = fmt::format("{}: {}{}{}", name, words_of(affected.fate).verdict,
                             reason.empty() ? "" : ": ", reason);
  finding.subject.set("instance", name).set("node", name_of(cluster, affected.before.primary));
  finding.figures.set("memory_bytes", bytes_of(cluster[affected.instance].memory_mib));
  finding.action =
      affected.fate == Fate::Stuck
          ? "free capacity on its other node, or move its secondary to a node with enough capacity"
          : "keep a backup elsewhere, or convert it to a mirrored or shared disk template";
  return finding;
}

report::Finding finding_of(const Cluster& cluster, const Survivor& one) {
  report::Finding finding;
  finding.severity = report::Severity::Warning;
  finding.code = "node-over-committed";
  finding.text =
      fmt::format("{} would be overcommitted: {}", cluster[one.node].name, strain_text(one));
  if (one.lacks_memory())
    finding.text += fmt::format(" ({} MiB short in total)", one.wanted_mib - one.free_mib);
  finding.subject.set("node", cluster[one.node].name);
  finding.figures.set("memory_free_bytes", bytes_of(one.free_mib))
      .set("memory_wanted_bytes", bytes_of(one.wanted_mib))
      .set("vcpu_ratio", one.vcpu_ratio)
      .set("vcpu_limit", one.vcpu_limit);
  finding.action =
      "move instances away from it, or move their secondaries to nodes with more free capacity";
  return finding;
}

report::DataTable affected_rows(const Cluster& cluster, const State& state, const WhatIf& answer) {
  report::DataTable table{
      "affected_instances",
      {"name", "fate", "primary_before", "secondary_before", "runs_on", "room_on", "reason"},
      {}};
  for (const Affected& one : answer.affected) {
    const bool runs = !is_down(one.fate);
    table.rows.push_back(
        {cluster[one.instance].name, words_of(one.fate).key, name_of(cluster, one.before.primary),
         name_of(cluster, one.before.secondary), runs ? name_of(cluster, one.now) : Value(),
         runs ? Value() : name_of(cluster, one.now), reason_text(cluster, state, one)});
  }
  return table;
}

report::DataTable survivor_rows(const Cluster& cluster, const WhatIf& answer) {
  report::DataTable table{
      "surviving_nodes",
      {"name", "arrivals", "memory_free_bytes", "memory_wanted_bytes", "memory_left_bytes",
       "vcpu_ratio", "vcpu_limit", "lacks_memory", "exceeds_cpu", "loses_n1"},
      {}};
  for (const Survivor& one : answer.survivors) {
    table.rows.push_back({cluster[one.node].name, one.arrivals, bytes_of(one.free_mib),
                          bytes_of(one.wanted_mib), bytes_of(one.left_mib), one.vcpu_ratio,
                          one.vcpu_limit, one.lacks_memory(), one.exceeds_cpu(), one.loses_n1});
  }
  return table;
}

Value summary_of(const Cluster& cluster, const Loss& loss, const WhatIf& answer) {
  Value lost_nodes = Value::list();
  for (const NodeId node : loss.nodes) lost_nodes.push(cluster[node].name);
  Value lost_units = Value::list();
  for (const LostUnit& lost : loss.units) {
    Value unit = Value::map();
    unit.set("unit", to_string(cluster[lost.unit])).set("node", name_of(cluster, lost.node));
    lost_units.push(std::move(unit));
  }
  Value summary = Value::map();
  summary.set("lost_nodes", std::move(lost_nodes)).set("lost_units", std::move(lost_units));
  summary.set("affected", answer.affected.size());
  for (const Fate fate : kFates) summary.set(words_of(fate).key, count_of(answer, fate));
  summary.set("without_mirror", count_without_mirror(answer));
  summary.set("over_committed_nodes",
              std::count_if(answer.survivors.begin(), answer.survivors.end(),
                            [](const Survivor& one) { return one.is_over_committed(); }));
  return summary;
}

}  // namespace

void add_what_if(report::Document& document, const Cluster& cluster, const State& state,
                 const Loss& loss, const WhatIf& answer) {
  document.summary.set("what_if", summary_of(cluster, loss, answer));
  for (const Affected& one : answer.affected) {
    if (is_down(one.fate)) document.findings.push_back(finding_of(cluster, state, one));
  }
  for (const Survivor& one : answer.survivors) {
    if (one.is_over_committed()) document.findings.push_back(finding_of(cluster, one));
  }
  document.tables.push_back(affected_rows(cluster, state, answer));
  document.tables.push_back(survivor_rows(cluster, answer));
}

bool is_anything_down(const WhatIf& answer) {
  return std::any_of(answer.affected.begin(), answer.affected.end(),
                     [](const Affected& one) { return is_down(one.fate); });
}

namespace {

using Align = TextTable::Align;

std::string alias_of(const Cluster& cluster, NodeId node) {
  return node.is_none() ? "-" : cluster[node].alias;
}

std::string nodes_text(const Cluster& cluster, const Placement& place) {
  return place.secondary.is_none()
             ? alias_of(cluster, place.primary)
             : alias_of(cluster, place.primary) + ":" + alias_of(cluster, place.secondary);
}

std::string verdict_text(const Cluster& cluster, const State& state, const Affected& affected) {
  const std::string reason = reason_text(cluster, state, affected);
  const std::string_view verdict = words_of(affected.fate).verdict;
  return reason.empty() ? std::string(verdict) : fmt::format("{}: {}", verdict, reason);
}

std::string summary_text(const WhatIf& answer) {
  std::string text = fmt::format("{} {} affected", counted(answer.affected.size(), "instance"),
                                 of_count(answer.affected.size(), "is", "are"));
  std::string_view separator = ": ";
  for (const Fate fate : kFates) {
    const std::size_t count = count_of(answer, fate);
    if (count == 0) continue;
    text += fmt::format("{}{} {}", separator, count,
                        of_count(count, words_of(fate).one, words_of(fate).many));
    separator = ", ";
  }
  const std::size_t bare = count_without_mirror(answer);
  if (bare != 0) text += fmt::format("; {} would have no DRBD secondary", bare);
  return text + ".\n";
}

std::string instance_rows(const Cluster& cluster, const State& state, const WhatIf& answer) {
  TextTable table{{{"Instance", Align::Left},
                   {"Was_On", Align::Left},
                   {"Runs_On", Align::Left},
                   {"Verdict", Align::Left}},
                  {}};
  for (const Affected& affected : answer.affected) {
    const NodeId now = is_down(affected.fate) ? NodeId() : affected.now;
    table.rows.push_back({cluster[affected.instance].alias, nodes_text(cluster, affected.before),
                          alias_of(cluster, now), verdict_text(cluster, state, affected)});
  }
  return fitted_table(table, "  ");
}

std::string survivors_text(const Cluster& cluster, const WhatIf& answer) {
  TextTable table{{{"Node", Align::Left},
                   {"Added", Align::Right},
                   {"Free_MiB", Align::Right},
                   {"Needed_MiB", Align::Right},
                   {"Left_MiB", Align::Right},
                   {"CPU_Ratio", Align::Right},
                   {"Limit", Align::Right},
                   {"Problem", Align::Left}},
                  {}};
  for (const Survivor& one : answer.survivors) {
    table.rows.push_back({cluster[one.node].alias, std::to_string(one.arrivals),
                          std::to_string(one.free_mib), std::to_string(one.wanted_mib),
                          std::to_string(one.left_mib), fixed(one.vcpu_ratio, 2),
                          fixed(one.vcpu_limit, 2), strain_text(one)});
  }
  return fitted_table(table, "  ");
}

}  // namespace

std::string what_if_text(const Cluster& cluster, const State& state, const Loss& loss,
                         const WhatIf& answer) {
  std::string text = fmt::format("Without {}:\n{}", loss_text(cluster, loss), summary_text(answer));
  if (!answer.affected.empty()) text += instance_rows(cluster, state, answer);
  if (!answer.survivors.empty())
    text += "Nodes that take over:\n" + survivors_text(cluster, answer);
  return text;
}

namespace {

/// By Fate.
constexpr std::array<FateWords, 6> kFateWords{{
    {"fails_over", "fails over", "fails over", "fail over"},
    {"restarts", "restarts", "restarts elsewhere", "restart elsewhere"},
    {"loses_mirror", "loses its secondary", "loses its secondary", "lose their secondary"},
    {"recreatable", "disks lost, can be recreated", "loses its disks but can be recreated",
     "lose their disks but can be recreated"},
    {"stuck", "cannot run", "cannot run anywhere", "cannot run anywhere"},
    {"lost", "disks lost", "loses its disks", "lose their disks"},
}};

void append(std::string& list, std::string_view text) {
  if (!list.empty()) list += ", ";
  list += text;
}

}  // namespace

const FateWords& words_of(Fate fate) { return kFateWords.at(static_cast<std::size_t>(fate)); }

std::size_t count_of(const WhatIf& answer, Fate fate) {
  return static_cast<std::size_t>(
      std::count_if(answer.affected.begin(), answer.affected.end(),
                    [fate](const Affected& affected) { return affected.fate == fate; }));
}

std::size_t count_without_mirror(const WhatIf& answer) {
  return count_of(answer, Fate::FailsOver) + count_of(answer, Fate::LosesMirror);
}

std::string loss_text(const Cluster& cluster, const Loss& loss) {
  constexpr std::size_t kShown = 10;
  std::vector<std::string> nodes;
  for (const NodeId node : loss.nodes) nodes.push_back(cluster[node].alias);
  std::string text;
  if (!nodes.empty()) text = (nodes.size() == 1 ? "node " : "nodes ") + listed(nodes, kShown);
  for (const LostUnit& lost : loss.units) {
    append(text, "unit " + to_string(cluster[lost.unit]));
    if (!lost.node.is_none()) text += " on " + cluster[lost.node].alias;
  }
  return text;
}

std::string reason_text(const Cluster& cluster, const State& state, const Affected& affected) {
  const Instance& instance = cluster[affected.instance];
  if (const Refusal* why = telling_refusal(affected.refusals)) {
    const std::string text = refusal_text(cluster, state, instance, *why);
    const std::size_t others = affected.refusals.size() - 1;
    return others == 0 ? text : fmt::format("{}; {} other nodes also reject it", text, others);
  }
  if (affected.fate == Fate::Lost && has_secondary(instance.disk_template))
    return affected.before.secondary.is_none() ? "it has no secondary"
                                               : "both DRBD replicas are lost";
  if (is_down(affected.fate) && affected.now.is_none()) return "no node can take it";
  return instance.is_running() ? "" : "it was not running";
}

std::string strain_text(const Survivor& survivor) {
  std::string text;
  if (survivor.lacks_memory()) append(text, "not enough memory");
  if (survivor.exceeds_cpu()) append(text, "above the vCPU ratio");
  if (survivor.loses_n1) append(text, "no longer N+1 happy");
  return text;
}

namespace {

template <class Named>
std::string known_names(const std::vector<Named>& all) {
  return listed(mapped(all, &Named::name), 10);
}

Status add_node(const Cluster& cluster, std::string_view name, Loss& loss) {
  const auto index = resolve_name(cluster.nodes, name);
  if (!index) {
    return fail(fmt::format("{}: unknown or ambiguous node{}; the nodes are {}", quoted(name),
                            near_name(name, cluster.nodes), known_names(cluster.nodes)));
  }
  loss.nodes.emplace_back(*index);
  return {};
}

Status add_group(const Cluster& cluster, std::string_view name, Loss& loss) {
  const auto group = std::find_if(cluster.groups.begin(), cluster.groups.end(),
                                  [&](const Group& g) { return is_called(g, name); });
  if (group == cluster.groups.end()) {
    return fail(fmt::format("{}: no such node group{}; the groups are {}", quoted(name),
                            near_name(name, cluster.groups), known_names(cluster.groups)));
  }
  const GroupId id(static_cast<std::size_t>(group - cluster.groups.begin()));
  for (const NodeId node : node_ids(cluster)) {
    if (cluster[node].group == id) loss.nodes.push_back(node);
  }
  return {};
}

/// All nodes with that tag; tags of declared locations where there are any of that name.
Status add_location(const Cluster& cluster, std::string_view tag, Loss& loss) {
  const std::size_t before = loss.nodes.size();
  std::vector<std::string> known;
  for (const NodeId id : node_ids(cluster)) {
    const Node& node = cluster[id];
    if (contains(node.tags, tag)) loss.nodes.push_back(id);
    for (const TagId location : node.location_tags) {
      const std::string& text = cluster.symbols[location.index()];
      if (!contains(known, text)) known.push_back(text);
    }
  }
  if (loss.nodes.size() > before) return {};
  std::sort(known.begin(), known.end());
  return fail(fmt::format("{}: no node has that tag; {}", quoted(tag),
                          known.empty() ? std::string("the cluster declares no locations")
                                        : "the locations are " + listed(known, 10)));
}

std::optional<StorageKeyId> find_unit(const Cluster& cluster, std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const StorageKey wanted{canonical_storage_type(text.substr(0, slash)),
                          std::string(text.substr(slash + 1))};
  for (std::size_t k = 0; k < cluster.storage_keys.size(); ++k) {
    if (cluster.storage_keys[k] == wanted) return StorageKeyId(k);
  }
  return std::nullopt;
}

bool has_unit(const Node& node, StorageKeyId unit) { return find_unit(node, unit) != nullptr; }

Status add_unit(const Cluster& cluster, std::string_view text, Loss& loss) {
  if (!cluster.has_storage)
    return fail(fmt::format("{}: the snapshot has no storage units", quoted(text)));
  // A key may hold "@", so the whole text is tried first.
  if (const auto unit = find_unit(cluster, text)) {
    loss.units.push_back({*unit, NodeId()});
    return {};
  }
  const std::size_t at = text.rfind('@');
  const auto unit =
      at == std::string_view::npos ? std::nullopt : find_unit(cluster, text.substr(0, at));
  if (!unit) {
    return fail(fmt::format("{}: expected TYPE/KEY or TYPE/KEY@NODE; the units are {}",
                            quoted(text), unit_names(cluster)));
  }
  const std::string_view name = text.substr(at + 1);
  const auto node = resolve_name(cluster.nodes, name);
  if (!node || !has_unit(cluster.nodes[*node], *unit))
    return fail(
        fmt::format("{}: node {} has no unit {}", quoted(text), name, to_string(cluster[*unit])));
  loss.units.push_back({*unit, NodeId(*node)});
  return {};
}

}  // namespace

Result<Loss> read_loss(const Cluster& cluster, const std::vector<std::string>& texts) {
  Loss loss;
  for (const std::string& text : texts) {
    const std::size_t equals = text.find('=');
    const std::string_view kind = std::string_view(text).substr(0, equals);
    const std::string_view name =
        equals == std::string::npos ? "" : std::string_view(text).substr(equals + 1);
    Status added;
    if (kind == "node") {
      added = add_node(cluster, name, loss);
    } else if (kind == "group") {
      added = add_group(cluster, name, loss);
    } else if (kind == "location") {
      added = add_location(cluster, name, loss);
    } else if (kind == "unit") {
      added = add_unit(cluster, name, loss);
    } else {
      return fail(
          Error{fmt::format("option --what-if: {}: expected node=NAME, group=NAME, location=TAG, "
                            "unit=TYPE/KEY or unit=TYPE/KEY@NODE, or each, most, leave=N or "
                            "tier=NAMES:TYPE/KEY alone",
                            quoted(text)),
                {},
                Fault::Usage});
    }
    if (!added) return fail("option --what-if: " + added.error().message);
  }
  std::sort(loss.nodes.begin(), loss.nodes.end());
  loss.nodes.erase(std::unique(loss.nodes.begin(), loss.nodes.end()), loss.nodes.end());
  return loss;
}

}  // namespace ballast::ganeti::cli
