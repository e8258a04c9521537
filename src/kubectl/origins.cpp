// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/origins.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <set>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/doc/manifest.hpp"
#include "ballast/kube/objects.hpp"
#include "repository/renderers.hpp"

namespace ballast::kubectl {
namespace {

using Paths = std::set<std::string>;

constexpr auto kFileContents = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"current.json", "the live object"},
    {"desired.json", "the desired object"},
    {"kube.json", "the cluster's resources"},
    {"nodes.json", "the nodes"},
    {"pvs.json", "the volumes"},
    {"status.json", "the output of fdbcli"},
    {"pd-", "the output of pd-ctl"},
});

struct FoundField {
  std::string key;  ///< of the field, or of the list or mapping that it is in
  const doc::Tree* value;
  const doc::Tree* twin;  ///< the value at the same path in another tree; may be null
  bool is_at_key;
};

/// The innermost field that starts at `place`.
std::optional<FoundField> field_at(const doc::Tree& node, const doc::Tree* twin,
                                   const std::string& key, const Place& place) {
  for (const auto& [name, value] : node.entries()) {
    if (auto found = field_at(value, doc::or_null(twin).find(name), name, place)) return found;
  }
  const auto& twins = doc::items_of(twin);
  for (std::size_t i = 0; i < node.items().size(); ++i) {
    if (auto found = field_at(node.items()[i], i < twins.size() ? &twins[i] : nullptr, key, place))
      return found;
  }
  if (node.place() != place && node.key_place() != place) return std::nullopt;
  return FoundField{key, &node, twin, node.place() != place};
}

void add_kustomization_files(repo::Checkout& checkout, const std::string& file, Paths& files) {
  if (!files.insert(file).second || !repo::is_kustomization(file)) return;
  const repo::BuildInputs inputs = repo::kustomization_inputs(checkout, file);
  for (const Words& paths : {inputs.resources, inputs.settings}) {
    for (const std::string& path : paths) add_kustomization_files(checkout, path, files);
  }
}

/// A manifest can name any `source` in a comment, so it is looked up only in the checkout.
Paths source_files(repo::Checkout& checkout, const std::string& source) {
  Paths files;
  const auto path = checkout.path_of(source);
  if (!path) return files;
  if (checkout.find(*path) != nullptr)
    return {*path, path->substr(0, path->rfind("templates/")) + "values.yaml"};
  if (const std::string file = checkout.build_file(*path); repo::is_kustomization(file))
    add_kustomization_files(checkout, file, files);
  return files;
}

bool has_word(std::string_view line, std::string_view word) {
  const auto is_inside = [&](std::size_t at) {
    return at < line.size() &&
           (std::isalnum(static_cast<unsigned char>(line[at])) != 0 || line[at] == '-');
  };
  for (std::size_t at = line.find(word); !word.empty() && at != std::string_view::npos;
       at = line.find(word, at + 1)) {
    if (!is_inside(at - 1) && !is_inside(at + word.size())) return true;
  }
  return false;
}

/// The only line that has all the words. Among several, only those of files with `name` count.
std::optional<Place> only_line_with(repo::Checkout& checkout, const Paths& files,
                                    const Words& words, const std::string& name) {
  std::vector<Place> all;
  std::vector<Place> named;
  for (const auto& file : files) {
    const std::string& text = checkout.text(file);
    std::size_t number = 0;
    for (std::string_view line : split(text, '\n')) {
      ++number;
      line = line.substr(0, line.find('#'));
      if (!std::ranges::all_of(words,
                               [&](const std::string& word) { return has_word(line, word); }))
        continue;
      all.push_back({checkout.shown(file), number});
      if (has_word(text, name)) named.push_back(all.back());
    }
  }
  if (all.size() == 1) return all.front();
  return named.size() == 1 ? std::optional(named.front()) : std::nullopt;
}

std::optional<Place> manifest_place(const std::vector<Manifest>& manifests,
                                    const operators::Sources& sources, const Place& place) {
  const operators::Source* source = find_by(sources, place.file, &operators::Source::name);
  if (source == nullptr) return std::nullopt;
  for (const doc::Tree& object : kube::flatten_lists(source->documents().value_or(Objects()))) {
    const Manifest* manifest = find_where(manifests, [&](const Manifest& one) {
      return qualified_name(one.object) == qualified_name(object);
    });
    if (manifest == nullptr) continue;
    const auto field = field_at(object, &manifest->object, "", place);
    // Another value than the manifest's comes from the live object or from --set.
    if (!field || field->twin == nullptr || field->twin->text() != field->value->text()) continue;
    return source_place(*manifest,
                        field->is_at_key ? field->twin->key_place() : field->twin->place());
  }
  return std::nullopt;
}

}  // namespace

Place source_place(const repo::Document& document, const Place& place) {
  if (document.source.empty() || document.checkout == nullptr) return place;
  const auto field = field_at(document.object, nullptr, "", place);
  if (!field) return place;
  // Templates and patches are not manifests, so their text is searched.
  const Paths files = source_files(*document.checkout, document.source);
  const std::string& value = field->value->text();
  for (const Words& words :
       {Words{field->key, value}, Words{field->is_at_key || value.empty() ? field->key : value}}) {
    if (auto found = only_line_with(*document.checkout, files, words, object_name(document.object)))
      return *found;
  }
  return place;
}

std::optional<Place> user_place(const Options& options, const Capture& capture,
                                const operators::InputSet& inputs, const Place& place) {
  const std::filesystem::path file(place.file);
  const std::string name = file.filename().string();
  const auto* content =
      find_where(kFileContents, [&](const auto& one) { return name.starts_with(one.first); });
  // Only the errors of reading have a line. A file that cannot be written is the user's own.
  if (content == nullptr || place.line == 0 ||
      file != std::filesystem::path(inputs.directory) / name)
    return std::nullopt;
  const bool is_base = name == "current.json" && options.is_offline;
  if (is_base || name == "desired.json") {
    std::vector<Manifest> written = is_base ? capture.base : capture.manifests;
    for (const doc::Tree& quota : capture.quotas) written.push_back({{quota}});
    if (auto found = manifest_place(written, is_base ? inputs.current : inputs.desired, place))
      return found;
  }
  return Place{std::string(is_base ? "the base revision" : content->second)};
}

std::string with_user_places(const Options& options, const Capture& capture,
                             const operators::InputSet& inputs, std::string text) {
  const std::string& directory = inputs.directory;
  for (std::size_t at = text.find(directory); at != std::string::npos;
       at = text.find(directory, at + 1)) {
    std::size_t end = std::min(text.find(':', at + directory.size()), text.size());
    Place place{text.substr(at, end - at)};
    for (std::size_t* number : {&place.line, &place.column}) {
      if (end == text.size() || text[end] != ':') break;
      const auto read = std::from_chars(text.data() + end + 1, text.data() + text.size(), *number);
      if (read.ec == std::errc()) end = static_cast<std::size_t>(read.ptr - text.data());
    }
    if (const auto own = user_place(options, capture, inputs, place))
      text.replace(at, end - at, to_string(*own));
  }
  return text;
}

}  // namespace ballast::kubectl
