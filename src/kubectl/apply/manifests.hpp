// SPDX-License-Identifier: BSD-2-Clause
// This directory predicts what applying the user's manifests does to the live objects. This header
// has the manifests, and the mistakes in them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "kubectl/apply/deployer.hpp"
#include "kubectl/client.hpp"
#include "kubectl/options.hpp"
#include "kubectl/read/user_crds.hpp"
#include "operators/input/validation.hpp"
#include "repository/repository.hpp"

namespace ballast::kubectl {

struct Manifest : repo::Document {
  std::string name_space{};             ///< where it will be applied; empty: in that of the context
  std::optional<doc::Tree> previous{};  ///< the same object in --previous
  SyncOptions sync_options{};           ///< its own, and those of its Application
  Words unfollowed{};                   ///< the settings of its deployer that are not simulated
  std::optional<doc::Tree> unfilled{};  ///< the object with its placeholders, if it had any
};

/// A document that may describe a cluster, but that cannot be parsed or has a misspelled type.
struct Unreadable {
  Error error;
  std::string text;
  std::string name_space{};
  std::string name{};  ///< KIND/NAME, if it has one
};

/// One revision. Other objects, including Secrets, are never sent to the server.
struct Rendering {
  std::vector<Manifest> manifests;
  std::vector<Deployer> deployers;  ///< those whose sources were not rendered
  std::vector<Unreadable> unreadable;
};

/// The databases of one environment.
struct Input {
  const repo::Reading* reading;
  std::shared_ptr<UserCrds> crds;
  std::string environment{};  ///< empty for the databases that have no namesake
  Rendering head{};
  Rendering base{};
};

/// The first has no environment, and holds all deployers and unreadable documents.
std::vector<Input> inputs_of(const Options& options, const repo::Reading& reading);

/// A repository can have several versions of a CRD. The one nearest to the database applies.
std::shared_ptr<UserCrds> crds_for(const Input& input, const repo::Origin& database);

// The mistakes in a manifest that show without an API server.

/// An error if the object seems to be meant as a cluster or a group, but its apiVersion or kind is
/// misspelled or missing, or if it has no name.
std::optional<Error> identity_error(const doc::Tree& object);

/// What the CRD rejects in a cluster or a group, but not in its earlier version `known`, which may
/// be null.
std::vector<operators::Violation> new_violations(const operators::Crd& crd, doc::Tree known,
                                                 doc::Tree object);

}  // namespace ballast::kubectl
