// SPDX-License-Identifier: BSD-2-Clause
// Finds the roots of a revision. A root is a kustomization, a chart with one set of values, or the
// loose manifests of a directory, if nothing else includes or deploys it. Only rendering shows what
// a deployer takes, so every candidate is a root until the walk of another one has taken its files.
#include <algorithm>
#include <deque>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "repository/walk.hpp"

namespace ballast::repo {
namespace {

struct Root {
  std::string name;
  Source source;
  std::optional<Walk> walk{};
};

class RootFinder {
 public:
  RootFinder(Checkout& checkout, const Scope& scope, Workspace& space)
      : checkout_(checkout), scope_(scope), space_(space), selection_(space.selection) {}

  Revision run() && {
    for (const std::string& path :
         mapped(checkout_.files(), [](const auto& one) { return one.first; }))
      add_candidate(path);
    // Deployers come first, so that little is rendered that turns out to be theirs. Among them,
    // loose manifests come first, because they need no renderer.
    const auto rest = std::stable_partition(roots_.begin(), roots_.end(), [&](const Root& root) {
      return std::ranges::any_of(root.source.files, [&](const std::string& file) {
        return selection_.leads_to(file, &Mentions::local_deployer);
      });
    });
    std::stable_partition(roots_.begin(), rest, [](const Root& root) {
      return !is_kustomization(root.source.files.front()) && !is_chart(root.source.files.front());
    });
    Walk given = walk_from(scope_.given, checkout_, space_);
    yield_to(given);
    // A root that loses some of its files after its walk is walked again.
    for (bool has_walked = true; std::exchange(has_walked, false);) {
      for (std::size_t i = 0; i < roots_.size() && space_.budget.status(); ++i) {
        if (roots_[i].walk || roots_[i].source.files.empty()) continue;
        has_walked = true;
        walk(roots_[i]);
      }
    }
    revision_.incomplete = scope_.incomplete;
    merge(given);
    for (Root& root : roots_) {
      if (!root.walk) continue;
      // A root that deploys itself is a root of the next revision too.
      for (const std::string& file : root.source.files) {
        for (const std::string& path : selection_.closure(file)) root.walk->taken.erase(path);
      }
      merge(*root.walk);
    }
    return std::move(revision_);
  }

 private:
  void leave_out(const std::string& file) { revision_.left_out.merge(selection_.closure(file)); }

  /// A base can hold its own overlays, and the top directory holds everything.
  bool is_governed_by(const std::string& file, const std::string& directory) {
    const std::string build_file = checkout_.build_file(directory);
    return is_kustomization(build_file) && (!directory.empty() || directory_of(file).empty()) &&
           !selection_.closure(file).contains(build_file);
  }

  /// Whether the change takes the file out of a kustomization or away from its deployer, or puts a
  /// kustomization above it that does not list it.
  bool is_dropped(const std::string& file) {
    Checkout& base = space_.both.base;
    if (&checkout_ == &base || !base.files().contains(file)) return false;
    if (space_.deployed_in_base.contains(file)) return true;
    // A directory that loses its kustomization is applied as it is.
    const auto still_decides = [&](const std::string& includer) {
      return is_chart(includer) || checkout_.files().contains(includer) ||
             !is_within(file, directory_of(includer));
    };
    if (selection_.is_included(base, file))
      return std::ranges::any_of(selection_.includers_of(file), still_decides);
    const bool is_built = is_kustomization(file) || is_chart(file);
    for (std::string above = is_built ? directory_of(file) : file; !above.empty();) {
      above = directory_of(above);
      if (scope_of(above) == nullptr || is_kustomization(base.build_file(above))) break;
      if (is_governed_by(file, above)) return true;
    }
    return false;
  }

  [[nodiscard]] const std::string* scope_of(const std::string& path) const {
    return find_where(scope_.paths, [&](const std::string& one) { return is_within(path, one); });
  }

