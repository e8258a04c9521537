// SPDX-License-Identifier: BSD-2-Clause
#include "ganeti/driver/hbal.hpp"

#include <doctest/doctest.h>

#include <cmath>

namespace ballast::ganeti::cli {

TEST_CASE("the steps to come are guessed from how the gains fall") {
  std::vector<double> scores{1e4};
  for (int step = 2; step <= 400; ++step) scores.push_back(scores.back() - std::log(1000.0 / step));
  CHECK(steps_to_come(scores, 5000).value() == doctest::Approx(600).epsilon(0.1));
  CHECK(steps_to_come(scores, 450) == 50);
  CHECK_FALSE(steps_to_come(std::span(scores).first(5), 5000));
}

TEST_CASE("gains that do not fall go on up to the limit") {
  std::vector<double> scores(100);
  for (std::size_t step = 1; step < scores.size(); ++step) scores[step] = scores[step - 1] - 1;
  CHECK(steps_to_come(scores, 300) == 200);
  CHECK_FALSE(steps_to_come(scores, 99));
}

}  // namespace ballast::ganeti::cli
