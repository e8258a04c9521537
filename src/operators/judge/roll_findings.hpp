// SPDX-License-Identifier: BSD-2-Clause
// Merges the findings of all databases and waves into the plan of a roll.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "kube/evictions.hpp"
#include "kube/volume_binder.hpp"
#include "operators/judge/outage.hpp"

namespace ballast::operators {

/// The IDs that tell the Kubernetes cluster and its databases from others with the same names.
std::map<std::string, std::string> identities_of(const Pool& pool);

/// Whether its labels are those of a FoundationDB or TiDB server.
bool is_database_pod(const kube::PodRules& pod);

/// Some pods on different nodes for the database's client, so that a command survives the failure
/// of one. Those on the `selected` nodes come last.
std::vector<std::string> spare_clients(const DatabaseFacts& facts, const NameSet& selected);

class RollFindings {
 public:
  /// The arguments must outlive it.
  RollFindings(plan::Plan& plan, const kube::Evictions& evictions,
               const kube::VolumeBinder& volumes, bool allows_unsafe)
      : plan_(plan), evictions_(evictions), volumes_(volumes), allows_unsafe_(allows_unsafe) {}

  /// Takes the findings of one database's drain. `step` is the drain of the roll; 0 if it has none.
  void add_drain(const std::string& database, const plan::Plan& drain, int step);
  /// Takes the pods that the outage has moved, and the losses that it may cause.
  void add_aftermath(const JudgedPart& judged);
  /// Adds a danger if the logs of the database fill before the nodes are back.
  void add_log_time(const std::string& database, std::int64_t seconds,
                    std::optional<std::int64_t> node_minutes, int step);
  /// Takes PoolDatabase::loss_at_once() of all selected nodes, which counts just before the
  /// script drains them.
  void add_loss(const std::string& database, std::string loss) {
    losses_[database] = std::move(loss);
  }
  /// A failure outside the databases, which stops the script even after its preparation.
  void add_pool_failure(const std::string& key, const std::string& text) {
    record("", key, text, false).set("is_failure", true);
  }
  /// The pod, as NAMESPACE/NAME, is no failure once a drain has evicted it.
  void expect_outage(std::string pod) { expected_.insert(std::move(pod)); }
  /// Adds what concerns all waves, after the last drain. `nodes` are those of the `selected` ones
  /// that go down, and `affected` has the labels of the databases on them.
  void finish(const Pool& pool, const NameSet& selected, const NameSet& nodes,
              const NameSet& affected);
  /// Takes Procedure::deadlines of all waves. Call it last.
  void add_deadlines(const std::map<std::int64_t, std::string>& deadlines,
                     std::optional<std::int64_t> node_minutes);

 private:
  Value& record(const std::string& database, const std::string& key, const std::string& text,
                bool is_acceptable = true);
  void warn(const std::string& database, plan::Warning warning, int step);
  void add_other_pods(const Pool& pool, const NameSet& nodes);
  void add_local_volumes(const Pool& pool, const NameSet& nodes);
  [[nodiscard]] NameSet evicted_pods(const Pool& pool, const DatabaseFacts& facts,
                                     const NameSet& selected) const;
  void add_failures(const Pool& pool, const NameSet& selected);
  void add_inventory(const Pool& pool, const NameSet& selected, const NameSet& affected);

  plan::Plan& plan_;
  const kube::Evictions& evictions_;
  const kube::VolumeBinder& volumes_;
  bool allows_unsafe_;
  /// The script stops at a finding that the reviewed plan does not have, so each has a stable key.
  std::map<std::string, Value> recorded_;
  std::map<std::string, std::string> losses_;
  NameSet expected_;
  std::map<std::string, std::string> moved_;  ///< the last node of each such pod, by NAMESPACE/NAME
  std::map<std::tuple<std::string, std::string, plan::Severity>, std::size_t> warnings_;
  std::map<std::size_t, NameSet> other_texts_;  ///< of the warnings that one stands for
  std::map<std::pair<std::string, std::string>, NameSet> assumptions_;  ///< with their databases
};

}  // namespace ballast::operators
