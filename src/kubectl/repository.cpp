// SPDX-License-Identifier: BSD-2-Clause
// From the options to two checkouts, and the rendering of what the change reaches in them.
#include "kubectl/repository.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "ballast/core/collect.hpp"
#include "ballast/core/input.hpp"
#include "ballast/doc/access.hpp"
#include "core/strings.hpp"
#include "kubectl/walk.hpp"

namespace ballast::kubectl::repo {
namespace {

namespace fs = std::filesystem;

std::string real_path(const std::string& path) {
  std::error_code ignored;
  return "/" + std::string(trimmed(
                   fs::weakly_canonical(fs::absolute(path, ignored), ignored).string(), "/"));
}

bool is_directory(const std::string& path) {
  std::error_code ignored;
  return path != "-" && fs::is_directory(path, ignored);
}

bool has_manifest_files(const fs::path& directory) {
  std::error_code error;
  for (fs::recursive_directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    if (type_of(entry->path().string()) == FileType::Manifest) return true;
  }
  return false;
}

/// What the options name for one revision.
struct Named {
  const Request& options;
  const Kustomizer& kustomize;
  Sandbox& sandbox;
  std::deque<Checkout>& checkouts;  ///< the first is around the working directory
  Scope scope{};                    ///< with absolute paths, until the root is known
  Words locations{};                ///< the absolute directories of all inputs
  Words skipped{};  ///< the subdirectories with manifests that are not read without -R
  Words values{};   ///< the files of --values that this revision has
  bool has_stream = false;

  void add_text(const Chunk& whole, Checkout& checkout) {
    for (const Chunk& chunk : chunks_of(whole)) {
      for (Document& one : parse_chunk(chunk)) {
        one.origin.is_given = true;
        one.checkout = &checkout;
        scope.given.push_back(std::move(one));
      }
    }
  }

  /// Without git, there is no checkout that a kustomization or a chart could leave.
  Checkout& checkout_around(const std::string& directory) {
    locations.push_back(real_path(directory));
    return checkouts.emplace_back(git_top(locations.back()));
  }

  Status add_kustomization(const std::string& directory) {
    Checkout& checkout = checkout_around(directory);
    has_stream = has_stream || !is_directory(directory);
    Rendered output;
    if (options.compares() && !kustomization_file(directory).empty()) {
      output = run_kustomize({.directory = checkout.path_of(locations.back()).value_or(""),
                              .includes = [](const std::string&) { return true; },
                              .may_download = true},
                             checkout, sandbox);
    } else {
      output.text = kustomize(directory);
    }
    if (!output.text)
      return fail(
          without_passwords(output.text.error().message),
          output.text.error().place.file.empty() ? Place{directory} : output.text.error().place);
    if (!output.remotes.empty())
      return fail(output.remotes.front().name + " is outside the checkout", Place{directory});
    add_text({*output.text, "the output of kustomize", directory}, checkout);
    return {};
  }

  Status add_chart(const std::string& directory) {
    Checkout& checkout = checkout_around(directory);
    if (!options.values.empty() && git_top(locations.back()).empty())
      return fail("--values needs a chart in a git checkout", Place{directory});
    has_stream = true;
    HelmRelease release{
        .name = options.release, .name_space = options.name_space, .may_download = true};
    for (const std::string& file : options.values) {
      const auto path = resolved("", file);
      if (!path) return fail("--values needs a path from the top of the checkout", Place{file});
      if (Status inside = check_links(checkout.shown(*path)); !inside) return inside;
      if (checkout.find(*path) != nullptr) release.value_files.push_back(*path);
    }
    append_all(values, release.value_files);
    const Rendered output =
        run_helm(checkout.path_of(locations.back()).value_or(""), release, checkout, sandbox);
    if (!output.text) return fail(output.text.error().message, Place{directory});
    add_text({*output.text, "the output of Helm"}, checkout);
    for (const Remote& one : output.remotes)
      scope.given.push_back({.object = one.to_object(), .origin = {.is_given = true}});
    return checkout.status();
  }

  Status add_file(const std::string& path) {
    if (Status inside = options.compares() ? check_links(path) : Status(); !inside) return inside;
    const auto text = read_input(path);
    if (!text) return fail(text.error());
    add_text({*text, path == "-" ? "standard input" : path}, checkouts.front());
    if (std::error_code ignored; path != "-" && fs::is_regular_file(path, ignored)) {
      locations.push_back(directory_of(real_path(path)));
    } else if (!text->empty()) {
      has_stream = true;
    }
    return {};
  }

