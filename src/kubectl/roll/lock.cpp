// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/roll/lock.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>

#include "core/collect.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/json_writer.hpp"
#include "core/numbers.hpp"
#include "core/terminal_text.hpp"
#include "kubectl/roll/observer.hpp"
#include "kubectl/roll/record.hpp"
#include "report/pool.hpp"

namespace ballast::kubectl {
namespace {

/// The script passes this status on, as for any other mistake in its command line.
constexpr int kWrongScriptUsage = 2;

Reply<Objects> get_lock(Client& client) {
  client.set_namespace("kube-system");
  return client.get("configmap", "ballast-roll");
}

/// The process of another account gives EPERM, even if /proc hides it. None if the text is no ID.
std::optional<bool> has_ended(const std::string& process) {
  const auto id = parse_count<pid_t>(process);
  if (!id || *id == 0) return std::nullopt;
  if (::kill(*id, 0) != 0 && errno == ESRCH) return true;

  // In a container, nobody may collect the status of an orphan.
  const std::string status = read_file_raw(fmt::format("/proc/{}/status", *id)).value_or("");
  return status.contains("\nState:\tZ");
}

/// The content of a JSON string, as one plain word.
std::string json_word(std::string_view text) {
  std::string word;
  while (const std::size_t length = utf8_sequence_length(text)) {
    word += json_escape(utf8_decode(text));
    text.remove_prefix(length);
  }
  return word;
}

bool share_a_name(const NameSet& first, const NameSet& second) {
  return std::ranges::any_of(first, [&](const std::string& name) { return second.contains(name); });
}

class RollStart {
 public:
  explicit RollStart(const Inquiry& inquiry) : inquiry_(inquiry) {}

  Result<ScriptAnswer> decide() {
    for (const auto step :
         {&RollStart::read_directory, &RollStart::identify_cluster, &RollStart::read_lock,
          &RollStart::read_nodes, &RollStart::drop_ended_run,
          inquiry_.is_hook() ? &RollStart::match_hook : &RollStart::match_run,
          &RollStart::require_ended_processes}) {
      if (Decision decision = (this->*step)()) return std::move(*decision);
    }
    return hand_over();
  }

 private:
  /// None leaves it to the next step.
  using Decision = std::optional<ScriptAnswer>;

  static Decision refuse(int status, const std::string& reason) {
    return ScriptAnswer{status, visible(reason) + ".\n"};
  }
  [[nodiscard]] bool is(std::string_view operation) const {
    return inquiry_.operation == operation;
  }
  [[nodiscard]] NameSet own(FactKind kind) const { return own_ ? own_->words(kind) : NameSet(); }
  [[nodiscard]] NameSet locked(FactKind kind) const {
    return lock_ ? lock_->words(kind) : NameSet();
  }
  void warn(const std::string& text) const {
    inquiry_.streams.err_verbatim("Warning: " + visible(text) + "\n");
  }

  /// Whether the holder of the lock has also written the directory.
  [[nodiscard]] bool is_directory_current() const {
    if (!own_ || !lock_ || own(FactKind::Run).empty()) return false;
    if (lock_->serial) return own_->serial >= lock_->serial;
    return !own_->holder.empty() && own_->holder == lock_->holder;
  }

  Decision read_directory() {
    std::error_code error;
    if (inquiry_.is_hook() || (!std::filesystem::exists(inquiry_.directory, error) && !error))
      return std::nullopt;
    auto record = record_in_directory(inquiry_.directory);
    if (!record) return refuse(cli::kFailed, to_string(record.error()));
    own_ = std::move(*record);
    return std::nullopt;
  }

  /// Names repeat between clusters, and kubeadm even gives all of them one context name.
  Decision identify_cluster() {
    NameSet expected = own(FactKind::Cluster);
    expected.insert(lookup(inquiry_.reviewed.identities, "kubernetes"));
    expected.erase("");
    if (inquiry_.reviewed.identities.empty())
      warn("the plan has no UIDs, so only the names show that this is the right cluster.");

    const auto found =
        inquiry_.client.list({"namespaces", "--field-selector=metadata.name=kube-system"});
    if (found && !found->empty()) cluster_ = text_at(found->front(), {"metadata", "uid"});
    for (const std::string& uid : expected) {
      if (cluster_.empty())
        return refuse(cli::kFailed,
                      "the namespace kube-system, which identifies the cluster, cannot be read" +
                          (found ? "" : ": " + found.error().message));
      if (uid != cluster_)
        return refuse(cli::kBlocked,
                      fmt::format("this is another Kubernetes cluster: its namespace kube-system "
                                  "has the UID {} instead of {}. Check the context",
                                  cluster_, uid));
    }
    return std::nullopt;
  }

