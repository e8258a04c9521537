// SPDX-License-Identifier: BSD-2-Clause
// Balances a Ganeti cluster and walks the steps: embed data/ganeti/office.data
#include "ballast/ganeti.hpp"

#include <iostream>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const auto plans =
      ballast::ganeti::load_text_file(argv[1]).and_then(ballast::ganeti::plan_balancing);
  if (!plans) {
    std::cerr << ballast::to_string(plans.error()) << '\n';
    return 1;
  }
  for (const ballast::plan::Plan& plan : *plans) {
    std::cout << plan.headline << '\n';
    for (const ballast::plan::Step& step : plan.steps)
      std::cout << step.n << ". " << step.action << ' ' << step.subject.name << '\n';
  }
}
