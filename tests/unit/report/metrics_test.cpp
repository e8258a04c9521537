// SPDX-License-Identifier: BSD-2-Clause
#include "report/formats.hpp"

#include <doctest/doctest.h>

TEST_CASE("Metrics prints no control character in a label") {
  ballast::report::Metrics metrics;
  metrics.add("free", "Free space", {{"node", "a\x1b[2J\r\"\\\nb\n"}}, 1);
  CHECK(metrics.text().ends_with(R"(ballast_free{node="a\\u001b[2J\\u000d\"\\\nb\n"} 1)"
                                 "\n"));
}
