// SPDX-License-Identifier: BSD-2-Clause
#include "core/file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include "core/directory_writer.hpp"
#include "core/numbers.hpp"
#include "core/portable.hpp"

namespace ballast {
namespace {

using RawStatus = std::expected<void, FileError>;

class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  ~Descriptor() {
    if (fd_ > STDERR_FILENO) ::close(fd_);
  }
  [[nodiscard]] int get() const { return fd_; }

 private:
  int fd_;
};

std::unexpected<FileError> failure(int error_number) {
  return std::unexpected<FileError>(FileError{error_number, error_number == EISDIR, false});
}

/// Device and number of each regular file that was read, once inputs are guarded.
struct Inputs {
  bool is_guarded = false;
  std::set<std::pair<dev_t, ino_t>> files;
  std::set<std::string> kept_outputs;
};

Inputs& inputs() {
  static Inputs all;
  return all;
}

void note_input(const struct stat& status) {
  if (inputs().is_guarded && S_ISREG(status.st_mode))
    inputs().files.emplace(status.st_dev, status.st_ino);
}

bool is_input(const std::string& path) {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 &&
         inputs().files.contains({status.st_dev, status.st_ino});
}

std::expected<std::string, FileError> read_all(int fd, std::size_t max_bytes,
                                               bool is_guarded = true) {
  std::string content;
  struct stat status{};
  if (::fstat(fd, &status) == 0) {
    if (S_ISDIR(status.st_mode)) return failure(EISDIR);
    if (is_guarded) note_input(status);
    if (std::cmp_greater(status.st_size, max_bytes)) return failure(EFBIG);
    if (status.st_size > 0) content.reserve(static_cast<std::size_t>(status.st_size) + 1);
  }
  std::array<char, 1U << 16U>
      buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init): filled by read
  for (;;) {
    const ssize_t count = ::read(fd, buffer.data(), buffer.size());
    if (count == 0) return content;
    if (count > 0) {
      if (std::cmp_greater(count, max_bytes - content.size())) return failure(EFBIG);
      // Powers of two keep the peak at 1.5 times the limit, whatever sizes a pipe delivers.
      const std::size_t needed = content.size() + static_cast<std::size_t>(count);
      if (needed > content.capacity()) content.reserve(std::bit_ceil(needed));
      content.append(buffer.data(), static_cast<std::size_t>(count));
    } else if (errno != EINTR) {
      return failure(errno);
    }
  }
}

RawStatus write_fully(int fd, std::string_view content) {
  while (!content.empty()) {
    const ssize_t count = ::write(fd, content.data(), content.size());
    if (count >= 0) {
      content.remove_prefix(static_cast<std::size_t>(count));
    } else if (errno != EINTR) {
      return failure(errno);
    }
  }
  return {};
}

/// Where a write by this name goes: links followed one by one, so that a dangling one's target is
/// known. A circle ends at some link of it, and opening that fails.
std::string resolved(std::string path) {
  constexpr int kMostLinks = 40;
  for (int links = 0; links < kMostLinks; ++links) {
    std::array<char, PATH_MAX> buffer{};
    const ssize_t length = ::readlink(path.c_str(), buffer.data(), buffer.size() - 1);
    if (length <= 0) break;
    const std::string target(buffer.data(), static_cast<std::size_t>(length));
    const std::size_t slash = path.rfind('/');
    const bool is_relative = target.front() != '/' && slash != std::string::npos;
    path.resize(is_relative ? slash + 1 : 0);
    path += target;
  }
  return path;
}

/// Gives a new file the owner and mode of `target`, without set-uid and set-gid bits. Fails with
/// EPERM if the owner cannot be kept.
RawStatus copy_attributes(int fd, const std::string& target, mode_t new_mode) {
  constexpr mode_t kPermissions = 0777U;
  struct stat old{};
  struct stat now{};
  if (::stat(target.c_str(), &old) != 0) {
    const mode_t mask = ::umask(0);
    ::umask(mask);
    old.st_mode = new_mode & ~mask;
  } else if (::fstat(fd, &now) != 0 || now.st_uid != old.st_uid || now.st_gid != old.st_gid) {
    if (::fchown(fd, old.st_uid, old.st_gid) != 0) return failure(EPERM);
  }
  if (::fchmod(fd, old.st_mode & kPermissions) != 0) return failure(errno);
  return {};
}

RawStatus write_through(const std::string& path, std::string_view content, mode_t new_mode) {
  const Descriptor fd(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, new_mode));
  if (fd.get() < 0) return failure(errno);
  return write_fully(fd.get(), content);
}

RawStatus replace_atomically(const std::string& target, std::string_view content, mode_t new_mode) {
  // A signal must not end the program while the temporary file exists.
  const BlockedSignals blocked;
  const std::filesystem::path directory = std::filesystem::path(target).parent_path() / ".";
  std::string temporary = (directory / kWriterPrefix).string() + "XXXXXX";
  const Descriptor file(::mkstemp(temporary.data()));
  if (file.get() < 0) return failure(errno);

  RawStatus done = copy_attributes(file.get(), target, new_mode);
  if (done) done = write_fully(file.get(), content);
  if (done && (::fsync(file.get()) != 0 || ::rename(temporary.c_str(), target.c_str()) != 0))
    done = failure(errno);
  if (!done) {
    ::unlink(temporary.c_str());
    return done;
  }

  // The new name survives a crash only once the directory is on the disk too.
  const Descriptor parent(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (parent.get() >= 0) ::fsync(parent.get());
  return {};
}

bool is_not_regular(const std::string& path) {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode);
}

