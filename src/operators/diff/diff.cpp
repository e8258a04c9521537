// SPDX-License-Identifier: BSD-2-Clause
#include "diff.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "ballast/core/collect.hpp"
#include "ballast/core/contains.hpp"
#include "ballast/core/find.hpp"
#include "ballast/doc/access.hpp"
#include "ballast/kube/quantity.hpp"

namespace ballast::operators {
namespace {

constexpr auto kAmountKeys =
    std::to_array<std::string_view>({"limits", "requests", "resources", "storageSize", "volumes"});

bool is_same_amount(const doc::Tree& a, const doc::Tree& b) {
  const auto left = kube::parse_quantity(a.text());
  const auto right = kube::parse_quantity(b.text());
  return left && right && left->milli == right->milli;
}

std::string item_name(const doc::Tree& item) { return text_at(item, {"name"}); }

bool has_unique_names(const doc::Tree& list) {
  std::set<std::string> names{""};
  return std::ranges::all_of(
      list.items(), [&](const doc::Tree& item) { return names.insert(item_name(item)).second; });
}

bool is_leaf(const doc::Tree& value) {
  return value.is_list() ? std::ranges::all_of(value.items(), &doc::Tree::is_scalar)
                         : !value.is_map();
}

Value leaf_value(const doc::Tree& value) {
  return value.is_scalar() || !value.items().empty() || !value.entries().empty() ? value.to_value()
                                                                                 : Value();
}

class Differ {
 public:
  Differences found;

  void compare(const doc::Tree& before, const doc::Tree& after, const std::string& path,
               bool is_amount) {
    if (before == after) return;
    const bool is_one_kind = before.is_null() || after.is_null() || before.kind() == after.kind();
    if (!is_one_kind || (is_leaf(before) && is_leaf(after))) {
      plan::Change change{path, leaf_value(before), leaf_value(after)};
      if (change.from != change.to && !(is_amount && is_same_amount(before, after)))
        found.push_back({std::move(change)});
    } else if (before.is_map() || after.is_map()) {
      compare_maps(before, after, path, is_amount);
    } else if (has_unique_names(before) && has_unique_names(after)) {
      compare_named(before, after, path, is_amount);
    } else {
      const auto item = [](const doc::Tree& list, std::size_t i) -> const doc::Tree& {
        return doc::or_null(i < list.items().size() ? &list.items()[i] : nullptr);
      };
      for (std::size_t i = 0; i < std::max(before.items().size(), after.items().size()); ++i)
        compare(item(before, i), item(after, i), fmt::format("{}[{}]", path, i), is_amount);
    }
  }

 private:
  void compare_maps(const doc::Tree& before, const doc::Tree& after, const std::string& path,
                    bool is_amount) {
    std::set<std::string_view> keys;
    for (const doc::Tree* side : {&before, &after}) {
      for (const auto& [key, value] : side->entries()) keys.insert(key);
    }
    for (const std::string_view key : keys) {
      compare(value_at(before, {key}), value_at(after, {key}),
              path.empty() ? std::string(key) : fmt::format("{}.{}", path, key),
              is_amount || contains(kAmountKeys, key));
    }
  }

  void compare_named(const doc::Tree& before, const doc::Tree& after, const std::string& path,
                     bool is_amount) {
    const auto old_names = mapped(before.items(), item_name);
    const auto new_names = mapped(after.items(), item_name);
    std::vector<std::string> names = old_names;
    for (const std::string& name : new_names) append_once(names, name);
    const std::size_t known = found.size();
    for (const std::string& name : names) {
      const std::string item = fmt::format("{}[{}]", path, name);
      const std::size_t first = found.size();
      compare(doc::or_null(find_by(before.items(), name, item_name)),
              doc::or_null(find_by(after.items(), name, item_name)), item, is_amount);
      // The paths of the item's other fields already have its name.
      if (found.size() > first + 1)
        std::erase_if(found, [&](const auto& one) { return one.change.path == item + ".name"; });
    }
    if (found.size() == known && old_names != new_names)
      found.push_back({{path, text_list(old_names), text_list(new_names)}});
  }
};

}  // namespace

Differences diff(const doc::Tree& before, const doc::Tree& after, const std::string& path) {
  Differ differ;
  differ.compare(before, after, path, false);
  return std::move(differ.found);
}

bool overlaps(std::string_view a, std::string_view b) {
  if (a.size() < b.size()) std::swap(a, b);
  return a.starts_with(b) && (a.size() == b.size() || a[b.size()] == '.' || a[b.size()] == '[');
}

std::string_view image_repository(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const std::size_t colon = image.rfind(':');
  return image.find('/', colon) == std::string_view::npos ? image.substr(0, colon) : image;
}

}  // namespace ballast::operators
