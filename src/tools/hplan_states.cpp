// SPDX-License-Identifier: BSD-2-Clause
#include "tools/hplan_states.hpp"

#include "ballast/core/contains.hpp"
#include "ballast/doc/tree.hpp"
#include "ballast/fdb/cli/run.hpp"
#include "ballast/kube/objects.hpp"
#include "ballast/tidb/cli/run.hpp"
#include "operators/input/saved_input.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

namespace ballast::tools {
namespace {

using doc::Tree;

/// Of which operator's cluster the file is a description, if it is one.
std::optional<plan::System> system_in(Result<std::vector<Tree>> documents) {
  constexpr auto kTidb = std::to_array<std::string_view>(
      {"TidbCluster", "Cluster", "PDGroup", "TiKVGroup", "TiDBGroup"});
  if (!documents) return std::nullopt;
  for (const Tree& object : kube::flatten_lists(std::move(*documents))) {
    const std::string kind = text_at(object, {"kind"});
    const auto has_key = [&](const char* key) { return object.find(key) != nullptr; };
    if (kind == "FoundationDBCluster") return plan::System::Fdb;
    // A values file of the chart has no kind.
    if (contains(kTidb, kind) ||
        (kind.empty() && std::ranges::any_of(std::array{"pd", "tikv", "tidb"}, has_key)))
      return plan::System::Tidb;
  }
  return std::nullopt;
}

}  // namespace

bool is_operator_state(const std::string& path, std::string_view text) {
  return system_in(kube::parse_documents(text, path)).has_value();
}

Result<plan::Plan> operator_state(const std::string& path) {
  operators::SavedInput files;
  files.current = {path};
  if (operators::is_saved_input(path)) {
    std::error_code ignored;
    std::vector<std::string> desired;
    for (const auto& entry : std::filesystem::directory_iterator(path, ignored)) {
      if (entry.path().filename().string().starts_with("desired")) desired.push_back(entry.path());
    }
    auto found = operators::read_directory(path, desired);
    if (!found) return fail(found.error());
    files = std::move(*found);
  }
  const auto system =
      files.current.empty() ? std::nullopt : system_in(kube::load_documents(files.current.front()));
  if (!system) {
    return fail(
        fmt::format("{}: no cluster found: expected a FoundationDBCluster, a TidbCluster, a "
                    "Cluster or a values file",
                    path));
  }
  std::vector<std::string> words;
  for (const auto& [option, list] : {std::pair{"current", files.current},
                                     {"kube", files.kube},
                                     {"kube", files.nodes},
                                     {"kube", files.volumes},
                                     {"status", files.status},
                                     {"pd", files.pd}}) {
    for (const std::string& file : list) words.push_back(fmt::format("--{}={}", option, file));
  }
  auto planned = *system == plan::System::Fdb ? fdb::plan_from_words(words, false)
                                              : tidb::plan_from_words(words, false);
  if (!planned) return fail(fmt::format("{}", fmt::join(planned.error(), "\nhplan: ")));
  plan::Plan only;
  only.system = *system;
  only.before = std::move(planned->before);
  only.objects = std::move(planned->objects);
  return only;
}

}  // namespace ballast::tools
