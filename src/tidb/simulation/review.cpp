// SPDX-License-Identifier: BSD-2-Clause
// The checks that follow the simulation.
#include "tidb/simulation/review.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "operators/rules/diff.hpp"
#include "plan/changes.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/model/volumes.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/moved_sets.hpp"
#include "tidb/simulation/pd/assessment.hpp"
#include "tidb/simulation/v1/volume_replacer.hpp"

namespace ballast::tidb {
namespace {

bool is_of_region_store(const Line& line) {
  return line.component && row_of(*line.component).holds_regions();
}

void assume_pd_config(const Input& input, Outcome& outcome) {
  const bool stops_store = std::ranges::any_of(outcome.steps, [](const Line& line) {
    return is_of_region_store(line) &&
           (line.action == Action::ScaleIn || line.action == Action::RestartPod ||
            line.action == Action::FailoverReplace);
  });
  // Without the stores, the plan already says that these checks were not made.
  if (stops_store && input.live.stores_known && !input.live.replication_known)
    outcome.assumptions.push_back(assumed_replication(input));
}

/// The operator copies the location labels from the node of each new store.
void assume_store_labels(const Input& input, Outcome& outcome) {
  if (input.options.reads_nodes || input.live.location_labels.empty()) return;
  const bool adds_store = std::ranges::any_of(outcome.steps, [](const Line& line) {
    return is_of_region_store(line) &&
           (line.action == Action::ScaleOut || line.action == Action::CreateStatefulSet);
  });
  if (!adds_store) return;
  outcome.assumptions.push_back({"A-OPERATOR-FLAGS",
                                 "the new stores get their location labels, which the operator "
                                 "does not set without -cluster-permission-node"});
}

void assume_other_parts(const Input& input, Outcome& outcome) {
  std::vector<std::string> components;
  for (const Line& line : outcome.steps) {
    const bool removes = line.action == Action::ScaleIn;
    if (!line.component || (!removes && line.action != Action::RestartPod)) continue;
    if (removes && row_of(*line.component).is_store() ? has_unseen_peers(input, *line.component)
                                                      : needs_unseen_peers(input, *line.component))
      append_once(components, std::string(name_of(*line.component)));
  }
  if (components.empty()) return;
  outcome.assumptions.push_back(
      {"A-OTHER-PARTS", fmt::format("the other TidbClusters of this database, which the input "
                                    "lacks, can take over from its {} pods",
                                    listed(components))});
}

/// Operator v1 ends each reconcile early while a store drains, before it looks at any volume.
void check_late_expansion(const Input& input, Outcome& outcome) {
  if (input.options.profile != Profile::V16) return;
  const Line* removal = nullptr;
  for (const Line& line : outcome.steps) {
    if (line.action == Action::ScaleIn && line.reason_code != "VOLUME_REPLACED" &&
        row_of(*line.component).is_store())
      removal = &line;
    if (removal == nullptr || line.action != Action::ExpandVolume) continue;
    return add_warning(outcome, "W-EXPANSION-WAITS", removal->object,
                       "the volumes grow only after this store has been drained, so its data must "
                       "fit on their current size. Grow them first, in a separate edit");
  }
}

void add_operator_assumptions(const Input& input, Outcome& outcome) {
  // A component gets its new template only when those before it are done.
  const auto is_awaited = [&](Component c) {
    const std::string& phase = input.live.phase_of(c);
    return (phase == "Upgrade" || phase == "Scale") &&
           row_of(Component::Tidb).upgrades_after.contains(c);
  };
  if (std::ranges::any_of(kAllComponents, is_awaited))
    outcome.assumptions.push_back(
        {"A-PENDING-EDITS",
         "no unseen edit of a later component waits for the changes in progress"});
}

/// Whether the operator has work for a component that waits for Pump.
bool changes_binlog_clients(const Input& input) {
  return std::ranges::any_of(all_sets(input.desired), [&](const SetSpec& spec) {
    if (spec.component != Component::Tidb && spec.component != Component::Ticdc) return false;
    const LiveSet* live = input.live.find(spec.component, spec.name);
    return live == nullptr || live->rolling() || live->replicas != spec.replicas ||
           !restart_fields(live->spec, spec).empty();
  });
}

/// How the operator is known to depart from the simulation for this set; empty if it does not.
std::string_view known_difference(const Input& input, const LiveSet& live, const SetSpec& spec) {
  const std::vector<std::string> fields = restart_fields(live.spec, spec);
  const std::int64_t added = spec.replicas + live.failover_pods(Profile::V16) - live.replicas;
  const bool resizes = spec.storage_bytes != live.spec.storage_bytes;
  if (resizes && input.desired.paused)
    return "the operator deletes the StatefulSet, but not its pods, in spite of the pause";
  if (is_replacement_due(input.live, live, spec)) return "";
  if (spec.component == Component::Pump && spec.replicas == 0 && added < 0 &&
      changes_binlog_clients(input))
    return "a change to TiDB or TiCDC starts while Pump still has pods";
  if (spec.component == Component::Tikv && added > 0 && (live.rolling() || !fields.empty()))
    return "the first leader eviction can start on another store, and new pods can restart "
           "together or twice";
  if (fields.empty()) return "";
  if (added <= -2 && (contains(fields, "labels") || contains(fields, "annotations")))
    return "pods that are removed later also restart, without moving their leaders first";
  if (spec.component == Component::Ticdc && std::abs(added) >= 2)
    return "the operator scales and restarts these pods at the same time";
  if (spec.component == Component::Tikv && added == 0 &&
      contains(input.live.stores, StoreState::Offline, &Store::state))
    return "an Offline store can become Tombstone first, and its pod then restarts with the next "
           "one";
  if (spec.component == Component::Pump && resizes)
    return "the operator restarts Pump without waiting for PD and TiKV";
  const bool suspends = std::ranges::any_of(all_sets(input.desired), [&](const SetSpec& other) {
    return other.suspended && !input.live.suspended_of(other.component);
  });
  return suspends ? "the rollout can stop earlier or later, because of the suspension" : "";
}

/// The operator gets through some reconciles before it reaches a block that follows scaling.
bool races_with_block(const Input& input, const Outcome& outcome) {
  const Line* block = outcome.first_block();
  if (block == nullptr ||
      (block->code != "B-VOLUME-MOUNT" && std::ranges::none_of(outcome.steps, is_scaling)))
    return false;
  return std::ranges::any_of(all_sets(input.live), [&](const LiveSet& live) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    return spec != nullptr && !restart_fields(live.spec, *spec).empty();
  });
}

void assume_starting_pods(const Input& input, Outcome& outcome) {
  for (const Line& line : outcome.steps) {
    if (line.action != Action::Wait || !line.component) continue;
    const Member* member = input.live.member_of(line.object);
    const bool is_joining =
        row_of(*line.component).is_member() && (member == nullptr || !member->healthy);
    const auto is_starting = [&](const LivePod& pod) {
      return pod.name == line.object && (!pod.ready || is_joining);
    };
    if (std::ranges::none_of(all_pods(input.live, *line.component), is_starting)) continue;
    append_once(outcome.assumptions,
                {"A-POD-STARTS",
                 fmt::format("{} becomes Ready; otherwise the operator stops there{}", line.object,
                             row_of(*line.component).is_member()
                                 ? ". The leader can then move to it instead of the member shown"
                                 : "")});
  }
}

/// The chart names each ConfigMap after its content, and Helm deletes the previous one.
void check_chart_config_maps(const Input& input, Outcome& outcome) {
  if (input.desired.form != Form::Values) return;
  for (const LiveSet& live : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    if (spec == nullptr || !live.rolling() || !contains(restart_fields(live.spec, *spec), "config"))
      continue;
    add_warning(outcome, "W-CONFIGMAP-DELETED", live.statefulset,
                "Helm deletes the ConfigMap of the rollout in progress, so a pod that is being "
                "recreated can stay in ContainerCreating. Wait until the rollout has finished");
  }
}

void check_first_configs(const Input& input, Outcome& outcome) {
  for (const LiveSet& live : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    if (spec == nullptr || live.spec.manages_config || !spec->manages_config) continue;
    add_warning(outcome, "W-CONFIG-REPLACED", live.statefulset,
                fmt::format("its first config replaces all settings of ConfigMap {}, which the "
                            "operator did not manage",
                            spec->config_map));
  }
}

void check_known_differences(const Input& input, Outcome& outcome) {
  if (contains(outcome.warnings, "U-PD-QUORUM", &plan::Warning::code)) {
    add_warning(outcome, "W-STEPS-UNCERTAIN", input.desired.name,
                "without a PD quorum, the later steps may never happen, or be forced all at once");
  } else if (races_with_block(input, outcome)) {
    add_warning(outcome, "W-STEPS-UNCERTAIN", input.desired.name,
                "the operator may restart more or fewer pods than shown before the block stops it");
  }
  for (const LiveSet& live : all_sets(input.live)) {
    const SetSpec* spec = input.desired.find(live.component, live.name);
    const std::string_view difference = spec == nullptr ? "" : known_difference(input, live, *spec);
    if (difference.empty()) continue;
    add_warning(outcome, "W-STEPS-UNCERTAIN", live.statefulset,
                fmt::format("unlike in the plan, {}. Use separate edits", difference));
  }
}

/// The simulation of operator v2 lets a starting instance become Ready after one reconcile.
void check_starting_instances(const Input& input, Outcome& outcome) {
  for (const LiveSet& live : all_sets(input.live)) {
    const LivePod* pod = find_by(live.pods, false, &LivePod::ready);
    const auto stops_another = [&](const Line& line) {
      return line.component == live.component && line.set == live.name &&
             line.object != pod->name &&
             (line.action == Action::RestartPod || line.action == Action::ScaleIn);
    };
    if (pod == nullptr || live.spec.suspended || std::ranges::none_of(outcome.steps, stops_another))
      continue;
    add_warning(outcome, "W-STEPS-UNCERTAIN", live.statefulset,
                fmt::format("the order of the steps depends on when {} becomes Ready", pod->name));
  }
}

/// Operator v1 never cancels the removal of a store, even if the spec keeps its pod.
void check_offline_stores(const Input& input, Outcome& outcome) {
  if (input.options.profile == Profile::V2) return;
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr || live->spec.replicas >= spec.replicas) continue;
    for (const std::int64_t ordinal : ordinals(spec.replicas, spec.slots)) {
      const Store* store = input.live.store_of(pod_name(spec.statefulset, ordinal));
      if (store == nullptr || store->state != StoreState::Offline) continue;
      add_warning(outcome, "W-STORE-OFFLINE", store->pod,
                  fmt::format("its store stays Offline and PD goes on draining it. To keep the "
                              "store, run: {}",
                              pdctl(input, fmt::format("store cancel-delete {}", store->id))));
    }
  }
}

