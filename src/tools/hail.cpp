// SPDX-License-Identifier: BSD-2-Clause
// hail: where new and evacuated instances go; Ganeti calls it as its allocator plugin.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>

#include "core/file.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/cli/hail.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/driver/tables.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/loading/tags.hpp"
#include "ganeti/loading/unlimited_units.hpp"
#include "ganeti/model/placement_rules.hpp"
#include "ganeti/model/verbose.hpp"
#include "tools/ganeti_tools.hpp"

namespace ballast::tools::hail {
namespace {

using namespace ganeti::cli;  // NOLINT(google-build-using-namespace): the tool is made of these

const Frame& frame() {
  static const Frame kFrame{
      {"hail",
       "",
       "Responds to one Ganeti allocator request, read from FILE or standard input (-).",
       {}},
      "file 1 1"};
  return kFrame;
}

RequestReading reading_of(const HailSettings& settings) {
  const bool is_replaced = settings.source.text_file || !settings.source.simulated.empty();
  return {settings.tool.always_answer, is_replaced,
          settings.tool.explain || settings.tool.always_answer};
}

/// The cluster that is worked on: the document's, unless another source replaces it; then the
/// request is understood on that one.
OrExit<ganeti::Snapshot> choose_cluster(ganeti::IallocatorDocument& document,
                                        const HailSettings& settings, Output& output) {
  const std::vector<ganeti::Instance*> newcomers = ganeti::new_instances(document.request);
  if (const RequestReading how = reading_of(settings); how.is_replaced) {
    auto other = load_snapshot(settings, output, newcomers);
    if (!other) return other;
    ganeti::adopt_request_tags(*other, document.request, document.snapshot.cluster.symbols);
    Status resolved = rebind_request(document.request, document.snapshot.cluster, other->cluster);
    if (resolved) resolved = document.resolve_disks(other->cluster, document.request);
    if (!resolved) return std::unexpected(refuse_request(resolved.error().message, how, output));
    return other;
  }
  ganeti::use_unlimited_units(document.snapshot.cluster, newcomers);
  if (const auto known = check_default_storage(document.snapshot, settings.load, output); !known)
    return std::unexpected(known.error());
  if (const auto measured = apply_monitoring(document.snapshot, settings, output); !measured)
    return std::unexpected(measured.error());
  if (const auto ruled = apply_rules(document.snapshot, settings.limits, output, newcomers); !ruled)
    return std::unexpected(ruled.error());
  document.snapshot.cluster.is_saved_in_full = needs_parameters(document.snapshot.cluster);
  return std::move(document.snapshot);
}

void print_answer(const std::string& line, Output& output) {
  output.say(line);
  output.flush();
}

Exit finish(const ganeti::Snapshot& snapshot, const HailSettings& settings,
            const ganeti::AllocatorAnswer& answer, Output& output) {
  if (settings.output.node_fields) {
    output.listing(node_listing(snapshot.cluster, answer.state, answer.nodes,
                                *settings.output.node_fields, "Final cluster status:"));
  }
  if (!settings.output.save_file) return ballast::cli::kDone;
  const std::string path = *settings.output.save_file + ".post-ialloc";
  const auto saved = save_answer(snapshot, answer, path, output);
  return saved ? ballast::cli::kDone : saved.error();
}

/// What the reference tells at these verbosities about what it works on.
void tell_input(const ganeti::Snapshot& snapshot, const ganeti::Request& request, int verbosity,
                Output& output) {
  if (verbosity <= 1) return;
  output.listing(
      fmt::format("Received request: {}\n", shown_of(request, snapshot.cluster.symbols)));
  if (verbosity > 2) {
    const auto since_1970 = std::chrono::system_clock::now().time_since_epoch();
    const std::int64_t now = std::chrono::duration_cast<std::chrono::seconds>(since_1970).count();
    output.listing(fmt::format("Received cluster data: {}\n",
                               shown_cluster_data(snapshot.cluster, snapshot.state, now)));
  }
  if (ganeti::is_dedicated(snapshot.cluster, request))
    output.note("Allocation on a dedicated cluster; using lost-allocations metrics.\n");
}

/// On standard error, beside the unchanged answer; as a page where nothing that exists moves.
OrExit<void> explain(const ganeti::Snapshot& snapshot, const ganeti::Request& request,
                     const HailSettings& settings, const PlanWish& wish, Output& output) {
  if (!settings.tool.explain && !wish.explanation_file && settings.output.verbosity <= 1) return {};
  const bool is_whole = settings.tool.explain || wish.explanation_file;
  const ganeti::AllocatorOptions options = allocator_options(settings);
  const auto all =
      ganeti::explain_request(snapshot.cluster, snapshot.state, request, options, is_whole);
  if (settings.tool.explain) output.note(strange_names_text(snapshot.cluster, request, options));
  if (settings.tool.explain || settings.output.verbosity > 1) {
    // The table goes to standard error, while the response is often redirected.
    const ScopedWidth for_errors(STDERR_FILENO);
    output.note(request_explanation(snapshot.cluster, all, settings.tool.explain));
  }
  if (wish.explanation_file) {
    report::Document document = request_document(snapshot, all);
    document.options = with_recorded(shaping_options(settings), hail_table, settings);
    document.options.set("request", std::string(request_name(request)));
    const auto written = write_file_raw(*wish.explanation_file, report::document_to_json(document));
    if (!written)
      return std::unexpected(output.fail_on_file(*wish.explanation_file, written.error()));
  }
  if (!settings.tool.explain || !settings.output.report_file || has_plan(request)) return {};
  return write_html(
      report::document_to_html(request_document(snapshot, all), request_page(snapshot, all)),
      *settings.output.report_file, output);
}

/// Ganeti discards the standard error of its allocator, but shows the "info" of a failed request.
void add_storage_info(ganeti::AllocatorAnswer& found, const ganeti::Snapshot& snapshot,
                      const ganeti::Request& request, const std::string& staleness) {
  const bool explains = !found.success && !snapshot.cluster.storage_file.empty();
  std::string more = explains ? storage_shortage_text(snapshot, request) : "";
  if (!staleness.empty()) more += " Warning: " + staleness;
  if (!more.empty()) found.info += "." + more;
}

/// The plan is made before the answer is printed: where it does not hold, nothing is.
Exit answer(ganeti::Snapshot& snapshot, const ganeti::Request& request,
            const HailSettings& settings, const PlanWish& wish, const std::string& staleness,
            Output& output) {
  tell_input(snapshot, request, settings.output.verbosity, output);
  if (settings.output.node_fields) {
    output.listing(node_listing(snapshot.cluster, snapshot.state,
                                whole_part(snapshot.cluster).nodes, *settings.output.node_fields,
                                "Initial cluster status:"));
  }
  if (settings.output.save_file) {
    const auto saved =
        save_cluster(snapshot.cluster, snapshot.state, *settings.output.save_file + ".pre-ialloc",
                     "before iallocator run", output);
    if (!saved) return saved.error();
  }
  ganeti::AllocatorAnswer found = ganeti::answer_request(snapshot.cluster, snapshot.state, request,
                                                         allocator_options(settings));
  if (found.dies_at_key && settings.tool.always_answer) {
    print_answer(refusal_line(fmt::format("node or instance number {} is needed and does not exist",
                                          *found.dies_at_key)),
                 output);
    return ballast::cli::kDone;
  }
  if (found.dies_at_key) {
    return output.fail(
        fmt::format("{}: the request needs node or instance number {}, which does not exist\n",
                    output.program(), *found.dies_at_key));
  }
  if (const auto told = explain(snapshot, request, settings, wish, output); !told)
    return told.error();
  const auto planned = write_answer_plan(wish, settings, snapshot, request, found, output);
  if (!planned) return planned.error();
  add_storage_info(found, snapshot, request, staleness);
  print_answer(answer_line(snapshot.cluster, found), output);
  const Exit finished = finish(snapshot, settings, found, output);
  return finished == ballast::cli::kDone ? *planned : finished;
}

}  // namespace

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  PlanWish wish;
  auto started = start_tool(frame(), hail_table, invocation, streams, hail_file_table(wish));
  if (!started) return started.error();
  const HailSettings& settings = started->settings;
  Output output(streams, "hail", invocation.program, Format::Text);
  if (started->arguments.empty()) {
    return output.with_hint(
        output.fail_with("This program needs an input file."),
        "Give the file with Ganeti's allocator request, or - for standard input.");
  }
  if (started->arguments.size() > 1) {
    return output.with_hint(output.fail_with("Only one argument is accepted (the input file)"),
                            "hail answers one request. A snapshot needs -t, and the value of -p "
                            "must be attached: -pFIELDS.");
  }
  RequestReading how = reading_of(settings);
  std::string staleness;
  if (!how.is_replaced) {
    how.prepare = [&](ganeti::Snapshot& current) {
      return apply_storage_file(current, settings, true, output).transform([&](std::string text) {
        staleness = std::move(text);
      });
    };
  }
  auto document = read_request_file(started->arguments.front(), settings.load, how, output);
  if (!document) return document.error();
  auto snapshot = choose_cluster(*document, settings, output);
  if (!snapshot) return snapshot.error();
  if (!settings.limits.reserves.empty()) {
    if (const auto limited = apply_limits(*snapshot, settings.limits, output); !limited)
      return limited.error();
  }
  if (wish.file || wish.explanation_file || settings.output.report_file || settings.tool.explain) {
    if (const auto unique = need_unique_names(*snapshot, output); !unique) return unique.error();
  }
  const auto checked = check_plan_wish(wish, settings, document->request, output);
  if (!checked) return checked.error();
  return answer(*snapshot, document->request, settings, wish, staleness, output);
}

}  // namespace ballast::tools::hail
