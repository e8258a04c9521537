// SPDX-License-Identifier: BSD-2-Clause
// What a file is, judged by its content.
//
// A wrong guess is worse than none: Helm values that pass for a status hide the real one, and a
// manifest that passes for an unrelated object makes an edit look like no change. So a response is
// recognized by several typed fields, and an object that no planner reads is named to the user.
#pragma once

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "operators/input/saved_input.hpp"
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace ballast::operators {

using FileList = std::vector<std::string> SavedInput::*;

/// The list for a document. Null if it is not recognized.
FileList list_for(const doc::Tree& document);

/// Whether it is FoundationDB's status or an output of pd-ctl.
bool is_response(const doc::Tree& document);
/// Whether it has a key of a response, but is no input.
bool only_resembles_response(const doc::Tree& document);

/// Whether the object comes from an API server, as opposed to a repository.
bool is_exported(const doc::Tree& object);
/// False for a Kubernetes object that says nothing about a database or its surroundings.
bool serves_planner(const doc::Tree& document, bool is_fdb);

/// The complaint about an object that seems to be meant as a cluster, but has a mistyped kind.
std::optional<Error> mistyped_cluster(std::span<const doc::Tree> documents);
/// Likewise, or about a deployer's object, whose values or patches may hold the edit.
std::optional<Error> ignored_edit(std::span<const doc::Tree> documents);
/// The complaint about a cluster's manifest in an export of other objects, unless it repeats one of
/// the `planned` objects.
std::optional<Error> misplaced_cluster(std::span<const doc::Tree> documents,
                                       std::span<const doc::Tree> planned);
/// The complaint about a file that the user has named, if its objects do not serve the planner.
std::optional<Error> ignored_objects(std::span<const doc::Tree> documents, bool is_fdb);

/// Whether the name is that of a note, a script, a report, an archive or the backup of an editor.
bool has_other_ending(const std::string& file);
/// Whether the name promises JSON or YAML, which may be compressed.
bool has_data_ending(const std::string& file);
/// Whether a file with another ending, such as .txt, may hold a response or a manifest.
bool looks_like_input(const std::string& text);
/// pd-ctl prints a sentence instead of JSON if the setting in question is turned off.
bool is_pd_notice(const std::string& text);

}  // namespace ballast::operators
