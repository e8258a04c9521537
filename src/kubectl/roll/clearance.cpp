// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/roll/clearance.hpp"

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "kubectl/roll/observer.hpp"
#include "report/pool.hpp"
#include "report/text/words.hpp"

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
  /// If the operator ends each maintenance, the plan counts on the copying of the data instead.
  [[nodiscard]] bool relies_on_maintenance() const {
    return !contains(live_.plan.warnings, "maintenance-reset", &plan::Warning::code);
  }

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
                                            const std::vector<FactKind>& kinds = {}) const {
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
    const auto* cause = find_by(live_.plan.notes, "N-SEVERAL-WAVES", &CodedText::code);
    object((cause == nullptr ? "the nodes cannot go down together" : cause->text) +
           (inquiry_.is_hook() ? "; name fewer nodes" : "; --split divides the wave"));
  }

  const Inquiry& inquiry_;
  operators::LiveWave live_;
  Words objections_;
};

/// The recorded fact of the kind whose first `count` words are those of `fact`, or null.
const RollFact* counterpart(const RollFacts& recorded, FactKind kind, const RollFact& fact,
                            int count) {
  return find_where(recorded, [&](const RollFact& earlier) {
    return earlier.kind == kind &&
           std::equal(fact.words.begin(), fact.words.begin() + count, earlier.words.begin());
  });
}

/// What a recorded wave needs now. The state to which it must return stays that of its first check.
RollFacts further_preparations(const RollFacts& live, const RollFacts& recorded) {
  const bool has_all_pods = std::ranges::all_of(recorded, [&](const RollFact& fact) {
    return fact.kind != FactKind::Pod || contains(live, fact);
  });

  RollFacts needed;
  for (RollFact fact : live) {
    // The wave's own maintenance starts again, but not once the logs have begun to fill.
    if (fact.kind == FactKind::Window && has_all_pods &&
        counterpart(recorded, FactKind::Maintenance, fact, 2) != nullptr)
      fact.kind = FactKind::Maintenance;
    // A priority that is lowered twice must still return to its first value.
    if (fact.kind == FactKind::PdPriority) {
      if (const RollFact* first = counterpart(recorded, fact.kind, fact, 2))
        fact.words.back() = first->words.back();
    }
    if (is_preparation(fact.kind) ||
        (fact.kind == FactKind::Clients && counterpart(recorded, fact.kind, fact, 1) == nullptr))
      needed.push_back(std::move(fact));
  }
  return needed;
}

}  // namespace

Result<ScriptAnswer> may_prepare(Inquiry& inquiry) {
  auto pool = inquiry.read_pool();
  if (!pool) return fail(pool.error());
  const Clearance clearance(inquiry, std::move(*pool));
  if (!clearance.is_recorded()) return clearance.answer(clearance.facts());
  return clearance.answer(further_preparations(clearance.facts(), inquiry.facts));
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

  // One preparation can have lost its effect while another took its time.
  std::vector kinds{FactKind::Cordon, FactKind::PdLeader, FactKind::Eviction,
                    FactKind::LastingEviction};
  if (clearance.relies_on_maintenance()) kinds.push_back(FactKind::Maintenance);
  return clearance.answer(node_facts(FactKind::Node, words_of(clearance.facts(), FactKind::Node)),
                          kinds);
}

}  // namespace ballast::kubectl
