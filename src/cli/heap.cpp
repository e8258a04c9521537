// SPDX-License-Identifier: BSD-2-Clause
#include "heap.hpp"

#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <initializer_list>

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace ballast::cli {

void prefer_huge_pages() {
#if defined(__GLIBC__) && defined(MADV_HUGEPAGE)
  constexpr std::size_t kPage = std::size_t{2} << 20U;
  constexpr std::size_t kAhead = 64 * kPage;
  // Addresses that are taken ahead would count against a limit.
  for (const auto what : {RLIMIT_AS, RLIMIT_DATA}) {
    rlimit limit{};
    if (getrlimit(what, &limit) != 0 || limit.rlim_cur != RLIM_INFINITY) return;
  }
  // The heap grows once by that much, and keeps it.
  if (mallopt(M_MMAP_THRESHOLD, 2 * kPage) == 0 || mallopt(M_TOP_PAD, kAhead) == 0) return;
  char* const before = static_cast<char*>(sbrk(0));
  void* const volatile block = std::malloc(kPage);
  std::free(block);
  const char* const after = static_cast<char*>(sbrk(0));
  if (static_cast<std::size_t>(after - before) < kAhead / 2) return;  // another allocator
  char* const first = before + (2 * kPage - reinterpret_cast<std::uintptr_t>(before) % kPage);
  static_cast<void>(madvise(first, static_cast<std::size_t>(after - first), MADV_HUGEPAGE));
#endif
}

}  // namespace ballast::cli
