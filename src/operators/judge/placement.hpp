// SPDX-License-Identifier: BSD-2-Clause
// Where the pods of the databases run after each outage of nodes, and what that costs them.
//
// kube-scheduler's choices cannot be predicted, so several courses are followed side by side. The
// first is the planned one: each pod takes the node with the highest score, and of equal nodes the
// most crowded one. The others settle such ties differently, and start the pods in other orders. A
// large pool has only the first course, because the work grows with the square of its size.
//
// After each outage, every course is compared with the state before the first one. A loss is
// reported once, by the outage that causes it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "operators/judge/pool.hpp"

namespace ballast::operators {

inline constexpr const char* kPlacementFix = "add a required pod anti-affinity or another node";

/// Whether an outage lowers what some database survives afterwards.
enum class Harm : std::uint8_t { None, Possible, Planned };

/// What an outage leaves of one database.
struct Aftermath {
  Fates fates{};
  Destinations moved{};                  ///< by this outage, in the planned course
  std::vector<plan::Warning> losses{};   ///< of the planned course
  std::vector<plan::Warning> threats{};  ///< of the other courses
  bool is_avoidable = false;             ///< some course has no loss at all
  std::optional<Survival> survival{};    ///< of the planned course, if pods have moved
  std::vector<CodedText> assumptions{};
};

/// Adds the findings to the drain of the database.
void judge_aftermath(const Aftermath& aftermath, plan::Plan& drain);

class PoolPlacement {
 public:
  /// The pool must outlive it. `nodes` are all that will go down. With `explains`, the fates say
  /// why a pod stays Pending.
  PoolPlacement(const Pool& pool, const NameSet& nodes, bool explains);

  Harm harm_of(const NameSet& nodes);
  /// Those of the listed `nodes` on which a pod that is evicted from `sources` could start.
  [[nodiscard]] NameSet destinations(NameSet nodes, const NameSet& sources) const {
    return courses_.front().relocator.destinations(std::move(nodes), sources);
  }
  /// Takes the nodes down and brings them back. The result has the order of Pool::databases.
  std::vector<Aftermath> advance(const NameSet& nodes);

 private:
  struct Owner {
    std::size_t database;
    std::string id;
  };
  /// No relocator follows it, because its node is not listed.
  struct UnlistedPod {
    std::size_t database;
    std::string node;
    bool has_volume;
  };
  /// One database in one course.
  struct Standing {
    Destinations away{};                                   ///< all pods that have moved
    std::set<std::pair<std::string, std::string>> lost{};  ///< the codes, with their components
  };
  struct Course {
    kube::Relocator relocator;
    std::vector<Standing> standings;
  };
  /// An outage that has been judged, but not yet made.
  struct Trial {
    NameSet nodes;
    std::vector<std::vector<kube::Eviction>> evictions{};    ///< for each course
    std::vector<std::map<std::size_t, Standing>> changed{};  ///< likewise, by database
    std::vector<Aftermath> aftermaths{};
  };
  using Survivals = std::map<std::pair<std::size_t, Destinations>, Survival>;

  const Trial& trial_of(const NameSet& nodes);
  void follow_course(std::size_t index, Survivals& known, Trial& trial);
  [[nodiscard]] std::map<std::size_t, Destinations> moves_in(
      const std::vector<kube::Eviction>& evictions) const;

  const Pool& pool_;
  bool explains_;
  std::vector<Owner> owners_;  ///< of each pod of the relocators
  std::vector<UnlistedPod> unlisted_;
  std::vector<Course> courses_;
  std::optional<Trial> trial_;
};

}  // namespace ballast::operators
