// SPDX-License-Identifier: BSD-2-Clause
#include <doctest/doctest.h>

#include "doc/tree.hpp"
#include "operators/cli/planner.hpp"

using namespace ballast;

TEST_CASE("a plan that its own check refutes still gives one JSON document") {
  operators::OutputOptions settings;
  settings.format = Format::Json;
  cli::Streams streams;
  streams.hold();
  CHECK(operators::refuse_broken({"hfdb", "F018", "F001"}, settings, {"step 3 loses the quorum"},
                                 streams) == cli::kFailed);
  const std::string said = streams.take();
  const auto documents = doc::parse_json(said, "answer");
  REQUIRE(documents.has_value());
  REQUIRE(documents->size() == 1);
  CHECK(doc::text_at(documents->front(), {"kind"}) == "error");
  CHECK(said.find("step 3 loses the quorum") != std::string::npos);
}
