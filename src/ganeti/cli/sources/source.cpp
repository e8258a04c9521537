// SPDX-License-Identifier: BSD-2-Clause
#include "source.hpp"

#include "../../model/release.hpp"
#include "ballast/core/file.hpp"
#include "ballast/core/input.hpp"
#include "ballast/core/utf8.hpp"
#include "ballast/ganeti/backend/json/json.hpp"
#include "ballast/ganeti/backend/simulate/simulate.hpp"
#include "ballast/ganeti/backend/text/text.hpp"
#include "ballast/ganeti/cli/sources/allocator_source.hpp"
#include "ballast/ganeti/cli/sources/live_source.hpp"

#include <fmt/format.h>

#include <cstdlib>

namespace ballast::ganeti::cli {
namespace {

OrExit<Snapshot> read_text_file(const std::string& path, const LoadSettings& load, Output& output) {
  const auto content = read_input_raw(path);
  if (!content) return tl::unexpected(fail_on_opening(path, content.error(), output));
  if (first_invalid_utf8(*content) != std::string_view::npos)
    return tl::unexpected(fail_on_invalid_bytes(path, output));
  std::string hint;
  auto snapshot = read_text(*content, path, TextOptions{load.ignore_storage}, hint);
  if (!snapshot)
    return tl::unexpected(output.with_hint(fail_on_loading(snapshot.error(), output), hint));
  return std::move(*snapshot);
}

}  // namespace

std::string below_ganeti_root(std::string_view path) {
  const char* root = std::getenv("GANETI_ROOTDIR");  // NOLINT(concurrency-mt-unsafe)
  return fmt::format("{}{}", root == nullptr ? "" : root, path);
}

void follow_local_release(LoadSettings& load) {
  const auto version = read_file(below_ganeti_root("/var/lib/ganeti/ssconf_release_version"));
  if (!load.uncorrected_n1 && version && has_corrected_n1(*version)) load.corrected_n1 = true;
}

int fail_on_loading(const Error& error, Output& output) {
  if (!error.place.file.empty()) return output.fail_at(error);
  // The reference dies there.
  if (error.message.ends_with(json::kBadBytes))
    return output.fail(fmt::format("{}: {}\n", output.program(), error.message));
  return output.fail_with("failed to load data, aborting: " + error.message);
}

int fail_on_opening(const std::string& path, const FileError& error, Output& output) {
  return output.with_hint(fail_on_loading(Error{file_error_text(path, error), {}}, output),
                          file_hint(path, error));
}

int fail_on_invalid_bytes(const std::string& path, Output& output) {
  return output.with_hint(
      output.fail(fmt::format("{}: {}: {}\n", output.program(), path, json::kBadBytes)),
      "The file is not UTF-8 text. If it is in another encoding, convert it with iconv.");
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
    return tl::unexpected(status);
  }
  return {};
}

OrExit<Snapshot> read_source(const Settings& settings, Output& output) {
  const SourceSettings& source = settings.source;
  const auto loaded = [&output](Result<Snapshot> snapshot,
                                std::string_view hint = "") -> OrExit<Snapshot> {
    if (!snapshot)
      return tl::unexpected(output.with_hint(fail_on_loading(snapshot.error(), output), hint));
    return std::move(*snapshot);
  };
  if (!source.rapi_address.empty()) {
    const auto options = rapi_options(source);
    if (!options) return loaded(fail(options.error()));
    output.note(password_warning(source.rapi_address, *options));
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

}  // namespace ballast::ganeti::cli
