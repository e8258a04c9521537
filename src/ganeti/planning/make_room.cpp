// SPDX-License-Identifier: BSD-2-Clause
// The fewest moves after which a new instance fits.
#include "ganeti/planning/make_room.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "ganeti/balance/balance.hpp"
#include "ganeti/balance/candidates.hpp"
#include "ganeti/balance/limits.hpp"
#include "ganeti/balance/short_way.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/node_ops.hpp"
#include "ganeti/model/storage_units.hpp"
#include "ganeti/planning/room_bound.hpp"

namespace ballast::ganeti {

// How far a set of nodes is from taking a new instance.

/// By what share of its need the new instance does not fit; 0: it fits. A rule that no figure
/// stands for counts more than any figure.
class RoomLack {
 public:
  RoomLack(const Cluster& cluster, const State& state, std::vector<NodeId> nodes,
           const Instance& wanted, bool force);

  /// Where it would come nearest to fitting.
  struct Nearest {
    double lack = std::numeric_limits<double>::infinity();
    NodeId primary;
    NodeId secondary;
  };
  /// With some nodes in another state.
  struct Outlook {
    Nearest of_all;
    Nearest of_relieved;        ///< of the places with a node that lacks less than it does now
    bool opens_a_role = false;  ///< such a node lacks nothing any more, as primary or as secondary
  };
  [[nodiscard]] Outlook with(std::span<const MoveEffect::Changed> changed) const;
  /// Reads the nodes of a move again from the state.
  void update(const Placement& before, const Placement& after);
  /// All nodes, first those that lack least in a role that they cannot take yet.
  [[nodiscard]] std::vector<NodeId> most_promising() const;
  /// Of the nodes that lack nothing in a role: the two with most memory to spare, and the one with
  /// least.
  [[nodiscard]] std::set<NodeId> some_that_fit() const;
  /// How many nodes, or pairs of nodes, lack nothing.
  [[nodiscard]] std::int64_t places() const;
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return nodes_; }

 private:
  using Lacks = std::array<double, 2>;  ///< as primary, as secondary
  using Ranked = std::pair<double, NodeId>;
  [[nodiscard]] Lacks lacks_of(NodeId node, const NodeState& state) const;
  void read(NodeId node);

  const Cluster& cluster_;
  const State& state_;
  std::vector<NodeId> nodes_;
  const Instance& wanted_;
  Checks checks_;
  std::size_t roles_;
  std::vector<std::optional<Lacks>> lacks_;  ///< by NodeId; none: not among them
  std::array<std::set<Ranked>, 2> ranks_;    ///< by role
  mutable NodeState scratch_;                ///< keeps its memory from one question to the next
};

// The aim of making room: a state in which the allocator accepts the new instance.

class RoomAim final : public WayAim {
 public:
  /// All arguments outlive it; what it does is taken from `work`.
  RoomAim(const Cluster& cluster, const State& state, const Part& part,
          const BalanceOptions& options, const AllocateRequest& question,
          const MakeRoomOptions& room, std::int64_t& work);

  Help promise_of(InstanceId instance, std::size_t moves_left) override;
  Help help_of(InstanceId instance, const MoveEffect& effect) override;
  void moved(InstanceId instance, const Placement& before) override;
  bool is_reached() override;

  [[nodiscard]] const RoomLack& lack() const { return lack_; }
  /// Where the allocator put the instance when it last accepted it.
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return nodes_; }

 private:
  [[nodiscard]] bool opens_a_place(InstanceId instance);

  const Cluster& cluster_;
  const State& state_;
  const AllocateRequest& question_;
  const AllocatorOptions& how_;
  std::int64_t test_work_;
  std::int64_t& work_;
  RoomLack lack_;
  bool has_place_;  ///< by the figures of single nodes
  /// By InstanceId: without it one of its nodes could take a role that it cannot take now. None:
  /// not asked since its nodes changed.
  std::vector<std::optional<bool>> opens_a_role_;
  std::vector<NodeId> nodes_;
};

