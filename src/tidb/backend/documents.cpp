// SPDX-License-Identifier: BSD-2-Clause
// The documents of a cluster, and the blocks of its components.
#include "tidb/backend/documents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/edit.hpp"
#include "doc/toml.hpp"
#include "kube/objects.hpp"
#include "operators/input/crds.hpp"
#include "operators/input/map_reader.hpp"
#include "tidb/backend/fields.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/readers.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

/// Other projects also have kinds that are called Cluster, or that end in Group.
bool is_foreign(const Tree& document) {
  const std::string version = text_of(document.find("apiVersion"));
  return !version.empty() && !version.starts_with("pingcap.com/") &&
         !version.starts_with("core.pingcap.com/");
}

bool is_group_kind(std::string_view kind) { return kind == "Cluster" || is_part_kind(kind); }

/// "; did you mean ...?" for a kind that looks like a misspelling.
std::string kind_hint(std::string_view kind) {
  constexpr auto kKinds = std::to_array<std::string_view>(
      {"TidbCluster", "Cluster", "PDGroup", "TiKVGroup", "TiDBGroup"});
  return kind == "DMCluster" ? "" : did_you_mean(kind, kKinds);
}

/// A values file of the operator itself has none of the three components.
bool looks_like_values(const Tree& document) {
  return document.find("clusterName") != nullptr ||
         std::ranges::any_of(kComponents,
                             [&](Component c) { return document.find(name_of(c)) != nullptr; });
}

class Reader {
 public:
  explicit Reader(Diagnostics& errors) : errors_(errors) {}

  void read(const operators::Source& source, bool allows_repeats) {
    constexpr std::string_view kExpected = "expected a TidbCluster, groups or a values file";
    const auto* documents =
        documents_in(source, kExpected, errors_, allows_repeats ? &result_.repeated_keys : nullptr);
    if (documents == nullptr) return;
    const std::vector<Tree> flat = kube::flatten_lists(*documents);
    if (flat.empty())
      unknown(Tree(), source.name(), fmt::format("the list is empty: {}", kExpected));
    for (const Tree& document : flat) add(document, source.name());
  }

  Documents take() {
    if (result_.kind == Documents::Kind::None && !result_.patch && skipped_) {
      const std::string kind = kind_of_object(*skipped_);
      unknown(*skipped_, result_.file,
              fmt::format("found kind {}, but no TidbCluster and no Cluster or group of "
                          "core.pingcap.com{}",
                          quoted(kind), kind == "FoundationDBCluster" ? "; use hfdb for it" : ""));
    }
    return std::move(result_);
  }

 private:
  void add(const Tree& document, const std::string& file) {
    if (result_.file.empty()) result_.file = file;
    if (!document.is_map()) return unknown(document, file, "expected a mapping");
    const std::string kind = kind_of_object(document);
    if (kind == "TidbCluster") {
      add_object(document, file, Documents::Kind::Cluster);
    } else if (is_group_kind(kind) && !is_foreign(document)) {
      add_object(document, file, Documents::Kind::Groups);
    } else if (document.find("kind") != nullptr) {
      if (operators::is_operator_crd(document)) result_.definitions.push_back(document);
      if (kind == "PodDisruptionBudget") result_.budgets.push_back(document);
      skip(document, file);
    } else if (const Tree* spec = document.find("spec")) {
      add_patch(document, *spec, file);
    } else if (looks_like_values(document)) {
      add_values(document, file);
    } else {
      needed_key(document, file);
    }
  }

  /// The output of helm and kustomize contains other objects. A misspelled kind is still an error,
  /// because skipping the object would hide its edit.
  void skip(const Tree& document, const std::string& file) {
    const std::string kind = kind_of_object(document);
    if (const std::string hint = kind_hint(kind); !hint.empty() && !is_foreign(document)) {
      unknown(document, file, fmt::format("unknown kind {}{}", quoted(kind), hint));
    } else if (!skipped_) {
      skipped_ = document;
    }
  }

  /// Whatever the document is, one of some keys is needed.
  void needed_key(const Tree& document, const std::string& file) {
    constexpr std::string_view kSaid = "unknown content";
    for (const std::string_view key : {"kind", "spec", "clusterName", "tikv", "tidb"}) {
      const auto is_slip = [&](const auto& entry) {
        return operators::is_slip_for(entry.first, key);
      };
      if (std::ranges::any_of(document.entries(), is_slip))
        return operators::add_missing(errors_, {"E015", "-", std::string(kSaid), ""}, document,
                                      key);
    }
    unknown(document, file,
            fmt::format("{}: found no TidbCluster, group, `spec`, pd, tikv or tidb", kSaid));
  }

