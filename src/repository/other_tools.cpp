// SPDX-License-Identifier: BSD-2-Clause
// The files of tools that are not run here, such as Terraform, Pulumi, Jsonnet, helmfile or a
// script. Their imports cannot be followed without running them, so a change may affect such a file
// if it is in the same language and project, or if it is data that the file could read.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "repository/gaps.hpp"

namespace ballast::repo {
namespace {

/// The extensions of the files that can import each other.
constexpr auto kLanguages = std::to_array<std::string_view>(
    {".tf .tfvars .tftpl .hcl", ".jsonnet .libsonnet", ".cue", ".dhall", ".k", ".pkl", ".nix",
     ".star", ".gotmpl", ".ts .js .mjs", ".py", ".go", ".cs", ".java"});
/// A directory with one of these holds a whole project.
constexpr std::string_view kProjectFiles =
    "Pulumi.yaml cdk8s.yaml cdktf.json jsonnetfile.json helmfile.yaml helmfile.yaml.gotmpl "
    "ansible.cfg Chart.yaml";
/// A file that deploys a manifest or a chart has one of these words.
constexpr std::string_view kDeployingWords =
    "helm kubectl kustomize kustomization chart manifest manifests releases pulumi importstr";
/// Deployers read these from the directories that they deploy.
constexpr std::string_view kDeployerSettings =
    ".argocd-source fleet.yaml .fleetignore .sourceignore";

class OtherTools {
 public:
  OtherTools(Workspace& space, Reading& reading)
      : space_(space),
        both_(space.both),
        reading_(reading),
        databases_(database_files_in(space.both, space.selection)) {}

  Words run() {
    for (const Checkout* checkout : {&both_.base, &both_.head}) {
      for (const auto& [path, file] : checkout->files()) {
        if (checkout == &both_.head || space_.selection.changed().contains(path))
          add_tool(path, *file);
      }
    }
    for (const RenderFailure& one : reading_.head.failures) {
      if (one.is_foreign && one.database_files == Words{one.origin.sources.back()})
        tools_.insert(one.database_files.front());
    }
    for (const std::string& file : space_.selection.changed()) {
      if (space_.is_in_scope(file)) judge(file);
    }
    if (!open_.empty())
      add_gap(reading_, {Gap::Weight::Review, "file/" + open_.front(),
                         fmt::format("Not read: the change to {} may affect a database{}.{}",
                                     listed(open_, 3),
                                     open_ == affected_ ? "" : " through " + listed(affected_, 2),
                                     kRenderingAdvice)});
    return definitions_;
  }

 private:
  [[nodiscard]] std::string texts_of(const std::string& file) const {
    return both_.base.text(file) + "\n" + both_.head.text(file);
  }

  [[nodiscard]] bool is_read(const std::string& file) const {
    return reading_.base.read.contains(file) || reading_.head.read.contains(file);
  }

  /// Whether a renderer or a deployer has the file, even if its effect on a database is none.
  [[nodiscard]] bool is_manifest(const std::string& file) const {
    return is_read(file) || is_kustomization(file) ||
           space_.selection.is_included(both_.base, file) ||
           space_.selection.is_included(both_.head, file) ||
           (type_of(file) == FileType::Manifest && is_object_text(texts_of(file)));
  }

  void add_tool(const std::string& path, File& file) {
    const FileType type = type_of(path);
    const bool is_changed = space_.selection.changed().contains(path);
    if (type == FileType::Inert || (type == FileType::Other && !is_changed) ||
        !space_.is_in_scope(path) || is_read(path) || reading_.base.left_out.contains(path) ||
        reading_.head.left_out.contains(path))
      return;
    if (file.mentions().database && defines_database(file.text())) {
      // A patch or a resource of a kustomization that was not built has a failure of its own.
      if (type == FileType::Manifest && !has_text(path, "templates/") && is_manifest(path)) return;
      append_once(definitions_, path);
      tools_.insert(path);
    } else if (type == FileType::Template || (is_changed && type != FileType::Other) ||
               has_text(path, "helmfile")) {
      // A script beside a rendered database matters only if it installs the chart of another one.
      if (reading_.has_database && is_script(path, file) &&
          !has_text(file.text(), "pingcap/tidb-cluster"))
        return;
      const bool installs = file.mentions().database_operator ||
                            (file.mentions().database && has_text(file.text(), "helm"));
      const bool cannot_deploy =
          path.ends_with(".json") || (type == FileType::Code && !is_deployment_code(path));
      const auto is_named = [&](std::string_view word) { return has_name(file.text(), word); };
      if (!cannot_deploy && !is_manifest(path) &&
          std::ranges::any_of(split(kDeployingWords, ' '), is_named) &&
          (installs || names_path_of(file.text(), databases_)))
        tools_.insert(path);
    }
  }

