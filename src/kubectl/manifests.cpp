// SPDX-License-Identifier: BSD-2-Clause
// The user's manifests, and the mistakes in them.
#include "kubectl/manifests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "ballast/core/collect.hpp"
#include "ballast/core/input.hpp"
#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/doc/manifest.hpp"
#include "ballast/fdb/backend/readers.hpp"
#include "ballast/kube/objects.hpp"
#include "kubectl/cluster_kinds.hpp"
#include "kubectl/origins.hpp"

namespace ballast::kubectl {
namespace {

/// Where a document comes from.
struct DocumentStart {
  std::string file;
  std::size_t lines_before = 0;
  std::string source{};  ///< as in Manifest
};

void move_down(doc::Tree& node, const doc::FileName& file, std::size_t lines) {
  const auto moved = [&](const Place& place) {
    return doc::Position{static_cast<std::uint32_t>(place.line + lines),
                         static_cast<std::uint32_t>(place.column)};
  };
  node.set_origin(file, moved(node.place()), moved(node.key_place()));
  if (node.is_map()) {
    for (auto& entry : node.entries()) move_down(entry.second, file, lines);
  } else if (node.is_list()) {
    for (doc::Tree& item : node.items()) move_down(item, file, lines);
  }
}

Result<Objects> parse_at(const std::string& text, const DocumentStart& start,
                         std::vector<Remark>& repeats) {
  auto documents = doc::parse_manifests(text, start.file, &repeats);
  if (documents && repeats.empty()) {
    const auto file = std::make_shared<const std::string>(start.file);
    for (doc::Tree& one : *documents) move_down(one, file, start.lines_before);
    return documents;
  }
  // Messages have line numbers in their text. To pad every document would take quadratic time.
  repeats.clear();
  return doc::parse_manifests(std::string(start.lines_before, '\n') + text, start.file, &repeats);
}

void add_document(std::string text, DocumentStart start, Rendering& rendering) {
  // Helm names the template in the first line of each document.
  if (constexpr std::string_view kLead = "# Source: ";
      text.starts_with(kLead) && start.source.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size() - 1);
    start.source = text.substr(kLead.size(), text.find_first_of("\r\n") - kLead.size());
    start = {"the output of " + start.source, 0, start.source};
    text.erase(0, end + 1);
  }
  std::vector<Remark> assumptions;
  auto documents = parse_at(text, start, assumptions);
  if (!documents) return rendering.unreadable.push_back({documents.error(), text});
  const bool is_alone = documents->size() == 1 && documents->front().find("items") == nullptr;
  for (doc::Tree& object : kube::flatten_lists(std::move(*documents))) {
    const std::string kind = text_at(object, {"kind"});
    if (auto error = identity_error(object)) {
      error->place = source_place(object, start.source, error->place);
      rendering.unreadable.push_back({std::move(*error), doc::emit_json(object),
                                      object_namespace(object),
                                      object_name(object).empty() ? "" : qualified_name(object)});
    } else if (cluster_kind(object) != nullptr) {
      std::string written = is_alone ? text : doc::emit_json(object) + "\n";
      rendering.manifests.push_back(
          {std::move(object), std::move(written), std::exchange(assumptions, {}), start.source});
    } else if (kind == "Namespace" || kind == "CustomResourceDefinition") {
      if (const Status read = rendering.crds.add(object); !read)
        rendering.unreadable.push_back({read.error(), text});
      object.erase("spec");
      rendering.holders.push_back(std::move(object));
    } else if (auto deployer = as_deployer(object)) {
      rendering.deployers.push_back(std::move(*deployer));
    }
  }
}

void add_documents(std::string_view text, DocumentStart start, Rendering& rendering) {
  std::string document;
  std::size_t line_number = 0;
  for (const std::string_view line : split(text, '\n')) {
    ++line_number;
    const std::size_t rest = line.find_first_not_of(" \t\r", 3);
    if (!line.starts_with("---") || (rest != std::string_view::npos && line[rest] != '#')) {
      document.append(line).push_back('\n');
      continue;
    }
    add_document(std::exchange(document, {}), start, rendering);
    start.lines_before = line_number;
  }
  // The last line has no line break of its own.
  if (!document.empty()) document.pop_back();
  add_document(document, start, rendering);
}

bool is_manifest_file(const std::filesystem::path& path) {
  const auto extension = path.extension();
  return extension == ".yaml" || extension == ".yml" || extension == ".json";
}

bool has_manifest_files(const std::filesystem::path& directory) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(directory, error), end;
       !error && entry != end; entry.increment(error)) {
    if (is_manifest_file(entry->path())) return true;
  }
  return false;
}

