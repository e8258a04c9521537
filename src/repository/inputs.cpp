// SPDX-License-Identifier: BSD-2-Clause
#include "repository/inputs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <span>

#include "core/collect.hpp"
#include "core/input.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/tool_output.hpp"
#include "repository/renderers.hpp"
#include "repository/secrets.hpp"

namespace ballast::repo {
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

bool has_chart(const std::string& directory) {
  std::error_code ignored;
  return fs::exists(directory + "/Chart.yaml", ignored);
}

bool has_manifest_files(const fs::path& directory) {
  std::error_code error;
  for (fs::recursive_directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    if (type_of(entry->path().string()) == FileType::Manifest) return true;
  }
  return false;
}

bool is_kubernetes_object(const Document& one) {
  return one.error || one.object.find("kind") != nullptr ||
         one.object.find("apiVersion") != nullptr;
}

/// The place of a text that cannot be applied. An empty rendering or List is a valid input.
std::optional<Place> ignored_part(const Chunk& whole, std::span<const Document> documents) {
  for (const Document& one : documents) {
    if (!is_kubernetes_object(one) && one.object.find("spec") != nullptr) return one.object.place();
  }

  const auto is_content = [](std::string_view line) {
    line = trimmed(line);
    return !line.empty() && !line.starts_with('#') && !line.starts_with("---") && line != "[]";
  };
  const bool is_list = documents.empty() && has_name(whole.text, "items");
  if (is_list || std::ranges::any_of(documents, is_kubernetes_object) ||
      std::ranges::none_of(split(whole.text, '\n'), is_content))
    return std::nullopt;
  return Place{whole.file};
}

/// What the options name for one revision.
struct Named {
  const Request& options;
  const Kustomizer& kustomize;
  Sandbox& sandbox;
  DownloadHosts& hosts;
  std::deque<Checkout>& checkouts;  ///< the first is around the working directory
  Scope scope{};                    ///< with absolute paths, until the root is known
  Words locations{};                ///< the absolute directories of all inputs
  Words skipped{};  ///< the subdirectories with manifests that are not read without -R
  Words values{};   ///< the files of --values that this revision has
  std::vector<Error> unused{};
  bool has_stream = false;

  void add_text(const Chunk& whole, Checkout& checkout, const Rendered& rendered = {}) {
    Origin origin{.is_given = true};
    for (const Omission& omission : rendered.omissions) origin.leave_out(omission);
    if (!origin.omissions.empty()) scope.incomplete.push_back({origin, rendered.read});
    for (const Remote& one : rendered.remotes)
      scope.given.push_back({.object = one.to_object(), .origin = origin});

    for (const Chunk& chunk : chunks_of(whole)) {
      for (Document& one : parse_chunk(chunk)) {
        one.origin = origin;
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
                              .hosts = &hosts},
                             checkout, sandbox);
    } else {
      output.text = kustomize(directory);
    }
    if (!output.text)
      return fail(
          without_passwords(output.text.error().message),
          output.text.error().place.file.empty() ? Place{directory} : output.text.error().place);
    for (const Remote& remote : output.remotes) {
      if (!is_download(remote.address))
        return fail(remote.name + " is outside the checkout", Place{directory});
    }
    add_text({*output.text, "the output of kustomize", directory}, checkout, output);
    return {};
  }

  Status add_chart(const std::string& directory) {
    Checkout& checkout = checkout_around(directory);
    if (!options.values.empty() && git_top(locations.back()).empty())
      return fail("--values needs a chart in a git checkout", Place{directory});
    has_stream = true;
    HelmRelease release{.name = options.release,
                        .name_space = options.name_space,
                        .hosts = &hosts,
                        .is_installed = true,
                        .is_upgrade = std::ranges::any_of(options.previous, has_chart)};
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
    add_text({*output.text, "the output of Helm"}, checkout, output);
    return checkout.status();
  }

  /// A directory may have other files beside its manifests, so only a named one is reported.
  Status add_file(const std::string& path, bool is_named) {
    if (Status inside = options.compares() ? check_links(path) : Status(); !inside) return inside;
    const auto text = read_input(path, is_named ? InvalidBytes::Reject : InvalidBytes::Keep);
    if (!text) return fail(text.error());

    const std::string name = path == "-" ? "standard input" : path;
    auto documents = kube::without_messages(*text, name);
    if (!documents)
      return fail(without_passwords(documents.error().message), documents.error().place);

    const Chunk whole{std::move(*documents), name};
    const std::size_t known = scope.given.size();
    add_text(whole, checkouts.front());
    if (const auto place = ignored_part(whole, std::span(scope.given).subspan(known));
        place && is_named)
      unused.push_back(
          {"this input is ignored, because it is not a Kubernetes object; give the "
           "cluster's whole manifest, or use --set",
           *place});

    if (std::error_code ignored; path != "-" && fs::is_regular_file(path, ignored)) {
      locations.push_back(directory_of(real_path(path)));
    } else if (!text->empty()) {
      has_stream = true;
    }
    return {};
  }

