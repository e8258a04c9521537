// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/walk.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <deque>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/doc/access.hpp"
#include "core/strings.hpp"

namespace ballast::kubectl::repo {
namespace {

struct DeployerKind {
  std::string_view group;
  std::string_view kind;
  void (*read)(const doc::Tree&, const Site&, Deployment&);
};

constexpr auto kDeployerKinds = std::to_array<DeployerKind>({
    {"kustomize.toolkit.fluxcd.io/v", "Kustomization", read_flux_kustomization},
    {"helm.toolkit.fluxcd.io/v", "HelmRelease", read_helm_release},
    {"argoproj.io/v", "Application", read_application},
    {"argoproj.io/v", "ApplicationSet", read_application_set},
});

/// Whether the object has another controller create a database, as those of Crossplane or k3s do.
bool wraps_database(const Document& one) {
  const std::string api = text_at(one.object, {"apiVersion"});
  if (api.empty() || has_any(api, "pingcap foundationdb source.toolkit apiextensions.k8s.io") ||
      names_database(text_at(one.object, {"kind"})) || is_deployer(one.object))
    return false;
  const std::string chart = text_at(one.object, {"spec", "chart"});
  const std::string text = doc::emit_json(one.object);
  // A mere reference to a database has no metadata of its own.
  return (names_database(chart) && !names_operator(chart)) ||
         (declares_database(text) &&
          values_of(replaced_all(text, "\\n", " "), "metadata").size() > 1 &&
          one.object.at({"spec", "template", "spec", "containers"}) == nullptr);
}

/// Everything that one root deploys.
class RootWalk {
 public:
  RootWalk(Checkout& checkout, Workspace& workspace) : checkout_(&checkout), space_(&workspace) {}

  void start(const Source& source, std::string root) {
    own_units_ = source.units;
    render(source, {.root = std::move(root)});
    follow_deployers();
    // A root that deploys itself counts as its deployer renders it.
    const auto is_repeated = [&](const auto& one) {
      const Words& deployers = one.origin.deployers;
      return taken.contains(one.origin.sources.front()) &&
             (deployers.empty() || !own_deployers_.contains(deployers.front()));
    };
    std::erase_if(result.breakages, is_repeated);
    const bool is_whole = std::erase_if(result.documents, is_repeated) > 0;
    const bool is_in_both = space_->both.base.is_directory(source.directory) &&
                            space_->both.head.is_directory(source.directory);
    for (Document& one : result.documents) {
      Origin& origin = one.origin;
      origin.is_whole = is_whole;
      origin.is_lasting =
          is_in_both && (!origin.deployers.empty() || is_kustomization(origin.sources.front()));
    }
  }

  void start(const Documents& given) {
    for (const Document& one : given) add(one);
    follow_deployers();
    // The user's own rendering of an object wins.
    std::set<Identity> own;
    for (const Document& one : given) own.insert(identity_of(one.object));
    std::erase_if(result.documents, [&](const Document& one) {
      return !one.origin.is_given && own.contains(identity_of(one.object));
    });
  }

  Revision result;
  std::set<std::string> taken;    ///< the units that its deployers render
  std::set<std::string> managed;  ///< the directories of the kustomizations that they build

 private:
  void add(Document document) {
    if (!document.origin.is_given &&
        !space_->budget.spend(is_database(document) ? Budget::DatabaseObjects : Budget::Objects))
      return;
    if (is_deployer(document.object)) waiting_.push_back(result.documents.size());
    result.documents.push_back(std::move(document));
  }

  void take(const std::string& path, const Origin& origin) {
    if (origin.deployers.empty()) return;
    taken.insert(path);
    if (is_kustomization(path)) managed.insert(directory_of(path));
    if (contains(own_units_, path)) own_deployers_.insert(origin.deployers.front());
  }

  void add_remotes(const std::vector<Remote>& remotes, const Origin& origin) {
    for (const Remote& one : remotes) add({.object = one.to_object(), .origin = origin});
  }

  void add_breakage(const Origin& origin, Error error, std::string fingerprint,
                    const Words& units) {
    if (error.place.file.empty()) error.place = {checkout_->shown(origin.sources.back())};
    // The same failure can hide another deployment.
    fingerprint += origin.destination + join(origin.deployers, " ");
    for (const auto& [what, text] : origin.opaque) fingerprint += text;
    Breakage& one = result.breakages.emplace_back(
        Breakage{origin, std::move(error), std::move(fingerprint), {}});
    for (const std::string& unit : units)
      append_all(one.database_files, space_->reach.database_files(unit));
  }

