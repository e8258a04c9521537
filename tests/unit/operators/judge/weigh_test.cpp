// SPDX-License-Identifier: BSD-2-Clause
#include "operators/judge/judge.hpp"
#include <doctest/doctest.h>
#include <string>
#include <vector>

using namespace ballast;
using judge::Effect;
using judge::Level;
using judge::Verb;

namespace {

judge::Pod store(const std::string& id) {
  return {.id = id, .name = id, .role = "tikv", .is_stateful = true};
}

judge::Condition on_store_a(judge::Kind kind) {
  return {.text = "", .pods = {"a"}, .role = "tikv", .kind = kind};
}

}  // namespace

TEST_CASE("a failed pod matters while other pods restart") {
  const judge::Condition failed = on_store_a(judge::Kind::PodFailed);
  judge::Effects edit{.base = Effect::Edits};
  CHECK(judge::weigh(failed, edit, {"a"}).level == Level::Existing);

  SUBCASE("only the restarts before its recovery count") {
    edit.pods = {{Verb::Restarts, store("b"), 1},
                 {Verb::Awaits, store("a"), 2},
                 {Verb::Restarts, store("c"), 3}};
    const judge::Ruling ruling = judge::weigh(failed, edit, {"a"});
    CHECK(ruling.base == Level::Existing);
    CHECK(ruling.level == Level::Caution);
    CHECK(ruling.steps == std::vector{1});
  }
  SUBCASE("a pod that is down too costs nothing more") {
    edit.pods = {{Verb::Restarts, store("b"), 1}};
    CHECK(judge::weigh(failed, edit, {"a", "b"}).level == Level::Existing);
  }
  SUBCASE("its removal cures it, unless the plan is blocked") {
    edit.pods = {{Verb::Removes, store("a"), 1}, {Verb::Restarts, store("b"), 2}};
    CHECK(judge::weigh(failed, edit, {"a"}).level == Level::Cured);
    edit.finishes = false;
    CHECK(judge::weigh(failed, edit, {"a"}).level == Level::Existing);
  }
}

TEST_CASE("a pod that is going down blocks the eviction of its peers") {
  judge::Condition leaving = on_store_a(judge::Kind::GoingDown);
  leaving.node = "n1";
  judge::Effects wave{
      .base = Effect::Drains, .pods = {{Verb::Evicts, store("b"), 4}}, .nodes = {"n2"}};
  CHECK(judge::weigh(leaving, wave, {}).level == Level::Block);
  CHECK(judge::weigh(leaving, wave, {}).effect == Effect::EvictsPeer);

  SUBCASE("a pod of another role is no peer") { wave.pods.front().pod.role = "pd"; }
  SUBCASE("a wave with its node counts the outage itself") { wave.nodes.insert("n1"); }
  CHECK(judge::weigh(leaving, wave, {}).level == Level::Irrelevant);
}
