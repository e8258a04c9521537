// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/signs.hpp"

#include <algorithm>
#include <cassert>
#include <cctype>
#include <cstring>
#include <string>

#include "ballast/core/strings.hpp"
#include "ballast/doc/access.hpp"
#include "core/strings.hpp"

namespace ballast::kubectl::repo {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
constexpr std::string_view kDatabaseApis = "pingcap.com/v1 foundationdb.org/v1";
constexpr std::string_view kOperatorNames = "tidb-operator fdb-operator fdb-kubernetes-operator";

/// Whether `test` holds for the text before and after some occurrence of `part`.
template <class Test>
bool occurs(std::string_view text, std::string_view part, Test test) {
  for (std::size_t at = text.find(part); !part.empty() && at != kNowhere;
       at = text.find(part, at + 1)) {
    if (test(text.substr(0, at), text.substr(at + part.size()))) return true;
  }
  return false;
}

bool is_alphanumeric(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }

}  // namespace

bool has_text(std::string_view text, std::string_view part) {
  // Every file is searched, and this is several times faster than string_view::find.
  return !text.empty() && ::memmem(text.data(), text.size(), part.data(), part.size()) != nullptr;
}

bool has_any(std::string_view text, std::string_view parts) {
  const std::size_t space = parts.find(' ');
  return has_text(text, parts.substr(0, space)) ||
         (space != kNowhere && has_any(text, parts.substr(space + 1)));
}

bool is_one_of(std::string_view word, std::string_view words) {
  return occurs(words, word, [](std::string_view before, std::string_view after) {
    return (before.empty() || before.back() == ' ') && (after.empty() || after.front() == ' ');
  });
}

bool has_name(std::string_view text, std::string_view name) {
  const auto ends_name = [](char c) { return !is_alphanumeric(c) && c != '-'; };
  return occurs(text, name, [&](std::string_view before, std::string_view after) {
    return (before.empty() || ends_name(before.back())) &&
           (after.empty() || ends_name(after.front()));
  });
}

std::string replaced_all(std::string text, std::string_view from, std::string_view to) {
  assert(!from.empty());
  for (std::size_t at = text.find(from); at != std::string::npos;
       at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

FileType type_of(std::string_view path) {
  const std::string_view extension = path.substr(std::min(path.rfind('.'), path.size()));
  if (is_one_of(extension, ".yaml .yml .json")) return FileType::Manifest;
  if (is_one_of(extension,
                ".jsonnet .libsonnet .cue .dhall .k .pkl .nix .star .tf .tfvars .tftpl .hcl "
                ".j2 .jinja .jinja2 .erb .gotmpl .tmpl .tpl .template"))
    return FileType::Template;
  return is_one_of(lower_case(extension),
                   ".md .mdx .rst .adoc .txt .tex .html .log .pdf .svg .png .jpg .jpeg .gif .webp "
                   ".ico .mp4 .zip .lock .sum")
             ? FileType::Inert
             : FileType::Other;
}

Signs signs_in(std::string_view text) {
  Signs signs;
  signs.of_deployer =
      has_any(text, ".fluxcd.io argoproj.io/v substituteFrom valuesFrom /spec/path /spec/source");
  if (!has_any(text, "pingcap oundation idb iDB TiKV fdb")) return signs;
  signs.of_database =
      has_any(text, kDatabaseApis) || declares_database(text) || has_database_chart(text);
  signs.of_operator = has_any(text, kOperatorNames) ||
                      has_any(text, "tidbclusters foundationdbclusters .core.pingcap.com");
  return signs;
}

std::vector<std::string_view> values_of(std::string_view text, std::string_view key) {
  std::vector<std::string_view> values;
  occurs(text, key, [&](std::string_view before, std::string_view after) {
    const std::size_t colon = after.find_first_not_of("\\\"' ");
    if (colon == kNowhere || after[colon] != ':' ||
        (!before.empty() && is_alphanumeric(before.back())))
      return false;
    after.remove_prefix(std::min(after.find_first_not_of("\\\"' \n>|-", colon + 1), after.size()));
    values.push_back(after.substr(0, after.find_first_of("\\\"' \n,}")));
    return false;
  });
  return values;
}

bool declares_database(std::string_view text) {
  const bool has_api = has_any(text, kDatabaseApis);
  if (!has_api && has_text(text, "CustomResourceDefinition")) return false;
  const std::string lower = lower_case(text);
  const auto is_declaration = [&](std::string_view before, std::string_view after) {
    if (!after.empty() && is_alphanumeric(after.front())) return false;
    return trimmed(before, "\\\"' :=").ends_with("kind") || before.ends_with('#') ||
           before.ends_with("new ") || after.starts_with(".new") ||
           (before.ends_with('.') && after.starts_with('(')) ||
           (has_api && (after.starts_with('"') || after.starts_with('\'')));
  };
  return std::ranges::any_of(
             split("tidbcluster foundationdbcluster pdgroup tikvgroup tidbgroup tiflashgroup", ' '),
             [&](std::string_view kind) { return occurs(lower, kind, is_declaration); }) ||
         (has_text(text, "core.pingcap.com/v1") && occurs(lower, "cluster", is_declaration));
}

bool has_database_chart(std::string_view text) {
  return std::ranges::any_of(values_of(text, "chart"), [](std::string_view name) {
    return names_database(name) && !names_operator(name);
  });
}

bool is_object_text(std::string_view text) {
  return text.starts_with("apiVersion") || has_text(text, "\napiVersion") ||
         ((text.starts_with('{') || has_text(text, "\n{")) && has_text(text, "apiVersion"));
}

bool names_database(std::string_view name) {
  const std::string lower = lower_case(name);
  const auto is_whole = [](std::string_view before, std::string_view after) {
    return (before.empty() || !is_alphanumeric(before.back())) &&
           (after.empty() || !is_alphanumeric(after.front()));
  };
  // A checksum can contain the letters fdb.
  return has_any(lower, "tidb tikv foundationdb") || occurs(lower, "fdb", is_whole);
}

bool names_operator(std::string_view name) {
  // The operators' repositories also have clusters.
  return has_any(name, kOperatorNames) &&
         !has_any(name, "/examples/ /samples/cluster tidb-cluster");
}

bool runs_operator(const doc::Tree& container) {
  const std::string image = text_at(container, {"image"});
  const auto& command = doc::items_of(container.find("command"));
  // The images of TiDB Operator have other programs too.
  return names_operator(image) &&
         !has_any(image + (command.empty() ? "" : command.front().text()),
                  "tidb-scheduler tidb-discovery admission-webhook backup-manager");
}

bool is_related_kind(std::string_view kind) {
  return is_one_of(
      kind,
      "Namespace CustomResourceDefinition Secret SealedSecret ExternalSecret Certificate ConfigMap "
      "StorageClass PersistentVolumeClaim ServiceAccount PriorityClass RuntimeClass NetworkPolicy "
      "CiliumNetworkPolicy PodDisruptionBudget Service ResourceQuota LimitRange");
}

}  // namespace ballast::kubectl::repo
