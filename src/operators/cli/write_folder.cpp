// SPDX-License-Identifier: BSD-2-Clause
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "../../core/blocked_signals.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/writable.hpp"
#include "ballast/operators/cli/planner.hpp"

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

}  // namespace ballast::operators
