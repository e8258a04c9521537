// SPDX-License-Identifier: BSD-2-Clause
// The copy of a kustomization that kustomize builds.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <span>
#include <variant>

#include "core/collect.hpp"
#include "doc/access.hpp"
#include "repository/renderers.hpp"
#include "repository/secrets.hpp"

namespace ballast::repo {
namespace {

using doc::Tree;

// kustomize ignores the case of keys, so these are compared in lower case.
constexpr std::string_view kResourceKeys = "resources bases components";
constexpr std::string_view kPluginKeys = "generators transformers validators";
constexpr std::string_view kFileKeys =
    "path paths files env envs crds configurations patches patchesstrategicmerge targetfilepath "
    "valuesfile additionalvaluesfiles";
constexpr std::string_view kChartKeys =
    "name version repo releaseName namespace valuesFile valuesInline additionalValuesFiles "
    "skipTests";
constexpr std::string_view kDataKeys =
    "commonannotations commonlabels labels metadata options generatoroptions valuesinline";

/// Go's JSON reader also takes the long s and the Kelvin sign for the plain letters.
std::string folded(const std::string& key) {
  return replaced_all(replaced_all(lower_case(key), "\u017F", "s"), "\u212A", "k");
}

/// Calls `take` for each value that names a file, with the KEY= that may precede the name.
template <class Node, class Take>
void each_file_name(Node& node, const std::string& key, const Take& take) {
  if (node.is_list()) {
    for (auto& item : node.items()) each_file_name(item, key, take);
  } else if (node.is_map() && !is_one_of(key, kDataKeys)) {
    for (auto& [name, value] : node.entries()) each_file_name(value, folded(name), take);
  } else if (const std::string& text = node.text(); is_one_of(key, kFileKeys) && !text.empty()) {
    const bool is_inline_patch = is_one_of(key, "patches patchesstrategicmerge paths") &&
                                 has_any(text, "\n {") && !lower_case(text).starts_with("http");
    if (is_inline_patch) return;
    const std::size_t start = key == "files" ? text.find('=') + 1 : 0;
    take(node, text.substr(0, start), text.substr(start));
  }
}

/// The file, or the build file of the directory. Empty if the checkout has neither.
std::string local_entry(Checkout& checkout, const std::string& directory,
                        const std::string& entry) {
  const auto path = resolved(directory, entry);
  if (!path) return "";
  return checkout.find(*path) != nullptr ? *path : checkout.build_file(*path);
}

/// Whether an entry that the checkout lacks is outside it, as opposed to missing.
bool is_remote_entry(Checkout& checkout, const std::string& directory, const std::string& entry) {
  const auto path = resolved(directory, entry);
  const std::string host = entry.substr(0, entry.find('/'));
  if (!path || (host != entry && !host.starts_with('.') && has_any(host, ". :"))) return true;
  for (std::string above = *path; !above.empty(); above = directory_of(above)) {
    if (const auto file = lookup(checkout.files(), above); file && file->is_external()) return true;
  }
  return false;
}

Remote remote_base(const std::string& address) {
  // The name must stay the same when the version changes.
  const std::string path = address.substr(0, address.find('?'));
  std::string version = has_text(address, "ref=") ? address.substr(address.find("ref=") + 4) : "";
  Words parts{"base"};
  for (const std::string_view part : split(path, '/')) {
    if (matches_glob("v?.*.*", part) || is_one_of(part, "main master")) {
      version = part;
    } else if (!part.empty() && !part.ends_with(':')) {
      parts.emplace_back(part.substr(part.rfind('@') + 1));
    }
  }
  return {join(parts, "/"), "", address, version.substr(0, version.find('&'))};
}

std::string chart_of(Checkout& checkout, const std::string& directory, const Tree& kustomization,
                     const Tree& entry) {
  const std::string home = text_at(kustomization, {"helmGlobals", "chartHome"});
  return local_entry(
      checkout, directory,
      fmt::format("{}/{}/Chart.yaml", home.empty() ? "charts" : home, text_at(entry, {"name"})));
}

Objects objects_in(const std::string& text) {
  Objects objects;
  for (const Chunk& chunk : chunks_of({text, ""}))
    append_all(objects, mapped(parse_chunk(chunk), &Document::object));
  return objects;
}

/// The objects of a file, or of the resources of a kustomization, as they are written.
Objects plugins_in(Checkout& checkout, const std::string& path) {
  Objects plugins;
  Words files{path};
  for (std::size_t i = 0; i < files.size(); ++i) {
    const std::string file = files[i];
    if (!is_kustomization(file)) {
      append_all(plugins, objects_in(checkout.text(file)));
      continue;
    }
    for (const Tree& entry : doc::items_of(checkout.find(file)->tree().find("resources")))
      append_once(files, local_entry(checkout, directory_of(file), entry.text()));
  }
  return plugins;
}

/// Whether a patch can only edit objects that are neither databases nor deployers.
bool is_for_other_kinds(const Tree& patch, const std::string& text) {
  const std::string kinds = patch.find("target") != nullptr ? text_at(patch, {"target", "kind"})
                                                            : joined(values_of(text, "kind"), " ");
  return !kinds.empty() &&
         !has_any(kinds, "Cluster Group Kustomization HelmRelease Application . *");
}

Objects& list_at(Tree& map, std::string_view key) {
  if (!doc::value_at(map, {key}).is_list()) map.set(key, Tree::list());
  return map.find(key)->items();
}

/// Flux and Argo CD edit the kustomization itself, so a deployer's prefix replaces its own.
void apply_edits(const Tree& edits, Tree& kustomization) {
  for (const auto& [key, value] : edits.entries()) {
    if (value.is_map()) {
      for (const auto& [name, item] : value.entries())
        doc::map_at(kustomization, key).set(name, item);
    } else if (value.is_scalar()) {
      kustomization.set(key, value);
    }
    const bool is_by_name = is_one_of(key, "images replicas");
    for (const Tree& item : value.items()) {
      std::erase_if(list_at(kustomization, key), [&](const Tree& old) {
        return is_by_name && text_at(old, {"name"}) == text_at(item, {"name"});
      });
      list_at(kustomization, key).push_back(item);
    }
  }
}

/// Patterns for each word of the text, taken as a file or a directory.
Words paths_named_in(std::string text, const std::string& directory) {
  std::ranges::replace_if(
      text, [](char c) { return contains(std::string_view("\n\"',=[]{}"), c); }, ' ');
  Words patterns;
  for (const std::string_view word : split(text, ' ')) {
    const auto path = resolved(directory, word);
    if (path && *path != directory && !word.ends_with(':'))
      append_all(patterns, Words{*path, path_in(*path, "**")});
  }
  return patterns;
}

/// The Selection has found that a resource cannot concern a database.
struct Unselected {};
/// The entry that kustomize gets, or else the reason why it gets none.
using Staged = std::variant<std::string, Unselected, Remote, Omission, Error>;

class KustomizationStager {
 public:
  KustomizationStager(const KustomizeJob& job, Checkout& checkout, Sandbox& sandbox,
                      Rendered& result)
      : job_(job), checkout_(checkout), sandbox_(sandbox), result_(result) {}

