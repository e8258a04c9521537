// SPDX-License-Identifier: BSD-2-Clause
// The values from which operator v1 builds a component's pod template, ConfigMap and Service. Two
// specs give the same object exactly if they give the same values here.
#pragma once

#include <string_view>

#include "ballast/doc/tree.hpp"
#include "fields.hpp"

namespace ballast::tidb {

/// Both are mappings from field names to values. A value that is in the template is not repeated
/// in `config`, because the pods restart for it anyway.
struct PodInputs {
  doc::Tree pod_template = doc::Tree::map();
  doc::Tree config = doc::Tree::map();
};

// `block` is the component's part of `spec`.

PodInputs pod_inputs(std::string_view component, const doc::Tree& block, const doc::Tree& spec);

/// Empty for a Service with default settings. TiDB has a Service only if the result is not empty.
/// The other components get one key for each label and annotation, because the operator merges
/// those.
doc::Tree service_inputs(std::string_view component, const doc::Tree& block, const doc::Tree& spec);

/// Whether the rest of the spec lets a field with this condition take effect.
bool is_met(Condition condition, std::string_view component, const doc::Tree& block,
            const doc::Tree& spec);

}  // namespace ballast::tidb
