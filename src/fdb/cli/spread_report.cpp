// SPDX-License-Identifier: BSD-2-Clause
// The output of `spread`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <initializer_list>
#include <set>

#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "fdb/cli/present.hpp"
#include "fdb/cli/reports.hpp"
#include "fdb/simulation/operator/domain_affinity.hpp"

namespace ballast::fdb {

// The answer of `hfdb spread` as the report document that all tools share.

namespace {

Value shares_of(const SpreadDomain& domain) {
  return value_list(domain.shares, [](const SharedHost& share) {
    return ValueMap{
        {"host", share.host}, {"with", share.with}, {"groups", text_list(share.groups)}};
  });
}

std::vector<report::DataTable> tables_of(const Spread& spread, const Cluster& cluster) {
  report::DataTable classes{
      "classes",
      {"class", "groups", "wanted", "minimum", "maximum", "unbound", "marked", "shrink",
       "rounds_before_count", "removal_rounds_before", "removal_rounds_after",
       "recreation_rounds_before", "recreation_rounds_after"},
      {}};
  report::DataTable domains{
      "domains", {"class", "domain", "before", "after", "groups", "hosts", "shares"}, {}};
  report::DataTable replaced{"replaced", {"class", "id", "from", "reason", "stored_bytes"}, {}};
  report::DataTable added{"added", {"class", "id", "to"}, {}};
  // What a pod of each domain that is in use gets.
  report::DataTable pods{"pods", {"class", "domain", "labels", "zone_id", "affinity"}, {}};
  for (const SpreadClass& row : spread.classes) {
    const std::string_view c = name(row.process_class);
    classes.rows.push_back(
        {c, row.present(), row.wanted, row.minimum, row.maximum, text_list(row.unbound),
         text_list(row.marked), row.shrink, row.counts_hosts ? "hosts" : "fault domains",
         value_or_null(row.removal.before), value_or_null(row.removal.after),
         value_or_null(row.recreation.before), value_or_null(row.recreation.after)});
    for (const SpreadDomain& domain : row.domains) {
      domains.rows.push_back({c, domain.key, domain.before, domain.after, text_list(domain.groups),
                              spread.hosts_known ? text_list(domain.hosts) : Value(),
                              spread.hosts_known ? shares_of(domain) : Value()});
      if (domain.after == 0) continue;
      pods.rows.push_back({c, domain.key, ValueMap{{kDomainLabel, domain.key}}, domain.key,
                           domain_affinity(spread.options, spread.topology_key, cluster,
                                           row.process_class, domain.key)
                               .to_value()});
    }
    for (const SpreadVictim& victim : row.victims) {
      replaced.rows.push_back({c, victim.id, victim.from.empty() ? Value() : Value(victim.from),
                               code(victim.reason), value_or_null(victim.stored_bytes)});
    }
    for (const SpreadNewcomer& newcomer : row.newcomers)
      added.rows.push_back({c, newcomer.id, newcomer.to});
  }
  return {classes, domains, replaced, added, pods};
}

}  // namespace

report::Document spread_document(const Spread& spread, const Cluster& cluster) {
  report::Document document;
  document.tool = "hfdb";
  document.options.set("subcommand", "spread").set("domains", spread.options.domains);
  document.options.set("distribution_scope", spread.options.by_class ? "class" : "cluster");
  document.summary.set("name", cluster.name)
      .set("namespace", cluster.name_space)
      .set("generation", cluster.generation);
  document.summary.set("domains", spread.options.domains)
      .set("mode", spread.options.is_required ? "required" : "preferred")
      .set("topology_key", spread.topology_key)
      .set("wait_between_removals_seconds", spread.wait_between_removals_seconds);
  document.summary.set("replacements", spread.replacements());
  if (const auto bytes = spread.bytes()) document.summary.set("bytes", *bytes);
  for (const SpreadWarning& warning : spread.warnings) {
    document.findings.push_back(
        {warning.is_danger ? Severity::Error : Severity::Warning, warning.code, warning.text});
  }
  document.tables = tables_of(spread, cluster);
  return document;
}

namespace {

/// "2", or "1 or 2".
std::string pods_per_domain(const SpreadClass& row) {
  if (row.minimum == row.maximum) return std::to_string(row.minimum);
  return fmt::format("{} or {}", row.minimum, row.maximum);
}

std::string pod_count(const SpreadClass& row) {
  if (row.present() == row.wanted) return std::to_string(row.wanted);
  return fmt::format("{} -> {}", row.present(), row.wanted);
}

/// A class's table and the lines below it.
class ClassBlock {
 public:
  ClassBlock(const Spread& spread, const SpreadClass& row) : spread_(spread), row_(row) {}