/// The open descriptor that `path` stands for. A rename over the file behind it would discard what
/// was appended to it before, and all that is written to the descriptor afterwards.
std::optional<int> descriptor_named(const std::string& path) {
  if (path == "-") return STDOUT_FILENO;

  // A terminal is both standard streams, so only the number can tell them apart.
  std::error_code ignored;
  const std::filesystem::path name(path == "/dev/stderr" ? "/dev/fd/2" : path);
  if (std::filesystem::equivalent(name.parent_path(), "/dev/fd", ignored))
    return parse_number<int>(name.filename().string());

  struct stat file{};
  if (::stat(path.c_str(), &file) != 0) return std::nullopt;
  for (const int descriptor : {STDOUT_FILENO, STDERR_FILENO}) {
    struct stat stream{};
    if (::fstat(descriptor, &stream) == 0 && stream.st_dev == file.st_dev &&
        stream.st_ino == file.st_ino)
      return descriptor;
  }
  return std::nullopt;
}

bool is_writable_or_new(const std::string& path) {
  return ::access(path.c_str(), W_OK) == 0 || errno == ENOENT;
}

}  // namespace

Error describe_file_error(const std::string& path, const FileError& error) {
  return Error{!error.cause.empty() ? error.cause
               : error.is_input     ? "is an input of this run and cannot be overwritten"
               : error.is_directory ? "is a directory, not a file"
                                    : std::strerror(error.error_number),
               Place{path == "-" ? "standard input" : path, 0, 0}, Fault::Input};
}

void guard_inputs() { inputs().is_guarded = true; }

std::expected<std::string, FileError> read_file_up_to(const std::string& path,
                                                      std::size_t max_bytes) {
  if (path == "-") return read_all(STDIN_FILENO, max_bytes);
  const Descriptor fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (fd.get() < 0) return failure(errno);
  return read_all(fd.get(), max_bytes);
}

std::expected<std::string, FileError> read_file_raw(const std::string& path) {
  return read_file_up_to(path, std::string().max_size());
}

Result<std::string> read_file(const std::string& path) {
  auto content = read_file_raw(path);
  if (!content) return fail(describe_file_error(path, content.error()));
  return std::move(*content);
}

std::string read_earlier_output(const std::string& path) {
  constexpr std::size_t kMostBytes = std::size_t{64} << 20U;
  struct stat file{};
  if (descriptor_named(path) || ::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode))
    return "";
  const Descriptor fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return fd.get() < 0 ? "" : read_all(fd.get(), kMostBytes, false).value_or("");
}

std::expected<void, FileError> write_file_raw(const std::string& path, std::string_view content,
                                              Readers readers) {
  const mode_t new_mode = readers == Readers::Owner ? 0600 : 0666;
  if (path != "-" && is_input(path)) return std::unexpected(FileError{EEXIST, false, true});
  if (const auto& kept = inputs().kept_outputs; !kept.empty() && kept.contains(output_target(path)))
    return std::unexpected(FileError{
        .error_number = EEXIST, .cause = "is another output of this run; choose another name"});
  if (const auto descriptor = descriptor_named(path)) return write_fully(*descriptor, content);
  if (is_not_regular(path)) return write_through(path, content, new_mode);
  const std::string target = resolved(path);
  if (!is_writable_or_new(target)) return failure(errno);
  auto written = replace_atomically(target, content, new_mode);
  if (written) return written;
  // The user may be allowed to write the file, but not its directory, or not to keep its owner.
  const int reason = written.error().error_number;
  return reason == EACCES || reason == EPERM ? write_through(target, content, new_mode) : written;
}

std::string output_target(const std::string& path) {
  if (const auto descriptor = descriptor_named(path))
    return "/dev/fd/" + std::to_string(*descriptor);
  std::error_code error;
  const auto target =
      std::filesystem::weakly_canonical(std::filesystem::absolute(resolved(path), error), error);
  return error ? path : target.string();
}

void keep_output(const std::string& path) {
  if (inputs().is_guarded) inputs().kept_outputs.insert(output_target(path));
}

Status check_writable(const std::string& path) {
  struct stat status{};
  if (is_input(path)) return fail(describe_file_error(path, {EEXIST, false, true}));
  if (::stat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode))
    return fail(describe_file_error(path, {EISDIR, true, false}));
  if (!is_writable_or_new(path)) return fail(describe_file_error(path, {errno, false, false}));
  return {};
}

Status write_file(const std::string& path, std::string_view content, Readers readers) {
  const auto written = write_file_raw(path, content, readers);
  if (written) return {};
  Error error = describe_file_error(path, written.error());
  if (written.error().error_number == ENOENT)
    error.message = "cannot be written, because its directory does not exist";
  return fail(std::move(error));
}

}  // namespace ballast
