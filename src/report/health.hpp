// SPDX-License-Identifier: BSD-2-Clause
// The verdict of a health report of an operator's cluster.
#pragma once

#include <cstdint>
#include <string_view>

#include "ballast/report/document.hpp"

namespace ballast::report {

/// In order of increasing concern.
enum class Health : std::uint8_t { Healthy, Unchecked, Caution, Unhealthy };

std::string_view health_word(Health health);

/// The verdict of a report that has only this finding.
Health health_of(const Finding& finding);

/// Whether cron should send a mail for this finding.
bool needs_attention(const Finding& finding);

}  // namespace ballast::report
