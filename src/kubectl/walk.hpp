// SPDX-License-Identifier: BSD-2-Clause
// From the roots of a revision, through its deployers, to the objects that it deploys.
#pragma once

#include <map>
#include <set>
#include <string>

#include "kubectl/deployment.hpp"
#include "kubectl/reach.hpp"

namespace ballast::kubectl::repo {

/// Where the reading of one revision starts.
struct Scope {
  Documents given{};  ///< from the files and streams that the user has named
  Words paths{};      ///< the parts of the checkout in which roots are searched
};

/// What the walks of both revisions share.
struct Workspace {
  Checkouts& both;
  bool follows_pointers;
  bool has_one_path;  ///< the roots are named from that path on, which may differ between revisions
  std::string name_space;  ///< for charts without a deployer
  Budget& budget;
  Reach reach{both};
  Sandbox sandbox{budget};
  Secrets secrets{};
  std::map<Chunk, Documents> parsed{};
  std::map<Identity, std::set<std::string>> targets{};  ///< the directories of each deployer
  std::set<std::string> deployed_in_base{};             ///< the files that a deployer has taken
};

/// Renders the selected files, and selects those that turn out to be needed too. The base revision
/// must come first.
Revision walk(Checkout& checkout, const Scope& scope, Workspace& workspace);

}  // namespace ballast::kubectl::repo
