// SPDX-License-Identifier: BSD-2-Clause
// Between the bound of a row and that of a single candidate: the chords that lose most give way to
// their roots, the others stay. docs/internals/screens.md, 2b.
#pragma once

#include <array>
#include <utility>

#include "../arrays/fast_kernels.hpp"
#include "ballast/ganeti/search/balance/fast_arrays.hpp"

namespace ballast::ganeti::fast {

/// The line that stands for a channel's deviation in the rows.
struct Chord {
  std::size_t channel = 0;
  double slope = 0;
  double intercept = 0;
  double sag = 0;  ///< below the root, in the middle; 0: there is no chord
};

/// Mostly those of the numbers of primaries and of disks, whose deviations are small beside what
/// one move does.
struct LoosestChords {
  std::array<Chord, kRoots> chords{};

  void see(Chord chord) {
    for (Chord& kept : chords) {
      if (chord.sag > kept.sag) std::swap(chord, kept);
    }
  }
};

/// The roots that replace these chords, for the moves of one job.
inline void add_roots(RowJob& row, const LoosestChords& loosest, const Arrays& arrays,
                      const CandidateJob& job) {
  for (const Chord& chord : loosest.chords) {
    if (chord.sag == 0) break;
    const std::size_t c = chord.channel;
    row.roots[row.root_count++] = {chord.slope, chord.intercept, &arrays.lean[c * arrays.stride],
                                   &arrays.scale[c * arrays.stride], job.channel(c)};
  }
}

}  // namespace ballast::ganeti::fast
