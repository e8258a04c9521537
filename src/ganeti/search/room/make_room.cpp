// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/ganeti/search/room/make_room.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "aim.hpp"
#include "ballast/ganeti/search/balance/sampled_moves.hpp"
#include "ballast/ganeti/search/balance/way_by_end.hpp"

namespace ballast::ganeti {

namespace {

constexpr std::size_t kPromising = 256;  // nodes that something is taken off at first
constexpr std::size_t kKept = 120;       // sequences that are continued
constexpr std::size_t kKeptOfOne = 12;   // of them, for one primary node
constexpr std::size_t kFewHosts = 40;
constexpr std::size_t kSpared = 4;  // promising nodes that are the last to get something

struct RoomSequence {
  Way way;
  WayCost cost;
  RoomLack::Nearest place;  ///< that it works towards
};

class RoomMaker {
 public:
  RoomMaker(const Cluster& cluster, const State& state, const Part& part,
            const BalanceOptions& options, const AllocateRequest& question,
            const MakeRoomOptions& room)
      : cluster_(cluster),
        part_(part),
        options_(options),
        room_(room),
        wanted_(question.wanted.instance),
        trial_(state),
        aim_(cluster, trial_.state(), part, options, question, room.how, work_),
        promising_(aim_.lack().most_promising()),
        targets_(roomiest_first(cluster, state, part)) {
    const auto spared = std::span(promising_).first(std::min(kSpared, promising_.size()));
    std::stable_partition(targets_.begin(), targets_.end(),
                          [&](NodeId node) { return std::ranges::count(spared, node) == 0; });
  }

  MakeRoomResult run() {
    const std::optional<Way> way = aim_.is_reached() ? Way() : improved(guided_way());
    return {way.has_value(),
            plan_of_way(cluster_, trial_.state(), part_, options_, way.value_or(Way())),
            aim_.nodes()};
  }

 private:
  /// From move to move the sequences go on after which least is lacking.
  std::optional<Way> guided_way() {
    std::vector<RoomSequence> sequences{{}};
    for (std::size_t length = 1; length <= room_.most_moves; ++length) {
      std::vector<RoomSequence> longer;
      work_ = usual_work(part_) / 8;
      for (const RoomSequence& sequence : sequences)
        behind(sequence.way, [&] { extend(sequence, longer); });
      sequences = best_different(std::move(longer));
      work_ = usual_work(part_) / 8;
      for (const RoomSequence& sequence : sequences) {
        if (sequence.place.lack > 0 || work_ <= 0) break;
        bool is_accepted = false;
        behind(sequence.way, [&] { is_accepted = aim_.is_reached(); });
        if (is_accepted) return sequence.way;
      }
    }
    return std::nullopt;
  }

  /// That misses ways in which a move only makes way for another, and cheap ones that begin slowly.
  std::optional<Way> improved(std::optional<Way> known) {
    std::vector<NodeId> nodes = promising_;
    nodes.insert(nodes.end(), part_.nodes.begin(), part_.nodes.end());
    const std::vector<InstanceId> instances = residents(nodes);
    WayCost limit = known ? cost_of(cluster_, *known) : WayCost{room_.most_moves + 1, 0, 0};
    // Where a way of three moves would be news and all of them are within reach, they are worth
    // more.
    const bool is_deep = known && known->size() > 3 && part_.nodes.size() <= kFewHosts;
    work_ = usual_work(part_) * (is_deep ? 8 : 1);
    const WayScope scope{cluster_, options_, instances, targets_};
    if (auto better = short_way(scope, trial_, aim_, limit, work_)) {
      limit = cost_of(cluster_, *better);
      known = std::move(better);
    }
    work_ = usual_work(part_) / (part_.nodes.size() <= kFewHosts ? 1 : 4);
    const auto longer = way_by_end(scope, trial_, aim_, {{}, &wanted_}, limit, work_);
    return longer ? longer : known;
  }

