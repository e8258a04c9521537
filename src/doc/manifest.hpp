// SPDX-License-Identifier: BSD-2-Clause
// The scalars of kubectl's YAML library, go-yaml v2. It follows YAML 1.1, but has no base-60
// numbers. tests/kubernetes/spellings.py compares these rules with the real kubectl.
#pragma once

#include <string>

#include "ballast/doc/tree.hpp"

namespace ballast::doc {

/// A scalar without quotes and without a tag.
Tree kubectl_plain(const std::string& text);

/// The counterpart of resolve_tagged. The error has no place.
Result<Tree> kubectl_tagged(const std::string& tag, const std::string& text);

/// The JSON key that a scalar becomes.
std::string kubectl_key(const Tree& scalar);

/// YAML's flow style in one line, as --set takes it.
std::string flow_text(const Tree& value);

}  // namespace ballast::doc