plan::Warning warning_of(const Edit& edit) {
  if (edit.kind == Edit::Kind::Pruned)
    return operators::rejected_field(edit.code, edit.path, edit.text);
  plan::Warning warning = plan::unplanned_change(edit.code, edit.path, edit.text);
  warning.severity = edit.kind == Edit::Kind::InPlace ? Severity::Note : severity_of(edit.code);
  if (edit.kind != Edit::Kind::Unplanned) warning.subject.kind = "field";
  if (edit.code == "U-DELETE-WITH-DATA")
    warning.text += ". The steps below show the safe order instead: " + edit.workaround;
  return warning;
}

}  // namespace

void block_at(Outcome& outcome, std::size_t index, Line block, std::optional<plan::Remedy> remedy) {
  outcome.steps.resize(index);
  outcome.steps.push_back(std::move(block));
  for (plan::Warning& warning : outcome.warnings) {
    if (warning.steps.empty()) continue;
    std::erase_if(warning.steps, [&](int line) { return static_cast<std::size_t>(line) > index; });
    if (warning.steps.empty()) warning.code.clear();
  }
  std::erase_if(outcome.warnings, [&](const plan::Warning& warning) {
    const bool is_about_removal =
        warning.code == "W-CLAIM-LEFT" || warning.code == "W-REMOVE-UNDRAINED";
    return warning.code.empty() || (index == 0 && is_about_removal);
  });
  if (outcome.first_block() != &outcome.steps.back()) return;
  outcome.fix = std::move(remedy);
}

