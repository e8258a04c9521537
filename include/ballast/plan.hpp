// SPDX-License-Identifier: BSD-2-Clause
// A plan is a value: what every planner of the suite returns and every renderer prints. The fields
// are those of the JSON form (data/plan.schema.json, man/ballast-plan.5); what is not known is left
// empty and then left out there.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ballast/result.hpp"
#include "ballast/value.hpp"

namespace ballast::plan {

/// Pool: the Kubernetes nodes below any number of databases.
enum class System { Ganeti, Fdb, Tidb, Kubernetes, Pool };
enum class Outcome { NoChange, Changes, Blocked, Skipped };
enum class Severity { Note, Warning, Danger };

/// What is changed or spoken of: kind ("instance", "node", "process_group", "pod", ...), name, and
/// its group where it has one.
struct Subject {
  std::string kind;
  std::string name;
  std::string group;
  friend bool operator==(const Subject&, const Subject&) = default;
};

struct Reason {
  std::string code;
  std::string text;
  std::string rule;            ///< the rule that forced it
  std::string metric;          ///< the metric that gains most
  std::optional<double> gain;  ///< by how much the score falls
  friend bool operator==(const Reason&, const Reason&) = default;
};

/// What a step waits for: an earlier step, or a gate (a condition of the system).
struct Wait {
  std::optional<int> step;
  std::string gate;
  std::string text;
  Value required;
  Value observed;
  std::optional<bool> ok;
  std::optional<std::int64_t> seconds_at_least;
  friend bool operator==(const Wait&, const Wait&) = default;
};

/// Hand: what makes the step. People run it where the system has no operator of its own (Ganeti);
/// where it has one, the operator does this itself, and nobody runs it.
/// Wait: a read-only test that is repeated until it succeeds, before the next command is run.
enum class CommandUse { Hand, Watch, Check, Undo, Wait };
struct Command {
  CommandUse use = CommandUse::Hand;
  std::string text;  ///< one shell line
  /// Of a Wait or a Check: the condition in words, such as "node3 has booted".
  std::string condition{};
  /// A read-only shell line that succeeds if an interrupted run is already past this command.
  /// If it is empty, the command is safe to repeat.
  std::string skip_if{};
  friend bool operator==(const Command&, const Command&) = default;
};

/// What shows that a step is done. It holds from then until the plan ends, whoever looks how late:
/// what is true for a moment only (a maintenance zone, an eviction of leaders) is no gate.
struct Gate {
  std::string text;     ///< what holds then: "pod a is gone"
  std::string command;  ///< one shell line that changes nothing; status 0 once it holds
  friend bool operator==(const Gate&, const Gate&) = default;
};

struct Link {
  std::string from;
  std::string to;
  std::int64_t bytes = 0;
  friend bool operator==(const Link&, const Link&) = default;
};

struct Cost {
  std::optional<std::int64_t> bytes;  ///< data to copy
  std::vector<Link> links;            ///< over which nodes
  std::optional<std::int64_t> seconds_at_least;
  friend bool operator==(const Cost&, const Cost&) = default;
};

/// What has less redundancy while the step runs, and until which step is done.
struct Unprotected {
  std::string what;
  std::string name;
  std::optional<int> until_step;
  friend bool operator==(const Unprotected&, const Unprotected&) = default;
};

/// What a change is made to. Only for Field is the path that of a field in the user's document.
enum class ChangeKind {
  Field,
  Status,         ///< the field `key` of the status that the operator keeps
  Image,          ///< the image that the operator derives for the container `owner`
  Argument,       ///< the option `key`, without dashes, of the running servers of the class `owner`
  File,           ///< the whole generated file `owner`
  FileArgument,   ///< the server option `key`, without dashes, in the generated file `owner`
  Configuration,  ///< the setting `key` of the configuration that the database itself stores
  Line,           ///< one line of the text in the field `owner`
  VolumeSize,     ///< the size of one PVC
};

/// A field that a step writes: of a specification, a template, an image, a knob or a volume. A
/// value that may be a password is a FreeText.
struct Change {
  std::string path;  ///< as the system's own documents name it: "spec.version", "main.image"
  Value from;        ///< null: not set
  Value to;          ///< null: taken away
  ChangeKind kind = ChangeKind::Field;
  std::string owner{};
  std::string key{};  ///< empty if the change concerns all of `owner`
  friend bool operator==(const Change&, const Change&) = default;
};

/// Which rule of the planner accounts for a difference.
enum class Coverage {
  Unchecked,  ///< none, so the verdict names the field as not checked
  Planned,    ///< the steps and the other checks cover its effect
  Tuning,     ///< a valid value of a setting that only affects performance or logging
  Reported,   ///< a warning or a block of the plan reports it
  NoEffect,   ///< the running cluster stays as it is
};

/// A field whose effective value differs between the running and the desired state.
struct Difference {
  Change change;
  Coverage coverage = Coverage::Unchecked;
  std::string reason{};  ///< a clause that explains the claim; required for NoEffect
  friend bool operator==(const Difference&, const Difference&) = default;
};

struct Step {
  int n = 0;      ///< from 1, in order
  int phase = 0;  ///< from 1; steps of one phase may run at the same time where no wait ties them
  std::string action;
  Subject subject;
  std::vector<Subject> targets;
  Value from;  ///< placement before
  Value to;    ///< placement after
  std::vector<Change> changes;
  Reason reason;
  std::vector<Wait> waits_for;
  std::vector<Command> commands;
  std::vector<Gate> done_when;  ///< all of them; none: nothing to look at, what follows shows it
  Cost cost;
  std::vector<Unprotected> unprotected;
  Value before;  ///< the part of the state that the step expects
  Value after;   ///< ... and leaves behind
  std::vector<Value> substeps;
  std::vector<CodedText> risks;
  std::string detail;
  Value system;  ///< the system's own facts; in JSON under the key that to_string(System) names
  friend bool operator==(const Step&, const Step&) = default;
};

struct Remedy {
  std::string text;
  std::vector<std::string> set;  ///< PATH=VALUE
  std::vector<std::string> commands;
  /// The code of the block that remains with this remedy. Empty if the remedy is enough.
  std::string blocked_by{};
  friend bool operator==(const Remedy&, const Remedy&) = default;
};

struct Blocked {
  std::optional<int> step;
  std::string code;
  std::string text;
  Subject subject;
  std::string gate;
  Value required;
  Value observed;
  std::vector<std::string> cycle;  ///< who waits for whom, in order; the last waits for the first
  std::vector<Remedy> remedies;
  /// The cause as one clause that stands alone. If it is empty, `text` is that clause.
  std::string cause{};
  friend bool operator==(const Blocked&, const Blocked&) = default;
};

struct Warning {
  std::string code;
  Severity severity = Severity::Warning;
  std::string text;
  std::vector<int> steps;
  Subject subject;
  std::string rule{};  ///< the name of the rule that found it; empty if a simulation did
  friend bool operator==(const Warning&, const Warning&) = default;
};

struct MetricRow {
  std::string name;
  double weight = 0;
  double before = 0;
  double after = 0;
  std::vector<MetricRow> units;  ///< storage units below the storage metric; their weight is 0
  friend bool operator==(const MetricRow&, const MetricRow&) = default;
};

struct Score {
  double before = 0;
  double after = 0;
  std::vector<MetricRow> metrics;
  std::optional<double> lowest_possible;
  friend bool operator==(const Score&, const Score&) = default;
};

/// Sums over the pods whose figure is known; how many others there are stands beside them.
struct Peak {
  std::optional<std::int64_t> pods;
  std::optional<std::int64_t> cpu_milli;
  std::optional<std::int64_t> cpu_unknown_pods;
  std::optional<std::int64_t> memory_bytes;
  std::optional<std::int64_t> memory_unknown_pods;
  std::optional<std::int64_t> volume_bytes;
  std::optional<int> step;
  friend bool operator==(const Peak&, const Peak&) = default;
};

/// What one node has to read and to write.
struct NodeTraffic {
  std::string name;
  std::int64_t in = 0;   ///< bytes
  std::int64_t out = 0;  ///< bytes
  friend bool operator==(const NodeTraffic&, const NodeTraffic&) = default;
};

struct Totals {
  std::int64_t steps = 0;
  std::int64_t phases = 0;
  std::optional<std::int64_t> bytes;
  std::optional<std::int64_t> seconds_at_least;
  std::optional<std::int64_t> added, removed, replaced, restarted, recreated, moved;
  std::optional<Peak> peak;
  std::vector<NodeTraffic> per_node;                   ///< nodes with any, by name
  std::optional<std::int64_t> fullest_disk_percent{};  ///< at its peak
  std::optional<std::int64_t> seconds_expected{};  ///< if it is estimated apart from the minimum
  std::optional<Peak>
      extra{};  ///< the most that the pods and volumes need beyond what they have now
  /// What they need at the end beyond what they have now, which can be negative. Only the stage of
  /// a procedure has it.
  std::optional<Peak> growth{};
  friend bool operator==(const Totals&, const Totals&) = default;
};

struct Queue {
  std::string name;
  std::optional<std::int64_t> limit;
  std::int64_t running = 0;
  std::vector<std::string> waiting;
  friend bool operator==(const Queue&, const Queue&) = default;
};

/// The moment at which least is left of something.
struct Weakest {
  std::optional<int> step;  ///< none: before the first step
  std::string what;         ///< "redundancy", "free memory", "free space", "quorum", "replicas"
  std::string where;
  Value left;  ///< bytes where `what` is free memory or free space
  Value required;
  friend bool operator==(const Weakest&, const Weakest&) = default;
};

/// How many fault domains may fail, whichever they are, before a database stops.
struct FaultTolerance {
  std::string level;  ///< "zone", "host", "store", or another label
  std::int64_t before = 0;
  std::int64_t lowest = 0;
  std::int64_t after = 0;
  friend bool operator==(const FaultTolerance&, const FaultTolerance&) = default;
};

/// What FaultTolerance means at one time.
struct FaultDomain {
  std::string unit;  ///< what it counts: "host", "rack", "availability zone", or another noun
  /// Whether the whole database serves without any one availability zone. None if that is unknown.
  std::optional<bool> survives_zone_loss{};
  friend bool operator==(const FaultDomain&, const FaultDomain&) = default;
};

struct FaultDomains {
  FaultDomain before;
  FaultDomain after;
  friend bool operator==(const FaultDomains&, const FaultDomains&) = default;
};

/// The edit that a planner has found for a goal. The plan is that of this edit.
struct GoalEdit {
  std::string text;                     ///< the goal and the result, in sentences
  std::vector<std::string> set{};       ///< PATH=VALUE
  std::vector<std::string> commands{};  ///< to run when the operator has finished
  Value nodes{};                        ///< by zone, the number of nodes to add first
  std::string model_node{};             ///< the new nodes must be like this one
  friend bool operator==(const GoalEdit&, const GoalEdit&) = default;
};

struct PodPlace {
  std::string zone;                            ///< empty if it is not known
  std::optional<std::int64_t> disk_percent{};  ///< none if it has no disk, or its fill is not known
  friend bool operator==(const PodPlace&, const PodPlace&) = default;
};

/// A pod of a database. It has no state for a time at which it does not exist.
struct PlacedPod {
  std::string name;  ///< as the steps name it
  std::string group;
  std::optional<PodPlace> before{};
  std::optional<PodPlace> after{};
  friend bool operator==(const PlacedPod&, const PlacedPod&) = default;
};

struct RouteStage {
  std::vector<std::string> set;       ///< PATH=VALUE
  std::vector<std::string> peer_set;  ///< the same for the other objects of the database
  std::string verdict;
  friend bool operator==(const RouteStage&, const RouteStage&) = default;
};

/// A procedure that is accepted, for an edit that is not.
struct Route {
  std::string text;
  std::vector<RouteStage> stages{};
  std::string command{};     ///< the shell line that plans it
  bool end_differs = false;  ///< from the desired state; `text` says how
  friend bool operator==(const Route&, const Route&) = default;
};

struct Plan {
  System system = System::Ganeti;
  std::string tool;
  std::string tool_version;
  Value options;  ///< the options that shaped the plan, normalised
  Value cluster;  ///< name, namespace, generation, group: what there is of them
  std::string profile;
  std::string now;          ///< the clock that was used, RFC 3339 UTC
  std::string fingerprint;  ///< SHA-256 of the canonical model that was planned on
  Outcome result = Outcome::NoChange;
  std::string headline;  ///< one line for people: what changes, how long at least, how much moves,
                         ///< worst moment
  std::vector<CodedText> assumptions;
  std::vector<CodedText> notes;
  std::vector<Step> steps;
  std::vector<Blocked> blocked;
  std::vector<CodedText> deferred;
  std::vector<CodedText> later;
  std::vector<Warning> warnings;
  std::optional<Score> score;
  /// Summary per node / domain / set: map of name -> figures. A figure is a number or a text, a
  /// gauge (a map with the integers "used" and "total", drawn as a bar), or a map of figures. A key
  /// that ends in "_bytes" says so for all below it. Ganeti nodes: memory_bytes (gauge), disk_bytes
  /// (gauge), storage_bytes (unit -> gauge), vcpus (gauge), primaries, secondaries.
  Value before;
  Value after;
  /// What there was when the plan was made, whether it is touched or not: kind ("instance",
  /// "process_group", "pod", "store") -> name -> where it is and how big. By it later snapshots
  /// tell what came, went, moved and grew; no rendering for people shows it.
  Value objects;
  Totals totals;
  std::vector<Queue> queues;
  std::vector<Weakest> weakest;  ///< one for each thing that may run short; empty: not computed
  /// Shell lines with which the user starts a plan that no edit of a manifest starts.
  std::vector<std::string> start_commands{};
  /// None if the planner did not compare two specs, as in the plans of releases before 0.4.0.
  std::optional<std::vector<Difference>> differences{};
  std::optional<FaultTolerance> tolerance{};  ///< none if the inputs do not show it
  std::vector<PlacedPod> pods{};
  std::optional<FaultDomains> fault_domains{};
  std::optional<GoalEdit> goal{};
  std::optional<Route> route{};
  /// The plans of several edits, each made on the result of the one before. The other fields then
  /// describe all of them together. A stage has no stages.
  std::vector<Plan> stages{};
  friend bool operator==(const Plan&, const Plan&) = default;
};

/// Does an operator make the steps? Then people only watch.
bool has_operator(System system);

/// The words of the JSON form.
std::string_view to_string(System system);
std::string_view to_string(Outcome outcome);
std::string_view to_string(Severity severity);
std::string_view to_string(CommandUse use);
std::string_view coverage_word(Coverage coverage);
std::string_view change_kind_word(ChangeKind kind);

}  // namespace ballast::plan

namespace ballast {

/// Text has all steps with their commands and costs, and Brief has them without. The others are the
/// formats of the programs.
enum class Format : std::uint8_t { Text, Brief, Json, Shell, Markdown, Html };

/// The result has no color.
std::string render(const plan::Plan& plan, Format format = Format::Text);

}  // namespace ballast

namespace ballast::cli {

/// The values of --fail-on.
enum class FailOn : std::uint8_t {
  Never,
  Danger,     ///< the plan is blocked or not safe; the default of the programs
  Unchecked,  ///< a check was not made, or fails because of the change
};

/// Whether --fail-on with this value rejects the plan.
bool fails(const plan::Plan& plan, FailOn level);

}  // namespace ballast::cli