  Status add(const std::string& path, bool is_recursive) {
    if (!is_directory(path)) return add_file(path, true);
    if (!options.release.empty() && has_chart(path)) return add_chart(path);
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
        if (Status added = add_file(entry.string(), false); !added) return added;
      }
    }
    return {};
  }

  /// For the new revision. If a directory is its only input, an empty one removes everything.
  Status add_desired(const std::string& path) {
    const std::size_t known = scope.given.size();
    const std::size_t known_skipped = skipped.size();
    if (Status added = add(path, options.is_recursive); !added) return added;
    if (!is_directory(path) || has_chart(path) ||
        (options.files.size() == 1 && options.kustomization.empty()))
      return {};

    std::error_code ignored;
    const bool has_effect =
        options.is_recursive
            ? !fs::is_empty(path, ignored)
            : std::ranges::any_of(std::span(scope.given).subspan(known), is_kubernetes_object) ||
                  (options.compares() && skipped.size() > known_skipped);
    if (!has_effect)
      unused.push_back(
          {"this directory is ignored, because none of its files is a manifest", {path}});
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

  // Both revisions of a directory must be read to the same depth, and in the same way.
  const bool is_recursive =
      options.is_recursive || std::ranges::none_of(options.files, is_directory);
  const bool is_searched =
      options.is_recursive && std::ranges::any_of(options.files, [&](const std::string& path) {
        return is_directory(path) && (options.release.empty() || !has_chart(path));
      });
  for (const std::string& path : options.previous) {
    // kustomize also takes the address of a repository.
    const bool is_remote =
        !options.kustomization.empty() && has_text(path, "://") && !is_directory(path);
    const Status added = is_remote || (!is_searched && !kustomization_file(path).empty())
                             ? base.add_kustomization(path)
                             : base.add(path, is_recursive);
    if (!added) return fail("in the base revision: " + added.error().message, added.error().place);
  }

  if (options.compares()) base.hosts.close();
  for (const std::string& path : options.files) {
    if (Status added = head.add_desired(path); !added) return added;
  }
  if (!options.kustomization.empty()) {
    if (Status added = head.add_kustomization(options.kustomization); !added) return added;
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

}  // namespace

Result<Inputs> read_inputs(const Request& options, const Kustomizer& kustomize, Budget& budget,
                           Reading& reading) {
  Checkouts& both = reading.both;
  if (!options.base.empty()) {
    auto found = git_checkouts(options.base);
    if (!found) return fail(found.error());
    both = std::move(*found);
    return paths_in_checkout(options, both).transform([](const Words& paths) {
      return Inputs{{{}, paths}, {{}, paths}};
    });
  }
  Sandbox sandbox(budget);
  const std::string here = real_path(".");
  reading.named.emplace_back(first_of(git_top(here), here));
  DownloadHosts hosts;
  Named base{options, kustomize, sandbox, hosts, reading.named};
  Named head{options, kustomize, sandbox, hosts, reading.named};
  if (Status read = read_named(options, base, head); !read) return fail(read.error());
  reading.unused = head.unused;
  for (const Error& error : base.unused) append_once(reading.unused, error);

  const std::string old_root = checkout_root(base, head);
  both.root = checkout_root(head, base);
  for (const auto& [named, root, checkout] :
       {std::tuple(&base, old_root, &both.base), std::tuple(&head, both.root, &both.head)}) {
    if (!named->locations.empty()) *checkout = Checkout(root);
    make_relative(named->scope.paths, root);
    for (const std::string& path : named->scope.paths) checkout->is_directory(path);
  }
  append_all(head.skipped, base.skipped);
  // In a directory that both revisions share, a deployer would lead to files that never change.
  const bool follows_deployers =
      !base.has_stream && !head.has_stream && (old_root != both.root || !head.scope.paths.empty());
  return Inputs{std::move(base.scope), std::move(head.scope), head.skipped, follows_deployers};
}

}  // namespace ballast::repo
