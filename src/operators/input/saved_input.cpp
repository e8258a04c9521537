// SPDX-License-Identifier: BSD-2-Clause
// Inputs that earlier runs and releases have stored.
#include "ballast/operators/input/saved_input.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/input.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/doc/tree.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/operators/input/stored_values.hpp"

namespace ballast::operators {
namespace {

constexpr std::int64_t kIndexFormat = 1;

constexpr std::array<std::pair<std::string_view, std::vector<std::string> SavedInput::*>, 7>
    kSavedFiles{{{"current", &SavedInput::current},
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
      "assumptions", doc::to_list(input.assumptions, [](const Remark& one) {
        return doc::Tree::map({{"code", kube::text(one.code)}, {"text", kube::text(one.text)}});
      }));
  return doc::emit_json(index) + "\n";
}

namespace {

/// Empty for anything but a regular file, because opening a named pipe would block.
std::string regular_text(const std::filesystem::path& file) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(file, ignored)) return "";
  return read_input(file.string()).value_or("");
}

/// The index beside `file` if an earlier release saved it, which recorded no checksums; else null.
doc::Tree earlier_index(const std::filesystem::path& file) {
  const auto index = doc::parse_json(regular_text(file.parent_path() / kSavedIndex), "");
  const bool is_earlier = index && index->size() == 1 && index->front().find("sha256") == nullptr;
  return is_earlier ? index->front() : doc::Tree();
}

bool lists_text(const doc::Tree* list, const std::string& text) {
  return std::ranges::any_of(doc::items_of(list),
                             [&](const doc::Tree& item) { return item.text() == text; });
}

bool is_in_earlier_save(const std::filesystem::path& file) {
  const doc::Tree index = earlier_index(file);
  const std::string name = file.filename().string();
  return lists_text(index.at({"files", "current"}), name) ||
         lists_text(index.at({"files", "desired"}), name);
}

/// The documents of `file` if its layout is exactly the one that Ballast writes; else none.
std::vector<doc::Tree> emitted_documents(const std::filesystem::path& file) {
  const std::string text = regular_text(file);
  auto documents = doc::parse_yaml(text, "");
  if (!documents || joined(*documents, "---\n", doc::emit_yaml) != text) return {};
  return std::move(*documents);
}

/// State directories have no index. kubectl indents its JSON and sorts the keys, so only htidb
/// writes a kube.json with this start.
bool is_tidb_state(const std::filesystem::path& file) {
  constexpr std::string_view kStart = R"({"apiVersion":"v1","kind":"List","items":[)";
  return (file.filename() == "current.yaml" || file.filename() == "desired.yaml") &&
         regular_text(file.parent_path() / "kube.json").starts_with(kStart) &&
         !emitted_documents(file).empty();
}

/// --write-status writes a single file under any name. An object from the API server would have a
/// resourceVersion, and one from version control would have no status.
bool is_fdb_state(const std::filesystem::path& file) {
  return std::ranges::any_of(emitted_documents(file), [](const doc::Tree& object) {
    return text_at(object, {"kind"}) == "FoundationDBCluster" && object.find("status") != nullptr &&
           object.at({"metadata", "resourceVersion"}) == nullptr;
  });
}

}  // namespace

bool StoredValues::is_stored(const std::string& file) {
  const auto [known, is_new] = stored_files_.try_emplace(file);
  if (is_new) {
    known->second = is_in_earlier_save(file) || is_tidb_state(file) ||
                    (file == manifest_ && is_fdb_state(file));
  }
  return known->second;
}

bool StoredValues::accept(const Diagnostic& error, const std::string& assignment) {
  const bool is_accepted =
      assignment.empty()
          ? is_stored(error.place.file)
          : is_stored(manifest_) && lists_text(earlier_index(manifest_).find("set"), assignment);
  if (!is_accepted) return false;
  append_once(assumptions_,
              {"A-STORED-VALUE",
               fmt::format("the stored {} is read as Ballast 0.2.0 read it, but the API server "
                           "would reject it ({})",
                           error.path, error.message)});
  return true;
}

}  // namespace ballast::operators
