// SPDX-License-Identifier: BSD-2-Clause
// What every report page shares: policy, style, script.
#pragma once

#include "ballast/report/html_text.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace ballast::report {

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

}  // namespace ballast::report
