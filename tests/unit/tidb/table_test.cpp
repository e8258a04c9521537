// SPDX-License-Identifier: BSD-2-Clause
// What must be true for every row of the component table, so that a new row is never skipped.
#include "tidb/backend/fields.hpp"
#include "tidb/model/components.hpp"

#include "support/tidb_cluster.hpp"

#include <doctest/doctest.h>

#include <set>

using namespace ballast::tidb;
using namespace ballast::tidb::test;

namespace {

/// A TidbCluster with three pods of every component. The configurations are TOML strings.
std::string cluster_with_every_row() {
  std::string text =
      "kind: TidbCluster\nmetadata: {name: demo}\nspec:\n  version: v8.5.0\n"
      "  configUpdateStrategy: RollingUpdate\n";
  std::string_view previous_key;
  for (const ComponentRow& row : kComponentTable) {
    if (row.key() != previous_key) text += fmt::format("  {}:\n", row.key());
    previous_key = row.key();
    if (row.is_microservice()) text += fmt::format("  - name: {}\n", row.name);
    text += "    replicas: 3\n    requests: {storage: 1Gi}\n";
    if (row.is_member()) text += "    mode: ms\n";
    text += row.has_storage_class ? "    config: 'a = 1'\n"
                                  : "    storageClaims: [{resources: {requests: {storage: 1Gi}}}]\n"
                                    "    config: {config: 'a = 1'}\n";
  }
  return text;
}

std::string block_path(const ComponentRow& row) {
  return row.is_microservice() ? fmt::format("{}[name={}]", row.key(), row.name)
                               : std::string(row.name);
}

/// The number of lines of the plan for this edit that restart a pod of the component.
std::ptrdiff_t restarts_after(const std::string& assignment, const ComponentRow& row) {
  Case request = request_for(cluster_with_every_row(), "");
  request.sets = {assignment};
  REQUIRE(errors_of(request) == "");
  const Outcome outcome = plan_cluster(input_from(request));
  return std::ranges::count_if(outcome.steps, [&](const Line& line) {
    return line.component == row.component && line.action == Action::RestartPod;
  });
}

}  // namespace

TEST_CASE("the required components come first, and no two rows share an index or a rank") {
  std::set<std::size_t> indices;
  std::set<int> suspend_ranks;
  for (const ComponentRow& row : kComponentTable) {
    CAPTURE(row.name);
    CHECK(index_of(row.component) < kComponentTable.size());
    CHECK(row.is_optional == (index_of(row.component) >= kComponents.size()));
    CHECK(indices.insert(index_of(row.component)).second);
    CHECK(suspend_ranks.insert(row.suspend_rank).second);
  }
}

TEST_CASE("every component has a known key and the fields that its row names") {
  for (const ComponentRow& row : kComponentTable) {
    CAPTURE(row.name);
    const auto has = [&](std::string_view key) {
      return is_component_key(key, false, row.component);
    };
    CHECK(is_cluster_key(row.key(), false));
    CHECK(is_other_component(row.key()) == row.is_optional);
    CHECK(nearest_cluster_key(std::string(row.key()) + "_", false) == row.key());
    CHECK(has("storageClassName") == row.has_storage_class);
    CHECK(has("storageVolumes") == row.has_storage_volumes);
    CHECK(has("scalePolicy") == row.has_scale_policy);
    CHECK(has("recoverFailover") == row.is_store());
  }
}

TEST_CASE("an edit restarts the pods of every component, unless its row says otherwise") {
  for (const ComponentRow& row : kComponentTable) {
    CAPTURE(row.name);
    const std::string path = block_path(row);
    const std::string config = path + (row.has_storage_class ? ".config" : ".config.config");
    CHECK(restarts_after("version=v8.5.1", row) == 3);
    CHECK(restarts_after("priorityClassName=high", row) == 3);
    CHECK(restarts_after("serviceAccount=other", row) == (row.is_microservice() ? 0 : 3));
    CHECK(restarts_after(config + ".log.level=warn", row) == (row.reloads_config ? 0 : 3));
    CHECK(restarts_after(path + ".readinessProbe.periodSeconds=7", row) ==
          (row.uses_readiness_probe ? 3 : 0));
  }
}
