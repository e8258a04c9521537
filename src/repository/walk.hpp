// SPDX-License-Identifier: BSD-2-Clause
// From one root, through its deployers, to the objects that they deploy.
#pragma once

#include <map>
#include <set>
#include <string>

#include "repository/deployment.hpp"
#include "repository/inputs.hpp"
#include "repository/selection.hpp"

namespace ballast::repo {

/// What the walks of both revisions share.
struct Workspace {
  Checkouts& both;
  const Inputs& inputs;
  std::string name_space;  ///< for charts without a deployer
  Budget& budget;
  Selection selection{both, budget};
  Sandbox sandbox{budget};
  Secrets secrets{};
  std::map<Chunk, Documents> parsed{};
  std::map<const Checkout*, Objects> clusters{};
  std::set<std::string> deployed_directories{};
  std::set<std::string> deployed_in_base{};  ///< the files that a deployer has taken
  std::set<std::string> releases_in_base{};  ///< by the labels of their deployers
  Documents* base_documents = nullptr;       ///< set while the head revision is rendered

  /// Whether the user has asked for this file, or a deployer that the user has asked for uses it.
  [[nodiscard]] bool is_in_scope(const std::string& file) const;
};

struct Walk {
  Revision revision;
  std::set<std::string> taken;    ///< the files that its deployers use
  std::set<std::string> managed;  ///< the directories of the kustomizations that they build
  /// For Selection::note_settings(), which must not learn of a walk that turns out to be no root.
  std::vector<std::pair<std::string, std::size_t>> settings;
};

Walk walk_from(const Source& source, const std::string& root, Checkout& checkout, Workspace& space);
Walk walk_from(const Documents& given, Checkout& checkout, Workspace& space);

/// Walks from every root of a revision. The base revision must come first.
Revision render_roots(Checkout& checkout, const Scope& scope, Workspace& space);

/// For a chart without a deployer.
HelmRelease assumed_release(const std::string& chart, Workspace& space);
/// A pipeline can combine the values files of such a chart, and add values of its own.
Omission layered_values(const std::string& chart, Checkout& checkout, Workspace& space);

/// The ways in which a chart without a deployer may be installed: each is a values file, or empty
/// for the chart's defaults. The result is the same for both revisions.
Words environments_of(const std::string& chart, Workspace& space);

}  // namespace ballast::repo
