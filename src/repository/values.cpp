// SPDX-License-Identifier: BSD-2-Clause
// Finds the values files of a chart that a script or a pipeline installs. Neither the name nor the
// place of a file says whether it is one, so its keys and its effect on the chart decide.
#include <algorithm>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "repository/templates.hpp"
#include "repository/walk.hpp"

namespace ballast::repo {
namespace {

using Keys = std::set<std::string>;

/// The databases, operators and deployers in the output of a chart, and the objects that they use.
std::string database_part(const std::string& output) {
  const std::vector<Chunk> chunks = chunks_of({output, ""});
  const auto is_main = [](const Chunk& chunk) { return mentions_in(chunk.text).any(); };
  const std::string main = join(filtered(chunks, is_main, &Chunk::text), "");

  // TiDB Operator finds the Secrets for TLS by the ends of their names.
  const auto is_used_name = [&](const Document& document) {
    const std::string name = object_name(document.object);
    return has_name(main, name) || has_any(name, "-cluster-secret -client-secret -server-secret");
  };
  const auto is_used = [&](const Chunk& chunk) {
    return has_any(chunk.text, "Secret\n Class\n") &&
           std::ranges::any_of(parse_chunk(chunk), is_used_name);
  };
  return main + join(filtered(chunks, is_used, &Chunk::text), "");
}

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
      const Effects& effects = effect_of(file);
      return effects[0] || effects[1];
    };
    if (!space_.selection.has(chart_) || renders("") || std::ranges::none_of(found, renders))
      found.insert(found.begin(), "");
    if (space_.selection.has(chart_)) merge_equal(found);
    return found;
  }

  Omission layers(Checkout& checkout) {
    Omission omission{.what = "the values that a pipeline may combine", .is_in_doubt = false};
    if (!space_.selection.has(chart_)) return omission;

    const DatabaseTemplates templates(checkout, directory_of(chart_));
    for (const std::string& path : space_.selection.changed()) {
      File* file = checkout.find(path);
      if (file == nullptr) continue;
      if (fit_of(path) != Fit::None) omission.inputs[path] = templates.part_of(file->tree());
      if (is_edited(path) && space_.is_in_scope(path) && is_script(path, *file))
        omission.inputs[path] += values_in_script(file->text(), templates);
    }
    return omission;
  }

 private:
  enum class Fit : std::uint8_t { None, Possible, Likely };

  [[nodiscard]] bool is_edited(const std::string& file) const {
    return space_.selection.changed().contains(file) && space_.both.base.find(file) != nullptr &&
           space_.both.head.find(file) != nullptr;
  }

  /// The arguments with which a script gives values to this chart.
  [[nodiscard]] std::string values_in_script(const std::string& script,
                                             const DatabaseTemplates& templates) const {
    const std::string commands = replaced_all(script, "\\\n", " ");
    std::string values;
    for (const std::string_view line : split(commands, '\n')) {
      if (!has_name(line, "helm") || !has_any(line, "install upgrade") ||
          !has_name(line, first_of(std::string(name_of(directory_of(chart_))), ".")))
        continue;
      const std::string arguments =
          replaced_all(replaced_all(std::string(line), "--set=", ""), ",", " ");
      for (const std::string_view argument : split(arguments, ' ')) {
        const std::string word(trimmed(argument, "\"'"));
        const bool is_value = has_text(word, "=") && !word.starts_with('-') &&
                              templates.reads_value(word.substr(0, word.find('=')));
        if (is_value || type_of(word) == FileType::Manifest) values += word + " ";
      }
    }
    return values + assignments_for(values, script);
  }

  /// Removes each file whose effect another one has too, in each revision that has the file.
  void merge_equal(Words& files) {
    const auto covers = [&](const std::string& other, const std::string& file) {
      return other != file && std::ranges::all_of(std::array{0U, 1U}, [&](std::size_t side) {
               Checkout& checkout = *revisions_.at(side);
               return checkout.find(file) == nullptr ||
                      (checkout.find(other) != nullptr && effect_of(file).at(side) &&
                       effect_of(other).at(side) == effect_of(file).at(side));
             });
    };
    for (const std::string& file : Words(files.rbegin(), files.rend())) {
      const auto is_cover = [&](const std::string& other) { return covers(other, file); };
      if (!file.empty() && std::ranges::any_of(files, is_cover)) std::erase(files, file);
    }
  }

  /// For each revision, the part of the output that can concern a database. None if Helm fails.
  using Effects = std::array<std::optional<std::string>, 2>;

  const Effects& effect_of(const std::string& file) {
    const auto [entry, is_new] = effects_.try_emplace(file);
    Effects& effects = entry->second;
    for (std::size_t side = 0; is_new && side < effects.size(); ++side) {
      Checkout& checkout = *revisions_.at(side);
      if (checkout.find(chart_) == nullptr) continue;
      HelmRelease release = assumed_release(chart_, space_);
      if (checkout.find(file) != nullptr) release.value_files = {file};
      const Rendered output = run_helm(directory_of(chart_), release, checkout, space_.sandbox);
      if (output.text) effects.at(side) = database_part(*output.text);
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

  /// Whether the keys of a file suggest that it holds values of this chart.
  Fit fit_of(const std::string& file) {
    if (type_of(file) != FileType::Manifest || file.ends_with(".schema.json")) return Fit::None;
    const std::string around = chart_around(file);
    if ((!around.empty() && around != chart_) || !space_.is_in_scope(file)) return Fit::None;
    const Keys keys = keys_in(file);
    const auto known_to = [&](const std::string& chart) {
      return std::ranges::count_if(
          keys, [&](const std::string& key) { return keys_of(chart).contains(key); });
    };
    const std::ptrdiff_t known = known_to(chart_);
    if (known == 0) return Fit::None;
    const auto fits_better = [&](const auto& one) {
      return is_chart(one.first) && known_to(one.first) > known;
    };
    const bool is_likely =
        (2 * known > std::ssize(keys) || (!around.empty() && !directory_of(around).empty())) &&
        (!around.empty() || std::ranges::none_of(space_.both.head.files(), fits_better));
    if (is_likely) return Fit::Likely;
    // Charts share keys such as `image`. A file that fits only in part counts while it is edited.
    return is_edited(file) && !file.ends_with(".json") && !file.starts_with(".git") ? Fit::Possible
                                                                                    : Fit::None;
  }

  /// A file is a release only if it changes a database.
  bool belongs(const std::string& file) {
    const Fit fit = fit_of(file);
    const bool is_likely = fit == Fit::Likely;
    if (fit == Fit::None || !space_.selection.has(chart_)) return is_likely;

    const Effects& effects = effect_of(file);
    if (!effects[0] && !effects[1]) return false;
    return (is_likely || (effects[0] && effects[1])) && effects != effect_of("");
  }

  static constexpr std::size_t kLargestValues = 1'000'000;

  const std::string& chart_;
  Workspace& space_;
  std::array<Checkout*, 2> revisions_{&space_.both.base, &space_.both.head};
  std::map<std::string, Keys> keys_;
  std::map<std::string, Effects> effects_;
};

}  // namespace

HelmRelease assumed_release(const std::string& chart, Workspace& space) {
  // The name of the release is not in the repository, and must not change with that of the chart.
  return {.name = "release-name",
          .name_space = space.name_space,
          .is_installed = true,
          .is_upgrade = space.both.base.find(chart) != nullptr};
}

Omission layered_values(const std::string& chart, Checkout& checkout, Workspace& space) {
  return ValuesFinder(chart, space).layers(checkout);
}

Words environments_of(const std::string& chart, Workspace& space) {
  return ValuesFinder(chart, space).run();
}

}  // namespace ballast::repo
