// SPDX-License-Identifier: BSD-2-Clause
#include "tools/hplan_diff.hpp"

#include "core/input.hpp"
#include "core/strings.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/output.hpp"
#include "operators/engine/earlier_values.hpp"
#include "report/document_page.hpp"
#include "report/formats.hpp"

#include "cli/exit_policy.hpp"
#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/terminal_layout.hpp"
#include "plan/diff.hpp"
#include "report/text/words.hpp"
#include "report/verdict/causes.hpp"
#include "report/verdict/facts.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"
#include "tools/hplan_states.hpp"

#include <fmt/format.h>

#include <filesystem>

#include <algorithm>
#include <optional>
#include <utility>

namespace ballast::tools {
namespace {

/// A plan as it was read, or of a snapshot only what there is.
struct Side : ComparedState {
  bool is_plan = false;
};

/// Why the two sides seem to describe different clusters. Empty if they do not.
std::string sign_of_other_cluster(const plan::Plan& first, const plan::Plan& second) {
  if (first.system == plan::System::Ganeti) {
    const auto* nodes = first.before.get<ValueMap>();
    const auto is_shared = [&](const auto& node) {
      return second.before.find(node.first) != nullptr;
    };
    const bool are_apart = nodes != nullptr && !nodes->empty() && second.before.is_map() &&
                           std::ranges::none_of(*nodes, is_shared);
    return are_apart ? "they have no node in common" : "";
  }
  for (const char* key : {"name", "namespace", "uid", "cluster_id"}) {
    const Value* one = first.cluster.find(key);
    const Value* other = second.cluster.find(key);
    if (one == nullptr || other == nullptr || plan::equivalent(*one, *other)) continue;
    return fmt::format("the {} is {} in the first and {} in the second", key_in_words(key),
                       ballast::quoted(report::value_text(*one)),
                       ballast::quoted(report::value_text(*other)));
  }
  return "";
}

/// What happened between two snapshots of a Ganeti cluster, with one line for each event.
class GanetiEvents {
 public:
  GanetiEvents(const plan::Diff& diff, const plan::Plan& first, const plan::Plan& second)
      : diff_(diff), first_(first), second_(second) {
    for (const plan::Drift& drift : diff.summary) add_node_event(drift);
    for (const CodedText& condition : diff.appeared)
      lines_.push_back("New problem: " + condition.text);
    for (const CodedText& condition : diff.ended) lines_.push_back("Resolved: " + condition.text);
    for (const plan::Drift& drift : diff.objects) add_object_event(drift);
  }

  [[nodiscard]] std::string headline() const {
    std::vector<std::string> parts = mapped(tallies_, [](const Tally& tally) {
      const std::size_t count = tally.names.size();
      return fmt::format("{} {}{}", counted(count, tally.noun),
                         tally.event.is_passive ? of_count(count, "was ", "were ") : "",
                         tally.event.verb);
    });
    if (!parts.empty()) return report::joined_with_and(parts);

    if (!diff_.appeared.empty())
      parts.push_back(counted(diff_.appeared.size(), "condition") + " appeared");
    if (!diff_.ended.empty()) parts.push_back(counted(diff_.ended.size(), "condition") + " ended");
    return parts.empty() ? "Only the usage of the nodes changed" : report::joined_with_and(parts);
  }

  [[nodiscard]] std::string text(bool is_verbose) const {
    std::string text =
        headline() + (lines_.empty() && !is_verbose ? " (-v: the numbers).\n" : ".\n");
    if (!lines_.empty()) text += "\n";
    const report::ShortNames names(all_names());
    for (const std::string& line : lines_)
      text += "  " + report::one_line(names.shorten(line)) + "\n";

    plan::Diff numbers;
    numbers.margins = diff_.margins;
    numbers.summary =
        filtered(diff_.summary, [](const plan::Drift& one) { return !one.figure.empty(); });
    if (is_verbose && !numbers.is_empty())
      text += "\n" + names.shorten(report::diff_to_text(numbers, first_, second_));
    return text;
  }

 private:
  struct Event {
    std::string_view verb;
    bool is_passive = true;
  };

  struct Tally {
    std::string noun;
    Event event;
    std::vector<std::string> names;
  };

  /// Returns false if the event is already counted for this name.
  bool count(const std::string& noun, Event event, const std::string& name) {
    Tally* tally = find_where(tallies_, [&](const Tally& one) {
      return one.noun == noun && one.event.verb == event.verb;
    });
    if (tally == nullptr) tally = &tallies_.emplace_back(Tally{noun, event, {}});
    // The differences of one object follow each other.
    if (!tally->names.empty() && tally->names.back() == name) return false;
    tally->names.push_back(name);
    return true;
  }