  std::string text() {
    add_head();
    add_table();
    for (std::size_t i = 0; i < row_.victims.size();) i = add_victims(i);
    for (const SpreadNewcomer& newcomer : row_.newcomers) {
      if (row_.victims.empty())
        out_ += fmt::format("  add {} to {}: there are fewer than {} groups\n", newcomer.id,
                            newcomer.to, row_.wanted);
    }
    if (row_.shrink > 0)
      out_ += fmt::format("  remove {} from the fullest domains: there are more than {} groups\n",
                          row_.shrink, row_.wanted);
    if (!row_.marked.empty())
      out_ += fmt::format("  already marked for removal and not counted: {}\n",
                          fmt::join(row_.marked, ", "));
    add_rounds();
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool changes() const {
    return !row_.victims.empty() || !row_.newcomers.empty() || row_.shrink > 0;
  }

  void add_head() {
    out_ += fmt::format("{}: {} {}, {} in each domain, {} to replace\n", name(row_.process_class),
                        pod_count(row_), of_count(row_.wanted, "pod", "pods"),
                        pods_per_domain(row_), row_.victims.size());
  }

  [[nodiscard]] std::string group_list(const std::vector<std::string>& groups,
                                       std::string_view key) const {
    std::vector<std::string> parts = mapped(groups, [&](const std::string& id) {
      return contains(row_.victims, id, &SpreadVictim::id) ? id + " (removed)" : id;
    });
    for (const SpreadNewcomer& newcomer : row_.newcomers) {
      if (newcomer.to == key) parts.push_back(newcomer.id + " (new)");
    }
    // A cell is not wrapped, and the lines below the table name the groups that are replaced.
    return parts.empty() ? "-" : ballast::listed(parts, 8);
  }

  [[nodiscard]] std::string host_list(const SpreadDomain& domain) const {
    if (!spread_.hosts_known) return "unknown";
    return domain.hosts.empty() ? "-" : fmt::format("{}", fmt::join(domain.hosts, ", "));
  }

  static std::string remark_of(const SpreadDomain& domain) {
    std::vector<std::string> parts;
    if (domain.hosts.size() > 1) parts.emplace_back("several hosts");
    for (const SharedHost& share : domain.shares)
      parts.push_back(fmt::format("shares {} with {}", share.host, share.with));
    return fmt::format("{}", fmt::join(parts, "; "));
  }

  void add_table() {
    const auto counts = [](auto before, auto after) {
      return fmt::format("{:>6}  {:>5}", before, after);
    };
    std::vector<std::vector<std::string>> lines{
        {"domain", counts("before", "after"), "groups", "hosts", ""}};
    for (const SpreadDomain& domain : row_.domains) {
      lines.push_back({domain.key, counts(domain.before, domain.after),
                       group_list(domain.groups, domain.key), host_list(domain),
                       remark_of(domain)});
    }
    if (!row_.unbound.empty()) {
      lines.push_back(
          {"unbound", counts(row_.unbound.size(), 0), group_list(row_.unbound, "unbound"), "", ""});
    }
    for (std::vector<std::string>& cells : lines) {
      cells.front().insert(0, "  ");
      if (!changes()) cells.erase(cells.begin() + 1);
    }
    out_ += without_trailing_blanks(fitted_columns(lines));
  }

  /// One line for victims of the same domain and reason that follow each other; returns the
  /// position behind them.
  std::size_t add_victims(std::size_t first) {
    const SpreadVictim& victim = row_.victims[first];
    std::vector<std::string> ids;
    std::optional<std::int64_t> bytes = 0;
    std::size_t i = first;
    for (; i < row_.victims.size(); ++i) {
      const SpreadVictim& next = row_.victims[i];
      if (next.from != victim.from || next.reason != victim.reason) break;
      ids.push_back(next.id);
      bytes =
          bytes && next.stored_bytes ? std::optional(*bytes + *next.stored_bytes) : std::nullopt;
    }
    const std::string from = victim.from.empty() ? "" : " of " + victim.from;
    const bool holds_data = row_.process_class == ProcessClass::Storage && bytes;
    const std::string size = holds_data ? fmt::format(" ({})", size_text(*bytes)) : "";
    out_ += fmt::format("  replace {}{}{}: {} [{}]\n", fmt::join(ids, ", "), from, size,
                        because(victim), code(victim.reason));
    return i;
  }

  [[nodiscard]] std::string because(const SpreadVictim& victim) const {
    switch (victim.reason) {
      case PackingReason::Dropped:
        return fmt::format("only {} domains are desired", spread_.options.domains);
      case PackingReason::Unbound:
        return "it has no logical domain, and a group cannot change its domain";
      case PackingReason::OverMaximum:
        return fmt::format("the domain has more than the maximum of {}", row_.maximum);
      case PackingReason::Rebalance:
        return fmt::format(
            "another domain would stay below the minimum of {}, so the fullest domain gives up a "
            "group",
            row_.minimum);
    }
    return {};
  }

  [[nodiscard]] std::string rounds_text(Mode mode, const SpreadRounds& rounds) const {
    if (!rounds.after) return "never finishes, because the mode is None";
    std::string text = "takes " + counted(std::int64_t{*rounds.after}, "round");
    if (!rounds.before || rounds.before == rounds.after) return text;
    const bool is_by_host = mode == Mode::Zone && row_.counts_hosts;
    return fmt::format("{}, instead of {}{}", text, *rounds.before,
                       is_by_host ? " host by host" : "");
  }

  void add_rounds() {
    const std::string removal = rounds_text(spread_.removal_mode, row_.removal);
    const std::string recreation = rounds_text(spread_.deletion_mode, row_.recreation);
    const auto add = [&](std::string_view verb, const std::string& rounds) {
      out_ += fmt::format("  {} all of these pods {}\n", verb, rounds);
    };
    add(removal == recreation ? "removing or updating" : "removing", removal);
    if (removal != recreation) add("updating", recreation);
  }

  const Spread& spread_;
  const SpreadClass& row_;
  std::string out_;
};

/// The rounds of an update of the class. SpreadClass counts hosts, but the operator goes by the
/// present fault domains, each of which may have several hosts.
SpreadRounds update_rounds(const Spread& spread, const SpreadClass& row, const Cluster& cluster) {
  std::set<std::string> zones;
  for (const ProcessGroup& group : cluster.groups) {
    if (group.process_class == row.process_class && !group.is_marked())
      zones.insert(group.fault_domain);
  }
  if (spread.deletion_mode != Mode::Zone || zones.contains("")) return row.recreation;
  return {.before = static_cast<int>(zones.size()), .after = row.recreation.after};
}

/// The benefit for storage, whose pods are the most numerous. Empty if it is not known.
std::string benefit_clause(const Spread& spread, const Cluster& cluster) {
  const SpreadClass* storage =
      find_by(spread.classes, ProcessClass::Storage, &SpreadClass::process_class);
  if (storage == nullptr) return "";
  const SpreadRounds rounds = update_rounds(spread, *storage, cluster);
  if (!rounds.before || !rounds.after) return "";

  const std::int64_t saved = *rounds.before - *rounds.after;
  if (saved == 0) return " and saves no rounds in an update of the storage pods";
  return fmt::format(" and {} {} in each update of the storage pods", saved > 0 ? "saves" : "costs",
                     counted(std::abs(saved), saved > 0 ? "round" : "more round"));
}

std::string header(const Spread& spread, const Cluster& cluster) {
  std::string cost = "no pod";
  if (const std::int64_t pods = spread.replacements(); pods > 0) {
    const auto bytes = spread.bytes();
    cost = fmt::format("{} ({} to copy)", counted(pods, "pod"),
                       bytes ? size_text(*bytes) : "an unknown amount of data");
  }
  return fmt::format("Packing {}/{} into {} replaces {}{}.\n", cluster.name_space, cluster.name,
                     counted(std::int64_t{spread.options.domains}, "fault domain"), cost,
                     benefit_clause(spread, cluster));
}

std::string class_summary(const Spread& spread, const Cluster& cluster) {
  const auto shown = [](const std::optional<int>& rounds) {
    return rounds ? std::to_string(*rounds) : std::string("unknown");
  };
  std::vector<std::vector<std::string>> lines{
      {"  class", "pods", "per domain", "to replace", "rounds per update"}};
  for (const SpreadClass& row : spread.classes) {
    const SpreadRounds rounds = update_rounds(spread, row, cluster);
    lines.push_back({fmt::format("  {}", name(row.process_class)), pod_count(row),
                     pods_per_domain(row), std::to_string(row.victims.size()),
                     rounds.after ? shown(rounds.before) + " -> " + shown(rounds.after) : "-"});
  }
  return without_trailing_blanks(fitted_columns(lines));
}

std::string_view round_meaning(Mode deletion_mode) {
  switch (deletion_mode) {
    case Mode::Zone:
      return "In each round, the operator updates the pods of one fault domain.";
    case Mode::ProcessGroup:
      return "In each round, the operator updates one pod (deletionMode ProcessGroup).";
    case Mode::All:
      return "The operator updates all pods at once (deletionMode All).";
    case Mode::None:
      return "The operator updates no pods (deletionMode None).";
  }
  return {};
}

std::string waits(const Spread& spread) {
  if (spread.wait_between_removals_seconds <= 0) return {};
  std::vector<std::string> parts;
  for (const SpreadClass& row : spread.classes) {
    if (!row.removal.after) continue;
    const auto seconds = [&](int rounds) {
      return std::max(0, rounds - 1) * spread.wait_between_removals_seconds;
    };
    std::string part = fmt::format("{} {} s", name(row.process_class), seconds(*row.removal.after));
    if (row.removal.before && *row.removal.before != *row.removal.after) {
      part += fmt::format(" instead of {} s", seconds(*row.removal.before));
    }
    parts.push_back(std::move(part));
  }
  if (parts.empty()) return {};
  return fmt::format("\nThe waits of {} s between removal rounds add up to at least: {}\n",
                     spread.wait_between_removals_seconds, fmt::join(parts, "; "));
}

std::string warning_lines(const Spread& spread) {
  return joined(spread.warnings, "", [](const SpreadWarning& one) {
    return fmt::format("  {} {}: {}\n", one.is_danger ? "danger" : "warning", one.code, one.text);
  });
}

std::string labels(const Spread& spread, const Cluster& cluster) {
  if (spread.classes.empty()) return {};
  const ProcessClass c = spread.classes.front().process_class;
  const std::string key = domain_key(c, 0);
  std::string yaml =
      doc::emit_yaml(domain_affinity(spread.options, spread.topology_key, cluster, c, key));
  yaml.pop_back();
  return fmt::format(
      "\nEach pod gets these settings, where KEY is its domain:\n  label "
      "foundationdb.org/distribution-key: KEY\n  environment FDB_ZONE_ID=KEY\n  affinity (shown "
      "for {})\n{}",
      key, "    " + joined(split(yaml, '\n'), "\n    ") + "\n");
}

}  // namespace

std::string spread_to_text(const Spread& spread, const Cluster& cluster) {
  std::string text = header(spread, cluster);
  for (const SpreadClass& row : spread.classes) text += "\n" + ClassBlock(spread, row).text();
  text += waits(spread);
  text += labels(spread, cluster);
  if (!spread.warnings.empty()) text += "\nwarnings\n" + warning_lines(spread);
  if (std::ranges::any_of(spread.classes,
                          [](const SpreadClass& row) { return !row.newcomers.empty(); })) {
    text +=
        "\nThe IDs of new process groups are placeholders, because the operator picks random "
        "numbers.\n";
  }
  return text;
}

std::string spread_summary(const Spread& spread, const Cluster& cluster) {
  constexpr std::string_view kDomainMeaning =
      "A logical fault domain is a group of pods that FoundationDB treats as one zone.";
  return fmt::format("{}\n{}\n{}\n{}\n{}", header(spread, cluster), class_summary(spread, cluster),
                     kDomainMeaning, round_meaning(spread.deletion_mode), warning_lines(spread));
}

}  // namespace ballast::fdb
