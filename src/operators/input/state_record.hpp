// SPDX-License-Identifier: BSD-2-Clause
// What a written state records about itself, and its format as one stream. Nothing here reads a
// file.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "operators/input/map_reader.hpp"
#include "operators/input/sources.hpp"

namespace ballast::operators {

/// What the objects of a state cannot show. It is an annotation of the custom resource, so that it
/// also reaches a command that names the files one by one.
struct StateRecord {
  std::optional<std::int64_t> time{};    ///< Unix seconds
  bool is_capture = false;               ///< the kubectl plugin read the original inputs
  std::vector<CodedText> assumptions{};  ///< about what the original inputs lacked
  std::vector<CodedText> doubts{};       ///< the original inputs were outdated or disagreed
};

/// An empty record leaves the resource as it is.
void put_state_record(const StateRecord& record, doc::Tree& resource);

/// Removes the record from the resources and returns it. A damaged one is an error with `code`.
/// That of an object from an API server is ignored, because such an object is not simulated.
StateRecord take_state_record(std::span<doc::Tree> resources, std::string_view code,
                              Diagnostics& errors);

/// The remarks of `recorded` whose code `found` lacks.
std::vector<CodedText> further_remarks(const std::vector<CodedText>& recorded,
                                       const std::vector<CodedText>& found);

/// The parsed inputs that the next state needs, and that a loader's result does not have otherwise.
struct StateSource {
  StateRecord record{};
  doc::Tree resource{};  ///< hfdb: as given, with the labels and annotations of --desired
  std::vector<doc::Tree> objects{};    ///< of two copies, the later one counts
  std::vector<doc::Tree> responses{};  ///< of pd-ctl
};

/// The annotation of a node, volume or budget that a simulated step has created or changed. Such an
/// object replaces its original if both are given.
inline constexpr std::string_view kSimulated = "ballast/simulated";

inline bool is_simulated(const doc::Tree& object) {
  return object.at({"metadata", "annotations", kSimulated}) != nullptr;
}

/// The key of a list of stores that only repeats a TidbCluster's status, and so proves nothing.
inline constexpr std::string_view kCopiedFromStatus = "copied_from_status";

inline constexpr std::string_view kStateListing = ".ballast-state";
inline constexpr std::string_view kPeerFilePrefix = "peer-";

/// The content of the file kStateListing. Both maps hold the SHA-256 by file name.
struct StateListing {
  std::map<std::string, std::string> written;
  /// The user's files that the state replaces. They are no input unless their content changes.
  std::map<std::string, std::string> superseded;

  /// The written files that hold the other FoundationDBClusters of the database.
  [[nodiscard]] std::vector<std::string> peers() const;
};

/// A damaged listing is empty, which makes every file the user's.
StateListing parse_state_listing(std::string_view text);
std::string state_listing_text(const StateListing& listing);

/// One JSON object with the documents of each file. The names must stay, because the content does
/// not tell the running manifest from the desired one, or a cluster from its peers.
std::string state_stream(const StateFiles& files);
bool is_state_stream(const Source& source);
/// The source must be such a stream.
Result<StateFiles> files_in_stream(const Source& source);

}  // namespace ballast::operators
