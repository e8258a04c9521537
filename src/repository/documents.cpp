// SPDX-License-Identifier: BSD-2-Clause
#include "repository/documents.hpp"

#include <algorithm>
#include <cassert>
#include <limits>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "doc/manifest.hpp"
#include "kube/objects.hpp"
#include "repository/checkout.hpp"
#include "repository/secrets.hpp"
#include "repository/text.hpp"

namespace ballast::repo {
namespace {

/// No real kind has a space.
constexpr const char* kRemoteKind = "remote source";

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

Result<Objects> parse_at(const Chunk& chunk, std::vector<CodedText>& repeats) {
  auto documents = doc::parse_manifests(chunk.text, chunk.file, &repeats);
  if (documents && repeats.empty()) {
    const auto file = std::make_shared<const std::string>(chunk.file);
    for (doc::Tree& one : *documents) move_down(one, file, chunk.lines_before);
    return documents;
  }
  // Messages have line numbers in their text. To pad every document would take quadratic time.
  repeats.clear();
  return doc::parse_manifests(std::string(chunk.lines_before, '\n') + chunk.text, chunk.file,
                              &repeats);
}

bool shares_root(const Document* a, const Document* b) {
  return a->origin.root == b->origin.root && a->origin.destination == b->origin.destination;
}

bool shares_content(const Document* a, const Document* b) {
  return a->object == b->object ||
         without_chart_labels(a->object) == without_chart_labels(b->object);
}

/// A database needs no such change, because it is compared with its deployers anyway.
bool has_other_deployers(const Document* a, const Document* b) {
  const auto key_of = [](const Owner& one) {
    return Words{one.label(), one.release_namespace, one.chart};
  };
  return !is_database(*a) &&
         mapped(a->origin.deployers, key_of) != mapped(b->origin.deployers, key_of);
}

using Namesakes = std::vector<const Document*>;

void add_changes(Namesakes before, Namesakes after, std::vector<ObjectChange>& changes) {
  const auto pair_by = [&](auto matches) {
    std::erase_if(before, [&](const Document* old) {
      const auto found =
          std::ranges::find_if(after, [&](const Document* one) { return matches(old, one); });
      if (found == after.end()) return false;
      if (!shares_content(old, *found) || !shares_root(old, *found) ||
          has_other_deployers(old, *found))
        changes.push_back({old, *found});
      after.erase(found);
      return true;
    });
  };
  pair_by([](const Document* a, const Document* b) {
    return shares_root(a, b) && shares_content(a, b);
  });
  pair_by(shares_root);
  // What is left has moved to another directory, or was added or removed.
  pair_by(
      [](const Document* a, const Document* b) { return closeness(a->origin, b->origin) >= 0; });
  for (const Document* one : before) changes.push_back({one, nullptr});
  for (const Document* one : after) changes.push_back({nullptr, one});
}

}  // namespace

std::string Owner::label() const {
  return path_in(path_in(id.kind, id.name_space), id.name) +
         (release.empty() ? "" : " (release " + release + ")");
}

void Origin::leave_out(const Omission& omission) {
  assert(!omission.what.empty());
  if (omission.is_in_doubt) {
    append_once(unfollowed, omission.what);
    note_unknowns(Unknowns::AnyValue);
  }

  // The revisions are compared by `what`, so it must be unique.
  Omission* same = find_by(omissions, omission.what, &Omission::what);
  if (same == nullptr) return omissions.push_back(omission);
  append_all(same->files, omission.files);
  append_all(same->objects, omission.objects);
  for (const auto& [name, content] : omission.inputs) same->inputs[name] += content;
}

bool ObjectChange::is_edited() const {
  return before == nullptr || after == nullptr || !shares_content(before, after);
}

int closeness(const Origin& a, const Origin& b) {
  if (a.destination != b.destination && !a.deployers.empty() && !b.deployers.empty()) return -1;
  if (a.root == b.root) return std::numeric_limits<int>::max();
  // One Kubernetes cluster cannot have two deployers with the same name.
  if (!a.bootstrap.empty() && a.bootstrap == b.bootstrap && a.destination.empty()) return -1;
  const auto first = split(a.root, '/');
  const auto second = split(b.root, '/');
  return static_cast<int>(std::ranges::mismatch(first, second).in1 - first.begin());
}

namespace {

constexpr const char* kArgoHook = "argocd.argoproj.io/hook";
constexpr const char* kHelmHook = "helm.sh/hook";

std::string deployer_kind_of(const Document& document) {
  const std::vector<Owner>& deployers = document.origin.deployers;
  return deployers.empty() ? "" : deployers.back().id.kind;
}

}  // namespace

std::map<std::string, std::string> hook_annotations(const Document& document) {
  const std::string deployer = deployer_kind_of(document);
  std::map<std::string, std::string> found;
  if (deployer == "Kustomization") return found;

  found[kHelmHook] = object_annotation(document.object, kHelmHook);
  if (deployer != "HelmRelease") found[kArgoHook] = object_annotation(document.object, kArgoHook);
  std::erase_if(found, [](const auto& entry) { return entry.second.empty(); });
  return found;
}

Hook hook_of(const Document& document) {
  auto annotations = hook_annotations(document);
  const std::string& of_argo = annotations[kArgoHook];
  const std::string& of_helm = annotations[kHelmHook];
  if (!of_argo.empty() && of_argo != "Skip") return Hook::Recreated;
  if (of_helm.empty() || of_helm == "crd-install") return Hook::None;

  // Argo CD runs the hooks of an installation in every sync.
  return has_any(of_helm,
                 deployer_kind_of(document) == "Application" ? "upgrade install" : "upgrade")
             ? Hook::Recreated
             : Hook::Once;
}

std::vector<Chunk> chunks_of(const Chunk& whole) {
  std::vector<Chunk> chunks{{"", whole.file, whole.source, 0, whole.is_committed}};
  std::size_t line_number = 0;
  for (const std::string_view line : split(whole.text, '\n')) {
    ++line_number;
    const std::size_t rest = line.find_first_not_of(" \t\r", 3);
    if (!line.starts_with("---") || (rest != std::string_view::npos && line[rest] != '#')) {
      chunks.back().text.append(line).push_back('\n');
    } else {
      chunks.push_back({"", whole.file, whole.source, line_number, whole.is_committed});
    }
  }
  // The last line has no line break of its own.
  if (!chunks.back().text.empty()) chunks.back().text.pop_back();
  return chunks;
}

Documents parse_chunk(Chunk chunk) {
  // Helm names the template in the first line of each document.
  if (constexpr std::string_view kLead = "# Source: ";
      chunk.text.starts_with(kLead) && chunk.source.empty() && !chunk.is_committed) {
    const std::string& text = chunk.text;
    const std::string source = text.substr(kLead.size(), text.find_first_of("\r\n") - kLead.size());
    chunk = {text.substr(std::min(text.find('\n'), text.size() - 1) + 1), "the output of " + source,
             source};
  }
  std::vector<CodedText> assumptions;
  auto objects = parse_at(chunk, assumptions);
  if (!objects) {
    Error error = objects.error();
    error.message = without_secret_words(error.message, {{"", chunk.text}});
    return {{.object = {}, .text = chunk.text, .error = std::move(error)}};
  }
  const bool is_alone = objects->size() == 1 && objects->front().find("items") == nullptr;
  Documents documents;
  for (doc::Tree& object : kube::flatten_lists(std::move(*objects))) {
    Document& one = documents.emplace_back(Document{std::move(object)});
    one.source = chunk.source;
    if (cluster_kind(one.object) == nullptr) continue;
    one.text = is_alone ? chunk.text : doc::emit_json(one.object) + "\n";
    one.assumptions = std::exchange(assumptions, {});
  }
  return documents;
}

doc::Tree Remote::to_object() const {
  using doc::Tree;
  return Tree::map({{"kind", Tree::string(kRemoteKind)},
                    {"metadata", Tree::map({{"name", Tree::string(name)},
                                            {"namespace", Tree::string(name_space)}})},
                    {"address", Tree::string(without_passwords(address))},
                    {"version", Tree::string(version)},
                    {"values", values},
                    {"settings", settings},
                    {"chart", Tree::boolean(is_chart)},
                    {"database", Tree::boolean(has_database)}});
}

std::optional<Remote> Remote::from_object(const doc::Tree& object) {
  if (text_at(object, {"kind"}) != kRemoteKind) return std::nullopt;
  return Remote{object_name(object),
                object_namespace(object),
                text_at(object, {"address"}),
                text_at(object, {"version"}),
                doc::value_at(object, {"values"}),
                doc::value_at(object, {"settings"}),
                doc::is_true(object.find("chart")),
                doc::is_true(object.find("database"))};
}

bool Remote::suggests_database() const {
  if (names_operator(address)) return false;
  const std::string given = doc::emit_json(values) + doc::emit_json(settings);
  // Clients mention a database too, so only the keys of its own spec count.
  return has_database || names_database(address) ||
         (names_database(name) && !names_operator(name)) || declares_database(given) ||
         has_any(given, R"("tikv":{ "tikv. "processCounts" "redundancy_mode")");
}

Identity identity_of(const doc::Tree& object) {
  Identity identity{text_at(object, {"kind"}), object_name(object), object_namespace(object)};
  if (is_one_of(identity.kind, "Namespace CustomResourceDefinition ClusterRole") ||
      identity.kind.ends_with("Class"))
    identity.name_space.clear();
  if (!is_one_of(identity.kind, "SealedSecret ExternalSecret Certificate")) return identity;
  const std::string own =
      text_at(object, {"spec", "secretName"}) + text_at(object, {"spec", "target", "name"});
  return {"Secret", own.empty() ? identity.name : own, identity.name_space};
}

doc::Tree without_chart_labels(doc::Tree object) {
  for (const char* key : {"helm.sh/chart", "chart", "app.kubernetes.io/version"})
    doc::map_at(doc::map_at(object, "metadata"), "labels").erase(key);
  return object;
}

std::vector<ObjectChange> changed_objects(const Documents& base, const Documents& head) {
  std::map<Identity, std::pair<Namesakes, Namesakes>> objects;
  for (const Document& one : base) objects[identity_of(one.object)].first.push_back(&one);
  for (const Document& one : head) objects[identity_of(one.object)].second.push_back(&one);
  std::vector<ObjectChange> changes;
  for (const auto& [identity, both] : objects) {
    if (!identity.kind.empty()) add_changes(both.first, both.second, changes);
  }
  return changes;
}

}  // namespace ballast::repo
