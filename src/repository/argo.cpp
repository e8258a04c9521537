// SPDX-License-Identifier: BSD-2-Clause
// Argo CD's Applications.
#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "repository/deployment.hpp"

namespace ballast::repo {
namespace {

using doc::Tree;

constexpr std::string_view kKustomizeKeys =
    "namePrefix nameSuffix namespace commonLabels commonAnnotations patches components replicas "
    "images";

/// For each tool, the settings that are applied here or that have no effect on a database.
constexpr auto kSourceKeys = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"helm",
     "releaseName namespace valueFiles ignoreMissingValueFiles values valuesObject parameters "
     "fileParameters passCredentials skipTests skipSchemaValidation version"},
    {"kustomize", kKustomizeKeys},
    {"directory", "recurse include exclude"},
});

/// A pattern can list alternatives, as in {a.yaml,b/*}.
bool matches_alternative(const std::string& pattern, const std::string& path) {
  const std::size_t open = pattern.find('{');
  const std::size_t close = pattern.find('}', open);
  if (close == std::string::npos) return ::fnmatch(pattern.c_str(), path.c_str(), 0) == 0;
  return std::ranges::any_of(
      split(std::string_view(pattern).substr(open + 1, close - open - 1), ','),
      [&](std::string_view one) {
        const std::string chosen =
            fmt::format("{}{}{}", pattern.substr(0, open), one, pattern.substr(close + 1));
        return ::fnmatch(chosen.c_str(), path.c_str(), 0) == 0;
      });
}

Words directory_files(const Tree& settings, const std::string& directory, Checkout& checkout) {
  return filtered(checkout.below(directory), [&](const std::string& path) {
    const std::string relative = path.substr(directory.empty() ? 0 : directory.size() + 1);
    return type_of(path) == FileType::Manifest && !is_kustomization(path) && !is_chart(path) &&
           (doc::is_true(settings.find("recurse")) || !has_text(relative, "/")) &&
           matches_alternative(first_of(text_at(settings, {"include"}), "*"), relative) &&
           !matches_alternative(text_at(settings, {"exclude"}), relative) &&
           !has_text(checkout.text(path), "+argocd:skip-file-rendering");
  });
}

Tree application_edits(const Tree& settings) {
  Tree edits = only_keys(settings, kKustomizeKeys);
  if (settings.find("images") == nullptr) return edits;
  edits.set("images", doc::to_list(doc::items_of(settings.find("images")), [](const Tree& one) {
              // An override is [OLD=]NEW[:TAG].
              const std::string_view text = one.text();
              const ImageName image = split_image_name(text.substr(text.find('=') + 1));
              const auto word = [](std::string_view part) {
                return Tree::string(std::string(part));
              };
              return Tree::map(
                  {{"name", word(split_image_name(text.substr(0, text.find('='))).untagged())},
                   {"newName", word(image.untagged())},
                   {"newTag", word(image.tag.value_or(""))},
                   {"digest", word(image.digest)}});
            }));
  return edits;
}

