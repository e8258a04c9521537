// SPDX-License-Identifier: BSD-2-Clause
// Reads two revisions of a GitOps repository, and returns the objects that each of them deploys.
//
// A file name or a diff cannot tell what a change does to a database, because any file can be an
// input of kustomize or Helm. So both revisions are rendered as Flux or Argo CD would render them,
// and the results are compared. The files come from a pull request and are not trusted. This module
// knows nothing of plans, and never contacts a Kubernetes cluster.
//
// Take this repository, and a change that moves clusters/prod/db.yaml to archive/:
//
//     clusters/prod/flux-system/gotk-sync.yaml   Flux Kustomization "flux-system" of clusters/prod
//     clusters/prod/db.yaml                      Flux Kustomization "db" of apps/db
//     apps/db/kustomization.yaml, tidb.yaml      a TidbCluster
//     apps/web/...                               another application
//
// 1. checkout lists the files of both revisions. Every later read goes through it.
// 2. selection picks the files that mention a database, an operator or a deployer, and the
//    kustomizations and charts that include them. apps/web is left out while it is unchanged.
// 3. roots finds the directories that nothing else includes or deploys. That is clusters/prod in
//    the base revision, and also archive in the new one.
// 4. walk renders each root, and then the source of each deployer in the result. flux and argo
//    translate the deployers, and renderers runs kustomize and Helm. Each object gets an Origin:
//    the TidbCluster comes through "flux-system" and "db" before the change, and only "db" after
//    it.
// 5. documents pairs the objects of both revisions. deletion then says what the deployers do: since
//    "flux-system" has `prune: true`, it deletes "db", which deletes the TidbCluster.
// 6. gaps names what could not be rendered, such as a remote chart or a database in Terraform.
//    omission does the same for the inputs that a rendering had to leave out.
//
// Stages 2 to 4 repeat until the selection is complete, because only a rendered deployer shows
// which ConfigMaps it needs. The sandbox runs each distinct command once.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "repository/checkout.hpp"
#include "repository/documents.hpp"

namespace ballast::repo {

/// The plugin's options that say what to read.
struct Request {
  Words files;
  bool is_recursive = false;
  std::string kustomization;
  Words previous;       ///< the files or kustomizations of the base revision
  std::string base;     ///< the base revision in git, instead of `previous`
  std::string release;  ///< if not empty, a named chart is rendered as this release alone
  Words values;         ///< for that release, from the top of each revision's checkout
  std::string cluster;  ///< NAME or KIND/NAME; may be empty
  std::string name_space;
  bool is_offline = false;
  bool all_namespaces = false;  ///< -A or --offline was given

  [[nodiscard]] bool compares() const { return !previous.empty() || !base.empty(); }
  [[nodiscard]] bool names_inputs() const { return !files.empty() || !kustomization.empty(); }
  [[nodiscard]] bool has_manifests() const { return names_inputs() || !base.empty(); }
  /// Without a live cluster, there is nothing to say about a database that does not change.
  [[nodiscard]] bool skips_untouched() const {
    return !base.empty() && is_offline && cluster.empty();
  }
};

/// Builds a kustomization in place. This is not used for a revision that is compared.
using Kustomizer = std::function<Result<std::string>(const std::string& directory)>;

/// A part of the input whose effect is not known.
struct Gap {
  enum class Weight : std::uint8_t {
    Error,       ///< the change breaks the rendering of a database
    Removal,     ///< it removes something broken that may be a database
    Unreadable,  ///< it removes an unrendered database, or a rendered one is no longer rendered
    Review,      ///< it may affect a database that is not rendered
    Unrelated,   ///< nothing connects it with a database
    Untouched,   ///< the base revision has the same gap
  };
  Weight weight;
  std::string name;  ///< KIND/NAME; empty for the whole input
  std::string text;
  std::string name_space{};
};

/// Its members point into each other, so a copy would be invalid.
struct Reading {
  Checkouts both;
  std::deque<Checkout> named;  ///< those around the inputs that the user has named
  Revision base;
  Revision head;
  std::vector<ObjectChange> changes;
  std::vector<Gap> gaps;
  std::vector<Error> unused;  ///< what the user has named, but what has no Kubernetes object
  bool has_database = false;  ///< a rendered one, in either revision
  bool has_unrendered_database = false;
};

/// Fails if an input that the user has named cannot be read, or if the work exceeds the Budget.
Status read_revisions(const Request& options, const Kustomizer& kustomize, Reading& reading);

}  // namespace ballast::repo