Status add_files(const std::filesystem::path& path, bool is_recursive, Rendering& rendering) {
  std::error_code error;
  if (path == "-" || !std::filesystem::is_directory(path, error)) {
    const auto text = read_input(path.string());
    if (!text) return fail(text.error());
    add_documents(*text, {path == "-" ? "standard input" : path.string()}, rendering);
    return {};
  }
  if (!kustomization_file(path).empty()) {
    return fail("this directory is a kustomization, whose patches -f would ignore; use -k",
                Place{path.string()});
  }
  std::vector<std::filesystem::directory_entry> entries(
      std::filesystem::directory_iterator(path, error), {});
  if (error) return fail(error.message(), Place{path.string()});
  std::sort(entries.begin(), entries.end());
  for (const auto& entry : entries) {
    if (!is_recursive && entry.is_directory(error) && has_manifest_files(entry.path()))
      rendering.skipped.push_back(entry.path().string());
    const bool is_wanted = entry.is_directory(error) ? is_recursive && !entry.is_symlink(error)
                                                     : is_manifest_file(entry.path());
    if (!is_wanted) continue;
    if (Status added = add_files(entry.path(), is_recursive, rendering); !added) return added;
  }
  return {};
}

Status add_kustomization(const std::string& directory, Client& client, Rendering& rendering) {
  const auto text = client.kustomize(directory);
  if (!text) return fail(text.error().message, Place{directory});
  add_documents(*text, {"the output of kustomize", 0, directory}, rendering);
  return {};
}

Status read_base(const Options& options, Client& client, Rendering& base) {
  // Both revisions of a directory must be read to the same depth.
  const bool is_recursive =
      options.is_recursive || std::ranges::none_of(options.files, [](const std::string& path) {
        std::error_code ignored;
        return std::filesystem::is_directory(path, ignored);
      });
  for (const std::string& path : options.previous) {
    std::error_code ignored;
    // kustomize also takes the address of a repository.
    const bool is_remote = !options.kustomization.empty() &&
                           path.find("://") != std::string::npos &&
                           !std::filesystem::exists(path, ignored);
    Status added = is_remote || !kustomization_file(path).empty()
                       ? add_kustomization(path, client, base)
                       : add_files(path, is_recursive, base);
    if (!added) return fail("in the base revision: " + added.error().message, added.error().place);
  }
  return {};
}

}  // namespace

Result<Input> read_manifests(const Options& options, Client& client) {
  Input input;
  Rendering& head = input.head;
  Words sources = options.files;
  std::ranges::replace(sources, std::string("-"), std::string("standard input"));
  for (const std::string& file : options.files) {
    if (Status added = add_files(file, options.is_recursive, head); !added)
      return fail(added.error());
  }
  if (!options.kustomization.empty()) {
    sources = {options.kustomization};
    if (Status added = add_kustomization(options.kustomization, client, head); !added)
      return fail(added.error());
  }
  if (Status read = read_base(options, client, input.base); !read) return fail(read.error());
  if (!head.manifests.empty() || sources.empty() || options.compares()) return input;
  if (!head.unreadable.empty()) return fail(head.unreadable.front().error);
  return fail(fmt::format(
      "found no FoundationDBCluster, TidbCluster or TiDB group in {}; {}", join(sources, ", "),
      head.deployers.empty()
          ? "if the change removes the last one, give the base revision with --previous"
          : "give the manifests that " + qualified_name(head.deployers.front().object) +
                " deploys"));
}

namespace {

constexpr auto kGroupKinds = std::to_array<std::string_view>(
    {"PDGroup", "SchedulerGroup", "SchedulingGroup", "TSOGroup", "TiCDCGroup", "TiDBGroup",
     "TiFlashGroup", "TiKVGroup", "TiProxyGroup"});

constexpr auto kObjectKeys =
    std::to_array<std::string_view>({"apiVersion", "kind", "metadata", "spec", "status"});

constexpr auto kMetadataKeys = std::to_array<std::string_view>(
    {"annotations", "creationTimestamp", "deletionGracePeriodSeconds", "deletionTimestamp",
     "finalizers", "generateName", "generation", "labels", "managedFields", "name", "namespace",
     "ownerReferences", "resourceVersion", "selfLink", "uid"});

struct MeantType {
  const ClusterKind* cluster = nullptr;
  std::string_view kind;
  std::size_t distance = std::string::npos;
};

/// The planned kind whose name is closest, regardless of case.
MeantType nearest_type(const std::string& kind) {
  MeantType best;
  const auto consider = [&](const ClusterKind& cluster, std::string_view known) {
    const std::size_t distance = edit_distance(lower_case(kind), lower_case(known));
    if (distance < best.distance) best = {&cluster, known, distance};
  };
  for (const ClusterKind& cluster : kClusterKinds) {
    consider(cluster, cluster.kind);
    if (cluster.owner != Operator::TidbV2) continue;
    for (const std::string_view group : kGroupKinds) consider(cluster, group);
  }
  return best;
}

bool is_near_operator_group(const std::string& version) {
  const std::string group = lower_case(version.substr(0, version.find('/')));
  return group.find("pingcap") != std::string::npos ||
         group.find("foundationdb") != std::string::npos ||
         std::ranges::any_of(kClusterKinds, [&](const ClusterKind& one) {
           return edit_distance(group, one.group) <= 2;
         });
}

/// Other projects have kinds such as Cluster and DBCluster, and the operators have other kinds too.
bool is_near_miss(const doc::Tree& object, const MeantType& meant) {
  const std::string kind = text_at(object, {"kind"});
  const std::string version = text_at(object, {"apiVersion"});
  // A later release of the operator may add groups, which the planner names itself.
  if (cluster_kind(object) != nullptr) return kind != meant.kind && meant.distance <= 1;
  if (is_near_operator_group(version)) {
    return kind != "DMCluster" &&
           (kind.empty() || meant.distance <= 2 || lower_case(kind).ends_with("cluster"));
  }
  return meant.kind != "Cluster" && meant.distance <= (version.empty() ? 2U : 0U) &&
         (!meant.kind.starts_with("Schedul") || version.empty());
}

}  // namespace

