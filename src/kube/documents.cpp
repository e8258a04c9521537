// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/kube/documents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "ballast/core/input.hpp"
#include "ballast/doc/manifest.hpp"
#include "ballast/kube/object.hpp"
#include "responses.hpp"

namespace ballast::kube {
namespace {

using doc::Tree;

bool is_list_object(const Tree& document) {
  const Tree* items = document.find("items");
  if (items == nullptr || !items->is_list()) return false;
  const Tree* kind = document.find("kind");
  return kind == nullptr || kind->text().ends_with("List");
}

/// metadata.name and metadata.namespace of the object, and of the items where it is a list.
Status check_object_names(const Tree& document) {
  for (const std::string_view key : {"name", "namespace"}) {
    const Tree* name = document.at({"metadata", key});
    if (name == nullptr || !name->is_scalar() || name->is_null() || name->text().empty()) continue;
    if (is_object_name(name->text())) continue;
    return fail(fmt::format(R"(metadata.{}: {}: expected lower case letters, digits, "-" and ".")",
                            key, quoted(name->text())),
                name->place());
  }
  const Tree* items = document.find("items");
  if (items == nullptr || !items->is_list()) return {};
  for (const Tree& item : items->items()) {
    if (Status status = check_object_names(item); !status) return status;
  }
  return {};
}

/// A saved response often includes what its program wrote to standard error.
Result<std::vector<Tree>> parse_response(std::string_view text, const std::string& file,
                                         std::vector<Remark>* repeats) {
  const auto trimmed = without_notices(text, false);
  if (trimmed) text = *trimmed;
  if (const auto error = failed_query(text, file, false)) return fail(*error);
  auto documents = doc::parse_manifests(text, file, repeats);
  if (documents) return documents;
  // kubectl prints the objects that it may read, and then an error about the others.
  if (const auto error = failed_query(text, file, true)) return fail(*error);
  const auto rest = without_notices(text, true);
  return rest ? doc::parse_manifests(*rest, file, repeats) : documents;
}

}  // namespace

Result<std::vector<Tree>> parse_documents(std::string_view text, const std::string& file) {
  return parse_documents(text, file, nullptr);
}

Result<std::vector<Tree>> parse_documents(std::string_view text, const std::string& file,
                                          std::vector<Remark>* repeats) {
  auto documents = parse_response(text, file, repeats);
  if (!documents) return documents;
  for (const Tree& document : *documents) {
    if (Status status = check_object_names(document); !status) return fail(status.error());
  }
  return documents;
}

Result<std::vector<Tree>> load_documents(const std::string& path) {
  auto text = read_input(path);
  if (!text) return fail(text.error());
  return parse_documents(*text, path == "-" ? "standard input" : path);
}

std::vector<Tree> flatten_lists(std::vector<Tree> documents) {
  std::vector<Tree> objects;
  for (Tree& document : documents) {
    if (!is_list_object(document)) {
      objects.push_back(std::move(document));
      continue;
    }
    std::vector<Tree> inner = flatten_lists(std::move(document.find("items")->items()));
    std::ranges::move(inner, std::back_inserter(objects));
  }
  return objects;
}

}  // namespace ballast::kube