  /// `generated` is a text with more resources.
  void run(const std::string& generated) {
    const std::string file = checkout_.build_file(job_.directory);
    Tree top = is_kustomization(file) ? read(file) : Tree::map();
    for (const std::string& path : job_.resources) {
      const std::string entry = is_kustomization(path) ? directory_of(path) : path;
      list_at(top, "resources").push_back(Tree::string("./" + entry.substr(job_.directory.size())));
    }
    apply_edits(job_.edits, top);
    add(job_.directory, std::move(top));
    if (!generated.empty())
      add_generated(job_.directory, kustomizations_[job_.directory], generated);
    for (auto& [directory, one] : kustomizations_) {
      if (is_incomplete_ || job_.has_only_databases) aim_patches(directory, one);
      // kustomize rejects a kustomization that is empty.
      list_at(one, "resources");
      files_[path_in(directory, "kustomization.yaml")] = doc::emit_yaml(one);
    }
    const std::string directory = std::string(Sandbox::kRoot) + job_.directory;
    if (error_) {
      result_.fingerprint =
          joined(result_.read, "", [&](const std::string& path) { return checkout_.text(path); });
      result_.text = fail(*error_);
      return;
    }
    sandbox_.run(
        files_,
        {{"kubectl", "kustomize", "--", directory}, {"kustomize", "build", "--", directory}},
        result_);
  }