namespace {

constexpr std::size_t kPromising = 256;  // nodes that something is taken off at first
constexpr std::size_t kKept = 120;       // sequences that are continued
constexpr std::size_t kKeptOfOne = 12;   // of them, for one primary node
constexpr std::size_t kFewHosts = 40;
constexpr std::size_t kSpared = 4;  // promising nodes that are the last to get something

struct RoomSequence {
  MoveSequence way;
  WayCost cost;
  RoomLack::Nearest place;  ///< that it works towards
};

class RoomMaker {
 public:
  RoomMaker(const Cluster& cluster, const State& state, const Part& part,
            const BalanceOptions& options, const AllocateRequest& question,
            const MakeRoomOptions& room, WorkBudget& budget)
      : cluster_(cluster),
        part_(part),
        options_(options),
        room_(room),
        budget_(budget),
        wanted_(question.wanted.instance),
        trial_(state),
        aim_(cluster, trial_.state(), part, options, question, room, work_),
        promising_(aim_.lack().most_promising()),
        targets_(roomiest_first(cluster, state, part)) {
    const auto spared = std::span(promising_).first(std::min(kSpared, promising_.size()));
    std::stable_partition(targets_.begin(), targets_.end(),
                          [&](NodeId node) { return std::ranges::count(spared, node) == 0; });
  }

  MakeRoomResult run() {
    const std::optional<MoveSequence> way = best_way();
    return {way.has_value(),
            plan_of_way(cluster_, trial_.state(), part_, options_, way.value_or(MoveSequence())),
            aim_.nodes()};
  }

 private:
  std::optional<MoveSequence> best_way() {
    const bool fits = aim_.is_reached();
    // Without a loan, the aim has counted its effort below zero.
    budget_.spend(-work_);
    if (fits) return MoveSequence();
    if (!may_make_room(cluster_, trial_.state(), aim_.lack().nodes(), wanted_, room_.most_moves))
      return std::nullopt;
    std::optional<MoveSequence> way = guided_way();
    return way && room_.takes_first ? way : improved(std::move(way));
  }

  /// From move to move the sequences go on after which least is lacking.
  std::optional<MoveSequence> guided_way() {
    std::vector<RoomSequence> sequences{{}};
    for (std::size_t length = 1; length <= room_.most_moves; ++length) {
      std::vector<RoomSequence> longer;
      // One part is kept for improved().
      const auto parts = static_cast<std::int64_t>(room_.most_moves - length) + 2;
      budget_.lend(work_, usual_work(part_) / 8, parts, [&] {
        for (const RoomSequence& sequence : sequences) {
          if (work_ > 0) behind(sequence.way, [&] { extend(sequence, longer); });
        }
      });
      sequences = best_different(std::move(longer));

      std::optional<MoveSequence> way;
      budget_.lend(work_, usual_work(part_) / 8, parts, [&] { way = first_accepted(sequences); });
      if (way) return way;
    }
    return std::nullopt;
  }

  std::optional<MoveSequence> first_accepted(const std::vector<RoomSequence>& sequences) {
    for (const RoomSequence& sequence : sequences) {
      if (sequence.place.lack > 0 || work_ <= 0) break;
      bool is_accepted = false;
      behind(sequence.way, [&] { is_accepted = aim_.is_reached(); });
      if (is_accepted) return sequence.way;
    }
    return std::nullopt;
  }

