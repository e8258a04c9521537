// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/checks/remedies.hpp"

#include "ballast/tidb.hpp"
#include "support/test_files.hpp"
#include "support/tidb_cluster.hpp"
#include "support/tidb_fixes.hpp"

#include <doctest/doctest.h>

using namespace ballast::tidb;
using namespace ballast::tidb::test;

namespace {

/// The code of the first block, and the remedies that get through, the least harmful first:
/// "CODE: text; text".
std::string way_out(const std::optional<ballast::plan::Blocked>& block) {
  if (!block) return "not blocked";
  std::string text;
  for (const ballast::plan::Remedy& remedy : block->remedies) {
    // The cost and the verdict follow the fix itself.
    std::string fix = remedy.text;
    for (const char* rest : {"; cost: ", "; needs review: ", "; not safe: "})
      fix.resize(std::min(fix.size(), fix.find(rest)));
    if (remedy.blocked_by.empty()) text += (text.empty() ? ": " : "; ") + fix;
  }
  return block->code + (text.empty() ? ": none gets through" : text);
}

std::string way_out(const Case& request, const FixEffect& change) {
  return way_out(first_block_of(request, change));
}

Case scaled(int from, int to) { return request_for(values(from), values(to)); }
Case upgraded() { return request_for(values(3), values(3, "", "v2.2.0")); }

LiveSet& tikv_of(Input& input) { return input.live.of(Component::Tikv).front(); }

std::string groups(const char* pd, const char* tikv) {
  return std::string(
             "kind: Cluster\nmetadata: {name: c}\nspec: {}\n---\nkind: PDGroup\nmetadata: "
             "{name: pd}\nspec: {cluster: {name: c}, replicas: 3, template: {spec: {version: ") +
         pd +
         ", volumes: [{name: data, storage: 1Gi}]}}}\n---\nkind: TiKVGroup\nmetadata: {name: kv}\n"
         "spec: {cluster: {name: c}, replicas: 3, template: {spec: {version: " +
         tikv + ", volumes: [{name: data, storage: 1Gi}]}}}\n";
}

}  // namespace

TEST_CASE("too few stores: one more set, or slots that name what is down") {
  const auto all_up = first_block_of(scaled(3, 2));
  REQUIRE(way_out(all_up) ==
          "B-TIKV-MAXREPLICAS: first add 1 store in a new set, tikv-2; stay at 3 "
          "pods; lower max-replicas to 2");
  CHECK(all_up->remedies.back().text.find(
            "cost: with 2 replicas, a Region tolerates no store failure") != std::string::npos);
  CHECK(all_up->remedies.front().set ==
        std::vector<std::string>{"tikv.extra=[{name: tikv-2, replicas: 1}]"});
  const auto one_is_down = [](Input& input) {
    input.live.stores[1].state = StoreState::Down;
    input.live.stores_known = true;
  };
  CHECK(way_out(scaled(4, 3), one_is_down).starts_with("B-TIKV-MAXREPLICAS: remove the pods"));
}

TEST_CASE("fewer copies: as many as possible, and never one alone") {
  const auto last_fix = [](const Input& input) {
    const Outcome outcome = plan_steps(input);
    return fixes_for(input, *outcome.first_block()).back().text;
  };
  CHECK(last_fix(input_from(scaled(5, 1))) == "stay at 3 pods");
  Input five = input_from(scaled(5, 3));
  five.max_replicas = 5;
  CHECK(last_fix(five) == "lower max-replicas to 3");
}

TEST_CASE("PD without a majority: bring the members back, or the right template") {
  const auto one_is_left = [](Input& input) {
    input.live.members_known = true;
    for (Member& member : input.live.members) member.healthy = member.name == "demo-pd-0";
  };
  CHECK(way_out(scaled(3, 4), one_is_left) ==
        "B-PD-NO-QUORUM: no edit can fix this; bring back demo-pd-1, demo-pd-2; if their data is "
        "lost, rebuild PD with pd-recover");
  const auto all_crash = [](Input& input) {
    input.live.members_known = true;
    for (Member& member : input.live.members) member.healthy = false;
    input.live.of(Component::Pd).front().pods[2].waiting_reason = "CrashLoopBackOff";
  };
  CHECK(way_out(upgraded(), all_crash) ==
        "B-PD-NO-QUORUM: bring back demo-pd-0, demo-pd-1, demo-pd-2; if their data is lost, "
        "rebuild PD with pd-recover; if the template is the cause, correct it and set the "
        "force-upgrade annotation");
}

