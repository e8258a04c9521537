// SPDX-License-Identifier: BSD-2-Clause
// Whether the inputs describe one cluster at one moment.
#include "operators/input/evidence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cstdlib>
#include <set>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "operators/input/state_record.hpp"

namespace ballast::operators {
namespace {

/// Collecting the files by hand takes a few minutes, and the clocks of the machines differ.
constexpr std::int64_t kOneMomentSeconds = 600;
constexpr std::size_t kMostRemarks = 10;

std::string file_and_line(Place place) {
  place.column = 0;
  return to_string(place);
}

/// jq rounds the 64-bit IDs of PD to doubles, and such a file is still about the same cluster.
std::string comparable_id(const std::string& value) {
  const bool is_number = value.find_first_not_of("0123456789") == std::string::npos;
  return is_number ? fmt::format("{}", std::strtod(value.c_str(), nullptr)) : value;
}

bool is_long_before(std::int64_t time, std::int64_t later, std::int64_t slack_s) {
  // Any number can stand for a time, so integers could overflow.
  return static_cast<double>(later) - static_cast<double>(time) >
         static_cast<double>(slack_s + kOneMomentSeconds);
}

bool is_newer_than(const Statement& one, const Statement& other) {
  if (one.revision && other.revision && one.revision != other.revision)
    return one.revision > other.revision;
  const auto time = std::max(one.since, one.seen);
  if (!time) return false;
  // The operator records a transition only after it has seen it, and would have recorded a later
  // one.
  if (other.is_copy) return other.since && time >= other.since;
  return other.seen && time > other.seen;
}

void append_remarks(std::vector<CodedText>& list, std::string_view code,
                    const std::vector<std::string>& texts) {
  for (std::size_t i = 0; i < std::min(texts.size(), kMostRemarks); ++i)
    list.push_back({std::string(code), visible(texts[i])});
  if (texts.size() > kMostRemarks)
    list.back().text +=
        fmt::format(" ({} more differences are not listed)", texts.size() - kMostRemarks);
}

}  // namespace

void InputEvidence::identify(std::string_view key, const Place& place,
                             std::vector<std::string> values) {
  std::erase(values, "");
  if (values.empty()) return;
  std::set<std::string> seen;
  std::erase_if(values, [&](const std::string& value) { return !seen.insert(value).second; });
  const auto [first, is_first] = identities_.try_emplace(std::string(key), Identity{place, values});
  if (is_first) return;
  std::set<std::string> known;
  for (const std::string& value : first->second.values) known.insert(comparable_id(value));
  const auto is_known = [&](const std::string& one) { return known.contains(comparable_id(one)); };
  if (std::ranges::any_of(values, is_known)) return;
  std::string text =
      fmt::format("it has the {} {}, but {} has {}", key, listed(values, 2),
                  file_and_line(first->second.place), listed(first->second.values, 2));
  // The plugin cannot have read another cluster, and must still work if PD was rebuilt.
  if (are_simultaneous_)
    return contradict(fmt::format("{} does not match the cluster: {}", file_and_line(place), text));
  if (!contains(foreign_, place.file, [](const Error& one) { return one.place.file; }))
    foreign_.push_back({std::move(text), place});
}

void InputEvidence::reject_foreign(std::string_view cluster, std::string_view code,
                                   Diagnostics& errors) const {
  for (const Error& one : foreign_) {
    errors.add(std::string(code), "",
               fmt::format("this input is not about the cluster {}: {}", cluster, one.message),
               one.place);
  }
  for (const Error& one : undecided_) errors.add(std::string(code), "", one.message, one.place);
}

void InputEvidence::mentions(std::int64_t time, const Place& place) {
  if (!newest_ || time > newest_->time) newest_ = {time, place};
}

void InputEvidence::taken_at(std::int64_t time, const Place& place, std::int64_t slack_s) {
  assert(slack_s >= 0);
  mentions(time, place);
  taken_.push_back({time, place, slack_s});
}

std::optional<std::int64_t> InputEvidence::find_outdated() {
  assert(outdated_.empty() && (taken_.empty() || newest_));
  for (const Moment& one : taken_) {
    if (!is_long_before(one.time, newest_->time, one.slack_s)) continue;
    outdated_.push_back(fmt::format("{} is from {}, but {} already has the time {}",
                                    file_and_line(one.place), kube::format_time(one.time),
                                    file_and_line(newest_->place),
                                    kube::format_time(newest_->time)));
  }
  if (outdated_.empty()) return std::nullopt;
  are_simultaneous_ = false;
  return newest_->time;
}

std::optional<std::int64_t> InputEvidence::check_age(std::optional<std::int64_t> now) {
  std::vector<Moment> moments = taken_;
  if (saved_) moments.push_back({*saved_, {}});
  if (moments.empty()) return std::nullopt;
  const Moment* old = find_where(moments, [&](const Moment& one) {
    return now && is_long_before(one.time, *now, one.slack_s);
  });
  if (old != nullptr && outdated_.empty())
    outdated_.push_back(fmt::format("the inputs are from {}, but --now is {}",
                                    kube::format_time(old->time), kube::format_time(*now)));
  return std::ranges::max(moments, {}, &Moment::time).time;
}

bool InputEvidence::prefers_second(std::string_view subject, const Statement& first,
                                   const Statement& second) {
  assert(first.harm >= 0 && second.harm >= 0);
  if (first.value == second.value || (first.harm > 0 && first.harm == second.harm)) return false;
  if (are_simultaneous_ && first.is_copy != second.is_copy) return first.is_copy;
  const bool is_second_newer = is_newer_than(second, first);
  const bool is_certain = is_second_newer != is_newer_than(first, second);
  const bool takes_second = is_certain ? is_second_newer : second.harm > first.harm;
  const Statement& used = takes_second ? second : first;
  const Statement& other = takes_second ? first : second;
  std::string text =
      fmt::format("{} is {} ({}{}), not {} ({})", subject, used.value, file_and_line(used.place),
                  is_certain ? ", which is newer" : "", other.value, file_and_line(other.place));
  // A status that lags is normal, and does not show that the custom resource is old. A generation
  // that it lacks does, because the operator itself makes that change.
  if (is_certain && other.is_copy && !other.revision) {
    lags_.push_back(std::move(text));
  } else {
    contradict("the inputs disagree, and the plan assumes that " + text);
  }
  return takes_second;
}

bool InputEvidence::prefers_copy(std::string_view subject, const Statement& first,
                                 const Statement& second) {
  if (first.value == second.value) return false;
  if (first.harm == second.harm && is_newer_than(first, second) == is_newer_than(second, first))
    undecided_.push_back(undecided(subject, first.place, second.place));
  return prefers_second(subject, first, second);
}

Error undecided(std::string_view subject, const Place& first, const Place& second) {
  return {fmt::format("this file and {} disagree about {}, and nothing shows which is current; "
                      "keep only one of them",
                      file_and_line(first), visible(subject)),
          second};
}

const doc::Tree* conflicting_value(const doc::Tree& first, const doc::Tree& second) {
  if (first.is_scalar() || second.is_scalar())
    return first.is_null() || second.is_null() || first == second ? nullptr : &second;
  for (const auto& [key, value] : second.entries()) {
    if (const doc::Tree* found = conflicting_value(value_at(first, {key}), value)) return found;
  }
  if (first.items().size() != second.items().size()) return nullptr;
  for (std::size_t i = 0; i < first.items().size(); ++i) {
    if (const doc::Tree* found = conflicting_value(first.items()[i], second.items()[i]))
      return found;
  }
  return nullptr;
}

void InputEvidence::contradict(std::string text) { conflicts_.push_back(std::move(text)); }

std::vector<CodedText> InputEvidence::doubts() const {
  std::vector<CodedText> list;
  append_remarks(list, kOutdated, outdated_);
  append_remarks(list, conflict_code_, conflicts_);
  append_all(list, ignored_);
  return list;
}

std::vector<CodedText> InputEvidence::assumptions() const {
  std::vector<CodedText> list = gaps_;
  append_remarks(list, kStatusBehind, lags_);
  return list;
}

namespace {

using doc::Tree;

/// deletionTimestamp is not among them, because it lies in the future during the grace period.
constexpr auto kPastTimeKeys = std::to_array<std::string_view>(
    {"createdAt", "exclusionTimestamp", "finishedAt", "lastHeartbeatTime", "lastTransitionTime",
     "lastUpdateTime", "removalTimestamp", "startedAt", "timestamp"});

std::optional<std::int64_t> stated_time(const Tree& node) {
  return node.as_int() ? node.as_int() : kube::parse_time(node.text());
}

void record_time(const Tree& node, InputEvidence& evidence) {
  if (const auto time = stated_time(node)) evidence.mentions(*time, node.place());
}

void record_status_times(const Tree& node, InputEvidence& evidence) {
  for (const Tree& item : node.items()) record_status_times(item, evidence);
  for (const auto& [key, value] : node.entries()) {
    if (!value.is_scalar()) {
      record_status_times(value, evidence);
    } else if (contains(kPastTimeKeys, key)) {
      record_time(value, evidence);
    }
  }
}

const Tree& ready_condition(const Tree& object) {
  return or_null(find_by(items_of(object.at({"status", "conditions"})), "Ready",
                         [](const Tree& one) { return text_at(one, {"type"}); }));
}

bool has_kind(const Tree& object, std::string_view kind) {
  return value_at(object, {"kind"}).text() == kind;
}

std::string metadata_text(const Tree& object, std::string_view key) {
  return text_at(object, {"metadata", key});
}

std::string kind_and_name(const Tree& object) {
  return text_at(object, {"kind"}) + " " + metadata_text(object, "name");
}

bool is_being_deleted(const Tree& object) {
  return object.at({"metadata", "deletionTimestamp"}) != nullptr;
}

/// One part of an object that changes when it fails, moves or is edited.
struct StatePart {
  std::string text;  ///< empty if an abridged copy does not show it
  bool is_harmful = false;
};

auto object_state(const Tree& object) {
  const auto part = [&](std::string_view label, const std::string& value, bool is_harmful = false) {
    return value.empty() ? StatePart{} : StatePart{fmt::format("{} {}", label, value), is_harmful};
  };
  const auto flag = [&](std::string_view label, bool is_harmful) {
    return StatePart{fmt::format("{} {}", label, is_harmful), is_harmful};
  };
  const std::string replicas = text_at(object, {"spec", "replicas"});
  const std::string phase = text_at(object, {"status", "phase"});
  const std::string ready = text_at(ready_condition(object), {"status"});
  const std::string evictions = text_at(object, {"status", "disruptionsAllowed"});
  const Tree* serving = object.at({"status", "readyReplicas"});
  const Tree& versions = value_at(object, {"spec", "versions"});
  return std::array{
      part("UID", metadata_text(object, "uid")),
      part("generation", metadata_text(object, "generation")),
      part("replicas", replicas, replicas == "0"),
      part("readyReplicas", text_of(serving), serving != nullptr && serving->text() != replicas),
      part("node", text_at(object, {"spec", "nodeName"})),
      part("phase", phase, phase != "Running" && phase != "Available" && phase != "Bound"),
      part("Ready", ready, ready != "True"),
      flag("unschedulable", is_true(object.at({"spec", "unschedulable"}))),
      is_being_deleted(object) ? StatePart{"a deletion time", true} : StatePart{"no deletion time"},
      flag("taints", !items_of(object.at({"spec", "taints"})).empty()),
      flag("volumes of a fixed size", !is_true(object.find("allowVolumeExpansion"))),
      part("disruptionsAllowed", evictions, evictions == "0"),
      // A field that a CRD lacks is rejected, so no copy counts as abridged.
      part("the schema", sha256_hex(doc::emit_json(doc::canonical(versions, {}))).substr(0, 8))};
}

bool prefers_second_copy(const Tree& first, const Tree& second, InputEvidence& evidence) {
  // No step edits the spec of a budget, so such a difference is the user's.
  const bool is_edited = has_kind(first, "PodDisruptionBudget") &&
                         value_at(first, {"spec"}) != value_at(second, {"spec"});
  if (is_simulated(first) != is_simulated(second) && !is_edited) return is_simulated(second);

  // Each of these only grows, but a generation starts again when the object is recreated.
  const auto order_of = [](const Tree& object) {
    return std::array{parse_count<std::int64_t>(metadata_text(object, "resourceVersion")),
                      kube::parse_time(metadata_text(object, "creationTimestamp")),
                      value_at(object, {"metadata", "generation"}).as_int(),
                      stated_time(value_at(ready_condition(object), {"lastTransitionTime"})),
                      stated_time(value_at(ready_condition(object), {"lastHeartbeatTime"}))};
  };
  const std::array orders{order_of(first), order_of(second)};
  const auto order = std::ranges::mismatch(
      orders[0], orders[1], [](const auto& x, const auto& y) { return x == y || !x || !y; });
  const bool is_ordered = order.in1 != orders[0].end();
  const std::array states{object_state(first), object_state(second)};
  std::array<Statement, 2> said{{{first.place(), ""}, {second.place(), ""}}};
  for (std::size_t i = 0; i < states[0].size(); ++i) {
    const std::array parts{states[0].at(i), states[1].at(i)};
    if (parts[0].text == parts[1].text || parts[0].text.empty() || parts[1].text.empty()) continue;
    for (std::size_t side = 0; side < 2; ++side) {
      if (said.at(side).value.empty())
        said.at(side).value = "the object with " + parts.at(side).text;
      if (parts.at(side).is_harmful && !parts.at(1 - side).is_harmful) said.at(side).harm = 1;
    }
  }
  if (said[0].value.empty()) {
    if (is_ordered) return *order.in2 > *order.in1;
    const Tree* value = conflicting_value(first, second);
    if (value == nullptr) return doc::emit_json(second).size() > doc::emit_json(first).size();
    said[1] = {value->place(), "another object"};
  }
  if (is_ordered) std::tie(said[0].revision, said[1].revision) = std::tie(*order.in1, *order.in2);
  // Copies with equal harm are two states of the object, not one failure.
  if (said[0].harm == said[1].harm) said[0].harm = said[1].harm = 0;
  return evidence.prefers_copy(kind_and_name(first), said[0], said[1]);
}

/// Collects values by file, so that each file is identified as a whole.
class ValuesByFile {
 public:
  void add(const Tree& object, std::string value) {
    if (value.empty()) return;
    const Place place = object.place();
    if (files_.empty() || files_.back().first.file != place.file) files_.push_back({place, {}});
    files_.back().second.push_back(std::move(value));
  }
  [[nodiscard]] bool empty() const { return files_.empty(); }

