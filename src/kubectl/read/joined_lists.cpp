// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/read/joined_lists.hpp"

#include <chrono>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"

namespace ballast::kubectl {
namespace {

// If the server does not respond, kubectl waits once for each list. This is the time that the API
// server allows a single request by default.
constexpr std::chrono::seconds kJoinedTimeLimit{60};

JoinedLists::Namespaces scope_of_list(const JoinedLists::Namespaces& namespaces) {
  if (is_cluster_wide(namespaces)) return {};
  return namespaces;
}

/// Invalid JSON is kept, so that it fails its list.
bool is_worth_keeping(const ListedKind& kind, std::string_view text) {
  if (kind.is_needed == nullptr) return true;
  const auto parsed = doc::parse_json(text, "");
  return !parsed || kind.is_needed(parsed->front());
}

}  // namespace

void JoinedLists::announce(const ListedKind& kind, const Namespaces& namespaces) {
  const Namespaces scope = scope_of_list(namespaces);
  if (scope.size() <= 1 && !contains(announced_[scope], kind.resource, &ListedKind::resource))
    announced_[scope].push_back(kind);
}

void JoinedLists::read_together(const Namespaces& scope, const std::vector<ListedKind>& kinds) {
  Words arguments{joined(kinds, ",", &ListedKind::resource)};
  if (scope.empty()) arguments.emplace_back("--all-namespaces");

  std::map<std::string_view, Texts> lists;
  bool has_other_kind = false;
  const auto done = client_.list_texts(
      arguments, kJoinedTimeLimit, [&](std::string_view kind_name, std::string_view text) {
        const ListedKind* kind = find_by(kinds, kind_name, &ListedKind::kind);
        has_other_kind = has_other_kind || kind == nullptr;
        if (kind == nullptr) return;
        Texts& texts = lists[kind->resource];
        if (is_worth_keeping(*kind, text)) texts.push_back(without_fields(text, kind->skipped));
      });

  // A server that does not respond would make each further attempt wait too.
  if (!done && done.error().kind != Failure::Kind::Denied) announced_.clear();
  // The program in PATH may be a wrapper that reads only one name. A kind without objects counts as
  // empty only if two others show that the call was understood.
  if (!done || has_other_kind || lists.size() < 2) return;

  for (const ListedKind& kind : kinds)
    waiting_[scope][kind.resource] = std::move(lists[kind.resource]);
}

std::optional<Reply<void>> JoinedLists::pass_on(const Namespaces& scope, const ListedKind& kind,
                                                const std::function<void(doc::Tree)>& take) {
  client_.set_namespace(scope.empty() ? "" : *scope.begin());
  std::vector<ListedKind>& announced = announced_[scope];
  if (announced.size() > 1 && contains(announced, kind.resource, &ListedKind::resource))
    read_together(scope, std::exchange(announced, {}));

  const auto entry = waiting_[scope].extract(kind.resource);
  if (entry.empty()) return std::nullopt;
  for (Texts& texts = entry.mapped(); !texts.empty(); texts.pop_front()) {
    auto parsed = doc::parse_json(texts.front(), "");
    if (!parsed)
      return Reply<void>(std::unexpected(invalid_list("get", kind.resource, texts.front())));
    take(std::move(parsed->front()));
  }
  return Reply<void>();
}

Reply<void> JoinedLists::list(const ListedKind& kind, const std::function<void(doc::Tree)>& take) {
  if (const auto done = pass_on({}, kind, take)) return *done;
  return client_.list({std::string(kind.resource)}, take, kind.skipped);
}

Listing JoinedLists::list_in(const Namespaces& namespaces, const ListedKind& kind,
                             const std::function<void(const std::string&, doc::Tree)>& take) {
  const Namespaces scope = scope_of_list(namespaces);
  const auto done = pass_on(scope, kind, [&](doc::Tree object) {
    const std::string name_space = scope.empty() ? object_namespace(object) : *scope.begin();
    take(name_space, std::move(object));
  });

  if (!done) return client_.list_in(namespaces, {std::string(kind.resource)}, take);
  if (!done->has_value()) return failed_listing(namespaces, done->error());
  return {{}, scope.empty()};
}

}  // namespace ballast::kubectl
