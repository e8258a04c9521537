// SPDX-License-Identifier: BSD-2-Clause
// Flux's Kustomizations, HelmReleases and variables.
#include <fmt/format.h>
#include <yaml-cpp/binary.h>

#include <algorithm>
#include <cctype>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "repository/deployment.hpp"

namespace ballast::repo {
namespace {

using doc::Tree;

/// Those that are applied here, and then those that have no effect on the rendering.
constexpr std::string_view kKustomizationKeys =
    "path sourceRef prune deletionPolicy suspend force kubeConfig postBuild targetNamespace "
    "namePrefix nameSuffix images components patches patchesStrategicMerge patchesJson6902 "
    "commonMetadata "
    "interval retryInterval timeout wait dependsOn healthChecks healthCheckExprs decryption "
    "serviceAccountName validation";

/// The object that a field such as sourceRef names. A null tree if it is not rendered.
const Tree& referenced(const Tree& deployer, const Tree& reference, const Context& context,
                       Deployment& deployment) {
  const Identity wanted{text_at(reference, {"kind"}), text_at(reference, {"name"}),
                        first_of(text_at(reference, {"namespace"}), object_namespace(deployer))};
  const Tree* found = context.find(wanted);
  if (found != nullptr || wanted.name.empty()) return doc::or_null(found);
  deployment.missing.push_back(wanted);
  // An undefined source is taken for this checkout, but a change to or from it must be noticed.
  if (is_one_of(wanted.kind, "GitRepository OCIRepository Bucket"))
    deployment.origin.opaque[fmt::format("the source {}/{}", wanted.kind, wanted.name)] =
        "undefined";
  return doc::or_null(found);
}

bool is_encrypted(const std::string& value) { return has_text(value, "ENC["); }

bool is_secret(const Tree& reference) { return text_at(reference, {"kind"}) == "Secret"; }

/// The entries of a ConfigMap or a Secret. None if the repository lacks it.
std::optional<std::map<std::string, std::string>> data_of(const Tree& deployer,
                                                          const Tree& reference,
                                                          const Context& context,
                                                          Deployment& deployment) {
  const Tree& object = referenced(deployer, reference, context, deployment);
  if (object.is_null()) {
    deployment.origin.needs.push_back(text_at(reference, {"kind"}) + "/" +
                                      text_at(reference, {"name"}));
    return std::nullopt;
  }
  std::map<std::string, std::string> data;
  for (const auto& [key, value] : doc::entries_of(object.find("data"))) {
    data[key] = value.text();
    if (text_at(object, {"kind"}) != "Secret" || is_encrypted(value.text())) continue;
    const auto bytes = YAML::DecodeBase64(value.text());
    data[key].assign(bytes.begin(), bytes.end());
  }
  for (const auto& [key, value] : doc::entries_of(object.find("stringData")))
    data[key] = value.text();
  return data;
}

Variables variables_of(const Tree& object, const Context& context, Deployment& deployment) {
  Variables variables;
  const auto set = [&](const std::string& name, std::string value) {
    std::erase(value, '\n');
    variables.known.erase(name);
    variables.doubtful.erase(name);
    (is_encrypted(value) ? variables.encrypted : variables.known)[name] = value;
  };
  for (const Tree& reference : doc::items_of(object.at({"spec", "postBuild", "substituteFrom"}))) {
    const auto data = data_of(object, reference, context, deployment);
    if (!data) {
      variables.missing.push_back(text_at(reference, {"kind"}) + "/" +
                                  text_at(reference, {"name"}));
      for (const auto& entry : variables.known) variables.doubtful.insert(entry.first);
      continue;
    }
    for (auto [name, value] : *data) {
      std::erase(value, '\n');
      set(name,
          is_secret(reference) && !is_encrypted(value) ? context.secrets.hidden(value) : value);
    }
  }
  for (const auto& [name, value] : doc::entries_of(object.at({"spec", "postBuild", "substitute"})))
    set(name, value.text());
  return variables;
}

/// The fields of a kustomization for those of a Kustomization or a post renderer.
Tree kustomize_edits(const Tree& spec) {
  Tree edits = only_keys(spec, "namePrefix nameSuffix images components");
  if (const Tree* name = spec.find("targetNamespace")) edits.set("namespace", *name);
  Objects patches = doc::items_of(spec.find("patches"));
  for (const Tree& one : doc::items_of(spec.find("patchesStrategicMerge")))
    patches.push_back(Tree::map({{"patch", Tree::string(doc::emit_yaml(one))}}));
  for (const Tree& one : doc::items_of(spec.find("patchesJson6902")))
    patches.push_back(
        Tree::map({{"patch", Tree::string(doc::emit_json(doc::value_at(one, {"patch"})))},
                   {"target", doc::value_at(one, {"target"})}}));
  if (const Tree* common = spec.find("commonMetadata")) {
    Tree metadata = only_keys(*common, "labels annotations");
    metadata.set("name", Tree::string("any"));
    const Tree patch = Tree::map({{"kind", Tree::string("Any")}, {"metadata", metadata}});
    patches.push_back(Tree::map({{"patch", Tree::string(doc::emit_yaml(patch))},
                                 {"target", Tree::map({{"name", Tree::string(".*")}})}}));
  }
  if (!patches.empty()) edits.set("patches", Tree::list(std::move(patches)));
  return edits;
}

std::string revision_of(const Tree& repository) {
  return joined(doc::entries_of(repository.at({"spec", "ref"})), " ",
                [](const auto& one) { return one.second.text(); });
}

void note_repository(const Tree& spec, const Tree& repository, const Context& context,
                     Origin& origin) {
  context.note_source(text_at(repository, {"spec", "url"}), revision_of(repository), origin);
  if (const Tree filters = only_keys(doc::value_at(repository, {"spec"}), "include sparseCheckout");
      !filters.entries().empty())
    origin.note_unknown_source("the files that " + qualified_name(repository) + " includes",
                               doc::emit_json(filters));
  for (const auto& entry : doc::entries_of(spec.find("kubeConfig")))
    origin.destination = text_at(entry.second, {"name"});
}

/// Flux leaves files out of its copy of the repository. The rules of the source come last, so they
/// win.
void add_source(Source source, const Tree& repository, Checkout& checkout, Deployment& deployment) {
  source.is_excluded = [&checkout,
                        own = text_at(repository, {"spec", "ignore"})](const std::string& file) {
    for (std::string above = directory_of(file); !above.empty(); above = directory_of(above)) {
      if (is_ignored(file.substr(above.size() + 1), checkout.text(above + "/.sourceignore")))
        return true;
    }
    return is_ignored(file, checkout.text(".sourceignore") + "\n" + own);
  };
  std::erase_if(source.files, source.is_excluded);
  deployment.sources.push_back(std::move(source));
}

/// What an ArtifactGenerator copies from the repository into an ExternalArtifact.
struct ArtifactCopy {
  std::string from;  ///< without a final /**
  std::string to;
  const Tree* written;
};

std::vector<ArtifactCopy> artifact_copies(const Tree& reference, const Context& context,
                                          Deployment& deployment) {
  if (text_at(reference, {"kind"}) != "ExternalArtifact") return {};
  const std::string name = text_at(reference, {"name"});
  // A path starts with the alias of its source, as in "@repository/apps/**".
  const auto path_of = [](const std::string& text) {
    return resolved("", trimmed(text.substr(text.find('/') + 1), "*/")).value_or("");
  };
  for (const Document& generator : context.documents) {
    for (const Tree& artifact : doc::items_of(generator.object.at({"spec", "artifacts"}))) {
      if (text_at(artifact, {"name"}) != name) continue;
      for (const Tree& source : doc::items_of(generator.object.at({"spec", "sources"})))
        note_repository({}, referenced(generator.object, source, context, deployment), context,
                        deployment.origin);
      return mapped(doc::items_of(artifact.find("copy")), [&](const Tree& one) {
        return ArtifactCopy{path_of(text_at(one, {"from"})), path_of(text_at(one, {"to"})), &one};
      });
    }
  }
  deployment.origin.needs.push_back("ExternalArtifact/" + name);
  deployment.missing.push_back({"ExternalArtifact", name, ""});
  return {};
}

/// The directory of the checkout that appears at `path` of the artifact. It is rendered in place,
/// so what else is copied into it is only compared.
std::optional<std::string> artifact_directory(const std::vector<ArtifactCopy>& copies,
                                              const std::string& path, const Context& context,
                                              Origin& origin) {
  const std::string what = "the files that an ArtifactGenerator adds or excludes";
  std::optional<std::string> directory;
  for (const ArtifactCopy& one : copies) {
    const auto found =
        is_within(path, one.to)
            ? context.local_directory("", one.from + "/" + path.substr(one.to.size()))
            : std::nullopt;
    const bool is_added = found ? directory.has_value() : is_within(one.to, path);
    if (!directory) directory = found;
    if (!is_added && one.written->find("exclude") == nullptr) continue;
    origin.leave_out({what});
    origin.opaque[what] += doc::emit_json(*one.written) + context.checkout.text(one.from);
    for (const std::string& file : is_added ? context.checkout.below(one.from) : Words())
      origin.opaque[what] += context.checkout.text(file);
  }
  return directory;
}

void add_values_from(const Tree& object, const Context& context, Deployment& deployment,
                     HelmRelease& release) {
  for (const Tree& reference : doc::items_of(object.at({"spec", "valuesFrom"}))) {
    const auto data = data_of(object, reference, context, deployment);
    const std::string text =
        data ? lookup(*data, first_of(text_at(reference, {"valuesKey"}), "values.yaml")) : "";
    const std::string path = text_at(reference, {"targetPath"});
    if (!data || is_encrypted(text)) {
      const std::string what = fmt::format("the values in {}/{}", text_at(reference, {"kind"}),
                                           text_at(reference, {"name"}));
      deployment.origin.leave_out({what});
      if (data) deployment.origin.opaque[what] += text;
    } else if (!path.empty()) {
      release.flags.push_back(fmt::format(
          "--set={}={}", path, is_secret(reference) ? context.secrets.hidden(text) : text));
    } else if (is_secret(reference)) {
      for (const Document& one : parse_chunk({text, ""})) {
        // Helm rejects a text that is not a mapping, and the parser's message could quote it.
        release.values.push_back(one.error ? "invalid"
                                           : doc::emit_yaml(context.secrets.hidden(one.object)));
      }
    } else {
      release.values.push_back(text);
    }
  }
}

/// The position of the brace that closes the one at `open`.
std::size_t closing_brace(std::string_view text, std::size_t open) {
  constexpr int kDeepest = 8;
  int depth = 0;
  for (std::size_t at = open; at < text.size() && text[at] != '\n' && depth < kDeepest; ++at) {
    depth += text[at] == '{' ? 1 : text[at] == '}' ? -1 : 0;
    if (depth == 0) return at;
  }
  return std::string_view::npos;
}

/// `expression` is the text between ${ and }.
std::string expanded(const Variables& variables, std::string_view expression, Origin& origin,
                     Budget& budget) {
  const auto is_in_name = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
  };
  const std::string name(expression.begin(), std::ranges::find_if_not(expression, is_in_name));
  const std::string_view rest = expression.substr(name.size());
  const bool has_default =
      rest.starts_with(":=") || rest.starts_with(":-") || rest.starts_with('=');
  const bool is_known = variables.known.contains(name);
  std::string value = lookup(variables.known, name);
  std::string written = fmt::format("${{{}}}", expression);
  const std::string what = "the value of " + written;
  if (variables.doubtful.contains(name)) origin.note_unknowns(Unknowns::AnyText);
  if (has_placeholder(value)) origin.note_unknowns(Unknowns::Placeholders);

