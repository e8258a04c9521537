// SPDX-License-Identifier: BSD-2-Clause
// Directories of inputs, and what earlier runs and releases have stored.
#include "ballast/operators/input/saved_input.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/input.hpp"
#include "ballast/core/sha256.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/doc/tree.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/kube/objects.hpp"
#include "ballast/operators/input/stored_values.hpp"
#include "core/file.hpp"
#include "core/strings.hpp"
#include "kube/objects.hpp"
#include "operators/input/evidence.hpp"
#include "operators/input/saved_input.hpp"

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
      "assumptions", doc::to_list(input.assumptions, [](const Remark& one) {
        return doc::Tree::map({{"code", kube::text(one.code)}, {"text", kube::text(one.text)}});
      }));
  return doc::emit_json(index) + "\n";
}

StateListing read_state_listing(const std::string& directory) {
  return parse_state_listing(read_earlier_output(std::filesystem::path(directory) / kStateListing));
}

namespace {

/// The index beside `file` if an earlier release saved it, which recorded no checksums; else null.
doc::Tree earlier_index(const std::filesystem::path& file) {
  const auto index = doc::parse_json(read_earlier_output(file.parent_path() / kSavedIndex), "");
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
  const std::string text = read_earlier_output(file);
  auto documents = doc::parse_yaml(text, "");
  if (!documents || joined(*documents, "---\n", doc::emit_yaml) != text) return {};
  return std::move(*documents);
}

}  // namespace