 private:
  void reject(std::string message, const std::string& path) {
    if (!error_) error_ = Error{without_passwords(std::move(message)), {checkout_.shown(path)}};
  }

  Tree read(const std::string& file) {
    result_.read.push_back(file);
    if (const Tree& tree = checkout_.find(file)->tree(); tree.is_map()) return tree;
    const Documents documents = parse_chunk({checkout_.text(file), checkout_.shown(file)});
    if (!error_ && !documents.empty()) error_ = documents.front().error;
    reject("expected a kustomization", file);
    return Tree::map();
  }

  void add(const std::string& directory, Tree kustomization) {
    if (!kustomizations_.try_emplace(directory).second) return;
    const std::size_t earlier_remotes = result_.remotes.size();
    const Tree transformers = Tree::map(filtered(kustomization.entries(), [](const auto& one) {
      return !is_one_of(folded(one.first), "apiversion kind resources bases helmcharts");
    }));
    const Words charts = rendered_charts(directory, kustomization);
    kustomization.erase("helmCharts");
    kustomization.erase("helmGlobals");
    copy_files(directory, kustomization);
    for (auto& [name, entries] : kustomization.entries()) {
      const std::string key = folded(name);
      if (!entries.is_list()) continue;
      if (!is_one_of(key, kResourceKeys) && !is_one_of(key, kPluginKeys)) continue;
      Objects kept;
      for (const Tree& entry : entries.items()) {
        const Staged staged = is_one_of(key, kResourceKeys)
                                  ? add_resource(directory, key, entry.text())
                                  : add_plugin(directory, key, entry.text());
        if (const auto* path = std::get_if<std::string>(&staged))
          kept.push_back(Tree::string(*path));
        if (const auto* omission = std::get_if<Omission>(&staged)) leave_out(directory, *omission);
        if (const auto* remote = std::get_if<Remote>(&staged)) result_.remotes.push_back(*remote);
        if (const auto* error = std::get_if<Error>(&staged))
          reject(error->message, checkout_.build_file(directory));
      }
      is_incomplete_ = is_incomplete_ || kept.size() < entries.items().size();
      entries.items() = std::move(kept);
    }
    for (const std::string& text : charts) add_generated(directory, kustomization, text);
    kustomizations_[directory] = std::move(kustomization);
    // The transformers cannot be applied to a remote database, so they are only compared.
    for (Remote& one : std::span(result_.remotes).subspan(earlier_remotes)) {
      if (one.suggests_database()) one.settings = Tree::list({one.settings, transformers});
    }
  }

  std::string write_generated(const std::string& directory, const std::string& text) {
    std::string name = fmt::format(".generated/{}.yaml", ++generated_);
    files_[path_in(directory, name)] = text;
    return name;
  }

  void add_generated(const std::string& directory, Tree& kustomization, const std::string& text) {
    list_at(kustomization, "resources").push_back(Tree::string(write_generated(directory, text)));
  }

