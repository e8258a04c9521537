// SPDX-License-Identifier: BSD-2-Clause
#include "repository/omission.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <cassert>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "repository/gaps.hpp"

namespace ballast::repo {
namespace {

class OmissionCheck {
 public:
  OmissionCheck(Workspace& space, Reading& reading) : space_(space), reading_(reading) {}

  void run() {
    for (const Incomplete& rendering : reading_.head.incomplete) check(rendering, reading_.base);
    for (const Incomplete& rendering : reading_.base.incomplete) check(rendering, reading_.head);
    if (inputs_.empty()) return;

    const bool is_file = space_.selection.changed().contains(inputs_.front());
    add_gap(reading_, {Gap::Weight::Review, is_file ? "file/" + inputs_.front() : "input/omitted",
                       fmt::format("Not read: the change to {} may affect a database that was "
                                   "rendered without {}.{}",
                                   listed(inputs_, 3), listed(causes_, 2), kRenderingAdvice)});
  }

 private:
  [[nodiscard]] std::string both_texts(const std::string& file) const {
    return space_.both.base.text(file) + "\n" + space_.both.head.text(file);
  }

  /// Whether `origin` is `start`, or continues it.
  static bool passes_through(const Origin& origin, const Origin& start) {
    return origin.is_given == start.is_given && origin.root == start.root &&
           origin.destination == start.destination &&
           std::ranges::mismatch(start.sources, origin.sources).in1 == start.sources.end() &&
           std::ranges::mismatch(start.deployers, origin.deployers, {}, &Owner::id, &Owner::id)
                   .in1 == start.deployers.end();
  }

  [[nodiscard]] bool changes_database(const Origin& origin) const {
    const auto count_in = [&](const Revision& revision) {
      return std::ranges::count_if(revision.documents, [&](const Document& document) {
        return passes_through(document.origin, origin) && is_database(document);
      });
    };
    if (count_in(reading_.base) != count_in(reading_.head)) return true;

    return std::ranges::any_of(reading_.changes, [&](const ObjectChange& change) {
      return is_database(change.latest()) &&
             (passes_through(change.latest().origin, origin) ||
              (change.before != nullptr && passes_through(change.before->origin, origin)));
    });
  }

  /// Whether a rendering has used the input and shows a change, which gets a result of its own.
  [[nodiscard]] bool is_shown(const std::string& input, const Incomplete& rendering) const {
    const auto is_its_gap = [&](const Gap& gap) {
      const Words& sources = rendering.origin.sources;
      return gap.weight <= Gap::Weight::Review &&
             (gap.name == "file/" + input ||
              (!sources.empty() && gap.name == "file/" + sources.back()));
    };
    if (std::ranges::any_of(reading_.gaps, is_its_gap)) return true;
    if (!space_.selection.changed().contains(input)) return changes_database(rendering.origin);

    const auto shows = [&](const Incomplete& other) {
      // The releases of a chart without a deployer are guesses, so one stands for all.
      const bool is_same = rendering.origin.deployers.empty()
                               ? other.origin.sources == rendering.origin.sources
                               : passes_through(other.origin, rendering.origin);
      return is_same && contains(other.used, input) && changes_database(other.origin);
    };
    return std::ranges::any_of(reading_.base.incomplete, shows) ||
           std::ranges::any_of(reading_.head.incomplete, shows);
  }

  [[nodiscard]] bool is_fed_by(const std::string& pattern, const std::string& file) const {
    if (::fnmatch(pattern.c_str(), file.c_str(), has_text(pattern, "**") ? 0 : FNM_PATHNAME) != 0)
      return false;
    if (!pattern.ends_with('*')) return true;

    // Among all the files of a directory, documents and other applications are no parameters.
    const std::string text = both_texts(file);
    return type_of(file) != FileType::Inert &&
           (!is_object_text(text) || has_any(text, "ConfigMap kustomize.config") ||
            mentions_in(text).database || space_.selection.includers_of(file).empty());
  }