  if ((!is_known && variables.encrypted.contains(name)) || !(rest.empty() || has_default)) {
    append_once(origin.unfollowed, what);
    origin.opaque[what] = value + lookup(variables.encrypted, name);
    origin.note_unknowns(Unknowns::Placeholders);
    return written;
  }
  // Another source can have another value.
  if (!variables.missing.empty() && (!is_known || variables.doubtful.contains(name)))
    origin.opaque["the source of " + written] = join(variables.missing, " ");
  if (!is_known && !variables.missing.empty()) {
    append_once(origin.unfollowed, what);
    origin.note_unknowns(has_default ? Unknowns::AnyValue : Unknowns::Placeholders);
    if (!has_default) return written;
  }
  return value.empty() && has_default
             ? variables.substituted(rest.substr(rest.starts_with(':') ? 2 : 1), origin, budget)
             : value;
}

}  // namespace

std::string Variables::substituted(std::string_view text, Origin& origin, Budget& budget) const {
  if (empty() || contains(values_of(text, "kustomize.toolkit.fluxcd.io/substitute"), "disabled"))
    return std::string(text);
  std::string result;
  for (std::size_t at = text.find('$'); at != std::string_view::npos; at = text.find('$')) {
    result += text.substr(0, at);
    text.remove_prefix(at);
    const std::size_t close =
        text.starts_with("${") ? closing_brace(text, 1) : std::string_view::npos;
    if (close == std::string_view::npos) {
      result += '$';
      text.remove_prefix(text.starts_with("$$") ? 2 : 1);
    } else {
      const std::string value = expanded(*this, text.substr(2, close - 2), origin, budget);
      if (!budget.spend(Budget::Bytes, value.size())) return "";
      result += value;
      text.remove_prefix(close + 1);
    }
  }
  return result.append(text);
}

