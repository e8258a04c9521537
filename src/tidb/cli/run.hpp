// SPDX-License-Identifier: BSD-2-Clause
// htidb, for its own program and for those that ask its engine.
#pragma once

#include "operators/cli/frontend.hpp"

namespace ballast::tidb {

extern const operators::Database kDatabase;

/// The program htidb. Returns the exit status.
int run(const cli::Invocation& invocation, cli::Streams& streams);

}  // namespace ballast::tidb