void review(const Input& input, Outcome& outcome) {
  const std::vector<Edit>& edits = input.desired.edits;
  // The edits say the same as the simulation's general warning, but field by field.
  if (input.desired.edits_known)
    std::erase_if(outcome.warnings, [](const auto& one) { return one.code == "W-NOT-PLANNED"; });
  bool is_blocked = false;
  for (const Edit& edit : edits) {
    const bool blocks = edit.kind == Edit::Kind::Rejected ||
                        (edit.kind == Edit::Kind::Unsafe && !input.options.allow_unsafe);
    if (!blocks) {
      outcome.warnings.push_back(warning_of(edit));
      continue;
    }
    Line block;
    block.action = Action::Blocked;
    block.other = "cluster";
    block.object = edit.path;
    block.code = block.detail = edit.code;
    block.reason = edit.text;
    plan::Remedy remedy{
        edit.workaround.empty() ? "revert " + edit.path : edit.workaround, edit.set, {}};
    block_at(outcome, is_blocked ? outcome.steps.size() : 0, std::move(block), std::move(remedy));
    is_blocked = true;
  }
  check_pd_obstacles(input, outcome);
  check_stores(input, outcome);
  check_capture_drains(input, outcome);
  review_replacements(input, outcome);
  assume_store_labels(input, outcome);
  assume_pd_config(input, outcome);
  assume_other_parts(input, outcome);
  check_late_expansion(input, outcome);
  check_independent_sets(input, outcome);
  check_moved_sets(input, outcome);
  if (input.options.profile == Profile::V16) check_known_differences(input, outcome);
  if (input.options.profile == Profile::V2) check_starting_instances(input, outcome);
  if (!outcome.steps.empty() || !edits.empty()) add_operator_assumptions(input, outcome);
  check_operator_release(input, outcome);
  check_offline_stores(input, outcome);
  check_chart_config_maps(input, outcome);
  check_first_configs(input, outcome);
  assume_starting_pods(input, outcome);
}

