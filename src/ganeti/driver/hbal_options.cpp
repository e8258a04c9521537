// SPDX-License-Identifier: BSD-2-Clause
// The options of hbal.
#include <fmt/format.h>

#include <array>
#include <utility>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/backend/simulate.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/model/storage_units.hpp"
#include "plan/estimate.hpp"

namespace ballast::ganeti::cli {

HbalSettings::HbalSettings() {
  // Job sets, as in htools, start all of their transfers at once.
  request.limits.window.parallel = plan::kAllTransfers;
}

bool HbalSettings::has_other_aim() const {
  return tool.room || tool.only_storage ||
         request.aims_at<aim::Recovery, aim::Repair, aim::RoutineRepair, aim::Relief>();
}

// clang-format off
OptionTable hbal_table(HbalSettings& s) {
  Window& window = s.request.limits.window;
  return {
      {"first-job-group", "hbal:11", kOutputHeading, InPlan::No,
       field::flag(s.tool.first_job_group), "print or execute only the first job set"},
      {"explain", "hbal", common(kTaskHeading), InPlan::No,
       any_text(s.tool.explained_instance, "NAME", "oneinstance").then([&s] { s.load.speaks_by_name = true; }),
       "explain whether an instance can move, a node (or node=NAME) can be drained, or what limits the balance (group)"},
      {"parallel", "hbal", kOutputHeading, InPlan::Recorded,
       field::integer(window.parallel, "N", {1, plan::kAllTransfers}).then([&window] { window.by_dependencies = true; })
           .recorded_as([&window] { return window.by_dependencies ? Value(window.parallel) : Value(); }),
       "run steps by dependencies, not job sets, with N copies or live migrations at a time (with --minimize or --recover: 4)"},
  };
}
// clang-format on

// The options of hbal that shape what the plan is searched for.

namespace {

/// A number that is at least 0.
Status set_amount(double& target, MaybeText value) {
  double number = 0;
  if (Status read = set_double(number, "number", value); !read) return read;
  if (!(number >= 0))
    return fail(fmt::format("{}: expected a number of at least 0", quoted(value.value_or(""))));
  target = number;
  return {};
}

Status set_price(std::optional<double>& target, MaybeText value) {
  double price = 0;
  if (Status read = set_amount(price, value); !read) return read;
  target = price;
  return {};
}

template <class T>
Status set_count(T& target, MaybeText value) {
  std::int64_t number = 0;
  if (Status read = set_int(number, "number", value); !read) return read;
  if (number < 0)
    return fail(fmt::format("{}: expected a number of at least 0", quoted(value.value_or(""))));
  target = static_cast<T>(number);
  return {};
}

Status set_size(std::optional<std::int64_t>& target_mib, MaybeText value) {
  const auto size = parse_size(value.value_or(""));
  if (!size) return fail(size.error());
  if (*size < 0)
    return fail(fmt::format("{}: expected a number of at least 0", quoted(value.value_or(""))));
  target_mib = *size;
  return {};
}

/// Seconds, or with a unit: s, m, h, d.
Status set_time(std::optional<std::int64_t>& target, MaybeText value) {
  std::string_view text = value.value_or("");
  double factor = 1;
  constexpr std::array kUnits{std::pair('s', 1.0), std::pair('m', 60.0), std::pair('h', 3600.0),
                              std::pair('d', 86400.0)};
  for (const auto& [unit, seconds] : kUnits) {
    if (text.size() < 2 || text.back() != unit) continue;
    factor = seconds;
    text.remove_suffix(1);
    break;
  }
  const auto number = parse_double("time", text);
  if (!number || !(*number >= 0 && *number * factor <= 1e12))
    return fail(
        fmt::format("{}: expected a time such as 7200, 90m or 2h", quoted(value.value_or(""))));
  target = static_cast<std::int64_t>(*number * factor);
  return {};
}

Status set_share(double& percent, MaybeText value) {
  if (value && value->ends_with('%')) value->remove_suffix(1);
  double number = 0;
  if (Status read = set_amount(number, value); !read) return read;
  if (number > 100)
    return fail(
        fmt::format("{}: expected a percentage of at most 100", quoted(value.value_or(""))));
  percent = number;
  return {};
}

Status set_unit(std::optional<StorageKey>& unit, MaybeText value) {
  const std::string_view text = value.value_or("");
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos || slash == 0 || slash + 1 == text.size())
    return fail(fmt::format("{}: expected TYPE/KEY", quoted(text)));
  unit = StorageKey{canonical_storage_type(text.substr(0, slash)),
                    std::string(text.substr(slash + 1))};
  return {};
}

/// The default of --parallel with --minimize. It is low because the copies share the network.
constexpr std::int64_t kDefaultParallelCopies = 4;

void note_task(HbalSettings& settings, std::string_view option) {
  settings.tool.tasks.push_back(option);
}

/// --recover and --minimize run their steps by dependencies instead of job sets.
void use_dependencies(HbalSettings& settings) {
  Window& window = settings.request.limits.window;
  if (!window.by_dependencies) window.parallel = kDefaultParallelCopies;
  window.by_dependencies = true;
}

/// Makes the search the aim, unless an option has chosen another one.
void want_search(HbalSettings& settings, bool is_optional) {
  MoveAim& chosen = settings.request.aim;
  if (std::holds_alternative<aim::Greedy>(chosen)) chosen = aim::LowerScore{.is_optional = true};
  if (auto* lower = std::get_if<aim::LowerScore>(&chosen)) lower->is_optional &= is_optional;
}

template <class Aim>
Option aim_flag(HbalSettings& settings, std::string_view option) {
  return field::action([&settings, option] {
           settings.request.aim = Aim{};
           note_task(settings, option);
         })
      .recorded_as([&settings] { return settings.request.aims_at<Aim>(); });
}

Option relief_value(HbalSettings& settings) {
  const auto read = [&settings](MaybeText value) {
    return parse_thresholds(value.value_or("")).transform([&](const Thresholds& levels) {
      settings.request.aim = aim::Relief{levels};
      note_task(settings, "--only-above");
    });
  };
  return field::custom("RESOURCE=SHARE%,...", "string", read)
      .as_list(ListKind::Joined)
      .recorded_as([&settings] {
        const auto* relief = std::get_if<aim::Relief>(&settings.request.aim);
        return relief == nullptr ? Value() : Value(to_string(relief->levels));
      });
}

Option room_value(HbalSettings& settings) {
  std::optional<RoomRequest>& room = settings.tool.room;
  const auto read = [&room](MaybeText value) {
    return parse_room(value.value_or("")).transform([&](RoomRequest given) {
      room = std::move(given);
    });
  };
  return field::custom("SPEC", "string", read)
      .as_list(ListKind::Joined)
      .then([&settings] { note_task(settings, "--make-room"); })
      .recorded_as([&room] {
        if (!room) return Value();
        return Value(room->is_simple() ? to_string(*room) : room->text);
      });
}

Option minimize_value(HbalSettings& settings) {
  const auto choose = [&settings](std::size_t word) {
    const auto aims = std::to_array<MoveAim>(
        {aim::LeastEffort{Minimized::Time}, aim::LeastEffort{Minimized::Data}, aim::Headroom{}});
    settings.request.aim = aims.at(word);
    note_task(settings, "--minimize");
    use_dependencies(settings);
  };
  return ballast::cli::choice_option("", {"time", "data", "cost"}, "", choose)
      .recorded_as([&request = settings.request] {
        if (const auto* least = std::get_if<aim::LeastEffort>(&request.aim))
          return Value(least->effort == Minimized::Time ? "time" : "data");
        return request.aims_at<aim::Headroom>() ? Value("cost") : Value();
      });
}

// clang-format off
OptionTable aim_table(HbalSettings& s) {
  Window& window = s.request.limits.window;
  return {
      {"stop-at", "hbal", kLimitHeading, InPlan::Recorded,
       field::parsed(s.request.search.stop_at_percent, "PERCENT", "float", set_share), "stop at this percentage of the full gain (default 100)"},
      {"only-storage", "hbal", kTaskHeading, InPlan::Recorded,
       field::parsed(s.tool.only_storage, "TYPE/KEY", "string", set_unit).then([&s] { note_task(s, "--only-storage"); }),
       "balance only this storage unit, regardless of the score"},
      {"max-time", "hbal", common(kLimitHeading), InPlan::Recorded,
       field::parsed(window.seconds, "TIME", "string", set_time).then([&s] { want_search(s, false); }), "limit the estimated time (2h, 90m or seconds)"},
      {"max-per-node", "hbal", kLimitHeading, InPlan::Recorded,
       field::parsed(window.per_node_mib, "SIZE", "string", set_size).then([&s] { want_search(s, true); }), "limit the data that each node sends, and that it receives"},
      {"since", "hbal", kLimitHeading, InPlan::Recorded,
       any_texts(s.tool.earlier_plans, "PLAN", "file"), "do not move the instances that this earlier JSON plan moves; repeatable"},
      {"keep", "hbal", kLimitHeading, InPlan::Recorded,
       field::parsed(s.tool.keep_seconds, "TIME", "string", set_time), "with --since: ignore plan files older than TIME (7d, 12h or seconds)"},
      {"repair", "hbal", common(kTaskHeading), InPlan::Recorded,
       aim_flag<aim::Repair>(s, "--repair"), "only fix violations, with the quickest moves"},
      {"recover", "hbal", common(kTaskHeading), InPlan::Recorded,
       aim_flag<aim::Recovery>(s, "--recover").then([&s] { use_dependencies(s); }), "start the instances of a crashed node, then restore the mirrors; to simulate a crash, use hcheck --what-if, not -O"},
      {"only-above", "hbal", kTaskHeading, InPlan::Recorded,
       relief_value(s), "make only the moves that bring nodes below these levels of memory, disk or cpu"},
      {"make-room", "hbal", kTaskHeading, InPlan::Recorded,
       room_value(s), "find the fewest moves after which a new instance fits, as in memory=8g,disk=20g@ssd+1t@hdd,vcpus=2,template=drbd, or one can grow, as in instance=db,memory=+8g,disk1=2t"},
  };
}

OptionTable improvement_table(HbalSettings& s) {
  ImproveOptions& improve = s.request.search;
  BudgetLimits& limits = s.request.limits;
  // Every aim takes a limit, but only --minimize can be combined with the other options here.
  const auto limit = [&s] { want_search(s, false); };
  const auto search = [&s] { want_search(s, false); note_task(s, "--search"); };
  const auto explain_bound = [&s] { if (auto* lower = std::get_if<aim::LowerScore>(&s.request.aim)) lower->explains_bound = true; };
  const auto seconds = [&s] { return s.request.aims_at<aim::LowerScore>() && !s.has_other_aim() ? Value(s.request.search.seconds) : Value(); };
  return {
      Option{"minimize", "hbal", common(kTaskHeading), InPlan::Recorded,
       minimize_value(s),
       "cost: give every node as much free capacity as cheap moves can; time or data: reach the greedy score in the least time, or with the least data"}
          // Each of these would trade the score for something else, or make the plan depend on the clock.
          .excluding({"search", "explain-bound", "move-price", "data-price", "never-worse", "stop-at"}),
      {"search", "hbal", kTaskHeading, InPlan::Recorded,
       field::custom("SECONDS", "float", [&improve](MaybeText v) { return v ? set_amount(improve.seconds, v) : Status(); })
           .with_optional_value().then(search).recorded_as(seconds),
       "search for a better plan than the greedy one, for at most SECONDS (default 10)"},
      {"search-steps", "hbal", kTuneHeading, InPlan::Recorded,
       field::parsed(improve.trials, "N", "integer", set_count<std::int64_t>).then(search), "limit the search to N iterations, which gives the same plan on every machine"},
      {"seed", "hbal", kTuneHeading, InPlan::Recorded,
       field::parsed(improve.seed, "N", "integer", set_count<std::uint64_t>).then(search), "random seed of the search (default 1)"},
      {"explain-bound", "hbal", kTaskHeading, InPlan::No,
       field::action(search).then(explain_bound), "explain why no plan can reach a lower score"},
      {"move-price", "hbal", kTuneHeading, InPlan::Recorded,
       field::parsed(improve.move_price, "SCORE", "float", set_price).then(search), "minimum score gain for each step"},
      {"data-price", "hbal", kTuneHeading, InPlan::Recorded,
       field::parsed(improve.data_price, "SCORE", "float", set_price).then(search), "minimum score gain for each GiB copied"},
      {"max-steps", "hbal", kLimitHeading, InPlan::Recorded,
       field::parsed(limits.steps, "N", "integer", set_count<std::optional<std::int64_t>>).then(limit), "allow at most N steps, even if the greedy plan has fewer"},
      {"max-data", "hbal", common(kLimitHeading), InPlan::Recorded,
       field::parsed(limits.mib, "SIZE", "string", set_size).then(limit), "copy at most SIZE in total (500g, 2t or MiB)"},
      {"never-worse", "hbal", kLimitHeading, InPlan::Recorded,
       field::flag(improve.never_worse).then(search), "require the score to fall at every step"},
  };
}
// clang-format on

}  // namespace

OptionTable hbal_search_table(HbalSettings& settings) {
  return ballast::cli::joined_tables({aim_table(settings), improvement_table(settings)});
}

std::string conflicting_tasks(const HbalSettings& settings) {
  const auto is_given = [&](std::string_view option) {
    return contains(settings.tool.tasks, option);
  };
  std::vector<std::string_view> tasks;
  if (settings.tool.explained_instance) tasks.emplace_back("--explain");
  for (const char* option :
       {"--make-room", "--only-storage", "--recover", "--repair", "--only-above"}) {
    if (is_given(option)) tasks.emplace_back(option);
  }
  if (!tasks.empty() && !is_given("--repair") && settings.request.options.non_redundant_moves)
    tasks.emplace_back("--move-non-redundant");

  const bool has_limit_as_task =
      settings.request.aims_at<aim::LowerScore>() && !settings.has_other_aim();
  if (is_given("--minimize")) {
    tasks.emplace_back("--minimize");
  } else if (is_given("--search") || has_limit_as_task) {
    tasks.emplace_back("--search");
  }
  if (tasks.size() < 2) return "";
  return fmt::format("{} and {} cannot be used together", tasks[0], tasks[1]);
}

}  // namespace ballast::ganeti::cli
