// SPDX-License-Identifier: BSD-2-Clause
// Both revisions as their deployers would render them, and what remains unread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "kubectl/checkout.hpp"
#include "kubectl/documents.hpp"

namespace ballast::kubectl::repo {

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
  [[nodiscard]] bool has_manifests() const {
    return !files.empty() || !kustomization.empty() || !base.empty();
  }
  /// Without a live cluster, nothing can be said about a database that the change does not reach.
  [[nodiscard]] bool skips_untouched() const {
    return !base.empty() && is_offline && cluster.empty();
  }
};

/// Builds a kustomization in place. This is not used for a revision that is compared.
using Kustomizer = std::function<Result<std::string>(const std::string& directory)>;

/// A part of the input whose effect is not known.
struct Gap {
  enum class Weight : std::uint8_t {
    Error,      ///< the change breaks the rendering of a database
    Removal,    ///< it removes something unreadable that may be a database
    Database,   ///< it shows signs of a database
    Review,     ///< it may concern a database
    Unrelated,  ///< it shows no such sign
    Untouched,  ///< the base revision has the same gap
  };
  Weight weight;
  std::string name;  ///< KIND/NAME; empty for the whole input
  std::string text;
  std::string name_space{};
};

/// `changes` points into the documents, so a copy would be invalid.
struct Reading {
  Checkouts both;
  std::deque<Checkout> named;  ///< those around the inputs that the user has named
  Revision base;
  Revision head;
  std::vector<ObjectChange> changes;
  std::vector<Gap> gaps;
  std::string warning;        ///< for standard error; may be empty
  bool has_database = false;  ///< a readable one, even if the change does not reach it
};

/// Fails if a file or a kustomization that the user has named cannot be read at all.
Status read_revisions(const Request& options, const Kustomizer& kustomize, Reading& reading);

struct Workspace;

/// Removes the objects that only seem to be added or removed because the other revision is broken.
void account_for_breakages(const Request& options, Reading& reading);
void account_for_remotes(const Request& options, Reading& reading);
/// Each changed file below `paths` was rendered, cannot affect a database, or becomes a gap.
void account_for_files(const Words& changed, const Words& paths, Workspace& workspace,
                       Reading& reading);

}  // namespace ballast::kubectl::repo
