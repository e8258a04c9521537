// SPDX-License-Identifier: BSD-2-Clause
// The options and the plans of hail.
#include "ganeti/cli/hail.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "cli/exit_policy.hpp"
#include "core/file.hpp"
#include "core/result.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/text.hpp"
#include "ganeti/driver/delivery.hpp"
#include "ganeti/driver/load.hpp"
#include "ganeti/driver/option_tables.hpp"
#include "ganeti/explain/allocation.hpp"
#include "ganeti/model/lookup.hpp"
#include "ganeti/model/storage_units.hpp"
#include "report/formats.hpp"

namespace ballast::ganeti::cli {
namespace {

Status set_soft_errors(HailSettings& settings, MaybeText value) {
  if (value && *value != "all")
    return fail(fmt::format("Invalid choice '{}', pass 'all' or nothing", *value));
  settings.request.options.ignore_soft_errors = true;
  settings.tool.ignore_all_soft_errors = settings.tool.ignore_all_soft_errors || value.has_value();
  return {};
}

}  // namespace

// clang-format off
OptionTable hail_table(HailSettings& s) {
  return {
      {"ignore-soft-errors", "hail:7", kRuleHeading, InPlan::Recorded,
       field::custom("all", "none", std::bind_front(set_soft_errors, std::ref(s))).with_optional_value().recorded_as([&s] { return s.request.options.ignore_soft_errors; }),
       "ignore soft limits: policy ratios, N+1, low disk, tags; =all also ignores them on the secondary nodes of new instances"},
      {"restrict-allocation-to", "hail:9", common(kRuleHeading), InPlan::No,
       comma_separated(s.tool.allocation_nodes, "NODE,...", "manynodes"), "place new instances on these nodes only"},
      {"explain", "hail", common(kTaskHeading), InPlan::No,
       field::flag(s.tool.explain).then([&s] { s.load.speaks_by_name = true; }), "explain on standard error why the instance fits or does not fit"},
      {"always-answer", "hail", kAutomationHeading, InPlan::No,
       field::flag(s.tool.always_answer), "respond with \"success\": false if the request is JSON but cannot be used"},
      {"evacuate-in-place", "hail", kTaskHeading, InPlan::Recorded,
       field::flag(s.tool.evacuate_in_place), "in evacuation mode \"all\": keep the primary or secondary that is already on another node"},
  };
}

OptionTable hail_file_table(PlanWish& wish) {
  return {
      {"plan", "hail", common(kOutputHeading), InPlan::No,
       any_text(wish.file, "FILE", "file").as_output(), "save the moves of the response as a JSON plan in FILE"},
      {"save-explanation", "hail", kOutputHeading, InPlan::No,
       any_text(wish.explanation_file, "FILE", "file").as_output(), "save the result of --explain as JSON in FILE"},
  };
}
// clang-format on

namespace {

bool is_wanted(const PlanWish& wish, const HailSettings& settings) {
  return wish.file || settings.output.report_file;
}

/// The policy of --detailed-exit-code. hail has no --fail-on.
constexpr ballast::cli::ExitPolicy kDetailedPolicy{.reports_work = true};

/// A request that moves no existing instance has no plan to review.
ballast::cli::Standing standing_without_plan(const AllocatorAnswer& answer) {
  const auto* several = std::get_if<MultiAllocateResult>(&answer.result);
  const bool is_placed = answer.success && (several == nullptr || several->failed.empty());
  return {.level = is_placed ? report::Level::Safe : report::Level::Blocked, .has_work = is_placed};
}

OrExit<void> write_files(const plan::Plan& plan, const PlanWish& wish, const HailSettings& settings,
                         Output& output) {
  if (wish.file) {
    if (const auto written = write_file_raw(*wish.file, report::plan_to_json(plan)); !written)
      return std::unexpected(output.fail_on_file(*wish.file, written.error()));
    output.note("The plan has been written to file '" + *wish.file + "'\n");
  }
  if (!settings.output.report_file) return {};
  return write_page(plan, *settings.output.report_file, output);
}

}  // namespace

AllocatorOptions allocator_options(const HailSettings& settings) {
  AllocatorOptions options;
  options.ignore_soft_errors = settings.request.options.ignore_soft_errors;
  options.ignore_all_soft_errors = settings.tool.ignore_all_soft_errors;
  options.evacuate_in_place = settings.tool.evacuate_in_place;
  options.capacity_checks = settings.capacity_checks;
  options.restrict_to_nodes = settings.tool.allocation_nodes;
  options.lists_instances = settings.output.save_file.has_value();
  return options;
}

OrExit<void> check_plan_wish(const PlanWish& wish, const HailSettings& settings,
                             const Request& request, Output& output) {
  if (!is_wanted(wish, settings) || has_plan(request)) return {};
  if (!wish.file && settings.tool.explain) return {};  // the page shows the explanation
  return std::unexpected(output.fail(
      "hail: --plan and --report need a request that moves existing instances: relocate, "
      "change-group or node-evacuate. For new instances, use --report with --explain\n"));
}

OrExit<Exit> write_answer_plan(const PlanWish& wish, const HailSettings& settings,
                               const Snapshot& snapshot, const Request& request,
                               const AllocatorAnswer& answer, Output& output) {
  const bool is_detailed = settings.output.detailed_exit_code;
  if (!is_wanted(wish, settings) && !is_detailed) return ballast::cli::kDone;
  if (!has_plan(request) && !is_detailed) return ballast::cli::kDone;
  if (!has_plan(request))
    return ballast::cli::exit_status(standing_without_plan(answer), kDetailedPolicy);
  const AllocatorOptions how = allocator_options(settings);
  const bool force = how.ignore_soft_errors || how.ignore_all_soft_errors;
  plan::Plan described = evacuation_plan(snapshot.cluster, snapshot.state, request, answer, how);
  described.options = shaping_options(settings);
  described.options.set("request", std::string(request_name(request)));
  described.options = with_recorded(std::move(described.options), hail_table, settings);
  const auto plan = finish_plan(std::move(described), snapshot, whole_part(snapshot.cluster),
                                settings, force, output);
  if (!plan) return std::unexpected(plan.error());
  if (const auto written = write_files(*plan, wish, settings, output); !written)
    return std::unexpected(written.error());
  if (!is_detailed) return ballast::cli::kDone;
  return ballast::cli::exit_status(ballast::cli::standing_of(*plan), kDetailedPolicy);
}

namespace {

std::string state_after(const Snapshot& snapshot, const AllocatorAnswer& answer) {
  // A request may list an instance twice, and its memory has then moved twice in answer.state.
  State state = answer.state;
  for (NodeState& node : state.nodes) node.inst_mem = 0;
  for (const auto& [instance, at] : answer.instances) {
    if (instance.uses_memory() && at.primary != at.secondary)
      state[at.primary].inst_mem += instance.memory_mib;
  }
  Cluster cluster = with_free_memory_of(snapshot.cluster, state);
  cluster.instances.clear();
  state.placements.clear();
  for (const InstanceAfter& one : answer.instances) {
    cluster.instances.push_back(one.instance);
    state.placements.push_back(one.placement);
  }
  return write_text(cluster, state);
}

}  // namespace

OrExit<void> save_answer(const Snapshot& snapshot, const AllocatorAnswer& answer,
                         const std::string& path, Output& output) {
  return save_text(state_after(snapshot, answer), path, "after iallocator run", output);
}

namespace {

class Rebinder {
 public:
  Rebinder(const Cluster& from, const Cluster& to) : from_(from), to_(to) {}

