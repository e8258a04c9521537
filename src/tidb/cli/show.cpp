// SPDX-License-Identifier: BSD-2-Clause
// `htidb status` and `htidb show`.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "ballast/core/find.hpp"
#include "ballast/core/numbers.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/report/words.hpp"
#include "ballast/tidb/cli/run.hpp"
#include "ballast/tidb/simulation/scheduling.hpp"
#include "core/terminal_layout.hpp"
#include "report/checks.hpp"
#include "report/verdict.hpp"
#include "tidb/cli/parts.hpp"
#include "tidb/simulation/assessment.hpp"
#include "tidb/simulation/review.hpp"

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

/// The parts of the cluster whose health no input shows, each with the code that plans use.
std::vector<std::pair<std::string, std::string>> unknown_parts(const Live& live) {
  std::vector<std::pair<std::string, std::string>> parts;
  if (!live.pods_known) parts.emplace_back("A-PODS", "the pods");
  if (!live.members_known && !live.of(Component::Pd).empty())
    parts.emplace_back("A-MEMBERS", "the PD members");
  if (!live.stores_known && !live.of(Component::Tikv).empty())
    parts.emplace_back("A-STORES", "the stores");
  return parts;
}

/// Adds what the inputs show of the assessment to the summary, and in words as a note.
void add_assessment(const Input& input, report::Document& document) {
  const Live& live = input.live;
  const StoreChanges stores = tikv_stores(input, live);
  const Assessment state = assess(live, stores);
  const auto warn = [&](const std::string& code, std::string text) {
    document.findings.push_back({ballast::Severity::Warning, code, std::move(text)});
  };
  if (live.members_known && live.stores_known)
    document.summary.set("is_fully_replicated", missing_voters(state).empty());
  std::vector<std::string> facts;
  if (live.members_known && state.pd.voters > 0 &&
      !contains(live.assumptions, "A-MEMBER-HEALTH", &Remark::code)) {
    document.summary.set("pd_member_failures", state.pd.spare());
    if (state.pd.holds()) {
      facts.push_back("PD tolerates the failure of " + counted(state.pd.spare(), "member"));
    } else {
      warn("no-pd-quorum", fmt::format("PD has no quorum: {} of {} members are down", state.pd.lost,
                                       state.pd.voters));
    }
  }
  const Capacity capacity(input);
  if (const std::string zone = critical_pd_zone(live, ZoneFinder(input, capacity)).value_or("");
      !zone.empty() && !has_unseen_peers(input, Component::Pd))
    facts.push_back(fmt::format("PD loses its quorum if zone {} fails", zone));
  if (live.stores_known && !state.regions.holds()) {
    warn("no-region-majority",
         fmt::format("a Region can have {} of its {} on {}, and then has no majority",
                     state.regions.lost, counted(state.regions.voters, "voter"),
                     listed(state.regions.down)));
  }
  if (live.stores_known && state.regions.voters > 0 &&
      (stores.are_rules_known || live.placement_rules_off)) {
    document.summary.set("tolerated_failure", tolerance_value(state.tolerance));
    facts.push_back(state.tolerance.count == 0
                        ? "Some Regions tolerate no further failure"
                        : "All Regions tolerate the failure of " + tolerance_text(state.tolerance));
    if (stores.zone_label.empty() && !live.nodes_known)
      facts.emplace_back("The zones are not known (give --nodes)");
  }
  if (stores.has_sizes && !state.fullest.pod.empty()) {
    document.summary.set("fullest_store", fullness_value(state.fullest));
    facts.push_back(fmt::format("The fullest TiKV store is {} % full ({})",
                                percent(state.fullest.share), state.fullest.pod));
  }
  if (!facts.empty())
    document.findings.push_back({ballast::Severity::Note, "N-STATE", join(facts, ". ")});
  for (const plan::Warning& one : store_problems(input))
    warn(one.code, one.subject.name + ": " + one.text);
}

}  // namespace

report::Document show(const Input& input) {
  report::Document document;
  document.tool = "htidb";
  document.options.set("profile", name_of(input.options.profile));
  document.fingerprint = fingerprint(input);
  document.findings = disagreements(input);
  for (const auto* remarks : {&input.desired.remarks, &input.live.remarks}) {
    for (const Remark& remark : *remarks)
      document.findings.push_back(
          {remark.code.starts_with("A-") ? ballast::Severity::Note : ballast::Severity::Warning,
           remark.code, remark.text});
  }
  for (const auto& [code, what] : unknown_parts(input.live))
    document.findings.push_back(
        {ballast::Severity::Note, code, "no input has the state of " + what});
  document.tables = show_tables(input);
  document.summary.set("cluster", input.desired.name);
  if (const std::string ns = namespace_of_cluster(input); !ns.empty())
    document.summary.set("namespace", ns);
  for (const report::DataTable& table : document.tables)
    document.summary.set(table.name, table.rows.size());
  add_assessment(input, document);
  return document;
}

std::string namespace_of_cluster(const Input& input) {
  return input.desired.ns.empty() ? input.live.ns : input.desired.ns;
}

