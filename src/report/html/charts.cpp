// SPDX-License-Identifier: BSD-2-Clause
// The charts and the map of nodes on an HTML page.
#include "report/html/charts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "core/collect.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "report/html/page.hpp"
#include "report/pool.hpp"
#include "report/text/words.hpp"

namespace ballast::report {
namespace {

/// More rows than that are folded away, and more than that are rows of a table.
constexpr std::size_t kMostShown = 12;
constexpr std::size_t kMostBars = 100;

/// One bar: at most the whole track; more than that is shown in the colour of alarm.
std::string bar(double share, int y, std::string_view look) {
  return fmt::format(R"(<rect class="{}" y="{}" width="{}" height="5"/>)",
                     share > 100 ? "over" : look, y, fixed(std::clamp(share, 0.0, 100.0), 1));
}

/// "60.0 → 28.0 of 64.0 GiB" where the total stays.
std::string figure_change_text(const FigureSection& section, const FigureRow& row) {
  const auto before = gauge_of(row.before);
  const auto after = gauge_of(row.after);
  const auto text = [&](const Value& value) { return big_figure_text(section.is_bytes, value); };
  const bool is_same_total = before && after && text(before->total) == text(after->total);
  return fmt::format("{} → {}", is_same_total ? text(before->used) : text(row.before),
                     text(row.after));
}

std::string gauge_row(const FigureSection& section, const FigureRow& row, const ShortNames& names) {
  const auto before = gauge_of(row.before);
  const auto after = gauge_of(row.after);
  const auto shown = [](const std::optional<Gauge>& gauge) {
    return gauge ? fixed(share_of(*gauge), 1) + " %" : std::string("-");
  };
  const std::string value =
      fmt::format("{} → <b>{}</b> <span class=\"faint\">({})</span>", shown(before), shown(after),
                  html_text(figure_change_text(section, row)));
  std::string bars = R"(<rect class="track" width="100" height="12"/>)";
  if (before) bars += bar(share_of(*before), 1, "was");
  if (after) bars += bar(share_of(*after), 6, "is");
  return fmt::format(
      "<li data-find><span>{}</span><svg viewBox=\"0 0 100 12\" preserveAspectRatio=\"none\" "
      "role=\"img\" aria-label=\"{} before, {} after\">{}</svg><span "
      "class=\"value\">{}</span></li>\n",
      html_text(names.shown(row.name)), shown(before), shown(after), bars, value);
}

double change_of(const FigureRow& row) {
  const auto before = gauge_of(row.before);
  const auto after = gauge_of(row.after);
  return std::abs((after ? share_of(*after) : 0) - (before ? share_of(*before) : 0));
}

/// What changes, most first; the rest is counted.
std::string gauge_chart(const FigureSection& section, const ShortNames& names) {
  std::vector<const FigureRow*> changed;
  for (const FigureRow& row : section.rows) {
    if (row.is_changed()) changed.push_back(&row);
  }
  if (changed.empty()) return "";
  std::ranges::stable_sort(changed, [](const FigureRow* a, const FigureRow* b) {
    return change_of(*a) > change_of(*b);
  });
  std::string text = fmt::format("<div class=\"chart\">\n<h3>{}</h3>\n<ul class=\"rows\">\n",
                                 html_text(section.title));
  const bool is_long = changed.size() > kMostBars;
  for (std::size_t i = 0; i < (is_long ? kMostShown : changed.size()); ++i) {
    if (i == kMostShown) {
      text += fmt::format(
          "</ul>\n<details class=\"more\"><summary>{} more with smaller changes</summary><ul "
          "class=\"rows\">\n",
          grouped(static_cast<std::int64_t>(changed.size() - i)));
    }
    text += gauge_row(section, *changed[i], names);
  }
  text += changed.size() > kMostShown && !is_long ? "</ul></details>\n" : "</ul>\n";
  if (is_long) {
    text +=
        fmt::format("<p class=\"faint\">The table below has {} more with smaller changes.</p>\n",
                    grouped(static_cast<std::int64_t>(changed.size() - kMostShown)));
  }
  const std::size_t others = section.rows.size() - changed.size();
  if (others > 0) {
    text += fmt::format("<p class=\"faint\">{} unchanged</p>\n",
                        grouped(static_cast<std::int64_t>(others)));
  }
  return text + "</div>\n";
}

void add_metric(const plan::MetricRow& row, bool is_unit, HtmlTable& table) {
  const std::string change = row.before == row.after ? "" : fixed(row.after - row.before, 3);
  const ganeti::MetricWords* words = is_unit ? nullptr : find_metric_words(row.name);
  const std::string name =
      words == nullptr ? html_text(row.name)
                       : fmt::format(R"(<abbr title="{}">{}</abbr> <span class="faint">{}</span>)",
                                     words->meaning, words->title, html_text(row.name));
  table.add({name, is_unit ? "" : fixed(row.weight, 2), fixed(row.before, 3), fixed(row.after, 3),
             change},
            is_unit ? "unit" : "");
}

std::string legend_of(const plan::Score& score) {
  std::string text = "<details class=\"more\"><summary>What the metrics mean</summary><dl>\n";
  for (const plan::MetricRow& row : score.metrics) {
    if (const ganeti::MetricWords* words = find_metric_words(row.name); words != nullptr)
      text += fmt::format("<dt>{}</dt><dd>{}</dd>\n", words->title, words->meaning);
  }
  return text + "</dl></details>\n";
}

}  // namespace

std::string html_charts(const PageView& page) {
  std::vector<const FigureSection*> others;
  std::string text;
  for (const FigureSection& section : page.sections) {
    const auto changed = std::ranges::count_if(section.rows, &FigureRow::is_changed);
    if (section.is_gauge) text += gauge_chart(section, page.names);
    if (changed > (section.is_gauge ? static_cast<std::ptrdiff_t>(kMostBars) : 0))
      others.push_back(&section);
  }
  return text + html_figure_table(page, others, kMostShown);
}

std::string html_score(const plan::Plan& plan) {
  if (!plan.score || plan.score->metrics.empty()) return "";
  std::vector<plan::MetricRow> rows = plan.score->metrics;
  const auto weight_of_change = [](const plan::MetricRow& row) {
    return std::abs(row.weight * (row.after - row.before));
  };
  std::ranges::stable_sort(rows, [&](const plan::MetricRow& a, const plan::MetricRow& b) {
    return weight_of_change(a) > weight_of_change(b);
  });
  HtmlTable table({"metric", "weight", "before", "after", "change"},
                  {true, false, false, false, false});
  for (const plan::MetricRow& row : rows) {
    add_metric(row, false, table);
    for (const plan::MetricRow& unit : row.units) add_metric(unit, true, table);
  }
  return "<h2 id=\"score\">Score by metric</h2>\n<p class=\"faint\">Lower is better; the score is "
         "the sum of weight times value. The largest change comes first.</p>\n" +
         table.text() + legend_of(*plan.score);
}

namespace {

/// Cells beyond these numbers get smaller and lose their names.
constexpr std::size_t kMostNamed = 60;
constexpr std::size_t kMostMiddle = 400;

/// 0 to 9: the tenth of the share; 10: more than there is; none: not there.
std::optional<int> level_of(const Value& value) {
  const auto gauge = gauge_of(value);
  if (!gauge) return std::nullopt;
  const double share = share_of(*gauge);
  return share > 100 ? 10 : std::min(9, static_cast<int>(share / 10));
}

std::string level_word(const Value& value) {
  const auto level = level_of(value);
  return level ? std::to_string(*level) : "-";
}

std::string percent_text(const Value& value) {
  const auto gauge = gauge_of(value);
  return gauge ? fmt::format("{:.0f} %", share_of(*gauge)) : std::string("absent");
}

/// Group and location of a node; empty where the plan does not tell.
std::string frame_of(const plan::Plan& plan, const std::string& node) {
  const Value* nodes = plan.objects.find("node");
  const Value* found = nodes == nullptr ? nullptr : nodes->find(node);
  if (found == nullptr) return "";
  std::string frame;
  for (const std::string_view key : {"group", "location"}) {
    const Value* value = found->find(key);
    const auto* text = value == nullptr ? nullptr : value->get<std::string>();
    if (text != nullptr && !text->empty()) frame += (frame.empty() ? "" : ", ") + *text;
  }
  return frame;
}

using Frames = std::vector<std::pair<std::string, std::vector<const FigureRow*>>>;

Frames frames_of(const plan::Plan& plan, const FigureSection& section) {
  Frames frames;
  std::map<std::string, std::size_t> index;
  for (const FigureRow& row : section.rows) {
    const std::string frame = frame_of(plan, row.name);
    const auto [at, is_new] = index.try_emplace(frame, frames.size());
    if (is_new) frames.push_back({frame, {}});
    frames[at->second].second.push_back(&row);
  }
  return frames;
}

std::string cell(const FigureRow& row, const ShortNames& names, bool is_named) {
  const std::string before = percent_text(row.before);
  const std::string after = percent_text(row.after);
  const std::string name = html_text(names.shown(row.name));
  const std::string change = before == after ? before : before + " → " + after;
  const std::string classes = fmt::format("b{} a{}", level_word(row.before), level_word(row.after));
  if (is_named) {
    return fmt::format("<li class=\"{}\"><b>{}</b> <span>{}</span></li>", classes, name, change);
  }
  return fmt::format(R"(<li class="{}" title="{} {}"></li>)", classes, name, change);
}

std::string map_of(const PageView& page, const FigureSection& section, std::size_t number) {
  const std::size_t count = section.rows.size();
  const std::string_view size = count <= kMostNamed    ? "named"
                                : count <= kMostMiddle ? "middle"
                                                       : "small";
  std::string text = fmt::format("<div class=\"map map{}\">\n", number);
  for (const auto& [frame, rows] : frames_of(page.plan, section)) {
    text += frame.empty() ? std::string("<div class=\"frame\">")
                          : fmt::format("<div class=\"frame\"><h4>{}</h4>", html_text(frame));
    text += fmt::format("<ul class=\"{}\">", size);
    for (const FigureRow* row : rows) text += cell(*row, page.names, count <= kMostNamed);
    text += "</ul></div>\n";
  }
  return text + "</div>\n";
}

std::string radio(std::string_view group, const std::string& id, std::string_view word,
                  bool is_checked) {
  return fmt::format(R"(<input type="radio" name="{0}" id="{1}"{2}><label for="{1}">{3}</label>)",
                     group, id, is_checked ? " checked" : "", html_text(word));
}

std::vector<const FigureSection*> gauges_of(const PageView& page) {
  // The switch knows that many (report.css).
  constexpr std::size_t kMostGauges = 12;
  std::vector<const FigureSection*> gauges;
  for (const FigureSection& section : page.sections) {
    if (section.is_gauge && gauges.size() < kMostGauges) gauges.push_back(&section);
  }
  return gauges;
}

std::string colour_key() {
  std::string text = R"(<p class="scale" aria-hidden="true">empty<span>)";
  for (int level = 0; level <= 9; ++level)
    text += fmt::format("<i class=\"b{0} a{0}\"></i>", level);
  return text + "</span>full <i class=\"b10 a10\"></i>overcommitted</p>\n";
}

struct Histogram {
  std::array<std::int64_t, 11> before{};
  std::array<std::int64_t, 11> after{};
};

Histogram histogram_of(const FigureSection& section) {
  Histogram histogram;
  const auto count = [](std::array<std::int64_t, 11>& into, const Value& value) {
    if (const auto level = level_of(value)) ++into[static_cast<std::size_t>(*level)];
  };
  for (const FigureRow& row : section.rows) {
    count(histogram.before, row.before);
    count(histogram.after, row.after);
  }
  return histogram;
}

bool has_changes(const FigureSection* section) {
  return std::ranges::any_of(section->rows, &FigureRow::is_changed);
}

std::string histogram_svg(const FigureSection& section, bool shows_before) {
  constexpr int kHeight = 60;
  const Histogram histogram = histogram_of(section);
  const auto most = std::max<std::int64_t>(
      1, std::max(std::ranges::max(histogram.before), std::ranges::max(histogram.after)));
  std::string bars;
  std::string told;
  for (std::size_t i = 0; i < histogram.before.size(); ++i) {
    const std::size_t x = i * 20;
    const auto bar = [&](std::int64_t count, std::size_t shift, std::string_view look) {
      if (count == 0) return;
      const double height =
          std::max(1.0, kHeight * static_cast<double>(count) / static_cast<double>(most));
      bars += fmt::format(R"(<rect class="{}" x="{}" y="{:.1f}" width="8" height="{:.1f}"/>)", look,
                          x + shift, kHeight - height, height);
    };
    if (shows_before) bar(histogram.before[i], 2, "was");
    bar(histogram.after[i], shows_before ? 10 : 6, "is");
    const std::string tenth =
        i == 10 ? std::string("above 100 %") : fmt::format("{} to {} %", i * 10, i * 10 + 10);
    if (histogram.before[i] + histogram.after[i] > 0) {
      told += fmt::format("{}{}: {} before, {} after", told.empty() ? "" : "; ", tenth,
                          histogram.before[i], histogram.after[i]);
    }
  }
  return fmt::format(
      "<figure><figcaption>{} <span>tallest bar: {}</span></figcaption><svg viewBox=\"0 0 220 76\" "
      "role=\"img\" "
      "aria-label=\"{}\"><title>{}</title>{}<path class=\"axis\" d=\"M0 {}.5h220\"/><text x=\"0\" "
      "y=\"73\">0 %</text><text x=\"100\" y=\"73\" text-anchor=\"middle\">50</text><text x=\"200\" "
      "y=\"73\" text-anchor=\"middle\">100</text></svg></figure>\n",
      html_text(section.title), grouped(most), told, told, bars, kHeight);
}

}  // namespace

std::string html_map(const PageView& page) {
  const std::vector<const FigureSection*> gauges = gauges_of(page);
  if (gauges.empty()) return "";
  std::string text = "<h2 id=\"map\">Node utilisation</h2>\n<div class=\"maps\">\n";
  for (std::size_t i = 0; i < gauges.size(); ++i) {
    text += radio("gauge", fmt::format("gauge{}", i), gauges[i]->title, i == 0);
  }
  if (std::ranges::any_of(gauges, has_changes)) {
    text += "<span class=\"gap\"></span>";
    text += radio("side", "side-both", "before | after", true);
    text += radio("side", "side-before", "before", false);
    text += radio("side", "side-after", "after", false);
  }
  text += colour_key();
  for (std::size_t i = 0; i < gauges.size(); ++i) text += map_of(page, *gauges[i], i);
  text += "</div>\n";
  return text;
}

namespace {

/// `fate` is shown for a pod that exists on this side only.
std::string pod_cell(const plan::PlacedPod& pod, const plan::PodPlace& place,
                     std::string_view fate) {
  const bool stays = pod.before && pod.after;
  std::string text =
      fmt::format("<li class=\"{}\"><b>{}</b>", stays ? "stays" : fate, html_text(pod.name));
  if (!stays) text += fmt::format(" <i>{}</i>", fate);
  if (place.disk_percent) {
    text += fmt::format(
        R"(<span><svg viewBox="0 0 100 5" preserveAspectRatio="none" aria-hidden="true"><rect class="track" width="100" height="5"/>{}</svg>{} %</span>)",
        bar(static_cast<double>(*place.disk_percent), 0, "is"), *place.disk_percent);
  }
  return text + "</li>";
}

}  // namespace

std::string html_waves(const plan::Plan& plan) {
  auto left = selected_zones(plan);
  std::map<std::string, std::string> no_cells;
  for (const auto& node : left) no_cells[node.second];
  // More columns would be too narrow for a name, so the zones then stand beside the nodes.
  constexpr std::size_t kMostZones = 6;
  const bool has_columns = no_cells.size() <= kMostZones;
  if (!has_columns) no_cells = {{"", ""}};
  std::map<std::string, std::size_t> pods;
  for (const auto& pod : object_facts(plan, "pod", "node")) ++pods[value_text(pod.second)];
  const auto row = [&](const std::string& title, const std::vector<std::string>& nodes,
                       std::string_view look) {
    auto cells = no_cells;
    for (const std::string& node : nodes) {
      const auto entry = left.extract(node);
      if (entry.empty()) continue;
      const std::string& zone = entry.mapped();
      cells[has_columns ? zone : ""] += fmt::format(
          R"(<li class="{}">{}<div class="faint">{}{}</div></li>)", pods[node] > 0 ? look : "",
          html_text(node), has_columns || zone.empty() ? "" : html_text(zone) + ", ",
          counted(pods[node], "pod"));
    }
    return fmt::format("<tr><th>{}</th>{}</tr>\n", title, joined(cells, "", [](const auto& one) {
                         return "<td><ul>" + one.second + "</ul></td>";
                       }));
  };
  std::string rows;
  std::map<std::string, std::vector<std::string>> margins;
  for (const PlannedWave& wave : waves_in(plan)) {
    rows += row(fmt::format(R"(<a href="#s{}">{}</a>)", wave.drain->n, wave.drain->phase),
                wave.nodes, "new");
    margins[wave.margin_text()].push_back(std::to_string(wave.drain->phase));
  }
  if (!left.empty())
    rows += row("blocked", mapped(left, [](const auto& one) { return one.first; }), "removed");
  const auto heading = [&](const auto& zone) {
    const char* unknown = no_cells.size() == 1 ? "nodes" : "zone not known";
    return "<th>" + (zone.first.empty() ? unknown : "zone " + html_text(zone.first)) + "</th>";
  };
  const auto margin_line = [&](const auto& one) {
    const std::string some =
        fmt::format("{} {}", of_count(one.second.size(), "Wave", "Waves"), join(one.second, ", "));
    return fmt::format("<p>{}: {}.</p>\n", margins.size() == 1 ? "Each wave" : some, one.first);
  };
  return fmt::format(
      "<h2 id=\"overview\">Waves</h2>\n<p class=\"faint\">The nodes of a row go down together. "
      "Each shows its number of "
      "database pods.</p>\n<table class=\"pods\">\n<tr><th>wave</th>{}</tr>\n{}</table>\n{}",
      joined(no_cells, "", heading), rows, joined(margins, "", margin_line));
}

std::string html_pods(const plan::Plan& plan) {
  if (plan.pods.empty()) return "";
  // The cells before and after, by zone. Zone 2 comes before zone 10, and the unknown one last.
  std::map<std::tuple<bool, std::size_t, std::string>, std::array<std::string, 2>> zones;
  const auto cells = [&](const plan::PodPlace& place) -> auto& {
    return zones[{place.zone.empty(), place.zone.size(), place.zone}];
  };
  bool changes = false;
  for (const plan::PlacedPod& pod : plan.pods) {
    if (pod.before) cells(*pod.before)[0] += pod_cell(pod, *pod.before, "removed");
    if (pod.after) cells(*pod.after)[1] += pod_cell(pod, *pod.after, "new");
    changes = changes || pod.before != pod.after;
  }
  std::string text = fmt::format(
      "<h2 id=\"pods\">Pods by zone</h2>\n<p class=\"faint\">A bar shows how full a disk is, if "
      "that is known.</p>\n<table class=\"pods\">\n<tr><th>zone</th><th>{}</th></tr>\n",
      changes ? "before</th><th>after" : "before and after");
  for (const auto& [zone, sides] : zones) {
    text += fmt::format("<tr><th>{}</th><td><ul>{}</ul></td>{}</tr>\n",
                        std::get<bool>(zone) ? "not known" : html_text(std::get<std::string>(zone)),
                        sides[0], changes ? "<td><ul>" + sides[1] + "</ul></td>" : "");
  }
  return text + "</table>\n";
}

namespace {

/// Sorts storage-2 before storage-10.
struct ByNumber {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};

/// The HTML inside each card, by the card's name.
using Cards = std::map<std::string, std::string, ByNumber>;

/// The picture comes before the warnings, so it must not grow with the cluster.
std::string cards_cell(const Cards& cards) {
  std::string items;
  std::size_t shown = 0;
  for (const auto& [name, content] : cards) {
    if (++shown > kMostShown) break;
    items += fmt::format("<li><b>{}</b>{}</li>", html_text(name), content);
  }
  if (cards.size() > kMostShown)
    items += fmt::format("<li>and {} more</li>", cards.size() - kMostShown);
  return "<td><ul>" + items + "</ul></td>";
}

std::string class_row(const std::string& name, const std::string& note, const Cards& before,
                      const Cards& after) {
  return fmt::format("<tr><th>{}<div>{}</div></th>{}{}</tr>\n", html_text(name), note,
                     cards_cell(before), cards_cell(after));
}

std::string class_table(std::string_view title, std::string_view legend, const std::string& rows) {
  if (rows.empty()) return "";
  return fmt::format(
      "<h2>{}</h2>\n<p class=\"faint\">{}</p>\n<table class=\"pods subject\">\n"
      "<tr><th>class</th><th>before</th><th>after</th></tr>\n{}</table>\n",
      title, legend, rows);
}

/// A saved plan can have anything at `key`, so a value of another type counts as absent.
template <class T>
T fact_at(const Value& facts, std::string_view key) {
  const Value* value = facts.find(key);
  return value != nullptr && value->get<T>() != nullptr ? *value->get<T>() : T();
}

Cards server_cards(const ValueMap& pods) {
  constexpr std::int64_t kMostBoxes = 8;
  Cards cards;
  for (const auto& [pod, value] : pods) {
    const auto* servers = value.get<std::int64_t>();
    if (servers == nullptr) continue;
    std::string boxes;
    for (std::int64_t i = 0; i < *servers && *servers <= kMostBoxes; ++i) boxes += "<i></i>";
    cards[pod] = fmt::format("<span>{}</span>{}", boxes, counted(*servers, "server"));
  }
  return cards;
}

std::string conversion_picture(const plan::Plan& plan) {
  std::string rows;
  for (const plan::Step& step : plan.steps) {
    for (const auto& [name, sides] : fact_at<ValueMap>(step.system, "servers_per_pod")) {
      rows += class_row(name, "", server_cards(fact_at<ValueMap>(sides, "before")),
                        server_cards(fact_at<ValueMap>(sides, "after")));
    }
  }
  return class_table("Servers in each pod", "Each box is one fdbserver process.", rows);
}

/// Of several stages, the last one decides how the pods end up. Null if no stage packs them.
const Value* packing_facts(const plan::Plan& plan) {
  const Value* last = nullptr;
  for (const plan::Step& step : plan.steps) {
    if (const Value* facts = step.system.find("logical_fault_domains")) last = facts;
  }
  return last;
}

/// The pods of one class by their zone, which is empty if it is not known.
using PodsByZone = std::map<std::string, std::vector<std::string>>;

Cards zone_cards(const PodsByZone& zones) {
  Cards cards;
  for (auto [zone, pods] : zones) {
    std::ranges::sort(pods, ByNumber());
    cards[zone.empty() ? "not known" : zone] = "<div>" + html_text(listed(pods, 6)) + "</div>";
  }
  return cards;
}

std::string rounds_note(const PodsByZone& before, const PodsByZone& after) {
  if (after.contains("")) return "";
  std::string rounds = counted(after.size(), "round");
  if (before.empty() || before.contains("") || before.size() == after.size()) return rounds;
  const auto saved = std::ssize(before) - std::ssize(after);
  return fmt::format("{} → {} ({} {})", before.size(), rounds, std::abs(saved),
                     saved > 0 ? "saved" : "more");
}

std::string packing_picture(const plan::Plan& plan) {
  const Value* facts = packing_facts(plan);
  if (facts == nullptr) return "";
  // The reverse order puts storage first.
  std::map<std::string, std::array<PodsByZone, 2>, std::greater<>> classes;
  for (const plan::PlacedPod& pod : plan.pods) {
    if (pod.before) classes[pod.group][0][pod.before->zone].push_back(pod.name);
    if (pod.after) classes[pod.group][1][pod.after->zone].push_back(pod.name);
  }

  // A blocked plan ends with old and new pods side by side, so its rounds would mean nothing.
  const bool has_rounds = fact_at<bool>(*facts, "updates_by_zone") && plan.blocked.empty();
  std::string rows;
  for (const auto& [name, sides] : classes) {
    rows += class_row(name, has_rounds ? rounds_note(sides[0], sides[1]) : "", zone_cards(sides[0]),
                      zone_cards(sides[1]));
  }
  return class_table("Pods in each fault domain",
                     has_rounds ? "Each box is a fault domain. A later update of a class takes one "
                                  "round for each of them."
                                : "Each box is a fault domain.",
                     rows);
}

}  // namespace

std::string html_subject(const plan::Plan& plan) {
  return conversion_picture(plan) + packing_picture(plan);
}

std::string packing_title(const plan::Plan& plan) {
  const Value* facts = packing_facts(plan);
  if (facts == nullptr) return "";
  const auto before = fact_at<std::int64_t>(*facts, "before");
  const auto after = fact_at<std::int64_t>(*facts, "after");
  return fmt::format("Pack {} into {} per class{}. ", fact_at<std::string>(plan.cluster, "name"),
                     counted(after, "logical fault domain"),
                     before > 0 && before != after ? fmt::format(" instead of {}", before) : "");
}

std::string html_histograms(const PageView& page) {
  const std::vector<const FigureSection*> gauges = gauges_of(page);
  if (gauges.empty()) return "";
  std::string text = "<h3>Nodes by utilisation</h3>\n<div class=\"figures\">\n";
  const bool shows_before = std::ranges::any_of(gauges, has_changes);
  for (const FigureSection* section : gauges) text += histogram_svg(*section, shows_before);
  return text + "</div>\n";
}

}  // namespace ballast::report
