// SPDX-License-Identifier: BSD-2-Clause
// hcheck: is the cluster healthy, would rebalancing mend it, what ails it, and what if a part of it
// were gone?
#include <algorithm>
#include <array>
#include <cstdlib>
#include <optional>
#include <string>
#include <vector>

#include "cli/exit_policy.hpp"
#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "ganeti/cli/doctor.hpp"
#include "ganeti/cli/hcheck.hpp"
#include "ganeti/cli/what_if.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/planning/goals.hpp"
#include "report/text/words.hpp"
#include "tools/ganeti_tools.hpp"

namespace ballast::tools::hcheck {
namespace {

using namespace ganeti;  // NOLINT(google-build-using-namespace): the tool is made of these
using ganeti::cli::Exit;
using ganeti::cli::Frame;
using ganeti::cli::HcheckSettings;
using ganeti::cli::HealthRun;
using ganeti::cli::OrExit;
using ganeti::cli::Output;

const Frame& frame() {
  static const Frame kFrame{
      {"hcheck",
       "hcheck -t FILE [OPTION...]",
       "Checks the health of a cluster and whether rebalancing would fix it. Nothing is executed.",
       {}},
      ""};
  return kFrame;
}

/// KEY=VALUE lines are for scripts that read nothing else.
OrExit<void> check_forms(const HcheckSettings& settings, Output& output) {
  const ganeti::cli::OutputSettings& how = settings.output;
  const bool is_plan = std::ranges::any_of(settings.tool.what_if, ganeti::cli::asks_for_tier);
  const auto refuse = [&](std::string_view why) {
    return std::unexpected(output.wrong_usage(why));
  };
  if (!is_plan && how.format == Format::Shell) {
    return refuse(
        "--format shell needs a plan, which only --what-if tier=NAMES:TYPE/KEY makes; expected one "
        "of text|brief|json|markdown|html");
  }
  if (!is_plan && (how.plan_file || how.detailed_exit_code)) {
    return refuse(
        "--save-plan and --detailed-exit-code need a plan, which only --what-if "
        "tier=NAMES:TYPE/KEY makes");
  }
  const bool has_more = !output.is_text() || how.report_file || how.plan_file || how.metrics_file;
  if (is_plan && settings.tool.doctor && has_more) {
    return refuse(
        "--what-if tier=NAMES:TYPE/KEY and --doctor cannot be used together; run them separately");
  }
  if (!settings.output.machine_readable) return {};
  if (output.is_text() && !settings.tool.doctor && settings.tool.what_if.empty()) return {};
  return refuse(
      "--machine-readable cannot be used with --format, --doctor or --what-if; use --json instead");
}

struct Answer {
  report::Document document;
  report::DocumentPage page;
  bool is_unhealthy =
      false;  ///< by the checks of htools, or because a what-if leaves instances down
};

/// Leaves out the domain that all names share, as the summaries of plans do.
std::vector<Finding> with_short_names(const Cluster& cluster, std::vector<Finding> findings) {
  std::vector<std::string> all = mapped(cluster.nodes, &Node::name);
  append_all(all, mapped(cluster.instances, &Instance::name));
  const report::ShortNames names(all);
  for (Finding& finding : findings) {
    // A tag may end in the domain too, and must stay as it is.
    if (finding.subject.find("tag") != nullptr && finding.subject.find("node") == nullptr) continue;
    finding.text = names.shorten(finding.text);
    if (finding.commands.empty()) finding.action = names.shorten(finding.action);
  }
  return findings;
}

/// The counts of htools have no line for them.
std::vector<Finding> min_disk_findings(const Snapshot& snapshot, const HcheckSettings& settings) {
  if (settings.limits.min_disk <= 0) return {};
  return mapped(full_units(snapshot.cluster, snapshot.state, whole_part(snapshot.cluster)),
                [](const Violation& unit) {
                  return Finding{Severity::Warning, "unit-nearly-full", unit.text};
                });
}

/// The checks of the reference and, where wanted, the doctor's; what they found goes to `answer`.
OrExit<void> check_health(const Snapshot& snapshot, const HcheckSettings& settings, Answer& answer,
                          Output& output) {
  HealthRun run(snapshot, settings);
  if (auto reported = run.report(output); !reported) return std::unexpected(reported.error());
  const bool has_document =
      output.json() || settings.output.metrics_file || settings.output.wants_page();
  if (has_document) answer.document = ganeti::cli::health_document(snapshot, run, settings);
  if (settings.output.wants_page()) answer.page = ganeti::cli::health_page(snapshot, run);
  std::vector<Finding>& findings = answer.document.findings;
  if (settings.tool.doctor) {
    const Rebalancing plan = run.rebalancing() ? *run.rebalancing()
                                               : rebalance(snapshot.cluster, snapshot.state,
                                                           run.parts(), settings.request.options);
    findings =
        examine({snapshot.cluster, snapshot.state, run.parts(), settings.request.options, plan});
    ganeti::cli::add_source_findings(snapshot, settings.source, findings);
    output.say(fitted(ganeti::cli::doctor_text(with_short_names(snapshot.cluster, findings))));
    answer.page.no_findings = "No problems found.";
  } else {
    if (has_document) {
      findings = counted_problems(
          {snapshot.cluster, snapshot.state, run.parts(), settings.request.options, {}},
          settings.capacity_checks);
    }
    for (Finding& finding : min_disk_findings(snapshot, settings)) {
      if (output.is_text()) output.note("Warning: " + finding.text + "\n");
      findings.push_back(std::move(finding));
    }
  }
  if (settings.output.format == Format::Brief && !settings.output.report_file)
    findings = with_short_names(snapshot.cluster, std::move(findings));

  answer.is_unhealthy = run.needs_rebalancing();
  const auto problems = std::ranges::count_if(
      findings, [](const Finding& one) { return one.severity != Severity::Note; });
  if (!answer.is_unhealthy && problems > 0)
    answer.page.headline = "The cluster passes N+1, but has " +
                           counted(static_cast<std::size_t>(problems), "other problem") + ".";
  return {};
}

/// A question about the whole cluster, which stands alone: "each", "most", "leave=N",
/// "tier=NAMES:TYPE/KEY".
const std::string* whole_question(const std::vector<std::string>& losses) {
  const auto found = std::ranges::find_if(losses, [](const std::string& loss) {
    return loss == "each" || loss == "most" || ganeti::cli::asked_to_leave(loss) ||
           ganeti::cli::asks_for_tier(loss);
  });
  return found == losses.end() ? nullptr : &*found;
}

/// Prints the text of a what-if. Its first `lines` become the headline of the other formats.
void say_what_if(const std::string& text, std::size_t lines, const HcheckSettings& settings,
                 Answer& answer, Output& output) {
  output.say(fitted(text));
  if (settings.tool.doctor) return;
  std::vector<std::string_view> head = split(text, '\n');
  head.resize(lines);
  answer.page.headline = joined(head, " ", [](std::string_view line) {
    return std::string(line.substr(std::min(line.find_first_not_of(' '), line.size())));
  });
}

void answer_each(const Snapshot& snapshot, const HcheckSettings& settings, Answer& answer,
                 Output& output) {
  const auto each = ganeti::cli::what_if_each(answer.document, snapshot.cluster, snapshot.state);
  say_what_if(each.text, 1, settings, answer, output);
  answer.is_unhealthy |= each.is_anything_down;
}

void answer_spare(const std::string& question, const Snapshot& snapshot,
                  const HcheckSettings& settings, Answer& answer, Output& output) {
  report::Document& document = answer.document;
  const auto count = ganeti::cli::asked_to_leave(question);
  const auto spare = count ? ganeti::cli::what_if_leave(document, snapshot.cluster, snapshot.state,
                                                        *count, settings.request.options)
                           : ganeti::cli::what_if_most(document, snapshot.cluster, snapshot.state);
  // The result of "most" has a line for each group, so no single line is its conclusion.
  if (count || snapshot.cluster.groups.size() == 1) {
    say_what_if(spare.text, count ? 1 : 2, settings, answer, output);
  } else {
    output.say(fitted(spare.text));
  }
  answer.is_unhealthy |= spare.is_short;
}

void answer_what_if(const Snapshot& snapshot, const Loss& loss, const HcheckSettings& settings,
                    Answer& answer, Output& output) {
  const WhatIf outcome = what_if(snapshot.cluster, snapshot.state, loss);
  say_what_if(ganeti::cli::what_if_text(snapshot.cluster, snapshot.state, loss, outcome), 2,
              settings, answer, output);
  ganeti::cli::add_what_if(answer.document, snapshot.cluster, snapshot.state, loss, outcome);
  answer.is_unhealthy |= ganeti::cli::is_anything_down(outcome);
}

/// Nothing was found that somebody should look at.
bool is_fine(const report::Document& document) {
  return std::ranges::all_of(
      document.findings, [](const Finding& finding) { return finding.severity == Severity::Note; });
}

report::Health health_of(const Snapshot& snapshot, const Answer& answer) {
  if (answer.is_unhealthy ||
      contains(answer.document.findings, Severity::Error, &Finding::severity))
    return report::Health::Unhealthy;
  if (!is_fine(answer.document)) return report::Health::Caution;
  const bool has_doubts = !snapshot.warnings.empty() || !snapshot.input_warnings.empty();
  return has_doubts ? report::Health::Unchecked : report::Health::Healthy;
}

Exit run_loaded(const Snapshot& snapshot, const HcheckSettings& settings, Output& output) {
  const std::vector<std::string>& losses = settings.tool.what_if;
  const std::string* question = whole_question(losses);
  if (question != nullptr && losses.size() > 1) {
    return output.wrong_usage("--what-if " + *question +
                              " cannot be combined with another --what-if");
  }
  if (question != nullptr && ganeti::cli::asked_to_leave(*question) == 0)
    return output.wrong_usage("--what-if " + *question +
                              ": expected leave=N, where N is the number of nodes to remove");
  const auto loss =
      question != nullptr ? Result<Loss>(Loss{}) : ganeti::cli::read_loss(snapshot.cluster, losses);
  if (!loss) return output.fail_at(loss.error());
  const bool asks_for_plan = question != nullptr && ganeti::cli::asks_for_tier(*question);
  if (asks_for_plan && !settings.tool.doctor)
    return ganeti::cli::answer_tier(snapshot, settings, *question, output);
  Answer answer;
  report::Document& document = answer.document;
  if (losses.empty() || settings.tool.doctor) {
    const auto checked = check_health(snapshot, settings, answer, output);
    if (!checked) return checked.error();
    if (!losses.empty()) output.say("\n");
  } else {
    document = ganeti::cli::what_if_document(snapshot, settings);
    if (settings.output.wants_page()) answer.page = ganeti::cli::what_if_page(snapshot, settings);
  }

  if (question == nullptr && !losses.empty()) {
    answer_what_if(snapshot, *loss, settings, answer, output);
  } else if (question != nullptr && *question == "each") {
    answer_each(snapshot, settings, answer, output);
  } else if (question != nullptr && !asks_for_plan) {
    answer_spare(*question, snapshot, settings, answer, output);
  }

  const auto standing = ballast::cli::standing_of(health_of(snapshot, answer));
  Exit status = ballast::cli::exit_status(standing, {settings.output.policy().fail_on});
  if (asks_for_plan) {
    status = ballast::cli::worst_status(
        std::array{status, ganeti::cli::answer_tier(snapshot, settings, *question, output)});
  }

  if (const auto delivered = ganeti::cli::deliver_document(
          document, [&] { return answer.page; }, settings.output, output);
      !delivered)
    return delivered.error();
  if (settings.output.quiet_if_nothing && status == ballast::cli::kDone && is_fine(document))
    ganeti::cli::keep_only_input_warnings(snapshot, output);
  return status;
}

}  // namespace

int run(const ballast::cli::Invocation& invocation, ballast::cli::Streams& streams) {
  // Sites set this variable for the other tools, and it must not change the exit status of htools.
  unsetenv("BALLAST_FAIL_ON");
  auto started = ganeti::cli::start_tool(frame(), ganeti::cli::hcheck_table, invocation, streams);
  if (!started) return started.error();
  const HcheckSettings& settings = started->settings;
  Output& output = started->output;
  if (const auto checked = check_forms(settings, output); !checked) return checked.error();
  auto snapshot = ganeti::cli::load_snapshot(settings, output);
  if (!snapshot) return snapshot.error();
  if (const auto limited = ganeti::cli::apply_limits(*snapshot, settings.limits, output); !limited)
    return limited.error();

  const Exit status = run_loaded(*snapshot, settings, output);
  const bool has_text_of_htools =
      ganeti::cli::is_as_htools(settings) && !settings.tool.doctor && settings.tool.what_if.empty();
  if (status != ballast::cli::kBlocked || !has_text_of_htools) return status;

  // For an unhealthy cluster, Ganeti's htools-hcheck.test demands status 1, and its
  // htools-balancing.test demands 0 with --no-simulation.
  const bool is_exempt = settings.tool.no_simulation && !settings.output.machine_readable;
  return is_exempt ? ballast::cli::kDone : ballast::cli::kFailed;
}

}  // namespace ballast::tools::hcheck