void read_flux_kustomization(const Tree& object, const Context& context, Deployment& deployment) {
  const Tree& spec = doc::value_at(object, {"spec"});
  // Without a path, Flux deploys the whole repository, but not if it has no source either.
  if (spec.find("path") == nullptr && spec.find("sourceRef") == nullptr) return;
  const Tree& repository =
      referenced(object, doc::value_at(spec, {"sourceRef"}), context, deployment);
  const std::string address = text_at(repository, {"spec", "url"});
  const std::string path = text_at(spec, {"path"});
  note_repository(spec, repository, context, deployment.origin);
  Owner& owner = deployment.origin.deployers.back();
  const bool prunes = doc::is_true(spec.find("prune"));
  const std::string policy = first_of(text_at(spec, {"deletionPolicy"}), "MirrorPrune");
  owner.pruning = prunes ? Deletion::Automatic : Deletion::Never;
  owner.cascades = !owner.is_suspended && (policy == "MirrorPrune" ? prunes : policy != "Orphan");
  if (doc::is_true(spec.find("force")))
    deployment.origin.unfollowed.push_back("spec.force of " + qualified_name(object));
  for (const Omission& setting : other_settings(spec, kKustomizationKeys, qualified_name(object)))
    deployment.origin.leave_out(setting);
  const auto copies = artifact_copies(doc::value_at(spec, {"sourceRef"}), context, deployment);
  const auto directory =
      text_at(spec, {"sourceRef", "kind"}) == "ExternalArtifact"
          ? artifact_directory(copies, resolved("", path).value_or(""), context, deployment.origin)
          : context.local_directory(address, path);
  if (!directory) {
    // The path may be one of this checkout, whose manifests then get the variables.
    const Variables variables =
        is_computed(path) ? variables_of(object, context, deployment) : Variables();
    const Tree values = Tree::string(fmt::format("{}{}", variables.known, variables.encrypted));
    return deployment.remotes.push_back({qualified_name(object), object_namespace(object),
                                         path_in(address, path), revision_of(repository), values,
                                         spec});
  }
  // Flux generates a kustomization from the YAML files of a directory that has none.
  const Words files =
      filtered(context.checkout.manifests_in(*directory),
               [](const std::string& one) { return !one.ends_with(".json") && !is_chart(one); });
  add_source(
      {*directory, files, "", kustomize_edits(spec), {}, variables_of(object, context, deployment)},
      repository, context.checkout, deployment);
}

