// SPDX-License-Identifier: BSD-2-Clause
// `hcheck --what-if`.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "ganeti/allocate/what_if.hpp"
#include "ganeti/cli/hcheck.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/model/snapshot.hpp"
#include "report/document.hpp"

namespace ballast::ganeti::cli {

// hcheck --what-if: what the option's texts mean, and the answer for people and for programs.

/// "node=NAME" (in full, or as far as the first dot that makes it unique), "group=NAME" (or UUID),
/// "location=TAG" (all nodes that have it), "unit=TYPE/KEY" (everywhere), "unit=TYPE/KEY@NODE".
/// Errors quote the text and say what was expected or which names there are.
Result<Loss> read_loss(const Cluster& cluster, const std::vector<std::string>& texts);

/// Heading, summary, a table of the instances, a table of the nodes that take over.
std::string what_if_text(const Cluster& cluster, const State& state, const Loss& loss,
                         const WhatIf& answer);

/// Adds summary, findings and the tables `affected_instances` and `surviving_nodes`.
void add_what_if(report::Document& document, const Cluster& cluster, const State& state,
                 const Loss& loss, const WhatIf& answer);

/// "each": every online node gone by itself.
struct EachGone {
  std::string text;
  bool is_anything_down = false;
};
/// Adds the summary and the table `each_node_gone`.
EachGone what_if_each(report::Document& document, const Cluster& cluster, const State& state);

/// "most" and "leave=N".
struct SpareNodes {
  std::string text;
  bool is_short = false;  ///< fewer than N may leave
};
/// Adds the summary and the table `nodes_down_together`.
SpareNodes what_if_most(report::Document& document, const Cluster& cluster, const State& state);
/// N of "leave=N"; 0 where it is no number of 1 or more; none: another question.
std::optional<std::int64_t> asked_to_leave(const std::string& loss);
/// Adds the summary and the tables `nodes_that_may_leave` and, where there are too few,
/// `nodes_that_stay`.
SpareNodes what_if_leave(report::Document& document, const Cluster& cluster, const State& state,
                         std::int64_t count, const BalanceOptions& options);

/// Whether some instance would not run.
bool is_anything_down(const WhatIf& answer);

// hcheck --what-if tier=NAMES:TYPE/KEY: a question whose answer is a plan.

bool asks_for_tier(const std::string& loss);

/// Which instances can go there, by which commands, what is copied and how much of it while they
/// are down; in all forms of a plan. kFailed where one cannot go, unless --detailed-exit-code says
/// it.
Exit answer_tier(const Snapshot& snapshot, const HcheckSettings& settings,
                 const std::string& question, Output& output);

// The words that the text and the document of a what-if answer share.

struct FateWords {
  std::string_view key;      ///< in JSON: "fails_over"
  std::string_view verdict;  ///< in the table: "fails over"
  std::string_view one;      ///< in the summary: "1 fails over"
  std::string_view many;     ///< "2 fail over"
};
const FateWords& words_of(Fate fate);
inline constexpr std::array kFates{Fate::FailsOver, Fate::Restarts,    Fate::LosesMirror,
                                   Fate::Stuck,     Fate::Recreatable, Fate::Lost};

std::size_t count_of(const WhatIf& answer, Fate fate);
/// Instances that run, but on one copy of their disks.
std::size_t count_without_mirror(const WhatIf& answer);
/// "nodes alpha, bravo, unit drbd8/vg on carol"
std::string loss_text(const Cluster& cluster, const Loss& loss);
/// Why it does not run, or what to know about how it runs; one line without a period, may be empty.
std::string reason_text(const Cluster& cluster, const State& state, const Affected& affected);
/// "short of memory", "above the CPU ratio", "no longer N+1 happy", joined by ", ".
std::string strain_text(const Survivor& survivor);

}  // namespace ballast::ganeti::cli
