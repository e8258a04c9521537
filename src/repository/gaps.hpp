// SPDX-License-Identifier: BSD-2-Clause
// Names what was not rendered, so that it never passes as unchanged.
//
// A change that may affect an unrendered database is an open check. It weighs more only if it
// removes the definition of a database, or if the base revision of that database could still be
// rendered.
#pragma once

#include "repository/walk.hpp"

namespace ballast::repo {

/// Also removes the objects that only seem to be added or removed because of a gap.
void account_for_gaps(const Request& options, Workspace& space, Reading& reading);

/// For the files that no renderer has read. Returns those that define a database.
Words account_for_files(Workspace& space, Reading& reading);

/// For the changes that can feed what a rendering has left out.
void account_for_omissions(Workspace& space, Reading& reading);

void add_gap(Reading& reading, Gap gap);

/// Whether the text has the path of one of the files, or of a directory above it.
bool names_path_of(std::string_view text, const Words& files);

/// The files that define a database in either revision, whether or not they were rendered.
Words database_files_in(const Checkouts& both, const Selection& selection);

inline constexpr const char* kRenderingAdvice =
    " To get a plan, let the action's input command print the manifests, or give them with -f and "
    "--previous.";

}  // namespace ballast::repo
