// SPDX-License-Identifier: BSD-2-Clause
// The documents of a cluster, and the blocks of its components.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "operators/input/map_reader.hpp"
#include "operators/input/sources.hpp"
#include "tidb/model/components.hpp"

namespace ballast::operators {
class Crds;
}

namespace ballast::tidb {

using operators::Diagnostic;
using operators::Diagnostics;

/// The files of one side, told apart by their content.
struct Documents {
  enum class Kind { None, Values, Cluster, Groups };
  Kind kind = Kind::None;
  doc::Tree values;  // Values: all files merged; also a patch that waits for its object
  std::vector<doc::Tree> objects;  // Cluster: TidbCluster objects; Groups: Cluster and groups
  std::optional<doc::Tree> patch;  // a file with `spec` and without `kind`
  std::string file;                // the first one, for messages
  std::vector<CodedText> repeated_keys = {};   // of read_desired_documents
  std::vector<doc::Tree> definitions = {};     // the CRDs in the files, until load() reads them
  std::shared_ptr<operators::Crds> crds = {};  // those of all inputs; null: the built-in ones
  std::vector<doc::Tree> budgets = {};         // the PodDisruptionBudgets, until load() reads them
};

/// The desired side where it is a patch, or is not given at all: the current objects with the patch
/// laid over.
Documents with_patch(const Documents& current, const Documents& desired, Diagnostics& errors);

/// Applies --set PATH=VALUE. Paths are relative to .spec for objects and to the root for values;
/// [NAME] in them means the element with that name. A path may start with "spec.", and before that
/// with the name of an object. Errors are E019.
void apply_sets(Documents& side, const std::vector<std::string>& assignments,
                const std::string& object_name, Diagnostics& errors);

// The block of one component in the spec or status of a TidbCluster. It is usually the mapping with
// the component's name, but a PD microservice is an element of the list spec.pdms.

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

/// Adds E015 for each TOML configuration that is beyond our limits. It may be valid for the
/// operator.
void check_config_limits(Documents& side, Diagnostics& errors);

/// Applies PATH=VALUE to a spec or a values file. The path may lead into the TOML text of a
/// component. A configuration that changes is written as text, because v2 accepts nothing else, and
/// v1 silently drops every key of a mapping that its older Go types lack.
Status set_through_config(doc::Tree& spec, std::string_view assignment);

/// The YAML or JSON documents of a source. Null, and E015, if it cannot be parsed or holds none.
/// `expected` is what it should hold, for the message.
/// With `repeated_keys`, the last of two equal keys wins.
const std::vector<doc::Tree>* documents_in(const operators::Source& source,
                                           std::string_view expected, Diagnostics& errors,
                                           std::vector<CodedText>* repeated_keys = nullptr);

/// What one side's files hold. With `is_desired`, the last of two equal keys wins, as in kubectl.
Documents read_side(const operators::Sources& sources, bool is_desired, Diagnostics& errors);

}  // namespace ballast::tidb
