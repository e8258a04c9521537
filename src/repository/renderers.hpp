// SPDX-License-Identifier: BSD-2-Clause
// kustomize and Helm. They run on a copy that holds only files of the checkout and refers to
// nothing else, so a pull request can make them neither read another file nor run a plugin. They
// download only for a chart or a kustomization that the user has named.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "repository/budget.hpp"
#include "repository/checkout.hpp"
#include "repository/documents.hpp"

namespace ballast::repo {

/// Texts by their paths.
using Stage = std::map<std::string, std::string>;

struct Rendered {
  Result<std::string> text{};
  std::string fingerprint{};  ///< of the command and its inputs
  bool lacks_renderer = false;
  Words read{};
  std::vector<Remote> remotes{};
  std::vector<Omission> omissions{};
};

/// Runs each distinct command once, so what two revisions share is rendered once.
class Sandbox {
 public:
  /// In an argument, this stands for the directory of the files.
  static constexpr std::string_view kRoot = "@/";

  explicit Sandbox(Budget& budget) : budget_(budget) {}

  /// Runs the first of the commands whose program is installed, and stores its result.
  void run(const Stage& files, const std::vector<Words>& commands, Rendered& result);

 private:
  Budget& budget_;
  std::map<std::string, std::pair<Result<std::string>, bool>> results_;
};

/// Whether a renderer would fetch this from the network, as opposed to reading it from the disk.
bool is_download(std::string_view address);

/// The hosts from which a named chart or kustomization may download. A runner can reach servers
/// that the author of a pull request cannot, so only the base revision chooses them.
class DownloadHosts {
 public:
  /// Until close(), this adds the host.
  bool admit(std::string_view address);
  void close() { is_closed_ = true; }

 private:
  std::set<std::string> hosts_;
  bool is_closed_ = false;
};

/// The files that a kustomization or a chart uses directly. A directory appears as its build file.
struct BuildInputs {
  Words resources;  ///< each adds objects of its own
  Words settings;   ///< each can change all objects
};

BuildInputs kustomization_inputs(Checkout& checkout, const std::string& file);
/// The templates, values and subcharts.
Words chart_files(Checkout& checkout, const std::string& directory);
/// The other files, if the templates read any.
Words chart_data(Checkout& checkout, const std::string& directory);

struct KustomizeJob {
  std::string directory;
  Words resources{};  ///< for a directory without a kustomization
  doc::Tree edits{};  ///< the fields that a deployer adds to the kustomization
  std::function<bool(const std::string& file)> includes{};  ///< selects the resources
  bool has_only_databases = false;  ///< broken parts of other applications are left out
  int plugin_depth = 0;             ///< above 0, it yields the settings of plugins
  DownloadHosts* hosts = nullptr;   ///< null if nothing is downloaded
};

Rendered run_kustomize(const KustomizeJob& job, Checkout& checkout, Sandbox& sandbox);
/// Applies the patches and images of `edits` to the output of a chart.
void post_render(const doc::Tree& edits, Sandbox& sandbox, Rendered& rendered);

struct HelmRelease {
  std::string name;
  std::string name_space;
  Words value_files{};          ///< paths in the checkout
  Words values{};               ///< texts, which override the files
  Words flags{};                ///< such as --set=a=1
  bool skips_defaults = false;  ///< the files replace the chart's values.yaml
  Objects post_renderers{};
  DownloadHosts* hosts = nullptr;
  bool is_installed =
      false;  ///< Helm itself installs it, whereas Argo CD and kustomize only render it
  bool is_upgrade = false;
  bool lacks_values = false;

  /// The files and texts as one mapping.
  [[nodiscard]] doc::Tree merged_values(Checkout& checkout) const;
};

Rendered run_helm(const std::string& directory, const HelmRelease& release, Checkout& checkout,
                  Sandbox& sandbox);

}  // namespace ballast::repo