  Status add(const std::string& path, bool is_recursive) {
    if (!is_directory(path)) return add_file(path);
    if (std::error_code ignored;
        !options.release.empty() && fs::exists(path + "/Chart.yaml", ignored))
      return add_chart(path);
    locations.push_back(real_path(path));
    if (is_recursive) {
      scope.paths.push_back(locations.back());
      return {};
    }
    if (!kustomization_file(path).empty())
      return fail("this directory is a kustomization, whose patches -f would ignore; use -k",
                  Place{path});
    std::error_code error;
    const std::set<fs::path> entries(fs::directory_iterator(path, error), {});
    if (error) return fail(error.message(), Place{path});
    for (const fs::path& entry : entries) {
      if (fs::is_directory(entry, error)) {
        if (has_manifest_files(entry)) skipped.push_back(entry.string());
      } else if (type_of(entry.string()) == FileType::Manifest) {
        if (Status added = add_file(entry.string()); !added) return added;
      }
    }
    return {};
  }

  /// The deepest directory from `start` upwards that has all locations.
  [[nodiscard]] std::string holder(std::string start) const {
    while (!std::ranges::all_of(locations,
                                [&](const std::string& one) { return is_within(one, start); }))
      start = directory_of(start);
    return start;
  }
};

Status read_named(const Request& options, Named& base, Named& head) {
  for (const Words& paths : {options.files, options.previous, Words{options.kustomization}}) {
    for (const std::string& path : options.compares() ? paths : Words()) {
      if (Status inside = check_links(path); !inside) return inside;
    }
  }
  for (const std::string& path : options.files) {
    if (Status added = head.add(path, options.is_recursive); !added) return added;
  }
  if (!options.kustomization.empty()) {
    if (Status added = head.add_kustomization(options.kustomization); !added) return added;
  }
  // Both revisions of a directory must be read to the same depth, and in the same way.
  const bool is_recursive =
      options.is_recursive || std::ranges::none_of(options.files, is_directory);
  for (const std::string& path : options.previous) {
    // kustomize also takes the address of a repository.
    const bool is_remote =
        !options.kustomization.empty() && has_text(path, "://") && !is_directory(path);
    const Status added =
        is_remote || (head.scope.paths.empty() && !kustomization_file(path).empty())
            ? base.add_kustomization(path)
            : base.add(path, is_recursive);
    if (!added) return fail("in the base revision: " + added.error().message, added.error().place);
  }
  for (const std::string& file : options.values) {
    if (!contains(head.values, resolved("", file)) && !contains(base.values, resolved("", file)))
      return fail("neither revision has a chart and this values file", Place{file});
  }
  return {};
}

/// The directory at which the paths of deployers start. That is the top of the git checkout, unless
/// it has both revisions. Otherwise, it is where the paths of the two revisions begin to agree.
std::string checkout_root(const Named& own, const Named& other) {
  if (own.locations.empty()) return "";
  std::string root = own.holder(own.locations.front());
  if (own.locations == other.locations && own.scope.paths.empty()) return root;
  const auto has_git = [](const std::string& path) {
    std::error_code ignored;
    return fs::exists(path + "/.git", ignored);
  };
  if (std::string top = git_top(root);
      !top.empty() && (other.locations.empty() || top != git_top(other.locations.front()))) {
    // The other revision may be a plain copy of only this directory.
    const auto ends_alike = [&](const std::string& one) {
      return has_text(one, root.substr(top.size()));
    };
    if (other.locations.empty() || !git_top(other.locations.front()).empty() ||
        std::ranges::any_of(other.locations, ends_alike))
      return top;
  }
  for (std::string theirs : other.locations) {
    std::string ours = *std::ranges::max_element(
        own.locations, {}, [&](const std::string& one) { return name_of(one) == name_of(theirs); });
    for (; ours != theirs && name_of(ours) == name_of(theirs) && !has_git(ours) && !has_git(theirs);
         theirs = directory_of(theirs))
      ours = directory_of(ours);
    if (ours.size() < root.size()) root = ours;
  }
  return root;
}

void make_relative(Words& paths, const std::string& root) {
  for (std::string& path : paths)
    path = std::string(trimmed(std::string_view(path).substr(root.size()), "/"));
}

/// With --base, the paths of -f and -k limit the search in both revisions.
Result<Words> paths_in_checkout(const Request& options, Checkouts& both) {
  Words given = options.files;
  if (!options.kustomization.empty()) given.push_back(options.kustomization);
  if (given.empty()) return Words{""};
  Words paths = mapped(given, real_path);
  for (std::size_t i = 0; i < paths.size(); ++i) {
    if (!is_within(paths[i], both.root))
      return fail("with --base, a path must be inside the checkout", Place{given[i]});
  }
  make_relative(paths, both.root);
  for (std::size_t i = 0; i < paths.size(); ++i) {
    const auto has = [&](Checkout& one) {
      return one.find(paths[i]) != nullptr || one.is_directory(paths[i]);
    };
    if (!has(both.base) && !has(both.head))
      return fail("neither revision has this path", Place{given[i]});
  }
  return paths;
}

/// Renders until the result shows nothing more that the change can reach.
class Selector {
 public:
  Selector(Workspace& workspace, bool wants_all)
      : space_(workspace), reach_(workspace.reach), wants_all_(wants_all) {}