  void add_text(const Chunk& whole, const Source& source, const Origin& inherited) {
    for (Chunk chunk : chunks_of(whole)) {
      const Signs signs = signs_in(chunk.text);
      if (!signs.any() && std::ranges::none_of(values_of(chunk.text, "kind"), is_related_kind))
        continue;
      Origin origin = inherited;
      chunk.text = source.variables.substituted(chunk.text, origin, space_->budget);
      if (!space_->budget.spend(Budget::Bytes, chunk.text.size())) return;
      const auto [entry, is_new] = space_->parsed.try_emplace(chunk);
      if (is_new) entry->second = parse_chunk(chunk);
      for (Document one : entry->second) {
        // A playbook or a policy can hold a database inside another document.
        const bool is_embedded = signs.of_database && one.object.find("kind") == nullptr &&
                                 one.object.find("apiVersion") == nullptr &&
                                 declares_database(chunk.text);
        if (one.error || is_embedded) {
          add_breakage(
              origin,
              one.error.value_or(Error{"this is not a Kubernetes manifest", one.object.place()}),
              chunk.text,
              signs.of_database || signs.of_deployer ? Words{origin.sources.back()} : Words());
          result.breakages.back().is_foreign = !one.error || has_any(chunk.text, "{{ {% <% ${");
        } else if (signs.of_database && wraps_database(one)) {
          add_remotes({{.name = qualified_name(one.object),
                        .name_space = object_namespace(one.object),
                        .address = "",
                        .values = without_chart_labels(one.object),
                        .has_database = true}},
                      origin);
        } else if (one.object.is_map()) {
          if (!source.name_space.empty() && object_namespace(one.object).empty())
            doc::map_at(one.object, "metadata")
                .set("namespace", doc::Tree::string(source.name_space));
          // The namespace of a chart without a deployer is not known, but Helm needs one.
          if (!source.release.name.empty() && source.release.name_space.empty() &&
              origin.deployers.empty() && object_namespace(one.object) == "default")
            doc::map_at(one.object, "metadata").erase("namespace");
          one.origin = origin;
          one.checkout = checkout_;
          add(std::move(one));
        }
      }
    }
  }

  void add_rendered(Rendered output, const Words& units, const Source& source, Origin origin) {
    const bool is_helm = is_chart(units.front());
    const bool declares = std::ranges::any_of(output.read, [&](const std::string& path) {
      File* file = checkout_->find(path);
      return file != nullptr && file->signs().of_database && declares_database(file->text());
    });
    const bool lacks_database = declares && output.text && !declares_database(*output.text);
    if (lacks_database && !is_helm && std::ranges::any_of(output.remotes, [](const Remote& one) {
          return !names_operator(one.address);
        }))
      output.text = fail("it patches a database that comes from outside the checkout");
    if (is_helm && declares && (origin.deployers.empty() || !origin.unfollowed.empty()))
      append_once(result.bare_charts, units.front());
    // Values that the repository lacks may turn the database of a chart on.
    if (!lacks_database || !contains(result.bare_charts, units.front()))
      result.read.insert(output.read.begin(), output.read.end());
    for (const std::string& path : output.read) take(path, origin);
    add_remotes(output.remotes, origin);
    append_all(origin.unfollowed, output.unfollowed);
    if (output.text)
      return add_text({*output.text, is_helm ? "the output of Helm" : "the output of kustomize",
                       is_helm ? "" : checkout_->shown(directory_of(units.front()))},
                      source, origin);
    add_breakage(origin, output.text.error(),
                 fmt::format("{} {} {} {}", output.fingerprint, source.name_space,
                             doc::emit_json(source.edits), source.variables.known),
                 units);
    result.breakages.back().lacks_renderer = output.lacks_renderer;
    result.breakages.back().is_foreign = !output.remotes.empty() || !origin.opaque.empty() ||
                                         contains(result.bare_charts, units.front());
  }

