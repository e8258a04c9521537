// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/roll.hpp"

namespace ballast::operators {
Answer present_roll(const Program& program, Pool pool, const std::vector<std::string>& names,
                    const CommonSettings& settings, Value options, cli::Streams& streams) {
  const auto nodes = selected_nodes(pool, names, settings.selector);
  if (!nodes) return refusal({std::string(program.usage_code), "-", nodes.error().message});
  const auto most = static_cast<std::size_t>(settings.max_nodes.value_or(std::ssize(*nodes)));
  plan::Plan plan =
      plan_waves(std::move(pool), *nodes, most, {settings.allow_unsafe, settings.node_minutes});
  plan.tool = program.tool;
  plan.options = std::move(options);
  OwnForms own;
  own.tells_dangers = true;
  return present(program, settings, plan, own, streams);
}

}  // namespace ballast::operators
