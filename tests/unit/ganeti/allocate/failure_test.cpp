// SPDX-License-Identifier: BSD-2-Clause
#include <doctest/doctest.h>

#include "ganeti/allocate/emptying.hpp"
#include "ganeti/allocate/failure_check.hpp"
#include "support/ganeti_text.hpp"

using namespace ballast::ganeti;

namespace {

/// One DRBD instance on the unit drbd8/ssd. Its secondary has these disk figures and units.
Snapshot mirrored_onto(const std::string& disk, const std::string& units) {
  test::ClusterText text;
  text.nodes = "a|8192|0|7168|200000|190000|4|N|uuid-g|1||N|0|1|1.0|90000,100000,drbd8,ssd\n";
  text.nodes += "b|8192|0|8192|" + disk + "|4|N|uuid-g|1||N|0|1|1.0|" + units + "\n";
  text.instances = "db|1024|10000|1|running|Y|a|b|drbd||1|-|N|10000,drbd8,ssd\n";
  return test::load(text);
}

}  // namespace

TEST_CASE("a failover to a secondary without the storage unit fails every N+1 check") {
  const Snapshot s = mirrored_onto("100000|90000", "100000,100000,drbd8,hdd");
  std::vector<NodeId> nodes = whole_part(s.cluster).nodes;
  REQUIRE(alloc::FailureCheck(s.cluster, s.state).simulate(NodeId(0)) == Evacuation::Impossible);
  CHECK(alloc::FailureCheck(s.cluster, s.state).judge(nodes) == alloc::Verdict::Fails);
  alloc::FailureCheck check(s.cluster, s.state);
  CHECK_FALSE(check.holds(nodes));
  CHECK(check.simulator().count(NodeId(0)) == alloc::Verdict::Fails);
}

TEST_CASE("with storage units, a full node disk does not prevent a failover") {
  const Snapshot s = mirrored_onto("10000|0", "90000,100000,drbd8,ssd");
  std::vector<NodeId> nodes = whole_part(s.cluster).nodes;
  REQUIRE(alloc::FailureCheck(s.cluster, s.state).simulate(NodeId(0)) == Evacuation::Possible);
  CHECK(alloc::FailureCheck(s.cluster, s.state).judge(nodes) == alloc::Verdict::Holds);
  CHECK(alloc::FailureCheck(s.cluster, s.state).holds(nodes));
}
