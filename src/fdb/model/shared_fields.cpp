// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/model/shared_fields.hpp"

#include <fmt/format.h>

#include <array>

#include "core/strings.hpp"
#include "fdb/model/counts.hpp"

namespace ballast::fdb {

std::span<const SharedField> shared_fields() {
  using Spec = const ClusterSpec&;
  static constexpr auto kFields = std::to_array<SharedField>({
      {"automationOptions.synchronizationMode",
       [](Spec spec) { return fmt::to_string(spec.automation.is_global); }},
      {"coordinatorSelection",
       [](Spec spec) {
         return joined(spec.coordinator_selection, " ", [](const auto& entry) {
           return fmt::format("{}={}", name(entry.first), entry.second);
         });
       }},
      {"databaseConfiguration",
       [](Spec spec) { return configure_text(normalised_configuration(spec), false); }},
      {"lockOptions.disableLocks", [](Spec spec) { return fmt::to_string(spec.uses_locks); }},
      {"lockOptions.lockKeyPrefix", [](Spec spec) { return spec.lock_key_prefix; }},
      {"mainContainer.enableTls", [](Spec spec) { return fmt::to_string(spec.enable_tls); }},
      {"routing.useDNSInClusterFile",
       [](Spec spec) { return fmt::to_string(spec.routing.dns_in_cluster_file); }},
      {"version", [](Spec spec) { return to_string(spec.version); }},
  });
  return kFields;
}

}  // namespace ballast::fdb