  void kustomize(KustomizeJob job, const Words& units, const Source& source, const Origin& origin) {
    Reach& reach = space_->reach;
    job.includes = [&](const std::string& file) { return reach.is_selected(file); };
    Rendered output = run_kustomize(job, *checkout_, space_->sandbox);
    if (!output.text && !output.lacks_renderer) {
      // The cause is either a resource that was left out, or a broken one, perhaps of another
      // application.
      for (const std::string& unit : units) reach.select_whole(unit);
      job.skips_missing = true;
      job.includes = [&](const std::string& file) { return !reach.database_files(file).empty(); };
      Rendered databases = run_kustomize(job, *checkout_, space_->sandbox);
      if (databases.text) {
        add_breakage(origin, output.text.error(), output.fingerprint, units);
        result.breakages.back().is_partial = true;
      }
      result.read.insert(output.read.begin(), output.read.end());
      output = std::move(databases);
    }
    add_rendered(std::move(output), units, source, origin);
  }

  /// Returns false if no file of the source is selected.
  bool render(const Source& source, Origin origin) {
    const Words units = filtered(
        source.units, [&](const std::string& one) { return space_->reach.is_selected(one); });
    if (units.empty()) return false;
    for (const std::string& unit : units) take(unit, origin);
    // kustomize drops the quotes around a variable, which changes the type of its value.
    const auto has_quoted_variable = [&](const std::string& one) {
      return has_any(checkout_->text(one), "\"${ '${");
    };
    const bool is_built =
        units.front() == checkout_->build_file(source.directory) || is_chart(units.front());
    origin.sources.emplace_back(first_of(source.directory, "."));
    if (!is_built &&
        (!source.edits.entries().empty() ||
         (!source.variables.empty() && std::ranges::any_of(units, has_quoted_variable)))) {
      kustomize({source.directory, units, source.edits}, units, source, origin);
      return true;
    }
    for (const std::string& unit : units) {
      origin.sources.back() = unit;
      if (is_chart(unit)) {
        add_rendered(run_helm(directory_of(unit), source.release, *checkout_, space_->sandbox),
                     {unit}, source, origin);
      } else if (is_kustomization(unit)) {
        kustomize({directory_of(unit), {}, source.edits}, {unit}, source, origin);
      } else if (const std::string& text = checkout_->text(unit);
                 declares_database(text) ||
                 (has_text(text, "apiVersion") && has_text(text, "kind"))) {
        result.read.insert(unit);
        add_text({text, checkout_->shown(unit), "", 0, true}, source, origin);
      }
    }
    return true;
  }

  [[nodiscard]] Deployment deployment_of(const Document& deployer) const {
    const Identity id = identity_of(deployer.object);
    Deployment deployment{deployer.origin};
    Origin& origin = deployment.origin;
    origin.deployers.push_back(path_in(path_in(id.kind, id.name_space), id.name));
    origin.is_given = false;
    origin.sync_options.clear();
    find_by(kDeployerKinds, id.kind, &DeployerKind::kind)
        ->read(deployer.object,
               {space_->both, *checkout_, result.documents, space_->follows_pointers,
                space_->budget, space_->secrets},
               deployment);
    return deployment;
  }

  void follow_deployers() {
    // A deployer waits for values that another one may bring, until all are waiting.
    for (std::size_t postponed = 0; !waiting_.empty() && space_->budget.status();) {
      const std::size_t index = waiting_.front();
      waiting_.pop_front();
      const Deployment deployment = deployment_of(result.documents[index]);
      if (deployment.origin.needs.size() > result.documents[index].origin.needs.size() &&
          postponed++ <= waiting_.size()) {
        waiting_.push_back(index);
        continue;
      }
      const std::size_t before = result.documents.size();
      follow(index, deployment);
      if (result.documents.size() > before) postponed = 0;
    }
  }

  void add_components(const Source& source) {
    for (const doc::Tree& entry : doc::items_of(source.edits.find("components"))) {
      const auto directory = resolved(source.directory, entry.text());
      const std::string component = directory ? checkout_->build_file(*directory) : "";
      for (const std::string& unit : component.empty() ? Words() : source.units)
        space_->reach.add_component(unit, component);
    }
  }

