// SPDX-License-Identifier: BSD-2-Clause
// Asks the public API, and prints its plans as JSON. The exit status is that of --fail-on danger.
//
//     ask_library hbal FILE
//     ask_library hfdb|htidb --OPTION=VALUE...
#include <algorithm>
#include <iostream>
#include <string>
#include <vector>

#include "ballast/fdb.hpp"
#include "ballast/ganeti.hpp"
#include "ballast/tidb.hpp"

namespace {

using Words = std::vector<std::string>;
using Plans = std::vector<ballast::plan::Plan>;

/// Removes the uses of an option that come before any --then, and returns their values.
Words take(Words& words, const std::string& option) {
  const std::string prefix = "--" + option + "=";
  const auto stages = std::ranges::find(words, "--then");
  const auto taken = std::stable_partition(
      words.begin(), stages, [&](const std::string& word) { return !word.starts_with(prefix); });

  Words values;
  for (auto word = taken; word != stages; ++word) values.push_back(word->substr(prefix.size()));
  words.erase(taken, stages);
  return values;
}

template <class ChangeRequest>
ChangeRequest request_of(Words words) {
  ChangeRequest request{.current = take(words, "current"),
                        .desired = take(words, "desired"),
                        .set = take(words, "set"),
                        .kube = take(words, "kube")};
  if constexpr (requires { request.pd; }) request.pd = take(words, "pd");
  request.options = words;
  return request;
}

ballast::Result<Plans> plans_of(const std::string& tool, const Words& words) {
  namespace fdb = ballast::fdb;
  namespace tidb = ballast::tidb;
  if (tool == "hbal")
    return ballast::ganeti::load_text_file(words.at(0)).and_then(ballast::ganeti::plan_balancing);
  const auto plan = tool == "hfdb" ? fdb::plan_change(request_of<fdb::ChangeRequest>(words))
                                   : tidb::plan_change(request_of<tidb::ChangeRequest>(words));
  return plan.transform([](const ballast::plan::Plan& one) { return Plans{one}; });
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 3) return 1;
  const auto plans = plans_of(argv[1], {argv + 2, argv + argc});
  if (!plans) {
    std::cerr << ballast::to_string(plans.error()) << '\n';
    return 1;
  }

  int status = 0;
  for (const ballast::plan::Plan& plan : *plans) {
    std::cout << ballast::render(plan, ballast::Format::Json);
    if (ballast::cli::fails(plan, ballast::cli::FailOn::Danger)) status = 3;
  }
  return status;
}
