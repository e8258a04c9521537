// SPDX-License-Identifier: BSD-2-Clause
// The block of one component in the spec or status of a TidbCluster. It is usually the mapping with
// the component's name, but a PD microservice is an element of the list spec.pdms.
#pragma once

#include "ballast/doc/tree.hpp"
#include "ballast/tidb/components/table.hpp"

namespace ballast::tidb {

/// The first component whose block is at this key of a spec, or null.
const ComponentRow* row_at_key(std::string_view key);

/// The component with this name or at this key of a spec, or null.
const ComponentRow* find_row(std::string_view name_or_key);

/// Whether the key holds sets of a required component: it is the name, or the plural of the name.
bool holds_required_sets(std::string_view key);

/// Null if the spec has no such block.
const doc::Tree* find_block(const doc::Tree& spec, Component component);

/// Adds or replaces the block. A null `block` removes it.
void set_block(doc::Tree& spec, Component component, doc::Tree block);

}  // namespace ballast::tidb