  /// Returns the changed files.
  Words run(const Scope& base, const Scope& head, Reading& reading) {
    for (std::size_t rendered = std::string::npos;;) {
      add_listed_files();
      add_companions();
      if (std::exchange(rendered, reach_.selected().size()) == reach_.selected().size() ||
          !space_.budget.status())
        return {changed_.begin(), changed_.end()};
      space_.deployed_in_base.clear();
      reading.base = walk(space_.both.base, base, space_);
      reading.head = walk(space_.both.head, head, space_);
      for (const ObjectChange& change :
           changed_objects(reading.base.documents, reading.head.documents))
        follow(change);
    }
  }

 private:
  void add_listed_files() {
    Checkouts& both = space_.both;
    const auto listed = [&] { return both.base.files().size() + both.head.files().size(); };
    if (listed_ == listed()) return;
    while (std::exchange(listed_, listed()) != listed()) {
      both.base.list_like(both.head);
      both.head.list_like(both.base);
      reach_.index();
    }
    both.is_name_in_use =
        std::ranges::any_of(reach_.files_with(&Signs::of_deployer), [&](const std::string& file) {
          const std::string& text = both.base.text(file);
          return contains(values_of(text, "url"), both.name, repository_name) ||
                 contains(values_of(text, "repoURL"), both.name, repository_name);
        });
    bool has_settings = false;
    for (const std::string& file : both.changed_files()) {
      if (!changed_.insert(file).second) continue;
      reach_.add_change(file);
      has_settings =
          has_settings || (type_of(file) <= FileType::Template && !is_kustomization(file) &&
                           !is_object_text(reach_.texts_of(file)));
    }
    // Any such file may hold the values of a chart whose deployer is not known.
    for (const std::string& file :
         has_settings ? reach_.files_with(&Signs::of_database) : Words()) {
      if (has_text(reach_.texts_of(file), ".Values")) reach_.select(file);
    }
  }

  /// The names of the clusters that a file seems to describe.
  const Words& clusters_in(const std::string& file) {
    const auto [entry, is_new] = clusters_.try_emplace(file);
    for (const Chunk& chunk :
         is_new ? chunks_of({reach_.texts_of(file), ""}) : std::vector<Chunk>()) {
      if (!signs_in(chunk.text).of_database) continue;
      // A part names its cluster in spec.cluster.name, and a template may be a part of any.
      for (const char* key : {"metadata", "cluster:", "cluster\":"}) {
        const auto names = values_of(
            std::string_view(chunk.text).substr(std::min(chunk.text.find(key), chunk.text.size())),
            "name");
        if (!names.empty()) append_once(entry->second, std::string(names.front()));
      }
    }
    return entry->second;
  }

  /// A database is planned with its other parts, its namesakes and its operator.
  void add_companions() {
    const Words files = reach_.files_with(&Signs::of_database);
    std::set<std::string> names;
    for (const std::string& file : files) {
      if (wants_all_) reach_.select(file);
      if (reach_.is_selected(file))
        names.insert(clusters_in(file).begin(), clusters_in(file).end());
    }
    if (names.empty() && !wants_all_) return;
    for (const std::string& file : files) {
      if (std::ranges::any_of(clusters_in(file),
                              [&](const std::string& name) { return names.contains(name); }))
        reach_.select(file);
    }
    for (const std::string& file : reach_.files_with(&Signs::of_operator)) reach_.select(file);
  }

