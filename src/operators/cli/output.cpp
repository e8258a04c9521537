// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/output.hpp"
#include "core/contains.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "operators/cli/health.hpp"
#include "operators/cli/metrics_file.hpp"
#include "operators/cli/state_directory.hpp"
#include "operators/engine/waiver.hpp"
#include "report/formats.hpp"
#include "report/text/text.hpp"
#include "report/text/words.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/verdict.hpp"
#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace ballast::operators {
namespace {

/// How much the brief format writes to standard error.
enum class BriefDetail : std::uint8_t { Dangers, Warnings, Everything };

/// Cron mails standard error, so a job gets the warnings only if it asks for them.
BriefDetail brief_detail(const OutputOptions& settings, bool needs_reason,
                         const cli::Streams& streams) {
  if (settings.verbosity > 0) return BriefDetail::Everything;
  return settings.brief_verdict || needs_reason || streams.is_err_a_terminal()
             ? BriefDetail::Warnings
             : BriefDetail::Dangers;
}

void tell_dangers(std::string_view tool, BriefDetail detail, const plan::Plan& plan,
                  cli::Streams& streams) {
  const bool is_verbose = detail == BriefDetail::Everything;
  const bool only_dangers = detail == BriefDetail::Dangers;
  // An empty list of steps would otherwise read as "no changes".
  if (const report::Review review = report::review_of(plan);
      review.level >= (only_dangers ? report::Level::Unsafe : report::Level::Safe)) {
    streams.err(
        fmt::format("{}: verdict: {}: {}\n", tool, report::verdict_word(review.level),
                    report::one_line(report::assessment_text(report::verdict_from(plan, review)))));
  }
  for (const plan::Blocked& blocked : plan.blocked) {
    streams.err(fmt::format("{}: blocked: {}: {}\n", tool, blocked.code, blocked.text));
    for (const plan::Remedy& remedy : report::fixes_of(plan, blocked)) {
      std::string line = fmt::format("{}: remedy: {}", tool, remedy.text);
      for (const std::string& set : remedy.set) line += " (--set " + shell_word(set) + ")";
      for (const std::string& command : remedy.commands) line += " (" + command + ")";
      streams.err_verbatim(line + "\n");  // It can hold commands.
    }
  }
  const auto tell_route = [&](const plan::Plan& stage) {
    if (!stage.route) return;
    streams.err_verbatim(fmt::format("{}: remedy: {} ({})\n", tool, visible(stage.route->text),
                                     visible(stage.route->command)));
  };
  if (plan.blocked.empty()) tell_route(plan);
  std::ranges::for_each(plan.stages, tell_route);
  for (const plan::Warning& warning : plan.warnings) {
    // Every format has already printed this one.
    if (warning.code == engine::kUnusedInput) continue;
    if (warning.severity == plan::Severity::Note && !is_verbose) continue;
    if (warning.severity != plan::Severity::Danger && only_dangers) continue;
    streams.err(fmt::format("{}: {}: {}: {}\n", tool, to_string(warning.severity), warning.code,
                            warning.text));
  }
  // This assumption can stand for a danger or a block.
  for (const CodedText& assumed : plan.assumptions) {
    if (assumed.code == engine::kHealthWaived)
      streams.err(fmt::format("{}: assumed: {}: {}\n", tool, assumed.code, assumed.text));
  }
  if (!is_verbose) return;
  for (const plan::Step& step : plan.steps) {
    for (const plan::Change& change : step.changes)
      streams.err(
          fmt::format("{}: step {}: {}\n", tool, step.n, visible(report::change_text(change))));
  }
}

std::string rendered(const OutputOptions& settings, const plan::Plan& plan,
                     const engine::PlanDetails& details) {
  if (settings.format == Format::Brief && details.brief) return *details.brief;
  const cli::PlanStyle style = settings.style();
  if (settings.format != Format::Text || !style.verbose)
    return cli::display_plan(plan, settings.format, style);

  std::string text = report::full_text_with(
      plan, {style.colour}, details.below_headline ? fitted(details.below_headline()) : "");
  if (!details.free_capacity.empty()) text += "\nFree capacity of the nodes at the end:\n";
  for (const std::string& line : details.free_capacity) text += fitted("  " + line + "\n");
  return text;
}

/// Whether there is nothing to do, and nothing in the way.
bool is_nothing(const plan::Plan& plan) {
  return plan.result == plan::Outcome::NoChange && plan.steps.empty() && plan.blocked.empty();
}

/// The collector of the inputs may have stopped, and an old report would hide a new problem.
bool report_needs_attention(const engine::Response& response) {
  return response.health.value().verdict().needs_attention() ||
         contains(response.assumptions, engine::kInputTime, &CodedText::code);
}

Status write_response_metrics(const std::string& file, const engine::Response& response) {
  if (const auto& health = response.health) {
    const report::Labels cluster = cluster_labels(health->name_space, health->name, file);
    return replace_metrics(file, MetricSet::Health,
                           health_metrics(*health, cluster, report_needs_attention(response)));
  }

  const plan::Plan& plan = response.plan.value();
  const auto text_of_cluster = [&](std::string_view key) {
    const Value* value = plan.cluster.find(key);
    return value != nullptr && value->is_string() ? *value->get<std::string>() : "";
  };
  report::Metrics metrics;
  report::add_plan(plan, metrics);
  metrics.label_all(cluster_labels(text_of_cluster("namespace"), text_of_cluster("name"), file));
  return replace_metrics(file, MetricSet::Plan, metrics);
}

Status write_html_report(const std::string& file, const engine::Response& response) {
  return write_file(file, report::plan_to_html(response.plan.value()));
}

Status write_saved_plan(const std::string& file, const engine::Response& response) {
  return write_file(file, report::plan_to_json(response.plan.value()));
}

struct OutputFile {
  std::string option;
  const std::string& path;
  bool has_content;
  Status (*write)(const std::string&, const engine::Response&);
};

}  // namespace

