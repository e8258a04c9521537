// SPDX-License-Identifier: BSD-2-Clause
// Prints the plan for one edit as JSON: embed-tidb cluster.yaml tikv.replicas=5
#include "ballast/tidb.hpp"

#include <iostream>

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  const auto plan = ballast::tidb::plan_change({.current = {argv[1]}, .set = {argv[2]}});
  if (!plan) {
    std::cerr << plan.error().message << '\n';
    return 1;
  }
  std::cout << ballast::render(*plan, ballast::Format::Json);
}