  void follow(const ObjectChange& change) {
    const Identity id = identity_of(change.latest().object);
    if (is_database(change.latest())) return;
    for (const std::string& directory : lookup(space_.targets, id))
      reach_.add_changed_target(directory);
    if (is_one_of(id.kind, "ConfigMap Secret GitRepository OCIRepository HelmChart"))
      reach_.add_changed_name(id.name);
    if (id.kind == "ArtifactGenerator") reach_.add_changed_name(id.kind);
    // kustomize appends a checksum of ten characters to a generated name, and to its uses.
    if (is_one_of(id.kind, "ConfigMap Secret") && matches_glob("?*-??????????", id.name))
      reach_.add_changed_name(id.name.substr(0, id.name.rfind('-')));
    // Another file may still define a removed object.
    if (change.after == nullptr && is_related_kind(id.kind))
      reach_.select_definitions(id.kind, id.name);
    for (const Document* one : {change.before, change.after}) {
      if (one == nullptr || wants_all_) continue;
      const std::string selector = doc::emit_json(doc::value_at(one->object, {"spec", "selector"}));
      const std::string text = doc::emit_json(one->object);
      const Signs signs = signs_in(text);
      // These two kinds change often, and reach only the databases that name them or that they
      // select.
      const bool is_local = (id.kind == "ConfigMap" && change.after != nullptr) ||
                            (id.kind == "Service" && !names_database(selector) &&
                             !has_any(selector, "pingcap /instance"));
      wants_all_ = (Remote::from_object(one->object) && has_text(text, "torageClass")) ||
                   signs.of_operator || signs.of_database ||
                   (is_related_kind(id.kind) && !is_local);
    }
  }

  Workspace& space_;
  Reach& reach_;
  bool wants_all_;  ///< every database is rendered
  std::size_t listed_ = 0;
  std::set<std::string> changed_;
  std::map<std::string, Words> clusters_;
};

}  // namespace

Status read_revisions(const Request& options, const Kustomizer& kustomize, Reading& reading) {
  Budget budget;
  Sandbox sandbox(budget);
  const std::string here = real_path(".");
  reading.named.emplace_back(first_of(git_top(here), here));
  Named base{options, kustomize, sandbox, reading.named};
  Named head{options, kustomize, sandbox, reading.named};
  Checkouts& both = reading.both;
  bool follows_pointers = true;
  if (options.base.empty()) {
    if (Status read = read_named(options, base, head); !read)
      return budget.status().and_then([&] { return read; });
    const std::string old_root = checkout_root(base, head);
    both.root = checkout_root(head, base);
    // In a directory that both revisions share, a pointer would lead to files that never change.
    follows_pointers = !base.has_stream && !head.has_stream &&
                       (old_root != both.root || !head.scope.paths.empty());
    for (const auto& [named, root, checkout] :
         {std::tuple(&base, old_root, &both.base), std::tuple(&head, both.root, &both.head)}) {
      if (!named->locations.empty()) *checkout = Checkout(root);
      make_relative(named->scope.paths, root);
      for (const std::string& path : named->scope.paths) checkout->is_directory(path);
    }
  } else {
    auto found = git_checkouts(options.base);
    if (!found) return fail(found.error());
    both = std::move(*found);
    reading.warning = both.warning;
    const auto paths = paths_in_checkout(options, both);
    if (!paths) return fail(paths.error());
    base.scope.paths = head.scope.paths = *paths;
  }
  Workspace workspace{both, follows_pointers,
                      base.scope.paths.size() <= 1 && head.scope.paths.size() <= 1,
                      options.name_space, budget};
  const Words changed =
      Selector(workspace, !options.skips_untouched()).run(base.scope, head.scope, reading);
  if (Status within = budget.status(); !within) return within;
  account_for_breakages(options, reading);
  reading.changes = changed_objects(reading.base.documents, reading.head.documents);
  account_for_remotes(options, reading);
  Words paths = head.scope.paths;
  append_all(paths, base.scope.paths);
  for (const auto& entry : workspace.targets) append_all(paths, entry.second);
  if (options.compares())
    account_for_files(follows_pointers ? changed : Words(), paths, workspace, reading);
  append_all(head.skipped, base.skipped);
  if (options.compares() && !head.skipped.empty())
    reading.gaps.push_back(
        {Gap::Weight::Review, "",
         fmt::format("Not read: {}. Add -R to include subdirectories.", listed(head.skipped))});
  return both.head.status().and_then([&] { return both.base.status(); });
}

}  // namespace ballast::kubectl::repo
