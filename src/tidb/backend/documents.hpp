// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string_view>

#include "ballast/doc/tree.hpp"
#include "ballast/tidb/backend/documents.hpp"
#include "operators/input/sources.hpp"

namespace ballast::tidb {

/// Applies PATH=VALUE to a spec or a values file. The path may lead into the TOML text of a
/// component. A configuration that changes is written as text, because v2 accepts nothing else, and
/// v1 silently drops every key of a mapping that its older Go types lack.
Status set_through_config(doc::Tree& spec, std::string_view assignment);

/// Like parse_source(). Null after an error. With `repeated_keys`, the last of two equal keys wins.
const std::vector<doc::Tree>* documents_in(const operators::Source& source,
                                           std::string_view expected, Diagnostics& errors,
                                           std::vector<ballast::Remark>* repeated_keys = nullptr);

/// Like read_documents(), or with `is_desired` like read_desired_documents().
Documents read_side(const operators::Sources& sources, bool is_desired, Diagnostics& errors);

}  // namespace ballast::tidb
