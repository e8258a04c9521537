// SPDX-License-Identifier: BSD-2-Clause
// The exact scores of many candidates that differ by little but rounding. They have few different
// means, so each column is added up once for each mean instead of once for each candidate.
#pragma once

#include "ganeti/score/sheet.hpp"

namespace ballast::ganeti {

/// For one thread, and for as long as the sheet is not updated.
class TiedTotals {
 public:
  /// The sheet has an online node.
  explicit TiedTotals(const ScoreSheet& sheet);

  /// What ScoreSheet::total_with says, to the last bit, of any change. The first calls take as long
  /// as some dozens of that.
  [[nodiscard]] double total_with(std::span<const MoveEffect::Changed> changed);
  /// A lower bound of total_with for every change that turns the same values into the same values
  /// in each column, on any nodes, and has the same effect on the counts. It allows for no rounding
  /// beyond what the order of the nodes can cause, so it is usually the score of one such change.
  [[nodiscard]] double least_total_like(std::span<const MoveEffect::Changed> changed);

 private:
  using Rows = std::span<const ScoreSheet::Row>;
  struct Column {
    std::vector<double> values;  ///< by online node
    std::vector<double> mask;    ///< 1 where the node counts, else 0
    PrefixSums sums;
    std::size_t twin;  ///< a column of the panel with the same values and mask, or this one
    std::vector<std::pair<double, PrefixSums>> squares = {};  ///< about each mean so far
  };
  struct Panel {
    ScoreSheet::PanelSums unchanged;
    std::array<std::optional<Column>, ScoreSheet::kPanel> columns =
        {};  ///< once they are asked for
  };

  ScoreSheet::PanelSums sums_of(std::size_t panel, Rows rows);
  ScoreSheet::PanelSums least_sums_of(std::size_t panel, Rows rows);
  Column& column_at(std::size_t panel, std::size_t at);
  /// Null: there are too many different means.
  static const PrefixSums* squares_about(Column& column, double mean);

  const ScoreSheet& sheet_;
  std::vector<Panel> panels_;
  std::vector<PrefixSums::Replacement> replacements_;
};

}  // namespace ballast::ganeti
