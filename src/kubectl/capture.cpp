// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/capture.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <tuple>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/directory_writer.hpp"
#include "core/file.hpp"
#include "core/portable.hpp"
#include "core/sha256.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"

namespace ballast::kubectl {
namespace {

constexpr std::array kEndingSignals{SIGINT, SIGTERM, SIGHUP};

// A signal handler can reach only global state.
const char* temporary_path = nullptr;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

/// Uses only calls that are safe in a signal handler.
void remove_temporary_directory() {
  if (temporary_path == nullptr) return;
  const int descriptor = ::open(temporary_path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  ::unlinkat(descriptor, TemporaryDirectory::kScratchFile, 0);
  ::close(descriptor);
  ::rmdir(temporary_path);
  temporary_path = nullptr;
}

void clean_up_and_exit(int signal_number) {
  remove_temporary_directory();
  static_cast<void>(std::signal(signal_number, SIG_DFL));
  static_cast<void>(std::raise(signal_number));
}

}  // namespace

void ListText::add_json(std::string_view object) {
  items_ += items_.empty() ? "\n" : ",\n";
  items_ += object;
}

std::string ListText::text() const {
  return R"({"apiVersion":"v1","kind":"List","items":[)" + items_ + "\n]}\n";
}

void Capture::add_objects(const std::string& file, operators::FileList role, Objects objects) {
  if (!objects.empty()) add_input(file, {role, kube::list_of(std::move(objects))});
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

namespace {

using Path = std::filesystem::path;
using operators::kSavedIndex;

constexpr std::array kCaptureFiles{"index.json",          "current.json",       "desired.json",
                                   "kube.json",           "nodes.json",         "pvs.json",
                                   "status.json",         "pd-store.json",      "pd-member.json",
                                   "pd-health.json",      "pd-config.json",     "pd-rules.json",
                                   "pd-limits.json",      "pd-schedulers.json", "pd-evictions.json",
                                   "pd-rule-groups.json", "crds.json",          "operator.json"};

constexpr std::string_view kChecksums = "sha256";

/// Describes the link itself if `path` is a symbolic link.
std::optional<struct stat> entry_status(const Path& path) {
  struct stat status{};
  if (::lstat(path.c_str(), &status) != 0) return std::nullopt;
  return status;
}

std::optional<std::string> regular_file_text(const Path& path) {
  const auto status = entry_status(path);
  if (!status || !S_ISREG(status->st_mode)) return std::nullopt;
  auto text = read_file_raw(path.string());
  return text ? std::optional(std::move(*text)) : std::nullopt;
}

Error not_replaceable(const Path& path, const std::string& reason) {
  return {reason + "; move it away, or save to another directory", {path.string()}};
}

/// The checksum of the index covers the index without the checksums.
std::string index_with_checksums(const operators::SavedInput& saved,
                                 const operators::StateFiles& files) {
  doc::Tree index = doc::parse_json(saved_index(saved), "")->front();
  doc::Tree checksums = doc::Tree::map();
  checksums.set(kSavedIndex, doc::Tree::string(sha256_hex(doc::emit_json(index))));
  for (const auto& [name, text] : files) checksums.set(name, doc::Tree::string(sha256_hex(text)));
  index.set(kChecksums, std::move(checksums));
  return doc::emit_json(index) + "\n";
}

/// The index, if its keys and its layout are those that --save writes.
std::optional<doc::Tree> own_index(const Path& directory) {
  const std::string text = regular_file_text(directory / kSavedIndex).value_or("");
  auto documents = doc::parse_json(text, "");
  if (!documents || documents->size() != 1) return std::nullopt;
  doc::Tree& index = documents->front();
  const auto has = [&](const char* key) { return index.find(key) != nullptr; };
  if (doc::emit_json(index) + "\n" != text || text_at(index, {"format"}) != "1" ||
      !std::ranges::all_of(std::array{"kind", "time", "files", "set", "assumptions"}, has))
    return std::nullopt;
  return std::move(index);
}

/// Earlier releases recorded no checksums. They wrote the files right after the time in the index,
/// and the index last, so any other modification time means an edit or a copy.
bool has_time_of_save(const Path& file, const doc::Tree& index) {
  constexpr std::int64_t kLongestSaveSeconds = 10;
  const auto start = kube::parse_time(text_at(index, {"time"}));
  const auto own = entry_status(file);
  const auto last = entry_status(file.parent_path() / kSavedIndex);
  if (!start || !own || !last) return false;
  const timespec written = modification_time(*own);
  const timespec ended = modification_time(*last);
  // The clock of a file system can lag by one tick.
  return written.tv_sec >= *start - 1 && ended.tv_sec <= *start + kLongestSaveSeconds &&
         std::tie(written.tv_sec, written.tv_nsec) <= std::tie(ended.tv_sec, ended.tv_nsec);
}

bool is_as_saved(const Path& file, const doc::Tree& index) {
  auto text = regular_file_text(file);
  if (!text) return false;
  if (index.find(kChecksums) == nullptr) return has_time_of_save(file, index);
  if (file.filename() == kSavedIndex) {
    doc::Tree content = index;
    content.erase(kChecksums);
    text = doc::emit_json(content);
  }
  return sha256_hex(*text) == text_at(index, {kChecksums, file.filename().string()});
}

/// The files of an earlier save, including its index. Fails if one of them has been changed.
Result<Words> earlier_files(const Path& directory) {
  const auto index = own_index(directory);
  if (!index) {
    if (is_unused_directory(directory)) return Words();
    return fail("expected an empty directory, or one that --save has written",
                {directory.string()});
  }
  Words names{std::string(kSavedIndex)};
  for (const auto& role : doc::entries_of(index->find("files"))) {
    for (const doc::Tree& name : role.second.items()) {
      if (entry_status(directory / name.text())) names.push_back(name.text());
    }
  }
  for (const std::string& name : names) {
    if (!contains(kCaptureFiles, name) || !is_as_saved(directory / name, *index))
      return fail(not_replaceable(directory, name + " may have changed since --save wrote it"));
  }
  return names;
}

std::string saved_text(const CapturedInput& input) {
  if (!input.response.empty()) return input.response;
  if (text_at(input.document, {"kind"}) != "List") return doc::emit_json(input.document);

  ListText list;
  for (const doc::Tree& object : doc::items_of(input.document.find("items"))) list.add(object);
  return list.text();
}

}  // namespace

bool is_unused_directory(const std::string& directory) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(directory, error)) {
    if (!entry.path().filename().string().starts_with(kWriterPrefix)) return false;
  }
  return !error || error == std::errc::no_such_file_or_directory;
}

// The index comes first. After a crash, a planner then reports a missing file instead of using a
// part of the capture.
operators::StateFiles saved_files(const Capture& capture) {
  operators::StateFiles files;
  for (const auto& [name, input] : capture.inputs) files.emplace_back(name, saved_text(input));
  files.emplace(files.begin(), kSavedIndex, index_with_checksums(capture.index, files));
  return files;
}

Result<DirectoryChange> saving_change(operators::StateFiles files, const std::string& directory) {
  auto earlier = earlier_files(directory);
  if (!earlier) return fail(earlier.error());

  for (const auto& [name, text] : files) {
    const Path path = Path(directory) / name;
    if (std::erase(*earlier, name) == 0 && entry_status(path))
      return fail(not_replaceable(path, "--save did not write this file"));
  }
  return DirectoryChange{.files = std::move(files), .removed = std::move(*earlier)};
}

Status write_capture(const Capture& capture, const std::string& directory) {
  return change_directory(directory,
                          [&] { return saving_change(saved_files(capture), directory); });
}

}  // namespace ballast::kubectl
