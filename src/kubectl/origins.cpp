// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/origins.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <range/v3/view/zip.hpp>
#include <set>
#include <span>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/manifest.hpp"
#include "kube/objects.hpp"
#include "repository/renderers.hpp"

namespace ballast::kubectl {
namespace {

using Paths = std::set<std::string>;

using operators::InputSet;
using operators::SavedInput;

struct CapturedRole {
  operators::FileList role;
  operators::Sources InputSet::* sources;
  const char* description;
};

constexpr auto kCapturedRoles = std::to_array<CapturedRole>({
    {&SavedInput::current, &InputSet::current, "the live object"},
    {&SavedInput::desired, &InputSet::desired, "the desired object"},
    {&SavedInput::kube, &InputSet::kube, "the cluster's resources"},
    {&SavedInput::nodes, &InputSet::nodes, "the nodes"},
    {&SavedInput::volumes, &InputSet::volumes, "the volumes"},
    {&SavedInput::status, &InputSet::responses, "the output of fdbcli"},
    {&SavedInput::pd, &InputSet::responses, "the output of pd-ctl"},
});

struct FoundField {
  std::string key;  ///< of the field, or of the list or mapping that it is in
  std::string value;
  bool is_at_key;
};

/// The innermost field that starts at `place`.
std::optional<FoundField> field_at(const doc::Tree& node, const std::string& key,
                                   const Place& place) {
  for (const auto& [name, value] : node.entries()) {
    if (auto found = field_at(value, name, place)) return found;
  }
  for (const doc::Tree& item : node.items()) {
    if (auto found = field_at(item, key, place)) return found;
  }
  if (node.place() != place && node.key_place() != place) return std::nullopt;
  return FoundField{key, node.text(), node.place() != place};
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

bool is_in_token(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-'; }

std::vector<std::string_view> tokens_of(std::string_view text) {
  std::vector<std::string_view> tokens;
  while (!text.empty()) {
    const auto size =
        static_cast<std::size_t>(std::ranges::find_if_not(text, is_in_token) - text.begin());
    if (size > 0) tokens.push_back(text.substr(0, size));
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return tokens;
}

bool has_word(std::string_view line, std::string_view word) {
  const auto is_inside = [&](std::size_t at) { return at < line.size() && is_in_token(line[at]); };
  for (std::size_t at = line.find(word); !word.empty() && at != std::string_view::npos;
       at = line.find(word, at + 1)) {
    if (!is_inside(at - 1) && !is_inside(at + word.size())) return true;
  }
  return false;
}

void describe_values(doc::Tree& node, const doc::FileName& description) {
  node.set_origin(description, {});
  if (node.is_map()) {
    for (auto& entry : node.entries()) describe_values(entry.second, description);
  } else if (node.is_list()) {
    for (doc::Tree& item : node.items()) describe_values(item, description);
  }
}

}  // namespace

/// The text of the files behind a rendering. Templates and patches are not manifests, so they can
/// only be searched for the words of a field.
class SourceLines {
 public:
  using FileSet = std::set<std::size_t>;

  SourceLines(repo::Checkout& checkout, const Paths& files) {
    for (const std::string& file : files) {
      std::size_t number = 0;
      for (const std::string_view line : split(checkout.text(file), '\n')) {
        const std::string_view code = line.substr(0, line.find('#'));
        for (const std::string_view token : tokens_of(code)) {
          std::vector<std::size_t>& lines = lines_by_token_[std::string(token)];
          if (lines.empty() || lines.back() != lines_.size()) lines.push_back(lines_.size());
        }
        lines_.push_back({std::string(code), files_.size(), ++number});
      }
      files_.push_back(checkout.shown(file));
    }
  }

  [[nodiscard]] FileSet files_with(const std::string& word) const {
    FileSet files;
    for (const std::size_t line : candidates({word})) {
      if (has_word(lines_[line].text, word)) files.insert(lines_[line].file);
    }
    return files;
  }

  /// If several lines fit, only those of the `preferred` files count.
  [[nodiscard]] std::optional<Place> place_of(const FoundField& field,
                                              const FileSet& preferred) const {
    const std::string& alone = field.is_at_key || field.value.empty() ? field.key : field.value;
    for (const Words& words : {Words{field.key, field.value}, Words{alone}}) {
      for (const FileSet* files : {static_cast<const FileSet*>(nullptr), &preferred}) {
        if (const Line* line = only_line_with(words, files))
          return Place{files_[line->file], line->number};
      }
    }
    return std::nullopt;
  }

 private:
  struct Line {
    std::string text;  ///< without its comment
    std::size_t file;
    std::size_t number;
  };

  /// The lines with the rarest token of the words.
  [[nodiscard]] std::span<const std::size_t> candidates(const Words& words) const {
    std::optional<std::span<const std::size_t>> fewest;
    for (const std::string& word : words) {
      for (const std::string_view token : tokens_of(word)) {
        const auto found = lines_by_token_.find(token);
        if (found == lines_by_token_.end()) return {};
        if (!fewest || found->second.size() < fewest->size()) fewest = found->second;
      }
    }
    return fewest.value_or(std::span<const std::size_t>());
  }

  /// Without `files`, all files count.
  [[nodiscard]] const Line* only_line_with(const Words& words, const FileSet* files) const {
    if (contains(words, "")) return nullptr;
    const Line* only = nullptr;
    for (const std::size_t index : candidates(words)) {
      const Line& line = lines_[index];
      const auto is_in_line = [&](const std::string& word) { return has_word(line.text, word); };
      if ((files != nullptr && !files->contains(line.file)) ||
          !std::ranges::all_of(words, is_in_line))
        continue;
      if (only != nullptr) return nullptr;
      only = &line;
    }
    return only;
  }

  Words files_;
  std::vector<Line> lines_;
  std::map<std::string, std::vector<std::size_t>, std::less<>> lines_by_token_;
};

namespace {

/// Finds the user's places for the values of one manifest.
class ManifestTracer {
 public:
  ManifestTracer(const SourceLines* lines, const doc::Tree& manifest)
      : lines_(lines),
        named_files_(lines == nullptr ? SourceLines::FileSet()
                                      : lines->files_with(object_name(manifest))) {}

  /// For a place within `written`, which is the value of `key`.
  [[nodiscard]] Place traced(const doc::Tree& written, const std::string& key,
                             const Place& place) const {
    const auto field = lines_ == nullptr ? std::nullopt : field_at(written, key, place);
    return field ? lines_->place_of(*field, named_files_).value_or(place) : place;
  }

  /// Gives `node` and its parts the places of the same values in the manifest.
  void trace(doc::Tree& node, const doc::Tree& written, const std::string& key) const {
    // Another value than the manifest's comes from the live object or from --set.
    if (node.text() == written.text() && written.place().line != 0) {
      const Place value = traced(written, key, written.place());
      const Place name = traced(written, key, written.key_place());
      node.set_origin(std::make_shared<const std::string>(value.file), position_at(value),
                      name.file == value.file ? position_at(name) : doc::Position());
    }

    if (node.is_map()) {
      for (auto& [name, value] : node.entries()) {
        if (const doc::Tree* twin = written.find(name)) trace(value, *twin, name);
      }
    } else if (node.is_list()) {
      for (auto&& [item, twin] : ranges::views::zip(node.items(), written.items()))
        trace(item, twin, key);
    }
  }

 private:
  static doc::Position position_at(const Place& place) {
    return {static_cast<std::uint32_t>(place.line), static_cast<std::uint32_t>(place.column)};
  }

  const SourceLines* lines_;
  SourceLines::FileSet named_files_;  ///< those that have the name of the object
};

}  // namespace

const SourceLines* Origins::lines_of(const repo::Document& document) {
  if (document.source.empty() || document.checkout == nullptr) return nullptr;

  std::shared_ptr<SourceLines>& lines = sources_[{document.checkout, document.source}];
  if (lines == nullptr) {
    lines = std::make_shared<SourceLines>(*document.checkout,
                                          source_files(*document.checkout, document.source));
  }
  return lines.get();
}

Place Origins::source_place(const repo::Document& document, const Place& place) {
  return ManifestTracer(lines_of(document), document.object).traced(document.object, "", place);
}

void Origins::trace_objects(const std::vector<Manifest>& manifests, Objects& objects) {
  for (doc::Tree& object : objects) {
    const Manifest* manifest = find_where(manifests, [&](const Manifest& one) {
      return qualified_name(one.object) == qualified_name(object);
    });
    if (manifest != nullptr)
      ManifestTracer(lines_of(*manifest), manifest->object).trace(object, manifest->object, "");
  }
}

Result<InputSet> Origins::planner_inputs(const Options& options, Capture capture,
                                         const operators::InputFiles& given) {
  InputSet captured;
  for (const auto& [role, sources, description] : kCapturedRoles) {
    const bool is_base = role == &SavedInput::current && options.is_offline;
    const auto name =
        std::make_shared<const std::string>(is_base ? "the base revision" : description);
    std::vector<Manifest> written = is_base ? capture.base : std::vector<Manifest>();
    if (role == &SavedInput::desired) {
      written = capture.manifests;
      for (const doc::Tree& quota : capture.quotas) written.push_back({{quota}});
    }

    for (const std::string& file : capture.index.*role) {
      doc::Tree& document = capture.inputs.at(file).document;
      describe_values(document, name);
      if (doc::Tree* objects = document.find("items"); objects != nullptr && !written.empty())
        trace_objects(written, objects->items());
      (captured.*sources).push_back(operators::Source::of_document(*name, std::move(document)));
    }
  }
  return operators::InputReader().read_capture(given, std::move(capture.index),
                                               std::move(captured));
}

}  // namespace ballast::kubectl
