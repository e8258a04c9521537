// SPDX-License-Identifier: BSD-2-Clause
// Whether the inputs describe one cluster at one moment.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "operators/input/map_reader.hpp"

namespace ballast::operators {

// Decides whether the inputs describe one cluster at one moment, and which to use if they disagree.
// The readers of each operator report what their inputs state. All times are Unix seconds.

/// What one input says about one thing, such as the state of a store.
struct Statement {
  Place place;
  std::string value;                    ///< follows "is" in a sentence
  int harm = 0;                         ///< higher is worse; two failures with the same harm agree
  std::optional<std::int64_t> since{};  ///< when it became true
  std::optional<std::int64_t> seen{};   ///< when the input was taken
  std::optional<std::int64_t> revision{};  ///< a number that only grows, such as a generation
  bool is_copy = false;  ///< the operator copied it into its status, so it can lag behind
};

class InputEvidence {
 public:
  static constexpr std::string_view kOutdated = "W-INPUT-OUTDATED";
  static constexpr std::string_view kStatusBehind = "A-STATUS-BEHIND";

  /// `conflict_code` is the tool's code for inputs that disagree. `are_simultaneous` says that the
  /// kubectl plugin read all inputs in one run, and the custom resource first.
  InputEvidence(std::string conflict_code, bool are_simultaneous)
      : conflict_code_(std::move(conflict_code)), are_simultaneous_(are_simultaneous) {}

  /// Compares one part of an input's identity with the first input that stated the same `key`. A
  /// list may also cover other clusters, so the input is foreign only if no value is shared.
  void identify(std::string_view key, const Place& place, std::vector<std::string> values);
  /// Adds an error for each foreign file, and for the copies that nothing decides between.
  void reject_foreign(std::string_view cluster, std::string_view code, Diagnostics& errors) const;

  /// The input contains this time, so it was taken later.
  void mentions(std::int64_t time, const Place& place);
  /// The input was taken at `time`, or at most `slack_s` later.
  void taken_at(std::int64_t time, const Place& place, std::int64_t slack_s);
  /// The kubectl plugin read the inputs at `time`, by the clock of the user's machine.
  void saved_at(std::optional<std::int64_t> time) { saved_ = time; }
  /// Records a doubt about each input that was taken long before a time that another contains. Call
  /// it after all times are known. Returns the newest time if there is such an input.
  std::optional<std::int64_t> find_outdated();
  /// Records a doubt if the inputs were collected long before the time of --now. Returns when they
  /// were collected, if any of them shows that.
  std::optional<std::int64_t> check_age(std::optional<std::int64_t> now);

  /// Whether to use `second`: the newer statement if that is certain, else the worse one, else the
  /// first. A disagreement is recorded with both places.
  bool prefers_second(std::string_view subject, const Statement& first, const Statement& second);
  /// Likewise for two copies of one response or object, whose order must not decide. If neither is
  /// newer or worse, that is an error.
  bool prefers_copy(std::string_view subject, const Statement& first, const Statement& second);
  /// Records a disagreement that leaves no choice.
  void contradict(std::string text);
  /// Records that an input covers only a part of its subject.
  void lacks(CodedText assumption) { gaps_.push_back(std::move(assumption)); }
  /// Records that a part of an input matches nothing in the others.
  void ignores(CodedText warning) { ignored_.push_back(std::move(warning)); }

  [[nodiscard]] bool are_simultaneous() const { return are_simultaneous_; }
  /// Warnings. If inputs are outdated or disagree, no check that needs evidence is made.
  [[nodiscard]] std::vector<CodedText> doubts() const;
  /// What the inputs lack, and where the operator's status is merely behind a newer input.
  [[nodiscard]] std::vector<CodedText> assumptions() const;

 private:
  struct Identity {
    Place place;
    std::vector<std::string> values;
  };
  struct Moment {
    std::int64_t time;
    Place place;
    std::int64_t slack_s = 0;
  };

  std::string conflict_code_;
  bool are_simultaneous_;
  std::map<std::string, Identity, std::less<>> identities_;
  std::vector<Error> foreign_, undecided_;
  std::optional<Moment> newest_;
  std::vector<Moment> taken_;
  std::vector<std::string> outdated_, conflicts_, lags_;
  std::vector<CodedText> gaps_, ignored_;
  std::optional<std::int64_t> saved_;
};

/// The error for two copies that disagree, of which neither is newer or worse.
Error undecided(std::string_view subject, const Place& first, const Place& second);

/// The first value of `second` that `first` states differently, or null. A key or a list item that
/// only one of them has is no conflict, because the other may be abridged.
const doc::Tree* conflicting_value(const doc::Tree& first, const doc::Tree& second);

// The identities and times that Kubernetes objects state, for any operator.

/// By default, a kubelet reports an unchanged status every 5 minutes. Some clusters raise that.
inline constexpr std::int64_t kNodeReportSeconds = 3600;

/// Keeps one copy of each object, in the position of the first. Exports often overlap, such as
/// those of one namespace and of all.
std::vector<doc::Tree> newest_copies(std::vector<doc::Tree> objects, InputEvidence& evidence);

struct ObjectLists {
  std::span<const doc::Tree> resources;             ///< the custom resources of the planned cluster
  std::span<const doc::Tree> kube, nodes, volumes;  ///< each may also contain other kinds
};

/// Reports the times of all objects, and compares the lists by the references between them.
void relate_objects(const ObjectLists& lists, InputEvidence& evidence);

}  // namespace ballast::operators