  void add_node_event(const plan::Drift& drift) {
    if (drift.figure.empty()) {
      const std::string_view verb = drift.planned.is_null() ? "added" : "removed";
      count("node", {verb}, drift.name);
      lines_.push_back(fmt::format("Node {} was {}", drift.name, verb));
      return;
    }
    // The conditions name such a node.
    if (drift.figure == "offline") {
      count("node", {drift.found.is_null() ? "came back" : "went offline", false}, drift.name);
      return;
    }
    // A node that is down reports a size of 0.
    const auto before = report::gauge_of(drift.planned);
    const auto after = report::gauge_of(drift.found);
    if (!before || !after || before->total == after->total || before->total == 0 ||
        after->total == 0)
      return;
    count("node", {"resized"}, drift.name);
    lines_.push_back(fmt::format("Node {}: {} {} -> {}", drift.name,
                                 report::words_of_key(drift.figure), size_text(before->total),
                                 size_text(after->total)));
  }

  void add_object_event(const plan::Drift& drift) {
    const plan::DriftChange change = plan::change_of(drift);
    if (change == plan::DriftChange::Moved) return add_move(drift.name);
    if (change == plan::DriftChange::Changed) {
      count(drift.kind, {drift.kind == "instance" ? "resized" : "changed"}, drift.name);
      lines_.push_back(
          fmt::format("{}: {} {} -> {}", drift.name, report::words_of_key(drift.figure),
                      amount(drift.figure, &drift.planned), amount(drift.figure, &drift.found)));
      return;
    }

    const bool is_new = change == plan::DriftChange::Came;
    const Value& instance = is_new ? drift.found : drift.planned;
    count(drift.kind, {is_new ? "added" : "removed"}, drift.name);
    lines_.push_back(fmt::format("{} was {} {} (memory {}, disk {}, vCPUs {})", drift.name,
                                 is_new ? "added on" : "removed from", nodes_of(instance),
                                 amount("memory_bytes", instance.find("memory_bytes")),
                                 amount("disk_bytes", instance.find("disk_bytes")),
                                 amount("vcpus", instance.find("vcpus"))));
  }

  /// Two snapshots show only the result of a move. It was a failover if the old primary is down.
  void add_move(const std::string& name) {
    const Value& before = *first_.objects.find("instance")->find(name);
    const Value& after = *second_.objects.find("instance")->find(name);
    const std::string from = amount("primary", before.find("primary"));
    const std::string to = amount("primary", after.find("primary"));
    const bool is_failover = from != to && is_down(from);

    const std::string_view verb = is_failover ? "failed over" : "moved";
    if (count("instance", {verb, false}, name))
      lines_.push_back(
          fmt::format("{} {} from {} to {}", name, verb, nodes_of(before), nodes_of(after)));
  }

  [[nodiscard]] bool is_down(const std::string& name) const {
    const Value* node = second_.before.find(name);
    if (node == nullptr || node->find("offline") == nullptr) return false;
    const auto memory = report::gauge_of(*node->find("memory_bytes"));
    return !memory || memory->total == 0;
  }

  static std::string amount(std::string_view key, const Value* value) {
    if (value == nullptr || value->is_null()) return "none";
    return key.ends_with("_bytes") ? size_text(report::number_in(*value))
                                   : report::value_text(*value);
  }

  /// "PRIMARY:SECONDARY", as in the steps of a plan.
  static std::string nodes_of(const Value& instance) {
    const Value* secondary = instance.find("secondary");
    return amount("primary", instance.find("primary")) +
           (secondary == nullptr ? "" : ":" + report::value_text(*secondary));
  }

  [[nodiscard]] std::vector<std::string> all_names() const {
    std::vector<std::string> names = mapped(diff_.objects, &plan::Drift::name);
    for (const plan::Plan* side : {&first_, &second_}) {
      if (const auto* nodes = side->before.get<ValueMap>())
        append_all(names, mapped(*nodes, &ValueMap::value_type::first));
    }
    return names;
  }

  const plan::Diff& diff_;
  const plan::Plan& first_;
  const plan::Plan& second_;
  std::vector<Tally> tallies_;
  std::vector<std::string> lines_;
};

class Differ {
 public:
  Differ(const ganeti::cli::Settings& settings, const cli::PlanOutput& output,
         cli::Streams& streams)
      : settings_(settings),
        wish_(output),
        streams_(streams),
        output_(streams, "hplan", "hplan", output.format) {}