void read_helm_release(const Tree& object, const Context& context, Deployment& deployment) {
  const Tree& spec = doc::value_at(object, {"spec"});
  const Tree* direct = spec.find("chartRef");
  const Tree& named = direct == nullptr ? doc::value_at(spec, {"chart"})
                                        : referenced(object, *direct, context, deployment);
  const Tree& chart = doc::value_at(named, {"spec"});
  const bool is_in_git = text_at(chart, {"sourceRef", "kind"}) == "GitRepository";
  const Tree& repository =
      is_in_git ? referenced(object, *chart.find("sourceRef"), context, deployment) : named;
  const std::string target = text_at(spec, {"targetNamespace"});
  HelmRelease release{first_of(text_at(spec, {"releaseName"}),
                               (target.empty() ? "" : target + "-") + object_name(object)),
                      first_of(target, object_namespace(object))};
  release.is_installed = true;
  add_values_from(object, context, deployment, release);
  if (const Tree* values = spec.find("values")) release.values.push_back(doc::emit_yaml(*values));
  note_repository(spec, repository, context, deployment.origin);
  Owner& owner = deployment.origin.deployers.back();
  owner.release = path_in(text_at(spec, {"storageNamespace"}), release.name);
  owner.release_namespace = release.name_space;
  owner.cascades = !owner.is_suspended;
  const std::string address = text_at(repository, {"spec", "url"});
  const auto copies = artifact_copies(doc::or_null(direct), context, deployment);
  const auto directory = is_in_git
                             ? context.local_directory(address, text_at(chart, {"chart"}))
                             : artifact_directory(copies, copies.empty() ? "" : copies.front().to,
                                                  context, deployment.origin);
  if (!directory) {
    Tree settings = only_keys(spec, "releaseName postRenderers chartRef");
    for (const auto& [what, text] : deployment.origin.opaque)
      settings.set(what, Tree::string(text));
    return deployment.remotes.push_back(
        {qualified_name(object), release.name_space,
         first_of(path_in(address, text_at(chart, {"chart"})), text_at(spec, {"chartRef", "name"})),
         first_of(revision_of(repository), text_at(chart, {"version"})),
         release.merged_values(context.checkout), settings, true});
  }
  Objects files = doc::items_of(chart.find("valuesFiles"));
  if (const Tree* older = chart.find("valuesFile")) files.insert(files.begin(), *older);
  for (const Tree& file : files) {
    const std::string path = resolved("", file.text()).value_or("");
    if (context.checkout.find(path) == nullptr && is_computed(path)) {
      deployment.origin.leave_out({"the values in " + path, {pattern_of("", path)}});
    } else if (context.checkout.find(path) != nullptr ||
               !doc::is_true(chart.find("ignoreMissingValuesFiles"))) {
      release.value_files.push_back(path);
    }
  }
  release.skips_defaults = !release.value_files.empty();
  for (const Tree& one : doc::items_of(spec.find("postRenderers")))
    release.post_renderers.push_back(kustomize_edits(doc::value_at(one, {"kustomize"})));
  const std::string about = path_in(*directory, "Chart.yaml");
  File* file = context.checkout.find(about);
  if (file != nullptr) owner.chart = text_at(file->tree(), {"name"});
  add_source(
      {*directory, file == nullptr ? Words() : Words{about}, release.name_space, {}, release},
      repository, context.checkout, deployment);
}

}  // namespace ballast::repo
