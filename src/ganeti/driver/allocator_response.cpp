// SPDX-License-Identifier: BSD-2-Clause
// The response of hail, with the keys in the order of htools.
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "doc/access.hpp"
#include "doc/tree.hpp"
#include "ganeti/driver/sources.hpp"

namespace ballast::ganeti::cli {
namespace allocator_response {
namespace {

using doc::Tree;

/// The value of the key "result", for each kind of request.
class ResultTree {
 public:
  explicit ResultTree(const Cluster& cluster) : cluster_(cluster) {}

  Tree operator()(const std::vector<NodeId>& nodes) const {
    return doc::to_list(nodes, [&](NodeId node) { return name(node); });
  }

  Tree operator()(const SecondaryResult& result) const { return name(result.node); }

  Tree operator()(const MultiAllocateResult& result) const {
    const auto placed = [&](const PlacedInstance& instance) {
      return Tree::list({Tree::string(instance.name), (*this)(instance.nodes)});
    };
    return Tree::list({doc::to_list(result.placed, placed), doc::to_list(result.failed, failed)});
  }

  Tree operator()(const EvacuateResult& result) const {
    const auto moved = [&](const MovedInstance& move) {
      return Tree::list({name(move.instance), name(move.group), (*this)(move.nodes)});
    };
    const auto job = [&](const MovedInstance& move) {
      return doc::to_list(move.job, [&](const auto& step) { return opcode(move.instance, step); });
    };
    return Tree::list({doc::to_list(result.moved, moved), doc::to_list(result.failed, failed),
                       doc::to_list(result.moved, job)});
  }

 private:
  [[nodiscard]] Tree name(auto id) const { return Tree::string(cluster_[id].name); }

  static Tree failed(const FailedInstance& instance) {
    return Tree::list({Tree::string(instance.name), Tree::string(instance.text)});
  }

  [[nodiscard]] Tree opcode(InstanceId instance, const AllocatorOperation& step) const {
    const Tree yes = Tree::boolean(true);
    const Tree no = Tree::boolean(false);
    const Tree target = step.target.is_none() ? Tree() : name(step.target);
    std::vector<Tree::Entry> fields;
    switch (step.kind) {
      case AllocatorOperation::Kind::Migrate:
        fields = {{"OP_ID", Tree::string("OP_INSTANCE_MIGRATE")},
                  {"instance_name", name(instance)},
                  {"target_node", target},
                  {"allow_runtime_changes", no},
                  {"ignore_ipolicy", no},
                  {"cleanup", no},
                  {"allow_failover", yes},
                  {"ignore_hvversions", yes}};
        break;
      case AllocatorOperation::Kind::Failover:
        fields = {{"OP_ID", Tree::string("OP_INSTANCE_FAILOVER")},
                  {"instance_name", name(instance)},
                  {"shutdown_timeout", Tree::integer(kShutdownSeconds)},
                  {"ignore_consistency", no},
                  {"target_node", target},
                  {"ignore_ipolicy", no},
                  {"cleanup", no}};
        break;
      case AllocatorOperation::Kind::ReplaceSecondary:
        fields = {{"OP_ID", Tree::string("OP_INSTANCE_REPLACE_DISKS")},
                  {"instance_name", name(instance)},
                  {"early_release", no},
                  {"ignore_ipolicy", no},
                  {"mode", Tree::string("replace_new_secondary")},
                  {"disks", Tree::list()},
                  {"remote_node", target}};
        break;
    }
    std::erase_if(fields, [](const Tree::Entry& field) { return field.second.is_null(); });
    return Tree::map(std::move(fields));
  }

  static constexpr std::int64_t kShutdownSeconds = 120;

  const Cluster& cluster_;
};

std::string line(bool success, const std::string& info, Tree result) {
  Tree response = Tree::map();
  response.set("success", Tree::boolean(success));
  response.set("info",
               Tree::string((success ? "Request successful: " : "Request failed: ") + info));
  response.set("result", std::move(result));
  return doc::emit_json(response) + "\n";
}

}  // namespace
}  // namespace allocator_response

std::string answer_line(const Cluster& cluster, const AllocatorAnswer& answer) {
  if (!answer.success) return refusal_line(answer.info);
  return allocator_response::line(
      true, answer.info, std::visit(allocator_response::ResultTree(cluster), answer.result));
}

std::string refusal_line(const std::string& reason) {
  return allocator_response::line(false, reason, doc::Tree::list());
}

}  // namespace ballast::ganeti::cli