  void follow(std::size_t index, const Deployment& deployment) {
    // A deployer that deploys itself with a prefix gets a new name each time.
    constexpr std::size_t kDeepest = 12;
    result.documents[index].is_followed = deployment.remotes.empty();
    const Document deployer = result.documents[index];
    const Identity id = identity_of(deployer.object);
    if (contains(deployer.origin.deployers, deployment.origin.deployers.back()) ||
        deployer.origin.deployers.size() > kDeepest)
      return;
    if (!space_->budget.spend(Budget::Deployers)) return;
    result.read.insert(deployment.read.begin(), deployment.read.end());
    Origin of_remotes = deployment.origin;
    of_remotes.is_given = deployer.origin.is_given;
    add_remotes(deployment.remotes, of_remotes);
    for (const doc::Tree& one : deployment.generated)
      add({.object = one, .origin = deployment.origin});
    bool is_needed = !deployment.remotes.empty();
    for (const Source& source : deployment.sources) {
      space_->targets[id].insert(source.directory);
      add_components(source);
      is_needed = render(source, deployment.origin) || is_needed;
    }
    if (!is_needed) return;
    for (const Identity& one : deployment.missing)
      space_->reach.select_definitions(one.kind, one.name);
  }

  Checkout* checkout_;
  Workspace* space_;
  std::deque<std::size_t> waiting_;
  Words own_units_;
  std::set<std::string> own_deployers_;  ///< those that deploy the root itself
};

/// A kustomization, a chart with one set of values, or the loose manifests of a directory.
struct Root {
  std::string name;
  Source source;
  std::optional<RootWalk> walk{};
};

/// A root is what nothing else includes or deploys. Only rendering shows the latter.
class RootFinder {
 public:
  RootFinder(Checkout& checkout, const Scope& scope, Workspace& workspace)
      : checkout_(checkout), scope_(scope), space_(workspace) {}

  Revision run() {
    for (const std::string& path :
         Words(space_.reach.selected().begin(), space_.reach.selected().end()))
      add_candidate(path);
    // Deployers come first, so that little is rendered that turns out to be theirs.
    const Words deployers = space_.reach.files_with(&Signs::of_deployer);
    const std::set<std::string> pointing(deployers.begin(), deployers.end());
    std::stable_partition(roots_.begin(), roots_.end(), [&](const Root& root) {
      return std::ranges::any_of(root.source.units, [&](const std::string& unit) {
        return !pointing.empty() &&
               std::ranges::any_of(space_.reach.closure(unit), [&](const std::string& path) {
                 return pointing.contains(path);
               });
      });
    });
    RootWalk given(checkout_, space_);
    given.start(scope_.given);
    yield_to(given);
    const auto is_pending = [](const Root& one) { return !one.walk && !one.source.units.empty(); };
    while (Root* root = find_where(roots_, is_pending)) {
      RootWalk& own = root->walk.emplace(checkout_, space_);
      own.start(root->source, root->name);
      yield_to(own);
    }
    merge(given);
    for (Root& root : roots_) {
      if (!root.walk) continue;
      // A root that deploys itself is a root of the next revision too.
      for (const std::string& unit : root.source.units) root.walk->taken.erase(unit);
      merge(*root.walk);
    }
    return std::move(revision_);
  }

 private:
  void leave_out(const std::string& unit) {
    for (const std::string& path : space_.reach.closure(unit)) revision_.left_out.insert(path);
  }

  void add_candidate(const std::string& path) {
    const std::string* start =
        find_where(scope_.paths, [&](const std::string& one) { return is_within(path, one); });
    if (start == nullptr || !checkout_.files().contains(path) ||
        (type_of(path) != FileType::Manifest && !is_kustomization(path)))
      return;
    const std::string directory = directory_of(path);
    const bool is_built = is_kustomization(path) || is_chart(path);
    const bool is_named = !start->empty() && (*start == path || (is_built && *start == directory));
    if (!is_named) {
      if (space_.reach.is_used(path, checkout_)) return;
      // What a change takes out of a kustomization or away from its deployer is no longer deployed.
      const bool is_dropped =
          &checkout_ == &space_.both.head &&
          (space_.reach.is_used(path, space_.both.base) || space_.deployed_in_base.contains(path));
      if (is_dropped ||
          (is_built && text_at(checkout_.find(path)->tree(), {"kind"}) == "Component"))
        return leave_out(path);
    }
    const std::string name(
        trimmed(std::string_view(directory).substr(
                    space_.has_one_path ? std::min(start->size(), directory.size()) : 0),
                "/"));
    if (is_chart(path)) return add_chart(name, path);
    const auto [group, is_new] = groups_.try_emplace(is_built ? path : directory, roots_.size());
    if (is_new) roots_.push_back({name, {directory, {}}});
    roots_[group->second].source.units.push_back(path);
  }