  void add_object(const Tree& document, const std::string& file, Documents::Kind kind) {
    if (!is_same_format(document, file, kind)) return;
    check_version(document, kind);
    const Tree* spec = document.find("spec");
    if (spec == nullptr)
      return operators::add_missing(errors_, {"E015", "-", "spec is missing", ""}, document,
                                    "spec");
    if (!spec->is_map())
      return errors_.add("E015", "spec", "spec must be a mapping", spec->place());
    result_.kind = kind;
    result_.objects.push_back(document);
  }

  /// What is called the same in another group of the API, or in a version that is not known, is not
  /// what is read here.
  void check_version(const Tree& document, Documents::Kind kind) {
    const Tree* version = document.find("apiVersion");
    const std::string_view expected =
        kind == Documents::Kind::Cluster ? "pingcap.com/v1alpha1" : "core.pingcap.com/v1alpha1";
    if (version == nullptr || version->text() == expected) return;
    errors_.add("E015", "apiVersion",
                fmt::format("{} is not a known version of {}: expected {}", quoted(version->text()),
                            kind_of_object(document), expected),
                version->place());
  }

  void add_patch(const Tree& document, const Tree& spec, const std::string& file) {
    if (!spec.is_map()) return unknown(spec, file, "spec must be a mapping");
    result_.patch = result_.patch ? doc::merged(*result_.patch, document) : document;
  }

  void add_values(const Tree& document, const std::string& file) {
    if (!is_same_format(document, file, Documents::Kind::Values)) return;
    result_.values =
        result_.kind == Documents::Kind::Values ? doc::merged(result_.values, document) : document;
    result_.kind = Documents::Kind::Values;
  }

  bool is_same_format(const Tree& document, const std::string& file, Documents::Kind kind) {
    if (result_.kind == Documents::Kind::None || result_.kind == kind) return true;
    unknown(document, file, "this file has a different format than the earlier ones");
    return false;
  }

  void unknown(const Tree& document, const std::string& file, std::string text) {
    reject_document(document, file, std::move(text), errors_);
  }

  Diagnostics& errors_;
  Documents result_;
  std::optional<Tree> skipped_;
};

}  // namespace

const std::vector<Tree>* documents_in(const operators::Source& source, std::string_view expected,
                                      Diagnostics& errors, std::vector<CodedText>* repeated_keys) {
  const auto& documents =
      repeated_keys != nullptr ? source.manifests(*repeated_keys) : source.documents();
  if (!documents) {
    const Error& error = documents.error();
    errors.add("E015", "-",
               (error.code == kube::kFailedQuery ? "" : "file cannot be parsed: ") + error.message,
               error.place);
    return nullptr;
  }
  if (documents->empty()) {
    errors.add("E015", "-", fmt::format("file is empty: {}", expected), Place{source.name(), 1, 1});
    return nullptr;
  }
  return &*documents;
}

Documents read_side(const operators::Sources& sources, bool is_desired, Diagnostics& errors) {
  Reader reader(errors);
  for (const operators::Source& source : sources) reader.read(source, is_desired);
  return reader.take();
}

Documents with_patch(const Documents& current, const Documents& desired, Diagnostics& errors) {
  if (desired.kind != Documents::Kind::None && !desired.patch) return desired;
  Documents result = desired.kind == Documents::Kind::None ? current : desired;
  if (!desired.patch) return result;
  result.repeated_keys = desired.repeated_keys;
  if (result.kind != Documents::Kind::Cluster || result.objects.empty()) {
    errors.add("E015", "-",
               "a file with `spec` and without `kind` needs a TidbCluster in --current",
               desired.patch->place());
    return result;
  }
  // Of several TidbClusters, the patch is for the one that it names, or else for the main one.
  const std::string name = text_at(*desired.patch, {"metadata", "name"});
  const auto target = std::ranges::find_if(result.objects, [&](const Tree& one) {
    return name.empty() ? one.at({"spec", "cluster", "name"}) == nullptr
                        : text_at(one, {"metadata", "name"}) == name;
  });
  Tree& object = target == result.objects.end() ? result.objects.front() : *target;
  object.set("spec", doc::merged(*object.find("spec"), *desired.patch->find("spec")));
  if (const Tree* metadata = desired.patch->find("metadata");
      metadata != nullptr && metadata->is_map()) {
    const Tree* old = object.find("metadata");
    object.set("metadata", old == nullptr ? *metadata : doc::merged(*old, *metadata));
  }
  // A misplaced key of the patch must reach the validation.
  for (const auto& [key, value] : desired.patch->entries()) {
    if (!is_listed("apiVersion metadata spec status", key)) object.set(key, value);
  }
  return result;
}

