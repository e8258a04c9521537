// SPDX-License-Identifier: BSD-2-Clause
#include "repository/templates.hpp"

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"

namespace ballast::repo {
namespace {

/// For each `lead` in the text, what follows it up to the next one.
std::vector<std::string_view> sections_after(std::string_view text, std::string_view lead) {
  std::vector<std::string_view> sections;
  for (std::size_t at = text.find(lead); at != std::string_view::npos;) {
    text.remove_prefix(at + lead.size());
    at = text.find(lead);
    sections.push_back(text.substr(0, at));
  }
  return sections;
}

/// What stands between {{ and }}, apart from comments.
std::string actions_in(std::string_view text) {
  std::string actions;
  for (const std::string_view rest : sections_after(text, "{{")) {
    if (!trimmed(rest, "- ").starts_with("/*"))
      actions.append(rest.substr(0, rest.find("}}"))) += ")\n";
  }
  return actions;
}

bool may_yield_database(std::string_view text) {
  const Mentions mentions = mentions_in(text);
  return mentions.local_deployer || (mentions.database && defines_database(text));
}

}  // namespace

DatabaseTemplates::DatabaseTemplates(Checkout& checkout, const std::string& directory)
    : checkout_(checkout) {
  add_chart(directory);
  // Any template of a generic chart can turn its values into a database.
  if (parts_.empty()) {
    for (const Piece& piece : std::exchange(unused_, {})) add_part(piece.file, piece.text);
  }

  // A name that is computed, or that a value holds, can be that of any template.
  for (std::size_t size = 0; std::exchange(size, text_.size()) != text_.size();) {
    const std::string actions = actions_in(text_);
    const bool includes_any =
        has_name(actions, "tpl") ||
        sections_after(actions, "include ").size() > sections_after(actions, "include \"").size();
    std::erase_if(unused_, [&](const Piece& piece) {
      const bool is_included =
          !piece.name.empty() && (includes_any || has_text(actions, '"' + piece.name + '"'));
      const bool is_caller = std::ranges::any_of(database_names_, [&](const std::string& name) {
        return has_text(piece.text, '"' + name + '"');
      });
      if (is_caller && !piece.name.empty()) database_names_.push_back(piece.name);
      if (is_included || is_caller) add_part(piece.file, piece.text);
      return is_included || is_caller;
    });
  }

  for (const std::string& chart : charts_) {
    for (const std::string& file :
         has_text(text_, ".Files") ? chart_data(checkout, chart) : Words()) {
      if (!file.ends_with(".md")) add_part(file, checkout.text(file));
    }
    if (has_name(text_, "tpl")) add_references(checkout.text(path_in(chart, "values.yaml")));
  }
}

void DatabaseTemplates::add_chart(const std::string& directory) {
  if (contains(charts_, directory)) return;
  charts_.push_back(directory);

  for (const std::string& file : chart_files(checkout_, directory)) {
    if (is_chart(file)) add_chart(directory_of(file));
    if (!is_within(file, path_in(directory, "templates")) && !file.ends_with(".tgz")) continue;
    const std::string& text = checkout_.text(file);
    if (!name_of(file).starts_with('_')) add_piece({file, "", text});
    for (const std::string_view rest : sections_after(text, "define \"")) {
      // What follows the end belongs to the next definition.
      add_piece(
          {file, std::string(rest.substr(0, rest.find('"'))), rest.substr(0, rest.rfind("end"))});
    }
  }

  // These turn subcharts on and off.
  for (const char* name : {"Chart.yaml", "requirements.yaml"}) {
    File* about = checkout_.find(path_in(directory, name));
    if (about == nullptr) continue;
    for (const doc::Tree& dependency : doc::items_of(about->tree().find("dependencies"))) {
      references_.insert(".tags.");
      const std::string conditions = text_at(dependency, {"condition"});
      for (const std::string_view path : split(conditions, ','))
        references_.insert(fmt::format(".{}.", trimmed(path)));
      for (const char* key : {"name", "alias"}) subcharts_.insert(text_at(dependency, {key}));
    }
    if (directory != charts_.front()) subcharts_.insert(text_at(about->tree(), {"name"}));
  }
}

void DatabaseTemplates::add_piece(Piece piece) {
  if (!may_yield_database(piece.text)) return unused_.push_back(std::move(piece));
  if (!piece.name.empty()) database_names_.push_back(piece.name);
  add_part(piece.file, piece.text);
}

void DatabaseTemplates::add_part(const std::string& file, std::string_view text) {
  parts_[file] += text;
  text_.append(text) += '\n';
  add_references(text);
}

void DatabaseTemplates::add_references(std::string_view text) {
  const std::string actions = actions_in(text);
  for (const std::string_view rest : sections_after(actions, "Values")) {
    const std::string_view path = rest.substr(0, rest.find_first_of(" \t\n)|,\"-"));
    if (path.empty() || path.starts_with('.')) references_.insert(std::string(path) + ".");
  }
}

bool DatabaseTemplates::reads_value(const std::string& path) const {
  const std::string own = "." + path.substr(0, path.find('[')) + ".";
  const auto overlaps = [&](const std::string& reference) {
    return own.starts_with(reference) || reference.starts_with(own);
  };
  if (std::ranges::any_of(references_, overlaps)) return true;

  const std::size_t dot = path.find('.');
  return dot != std::string::npos && subcharts_.contains(path.substr(0, dot)) &&
         reads_value(path.substr(dot + 1));
}

std::string DatabaseTemplates::part_of(const doc::Tree& values, const std::string& path) const {
  std::set<std::string> parts;
  for (const auto& [key, value] : values.entries()) {
    if (!value.entries().empty()) {
      parts.insert(part_of(value, path + key + "."));
    } else if (reads_value(path + key)) {
      parts.insert(fmt::format("{}{}={}\n", path, key, doc::emit_json(value)));
    }
  }
  // A generic chart can get a whole database as a value.
  if (path.empty() && declares_database(doc::emit_json(values))) parts = {doc::emit_json(values)};
  return joined(parts, "");
}

std::vector<Omission> DatabaseTemplates::cluster_state(bool has_access) const {
  const std::string actions = actions_in(text_);
  std::vector<Omission> omissions;
  if (has_any(actions, ".Capabilities .IsInstall .IsUpgrade .Revision getHostByName"))
    omissions.push_back({.what = "the state of the cluster and the release", .is_in_doubt = false});
  if (!has_access || !has_name(actions, "lookup")) return omissions;

  Omission& calls = omissions.emplace_back(Omission{"the results of lookup"});
  for (const std::string_view rest : sections_after(actions, "lookup ")) {
    // The arguments are the API version, the kind, the namespace and the name.
    const auto words = split(trimmed(rest.substr(0, rest.find_first_of("()|")), "- "), ' ');
    const auto literal = [&](std::size_t i) {
      const bool is_literal = i < words.size() && matches_glob("\"?*\"", words[i]);
      return is_literal ? trimmed(words[i], "\"") : "*";
    };
    calls.objects.push_back(fmt::format("{}/{}", literal(1), literal(3)));
  }
  return omissions;
}

Omission DatabaseTemplates::other_branches(const HelmRelease& release) const {
  Omission omission{
      .what = "the other branches of its templates", .inputs = parts_, .is_in_doubt = false};
  Words files = release.value_files;
  for (const std::string& chart : charts_) files.push_back(path_in(chart, "values.yaml"));
  for (const std::string& path : files) {
    if (File* file = checkout_.find(path)) omission.inputs[path] = part_of(file->tree());
  }

  // A file can also join or leave the release, or change its place among the others.
  omission.inputs["the values of " + release.name] = part_of(release.merged_values(checkout_));
  const std::string edits = joined(release.post_renderers, "", doc::emit_json);
  omission.inputs["the release " + release.name] =
      release.name + "/" + release.name_space + (declares_database(edits) ? edits : "");
  return omission;
}

}  // namespace ballast::repo
