// SPDX-License-Identifier: BSD-2-Clause
// The Ganeti tools: one function each, in one executable (htools.cpp).
#pragma once

#include "cli/run_main.hpp"

namespace ballast::tools {

namespace hbal {
int run(const cli::Invocation& invocation, cli::Streams& streams);
}
namespace hail {
int run(const cli::Invocation& invocation, cli::Streams& streams);
}
namespace hspace {
int run(const cli::Invocation& invocation, cli::Streams& streams);
}
namespace hcheck {
int run(const cli::Invocation& invocation, cli::Streams& streams);
}
namespace hinfo {
int run(const cli::Invocation& invocation, cli::Streams& streams);
}
namespace hroller {
int run(const cli::Invocation& invocation, cli::Streams& streams);
}
namespace hsqueeze {
int run(const cli::Invocation& invocation, cli::Streams& streams);
}
namespace hscan {
int run(const cli::Invocation& invocation, cli::Streams& streams);
}

}  // namespace ballast::tools
