// SPDX-License-Identifier: BSD-2-Clause
// The options of hbal.
#include <fmt/format.h>

#include <array>
#include <utility>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/backend/simulate.hpp"
#include "ganeti/driver/hbal.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/driver/room_spec.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/model/storage_units.hpp"
#include "plan/estimate.hpp"

namespace ballast::ganeti::cli {

// clang-format off
OptionTable hbal_table(HbalSettings& s) {
  return {
      {"first-job-group", "hbal:11", kOutputHeading, InPlan::No,
       field::flag(s.tool.first_job_group), "print or execute only the first job set"},
      {"explain", "hbal", common(kTaskHeading), InPlan::No,
       any_text(s.tool.explained_instance, "NAME", "oneinstance").then([&s] { s.load.speaks_by_name = true; }),
       "explain whether an instance can move, a node (or node=NAME) can be drained, or what limits the balance (group)"},
      {"parallel", "hbal", kOutputHeading, InPlan::Recorded,
       field::integer(s.output.parallel, "N", {1, plan::kAllTransfers}).then([&s] { s.tool.by_dependencies = true; })
           .recorded_as([&s] { return s.tool.by_dependencies ? Value(s.output.parallel) : Value(); }),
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

Status set_thresholds(Thresholds& thresholds, MaybeText value) {
  const auto read = parse_thresholds(value.value_or(""));
  if (!read) return fail(read.error());
  thresholds = *read;
  return {};
}

Status set_room(SearchWish& wish, MaybeText value) {
  const auto request = parse_room_request(value.value_or(""));
  if (!request) return fail(request.error());
  wish.room = request->room;
  wish.room_text = request->disks.empty() && request->instance.empty() ? "" : value.value_or("");
  return {};
}

// clang-format off
OptionTable aim_table(SearchWish& w) {
  // A limit asks for the search, unless there is another aim.
  const auto limit = [&w] { w.is_wanted = true; };
  return {
      {"stop-at", "hbal", kLimitHeading, InPlan::Recorded,
       field::parsed(w.stop_at_percent, "PERCENT", "float", set_share), "stop at this percentage of the full gain (default 100)"},
      {"only-storage", "hbal", kTaskHeading, InPlan::Recorded,
       field::parsed(w.only_storage, "TYPE/KEY", "string", set_unit), "balance only this storage unit, regardless of the score"},
      {"max-time", "hbal", common(kLimitHeading), InPlan::Recorded,
       field::parsed(w.max_seconds, "TIME", "string", set_time).then(limit), "limit the estimated time (2h, 90m or seconds)"},
      {"max-per-node", "hbal", kLimitHeading, InPlan::Recorded,
       field::parsed(w.max_per_node_mib, "SIZE", "string", set_size).then(limit), "limit the data that each node sends, and that it receives"},
      {"since", "hbal", kLimitHeading, InPlan::Recorded,
       any_texts(w.earlier_plans, "PLAN", "file"), "do not move the instances that this earlier JSON plan moves; repeatable"},
      {"keep", "hbal", kLimitHeading, InPlan::Recorded,
       field::parsed(w.keep_seconds, "TIME", "string", set_time), "with --since: ignore plan files older than TIME (7d, 12h or seconds)"},
      {"repair", "hbal", common(kTaskHeading), InPlan::Recorded,
       field::flag(w.repair), "only fix violations, with the quickest moves"},
      {"recover", "hbal", common(kTaskHeading), InPlan::Recorded,
       field::flag(w.recover), "after a crash: start the instances that are down, then restore the mirrors"},
      {"only-above", "hbal", kTaskHeading, InPlan::Recorded,
       field::custom("RESOURCE=SHARE%,...", "string", std::bind_front(set_thresholds, std::ref(w.only_above)))
           .as_list(ListKind::Joined).recorded_as([&w] { return to_string(w.only_above); }),
       "make only the moves that bring nodes below these levels of memory, disk or cpu"},
      {"make-room", "hbal", kTaskHeading, InPlan::Recorded,
       field::custom("SPEC", "string", std::bind_front(set_room, std::ref(w))).as_list(ListKind::Joined)
           .recorded_as([&w] { return w.room && w.room_text.empty() ? to_string(*w.room) : w.room_text; }),
       "find the fewest moves after which a new instance fits, as in memory=8g,disk=20g@ssd+1t@hdd,vcpus=2,template=drbd, or one can grow, as in instance=db,memory=+8g,disk1=2t"},
  };
}

OptionTable improvement_table(SearchWish& w) {
  ImproveOptions& improve = w.improve;
  const auto limit = [&w] { w.is_wanted = true; };
  const auto search = [&w] { w.is_wanted = w.is_more_than_limits = true; };
  const auto seconds = [&w] { return w.asks_for_search() && !w.minimized ? Value(w.improve.seconds) : Value(); };
  return {
      Option{"minimize", "hbal", common(kTaskHeading), InPlan::Recorded,
       field::choice(w.minimized, {{"time", Minimized::Time}, {"data", Minimized::Data}, {"cost", Minimized::Cost}}).then(search),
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
       field::flag(w.explains_bound).then(search), "explain why no plan can reach a lower score"},
      {"move-price", "hbal", kTuneHeading, InPlan::Recorded,
       field::parsed(improve.move_price, "SCORE", "float", set_price).then(search), "minimum score gain for each step"},
      {"data-price", "hbal", kTuneHeading, InPlan::Recorded,
       field::parsed(improve.data_price, "SCORE", "float", set_price).then(search), "minimum score gain for each GiB copied"},
      {"max-steps", "hbal", kLimitHeading, InPlan::Recorded,
       field::parsed(improve.max_steps, "N", "integer", set_count<std::optional<std::int64_t>>).then(limit), "allow at most N steps, even if the greedy plan has fewer"},
      {"max-data", "hbal", common(kLimitHeading), InPlan::Recorded,
       field::parsed(improve.max_data_mib, "SIZE", "string", set_size).then(limit), "copy at most SIZE in total (500g, 2t or MiB)"},
      {"never-worse", "hbal", kLimitHeading, InPlan::Recorded,
       field::flag(improve.never_worse).then(search), "require the score to fall at every step"},
  };
}
// clang-format on

}  // namespace

OptionTable hbal_search_table(SearchWish& wish) {
  return ballast::cli::joined_tables({aim_table(wish), improvement_table(wish)});
}

Value shaping_options(const SearchWish& wish) {
  return with_recorded(Value::map(), hbal_search_table, wish);
}

namespace {

bool set_spec_size(std::int64_t& target_mib, std::string_view text) {
  const auto size = parse_size(text);
  if (!size || *size < 0) return false;
  target_mib = *size;
  return true;
}

bool set_spec_count(std::int64_t& target, std::string_view text) {
  const auto number = parse_int("vcpus", text);
  if (!number || *number < 1) return false;
  target = *number;
  return true;
}

bool set_template(DiskTemplate& target, std::string_view text) {
  const auto disk_template = parse_disk_template(text);
  if (!disk_template) return false;
  target = *disk_template;
  return true;
}

bool set_part(RoomSpec& room, std::string_view part) {
  const std::size_t equals = part.find('=');
  if (equals == std::string_view::npos) return false;
  const std::string_view key = part.substr(0, equals);
  const std::string_view text = part.substr(equals + 1);
  if (key == "memory") return set_spec_size(room.memory_mib, text);
  if (key == "disk") return set_spec_size(room.disk_mib, text);
  if (key == "vcpus") return set_spec_count(room.vcpus, text);
  return key == "template" && set_template(room.disk_template, text);
}

bool set_growth(RoomRequest& request, std::string_view part) {
  const std::string_view key = part.substr(0, part.find('='));
  std::string_view text = part.substr(std::min(key.size() + 1, part.size()));
  if (key == "instance")
    return std::exchange(request.instance, std::string(text)).empty() && !text.empty();
  RoomRequest::Amount amount{0, text.starts_with('+')};
  if (amount.is_added) text.remove_prefix(1);
  if (!(key == "vcpus" ? set_spec_count : set_spec_size)(amount.value, text) ||
      amount.value > kMostDiskMib)
    return false;
  if (key == "memory") return !std::exchange(request.memory, amount);
  if (key == "vcpus") return !std::exchange(request.vcpus, amount);
  if (key == "disk") return request.grown_disks.emplace(std::nullopt, amount).second;
  if (!key.starts_with("disk")) return false;
  const auto number = parse_int("disk", key.substr(std::string_view("disk").size()));
  return number && *number >= 0 &&
         request.grown_disks.emplace(static_cast<std::size_t>(*number), amount).second;
}

}  // namespace

Result<RoomRequest> parse_room_request(std::string_view text) {
  RoomRequest request;
  std::vector<std::string_view> parts = split(text, ',');
  if (std::ranges::any_of(parts,
                          [](std::string_view part) { return part.starts_with("instance="); })) {
    for (const std::string_view part : parts) {
      if (!set_growth(request, part) || parts.size() == 1)
        return fail(
            fmt::format("cannot parse '{}': expected instance=NAME with memory=[+]SIZE, "
                        "diskN=[+]SIZE or vcpus=[+]N, each at most once",
                        part));
    }
    return request;
  }
  const auto is_disk = [](std::string_view part) { return part.starts_with("disk="); };
  const std::string disks = joined(filtered(parts, is_disk), "+", [](std::string_view part) {
    return part.substr(part.find('=') + 1);
  });
  if (disks.find_first_of("+@") != std::string::npos) {
    auto specs = parse_disks(disks);
    if (!specs) return fail(specs.error());
    request.disks = std::move(*specs);
    std::erase_if(parts, is_disk);
  }
  const auto room = parse_room(joined(parts, ","));
  if (!room) return fail(room.error());
  request.room = *room;
  return request;
}

Result<RoomSpec> parse_room(std::string_view text) {
  RoomSpec room;
  for (const std::string_view part : split(text, ',')) {
    if (set_part(room, part)) continue;
    return fail(fmt::format(
        "cannot parse '{}': expected memory=SIZE, disk=SIZE, vcpus=N or template=NAME", part));
  }
  if (room.memory_mib <= 0)
    return fail(fmt::format("'{}' does not specify the memory: expected memory=SIZE", text));
  return room;
}

std::string to_string(const RoomSpec& room) {
  return fmt::format("memory={},disk={},vcpus={},template={}", room.memory_mib, room.disk_mib,
                     room.vcpus, text_of(room.disk_template));
}

Instance instance_of(const RoomSpec& room) {
  Instance instance;
  instance.name = "(new)";
  instance.alias = "new instance";
  instance.memory_mib = room.memory_mib;
  instance.vcpus = room.vcpus;
  instance.disk_template = room.disk_template;
  if (room.disk_template == DiskTemplate::Diskless) return instance;
  Disk disk;
  disk.size_mib = room.disk_mib;
  instance.disks.push_back(disk);
  set_usual_takings(instance);
  // Ganeti asks the allocator for the metadata, too.
  instance.disk_mib = instance.disks.front().taken_mib;
  return instance;
}

}  // namespace ballast::ganeti::cli