TEST_CASE("PD in use cannot go, and emptying TiKV is no way out") {
  Case request = request_for(values(3), "");
  request.sets = {"pd.replicas=0"};
  const auto block = first_block_of(request);
  REQUIRE(way_out(block) == "B-PD-IN-USE: stay at 3 pods");
  CHECK(block->remedies.size() == 1);
  CHECK(block->cycle.empty());
}

TEST_CASE("a pod without a store: wait until that is known") {
  const auto lose_store = [](Input& input) {
    std::erase_if(input.live.stores, [](const Store& s) { return s.pod == "demo-tikv-4"; });
    input.live.stores_known = true;
  };
  Case request = scaled(5, 4);
  CHECK(way_out(request, lose_store).starts_with("B-STORE-UNKNOWN: wait until"));
  request.given_profile = Profile::V10;
  CHECK(way_out(request, lose_store) ==
        "B-STORE-UNKNOWN: find the store of the pod by its address, and delete it by hand");
}

TEST_CASE("a restarted pod that is not well: the old values, else a corrected template") {
  const ClusterSpec applied = input_from(upgraded()).desired;
  const auto first_restart_fails = [&](Input& input) {
    LiveSet& live = tikv_of(input);
    live.spec = *applied.find(Component::Tikv, "default");
    live.current_revision = "a";
    live.update_revision = "b";
    for (LivePod& pod : live.pods) pod.updated = pod.ordinal == 2;
    live.pods[2].ready = false;
    live.pods[2].waiting_reason = "ImagePullBackOff";
    input.live.of(Component::Pd).front().spec = *applied.find(Component::Pd, "default");
  };
  const auto block = first_block_of(upgraded(), first_restart_fails);
  const std::string corrected =
      "B-UPGRADED-NOT-WELL: correct the template, so that the operator restarts the pod again";
  REQUIRE(way_out(block) == corrected + "; revert the last change (image)");
  CHECK(block->remedies.back().set == std::vector<std::string>{"tikv.image=pingcap/tikv:v2.1.0"});
  const std::string manifest = values(3, "", "v2.2.0");
  CHECK(way_out(request_for(manifest, manifest), first_restart_fails) == corrected);
}

TEST_CASE("a claim that may be a store's is passed over, and never deleted") {
  bool are_stores_known = false;
  std::vector<Store> more_stores;
  const auto leave_claim = [&](Input& input) {
    Claim left;
    left.name = "tikv-demo-tikv-3";
    input.live.claims = {left};
    input.live.stores_known = are_stores_known;
    ballast::append_all(input.live.stores, more_stores);
  };
  const std::string kept =
      "B-STALE-CLAIM: skip the ordinal of the PVC: annotation "
      "tikv.tidb.pingcap.com/delete-slots='[3]' with replicas 4 (feature AdvancedStatefulSet); add "
      "the new pods as a separate set, tikv-2 with 1 replica; default stays at 3; stay at 3 "
      "pods";
  CHECK(way_out(scaled(3, 4), leave_claim) == kept);
  are_stores_known = true;
  CHECK(way_out(scaled(3, 4), leave_claim).starts_with(kept + "; PD lists no store for the pod"));
  Store& store = more_stores.emplace_back();
  store.id = 9;
  store.pod = "demo-tikv-3";
  store.state = StoreState::Down;
  CHECK(way_out(scaled(3, 4), leave_claim) == kept);
}

TEST_CASE("another directory: as it was") {
  Case request = request_for(
      "apiVersion: pingcap.com/v1alpha1\nkind: TidbCluster\nmetadata: {name: demo}\n"
      "spec: {version: v8.5.2, pd: {replicas: 3}, tikv: {replicas: 3}}\n",
      "");
  request.sets = {"tikv.dataSubDir=new"};
  const auto block = first_block_of(request);
  REQUIRE(way_out(block) == "U-DATA-SUBDIR: revert dataSubDir");
  CHECK(block->remedies.front().set == std::vector<std::string>{"tikv.dataSubDir=null"});
}