  /// Calls `look` while the moves are made.
  template <class Look>
  void behind(std::span<const InstanceMove> way, const Look& look) {
    if (way.empty()) return look();
    const auto [id, move] = way.front();
    const Placement from = trial_.state()[id];
    const TrialState::Mark mark = trial_.mark();
    trial_.make(id, *evaluate(cluster_, trial_.state(), id, move, options_.ignore_soft_errors));
    aim_.moved(id, from);
    behind(way.subspan(1), look);
    trial_.back_to(mark);
    aim_.moved(id, after(from, move));
  }

  /// Of those that move the same instances for the same place only the best.
  static std::vector<RoomSequence> best_different(std::vector<RoomSequence> all) {
    std::ranges::stable_sort(
        all, {}, [](const RoomSequence& one) { return std::tie(one.place.lack, one.cost); });
    std::vector<RoomSequence> kept;
    std::set<std::pair<NodeId, std::set<InstanceId>>> seen;
    std::map<NodeId, std::size_t> counts;
    for (RoomSequence& one : all) {
      std::set<InstanceId> moved;
      for (const InstanceMove& step : one.way) moved.insert(step.instance);
      if (seen.emplace(one.place.primary, std::move(moved)).second &&
          ++counts[one.place.primary] <= kKeptOfOne)
        kept.push_back(std::move(one));
      if (kept.size() == kKept) break;
    }
    return kept;
  }

  /// What the balancer may move of these nodes, in their order. Once there is a place, the nodes
  /// that cannot be emptied come first.
  [[nodiscard]] std::vector<InstanceId> residents(std::vector<NodeId> nodes) const {
    const State& state = trial_.state();
    if (aim_.lack().with({}).of_all.lack == 0)
      nodes.insert(nodes.begin(), room_.also_from.begin(), room_.also_from.end());
    std::vector<InstanceId> found;
    std::set<InstanceId> seen;
    for (const NodeId node : nodes) {
      if (node.is_none()) continue;
      std::set here(state[node].primaries.begin(), state[node].primaries.end());
      here.insert(state[node].secondaries.begin(), state[node].secondaries.end());
      std::ranges::copy_if(here, std::back_inserter(found), [&](InstanceId id) {
        return std::ranges::binary_search(part_.instances, id) &&
               is_considered(cluster_, state, options_, id) && seen.insert(id).second;
      });
    }
    return found;
  }

  /// By each move that takes something off the nodes of its place; at first, off a promising node.
  void extend(const RoomSequence& sequence, std::vector<RoomSequence>& longer) {
    std::vector<NodeId> nodes{sequence.place.primary, sequence.place.secondary};
    if (sequence.way.empty()) {
      nodes = promising_;
      nodes.resize(std::min(kPromising, nodes.size()));
    }
    for (const InstanceId id : residents(nodes)) {
      if (work_ <= 0) return;
      if (std::ranges::count(sequence.way, id, &InstanceMove::instance) > 0) continue;
      const auto visit = [&](Move move, const MoveEffect& effect) {
        const RoomLack::Outlook outlook = aim_.lack().with(changed_nodes(effect));
        RoomSequence next{
            sequence.way, {}, outlook.of_all.lack == 0 ? outlook.of_all : outlook.of_relieved};
        next.way.push_back({id, move});
        next.cost = cost_of(cluster_, next.way);
        if (!next.place.primary.is_none()) longer.push_back(std::move(next));
        return move.target != sequence.place.primary && move.target != sequence.place.secondary;
      };
      work_ -= sample_moves(cluster_, trial_.state(), options_, id, {targets_, 1, visit});
    }
  }

  const Cluster& cluster_;
  const Part& part_;
  const BalanceOptions& options_;
  const MakeRoomOptions& room_;
  const Instance& wanted_;
  TrialState trial_;
  std::int64_t work_ = 0;  ///< left for what is searched now
  RoomAim aim_;
  std::vector<NodeId> promising_;
  std::vector<NodeId> targets_;
};

}  // namespace

MakeRoomResult make_room(const Cluster& cluster, const State& state, const Part& part,
                         const BalanceOptions& options, const AllocateRequest& question,
                         const MakeRoomOptions& room) {
  return RoomMaker(cluster, state, part, options, question, room).run();
}

}  // namespace ballast::ganeti
