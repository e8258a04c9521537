// SPDX-License-Identifier: BSD-2-Clause
// Argo CD's ApplicationSets. Each generator yields sets of parameters, its selector filters them,
// and each remaining set fills the template of one Application.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>
#include <yaml-cpp/binary.h>

#include <algorithm>
#include <cctype>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "kube/pod_rules.hpp"
#include "repository/deployment.hpp"

namespace ballast::repo {
namespace {

using doc::Tree;
using Parameters = std::map<std::string, std::string>;

/// A set with this parameter stands for all those of a generator that cannot be evaluated here. The
/// value has what decides them, so that a change is noticed.
constexpr const char* kUnevaluated = " unevaluated";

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

/// Nested keys are joined with dots, and those of labels may have dots of their own.
Parameters with_leaves(Parameters parameters, const Tree& tree) {
  doc::each_leaf(tree, "", false, [&](const std::string& path, const Tree& leaf) {
    parameters[replaced_all(std::string(trimmed(path, ".")), "\\.", ".")] = leaf.text();
  });
  return parameters;
}

Parameters with_path(Parameters parameters, const std::string& key, const std::string& directory) {
  parameters[key] = parameters[key + ".path"] = directory;
  parameters[key + ".basename"] = name_of(directory);
  parameters[key + ".basenameNormalized"] = replaced_all(lower_case(name_of(directory)), "_", "-");
  std::size_t i = 0;
  for (const std::string_view segment : split(directory, '/')) {
    parameters[fmt::format("{}[{}]", key, i)] = segment;
    parameters[fmt::format("index .{}.segments {}", key, i++)] = segment;
  }
  return parameters;
}

/// The directories or files that the patterns of a git generator select.
std::set<std::string> git_matches(const Tree& git, bool are_files, Checkout& checkout) {
  std::set<std::string> included;
  std::set<std::string> excluded;
  for (const Tree& one : doc::items_of(git.find(are_files ? "files" : "directories"))) {
    const std::string pattern =
        resolved("", replaced_all(text_at(one, {"path"}), "**/", are_files ? "*" : "*/"))
            .value_or("");
    for (const std::string& file :
         checkout.below(directory_of(pattern.substr(0, pattern.find_first_of("*?["))))) {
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

bool is_selected_by(const Tree& settings, const Parameters& labels) {
  return kube::selects(kube::read_selector(settings.find("selector")).value_or(kube::Selector()),
                       kube::Labels(labels.begin(), labels.end()));
}

class Generators {
 public:
  using Sets = std::vector<Parameters>;

  Generators(const Context& context, Deployment& deployment)
      : context_(context), deployment_(deployment) {}

  /// `outer` has the parameters of the first generator of a matrix.
  Sets run(const Tree& written, const Parameters& outer) {
    const Tree generator = filled(written, outer, context_.budget);
    Sets sets;
    for (const auto& [kind, settings] : generator.entries()) {
      if (kind == "selector") continue;
      for (Parameters& one : run_kind(kind, settings, outer)) {
        one = with_leaves(one, filled(only_keys(settings, "values"), one, context_.budget));
        const bool is_evaluated = !one.contains(kUnevaluated);
        if (!is_evaluated)
          one[kUnevaluated] += doc::emit_json(doc::value_at(generator, {"selector"}));
        if (!is_evaluated || is_selected_by(generator, one)) sets.push_back(std::move(one));
      }
    }
    return sets;
  }

 private:
  void add(Sets& sets, Parameters one) {
    const auto size_of = [](const auto& entry) { return entry.first.size() + entry.second.size(); };
    context_.budget.spend(Budget::Bytes, sum_of(one, size_of));
    if (context_.budget.spend(Budget::Deployers)) sets.push_back(std::move(one));
  }

  Sets run_kind(const std::string& kind, const Tree& settings, const Parameters& outer) {
    Sets sets;
    const Objects& inner = doc::items_of(settings.find("generators"));
    if (kind == "list" && settings.find("elementsYaml") == nullptr) {
      for (const Tree& element : doc::items_of(settings.find("elements")))
        add(sets, with_leaves(outer, element));
    } else if (kind == "git" && is_in_checkout(settings)) {
      sets = from_git(settings, outer);
    } else if (kind == "clusters" && has_registered_clusters()) {
      sets = from_clusters(settings, outer);
    } else if (kind == "matrix" && inner.size() == 2) {
      for (const Parameters& first : run(inner[0], outer)) append_all(sets, run(inner[1], first));
    } else if (kind == "merge" && !inner.empty()) {
      sets = merged_sets(settings, outer);
    } else {
      leave_out(kind, settings);
      add(sets, outer);
      for (Parameters& one : sets) one[kUnevaluated] += kind + doc::emit_json(settings);
    }
    return sets;
  }

  void leave_out(const std::string& kind, const Tree& settings) {
    Omission omission{.what = "the generator " + kind, .is_in_doubt = false};
    doc::each_leaf(settings, "", false, [&](const std::string& field, const Tree& leaf) {
      if (matches_glob("*files[*].path", field))
        omission.files.push_back(pattern_of("", replaced_all(leaf.text(), "*", "**")));
      if (has_text(field, "configMapRef")) omission.objects.push_back("ConfigMap/" + leaf.text());
    });
    deployment_.origin.leave_out(omission);
  }

  [[nodiscard]] bool is_in_checkout(const Tree& git) const {
    const std::string address = text_at(git, {"repoURL"});
    return !has_text(doc::emit_json(only_keys(git, "files directories")), "{{") &&
           (context_.local_directory(address, "") ||
            !git_matches(git, true, context_.both.base).empty() ||
            !git_matches(git, false, context_.both.base).empty());
  }

  [[nodiscard]] bool has_registered_clusters() const {
    return !registered_clusters(context_, context_.both.base).empty() ||
           !registered_clusters(context_, context_.both.head).empty();
  }

  Sets from_git(const Tree& git, const Parameters& outer) {
    context_.note_source(text_at(git, {"repoURL"}), text_at(git, {"revision"}), deployment_.origin);
    const std::string key(trimmed(text_at(git, {"pathParamPrefix"}) + ".path", "."));
    Sets sets;
    for (const std::string& directory : git_matches(git, false, context_.checkout))
      add(sets, with_path(outer, key, directory));
    for (const std::string& file : git_matches(git, true, context_.checkout)) {
      deployment_.read.push_back(file);
      const Tree& content = context_.checkout.find(file)->tree();
      for (const Tree& element : content.is_list() ? content.items() : Objects{content}) {
        Parameters one = with_leaves(with_path(outer, key, directory_of(file)), element);
        one[key + ".filename"] = name_of(file);
        add(sets, std::move(one));
      }
    }
    return sets;
  }

  Sets from_clusters(const Tree& settings, const Parameters& outer) {
    Sets sets;
    const auto add_selected = [&](Checkout& checkout, Sets& to) {
      for (const Tree& cluster : registered_clusters(context_, checkout)) {
        if (is_selected_by(settings,
                           with_leaves({}, doc::value_at(cluster, {"metadata", "labels"}))))
          add(to, with_leaves(outer, cluster));
      }
    };
    add_selected(context_.checkout, sets);
    // Argo CD can know more clusters than the repository registers.
    deployment_.origin.opaque["the selector of its cluster generator"] +=
        doc::emit_json(only_keys(settings, "selector"));
    Sets in_either;
    for (Checkout* checkout : {&context_.both.base, &context_.both.head})
      add_selected(*checkout, in_either);
    return in_either.empty() ? run_kind("unregistered clusters", settings, outer) : sets;
  }

  /// Later generators override the parameters of the first one's sets that have the same merge
  /// keys.
  Sets merged_sets(const Tree& settings, const Parameters& outer) {
    const auto key_of = [&](const Parameters& one) {
      return mapped(doc::items_of(settings.find("mergeKeys")),
                    [&](const Tree& key) { return lookup(one, key.text()); });
    };
    const Objects& inner = doc::items_of(settings.find("generators"));
    Sets sets = run(inner.front(), outer);
    for (std::size_t i = 1; i < inner.size(); ++i) {
      for (const Parameters& over : run(inner[i], outer)) {
        for (Parameters& one : sets) {
          if (!context_.budget.spend(Budget::Bytes, one.size() + over.size())) return {};
          if (one.contains(kUnevaluated) || over.contains(kUnevaluated)) {
            one[kUnevaluated] =
                std::to_string(std::hash<std::string>()(fmt::format("{}{}", one, over)));
          } else if (key_of(one) == key_of(over)) {
            for (const auto& [key, value] : over) one[key] = value;
          }
        }
      }
    }
    return sets;
  }

  const Context& context_;
  Deployment& deployment_;
};

/// Each expression that stays in a name is replaced by the parameters that it uses. That keeps the
/// Applications apart, and is the real name if the expression only normalizes them.
std::string approximate_name(std::string name, const Parameters& parameters) {
  constexpr std::size_t kLongestRelease = 53;
  std::string result;
  while (has_text(name, "{{") && result.size() < kLongestRelease) {
    const std::size_t open = name.find("{{");
    const std::size_t end = std::min(name.find("}}", open), name.size() - 2) + 2;
    const std::string expression = name.substr(open, end - open);
    std::string values;
    for (const auto& [key, value] : parameters) {
      // `.path.basename` does not use the parameter `path`.
      if (has_name(expression, key) && !has_text(expression, key + ".")) values += value;
    }
    result += name.substr(0, open) + first_of(values, "any");
    name.erase(0, end);
  }
  result = lower_case(result + name).substr(0, kLongestRelease);
  std::ranges::replace_if(result, [](unsigned char c) { return std::isalnum(c) == 0; }, '-');
  return first_of(std::string(trimmed(result, "-")), "release-name");
}

Tree generated_application(const Tree& set, const Tree& generator, const Parameters& parameters,
                           Budget& budget) {
  const Tree& spec = doc::value_at(set, {"spec"});
  Tree pattern = Tree::map(doc::entries_of(spec.find("template")));
  for (const auto& entry : generator.entries())
    pattern = doc::merged(pattern, Tree::map(doc::entries_of(entry.second.find("template"))));
  Tree one = filled(pattern, parameters, budget);
  if (!one.is_map()) return one;
  one.set("apiVersion", doc::value_at(set, {"apiVersion"}));
  one.set("kind", Tree::string("Application"));
  Tree& metadata = doc::map_at(one, "metadata");
  metadata.set("namespace", Tree::string(object_namespace(set)));
  if (doc::items_of(metadata.find("finalizers")).empty() &&
      !doc::is_true(spec.at({"syncPolicy", "preserveResourcesOnDeletion"})))
    metadata.set("finalizers", Tree::list({Tree::string(kResourcesFinalizer)}));
  // An expression that stays may use any of the parameters. read_application() takes these keys.
  one.set("set", Tree::string(qualified_name(set)));
  one.set("patch", doc::value_at(spec, {"templatePatch"}));
  if (spec.find("templatePatch") != nullptr || has_text(doc::emit_json(one), "{{"))
    one.set("parameters",
            Tree::string(fmt::to_string(parameters) + text_at(spec, {"templatePatch"})));
  if (parameters.contains(kUnevaluated))
    one.set("generator", Tree::string(parameters.at(kUnevaluated)));
  if (const std::string name = object_name(one); has_text(name, "{{")) {
    one.set("expression", Tree::string(name));
    doc::map_at(one, "metadata").set("name", Tree::string(approximate_name(name, parameters)));
  }
  return one;
}

}  // namespace

const Objects& registered_clusters(const Context& context, Checkout& checkout) {
  const auto [entry, is_new] = context.clusters.try_emplace(&checkout);
  Objects& clusters = entry->second;
  if (!is_new) return clusters;
  for (const auto& [path, file] : checkout.files()) {
    if (type_of(path) != FileType::Manifest || !file->mentions().cluster_secret) continue;
    for (const Chunk& chunk : chunks_of({file->text(), path})) {
      for (const Document& one : parse_chunk(chunk)) {
        if (object_label(one.object, kArgoSecretType) != "cluster") continue;
        Tree& cluster = clusters.emplace_back(Tree::map(
            {{"metadata", only_keys(*one.object.find("metadata"), "labels annotations")}}));
        for (const char* key : {"name", "server"}) {
          const auto bytes = YAML::DecodeBase64(text_at(one.object, {"data", key}));
          const std::string text =
              first_of(text_at(one.object, {"stringData", key}), {bytes.begin(), bytes.end()});
          cluster.set(key,
                      Tree::string(text.empty() || has_text(text, "ENC[") ? object_name(one.object)
                                                                          : text));
        }
        cluster.set("nameNormalized",
                    Tree::string(replaced_all(lower_case(text_at(cluster, {"name"})), "_", "-")));
      }
    }
  }
  return clusters;
}

void read_application_set(const Tree& object, const Context& context, Deployment& deployment) {
  const Tree& spec = doc::value_at(object, {"spec"});
  Owner& owner = deployment.origin.deployers.back();
  if (is_one_of(text_at(spec, {"syncPolicy", "applicationsSync"}), "create-only create-update"))
    owner.pruning = Deletion::OnRequest;
  const bool is_evaluated = context.follows_deployers;
  for (const Tree& generator : doc::items_of(is_evaluated ? spec.find("generators") : nullptr)) {
    for (const Parameters& parameters : Generators(context, deployment).run(generator, {})) {
      if (!context.budget.status()) return;
      deployment.generated.push_back(
          generated_application(object, generator, parameters, context.budget));
    }
  }
  if (!is_evaluated)
    deployment.remotes.push_back(
        {qualified_name(object), object_namespace(object), "", "", {}, spec});
}

}  // namespace ballast::repo
