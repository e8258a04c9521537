// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/roll/record.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

#include "core/collect.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kubectl/read/readers.hpp"

namespace ballast::kubectl {
namespace {

using RecordEntries = std::map<std::string, std::string>;

Words separate_words(std::string text) {
  std::ranges::replace(text, '\n', ' ');
  return filtered(
      split(text, ' '), [](std::string_view word) { return !word.empty(); },
      [](std::string_view word) { return std::string(word); });
}

/// What stands in the place of each % of the pattern. Each ends where the next part first occurs.
std::optional<Words> match_form(std::string_view pattern, std::string_view text) {
  const auto parts = split(pattern, '%');
  if (!text.starts_with(parts.front())) return std::nullopt;
  text.remove_prefix(parts.front().size());

  Words found;
  for (const std::string_view part : std::span(parts).subspan(1)) {
    const std::size_t end = part.empty() ? text.size() : text.find(part);
    if (end == std::string_view::npos) return std::nullopt;
    found.emplace_back(text.substr(0, end));
    text.remove_prefix(end + part.size());
  }
  return text.empty() ? std::optional(found) : std::nullopt;
}

struct OldForm {
  FactKind kind{};
  std::string_view pattern;
};

/// These follow the client of a database, if the command runs one.
constexpr auto kOldCommands = std::to_array<OldForm>({
    {FactKind::Cordon, "kubectl uncordon %"},
    {FactKind::Settling, "sleep %"},
    {FactKind::Eviction, "scheduler remove evict-leader-scheduler-%"},
    {FactKind::PdPriority, "member leader_priority -- % %"},
    {FactKind::PdPriority, "member leader_priority % %"},
    {FactKind::Maintenance, "'maintenance off'"},
    {FactKind::RebalancingPause, "'datadistribution enable rebalance'"},
});

/// The first and the last % stand for text that does not matter.
constexpr auto kOldWaits = std::to_array<OldForm>({
    {FactKind::ReadyPod, "% get pod % -o json%"},
    {FactKind::SettledPods, "% get pods -l % -o json%"},
    {FactKind::Processes, "%| length >= % and%"},
    {FactKind::Peers, "%.store_id | IN(%)%"},
    {FactKind::HealthyData, "%.cluster.data.state.healthy%"},
    {FactKind::Replication, "%.is_fully_replicated%"},
    {FactKind::Budget, "%.disruptionsAllowed >= % or%"},
});

/// Recovers the facts from the wave.json of version 1.
class OldWave {
 public:
  OldWave(const doc::Tree& wave, Words undone, RollRecord& record)
      : wave_(wave), undone_(std::move(undone)), record_(record) {}

  void recover() {
    bool is_after_drain = false;
    for (const doc::Tree& step : doc::items_of(wave_.find("steps"))) {
      if (text_at(step, {"phase"}) != "1") continue;
      if (is_after_drain) add_step(step);
      if (text_at(step, {"action"}) != "drain-node") continue;
      is_after_drain = true;
      for (const std::string& node : names_in(step)) {
        record_.facts.push_back({FactKind::Node, {node}});
        add({FactKind::Label, {node}});
      }
    }

    add({FactKind::Present, separate_words(text_at(wave_, {"present"}))});
    for (const doc::Tree& pod : doc::items_of(wave_.find("pods")))
      add({FactKind::Pod, match_form("%/%", pod.text()).value_or(Words())});
    for (const auto& [label, database] : doc::entries_of(wave_.at({"objects", "database"}))) {
      if (!text_at(database, {"loss_at_once"}).empty()) add({FactKind::Loss, {label}});
    }
    for (const auto& [seconds, limit] : doc::entries_of(wave_.at({"objects", "deadline"})))
      add({FactKind::Deadline, separate_words(seconds + " " + text_at(limit, {"text"}))});
  }

 private:
  static Words names_in(const doc::Tree& step) {
    Words names{text_at(step, {"subject", "name"})};
    for (const doc::Tree& target : doc::items_of(step.find("targets")))
      names.push_back(text_at(target, {"name"}));
    return names;
  }

  bool add(RollFact fact) {
    if (!check_fact(fact)) return false;
    append_once(record_.facts, std::move(fact));
    return true;
  }

  void add_step(const doc::Tree& step) {
    database_ = text_at(step, {"subject", "group"});
    const Words names = names_in(step);

    const auto& commands = doc::items_of(step.find("commands"));
    for (std::size_t i = 0; i < commands.size(); ++i) {
      if (contains(undone_, fmt::format("{}.{}", text_at(step, {"n"}), i))) continue;
      const std::string text = text_at(commands[i], {"text"});
      if (!add_command(text, names.front())) record_.unrecognized.push_back(text);
    }

    // The waits of the other steps follow from their facts.
    if (text_at(step, {"action"}) != "wait") return;
    const auto& waits = doc::items_of(step.find("done_when"));
    for (std::size_t i = 0; i < waits.size(); ++i) {
      const std::string text = text_at(waits[i], {"command"});
      if (!add_wait(text, names[std::min(i, names.size() - 1)]))
        record_.unrecognized.push_back(text);
    }
  }

  /// Records the client that the text runs, and returns the text before and after its call.
  std::optional<std::pair<std::string, std::string>> around_client(const std::string& text) {
    for (const char* program : {"fdbcli", "pd-ctl", "pd-ctl-tls"}) {
      const DatabaseQuery query = database_query(program, "%");
      const auto found = match_form(
          fmt::format("%kubectl -n {} exec % -c {} -- {}", database_.substr(0, database_.find('/')),
                      query.container, join(query.words, " ")),
          text);
      if (!found) continue;

      RollFact clients{FactKind::Clients, {database_, program, found->at(1)}};
      for (const doc::Tree& pod :
           doc::items_of(wave_.at({"objects", "database", database_, "clients"})))
        append_once(clients.words, pod.text());
      if (!check_fact(clients)) return std::nullopt;
      if (with_clients_.insert(database_).second) add(std::move(clients));
      return std::pair(found->front(), found->back());
    }
    return std::nullopt;
  }

