// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string_view>

#include "ballast/doc/tree.hpp"

namespace ballast::tidb {

/// Applies PATH=VALUE to a spec or a values file. The path may lead into the TOML text of a
/// component. A configuration that changes is written as text, because v2 accepts nothing else, and
/// v1 silently drops every key of a mapping that its older Go types lack.
Status set_through_config(doc::Tree& spec, std::string_view assignment);

}  // namespace ballast::tidb
