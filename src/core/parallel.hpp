// SPDX-License-Identifier: BSD-2-Clause
// Parallel work, in threads and in vector instructions.
#pragma once

#include <future>

namespace ballast {

// Two pieces of work that do not depend on each other.

/// Does both: at once where that is wanted and a thread is to be had, else in this order. What one
/// of them throws is thrown here.
template <class First, class Second>
void side_by_side(bool at_once, const First& first, const Second& second) {
  auto other =
      std::async(at_once ? std::launch::async | std::launch::deferred : std::launch::deferred,
                 [&second] { second(); });
  first();
  other.get();
}

}  // namespace ballast

// The one mark of functions whose loops decide how long a search takes. Where compiler and
// processor allow it, a second version of them for wider vectors is chosen when the program starts;
// values are the same, as nothing is reordered. Their files are listed in src/CMakeLists.txt
// (ballast_hot_loops), which has the compiler vectorise them.

#if defined(__GNUC__) && !defined(__clang__) && defined(__x86_64__) && \
    !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
#define BALLAST_WIDE_VECTORS __attribute__((target_clones("default", "avx2")))
#else
#define BALLAST_WIDE_VECTORS
#endif