const ComponentRow* row_at_key(std::string_view key) {
  return find_by(kComponentTable, key, &ComponentRow::key);
}

const ComponentRow* find_row(std::string_view name_or_key) {
  const ComponentRow* row = find_by(kComponentTable, name_or_key, &ComponentRow::name);
  return row != nullptr ? row : row_at_key(name_or_key);
}

bool holds_required_sets(std::string_view key) {
  const ComponentRow* row = row_at_key(key);
  if (row == nullptr && key.ends_with('s')) row = row_at_key(key.substr(0, key.size() - 1));
  return row != nullptr && !row->is_optional;
}

const doc::Tree* find_block(const doc::Tree& spec, Component component) {
  const ComponentRow& row = row_of(component);
  const doc::Tree* node = spec.find(row.key());
  if (node == nullptr || node->is_null()) return nullptr;
  return row.list_key.empty() ? node : item_named(node, row.name);
}

void set_block(doc::Tree& spec, Component component, doc::Tree block) {
  const ComponentRow& row = row_of(component);
  const std::string_view key = row.key();
  if (!row.list_key.empty()) {
    const doc::Tree* old = spec.find(key);
    doc::Tree list = old != nullptr && old->is_list() ? *old : doc::Tree::list();
    auto& items = list.items();
    auto place = std::ranges::find_if(
        items, [&](const doc::Tree& one) { return text_of(one.find("name")) == row.name; });
    if (place != items.end()) place = items.erase(place);
    if (!block.is_null())
      items.insert(place, std::move(block))->set("name", doc::Tree::string(std::string(row.name)));
    block = items.empty() ? doc::Tree() : std::move(list);
  }
  if (block.is_null()) {
    spec.erase(key);
  } else {
    spec.set(key, std::move(block));
  }
}

namespace {

/// The configurations below `node`, which is the value of the key `parent`.
void collect_configs(Tree& node, std::string_view parent, std::vector<Tree*>& into) {
  if (node.is_list()) {
    for (Tree& item : node.items()) collect_configs(item, parent, into);
  }
  if (!node.is_map()) return;
  for (auto& [key, value] : node.entries()) {
    const bool is_parent = is_listed("extra spec template", key) || row_at_key(key) != nullptr ||
                           holds_required_sets(key);
    if (is_parent || (parent == "tiflash" && key == "config")) {
      collect_configs(value, key, into);
    } else if (is_listed("config proxyConfig", key) || (parent == "config" && key == "proxy")) {
      into.push_back(&value);
    }
  }
}

std::vector<Tree*> configs_of(Tree& spec) {
  std::vector<Tree*> configs;
  collect_configs(spec, "", configs);
  return configs;
}

}  // namespace

void check_config_limits(Documents& side, Diagnostics& errors) {
  std::vector<Tree*> configs = configs_of(side.values);
  for (Tree& object : side.objects) collect_configs(object, "", configs);
  for (const Tree* config : configs) {
    if (const Status depth = doc::check_toml_depth(config->text()); !depth)
      errors.add("E015", "-", "the configuration cannot be read: " + depth.error().message,
                 config->place());
  }
}

Status set_through_config(Tree& spec, std::string_view assignment) {
  struct Spelling {
    Tree table;
    Tree written;
  };
  Tree edited = spec;
  std::vector<Spelling> originals;
  for (Tree* config : configs_of(edited)) {
    Tree written = *config;
    if (auto table = doc::parse_toml(config->text()); table && config->as_string())
      *config = std::move(*table);
    originals.push_back({*config, std::move(written)});
  }
  if (Status done = doc::set_path(edited, assignment); !done) return done;
  const std::vector<Tree*> configs = configs_of(edited);
  for (std::size_t i = 0; i < configs.size(); ++i) {
    Tree& config = *configs[i];
    if (!config.is_map()) continue;
    // The assignment may have added or removed a configuration, which moves the later ones.
    const auto original = i < originals.size() && originals[i].table == config
                              ? originals.begin() + static_cast<std::ptrdiff_t>(i)
                              : std::ranges::find(originals, config, &Spelling::table);
    if (original != originals.end()) {
      config = original->written;
      continue;
    }
    const bool was_toml = configs.size() == originals.size() && originals[i].table.is_map() &&
                          originals[i].written.as_string();
    auto text =
        was_toml ? doc::edit_toml(originals[i].written.text(), config) : doc::emit_toml(config);
    if (!text) return fail(text.error());
    config = Tree::string(std::move(*text), config.place());
  }
  spec = std::move(edited);
  return {};
}

}  // namespace ballast::tidb
