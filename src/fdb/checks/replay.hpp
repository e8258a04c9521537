// SPDX-License-Identifier: BSD-2-Clause
// A second opinion on a finished trace. It knows nothing of passes and reconcilers: only the
// snapshot, the wish, and what must never happen.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "fdb/model/cluster.hpp"
#include "fdb/simulation/trace_step.hpp"
#include "plan/replay.hpp"

namespace ballast::fdb {

/// What is judged.
struct Evidence {
  const Cluster& snapshot;
  const ClusterSpec& desired;
  const PlanOptions& options;
  const std::vector<TraceStep>& steps;

  [[nodiscard]] bool by_locality() const {
    return options.profile != Profile::Seed &&
           desired.excludes_by_locality(snapshot.status.running_version);
  }
};

/// Problems of a trace that no real operator could have made, "step 3: storage-1 is ..." each; the
/// independent check before a plan is printed. Empty: none.
std::vector<std::string> find_broken_rules(const Evidence& evidence);

// One rule each.

/// Groups are marked, excluded, emptied, deleted, included and dropped in this order, and nothing
/// that may still hold data is deleted.
void check_lives(const Evidence& evidence, std::vector<std::string>& problems);
/// Pods with data are down in no more zones at once than may fail, none is taken while copies are
/// missing, and what remains has zones enough for all copies.
void check_copies(const Evidence& evidence, std::vector<std::string>& problems);
/// A majority of the coordinators' addresses stays reachable.
void check_quorum(const Evidence& evidence, std::vector<std::string>& problems);
/// Exclusions leave the wanted groups but for the fault tolerance; no more groups are replaced at
/// once than the limits allow.
void check_budgets(const Evidence& evidence, std::vector<std::string>& problems);
/// Recoveries lie as far apart as the operator's gates want, and no server of an old version stays
/// behind a restart of all.
void check_recoveries(const Evidence& evidence, std::vector<std::string>& problems);

/// What must never happen, held against each step of a trace. A broken rule does not end it: the
/// steps that follow are judged as if that one had been made.
class Rule : public plan::StateOf<TraceStep> {
 public:
  explicit Rule(const Evidence& evidence) : evidence_(evidence) {}

  std::optional<plan::Problem> apply(const TraceStep& step) final;

 protected:
  virtual void take(const TraceStep& step) = 0;
  void complain(std::string what) { complaints_.push_back(std::move(what)); }

  const Evidence& evidence_;

 private:
  std::vector<std::string> complaints_;
};

/// "step 3: ..." of each step at which the rule is broken.
void hold(Rule&& rule, const Evidence& evidence, std::vector<std::string>& problems);

/// Of a group of the snapshot, or of one that the plan adds, by its ID.
std::optional<ProcessClass> class_of(const Evidence& evidence, const std::string& id);

/// Whether gates of the database are asked at all.
inline bool is_guarded(const Evidence& evidence) {
  return evidence.options.profile != Profile::Seed;
}

/// The least time from an exclusion until the operator can confirm it.
std::int64_t least_exclusion_seconds(const Evidence& evidence);

}  // namespace ballast::fdb