  /// Flux lets a kustomization use any file of the repository. Such a file is copied below it, so
  /// that kustomize can keep its own limit on what it loads. Returns the path from `directory`.
  std::string copy(const std::string& directory, const std::string& path) {
    const std::string to =
        is_within(path, directory) ? path : path_in(directory, ".copied/" + path);
    result_.read.push_back(path);
    files_[to] = checkout_.text(path);
    // kustomize runs a plugin that has this annotation, but does not print it.
    if (job_.plugin_depth > 0) files_[to] = replaced_all(files_[to], "/local-config", "/printed");
    return "./" + to.substr(directory.empty() ? 0 : directory.size() + 1);
  }

  void copy_files(const std::string& directory, Tree& settings) {
    each_file_name(settings, "", [&](Tree& value, const std::string& key, const std::string& name) {
      const auto path = resolved(directory, name);
      File* file = path ? checkout_.find(*path) : nullptr;
      if (file != nullptr && !file->is_external()) {
        value = Tree::string(key + copy(directory, *path));
      } else if (job_.hosts != nullptr && is_download(name)) {
        if (!job_.hosts->admit(name))
          reject(name +
                     " is not fetched, because the base revision does not use its host; commit the "
                     "file instead",
                 checkout_.build_file(directory));
      } else if (file != nullptr || has_text(name, "://") || (!path && !name.starts_with('/'))) {
        result_.remotes.push_back(remote_base(name));
        reject(name + " is outside the checkout", directory);
      }
    });
  }

  void leave_out(const std::string& directory, Omission omission) {
    // A component also applies to the kustomization that includes it.
    const std::string file = checkout_.build_file(directory);
    if (is_kustomization(file) && !has_text(checkout_.text(file), "Component"))
      omission.scope = file;
    result_.omissions.push_back(std::move(omission));
  }

  Staged add_resource(const std::string& directory, const std::string& key,
                      const std::string& name) {
    const std::string path = local_entry(checkout_, directory, name);
    if (!path.empty() && !checkout_.find(path)->is_external()) {
      if (key != "components" && !job_.includes(path)) return Unselected();
      if (!is_kustomization(path)) return copy(directory, path);
      add(directory_of(path), read(path));
      // With the leading dot, kustomize cannot take the name for an address.
      return "./" + name;
    }

    if (job_.hosts != nullptr && job_.hosts->admit(name)) return name;
    if (key == "components" && has_any(name, "${ {{"))
      return Omission{"the component " + without_passwords(name),
                      {pattern_of(directory, name + "/**")}};
    if (is_remote_entry(checkout_, directory, name)) {
      if (key == "components")
        leave_out(directory,
                  {"the remote component " + without_passwords(name), {path_in(directory, "*")}});
      return remote_base(name);
    }
    if (job_.has_only_databases && !job_.includes(resolved(directory, name).value_or("")))
      return Unselected();
    return Error{name + " is neither a file nor a kustomization", {}};
  }

  /// The settings of plugins are a text, a file, or what a kustomization yields.
  Result<std::string> plugin_text(const std::string& path, const std::string& entry) {
    constexpr int kDeepest = 2;
    if (path.empty()) return entry;
    result_.read.push_back(path);
    if (!is_kustomization(path) || job_.plugin_depth == kDeepest) return checkout_.text(path);

    const Rendered output = run_kustomize({.directory = directory_of(path),
                                           .includes = [](const std::string&) { return true; },
                                           .plugin_depth = job_.plugin_depth + 1},
                                          checkout_, sandbox_);
    append_all(result_.read, output.read);
    result_.lacks_renderer = result_.lacks_renderer || output.lacks_renderer;
    if (output.remotes.empty() && output.omissions.empty()) return output.text;
    // A kustomization is no built-in plugin, so all of this is left out.
    return joined(output.read, "\n---\n", [&](const auto& file) { return checkout_.text(file); });
  }

