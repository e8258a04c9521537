// SPDX-License-Identifier: BSD-2-Clause
// The memory of a whole process: for programs, never for libraries.
#pragma once

namespace ballast::cli {

/// Asks for huge pages for the heap beyond its first megabytes: a quarter of the time for a large
/// snapshot goes into getting small ones. Only what is used is taken; where the system or its
/// library cannot, nothing changes.
void prefer_huge_pages();

}  // namespace ballast::cli
