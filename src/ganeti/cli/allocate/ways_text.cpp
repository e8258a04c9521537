// SPDX-License-Identifier: BSD-2-Clause
#include "ways_text.hpp"

#include <fmt/format.h>

#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"

namespace ballast::ganeti::cli {
namespace {

std::string fitting_size_text(const FittingSize& size, bool has_disks) {
  std::string text = fmt::format("memory {} MiB", size.memory_mib);
  if (has_disks) text += fmt::format(", disk {} MiB", size.disk_mib);
  return text + ", " + counted(size.vcpus, "virtual CPU");
}

}  // namespace

std::string ways_text(const Cluster& cluster, const Instance& wanted, const WaysIn& ways) {
  (void)cluster;
  const bool has_disks = !wanted.disks.empty();
  std::string text;
  for (const std::string& option : ways.options)
    text += fmt::format("It would fit with {}.\n", option);
  if (ways.options.empty()) text += "No hail option would make it fit.\n";
  if (!ways.groups.empty()) {
    text += fmt::format(
        "It would fit in {} if the request named the group, because only that group's nodes are "
        "then checked for N+1 (like hspace --independent-groups).\n",
        join(ways.groups, ", "));
  }
  if (ways.less_memory) {
    text += fmt::format("It would fit now with at most {} MiB of memory.\n",
                        ways.less_memory->memory_mib);
  }
  if (ways.less_disk) {
    text +=
        fmt::format("It would fit now with at most {} MiB of disk{}.\n", ways.less_disk->disk_mib,
                    wanted.disks.size() > 1 ? " in total, if all disks shrink proportionally" : "");
  }
  if (ways.smaller) {
    text += fmt::format("Scaled down proportionally, it would fit now with {}.\n",
                        fitting_size_text(*ways.smaller, has_disks));
  } else {
    text += "It would not fit now even if scaled down proportionally.\n";
  }
  if (ways.after_moves) {
    text += fmt::format("After {} of existing instances, it would fit with {}.\n",
                        counted(ways.after_moves->moves, "move"),
                        fitting_size_text(*ways.after_moves, has_disks));
  }
  return text;
}

}  // namespace ballast::ganeti::cli
