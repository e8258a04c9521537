// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <fmt/format.h>

#include "ballast/core/find.hpp"
#include "ballast/tidb/checks/remedies.hpp"

namespace ballast::tidb {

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
  [[nodiscard]] std::function<void(Input&)> edit(std::function<void(SetSpec&)> change) const {
    return [c = component, set = block.set, change = std::move(change)](Input& tried) {
      if (SetSpec* desired = wished_set(tried, c, set)) change(*desired);
    };
  }
};

/// Names the cycle of each block.
void add_cycles(const Input& input, Outcome& outcome);

}  // namespace ballast::tidb
