// SPDX-License-Identifier: BSD-2-Clause
#include "repository/repository.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "repository/gaps.hpp"
#include "repository/inputs.hpp"

namespace ballast::repo {
namespace {

/// Selects what the rendered objects show to be needed too.
void select_dependents(const Reading& reading, Selection& selection) {
  for (const ObjectChange& change : reading.changes) {
    const Identity id = identity_of(change.latest().object);
    if (is_one_of(id.kind, "ConfigMap Secret OCIRepository HelmRepository HelmChart"))
      selection.select_deployers_of(id.name);
    // Another file may still define a removed object.
    if (change.after == nullptr && is_related_kind(id.kind)) selection.select_definitions(id);
  }
  // A HelmRelease that has a chartRef need not name the operator or the database itself.
  for (const Document& one : reading.head.documents) {
    if (names_database(text_at(one.object, {"spec", "url"})))
      selection.select_deployers_of(object_name(one.object));
  }
}

void render_revisions(const Inputs& inputs, Workspace& space, Reading& reading) {
  Selection& selection = space.selection;
  std::size_t rendered = 0;
  do {
    rendered = selection.size();
    space.deployed_in_base.clear();
    space.clusters.clear();
    space.base_documents = nullptr;
    reading.base = render_roots(space.both.base, inputs.base, space);
    space.base_documents = &reading.base.documents;
    reading.head = render_roots(space.both.head, inputs.head, space);
    reading.changes = changed_objects(reading.base.documents, reading.head.documents);
    select_dependents(reading, selection);
    selection.update();
  } while (selection.size() > rendered && space.budget.status());
}

/// The Secrets of both revisions apply to both, so that a stand-in makes up no change.
void hide_copied_secrets(Reading& reading, Secrets& secrets) {
  for (const Revision* revision : {&reading.base, &reading.head}) {
    for (const Document& one : revision->documents) {
      if (text_at(one.object, {"kind"}) == "Secret") secrets.add_secret(one.object);
    }
  }
  for (Revision* revision : {&reading.base, &reading.head}) {
    for (Document& one : revision->documents) {
      if (is_database(one) && secrets.hide_copies(one.object, ""))
        one.text = doc::emit_json(one.object) + "\n";
    }
  }
}

}  // namespace

Status read_revisions(const Request& options, const Kustomizer& kustomize, Reading& reading) {
  Budget budget;
  const Result<Inputs> inputs = read_inputs(options, kustomize, budget, reading);
  if (!inputs) return budget.status().and_then([&]() -> Status { return fail(inputs.error()); });
  Workspace space{reading.both, *inputs, options.name_space, budget};
  space.selection.update();
  // Only git lists all files at once, and only a live cluster can have a database that none shows.
  if (!options.skips_untouched() || space.selection.mentions_database())
    render_revisions(*inputs, space, reading);
  if (Status within = budget.status(); !within) return within;
  for (const std::string& path : reading.head.read) {
    if (File* file = reading.both.head.find(path); file != nullptr && file->is_bulk())
      return fail(
          fmt::format("a chart or a kustomization needs this file, but it is larger than {} MiB",
                      kBulkMib),
          Place{reading.both.head.shown(path)});
  }
  reading.has_database = std::ranges::any_of(reading.base.documents, is_database) ||
                         std::ranges::any_of(reading.head.documents, is_database);
  if (options.compares()) hide_copied_secrets(reading, space.secrets);
  account_for_gaps(options, space, reading);
  if (options.compares() && !inputs->skipped.empty())
    reading.gaps.push_back(
        {Gap::Weight::Review, "",
         fmt::format("Not read: {}. Add -R to include subdirectories.", listed(inputs->skipped))});
  return reading.both.head.status().and_then([&] { return reading.both.base.status(); });
}

}  // namespace ballast::repo
