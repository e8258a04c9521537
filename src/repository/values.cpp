// SPDX-License-Identifier: BSD-2-Clause
// Finds the values files of a chart that a script or a pipeline installs. Neither the name nor the
// place of a file says whether it is one, so its keys and its effect on the chart decide.
#include <algorithm>

#include "ballast/core/collect.hpp"
#include "ballast/doc/access.hpp"
#include "repository/walk.hpp"

namespace ballast::repo {
namespace {

using Keys = std::set<std::string>;

class ValuesFinder {
 public:
  ValuesFinder(const std::string& chart, Workspace& space) : chart_(chart), space_(space) {}

  Words run() {
    // While the chart is left out, only a file that changes it or adds a database matters.
    Keys files = space_.selection.changed();
    files.insert(space_.selection.selected().begin(), space_.selection.selected().end());
    if (space_.selection.has(chart_)) {
      for (const auto& entry : space_.both.head.files()) files.insert(entry.first);
    }
    Words found = filtered(files, [&](const std::string& file) { return belongs(file); });
    // A chart whose values are required has no release with its defaults.
    const auto renders = [&](const std::string& file) {
      const Effects effects = effect_of(file);
      return effects[0] || effects[1];
    };
    if (!space_.selection.has(chart_) || renders("") || std::ranges::none_of(found, renders))
      found.insert(found.begin(), "");
    return found;
  }

 private:
  /// For each revision, the part of the output that can concern a database. None if Helm fails.
  using Effects = std::array<std::optional<std::string>, 2>;

  Effects effect_of(const std::string& file) {
    Effects effects;
    for (std::size_t side = 0; side < effects.size(); ++side) {
      Checkout& checkout = *revisions_.at(side);
      if (checkout.find(chart_) == nullptr) continue;
      HelmRelease release{"release-name", space_.name_space};
      if (checkout.find(file) != nullptr) release.value_files = {file};
      const Rendered output = run_helm(directory_of(chart_), release, checkout, space_.sandbox);
      if (!output.text) continue;
      std::string& effect = effects.at(side).emplace();
      for (const Chunk& chunk : chunks_of({*output.text, ""})) {
        if (mentions_in(chunk.text).any() || has_any(chunk.text, "Secret\n Class\n"))
          effect += chunk.text;
      }
    }
    return effects;
  }

  /// The keys at the top of the values that a chart reads.
  const Keys& keys_of(const std::string& chart) {
    const auto [entry, is_new] = keys_.try_emplace(chart, Keys{"global"});
    for (const std::string& path : is_new ? space_.selection.closure(chart) : Keys()) {
      for (Checkout* checkout : revisions_) {
        File* file = checkout->find(path);
        if (file == nullptr || has_text(path, "crds/")) continue;
        if (path == path_in(directory_of(chart), "values.yaml")) {
          for (const auto& value : doc::entries_of(&file->tree()))
            entry->second.insert(value.first);
        } else if (is_chart(path) || name_of(path) == "requirements.yaml") {
          for (const char* key : {"name", "alias"})
            for (const std::string_view name : values_of(file->text(), key))
              entry->second.emplace(name);
        }
        for (const std::string_view name : words_after(file->text(), "Values."))
          entry->second.emplace(name);
      }
    }
    return entry->second;
  }

  /// The chart in whose directory the file lies. Empty if there is none.
  [[nodiscard]] std::string chart_around(std::string path) const {
    while (!path.empty()) {
      path = directory_of(path);
      std::string chart = path_in(path, "Chart.yaml");
      if (space_.both.head.files().contains(chart) || space_.both.base.files().contains(chart))
        return chart;
    }
    return "";
  }

  /// Empty if the file is a Kubernetes object, or has another use.
  Keys keys_in(const std::string& path) {
    Keys keys;
    for (Checkout* checkout : revisions_) {
      File* file = checkout->find(path);
      if (file == nullptr) continue;
      if (space_.selection.is_included(*checkout, path) || is_kustomization(path) ||
          is_object_text(file->text()) || file->text().size() > kLargestValues)
        return {};
      for (const auto& entry : doc::entries_of(&file->tree())) keys.insert(entry.first);
    }
    return keys;
  }

  bool belongs(const std::string& file) {
    const Selection& selection = space_.selection;
    const bool is_changed = selection.changed().contains(file);
    if (type_of(file) != FileType::Manifest) return false;
    const std::string around = chart_around(file);
    if ((!around.empty() && around != chart_) || !space_.is_in_scope(file)) return false;
    const Keys keys = keys_in(file);
    const auto known_to = [&](const std::string& chart) {
      return std::ranges::count_if(
          keys, [&](const std::string& key) { return keys_of(chart).contains(key); });
    };
    const std::ptrdiff_t known = known_to(chart_);
    if (known == 0) return false;
    const auto fits_better = [&](const auto& one) {
      return is_chart(one.first) && known_to(one.first) > known;
    };
    const bool is_likely =
        (2 * known > std::ssize(keys) || (!around.empty() && !directory_of(around).empty())) &&
        (!around.empty() || std::ranges::none_of(space_.both.head.files(), fits_better));
    if (!selection.has(chart_) || (is_likely && !around.empty())) return is_likely;
    // Charts share keys such as `image`. A file that fits only in part counts while it is edited.
    const bool is_edited = is_changed && space_.both.base.find(file) != nullptr &&
                           space_.both.head.find(file) != nullptr;
    if (!is_likely && (!is_edited || file.ends_with(".json"))) return false;
    const Effects effects = effect_of(file);
    if (!effects[0] && !effects[1]) return is_likely;
    return (is_likely || (effects[0] && effects[1])) && effects != effect_of("");
  }

  static constexpr std::size_t kLargestValues = 1'000'000;

  const std::string& chart_;
  Workspace& space_;
  std::array<Checkout*, 2> revisions_{&space_.both.base, &space_.both.head};
  std::map<std::string, Keys> keys_;
};

}  // namespace

Words environments_of(const std::string& chart, Workspace& space) {
  return ValuesFinder(chart, space).run();
}

}  // namespace ballast::repo
