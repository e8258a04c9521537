// SPDX-License-Identifier: BSD-2-Clause
// Drains, and the database as a member of a pool.
#include "tidb/checks/drain.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/tidb/checks/remedies.hpp"
#include "tidb/engine/questions.hpp"
#include <fmt/format.h>

namespace ballast::tidb {
namespace {

/// The plan of a drain before it has steps. Fails unless the inputs have the nodes of the pods, and
/// all the named `nodes`.
Result<plan::Plan> drain_head(const LoadedCluster& cluster, const Input& input,
                              const std::vector<std::string>& nodes) {
  const Live& live = input.live;
  std::vector<std::string> known;
  for (const LiveSet& set : all_sets(live)) append_all(known, mapped(set.pods, &LivePod::node));
  std::erase(known, "");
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

  plan::Plan plan = plan_head(input, Value::map());
  const std::vector<plan::CodedText> assumptions = cluster.plan_assumptions();
  plan.assumptions.insert(plan.assumptions.begin(), assumptions.begin(), assumptions.end());
  return plan;
}

/// What the operator still does for the spec that runs, without an edit that nobody has applied.
plan::Plan work_left(Input input) {
  if (input.current) input.desired = *input.current;
  input.options.allow_unsafe = true;
  return plan_of(input, plan_cluster(input), {}, Value::map());
}

}  // namespace

engine::Answer respond(const LoadedCluster& cluster, const engine::Drain& drain) {
  const Input input = cluster.input();
  auto plan = drain_head(cluster, input, drain.nodes).and_then([&](plan::Plan head) {
    return plan_drain(input, std::move(head), work_left(input), drain.nodes, drain.zones);
  });
  if (!plan)
    return engine::rejection(
        {"E015", drain.zones.empty() ? "--node" : "--zone", plan.error().message});
  return engine::Response{.plan = std::move(*plan)};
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
