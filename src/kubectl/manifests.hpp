// SPDX-License-Identifier: BSD-2-Clause
// The user's manifests, and the mistakes in them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ballast/core/remark.hpp"
#include "ballast/operators/input/schema.hpp"
#include "kubectl/client.hpp"
#include "kubectl/deployer.hpp"
#include "kubectl/options.hpp"
#include "kubectl/user_crds.hpp"

namespace ballast::kubectl {

struct Manifest {
  doc::Tree object;
  /// As the user wrote it. kubectl reads YAML 1.1, so a reprinted document could mean something
  /// else.
  std::string text;
  std::vector<Remark> assumptions;
  std::string source{};                 ///< the kustomization or the template that rendered it
  std::string name_space{};             ///< where it will be applied; empty: in that of the context
  std::optional<doc::Tree> previous{};  ///< the same object in --previous
  SyncOptions sync_options{};           ///< its own, and those of its Application
  Words unfollowed{};                   ///< the settings of its deployer that are not simulated
};

/// A document that may describe a cluster, but that cannot be parsed or has a misspelled type.
struct Unreadable {
  Error error;
  std::string text;
  std::string name_space{};
  std::string name{};  ///< KIND/NAME, if it has one
};

/// One revision. Other objects, including Secrets, are dropped and never sent to the server.
struct Rendering {
  std::vector<Manifest> manifests;
  std::vector<Deployer> deployers;
  Objects holders;  ///< Namespaces and CRDs, without their specs; clusters are deleted with them
  std::vector<Unreadable> unreadable;
  Words skipped;  ///< the subdirectories with manifests that were not read without -R
  UserCrds crds;
};

struct Input {
  Rendering head;  ///< of -f or -k
  Rendering base;  ///< of --previous
};

/// Fails if a file or a kustomization cannot be read at all.
Result<Input> read_manifests(const Options& options, Client& client);

// The mistakes in a manifest that show without an API server.

/// An error if the object seems to be meant as a cluster or a group, but its apiVersion or kind is
/// misspelled or missing, or if it has no name.
std::optional<Error> identity_error(const doc::Tree& object);

/// What the CRD rejects in a cluster or a group, but not in its earlier version `known`, which may
/// be null.
std::vector<operators::Violation> new_violations(const operators::Crd& crd, doc::Tree known,
                                                 doc::Tree object);

}  // namespace ballast::kubectl
