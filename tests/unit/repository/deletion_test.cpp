// SPDX-License-Identifier: BSD-2-Clause
#include "repository/deletion.hpp"

#include <doctest/doctest.h>

namespace ballast::repo {
namespace {

TEST_CASE("the removal of a deployer runs down the chain") {
  Owner parent{{"Kustomization", "flux-system", "flux-system"}};
  Owner child{{"Kustomization", "db", "flux-system"}};
  Deletion expected = Deletion::Automatic;
  SUBCASE("all of them delete") {}
  SUBCASE("the child orphans its objects") {
    child.cascades = false;
    expected = Deletion::Never;
  }
  SUBCASE("the parent waits for a sync") { parent.pruning = expected = Deletion::OnRequest; }
  SUBCASE("the child stays, and prunes nothing") {
    child.protection.from_pruning = true;
    child.pruning = expected = Deletion::Never;
  }
  const Document database{.object = {}, .origin = {.root = "prod", .deployers = {parent, child}}};
  Revision head;
  head.deployments.emplace("prod", std::vector{parent});
  const Removal removal = removal_of(database, nullptr, head).value_or(Removal{});
  CHECK(removal.deletion == expected);
  CHECK(removal.deployer == "Kustomization/flux-system/db");
  CHECK_FALSE(removal_of(database, &database, head));
}

}  // namespace
}  // namespace ballast::repo
