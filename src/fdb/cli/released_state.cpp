// SPDX-License-Identifier: BSD-2-Clause
// The released functions that write a state, as adapters for fdb/state.
#include "ballast/fdb/cli/reports.hpp"
#include "ballast/fdb/cli/run.hpp"
#include "fdb/state/documents.hpp"

namespace ballast::fdb {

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
