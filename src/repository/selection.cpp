// SPDX-License-Identifier: BSD-2-Clause
#include "repository/selection.hpp"

#include <algorithm>

#include "core/collect.hpp"
#include "doc/access.hpp"

namespace ballast::repo {
namespace {

/// kustomize appends a checksum of ten characters to a generated name, and to its uses.
std::string without_checksum(const std::string& name) {
  return matches_glob("?*-??????????", name) ? name.substr(0, name.rfind('-')) : name;
}

/// The manifests, by each value that they have for a key `name`.
std::map<std::string, Words> names_in(Checkout& checkout) {
  std::map<std::string, Words> files;
  for (const auto& [path, file] : checkout.files()) {
    if (type_of(path) != FileType::Manifest) continue;
    const auto names = values_of(file->text(), "name");
    for (const std::string_view name : std::set(names.begin(), names.end()))
      files[std::string(name)].push_back(path);
  }
  return files;
}

}  // namespace

void Selection::update() {
  const auto count = [&] { return both_.base.files().size() + both_.head.files().size(); };
  while (std::exchange(listed_, count()) != count()) {
    both_.base.list_like(both_.head);
    both_.head.list_like(both_.base);
    for (Checkout* checkout : {&both_.base, &both_.head}) {
      for (const auto& entry : checkout->files()) {
        if (is_kustomization(entry.first) || is_chart(entry.first))
          add_build_file(*checkout, entry.first);
      }
    }
    if (listed_ != count()) continue;
    searched_.clear();
    for (Side& side : sides_) side.files_by_name.clear();
    for (const std::string& file : both_.changed_files()) changed_.insert(file);
    for (const auto& [path, file] : both_.head.files()) add_file(path, *file);
    for (const auto& [path, file] : both_.base.files()) {
      if (changed_.contains(path)) add_file(path, *file);
    }
  }
  std::vector<std::pair<std::string, std::size_t>> different;
  std::ranges::set_symmetric_difference(sides_[0].settings, sides_[1].settings,
                                        std::back_inserter(different));
  for (Side& side : sides_) side.settings.clear();
  for (const auto& entry : different) {
    if (!has(entry.first) && may_concern_database(entry.first)) select(entry.first);
  }
}

void Selection::add_build_file(Checkout& checkout, const std::string& file) {
  Side& side = sides_.at(side_of(checkout));
  if (side.inputs.contains(file)) return;
  BuildInputs inputs = is_chart(file) ? BuildInputs{{}, chart_files(checkout, directory_of(file))}
                                      : kustomization_inputs(checkout, file);
  std::erase(inputs.settings, file);
  for (const Words& paths : {inputs.resources, inputs.settings})
    side.included.insert(paths.begin(), paths.end());
  // A template may read these files, but they can also have a use of their own.
  if (is_chart(file)) append_all(inputs.settings, chart_data(checkout, directory_of(file)));
  for (const Words& paths : {inputs.resources, inputs.settings}) {
    for (const std::string& path : paths) {
      includers_[path].insert(file);
      if (has(path)) select(file);
    }
  }
  side.inputs[file] = std::move(inputs);
  // Unlike a replacement, a variable whose definition is left out causes no error.
  if (checkout.find(file)->tree().find("vars") != nullptr) select(file);
}

void Selection::add_file(const std::string& path, File& file) {
  const FileType type = type_of(path);
  // A resource or a template can have any extension.
  const bool is_input = type == FileType::Manifest || includers_.contains(path);
  if (!is_input && type > FileType::Code) return;
  const Mentions& mentions = file.mentions();
  mentions_database_ = mentions_database_ || mentions.database;
  if (!is_input) return;
  if (mentions.deployer) deployer_files_.insert(path);
  if (mentions.database || mentions.database_operator || mentions.local_deployer) select(path);
}

bool Selection::may_concern_database(const std::string& file) {
  const auto is_related = [&](Checkout& checkout) {
    return std::ranges::any_of(values_of(checkout.text(file), "kind"), is_related_kind);
  };
  return is_kustomization(file) || is_chart(file) || deployer_files_.contains(file) ||
         is_related(both_.base) || is_related(both_.head);
}

std::size_t Selection::version_of(const Checkout& checkout, const std::string& file) const {
  const auto is_changed = [&](const std::string& one) { return changed_.contains(one); };
  return std::ranges::any_of(closure(file), is_changed) ? 1 + side_of(checkout) : 0;
}

void Selection::note_settings(Checkout& checkout, const std::string& file, std::size_t settings) {
  Side& side = sides_.at(side_of(checkout));
  const auto inputs = side.inputs.find(file);
  if (!budget_.spend(Budget::Bytes, sizeof(Side) + file.size())) return;
  if (!is_kustomization(file) || inputs == side.inputs.end()) {
    side.settings.emplace(file, settings + version_of(checkout, file));
    return;
  }
  // One more resource has no effect on the others, but any other edit can.
  if (changed_.contains(file)) {
    doc::Tree rest = doc::Tree::map(doc::entries_of(&checkout.find(file)->tree()));
    rest.erase("resources");
    settings = mixed(settings, doc::emit_json(rest));
  }
  for (const std::string& path : inputs->second.settings)
    settings = mixed(settings + version_of(checkout, path), path);
  side.settings.emplace(file,
                        changed_.contains(file) ? mixed(settings, checkout.text(file)) : settings);
  // kustomize rejects a kustomization that includes itself.
  if (contains(includers_on_way_, file)) return;
  includers_on_way_.push_back(file);
  Words parts = inputs->second.resources;
  append_all(parts, filtered(inputs->second.settings, is_kustomization));
  for (const std::string& path : parts) note_settings(checkout, path, mixed(settings, file));
  includers_on_way_.pop_back();
}

void Selection::select(const std::string& file) {
  if (!selected_.insert(file).second) return;
  for (const std::string& includer : lookup(includers_, file)) select(includer);
}

void Selection::select_whole(const std::string& file) {
  for (const std::string& path : closure(file)) select(path);
}

void Selection::select_definitions(const Identity& object) {
  if (!searched_.insert(object.kind + "/" + object.name).second) return;
  for (Checkout* checkout : {&both_.base, &both_.head}) {
    auto& files_by_name = sides_.at(side_of(*checkout)).files_by_name;
    if (files_by_name.empty()) files_by_name = names_in(*checkout);
    for (const auto& [name, files] : files_by_name) {
      // kustomize can add a prefix or a suffix to the name that a file has.
      if (!has_text(object.name, name) || !has_text("-" + object.name + "-", "-" + name + "-"))
        continue;
      for (const std::string& file : files) {
        const std::string& text = checkout->text(file);
        // A deployer has the name and the kind of each object that it refers to.
        if (deployer_files_.contains(file) &&
            !has_any("\n" + text, "\ndata: \nstringData: source.toolkit"))
          continue;
        if (contains(values_of(text, "kind"), object.kind) || has_text(text, "Generator"))
          select(file);
      }
    }
  }
}

void Selection::select_deployers_of(const std::string& name) {
  if (!searched_.insert("/" + name).second) return;
  for (const std::string& file : deployer_files_) {
    if (has_name(both_.head.text(file), without_checksum(name))) select(file);
  }
}

bool Selection::is_included(const Checkout& checkout, const std::string& file) const {
  return sides_.at(side_of(checkout)).included.contains(file);
}

std::set<std::string> Selection::includers_of(const std::string& file) const {
  return lookup(includers_, file);
}

std::set<std::string> Selection::closure(const std::string& file) const {
  std::set<std::string> found;
  for (Words waiting{file}; !waiting.empty();) {
    const auto [path, is_new] = found.insert(std::move(waiting.back()));
    waiting.pop_back();
    for (const Side& side : sides_) {
      const auto inputs = side.inputs.find(*path);
      if (!is_new || inputs == side.inputs.end()) continue;
      append_all(waiting, inputs->second.resources);
      append_all(waiting, inputs->second.settings);
    }
  }
  return found;
}

bool Selection::leads_to(const std::string& file, bool Mentions::* mention) const {
  const auto has_mention = [&](const std::string& path) {
    return has(path) && std::ranges::any_of(
                            std::array{both_.base.find(path), both_.head.find(path)},
                            [&](File* one) { return one != nullptr && one->mentions().*mention; });
  };
  return has(file) && std::ranges::any_of(closure(file), has_mention);
}

Words Selection::database_files(Checkout& checkout, const std::string& file) const {
  return filtered(closure(file), [&](const std::string& path) {
    File* one = has(path) ? checkout.find(path) : nullptr;
    return one != nullptr && one->mentions().database && defines_database(one->text());
  });
}

}  // namespace ballast::repo
