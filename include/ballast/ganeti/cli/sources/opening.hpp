// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/ganeti/cli/options/output.hpp"
#include "ballast/ganeti/cli/options/settings.hpp"
#include "ballast/ganeti/cli/options/start.hpp"
#include "ballast/ganeti/cli/sources/load.hpp"

namespace ballast::ganeti::cli {

/// A run whose command line is read and whose snapshot is loaded: how most tools begin.
template <class Of>
struct LoadedRun {
  Of settings;
  Output output;
  Snapshot snapshot;
};

/// For tools that take options only. An exit status where the run ends here: help, version, a wrong
/// command line, a snapshot that cannot be read.
template <class Of>
OrExit<LoadedRun<Of>> open_run(const Frame& frame, const ballast::cli::Invocation& invocation,
                               ballast::cli::Streams& streams) {
  auto started = start<Of>(frame, invocation, streams);
  if (!started) return tl::unexpected(started.error());
  auto snapshot = load_snapshot(started->settings, started->output);
  if (!snapshot) return tl::unexpected(snapshot.error());
  return LoadedRun<Of>{std::move(started->settings), std::move(started->output),
                       std::move(*snapshot)};
}

}  // namespace ballast::ganeti::cli