void add_warning(Outcome& outcome, std::string code, std::string subject, std::string text) {
  const bool said = std::ranges::any_of(outcome.warnings, [&](const plan::Warning& w) {
    return w.code == code && w.subject.name == subject;
  });
  if (said) return;
  const Severity severity = severity_of(code);
  outcome.warnings.push_back(
      {std::move(code), severity, std::move(text), {}, {"", std::move(subject), ""}});
}

void add_assumptions(const Input& input, Outcome& outcome) {
  const Live& live = input.live;
  if (!live.exists) return;
  const auto assume = [&](const char* code, const char* text) {
    outcome.assumptions.push_back({code, text});
  };
  if (!live.of(Component::Tikv).empty() && !live.stores_known)
    assume("A-STORES", "all stores are Up (no store states were given)");
  const bool has_pd = !live.of(Component::Pd).empty();
  if (has_pd && !live.members_known)
    assume("A-MEMBERS", "all PD members are healthy (no member list was given)");
  if (has_pd && live.leader.empty())
    assume("A-LEADER", "any PD member may be the leader (no leader was given)");
  if (!live.pods_known) assume("A-PODS", "all pods are running and Ready (no pod list was given)");
  if (live.nodes_known && !live.volumes_known)
    assume("A-VOLUMES", "every new PVC gets a volume (no volume list was given)");
}

void warn_totals(const Input& input, Outcome& outcome) {
  for (const ComponentRow& row : kComponentTable) {
    // The members and stores of other Kubernetes clusters stay.
    const std::int64_t peers =
        row.is_member() ? std::ranges::count_if(input.live.members, &Member::peer)
                        : std::ranges::count_if(input.live.stores, [](const Store& store) {
                            return store.peer && !store.tiflash;
                          });
    const std::int64_t pods = peers + total_replicas(input.desired.of(row.component));
    const std::int64_t now = peers + sum_of(input.live.of(row.component), &LiveSet::replicas);
    if (!input.desired.given_of(row.component) || now == pods ||
        has_unseen_peers(input, row.component))
      continue;
    const auto warn = [&](const char* code, std::string text) {
      add_warning(outcome, code, std::string(row.name), std::move(text));
    };
    if (row.is_member() && pods > 0 && pods % 2 == 0)
      warn("W-EVEN-PD",
           fmt::format("{} PD members are an even number, and no more resilient than {}", pods,
                       pods - 1));
    if (row.is_member() && pods > 0 && pods < 3) {
      warn("W-PD-SMALL", counted(pods, "PD member") + " cannot tolerate any failure");
      // Wherever the pods run, the database then stops with a single host, which it survives now.
      if (now >= 3)
        find_by(outcome.warnings, "W-PD-SMALL", &plan::Warning::code)->severity = Severity::Danger;
    }
    if (row.holds_regions() && pods < input.max_replicas) {
      warn("W-TIKV-BELOW-REPLICAS",
           fmt::format("only {} {} desired, but each Region needs {} replicas",
                       counted(pods, "TiKV pod"), of_count(pods, "is", "are"), input.max_replicas));
    }
  }
}

