// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/files.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/input.hpp"
#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/objects.hpp"
#include "operators/input/evidence.hpp"
#include <algorithm>
#include <array>
#include <ctime>
#include <filesystem>
#include <fmt/format.h>
#include <functional>
#include <span>
#include <sys/stat.h>

namespace ballast::operators {
namespace {

constexpr std::string_view kEmptyInput = "the input is empty; check the command that wrote it";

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

bool is_own_output(const doc::Tree& document) {
  return text_at(document, {"format"}).starts_with("ballast-");
}

std::string shown_file_name(const std::filesystem::path& path) {
  return visible(path.filename().string());
}

/// The assumption that names all other entries of the directory, if it has any.
std::vector<CodedText> skipped_files(const std::string& directory,
                                     const std::vector<std::string>& used) {
  const auto paths = other_entries(directory, used);
  if (!paths || paths->empty()) return {};
  return {{kSkippedFiles, "the skipped files of the directory hold no further input: " +
                              joined(*paths, ", ", shown_file_name)}};
}

class FileSorter {
 public:
  explicit FileSorter(InputReader& reader, bool is_fdb = false)
      : reader_(reader), is_fdb_(is_fdb) {}

  Status add_directory(const std::string& directory, const std::vector<std::string>& skipped) {
    const auto paths = other_entries(directory, skipped);
    if (!paths) return fail(paths.error());

    std::vector<std::filesystem::path> outages;
    for (const std::filesystem::path& path : *paths) {
      if (!may_be_input(path)) continue;
      if (!pd_outage(reader_.source(path)).empty()) {
        outages.push_back(path);
      } else if (Status added = add_entry(path); !added) {
        return added;
      }
    }

    // Beside a cluster object, which has a status of its own, such a file is a failed query.
    for (const std::filesystem::path& path : outages) {
      if (Status added = has_cluster() ? add_entry(path) : add_named(path); !added) return added;
    }
    return {};
  }

  /// For a directory that the user has named beside the one with the cluster.
  Status add_further_directory(const std::string& directory, std::vector<std::string> known) {
    if (Status added = add_directory(directory, known); !added) return added;

    append_all(known, sorted_files_);
    if (other_entries(directory, known) == other_entries(directory, {})) {
      unused_.push_back(
          {"this directory is ignored, because none of its files is an input; "
           "subdirectories are not read",
           {directory}});
    } else {
      append_all(assumptions_, skipped_files(directory, known));
    }
    return {};
  }

  /// Unlike the entry of a directory, a file that the user has named is never skipped in silence.
  Status add_named(const std::string& file) {
    const Source& source = reader_.source(file);
    if (!source.text()) return fail(source.text().error());
    if (is_pd_notice(*source.text()) || !pd_outage(source).empty()) {
      found_.pd.push_back(file);
      sorted_files_.push_back(file);
      return {};
    }

    const Source::Documents& documents = source.documents();
    if (!documents) return fail(documents.error());
    if (documents->empty()) return fail(std::string(kEmptyInput), Place{source.name()});
    if (const doc::Tree* output = find_where(*documents, is_own_output))
      return fail(
          "this is an output of Ballast, not an input; for the state after a plan, use hplan after",
          output->place());

    const std::vector<doc::Tree> objects = kube::flatten_lists(*documents);
    if (is_named_desired(file)) return add_objects(file, objects);
    auto ignored = ignored_objects(objects, is_fdb_);
    if (!ignored) return add_objects(file, objects);

    // A list of unrelated ConfigMaps, for example, would say that the cluster's own is missing.
    const auto serves = [&](const doc::Tree& object) { return serves_planner(object, is_fdb_); };
    reader_.keep_documents(file, [&](const doc::Tree& document) {
      return std::ranges::any_of(kube::flatten_lists({document}), serves);
    });
    unused_.push_back(std::move(*ignored));
    return add_objects(file, filtered(objects, serves));
  }

  [[nodiscard]] const std::vector<Error>& unused() const { return unused_; }
  [[nodiscard]] const std::vector<CodedText>& assumptions() const { return assumptions_; }

  [[nodiscard]] bool has_cluster() const {
    return !found_.current.empty() || !found_.desired.empty();
  }