namespace {

std::string tables_text(const report::Document& document) {
  std::string text;
  for (const report::DataTable& table : document.tables) {
    if (!table.rows.empty()) text += "\n" + fitted_columns(lines_of(table));
  }
  return text;
}

std::string unchecked_text(const Live& live) {
  const std::string parts =
      joined(unknown_parts(live), ", ", [](const auto& part) { return part.second; });
  return parts.empty() ? "" : "Not checked: " + parts + ".\n";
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

/// What the rest of the change runs into is a problem of the cluster too.
void add_outlook(const plan::Plan& rest, report::Document& document) {
  if (rest.steps.empty() && rest.blocked.empty()) return;
  for (const report::Judged& check : report::review_of(rest).checks) {
    if (report::check_level(check) == report::Level::Blocked)
      document.findings.push_back(
          {ballast::Severity::Error, "blocked", "the change is blocked: " + check.text});
  }
  for (const plan::Warning& danger : report::dangers_of(rest)) {
    if (!contains(document.findings, danger.code, &Finding::code))
      document.findings.push_back(
          {ballast::Severity::Error, danger.code, report::warning_text(rest.system, danger)});
  }
}

}  // namespace

std::string status_text(const Input& input, const Outcome& outcome, const plan::Plan& rest,
                        report::Document& document, bool has_tables) {
  // The progress says the same as these findings.
  constexpr auto kOfChange = std::to_array<std::string_view>(
      {"template-differs", "replicas-differ", "set-not-running", "status-outdated"});
  const auto is_progress = [&](const Finding& finding) {
    return !rest.steps.empty() && contains(kOfChange, finding.code);
  };
  const auto is_problem = [&](const Finding& finding) {
    return finding.severity != ballast::Severity::Note && !is_progress(finding);
  };
  add_outlook(rest, document);
  // Only the plan knows which leftovers the operator never clears. Its summary of the problems
  // would repeat the other findings.
  if (const auto* ailments = find_by(rest.warnings, "W-UNHEALTHY", &plan::Warning::code);
      ailments != nullptr && std::ranges::none_of(document.findings, is_problem))
    document.findings.push_back({ballast::Severity::Warning, ailments->code, ailments->text});
  std::string lines;
  report::Health health = report::Health::Healthy;
  for (const Finding& finding : document.findings) {
    if (is_progress(finding)) continue;
    health = std::max(health, report::health_of(finding));
    if (finding.code == "N-STATE")
      lines.insert(0, operators::status_line("state", finding.text + "."));
    if (is_problem(finding)) lines += operators::status_line("problem", finding.text);
  }
  const std::string tables = has_tables ? tables_text(document) : "";
  operators::Activity activity = activity_of(input);
  activity.change = goal_text(input, outcome, rest);
  lines += operators::add_progress(rest, activity, document);
  constexpr auto kWords = std::to_array<std::string_view>(
      {"healthy", "no problem found", "needs attention", "unhealthy"});
  const std::string ns = namespace_of_cluster(input);
  return fmt::format("{}{} at {}: {}{}\n{}{}{}", ns.empty() ? "" : ns + "/", input.desired.name,
                     rest.now, kWords.at(static_cast<std::size_t>(health)),
                     rest.steps.empty() ? "" : ", with an unfinished change", lines, tables,
                     unchecked_text(input.live));
}

std::string show_text(const Input& input, const report::Document& document) {
  const std::string ns = namespace_of_cluster(input);
  std::string text = fmt::format("Cluster {}{}, profile {}\n{}", input.desired.name,
                                 ns.empty() ? "" : ", namespace " + ns,
                                 name_of(input.options.profile), tables_text(document));
  std::string problems;
  for (const report::Finding& finding : document.findings) {
    if (finding.code == "N-STATE") text += fitted("\n" + visible(finding.text) + ".\n");
    if (finding.severity != ballast::Severity::Note)
      problems += join(wrapped("  ", visible(finding.text), 4), "\n") + "\n";
  }
  text += problems.empty() ? "\nNo problems were found.\n" : "\nProblems:\n" + problems;
  return text + unchecked_text(input.live);
}

namespace {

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
    const SetSpec& known = spec != nullptr ? *spec : live->spec;
    const std::int64_t wished = spec == nullptr ? 0 : spec->replicas;
    const bool counts = spec != nullptr && live != nullptr;
    Value ready = live == nullptr ? Value(0) : value_or_null(live->ready_replicas);
    if (live != nullptr && input.live.pods_known)
      ready = std::ranges::count_if(live->pods, &LivePod::ready);
    const LiveSet none;
    const LiveSet& running = live == nullptr ? none : *live;
    table.rows.push_back(
        {name_of(c), name, known.statefulset, wished,
         wished + (counts ? running.failover_pods(input.options.profile) : 0), running.replicas,
         ready, value_or_null(running.updated_replicas), value_or_null(running.partition),
         text(running.current_revision), text(running.update_revision),
         text(live == nullptr ? known.image : live->spec.image), text(known.config_map)});
  }
  return table;
}

std::string service_type(const SetSpec& set) {
  const auto type = set.service.find("type");
  if (type == set.service.end()) return "ClusterIP";
  std::string name = type->second;  // canonical: s'NodePort'
  if (name.starts_with('s')) name.erase(0, 1);
  std::erase(name, '\'');
  return name;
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

std::vector<DataTable> show_tables(const Input& input) {
  const Capacity capacity(input);
  const ZoneFinder zones(input, capacity);
  return {sets_table(input),          services_table(input), pods_table(input, zones),
          stores_table(input, zones), members_table(input),  failures_table(input)};
}

}  // namespace ballast::tidb
