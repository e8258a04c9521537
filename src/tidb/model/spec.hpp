// SPDX-License-Identifier: BSD-2-Clause
// The releases of TiDB Operator.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "ballast/tidb/model/live.hpp"
#include "operator_releases.inc"

namespace ballast::tidb {

/// The image without its image_tag(), as `baseImage` has it.
std::string base_image(std::string_view image);
/// The tag of the image, or else the version of the spec.
std::string version_in(const SetSpec& spec);
/// The set's `config` as a mapping. Null if it has none, or if it is not TOML.
doc::Tree config_of(const SetSpec& spec);

/// Calls `edit` with each mapping that holds the set's `config` and the fields of its pods.
template <class Change>
void edit_fields(SetSpec& set, const Change& edit) {
  for (auto* block : {&set.block, &set.merged_block}) {
    if (!*block || !(*block)->is_map()) continue;
    doc::Tree tree = **block;
    edit(set.group ? map_at(map_at(tree, "template"), "spec") : tree);
    *block = std::make_shared<const doc::Tree>(std::move(tree));
  }
}

/// A pod that is not Ready does not count, because it does not show that its revision works.
inline bool runs_older_revision(const LivePod& pod) { return !pod.updated && pod.ready; }

/// Major, minor and patch.
using Release = std::array<int, 3>;

// The first release of operator v1 and v2 with each behavior, from data/operators/releases.tsv.
namespace since = releases::tidb1;
namespace since_v2 = releases::tidb2;

/// The entry of SetSpec::config for the settings that a new operator writes differently by itself.
inline constexpr const char* kOperatorDefaults = "operator defaults";

/// vMAJOR.MINOR.PATCH
std::string release_name(const Release& release);

/// Reads "v1.5.2", and "v1.5" as v1.5.0. Anything else, such as a pre-release, gives nothing.
std::optional<Release> parse_release(std::string_view text);

/// Whether the rules of `profile` cover this version of the operator.
bool is_modelled_release(std::string_view version, Profile profile);

/// Whether the operator is known to be a modelled release of v1, and older than `release`.
bool predates(const Live& live, const Release& release);

}  // namespace ballast::tidb
