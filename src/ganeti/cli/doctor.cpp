// SPDX-License-Identifier: BSD-2-Clause
// `hcheck --doctor`, and its checks of the figures.
#include "ganeti/cli/doctor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <string_view>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/master.hpp"
#include "ganeti/driver/sources.hpp"
#include "ganeti/model/lookup.hpp"
#include "report/document.hpp"
#include "report/text/text.hpp"

namespace ballast::ganeti {
namespace {

constexpr auto kChecks = std::to_array<DoctorCheck>({
    {"offline nodes", doctor::look_at_offline_nodes},
    {"redundancy", doctor::look_at_redundancy},
    {"exclusion conflicts", doctor::look_at_exclusion},
    {"locations", doctor::look_at_locations},
    {"placement rules", doctor::look_at_rules},
    {"policies", doctor::look_at_policy},
    {"takeovers and full units", doctor::look_at_goals},
    {"tag declarations", doctor::look_at_tag_declarations},
    {"undeclared tags", doctor::look_at_undeclared_tags},
    {"immovable instances", doctor::look_at_immovable},
    {"free space in storage units", doctor::look_at_unit_room},
    {"missing storage", doctor::look_at_missing_storage},
    {"figures", doctor::look_at_figures},
    {"storage sizes", doctor::look_at_storage_figures},
    {"assumed values", doctor::look_at_assumed_figures},
});

/// An instance that has nowhere to run because its secondary node fails N+1 is the same problem as
/// that failure.
void mark_repeats(std::vector<Finding>& findings) {
  for (Finding& stuck : findings) {
    const Value* instance = stuck.subject.find("instance");
    if (stuck.code != "node-not-evacuable" || instance == nullptr) continue;
    stuck.is_repeat = std::ranges::any_of(findings, [&](const Finding& other) {
      const Value* affected = other.subject.find("instances");
      return other.code == "node-not-n1-happy" && affected != nullptr &&
             contains(*affected->get<ValueList>(), *instance);
    });
  }
}

}  // namespace

std::span<const DoctorCheck> doctor_checks() { return kChecks; }

std::vector<Finding> examine(const Patient& patient) {
  std::vector<Finding> findings;
  for (const DoctorCheck& check : kChecks) check.look(patient, findings);
  mark_repeats(findings);
  return findings;
}

std::vector<Finding> counted_problems(const Patient& patient, bool capacity_checks) {
  std::vector<Finding> all;
  for (const auto look : {doctor::look_at_offline_nodes, doctor::look_at_redundancy,
                          doctor::list_exclusion_conflicts, doctor::look_at_rules})
    look(patient, all);

  mark_repeats(all);
  std::vector<Finding> findings = filtered(all, [&](const Finding& one) {
    if (one.code == "node-not-evacuable") return capacity_checks && !one.is_repeat;
    return one.code != "rule-with-price-broken";
  });
  for (Finding& finding : findings) finding.action.clear();
  return findings;
}

namespace doctor {

std::vector<std::string> names_of(const Cluster& cluster, const std::vector<InstanceId>& ids) {
  return mapped(ids, [&](InstanceId id) { return cluster[id].name; });
}

}  // namespace doctor

}  // namespace ballast::ganeti

