// SPDX-License-Identifier: BSD-2-Clause
// few_moves_oracle [SEEDS [FIRST [DEPTH]]]: on tight clusters of 20 nodes no sequence of up to
// DEPTH moves (2) repairs the cluster, or makes room, with fewer steps than the plan has, or as
// many and less data. The oracle tries every move of every instance, and shares only the model with
// the searches. Longer plans are held against the recorded answers of an exact solver.
#include <fstream>
#include <functional>

#include "ganeti/balance/candidates.hpp"
#include "ganeti/model/move_trials.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/planning/make_room.hpp"
#include "ganeti/planning/repair.hpp"
#include "ganeti/planning/replay.hpp"
#include "support/each_seed.hpp"
#include "support/ganeti_text.hpp"
#include "support/test_files.hpp"
#include "support/tight_cluster.hpp"

namespace {

using namespace ballast::ganeti;  // NOLINT(google-build-using-namespace)
using ballast::test::TightCluster;
using Cost = std::pair<std::size_t, std::int64_t>;  // steps, MiB

struct Question {
  std::function<bool(const State&)> is_done;
  /// Instances of which one has to make the next of that many moves.
  std::function<std::vector<InstanceId>(const State&, std::size_t)> movers;
  std::function<bool(const State&, const MoveEffect&)> allows;
};

class Oracle {
 public:
  Oracle(const Snapshot& snapshot, const Question& question, Cost to_beat)
      : cluster_(snapshot.cluster),
        question_(question),
        to_beat_(to_beat),
        trial_(snapshot.state),
        targets_(whole_part(cluster_).nodes) {}

  /// The moves that are left of a better way; empty where there is none.
  std::string better(Cost cost, std::size_t left) {
    const State& state = trial_.state();
    if (left == 0) return question_.is_done(state) ? fmt::format("{} MiB", cost.second) : "";
    std::string found;
    for (const InstanceId id : question_.movers(state, left)) {
      for_each_move(move_kinds(cluster_, state, {}, id), state[id], targets_, [&](Move move) {
        const Cost next{cost.first, cost.second + copied_mib(cluster_, id, move)};
        if (!found.empty() || next >= to_beat_) return;
        auto effect = evaluate(cluster_, state, id, move, false);
        if (!effect || !question_.allows(state, *effect)) return;
        const TrialState::Mark mark = trial_.mark();
        trial_.make(id, std::move(*effect));
        found = better(next, left - 1);
        if (!found.empty())
          found = fmt::format("{} {}, {}", cluster_[id].name, moves_text(cluster_, move, state[id]),
                              found);
        trial_.back_to(mark);
      });
    }
    return found;
  }

 private:
  const Cluster& cluster_;
  const Question& question_;
  Cost to_beat_;
  TrialState trial_;
  std::vector<NodeId> targets_;
};

/// By seed, where there is a plan: what few_moves_least.py has found.
std::map<std::uint64_t, Cost> recorded(std::string_view question) {
  const std::string path = ballast::test::test_file("property/few_moves_least.txt");
  std::ifstream file(path);
  std::map<std::uint64_t, Cost> least;
  std::string name;
  std::string verdict;
  std::uint64_t seed = 0;
  for (std::int64_t steps = 0, mib = 0; file >> name >> seed >> steps >> mib >> verdict;) {
    if (name == question && steps >= 0) least[seed] = {steps, mib};
  }
  if (least.empty()) throw std::runtime_error("nothing in " + path);
  return least;
}

struct Judge {
  std::string name;
  std::size_t depth;
  std::map<std::uint64_t, Cost> least = recorded(name);
  std::map<std::size_t, int> lengths = {};  ///< of plans
  int without_plan = 0;

  std::string operator()(std::uint64_t seed, const Snapshot& snapshot, const Question& question,
                         const BalanceResult& plan, bool is_found) {
    const Cluster& cluster = snapshot.cluster;
    if (!replay(cluster, snapshot.state, whole_part(cluster), plan.steps, false))
      return name + ": a step does not hold";
    if (question.is_done(plan.state) != is_found)
      return name + ": the plan does not do what it says";
    ++(is_found ? lengths[plan.steps.size()] : without_plan);
    Cost cost{is_found ? plan.steps.size() : depth + 1, 0};
    for (const BalanceStep& step : plan.steps)
      cost.second += copied_mib(cluster, step.instance, step.move);
    if (const auto known = least.find(seed);
        known != least.end() && (!is_found || known->second < cost))
      return fmt::format("{}: {} steps and {} MiB would do", name, known->second.first,
                         known->second.second);
    Oracle oracle(snapshot, question, cost);
    for (std::size_t length = 1; length <= depth; ++length) {
      const std::string way = oracle.better({length, 0}, length);
      if (way.empty()) continue;
      return is_found ? fmt::format("{}: {} steps and {} MiB, but: {}", name, cost.first,
                                    cost.second, way)
                      : fmt::format("{}: nothing found, but: {}", name, way);
    }
    return "";
  }