/// State directories have no index. kubectl indents its JSON and sorts the keys, so only htidb
/// writes a kube.json with this start.
bool is_tidb_state(const std::filesystem::path& file) {
  constexpr std::string_view kStart = R"({"apiVersion":"v1","kind":"List","items":[)";
  return (file.filename() == "current.yaml" || file.filename() == "desired.yaml") &&
         read_earlier_output(file.parent_path() / "kube.json").starts_with(kStart) &&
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

bool is_cluster_object(const doc::Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  return kind == "FoundationDBCluster" || kind == "TidbCluster" ||
         (text_at(object, {"apiVersion"}).starts_with("core.pingcap.com/") &&
          (kind == "Cluster" || kind.ends_with("Group")));
}

namespace {

/// The list for a document that is not a cluster object. Null if it is not recognized.
FileList list_for(const doc::Tree& document) {
  using Row = std::pair<std::string_view, FileList>;
  constexpr auto kByKind = std::to_array<Row>({{"Node", &SavedInput::nodes},
                                               {"PersistentVolume", &SavedInput::volumes},
                                               {"StorageClass", &SavedInput::volumes}});
  constexpr auto kByKey = std::to_array<Row>({
      {"apiVersion", &SavedInput::kube},
      {"kind", &SavedInput::kube},
      {"client", &SavedInput::status},
      {"cluster", &SavedInput::status},
      {"nodes", &SavedInput::nodes},
      {"stores", &SavedInput::pd},
      {"members", &SavedInput::pd},
      {"replication", &SavedInput::pd},
      {"schedule", &SavedInput::pd},
      {"max-replicas", &SavedInput::pd},
      {"group_id", &SavedInput::pd},
      {"store-id-ranges", &SavedInput::pd},
      {"pd", &SavedInput::current},
      {"tikv", &SavedInput::current},
  });
  for (const auto& [kind, list] : kByKind) {
    if (text_at(document, {"kind"}) == kind) return list;
  }
  for (const auto& [key, list] : kByKey) {
    if (document.find(key) != nullptr) return list;
  }
  const bool has_store_limits = std::ranges::any_of(document.entries(), [](const auto& entry) {
    const auto& [store, limits] = entry;
    return limits.find("add-peer") != nullptr;
  });
  return document.is_list() || has_store_limits ? &SavedInput::pd : nullptr;
}

/// Whether a file with an ending such as .txt holds a response or a manifest.
bool looks_like_input(const std::string& text) {
  const std::string rest = kube::without_notices(text, false).value_or(text);
  const auto starts_line = [&](std::string_view start) {
    return trimmed(rest).starts_with(start) ||
           rest.find(fmt::format("\n{}", start)) != std::string::npos;
  };
  return trimmed(rest).starts_with('[') ||
         std::ranges::any_of(std::array{"{", "apiVersion:", "kind:"}, starts_line);
}

class FileSorter {
 public:
  Status add(const std::filesystem::path& path) {
    // Notes, scripts, reports, archives and the backups of editors may lie beside the inputs.
    constexpr auto kOtherEndings = std::to_array<std::string_view>(
        {"~", ".md", ".html", ".sh", ".py", ".toml", ".bak", ".orig", ".old", ".diff", ".patch",
         ".zip", ".7z", ".tar", ".tgz", ".tar.gz", ".tar.bz2", ".tar.xz", ".tar.zst"});
    constexpr auto kDataEndings =
        std::to_array<std::string_view>({".json", ".yaml", ".yml", ".gz"});
    const std::string file = path.string();
    const auto is_ending = [name = lower_case(file)](auto ending) {
      return name.ends_with(ending);
    };
    if (std::ranges::any_of(kOtherEndings, is_ending)) return {};
    const auto text = read_input(file);
    if (!text) return fail(text.error());
    // The shell has already created the file to which this run prints.
    if (text->empty()) return {};
    if (kube::is_feature_off(*text) && text->find('{') == std::string::npos) {
      found_.pd.push_back(file);
      return {};
    }
    if (std::ranges::none_of(kDataEndings, is_ending) && !looks_like_input(*text)) return {};
    auto documents = kube::parse_documents(*text, file);
    if (!documents) return fail(documents.error());
    std::erase_if(*documents, [](const doc::Tree& one) {
      return text_at(one, {"format"}).starts_with("ballast-");
    });
    return add_objects(path, kube::flatten_lists(std::move(*documents)));
  }

  /// Without a live object, the manifest describes the cluster, as it does for --current FILE.
  SavedInput take() {
    if (found_.current.empty() && !is_new_cluster_) std::swap(found_.current, found_.desired);
    return std::move(found_);
  }

 private:
  Status add_objects(const std::filesystem::path& path, const std::vector<doc::Tree>& objects) {
    const std::string file = path.string();
    const auto is_live = [](const doc::Tree& one) {
      return is_cluster_object(one) && (!doc::entries_of(one.find("status")).empty() ||
                                        one.at({"metadata", "uid"}) != nullptr);
    };
    // Only their names tell two revisions of a manifest apart.
    const bool is_desired = path.stem() == "desired";
    const bool is_manifest = is_desired || (path.stem() != "current" &&
                                            std::ranges::any_of(objects, is_cluster_object) &&
                                            std::ranges::none_of(objects, is_live));
    is_new_cluster_ = is_new_cluster_ || is_desired;
    for (const doc::Tree& object : objects) {
      const bool is_cluster = is_cluster_object(object);
      const FileList list = is_manifest  ? &SavedInput::desired
                            : is_cluster ? &SavedInput::current
                                         : list_for(object);
      if (list == nullptr)
        return fail(
            "this is not an input that Ballast knows; move the file, or give it with its option",
            object.place());
      append_once(found_.*list, file);
      if (list == &SavedInput::current && !is_cluster) {
        // Helm merges values files in the order of its command line, which a directory lacks.
        for (const doc::Tree& other : values_) {
          if (const doc::Tree* value = conflicting_value(other, object))
            return fail(undecided("the Helm values", other.place(), value->place()));
        }
        values_.push_back(object);
      }
      if (!is_cluster) continue;
      const std::string name =
          text_at(object, {"kind"}) + "/" + text_at(object, {"metadata", "name"});
      const std::string& other = defined_in_.try_emplace({is_manifest, name}, file).first->second;
      if (other != file)
        return fail(
            fmt::format("{} is also in {}; give the new one with --desired, or move one away", name,
                        other),
            object.place());
    }
    return {};
  }

  SavedInput found_;
  std::map<std::pair<bool, std::string>, std::string> defined_in_;
  std::vector<doc::Tree> values_;
  bool is_new_cluster_ = false;  ///< if no file has the current state
};

/// The entries of the directory by name, without those that are one of the `known` files.
/// The listing of a written state, its peers and the files that it supersedes are also left out.
Result<std::vector<std::filesystem::path>> other_entries(const std::string& directory,
                                                         const std::vector<std::string>& known) {
  std::error_code error;
  std::vector<std::filesystem::path> paths(std::filesystem::directory_iterator(directory, error),
                                           {});
  if (error) return fail(error.message(), Place{directory});
  std::ranges::sort(paths);
  std::erase_if(paths, [&](const std::filesystem::path& path) {
    return path.filename() == kSavedIndex || std::ranges::any_of(known, [&](const auto& file) {
             return path == file || std::filesystem::equivalent(path, file, error);
           });
  });

  const StateListing state = read_state_listing(directory);
  std::erase_if(paths, [&](const std::filesystem::path& path) {
    const std::string name = path.filename().string();
    return name == kStateListing || contains(state.peers(), name) ||
           (state.superseded.contains(name) &&
            state.superseded.at(name) == sha256_hex(read_earlier_output(path)));
  });
  return paths;
}

}  // namespace

bool is_plain_directory(const std::string& path) {
  std::error_code ignored;
  return is_saved_input(path) &&
         !std::filesystem::exists(std::filesystem::path(path) / kSavedIndex, ignored);
}

std::vector<Remark> skipped_files(const std::string& directory,
                                  const std::vector<std::string>& used) {
  const auto paths = other_entries(directory, used);
  if (!paths || paths->empty()) return {};
  const auto name_of = [](const auto& path) { return visible(path.filename().string()); };
  return {{"A-SKIPPED-FILES", "the skipped files of the directory hold no further input: " +
                                  joined(*paths, ", ", name_of)}};
}

Result<SavedInput> read_directory(const std::string& directory,
                                  const std::vector<std::string>& given) {
  if (!is_plain_directory(directory)) return read_saved_input(directory);
  const auto paths = other_entries(directory, given);
  if (!paths) return fail(paths.error());
  FileSorter sorter;
  for (const std::filesystem::path& path : *paths) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(path, ignored) ||
        path.filename().string().starts_with('.'))
      continue;
    if (const Status added = sorter.add(path); !added) return fail(added.error());
  }
  SavedInput found = sorter.take();
  const bool has_cluster = !found.current.empty() || !found.desired.empty();
  // One file can be both the current and the desired state.
  if (!has_cluster && !given.empty()) return read_directory(directory, {});
  if (!has_cluster)
    return fail(
        "no file in this directory describes a cluster; add the output of kubectl get for it",
        Place{directory});
  return found;
}

}  // namespace ballast::operators
