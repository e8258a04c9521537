// SPDX-License-Identifier: BSD-2-Clause
// YAML forbids a key that occurs twice in a mapping, and so do our readers. kubectl accepts it and
// takes the last value, so a manifest that is about to be applied must be read in that way.
#pragma once

#include <string>
#include <vector>

#include "core/result.hpp"

namespace ballast::doc {

/// Overwrites all but the last entry of each repeated key with spaces, so that positions in the
/// text stay valid. Returns one assumption for each. Text with any other error is left as it is.
std::vector<CodedText> drop_repeated_keys(std::string& text, const std::string& file);

}  // namespace ballast::doc
