// SPDX-License-Identifier: BSD-2-Clause
#include "plugin_errors.hpp"

#include <array>
#include <filesystem>
#include <utility>

namespace ballast::operators {
namespace {

using Rewording = std::pair<std::string_view, std::string_view>;

constexpr auto kCapturedFiles = std::to_array<Rewording>({
    {"current.json", "the live object"},
    {"desired.json", "the desired object"},
    {"kube.json", "the cluster's resources"},
    {"nodes.json", "the nodes"},
    {"pvs.json", "the volumes"},
    {"status.json", "the output of fdbcli"},
    {"pd-", "the output of pd-ctl"},
});

constexpr auto kPluginAdvice = std::to_array<Rewording>({
    {"give a FoundationDBCluster with a status, or its pods with --kube",
     "check that the operator has created the cluster"},
    {"give the pods with --kube", "check that you may list pods"},
    {"give the nodes with --nodes", "check that you may list nodes, and omit --no-nodes"},
});

}  // namespace

Diagnostic for_plugin_user(Diagnostic diagnostic) {
  const std::string file = std::filesystem::path(diagnostic.place.file).filename().string();
  for (const auto& [name, content] : kCapturedFiles) {
    // Only the errors of reading have a line. A file that cannot be written is the user's own.
    if (file.starts_with(name) && diagnostic.place.line != 0)
      diagnostic.place = Place{std::string(content)};
  }
  for (const auto& [advice, instead] : kPluginAdvice) {
    if (const std::size_t at = diagnostic.message.find(advice); at != std::string::npos)
      diagnostic.message.replace(at, advice.size(), instead);
  }
  if (diagnostic.path == "--current") diagnostic.path = "-";
  return diagnostic;
}

}  // namespace ballast::operators
