// SPDX-License-Identifier: BSD-2-Clause
// Workarounds for a block.
#pragma once

#include <fmt/format.h>
#include <functional>
#include <string>
#include <vector>

#include "core/find.hpp"
#include "operators/engine/proposal.hpp"
#include "tidb/simulation/input.hpp"
#include "tidb/simulation/v1/engine.hpp"

namespace ballast::tidb {

/// The type of engine::Proposal::effect.
using FixEffect = std::function<void(Input&)>;

/// The fixes that may end a block. The engine tries them; see operators/engine/proposal.hpp.
std::vector<engine::Proposal> fixes_for(const Input& input, const Line& block);

/// "tikv.replicas", "tikv.extra[big].replicas" or "tikv[big].replicas": how --set names a key of a
/// set; for a group its name and the key.
std::string set_key(const ClusterSpec& spec, Component component, const std::string& set,
                    const std::string& key);

/// A name for a set beside another one: its own with "-2" and so on; the component's for `default`.
std::string name_beside(const ClusterSpec& spec, Component component, const std::string& set);

/// Who waits for whom, the last for the first; empty where the block is a dead end and no cycle.
std::vector<std::string> cycle_of(const Input& input, const Line& block);

// What the remedies of the different blocks are put together from.

/// What a remedy takes, in short.
struct Price {
  Loss loss = Loss::None;
  std::string text;
};

/// Collects candidates.
class Candidates {
 public:
  void add_edit(std::string text, Price price, engine::Assignments set);
  /// A fix that --set cannot express. The engine plans it with `effect`.
  void add_action(std::string text, Price price, std::vector<std::string> commands,
                  FixEffect effect);
  /// An edit that --set can express only for some inputs. `effect` stands in if `set` is empty.
  void add_edit_or(std::string text, Price price, engine::Assignments set, FixEffect effect);
  /// Makes the last `count` candidates one fix with ever larger numbers; see Proposal::stronger.
  void join_last(std::size_t count);
  std::vector<engine::Proposal> take() { return std::move(list_); }

 private:
  std::vector<engine::Proposal> list_;
};

Component component_of(const Line& block);
SetSpec* wished_set(Input& input, Component c, const std::string& set);
/// The code of the first block in the plan for a changed copy of the input; empty if there is none.
std::string block_after(const Input& input, const FixEffect& apply);
/// "kubectl -n NS annotate tc NAME WHAT --overwrite".
std::string annotate(const Input& input, const std::string& what);

/// Members that PD calls unhealthy, by name.
std::vector<std::string> sick_members(const Input& input);
/// The state that their repair leaves.
void heal_members(Input& input);

/// A set of `replicas` pods beside another one, with its specification.
SetSpec set_beside(const Input& input, const SetSpec& spec, std::int64_t replicas);
/// --set that adds the set, where it is the first extra one of a form that inherits; else nothing.
std::vector<std::string> set_first_extra(const Input& input, const SetSpec& beside);

/// Delete slots of the default set that name `pods`; nothing where none of them helps.
void add_slots(Candidates& into, const Input& input, const Line& block,
               const std::vector<std::string>& pods, const std::string& why);
/// Delete slots of the default set, in ascending order, in place of those that are wished.
void add_slots_of(Candidates& into, const Input& input, const Line& block,
                  const std::vector<std::int64_t>& slots, const std::string& why, Price price);
/// What a majority of `members` survives, in words.
std::string pd_tolerance(std::int64_t members);

/// The running number of replicas.
void add_old_replicas(Candidates& into, const Input& input, const Line& block);

// One function a group of rows of the table.
void store_remedies(Candidates& into, const Input& input, const Line& block);
void tiflash_remedies(Candidates& into, const Input& input, const Line& block);
void member_remedies(Candidates& into, const Input& input, const Line& block);
void rollout_remedies(Candidates& into, const Input& input, const Line& block);
void capacity_remedies(Candidates& into, const Input& input, const Line& block);

/// The steps that the operator of the profile would take, with their review and the cycle of each
/// block. Pure: the same input gives the same outcome.
Outcome plan_cluster(const Input& input);

/// The compact form: number, component/set, object, action, detail, separated by tabs; one line a
/// step.
std::string brief(const Outcome& outcome);

/// The set at which a plan is blocked.
struct BlockedSet {
  const Input& input;
  const Line& block;
  Component component = component_of(block);
  const SetSpec* spec = input.desired.find(component, block.set);  ///< null if it is not desired
  const LiveSet* live = input.live.find(component, block.set);     ///< null if it does not run

  const SetSpec* before = input.current ? input.current->find(component, block.set) : nullptr;

  /// The --set assignment for one of its keys.
  template <class T>
  [[nodiscard]] std::string assignment(const std::string& key, const T& value) const {
    return fmt::format("{}={}", set_key(input.desired, component, block.set, key), value);
  }

  [[nodiscard]] std::string requests_key() const {
    if (input.desired.form == Form::Groups) return "template.spec.resources";
    return input.desired.form == Form::Values ? "resources.requests" : "requests";
  }

  /// The pod at which the plan is blocked, or null.
  [[nodiscard]] const LivePod* pod() const {
    return live == nullptr ? nullptr : find_by(live->pods, block.object, &LivePod::name);
  }

  /// A change of the input that applies `change` to the desired set, if there is one.
  [[nodiscard]] FixEffect edit(std::function<void(SetSpec&)> change) const {
    return [c = component, set = block.set, change = std::move(change)](Input& tried) {
      if (SetSpec* desired = wished_set(tried, c, set)) change(*desired);
    };
  }
  /// Proposes this number of replicas instead of the desired one.
  void stay_at(std::int64_t replicas, Candidates& into) const;
};

}  // namespace ballast::tidb