  Staged add_plugin(const std::string& directory, const std::string& key,
                    const std::string& entry) {
    const std::string path = local_entry(checkout_, directory, entry);
    const auto text = plugin_text(path, entry);
    if (!text) return text.error();

    Objects settings = objects_in(*text);
    const auto is_built_in = [](const Tree& one) {
      return text_at(one, {"apiVersion"}) == "builtin";
    };
    if (std::ranges::all_of(settings, is_built_in)) {
      for (Tree& one : settings) copy_files(directory, one);
      return write_generated(directory, joined(settings, "---\n", doc::emit_yaml));
    }

    // A plugin can read the files beside its kustomization, and any that its settings name.
    const std::string name = path.empty() ? path_in(directory, key) : path;
    Omission omission{.what = "the plugin " + name,
                      .files = {path_in(directory, "*")},
                      .inputs = {{"the settings of " + name, *text}},
                      .is_in_doubt = key == "transformers"};
    for (const std::string& start : {directory, directory_of(name)})
      append_all(omission.files, paths_named_in(*text, start));
    result_.remotes.push_back({"plugin/" + name, "", "", "", Tree::string(*text)});
    return omission;
  }

  Words rendered_charts(const std::string& directory, const Tree& kustomization) {
    Words texts;
    for (const Tree& entry : doc::items_of(kustomization.find("helmCharts"))) {
      const std::string name = text_at(entry, {"name"});
      HelmRelease release{
          entry.find("releaseName") != nullptr ? text_at(entry, {"releaseName"}) : "release-name",
          text_at(entry.find("namespace") != nullptr ? entry : kustomization, {"namespace"})};
      const auto path_of = [&](const Tree& file) {
        return resolved(directory, file.text()).value_or("");
      };
      if (const Tree* file = entry.find("valuesFile"))
        release.value_files.push_back(path_of(*file));
      if (const Tree* values = entry.find("valuesInline"))
        release.values.push_back(doc::emit_yaml(*values));
      for (const Tree& file : doc::items_of(entry.find("additionalValuesFiles"))) {
        release.values.push_back(checkout_.text(path_of(file)));
        result_.read.push_back(path_of(file));
      }
      append_all(result_.read, release.value_files);
      const std::string chart = chart_of(checkout_, directory, kustomization, entry);
      if (chart.empty()) {
        is_incomplete_ = true;
        result_.remotes.push_back({"chart/" + name, release.name_space, name,
                                   text_at(entry, {"version"}), release.merged_values(checkout_),
                                   Tree::string(release.name), true});
        continue;
      }
      std::vector<Omission> omissions = other_settings(entry, kChartKeys, "the chart " + name);
      release.lacks_values = !omissions.empty();
      const Rendered output = run_helm(directory_of(chart), release, checkout_, sandbox_);
      append_all(omissions, output.omissions);
      for (Omission& omission : omissions) omission.scope = chart;
      append_all(result_.omissions, omissions);
      append_all(result_.read, output.read);
      append_all(result_.remotes, output.remotes);
      result_.lacks_renderer = result_.lacks_renderer || output.lacks_renderer;
      if (!output.text) reject(output.text.error().message, chart);
      texts.push_back(output.text.value_or(""));
    }
    return texts;
  }

