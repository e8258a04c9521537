// SPDX-License-Identifier: BSD-2-Clause
// Reads files and directories into an InputSet. The planners read nothing else.
#pragma once

#include "operators/input/roles.hpp"
#include "operators/input/saved_input.hpp"
#include "operators/input/sources.hpp"
#include "operators/input/state_record.hpp"
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ballast::operators {

// The codes of the assumptions about a directory.
inline constexpr const char* kSkippedFiles = "A-SKIPPED-FILES";
inline constexpr const char* kDesiredFile = "A-DESIRED-FILE";

/// The edit between one --then and the next.
struct StageOptions {
  std::vector<std::string> desired{};  ///< files
  std::vector<std::string> sets{};
  std::vector<std::string> peer_sets{};
};

/// The paths that the command line names. One `current` may be a directory or the output of
/// `hplan after`. The other files add to its inputs, and replace those of which there can be only
/// one: the desired state, and FoundationDB's manifest and status.
struct InputFiles {
  std::vector<std::string> current{};
  std::vector<std::string> desired{};
  std::vector<std::string> kube{};
  std::vector<std::string> nodes{};
  std::vector<std::string> volumes{};
  std::vector<std::string> responses{};
  std::vector<std::string> peers{};
  /// FoundationDB has a single manifest and a single status.
  bool is_fdb = false;
  /// False skips the desired manifests of a directory without an index.
  bool takes_desired = true;
  /// The command looks only at the running cluster, so a named manifest is unused too.
  bool ignores_desired = false;
  /// A written state supplies its peers.
  bool takes_peers = false;
  /// Files and directories whose content decides their role. They add to all other inputs.
  std::vector<std::string> arguments{};
  std::vector<StageOptions> later_stages{};
};

/// Parses each file at most once, however often it is asked for.
class InputReader {
 public:
  /// A directory without an index is sorted by the content of its files. A JSON or YAML file that
  /// is not recognized is an error, because a plan without it could be wrong.
  Result<InputSet> read(const InputFiles& given);

  /// For a capture that is still in memory. `captured` has the sources that the index lists.
  Result<InputSet> read_capture(const InputFiles& given, SavedInput index, InputSet captured);

  /// The paths of a directory's inputs, except for those in `skipped`.
  Result<SavedInput> list(const std::string& directory, const std::vector<std::string>& skipped,
                          std::vector<Error>* unused = nullptr);

  const Source& source(const std::string& path);
  /// Later calls of source() return only these documents of the file.
  void keep_documents(const std::string& path,
                      const std::function<bool(const doc::Tree&)>& is_kept);

  /// For an input of which hfdb reads only one file. Adds the others to `unused`.
  void keep_last(std::vector<std::string>& paths, std::vector<Error>& unused);

 private:
  void add_ignored_exports(const InputFiles& files, InputSet& inputs);
  Result<std::optional<std::string>> take_whole_input(std::vector<std::string>& current);
  Result<InputSet> from_options(const std::optional<std::string>& whole, const InputFiles& files);
  InputSet from_files(const InputFiles& files);
  InputSet with_options(InputSet captured, SavedInput index, const InputFiles& files);
  Result<InputSet> from_directory(const std::string& directory, InputFiles files);
  Result<InputSet> from_stream(const Source& stream, const InputFiles& files);
  Result<InputSet> from_arguments(InputFiles files);
  bool describes_cluster(const std::string& path, const std::vector<std::string>& skipped);
  Result<InputSet> with_peers(InputSet inputs, InputFiles files);

  std::map<std::string, Source> sources_;
};

/// Adds the objects of desired manifests that may hold the edit, but that no planner reads.
void add_ignored_edits(const Sources& manifests, std::vector<Error>& unused);

Provenance provenance_of(const std::string& manifest);

/// Reads a manifest without making it an input of this run, which could not be replaced.
Source stored_manifest(const std::string& path);

/// Empty unless `directory` holds a state with a listing.
StateListing read_state_listing(const std::string& directory);

}  // namespace ballast::operators
