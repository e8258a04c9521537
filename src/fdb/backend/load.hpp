// SPDX-License-Identifier: BSD-2-Clause
// Files to a snapshot and a wish.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "doc/tree.hpp"
#include "fdb/model/cluster.hpp"
#include "fdb/model/options.hpp"
#include "operators/input/map_reader.hpp"
#include "operators/input/sources.hpp"

namespace ballast::operators {
struct StateSource;
}

namespace ballast::fdb {

using operators::Diagnostic;
using operators::Diagnostics;

struct Loaded {
  Cluster snapshot;
  ClusterSpec desired;
  doc::Tree current_spec;          ///< the document behind the snapshot's spec
  doc::Tree desired_spec;          ///< the document behind `desired`
  std::vector<doc::Tree> objects;  ///< as given, whosever they are
  doc::Tree status_document;       ///< null where none was given
  std::int64_t desired_generation = 0;
  bool has_wish = false;  ///< --desired or --set was given
  /// When the inputs were collected. None if no input has a clock or a heartbeat.
  std::optional<Time> collected{};
  std::shared_ptr<const operators::StateSource> source{};  ///< for writing the next state
};

using LoadResult = std::expected<Loaded, std::vector<Diagnostic>>;

/// How an object stands to the other objects of its database. With peers, the files may hold
/// several objects and their pods, and the desired state may have nothing on this one.
enum class ObjectRole : std::uint8_t {
  Alone,
  WithPeers,
  Peer,  ///< a desired spec or patch is meant for another object
};

/// What a current manifest stands for if no input shows whether its cluster exists, and there is no
/// desired manifest.
enum class BareManifest : std::uint8_t { NewCluster, RunningCluster };

/// All errors where there are any: nothing half understood is returned.
LoadResult load_inputs(operators::InputSet inputs, const operators::Selection& selection,
                       const Options& options, BareManifest bare,
                       ObjectRole role = ObjectRole::Alone);

/// For inputs that have nothing but the database's status.
LoadResult load_status(const operators::InputSet& inputs, std::optional<Time> now);

/// The objects of one database, which have been loaded one by one from the `manifests`. Fails too
/// if two of them are one object, or have a process group of the same ID.
std::expected<std::vector<Loaded>, std::vector<Diagnostic>> join_objects(
    std::vector<LoadResult> loaded, const std::vector<std::string>& manifests);

}  // namespace ballast::fdb
