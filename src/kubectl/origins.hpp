// SPDX-License-Identifier: BSD-2-Clause
// From a position in a rendered or a captured file to the line that the user wrote.
#pragma once

#include <optional>
#include <string>

#include "kubectl/capture.hpp"

namespace ballast::kubectl {

/// The line of a kustomization's or a chart's files that has the field at `place`.
/// Returns `place` if no single line does. It reads only files of the document's checkout.
Place source_place(const repo::Document& document, const Place& place);

/// For a position in a file of the captured inputs: the same field in the manifests, or else
/// what the file holds, because the user has never seen it. None for other files.
std::optional<Place> user_place(const Options& options, const Capture& capture,
                                const operators::InputSet& inputs, const Place& place);

/// Replaces each FILE:LINE:COLUMN of the capture in a planner's text.
std::string with_user_places(const Options& options, const Capture& capture,
                             const operators::InputSet& inputs, std::string text);

}  // namespace ballast::kubectl
