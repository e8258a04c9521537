// SPDX-License-Identifier: BSD-2-Clause
// `htidb status` and `htidb show`.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>

#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_layout.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "kube/object.hpp"
#include "operators/engine/progress.hpp"
#include "report/text/words.hpp"
#include "tidb/checks/conditions.hpp"
#include "tidb/checks/resilience.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/moved_sets.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/scheduling.hpp"

namespace ballast::tidb {
namespace {

/// Columns that people read as one.
struct Merge {
  std::string_view first;
  std::string_view last;
  std::string_view header;
  std::string_view between;
};
constexpr std::array kMerges{Merge{"wished", "ready", "REPLICAS", "/"},
                             Merge{"current_revision", "update_revision", "REVISION", " -> "},
                             Merge{"used", "maximum", "LIMIT", "/"}};

std::string header_of(std::string_view column) {
  if (column.ends_with("_bytes")) column.remove_suffix(6);
  std::string header(column);
  for (char& c : header) c = c == '_' ? ' ' : static_cast<char>(c >= 'a' && c <= 'z' ? c - 32 : c);
  return header;
}

std::string cell(std::string_view column, const Value& value) {
  if (const bool* holds = value.get<bool>()) return *holds ? "yes" : "no";
  if (const auto* whole = value.get<std::int64_t>())
    return column.ends_with("_bytes") ? size_text(*whole) : fmt::format("{}", *whole);
  const auto* words = value.get<std::string>();
  return words == nullptr ? "-" : *words;
}

/// The header and the rows as texts, merged columns as one.
std::vector<std::vector<std::string>> lines_of(const report::DataTable& table) {
  std::vector<std::vector<std::string>> lines(table.rows.size() + 1);
  const Merge* merge = nullptr;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const std::string& column = table.columns[i];
    const bool goes_on = merge != nullptr;
    if (!goes_on) {
      merge = find_by(kMerges, column, &Merge::first);
      lines[0].push_back(merge == nullptr ? header_of(column) : std::string(merge->header));
    }
    for (std::size_t row = 0; row < table.rows.size(); ++row) {
      std::string word = cell(column, table.rows[row][i]);
      std::vector<std::string>& line = lines[row + 1];
      if (goes_on) {
        line.back() += std::string(merge->between) + word;
      } else {
        line.push_back(std::move(word));
      }
    }
    if (merge != nullptr && column == merge->last) merge = nullptr;
  }
  for (std::vector<std::string>& line : lines)
    std::ranges::replace(line, std::string("- -> -"), "-");
  return lines;
}

/// Adds what the inputs show of the assessment to the summary, and returns it in words.
std::string add_assessment(const Input& input, const ZoneFinder& zones,
                           const operators::Resilience& whole, report::Document& document) {
  const Live& live = input.live;
  const StoreChanges stores = tikv_stores(input, live);
  const Assessment state = assess(live, stores);
  if (live.members_known && live.stores_known)
    document.summary.set("is_fully_replicated", state.pd.down.empty() && state.writes.down.empty());
  std::vector<std::string> facts;
  if (live.members_known && state.pd.voters > 0 &&
      !contains(live.assumptions, "A-MEMBER-HEALTH", &Remark::code)) {
    document.summary.set("pd_member_failures", state.pd.spare());
    if (state.pd.holds())
      facts.push_back(state.pd.spare() == 0
                          ? "PD tolerates no further failure"
                          : "PD tolerates the failure of " + counted(state.pd.spare(), "member"));
  }
  if (const std::string zone = critical_pd_zone(live, zones).value_or("");
      !zone.empty() && !has_unseen_peers(input, Component::Pd))
    facts.push_back(fmt::format("PD loses its quorum if zone {} fails", zone));
  if (live.stores_known && state.regions.voters > 0 &&
      (stores.are_rules_known || live.placement_rules_off)) {
    document.summary.set("tolerated_failure", tolerance_value(state.tolerance));
    if (state.regions.holds() && !state.writes.holds()) {
      facts.emplace_back("Some or all Regions cannot commit writes");
    } else if (state.tolerance.count == 0) {
      facts.emplace_back("Some Regions tolerate no further failure");
    } else if (state.tolerance.count > 1 || whole.survives_zone_loss() != true) {
      // Otherwise, the report says the same of the whole database.
      facts.push_back("All Regions tolerate the failure of " + tolerance_text(state.tolerance));
    }
    if (stores.zone_label.empty() && !live.nodes_known)
      facts.emplace_back(is_pd_only(live) ? "Some or all stores have no zone label"
                                          : "The zones are not known (give --nodes)");
  }
  if (stores.has_sizes && !state.fullest.pod.empty()) {
    document.summary.set("fullest_store", fullness_value(state.fullest));
    facts.push_back(fmt::format("The fullest TiKV store is {} % full ({})",
                                percent(state.fullest.share), state.fullest.pod));
  }
  return join(facts, ". ");
}

std::string tables_text(const report::Document& document) {
  std::string text;
  for (const report::DataTable& table : document.tables) {
    if (!table.rows.empty()) text += "\n" + fitted_columns(lines_of(table));
  }
  return text;
}

void add_store_removals(const Live& live, operators::Activity& activity) {
  for (const Store& store : live.stores) {
    if (store.state != StoreState::Offline) continue;
    std::vector<std::string> left;
    if (store.regions) left.push_back(counted(*store.regions, "Region"));
    if (store.used_bytes) left.push_back(size_text(*store.used_bytes));
    activity.busy.insert(store.pod);
    activity.unfinished.insert(store.pod);
    activity.running.push_back(
        fmt::format("removing store {} on {}: {} left", store.id, store.pod,
                    left.empty() ? "an unknown amount of data" : join(left, " and ")));
  }
}

operators::Activity activity_of(const Input& input) {
  operators::Activity activity;
  for (const SetSpec& set : all_sets(input.desired))
    activity.desired[fmt::format("{}/{}", name_of(set.component), set.name)] = set.replicas;
  for (const LiveSet& set : all_sets(input.live)) {
    const SetSpec* desired = input.desired.find(set.component, set.name);
    const bool is_outdated = desired == nullptr || !restart_fields(set.spec, *desired).empty();
    for (const LivePod& pod : set.pods) {
      if (is_outdated || !pod.updated || !pod.ready) activity.unfinished.insert(pod.name);
      const Store* store = input.live.store_of(set.component, pod.name);
      if (store != nullptr && store->state == StoreState::Tombstone)
        activity.done.push_back(pod.name + " holds no data any more");
      if (!set.rolling()) continue;
      if (pod.updated && !pod.ready) {
        activity.running.push_back(pod.name + " has the new template, and is not Ready yet");
      } else if (!pod.updated && pod.evict_begin && store != nullptr) {
        activity.running.push_back(
            fmt::format("moving the Region leaders off {}{}", pod.name,
                        store->leaders ? fmt::format(": {} left", *store->leaders) : ""));
      }
    }
    const auto outdated = filtered(set.pods, std::not_fn(&LivePod::updated), &LivePod::name);
    if (set.rolling() && !outdated.empty())
      activity.running.push_back(fmt::format("rolling out {}: {} left ({})", set.statefulset,
                                             counted(outdated.size(), "pod"), listed(outdated, 3)));
  }
  add_store_removals(input.live, activity);
  return activity;
}

using report::DataTable;

Value text(const std::string& value) { return value.empty() ? Value() : Value(value); }
Value id(std::uint64_t value) { return value == 0 ? Value() : Value(fmt::format("{}", value)); }
Value time(const std::optional<Time>& value) {
  return value ? Value(kube::format_time(*value)) : Value();
}

/// Sets in order: those of the specification, then those that only run.
std::vector<std::pair<Component, std::string>> listed_sets(const Input& input) {
  std::vector<std::pair<Component, std::string>> sets;
  for (const Component c : kAllComponents) {
    for (const SetSpec& set : input.desired.of(c)) sets.emplace_back(c, set.name);
    for (const LiveSet& set : input.live.of(c)) {
      if (input.desired.find(c, set.name) == nullptr) sets.emplace_back(c, set.name);
    }
  }
  return sets;
}

Value set_of(const Input& input, Component c, const std::string& pod) {
  const auto split = split_pod_name(pod);
  for (const LiveSet& set : input.live.of(c)) {
    const bool owns = contains(set.pods, pod, &LivePod::name);
    if (owns || (split && set.statefulset == split->first)) return set.name;
  }
  return {};
}

DataTable sets_table(const Input& input) {
  DataTable table{
      "sets",
      {"component", "set", "statefulset", "wished", "target", "running", "ready", "updated",
       "partition", "current_revision", "update_revision", "image", "configmap"},
      {}};
  for (const auto& [c, name] : listed_sets(input)) {
    const SetSpec* spec = input.desired.find(c, name);
    const LiveSet* live = input.live.find(c, name);
    assert(spec != nullptr || live != nullptr);
    const SetSpec& known = spec != nullptr ? *spec : live->spec;
    const std::int64_t wished = spec == nullptr ? 0 : spec->replicas;
    const bool counts = spec != nullptr && live != nullptr;
    Value ready = live == nullptr ? Value(0) : value_or_null(live->ready_replicas);
    if (live != nullptr && input.live.pods_known)
      ready = std::ranges::count_if(live->pods, &LivePod::ready);
    const LiveSet none;
    const LiveSet& running = live == nullptr ? none : *live;
    table.rows.push_back({name_of(c), name, known.statefulset, wished,
                          wished + (counts ? running.failover_pods(input.options.profile) : 0),
                          running.replicas, ready, value_or_null(running.updated_replicas),
                          value_or_null(running.partition), text(running.current_revision),
                          text(running.update_revision),
                          text(shown_image(live == nullptr ? known.image : live->spec.image)),
                          text(known.config_map)});
  }
  return table;
}

std::string service_type(const SetSpec& set) {
  const auto type = set.service.find("type");
  if (type == set.service.end()) return "ClusterIP";
  std::string name = type->second;  // canonical: s'NodePort'
  if (name.starts_with('s')) name.erase(0, 1);
  std::erase(name, '\'');
  return is_plain_value(name) ? name : std::string(kNotShown);
}

/// Pods that run; of a cluster that does not run yet, those that are wished.
std::int64_t pods_of(const Input& input, const SetSpec& set) {
  if (!input.live.exists) return set.replicas;
  const LiveSet* live = input.live.find(set.component, set.name);
  return live == nullptr ? 0 : static_cast<std::int64_t>(live->pods.size());
}

std::int64_t pods_of(const Input& input, Component c) {
  if (!input.live.exists) return total_replicas(input.desired.of(c));
  return sum_of(input.live.of(c), [](const LiveSet& live) { return std::ssize(live.pods); });
}

/// The services of one set that has its own, as a TidbCluster beside another one or a group has.
void own_services(DataTable& table, const Input& input, const SetSpec& set) {
  const std::int64_t pods = pods_of(input, set);
  const std::string_view component = name_of(set.component);
  const ComponentRow& row = row_of(set.component);
  if (input.desired.form == Form::Groups ? row.group_has_client_service
                                         : row.services != ServiceLayout::Peer)
    table.rows.push_back({component, set.statefulset, service_type(set), set.name, pods});
  table.rows.push_back({component, set.statefulset + "-peer", "headless", set.name, pods});
}

DataTable services_table(const Input& input) {
  DataTable table{"services", {"component", "service", "type", "selects", "pods"}, {}};
  const std::string& cluster = input.desired.name;
  const bool groups = input.desired.form == Form::Groups;
  for (const Component c : kAllComponents) {
    const auto& sets = input.desired.of(c);
    if (sets.empty()) continue;
    const bool apart = groups || input.desired.form == Form::Hetero;
    for (const SetSpec& set : sets) {
      if (groups || (apart && set.name != kDefaultSet)) own_services(table, input, set);
    }
    if (groups) continue;
    const std::int64_t total = apart ? pods_of(input, sets.front()) : pods_of(input, c);
    const std::string_view component = name_of(c);
    if (row_of(c).services != ServiceLayout::Peer) {
      table.rows.push_back(
          {component, client_service(cluster, c), service_type(sets.front()), "all", total});
    }
    table.rows.push_back({component, peer_service(cluster, c), "headless", "all", total});
    if (row_of(c).services != ServiceLayout::PerSet || sets.size() < 2 || apart) continue;
    for (const SetSpec& set : sets) {
      table.rows.push_back({component, set_service(cluster, set.name), service_type(set), set.name,
                            pods_of(input, set)});
    }
  }
  return table;
}

DataTable pods_table(const Input& input, const ZoneFinder& zones) {
  DataTable table{
      "pods",
      {"pod", "set", "ordinal", "node", "zone", "ready", "revision", "claim", "since", "reason"},
      {}};
  for (const LiveSet& set : all_sets(input.live)) {
    for (const LivePod& pod : set.pods) {
      const bool revision_known = !pod.revision.empty() || !set.update_revision.empty();
      const bool has_claim = !set.spec.claim_templates.empty();
      table.rows.push_back(
          {pod.name, set.name, pod.ordinal, text(pod.node), text(zones.of_pod(pod.name, set.spec)),
           pod.ready_known ? Value(pod.ready) : Value(),
           revision_known ? Value(pod.updated ? "new" : "old") : Value(),
           has_claim ? Value(claim_name(set.spec.claim_templates.front(), pod.name)) : Value(),
           time(pod.ready ? pod.created : pod.not_ready_since), text(pod.waiting_reason)});
    }
  }
  return table;
}

DataTable stores_table(const Input& input, const ZoneFinder& zones) {
  DataTable table{"stores",
                  {"store", "pod", "set", "state", "since", "leaders", "regions", "used_bytes",
                   "capacity_bytes", "zone"},
                  {}};
  if (!input.live.stores_known) return table;
  for (const Store& store : input.live.stores) {
    table.rows.push_back(
        {id(store.id), text(store.pod),
         store.tiflash ? Value("tiflash") : set_of(input, Component::Tikv, store.pod),
         name_of(store.state), time(store.since), value_or_null(store.leaders),
         value_or_null(store.regions), value_or_null(store.used_bytes),
         value_or_null(store.capacity_bytes), text(zones.of_store(store))});
  }
  return table;
}

DataTable members_table(const Input& input) {
  DataTable table{"members", {"member", "id", "set", "healthy", "leader", "since"}, {}};
  if (!input.live.members_known) return table;
  const std::string& leader = input.live.leader;
  for (const Member& member : input.live.members) {
    table.rows.push_back({member.name, id(member.id), set_of(input, Component::Pd, member.name),
                          member.healthy, leader.empty() ? Value() : Value(leader == member.name),
                          time(member.since)});
  }
  return table;
}

DataTable failures_table(const Input& input) {
  DataTable table{"failures",
                  {"component", "pod", "record", "created", "member_deleted", "used", "maximum"},
                  {}};
  for (const LiveSet& set : all_sets(input.live)) {
    const Component c = set.component;
    const SetSpec* spec = input.desired.find(c, set.name);
    for (const Failure& failure : set.failures) {
      const char* kind = row_of(c).is_member() ? "member" : "store";
      table.rows.push_back(
          {name_of(c), failure.pod,
           failure.id == 0 ? Value() : Value(fmt::format("{} {}", kind, failure.id)),
           time(failure.created), row_of(c).is_member() ? Value(failure.member_deleted) : Value(),
           set.failures.size(), spec == nullptr ? set.spec.max_failover : spec->max_failover});
    }
  }
  return table;
}

}  // namespace

