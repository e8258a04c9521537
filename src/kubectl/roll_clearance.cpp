// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/roll_clearance.hpp"

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/report/words.hpp"
#include "kubectl/roll_observer.hpp"
#include "report/pool.hpp"

namespace ballast::kubectl {
namespace {

std::map<std::string, std::string> object_texts(const plan::Plan& plan, std::string_view kind,
                                                std::string_view key) {
  std::map<std::string, std::string> texts;
  for (const auto& [name, value] : report::object_facts(plan, kind, key))
    texts[name] = report::value_text(value);
  return texts;
}

/// The live plan of the nodes, beside the reviewed one.
class Clearance {
 public:
  Clearance(const Inquiry& inquiry, operators::Pool pool) : inquiry_(inquiry) {
    NameSet nodes = operators::known_nodes(pool);
    std::erase_if(nodes, [&](const std::string& node) { return !inquiry.nodes.contains(node); });
    if (nodes.empty()) return;

    live_ = operators::plan_live_wave(std::move(pool), nodes, inquiry.settings, inquiry.facts);
    compare_identities();
    compare_findings();
    if (is_recorded()) {
      compare_pods();
    } else {
      require_one_wave();
    }
  }

  [[nodiscard]] bool is_recorded() const {
    return contains(inquiry_.facts, FactKind::Node, &RollFact::kind);
  }
  [[nodiscard]] const RollFacts& facts() const { return live_.facts; }

  /// Call it only after the preparation, which may be what lets a database survive.
  void require_survival() {
    const NameSet accepted = words_of(inquiry_.facts, FactKind::Loss);
    const auto losses = object_texts(live_.plan, "database", "loss_at_once");
    for (const std::string& database : words_of(live_.facts, FactKind::Loss)) {
      if (!inquiry_.settings.allows_unsafe || !accepted.contains(database))
        object(database + ": " + lookup(losses, database));
    }
  }

  /// Yes with `printed`, unless there is an objection or a live fact of these kinds does not hold.
  [[nodiscard]] Result<ScriptAnswer> answer(const RollFacts& printed,
                                            std::initializer_list<FactKind> kinds = {}) const {
    if (!objections_.empty()) return yes_unless(objections_);
    const Objections found = RollObserver(inquiry_.client, live_.facts).unmet(live_.facts, kinds);
    return found ? yes_unless(*found, printed) : fail(found.error());
  }

 private:
  void object(std::string text) { append_once(objections_, std::move(text)); }

  void compare_identities() {
    for (const auto& [name, id] : object_texts(live_.plan, "identity", "id")) {
      if (const std::string reviewed = lookup(inquiry_.reviewed.identities, name, id);
          reviewed != id)
        object(
            fmt::format("{} has the ID {} instead of {}, so it is not the one of the reviewed plan",
                        name, id, reviewed));
    }

    const auto databases = report::object_facts(live_.plan, "database", "is_affected");
    for (const std::string& database : inquiry_.reviewed.databases) {
      if (!databases.contains(database)) object(database + " was not found");
    }
  }

  /// A plan objects to the preparation itself, so only failures count once that has begun.
  void compare_findings() {
    for (const plan::Blocked& blocked : live_.plan.blocked) {
      if (!is_recorded() || blocked.code == "B-DATABASE-UNREAD")
        object(blocked.cause.empty() ? blocked.text : blocked.cause);
    }

    const Words affected = report::affected_databases(live_.plan);
    const auto failures = report::object_facts(live_.plan, "finding", "is_failure");
    const auto texts = object_texts(live_.plan, "finding", "text");
    for (const auto& [key, value] : report::object_facts(live_.plan, "finding", "database")) {
      if (inquiry_.reviewed.findings.contains(key) || (is_recorded() && !failures.contains(key)))
        continue;
      const std::string database = report::value_text(value);
      if (value == Value("")) {
        object(lookup(texts, key));
      } else if (contains(affected, database) || inquiry_.reviewed.databases.contains(database)) {
        object(database + ": " + lookup(texts, key));
      }
    }
  }

  void compare_pods() {
    for (const RollFact& pod : live_.facts) {
      if (pod.kind == FactKind::Pod && !contains(inquiry_.facts, pod))
        object(joined(pod.words, "/") + " has started on the nodes since the first check");
    }
  }

  void require_one_wave() {
    if (live_.plan.totals.phases <= 1 || (inquiry_.splits && !inquiry_.is_hook())) return;
    const auto* cause = find_by(live_.plan.notes, "N-SEVERAL-WAVES", &plan::CodedText::code);
    object((cause == nullptr ? "the nodes cannot go down together" : cause->text) +
           (inquiry_.is_hook() ? "; name fewer nodes" : "; --split divides the wave"));
  }

  const Inquiry& inquiry_;
  operators::LiveWave live_;
  Words objections_;
};

/// A priority that is lowered twice must still return to its first value.
RollFact with_original_priority(RollFact fact, const RollFacts& recorded) {
  for (const RollFact& earlier : recorded) {
    if (fact.kind == FactKind::PdPriority && earlier.kind == fact.kind &&
        earlier.words[0] == fact.words[0] && earlier.words[1] == fact.words[1])
      fact.words.back() = earlier.words.back();
  }
  return fact;
}

}  // namespace

Result<ScriptAnswer> may_prepare(Inquiry& inquiry) {
  auto pool = inquiry.read_pool();
  if (!pool) return fail(pool.error());
  const Clearance clearance(inquiry, std::move(*pool));
  if (!clearance.is_recorded()) return clearance.answer(clearance.facts());

  // The state to which the wave must return stays that of the first check.
  RollFacts needed;
  for (const RollFact& fact : clearance.facts()) {
    if (is_preparation(fact.kind)) needed.push_back(with_original_priority(fact, inquiry.facts));
    const auto is_same_kind = [&](const RollFact& earlier) {
      return earlier.kind == fact.kind && earlier.words[0] == fact.words[0];
    };
    if (fact.kind == FactKind::Clients && std::ranges::none_of(inquiry.facts, is_same_kind))
      needed.push_back(fact);
  }
  return clearance.answer(needed);
}

Result<ScriptAnswer> may_go(Inquiry& inquiry) {
  auto pool = inquiry.read_pool();
  if (!pool) return fail(pool.error());
  Clearance clearance(inquiry, std::move(*pool));
  if (clearance.is_recorded()) clearance.require_survival();
  return clearance.answer({}, {FactKind::Isolation});
}

Result<ScriptAnswer> may_drain(Inquiry& inquiry) {
  auto pool = inquiry.read_pool();
  if (!pool) return fail(pool.error());
  Clearance clearance(inquiry, std::move(*pool));
  clearance.require_survival();

  // A leader can have moved back while another preparation took its time.
  return clearance.answer(
      node_facts(FactKind::Node, words_of(clearance.facts(), FactKind::Node)),
      {FactKind::Cordon, FactKind::PdLeader, FactKind::Eviction, FactKind::LastingEviction});
}

}  // namespace ballast::kubectl
