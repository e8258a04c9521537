// SPDX-License-Identifier: BSD-2-Clause
#include "overview.hpp"

#include <fmt/format.h>

#include <vector>

#include "ballast/core/strings.hpp"
#include "ballast/plan/changed_fields.hpp"
#include "ballast/report/html_text.hpp"
#include "ballast/report/outline.hpp"
#include "ballast/report/words.hpp"
#include "steps.hpp"
#include "table.hpp"

namespace ballast::report {
namespace {

std::string reboot_groups_table(const PageView& page) {
  HtmlTable table({"group", "nodes that reboot together", "reboot starts at"}, {true, true, true});
  int groups = 0;
  for (const PhaseRange& phase : phases_of(page.plan)) {
    std::vector<std::string> nodes;
    int first = 0;
    for (std::size_t i = phase.first; i < phase.last; ++i) {
      const plan::Step& step = page.plan.steps[i];
      if (step.action != "reboot") continue;
      if (nodes.empty()) first = step.n;
      nodes.emplace_back(page.names.shown(step.subject.name));
    }
    if (nodes.empty()) continue;
    table.add({fmt::format("Group {}", ++groups), html_text(join(nodes, ", ")),
               fmt::format(R"(<a href="#s{0}">step {0}</a>)", first)});
  }
  return groups == 0 ? "" : "<h2 id=\"overview\">Reboot groups</h2>\n" + table.text();
}

std::string settings_list(const plan::Plan& plan) {
  if (!plan::has_operator(plan.system)) return "";
  std::string items;
  for (const plan::Difference& one : plan::differences_of(plan))
    items +=
        fmt::format("<li><code>{}</code></li>\n", html_text(with_arrows(difference_text(one))));
  return items.empty() ? "" : "<ul class=\"changes\">\n" + items + "</ul>\n";
}

}  // namespace

std::string html_overview(const PageView& page) {
  if (page.plan.steps.empty()) return "";
  if (std::string groups = reboot_groups_table(page); !groups.empty()) return groups;
  std::string text = "<h2 id=\"overview\">Overview</h2>\n" + settings_list(page.plan);
  text += "<dl class=\"outline\">\n";
  const Outline outline = outline_of(page.plan);
  for (const OutlineItem& item : outline.items) {
    text += fmt::format("<dt><a href=\"#s{}\">{}</a></dt><dd>{}</dd>\n", item.first, item.range(),
                        html_text(page.names.shorten(item.text)));
  }
  text += "</dl>\n";
  if (outline.bookkeeping + outline.waits == 0) return text;
  return text +
         "<p class=\"faint\">The missing numbers are bookkeeping steps or waits. <a "
         "href=\"#steps\">Steps</a> lists them all.</p>\n";
}

}  // namespace ballast::report
