// SPDX-License-Identifier: BSD-2-Clause
// The options and the plans of hail.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/options.hpp"
#include "core/result.hpp"
#include "ganeti/allocate/allocator.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/model/request.hpp"
#include "ganeti/model/snapshot.hpp"
#include "report/document.hpp"
#include "report/document_page.hpp"

namespace ballast::ganeti::cli {

// The options of hail that no other tool has.

struct HailSettings : Settings {
  struct Own {
    bool ignore_all_soft_errors = false;  ///< --ignore-soft-errors=all
    std::optional<std::vector<std::string>> allocation_nodes;
    bool always_answer = false;
    bool evacuate_in_place = false;
    bool explain = false;
  } tool;
};

// hail --plan and --report: the answer as a plan, beside it.

struct PlanWish {
  std::optional<std::string> file;              ///< of --plan
  std::optional<std::string> explanation_file;  ///< of --save-explanation
};

/// How the options have requests answered.
AllocatorOptions allocator_options(const HailSettings& settings);

/// An error where a plan is asked for and the request moves nothing that exists.
OrExit<void> check_plan_wish(const PlanWish& wish, const HailSettings& settings,
                             const Request& request, Output& output);

/// Writes what is asked for: the JSON document, the page. Nothing is written where the plan does
/// not replay. The exit status of a printed answer: kDone, with --detailed-exit-code kBlocked where
/// an instance finds no place or cannot go where the answer sends it, else kHasChanges where the
/// answer places or moves one.
OrExit<Exit> write_answer_plan(const PlanWish& wish, const HailSettings& settings,
                               const Snapshot& snapshot, const Request& request,
                               const AllocatorAnswer& answer, Output& output);

/// The cluster as the answer leaves it, in the text format: what -S writes last. Where an instance
/// lives on a node that the answer does not show, the file is left empty and the run fails, as the
/// reference's does.
OrExit<void> save_answer(const Snapshot& snapshot, const AllocatorAnswer& answer,
                         const std::string& path, Output& output);

// For requests that are answered with data from another source (-t, --storage-from).

/// Changes the ids of `request` from those of the cluster `from` to those of `to`, by name. The
/// error names the first instance, node or group that `to` lacks.
Status rebind_request(Request& request, const Cluster& from, const Cluster& to);

/// One sentence for each storage unit that has too little free space for a new instance on too
/// many nodes. Each begins with a space. Empty if storage is not the obstacle.
std::string storage_shortage_text(const Snapshot& snapshot, const Request& request);

/// One line for each name of the request, or of --restrict-allocation-to, that means nothing in the
/// cluster and yet is no error: with the near name where there is one.
std::string strange_names_text(const Cluster& cluster, const Request& request,
                               const AllocatorOptions& options);

/// One cause in words, with the wanted and the available figure and whose policy it is.
std::string cause_text(const Cluster& cluster, const Instance& wanted, const Refusal& refusal);

/// Why this candidate does not do; of one that fits, what its figure is made of, if not the score
/// alone.
std::string verdict_text(const Cluster& cluster, const Instance& wanted,
                         const CandidateVerdict& one);

/// What would have to change for the candidate that lacks least; empty where something fits.
std::string change_text(const Cluster& cluster, const Instance& wanted,
                        const AllocationExplanation& explanation);

/// The summary of -v: causes with the nodes where they apply, the smallest change, the migration
/// that would make room.
std::string explanation_summary(const Cluster& cluster, const Instance& wanted,
                                const AllocationExplanation& explanation);

/// All of a request's instances: the summaries, and with `tables` what --explain adds.
std::string request_explanation(const Cluster& cluster, const std::vector<InstanceExplanation>& all,
                                bool tables);

/// The table of --explain: one row per candidate.
std::string explanation_table(const Cluster& cluster, const Instance& wanted,
                              const AllocationExplanation& explanation);

// hail --explain as a page: where a request's instances fit, and what stands against the rest.

/// One finding for each instance, and the table `candidates`.
report::Document request_document(const Snapshot& snapshot,
                                  const std::vector<InstanceExplanation>& all);
report::DocumentPage request_page(const Snapshot& snapshot,
                                  const std::vector<InstanceExplanation>& all);

}  // namespace ballast::ganeti::cli
