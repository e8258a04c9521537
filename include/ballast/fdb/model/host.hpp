// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string_view>

namespace ballast::fdb {

/// Whether a host is an IP address. The placeholder for the address of a new pod counts as one.
inline bool is_ip(std::string_view host) {
  return host.find(':') != std::string_view::npos || host.starts_with("<ip of ") ||
         (!host.empty() && host.find_first_not_of("0123456789.") == std::string_view::npos);
}

}  // namespace ballast::fdb