void warn_downgrades(const Input& input, Outcome& outcome) {
  for (const SetSpec& spec : all_sets(input.desired)) {
    const LiveSet* live = input.live.find(spec.component, spec.name);
    if (live == nullptr || live->pods.empty()) continue;
    const auto from = parse_version(live->spec.version);
    const auto to = parse_version(spec.version);
    if (!from || !to || *to >= *from) continue;
    add_warning(outcome, "W-DOWNGRADE", live->statefulset,
                fmt::format("{} -> {} is a downgrade, which TiDB does not support. The older "
                            "version may not start on the newer data",
                            live->spec.version, spec.version));
  }
}

void warn_not_planned(const Input& input, Outcome& outcome) {
  const Fields none;
  const Fields& before = input.current ? input.current->other_components : none;
  std::vector<std::string> others = differing(before, input.desired.other_components);
  // A key is a field of a TidbCluster or a values file, or "KIND NAME" for a group.
  std::erase_if(others, [&](const std::string& key) {
    return input.desired.form != Form::Values &&
           std::ranges::any_of(kComponentTable, [&](const ComponentRow& row) {
             return key == row.name || key == row.list_key ||
                    key.starts_with(fmt::format("{} ", row.group_kind));
           });
  });
  if (others.empty()) return;
  add_warning(outcome, "W-NOT-PLANNED", input.desired.name,
              fmt::format("not planned: {}", join(others, ", ")));
}

// The operator reconciles each TidbCluster, and each v2 group, without looking at the others.

namespace {

bool restarts(const Outcome& outcome, const LiveSet& set) {
  return std::ranges::any_of(outcome.steps, [&](const Line& line) {
    return line.action == Action::RestartPod && line.component == set.component &&
           line.set == set.name;
  });
}

/// `tolerated` is the number of pods that may be down at once.
void check_overlap(const Input& input, Outcome& outcome, Component c, std::int64_t tolerated,
                   std::string_view effect) {
  const auto sets = filtered(
      input.live.of(c), [&](const LiveSet& set) { return restarts(outcome, set); },
      &LiveSet::statefulset);
  if (std::ssize(sets) <= std::max<std::int64_t>(1, tolerated)) return;
  // No stage can hold back what the operator already has to do.
  const auto is_under_way = [&](const LiveSet& set) {
    const SetSpec* current = input.current ? input.current->find(c, set.name) : nullptr;
    return set.rolling() || (current != nullptr && !restart_fields(set.spec, *current).empty());
  };
  const auto busy = filtered(input.live.of(c), is_under_way, &LiveSet::statefulset);
  const std::string wait =
      busy.empty() ? "" : ", and first wait for the rollout of " + join(busy, ", ");
  add_warning(outcome, "W-RESTART-TOGETHER", std::string(name_of(c)),
              fmt::format("{} restart independently, so {} pods can be down at once and {}. Use "
                          "--stages to change one set at a time{}",
                          join(sets, ", "), sets.size(), effect, wait));
}

/// A TiDB Service selects only the pods of its own TidbCluster or group.
void check_services(const Input& input, Outcome& outcome) {
  const bool is_v1 = input.desired.form != Form::Groups;
  const bool has_others = needs_unseen_peers(input, Component::Tidb);
  const std::int64_t total = total_replicas(input.desired.of(Component::Tidb));
  for (const LiveSet& set : input.live.of(Component::Tidb)) {
    const SetSpec* spec = input.desired.find(Component::Tidb, set.name);
    const std::int64_t left = spec == nullptr ? 0 : spec->replicas;
    // If no other set has pods, the margin of TiDB already shows the outage.
    if ((total == left && !has_others) || set.pods.empty() || (is_v1 && set.spec.service.empty()))
      continue;
    if (left > 0 && !(is_v1 && left == 1 && restarts(outcome, set))) continue;
    add_warning(outcome, "W-SERVICE-EMPTY", set.statefulset,
                fmt::format("this Service has no pod {}. Move its clients to another Service first",
                            left == 0 ? "afterwards" : "during the restart"));
    // If a successor of the same size already runs, the clients can have moved to it.
    const auto succeeds = [&](const LiveSet& other) {
      const SetSpec* desired = input.desired.find(Component::Tidb, other.name);
      return desired != nullptr &&
             std::min<std::int64_t>(desired->replicas,
                                    std::ranges::count_if(other.pods, &LivePod::ready)) >=
                 std::ssize(set.pods);
    };
    if (left == 0 && (has_others || std::ranges::any_of(input.live.of(Component::Tidb), succeeds)))
      outcome.warnings.back().severity = Severity::Warning;
  }
}

}  // namespace

