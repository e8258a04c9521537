// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/reach.hpp"

#include <algorithm>
#include <utility>

#include "ballast/core/collect.hpp"
#include "core/strings.hpp"
#include "kubectl/renderers.hpp"

namespace ballast::kubectl::repo {
namespace {

constexpr const char* kArtifacts = "@artifacts/";

bool is_target(std::string_view path) { return path.ends_with('/') || path.ends_with("/**"); }

bool has_related_object(std::string_view path, std::string_view text) {
  if (is_chart(path)) return has_text(text, "dependencies");
  // A generator, a chart or a remote base yields objects that no file shows.
  if (is_kustomization(path))
    return has_any(text, "enerator helmCharts transformers :// .com/ .com: ?ref=");
  return std::ranges::any_of(values_of(text, "kind"), is_related_kind);
}

}  // namespace

Reach::Node& Reach::node(const std::string& path) {
  auto& [key, one] = *nodes_.try_emplace(path).first;
  one.path = &key;
  return one;
}

void Reach::link(Node& parent, Node& child) {
  if (&parent == &child || contains(child.parents, &parent)) return;
  parent.children.push_back(&child);
  child.parents.push_back(&parent);
  if (is_selected(*child.path)) select(parent);
}

void Reach::add_signs(Node& one, const Signs& signs) {
  if (signs.any() && !one.signs.any()) signed_.push_back(&one);
  for (const auto sign : {&Signs::of_database, &Signs::of_operator, &Signs::of_deployer})
    one.signs.*sign = one.signs.*sign || signs.*sign;
}

void Reach::index() {
  const auto listed = [&] { return both_.base.files().size() + both_.head.files().size(); };
  while (std::exchange(indexed_files_, listed()) != listed()) {
    for (Checkout* checkout : {&both_.base, &both_.head}) {
      for (const auto& [path, file] : checkout->files()) {
        const FileType type = type_of(path);
        const bool is_scanned = type == FileType::Manifest || type == FileType::Template;
        if (is_kustomization(path) || is_chart(path) || (is_scanned && file->signs().any()))
          index_file(*checkout, path, *file);
      }
    }
  }
}

void Reach::index_file(Checkout& checkout, const std::string& path, File& file) {
  Node& one = node(path);
  if (std::exchange(one.is_indexed.at(side_of(checkout)), true)) return;
  add_signs(one, file.signs());
  if (file.signs().of_deployer) index_pointers(checkout, one, file.text());
  const auto add = [&](const Words& paths, bool are_settings, bool are_used) {
    for (const std::string& used : paths) {
      if (used == path) continue;
      Node& child = node(used);
      link(one, child);
      // A resource or a template can have any extension.
      if (type_of(used) == FileType::Other) add_signs(child, checkout.find(used)->signs());
      if (are_settings) append_once(child.configured, &one);
      if (are_used) child.is_used.at(side_of(checkout)) = true;
    }
  };
  if (is_chart(path)) {
    add(chart_files(checkout, directory_of(path)), true, true);
    add(chart_data(checkout, directory_of(path)), true, false);
  } else if (is_kustomization(path)) {
    const BuildInputs inputs = kustomization_inputs(checkout, path);
    add(inputs.resources, false, true);
    add(inputs.settings, true, true);
  }
}

/// The text is searched instead of parsed, because it may be a template or a patch.
void Reach::index_pointers(Checkout& checkout, Node& from, const std::string& text) {
  std::vector<std::string_view> pointers = values_of(text, "chart");
  const auto kinds = values_of(text, "kind");
  const bool is_patch = has_any(text, "/spec/path /spec/source /spec/chart");
  if (is_patch) append_all(pointers, values_of(text, "value"));
  if (std::ranges::any_of(kinds, [](auto kind) {
        return is_one_of(kind, "Kustomization Application ApplicationSet");
      })) {
    append_all(pointers, values_of(text, "path"));
    // Flux deploys the whole repository by default.
    if (pointers.empty() && has_text(text, "sourceRef")) pointers.emplace_back(".");
  }
  // The paths of an ExternalArtifact lead through whichever generator assembles it.
  if (contains(kinds, "ExternalArtifact")) link(from, node(kArtifacts));
  if (contains(kinds, "ArtifactGenerator")) {
    link(node(kArtifacts), from);
    for (const std::string_view copied : values_of(text, "from")) {
      pointers.push_back(copied.substr(copied.find('/') + 1));
    }
  }
  for (std::string_view pointer : pointers) {
    if (pointer == "/" && !contains(kinds, "Kustomization")) continue;
    pointer = trimmed(pointer, "/");
    const std::size_t variable = pointer.starts_with('{') && !pointer.starts_with("{{")
                                     ? std::string::npos
                                     : pointer.find_first_of("$*{&");
    const bool is_variable = variable != std::string::npos;
    const auto directory = resolved(
        "", is_variable ? directory_of(pointer.substr(0, variable)) : std::string(pointer));
    if (!directory || !checkout.is_directory(*directory)) continue;
    link(from, target(checkout, *directory, is_variable));
    from.has_pointers = true;
    from.is_generator = from.is_generator || is_variable || contains(kinds, "ApplicationSet");
  }
}

Reach::Node& Reach::target(Checkout& checkout, const std::string& directory, bool is_tree) {
  Node& one = node(directory + (is_tree ? "/**" : "/"));
  if (std::exchange(one.is_indexed.at(side_of(checkout)), true)) return one;
  for (const std::string& path : is_tree ? checkout.below(directory) : checkout.units(directory))
    link(one, node(path));
  return one;
}

std::vector<Reach::Node*> Reach::descendants(Node& from, bool follows_pointers) {
  std::vector<Node*> found{&from};
  std::set<Node*> seen{&from};
  for (std::size_t i = 0; i < found.size(); ++i) {
    for (Node* child : found[i]->children) {
      if ((follows_pointers || !is_target(*child->path)) && seen.insert(child).second)
        found.push_back(child);
    }
  }
  return found;
}

std::string Reach::texts_of(const std::string& file) {
  const bool is_shared = both_.base.find(file) == both_.head.find(file);
  return is_shared ? both_.head.text(file)
                   : both_.base.text(file) + "\n---\n" + both_.head.text(file);
}

void Reach::select(Node& one) {
  if (!selected_.insert(*one.path).second) return;
  for (Node* parent : one.parents) select(*parent);
  // A deployer can name a component itself.
  for (Node* user : is_component(one) ? signed_ : std::vector<Node*>()) {
    const std::string text = user->signs.of_deployer ? texts_of(*user->path) : "";
    if (has_text(text, "components") && has_name(text, name_of(directory_of(*one.path))))
      select(*user);
  }
  // A deployer cannot find its directory without the generator of its artifact.
  for (Node* child : one.children) {
    if (*one.path == kArtifacts || *child->path == kArtifacts) select(*child);
  }
  if (!one.has_pointers) return;
  // A patch can give its pointer to any deployer below it.
  std::vector<Node*> patched = one.configured;
  if (is_kustomization(*one.path) ||
      has_any(texts_of(*one.path), "/spec/path /spec/source /spec/chart"))
    patched.push_back(&one);
  for (Node* owner : patched) {
    for (Node* below :
         descendants(*owner, !is_kustomization(*owner->path) && !is_chart(*owner->path))) {
      if (below->signs.of_deployer) select(*below);
    }
  }
}

void Reach::reach(Node& from) {
  if (std::exchange(from.is_reached, true)) return;
  const std::string& path = *from.path;
  const bool is_manifest = type_of(path) == FileType::Manifest || is_kustomization(path);
  if (from.signs.any() || (is_manifest && has_related_object(path, texts_of(path)))) select(from);
  for (Node* child : from.children) {
    // Only the rendered deployer shows whether it has changed.
    if (!is_target(*child->path)) reach(*child);
  }
}

void Reach::change(Node& one) {
  if (std::exchange(one.is_changed, true)) return;
  reach(one);
  for (Node* owner : one.configured) change(*owner);
  if (is_component(one)) select(one);
}

bool Reach::is_component(const Node& one) {
  return is_kustomization(*one.path) && has_name(texts_of(*one.path), "Component");
}

void Reach::add_component(const std::string& unit, const std::string& component) {
  link(node(unit), node(component));
  if (node(component).is_changed) change_with_targets(node(unit));
}

void Reach::change_with_targets(Node& one) {
  change(one);
  std::vector<Node*> owners = one.configured;
  owners.push_back(&one);
  for (Node* owner : owners) {
    for (Node* below : descendants(*owner, true)) reach(*below);
  }
}

void Reach::add_change(const std::string& file) {
  change(node(file));
  const bool is_added_or_removed =
      both_.base.find(file) == nullptr || both_.head.find(file) == nullptr;
  if (is_added_or_removed && (is_kustomization(file) || is_chart(file)))
    add_changed_target(directory_of(file));
  const bool may_be_values = type_of(file) != FileType::Inert && !is_kustomization(file) &&
                             (has_text(file, "values") || !is_object_text(texts_of(file)));
  if (may_be_values && has_text(file, "values")) {
    for (std::string directory = file; !directory.empty();) {
      directory = directory_of(directory);
      if (const auto chart = nodes_.find(path_in(directory, "Chart.yaml")); chart != nodes_.end())
        reach(chart->second);
    }
  }
  if (!may_be_values && !is_added_or_removed) return;
  for (Node* one : signed_) {
    if (!one->signs.of_deployer) continue;
    if (one->is_generator && (is_added_or_removed || type_of(file) == FileType::Manifest))
      reach(*one);
    const std::string text = may_be_values ? texts_of(*one->path) : "";
    if (has_text(text, "ArtifactGenerator") && has_text(text, file)) change_with_targets(*one);
    if (has_any(text, "valueFiles valuesFile fileParameters") &&
        ((type_of(file) == FileType::Manifest && has_any(text, "{{ ${ *")) ||
         has_name(text, name_of(file))))
      change_with_targets(*one);
  }
}

void Reach::add_changed_target(const std::string& directory) {
  target(both_.base, directory, false);
  Node& one = target(both_.head, directory, false);
  index();
  for (Node* below : descendants(one, true)) reach(*below);
}

void Reach::add_changed_name(const std::string& name) {
  if (!searched_.insert(name).second) return;
  for (Node* one : signed_) {
    if (!has_name(texts_of(*one->path), name)) continue;
    if (one->signs.of_database || one->signs.of_deployer) change_with_targets(*one);
  }
}

void Reach::select_definitions(const std::string& kind, const std::string& name) {
  if (!searched_.insert(kind + "/" + name).second) return;
  const auto is_kind = [&](std::string_view one) {
    return one.ends_with(kind) || (kind == "Secret" && one == "Certificate");
  };
  for (const Checkout* checkout : {&both_.base, &both_.head}) {
    for (const auto& [path, file] : checkout->files()) {
      if (type_of(path) != FileType::Manifest ||
          (kind.ends_with("Repository") && !file->signs().of_deployer))
        continue;
      const std::string& text = file->text();
      if (!has_text(text, name) || !has_name(text, name)) continue;
      // Deployers name the kind too, but only a source has an address and only values have data.
      const bool is_reference = file->signs().of_deployer && !has_name(text, "url") &&
                                !has_name(text, "data") && !has_text(text, "stringData") &&
                                kind != "Namespace";
      if (is_kustomization(path)
              ? has_text(text, "Generator")
              : !is_reference && std::ranges::any_of(values_of(text, "kind"), is_kind))
        select(path);
    }
  }
}

void Reach::select_whole(const std::string& file) {
  for (Node* one : descendants(node(file), false)) select(*one);
}

bool Reach::is_used(const std::string& file, const Checkout& checkout) {
  return node(file).is_used.at(side_of(checkout));
}

bool Reach::is_referred_to_from(const std::string& file,
                                const std::function<bool(const std::string&)>& test) {
  std::vector<Node*> found{&node(file)};
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (test(*found[i]->path)) return true;
    for (Node* parent : found[i]->parents) append_once(found, parent);
  }
  return false;
}

Words Reach::closure(const std::string& file) {
  return mapped(descendants(node(file), true), [](const Node* one) { return *one->path; });
}

Words Reach::files_with(bool Signs::*sign) const {
  return filtered(
      signed_, [&](const Node* one) { return one->signs.*sign; },
      [](const Node* one) { return *one->path; });
}

Words Reach::database_files(const std::string& file) {
  return filtered(closure(file), [&](const std::string& path) {
    const std::string text = node(path).signs.of_database ? texts_of(path) : "";
    return declares_database(text) || has_database_chart(text);
  });
}

}  // namespace ballast::kubectl::repo
