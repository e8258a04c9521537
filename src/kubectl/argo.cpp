// SPDX-License-Identifier: BSD-2-Clause
// Argo CD's Applications and ApplicationSets.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include <algorithm>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/kube/pod_rules.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "kubectl/deployment.hpp"

namespace ballast::kubectl::repo {
namespace {

using doc::Tree;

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

Words directory_units(const Tree& settings, const std::string& directory, Checkout& checkout) {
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
  Tree edits = only_keys(
      settings,
      "namePrefix nameSuffix namespace commonLabels commonAnnotations patches components replicas");
  if (settings.find("images") == nullptr) return edits;
  edits.set("images", doc::to_list(doc::items_of(settings.find("images")), [](const Tree& one) {
              // An override is [OLD=]NEW[:TAG].
              const std::string_view text = one.text();
              const ImageName image = split_image_name(text.substr(text.find('=') + 1));
              const auto word = [](std::string_view part) {
                return Tree::string(std::string(part));
              };
              return Tree::map(
                  {{"name", word(split_image_name(text.substr(0, text.find('='))).repository)},
                   {"newName", word(image.repository)},
                   {"newTag", word(image.tag.value_or(""))},
                   {"digest", word(image.digest)}});
            }));
  return edits;
}

HelmRelease application_release(const Tree& object, const Tree& helm,
                                const std::optional<std::string>& chart, const Site& site,
                                Origin& origin) {
  HelmRelease release{first_of(text_at(helm, {"releaseName"}), object_name(object)),
                      first_of(text_at(helm, {"namespace"}),
                               text_at(object, {"spec", "destination", "namespace"}))};
  // The name of a generated Application can depend on a cluster that only Argo CD knows.
  if (has_text(release.name, "{{")) release.name = "release-name";
  for (const Tree& file : doc::items_of(helm.find("valueFiles"))) {
    // Both /FILE and $SOURCE/FILE start at the root of a repository.
    const std::string& name = file.text();
    const bool is_from_root = name.starts_with('$') || name.starts_with('/');
    const auto path = is_from_root ? resolved("", name.substr(name.find('/') + 1))
                      : chart      ? resolved(*chart, name)
                                   : std::nullopt;
    const bool exists = path && site.checkout.find(*path) != nullptr;
    if (!path || (!exists && has_any(name, "$ {{ *"))) {
      origin.unfollowed.push_back("the values in " + without_passwords(name));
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
    release.flags.push_back(
        fmt::format("--set-literal={}={}", text_at(one, {"name"}), site.checkout.text(path)));
  }
  return release;
}

void add_application_source(const Tree& object, const Tree& source, const Site& site,
                            Deployment& deployment) {
  const std::string address = text_at(source, {"repoURL"});
  const std::string chart = text_at(source, {"chart"});
  const std::string path = text_at(source, {"path"});
  const std::string revision = text_at(source, {"targetRevision"});
  if (chart.empty() && path.empty() && source.find("ref") != nullptr)
    return note_revision(revision, deployment.origin);
  const bool is_template = has_text(path, "{{");
  const auto directory =
      !chart.empty() || source.is_null()
          ? std::nullopt
          : site.local_directory(
                address, is_template ? directory_of(path.substr(0, path.find("{{"))) : path);
  const HelmRelease release = application_release(object, doc::value_at(source, {"helm"}),
                                                  directory, site, deployment.origin);
  const Words files = directory ? site.checkout.below(*directory) : Words();
  const bool is_rendered = directory && !is_template && source.find("plugin") == nullptr;
  const auto has_unread_database = [&](const std::string& file) {
    return (is_rendered ? file.ends_with("sonnet") : type_of(file) != FileType::Inert) &&
           site.checkout.find(file)->signs().of_database;
  };
  if (const bool has_database = std::ranges::any_of(files, has_unread_database);
      has_database || !is_rendered) {
    append_all(deployment.read, release.value_files);
    Tree settings = Tree::map(source.entries());
    settings.erase("targetRevision");
    settings.set("application",
                 only_keys(doc::value_at(object, {"spec"}), "destination syncPolicy"));
    deployment.remotes.push_back(
        {qualified_name(object), chart.empty() ? object_namespace(object) : release.name_space,
         directory ? path : first_of(chart, path_in(address, path)), revision,
         release.merged_values(site.checkout), settings, !chart.empty(), has_database});
  }
  if (!directory || !is_rendered) return;
  note_revision(revision, deployment.origin);
  const std::string unit =
      source.find("directory") == nullptr ? site.checkout.build_file(*directory) : "";
  deployment.sources.push_back({*directory,
                                unit.empty() ? directory_units(doc::value_at(source, {"directory"}),
                                                               *directory, site.checkout)
                                             : Words{unit},
                                text_at(object, {"spec", "destination", "namespace"}),
                                application_edits(doc::value_at(source, {"kustomize"})), release});
}

using Parameters = std::map<std::string, std::string>;

/// Replaces {{NAME}} and its Go form {{.NAME}}. Anything else, such as a function call, stays.
Tree filled(Tree node, const Parameters& parameters, Budget& budget) {
  if (!budget.spend(Budget::Bytes, sizeof(Tree) + node.text().size())) return {};
  if (node.is_list()) {
    for (Tree& item : node.items()) item = filled(std::move(item), parameters, budget);
  } else if (node.is_map()) {
    for (auto& entry : node.entries())
      entry.second = filled(std::move(entry.second), parameters, budget);
  }
  std::string text = node.text();
  for (std::size_t open = text.find("{{"); open != std::string::npos;
       open = text.find("{{", open)) {
    const std::size_t close = text.find("}}", open);
    const auto found = parameters.find(
        std::string(trimmed(std::string_view(text).substr(open, close - open), "{ .")));
    const bool is_known = close != std::string::npos && found != parameters.end();
    if (is_known && !budget.spend(Budget::Bytes, found->second.size())) return {};
    if (is_known) text.replace(open, close + 2 - open, found->second);
    open += is_known ? found->second.size() : 2;
  }
  return text == node.text() ? node : Tree::string(text);
}

Parameters with_leaves(Parameters parameters, const Tree& tree) {
  doc::each_leaf(tree, "", false, [&](const std::string& path, const Tree& leaf) {
    parameters[std::string(trimmed(path, "."))] = leaf.text();
  });
  return parameters;
}

Parameters with_path(Parameters parameters, const std::string& directory) {
  parameters["path"] = parameters["path.path"] = directory;
  parameters["path.basename"] = name_of(directory);
  parameters["path.basenameNormalized"] = replaced_all(lower_case(name_of(directory)), "_", "-");
  std::size_t i = 0;
  for (const std::string_view segment : split(directory, '/')) {
    parameters[fmt::format("path[{}]", i)] = parameters[fmt::format("index .path.segments {}", i)] =
        segment;
    ++i;
  }
  return parameters;
}

/// The directories or files that the patterns of a git generator select.
std::set<std::string> git_matches(const Tree& git, bool are_files, const Site& site) {
  std::set<std::string> included;
  std::set<std::string> excluded;
  for (const Tree& one : doc::items_of(git.find(are_files ? "files" : "directories"))) {
    const std::string pattern =
        resolved("", replaced_all(text_at(one, {"path"}), "**/", are_files ? "*" : "*/"))
            .value_or("");
    for (const std::string& file :
         site.checkout.below(directory_of(pattern.substr(0, pattern.find_first_of("*?["))))) {
      for (std::string path = are_files ? file : directory_of(file); !path.empty();
           path = are_files ? "" : directory_of(path)) {
        if (::fnmatch(pattern.c_str(), path.c_str(), are_files ? 0 : FNM_PATHNAME | FNM_PERIOD) ==
            0)
          (doc::is_true(one.find("exclude")) ? excluded : included).insert(path);
      }
    }
  }
  std::erase_if(included, [&](const std::string& path) { return excluded.contains(path); });
  return included;
}

/// The metadata of the clusters that the repository registers with Argo CD, and that a generator
/// selects.
std::string selected_clusters(const Tree& generator, Checkout& checkout) {
  const kube::Selector selector =
      kube::read_selector(generator.find("selector")).value_or(kube::Selector());
  std::string found;
  for (const auto& [path, file] : checkout.files()) {
    if (type_of(path) != FileType::Manifest || !has_text(file->text(), kArgoSecretType)) continue;
    for (const Chunk& chunk : chunks_of({file->text(), path})) {
      for (const Document& one : parse_chunk(chunk)) {
        kube::Labels labels;
        for (const auto& [key, value] : doc::entries_of(one.object.at({"metadata", "labels"})))
          labels[key] = value.text();
        if (lookup(labels, kArgoSecretType) == "cluster" && kube::selects(selector, labels))
          found += doc::emit_json(*one.object.find("metadata"));
      }
    }
  }
  return found;
}

std::vector<Parameters> generated_parameters(const Tree& written, const Parameters& outer,
                                             const Site& site, Deployment& deployment) {
  const Tree generator = filled(written, outer, site.budget);
  std::vector<Parameters> sets;
  const auto add = [&](Parameters one) {
    const auto size_of = [](const auto& entry) { return entry.first.size() + entry.second.size(); };
    site.budget.spend(Budget::Bytes, sum_of(one, size_of));
    if (site.budget.spend(Budget::Deployers)) sets.push_back(std::move(one));
  };
  for (const Tree& element : doc::items_of(generator.at({"list", "elements"})))
    add(with_leaves(outer, element));
  const Tree& git = doc::value_at(generator, {"git"});
  for (const std::string& directory : git_matches(git, false, site))
    add(with_path(outer, directory));
  for (const std::string& file : git_matches(git, true, site)) {
    deployment.read.push_back(file);
    const Tree& content = site.checkout.find(file)->tree();
    for (const Tree& element : content.is_list() ? content.items() : Objects{content}) {
      Parameters one = with_leaves(with_path(outer, directory_of(file)), element);
      one["path.filename"] = name_of(file);
      add(std::move(one));
    }
  }
  if (const Objects& factors = doc::items_of(generator.at({"matrix", "generators"}));
      factors.size() == 2) {
    for (const Parameters& first : generated_parameters(factors[0], outer, site, deployment))
      append_all(sets, generated_parameters(factors[1], first, site, deployment));
  }
  // The others depend on Argo CD's clusters or on an API. One Application stands for all of theirs.
  for (const auto& [kind, settings] : generator.entries()) {
    const bool is_known = is_one_of(kind, "list git matrix");
    if (sets.empty() && !is_known) sets.push_back(outer);
    for (Parameters& one : sets)
      one = with_leaves(one, filled(only_keys(settings, "values"), one, site.budget));
    const Tree own = is_known ? only_keys(settings, "template elementsYaml") : settings;
    if (is_known && own.entries().empty()) continue;
    std::string unread = doc::emit_json(own) +
                         (kind == "clusters" ? selected_clusters(settings, site.checkout) : "");
    for (const Tree& inner : doc::items_of(own.find("generators")))
      unread += fmt::to_string(generated_parameters(inner, outer, site, deployment));
    deployment.origin.opaque["what the generators of its ApplicationSet yield"] += unread;
  }
  return sets;
}

}  // namespace

void read_application(const Tree& object, const Site& site, Deployment& deployment) {
  const Tree& spec = doc::value_at(object, {"spec"});
  Origin& origin = deployment.origin;
  const std::string cluster = without_passwords(text_at(spec, {"destination", "name"}) +
                                                text_at(spec, {"destination", "server"}));
  if (cluster != "in-cluster" && !has_text(cluster, "//kubernetes.default.svc"))
    origin.destination = cluster.substr(has_text(cluster, "://") ? cluster.find("://") + 3 : 0);
  origin.is_pruned = doc::is_true(spec.at({"syncPolicy", "automated", "prune"})) ||
                     !doc::items_of(object.at({"metadata", "finalizers"})).empty();
  origin.sync_options = mapped(doc::items_of(spec.at({"syncPolicy", "syncOptions"})), &Tree::text);
  if (const Tree* parameters = object.find("parameters")) {
    origin.opaque["the parameters of its Application"] = parameters->text();
    origin.unfollowed.emplace_back("the expressions in the template of its ApplicationSet");
  }
  const Objects& sources = doc::items_of(spec.find("sources"));
  for (const Tree& source : sources.empty() ? Objects{doc::value_at(spec, {"source"})} : sources)
    add_application_source(object, source, site, deployment);
}

void read_application_set(const Tree& object, const Site& site, Deployment& deployment) {
  const Tree& spec = doc::value_at(object, {"spec"});
  if (const Tree* patch = spec.find("templatePatch")) {
    deployment.origin.opaque["the templatePatch of its ApplicationSet"] = patch->text();
  }
  for (const Tree& generator :
       doc::items_of(site.follows_pointers ? spec.find("generators") : nullptr)) {
    for (const Parameters& parameters : generated_parameters(generator, {}, site, deployment)) {
      if (!site.budget.status()) return;
      Tree& one = deployment.generated.emplace_back(
          filled(Tree::map(doc::entries_of(spec.find("template"))), parameters, site.budget));
      if (!one.is_map()) return;
      one.set("apiVersion", doc::value_at(object, {"apiVersion"}));
      one.set("kind", Tree::string("Application"));
      doc::map_at(one, "metadata").set("namespace", Tree::string(object_namespace(object)));
      const bool has_expression =
          spec.find("templatePatch") != nullptr || has_text(doc::emit_json(one), "{{");
      // The Application must count as changed whenever its unread inputs do.
      for (const auto& [what, text] : deployment.origin.opaque) one.set(what, Tree::string(text));
      // An expression that stays may use any of the parameters.
      if (has_expression) one.set("parameters", Tree::string(fmt::to_string(parameters)));
    }
  }
  if (deployment.generated.empty())
    deployment.remotes.push_back(
        {qualified_name(object), object_namespace(object), "", "", {}, spec});
}

}  // namespace ballast::kubectl::repo