  void identify_each(std::string_view key, InputEvidence& evidence) const {
    for (const auto& [place, values] : files_) evidence.identify(key, place, values);
  }
  /// For lists that a user may split into several files, such as the nodes of two pools.
  void identify_together(std::string_view key, InputEvidence& evidence) const {
    std::vector<std::string> all;
    for (const auto& [place, values] : files_) append_all(all, values);
    if (!empty()) evidence.identify(key, files_.front().first, std::move(all));
  }

 private:
  std::vector<std::pair<Place, std::vector<std::string>>> files_;
};

/// A namesake in another Kubernetes cluster, or one that was deleted, has another UID.
void relate_owners(const Tree& resource, const ObjectLists& lists, InputEvidence& evidence) {
  const std::string name = kind_and_name(resource);
  const std::string name_space = metadata_text(resource, "namespace");
  ValuesByFile uids;
  for (const auto objects : {lists.resources, lists.kube}) {
    for (const Tree& object : objects) {
      if (&object == &resource || is_being_deleted(object) ||
          metadata_text(object, "namespace") != name_space)
        continue;
      for (const Tree& owner : items_of(object.at({"metadata", "ownerReferences"}))) {
        if (text_at(owner, {"kind"}) + " " + text_at(owner, {"name"}) == name)
          uids.add(object, text_at(owner, {"uid"}));
      }
      if (kind_and_name(object) != name) continue;
      uids.add(object, metadata_text(object, "uid"));
      const auto generation = [](const Tree& one) {
        return value_at(one, {"metadata", "generation"}).as_int();
      };
      if (generation(resource) && generation(object) && generation(object) != generation(resource))
        evidence.contradict(fmt::format("{} has the generation {} in {}, but {} in {}", name,
                                        *generation(resource), resource.place().file,
                                        *generation(object), object.place().file));
    }
  }
  const std::string key = name + " with the UID";
  evidence.identify(key, resource.place(), {metadata_text(resource, "uid")});
  uids.identify_each(key, evidence);
}

void relate_nodes(const ObjectLists& lists, InputEvidence& evidence) {
  ValuesByFile of_pods;
  for (const Tree& pod : lists.kube) {
    // A pod that is not Ready may outlive its node.
    if (has_kind(pod, "Pod") && text_at(ready_condition(pod), {"status"}) == "True")
      of_pods.add(pod, text_at(pod, {"spec", "nodeName"}));
  }
  ValuesByFile listed;
  std::map<std::string, std::pair<std::optional<std::int64_t>, Place>> heartbeats;
  for (const Tree& node : lists.nodes) {
    if (!has_kind(node, "Node")) continue;
    listed.add(node, metadata_text(node, "name"));
    const Tree& ready = ready_condition(node);
    if (text_at(ready, {"status"}) != "True") continue;
    const Tree& heartbeat = value_at(ready, {"lastHeartbeatTime"});
    auto& newest = heartbeats[node.place().file];
    if (const auto time = stated_time(heartbeat); time > newest.first)
      newest = {time, heartbeat.place()};
  }
  of_pods.identify_together("nodes", evidence);
  listed.identify_together("nodes", evidence);
  for (const auto& [file, newest] : heartbeats) {
    if (newest.first) evidence.taken_at(*newest.first, newest.second, kNodeReportSeconds);
  }
}

void relate_volumes(const ObjectLists& lists, InputEvidence& evidence) {
  ValuesByFile of_claims;
  std::map<std::string, const Tree*> claims;
  for (const Tree& claim : lists.kube) {
    if (!has_kind(claim, "PersistentVolumeClaim")) continue;
    of_claims.add(claim, text_at(claim, {"spec", "volumeName"}));
    if (text_at(claim, {"status", "phase"}) == "Bound")
      claims.emplace(text_at(claim, {"spec", "volumeName"}), &claim);
  }
  ValuesByFile bound;
  for (const Tree& volume : lists.volumes) {
    if (!has_kind(volume, "PersistentVolume")) continue;
    const std::string name = metadata_text(volume, "name");
    const std::string phase = text_at(volume, {"status", "phase"});
    const Tree* claim = lookup(claims, name);
    if (phase == "Bound" || claim != nullptr) bound.add(volume, name);
    if (phase == "Available" && claim != nullptr && !evidence.are_simultaneous())
      evidence.contradict(fmt::format("volume {} is Available in {}, but bound to {} in {}", name,
                                      volume.place().file, metadata_text(*claim, "name"),
                                      claim->place().file));
  }
  of_claims.identify_together("bound volumes", evidence);
  bound.identify_together("bound volumes", evidence);
}

void record_times(std::span<const Tree> objects, InputEvidence& evidence) {
  for (const Tree& object : objects) {
    record_time(value_at(object, {"metadata", "creationTimestamp"}), evidence);
    for (const Tree& manager : items_of(object.at({"metadata", "managedFields"})))
      record_time(value_at(manager, {"time"}), evidence);
    record_status_times(value_at(object, {"status"}), evidence);
  }
}

}  // namespace

std::vector<Tree> newest_copies(std::vector<Tree> objects, InputEvidence& evidence) {
  std::vector<Tree> kept;
  std::map<std::pair<std::string, std::string>, std::size_t> positions;
  for (Tree& object : objects) {
    const auto [known, is_new] = positions.try_emplace(
        {metadata_text(object, "namespace"), kind_and_name(object)}, kept.size());
    if (is_new || metadata_text(object, "name").empty()) {
      kept.push_back(std::move(object));
    } else if (prefers_second_copy(kept[known->second], object, evidence)) {
      kept[known->second] = std::move(object);
    }
  }
  return kept;
}

void relate_objects(const ObjectLists& lists, InputEvidence& evidence) {
  record_times(lists.resources, evidence);
  record_times(lists.kube, evidence);
  for (const auto list : {lists.nodes, lists.volumes}) {
    if (list.data() != lists.kube.data()) record_times(list, evidence);
  }
  for (const Tree& resource : lists.resources) relate_owners(resource, lists, evidence);
  // The plugin reads these from one API server, where the only node or volume may just have gone.
  if (evidence.are_simultaneous()) return;
  relate_nodes(lists, evidence);
  relate_volumes(lists, evidence);
}

}  // namespace ballast::operators