  /// Each values file in the chart counts as an environment.
  void add_chart(const std::string& name, const std::string& path) {
    const std::string directory = directory_of(path);
    // The name of the release is not in the repository, and must not change with that of the chart.
    Source source{
        .directory = directory, .units = {path}, .release = {"release-name", space_.name_space}};
    roots_.push_back({name, source});
    for (const std::string& file : checkout_.below(directory)) {
      const std::string_view relative =
          trimmed(std::string_view(file).substr(directory.size()), "/");
      if (!has_text(relative.substr(0, relative.find('/')), "values") ||
          type_of(file) != FileType::Manifest || file.ends_with(".json") ||
          relative == "values.yaml")
        continue;
      source.release.value_files = {file};
      roots_.push_back({path_in(name, relative), source});
    }
  }

  /// Takes from the other roots what the deployers of this one render or leave out.
  void yield_to(const RootWalk& winner) {
    if (winner.taken.empty()) return;
    const auto is_claimed = [&](const std::string& unit) {
      if (winner.taken.contains(unit)) return true;
      // A base can hold its own overlays, and the top directory holds everything.
      const auto manages = [&](const std::string& directory) {
        return !directory.empty() && is_within(unit, directory) &&
               !contains(space_.reach.closure(unit), checkout_.build_file(directory));
      };
      const bool is_left_out = std::ranges::any_of(winner.managed, manages);
      if (is_left_out) leave_out(unit);
      return is_left_out;
    };
    for (Root& root : roots_) {
      if ((!root.walk || &*root.walk != &winner) &&
          std::erase_if(root.source.units, is_claimed) > 0)
        root.walk.reset();
    }
  }

  void merge(RootWalk& walk) {
    std::ranges::move(walk.result.documents, std::back_inserter(revision_.documents));
    append_all(revision_.breakages, walk.result.breakages);
    append_all(revision_.bare_charts, walk.result.bare_charts);
    revision_.read.merge(walk.result.read);
    if (&checkout_ == &space_.both.base) space_.deployed_in_base.merge(walk.taken);
  }

  Checkout& checkout_;
  const Scope& scope_;
  Workspace& space_;
  std::vector<Root> roots_;
  std::map<std::string, std::size_t> groups_;  ///< positions in roots_
  Revision revision_;
};

}  // namespace

bool is_deployer(const doc::Tree& object) {
  const DeployerKind* row = find_by(kDeployerKinds, text_at(object, {"kind"}), &DeployerKind::kind);
  return row != nullptr && text_at(object, {"apiVersion"}).starts_with(row->group) &&
         !object_name(object).empty();
}

Revision walk(Checkout& checkout, const Scope& scope, Workspace& workspace) {
  workspace.budget.start_revision();
  return RootFinder(checkout, scope, workspace).run();
}

std::optional<std::string> Site::local_directory(const std::string& address,
                                                 std::string_view path) const {
  auto directory = follows_pointers ? resolved("", trimmed(path, "/")) : std::nullopt;
  if (!directory) return std::nullopt;
  // Repositories are renamed and mirrored, so a path that exists here says more than an address.
  const bool is_other =
      !address.empty() && !both.name.empty() && repository_name(address) != both.name;
  if (is_other && (directory->empty() || both.is_name_in_use)) return std::nullopt;
  const bool was_there = both.base.is_directory(*directory);
  return both.head.is_directory(*directory) || was_there ? directory : std::nullopt;
}

doc::Tree only_keys(const doc::Tree& map, std::string_view keys) {
  return doc::Tree::map(filtered(map.entries(), [&](const auto& one) {
    return is_one_of(one.first, keys) && !one.second.is_null();
  }));
}

void note_revision(const std::string& revision, Origin& origin) {
  if (!revision.empty() &&
      !is_one_of(revision, "HEAD main master refs/heads/main refs/heads/master"))
    origin.opaque["the revision from which it is deployed"] += revision;
}

}  // namespace ballast::kubectl::repo