  void tell() const {
    std::cout << name << ": " << without_plan << " without a plan";
    for (const auto& [steps, count] : lengths) std::cout << ", " << count << " of length " << steps;
    std::cout << "\n";
  }
};

std::string broken_cluster(std::uint64_t seed) {
  return TightCluster(seed, 1 + static_cast<std::int64_t>(seed / 3 % 3)).text();
}

std::string check_repair(std::uint64_t seed, Judge& judge) {
  const Snapshot snapshot = test::load(broken_cluster(seed));
  const Part part = whole_part(snapshot.cluster);
  const auto goal = repair_goal(snapshot.cluster, part);
  const auto is_wrong = [](const NodeState& node) {
    return node.fails_n1 || conflicting_primaries(node) > 0;
  };
  Question question;
  question.is_done = [&](const State& state) {
    return std::ranges::none_of(state.nodes, is_wrong);
  };
  question.movers = [&](const State& state, std::size_t left) {
    const auto wrong = static_cast<std::size_t>(std::ranges::count_if(state.nodes, is_wrong));
    std::vector<InstanceId> movers = part.instances;
    std::erase_if(movers, [&](InstanceId id) {  // a move relieves the two nodes of its instance
      std::size_t relieved = 2 * (left - 1);
      for (const NodeId node : {state[id].primary, state[id].secondary}) {
        if (!node.is_none() && is_wrong(state[node])) ++relieved;
      }
      return relieved < wrong;
    });
    return movers;
  };
  question.allows = [&](const State& state, const MoveEffect& effect) {
    return std::ranges::none_of(changed_nodes(effect), [&](const MoveEffect::Changed& one) {
      return is_less(goal->of_node(one.node, state[one.node]), goal->of_node(one.node, one.state));
    });
  };
  const MendResult mended = mend(snapshot.cluster, snapshot.state, part, {}, *goal);
  return judge(seed, snapshot, question, mended.plan, mended.after.count == 0);
}

/// Somewhat larger than what any node has to spare.
AllocateRequest too_large(Snapshot& snapshot, std::uint64_t seed) {
  Cluster& cluster = snapshot.cluster;
  AllocateRequest request;
  Instance& wanted = request.wanted.instance;
  for (const NodeId node : whole_part(cluster).nodes)
    wanted.memory_mib =
        std::max(wanted.memory_mib, available_mem(cluster[node], snapshot.state[node]));
  wanted.memory_mib += static_cast<std::int64_t>(seed % 5) * 1024;
  wanted.vcpus = 1;
  wanted.disk_template = seed % 2 == 0 ? DiskTemplate::Drbd : DiskTemplate::Rbd;
  request.wanted.required_nodes = seed % 2 == 0 ? 2 : 1;
  wanted.disks.emplace_back().size_mib = wanted.disk_mib = 60000;
  set_usual_takings(wanted);
  if (cluster.has_storage) {
    const PipelineOptions usual;
    UnitResolver resolver(cluster, usual.default_storage);
    if (!resolver.resolve_request(wanted, cluster.nodes[0].group))
      throw std::runtime_error("no unit");
  }
  return request;
}

std::string check_room(std::uint64_t seed, Judge& judge) {
  Snapshot snapshot = test::load(TightCluster(seed, 0).text());
  const AllocateRequest request = too_large(snapshot, seed);
  const Cluster& cluster = snapshot.cluster;
  const Part part = whole_part(cluster);
  MakeRoomOptions options;
  options.how.capacity_checks = false;  // hardly a node of such a cluster can be emptied
  // Memory alone: enough to spare the allocator most questions.
  const auto could_run = [&](const State& state, NodeId node, std::int64_t freed) {
    return !node.is_none() &&
           available_mem(cluster[node], state[node]) + freed > request.wanted.instance.memory_mib;
  };
  const auto has_primary = [&](const State& state) {
    return std::ranges::any_of(part.nodes, [&](NodeId node) { return could_run(state, node, 0); });
  };
  Question question;
  question.is_done = [&](const State& state) {
    const auto hosts = std::ranges::count_if(part.nodes, [&](NodeId node) {
      return could_run(state, node, state[node].reserved_mem) &&
             (request.wanted.required_nodes == 1 ||
              state[node].free_disk >= request.wanted.instance.disk_mib);
    });
    return hosts >= request.wanted.required_nodes && has_primary(state) &&
           answer_request(cluster, state, request, options.how).success;
  };
  question.movers = [&](const State& state, std::size_t left) {
    std::vector<InstanceId> movers = part.instances;
    if (left > 1 || has_primary(state)) return movers;
    std::erase_if(movers, [&](InstanceId id) {
      return !could_run(state, state[id].primary, cluster[id].memory_mib) &&
             !could_run(state, state[id].secondary, cluster[id].memory_mib);
    });
    return movers;
  };
  question.allows = [](const State&, const MoveEffect&) { return true; };
  WorkBudget unlimited;
  const MakeRoomResult made =
      make_room(cluster, snapshot.state, part, {}, request, options, unlimited);
  return judge(seed, snapshot, question, made.plan, made.is_found);
}

/// For few_moves_least.py.
void print_clusters(std::uint64_t count) {
  for (std::uint64_t seed = 1; seed <= count; ++seed) {
    const std::string text = TightCluster(seed, 0).text();
    Snapshot snapshot = test::load(text);
    const Instance wanted = too_large(snapshot, seed).wanted.instance;
    fmt::print("# repair {} 0 0\n{}# room {} {} {}\n{}", seed, broken_cluster(seed), seed,
               wanted.memory_mib,
               has_secondary(wanted.disk_template)
                   ? (snapshot.cluster.has_storage ? wanted.disks[0].taken_mib : wanted.disk_mib)
                   : 0,
               text);
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 3 && std::string_view(argv[1]) == "--clusters") {
    print_clusters(std::strtoull(argv[2], nullptr, 10));
    return 0;
  }
  const auto seeds = ballast::test::seeds_of(argc, argv, 200);
  const std::size_t depth = argc > 3 ? std::strtoull(argv[3], nullptr, 10) : 2;
  Judge repairs{"repair", depth};
  Judge rooms{"room", depth};
  const bool holds = ballast::test::holds_for_each(seeds, [&](std::uint64_t seed) {
    return check_repair(seed, repairs) + check_room(seed, rooms);
  });
  repairs.tell();
  rooms.tell();
  return holds ? 0 : 1;
}
