// SPDX-License-Identifier: BSD-2-Clause
// What the objects of Flux and Argo CD deploy, in one form.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "repository/renderers.hpp"
#include "repository/secrets.hpp"

namespace ballast::repo {

/// The values for Flux's ${NAME}.
struct Variables {
  std::map<std::string, std::string> known;
  std::map<std::string, std::string> encrypted;
  std::set<std::string> doubtful;  ///< known, but an object that was not found can override them
  Words missing;  ///< the ConfigMaps and Secrets with values that were not found, in order

  [[nodiscard]] bool empty() const { return missing.empty() && known.empty() && encrypted.empty(); }
  /// A variable whose value is not known stays in the text, and is noted in `origin`.
  [[nodiscard]] std::string substituted(std::string_view text, Origin& origin,
                                        Budget& budget) const;
};

/// A directory of the checkout, and how it is rendered.
struct Source {
  std::string directory;
  Words files;               ///< its build file, or else its manifests and kustomizations
  std::string name_space{};  ///< for the objects that have none
  doc::Tree edits{};         ///< for kustomize
  HelmRelease release{};     ///< for a chart
  Variables variables{};
  std::function<bool(const std::string& file)> is_excluded = [](const std::string&) {
    return false;
  };
  std::vector<Omission> omissions{};  ///< besides those of its deployer
};

struct Deployment {
  Origin origin;  ///< of what it deploys; the last of its deployers is this one
  std::vector<Source> sources{};
  std::vector<Remote> remotes{};
  Objects generated{};  ///< the Applications of an ApplicationSet
  Words read{};
  std::vector<Identity> missing{};  ///< the objects that it needs, and that are not rendered yet
};

/// What a deployer can see.
struct Context {
  Checkouts& both;
  Checkout& checkout;
  const Documents& documents;                             ///< those of its root
  std::function<const doc::Tree*(const Identity&)> find;  ///< one of these; null if there is none
  bool follows_deployers;
  Budget& budget;
  Secrets& secrets;
  std::map<const Checkout*, Objects>& clusters;  ///< the results of registered_clusters()

  /// The directory for a path of the repository at `address`. None if that is another repository.
  [[nodiscard]] std::optional<std::string> local_directory(const std::string& address,
                                                           std::string_view path) const;
  /// The checkout stands for the default branch of its own repository. Notes any other source.
  void note_source(const std::string& address, const std::string& revision, Origin& origin) const;
};

/// Each of these adds to a deployment that has the origin of the deployer itself.
void read_flux_kustomization(const doc::Tree& object, const Context& context,
                             Deployment& deployment);
void read_helm_release(const doc::Tree& object, const Context& context, Deployment& deployment);
void read_application(const doc::Tree& object, const Context& context, Deployment& deployment);
void read_application_set(const doc::Tree& object, const Context& context, Deployment& deployment);

/// The Secrets with which the checkout registers Kubernetes clusters in Argo CD, as the parameters
/// of its cluster generator.
const Objects& registered_clusters(const Context& context, Checkout& checkout);

inline constexpr const char* kResourcesFinalizer = "resources-finalizer.argocd.argoproj.io";

/// The entries of a mapping whose keys are among `keys`, which are separated by spaces.
doc::Tree only_keys(const doc::Tree& map, std::string_view keys);

}  // namespace ballast::repo
