// SPDX-License-Identifier: BSD-2-Clause
// What the objects of Flux and Argo CD deploy, in one form.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kubectl/renderers.hpp"
#include "kubectl/secrets.hpp"

namespace ballast::kubectl::repo {

/// The values for Flux's ${NAME}.
struct Variables {
  std::map<std::string, std::string> known;
  std::map<std::string, std::string> encrypted;
  bool is_complete = true;  ///< all ConfigMaps and Secrets with values were found

  [[nodiscard]] bool empty() const { return is_complete && known.empty() && encrypted.empty(); }
  /// A variable whose value is not known stays in the text, and is noted in `origin`.
  [[nodiscard]] std::string substituted(std::string_view text, Origin& origin,
                                        Budget& budget) const;
};

/// A directory of the checkout, and how it is rendered.
struct Source {
  std::string directory;
  Words units;               ///< its build file, or else its manifests and kustomizations
  std::string name_space{};  ///< for the objects that have none
  doc::Tree edits{};         ///< for kustomize
  HelmRelease release{};     ///< for a chart
  Variables variables{};
};

struct Deployment {
  Origin origin;  ///< of what it deploys
  std::vector<Source> sources{};
  std::vector<Remote> remotes{};
  Objects generated{};  ///< the Applications of an ApplicationSet
  Words read{};
  std::vector<Identity> missing{};  ///< the objects that it needs, and that are not rendered yet
};

inline constexpr const char* kArgoSecretType = "argocd.argoproj.io/secret-type";

/// What a deployer can see.
struct Site {
  Checkouts& both;
  Checkout& checkout;
  const Documents& documents;  ///< those of its root
  bool follows_pointers;
  Budget& budget;
  Secrets& secrets;

  /// The directory for a path of the repository at `address`. None if that is another repository.
  [[nodiscard]] std::optional<std::string> local_directory(const std::string& address,
                                                           std::string_view path) const;
};

/// Each of these adds to a deployment that has the origin of the deployer itself.
void read_flux_kustomization(const doc::Tree& object, const Site& site, Deployment& deployment);
void read_helm_release(const doc::Tree& object, const Site& site, Deployment& deployment);
void read_application(const doc::Tree& object, const Site& site, Deployment& deployment);
void read_application_set(const doc::Tree& object, const Site& site, Deployment& deployment);

/// The entries of a mapping whose keys are among `keys`, which are separated by spaces.
doc::Tree only_keys(const doc::Tree& map, std::string_view keys);
inline std::string first_of(std::string text, std::string fallback) {
  return text.empty() ? std::move(fallback) : std::move(text);
}

/// The checkout stands for the default branch. Another revision is an input that cannot be read.
void note_revision(const std::string& revision, Origin& origin);

}  // namespace ballast::kubectl::repo