std::optional<Error> identity_error(const doc::Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  const std::string version = text_at(object, {"apiVersion"});
  const MeantType meant = nearest_type(kind);
  if (!is_near_miss(object, meant)) {
    if (cluster_kind(object) == nullptr || !object_name(object).empty()) return std::nullopt;
    return Error{"metadata.name is missing", object.place()};
  }
  const char* key = kind == meant.kind ? "apiVersion" : "kind";
  const doc::Tree* value = object.find(key);
  if (value == nullptr) return Error{fmt::format("{} is missing", key), object.place()};
  return Error{
      fmt::format("the apiVersion {} has no kind {}; did you mean {} of {}/{}?", quoted(version),
                  quoted(kind), meant.kind, meant.cluster->group, meant.cluster->version),
      value->place()};
}

namespace {

/// All violations except the unknown fields of the spec.
std::vector<operators::Violation> other_violations(const operators::Crd& crd,
                                                   const doc::Tree& object) {
  using Kind = operators::Violation::Kind;
  if (object.is_null()) return {};
  auto found = operators::object_violations(object, *crd.spec);
  std::erase_if(found, [](const operators::Violation& one) { return one.kind == Kind::Unknown; });
  const auto check_keys = [&](const doc::Tree& map, const std::string& prefix,
                              std::span<const std::string_view> known) {
    for (const auto& [key, value] : map.entries()) {
      if (!contains(known, key))
        found.push_back({Kind::Unknown, prefix + key,
                         "there is no such field" + did_you_mean(key, known), value.key_place()});
    }
  };
  check_keys(object, "", kObjectKeys);
  check_keys(doc::value_at(object, {"metadata"}), "metadata.", kMetadataKeys);
  const ClusterKind& kind = *cluster_kind(object);
  const doc::Tree& version = doc::value_at(object, {"apiVersion"});
  if (version.text().substr(kind.group.size() + 1) != kind.version) {
    found.push_back(
        {Kind::Value, "apiVersion",
         fmt::format("expected {}/{}, found {}", kind.group, kind.version, quoted(version.text())),
         version.place()});
  }
  return found;
}

/// Moves the fields of a FoundationDBCluster of v1beta1 to where hfdb checks them. Returns false
/// for all other objects.
bool convert_v1beta1(doc::Tree& object) {
  if (text_at(object, {"apiVersion"}) != "apps.foundationdb.org/v1beta1") return false;
  operators::Diagnostics left_to_hfdb;
  if (doc::value_at(object, {"spec"}).is_map())
    fdb::resolve_aliases(object, {&left_to_hfdb, nullptr, nullptr, fdb::kReadCodes});
  return true;
}

}  // namespace

std::vector<operators::Violation> new_violations(const operators::Crd& crd, doc::Tree known,
                                                 doc::Tree object) {
  std::vector<operators::Violation> found;
  convert_v1beta1(known);
  if (!convert_v1beta1(object)) found = other_violations(crd, object);
  std::erase_if(found, [old = other_violations(crd, known)](const operators::Violation& one) {
    return contains(old, one);
  });
  for (const operators::UnknownField& field : crd.rejected_fields(
           doc::value_at(known, {"spec"}), doc::value_at(object, {"spec"}), "spec")) {
    found.push_back({operators::Violation::Kind::Unknown, field.path,
                     "the CRD has no such field" + field.advice, field.value.key_place()});
  }
  return found;
}

}  // namespace ballast::kubectl
