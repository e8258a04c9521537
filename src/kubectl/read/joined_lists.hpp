// SPDX-License-Identifier: BSD-2-Clause
// Reads several lists with one start of kubectl, which costs more than a list of ordinary size.
//
// A reader announces its lists, and then asks for them one at a time, as it would ask the Client.
// The first request in a scope, which is one namespace or the whole cluster, reads all announced
// lists of that scope. If one of them fails, kubectl prints the others and exits with 1, and the
// output does not show which are complete. So the objects wait as text until kubectl has succeeded.
// Otherwise they are dropped, and each list gets its own call, and thus its own failure.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "kubectl/client.hpp"

namespace ballast::kubectl {

struct ListedKind {
  std::string_view resource;
  std::string_view kind;
  Keys skipped{};                                 ///< as for Client::list
  bool (*is_needed)(const doc::Tree&) = nullptr;  ///< the reader ignores the other objects
};

class JoinedLists {
 public:
  using Namespaces = std::set<std::string>;  ///< as for Client::list_in

  explicit JoinedLists(Client& client) : client_(client) {}

  void announce(const ListedKind& kind, const Namespaces& namespaces = {});

  /// Like Client::list, for a kind without namespaces.
  Reply<void> list(const ListedKind& kind, const std::function<void(doc::Tree)>& take);
  /// Like Client::list_in.
  Listing list_in(const Namespaces& namespaces, const ListedKind& kind,
                  const std::function<void(const std::string&, doc::Tree)>& take);

 private:
  using Texts = std::deque<std::string>;

  void read_together(const Namespaces& scope, const std::vector<ListedKind>& kinds);
  /// None if the list needs a call of its own. A list is passed on only once.
  std::optional<Reply<void>> pass_on(const Namespaces& scope, const ListedKind& kind,
                                     const std::function<void(doc::Tree)>& take);

  Client& client_;
  std::map<Namespaces, std::vector<ListedKind>> announced_;
  std::map<Namespaces, std::map<std::string_view, Texts>> waiting_;  ///< by scope and resource
};

}  // namespace ballast::kubectl
