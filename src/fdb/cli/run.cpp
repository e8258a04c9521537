// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/fdb/cli/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "ballast/fdb.hpp"
#include "ballast/fdb/cli/plan_source.hpp"
#include "ballast/fdb/cli/settings.hpp"
#include "ballast/operators/cli/embedding.hpp"
#include "present.hpp"

namespace ballast::fdb {
namespace {

using Presenter = Answer (*)(const Loaded&, const Settings&, cli::Streams&);

Answer plan_as_wished(const Loaded& loaded, const Settings& settings, cli::Streams& streams) {
  return present_plan(loaded, loaded.desired, settings, {}, streams);
}

constexpr std::array<std::pair<std::string_view, Presenter>, 6> kAnswers{
    {{"plan", plan_as_wished},
     {"groups", present_groups},
     {"analyze", present_analysis},
     {"spread", present_spread},
     {"drain", present_drain},
     {"fix-addresses", present_fixed_addresses}}};

/// Several objects of one database.
Answer plan_objects(const Settings& settings, cli::Streams& streams) {
  const auto objects = load_together(requests_of(settings));
  if (!objects) return tl::unexpected(objects.error());
  Answer answer = present_plan_together(*objects, settings, streams);
  for (const Loaded& loaded : *objects) {
    if (answer) streams.err(input_remarks(loaded.snapshot, false));
  }
  return answer;
}

Answer answer_to(const std::string& command, Settings& settings, cli::Streams& streams) {
  settle(settings);
  if (settings.load.current.empty())
    return operators::wrong_usage(
        {"F017", "--current",
         "this option is required; give the file with the FoundationDBCluster"});
  if (command == "spread" && !settings.domains)
    return operators::wrong_usage(
        {"F017", "--domains", "this option is required; give the number of fault domains"});
  if (command == "drain" && settings.drain.is_empty())
    return operators::wrong_usage(
        {"F018", "-", "expected --node, --zone, --class, --condition or --node-label"});
  if (!settings.peers.empty() && !settings.write_state.empty())
    return operators::wrong_usage(
        {"F018", "--write-state",
         "cannot be used with --peer, because a state describes one cluster"});
  if (!settings.peers.empty()) return plan_objects(settings, streams);
  const auto loaded = load(settings.load);
  if (!loaded) return tl::unexpected(loaded.error());
  const auto* const found =
      std::ranges::find(kAnswers, command, &std::pair<std::string_view, Presenter>::first);
  Answer answer = found->second(*loaded, settings, streams);
  // A plan lists its assumptions itself, and a health report may have to stay quiet.
  if (answer && command != "analyze")
    streams.err(input_remarks(loaded->snapshot, command != "plan" && command != "drain"));
  return answer;
}

constexpr operators::System<Settings> kSystem{kProgram, usage, option_table, answer_to,
                                              plan_for_caller};

}  // namespace

int run(const cli::Invocation& invocation, cli::Streams& streams) {
  return operators::run(kSystem, invocation, streams);
}

OrLines<plan::Plan> plan_from_words(const std::vector<std::string>& words, bool is_way_back) {
  return operators::plan_from_words(kSystem, words, is_way_back);
}

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  return operators::plan_request(request, plan_from_words);
}

}  // namespace ballast::fdb
