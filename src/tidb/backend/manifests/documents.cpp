// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/backend/documents.hpp"

#include "../../../kube/responses.hpp"
#include "../field_reader.hpp"
#include "ballast/core/words.hpp"
#include "ballast/doc/merge.hpp"
#include "ballast/kube/documents.hpp"
#include "ballast/operators/input/missing.hpp"
#include "manifests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace ballast::tidb {

namespace {

using doc::Tree;

/// Other projects also have kinds that are called Cluster, or that end in Group.
bool is_foreign(const Tree& document) {
  const std::string version = text_of(document.find("apiVersion"));
  return !version.empty() && !version.starts_with("pingcap.com/") &&
         !version.starts_with("core.pingcap.com/");
}

bool is_group_kind(std::string_view kind) { return kind == "Cluster" || kind.ends_with("Group"); }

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

std::optional<std::vector<Tree>> parse_text(const SourceText& source, std::string_view expected,
                                            Diagnostics& errors,
                                            std::vector<ballast::Remark>* repeats) {
  auto documents = kube::parse_documents(source.text, source.file, repeats);
  if (!documents) {
    const Error& error = documents.error();
    errors.add("E015", "-",
               (error.code == kube::kFailedQuery ? "" : "file cannot be parsed: ") + error.message,
               error.place);
    return std::nullopt;
  }
  if (documents->empty()) {
    errors.add("E015", "-", fmt::format("file is empty: {}", expected), Place{source.file, 1, 1});
    return std::nullopt;
  }
  return std::move(*documents);
}

class Reader {
 public:
  explicit Reader(Diagnostics& errors) : errors_(errors) {}

  void read(const SourceText& source, bool allows_repeats) {
    constexpr std::string_view kExpected = "expected a TidbCluster, groups or a values file";
    auto documents =
        parse_text(source, kExpected, errors_, allows_repeats ? &result_.repeated_keys : nullptr);
    if (!documents) return;
    const std::vector<Tree> flat = kube::flatten_lists(std::move(*documents));
    if (flat.empty()) unknown(Tree(), source.file, fmt::format("the list is empty: {}", kExpected));
    for (const Tree& document : flat) add(document, source.file);
  }

  Documents take() {
    if (result_.kind == Documents::Kind::None && !result_.patch && skipped_) {
      unknown(*skipped_, result_.file,
              fmt::format("found kind {}, but no TidbCluster and no Cluster or group of "
                          "core.pingcap.com",
                          quoted(kind_of_object(*skipped_))));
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
  /// because skipping the object would plan its deletion.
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

std::optional<std::vector<Tree>> parse_source(const SourceText& source, std::string_view expected,
                                              Diagnostics& errors) {
  return parse_text(source, expected, errors, nullptr);
}

Documents read_documents(const std::vector<SourceText>& sources, Diagnostics& errors) {
  Reader reader(errors);
  for (const SourceText& source : sources) reader.read(source, false);
  return reader.take();
}

Documents read_desired_documents(const std::vector<SourceText>& sources, Diagnostics& errors) {
  Reader reader(errors);
  for (const SourceText& source : sources) reader.read(source, true);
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
  return result;
}

}  // namespace ballast::tidb
