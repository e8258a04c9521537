// SPDX-License-Identifier: BSD-2-Clause
// The index of a directory that the kubectl plugin has saved.
#include "operators/input/saved_input.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <utility>

#include "core/input.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/tree.hpp"
#include "kube/object.hpp"
#include "operators/input/files.hpp"

namespace ballast::operators {
namespace {

constexpr std::int64_t kIndexFormat = 1;

constexpr std::array<std::pair<std::string_view, FileList>, 7> kSavedFiles{
    {{"current", &SavedInput::current},
     {"desired", &SavedInput::desired},
     {"kube", &SavedInput::kube},
     {"nodes", &SavedInput::nodes},
     {"pvs", &SavedInput::volumes},
     {"status", &SavedInput::status},
     {"pd", &SavedInput::pd}}};

Result<std::vector<doc::Tree>> index_list(const doc::Tree* list, std::string_view key) {
  if (list == nullptr) return std::vector<doc::Tree>();
  if (!list->is_list()) return fail(fmt::format("{}: expected a list", key), list->place());
  return list->items();
}

Status read_index_lists(const doc::Tree& index, const std::filesystem::path& directory,
                        SavedInput& input) {
  for (const auto& [key, member] : kSavedFiles) {
    const auto names = index_list(index.at({"files", key}), key);
    if (!names) return fail(names.error());
    for (const doc::Tree& name : *names) {
      if (name.text().empty() || name.text().find('/') != std::string::npos)
        return fail(fmt::format("{}: expected a file name in this directory", key), name.place());
      (input.*member).push_back((directory / name.text()).string());
    }
  }
  for (const auto& [key, into] :
       {std::pair{"set", &input.sets}, {"applied_set", &input.applied_sets}}) {
    const auto sets = index_list(index.find(key), key);
    if (!sets) return fail(sets.error());
    for (const doc::Tree& assignment : *sets) into->push_back(assignment.text());
  }
  const auto assumptions = index_list(index.find("assumptions"), "assumptions");
  if (!assumptions) return fail(assumptions.error());
  for (const doc::Tree& one : *assumptions)
    input.assumptions.push_back({text_at(one, {"code"}), text_at(one, {"text"})});
  return {};
}

}  // namespace

bool is_saved_input(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored);
}

Result<SavedInput> read_saved_input(const std::string& directory) {
  const std::string path = (std::filesystem::path(directory) / kSavedIndex).string();
  const auto text = read_input(path);
  if (!text) {
    return fail(fmt::format("this directory has no {}, so kubectl ballast --save did not write it. "
                            "Give the manifest file instead",
                            kSavedIndex),
                Place{directory});
  }
  const auto documents = doc::parse_json(*text, path);
  if (!documents) return fail(documents.error());
  const doc::Tree* format = documents->size() == 1 ? documents->front().find("format") : nullptr;
  if (format == nullptr || format->as_int() != kIndexFormat) {
    return fail(fmt::format("expected an index with \"format\": {}", kIndexFormat),
                format == nullptr ? Place{path} : format->place());
  }
  const doc::Tree& index = documents->front();
  SavedInput input;
  input.kind = text_at(index, {"kind"});
  input.name = text_at(index, {"name"});
  input.name_space = text_at(index, {"namespace"});
  if (const doc::Tree* time = index.find("time")) {
    input.now = kube::parse_time(time->text());
    if (!input.now) return fail("time: expected an RFC 3339 time", time->place());
  }
  if (Status read = read_index_lists(index, directory, input); !read) return fail(read.error());
  return input;
}

std::string saved_index(const SavedInput& input) {
  doc::Tree index = doc::Tree::map({{"format", doc::Tree::integer(kIndexFormat)}});
  kube::put(index, "kind", input.kind);
  kube::put(index, "name", input.name);
  kube::put(index, "namespace", input.name_space);
  kube::put_time(index, "time", input.now);
  doc::Tree files = doc::Tree::map();
  for (const auto& [key, member] : kSavedFiles) {
    if (!(input.*member).empty()) files.set(key, doc::to_list(input.*member, kube::text));
  }
  index.set("files", std::move(files));
  index.set("set", doc::to_list(input.sets, kube::text));
  if (!input.applied_sets.empty())
    index.set("applied_set", doc::to_list(input.applied_sets, kube::text));
  index.set(
      "assumptions", doc::to_list(input.assumptions, [](const CodedText& one) {
        return doc::Tree::map({{"code", kube::text(one.code)}, {"text", kube::text(one.text)}});
      }));
  return doc::emit_json(index) + "\n";
}

}  // namespace ballast::operators
