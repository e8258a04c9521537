// SPDX-License-Identifier: BSD-2-Clause
// What a rendering has left out.
//
// Two equal renderings prove nothing if both are incomplete. So whoever leaves an input out states
// an Omission, which says what can feed it. An Origin carries its omissions to all that is rendered
// behind them, and the walk keeps those that can lead to a database. One rule, in omission.cpp,
// then covers every layout: a change to something that can feed an omission is an open check.
//
// For example, an ApplicationSet names `values-{{name}}.yaml` for clusters that only Argo CD knows.
// The omission has the pattern `values-**.yaml`, so an edit of values-east.yaml is an open check.
// The chart now lacks some of its values, so an edit of the database's template is one too, even if
// it has no effect with the known values. An edit of the README is not.
#pragma once

#include <map>
#include <string>

#include "repository/cluster_kinds.hpp"

namespace ballast::repo {

struct Omission {
  std::string what;  ///< a noun phrase, such as "the plugin db/sizes.yaml"
  /// Patterns for the paths that can feed it. `**` also matches slashes.
  Words files{};
  /// By the path of a file or the name of a setting, the part of its content that can feed it.
  std::map<std::string, std::string> inputs{};
  Words objects{};      ///< patterns for the KIND/NAME of the objects that can feed it
  std::string scope{};  ///< the only kustomization that it can affect; empty if there is no limit
  /// False if the rendered objects are probably right, so that their plans need not mention it.
  bool is_in_doubt = true;
};

/// Whether a name has a wildcard, a variable or the expression of a template.
bool is_computed(std::string_view name);
/// The pattern for all that such a name can become. `name` starts at `directory`.
std::string pattern_of(const std::string& directory, std::string_view name);

/// For the settings of `map` other than `handled`, which spaces separate. A reader that calls this
/// cannot overlook a setting, not even one of a later release.
std::vector<Omission> other_settings(const doc::Tree& map, std::string_view handled,
                                     const std::string& owner);

}  // namespace ballast::repo