std::string namespace_of_cluster(const Input& input) {
  return input.desired.ns.empty() ? input.live.ns : input.desired.ns;
}

engine::Answer respond(const LoadedCluster& cluster, const engine::Health& asked) {
  Input input = cluster.input();
  // The operator does not stop at the planner's own checks.
  input.options.allow_unsafe = true;
  const bool has_operator = !is_pd_only(input.live);
  const auto planned = has_operator
                           ? checked_plan(cluster, input)
                           : Planned{.outcome = {}, .plan = plan_head(input, Value::map())};
  if (!planned) return std::unexpected(planned.error());
  const Outcome& outcome = planned->outcome;
  const plan::Plan& rest = planned->plan;

  std::vector<CodedText> assumptions = cluster.assumptions;
  // The plugin says itself why it has no output of pd-ctl.
  if (cluster.inputs.responses.empty() && !cluster.inputs.is_live && input.live.stores_known)
    assumptions.push_back(
        {"A-NO-DATABASE-STATUS", "PD is as the operator last reported (give --pd)"});

  // A manifest alone describes no running cluster, so its creation is not work that is left.
  const judge::Question question{judge::Purpose::Health, input.live.exists ? &rest : nullptr};
  operators::HealthReport health{
      namespace_of_cluster(input),
      input.desired.name,
      input.options.now,
      diagnose(input, question, !outcome.steps.empty(), assumptions).conditions,
      {}};

  report::Document& document = health.document;
  document.tool = "htidb";
  document.options.set("profile", name_of(input.options.profile));
  document.fingerprint = fingerprint_of(input);
  const Capacity capacity(input);
  const ZoneFinder zones(input, capacity);
  document.tables = {sets_table(input),          services_table(input), pods_table(input, zones),
                     stores_table(input, zones), members_table(input),  failures_table(input)};
  // The sets and pods only stand in for the members and stores.
  if (!has_operator) document.tables = {stores_table(input, zones), members_table(input)};
  document.summary.set("cluster", health.name);
  if (!health.name_space.empty()) document.summary.set("namespace", health.name_space);
  for (const DataTable& table : document.tables)
    document.summary.set(table.name, table.rows.size());

  for (const auto* remarks :
       {&input.live.assumptions, &input.desired.remarks, &input.live.remarks}) {
    for (const Remark& one : *remarks) assumptions.push_back({one.code, one.text});
  }
  if (const auto note = empty_tikv_note(input)) assumptions.push_back(*note);
  health.resilience = resilience_of(input);
  if (const std::string facts = add_assessment(input, zones, health.resilience, document);
      !facts.empty()) {
    document.findings.push_back({ballast::Severity::Note, "N-STATE", facts});
    health.facts = operators::status_line("state", facts + ".");
  }
  for (const CodedText& one : assumptions)
    document.findings.push_back({ballast::Severity::Note, one.code, one.text});

  health.tables = [document] { return tables_text(document); };
  health.has_progress = asked.has_progress;
  if (asked.has_progress && has_operator) {
    operators::Activity activity = activity_of(input);
    activity.change = goal_text(input, outcome, rest);
    health.progress = operators::add_progress(rest, activity, document);
  }
  engine::Response response{.health = std::move(health), .assumptions = cluster.assumptions};
  if (const auto old =
          engine::old_report_assumption(cluster.inputs, cluster.request, cluster.loaded.collected,
                                        input.live.stores_known || !input.live.uid.empty()))
    response.assumptions.push_back(*old);
  return response;
}

}  // namespace ballast::tidb
