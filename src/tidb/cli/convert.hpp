// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/tidb/backend/load.hpp"
#include "ballast/tidb/cli/settings.hpp"

namespace ballast::tidb {

/// `htidb convert`: prints the desired state in the format that --to names. Settings that this
/// format cannot express are listed on standard error.
operators::Answer convert(const Settings& settings, const Loaded& loaded, cli::Streams& streams);

}  // namespace ballast::tidb
