// SPDX-License-Identifier: BSD-2-Clause
// Merges the findings of all databases and waves into the plan of a roll.
#include "operators/judge/roll_findings.hpp"

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "kube/evictions.hpp"
#include "kube/volume_binder.hpp"
#include "operators/plan/journal.hpp"
#include "report/verdict/checks.hpp"
#include "report/verdict/system_table.hpp"
#include "report/verdict/verdict.hpp"

namespace ballast::operators {
namespace {

/// What ends by itself is worth a wait, so the script starts no wave with it, whatever was
/// reviewed.
bool passes_by_itself(const report::Check& check) {
  const auto kind = judge::kind_named(check.rule);
  if (!kind) return check.cause == "A-QUERY-FAILED";
  return grade_of(*kind) == judge::Grade::Progress || grade_of(*kind) == judge::Grade::Strain;
}

std::string qualified_pod(const kube::PodRules& pod) { return pod.name_space + "/" + pod.name; }

/// Whether the condition says no more than that the `evicted` pods are down.
bool follows_from(const NameSet& evicted, const judge::Condition& condition) {
  using judge::Kind;
  constexpr std::array kAbsences{Kind::PodFailed,     Kind::PodStarting,  Kind::PodTerminating,
                                 Kind::PlannedOutage, Kind::ServerFailed, Kind::ReplicasMissing};
  return contains(kAbsences, condition.kind) && !condition.pods.empty() &&
         std::ranges::all_of(condition.pods, [&](const auto& id) { return evicted.contains(id); });
}

}  // namespace

bool is_database_pod(const kube::PodRules& pod) {
  constexpr auto kComponents = std::to_array<std::string_view>({"pd", "tikv", "tidb", "tiflash"});
  const bool is_v1 = lookup(pod.labels, "app.kubernetes.io/managed-by") == "tidb-operator";
  return pod.labels.contains("foundationdb.org/fdb-process-group-id") ||
         contains(kComponents, lookup(pod.labels, is_v1 ? "app.kubernetes.io/component"
                                                        : "pingcap.com/component"));
}

std::vector<std::string> spare_clients(const DatabaseFacts& facts, const NameSet& selected) {
  constexpr std::size_t kMostClients = 3;
  std::vector<std::string> clients;
  NameSet nodes;
  for (const bool is_selected : {false, true}) {
    for (const std::string& pod : facts.clients) {
      const std::string node = lookup(facts.pods, pod);
      if (clients.size() < kMostClients && selected.contains(node) == is_selected &&
          nodes.insert(node).second)
        clients.push_back(pod);
    }
  }
  return clients;
}

std::map<std::string, std::string> identities_of(const Pool& pool) {
  std::map<std::string, std::string> ids{{"kubernetes", pool.cluster_uid}};
  for (const auto& database : pool.databases) {
    const DatabaseFacts& facts = database->facts();
    ids[facts.label()] = facts.uid;
    ids[facts.label() + " database"] = facts.database_id;
  }
  std::erase_if(ids, [](const auto& one) { return one.second.empty(); });
  return ids;
}

Value& RollFindings::record(const std::string& database, const std::string& key,
                            const std::string& text, bool is_acceptable) {
  return recorded_
      .try_emplace(
          database.empty() ? key : database + " " + key,
          ValueMap{{"database", database}, {"text", text}, {"is_acceptable", is_acceptable}})
      .first->second;
}

void RollFindings::warn(const std::string& database, plan::Warning warning, int step) {
  const auto [known, is_new] =
      warnings_.try_emplace({database, warning.code, warning.severity}, plan_.warnings.size());
  // A warning without steps is about the database as it is.
  const bool has_steps = !std::exchange(warning.steps, {}).empty();
  if (!warning.subject.name.empty()) warning.text.insert(0, warning.subject.name + ": ");
  warning.subject = {"cluster", database, ""};
  if (is_new) plan_.warnings.push_back(warning);
  plan::Warning& first = plan_.warnings[known->second];
  if (has_steps && step > 0) append_once(first.steps, step);
  if (first.text != warning.text) other_texts_[known->second].insert(warning.text);
}

void RollFindings::add_drain(const std::string& database, const plan::Plan& drain, int step) {
  for (const plan::Warning& warning : drain.warnings) warn(database, warning, step);
  for (const CodedText& one : drain.assumptions)
    assumptions_[{one.code, one.text}].insert(database);
  for (const CodedText& note : drain.notes) {
    if (report::has_effect(note.code, report::Effect::Unchecked) ||
        report::has_effect(note.code, report::Effect::Unseen))
      append_once(plan_.notes, note);
    if (note.code == "status-message")
      append_once(plan_.notes, {note.code, fmt::format("in {}, {}", database, note.text)});
  }
  for (const report::Check& check : report::review_of(drain).by_cause) {
    if (check.result == report::CheckResult::Passed || check.code == report::kCompletion) continue;
    // The script's account may never see this, so the plan that was reviewed cannot differ by it.
    if (!check.is_denied && report::is_optional(check)) continue;
    const bool has_failed = check.result == report::CheckResult::Failed;
    const std::string text = check.moment.empty() ? check.text : check.moment;
    Value& finding = record(database,
                            fmt::format("{}{}", check.cause.empty() ? check.code : check.cause,
                                        check.is_danger ? " danger" : ""),
                            has_failed ? text : "not checked: " + text,
                            (allows_unsafe_ || !check.is_danger) && !check.is_denied &&
                                (check.is_preexisting || !passes_by_itself(check)));
    // A query without a complete response can hide any failure.
    if (check.cause == "A-QUERY-FAILED" || check.cause == "A-PARTIAL-DATABASE-STATUS")
      finding.set("is_failure", true);
    // Only the steps and margins of the drain show these. A danger of this kind is an outage, which
    // the margin of the wave reports.
    if (check.cause.empty() && !check.is_danger) {
      warn(database,
           {has_failed ? "W-WAVE" : "W-WAVE-UNCHECKED",
            plan::Severity::Warning,
            (has_failed ? "during a wave, " : "not checked: ") + text,
            {step},
            {}},
           step);
    }
  }
}

void RollFindings::add_aftermath(const JudgedPart& judged) {
  for (const auto& [pod, node] : judged.moved_pods())
    moved_[judged.facts.name_space + "/" + pod] = node;

  for (const CodedText& check : judged.part.later_checks)
    record(judged.facts.label(), check.code, "assumed: " + check.text);

  // The real scheduler decides whether a later check finds a loss, or only the chance of it. A
  // review of either one covers both.
  for (const auto* losses : {&judged.aftermath.losses, &judged.aftermath.threats}) {
    for (const plan::Warning& loss : *losses) {
      const std::string text =
          "evicted pods may stay on other nodes: " + report::first_clause(loss.text);
      record(judged.facts.label(), loss.code, text);
      record(judged.facts.label(), "A-SCHEDULER-CHOICE", text);
    }
  }
}

void RollFindings::add_log_time(const std::string& database, std::int64_t seconds,
                                std::optional<std::int64_t> node_minutes, int step) {
  if (!node_minutes || 60 * *node_minutes < seconds) return;
  const std::string text =
      fmt::format("each node takes {}, but the logs fill and stop all commits after {}",
                  duration_text(60 * *node_minutes), duration_text(seconds));
  warn(database, {"log-deadline", plan::Severity::Danger, text, {step}, {}}, step);
  record(database, "log-deadline danger", text, allows_unsafe_);
}

void RollFindings::add_other_pods(const Pool& pool, const NameSet& nodes) {
  const auto owned = pods_of_databases(pool);
  std::vector<std::string> strangers;
  std::vector<std::string> bare;
  for (const kube::PodPointer& pod : pool.objects.pods) {
    const std::string name = qualified_pod(*pod);
    if (!nodes.contains(pod->node) || !kube::is_drained(*pod) || owned.contains(name)) continue;
    if (is_database_pod(*pod)) {
      record("", "stranger " + strangers.emplace_back(name),
             name + " belongs to a database that was not read");
    } else if (pod->controller == "") {
      record("", "bare " + bare.emplace_back(name), name + " has no controller");
    }
  }
  if (!strangers.empty()) {
    plan_.assumptions.push_back(
        {"A-OTHER-DATABASES",
         fmt::format(
             "the databases of {} survive these waves; kubectl ballast roll -A plans all together",
             listed(strangers, 2))});
  }
  if (!bare.empty()) plan_.warnings.push_back(bare_pod_warning(bare));
}

void RollFindings::add_local_volumes(const Pool& pool, const NameSet& nodes) {
  const auto owned = pods_of_databases(pool);
  NameSet listed_claims;
  for (const kube::PersistentVolume& volume : pool.objects.volumes)
    listed_claims.insert(volume.claim_namespace + "/" + volume.claim);
  NameSet local;
  bool has_claims = false;
  bool is_known = !pool.objects.nodes.empty();
  for (const kube::PodPointer& pod : pool.objects.pods) {
    if (!owned.contains(qualified_pod(*pod))) continue;
    has_claims = has_claims || !pod->claims.empty();
    if (!nodes.contains(pod->node)) continue;
    if (volumes_.bound_node(*pod)) local.insert(pod->node);
    for (const kube::ClaimRequest& claim : pod->claims)
      is_known = is_known && listed_claims.contains(pod->name_space + "/" + claim.name);
  }
  is_known = is_known && has_claims;
  const auto matters = [&](const auto& pod) {
    return (is_known ? local : nodes).contains(pod.second);
  };
  if (std::ranges::none_of(pool.databases, [&](const auto& one) {
        return std::ranges::any_of(one->facts().pods, matters);
      }))
    return;
  plan_.notes.insert(
      plan_.notes.begin(),
      {"N-LOCAL-VOLUMES", fmt::format("{} with local volumes must come back with {} disks. To "
                                      "replace one, first move its data as drain --node shows",
                                      is_known ? counted(local.size(), "node") : "any nodes",
                                      is_known && local.size() == 1 ? "its" : "their")});
}

/// The expected pods that are terminating or have left the nodes, as the conditions name them.
NameSet RollFindings::evicted_pods(const Pool& pool, const DatabaseFacts& facts,
                                   const NameSet& selected) const {
  if (expected_.empty()) return {};
  NameSet evicted = expected_;
  for (const kube::PodPointer& pod : pool.objects.pods) {
    if (selected.contains(pod->node) && !pod->is_terminating) evicted.erase(qualified_pod(*pod));
  }

  NameSet ids;
  for (const judge::Pod& pod : facts.diagnosis.pods) {
    if (evicted.contains(facts.name_space + "/" + pod.name)) ids.insert(pod.id);
  }
  return ids;
}

/// The script looks for these again after the preparation.
void RollFindings::add_failures(const Pool& pool, const NameSet& selected) {
  const auto add_failure = [&](const std::string& label, const std::string& key,
                               const std::string& text, bool is_acceptable = true) {
    record(label, key, text, is_acceptable).set("is_failure", true);
  };
  const auto key_of = [](const judge::Condition& one) {
    return fmt::format("{} {}", name_of(one.kind), joined(one.pods, ","));
  };
  for (const UnreadDatabase& one : pool.unread) add_failure(one.label, "unread", one.reason);
  for (const auto& database : pool.databases) {
    const DatabaseFacts& facts = database->facts();
    const NameSet evicted = evicted_pods(pool, facts, selected);
    for (const judge::Condition& one : facts.diagnosis.conditions) {
      // The preparation itself can hold up the operator's remaining work.
      const bool is_ahead =
          one.kind == judge::Kind::ChangeBlocked || one.kind == judge::Kind::DangerAhead;
      if (grade_of(one.kind) == judge::Grade::Unhealthy && !is_ahead && !follows_from(evicted, one))
        add_failure(facts.label(), key_of(one), one.clause());
    }
    for (const judge::Pod& pod : facts.diagnosis.pods) {
      if (!pod.failure.empty() && !pod.is_leaving && !evicted.contains(pod.id))
        add_failure(facts.label(), "down " + pod.id, pod.id + " is down");
    }
    for (const judge::Condition& one : judge::late_obstacles(facts.diagnosis, selected)) {
      if (follows_from(evicted, one)) continue;
      add_failure(facts.label(), key_of(one), one.clause(),
                  allows_unsafe_ && grade_of(one.kind) != judge::Grade::Progress);
    }
  }
}

void RollFindings::add_inventory(const Pool& pool, const NameSet& selected,
                                 const NameSet& affected) {
  Fingerprint print;
  ValueMap databases;
  ValueMap pods;
  const auto add = [&](const std::string& label) -> Value& {
    return databases.emplace_back(label, ValueMap{{"is_affected", affected.contains(label)}})
        .second;
  };
  for (const UnreadDatabase& one : pool.unread) add(one.label);
  for (const auto& database : pool.databases) {
    const DatabaseFacts& facts = database->facts();
    add(facts.label())
        .set("clients", value_list(spare_clients(facts, selected)))
        .set("loss_at_once", losses_[facts.label()]);
    print.line(facts.fingerprint);
    plan_.now = std::max(plan_.now, facts.now);
    for (const auto& [pod, node] : facts.pods) {
      const std::string name = facts.name_space + "/" + pod;
      Value& place = pods.emplace_back(name, ValueMap{{"node", node}}).second;
      if (const std::string after = lookup(moved_, name, node); after != node)
        place.set("node_after", after);
    }
    print.put_all("pod", facts.pods);
  }
  std::map<std::string, Value> zones;
  for (const kube::Machine& node : pool.objects.nodes) {
    print.put(node.name, fmt::format("{} {}", node.ready, node.unschedulable));
    if (std::string zone = lookup(node.labels, "topology.kubernetes.io/zone"); !zone.empty())
      zones[node.name] = std::move(zone);
  }
  ValueMap nodes;
  for (const std::string& node : selected)
    nodes.emplace_back(node, ValueMap{{"zone", zones[node]}});
  ValueMap identities;
  for (const auto& [name, id] : identities_of(pool))
    identities.emplace_back(name, ValueMap{{"id", id}});
  for (const kube::Allowance& one : evictions_.allowances()) {
    for (const auto& node : one.pods)
      print.put(one.name(), fmt::format("{} {} {}", one.now, node.first, node.second.size()));
  }
  plan_.fingerprint = print.hex();
  plan_.objects = ValueMap{{"database", std::move(databases)},
                           {"pod", std::move(pods)},
                           {"finding", ValueMap(recorded_.begin(), recorded_.end())},
                           {"node", std::move(nodes)},
                           {"identity", std::move(identities)}};
}

void RollFindings::add_deadlines(const std::map<std::int64_t, std::string>& deadlines,
                                 std::optional<std::int64_t> node_minutes) {
  std::vector<std::string> kept;
  std::vector<std::string> missed;
  ValueMap objects;
  NameSet effects;
  for (const auto& [seconds, effect] : deadlines) {
    // The waves can have different limits, of which the earliest counts.
    if (!effects.insert(effect).second) continue;
    const bool is_missed = node_minutes && 60 * *node_minutes >= seconds;
    (is_missed ? missed : kept)
        .push_back(fmt::format("{} after {}", effect, duration_text(seconds)));
    objects.emplace_back(std::to_string(seconds), ValueMap{{"seconds", seconds}, {"text", effect}});
  }
  plan_.objects.set("deadline", std::move(objects));
  if (!kept.empty())
    plan_.notes.push_back({"N-TIME-LIMIT", "if pods stay down, " + join(kept, "; ")});
  if (missed.empty()) return;
  plan_.warnings.push_back(
      {"W-TIME-LIMIT",
       plan::Severity::Warning,
       fmt::format("each node takes {}, but {}. Raise {} for the roll, or shorten the work "
                   "on each node",
                   duration_text(60 * node_minutes.value_or(0)), join(missed, "; "),
                   of_count(missed.size(), "that limit", "these limits")),
       {},
       {}});
}

void RollFindings::finish(const Pool& pool, const NameSet& selected, const NameSet& nodes,
                          const NameSet& affected) {
  for (const auto& [index, texts] : other_texts_)
    plan_.warnings[index].text +=
        fmt::format(" ({})", counted(texts.size(), "similar warning") + " omitted");
  // The summary shows neighbouring warnings with the same text as one.
  std::ranges::stable_sort(plan_.warnings, {}, [](const auto& one) {
    return std::tie(one.code, one.text, one.subject.name);
  });
  for (const CodedText& one : pool.assumptions) {
    assumptions_[{one.code, one.text}] = affected;
    if (report::has_effect(one.code, report::Effect::Denied))
      record("", one.code, "assumed: " + one.text);
  }
  for (const auto& [one, databases] : assumptions_) {
    const bool is_common = databases.size() >= affected.size();
    plan_.assumptions.push_back(
        {one.first, is_common ? one.second
                              : listed(mapped(databases, std::identity()), 2) + ": " + one.second});
  }
  add_other_pods(pool, nodes);
  add_local_volumes(pool, nodes);
  warn_of_empty_dirs(pool, nodes, plan_);
  if (!moved_.empty()) plan_.notes.push_back(moved_pods_note(moved_));
  add_failures(pool, selected);
  add_inventory(pool, selected, affected);
}

}  // namespace ballast::operators