  void operator()(AllocateRequest& /*request*/) const {}
  void operator()(MultiAllocateRequest& /*request*/) const {}
  void operator()(AllocateSecondaryRequest& request) { rebind(request.instance); }
  void operator()(RelocateRequest& request) {
    rebind(request.instance);
    for (NodeId& node : request.from) rebind(node, "node", to_.nodes);
  }
  void operator()(NodeEvacuateRequest& request) {
    for (InstanceId& instance : request.instances) rebind(instance);
  }
  void operator()(ChangeGroupRequest& request) {
    for (InstanceId& instance : request.instances) rebind(instance);
    for (GroupId& group : request.targets) rebind(group, "group", to_.groups);
  }

  [[nodiscard]] const Status& status() const { return status_; }

 private:
  void rebind(InstanceId& id) { rebind(id, "instance", to_.instances); }

  template <class Id, class Named>
  void rebind(Id& id, std::string_view kind, const std::vector<Named>& all) {
    const std::string& name = from_[id].name;
    const auto count = std::ranges::count(all, name, &Named::name);
    if (count == 1) {
      id = Id(static_cast<std::size_t>(std::ranges::find(all, name, &Named::name) - all.begin()));
    } else if (status_) {
      status_ = fail(fmt::format(
          "the request names {} {}, but the cluster of -t or --simulate has {} of that name. To "
          "take only the storage units from a snapshot, use --storage-from",
          kind, quoted(name), count == 0 ? "none" : "several"));
    }
  }

