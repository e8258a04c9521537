// SPDX-License-Identifier: BSD-2-Clause
// Plans and reports for people and for other programs.
#pragma once

#include <functional>

#include "ballast/plan.hpp"
#include "ganeti/driver/options.hpp"
#include "ganeti/driver/output.hpp"
#include "ganeti/model/snapshot.hpp"
#include "report/document.hpp"
#include "report/document_page.hpp"

namespace ballast::ganeti::cli {

// The forms of a plan that other programs and people get: --json, --report, the exit status.

struct Delivery {
  Exit status = ballast::cli::kFailed;
  bool may_execute = false;
};

struct DeliveryOptions {
  bool force = false;                ///< Only the hard rules were asked for.
  bool is_first_phase_only = false;  ///< A script ends after the first job set.
  /// The code of a block with which the text of htools exits with 0. A test of Ganeti must need it.
  std::string_view exempt_block{};
};

/// Judges the plan, and prints and writes it in the wanted formats. `describe` makes it, without
/// what finish_plan() adds.
Delivery deliver_plan(const Snapshot& snapshot, const Part& part, const Settings& settings,
                      const DeliveryOptions& options, const std::function<plan::Plan()>& describe,
                      Output& output);

/// Whether the run prints the text of htools, and no option asks for a decision or acts on one.
/// Only then may an exit status be that of htools instead of the verdict's.
bool is_as_htools(const Settings& settings);

/// Adds the tool, version, fingerprint, times and the snapshot's warnings, and the options if the
/// plan has none. It is an internal error if the plan does not replay on the snapshot.
OrExit<plan::Plan> finish_plan(plan::Plan plan, const Snapshot& snapshot, const Part& part,
                               const Settings& settings, bool force, Output& output);

/// For --quiet-if-nothing: discards the output so far, except for the warnings about the input.
/// Silence would otherwise claim that a result computed from doubtful input is fine.
void keep_only_input_warnings(const Snapshot& snapshot, Output& output);

/// Writes the plan as an HTML page and says so on standard error.
OrExit<void> write_page(const plan::Plan& plan, const std::string& file, Output& output);
OrExit<void> write_html(const std::string& page, const std::string& file, Output& output);

/// The options that shape a plan, by their long names; those at their defaults are left out.
Value shaping_options(const Settings& settings);

// The forms of a report without a plan: --json, --format html, --report, --metrics.

/// What is printed in place of the text, and the files. `page` is asked only where one is wanted.
OrExit<void> deliver_document(const report::Document& document,
                              const std::function<report::DocumentPage()>& page,
                              const OutputSettings& how, Output& output);

/// DocumentPage::nodes: all nodes, as they are and as they are after something.
plan::Plan nodes_at_a_glance(const Snapshot& now, const Cluster& cluster_after,
                             const State& state_after);

}  // namespace ballast::ganeti::cli
