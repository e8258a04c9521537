// SPDX-License-Identifier: BSD-2-Clause
// This directory renders plans and reports as HTML pages. This header has the parts that all pages
// share.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "plan/ganeti_metrics.hpp"
#include "report/formats.hpp"
#include "report/text/words.hpp"
#include "report/verdict/facts.hpp"

namespace ballast::report {

// What every report page shares: policy, style, script.

/// Everything up to the content of <main>. The page asks for nothing from outside: no network, no
/// fonts, no images. The first link of the page leads to the element `main_part`.
std::string html_head(std::string_view title, std::string_view main_part = "steps",
                      std::string_view skip_words = "Skip to the steps");
std::string html_foot();

/// The coloured banner at the top. `tone` is "safe", "caution", "unsafe" or "neutral".
std::string html_verdict(std::string_view origin, std::string_view tone,
                         const std::string& headline, std::string_view assessment = "",
                         std::string_view effort = "");

/// A danger, warning or finding.
struct Box {
  std::string look;  ///< "danger", "warning" or "note"
  std::string code;
  std::string html;
};
/// One box for each code. It shows the first entry and folds the others.
std::string html_boxes(const std::vector<Box>& boxes);

// How names and figures read on a report page.

/// "1,234,567".
std::string grouped(std::int64_t number);

/// A figure: a size with its unit, or a number with separators.
std::string big_figure_text(bool is_bytes, const Value& value);

/// Used of total in per cent; a total of 0 counts as full where something is used.
double share_of(const Gauge& gauge);

/// What all parts of a page look at, computed once.
struct PageView {
  explicit PageView(const plan::Plan& whole);
  const plan::Plan& plan;
  std::vector<FigureSection> sections;
  ShortNames names;  ///< of all that Plan::before and Plan::after name
};

/// A table that becomes a list of cards where the screen is narrow: each cell knows its heading.
class HtmlTable {
 public:
  /// Cells of columns in `texts` are words, the others figures; both are HTML.
  HtmlTable(std::vector<std::string> headings, std::vector<bool> is_text);
  /// `look`: a class of the row; an empty cell is left out where it would be a line of its own.
  void add(const std::vector<std::string>& cells, std::string_view look = "");
  [[nodiscard]] std::string text() const;

 private:
  std::vector<std::string> headings_;
  std::vector<bool> is_text_;
  std::string rows_;
};

/// The figures of `sections` that change: names down, figures across, shares of gauges in per cent;
/// or, where most cells would be empty or a figure is no number, a line for each change. Empty
/// where none changes. `most_open`: more names than that are folded away.
std::string html_figure_table(const PageView& page,
                              const std::vector<const FigureSection*>& sections,
                              std::size_t most_open);

// The metrics of the score in words (ballast-score(7) says the same at length).

/// By the name that plans carry. None for a name that is not known, or that needs no words: it is
/// then shown as it is.
const ganeti::MetricWords* find_metric_words(std::string_view name);

}  // namespace ballast::report