  Decision read_lock() {
    const auto found = get_lock(inquiry_.client);
    if (!found) {
      // A missing permission must not hold up an undo, or a check that changes nothing.
      uses_lock_ = found.error().kind != Failure::Kind::Denied || !own(FactKind::Run).empty() ||
                   !(is("abort") || is("check"));
      if (!uses_lock_) return std::nullopt;
      return refuse(cli::kFailed,
                    fmt::format("{} cannot be used: {}", kLockName, found.error().message));
    }
    if (found->empty()) return std::nullopt;

    auto record = record_in_lock(found->front());
    if (!record)
      return refuse(cli::kFailed,
                    to_string(record.error()) +
                        ". Find out who has written it. If no roll needs it, delete it");
    lock_ = std::move(*record);
    return std::nullopt;
  }

  Decision read_nodes() {
    const auto nodes = RollObserver(inquiry_.client, inquiry_.facts).nodes();
    if (!nodes) return refuse(cli::kFailed, nodes.error().message);
    for (const kube::Machine& node : *nodes) {
      present_.insert(node.name);
      if (node.labels.contains(report::kPreparedLabel)) labelled_.insert(node.name);
    }
    return std::nullopt;
  }

  Decision drop_ended_run() {
    if (own(FactKind::Run).empty() || own(FactKind::Run) == locked(FactKind::Run))
      return std::nullopt;

    // If a node still has its label, somebody has only deleted the lock, and the directory is all
    // that is left.
    for (const std::string& node : own(FactKind::Node)) {
      if (!labelled_.contains(node) || locked(FactKind::Node).contains(node)) continue;
      std::erase_if(own_->facts, [](const RollFact& fact) { return fact.kind == FactKind::Run; });
      return std::nullopt;
    }

    if (!is("run")) return ScriptAnswer{cli::kDone, "ended\n"};
    warn("the run of " + inquiry_.directory + " was ended from elsewhere, so a new one begins.");
    own_.reset();
    return std::nullopt;
  }

  [[nodiscard]] Decision refuse_other_run() const {
    const char* advice = "Continue it with its own script and --resume, or end it with --abort";
    if (!locked(FactKind::Hook).empty()) advice = "End it with --restore or --abort";
    if (!lock_->processes.empty())
      advice = "Wait for it. If its process was killed, use --resume or --abort";
    const std::string nodes = joined(locked(FactKind::Node), " ");
    return refuse(cli::kBlocked,
                  fmt::format("another roll is unfinished{}. {} has the holder \"{}\". {}",
                              nodes.empty() ? "" : ", and has prepared " + nodes, kLockName,
                              lock_->holder, advice));
  }

  /// Without a record, only the databases know what was prepared.
  [[nodiscard]] Decision refuse_unrecorded_labels(NameSet nodes) const {
    std::erase_if(nodes, [&](const std::string& node) { return !labelled_.contains(node); });
    if (nodes.empty()) return std::nullopt;
    return ScriptAnswer{
        cli::kFailed,
        fmt::format("no record says how these nodes were prepared: {0}. Unless a roll without the "
                    "lock still runs, undo it by hand:\n  kubectl uncordon {0}\n  kubectl label "
                    "node {0} {1}-\nThen follow the advice of kubectl ballast status -A.\n",
                    joined(nodes, " ", shell_word), report::kPreparedLabel)};
  }

  Decision match_hook() {
    const NameSet& nodes = inquiry_.nodes;
    const NameSet prepared = locked(FactKind::Node);
    if (lock_ && locked(FactKind::Hook) == nodes && std::ranges::includes(nodes, prepared))
      return std::nullopt;
    if (lock_ && (!is("restore") || share_a_name(nodes, prepared))) return refuse_other_run();
    if (is("restore"))
      return refuse_unrecorded_labels(nodes).value_or(ScriptAnswer{cli::kDone, "unrecorded\n"});

    for (const std::string& node : nodes) {
      if (!present_.contains(node)) return refuse(cli::kFailed, "found no node named " + node);
    }
    return std::nullopt;
  }

  Decision match_run() {
    if (is("run") && own_)
      return refuse(kWrongScriptUsage,
                    inquiry_.directory + " records an unfinished run; add --resume or --abort");
    if (is("run")) return lock_ ? refuse_other_run() : std::nullopt;
    if (!lock_ && own_) return std::nullopt;
    if (!lock_) {
      if (Decision refusal = refuse_unrecorded_labels(inquiry_.reviewed.nodes)) return refusal;
      return refuse(kWrongScriptUsage,
                    fmt::format("there is no run to {}, because neither {} nor {} exists",
                                inquiry_.operation, inquiry_.directory, kLockName));
    }

    const bool has_progress = !own(FactKind::Node).empty() || !own(FactKind::Done).empty();
    const bool is_other_run = has_progress && own(FactKind::Run).empty();
    if (!is("abort") && (is_other_run || !locked(FactKind::Hook).empty()))
      return refuse_other_run();
    if (!is_other_run) return refuse_other_pool();

    // The lock of another run must not hold up an undo.
    lock_.reset();
    uses_lock_ = false;
    return std::nullopt;
  }

