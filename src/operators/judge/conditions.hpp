// SPDX-License-Identifier: BSD-2-Clause
// The one judge of a running cluster.
//
// A command must not choose what to look at, because two commands then disagree. So every command
// of every database goes through the same three stages:
//
//  1. diagnose() lists the conditions of the state. The kinds about Kubernetes and the operator are
//     found here, once. A database supplies a function for each other kind, or says why it cannot
//     have that kind.
//  2. A command is reduced to its effects, such as "restarts this pod" (judge.hpp). A health report
//     has none.
//  3. One table gives the level of each kind for each effect, and its grade of health (table.cpp).
//     The judge writes the results into the plan as findings, from which report::review_of() gets
//     the same verdict for a fresh plan and for a saved one.
//
// For example, somebody deletes the PVC of storage-2. Kubernetes keeps it until the pod stops, and
// the database notices nothing. diagnose() finds one condition: VolumeLost, with the pod storage-2.
// Its row makes `status` unhealthy. A scale-out has only the effects Edits and NeedsOperator, so it
// inherits an existing problem. A new pod template also has RestartsIt, and a drain of the node has
// EvictsIt; both cells say Danger. A plan that removes storage-2 has RemovesIt, which ends the
// problem.
//
// The judge looks at the state in which a command starts. The simulations judge the states that a
// plan passes through, and the rules judge the edit itself.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/plan.hpp"
#include "core/result.hpp"
#include "kube/scheduling_state.hpp"
#include "kube/successor.hpp"
#include "operators/input/object_health.hpp"
#include "operators/judge/table.hpp"

namespace ballast::judge {

using NameSet = std::set<std::string>;

struct Condition {
  std::string text;                 ///< the evidence, as a clause
  std::vector<std::string> pods{};  ///< as the steps name them; empty if no pod is known
  std::string fix{};
  /// The pods that stand in for these have this role. If it is empty, all stateful pods do.
  std::string role{};
  Codes codes{};          ///< those that are empty come from the table
  std::string subject{};  ///< precedes `text`
  Kind kind{};
  std::vector<std::string> commands{};  ///< that end it, in order
  /// Set if only the coming outage of this node matters. A wave with that node counts it itself.
  std::string node{};
  bool prevents_return = false;  ///< its pods cannot join again, so their stop is a danger

  [[nodiscard]] std::string clause() const {
    return subject.empty() ? text : subject + ": " + text;
  }
};
using Conditions = std::vector<Condition>;

struct Pod {
  std::string id;    ///< as the steps name it
  std::string name;  ///< in Kubernetes
  std::string role;
  std::string node{};
  bool is_stateful = false;  ///< it has data, a log or a vote
  bool holds_data = false;
  std::string failure{};     ///< why it does not serve, as a clause; empty if it does
  bool is_awaited = false;   ///< the operator is about to create it
  bool is_leaving = false;   ///< the database has let it go
  bool is_prepared = false;  ///< the database was told of its outage
  bool is_given_up = false;  ///< the database no longer waits for it
  std::vector<std::string> claims{};
  bool lacks_claim = false;
  bool is_dispensable = false;                       ///< the database has restored all that it held
  std::shared_ptr<const kube::Workload> workload{};  ///< null if nothing restricts its namespace
};

/// Pods whose failures add up, so that one PodDisruptionBudget must cover them all.
struct PeerGroup {
  std::string name;  ///< for that budget
  NameSet roles;
  std::int64_t tolerated = 0;  ///< how many may be down together, whichever they are
  bool is_partial = false;     ///< another cluster object has more such pods
};

/// What a command asks. It selects the kinds that can matter, and never changes their level.
struct Question {
  Purpose purpose = Purpose::Edit;
  const plan::Plan* rest = nullptr;  ///< the work that the operator has left, if it is known
};

/// A cluster in the terms that all databases share.
struct State {
  plan::System system{};
  std::string name_space;
  std::int64_t now = 0;
  std::vector<Pod> pods{};
  bool has_pods = false;                                    ///< the inputs list them
  std::shared_ptr<const operators::ObjectHealth> health{};  ///< may be null
  kube::SchedulingState objects{};
  std::string pause_field{};      ///< the field of the spec that pauses the operator, if it is set
  std::string rejection{};        ///< why the operator rejects the spec, if it does
  bool has_statefulsets = false;  ///< they recreate an evicted pod without the operator
  std::vector<CodedText> doubts{};
  std::vector<CodedText> assumptions{};
  /// Whether the database is available while the pods with these names are down.
  std::function<bool(const NameSet&)> survives{};
  std::vector<PeerGroup> groups{};
  bool prepares_one_zone = false;  ///< so all prepared pods together count as one failure
  NameSet vouched_for{};  ///< the codes of the assumptions that the operator's status supports
  /// Only the database has reported, so `pods` are its servers, and it may run without Kubernetes.
  bool is_database_only = false;
};

struct Diagnosis {
  std::vector<Pod> pods;
  bool has_statefulsets = false;
  Conditions conditions{};

  [[nodiscard]] bool has(Kind kind) const;
};

/// How a database finds one of its own kinds. `View` is what it knows about the cluster.
template <class View>
struct Detector {
  Kind kind{};
  void (*find)(const View&, Conditions&) = nullptr;
  std::string_view impossible{};  ///< why the database cannot have this kind
};

/// Whether each of the databases' own kinds, in order, is either detected or declared impossible.
template <class View>
consteval bool covers_own_kinds(std::span<const Detector<View>> detectors) {
  auto next = static_cast<std::size_t>(kFirstOwnKind);
  for (const Detector<View>& one : detectors) {
    if (static_cast<std::size_t>(one.kind) != next++ ||
        (one.find == nullptr) == one.impossible.empty())
      return false;
  }
  return next == kKindCount;
}

/// Appends the conditions of one of the database's own kinds.
using FindOwn = std::function<void(Kind, Conditions&)>;

/// Lists all conditions of the state that can matter for the question.
Diagnosis diagnose(const State& state, const Question& question, const FindOwn& find_own);

template <const auto& Detectors, class View>
Diagnosis diagnose_with(const View& view, const State& state, const Question& question) {
  static_assert(covers_own_kinds<View>(Detectors), "detect each kind, or declare it impossible");
  return diagnose(state, question, [&](Kind kind, Conditions& found) {
    const auto index = static_cast<std::size_t>(kind) - static_cast<std::size_t>(kFirstOwnKind);
    if (const auto find = Detectors.at(index).find) find(view, found);
  });
}

}  // namespace ballast::judge