  /// Without a live object, the manifest describes the cluster, as it does for --current FILE.
  SavedInput take() {
    if (found_.current.empty() && !is_new_cluster_) std::swap(found_.current, found_.desired);
    return std::move(found_);
  }

 private:
  static bool may_be_input(const std::filesystem::path& path) {
    std::error_code ignored;
    return std::filesystem::is_regular_file(path, ignored) &&
           !path.filename().string().starts_with('.') && !has_other_ending(path);
  }

  static bool is_named_desired(const std::filesystem::path& path) {
    return path.stem() == "desired";
  }

  Status add_entry(const std::string& file) {
    const bool is_data = has_data_ending(file);
    const Source& source = reader_.source(file);
    const auto& text = source.text();
    if (!text) return is_data ? fail(text.error()) : Status();
    if (text->empty()) {
      // The shell has already created the file to which this run prints.
      std::error_code ignored;
      if (is_data && !std::filesystem::equivalent(file, "/dev/stdout", ignored))
        unused_.push_back({std::string(kEmptyInput), Place{source.name()}});
      return {};
    }
    if (is_pd_notice(*text)) return add_named(file);
    if (!is_data && !looks_like_input(*text)) return {};

    auto documents = source.documents();
    if (!documents) return fail(documents.error());
    std::erase_if(*documents, is_own_output);
    const std::vector<doc::Tree> objects = kube::flatten_lists(std::move(*documents));
    if (is_named_desired(file)) return add_objects(file, objects);

    if (auto mistyped = mistyped_cluster(objects)) unused_.push_back(std::move(*mistyped));
    const auto is_unrelated = [&](const doc::Tree& document) {
      return !serves_planner(document, is_fdb_) || only_resembles_response(document) ||
             (!is_data && list_for(document) == nullptr);
    };
    return std::ranges::all_of(objects, is_unrelated) ? Status() : add_objects(file, objects);
  }