std::string upgrade_advice(const Live& live, const std::string& version) {
  const auto is_behind = [&](const LiveSet& set) {
    return !set.pods.empty() && set.component != Component::Tiproxy &&
           parse_version(version_in(set.spec)) != parse_version(version);
  };
  const auto names = filtered(all_sets(live), is_behind, &LiveSet::statefulset);
  return "Upgrade one set at a time, in this order: " + listed(names, 10);
}

void check_independent_sets(const Input& input, Outcome& outcome) {
  const Form form = input.desired.form;
  const bool are_independent = form == Form::Hetero || form == Form::Groups;
  if (outcome.made().empty()) return;
  if (are_independent || needs_unseen_peers(input, Component::Tidb)) check_services(input, outcome);
  if (!are_independent) return;
  check_overlap(input, outcome, Component::Tikv,
                (fewest_voters(input.live, input.max_replicas) - 1) / 2,
                "Regions can lose their majority");
  // For groups, the simulation itself counts concurrent PD restarts and keeps the upgrade order.
  if (form == Form::Groups) return;
  check_overlap(input, outcome, Component::Pd,
                input.live.healthy_members() - std::ssize(input.live.members) / 2 - 1,
                "PD can lose its quorum");
  const auto upgraded = filtered(all_sets(input.live), [&](const LiveSet& set) {
    const SetSpec* spec = input.desired.find(set.component, set.name);
    return spec != nullptr && spec->version != set.spec.version && !set.pods.empty();
  });
  for (const LiveSet& set : upgraded) {
    for (const LiveSet& first : upgraded) {
      if (first.name == set.name || !row_of(set.component).upgrades_after.contains(first.component))
        continue;
      std::string text =
          fmt::format("the upgrade of {} does not wait for {}", set.statefulset, first.statefulset);
      if (!contains(outcome.warnings, "W-UPGRADE-ORDER", &plan::Warning::code))
        text += ". " + upgrade_advice(input.live,
                                      version_in(*input.desired.find(set.component, set.name)));
      add_warning(outcome, "W-UPGRADE-ORDER", set.statefulset, std::move(text));
    }
  }
}

// What other releases of the operator do differently in ways that the simulation does not follow.

