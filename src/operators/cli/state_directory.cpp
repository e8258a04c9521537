// SPDX-License-Identifier: BSD-2-Clause
#include "operators/cli/state_directory.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <range/v3/range/conversion.hpp>
#include <range/v3/view/concat.hpp>

#include "core/collect.hpp"
#include "core/directory_writer.hpp"
#include "core/file.hpp"
#include "core/sha256.hpp"
#include "core/terminal_text.hpp"
#include "operators/input/files.hpp"
#include "operators/input/state_record.hpp"
#include "report/formats.hpp"

namespace ballast::operators {
namespace {

namespace fs = std::filesystem;

using Checksums = std::map<std::string, std::string>;

/// It has the format of kStateListing, but another name, because a directory can hold both.
constexpr std::string_view kStageListing = ".ballast-stages";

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

Replacement plan_replacement(std::string_view option, const fs::path& directory,
                             const StateListing& old, const StateFiles& files,
                             const std::vector<std::string>& inputs) {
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
    const bool is_own =
        lookup(old.written, name) == checksum || lookup(result.listing.written, name) == checksum;
    if (!has_state_name) {
      if (std::exchange(result.listing.superseded[name], checksum) != checksum)
        replaced_inputs.push_back(visible(name));
    } else if (!is_own || fs::is_symlink(path, ignored)) {
      const std::string& backup = result.backups[name] = backup_name(directory, name);
      result.listing.superseded.erase(name);
      result.listing.superseded[backup] = checksum;
      result.warnings.push_back(
          fmt::format("renamed {} to {}, because {} did not write its content",
                      visible(path.string()), visible(backup), option));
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

/// No input of this run, no directory and no read-only file may be replaced, renamed or removed.
Result<DirectoryChange> checked_change(const fs::path& directory, DirectoryChange change) {
  std::vector<std::string> names =
      mapped(change.files, [](const auto& file) { return file.first; });
  append_all(names, change.removed);
  for (const auto& renamed : change.renamed) names.push_back(renamed.first);

  for (const std::string& name : names) {
    if (const Status allowed = check_writable(directory / name); !allowed)
      return fail(allowed.error());
  }
  return change;
}

bool has_stage_name(std::string_view name) {
  const std::size_t digits = name.find_first_not_of("0123456789");
  return name.ends_with(".yaml") && digits >= 2 && name[digits] == '-';
}

/// Such a file may be the user's, so it is neither removed nor renamed.
Status check_no_other_stage(const fs::path& directory, const Checksums& old,
                            const Checksums& next) {
  std::error_code ignored;
  std::vector<std::string> others;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, ignored)) {
    const std::string name = entry.path().filename().string();
    if (has_stage_name(name) && !old.contains(name) && !next.contains(name))
      others.push_back(visible(name));
  }
  if (others.empty()) return {};
  std::ranges::sort(others);
  return fail(fmt::format("{} could be mistaken for a stage of this plan; remove such files, or "
                          "write the stages to another directory",
                          joined(others, ", ")),
              Place{directory.string()});
}

}  // namespace

Result<std::vector<std::string>> replace_stages(const std::string& directory,
                                                const StateFiles& stages) {
  if (stages.empty() && !has_entry(directory)) return {};

  Replacement replacement;
  const Status written = change_directory(directory, [&] {
    const StateListing old =
        parse_state_listing(read_earlier_output(fs::path(directory) / kStageListing));
    replacement = plan_replacement("--stages", directory, old, stages, {});
    DirectoryChange change{stages, replacement.obsolete, replacement.backups};
    if (stages.empty())
      change.removed.emplace_back(kStageListing);
    else
      change.files.emplace(change.files.begin(), kStageListing,
                           state_listing_text(replacement.listing));
    return check_no_other_stage(directory, old.written, replacement.listing.written).and_then([&] {
      return checked_change(directory, std::move(change));
    });
  });
  if (!written) return fail(written.error());
  return replacement.warnings;
}

Result<std::vector<std::string>> replace_state(const std::string& directory, const NextState& state,
                                               const std::vector<std::string>& inputs) {
  if (has_entry(fs::path(directory) / kSavedIndex)) {
    return fail(
        fmt::format("its {} would hide the state; write it to another directory", kSavedIndex),
        Place{directory});
  }

  Replacement replacement;
  const Status written = change_directory(directory, [&] {
    StateListing old = read_state_listing(directory);
    if (old.written.empty()) old.written = unlisted_state(directory);
    replacement = plan_replacement("--write-state", directory, old, state.files, inputs);
    StateFiles files{{std::string(kStateListing), state_listing_text(replacement.listing)}};
    append_all(files, state.files);
    return checked_change(directory, {std::move(files), replacement.obsolete, replacement.backups});
  });
  if (!written) return fail(written.error());
  return ranges::views::concat(state.warnings, replacement.warnings) | ranges::to<std::vector>();
}

}  // namespace ballast::operators