  const Cluster& from_;
  const Cluster& to_;
  Status status_;
};

std::string shortage_on_unit(const Snapshot& snapshot, const NewInstance& wanted, StorageKeyId unit,
                             std::int64_t needed_mib) {
  const Cluster& cluster = snapshot.cluster;
  std::multimap<std::int64_t, NodeId, std::greater<>> by_free;
  std::int64_t fitting = 0;
  for (const NodeId node : node_ids(cluster)) {
    const std::int32_t index = capacity_index(cluster[node], unit);
    if (index < 0 || cluster[node].is_offline) continue;
    const Capacity& capacity = snapshot.state[node].capacity(index);
    const std::int64_t free = std::max<std::int64_t>(
        0, std::min(capacity.free_mib, capacity.forth_free_mib) - capacity.reserve_mib);
    by_free.emplace(free, node);
    fitting += free >= needed_mib ? 1 : 0;
  }
  if (fitting >= wanted.required_nodes) return "";
  std::vector<std::string> entries;
  for (const auto& [free, node] : by_free)
    entries.push_back(fmt::format("{} MiB on {}", free, cluster[node].name));
  return fmt::format(" {} needs {} MiB in {}{}. {}.", wanted.instance.name, needed_mib,
                     to_string(cluster[unit]), wanted.required_nodes > 1 ? " on two nodes" : "",
                     entries.empty() ? "No online node has it" : "Available: " + listed(entries));
}

}  // namespace

Status rebind_request(Request& request, const Cluster& from, const Cluster& to) {
  Rebinder rebinder(from, to);
  std::visit(rebinder, request);
  return rebinder.status();
}

std::string storage_shortage_text(const Snapshot& snapshot, const Request& request) {
  const auto* allocation = std::get_if<AllocateRequest>(&request);
  if (allocation == nullptr) return "";
  std::map<StorageKeyId, std::int64_t> needed;
  for (const Disk& disk : allocation->wanted.instance.disks) {
    if (!disk.unit.is_none()) needed[disk.unit] += disk.taken_mib;
    if (!disk.meta_unit.is_none()) needed[disk.meta_unit] += disk.meta_mib;
  }
  std::string text;
  for (const auto& [unit, mib] : needed) {
    text += shortage_on_unit(snapshot, allocation->wanted, unit,
                             std::max(mib, admission_mib(allocation->wanted.instance, unit)));
  }
  return text;
}

namespace {

/// Whole names only: that is how the allocator compares them.
template <class Named>
std::string strange(const std::string& name, const std::vector<Named>& all, std::string_view where,
                    std::string_view what) {
  std::vector<std::string_view> known;
  for (const Named& one : all) {
    if (one.name == name) return "";
    known.push_back(one.name);
  }
  const auto longer = std::ranges::find_if(known, [&](std::string_view one) {
    return one.starts_with(name) && one.substr(name.size()).starts_with('.');
  });
  const std::string meant = longer != known.end() ? fmt::format("; did you mean \"{}\"?", *longer)
                                                  : did_you_mean(name, known);
  return fmt::format("{}: no {} matches {}{}\n", where, what, quoted(name), meant);
}

}  // namespace

std::string strange_names_text(const Cluster& cluster, const Request& request,
                               const AllocatorOptions& options) {
  std::string text;
  const auto* one = std::get_if<AllocateRequest>(&request);
  const auto* several = std::get_if<MultiAllocateRequest>(&request);
  const auto add_nodes = [&](const std::optional<std::vector<std::string>>& names,
                             std::string_view where) {
    if (!names) return;
    for (const std::string& name : *names) text += strange(name, cluster.nodes, where, "node");
  };
  add_nodes(options.restrict_to_nodes, "--restrict-allocation-to");
  if (one != nullptr && !options.restrict_to_nodes)
    add_nodes(one->restrict_to_nodes, "restrict-to-nodes");
  const auto add_group = [&](const NewInstance& wanted) {
    if (!wanted.group) return;
    const auto is_meant = [&](const Group& group) { return is_called(group, *wanted.group); };
    if (std::ranges::none_of(cluster.groups, is_meant))
      text += strange(*wanted.group, cluster.groups, "group_name", "node group");
  };
  if (one != nullptr) add_group(one->wanted);
  if (several != nullptr) std::ranges::for_each(several->wanted, add_group);
  return text;
}

}  // namespace ballast::ganeti::cli
