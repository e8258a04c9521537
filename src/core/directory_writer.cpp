// SPDX-License-Identifier: BSD-2-Clause
#include "core/directory_writer.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>
#include <range/v3/view/reverse.hpp>

#include "core/file.hpp"
#include "core/portable.hpp"

namespace ballast {
namespace directory_writing {
namespace {

namespace fs = std::filesystem;

/// It locks a file of its own, because a cron job may hold flock(1) on the directory itself.
class WriterLock {
 public:
  explicit WriterLock(const fs::path& directory)
      : path_(directory / (std::string(kWriterPrefix) + "lock")) {
    // The previous holder removes the file, and a lock on a removed file excludes nobody.
    while (open() && ::flock(descriptor_, LOCK_EX) == 0 && is_removed()) ::close(descriptor_);
  }
  ~WriterLock() {
    if (descriptor_ < 0) return;
    ::unlink(path_.c_str());
    ::close(descriptor_);
  }
  WriterLock(const WriterLock&) = delete;
  WriterLock(WriterLock&&) = delete;
  WriterLock& operator=(const WriterLock&) = delete;
  WriterLock& operator=(WriterLock&&) = delete;

 private:
  bool open() {
    descriptor_ = ::open(path_.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, DEFFILEMODE);
    return descriptor_ >= 0;
  }

  [[nodiscard]] bool is_removed() const {
    struct stat status{};
    return ::fstat(descriptor_, &status) == 0 && status.st_nlink == 0;
  }

  fs::path path_;
  int descriptor_ = -1;
};

struct Move {
  fs::path from;
  fs::path to;
  fs::path shown;  ///< the one of the two that the user knows
};

/// An error names the file as it would finally be called.
Status stage_files(const fs::path& directory, const fs::path& staging,
                   const DirectoryChange& change) {
  for (const auto& [name, text] : change.files) {
    const fs::path target = directory / name;
    ::mkdir((staging / name).parent_path().c_str(), S_IRWXU);
    if (const Status written = write_file((staging / name).string(), text); !written)
      return fail(written.error().message, {target.string()});

    std::error_code absent;
    const fs::file_status old = fs::status(target, absent);
    if (!absent && !change.renamed.contains(name))
      fs::permissions(staging / name, old.permissions() & fs::perms::all, absent);
  }
  return {};
}

std::vector<Move> moves_of(const fs::path& directory, const fs::path& staging,
                           const DirectoryChange& change) {
  std::vector<Move> moves;
  const auto move_away = [&](const std::string& name) {
    std::error_code ignored;
    const fs::path path = directory / name;
    if (fs::exists(fs::symlink_status(path, ignored)) && !change.renamed.contains(name))
      moves.push_back({path, staging / (name + ".old"), path});
  };

  for (const auto& [from, to] : change.renamed)
    moves.push_back({directory / from, directory / to, directory / from});
  for (const std::string& name : change.removed) move_away(name);
  for (const auto& file : change.files | ranges::views::reverse) move_away(file.first);
  for (const auto& [name, text] : change.files)
    moves.push_back({staging / name, directory / name, directory / name});
  return moves;
}

Status move_all(const std::vector<Move>& moves) {
  for (auto next = moves.begin(); next != moves.end(); ++next) {
    std::error_code error;
    ::mkdir(next->to.parent_path().c_str(), S_IRWXU);
    fs::rename(next->from, next->to, error);
    if (!error) continue;

    std::error_code ignored;
    for (auto done = std::make_reverse_iterator(next); done != moves.rend(); ++done)
      fs::rename(done->to, done->from, ignored);
    return fail(error.message(), {next->shown.string()});
  }
  return {};
}

Status change_locked(const fs::path& directory,
                     const std::function<Result<DirectoryChange>()>& decide) {
  // Signals are blocked only after the lock is taken, so that the user can interrupt the wait.
  std::optional<BlockedSignals> blocked;
  const WriterLock lock(directory);
  blocked.emplace();

  const Result<DirectoryChange> change = decide();
  if (!change) return fail(change.error());
  std::string staging = (directory / kWriterPrefix).string() + "XXXXXX";
  if (::mkdtemp(staging.data()) == nullptr) {
    return fail(std::string("cannot write to the directory: ") + std::strerror(errno),
                {directory.string()});
  }

  Status result = stage_files(directory, staging, *change);
  if (result) result = move_all(moves_of(directory, staging, *change));
  for (const auto& file : change->files) keep_output((directory / file.first).string());
  std::error_code ignored;
  fs::remove_all(staging, ignored);
  return result;
}

}  // namespace
}  // namespace directory_writing

Status change_directory(const std::string& directory,
                        const std::function<Result<DirectoryChange>()>& decide) {
  const bool is_new = ::mkdir(directory.c_str(), S_IRWXU) == 0;
  const int reason = errno;
  std::error_code ignored;
  if (!std::filesystem::is_directory(directory, ignored))
    return fail(std::string("cannot create the directory: ") + std::strerror(reason), {directory});

  Status result = directory_writing::change_locked(directory, decide);
  if (!result && is_new) std::filesystem::remove(directory, ignored);
  return result;
}

}  // namespace ballast
