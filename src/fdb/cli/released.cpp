// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include "ballast/fdb.hpp"
#include "core/collect.hpp"
#include "fdb/cli/present.hpp"
#include "fdb/cli/reports.hpp"
#include "fdb/cli/run.hpp"
#include "fdb/cli/settings.hpp"
#include "fdb/state/documents.hpp"
#include "report/verdict/consequences.hpp"

namespace ballast::fdb {

operators::OrLines<plan::Plan> plan_from_words(const std::vector<std::string>& words,
                                               bool is_way_back) {
  return operators::library_plan(*make_frontend(), words, {}, is_way_back);
}

std::vector<CodedText> lost_for_good(const plan::Plan& plan) { return report::undo_notes(plan); }

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  return operators::plan_change_with(*make_frontend(), request);
}

std::vector<cli::Option> option_table(Settings& settings) {
  return cli::subcommand_options(option_rows(settings));
}

void settle(Settings& s) {
  if (!s.current.empty()) s.load.current = s.current.back();
  if (!s.desired.empty()) s.load.desired = s.desired.back();
  s.load.sets = s.sets;
  s.load.kube = s.kube;
  s.load.pod_files = s.kube.size();
  for (const auto* more : {&s.nodes, &s.volumes}) {
    for (const std::string& file : *more) append_once(s.load.kube, file);
  }
  s.load.name = s.name;
  s.load.name_space = s.name_space;
  s.load.now = s.now;
  s.load.clock = operators::system_clock();
  s.plan.assume_healthy = s.assume_healthy;
  s.plan.allow_unsafe = s.allow_unsafe;
  s.plan.drained_nodes = s.drain.nodes;
  s.plan.drained_zones = s.drain.zones;
  s.plan.drained_node_labels = s.drain.node_labels;
  s.plan.spreads_by_class = s.by_class;
  s.plan.rate_mib = s.rate_mib;
  s.plan.parallel = static_cast<int>(s.parallel);
}

std::string drain_to_text(const Drain& drain) { return drained_groups_table(drain); }

std::vector<CodedText> drain_notes(const Drain& drain) { return tolerance_notes(drain); }

StateFiles state_files(const Loaded& loaded, const World& world) {
  const auto files = state_of_worlds({&loaded, 1}, {&world, 1}).files;
  return {
      .cluster = files.at(0).second, .objects = files.at(1).second, .database = files.at(2).second};
}

doc::Tree objects_node(const Loaded& loaded, const World& world) {
  operators::StateWriter writer(loaded.objects);
  write_objects(world, std::identity(), writer);
  return kube::list_of(std::move(writer).finish());
}

doc::Tree database_node(const Loaded& loaded, const World& world) {
  return database_document(loaded.status_document, world);
}

doc::Tree configuration_node(const DatabaseConfiguration& configuration) {
  return configuration_document(configuration);
}

doc::Tree status_node(const World& world, bool as_map) { return resource_status(world, as_map); }

doc::Tree cluster_node(const World& world, const doc::Tree& spec, bool as_map) {
  return resource_document(world, spec, as_map);
}

}  // namespace ballast::fdb