namespace {

/// These differences also hold for the releases before v1.4.
std::string_view rollout_difference(const Input& input, const LiveSet& live, const SetSpec* spec) {
  const std::string_view running = input.live.operator_version;
  const auto release = parse_release(running.substr(0, running.find('-')));
  if (!release || spec == nullptr || !live.rolling()) return "";
  if (*release < since::kScalingInRollout &&
      (spec->replicas != live.replicas || !live.failures.empty()))
    return "does not scale or fail over during a rollout, so one pod that is not Ready blocks both";
  if (*release < since::kRolloutRevert && !restart_fields(live.spec, *spec).empty())
    return "does not roll updated pods back if this edit reverts the rollout; delete them yourself";
  return "";
}

/// The bugs of one component that a later release fixed.
std::string_view fixed_component_bug(const Live& state, const LiveSet& live, const SetSpec& spec) {
  const bool has_custom_tag = !spec.version.empty() && spec.version != "latest" &&
                              spec.version != "nightly" && !parse_version(spec.version);
  if (live.component == Component::Tidb && has_custom_tag && predates(state, since::kCustomTidbTag))
    return "fails in every reconcile of TiDB, because its tag is not a version";
  if (live.component == Component::Ticdc && has_custom_tag &&
      predates(state, since::kCustomTicdcTag))
    return "stops TiCDC pods without draining them, because their tag is not a version";
  if (live.component == Component::Tiflash && live.replicas == 0 && spec.replicas > 0 &&
      predates(state, since::kEmptyTiflashReset))
    return "keeps the empty StatefulSet, so the new pods get its old volume size";
  if (live.component == Component::Pd && live.spec.service != spec.service &&
      predates(state, since::kPdServiceMetadata))
    return "does not update the labels and annotations of PD's Service";
  return "";
}

std::string_view release_difference(const Input& input, const LiveSet& live, const SetSpec* spec) {
  if (input.options.profile == Profile::V10 ||
      !is_modelled_release(input.live.operator_version, input.options.profile))
    return rollout_difference(input, live, spec);
  if (spec == nullptr) {
    const bool drains = input.options.profile == Profile::V2 && !live.pods.empty() &&
                        row_of(live.component).is_store() &&
                        parse_release(input.live.operator_version) >= since_v2::kGroupDrain;
    return drains ? "takes all stores of a deleted group offline at once" : "";
  }
  const bool grows = spec->storage_bytes > live.spec.storage_bytes;
  const bool changes_volumes = spec->storage_bytes != live.spec.storage_bytes ||
                               spec->volumes != live.spec.volumes ||
                               spec->storage_class != live.spec.storage_class;
  if (changes_volumes && predates(input.live, since::kVolumeChanges) &&
      !input.options.features.contains("VolumeModifying"))
    return "leaves the volumes as they are, unless it has the feature VolumeModifying";
  if (changes_volumes && !spec->config_rollout && predates(input.live, since::kStableConfigName))
    return "restarts all pods without moving their leaders, if configUpdateStrategy was ever "
           "RollingUpdate";
  if (grows && live.component == Component::Tikv &&
      predates(input.live, since::kGrowthWithoutEviction))
    return "evicts the leaders of each store before it expands the volume, which can stall if "
           "the disks are full";
  const std::string_view bug = fixed_component_bug(input.live, live, *spec);
  return !bug.empty() ? bug : rollout_difference(input, live, spec);
}

}  // namespace

void check_operator_release(const Input& input, Outcome& outcome) {
  const std::string& running = input.live.operator_version;
  if (running.empty() || (outcome.steps.empty() && input.desired.edits.empty())) return;
  // The rules of v1.0 come from its source alone, and that release has many more faults.
  if (input.options.profile == Profile::V10 ||
      !is_modelled_release(running, input.options.profile)) {
    outcome.assumptions.push_back(
        {"A-OPERATOR-VERSION",
         fmt::format("operator {} behaves like {}", running, name_of(input.options.profile))});
  }
  if (predates(input.live, since::kRecordedSeries)) {
    outcome.assumptions.push_back(
        {"A-OLDER-OPERATOR", fmt::format("operator {} differs from {} only in the known ways",
                                         running, release_name(since::kRecorded))});
  }
  const auto evicts = [](const Line& step) {
    return step.action == Action::RestartPod && step.component == Component::Tikv;
  };
  if (predates(input.live, since::kEvictionRetry) && std::ranges::any_of(outcome.steps, evicts)) {
    outcome.assumptions.push_back(
        {"A-EVICTION-KEPT",
         fmt::format("PD keeps each eviction scheduler. Operator {} does not add a lost one again, "
                     "and then waits for the whole evictLeaderTimeout",
                     running)});
  }
  for (const LiveSet& live : all_sets(input.live)) {
    const std::string_view difference =
        release_difference(input, live, input.desired.find(live.component, live.name));
    if (difference.empty()) continue;
    add_warning(outcome, "W-OPERATOR-DIFFERS", live.statefulset,
                fmt::format("unlike in the plan, operator {} {}", running, difference));
  }
}

}  // namespace ballast::tidb
