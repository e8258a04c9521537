// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/table.hpp"
#include "ballast/core/units.hpp"
#include "ballast/core/words.hpp"
#include "ballast/fdb/cli/spread_report.hpp"
#include "ballast/kube/object.hpp"

namespace ballast::fdb {
namespace {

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
    const std::int64_t present = row_.present();
    out_ += fmt::format(
        "{}: {}{} over {}, min {}, max {}, {}\n", name(row_.process_class),
        counted(present, "group"),
        present == row_.wanted ? "" : fmt::format(" ({} desired)", row_.wanted),
        counted(std::int64_t{spread_.options.domains}, "domain"), row_.minimum, row_.maximum,
        row_.victims.empty() ? "no replacement" : counted(row_.victims.size(), "replacement"));
  }

  [[nodiscard]] std::string group_list(const std::vector<std::string>& groups,
                                       std::string_view key) const {
    std::vector<std::string> parts = mapped(groups, [&](const std::string& id) {
      return contains(row_.victims, id, &SpreadVictim::id) ? id + " (removed)" : id;
    });
    for (const SpreadNewcomer& newcomer : row_.newcomers) {
      if (newcomer.to == key) parts.push_back(newcomer.id + " (new)");
    }
    return parts.empty() ? "-" : fmt::format("{}", fmt::join(parts, ", "));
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
    out_ += without_trailing_blanks(aligned_columns(lines));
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
    const auto shown = [](const std::optional<int>& n) {
      return n ? fmt::format("{}", *n) : std::string("unknown");
    };
    switch (mode) {
      case Mode::Zone:
        return fmt::format("one zone at a time: {} by {}, {} by domain", shown(rounds.before),
                           row_.counts_hosts ? "host" : "fault domain", shown(rounds.after));
      case Mode::ProcessGroup:
        return rounds.before == rounds.after
                   ? fmt::format("one group at a time: {}", shown(rounds.after))
                   : fmt::format("one group at a time: {} before, {} after", shown(rounds.before),
                                 shown(rounds.after));
      case Mode::All:
        return "all at once: 1";
      case Mode::None:
        return "mode None: it never finishes";
    }
    return {};
  }

  void add_rounds() {
    const std::string removal = rounds_text(spread_.removal_mode, row_.removal);
    const std::string recreation = rounds_text(spread_.deletion_mode, row_.recreation);
    const auto add = [&](std::string_view verb, const std::string& rounds) {
      out_ += fmt::format("  rounds to {} every pod of the class, {}\n", verb, rounds);
    };
    add(removal == recreation ? "remove or recreate" : "remove", removal);
    if (removal != recreation) add("recreate", recreation);
  }

  const Spread& spread_;
  const SpreadClass& row_;
  std::string out_;
};

std::string header(const Spread& spread, const Cluster& cluster) {
  std::string text =
      fmt::format("Spread of {}/{} over {} fault domains, anti-affinity {}, scope {}, at {}\n",
                  cluster.name_space, cluster.name, spread.options.domains,
                  spread.options.is_required ? "required" : "preferred",
                  spread.options.by_class ? "class" : "cluster", kube::format_time(cluster.now));
  const std::int64_t replacements = spread.replacements();
  if (replacements == 0) return text + "nothing to replace\n";
  const auto bytes = spread.bytes();
  return text + fmt::format("{}, the fewest possible, {} to move\n",
                            counted(replacements, "replacement"),
                            bytes ? size_text(*bytes) : "an unknown amount of data");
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

std::string labels(const Spread& spread, const Cluster& cluster) {
  if (spread.classes.empty()) return {};
  const ProcessClass c = spread.classes.front().process_class;
  const std::string key = domain_key(c, 0);
  std::string yaml = doc::emit_yaml(spread_affinity(spread, cluster, c, key));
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
  if (!spread.warnings.empty()) text += "\nwarnings\n";
  for (const SpreadWarning& warning : spread.warnings) {
    text += fmt::format("  {} {}: {}\n", warning.is_danger ? "danger" : "warning", warning.code,
                        warning.text);
  }
  if (std::ranges::any_of(spread.classes,
                          [](const SpreadClass& row) { return !row.newcomers.empty(); })) {
    text +=
        "\nThe IDs of new process groups are placeholders, because the operator picks random "
        "numbers.\n";
  }
  return text;
}

}  // namespace ballast::fdb
