// SPDX-License-Identifier: BSD-2-Clause
// Both planners get the same questions, about inputs that exist only in memory.
#include "core/contains.hpp"
#include "fdb/engine/engine.hpp"
#include "report/verdict/checks.hpp"
#include "tidb/engine/engine.hpp"
#include <algorithm>
#include <doctest/doctest.h>
#include <string>
#include <vector>

using namespace ballast;

namespace {

engine::InputSet manifest(const std::string& text) {
  const operators::Source source("in memory", text);
  return {.current = {source}, .desired = {source}, .clock = 1'800'000'000};
}

struct Fdb {
  static constexpr const char* kScaleOut = "processCounts.storage=5";
  static constexpr const char* kManifest = R"(
apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata: {name: shop, namespace: db}
spec: {version: 7.3.63, processCounts: {storage: 4}}
)";
  static engine::Answer ask(const engine::Request& request,
                            const engine::InputSet& inputs = manifest(kManifest)) {
    return fdb::answer(inputs, request);
  }
};

struct Tidb {
  static constexpr const char* kScaleOut = "tikv.replicas=5";
  static constexpr const char* kManifest = R"(
apiVersion: pingcap.com/v1alpha1
kind: TidbCluster
metadata: {name: shop, namespace: db}
spec:
  version: v8.5.2
  pd: {baseImage: pingcap/pd, replicas: 3, requests: {storage: 10Gi}}
  tikv: {baseImage: pingcap/tikv, replicas: 4, requests: {storage: 100Gi}}
  tidb: {baseImage: pingcap/tidb, replicas: 2}
)";
  static engine::Answer ask(const engine::Request& request,
                            const engine::InputSet& inputs = manifest(kManifest)) {
    return tidb::answer(inputs, request);
  }
};

plan::Plan plan_in(const engine::Answer& answer) {
  REQUIRE_MESSAGE(answer.has_value(), to_string(answer.error().front()));
  return answer->plan.value();
}

}  // namespace

TEST_CASE_TEMPLATE("an edit and its undo depend only on the arguments", Database, Fdb, Tidb) {
  engine::Request request{.selection = {.sets = {Database::kScaleOut}}, .options = Value::map()};
  const plan::Plan edit = plan_in(Database::ask(request));
  CHECK(edit.totals.added == 1);
  CHECK(edit.now == "2027-01-15T08:00:00Z");
  CHECK(edit.options ==
        Value::map().set("set", text_list(request.selection.sets)).set("from_manifests", true));
  CHECK(report::plan_to_json(plan_in(Database::ask(request))) == report::plan_to_json(edit));

  request.question = engine::Undo();
  CHECK(plan_in(Database::ask(request)).totals.removed == 1);
}

TEST_CASE_TEMPLATE("the findings of a comparison are judged, and survive a check", Database, Fdb,
                   Tidb) {
  CHECK(plan_in(Database::ask({})).result == plan::Outcome::NoChange);

  const plan::Warning finding{
      "U-DEPENDENCY-REMOVED", plan::Severity::Danger, "A Secret is removed.", {}, {}};
  const plan::Plan saved = plan_in(Database::ask({.comparison = {.findings = {finding}}}));
  CHECK(saved.result == plan::Outcome::Changes);
  CHECK(report::review_of(saved).level == report::Level::Unsafe);

  const engine::Answer today = Database::ask({.saved = &saved});
  CHECK(report::review_of(plan_in(today)).level == report::Level::Unsafe);
  CHECK(today->check.value().holds());
}

TEST_CASE_TEMPLATE("the next state answers the next question", Database, Fdb, Tidb) {
  const engine::Answer first =
      Database::ask({.selection = {.sets = {Database::kScaleOut}}, .wants_state = true});
  REQUIRE(first.has_value());

  engine::InputSet next;
  for (const auto& [name, text] : first->state.value().files) {
    operators::Sources* role = &next.responses;
    if (name.ends_with(".yaml")) role = name == "desired.yaml" ? &next.desired : &next.current;
    if (name == "kube.json") role = &next.kube;
    role->emplace_back(name, text);
  }

  CHECK(plan_in(Database::ask({.selection = {.sets = {Database::kScaleOut}}}, next)).steps.empty());
}

TEST_CASE_TEMPLATE("a manifest alone is not healthy, and allows no goal, drain or roll", Database,
                   Fdb, Tidb) {
  const engine::Answer status = Database::ask({.question = engine::Health()});
  REQUIRE(status.has_value());
  CHECK(status->health.value().verdict().health() == report::Health::Unchecked);

  CHECK_FALSE(Database::ask({.question = engine::Goal{.hosts = 2}}).has_value());
  CHECK_FALSE(Database::ask({.question = engine::Drain{.nodes = {"n1"}}}).has_value());
  CHECK_FALSE(Database::ask({.question = engine::Roll()}).has_value());
}

TEST_CASE_TEMPLATE("an error names its input and its line", Database, Fdb, Tidb) {
  const engine::Answer answer = Database::ask({}, manifest("kind: a\nkind: b\n"));
  REQUIRE_FALSE(answer.has_value());
  CHECK(std::ranges::any_of(answer.error(), [](const engine::Diagnostic& error) {
    return error.place.file == "in memory" && error.place.line == 2;
  }));
}

TEST_CASE("the copies of an input share one parse") {
  const engine::InputSet inputs = manifest(Tidb::kManifest);
  std::vector<CodedText> repeated_keys;
  CHECK(&inputs.current.front().documents() == &inputs.desired.front().manifests(repeated_keys));
}