  /// The changed objects whose KIND/NAME matches.
  [[nodiscard]] Words changes_to(const std::string& pattern) const {
    const auto is_match = [&](const doc::Tree& object) {
      const Identity id = identity_of(object);
      return matches_glob(pattern, id.kind + "/" + id.name);
    };
    Words names;
    for (const ObjectChange& change : reading_.changes) {
      if (is_match(change.latest().object)) names.push_back(qualified_name(change.latest().object));
    }

    // Objects of other kinds are not rendered, so their files stand for them.
    const std::string kind = pattern.substr(0, pattern.find('/'));
    if (is_related_kind(kind)) return names;
    for (const std::string& file : space_.selection.changed()) {
      if (type_of(file) == FileType::Manifest &&
          contains(values_of(both_texts(file), "kind"), kind))
        names.push_back(file);
    }
    return names;
  }

  [[nodiscard]] Words changed_inputs(const Omission& omission, const Omission& earlier) const {
    Words changed;
    for (const auto& [name, content] : omission.inputs) {
      if (lookup(earlier.inputs, name) != content) changed.push_back(name);
    }
    for (const std::string& pattern : omission.files) {
      append_all(changed, filtered(space_.selection.changed(), [&](const std::string& file) {
                   return is_fed_by(pattern, file);
                 }));
    }
    for (const std::string& pattern : omission.objects) append_all(changed, changes_to(pattern));
    return changed;
  }

  void check(const Incomplete& rendering, const Revision& other) {
    const Origin& origin = rendering.origin;
    assert(!origin.omissions.empty());
    // A rendering that fails has a gap of its own, and no omissions to compare.
    const auto is_its_failure = [&](const RenderFailure& failure) {
      return !failure.is_partial && passes_through(origin, failure.origin);
    };
    const Incomplete* twin = find_where(other.incomplete, [&](const Incomplete& candidate) {
      return passes_through(candidate.origin, origin) && passes_through(origin, candidate.origin);
    });
    if (twin == nullptr && std::ranges::any_of(other.failures, is_its_failure)) return;

    for (const Omission& omission : origin.omissions) {
      const Omission* same = twin == nullptr
                                 ? nullptr
                                 : find_by(twin->origin.omissions, omission.what, &Omission::what);
      if (same == nullptr && changes_database(origin)) continue;
      for (const std::string& input :
           changed_inputs(omission, same != nullptr ? *same : Omission())) {
        const bool is_unchanged_file = space_.both.head.files().contains(input) &&
                                       !origin.is_given &&
                                       !space_.selection.changed().contains(input);
        if (is_unchanged_file || is_shown(input, rendering)) continue;
        append_once(inputs_, input);
        append_once(causes_, omission.what);
      }
    }
  }

  Workspace& space_;
  Reading& reading_;
  Words inputs_;  ///< those that have changed
  Words causes_;
};

}  // namespace

bool is_computed(std::string_view name) { return has_any(name, "$ {{ * ? ["); }

std::string pattern_of(const std::string& directory, std::string_view name) {
  // The expressions of a template can enclose text, so all from the first to the last is unknown.
  std::string path = path_in(directory, name);
  if (const std::size_t first = path.find_first_of("${"); first != std::string::npos) {
    const std::size_t last = path.find_last_of("${}");
    const std::size_t end = path[last] == '}' ? last + 1 : path.find_first_of("./-", last);
    path.replace(first, end - first, "**");
  }
  return resolved("", replaced_all(path, "**/", "**")).value_or("**");
}

std::vector<Omission> other_settings(const doc::Tree& map, std::string_view handled,
                                     const std::string& owner) {
  std::vector<Omission> omissions;
  for (const auto& [key, value] : map.entries()) {
    if (is_one_of(key, handled)) continue;
    const std::string name = fmt::format("{} of {}", key, owner);
    omissions.push_back({.what = "the setting " + name,
                         .inputs = {{name, doc::emit_json(value)}},
                         .is_in_doubt = false});
  }
  return omissions;
}

void account_for_omissions(Workspace& space, Reading& reading) {
  OmissionCheck(space, reading).run();
}

}  // namespace ballast::repo
