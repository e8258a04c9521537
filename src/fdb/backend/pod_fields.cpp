// SPDX-License-Identifier: BSD-2-Clause
// The fields of pods and volume claims that Kubernetes knows.
#include "../../operators/input/pruning.hpp"
#include "ballast/fdb/backend/readers.hpp"

namespace ballast::fdb {
namespace {

doc::Tree known_part(doc::Tree spec, std::string_view schema, const std::string& path,
                     const ReadContext& context) {
  for (const auto& field : operators::prune(spec, operators::schema_named(schema), path)) {
    if (context.unknown_keys != nullptr) context.unknown_keys->push_back({field.path, ""});
    context.note("unknown-field", field.path + " is unknown and has no effect on the plan");
  }
  return spec;
}

}  // namespace

doc::Tree known_pod_spec(const doc::Tree& spec, const std::string& path,
                         const ReadContext& context) {
  return known_part(spec, "FdbPodSpec", path, context);
}

doc::Tree known_claim_spec(const doc::Tree& spec, const std::string& path,
                           const ReadContext& context) {
  return known_part(spec, "ClaimSpec", path, context);
}

}  // namespace ballast::fdb