namespace ballast::ganeti::cli {
namespace {

std::string severities_text(std::span<const Finding> findings) {
  std::string text;
  for (const Severity severity : {Severity::Error, Severity::Warning, Severity::Note}) {
    const std::int64_t count = std::count_if(
        findings.begin(), findings.end(),
        [severity](const Finding& f) { return f.severity == severity && !f.is_repeat; });
    if (count == 0) continue;
    text += fmt::format("{}{}", text.empty() ? "" : ", ",
                        counted(count, report::severity_word(severity)));
  }
  return text;
}

}  // namespace

std::string doctor_text(std::span<const Finding> findings) {
  if (findings.empty()) return "\nDoctor: no problems found.\n";
  return fmt::format("\nDoctor: {}\n{}", severities_text(findings),
                     report::finding_lines(findings));
}

// The doctor's findings that come from the source of a snapshot instead of its content.

namespace {

/// The code "STORAGE_FILE_STALE" of a plan's warning is "storage-file-stale" as a finding.
Finding input_finding(const CodedText& warning) {
  std::string code = warning.code;
  std::ranges::transform(code, code.begin(), [](unsigned char c) {
    return c == '_' ? '-' : static_cast<char>(std::tolower(c));
  });
  return {Severity::Warning, std::move(code), warning.text};
}

Finding unread_mirrors_finding(const std::vector<std::string>& names, const std::string& cause) {
  Finding finding{Severity::Warning, "mirror-state-unknown",
                  fmt::format("the mirrors of {} were not checked: {}", listed(names), cause)};
  finding.subject.set("instances", text_list(names));
  finding.action = "run the doctor again, or run gnt-cluster verify";
  return finding;
}

void add_mirror_findings(const Cluster& cluster, const SourceSettings& source,
                         std::vector<Finding>& findings) {
  std::vector<std::string> names;
  for (const Instance& instance : cluster.instances) {
    if (has_secondary(instance.disk_template) && !instance.is_forthcoming)
      names.push_back(instance.name);
  }
  const std::chrono::seconds timeout(source.timeout_seconds);
  const LuxiMaster master(*source.luxi_socket, timeout,
                          static_cast<std::size_t>(source.most_answer_bytes));
  const auto faults = find_mirror_faults(master, names, std::min(timeout, kCheckJobsTimeout));
  if (!faults) {
    findings.push_back(unread_mirrors_finding(names, faults.error().message));
    return;
  }
  std::vector<std::string> unread;
  std::string cause;
  for (const MirrorFault& fault : *faults) {
    // The check of offline nodes reports these instances already.
    if (fault.kind == MirrorFault::Kind::NodeOffline) continue;
    if (fault.kind == MirrorFault::Kind::Unknown) {
      if (unread.empty()) cause = fault.text;
      unread.push_back(fault.instance);
      continue;
    }
    const bool is_degraded = fault.kind == MirrorFault::Kind::Degraded;
    Finding finding{is_degraded ? Severity::Error : Severity::Note,
                    is_degraded ? "mirror-degraded" : "mirror-syncing", fault.text};
    finding.subject.set("instance", fault.instance);
    finding.action = fault.advice;
    findings.push_back(std::move(finding));
  }
  if (!unread.empty()) findings.push_back(unread_mirrors_finding(unread, cause));
}

}  // namespace

void add_source_findings(const Snapshot& snapshot, const SourceSettings& source,
                         std::vector<Finding>& findings) {
  for (const CodedText& warning : snapshot.input_warnings)
    findings.push_back(input_finding(warning));
  for (const std::string& text : snapshot.warnings)
    findings.push_back({Severity::Warning, "storage-data", text});
  if (source.luxi_socket) add_mirror_findings(snapshot.cluster, source, findings);
}

}  // namespace ballast::ganeti::cli

namespace ballast::ganeti::doctor {

// Figures that are not what they seem: memory that runs with another size than recorded, and load
// that nobody measured.

namespace {

bool runs_otherwise(const Instance& instance) {
  return instance.recorded_memory_mib > 0 && instance.seen_memory_mib > 0 &&
         instance.recorded_memory_mib != instance.seen_memory_mib;
}

Finding memory_finding(const Cluster& cluster, const Part& part,
                       const std::vector<InstanceId>& all) {
  std::vector<std::string> texts;
  std::int64_t recorded = 0;
  std::int64_t seen = 0;
  for (const InstanceId id : all) {
    const Instance& one = cluster[id];
    recorded += one.recorded_memory_mib;
    seen += one.seen_memory_mib;
    texts.push_back(fmt::format("{} ({} MiB, configured {} MiB)", one.name, one.seen_memory_mib,
                                one.recorded_memory_mib));
  }
  Finding finding;
  finding.severity = Severity::Note;
  finding.code = "memory-not-as-recorded";
  finding.text = fmt::format("{} in group {} {} with a different memory size than configured: {}",
                             counted(all.size(), "instance"), cluster[part.group].name,
                             of_count(all.size(), "runs", "run"), listed(texts));
  finding.subject.set("group", cluster[part.group].name)
      .set("instances", text_list(names_of(cluster, all)));
  finding.figures.set("recorded_bytes", bytes_of(recorded)).set("running_bytes", bytes_of(seen));
  finding.action = "they get the configured size at their next restart, and plans already count it";
  return finding;
}

/// The figures that are taken where none are told.
bool has_usual_load(const Instance& instance) { return instance.load == Load{1, 1, 1, 1}; }

Finding load_finding(const Cluster& cluster, const Part& part, const std::vector<InstanceId>& all,
                     std::size_t measured) {
  Finding finding;
  finding.severity = Severity::Note;
  finding.code = "load-assumed";
  finding.text =
      fmt::format("no load was measured for {} in group {} (1.0 is assumed; {} measured): {}",
                  counted(all.size(), "instance"), cluster[part.group].name, measured,
                  listed(names_of(cluster, all)));
  finding.subject.set("group", cluster[part.group].name)
      .set("instances", text_list(names_of(cluster, all)));
  finding.figures.set("assumed", all.size()).set("told", measured);
  finding.action = "add them to the -U file, or ignore load with --ignore-dynu";
  return finding;
}

}  // namespace

void look_at_assumed_figures(const Patient& patient, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  for (const Part& part : patient.parts) {
    std::vector<InstanceId> other_memory;
    std::vector<InstanceId> usual_load;
    std::size_t measured = 0;
    for (const InstanceId id : part.instances) {
      if (runs_otherwise(cluster[id])) other_memory.push_back(id);
      if (has_usual_load(cluster[id]))
        usual_load.push_back(id);
      else
        ++measured;
    }
    if (!other_memory.empty()) findings.push_back(memory_finding(cluster, part, other_memory));
    if (measured > 0 && !usual_load.empty())
      findings.push_back(load_finding(cluster, part, usual_load, measured));
  }
}

// Memory and disk of nodes that do not add up: total = node + instances + free.

namespace {

/// The reference's own tolerances.
constexpr std::int64_t kMemoryTolerance = 512;
constexpr std::int64_t kDiskTolerance = 1024;

/// All in MiB.
struct Account {
  std::int64_t total = 0;
  std::int64_t node = 0;  ///< used by the node itself
  std::int64_t instances = 0;
  std::int64_t free = 0;

