// SPDX-License-Identifier: BSD-2-Clause
#include "page.hpp"

#include "ballast/core/sha256.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace ballast::report {
namespace {

// The build writes these from report.css and report.js.
constexpr std::string_view kStyle{
#include <report.css.inc>
};
constexpr std::string_view kScript{
#include <map>
#include <report.js.inc>
};

unsigned digit_of(char hex) {
  return static_cast<unsigned>(hex <= '9' ? hex - '0' : hex - 'a' + 10);
}

/// The hash source of a Content-Security-Policy for an element with that content: nothing else is
/// applied or run on the page.
std::string hash_source(std::string_view content) {
  constexpr std::string_view kDigits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  const std::string hex = sha256_hex(content);
  std::string text = "'sha256-";
  // 32 bytes: three at a time become four digits, the last two become three and a filler.
  for (std::size_t i = 0; i < hex.size(); i += 6) {
    std::uint32_t bits = 0;
    const std::size_t count = std::min<std::size_t>(6, hex.size() - i);
    for (std::size_t k = 0; k < 6; ++k) bits = bits << 4U | (k < count ? digit_of(hex[i + k]) : 0U);
    for (std::size_t k = 0; k < 4; ++k)
      text += k <= count / 2 ? kDigits[bits >> (18 - 6 * k) & 63U] : '=';
  }
  return text + "'";
}

}  // namespace

std::string html_head(std::string_view title, std::string_view main_part,
                      std::string_view skip_words) {
  std::string page = fmt::format(
      "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\n"
      "<meta name=\"color-scheme\" content=\"light dark\">\n"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src {}; "
      "script-src {}; img-src data:; base-uri 'none'; form-action 'none'\">\n"
      "<link rel=\"icon\" href=\"data:,\">\n<title>",
      hash_source(kStyle), hash_source(kScript));
  page += html_text(title);
  page += "</title>\n<style>";
  page += kStyle;
  page += fmt::format("</style>\n</head>\n<body>\n<a class=\"skip\" href=\"#{}\">{}</a>\n<main>\n",
                      main_part, skip_words);
  return page;
}

std::string html_verdict(std::string_view origin, std::string_view tone,
                         const std::string& headline, std::string_view assessment,
                         std::string_view effort) {
  const auto paragraph = [](std::string_view look, std::string_view text) {
    return text.empty() ? "" : fmt::format("<p class=\"{}\">{}</p>\n", look, html_text(text));
  };
  // Only the first sentence or clause is the heading.
  const std::size_t end = std::min(headline.find(". "), headline.find("; "));
  std::string rest = end == std::string::npos ? "" : headline.substr(end + 2);
  if (rest.starts_with("the ")) rest.front() = 'T';
  return fmt::format("<header class=\"verdict {}\">\n{}<h1>{}</h1>\n{}{}{}</header>\n", tone,
                     paragraph("origin", origin), html_text(headline.substr(0, end)),
                     paragraph("lead", rest), paragraph("assessment", assessment),
                     paragraph("effort", effort));
}

std::string html_boxes(const std::vector<Box>& boxes) {
  std::vector<std::vector<const Box*>> groups;
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> index;
  for (const Box& box : boxes) {
    const auto [at, is_new] = index.try_emplace({box.look, box.code}, groups.size());
    if (is_new) groups.emplace_back();
    groups[at->second].push_back(&box);
  }
  std::string text;
  for (const std::vector<const Box*>& group : groups) {
    text +=
        fmt::format("<div class=\"box {}\" data-find>{}", group.front()->look, group.front()->html);
    if (group.size() > 1) {
      text += fmt::format("<details class=\"more\"><summary>{} more of this kind</summary><ul>\n",
                          group.size() - 1);
      for (std::size_t i = 1; i < group.size(); ++i) text += "<li>" + group[i]->html + "</li>\n";
      text += "</ul></details>";
    }
    text += "</div>\n";
  }
  return text;
}

std::string html_foot() {
  std::string page = "</main>\n<script>";
  page += kScript;
  return page + "</script>\n</body>\n</html>\n";
}

}  // namespace ballast::report
