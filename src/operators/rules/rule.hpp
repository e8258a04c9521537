// SPDX-License-Identifier: BSD-2-Clause
// A rule as one value, and how rules run. docs/internals/adding-a-rule.md has an example.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "ballast/plan.hpp"

namespace ballast::operators {

/// What happens if an edit breaks a rule. This alone decides the severity of a finding.
enum class Consequence : std::uint8_t {
  Advice,
  Unknown,
  Degrades,
  // The following are dangers.
  Rejected,  ///< by Kubernetes
  DoesNotStart,
  Misread,
  Outage,
  DataLoss,
};

struct ConsequenceRow {
  Consequence consequence;
  plan::Severity severity;
  std::string_view code;  ///< for a rule that has none of its own
  std::string_view words;
};

const ConsequenceRow& consequence_row(Consequence consequence);

/// The input that a rule needs. Without it, the rule does not run and covers no field.
enum class Needs : std::uint8_t { Manifests, DatabaseStatus, Operator, Nodes, StorageClasses };

std::string_view needs_text(Needs needs);

struct RuleInfo {
  std::string_view name;     ///< Users accept findings by it, so a released name must stay.
  std::string_view summary;  ///< what the rule finds, as a clause
  Consequence consequence;
  std::string_view code{};      ///< A code that starts with A- or N- makes an assumption or a note.
  std::string_view fdb_code{};  ///< if hfdb has released the finding under another code
  /// The fields that need no review once the rule has run, separated by spaces. `*` is any text.
  /// The tests demand a failing example for each.
  std::string_view fields{};
  Needs needs = Needs::Manifests;

  // An example is a YAML patch, without its outer braces.
  std::string_view options{};   ///< of the planner
  std::string_view evidence{};  ///< a patch of the input that the rule needs
  std::string_view before{};    ///< a patch of both manifests
  std::string_view failing;     ///< one example in each line
  std::string_view passing;

  /// `field` has no list items, as in "volumes.storage".
  [[nodiscard]] bool covers(std::string_view field) const;
  [[nodiscard]] std::string_view code_in(plan::System system) const;
};

/// Whether `field` is one of `patterns`, or lies below one. They are written like RuleInfo::fields.
bool is_field_of(std::string_view patterns, std::string_view field);

/// What one rule finds.
struct RuleFindings {
  const RuleInfo& rule;
  plan::System system;
  std::string subject{};  ///< what the next findings are about; empty for the whole cluster
  std::string reason{};   ///< why a field is harmless, if the rule finds nothing
  plan::Coverage coverage = plan::Coverage::Planned;  ///< of that field
  std::vector<plan::Warning> list{};

  void add(std::string text, std::vector<int> steps = {});
  /// If the consequence is possible but not certain, the finding is at most a warning.
  void add_possible(bool is_certain, std::string text, std::vector<int> steps = {});
  /// Adds the rule's summary as the finding.
  void add_if(bool is_broken);
  /// Appends the distinct findings.
  void move_to(std::vector<plan::Warning>& warnings);
};

template <class Subject>
struct Rule {
  RuleInfo about;
  void (*check)(Subject&, RuleFindings&);
};

struct RuleContext {
  plan::System system;
  std::set<Needs> given{};

  [[nodiscard]] bool allows(const RuleInfo& rule) const {
    return rule.needs == Needs::Manifests || given.contains(rule.needs);
  }
};

template <class Rules, class Subject>
void run_rules(const Rules& rules, Subject& subject, const RuleContext& context,
               std::vector<plan::Warning>& warnings) {
  for (const auto& rule : rules) {
    RuleFindings found{rule.about, context.system};
    if (context.allows(rule.about)) rule.check(subject, found);
    found.move_to(warnings);
  }
}

/// Moves those findings of rules out of Plan::warnings that are assumptions or notes.
void file_findings(plan::Plan& plan);

// A rule reports only the faults that its "before" side lacks, because running pods prove that they
// survive theirs. The stored spec is no such proof once an edit has been applied, so each planner
// runs its rules against two more baselines. Take an applied memory=8: the stored spec has it, but
// the command lines do not, so the first baseline finds it. Without them, the second one does.
enum class Baseline : std::uint8_t {
  /// The spec of the oldest pods and processes, as far as the inputs show it.
  Running,
  /// The part of that which is certain to run, and which the edit keeps. The rest is left out, so
  /// the rules take it for new. It may well be old, so only their dangers count.
  Proven,
};

/// Adds to `plan` what the rules have added to the empty plan `found`, unless it says so already.
void adopt_findings(Baseline baseline, plan::Plan found, plan::Plan& plan);

/// The subject of a rule that vouches for one changed field, or says why it cannot.
struct FieldEdit {
  const plan::Change& change;
  std::string_view field;  ///< the end of the path, without list items
};

/// Claims the difference as the findings of a rule for its field say.
void claim_as_found(const RuleFindings& found, plan::Difference& difference);

/// The first rule that covers the field decides. Returns false if there is none.
template <class Rules, class Subject>
bool run_field_rules(const Rules& rules, Subject& edit, plan::System system,
                     plan::Difference& difference) {
  for (const auto& rule : rules) {
    if (!rule.about.covers(edit.field)) continue;
    RuleFindings found{rule.about, system};
    rule.check(edit, found);
    claim_as_found(found, difference);
    return true;
  }
  return false;
}

/// What the examples of a rule patch.
enum class Sample : std::uint8_t { Pod, FoundationDbCluster, TidbCluster };

/// An entry of the registry, from which the tests and docs/internals/checks.md follow.
struct ListedRule {
  const RuleInfo* about;
  Sample sample;
  bool judges_field;  ///< it gives a difference its coverage, instead of reporting a finding
};
using Registry = std::vector<ListedRule>;

template <class Subject, std::size_t Size>
void enlist(const std::array<Rule<Subject>, Size>& rules, Sample sample, Registry& registry) {
  for (const Rule<Subject>& rule : rules)
    registry.push_back({&rule.about, sample, std::is_base_of_v<FieldEdit, Subject>});
}

/// Claims the difference if one of the rules covers its field. The caller runs them on its subject.
void claim_by_rules(const Registry& rules, const RuleContext& context, std::string_view field,
                    plan::Difference& difference);

}  // namespace ballast::operators
