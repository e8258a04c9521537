// SPDX-License-Identifier: BSD-2-Clause
// Drains, and the database as a member of a pool.
#include "tidb/checks/drain.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "operators/judge/outage.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/checks/remedies.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/model/live.hpp"
#include "tidb/simulation/replacement.hpp"
#include <fmt/format.h>
#include <set>

namespace ballast::tidb {
namespace {

/// Fails unless PD's output lists the stores, and all the named `hosts`.
Status check_hosts(const Live& live, const std::vector<std::string>& known,
                   const std::vector<std::string>& hosts) {
  if (const Remark* outage = find_by(live.remarks, kNoPdResponse, &Remark::code);
      outage != nullptr && !live.stores_known)
    return fail(outage->text + "; repair that before a drain");
  if (!live.stores_known) return fail("the stores are unknown; give the output of pd-ctl store");

  for (const std::string& host : hosts) {
    if (contains(known, host)) continue;
    return fail(fmt::format(
        "PD has no store or member on the host {}; {}", quoted(host),
        known.empty() ? "no store has the label host, so give the TidbCluster and its pods"
                      : "it has " + visible(listed(known, 20))));
  }
  return {};
}

/// Fails unless the inputs have the nodes of the pods, and all the named `nodes`.
Status check_nodes(const LoadedCluster& cluster, const Live& live,
                   const std::vector<std::string>& nodes) {
  std::set<std::string> placed;
  for (const LiveSet& set : all_sets(live)) {
    for (const LivePod& pod : set.pods) placed.insert(home_node(live, set, pod));
  }
  placed.erase("");
  std::vector<std::string> known(placed.begin(), placed.end());
  if (is_pd_only(live)) return check_hosts(live, known, nodes);
  if (known.empty()) {
    return fail(fmt::format(
        "the nodes of the pods are unknown; {}",
        cluster.inputs.is_live ? "check that you may list pods" : "give the pods with --kube"));
  }

  append_all(known, mapped(live.nodes, &Machine::name));
  // A mistyped node must not look like an empty one.
  for (const std::string& node : nodes) {
    if (!contains(known, node))
      return fail(fmt::format("the input has no node {}, and no pod on it", quoted(node)));
  }
  return {};
}

/// The plan of a drain before it has steps.
Result<plan::Plan> drain_head(const LoadedCluster& cluster, const Input& input,
                              const std::vector<std::string>& nodes) {
  if (const Status known = check_nodes(cluster, input.live, nodes); !known)
    return fail(known.error());

  plan::Plan plan = plan_head(input, Value::map());
  const std::vector<CodedText> assumptions = cluster.assumptions;
  plan.assumptions.insert(plan.assumptions.begin(), assumptions.begin(), assumptions.end());
  return plan;
}

/// What the operator still does for the spec that runs, without an edit that nobody has applied.
plan::Plan work_left(Input input) {
  if (is_pd_only(input.live)) return plan_head(input, Value::map());
  if (input.current) input.desired = *input.current;
  input.options.allow_unsafe = true;
  return plan_of(input, plan_cluster(input), {}, Value::map());
}

engine::Answer permanent_drain(const LoadedCluster& cluster, const engine::Drain& drain) {
  Input input = cluster.input();
  const Live& live = input.live;
  // A node that a replacement has emptied may be deleted by now.
  const Status known = cluster.request.may_have_begun && live.pods_known
                           ? Status()
                           : check_nodes(cluster, live, drain.nodes);
  const auto scope = known.and_then([&] { return drain_scope(live, drain.nodes, drain.zones); });
  if (!scope)
    return engine::rejection(
        {"E015", drain.zones.empty() ? "--node" : "--zone", scope.error().message});

  const auto lacks_id = [](const Store& store) { return store.id == 0; };
  if (!input.current || scope->nodes.empty() || !live.stores_known || !live.members_known ||
      std::ranges::any_of(live.stores, lacks_id))
    return engine::rejection({"E015", "--permanent",
                              "a replacement needs the running cluster, its pods, and the output "
                              "of pd-ctl store, member and health"});
  return drain_permanently(cluster, std::move(input), *scope);
}

}  // namespace

engine::Answer respond(const LoadedCluster& cluster, const engine::Drain& drain) {
  if (!drain.is_temporary) return permanent_drain(cluster, drain);

  const Input input = cluster.input();
  const std::vector<std::string> nodes =
      is_pd_only(input.live) ? hosts_named(input.live, drain.nodes) : drain.nodes;
  auto head = drain_head(cluster, input, nodes);
  const auto scope =
      head.and_then([&](const auto&) { return drain_scope(input.live, nodes, drain.zones); });
  if (!scope)
    return engine::rejection(
        {"E015", drain.zones.empty() ? "--node" : "--zone", scope.error().message});

  operators::Pool pool = pool_of(input, std::move(*head), work_left(input), *scope);
  return engine::Response{
      .plan = plan_drain(std::move(pool), scope->nodes, input.options.allow_unsafe)};
}

engine::Answer respond(const LoadedCluster& cluster, const engine::Roll& roll) {
  Input input = cluster.input();
  auto head = drain_head(cluster, input, roll.nodes);
  if (!head) return engine::rejection({"E015", "-", head.error().message});

  const plan::Plan rest = work_left(input);
  return engine::Response{.pool = pool_of(std::move(input), std::move(*head), rest)};
}

engine::Answer respond(const LoadedCluster& cluster, const engine::JoinPool& /*join*/) {
  return respond(cluster, engine::Roll());
}

}  // namespace ballast::tidb
