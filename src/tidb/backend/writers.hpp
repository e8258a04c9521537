// SPDX-License-Identifier: BSD-2-Clause
// Writing manifests and the running state.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "doc/tree.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/live.hpp"
#include "tidb/model/spec.hpp"

namespace ballast::tidb {

// The other way round: what runs, as kubectl and pd-ctl would print it, and as a status.

/// What `store`, `member`, `health` and `config show` print; nothing where it is not known, and for
/// `store`, `member` and `health` where the operator's own status is told to be out of date.
std::optional<doc::Tree> pd_stores_of(const Live& live);
std::optional<doc::Tree> pd_members_of(const Live& live);
std::optional<doc::Tree> pd_health_of(const Live& live);
std::optional<doc::Tree> pd_config_of(const Live& live);

/// status of a TidbCluster: phases, members, stores, failure records.
doc::Tree status_of(const Live& live);

/// status of a group.
doc::Tree group_status_of(const LiveSet& group);

struct Stage {
  Component component{};
  std::string set;
  std::string name;  // "01-tikv-name-2"
  doc::Tree document;
  std::string command{};  ///< To run after the document is applied; empty: none.
};

/// The way from current to desired, one set after the other in `order`: each document is the
/// current one with the changes of all sets so far, in the desired side's form; the last is the
/// desired one. Values a set would inherit from a set whose turn came earlier are written into it
/// as they were. Cluster-level keys change with the last. Heterogeneous clusters and groups are
/// staged as Lists of all their objects, and an object is scaled to 0 before it is deleted.
std::vector<Stage> make_stages(const Documents& current, const Documents& desired,
                               const SpecOptions& options,
                               const std::vector<std::pair<Component, std::string>>& order,
                               Diagnostics& errors);

/// What laid over `base` gives `wanted`; null removes a key.
doc::Tree overlay(const doc::Tree& base, const doc::Tree& wanted);

/// The TidbCluster object in list form that means the same as a values file or an object in another
/// form: `default` first, inheritance resolved, an image named in each element. Null where the side
/// cannot be read; see `errors`.
doc::Tree list_form(const Documents& side, const SpecOptions& options, Diagnostics& errors);

}  // namespace ballast::tidb