  int run(const std::string& first_file, const std::string& second_file, DiffOptions options) {
    const auto first = read(first_file);
    if (!first) return first.error();
    const auto second = read(second_file);
    if (!second) return second.error();
    if (first->is_plan != second->is_plan) {
      const std::string& plan = first->is_plan ? first_file : second_file;
      return failure(
          {fmt::format("{} is a plan, but the other file is not; give two plans or two snapshots",
                       plan),
           {}});
    }
    if (first->plan.system != second->plan.system)
      return failure({"the two files describe different systems and cannot be compared", {}});
    if (const std::string sign = sign_of_other_cluster(first->plan, second->plan); !sign.empty())
      streams_.err(
          fmt::format("hplan: warning: the two sides describe different clusters: {}\n", sign));

    plan::Diff diff = plan::diff_of(first->plan, second->plan);
    diff.is_of_plans = first->is_plan;
    if (!diff.is_of_plans) diff.summary_end.clear();
    compare_conditions(*first, *second, diff);
    // A file sends no mail, and would otherwise keep the differences of an earlier run.
    if (options.quiet_if_nothing && diff.is_empty() && !wish_.file) return cli::kDone;

    engine::EarlierValues earlier;
    if (diff.is_of_plans && !options.shows_values) {
      earlier.add(first->plan);
      earlier.add(second->plan);
    }
    streams_.out(
        text_of(earlier.hidden(diff), earlier.hidden(first->plan), earlier.hidden(second->plan)));
    return cli::exit_status({.has_work = !diff.is_empty()}, cli::policy_of(wish_));
  }

 private:
  [[nodiscard]] std::string text_of(const plan::Diff& diff, const plan::Plan& first,
                                    const plan::Plan& second) const {
    if (wish_.is_json()) return report::diff_to_json(diff, first, second);
    std::optional<GanetiEvents> events;
    if (first.system == plan::System::Ganeti && !diff.is_of_plans && !diff.is_empty())
      events.emplace(diff, first, second);
    if (wish_.format == Format::Text || wish_.format == Format::Brief)
      return fitted(events ? events->text(wish_.verbose)
                           : report::diff_to_text(diff, first, second));

    report::DocumentPage page{events ? events->headline() : report::diff_summary(diff), "", {}};
    page.nodes.before = first.before;
    page.nodes.after = second.before;
    page.nodes.objects = second.objects;
    const report::Document document = report::diff_document(diff, first, second);
    return cli::render_document(document, page, wish_.format);
  }

  int failure(const Error& error) {
    return cli::report_failure(streams_, "hplan", error, wish_.is_json());
  }

  ganeti::cli::OrExit<Side> read(const std::string& file) {
    std::error_code ignored;
    if (std::filesystem::is_directory(file, ignored)) return state(file);
    const auto text = read_input(file);
    if (!text) return std::unexpected(failure(text.error()));
    const auto first = text->find_first_not_of(" \t\r\n");
    const bool is_json = first != std::string::npos && (*text)[first] == '{';
    if (!is_json || text->find("\"ballast-plan\"") == std::string::npos)
      return is_operator_state(file, *text) ? state(file) : snapshot(file, is_json);
    auto plan = report::plan_from_json(*text, file);
    if (!plan) return std::unexpected(failure(plan.error()));
    return Side{{std::move(plan->plan)}, true};
  }

  ganeti::cli::OrExit<Side> state(const std::string& path) {
    auto read = operator_state(path);
    if (!read) return std::unexpected(failure(read.error()));
    return Side{std::move(*read), false};
  }

  ganeti::cli::OrExit<Side> snapshot(const std::string& file, bool is_request) {
    ganeti::cli::Settings settings = settings_;
    settings.source = {};
    (is_request ? settings.source.allocator_file : settings.source.text_file) = file;
    const auto loaded = ganeti::cli::load_snapshot(settings, output_);
    if (!loaded) return std::unexpected(loaded.error());
    if (const auto unique = ganeti::cli::need_unique_names(*loaded, output_); !unique)
      return std::unexpected(unique.error());
    return Side{ganeti_state(loaded->cluster, loaded->state), false};
  }

  const ganeti::cli::Settings& settings_;
  const cli::PlanOutput& wish_;
  cli::Streams& streams_;
  ganeti::cli::Output output_;
};

}  // namespace

int run_diff(const std::string& first, const std::string& second,
             const ganeti::cli::Settings& settings, const cli::PlanOutput& output,
             DiffOptions options, cli::Streams& streams) {
  return Differ(settings, output, streams).run(first, second, options);
}

}  // namespace ballast::tools