  [[nodiscard]] bool is_deployment_code(const std::string& file) const {
    return language_of(file) == nullptr || has_any(texts_of(file), "pulumi cdk8s cdktf") ||
           project_of(file);
  }

  static const std::string_view* language_of(std::string_view file) {
    return find_where(kLanguages,
                      [&](std::string_view one) { return is_one_of(extension_of(file), one); });
  }

  [[nodiscard]] std::optional<std::string> project_of(std::string path) const {
    while (!path.empty()) {
      path = directory_of(path);
      for (const std::string_view name : split(kProjectFiles, ' ')) {
        if (both_.head.files().contains(path_in(path, name)) ||
            both_.base.files().contains(path_in(path, name)))
          return path;
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] bool may_affect(const std::string& file, const std::string& tool) const {
    if (file == tool) return true;
    const auto project = project_of(tool);
    // The omissions of a chart cover its templates and its values.
    if (project && reading_.head.bare_charts.contains(path_in(*project, "Chart.yaml")))
      return directory_of(file) == *project &&
             is_one_of(name_of(file), "Chart.yaml requirements.yaml .helmignore");
    if (is_manifest(file) || (type_of(tool) == FileType::Code && !is_deployment_code(tool)))
      return false;
    const std::string_view* language = language_of(tool);
    if (language != nullptr && language == language_of(file))
      return is_within(file, project.value_or(""));
    if (!is_one_of(extension_of(file), ".yaml .yml .json .toml .ini .env .gotmpl .j2 .tpl .tmpl"))
      return false;
    const std::string text = texts_of(tool);
    if (has_name(text, name_of(file))) return true;
    if (file.starts_with(".git")) return false;
    if (project ? is_within(file, *project)
                : language != nullptr && directory_of(file) == directory_of(tool))
      return true;
    // A text template can get its variables from anywhere.
    File* data = both_.head.find(file) != nullptr ? both_.head.find(file) : both_.base.find(file);
    return std::ranges::any_of(doc::entries_of(&data->tree()), [&](const auto& entry) {
      return std::ranges::any_of(
          Words{"{{ ", "{{", "{{ .", "${", ".Values."},
          [&](const std::string& lead) { return has_name(text, lead + entry.first); });
    });
  }

  /// Whether a deployer that the repository does not show would read the file for a database.
  [[nodiscard]] bool configures_database(const std::string& file) const {
    if (is_read(file) || !has_any(name_of(file), kDeployerSettings)) return false;
    const auto is_affected = [&](const Document& one) {
      if (!is_database(one) || !one.origin.deployers.empty() || one.origin.is_given) return false;
      const std::string& source = one.origin.sources.back();
      if (!is_within(source, directory_of(file))) return false;
      const std::string relative(trimmed(source.substr(directory_of(file).size()), "/"));
      return !file.ends_with("ignore") || is_ignored(relative, both_.base.text(file)) !=
                                              is_ignored(relative, both_.head.text(file));
    };
    return std::ranges::any_of(reading_.base.documents, is_affected);
  }

  /// Without a deployer, a pipeline fills in the variables of a manifest, as envsubst does.
  [[nodiscard]] bool sets_database_variable(const std::string& file) const {
    return std::ranges::any_of(reading_.head.documents, [&](const Document& document) {
      return is_database(document) && document.origin.deployers.empty() &&
             !document.origin.is_given && has_text(document.text, "$") && !is_manifest(file) &&
             assignments_for(document.text, both_.base.text(file)) !=
                 assignments_for(document.text, both_.head.text(file));
    });
  }

  /// Whether the change removes the file, and no other file takes its place.
  [[nodiscard]] bool is_removed_definition(const std::string& file) const {
    const auto is_new = [&](const std::string& one) {
      return both_.head.find(one) != nullptr && !defines_database(both_.base.text(one));
    };
    return both_.head.find(file) == nullptr && contains(definitions_, file) &&
           (type_of(file) != FileType::Code || is_deployment_code(file)) &&
           std::ranges::none_of(definitions_, is_new);
  }

  /// Why a file that no other tool reads needs a review anyway. Empty if it does not.
  [[nodiscard]] std::string_view doubt_about(const std::string& file) const {
    if (is_read(file)) return "";
    if (contains(databases_, file) && reading_.head.left_out.contains(file))
      return "but no deployer of this repository includes it";
    if (configures_database(file)) return "which has settings for the deployment of a database";
    if (sets_database_variable(file)) return "which sets a variable of a database's manifest";
    if (type_of(file) != FileType::Manifest || is_kustomization(file)) return "";
    const std::string text = texts_of(file);
    if (!is_manifest(file))
      return has_any("\n" + text, "\ntikv: \nprocessCounts:")
                 ? "which may be the values of a database's chart"
                 : "";
    // Fleet, kapp-controller and others have objects with a path.
    const auto is_unknown = [](std::string_view api) {
      return has_text(api, ".") && !has_any(api, "k8s.io fluxcd.io argoproj.io");
    };
    return std::ranges::any_of(values_of(text, "apiVersion"), is_unknown) &&
                   names_path_of(text, databases_)
               ? "which may deploy a database with a tool that is not supported"
               : "";
  }

  void judge(const std::string& file) {
    std::string_view verb = "edits";
    if (both_.base.find(file) == nullptr) verb = "adds";
    if (both_.head.find(file) == nullptr) verb = "removes";
    const auto add = [&](Gap::Weight weight, std::string_view why) {
      add_gap(reading_, {weight, "file/" + file,
                         fmt::format("Not read: the change {} {}, {}.", verb, file, why)});
    };
    if ((verb == "removes" ? both_.base : both_.head).find(file)->is_external())
      return add(names_database(file) ? Gap::Weight::Review : Gap::Weight::Unrelated,
                 "a link or a submodule whose content is not in the checkout");
    if (type_of(file) == FileType::Inert) return;
    if (is_removed_definition(file))
      return add(Gap::Weight::Unreadable,
                 "which defines a database in a form that was not rendered");
    const bool has_own_gap = contains(reading_.gaps, "file/" + file, &Gap::name);
    const std::string* tool =
        tools_.contains(file)
            ? &file
            : find_where(tools_, [&](const std::string& one) { return may_affect(file, one); });
    if (tool != nullptr && !has_own_gap) {
      open_.push_back(file);
      append_once(affected_, *tool);
    } else if (const std::string_view why = doubt_about(file); !why.empty()) {
      add(Gap::Weight::Review, why);
    } else if (type_of(file) == FileType::Template && !is_manifest(file)) {
      add(Gap::Weight::Unrelated, "which is not a manifest");
    }
  }

  Workspace& space_;
  Checkouts& both_;
  Reading& reading_;
  Words databases_;              ///< the manifests and templates that define a database
  Words definitions_;            ///< the files that define one and were not rendered
  std::set<std::string> tools_;  ///< those, and the files that install a database or its operator
  Words open_;                   ///< the changed files that may affect one of tools_
  Words affected_;
};

}  // namespace

Words database_files_in(const Checkouts& both, const Selection& selection) {
  Words files;
  for (const Checkout* checkout : {&both.base, &both.head}) {
    for (const auto& [path, file] : checkout->files()) {
      if (selection.has(path) && file->mentions().database && declares_database(file->text()))
        append_once(files, path);
    }
  }
  return files;
}

bool names_path_of(std::string_view text, const Words& files) {
  std::set<std::string_view> paths;
  for (const char* key : {"path", "paths", "chart", "dir"}) {
    for (const std::string_view value : values_of(text, key)) paths.insert(trimmed(value, "./[]"));
  }
  // Elsewhere, only a word with a slash or an extension is taken for a path.
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find_first_of(" \t\r\n\"'=,()[]{}*\\"));
    if (has_any(word, "/ .y")) paths.insert(trimmed(word, "./"));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
  }
  paths.erase("");
  // The path can start at any directory, so it is compared with the end of a real one.
  return std::ranges::any_of(files, [&](std::string path) {
    for (; !path.empty(); path = directory_of(path)) {
      for (std::size_t start = 0; start < path.size();
           start = std::min(path.find('/', start), path.size()) + 1) {
        const std::string_view end = std::string_view(path).substr(start);
        if (paths.contains(end) && end != "templates") return true;
      }
    }
    return false;
  });
}

Words account_for_files(Workspace& space, Reading& reading) {
  return OtherTools(space, reading).run();
}

}  // namespace ballast::repo
