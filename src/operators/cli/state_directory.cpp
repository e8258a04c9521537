// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/state_directory.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include <fmt/format.h>
#include <range/v3/range/conversion.hpp>
#include <range/v3/view/concat.hpp>

#include "ballast/core/collect.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/sha256.hpp"
#include "ballast/core/terminal_text.hpp"
#include "ballast/report/formats.hpp"
#include "core/file.hpp"
#include "core/portable.hpp"
#include "operators/input/files.hpp"
#include "operators/input/state_record.hpp"

namespace ballast::operators {
namespace {

namespace fs = std::filesystem;

/// Writes every file to `staging`, and reports an error under the file's final name.
Status stage_files(const fs::path& folder, const fs::path& staging, const Files& files) {
  for (const auto& [name, content] : files) {
    const std::string target = (folder / name).string();
    if (Status allowed = check_writable(target); !allowed) return allowed;
    if (const Status written = write_file((staging / name).string(), content); !written)
      return fail(written.error().message, {target, 0, 0});
    std::error_code absent;
    const fs::file_status old = fs::status(target, absent);
    if (!absent) fs::permissions(staging / name, old.permissions() & fs::perms::all, absent);
  }
  return {};
}

/// Moves the staged files into place. If one fails, the earlier ones are moved back.
Status commit_files(const fs::path& folder, const fs::path& staging, const Files& files) {
  const auto backup = [&](const std::string& name) { return staging / (name + ".old"); };
  for (std::size_t i = 0; i < files.size(); ++i) {
    const std::string& name = files[i].first;
    std::error_code error;
    fs::rename(folder / name, backup(name), error);
    if (!error || error == std::errc::no_such_file_or_directory)
      fs::rename(staging / name, folder / name, error);
    if (!error) continue;
    std::error_code ignored;
    for (std::size_t done = 0; done <= i; ++done) {
      if (done < i) fs::remove(folder / files[done].first, ignored);
      fs::rename(backup(files[done].first), folder / files[done].first, ignored);
    }
    return fail(error.message(), {(folder / name).string(), 0, 0});
  }
  return {};
}

}  // namespace

Status write_folder(const std::string& folder, const Files& files) {
  // A signal between two renames would leave a mix of two states.
  const BlockedSignals blocked;
  std::error_code error;
  const bool is_new = fs::create_directory(folder, error);
  if (error) return fail("cannot create the directory: " + error.message(), {folder, 0, 0});
  std::string staging = (fs::path(folder) / ".staging-XXXXXX").string();
  if (::mkdtemp(staging.data()) == nullptr) return fail(std::strerror(errno), {folder, 0, 0});
  Status result = stage_files(folder, staging, files);
  if (result) result = commit_files(folder, staging, files);
  fs::remove_all(staging, error);
  if (!result && is_new) fs::remove(folder, error);
  return result;
}

namespace {

using Checksums = std::map<std::string, std::string>;

bool has_entry(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(fs::symlink_status(path, ignored));
}

/// Earlier releases wrote no listing. Their files are known by their names and exact layout.
Checksums unlisted_state(const fs::path& directory) {
  Checksums files;
  const auto add = [&](const std::string& name, const auto& layout) {
    const std::string text = read_earlier_output(directory / name);
    const auto documents = doc::parse_documents(text, "");
    const bool is_written =
        documents && !documents->empty() &&
        joined(*documents, name.ends_with(".yaml") ? "---\n" : "", layout) == text;
    if (is_written) files[name] = sha256_hex(text);
    return is_written;
  };
  const auto compact = [](const doc::Tree& tree) { return doc::emit_json(tree) + "\n"; };
  const auto indented = [](const doc::Tree& tree) {
    return report::value_to_json(tree.to_value());
  };

  if (is_tidb_state(stored_manifest(directory / "current.yaml")) &&
      has_entry(directory / "desired.yaml")) {
    for (const char* name : {"current.yaml", "desired.yaml"}) add(name, doc::emit_yaml);
    for (const char* name : {"kube.json", "pd-store.json", "pd-member.json", "pd-health.json",
                             "pd-config.json", "pd-rules.json"})
      add(name, compact);
    return files;
  }

  const bool is_complete = is_fdb_state(stored_manifest(directory / "cluster.yaml")) &&
                           add("cluster.yaml", doc::emit_yaml) && add("kube.json", indented) &&
                           add("status.json", indented);
  return is_complete ? files : Checksums();
}

/// The reader of directories skips files with this ending.
std::string backup_name(const fs::path& directory, const std::string& name) {
  std::string backup = name + ".orig";
  for (int number = 2; has_entry(directory / backup); ++number)
    backup = fmt::format("{}.{}.orig", name, number);
  return backup;
}

/// What happens to the files that a directory already has.
struct Replacement {
  StateListing listing;
  std::map<std::string, std::string> backups;  ///< the new name by the old one
  std::vector<std::string> obsolete;
  std::vector<std::string> warnings;
};

Replacement plan_replacement(const fs::path& directory, const Files& files,
                             const std::vector<std::string>& inputs) {
  StateListing old = read_state_listing(directory.string());
  if (old.written.empty()) old.written = unlisted_state(directory);
  Replacement result;
  result.listing.superseded = old.superseded;
  for (const auto& [name, text] : files) result.listing.written[name] = sha256_hex(text);

  std::error_code ignored;
  std::vector<fs::path> paths(fs::directory_iterator(directory, ignored), {});
  std::ranges::sort(paths);
  std::vector<std::string> replaced_inputs;
  for (const fs::path& path : paths) {
    const std::string name = path.filename().string();
    const bool is_needed = result.listing.written.contains(name);
    const bool has_state_name = is_needed || old.written.contains(name);
    const auto is_this = [&](const std::string& input) {
      return fs::equivalent(path, input, ignored);
    };
    if (fs::is_directory(path, ignored) ||
        (!has_state_name && std::ranges::none_of(inputs, is_this)))
      continue;

    const std::string checksum = sha256_hex(read_earlier_output(path));
    if (!has_state_name) {
      if (std::exchange(result.listing.superseded[name], checksum) != checksum)
        replaced_inputs.push_back(visible(name));
    } else if (lookup(old.written, name) != checksum || fs::is_symlink(path, ignored)) {
      const std::string& backup = result.backups[name] = backup_name(directory, name);
      result.listing.superseded.erase(name);
      result.listing.superseded[backup] = checksum;
      result.warnings.push_back(
          fmt::format("renamed {} to {}, because --write-state did not write its content",
                      visible(path.string()), visible(backup)));
    } else if (!is_needed) {
      result.obsolete.push_back(name);
    }
  }

  if (!replaced_inputs.empty()) {
    result.warnings.push_back(fmt::format("--current {} now reads the written state instead of {}",
                                          visible(directory.string()),
                                          joined(replaced_inputs, ", ")));
  }
  return result;
}

/// If anything fails, the renamed files get their names back.
Status rename_and_write(const fs::path& directory, const Replacement& replacement,
                        const Files& files) {
  Status result;
  std::error_code error;
  for (const auto& [name, backup] : replacement.backups) {
    result = check_writable((directory / name).string());
    if (result) fs::rename(directory / name, directory / backup, error);
    if (error) result = fail(error.message(), Place{(directory / name).string()});
    if (!result) break;
  }
  if (result) result = write_folder(directory.string(), files);

  if (!result) {
    for (const auto& [name, backup] : replacement.backups)
      fs::rename(directory / backup, directory / name, error);
  }
  return result;
}

}  // namespace

Result<std::vector<std::string>> replace_state(const std::string& directory, const NextState& state,
                                               const std::vector<std::string>& inputs) {
  if (has_entry(fs::path(directory) / kSavedIndex)) {
    return fail(
        fmt::format("its {} would hide the state; write it to another directory", kSavedIndex),
        Place{directory});
  }

  const BlockedSignals blocked;
  const Replacement replacement = plan_replacement(directory, state.files, inputs);
  for (const std::string& name : replacement.obsolete) {
    if (const Status allowed = check_writable(fs::path(directory) / name); !allowed)
      return fail(allowed.error());
  }

  Files files = state.files;
  files.emplace_back(kStateListing, state_listing_text(replacement.listing));
  if (const Status written = rename_and_write(directory, replacement, files); !written)
    return fail(written.error());

  for (const std::string& name : replacement.obsolete) {
    const fs::path path = fs::path(directory) / name;
    std::error_code error;
    fs::remove(path, error);
    if (error)
      return fail("cannot remove this file of the older state: " + error.message(),
                  Place{path.string()});
  }
  return ranges::views::concat(state.warnings, replacement.warnings) | ranges::to<std::vector>();
}

}  // namespace ballast::operators