  bool add_command(std::string text, const std::string& subject) {
    const auto call = around_client(text);
    const bool is_in_pod = call && call->first.empty();
    if (is_in_pod) text = call->second;
    if (const auto bare =
            match_form("% | awk '{ print } /Success/ { ok = 1 } END { exit !ok }'", text))
      text = bare->front();

    for (const OldForm& form : kOldCommands) {
      auto words = match_form(form.pattern, text);
      if (!words) continue;
      // Nothing applies a recovered fact, so only the words that its undo step needs matter.
      if (form.kind == FactKind::PdPriority) words->push_back(words->back());
      if (form.kind == FactKind::Maintenance) words = Words{subject, "0"};
      if (is_in_pod) words->insert(words->begin(), database_);
      return add({form.kind, std::move(*words)});
    }
    return false;
  }

  bool add_wait(const std::string& text, const std::string& subject) {
    around_client(text);
    for (const OldForm& form : kOldWaits) {
      const auto found = match_form(form.pattern, text);
      if (!found) continue;

      Words words{form.kind == FactKind::Replication ? subject : database_};
      if (form.kind == FactKind::Budget) words = match_form("%/%", subject).value_or(Words());
      std::string values = found->size() > 2 ? found->at(1) : "";
      std::erase(values, form.kind == FactKind::Peers ? ',' : '\'');
      append_all(words, separate_words(values));
      return add({form.kind, std::move(words)});
    }
    return false;
  }

  const doc::Tree& wave_;
  Words undone_;
  RollRecord& record_;
  std::string database_;  ///< of the current step
  NameSet with_clients_;
};

Status recover_old_facts(const RecordEntries& entries, const std::string& source,
                         RollRecord& record) {
  const auto line = [&](const char* key) {
    return std::string(trimmed(lookup(entries, key), "\n"));
  };
  RollFacts& facts = record.facts;
  record.serial = parse_count<std::int64_t>(line("serial"));
  if (!line("run").empty()) facts.push_back({FactKind::Run, {line("run")}});
  if (!line("cluster").empty()) facts.push_back({FactKind::Cluster, {line("cluster")}});
  if (!line("nodes").empty()) facts.push_back({FactKind::Pool, separate_words(line("nodes"))});
  if (!line("hook").empty()) facts.push_back({FactKind::Hook, separate_words(line("hook"))});
  const Words done = separate_words(line("upgraded"));
  append_all(facts, node_facts(FactKind::Done, {done.begin(), done.end()}));

  const auto waves = doc::parse_json(line("wave.json"), source + "/wave.json");
  if (!waves) return fail(waves.error());
  for (const doc::Tree& wave : *waves)
    OldWave(wave, separate_words(line("undone")), record).recover();
  if (!waves->empty() && record.words(FactKind::Node).empty())
    return fail("expected a step that drains the nodes", {source + "/wave.json"});

  const bool is_drained = entries.contains("drained") && !waves->empty();
  for (const std::string& node : record.words(FactKind::Node)) {
    if (is_drained || contains(done, node)) facts.push_back({FactKind::Started, {node}});
  }
  // Release 0.5.0 left this file empty.
  if (is_drained)
    facts.push_back({FactKind::Drained, {line("drained").empty() ? "0" : line("drained")}});

  const auto checked = facts_text(facts);
  return checked ? Status() : fail(checked.error().message, {source});
}

Result<RollRecord> record_from(const RecordEntries& entries, bool is_old,
                               const std::string& source) {
  RollRecord record;
  record.holder = lookup(entries, "holder");
  record.machine = lookup(entries, "machine");
  record.processes = separate_words(lookup(entries, "pid"));
  if (is_old) {
    if (Status read = recover_old_facts(entries, source, record); !read) return fail(read.error());
    return record;
  }

  auto facts = operators::parse_facts(lookup(entries, "facts"), source + "/facts");
  if (!facts) return fail(facts.error());
  record.facts = std::move(*facts);
  return record;
}

}  // namespace

Result<RollRecord> record_in_lock(const doc::Tree& config_map) {
  RecordEntries entries;
  for (const auto& [key, value] : doc::entries_of(config_map.find("data")))
    entries[key] = value.text();

  const std::string version = lookup(entries, "version");
  if (version != "1" && version != "2")
    return fail("expected a record of version 1 or 2", {kLockName});
  return record_from(entries, version == "1", kLockName);
}

Result<RollRecord> record_in_directory(const std::string& directory) {
  RecordEntries entries;
  for (const std::string key : {"facts", "holder", "machine", "pid", "serial", "run", "cluster",
                                "nodes", "wave.json", "undone", "drained"}) {
    const std::string path = directory + "/" + key;
    std::error_code error;
    if (!std::filesystem::exists(path, error) && !error) continue;
    const auto text = read_file(path);
    if (!text) return fail(text.error());
    entries[key] = trimmed(*text, "\n");
  }

  std::error_code absent;
  for (const auto& file : std::filesystem::directory_iterator(directory + "/done", absent))
    entries["upgraded"] += file.path().filename().string() + " ";
  return record_from(entries, !entries.contains("facts"), directory);
}

}  // namespace ballast::kubectl