  Status add_objects(const std::filesystem::path& path, const std::vector<doc::Tree>& objects) {
    const std::string file = path.string();
    const auto is_live = [](const doc::Tree& one) {
      return is_cluster_object(one) && is_exported(one);
    };
    // Only their names tell two revisions of a manifest apart.
    const bool is_desired = is_named_desired(path);
    const bool is_manifest = is_desired || (path.stem() != "current" &&
                                            std::ranges::any_of(objects, is_cluster_object) &&
                                            std::ranges::none_of(objects, is_live));
    is_new_cluster_ = is_new_cluster_ || is_desired;
    sorted_files_.push_back(file);
    for (const doc::Tree& object : objects) {
      const bool is_cluster = is_cluster_object(object);
      FileList list = list_for(object);
      if (is_desired || (is_manifest && !is_response(object))) list = &SavedInput::desired;
      if (list == nullptr)
        return fail(
            "this is not an input that Ballast knows; give a patch with -f, and any other input "
            "with its option, or leave the file out",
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

  InputReader& reader_;
  bool is_fdb_;
  SavedInput found_;
  std::vector<std::string> sorted_files_;
  std::vector<Error> unused_;
  std::vector<CodedText> assumptions_;
  std::map<std::pair<bool, std::string>, std::string> defined_in_;
  std::vector<doc::Tree> values_;
  bool is_new_cluster_ = false;  ///< if no file has the current state
};

bool has_index(const std::string& directory) {
  std::error_code ignored;
  return std::filesystem::exists(std::filesystem::path(directory) / kSavedIndex, ignored);
}

/// One kind of input, as an option, a directory and an InputSet have it.
struct InputRole {
  std::vector<std::string> InputFiles::* given;
  FileList found;
  Sources InputSet::* read;
  bool is_single = false;  ///< only one such input can exist, so an option replaces the others
};

std::array<InputRole, 6> input_roles(const InputFiles& files) {
  return {{{&InputFiles::current, &SavedInput::current, &InputSet::current, files.is_fdb},
           {&InputFiles::desired, &SavedInput::desired, &InputSet::desired, true},
           {&InputFiles::kube, &SavedInput::kube, &InputSet::kube},
           {&InputFiles::nodes, &SavedInput::nodes, &InputSet::nodes},
           {&InputFiles::volumes, &SavedInput::volumes, &InputSet::volumes},
           {&InputFiles::responses, files.is_fdb ? &SavedInput::status : &SavedInput::pd,
            &InputSet::responses, files.is_fdb}}};
}

/// A source without a text is a parsed document, or a part of a file.
bool is_same_input(const Source& a, const Source& b) {
  return a == b || (a.text() && !a.text()->empty() && a.text() == b.text());
}

/// The one rule by which the inputs that the user has named join those of a directory, a capture
/// or a stream. A file that is given in both ways counts once.
void add_named_inputs(const InputSet& named, const InputFiles& files, InputSet& inputs) {
  for (const InputRole& role : input_roles(files)) {
    Sources& sources = inputs.*role.read;
    if (role.is_single && !(named.*role.read).empty()) {
      sources = named.*role.read;
      continue;
    }
    const Sources found = sources;
    for (const Source& source : named.*role.read) {
      const auto is_same = [&](const Source& other) { return is_same_input(source, other); };
      if (std::ranges::none_of(found, is_same)) sources.push_back(source);
    }
  }
}

/// The files of a directory that no option replaces. The others are not read, so that an output
/// may overwrite them.
InputFiles kept_files(const SavedInput& found, const InputFiles& files) {
  InputFiles kept{.is_fdb = files.is_fdb};
  for (const InputRole& role : input_roles(files)) {
    if (!role.is_single || (files.*role.given).empty()) kept.*role.given = found.*role.found;
  }
  return kept;
}

Error replaced_input(const Source& replaced, const Source& by) {
  return {fmt::format("this input is ignored, because {} replaces it", visible(by.name())),
          {replaced.name()}};
}

/// The file that replaces the cluster of a directory or a stream may be meant as its edit.
void add_replaced_cluster(const Sources& found, const Sources& named, std::vector<Error>& unused) {
  if (!found.empty() && !named.empty() && !is_same_input(found.back(), named.back()))
    unused.push_back(replaced_input(found.back(), named.back()));
}

Status check_single_files(const SavedInput& found) {
  for (const auto* files : {&found.current, &found.desired, &found.status}) {
    if (files->size() < 2) continue;
    return fail(fmt::format(
        "{} are inputs of the same kind; {}", ballast::listed(*files),
        files == &found.current
            ? "give one file as --current, and the other inputs with --status and --kube"
            : "keep only one"));
  }
  return {};
}

/// A file that was sorted by its content can have several roles, and each takes only its own part.
void split_mixed_files(InputSet& inputs) {
  const InputSet whole = inputs;
  const auto is_in = [&](const Source& source, std::initializer_list<Sources InputSet::*> roles) {
    return std::ranges::any_of(roles, [&](auto role) { return contains(whole.*role, source); });
  };

  using In = InputSet;
  for (Source& source : inputs.nodes) {
    if (is_in(source, {&In::current, &In::kube, &In::volumes, &In::responses}))
      source = source.with_only({"Node"});
  }
  for (Source& source : inputs.volumes) {
    if (is_in(source, {&In::current, &In::kube, &In::nodes, &In::responses}))
      source = source.with_only({"PersistentVolume", "StorageClass"});
  }
  for (Source& source : inputs.responses) {
    if (is_in(source, {&In::current, &In::desired, &In::kube, &In::nodes, &In::volumes}))
      source = source.with_documents(is_response);
  }
  for (Sources* objects : {&inputs.current, &inputs.desired, &inputs.kube}) {
    for (Source& source : *objects) {
      if (is_in(source, {&In::responses})) source = source.with_documents(std::not_fn(is_response));
    }
  }
}

/// The responses of the other database must not pass for inputs that were examined.
Status check_database(const SavedInput& found, bool is_fdb) {
  const std::vector<std::string>& foreign = is_fdb ? found.pd : found.status;
  if (foreign.empty()) return is_fdb ? check_single_files(found) : Status();
  return fail(is_fdb ? "this is an output of pd-ctl; use htidb for it"
                     : "this is a status of FoundationDB; use hfdb for it",
              Place{foreign.front() == "-" ? "standard input" : foreign.front()});
}

std::optional<std::int64_t> time_of_exports(const InputFiles& files) {
  std::optional<std::int64_t> newest;
  for (const auto* paths : {&files.current, &files.kube}) {
    for (const std::string& path : *paths) {
      struct stat info{};
      if (::stat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return std::nullopt;
      if (info.st_mtime > newest) newest = info.st_mtime;
    }
  }
  return newest;
}

/// The readers report a source that cannot be parsed.
std::vector<doc::Tree> manifests_in(const Sources& sources) {
  std::vector<doc::Tree> objects;
  std::vector<CodedText> repeated_keys;
  for (const Source& source : sources) {
    if (const auto& documents = source.manifests(repeated_keys))
      append_all(objects, kube::flatten_lists(*documents));
  }
  return objects;
}

/// The namespace and the name of the cluster object, if the inputs have exactly one.
std::optional<std::pair<std::string, std::string>> only_cluster_of(const InputSet& inputs) {
  const std::vector<doc::Tree> clusters = filtered(manifests_in(inputs.current), is_cluster_object);
  if (clusters.size() != 1) return std::nullopt;
  return std::pair(text_at(clusters.front(), {"metadata", "namespace"}),
                   text_at(clusters.front(), {"metadata", "name"}));
}

/// A written state has one set of surroundings for all its objects.
InputSet peer_of(const InputSet& main, const Source& manifest) {
  InputSet peer = main;
  peer.current = {manifest};
  peer.peers.clear();
  return peer;
}

/// A database has each object once, so a named peer replaces its namesake in a written state.
void add_named_peers(std::vector<InputSet> named, InputSet& inputs) {
  std::erase_if(inputs.peers, [&](const InputSet& written) {
    const auto cluster = only_cluster_of(written);
    return cluster && contains(named, cluster, only_cluster_of);
  });
  append_all(inputs.peers, named);
}

}  // namespace

void add_ignored_edits(const Sources& manifests, std::vector<Error>& unused) {
  // htidb reads a desired group even without its apiVersion.
  const auto is_abridged_group = [](const doc::Tree& object) {
    return object.find("apiVersion") == nullptr && text_at(object, {"kind"}).ends_with("Group");
  };
  for (const Source& manifest : manifests) {
    std::vector<doc::Tree> objects = manifests_in({manifest});
    std::erase_if(objects, is_abridged_group);
    if (auto ignored = ignored_edit(objects)) append_once(unused, std::move(*ignored));
  }
}

Provenance provenance_of(const std::string& manifest) {
  const std::filesystem::path file(manifest);
  const std::string name = file.filename().string();
  const auto text_beside = [&](std::string_view other) {
    return read_earlier_output((file.parent_path() / other).string());
  };
  std::error_code ignored;
  Provenance provenance{.is_regular_file = std::filesystem::is_regular_file(file, ignored)};

  // kubectl indents its JSON and sorts the keys, so only htidb writes a kube.json with this start.
  provenance.is_in_tidb_state =
      (name == "current.yaml" || name == "desired.yaml") &&
      text_beside("kube.json").starts_with(R"({"apiVersion":"v1","kind":"List","items":[)");

  const auto documents = doc::parse_json(text_beside(kSavedIndex), "");
  if (!documents || documents->size() != 1 || documents->front().find("sha256") != nullptr)
    return provenance;
  const auto texts_at = [&](std::initializer_list<std::string_view> path) {
    return mapped(doc::items_of(documents->front().at(path)),
                  [](const doc::Tree& item) { return item.text(); });
  };
  provenance.is_in_early_save = contains(texts_at({"files", "current"}), name) ||
                                contains(texts_at({"files", "desired"}), name);
  provenance.early_assignments = texts_at({"set"});
  return provenance;
}

Source stored_manifest(const std::string& path) {
  Source manifest(path, read_earlier_output(path));
  manifest.provenance = provenance_of(path);
  return manifest;
}

StateListing read_state_listing(const std::string& directory) {
  return parse_state_listing(read_earlier_output(std::filesystem::path(directory) / kStateListing));
}

const Source& InputReader::source(const std::string& path) {
  if (!sources_.contains(path))
    sources_.try_emplace(path, path == "-" ? "standard input" : path, read_input(path));
  return sources_.at(path);
}

void InputReader::keep_documents(const std::string& path,
                                 const std::function<bool(const doc::Tree&)>& is_kept) {
  sources_.insert_or_assign(path, source(path).with_documents(is_kept));
}

void InputReader::keep_last(std::vector<std::string>& paths, std::vector<Error>& unused) {
  while (paths.size() > 1) {
    const Source& first = source(paths.front());
    const Source& last = source(paths.back());
    std::error_code ignored;
    if (first.text() != last.text() &&
        !std::filesystem::equivalent(paths.front(), paths.back(), ignored))
      unused.push_back(replaced_input(first, last));
    paths.erase(paths.begin());
  }
}

Result<SavedInput> InputReader::list(const std::string& directory,
                                     const std::vector<std::string>& skipped,
                                     std::vector<Error>* unused) {
  if (has_index(directory)) return read_saved_input(directory);

  FileSorter sorter(*this);
  if (const Status added = sorter.add_directory(directory, skipped); !added)
    return fail(added.error());
  // One file can be both the current and the desired state.
  if (!sorter.has_cluster() && !skipped.empty()) return list(directory, {}, unused);
  if (unused != nullptr) append_all(*unused, sorter.unused());

  const bool has_cluster = sorter.has_cluster();
  SavedInput found = sorter.take();
  if (has_cluster || !found.status.empty() || !found.pd.empty()) return found;
  if (!sorter.unused().empty()) return fail(sorter.unused().front());
  return fail("no file in this directory describes a cluster; add the output of kubectl get for it",
              Place{directory});
}

InputSet InputReader::from_files(const InputFiles& files) {
  InputSet inputs{.clock = std::time(nullptr), .written_at = time_of_exports(files)};
  for (const InputRole& role : input_roles(files))
    inputs.*role.read = mapped(files.*role.given, [&](const auto& path) { return source(path); });
  for (Sources* manifests : {&inputs.current, &inputs.desired}) {
    for (Source& manifest : *manifests) manifest.provenance = provenance_of(manifest.name());
  }
  return inputs;
}

InputSet InputReader::with_options(InputSet captured, SavedInput index, const InputFiles& files) {
  const InputSet named = from_files(files);
  add_named_inputs(named, files, captured);

  captured.clock = named.clock;
  captured.is_one_capture = files.current.empty() && files.kube.empty() && files.nodes.empty() &&
                            files.volumes.empty() && files.responses.empty();
  captured.is_accepted = files.desired.empty();
  if (!captured.is_accepted) index.sets = index.applied_sets = {};
  captured.assumptions = index.assumptions;
  captured.capture = std::move(index);
  return captured;
}

Result<InputSet> InputReader::from_directory(const std::string& directory, InputFiles files) {
  const bool is_capture = has_index(directory);
  std::vector<Error> unused;
  auto found = list(directory, files.desired, &unused);
  if (!found) return fail(found.error());
  if (!is_capture && !files.takes_desired) found->desired.clear();
  if (Status single = files.is_fdb ? check_single_files(*found) : Status(); !single)
    return fail(single.error());
  if (found->current.empty() && found->desired.empty()) {
    if (Status own = check_database(*found, files.is_fdb); !own) return fail(own.error());
  }
  if (files.is_fdb && !files.current.empty() && !found->current.empty())
    add_replaced_cluster({source(found->current.back())}, {source(files.current.back())}, unused);

  InputFiles all = kept_files(*found, files);
  InputSet inputs = from_files(all);
  if (is_capture) {
    inputs.directory = directory;
    inputs = with_options(std::move(inputs), *found, files);
  } else {
    add_named_inputs(from_files(files), files, inputs);
  }
  split_mixed_files(inputs);

  std::vector<std::string> used;
  for (const InputRole& role : input_roles(files)) {
    append_all(all.*role.given, files.*role.given);
    append_all(used, all.*role.given);
    if (is_capture) append_all(used, (*found).*role.found);
  }
  inputs.written_at = time_of_exports(all);

  // The peers are made first, because the assumptions below are about the main cluster.
  if (files.takes_peers) {
    for (const std::string& name : read_state_listing(directory).peers()) {
      const std::string path = (std::filesystem::path(directory) / name).string();
      inputs.peers.push_back(peer_of(inputs, from_files({.current = {path}}).current.front()));
    }
  }
  auto whole = with_peers(std::move(inputs), files);
  if (!whole) return whole;

  const std::vector<CodedText> skipped = skipped_files(directory, used);
  whole->assumptions.insert(whole->assumptions.begin(), skipped.begin(), skipped.end());
  if (!is_capture && files.desired.empty() && !found->desired.empty()) {
    whole->assumptions.push_back({kDesiredFile, "the desired state is that of " +
                                                    joined(found->desired, ", ", shown_file_name)});
  }
  whole->unused = std::move(unused);
  return whole;
}

Result<InputSet> InputReader::from_stream(const Source& stream, const InputFiles& files) {
  const auto state = files_in_stream(stream);
  if (!state) return fail(state.error());

  InputSet named = from_files(files);
  InputSet inputs = state_inputs(*state, stream.name() + ": ", named.clock);
  if (!files.takes_desired) inputs.desired.clear();
  if (!files.takes_peers) inputs.peers.clear();
  if (files.is_fdb) add_replaced_cluster(inputs.current, named.current, inputs.unused);

  add_named_inputs(named, files, inputs);
  named.current.clear();
  for (InputSet& peer : inputs.peers) add_named_inputs(named, files, peer);
  return with_peers(std::move(inputs), files);
}

/// Whether the path can stand for --current. Reading it there reports any error.
bool InputReader::describes_cluster(const std::string& path,
                                    const std::vector<std::string>& skipped) {
  if (!is_saved_input(path)) return is_state_stream(source(path));
  if (has_index(path)) return true;
  FileSorter sorter(*this);
  return !sorter.add_directory(path, skipped) || sorter.has_cluster();
}

Result<InputSet> InputReader::from_arguments(InputFiles files) {
  const std::vector<std::string> arguments = std::exchange(files.arguments, {});
  FileSorter sorter(*this, files.is_fdb);
  bool has_cluster = false;
  for (const std::string& path : arguments) {
    const bool is_directory = is_saved_input(path);
    if ((is_directory && arguments.size() == 1 && files.current.empty()) ||
        describes_cluster(path, files.desired)) {
      if (has_cluster)
        return fail(fmt::format("{} already describes the cluster; give a new manifest with -f",
                                visible(files.current.front())),
                    Place{path});
      has_cluster = true;
      files.current.insert(files.current.begin(), path);
    } else if (Status added = is_directory ? sorter.add_further_directory(path, files.desired)
                                           : sorter.add_named(path);
               !added) {
      return fail(added.error());
    }
  }

  SavedInput named = sorter.take();
  // Beside the running cluster, any further manifest is its desired state.
  if (!files.current.empty()) append_all(named.desired, std::exchange(named.current, {}));
  append_all(named.desired, files.desired);
  if (Status own = check_database(named, files.is_fdb); !own) return fail(own.error());
  append_all(files.current, std::exchange(named.current, {}));
  files.desired = std::exchange(named.desired, {});
  append_all(files.responses, std::exchange(named.status, {}));

  auto inputs = read(files);
  if (!inputs) return inputs;
  for (const Error& error : sorter.unused()) append_once(inputs->unused, error);
  append_all(inputs->assumptions, sorter.assumptions());
  InputSet further;
  for (const InputRole& role : input_roles(files)) {
    for (const std::string& path : named.*role.found) append_once(further.*role.read, source(path));
  }
  const auto add_named = [&](InputSet& cluster) {
    add_named_inputs(further, files, cluster);
    for (const InputRole& role : input_roles(files))
      cluster.is_one_capture = cluster.is_one_capture && (further.*role.read).empty();
    split_mixed_files(cluster);
  };
  add_named(*inputs);
  std::ranges::for_each(inputs->peers, add_named);

  // An ignored file explains best why there is nothing to plan.
  if (inputs->current.empty() && inputs->desired.empty() && !inputs->is_database_only() &&
      !inputs->unused.empty())
    return fail(inputs->unused.front());
  return inputs;
}

Result<InputSet> InputReader::with_peers(InputSet inputs, InputFiles files) {
  files.takes_peers = false;
  std::vector<InputSet> named;
  for (const std::string& path : std::exchange(files.peers, {})) {
    files.current = {path};
    auto peer = read(files);
    if (!peer) return peer;

    // The objects of a capture may be those of another Kubernetes cluster than the peer's.
    if (!inputs.capture && !peer->capture) {
      const SavedInput own =
          is_saved_input(path) ? list(path, files.desired).value_or(SavedInput()) : SavedInput();
      for (const InputRole& role : input_roles(files)) {
        if (role.read != &InputSet::current && (own.*role.found).empty())
          (*peer).*role.read = inputs.*role.read;
      }
    }
    named.push_back(std::move(*peer));
  }
  add_named_peers(std::move(named), inputs);
  return inputs;
}

Result<InputSet> InputReader::from_options(const std::optional<std::string>& whole,
                                           const InputFiles& files) {
  // The reader of a status takes an absent section for a healthy one.
  if (files.is_fdb && !files.responses.empty()) {
    const Source::Documents& status = source(files.responses.back()).documents();
    if (status && status->size() == 1 && only_resembles_response(status->front()))
      return fail("this is not the output of status json", status->front().place());
  }

  if (!whole) return with_peers(from_files(files), files);
  return is_saved_input(*whole) ? from_directory(*whole, files)
                                : from_stream(source(*whole), files);
}

/// Removes the directory or the stream from the paths of --current, and returns it.
Result<std::optional<std::string>> InputReader::take_whole_input(
    std::vector<std::string>& current) {
  std::optional<std::string> whole;
  for (const std::string& path : std::exchange(current, {})) {
    std::error_code ignored;
    if (!is_saved_input(path) && !is_state_stream(source(path))) {
      current.push_back(path);
    } else if (!whole) {
      whole = path;
    } else if (path != *whole && !std::filesystem::equivalent(path, *whole, ignored)) {
      return fail(fmt::format("{} already describes the cluster; give a new manifest with -f",
                              visible(*whole)),
                  Place{path});
    }
  }
  return whole;
}

/// For the options that take exports of other objects than the cluster.
void InputReader::add_ignored_exports(const InputFiles& files, InputSet& inputs) {
  Sources manifests = inputs.current;
  append_all(manifests, inputs.desired);
  for (const InputSet& peer : inputs.peers) append_all(manifests, peer.current);

  for (const auto* paths : {&files.kube, &files.nodes, &files.volumes}) {
    for (const std::string& path : *paths) {
      const auto objects =
          kube::flatten_lists(source(path).documents().value_or(std::vector<doc::Tree>()));
      auto ignored = ignored_objects(objects, files.is_fdb);
      if (!ignored && std::ranges::any_of(objects, is_cluster_object))
        ignored = misplaced_cluster(objects, manifests_in(manifests));
      if (ignored) append_once(inputs.unused, std::move(*ignored));
    }
  }
}

Result<InputSet> InputReader::read(const InputFiles& given) {
  // from_arguments() gives each argument to its option, and then calls this function.
  if (!given.arguments.empty()) return from_arguments(given);

  InputFiles files = given;
  std::vector<Error> unused;
  // hfdb reads only the last cluster, even if that is a directory's.
  if (files.is_fdb && !files.current.empty() && is_saved_input(files.current.back()))
    keep_last(files.current, unused);
  const auto whole = take_whole_input(files.current);
  if (!whole) return fail(whole.error());
  if (files.is_fdb) {
    keep_last(files.current, unused);
    keep_last(files.desired, unused);
    keep_last(files.responses, unused);
  }
  if (files.ignores_desired) {
    for (const std::string& path : std::exchange(files.desired, {})) {
      unused.push_back({"this manifest is ignored, because the command reads no desired state",
                        {source(path).name()}});
    }
  }

  auto inputs = from_options(*whole, files);
  if (!inputs) return inputs;
  for (Error& error : unused) append_once(inputs->unused, std::move(error));
  add_ignored_edits(inputs->desired, inputs->unused);
  add_ignored_exports(files, *inputs);
  return inputs;
}

Result<InputSet> InputReader::read_capture(const InputFiles& given, SavedInput index,
                                           InputSet captured) {
  InputFiles files = given;
  files.current.clear();
  InputSet inputs = with_options(std::move(captured), std::move(index), files);
  inputs.is_live = true;
  return with_peers(std::move(inputs), given);
}

}  // namespace ballast::operators