  /// That misses ways in which a move only makes way for another, and cheap ones that begin slowly.
  std::optional<MoveSequence> improved(std::optional<MoveSequence> known) {
    std::vector<NodeId> nodes = promising_;
    nodes.insert(nodes.end(), part_.nodes.begin(), part_.nodes.end());
    const std::vector<InstanceId> instances = residents(nodes);
    WayCost limit = known ? cost_of(cluster_, *known) : WayCost{room_.most_moves + 1, 0, 0};
    // Where a way of three moves would be news and all of them are within reach, they are worth
    // more.
    const bool is_deep = known && known->size() > 3 && part_.nodes.size() <= kFewHosts;
    const WayScope scope{cluster_, options_, instances, targets_};
    budget_.lend(work_, usual_work(part_) * (is_deep ? 8 : 1), 2, [&] {
      if (auto better = short_way(scope, trial_, aim_, limit, work_)) {
        limit = cost_of(cluster_, *better);
        known = std::move(better);
      }
    });
    if (limit <= WayCost{kLeastByEnd, 0, 0} || (known && room_.takes_first)) return known;

    budget_.lend(work_, usual_work(part_) / (part_.nodes.size() <= kFewHosts ? 1 : 4), 1, [&] {
      if (auto longer = way_by_end(scope, trial_, aim_, {{}, &wanted_}, limit, work_))
        known = std::move(longer);
      work_ =
          std::min<std::int64_t>(work_, 0);  // It uses all of its work without counting it down.
    });
    return known;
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
  WorkBudget& budget_;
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
                         const MakeRoomOptions& room, WorkBudget& budget) {
  return RoomMaker(cluster, state, part, options, question, room, budget).run();
}

namespace {

/// Nodes that may take the wanted instance.
std::vector<NodeId> possible_hosts(const Cluster& cluster, const Part& part,
                                   const AllocateRequest& question, const AllocatorOptions& how) {
  const auto& names = how.restrict_to_nodes ? how.restrict_to_nodes : question.restrict_to_nodes;
  std::vector<NodeId> nodes = target_nodes(cluster, part);
  if (names) {
    std::erase_if(nodes, [&](NodeId node) {
      return std::ranges::find(*names, cluster[node].name) == names->end();
    });
  }
  return nodes;
}

}  // namespace

RoomAim::RoomAim(const Cluster& cluster, const State& state, const Part& part,
                 const BalanceOptions& options, const AllocateRequest& question,
                 const MakeRoomOptions& room, std::int64_t& work)
    : cluster_(cluster),
      state_(state),
      question_(question),
      how_(room.how),
      test_work_(room.test_work),
      work_(work),
      lack_(cluster, state, possible_hosts(cluster, part, question, how_), question.wanted.instance,
            options.ignore_soft_errors),
      has_place_(lack_.with({}).of_all.lack == 0),
      opens_a_role_(cluster.instances.size()) {}

bool RoomAim::opens_a_place(InstanceId instance) {
  std::optional<bool>& opens = opens_a_role_[instance.index()];
  if (opens == false) return false;
  --work_;
  const MoveEffect gone = if_gone(cluster_, state_, instance);
  const RoomLack::Outlook outlook = lack_.with(changed_nodes(gone));
  opens = outlook.opens_a_role;
  return outlook.of_all.lack == 0;
}

Help RoomAim::promise_of(InstanceId instance, std::size_t moves_left) {
  // Where the allocator refuses a place that is there, any move may change its mind.
  return moves_left > 1 || has_place_ || opens_a_place(instance) ? Help::There : Help::None;
}

Help RoomAim::help_of(InstanceId /*instance*/, const MoveEffect& effect) {
  const RoomLack::Outlook outlook = lack_.with(changed_nodes(effect));
  if (outlook.of_all.lack == 0) return Help::There;
  return outlook.of_relieved.primary.is_none() ? Help::Aside : Help::Nearer;
}

void RoomAim::moved(InstanceId instance, const Placement& before) {
  --work_;
  const Placement& now = state_[instance];
  lack_.update(before, now);
  has_place_ = lack_.with({}).of_all.lack == 0;
  for (const NodeId node : {before.primary, before.secondary, now.primary, now.secondary}) {
    if (node.is_none()) continue;
    for (const auto* held : {&state_[node].forth_primaries, &state_[node].forth_secondaries}) {
      for (const InstanceId id : *held) {
        // What the same request has placed before may have no index.
        if (id.index() < opens_a_role_.size()) opens_a_role_[id.index()].reset();
      }
    }
  }
}

bool RoomAim::is_reached() {
  constexpr std::size_t kMostOffered = 100;
  constexpr std::int64_t kMostTestWork = 5'000;
  AllocatorOptions how = how_;
  how.lists_instances = false;
  std::int64_t effort = std::ssize(cluster_.nodes) + std::ssize(cluster_.instances);
  // A refusal costs the allocator a test of the whole cluster for each pair of nodes that it is
  // offered.
  std::int64_t places = lack_.places();
  if (cluster_.nodes.size() > kMostOffered || places * test_work_ > kMostTestWork) {
    if (!has_place_) return false;
    how.restrict_to_nodes.emplace();
    for (const NodeId node : lack_.some_that_fit())
      how.restrict_to_nodes->push_back(cluster_[node].name);
    const std::int64_t offered = std::ssize(*how.restrict_to_nodes);
    effort *= offered;
    places = std::min(places, offered * offered);
  }
  work_ -= effort + places * test_work_;
  const AllocatorAnswer answer = answer_request(cluster_, state_, question_, how);
  const auto* nodes = std::get_if<std::vector<NodeId>>(&answer.result);
  if (!answer.success || nodes == nullptr || nodes->empty()) return false;
  nodes_ = *nodes;
  return true;
}

namespace {

constexpr double kNoFigure = 100;
/// In the order in which a node checks them.
constexpr std::array kLackingRules{
    Rule::MemoryUnallocated, Rule::DiskFree,          Rule::DiskLowWater,  Rule::Spindles,
    Rule::SpindleRatio,      Rule::SecondaryMemory,   Rule::NPlusOne,      Rule::CpuRatio,
    Rule::ExclusionTag,      Rule::ForthcomingMemory, Rule::MemoryReserve, Rule::NodeReserve,
    Rule::UnitReserve,       Rule::KeptApart};

// Only the first rule that refuses is known: each that is still to be passed counts as a whole.
double lack_in(const MaybeRefusal& refusal) {
  if (!refusal) return 0;
  const double missing = refusal->wanted - refusal->available;
  auto rule = std::ranges::find(kLackingRules, refusal->rule);
  // Other rules of a unit's figures weigh as the node's free disk does.
  if (rule == kLackingRules.end() && unit_rule(refusal->rule) != nullptr)
    rule = std::ranges::find(kLackingRules, Rule::DiskFree);
  // A limit that is not listed is checked after those of htools.
  if (rule == kLackingRules.end() && limits::find_limit(refusal->rule) != nullptr)
    rule = std::ranges::find(kLackingRules, Rule::NodeReserve);
  const bool has_figure = refusal->wanted > 0 && missing >= 0 && std::isfinite(missing);
  if (rule == kLackingRules.end() || !has_figure) return kNoFigure;
  return static_cast<double>(kLackingRules.end() - rule) + missing / refusal->wanted;
}

/// A node in one role.
struct RoomHost {
  double lack = 0;
  NodeId node;
  bool is_relieved = false;
};

}  // namespace

RoomLack::RoomLack(const Cluster& cluster, const State& state, std::vector<NodeId> nodes,
                   const Instance& wanted, bool force)
    : cluster_(cluster),
      state_(state),
      nodes_(std::move(nodes)),
      wanted_(wanted),
      checks_(force ? Checks::Hard : Checks::All),
      roles_(has_secondary(wanted.disk_template) ? 2 : 1),
      lacks_(cluster.nodes.size()) {
  for (const NodeId node : nodes_) read(node);
}

RoomLack::Lacks RoomLack::lacks_of(NodeId node, const NodeState& state) const {
  const InstanceRef ref{InstanceId(), &wanted_, {node, NodeId(), 0}, true};
  const bool is_barred = cluster_[node].takes_nothing || check_units(cluster_, wanted_, node) ||
                         check_pins(cluster_, {ref.id, &wanted_, {}, ref.placement});
  if (is_barred) return {kNoFigure, kNoFigure};
  const auto view = [&](NodeId one) -> const NodeState& {
    return one == node ? state : state_[one];
  };
  MaybeRefusal as_primary =
      put_primary(cluster_, state, ref, checks_, false, std::cref(view), scratch_);
  // What is reserved for failovers is asked for next, and has to be made free as well.
  if (as_primary && as_primary->rule == Rule::MemoryUnallocated && checks_ == Checks::All)
    as_primary->available -= static_cast<double>(state.reserved_mem);
  const double primary = lack_in(as_primary);
  if (roles_ == 1) return {primary, 0};
  // The primary is not known here: what is reserved for it already is the allocator's concern.
  scratch_ = state;
  const MaybeRefusal no = add_secondary(cluster_, node, scratch_, ref, NodeId(), checks_);
  return {primary, lack_in(no ? no : check_reserve(cluster_, node, state, scratch_))};
}

void RoomLack::read(NodeId node) {
  const Lacks now = lacks_of(node, state_[node]);
  const std::optional<Lacks> old = std::exchange(lacks_[node.index()], now);
  for (std::size_t role = 0; role < roles_; ++role) {
    if (old) ranks_[role].erase({(*old)[role], node});
    ranks_[role].emplace(now[role], node);
  }
}

RoomLack::Outlook RoomLack::with(std::span<const MoveEffect::Changed> changed) const {
  // By role: the nodes that change, and the best two of the others, of which one is free to be a
  // partner.
  std::array<std::vector<RoomHost>, 2> hosts;
  for (std::size_t role = 0; role < roles_; ++role) {
    hosts[role].reserve(changed.size() + 2);
    for (const auto& [lack, node] : ranks_[role]) {
      if (std::ranges::count(changed, node, &MoveEffect::Changed::node) == 0)
        hosts[role].push_back({lack, node});
      if (hosts[role].size() == 2) break;
    }
  }
  for (const MoveEffect::Changed& one : changed) {
    const std::optional<Lacks>& old = lacks_[one.node.index()];
    if (!old) continue;
    const Lacks now = lacks_of(one.node, one.state);
    for (std::size_t role = 0; role < roles_; ++role)
      hosts[role].push_back({now[role], one.node, now[role] < (*old)[role]});
  }
  if (roles_ == 1) hosts[1].emplace_back();
  Outlook outlook;
  for (const auto& of_role : hosts) {
    for (const RoomHost& host : of_role) outlook.opens_a_role |= host.is_relieved && host.lack == 0;
  }
  for (const RoomHost& primary : hosts[0]) {
    for (const RoomHost& secondary : hosts[1]) {
      if (primary.node == secondary.node) continue;
      const Nearest place{primary.lack + secondary.lack, primary.node, secondary.node};
      if (place.lack < outlook.of_all.lack) outlook.of_all = place;
      if ((primary.is_relieved || secondary.is_relieved) && place.lack < outlook.of_relieved.lack)
        outlook.of_relieved = place;
    }
  }
  return outlook;
}

void RoomLack::update(const Placement& before, const Placement& after) {
  for (const NodeId node :
       std::set{before.primary, before.secondary, after.primary, after.secondary}) {
    if (!node.is_none() && lacks_[node.index()]) read(node);
  }
}

std::set<NodeId> RoomLack::some_that_fit() const {
  std::set<NodeId> some;
  for (const std::set<Ranked>& ranks : ranks_) {
    std::vector<NodeId> fitting;
    for (auto one = ranks.begin(); one != ranks.end() && one->first == 0; ++one)
      fitting.push_back(one->second);
    std::ranges::stable_sort(fitting, std::greater(), [&](NodeId node) {
      return available_mem(cluster_[node], state_[node]);
    });
    if (fitting.size() > 3) fitting.erase(fitting.begin() + 2, fitting.end() - 1);
    some.insert(fitting.begin(), fitting.end());
  }
  return some;
}

std::int64_t RoomLack::places() const {
  std::int64_t places = 1;
  for (std::size_t role = 0; role < roles_; ++role)
    places *= std::ranges::count(ranks_[role], 0.0, &Ranked::first);
  return places;
}

std::vector<NodeId> RoomLack::most_promising() const {
  std::vector<NodeId> nodes = nodes_;
  // A role that two nodes can take wants no third.
  const auto is_wanted = [&](std::size_t role) {
    return ranks_[role].size() < 2 || std::next(ranks_[role].begin())->first > 0;
  };
  std::ranges::stable_sort(nodes, {}, [&](NodeId node) {
    double least = kNoFigure;
    for (std::size_t role = 0; role < roles_; ++role) {
      const double lack = (*lacks_[node.index()])[role];
      if (lack > 0 && is_wanted(role)) least = std::min(least, lack);
    }
    return least;
  });
  return nodes;
}

}  // namespace ballast::ganeti