  [[nodiscard]] std::int64_t missing() const { return total - node - instances - free; }
};

/// Sums by node.
std::vector<Account> memory_accounts(const Patient& patient) {
  std::vector<Account> accounts;
  for (const Node& node : patient.cluster.nodes)
    accounts.push_back({truncated(node.total_mem), node.node_mem, 0, node.free_mem});
  for (const InstanceId id : instance_ids(patient.cluster)) {
    const Instance& instance = patient.cluster[id];
    const NodeId primary = patient.state[id].primary;
    if (!primary.is_none() && instance.uses_memory())
      accounts[primary.index()].instances += instance.memory_mib;
  }
  return accounts;
}

std::vector<Account> disk_accounts(const Patient& patient) {
  std::vector<Account> accounts;
  for (const Node& node : patient.cluster.nodes)
    accounts.push_back({truncated(node.total_disk), 0, 0, node.reported_free_disk});
  for (const InstanceId id : instance_ids(patient.cluster)) {
    const Instance& instance = patient.cluster[id];
    if (instance.is_forthcoming || !uses_local_disk(instance.disk_template)) continue;
    const Placement& place = patient.state[id];
    for (const NodeId node : {place.primary, place.secondary}) {
      if (!node.is_none()) accounts[node.index()].instances += instance.disk_mib;
    }
  }
  return accounts;
}

struct Words {
  std::string_view what;  ///< "memory"
  std::string_view more;  ///< what to do where some is missing
  std::string_view less;  ///< where there is more than the total
};

Finding account_finding(const Node& node, const Account& account, const Words& words) {
  const bool is_missing = account.missing() > 0;
  Finding finding;
  finding.severity = Severity::Warning;
  finding.code = fmt::format("{}-{}", words.what, is_missing ? "unaccounted" : "above-total");
  finding.text =
      fmt::format("{}: {} MiB of {} {} (in MiB: total {}, {}instances {}, free {})", node.name,
                  is_missing ? account.missing() : -account.missing(), words.what,
                  is_missing ? "is in use but belongs to no instance"
                             : "is counted in excess of the node's total",
                  account.total, account.node != 0 ? fmt::format("node {}, ", account.node) : "",
                  account.instances, account.free);
  finding.subject.set("node", node.name);
  finding.figures.set("total_bytes", bytes_of(account.total))
      .set("node_bytes", bytes_of(account.node))
      .set("instances_bytes", bytes_of(account.instances))
      .set("free_bytes", bytes_of(account.free))
      .set("missing_bytes", bytes_of(account.missing()));
  finding.action = is_missing ? words.more : words.less;
  return finding;
}

void compare(const Patient& patient, const std::vector<Account>& accounts, std::int64_t tolerance,
             const Words& words, Findings& findings) {
  for (std::size_t n = 0; n < accounts.size(); ++n) {
    const Node& node = patient.cluster.nodes[n];
    const std::int64_t missing = accounts[n].missing();
    if (node.is_offline || (missing <= tolerance && missing >= -tolerance)) continue;
    // On KVM the node's own memory is an assumption, and guests take theirs only as they use it.
    if (missing < 0 && words.what == "memory" && node.hypervisor == "kvm") continue;
    findings.push_back(account_finding(node, accounts[n], words));
  }
}

}  // namespace

void look_at_figures(const Patient& patient, Findings& findings) {
  constexpr Words kMemory{
      "memory",
      "look for processes or guests that Ganeti does not manage (gnt-cluster verify lists orphan "
      "instances)",
      "look for instances that use less memory than configured (ballooning, or stopped but "
      "reported as running)"};
  constexpr Words kDisk{
      "disk", "look for orphan volumes (gnt-cluster verify, gnt-node volumes)",
      "Ganeti reports only the default volume group; if some disks are in another one, use -L on "
      "the master, or take a new snapshot with hscan"};
  compare(patient, memory_accounts(patient), kMemoryTolerance, kMemory, findings);
  // With storage units each unit has its own account.
  if (!patient.cluster.has_storage)
    compare(patient, disk_accounts(patient), kDiskTolerance, kDisk, findings);
}

}  // namespace ballast::ganeti::doctor
