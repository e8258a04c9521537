// SPDX-License-Identifier: BSD-2-Clause
#include "blocked_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "ballast/core/contains.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/ganeti/search/planning/blocked_by.hpp"
#include "ballast/ganeti/words/refusal_text.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::string_view kNoCopy = "its disks are not mirrored, so it cannot be moved";

struct Word {
  std::string_view code;
  std::string_view word;
};
constexpr std::array<Word, 9> kWords{{
    {"FailMem", "memory"},
    {"FailDiskCount", "the number of disks"},
    {"FailDisk", "disk or policy"},
    {"FailCPU", "vCPUs"},
    {"FailN1", "nodes that could no longer be evacuated"},
    {"FailTags", "exclusion tags"},
    {"FailMig", "migration tags"},
    {"FailSpindles", "spindles"},
    {"FailInternal", "an internal error"},
}};

std::string in_words(std::string text) {
  for (const auto& [code, word] : kWords) {
    for (std::size_t at = text.find(code); at != std::string::npos; at = text.find(code, at)) {
      text.replace(at, code.size(), word);
      at += word.size();
    }
  }
  return text;
}

/// Whether the request leaves a group with nodes that none of its instances is in.
bool has_target_group(const Cluster& cluster, const State& state,
                      const ChangeGroupRequest& request) {
  return std::ranges::any_of(cluster.nodes, [&](const Node& node) {
    const auto is_there = [&](InstanceId id) {
      return cluster[state[id].primary].group == node.group;
    };
    return (request.targets.empty() || contains(request.targets, node.group)) &&
           std::ranges::none_of(request.instances, is_there);
  });
}

}  // namespace

std::string_view no_candidates_text(const InstanceExplanation& one) {
  if (one.role == InstanceExplanation::Role::Mirrored)
    return "its group has no other node that could be its secondary";
  switch (mirroring_of(one.instance.disk_template)) {
    case Mirroring::None:
      return kNoCopy;
    case Mirroring::External:
      return "no other node is available, or it has no secondary to move";
    case Mirroring::Internal:
      break;
  }
  return "too few other nodes are online and not being evacuated";
}

BlockedTexts::BlockedTexts(const Cluster& cluster, const State& state, const Request& request,
                           const AllocatorOptions& options)
    : cluster_(cluster),
      state_(state),
      request_(request),
      explanations_(explain_request(cluster, state, request, options, false)) {}

std::string BlockedTexts::refusals_of(const InstanceExplanation& one) const {
  constexpr std::size_t kMost = 3;
  std::vector<std::string> causes;
  for (const CandidateVerdict& candidate : one.explanation.candidates) {
    if (!candidate.refusal) continue;
    std::string text = refusal_text(cluster_, state_, one.instance, *candidate.refusal);
    if (!contains(causes, text)) causes.push_back(std::move(text));
  }
  const std::size_t shown = std::min(causes.size(), kMost);
  std::string text = "no node can take it: " + join(std::span(causes).first(shown), "; ");
  if (causes.size() > shown) text += fmt::format("; and {} more", causes.size() - shown);
  return text;
}

void BlockedTexts::set_nearest_rule(plan::Blocked& blocked, const InstanceExplanation& one) const {
  const Refusal* nearest = nullptr;
  for (const CandidateVerdict& candidate : one.explanation.candidates) {
    if (!candidate.refusal) continue;
    if (nearest == nullptr || lack_of(*candidate.refusal) < lack_of(*nearest))
      nearest = &*candidate.refusal;
  }
  if (nearest != nullptr) set_rule(blocked, cluster_, *nearest);
}

bool BlockedTexts::is_unmirrored_relocation() const {
  const auto* relocation = std::get_if<RelocateRequest>(&request_);
  return relocation != nullptr && relocation->required_nodes == 1 &&
         mirroring_of(cluster_[relocation->instance].disk_template) == Mirroring::None;
}

/// What was refused before any node was tried: by the choice of a group, or as a whole.
std::string BlockedTexts::refused_text(const FailedInstance& failed) const {
  if (is_unmirrored_relocation()) return std::string(kNoCopy);
  const auto* relocation = std::get_if<RelocateRequest>(&request_);
  if (relocation != nullptr && relocation->required_nodes == 1)
    return "the request names a node that the instance cannot leave";
  const auto* change = std::get_if<ChangeGroupRequest>(&request_);
  if (change == nullptr) return in_words(failed.text);
  return has_target_group(cluster_, state_, *change)
             ? "no allowed group can take it: " + in_words(failed.text)
             : "there is no other group that it may move to";
}

plan::Blocked BlockedTexts::of(const FailedInstance& failed) const {
  plan::Blocked blocked;
  blocked.code = "NO_PLACE";
  blocked.subject = {"instance", failed.name, ""};
  const auto found = std::ranges::find(explanations_, failed.name, [](const auto& one) {
    return std::string_view(one.instance.name);
  });
  if (failed.rule) {
    blocked.text = in_words(failed.text);
    set_rule(blocked, cluster_, *failed.rule);
    return blocked;
  }
  if (found == explanations_.end() || found->explanation.candidates.empty()) {
    blocked.text = found == explanations_.end() ? refused_text(failed)
                                                : std::string(no_candidates_text(*found));
    blocked.gate = "no_target";
    const bool lacks_copy =
        found == explanations_.end()
            ? is_unmirrored_relocation()
            : found->role != InstanceExplanation::Role::Mirrored &&
                  mirroring_of(found->instance.disk_template) == Mirroring::None;
    if (lacks_copy) set_without_copy(blocked, template_of(failed.name));
    return blocked;
  }
  blocked.text = refusals_of(*found);
  set_nearest_rule(blocked, *found);
  return blocked;
}

DiskTemplate BlockedTexts::template_of(std::string_view name) const {
  const auto found = std::ranges::find(cluster_.instances, name, &Instance::name);
  return found == cluster_.instances.end() ? DiskTemplate::Plain : found->disk_template;
}

}  // namespace ballast::ganeti
