// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/input.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <mutex>
#include <optional>
#include <string_view>
#include <utility>

namespace ballast {
namespace {

constexpr std::size_t kDefaultInputLimitMib = 512;
constexpr unsigned kMibShift = 20;

tl::unexpected<FileError> rejected(std::string cause) {
  return tl::unexpected(FileError{EINVAL, false, false, std::move(cause)});
}

tl::expected<std::size_t, FileError> input_limit_mib() {
  const char* variable = std::getenv("BALLAST_MAX_INPUT_MIB");
  const std::string_view text = variable == nullptr ? "" : variable;
  if (text.empty()) return kDefaultInputLimitMib;
  std::uint32_t mib = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), mib);
  if (error != std::errc() || end != text.data() + text.size() || mib == 0)
    return rejected("BALLAST_MAX_INPUT_MIB must be a positive number of MiB");
  return mib;
}

tl::expected<std::string, FileError> read_and_decode(const std::string& path) {
  const auto limit_mib = input_limit_mib();
  if (!limit_mib) return tl::unexpected(limit_mib.error());
  auto bytes = read_file_up_to(path, *limit_mib << kMibShift);
  if (!bytes && bytes.error().error_number == EFBIG) {
    return rejected(fmt::format(
        "the file exceeds the input limit of {} MiB; BALLAST_MAX_INPUT_MIB raises it", *limit_mib));
  }
  if (!bytes) return bytes;
  auto text = decode_input(std::move(*bytes), *limit_mib << kMibShift);
  if (!text) return rejected(std::move(text.error()));
  return std::move(*text);
}

using FileIdentity = std::pair<dev_t, ino_t>;

/// The identity of a file that can be read only once; nothing for any other file.
std::optional<FileIdentity> stream_identity(const std::string& path) {
  struct stat status {};
  const bool is_standard_input = path == "-";
  const int failed =
      is_standard_input ? ::fstat(STDIN_FILENO, &status) : ::stat(path.c_str(), &status);
  if (failed != 0 || !(is_standard_input || S_ISFIFO(status.st_mode))) return std::nullopt;
  return FileIdentity{status.st_dev, status.st_ino};
}

}  // namespace

tl::expected<std::string, FileError> read_input_raw(const std::string& path) {
  const auto stream = stream_identity(path);
  if (!stream) return read_and_decode(path);
  static std::mutex mutex;
  static std::map<FileIdentity, tl::expected<std::string, FileError>> streams;
  const std::scoped_lock lock(mutex);
  auto known = streams.find(*stream);
  if (known == streams.end()) known = streams.emplace(*stream, read_and_decode(path)).first;
  return known->second;
}

Result<std::string> read_input(const std::string& path) {
  auto text = read_input_raw(path);
  if (!text) return fail(describe_file_error(path, text.error()));
  return std::move(*text);
}

}  // namespace ballast
