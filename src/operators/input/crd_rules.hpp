// SPDX-License-Identifier: BSD-2-Clause
// The CEL rules of the supported CRDs, written in C++.
//
// A rule applies where a CRD has its exact text, so a CRD that changes or drops a rule is not
// judged by the old one. The rules that make a field immutable are absent, because htidb reports
// them as a blocked plan.
#pragma once

#include <string>
#include <vector>

#include "operators/input/validation.hpp"

namespace ballast::operators {

/// What a rule sees, under the names that CEL uses.
struct RuleScope {
  const doc::Tree& self;
  const doc::Tree& old_self;  ///< null if the value is new
  const std::string& path;
  bool is_stored = false;  ///< `old_self` comes from an API server, and not from a manifest
};

/// Ignores the rules of `schema` that it does not know.
std::vector<Violation> broken_rules(const Schema& schema, const RuleScope& scope);

}  // namespace ballast::operators