HelmRelease application_release(const Tree& object, const Tree& helm,
                                const std::optional<std::string>& chart, const Context& context,
                                Origin& origin) {
  HelmRelease release{first_of(text_at(helm, {"releaseName"}), object_name(object)),
                      first_of(text_at(helm, {"namespace"}),
                               text_at(object, {"spec", "destination", "namespace"}))};
  // The release of a generated Application can depend on a cluster that only Argo CD knows.
  if (has_text(release.name, "{{")) release.name = "release-name";
  for (const Tree& file : doc::items_of(helm.find("valueFiles"))) {
    // A plugin of Helm reads a file such as secrets://FILE, or secrets+age-import://KEY?FILE.
    const bool has_scheme = has_text(file.text(), "://");
    std::string name = file.text().substr(has_scheme ? file.text().find("://") + 3 : 0);
    if (has_scheme) name.erase(0, name.find('?') + 1);
    // Both /FILE and $SOURCE/FILE start at the root of a repository.
    const bool is_from_root =
        (name.starts_with('$') && !has_text(name.substr(0, name.find('/')), "ARGOCD_")) ||
        name.starts_with('/');
    if (is_from_root) name.erase(0, name.find('/') + 1);

    const auto start = is_from_root ? "" : chart;
    const auto path = start ? resolved(*start, name) : std::nullopt;
    const bool exists = path && context.checkout.find(*path) != nullptr;
    if (!path || has_scheme || (!exists && is_computed(file.text()))) {
      origin.leave_out({"the values in " + without_passwords(file.text()),
                        path ? Words{pattern_of(*start, name)} : Words()});
    } else if (exists || !doc::is_true(helm.find("ignoreMissingValueFiles"))) {
      release.value_files.push_back(*path);
    }
  }
  const Tree* values = helm.find("valuesObject");
  release.values.push_back(values != nullptr ? doc::emit_yaml(*values) : text_at(helm, {"values"}));
  for (const Tree& one : doc::items_of(helm.find("parameters"))) {
    const std::string value = text_at(one, {"value"});
    release.flags.push_back(fmt::format(
        "--set{}={}={}", doc::is_true(one.find("forceString")) ? "-string" : "",
        text_at(one, {"name"}), value.starts_with('{') ? value : replaced_all(value, ",", "\\,")));
  }
  for (const Tree& one : doc::items_of(helm.find("fileParameters"))) {
    const std::string path = resolved(chart.value_or(""), text_at(one, {"path"})).value_or("");
    if (is_computed(path)) origin.leave_out({"the value in " + path, {pattern_of("", path)}});
    release.flags.push_back(
        fmt::format("--set-literal={}={}", text_at(one, {"name"}), context.checkout.text(path)));
  }
  return release;
}

/// Files in the directory of a source can override its settings.
Tree with_overrides(Tree source, const std::string& directory, const Tree& object,
                    const Context& context, Deployment& deployment) {
  for (const std::string& name : {std::string(".argocd-source.yaml"),
                                  fmt::format(".argocd-source-{}.yaml", object_name(object))}) {
    File* file = context.checkout.find(path_in(directory, name));
    if (file == nullptr) continue;
    source = doc::merged(source, only_keys(file->tree(), "helm kustomize directory plugin"));
    deployment.read.push_back(path_in(directory, name));
  }
  return source;
}

void add_application_source(const Tree& object, Tree source, const Context& context,
                            Deployment& deployment) {
  const std::string address = text_at(source, {"repoURL"});
  const std::string chart = text_at(source, {"chart"});
  const std::string path = text_at(source, {"path"});
  const std::string revision = text_at(source, {"targetRevision"});
  if (chart.empty() && path.empty() && source.find("ref") != nullptr)
    return context.note_source(address, revision, deployment.origin);
  const bool is_template = has_text(path, "{{");
  const auto directory =
      !chart.empty() || (address.empty() && path.empty())
          ? std::nullopt
          : context.local_directory(
                address, is_template ? directory_of(path.substr(0, path.find("{{"))) : path);
  if (directory)
    source = with_overrides(std::move(source), *directory, object, context, deployment);
  const HelmRelease release = application_release(object, doc::value_at(source, {"helm"}),
                                                  directory, context, deployment.origin);
  for (const auto& [tool, keys] : kSourceKeys) {
    for (const Omission& setting :
         other_settings(doc::value_at(source, {tool}), keys, qualified_name(object)))
      deployment.origin.leave_out(setting);
  }
  if (directory && source.find("plugin") != nullptr)
    deployment.origin.leave_out(
        {"the plugin of " + qualified_name(object), {pattern_of(path, "**")}});

  const Words files = directory ? context.checkout.below(*directory) : Words();
  const bool is_rendered = directory && !is_template && source.find("plugin") == nullptr;
  const auto has_unread_database = [&](const std::string& file) {
    return (is_rendered ? file.ends_with("sonnet") : type_of(file) != FileType::Inert) &&
           context.checkout.find(file)->mentions().database;
  };
  if (const bool has_database = std::ranges::any_of(files, has_unread_database);
      has_database || !is_rendered) {
    append_all(deployment.read, release.value_files);
    Tree settings = Tree::map(doc::entries_of(&source));
    settings.erase("targetRevision");
    settings.set("application",
                 only_keys(doc::value_at(object, {"spec"}), "destination syncPolicy"));
    deployment.remotes.push_back(
        {qualified_name(object), chart.empty() ? object_namespace(object) : release.name_space,
         directory ? path : first_of(chart, path_in(address, path)), revision,
         release.merged_values(context.checkout), settings, !chart.empty(), has_database});
  }
  if (!directory || !is_rendered) return;
  context.note_source(address, revision, deployment.origin);
  // The settings of a tool select it. Otherwise, a kustomization wins over a chart.
  std::string build_file =
      source.find("directory") == nullptr ? context.checkout.build_file(*directory) : "";
  if (const std::string about = path_in(*directory, "Chart.yaml");
      source.find("helm") != nullptr && context.checkout.find(about) != nullptr)
    build_file = about;
  deployment.sources.push_back(
      {*directory,
       build_file.empty()
           ? directory_files(doc::value_at(source, {"directory"}), *directory, context.checkout)
           : Words{build_file},
       text_at(object, {"spec", "destination", "namespace"}),
       application_edits(doc::value_at(source, {"kustomize"})), release});
}

