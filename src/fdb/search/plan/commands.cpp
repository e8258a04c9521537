// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/shell.hpp"
#include "parts.hpp"

namespace ballast::fdb {

namespace {

/// fdbcli removes double quotes, ends a command at a semicolon and ends a word at a space. The JSON
/// of the regions must remain one word whatever the IDs of the data centers are.
std::string escaped_configuration(std::string_view configuration) {
  const std::size_t regions = configuration.find("regions=[");
  const std::size_t regions_end = configuration.rfind(']');
  std::string text;
  for (std::size_t i = 0; i < configuration.size(); ++i) {
    const char c = configuration[i];
    const bool is_in_regions = regions < i && i < regions_end;
    if (c == '"' || c == '\\' || c == ';' || (c == ' ' && is_in_regions)) text += '\\';
    text += c;
  }
  return text;
}

}  // namespace

std::string label_selector(const Cluster& snapshot) {
  const std::string selector = joined(snapshot.spec.match_labels, ",", [](const auto& label) {
    return shell_word(label.first) + "=" + shell_word(label.second);
  });
  return selector.empty() ? "foundationdb.org/fdb-cluster-name=" + shell_word(snapshot.name)
                          : selector;
}

void add_commands(const Cluster& snapshot, const TraceStep& step, plan::Step& out) {
  const std::string kubectl = "kubectl -n " + shell_word(snapshot.name_space) + " ";
  const std::string selector = label_selector(snapshot);
  for (const std::string& command : step.commands) {
    const std::string text = step.action == Action::ConfigureDatabase
                                 ? "configure " + escaped_configuration(command)
                                 : command;
    out.commands.push_back({plan::CommandUse::Hand, "fdbcli --exec " + shell_quoted(text)});
  }
  const auto watch = [&](std::initializer_list<Action> actions, const std::string& command) {
    if (contains(actions, step.action)) out.commands.push_back({plan::CommandUse::Watch, command});
  };
  watch({Action::MarkForRemoval, Action::AddProcessGroup, Action::SetStatus},
        kubectl + "get foundationdbcluster " + shell_word(snapshot.name) + " -o yaml");
  watch({Action::CreatePvc}, kubectl + "get pvc -l " + selector);
  watch({Action::CreatePod, Action::DeletePod, Action::DeleteResources},
        kubectl + "get pods -l " + selector);
  watch({Action::UpdateConfigMap, Action::CreateConfigMap},
        kubectl + "get configmap " + shell_word(config_map_name(snapshot.name)) + " -o yaml");
  watch({Action::Exclude, Action::KillProcesses, Action::ConfigureDatabase},
        "fdbcli --exec 'status details'");
}

}  // namespace ballast::fdb
