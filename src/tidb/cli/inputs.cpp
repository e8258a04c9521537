// SPDX-License-Identifier: BSD-2-Clause
#include "parts.hpp"

#include "ballast/core/input.hpp"
#include "ballast/operators/input/saved_input.hpp"

#include <fmt/format.h>
#include <string>
#include <utility>
#include <vector>

namespace ballast::tidb {

namespace {

/// Replaces a directory that kubectl ballast saved by its files. The user's own options win.
std::optional<Error> expand_saved_input(Settings& settings) {
  if (settings.current.size() != 1 || !operators::is_saved_input(settings.current.front()))
    return std::nullopt;
  auto saved = operators::read_saved_input(settings.current.front());
  if (!saved) return saved.error();
  if (saved->kind != "TidbCluster" && saved->kind != "Cluster") {
    return Error{fmt::format("this directory holds a {}; use hfdb for it", quoted(saved->kind)),
                 {settings.current.front(), 0, 0}};
  }
  settings.current = saved->current;
  settings.load.is_one_capture = true;
  if (settings.desired.empty()) {
    settings.load.is_accepted = true;
    settings.desired = saved->desired;
    settings.sets.insert(settings.sets.begin(), saved->sets.begin(), saved->sets.end());
  }
  for (auto [own, from] : {std::pair{&settings.kube, &saved->kube},
                           {&settings.pd, &saved->pd},
                           {&settings.nodes, &saved->nodes},
                           {&settings.volumes, &saved->volumes}}) {
    if (own->empty()) {
      *own = *from;
    } else {
      settings.load.is_one_capture = false;
    }
  }
  if (settings.name.empty()) settings.name = saved->name;
  if (settings.name_space.empty()) settings.name_space = saved->name_space;
  if (!settings.now) settings.now = saved->now;
  for (const auto& one : saved->assumptions) settings.assumptions.push_back({one.code, one.text});
  return std::nullopt;
}

}  // namespace

std::optional<Error> read_files(Settings& settings) {
  const std::vector<std::string> own_sets = settings.sets;
  if (auto error = expand_saved_input(settings)) return error;
  LoadRequest& load = settings.load;
  // The directory's own assignments are recorded from CommonSettings::saved_sets.
  load.sets = std::exchange(settings.sets, own_sets);
  load.object_name = settings.name;
  load.ns = settings.name_space;
  settings.plan.assume_healthy = settings.assume_healthy;
  settings.plan.allow_unsafe = settings.allow_unsafe;
  settings.plan.rate_mib = settings.rate_mib;
  settings.plan.parallel = settings.parallel;
  for (auto [files, into] : {std::pair{&settings.current, &load.current},
                             {&settings.desired, &load.desired},
                             {&settings.kube, &load.kube},
                             {&settings.pd, &load.pd},
                             {&settings.nodes, &load.nodes},
                             {&settings.volumes, &load.volumes}}) {
    for (const std::string& file : *files) {
      auto text = read_input(file);
      if (!text) return text.error();
      into->push_back({file == "-" ? "(standard input)" : file, std::move(*text)});
    }
  }
  return std::nullopt;
}

tl::expected<Loaded, std::vector<Diagnostic>> load_files(Settings& settings, bool is_rollback) {
  auto loaded = is_rollback ? load_way_back(settings.load) : load(settings.load);
  if (!loaded) return loaded;
  const Documents& written = is_rollback ? loaded->current_documents : loaded->desired_documents;
  for (const auto& one : written.repeated_keys)
    settings.assumptions.push_back({one.code, one.text});
  for (const auto& one : loaded->assumptions) settings.assumptions.push_back({one.code, one.text});
  return loaded;
}

Input input_of(const Loaded& loaded, const Settings& settings) {
  Input input;
  input.current = loaded.current;
  input.desired = loaded.desired;
  input.live = loaded.live;
  input.options = settings.plan;
  input.options.profile = loaded.profile;
  input.options.names = loaded.style;
  for (const Component c : kComponents) {
    if (!loaded.order[index_of(c)].empty()) input.options.order[c] = loaded.order[index_of(c)];
  }
  input.max_replicas = loaded.max_replicas;
  input.options.now = settings.now.value_or(input.live.newest);
  if (!settings.now && input.options.now == 0) input.options.now = operators::system_clock();
  return input;
}

}  // namespace ballast::tidb