/// Patterns for the files that the text of a templatePatch names.
Words patched_files(std::string_view patch) {
  Words patterns;
  for (const std::string_view line : split(patch, '\n')) {
    for (const std::string_view item : split(line, ',')) {
      const std::string_view name = trimmed(item.substr(item.find_last_of("/[:") + 1), " -'\"]}");
      if (type_of(name) == FileType::Manifest) patterns.push_back(pattern_of("**", name));
    }
  }
  if (patterns.empty() && has_text(patch, "valueFiles")) patterns.emplace_back("**.y*ml");
  return patterns;
}

/// Empty for the Kubernetes cluster in which Argo CD runs.
std::string destination_of(const Tree& spec, const Context& context) {
  const std::string server = text_at(spec, {"destination", "server"});
  const std::string name = text_at(spec, {"destination", "name"});
  if (name == "in-cluster" || has_text(server, "//kubernetes.default.svc")) return "";
  // One Application may use the name of a cluster, and another its address.
  const Tree* known =
      find_where(registered_clusters(context, context.checkout),
                 [&](const Tree& one) { return text_at(one, {"server"}) == server; });
  const std::string cluster =
      without_passwords(known != nullptr ? text_at(*known, {"name"}) : name + server);
  return cluster.substr(has_text(cluster, "://") ? cluster.find("://") + 3 : 0);
}

}  // namespace

void read_application(const Tree& object, const Context& context, Deployment& deployment) {
  const Tree& spec = doc::value_at(object, {"spec"});
  Origin& origin = deployment.origin;
  origin.destination = first_of(destination_of(spec, context), origin.destination);
  Owner& owner = origin.deployers.back();
  const Tree& automated = doc::value_at(spec, {"syncPolicy", "automated"});
  if (!doc::is_true(automated.find("prune")) ||
      doc::value_at(automated, {"enabled"}).as_bool() == false)
    owner.pruning = Deletion::OnRequest;
  // The finalizer can end in /foreground or /background.
  owner.cascades = std::ranges::any_of(
      doc::items_of(object.at({"metadata", "finalizers"})),
      [](const Tree& one) { return one.text().starts_with(kResourcesFinalizer); });
  origin.sync_options = mapped(doc::items_of(spec.at({"syncPolicy", "syncOptions"})), &Tree::text);
  if (const Tree* parameters = object.find("parameters")) {
    origin.opaque["the parameters of its Application"] = parameters->text();
    origin.leave_out({"the expressions in the template of " + text_at(object, {"set"}),
                      patched_files(text_at(object, {"patch"}))});
  }
  // Another expression can rename the Application, which deletes it.
  if (const Tree* name = object.find("expression"))
    origin.note_unknown_source("the name " + name->text() + " of its Application", "computed");
  if (const Tree* generator = object.find("generator"))
    origin.note_unknown_source("a generator of its ApplicationSet", generator->text());
  const Objects& sources = doc::items_of(spec.find("sources"));
  for (const Tree& source : sources.empty() ? Objects{doc::value_at(spec, {"source"})} : sources)
    add_application_source(object, source, context, deployment);
}

}  // namespace ballast::repo