  /// The script of one pool must not run its command on the nodes of another.
  [[nodiscard]] Decision refuse_other_pool() const {
    if (is_directory_current() || inquiry_.forces) return std::nullopt;
    const NameSet& planned = inquiry_.reviewed.nodes;
    const std::string advice = ". Use its own script, or add --force";
    for (const std::string& node : locked(FactKind::Node)) {
      if (present_.contains(node) && !planned.contains(node))
        return refuse(cli::kBlocked, "the unfinished roll has prepared " + node +
                                         ", which is not in this script's plan" + advice);
    }
    if (share_a_name(locked(FactKind::Pool), planned)) return std::nullopt;
    return refuse(cli::kBlocked, "the unfinished roll has none of this script's nodes" + advice);
  }

  /// `writer` says who has started the processes, and where.
  [[nodiscard]] Decision refuse_running(const Words& processes, const RollRecord& writer) const {
    // A plugin that does not see the script's process, as in a container, cannot see others either.
    const bool are_visible =
        writer.machine == inquiry_.machine && has_ended(inquiry_.process) == false;
    for (const std::string& process : processes) {
      const std::optional<bool> is_dead = are_visible ? has_ended(process) : std::nullopt;
      if (!is_dead)
        return refuse(cli::kBlocked,
                      fmt::format("the holder of this run, \"{}\", may still be running. If that "
                                  "process, its drains and its commands have ended, add --force",
                                  writer.holder));
      if (!*is_dead && process != inquiry_.process)
        return refuse(cli::kFailed, fmt::format("process {} of this run has not ended. If that is "
                                                "another process by now, add --force",
                                                process));
    }
    return std::nullopt;
  }

  Decision require_ended_processes() {
    if (inquiry_.forces || is("check")) return std::nullopt;
    if (is_directory_current()) return refuse_running(own_->processes, *lock_);
    if (own_) {
      // The directories of earlier releases do not name their machine.
      if (own_->machine.empty()) own_->machine = inquiry_.machine;
      if (Decision refusal = refuse_running(own_->processes, *own_)) return refusal;
    }
    return lock_ ? refuse_running(lock_->processes, *lock_) : std::nullopt;
  }

  [[nodiscard]] Result<ScriptAnswer> hand_over() const {
    RollRecord record = lock_ && !is_directory_current() ? *lock_ : own_.value_or(RollRecord());
    for (const std::string& command : record.unrecognized)
      warn("this recorded command is unknown, and will not be run. Review it yourself: " + command);

    // A command can have succeeded after the last update of the lock.
    for (RollFact& done : node_facts(FactKind::Done, own(FactKind::Done)))
      append_once(record.facts, std::move(done));
    const auto add_missing = [&](FactKind kind, const NameSet& words) {
      if (!contains(record.facts, kind, &RollFact::kind))
        record.facts.push_back({kind, {words.begin(), words.end()}});
    };
    add_missing(FactKind::Pool, inquiry_.reviewed.nodes);
    if (!cluster_.empty()) add_missing(FactKind::Cluster, {cluster_});
    if (inquiry_.is_hook()) add_missing(FactKind::Hook, inquiry_.nodes);

    std::string proceeding = uses_lock_ ? "create-lock" : "without-lock";
    if (lock_) proceeding = "take-lock " + json_word(lock_->holder);
    auto answer = yes_unless({}, record.facts);
    if (answer) answer->output.insert(0, proceeding + "\n");
    return answer;
  }

  const Inquiry& inquiry_;
  std::optional<RollRecord> own_;  ///< from the directory
  std::optional<RollRecord> lock_;
  bool uses_lock_ = true;
  std::string cluster_;
  NameSet present_;
  NameSet labelled_;
};

}  // namespace

Result<ScriptAnswer> may_start(Inquiry& inquiry) { return RollStart(inquiry).decide(); }

Result<ScriptAnswer> is_lock_lost(Inquiry& inquiry) {
  const auto found = get_lock(inquiry.client);
  if (!found) return fail(found.error().message);
  const bool is_held = !found->empty() && contains(inquiry.subject.front().words,
                                                   text_at(found->front(), {"data", "holder"}));
  return yes_unless(is_held ? Words{"this process holds the lock"} : Words());
}

}  // namespace ballast::kubectl