bool is_news(const plan::Plan& plan, const report::Review& review, const cli::ExitPolicy& policy) {
  return report::needs_attention(plan, review) || policy.rejects(review.level);
}

engine::OrErrors<void> Output::write_directories(const engine::Response& response) const {
  const auto warn = [&](const std::vector<std::string>& warnings) {
    for (const std::string& warning : warnings)
      streams_.err(fmt::format("{}: warning: {}\n", program_.tool, warning));
  };
  const auto reject = [&](const char* option, const Error& error) {
    return refusal({std::string(program_.directory_code), option, error.message, error.place});
  };

  warn(response.file_warnings);
  if (!settings_.stage_directory.empty() &&
      (response.plan || !contains(settings_.inherited, "stages"))) {
    const auto warnings =
        replace_stages(settings_.stage_directory, response.stages.value_or(StateFiles()));
    if (!warnings) return reject("--stages", warnings.error());
    warn(*warnings);
  }
  if (response.state) {
    const auto warnings =
        replace_state(settings_.state_directory, *response.state, response.input_names);
    if (!warnings) return reject("--write-state", warnings.error());
    warn(*warnings);
  }
  return {};
}

engine::OrErrors<void> Output::write_files(const engine::Response& response) const {
  if (auto written = write_directories(response); !written) return written;

  const bool has_plan = response.plan.has_value();
  const std::array<OutputFile, 3> files{{
      {"report", settings_.report, has_plan, write_html_report},
      {"save-plan", settings_.saved_plan, has_plan, write_saved_plan},
      {"metrics", settings_.metrics, has_plan || response.health, write_response_metrics},
  }};
  for (const OutputFile& file : files) {
    if (file.path.empty()) continue;
    if (!file.has_content) {
      // A default for all subcommands is meant for those that can use it.
      if (!contains(settings_.inherited, file.option))
        streams_.err(fmt::format("{}: warning: --{} has no effect, because there is no plan\n",
                                 program_.tool, file.option));
    } else if (const Status written = file.write(file.path, response); !written) {
      return refusal({std::string(program_.file_code), "--" + file.option, written.error().message,
                      written.error().place});
    }
  }
  return {};
}

void Output::print_plan(const plan::Plan& plan, const engine::PlanDetails& details) const {
  const report::Review review = report::review_of(plan);
  const cli::ExitPolicy policy = settings_.policy();
  const bool expects_silence = settings_.quiet_if_nothing && is_nothing(plan);
  if (expects_silence && !is_news(plan, review, policy)) return;

  streams_.out(rendered(settings_, plan, details));
  // These two formats have only the steps.
  if (plan.goal && (settings_.format == Format::Brief || settings_.format == Format::Shell)) {
    streams_.err(fmt::format("{}: goal: {}\n", program_.tool, visible(plan.goal->text)));
    for (const report::RemarkLine& line : report::goal_lines(*plan.goal))
      streams_.err_verbatim("  " + visible(line.text) + "\n");
  }
  // The brief format of a TiDB drain is its summary, which has the verdict.
  if (settings_.format == Format::Brief && (details.brief || plan.system != plan::System::Tidb)) {
    // No step shows why --fail-on failed, or why --quiet-if-nothing must not be silent.
    const bool needs_reason = policy.rejects(review.level) || expects_silence;
    tell_dangers(program_.tool, brief_detail(settings_, needs_reason, streams_), plan, streams_);
  }
}

void Output::print_remarks(const engine::Response& response) const {
  for (const CodedText& note : response.notes)
    streams_.err(fmt::format("{}: note: {}: {}\n", program_.tool, note.code, note.text));

  const bool shows_health =
      response.health && settings_.format == Format::Text && settings_.file.empty();
  const auto is_shown = [&](const CodedText& assumption) {
    return (response.health && is_about_directory(assumption.code)) ||
           (shows_health &&
            contains(response.health->conditions, assumption.text, &judge::Condition::text));
  };
  for (const CodedText& assumption : response.assumptions) {
    if (!is_shown(assumption))
      streams_.err(fmt::format("{}: assumed: {}\n", program_.tool, visible(assumption.text)));
  }
}

void Output::print(const engine::Response& response) const {
  const bool may_be_silent = settings_.quiet_if_nothing;
  if (const auto& plan = response.plan) {
    print_plan(*plan, response.details);
    const bool shows_notes = settings_.format == Format::Text && settings_.file.empty() &&
                             !may_be_silent && plan->system != plan::System::Pool;
    if (!shows_notes) print_remarks(response);
    return;
  }

  // A file sends no mail, and would otherwise keep the report of an earlier run.
  const judge::HealthVerdict verdict = response.health.value().verdict();
  if (may_be_silent && settings_.file.empty() && !report_needs_attention(response) &&
      !settings_.policy().rejects(cli::standing_of(verdict.health()).level))
    return;
  streams_.out(present_health(settings_, *response.health));
  print_remarks(response);
}

Answer Output::deliver(const engine::Response& response,
                       const std::optional<OwnReport>& own) const {
  if (const auto written = write_files(response); !written) return std::unexpected(written.error());

  cli::Standing standing;
  if (own) {
    streams_.out(own->text);
    print_remarks(response);
    standing = own->standing;
  } else {
    print(response);
  }

  if (response.plan) standing = cli::standing_of(*response.plan);
  if (response.health) standing = cli::standing_of(response.health->verdict().health());
  return cli::exit_status(standing, settings_.policy());
}

}  // namespace ballast::operators
