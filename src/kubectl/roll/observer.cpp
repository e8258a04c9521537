// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/roll/observer.hpp"

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/objects.hpp"
#include "kubectl/read/readers.hpp"
#include "operators/judge/roll_findings.hpp"
#include "report/pool.hpp"

namespace ballast::kubectl {
namespace {

using doc::items_of;

Words unless(bool holds, std::string objection) {
  return holds ? Words() : Words{std::move(objection)};
}

std::string namespace_in(const std::string& database) {
  return database.substr(0, database.find('/'));
}

std::int64_t last_count(const RollFact& fact) {
  return parse_count<std::int64_t>(fact.words.back()).value_or(0);
}

bool is_terminating(const doc::Tree& pod) { return kube::read_pod(pod, {}).is_leaving(); }

auto has_key(std::string_view key) {
  return [key](const doc::Tree& response) { return response.find(key) != nullptr; };
}

/// Tries `query(pod, program)` in the pods of the database until it succeeds.
Status in_any_pod(Client& client, const RollFacts& facts, const std::string& database,
                  const std::function<Status(const std::string&, const std::string&)>& query) {
  Status last = fail("no pod is recorded in which its client can run");
  client.set_namespace(namespace_in(database));
  for (const RollFact& fact : facts) {
    if (fact.kind != FactKind::Clients || fact.words[0] != database) continue;
    for (std::size_t i = 2; i < fact.words.size() && !last; ++i)
      last = query(fact.words[i], fact.words[1]);
  }
  return last ? last : fail(database + ": " + last.error().message);
}

bool has_message(const doc::Tree& status, std::string_view name) {
  return contains(items_of(status.at({"cluster", "messages"})), name,
                  [](const doc::Tree& message) { return text_at(message, {"name"}); });
}

/// A status has no maintenance zone either if the database could not read its configuration.
bool is_usable_status(const doc::Tree& status) {
  return doc::is_true(status.at({"client", "database_status", "available"})) &&
         !has_message(status, "unreadable_configuration") &&
         !has_message(status, "full_replication_timeout");
}

/// The status lists a dead process for some seconds, but without its locality.
bool have_caught_up(const doc::Tree& status, std::int64_t processes) {
  // Such a status omits the storage roles, and so their lag.
  if (has_message(status, "storage_servers_error")) return false;

  constexpr double kMostLagSeconds = 10;
  for (const auto& [id, process] : doc::entries_of(status.at({"cluster", "processes"}))) {
    if (process.at({"locality", "zoneid"}) == nullptr || doc::is_true(process.find("excluded")))
      continue;
    --processes;
    for (const doc::Tree& role : items_of(process.find("roles"))) {
      if (doc::value_at(role, {"data_lag", "seconds"}).as_double() >= kMostLagSeconds) return false;
    }
  }
  return processes <= 0;
}

bool has_coordinators(const doc::Tree& status, const std::string& addresses) {
  const std::string connection = text_at(status, {"cluster", "connection_string"});
  return text_at(status, {"cluster", "recovery_state", "name"}) == "fully_recovered" &&
         std::ranges::all_of(split(addresses, ','), [&](std::string_view address) {
           return connection.contains(address);
         });
}

/// PD wraps a peer that is down in a record of its own.
bool is_on_stores(const doc::Tree& peer, const RollFact& stores) {
  return contains(stores.words, text_at(peer, {"store_id"}) + text_at(peer, {"peer", "store_id"}));
}

bool leads_no_region(const doc::Tree& response, const std::string& id) {
  return std::ranges::any_of(items_of(response.find("stores")), [&](const doc::Tree& store) {
    return text_at(store, {"store", "id"}) == id &&
           doc::value_at(store, {"status", "leader_count"}).as_int().value_or(0) == 0;
  });
}

bool has_recovered(const doc::Tree& budget, std::int64_t evictions) {
  const auto count = [&](std::string_view key) {
    return doc::value_at(budget, {"status", key}).as_int().value_or(0);
  };
  return count("disruptionsAllowed") >= evictions ||
         count("currentHealthy") >= count("expectedPods");
}

}  // namespace

Result<const Objects*> RollObserver::list(const std::string& name_space, const Words& arguments) {
  const std::pair key{name_space, arguments};
  if (!lists_.contains(key)) {
    client_.set_namespace(name_space);
    auto objects = client_.list(arguments);
    if (!objects)
      return fail(
          fmt::format("cannot list the {}: {}", arguments.front(), objects.error().message));
    lists_[key] = std::move(*objects);
  }
  return &lists_[key];
}

Result<std::vector<kube::Machine>> RollObserver::nodes() {
  const auto objects = list("", {"nodes"});
  if (!objects) return fail(objects.error());
  if ((*objects)->empty()) return fail("the API server lists no node at all");
  return mapped(**objects, [](const doc::Tree& node) { return kube::read_machine(node, {}); });
}

Objections RollObserver::occupants(const std::string& node) {
  const auto pods =
      list("", {"pods", "--all-namespaces", "--field-selector=spec.nodeName=" + node});
  if (!pods) return fail(pods.error());
  kube::SchedulingState running;
  for (const doc::Tree& pod : **pods) running.add(pod);

  // A pod that tolerates the cordon can return right after its eviction, so no drain keeps it away.
  kube::Machine cordoned;
  kube::Taint& cordon = cordoned.taints.emplace_back();
  cordon.key = "node.kubernetes.io/unschedulable";
  cordon.effect = "NoSchedule";
  const bool is_drained = contains(facts_, FactKind::Drained, &RollFact::kind);

  Words found;
  for (const kube::PodPointer& pod : running.pods) {
    const bool has_returned = is_drained && !operators::is_database_pod(*pod) &&
                              kube::untolerated_taint(cordoned, pod->tolerations) == nullptr;
    if (pod->controller != "DaemonSet" && pod->controller != "Node" && !has_returned)
      found.push_back(fmt::format("{}/{} runs on {}", pod->name_space, pod->name, node));
  }
  return found;
}

Objections RollObserver::unless_response(const std::string& database, const std::string& query,
                                         const Test& is_response, const Test& is_met,
                                         std::string objection) {
  const std::pair key{database, query};
  const auto read = [&](const std::string& pod, const std::string& program) -> Status {
    const DatabaseQuery command = database_query(program, query);
    const auto printed = client_.exec(pod, command.container, command.words);
    auto response = printed ? json_response(printed->output) : std::nullopt;
    if (!response || !is_response(response->document))
      return fail(fmt::format("{} failed in {}: {}", query, pod,
                              printed ? printed->summary : printed.error().message));
    responses_[key] = std::move(response->document);
    return {};
  };

  if (!responses_.contains(key)) {
    if (Status done = in_any_pod(client_, facts_, database, read); !done) return fail(done.error());
  }
  return unless(is_met(responses_[key]), database + ": " + std::move(objection));
}

/// A large cluster has millions of Regions, so they are judged while they arrive.
Objections RollObserver::unisolated(const RollFact& fact) {
  std::int64_t regions = 0;
  std::int64_t exposed = 0;
  const auto count = [&](const doc::Tree& region) {
    int lead = 0;
    for (const doc::Tree& peer : items_of(region.find("peers"))) {
      if (text_at(peer, {"role_name"}) != "Learner") lead += is_on_stores(peer, fact) ? -1 : 1;
    }
    ++regions;
    if (lead <= 0) ++exposed;
  };
  const auto read = [&](const std::string& pod, const std::string& program) -> Status {
    regions = exposed = 0;
    const DatabaseQuery command = database_query(program, "region");
    const auto done = client_.exec_list(pod, command.container, command.words, count);
    if (!done) return fail(done.error().message);
    return regions > 0 ? Status() : fail("pd-ctl lists no Region in " + pod);
  };

  const std::string& database = fact.words[0];
  if (Status done = in_any_pod(client_, facts_, database, read); !done) return fail(done.error());
  return unless(exposed == 0, fmt::format("{}: {} would lose the majority of voters", database,
                                          counted(exposed, "Region")));
}

Objections RollObserver::unmet_in_pd(const RollFact& fact) {
  const std::string& database = fact.words[0];
  const std::string& name = fact.words[1];
  if (fact.kind == FactKind::PdLeader) {
    const auto leads = [&](const doc::Tree& pd) { return text_at(pd, {"leader", "name"}) == name; };
    return unless_response(database, "member", has_key("members"), leads,
                           "the PD leader has not moved to " + name);
  }
  if (fact.kind != FactKind::Peers) {
    const auto is_evicted = [&](const doc::Tree& stores) { return leads_no_region(stores, name); };
    return unless_response(database, "store", has_key("stores"), is_evicted,
                           "store " + name + " leads Regions");
  }

  for (const std::string state : {"pending", "down"}) {
    const auto has_none = [&](const doc::Tree& response) {
      for (const doc::Tree& region : items_of(response.find("regions"))) {
        for (const doc::Tree& peer : items_of(region.find(state + "_peers"))) {
          if (is_on_stores(peer, fact)) return false;
        }
      }
      return true;
    };
    Objections found =
        unless_response(database, "region check " + state + "-peer", has_key("count"), has_none,
                        "a restarted store has a " + state + " peer");
    if (!found || !found->empty()) return found;
  }
  return Words();
}

Objections RollObserver::unmet_in_fdb(const RollFact& fact) {
  const auto unless_status = [&](std::string objection, const Test& is_met) {
    return unless_response(fact.words[0], "status json", is_usable_status, is_met,
                           std::move(objection));
  };
  switch (fact.kind) {
    case FactKind::Coordinators:
      return unless_status("the change of the coordinators has not finished",
                           [&](auto& status) { return has_coordinators(status, fact.words[1]); });
    case FactKind::Maintenance:
      return unless_status("the zone is not under maintenance", [&](auto& status) {
        return text_at(status, {"cluster", "maintenance_zone"}) == fact.words[1];
      });
    case FactKind::Processes:
      return unless_status("not all " + fact.words[1] + " processes run and have caught up",
                           [&](auto& status) { return have_caught_up(status, last_count(fact)); });
    default:
      return unless_status("the data is not healthy", [](const doc::Tree& status) {
        return doc::is_true(status.at({"cluster", "data", "state", "healthy"}));
      });
  }
}

/// A node that has left needs neither its label or cordon, nor their removal.
Objections RollObserver::unless_marked(const RollFact& fact, bool is_wanted) {
  const auto all = nodes();
  if (!all) return fail(all.error());
  const kube::Machine* node = find_by(*all, fact.words[0], &kube::Machine::name);
  if (node == nullptr) return Words();

  const bool is_label = fact.kind == FactKind::Label;
  const bool is_marked =
      is_label ? node->labels.contains(report::kPreparedLabel) : node->unschedulable;
  return unless(is_marked == is_wanted,
                fmt::format("{} is {} {}", node->name, is_wanted ? "not" : "still",
                            is_label ? "labelled" : "cordoned"));
}

Objections RollObserver::unmet(const RollFact& fact) {
  const Words& words = fact.words;
  switch (fact.kind) {
    case FactKind::Label:
    case FactKind::Cordon:
      return unless_marked(fact, true);
    case FactKind::PdLeader:
    case FactKind::Eviction:
    case FactKind::LastingEviction:
    case FactKind::Peers:
      return unmet_in_pd(fact);
    case FactKind::Isolation:
      return unisolated(fact);
    case FactKind::Coordinators:
    case FactKind::Maintenance:
    case FactKind::Processes:
    case FactKind::HealthyData:
      return unmet_in_fdb(fact);
    case FactKind::ReadyPod:
      return list(namespace_in(words[0]), {"pods"}).transform([&](const Objects* pods) {
        // After an interrupted drain, an evicted pod can still be Ready.
        const doc::Tree* pod = find_by(*pods, words[1], object_name);
        return unless(
            pod != nullptr && !is_terminating(*pod) && kube::read_pod(*pod, {}).is_ready() == true,
            words[0] + ": " + words[1] + " is not Ready");
      });
    case FactKind::SettledPods:
      return list(namespace_in(words[0]), {"pods", "--selector=" + words[1]})
          .transform([&](const Objects* pods) {
            return unless(std::ranges::none_of(*pods, is_terminating),
                          words[0] + ": a pod is still terminating");
          });
    case FactKind::Budget:
      return list(words[0], {"poddisruptionbudgets.policy"}).transform([&](const Objects* budgets) {
        const doc::Tree* budget = find_by(*budgets, words[1], object_name);
        return unless(
            budget == nullptr || has_recovered(*budget, last_count(fact)),
            fmt::format("the pods of PodDisruptionBudget {}/{} are not Ready", words[0], words[1]));
      });
    default:
      return fail("no query shows whether this fact holds");
  }
}

Objections RollObserver::unmet(const RollFacts& facts, const std::vector<FactKind>& kinds) {
  Words all;
  for (const RollFact& fact : facts) {
    if (!contains(kinds, fact.kind)) continue;
    Objections found = unmet(fact);
    if (!found) return found;
    append_all(all, *found);
  }
  return all;
}

Objections RollObserver::unreverted(const RollFact& fact) {
  if (fact.kind == FactKind::Label || fact.kind == FactKind::Cordon)
    return unless_marked(fact, false);
  if (fact.kind == FactKind::Maintenance) {
    return unmet(fact).transform([&](const Words& found) {
      return unless(!found.empty(), fact.words[0] + ": the zone is still under maintenance");
    });
  }
  if (fact.kind != FactKind::Eviction) return Words{"its command has not succeeded"};

  // The scheduler ends with its last store, and then has no configuration.
  const std::string objection = "store " + fact.words[1] + " may not lead Regions";
  const auto has_ended = [](const doc::Tree& schedulers) {
    return std::ranges::none_of(schedulers.items(), [](const doc::Tree& name) {
      return name.text().starts_with("evict-leader");
    });
  };
  const auto lacks_store = [&](const doc::Tree& configuration) {
    return configuration.at({"store-id-ranges", fact.words[1]}) == nullptr;
  };
  Objections found =
      unless_response(fact.words[0], "scheduler show", &doc::Tree::is_list, has_ended, objection);
  if (!found || found->empty()) return found;
  return unless_response(fact.words[0], "scheduler config evict-leader-scheduler",
                         has_key("store-id-ranges"), lacks_store, objection);
}

}  // namespace ballast::kubectl
