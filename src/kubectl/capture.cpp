// SPDX-License-Identifier: BSD-2-Clause
#include "capture.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "ballast/core/file.hpp"

namespace ballast::kubectl {
namespace {

constexpr std::array kCaptureFiles{"index.json",     "current.json",   "desired.json",
                                   "kube.json",      "nodes.json",     "pvs.json",
                                   "status.json",    "pd-store.json",  "pd-member.json",
                                   "pd-health.json", "pd-config.json", "pd-rules.json"};
constexpr std::array kEndingSignals{SIGINT, SIGTERM, SIGHUP};

// A signal handler can reach only global state.
const char* temporary_path = nullptr;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

/// Uses only calls that are safe in a signal handler.
void remove_capture_files(const char* directory) {
  const int descriptor = ::open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0) return;
  for (const char* name : kCaptureFiles) ::unlinkat(descriptor, name, 0);
  if (directory == temporary_path) ::unlinkat(descriptor, TemporaryDirectory::kScratchFile, 0);
  ::close(descriptor);
}

void remove_temporary_directory() {
  if (temporary_path == nullptr) return;
  remove_capture_files(temporary_path);
  ::rmdir(temporary_path);
  temporary_path = nullptr;
}

void clean_up_and_exit(int signal_number) {
  remove_temporary_directory();
  static_cast<void>(std::signal(signal_number, SIG_DFL));
  static_cast<void>(std::raise(signal_number));
}

}  // namespace

void ListText::add(const doc::Tree& object) {
  items_ += items_.empty() ? "\n" : ",\n";
  items_ += doc::emit_json(object);
}

std::string ListText::text() const {
  return R"({"apiVersion":"v1","kind":"List","items":[)" + items_ + "\n]}\n";
}

Status write_capture(const Capture& capture, const std::string& directory) {
  const std::filesystem::path path(directory);
  if (::mkdir(directory.c_str(), S_IRWXU) != 0 && errno != EEXIST)
    return fail(std::string("cannot create the directory: ") + std::strerror(errno), {directory});
  std::error_code error;
  if (!std::filesystem::is_empty(path, error) &&
      !std::filesystem::exists(path / operators::kSavedIndex, error))
    return fail("expected an empty directory, or one that --save has written", {directory});
  remove_capture_files(directory.c_str());
  for (const auto& [name, text] : capture.files) {
    if (Status written = write_file((path / name).string(), text); !written) return written;
  }
  return write_file((path / operators::kSavedIndex).string(), saved_index(capture.index));
}

TemporaryDirectory::TemporaryDirectory() {
  std::error_code error;
  path_ = (std::filesystem::temp_directory_path(error) / "kubectl-ballast-XXXXXX").string();
  if (error || ::mkdtemp(path_.data()) == nullptr) {
    path_.clear();
    return;
  }
  temporary_path = path_.c_str();
  for (const int signal_number : kEndingSignals) {
    // A signal that the caller ignores, as nohup does, stays ignored.
    if (std::signal(signal_number, clean_up_and_exit) == SIG_IGN)
      static_cast<void>(std::signal(signal_number, SIG_IGN));
  }
}

TemporaryDirectory::~TemporaryDirectory() { remove_temporary_directory(); }

}  // namespace ballast::kubectl