  /// A count of replicas or a patch fails if its object was left out, unless it has a target. The
  /// patches of databases stay strict, so that none is lost silently.
  void aim_patches(const std::string& directory, Tree& kustomization) {
    const auto text_of_file = [&](const std::string& name) {
      return lookup(files_, resolved(directory, name).value_or(""), name);
    };
    Objects patches = doc::items_of(kustomization.find("patchesStrategicMerge"));
    append_all(patches, doc::items_of(kustomization.find("patches")));
    // The deployer may run kustomize 4, which takes a path alone.
    if (std::ranges::any_of(doc::items_of(kustomization.find("patches")), &Tree::is_scalar)) {
      leave_out(directory, {.what = "the rule of kustomize 5 that each of its patches is a mapping",
                            .inputs = {{checkout_.build_file(directory), "rejected"}},
                            .is_in_doubt = false});
    }

    Objects aimed;
    for (const Tree& patch : patches) {
      const std::string name = patch.text() + text_at(patch, {"path"});
      const std::string text = text_of_file(name) + text_at(patch, {"patch"});
      if (job_.has_only_databases && is_for_other_kinds(patch, text)) continue;
      if (patch.find("target") != nullptr) {
        aimed.push_back(patch);
        continue;
      }
      for (const Chunk& chunk : chunks_of({text, ""})) {
        const Documents documents = parse_chunk(chunk);
        if (documents.empty()) continue;
        const Tree& object = documents.front().object;
        Tree& one = aimed.emplace_back(Tree::map({{"patch", Tree::string(chunk.text)}}));
        if (const Tree* options = patch.find("options")) one.set("options", *options);
        // The broken patch of a database may have only its kind left.
        if (cluster_kind(object) != nullptr || object_name(object).empty() ||
            (object.find("apiVersion") == nullptr && declares_database(chunk.text)))
          continue;
        one.set("target", Tree::map({{"kind", doc::value_at(object, {"kind"})},
                                     {"name", Tree::string(object_name(object))},
                                     {"namespace", Tree::string(object_namespace(object))}}));
      }
    }
    for (const Tree& count : doc::items_of(kustomization.find("replicas"))) {
      const std::string patch =
          fmt::format("- {{op: add, path: /spec/replicas, value: {}}}", text_at(count, {"count"}));
      aimed.push_back(
          Tree::map({{"patch", Tree::string(patch)},
                     {"target", Tree::map({{"kind", Tree::string("Deployment")},
                                           {"name", doc::value_at(count, {"name"})}})}}));
    }
    kustomization.erase("replicas");
    kustomization.erase("patchesStrategicMerge");
    kustomization.erase("patches");
    if (!aimed.empty()) kustomization.set("patches", Tree::list(std::move(aimed)));
  }

  const KustomizeJob& job_;
  Checkout& checkout_;
  Sandbox& sandbox_;
  Rendered& result_;
  Stage files_;
  std::map<std::string, Tree> kustomizations_;  ///< by directory
  std::optional<Error> error_;
  bool is_incomplete_ = false;
  int generated_ = 0;
};

}  // namespace

BuildInputs kustomization_inputs(Checkout& checkout, const std::string& file) {
  const std::string directory = directory_of(file);
  const Tree& kustomization = checkout.find(file)->tree();
  BuildInputs inputs;
  const auto add_setting = [&](const Tree&, const std::string&, const std::string& name) {
    inputs.settings.push_back(local_entry(checkout, directory, name));
  };
  for (const auto& [name, entries] : kustomization.entries()) {
    const std::string key = folded(name);
    const bool is_plugin = is_one_of(key, kPluginKeys);
    if (!is_plugin && !is_one_of(key, kResourceKeys)) {
      each_file_name(entries, key, add_setting);
      continue;
    }
    for (const Tree& entry : entries.items()) {
      const std::string path = local_entry(checkout, directory, entry.text());
      (is_plugin || key == "components" ? inputs.settings : inputs.resources).push_back(path);
      if (!is_plugin) continue;
      for (const Tree& one : path.empty() ? objects_in(entry.text()) : plugins_in(checkout, path))
        each_file_name(one, "", add_setting);
    }
  }
  for (const Tree& entry : doc::items_of(kustomization.find("helmCharts")))
    inputs.settings.push_back(chart_of(checkout, directory, kustomization, entry));
  std::erase(inputs.resources, "");
  std::erase(inputs.settings, "");
  return inputs;
}

Rendered run_kustomize(const KustomizeJob& job, Checkout& checkout, Sandbox& sandbox) {
  Rendered result;
  KustomizationStager(job, checkout, sandbox, result).run("");
  return result;
}

void post_render(const Tree& edits, Sandbox& sandbox, Rendered& rendered) {
  if (!rendered.text) return;
  Checkout empty;
  const KustomizeJob job{.directory = "", .edits = edits};
  const std::string manifests = std::move(*rendered.text);
  KustomizationStager(job, empty, sandbox, rendered).run(manifests);
}

}  // namespace ballast::repo
