// SPDX-License-Identifier: BSD-2-Clause
#include "repository/text.hpp"

#include <doctest/doctest.h>

#include "core/value_types.hpp"
#include "repository/checkout.hpp"
#include "repository/gaps.hpp"
#include "repository/secrets.hpp"

namespace ballast::repo {
namespace {

TEST_CASE("is_ignored follows the rules of a .gitignore") {
  CHECK(is_ignored("apps/old/db.yaml", "old/"));
  CHECK_FALSE(is_ignored("apps/old", "old/"));
  CHECK_FALSE(is_ignored("apps/old/db.yaml", "/old"));
  CHECK(is_ignored("apps/db.yaml", "apps/**/db.yaml"));
  CHECK_FALSE(is_ignored("apps/eu/db.yaml", "apps/*.yaml"));
  CHECK_FALSE(is_ignored("apps/db.yaml", "/*\n!/apps\n# apps"));
}

TEST_CASE("only a deployer that can lead to the checkout is a local one") {
  const std::string release = "apiVersion: helm.toolkit.fluxcd.io/v2\nsourceRef: {kind: ";
  CHECK(mentions_in(release + "GitRepository}").local_deployer);
  CHECK_FALSE(mentions_in(release + "HelmRepository}").local_deployer);
  CHECK(mentions_in(release + "HelmRepository}").deployer);
}

TEST_CASE("a definition of a database differs from a reference to one") {
  CHECK(defines_database("kind: TidbCluster"));
  CHECK(defines_database("chart = \"tidb-cluster\""));
  CHECK_FALSE(defines_database("kubectl wait tidbcluster/shop"));
  CHECK_FALSE(defines_database("chart: tidb-operator"));
}

TEST_CASE("names_path_of finds a file or a directory above it") {
  const Words files{"deploy/data/db.yaml"};
  CHECK(names_path_of("file(\"${path.module}/data/db.yaml\")", files));
  CHECK(names_path_of("paths: [data]", files));
  CHECK_FALSE(names_path_of("namespace: data\nfile: web/db.yaml", files));
}

TEST_CASE("repository_id is the same for all protocols") {
  for (const char* address : {"https://me:word@Example.org/team/fleet.git",
                              "git@example.org:team/fleet", "ssh://git@example.org:22/team/fleet/"})
    CHECK(repository_id(address) == "example.org/team/fleet");
}

TEST_CASE("a secret has one stand-in, and a size has none") {
  Secrets secrets;
  const std::string first = secrets.hidden(std::string("123456"));
  CHECK(has_text(first, kStandIn));
  CHECK(secrets.hidden(std::string("word")) != first);
  CHECK(secrets.hidden(std::string("123456")) == first);
  for (const std::string plain : {"3", "100Gi", "v8.5.2", "true"})
    CHECK(secrets.hidden(plain) == plain);
  CHECK(without_passwords("see https://me:a@b@host/x@y") == "see https://host/x@y");
}

}  // namespace
}  // namespace ballast::repo
