// SPDX-License-Identifier: BSD-2-Clause
// The sources of snapshots.
#include "ganeti/driver/sources.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "core/file.hpp"
#include "core/input.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/rapi.hpp"
#include "ganeti/backend/simulate.hpp"
#include "ganeti/backend/text.hpp"

namespace ballast::ganeti::cli {
namespace {

OrExit<Snapshot> read_text_file(const std::string& path, const LoadSettings& load, Output& output) {
  const auto content = read_input_raw(path);
  if (!content) return std::unexpected(fail_on_opening(path, content.error(), output));
  std::string hint;
  auto snapshot = read_text(*content, path, TextOptions{load.ignore_storage}, hint);
  if (!snapshot)
    return std::unexpected(output.with_hint(fail_on_loading(snapshot.error(), output), hint));
  // A file for htools has no parameters, so the output for it stays that of htools.
  for (const CodedText& warning : snapshot->input_warnings) {
    if (warning.code == "UNKNOWN_COLUMN") output.note(fmt::format("Warning: {}\n", warning.text));
  }
  return std::move(*snapshot);
}

/// The first certificate of the local rapi.pem; empty if that is not readable. Any further ones are
/// those of its issuers, which also sign the certificates of other hosts.
std::string own_certificate() {
  constexpr std::string_view kEnd = "-----END CERTIFICATE-----";
  const std::string text = read_file(below_ganeti_root("/var/lib/ganeti/rapi.pem")).value_or("");
  const std::size_t begin = text.find("-----BEGIN CERTIFICATE-----");
  const std::size_t end = text.find(kEnd, begin);
  return end == std::string::npos ? "" : text.substr(begin, end + kEnd.size() - begin) + "\n";
}

}  // namespace

std::string below_ganeti_root(std::string_view path) {
  const char* root = std::getenv("GANETI_ROOTDIR");  // NOLINT(concurrency-mt-unsafe)
  return fmt::format("{}{}", root == nullptr ? "" : root, path);
}

int fail_on_loading(const Error& error, Output& output) {
  if (!error.place.file.empty()) return output.fail_at(error);
  return output.fail_with("failed to load data, aborting: " + error.message);
}

int fail_on_opening(const std::string& path, const FileError& error, Output& output) {
  return output.with_hint(fail_on_loading(Error{file_error_text(path, error), {}}, output),
                          file_hint(path, error));
}

OrExit<void> check_sources(const SourceSettings& source, Output& output) {
  const int exclusive = (source.text_file ? 1 : 0) + (source.luxi_socket ? 1 : 0) +
                        (source.rapi_address.empty() ? 0 : 1);
  if (exclusive > 1) {
    const Exit status =
        output.fail_with("Only one of the rapi, luxi, and data files options should be given.");
    // Ganeti's tests compare this error exactly, so scripts do not get the hint.
    output.hint(
        "use only one of -m, -L and -t; the configuration file and BALLAST_ variables can set them "
        "too");
    return std::unexpected(status);
  }
  return {};
}

OrExit<Snapshot> read_source(const Settings& settings, Output& output) {
  const SourceSettings& source = settings.source;
  const auto loaded = [&output](Result<Snapshot> snapshot,
                                std::string_view hint = "") -> OrExit<Snapshot> {
    if (!snapshot)
      return std::unexpected(output.with_hint(fail_on_loading(snapshot.error(), output), hint));
    return std::move(*snapshot);
  };
  if (!source.rapi_address.empty()) {
    const auto options = rapi_options(source);
    if (!options) return loaded(fail(options.error()));
    return loaded(load_rapi(source.rapi_address, *options, settings.load),
                  rapi_hint(source.rapi_address));
  }
  if (source.luxi_socket) {
    auto client = connect_luxi(source);
    if (!client) return loaded(fail(client.error()), luxi_hint(source));
    return loaded(load_luxi(*client, settings.load));
  }
  if (!source.simulated.empty()) {
    return loaded(simulate(source.simulated, settings.load.ignore_storage),
                  "--simulate takes POLICY,NODES,DISK,MEMORY,CPUS[,SPINDLES][;SIZE,TYPE,KEY]..., "
                  "such as preferred,4,2t,64g,16.");
  }
  if (source.text_file) return read_text_file(*source.text_file, settings.load, output);
  if (source.allocator_file)
    return read_request_source(*source.allocator_file, settings.load, output);
  return loaded(
      fail("No backend selected! Exiting."),
      fmt::format(
          "Use -L on the master node, or -t FILE to read a snapshot. {} --help lists all sources.",
          output.role()));
}

HttpOptions http_options(const SourceSettings& source) {
  HttpOptions options;
  options.timeout = std::chrono::seconds(source.timeout_seconds);
  options.ca_file = source.rapi_ca_file;
  options.any_host_name = source.rapi_any_host_name;
  options.most_bytes = static_cast<std::size_t>(source.most_answer_bytes);
  return options;
}

Result<HttpOptions> rapi_options(const SourceSettings& source) {
  HttpOptions options = http_options(source);
  options.uses_netrc = true;
  options.own_certificate = own_certificate();
  if (source.rapi_user_file) {
    const auto text = read_input(*source.rapi_user_file, InvalidBytes::Keep);
    if (!text) return fail(text.error());
    std::istringstream words(*text);
    if (!(words >> options.user >> options.password)) {
      return fail("expected a user and a password, separated by a space",
                  {*source.rapi_user_file, 1, 1});
    }
    return options;
  }
  const char* user = std::getenv("BALLAST_RAPI_USER");
  const char* password = std::getenv("BALLAST_RAPI_PASSWORD");
  if (user != nullptr) options.user = user;
  if (password != nullptr) options.password = password;
  return options;
}

std::string shown_address(const std::string& address) {
  return is_rapi_folder(address) ? address : without_password(address);
}

Result<LuxiClient> connect_luxi(const SourceSettings& source) {
  return LuxiClient::connect(source.luxi_socket.value_or(""),
                             std::chrono::seconds(source.timeout_seconds),
                             static_cast<std::size_t>(source.most_answer_bytes));
}

Result<Snapshot> load_rapi(const std::string& address, const HttpOptions& options,
                           const LoadSettings& load) {
  return read_rapi(fetch_rapi(address, options), load.ignore_storage);
}

Result<Snapshot> load_luxi(LuxiClient& client, const LoadSettings& load) {
  auto answers = fetch_luxi(client, load.ignore_storage);
  if (!answers) return fail(std::move(answers.error()));
  return read_luxi(*answers, load.ignore_storage);
}

std::string luxi_hint(const SourceSettings& source) {
  const std::string given = source.luxi_socket.value_or("");
  return fmt::format(
      "Cannot connect to {}. Run the command as root on the master node, and check that "
      "ganeti-luxid is running.",
      given.empty() ? default_luxi_socket() : given);
}

std::string rapi_hint(const std::string& address) {
  std::error_code ignored;
  if (is_rapi_folder(address)) {
    return "A file:// address names a directory with the saved RAPI responses groups.json, "
           "nodes.json, instances.json and info.json.";
  }
  if (!std::filesystem::exists(address, ignored)) return "";
  return "The address names a local file, not a host. Read a text snapshot with -t.";
}

namespace {

std::string syntax_hint(const std::string& file, const Place& place) {
  if (place.line == 1 && place.column == 1) {
    return file + " must be an allocator request in JSON. Read a text snapshot with -t.";
  }
  return fmt::format("{}:{}:{}: the JSON is invalid or incomplete here.", file, place.line,
                     place.column);
}

OrExit<IallocatorDocument> read_document(std::string_view text, const std::string& path,
                                         const LoadSettings& load, std::int64_t static_kvm_memory,
                                         const RequestReading& how, Output& output) {
  IallocatorOptions options;
  options.is_replaced = how.is_replaced;
  options.tells_near_names = how.tells_near_names;
  options.prepare = how.prepare;
  options.static_kvm_memory = static_kvm_memory;
  options.ignore_storage = load.ignore_storage;
  options.default_storage = load.default_storage;
  auto document = read_iallocator(text, options);
  if (document) return std::move(*document);
  const Error& error = document.error();
  const std::string file = path == "-" ? "<stdin>" : path;
  if (error.place.file.empty() && error.place.line > 0) {
    return std::unexpected(
        output.with_hint(output.fail_with(error.message), syntax_hint(file, error.place)));
  }
  const Exit status = refuse_request(error.message, how, output);
  if (how.always_answer) return std::unexpected(status);
  return std::unexpected(output.with_hint(
      status,
      fmt::format("ballast-iallocator(5) describes the allocator request that {} must contain.",
                  file)));
}

}  // namespace

std::string inconsistency_text(const std::vector<std::string>& lines) {
  if (lines.empty()) return {};
  std::string text = "Warning: cluster has inconsistent data:\n";
  for (const std::string& line : lines) text += fmt::format("  - {}\n", line);
  return text + "\n";
}

Exit refuse_request(const std::string& message, const RequestReading& how, Output& output) {
  if (!how.always_answer) return output.fail_with(message);
  output.say(refusal_line(message));
  return ballast::cli::kDone;
}

OrExit<IallocatorDocument> read_request_file(const std::string& path, const LoadSettings& load,
                                             const RequestReading& how, Output& output) {
  auto text = read_input_raw(path);
  if (!text) return std::unexpected(output.fail_on_file(path, text.error()));
  auto document = read_document(*text, path, load, load.static_kvm_memory, how, output);
  if (!document) return document;
  for (const std::string& warning : document->snapshot.warnings)
    output.note(fmt::format("Warning: {}\n", warning));
  output.note(inconsistency_text(document->warnings));
  return document;
}

OrExit<Snapshot> read_request_source(const std::string& path, const LoadSettings& load,
                                     Output& output) {
  auto text = read_input_raw(path);
  if (!text) return std::unexpected(fail_on_opening(path, text.error(), output));
  auto document = read_document(*text, path, load, 0, {}, output);
  if (!document) return std::unexpected(document.error());
  // load_snapshot prints the warnings. htools prints them here too.
  if (!document->snapshot.cluster.has_storage) output.note(inconsistency_text(document->warnings));
  return std::move(document->snapshot);
}

}  // namespace ballast::ganeti::cli
