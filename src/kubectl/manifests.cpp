// SPDX-License-Identifier: BSD-2-Clause
#include "manifests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/input.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/manifest.hpp"
#include "ballast/kube/documents.hpp"
#include "cluster_kinds.hpp"

namespace ballast::kubectl {
namespace {

/// `first_line` is the number of lines of the file that come before `text`.
Status add_document(const std::string& text, const std::string& file, std::size_t first_line,
                    std::vector<Manifest>& manifests) {
  const auto mentions_group = [&](const ClusterKind& kind) {
    return text.find(kind.group) != std::string::npos;
  };
  if (std::ranges::none_of(kClusterKinds, mentions_group)) return {};
  std::vector<Remark> assumptions;
  auto documents = doc::parse_manifests(std::string(first_line, '\n') + text, file, &assumptions);
  if (!documents) return fail(documents.error());
  const bool is_alone = documents->size() == 1 && documents->front().find("items") == nullptr;
  for (doc::Tree& object : kube::flatten_lists(std::move(*documents))) {
    if (cluster_kind(object) == nullptr) continue;
    if (object_name(object).empty()) return fail("metadata.name is missing", object.place());
    std::string written = is_alone ? text : doc::emit_json(object) + "\n";
    manifests.push_back({std::move(object), std::move(written), std::exchange(assumptions, {})});
  }
  return {};
}

Status add_documents(std::string_view text, const std::string& file,
                     std::vector<Manifest>& manifests) {
  std::string document;
  std::size_t first_line = 0;
  std::size_t line_number = 0;
  for (const std::string_view line : split(text, '\n')) {
    ++line_number;
    const std::size_t rest = line.find_first_not_of(" \t", 3);
    if (!line.starts_with("---") || (rest != std::string_view::npos && line[rest] != '#')) {
      document.append(line).push_back('\n');
      continue;
    }
    if (Status added = add_document(document, file, first_line, manifests); !added) return added;
    document.clear();
    first_line = line_number;
  }
  // The last line has no line break of its own.
  if (!document.empty()) document.pop_back();
  return add_document(document, file, first_line, manifests);
}

Status add_files(const std::filesystem::path& path, bool is_recursive,
                 std::vector<Manifest>& manifests) {
  std::error_code error;
  if (path == "-" || !std::filesystem::is_directory(path, error)) {
    const auto text = read_input(path.string());
    if (!text) return fail(text.error());
    return add_documents(*text, path == "-" ? "standard input" : path.string(), manifests);
  }
  std::vector<std::filesystem::directory_entry> entries(
      std::filesystem::directory_iterator(path, error), {});
  if (error) return fail(error.message(), Place{path.string()});
  std::sort(entries.begin(), entries.end());
  for (const auto& entry : entries) {
    const auto extension = entry.path().extension();
    const bool is_wanted =
        entry.is_directory(error)
            ? is_recursive && !entry.is_symlink(error)
            : extension == ".yaml" || extension == ".yml" || extension == ".json";
    if (!is_wanted) continue;
    if (entry.path().stem() == "kustomization" && !entry.is_directory(error)) {
      return fail("this directory is a kustomization, whose patches -f would ignore; use -k",
                  Place{path.string()});
    }
    if (Status added = add_files(entry.path(), is_recursive, manifests); !added) return added;
  }
  return {};
}

Status add_previous_revisions(const std::string& file, std::vector<Manifest>& manifests) {
  std::vector<Manifest> revisions;
  if (Status added = add_files(file, true, revisions); !added) return added;
  for (Manifest& manifest : manifests) {
    const auto same = filtered(revisions, [&](const Manifest& old) {
      return qualified_name(old.object) == qualified_name(manifest.object) &&
             object_namespace(old.object) == object_namespace(manifest.object);
    });
    if (same.size() == 1) manifest.previous = same.front().object;
  }
  return {};
}

}  // namespace

Result<std::vector<Manifest>> read_manifests(const Options& options, Client& client) {
  std::vector<Manifest> manifests;
  Words sources = options.files;
  std::ranges::replace(sources, std::string("-"), std::string("standard input"));
  for (const std::string& file : options.files) {
    if (Status added = add_files(file, options.is_recursive, manifests); !added)
      return fail(added.error());
  }
  if (!options.kustomization.empty()) {
    sources = {options.kustomization};
    const auto text = client.kustomize(options.kustomization);
    if (!text) return fail(text.error().message, Place{options.kustomization});
    if (Status added = add_documents(*text, "the output of kustomize", manifests); !added)
      return fail(added.error());
  }
  if (manifests.empty() && !sources.empty()) {
    return fail(fmt::format("found no FoundationDBCluster, TidbCluster or TiDB group in {}",
                            join(sources, ", ")));
  }
  if (options.previous.empty()) return manifests;
  if (Status added = add_previous_revisions(options.previous, manifests); !added)
    return fail(added.error());
  return manifests;
}

}  // namespace ballast::kubectl