  /// The two revisions may lie below different paths, which must then not be part of a root's name.
  [[nodiscard]] std::string root_name(const std::string& path) const {
    const std::string& start = scope_.paths.front();
    if (space_.inputs.base.paths.size() > 1 || space_.inputs.head.paths.size() > 1) return path;
    if (is_within(start, path)) return "";
    return is_within(path, start) ? std::string(trimmed(path.substr(start.size()), "/")) : path;
  }

  void add_candidate(const std::string& path) {
    const std::string* start = scope_of(path);
    if (start == nullptr || (type_of(path) != FileType::Manifest && !is_kustomization(path)))
      return;
    const std::string directory = directory_of(path);
    const bool is_built = is_kustomization(path) || is_chart(path);
    const bool is_named = !start->empty() && (*start == path || (is_built && *start == directory));
    if (!is_named && selection_.is_included(checkout_, path)) return;
    if (!is_named && (is_dropped(path) ||
                      (is_built && text_at(checkout_.find(path)->tree(), {"kind"}) == "Component")))
      return leave_out(path);
    const auto [group, is_new] = groups_.try_emplace(is_built ? path : directory, roots_.size());
    if (is_new) roots_.push_back({root_name(directory), {directory, {}}});
    roots_[group->second].source.files.push_back(path);
  }

  void walk(Root& root) {
    const std::string file = root.source.files.front();
    if (!is_chart(file) || !root.source.release.name.empty()) {
      root.walk = walk_from(root.source, root.name, checkout_, space_);
      return yield_to(*root.walk);
    }
    Source source{root.source.directory, std::exchange(root.source.files, {})};
    source.release = assumed_release(file, space_);
    source.omissions = {layered_values(file, checkout_, space_)};
    for (const std::string& values : environments_of(file, space_)) {
      if (!values.empty() && (checkout_.find(values) == nullptr || taken_.contains(values)))
        continue;
      source.release.value_files = values.empty() ? Words() : Words{values};
      roots_.push_back({values.empty() ? root.name : root_name(values), source});
    }
  }

  /// Takes from the other roots what the deployers of this one use or leave out.
  void yield_to(const Walk& winner) {
    if (winner.taken.empty()) return;
    taken_.insert(winner.taken.begin(), winner.taken.end());
    const auto is_claimed = [&](const std::string& file) {
      if (winner.taken.contains(file)) return true;
      for (std::string above = directory_of(file); !above.empty(); above = directory_of(above)) {
        if (!winner.managed.contains(above) || !is_governed_by(file, above)) continue;
        leave_out(file);
        return true;
      }
      return false;
    };
    for (Root& root : roots_) {
      if (root.walk && &*root.walk == &winner) continue;
      const bool loses_values =
          std::ranges::any_of(root.source.release.value_files,
                              [&](const std::string& file) { return winner.taken.contains(file); });
      const auto is_lost = [&](const std::string& file) {
        return loses_values || is_claimed(file);
      };
      if (std::erase_if(root.source.files, is_lost) > 0) root.walk.reset();
    }
  }

  void merge(Walk& walk) {
    for (const auto& [file, settings] : walk.settings)
      selection_.note_settings(checkout_, file, settings);
    Revision& part = walk.revision;
    std::ranges::move(part.documents, std::back_inserter(revision_.documents));
    std::ranges::move(part.chart_crds, std::back_inserter(revision_.chart_crds));
    append_all(revision_.failures, part.failures);
    append_all(revision_.incomplete, part.incomplete);
    revision_.deployments.merge(part.deployments);
    revision_.bare_charts.merge(part.bare_charts);
    revision_.read.merge(part.read);
    if (&checkout_ == &space_.both.base) space_.deployed_in_base.merge(walk.taken);
  }

  Checkout& checkout_;
  const Scope& scope_;
  Workspace& space_;
  Selection& selection_;
  std::deque<Root> roots_;
  std::map<std::string, std::size_t> groups_;  ///< positions in roots_, before they are sorted
  std::set<std::string> taken_;
  Revision revision_;
};

}  // namespace

Revision render_roots(Checkout& checkout, const Scope& scope, Workspace& space) {
  space.budget.start_revision();
  return RootFinder(checkout, scope, space).run();
}

}  // namespace ballast::repo
