// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/cli/health/page.hpp"

#include "ballast/core/decimal.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"
#include "ballast/ganeti/cli/delivery/document_delivery.hpp"
#include "ballast/ganeti/cli/health/health.hpp"
#include "ballast/ganeti/score/metrics.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

namespace ballast::ganeti::cli {
namespace {

struct ProblemWords {
  std::string_view noun;
  std::string_view one;
  std::string_view many;
};

/// In the order of HealthCheck. The fourth check counts offline nodes, whatever htools calls it.
constexpr std::array<ProblemWords, kHealthChecks> kProblemWords{{
    {"node", "fails N+1", "fail N+1"},
    {"node", "has an exclusion tag conflict", "have exclusion tag conflicts"},
    {"instance", "runs on an offline node", "run on offline nodes"},
    {"node", "is offline", "are offline"},
    {"node", "cannot be evacuated", "cannot be evacuated"},
}};

/// "2 nodes fail N+1, ..." of the counts that are not 0.
std::string counts_text(std::span<const GroupHealth> groups, std::size_t broken_rules) {
  std::vector<std::string> parts;
  if (broken_rules > 0) {
    parts.push_back(fmt::format("{} {} broken", counted(broken_rules, "rule"),
                                of_count(broken_rules, "is", "are")));
  }
  const std::vector<std::int64_t> totals = total_counts(groups);
  for (std::size_t i = 0; i < totals.size(); ++i) {
    if (totals[i] == 0) continue;
    const ProblemWords& words = kProblemWords.at(i);
    parts.push_back(fmt::format("{} {}", counted(totals[i], words.noun),
                                of_count(totals[i], words.one, words.many)));
  }
  return join(parts, ", ");
}

std::string headline_of(const HealthRun& run) {
  if (!run.needs_rebalancing()) return "No problems found";
  const std::string now = counts_text(run.initial(), run.broken(Stage::Initial).size());
  std::string text =
      now.empty() ? "The cluster needs rebalancing." : "The cluster is not healthy. " + now + ".";
  if (!run.rebalancing()) return text;
  const std::string left = counts_text(run.final(), run.broken(Stage::Final).size());
  return text +
         (left.empty() ? " Rebalancing would fix this." : " After rebalancing, " + left + ".");
}

}  // namespace

report::DocumentPage health_page(const Snapshot& snapshot, const HealthRun& run) {
  report::DocumentPage page;
  page.headline = headline_of(run);
  page.no_findings = "Use --doctor for the details.";
  page.nodes = nodes_at_a_glance(snapshot, snapshot.cluster,
                                 run.rebalancing() ? run.rebalancing()->state : snapshot.state);
  return page;
}

report::DocumentPage what_if_page(const Snapshot& snapshot, const HcheckSettings& settings) {
  report::DocumentPage page;
  page.no_findings = "None.";
  page.headline = fmt::format("What if: {}", fmt::join(settings.tool.what_if, ", "));
  page.nodes = nodes_at_a_glance(snapshot, snapshot.cluster, snapshot.state);
  return page;
}

report::DocumentPage info_page(const Snapshot& snapshot) {
  const Cluster& cluster = snapshot.cluster;
  const Part whole = whole_part(cluster);
  const std::size_t bad = bad_nodes(cluster, snapshot.state, whole.nodes).nodes.size();
  report::DocumentPage page;
  page.headline = fmt::format("{}, {}, {}; {}; score {}", counted(cluster.nodes.size(), "node"),
                              counted(cluster.instances.size(), "instance"),
                              counted(cluster.groups.size(), "node group"),
                              bad == 0 ? "N+1 happy" : counted(bad, "node") + " not N+1 happy",
                              fixed(full_score(cluster, snapshot.state, whole.nodes), 2));
  page.nodes = nodes_at_a_glance(snapshot, cluster, snapshot.state);
  return page;
}

}  // namespace ballast::ganeti::cli
