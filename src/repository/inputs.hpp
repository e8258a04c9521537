// SPDX-License-Identifier: BSD-2-Clause
// From the options to two checkouts, and to the places in them at which the reading starts.
#pragma once

#include "repository/budget.hpp"
#include "repository/repository.hpp"

namespace ballast::repo {

/// Where the reading of one revision starts.
struct Scope {
  Documents given{};                     ///< from the files and streams that the user has named
  Words paths{};                         ///< the parts of the checkout in which roots are searched
  std::vector<Incomplete> incomplete{};  ///< of the charts and kustomizations among `given`
};

struct Inputs {
  Scope base{};
  Scope head{};
  Words skipped{};  ///< the subdirectories with manifests that are not read without -R
  /// False if the revisions have no checkouts of their own in which a deployer's path could lie.
  bool follows_deployers = true;
};

/// Also sets the checkouts of `reading`.
Result<Inputs> read_inputs(const Request& options, const Kustomizer& kustomize, Budget& budget,
                           Reading& reading);

}  // namespace ballast::repo
