// SPDX-License-Identifier: BSD-2-Clause
// This directory finds what a change touches, and which of its findings are accepted. This header
// has the differences between the base revision and the input.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "kubectl/capture.hpp"

namespace ballast::kubectl {

enum class Change : std::uint8_t { None, AddedOrEdited, Removed };

/// The unreadable documents of `revision` that `other` does not have.
std::vector<const Unreadable*> new_unreadable(const Rendering& revision, const Rendering& other);

/// A manifest without what only an export of the live object has, which a deployment ignores.
doc::Tree as_written(doc::Tree manifest);

/// The objects and the paths of the fields in which the manifests differ from those of the base
/// revision.
Words edited_fields(const Capture& capture);

/// Refers to its arguments, which must not change while it exists.
class Comparison {
 public:
  Comparison(const Options& options, const Input& input, const std::vector<LiveObject>& live);

  /// Adds the base revision and the settings of the deployers to a capture that has its manifests.
  void complete(Capture& capture) const;

  struct Deployed {
    Unplanned result;
    bool is_touched = true;
  };
  /// The result for a live object whose deployer the input has or has lost; none for others.
  [[nodiscard]] std::optional<Deployed> deployed_result(const LiveObject& live) const;

 private:
  /// Whether a TidbCluster with its own PD members drops its link to an origin that has no pods
  /// left.
  [[nodiscard]] bool takes_over(const Manifest& manifest, const std::string& origin) const;
  using Key = std::pair<std::string, std::string>;  ///< the namespace and KIND/NAME

  /// Returns whether the change edits a deployer whose settings are not followed.
  bool follow_deployers(Manifest& manifest, const Rendering& revision) const;

  const Options& options_;
  const Input& input_;
  std::vector<std::pair<const Deployer*, Change>> deployers_;
  std::map<Key, const doc::Tree*> live_;
  std::map<Key, const Manifest*> base_objects_;
  std::multimap<ClusterId, const Manifest*> base_clusters_;
};

}  // namespace ballast::kubectl
