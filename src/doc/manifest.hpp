// SPDX-License-Identifier: BSD-2-Clause
// YAML and JSON as kubectl and Helm read them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"

namespace ballast::doc {

/// Like parse_documents, but returns the values that kubectl would send to the API server:
/// - Scalars and keys follow YAML 1.1, so `yes` and `on` are true and `0644` is 420.
/// - A number without a fraction is an integer, even if it is written as `1e3` or `3.0`.
/// - A merge key overrides the keys before it.
/// - An unknown tag makes a scalar a string, and has no effect on a list or a mapping.
///
/// The last of two equal keys wins and is reported in `repeats`. If `repeats` is null, a repeated
/// key is an error.
Result<std::vector<Tree>> parse_manifests(std::string_view text, const std::string& file,
                                          std::vector<CodedText>* repeats = nullptr);

/// Like parse_yaml, but a scalar without a tag is the string that was written, unless it is null.
Result<std::vector<Tree>> parse_yaml_as_strings(std::string_view text, const std::string& file);

// The scalars of kubectl's YAML library, go-yaml v2. It follows YAML 1.1, but has no base-60
// numbers. tests/kubernetes/spellings.py compares these rules with the real kubectl.

/// A scalar without quotes and without a tag.
Tree kubectl_plain(const std::string& text);

/// The counterpart of resolve_tagged. The error has no place.
Result<Tree> kubectl_tagged(const std::string& tag, const std::string& text);

/// The JSON key that a scalar becomes.
std::string kubectl_key(const Tree& scalar);

/// YAML's flow style in one line, as --set takes it.
std::string flow_text(const Tree& value);

}  // namespace ballast::doc
