// SPDX-License-Identifier: BSD-2-Clause
#include "repository/text.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <cassert>
#include <cctype>
#include <cstring>
#include <string>

#include "core/collect.hpp"
#include "core/strings.hpp"

namespace ballast::repo {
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

std::string_view extension_of(std::string_view path) {
  return path.substr(std::min(path.rfind('.'), path.size()));
}

FileType type_of(std::string_view path) {
  const std::string_view extension = extension_of(path);
  if (is_one_of(extension, ".yaml .yml .json")) return FileType::Manifest;
  if (is_one_of(extension,
                ".jsonnet .libsonnet .cue .dhall .k .pkl .nix .star .tf .tfvars .tftpl .hcl "
                ".j2 .jinja .jinja2 .erb .gotmpl .tmpl .tpl .template"))
    return FileType::Template;
  const std::string_view name = path.substr(path.rfind('/') + 1);
  if (is_one_of(extension, ".ts .js .mjs .py .go .cs .java .sh") ||
      is_one_of(name, "Makefile Jenkinsfile"))
    return has_any(name, "_test. .test. .spec.") ? FileType::Inert : FileType::Code;
  return is_one_of(lower_case(extension),
                   ".md .mdx .rst .adoc .txt .tex .html .log .pdf .svg .png .jpg .jpeg .gif .webp "
                   ".ico .mp4 .zip .lock .sum .snap")
             ? FileType::Inert
             : FileType::Other;
}

Mentions mentions_in(std::string_view text) {
  Mentions found;
  found.deployer = has_any(text, ".fluxcd.io/v argoproj.io/v");
  // A chart from a registry cannot lead to the checkout, and neither can the CRDs of the deployers.
  const std::string apis = found.deployer && has_text(text, "openAPIV3Schema")
                               ? joined(values_of(text, "apiVersion"), " ")
                               : std::string(found.deployer ? text : "");
  found.local_deployer =
      has_any(apis, "kustomize.toolkit.fluxcd.io/v source.extensions.fluxcd.io/v") ||
      (has_text(apis, "argoproj.io/v") && has_text(text, "Application")) ||
      (has_text(apis, ".fluxcd.io/v") && has_any(text, "GitRepository ExternalArtifact HelmChart"));
  found.cluster_secret = has_text(text, kArgoSecretType);
  // Every spelling of the names below has one of these parts, and most files have none.
  if (!has_any(text, "pingcap oundation idb iDB TiKV fdb")) return found;
  found.database = has_any(text, kDatabaseApis) || has_text(text, "/tidb-cluster") ||
                   defines_database(text) ||
                   (has_text(text, "helmCharts") &&
                    std::ranges::any_of(values_of(text, "name"), names_database));
  found.database_operator = has_any(text, kOperatorNames) ||
                            has_any(text, "tidbclusters foundationdbclusters .core.pingcap.com");
  return found;
}

bool is_ignored(const std::string& path, std::string_view rules) {
  bool is_excluded = false;
  for (std::string_view line : split(rules, '\n')) {
    line = trimmed(line);
    if (line.empty() || line.starts_with('#')) continue;
    const bool is_exception = line.starts_with('!');
    line.remove_prefix(is_exception ? 1 : 0);
    const std::string pattern(trimmed(line, "/"));
    const bool is_anchored = line.starts_with('/') || has_text(pattern, "/");
    const bool is_deep = has_text(pattern, "**");
    // A rule matches the file or one of the directories above it.
    for (std::size_t start = 0, end = 0; start <= path.size(); start = end + 1) {
      end = std::min(path.find('/', start), path.size());
      if (end == path.size() && line.ends_with('/')) break;
      const std::string part = is_anchored ? path.substr(0, end) : path.substr(start, end - start);
      if (::fnmatch(pattern.c_str(), part.c_str(), is_deep ? 0 : FNM_PATHNAME) == 0 ||
          (is_deep && ::fnmatch(replaced_all(pattern, "**/", "").c_str(), part.c_str(), 0) == 0))
        is_excluded = !is_exception;
    }
  }
  return is_excluded;
}

std::vector<std::string_view> words_after(std::string_view text, std::string_view lead) {
  std::vector<std::string_view> words;
  occurs(text, lead, [&](std::string_view /*before*/, std::string_view after) {
    const auto* end =
        std::ranges::find_if(after, [](char c) { return !is_alphanumeric(c) && c != '_'; });
    words.emplace_back(after.begin(), end);
    return false;
  });
  return words;
}

std::vector<std::string_view> values_of(std::string_view text, std::string_view key) {
  std::vector<std::string_view> values;
  occurs(text, key, [&](std::string_view before, std::string_view after) {
    const std::size_t colon = after.find_first_not_of("\\\"' ");
    if (colon == kNowhere || (after[colon] != ':' && after[colon] != '=') ||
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

bool defines_database(std::string_view text) {
  return declares_database(text) ||
         std::ranges::any_of(values_of(text, "chart"), [](std::string_view name) {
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

bool is_related_kind(std::string_view kind) {
  return is_one_of(
      kind,
      "Namespace CustomResourceDefinition Secret SealedSecret ExternalSecret Certificate ConfigMap "
      "StorageClass PersistentVolume PersistentVolumeClaim ServiceAccount PriorityClass "
      "RuntimeClass NetworkPolicy "
      "CiliumNetworkPolicy PodDisruptionBudget Service ResourceQuota LimitRange");
}

std::string assignments_for(std::string_view text, std::string_view script) {
  const auto is_in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  std::string lines;
  for (std::size_t at = text.find('$'); at != std::string_view::npos; at = text.find('$')) {
    text.remove_prefix(at + (text.substr(at).starts_with("${") ? 2 : 1));
    const std::string name(text.begin(), std::ranges::find_if_not(text, is_in_name));
    if (name.empty() || !has_name(script, name)) continue;

    for (const std::string_view line : split(script, '\n')) {
      const bool assigns = has_any(replaced_all(std::string(line), " ", ""),
                                   name + "= " + name + ": " + name + "?=");
      if (assigns && has_name(line, name)) lines.append(line) += '\n';
    }
  }
  return lines;
}

}  // namespace ballast::repo
