// SPDX-License-Identifier: BSD-2-Clause
#include "repository/deployment.hpp"

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"

namespace ballast::repo {
namespace {

bool is_name_in_use(Checkouts& both) {
  const auto is_own = [&](std::string_view address) {
    return name_of(repository_id(address)) == name_of(both.id);
  };
  if (!both.is_name_in_use) {
    both.is_name_in_use = std::ranges::any_of(both.base.files(), [&](const auto& entry) {
      File& file = *entry.second;
      return type_of(entry.first) == FileType::Manifest && file.mentions().deployer &&
             (std::ranges::any_of(values_of(file.text(), "url"), is_own) ||
              std::ranges::any_of(values_of(file.text(), "repoURL"), is_own));
    });
  }
  return *both.is_name_in_use;
}

}  // namespace

std::optional<std::string> Context::local_directory(const std::string& address,
                                                    std::string_view path) const {
  auto directory = follows_deployers ? resolved("", trimmed(path, "/")) : std::nullopt;
  if (!directory) return std::nullopt;
  // Repositories are renamed and mirrored, so a path that exists here says more than an address.
  const bool is_other =
      !address.empty() && !both.id.empty() && name_of(repository_id(address)) != name_of(both.id);
  if (is_other && (directory->empty() || is_name_in_use(both))) return std::nullopt;
  const bool was_there = both.base.is_directory(*directory);
  return both.head.is_directory(*directory) || was_there ? directory : std::nullopt;
}

void Context::note_source(const std::string& address, const std::string& revision,
                          Origin& origin) const {
  if (!revision.empty() &&
      !is_one_of(revision, "HEAD main master refs/heads/main refs/heads/master"))
    origin.note_unknown_source("the revision from which it is deployed", revision);
  const std::string id = repository_id(address);
  if (id.empty() || id == both.id) return;
  constexpr const char* kWhat = "the repository from which it is deployed";
  if (both.id.empty()) {
    origin.opaque[kWhat] = id;
  } else {
    origin.note_unknown_source(kWhat, id);
  }
}

doc::Tree only_keys(const doc::Tree& map, std::string_view keys) {
  return doc::Tree::map(filtered(map.entries(), [&](const auto& one) {
    return is_one_of(one.first, keys) && !one.second.is_null();
  }));
}

}  // namespace ballast::repo