TEST_CASE("what passes by itself or is asked for by an annotation") {
  Case request = request_for(values(3), "");
  request.sets = {"pd.replicas=5"};
  const auto unsynced = [](Input& input) { input.live.synced_of(Component::Pd) = false; };
  CHECK(way_out(request, unsynced).starts_with("B-NOT-SYNCED: plan again with current output"));

  const auto checks_stores = [](Input& input) {
    input.desired.check_stores_up = true;
    input.live.stores[0].state = StoreState::Down;
  };
  CHECK(way_out(upgraded(), checks_stores) ==
        "B-STORES-NOT-UP: repair the store; remove the check annotation");

  const auto checks_members = [](Input& input) {
    input.desired.check_pd_quorum = true;
    input.live.members[0].healthy = false;
    input.live.members_known = true;
  };
  // Without the annotation the planner itself would refuse the restart.
  CHECK(way_out(upgraded(), checks_members) == "B-PD-CHECK: repair the member");
}

TEST_CASE("a component that is down must come back first") {
  const auto stop_pd = [](Input& input) {
    for (LivePod& pod : input.live.of(Component::Pd).front().pods) pod.ready = false;
  };
  CHECK(way_out(scaled(3, 4), stop_pd).starts_with("B-COMPONENT-DOWN: wait until"));
}

TEST_CASE("no room: nodes, and what asks for less with what is given up") {
  const auto wished = [](int replicas) {
    return values(replicas, "  resources: {requests: {cpu: 2, memory: 2Gi}}\n");
  };
  Case request = request_for("", wished(3));
  request.nodes = {{"nodes.yaml", "nodes: [{name: a, allocatable: {cpu: 4, memory: 8Gi}}]\n"}};
  const auto fewer = first_block_of(request);
  REQUIRE(way_out(fewer) ==
          "U-CAPACITY: add 1 node with 2 allocatable cpu, 2Gi allocatable memory for demo-tikv; "
          "use 2 replicas of demo-tikv, "
          "which fit");
  CHECK(fewer->remedies.back().set == std::vector<std::string>{"tikv.replicas=2"});

  request = request_for(values(1), values(1, "  resources: {requests: {cpu: 6, memory: 2Gi}}\n"));
  request.nodes = {{"nodes.yaml", "nodes: [{name: a, allocatable: {cpu: 4, memory: 8Gi}}]\n"}};
  request.kube = {{"pods.yaml",
                   "kind: Pod\nmetadata: {name: demo-tikv-0, ownerReferences: [{kind: StatefulSet, "
                   "name: demo-tikv}]}\nspec: {nodeName: a}\nstatus: {phase: Running, conditions: "
                   "[{type: Ready, status: \"True\"}]}\n"}};
  const Input input = input_from(request);
  CHECK(fixes_for(input, *plan_steps(input).first_block()).front().text ==
        "add 1 node with 6 allocatable cpu, 2Gi allocatable memory for demo-tikv");
  const auto bigger = first_block_of(request);
  REQUIRE(way_out(bigger) == "U-CAPACITY: lower the requests to fit the smallest node, a");
  CHECK(bigger->remedies.back().set.front() == "tikv.resources.requests.cpu=4");
}

TEST_CASE("groups: an older component before keeps a newer version back") {
  const auto block =
      first_block_of(request_for(groups("v8.5.1", "v8.5.1"), groups("v8.5.1", "v8.5.2")));
  REQUIRE(way_out(block) ==
          "B-GATE: upgrade the earlier components to the same version; set the Cluster's "
          "spec.upgradePolicy to NoConstraints, which disables the order");
  CHECK(block->remedies.front().set == std::vector<std::string>{"pd.template.spec.version=v8.5.2"});
}

TEST_CASE("the library finds the edit for a goal") {
  const auto plan =
      ballast::tidb::plan_change({.current = {ballast::test::test_file("../data/tidb/billing")},
                                  .options = {"--goal=data=4"}});
  REQUIRE(plan.has_value());
  CHECK_FALSE(plan->goal.value().set.empty());
  CHECK_FALSE(plan->steps.empty());
}
