// SPDX-License-Identifier: BSD-2-Clause
#include "config_text.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "../fields/fields.hpp"
#include "ballast/doc/edit.hpp"
#include "ballast/doc/toml/toml.hpp"
#include "ballast/tidb/backend/blocks.hpp"

namespace ballast::tidb {

namespace {

using doc::Tree;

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
    config = original != originals.end() ? original->written
                                         : Tree::string(doc::emit_toml(config), config.place());
  }
  spec = std::move(edited);
  return {};
}

}  // namespace ballast::tidb
