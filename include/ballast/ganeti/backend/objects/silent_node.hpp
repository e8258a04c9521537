// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include <string>

#include "ballast/core/error.hpp"
#include "ballast/core/shell.hpp"
#include "ballast/core/visible.hpp"

namespace ballast::ganeti {

/// For an online node without live values: the master got no response from it.
inline Error with_offline_advice(Error error, const std::string& node) {
  error.message += " (the node does not respond; if it is down, run: gnt-node modify -O yes " +
                   visible(shell_word(node)) + ")";
  return error;
}

}  // namespace ballast::ganeti
