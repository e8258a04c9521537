// SPDX-License-Identifier: BSD-2-Clause
// The input layer of all tools.
#include "core/input.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utf8.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <iterator>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <utility>

#include "core/terminal_text.hpp"

namespace ballast {
namespace {

constexpr std::size_t kDefaultInputLimitMib = 512;
constexpr unsigned kMibShift = 20;

std::unexpected<FileError> rejected(std::string cause) {
  return std::unexpected(FileError{EINVAL, false, false, std::move(cause)});
}

std::expected<std::size_t, FileError> input_limit_mib() {
  const char* variable = std::getenv("BALLAST_MAX_INPUT_MIB");
  const std::string_view text = variable == nullptr ? "" : variable;
  if (text.empty()) return kDefaultInputLimitMib;
  std::uint32_t mib = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), mib);
  if (error != std::errc() || end != text.data() + text.size() || mib == 0)
    return rejected("BALLAST_MAX_INPUT_MIB must be a positive number of MiB");
  return mib;
}

std::expected<std::string, FileError> read_and_decode(const std::string& path) {
  const auto limit_mib = input_limit_mib();
  if (!limit_mib) return std::unexpected(limit_mib.error());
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
  struct stat status{};
  const bool is_standard_input = path == "-";
  const int failed =
      is_standard_input ? ::fstat(STDIN_FILENO, &status) : ::stat(path.c_str(), &status);
  if (failed != 0 || !(is_standard_input || S_ISFIFO(status.st_mode))) return std::nullopt;
  return FileIdentity{status.st_dev, status.st_ino};
}

std::expected<std::string, FileError> read_once(const std::string& path) {
  const auto stream = stream_identity(path);
  if (!stream) return read_and_decode(path);
  static std::mutex mutex;
  static std::map<FileIdentity, std::expected<std::string, FileError>> streams;
  const std::scoped_lock lock(mutex);
  auto known = streams.find(*stream);
  if (known == streams.end()) known = streams.emplace(*stream, read_and_decode(path)).first;
  return known->second;
}

constexpr std::string_view kNotText =
    "the file is not UTF-8 text; decompress it, or convert it with iconv";

Place place_after(std::string_view text) {
  return {"", static_cast<std::size_t>(std::ranges::count(text, '\n')) + 1,
          text.size() - (text.rfind('\n') + 1) + 1};
}

/// The cause of a FileError has no Place, so it names the end of the valid part in words.
std::string not_text(std::string_view valid) {
  const Place place = place_after(valid);
  return fmt::format("line {}, column {}: {}", place.line, place.column, kNotText);
}

std::string_view valid_part(std::string_view text, InvalidBytes invalid) {
  text = text.substr(0, text.find('\0'));
  return invalid == InvalidBytes::Keep ? text : text.substr(0, first_invalid_utf8(text));
}

}  // namespace

std::expected<std::string, FileError> read_input_raw(const std::string& path) {
  auto text = read_once(path);
  if (!text) return text;
  const std::string_view valid = valid_part(*text, InvalidBytes::Reject);
  if (valid.size() != text->size()) return rejected(not_text(valid));
  return text;
}

Result<std::string> read_input(const std::string& path, InvalidBytes invalid) {
  auto text = read_once(path);
  if (!text) return fail(describe_file_error(path, text.error()));
  const std::string_view valid = valid_part(*text, invalid);
  if (valid.size() == text->size()) return std::move(*text);

  Place place = place_after(valid);
  place.file = path == "-" ? "standard input" : path;
  return fail(std::string(kNotText), std::move(place));
}

namespace {

using namespace std::literals;
using Decoded = std::expected<std::string, std::string>;

constexpr std::string_view kGzipMagic = "\x1f\x8b";
constexpr std::string_view kLittleEndianBom = "\xff\xfe";
constexpr std::string_view kBigEndianBom = "\xfe\xff";
constexpr std::string_view kUtf8Bom = "\xef\xbb\xbf";

/// Concatenated gzip members are one file, as they are for gunzip.
Decoded gunzip(std::string bytes, std::size_t max_bytes) {
  constexpr int kGzipOnly = 16;
  z_stream stream{};
  if (inflateInit2(&stream, MAX_WBITS + kGzipOnly) != Z_OK)
    return std::unexpected("there is not enough memory to decompress the file"s);
  const std::unique_ptr<z_stream, int (*)(z_streamp)> closer(&stream, inflateEnd);
  std::string text;
  std::array<char, 1U << 16U> buffer{};
  text.reserve(buffer.size());
  for (std::size_t offset = 0;;) {
    const auto offered = static_cast<uInt>(std::min(bytes.size() - offset, buffer.size()));
    stream.next_in = reinterpret_cast<Bytef*>(bytes.data() + offset);
    stream.avail_in = offered;
    stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream.avail_out = buffer.size();
    const int status = inflate(&stream, Z_NO_FLUSH);
    if (status == Z_BUF_ERROR) return std::unexpected("the gzip data is truncated"s);
    if (status != Z_OK && status != Z_STREAM_END)
      return std::unexpected("the gzip data is damaged"s);
    offset += offered - stream.avail_in;
    const std::size_t produced = buffer.size() - stream.avail_out;
    if (produced > max_bytes - text.size()) {
      return std::unexpected(
          fmt::format("the decompressed file exceeds the input limit of {} MiB; "
                      "BALLAST_MAX_INPUT_MIB raises it",
                      max_bytes >> 20U));
    }
    text.append(buffer.data(), produced);
    if (status != Z_STREAM_END) continue;
    if (offset == bytes.size()) return text;
    inflateReset(&stream);
  }
}

Decoded to_utf8(std::string bytes) {
  const bool is_big_endian = bytes.starts_with(kBigEndianBom);
  if (!is_big_endian && !bytes.starts_with(kLittleEndianBom)) return bytes;

  std::u16string units;
  for (std::size_t at = kBigEndianBom.size(); at + 1 < bytes.size(); at += 2) {
    const auto high = static_cast<unsigned char>(bytes[is_big_endian ? at : at + 1]);
    const auto low = static_cast<unsigned char>(bytes[is_big_endian ? at + 1 : at]);
    units += static_cast<char16_t>(high << 8U | low);
  }

  std::string text;
  try {
    utf8::utf16to8(units.begin(), units.end(), std::back_inserter(text));
  } catch (const utf8::exception&) {
    return std::unexpected(not_text(text));
  }
  if (bytes.size() % 2 != 0) return std::unexpected(not_text(text));
  return text;
}

/// Drops carriage returns before a line feed, and byte order marks at the start of any line, where
/// concatenating files leaves them.
void normalize_lines(std::string& text) {
  if (text.find('\r') == std::string::npos && text.find(kUtf8Bom) == std::string::npos) return;
  std::size_t size = 0;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    std::string_view line(text.data() + begin, end - begin);
    while (line.starts_with(kUtf8Bom)) line.remove_prefix(kUtf8Bom.size());
    while (end < text.size() && line.ends_with('\r')) line.remove_suffix(1);
    std::string::traits_type::move(text.data() + size, line.data(), line.size());
    size += line.size();
    if (end < text.size()) text[size++] = '\n';
    begin = end + 1;
  }
  text.resize(size);
}

}  // namespace

Decoded decode_input(std::string bytes, std::size_t max_bytes) {
  Decoded text = std::move(bytes);
  if (text->starts_with(kGzipMagic)) text = gunzip(std::move(*text), max_bytes);
  if (text) text = to_utf8(std::move(*text));
  if (text) normalize_lines(*text);
  return text;
}

}  // namespace ballast
