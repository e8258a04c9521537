// SPDX-License-Identifier: BSD-2-Clause
// The doctor's checks of tags.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>

#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/cli/doctor.hpp"
#include "ganeti/model/move.hpp"
#include "ganeti/model/tags.hpp"

namespace ballast::ganeti::doctor {

// Tags of the cluster that declare something: misspelt, in the wrong place, or for nothing.

namespace {

constexpr std::string_view kOwn = "htools:";

using cluster_tags::Declaration;
using cluster_tags::declaration_of;
using cluster_tags::kAllowMigration;

Finding about(std::string_view code, const std::string& tag) {
  Finding finding;
  finding.severity = Severity::Warning;
  finding.code = code;
  finding.subject.set("tag", tag);
  return finding;
}

/// "htools:migration:" for "htools:migrations:x"; none where nothing is near.
std::optional<std::string_view> meant_by(std::string_view tag) {
  const std::size_t end = tag.find(':', kOwn.size());
  const std::string_view word = end == std::string_view::npos ? tag : tag.substr(0, end + 1);
  std::array<std::string_view, cluster_tags::kDeclarations.size() + 1> known{};
  std::ranges::transform(cluster_tags::kDeclarations, known.begin(), &Declaration::prefix);
  known.back() = kAllowMigration;
  return nearest(word, known, 3);  // more changes make another word, not a slip
}

void look_at_cluster_tag(const std::string& tag, Findings& findings) {
  if (!tag.starts_with(kOwn) || declaration_of(tag) != nullptr) return;
  if (tag.starts_with(kAllowMigration)) {
    if (cluster_tags::allowed_migration(tag)) return;
    Finding finding = about("tag-malformed", tag);
    finding.text =
        fmt::format("the cluster tag {} has no effect, because it needs exactly one \"::\"", tag);
    finding.action =
        "write htools:allowmigration:FROM::TO, with the tags of the source node and of "
        "the target node";
    findings.push_back(std::move(finding));
    return;
  }
  Finding finding = about("tag-unknown", tag);
  finding.text = fmt::format("the cluster tag {} is not a known htools tag", tag);
  const auto meant = meant_by(tag);
  finding.action = meant ? fmt::format("if this is a typing error, write {}...", *meant)
                         : "correct or remove it";
  findings.push_back(std::move(finding));
}

bool is_carried(const std::vector<std::string>& tags, std::string_view prefix) {
  return std::any_of(tags.begin(), tags.end(),
                     [prefix](const std::string& tag) { return tag.starts_with(prefix); });
}

template <class Tagged>
bool is_carried_by_any(const std::vector<Tagged>& all, std::string_view prefix) {
  return std::any_of(all.begin(), all.end(),
                     [prefix](const Tagged& one) { return is_carried(one.tags, prefix); });
}

/// "lic:oracle" is a tag, not a prefix: the wish can never equal a node's location.
std::string vain_action(const Cluster& cluster, const Declaration& role, const std::string& prefix,
                        std::string_view who) {
  const std::size_t colon = prefix.find(':');
  const bool is_tag = &role == &cluster_tags::kDesiredLocation && colon != std::string::npos &&
                      is_carried_by_any(cluster.nodes, prefix);
  if (!is_tag)
    return fmt::format("give the {}s tags that begin with {}:, or remove the declaration", who,
                       prefix);
  const std::string declared = std::string(role.prefix) + prefix.substr(0, colon);
  return fmt::format(
      "gnt-cluster remove-tags {}, gnt-cluster add-tags {}, and give the instances that belong "
      "there the tag {}",
      shell_operand(std::string(role.prefix) + prefix), shell_operand(declared), prefix);
}

void look_for_carriers(const Cluster& cluster, const std::string& tag, Findings& findings) {
  const Declaration* role = declaration_of(tag);
  if (role == nullptr) return;
  const std::string prefix = tag.substr(role->prefix.size());
  if (role->is_for_nodes ? is_carried_by_any(cluster.nodes, role->declared_by(tag))
                         : is_carried_by_any(cluster.instances, role->declared_by(tag)))
    return;
  Finding finding = about("tag-declared-in-vain", tag);
  const std::string_view who = role->is_for_nodes ? "node" : "instance";
  finding.text = fmt::format("the cluster tag {} declares tags that no {} has", tag, who);
  finding.action = vain_action(cluster, *role, prefix, who);
  findings.push_back(std::move(finding));
}

bool has_declaration(const Cluster& cluster, std::string_view tag) {
  return contains(cluster.tags, tag);
}

/// What a misplaced tag was meant to say: the cluster declares the prefix, the carrier has the tag.
struct Meaning {
  std::vector<std::string> cluster_tags;
  std::string own_tag;  ///< for the carriers; empty: none
};

Meaning meaning_of(const std::string& tag, std::string_view kind) {
  const Declaration* role = declaration_of(tag);
  if (role == nullptr) return {{tag}, ""};
  const std::string value = tag.substr(role->prefix.size());
  const std::size_t colon = value.find(':');
  const bool is_carrier = role->is_for_nodes ? kind == "node" : kind == "instance";
  if (!is_carrier || colon == std::string::npos || colon == 0 || colon + 1 == value.size())
    return {{tag}, ""};
  const std::string prefix = value.substr(0, colon);
  Meaning meaning{{std::string(role->prefix) + prefix}, value};
  // A wish is held against the location tags of nodes, which have to be declared, too.
  if (role == &cluster_tags::kDesiredLocation)
    meaning.cluster_tags.push_back(cluster_tags::kLocation.tag_for(prefix));
  return meaning;
}

std::vector<std::string> commands_for(const Cluster& cluster, const Meaning& meaning,
                                      const std::string& tag, std::string_view kind,
                                      const std::vector<std::string>& carriers) {
  std::vector<std::string> commands;
  const auto add = [&](std::string command) { commands.push_back(std::move(command)); };
  for (const std::string& one : meaning.cluster_tags) {
    if (!has_declaration(cluster, one)) add("gnt-cluster add-tags " + shell_operand(one));
  }
  for (const std::string& name : carriers) {
    if (!meaning.own_tag.empty())
      add(fmt::format("gnt-{} add-tags {} {}", kind, shell_operand(name),
                      shell_operand(meaning.own_tag)));
    add(fmt::format("gnt-{} remove-tags {} {}", kind, shell_operand(name), shell_operand(tag)));
  }
  return commands;
}

/// One finding for each tag, with all that carry it.
template <class Tagged>
void look_for_misplaced(const Cluster& cluster, const std::vector<Tagged>& all,
                        std::string_view kind, Findings& findings) {
  std::vector<std::pair<std::string, std::vector<std::string>>> carriers;
  for (const Tagged& one : all) {
    for (const std::string& tag : one.tags) {
      if (declaration_of(tag) == nullptr && !tag.starts_with(kAllowMigration)) continue;
      auto known = std::ranges::find(carriers, tag, &decltype(carriers)::value_type::first);
      if (known == carriers.end()) {
        carriers.emplace_back(tag, std::vector<std::string>());
        known = carriers.end() - 1;
      }
      known->second.push_back(one.name);
    }
  }
  for (const auto& [tag, names] : carriers) {
    Finding finding = about("tag-misplaced", tag);
    finding.text = names.size() == 1
                       ? fmt::format("the {} {} has the tag {}, which works only as a cluster tag",
                                     kind, names.front(), tag)
                       : fmt::format("{} ({}) have the tag {}, which works only as a cluster tag",
                                     counted(names.size(), kind), listed(names), tag);
    if (names.size() == 1) {
      finding.subject.set(kind, names.front());
    } else {
      finding.subject.set(std::string(kind) + "s", text_list(names));
    }
    finding.commands = commands_for(cluster, meaning_of(tag, kind), tag, kind, names);
    finding.action =
        finding.commands.empty() ? "" : "to fix it, run: " + join(finding.commands, " && ");
    findings.push_back(std::move(finding));
  }
}

}  // namespace

void look_at_tag_declarations(const Patient& patient, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  for (const std::string& tag : cluster.tags) {
    look_at_cluster_tag(tag, findings);
    look_for_carriers(cluster, tag, findings);
  }
  look_for_misplaced(cluster, cluster.groups, "group", findings);
  look_for_misplaced(cluster, cluster.nodes, "node", findings);
  look_for_misplaced(cluster, cluster.instances, "instance", findings);
}

// Tags that look meant (several nodes or instances carry PREFIX:VALUE in a pattern that would
// matter) while no tag of the cluster declares them: they are ignored without a word.

namespace {

/// Carriers by value, for one prefix.
using Carriers = std::map<std::string, std::vector<std::size_t>, std::less<>>;
using ByPrefix = std::map<std::string, Carriers, std::less<>>;

template <class Tagged>
ByPrefix carriers_of(const std::vector<Tagged>& all) {
  ByPrefix result;
  for (std::size_t i = 0; i < all.size(); ++i) {
    for (const std::string& tag : all[i].tags) {
      const std::size_t colon = tag.find(':');
      if (colon == std::string::npos || colon == 0 || colon + 1 == tag.size()) continue;
      const std::string prefix = tag.substr(0, colon);
      if (prefix != "htools" && prefix != "ganeti" && prefix != "ballast")
        result[prefix][tag].push_back(i);
    }
  }
  return result;
}

bool is_declared(const Cluster& cluster, bool is_for_nodes, std::string_view prefix) {
  return std::ranges::any_of(cluster_tags::kDeclarations, [&](const auto* one) {
    return one->is_for_nodes == is_for_nodes && contains(cluster.tags, one->tag_for(prefix));
  });
}

/// A rule of administrators goes by the tags.
bool is_ruled(const Cluster& cluster, std::string_view prefix) {
  return std::ranges::any_of(cluster.rules.specs, [&](const RuleSpec& spec) {
    return !spec.tag_prefix.empty() && spec.tag_prefix.starts_with(prefix) &&
           spec.tag_prefix.size() > prefix.size() && spec.tag_prefix[prefix.size()] == ':';
  });
}

/// Moves of the plan whose new primary lacks a tag of that prefix that the old primary has.
struct Crossing {
  std::size_t moves = 0;
  std::size_t migrations = 0;  ///< moves that change the primary
  std::size_t crossing = 0;
};

bool has_tag(const Node& node, const std::string& tag) { return contains(node.tags, tag); }

Crossing crossings(const Patient& patient, const Carriers& values) {
  Crossing result;
  for (const auto& steps : patient.rebalancing.steps) {
    for (const BalanceStep& step : steps) {
      ++result.moves;
      if (step.before.primary == step.after.primary) continue;
      ++result.migrations;
      const Node& from = patient.cluster[step.before.primary];
      const Node& to = patient.cluster[step.after.primary];
      const bool crosses = std::any_of(values.begin(), values.end(), [&](const auto& value) {
        return has_tag(from, value.first) && !has_tag(to, value.first);
      });
      if (crosses) ++result.crossing;
    }
  }
  return result;
}

std::vector<std::string> values_of(const Carriers& carriers) {
  std::vector<std::string> values;
  for (const auto& [value, ids] : carriers) values.push_back(value);
  return values;
}

/// Several values on several nodes divide them into kinds: places or machine types.
bool divides_nodes(const Carriers& values) {
  return values.size() > 1 && std::any_of(values.begin(), values.end(), [](const auto& value) {
           return value.second.size() > 1;
         });
}

Finding undeclared_on_nodes(const Patient& patient, const std::string& prefix,
                            const Carriers& values) {
  std::set<std::size_t> nodes;
  for (const auto& [value, ids] : values) nodes.insert(ids.begin(), ids.end());
  const Crossing crossing = crossings(patient, values);
  Finding finding;
  finding.severity = crossing.crossing > 0 ? Severity::Warning : Severity::Note;
  finding.code = "node-tags-undeclared";
  finding.text =
      fmt::format("{} have {}:* tags ({}) that no cluster tag declares, so they are ignored",
                  counted(nodes.size(), "node"), prefix, listed(values_of(values)));
  if (crossing.crossing > 0) {
    finding.text +=
        fmt::format("; {} of {} of the balancing plan would migrate between different values",
                    crossing.crossing, counted(crossing.moves, "move"));
  }
  finding.subject.set("tag", prefix);
  finding.figures.set("nodes", nodes.size())
      .set("values", values.size())
      .set("moves", crossing.moves)
      .set("migrations", crossing.migrations)
      .set("crossing_moves", crossing.crossing);
  finding.action = fmt::format(
      "gnt-cluster add-tags {} if instances must not migrate between these nodes, or {} if the "
      "tags mark failure domains",
      shell_word(cluster_tags::kMigration.tag_for(prefix)),
      shell_word(cluster_tags::kLocation.tag_for(prefix)));
  return finding;
}

/// Instances with one value on one node: what an exclusion tag would forbid.
std::size_t together(const Patient& patient, const Carriers& values) {
  std::size_t pairs = 0;
  for (const auto& [value, ids] : values) {
    std::map<NodeId, std::size_t> on_node;
    for (const std::size_t i : ids) ++on_node[patient.state.placements[i].primary];
    for (const auto& [node, count] : on_node) pairs += count - 1;
  }
  return pairs;
}

/// Replicas: each value is carried by a few instances, never by most of them.
bool looks_like_replicas(const Carriers& values, std::size_t instances) {
  constexpr std::size_t kMostReplicas = 7;
  std::size_t shared = 0;
  for (const auto& [value, ids] : values) {
    if (ids.size() > kMostReplicas || ids.size() * 2 > instances + 2) return false;
    if (ids.size() > 1) ++shared;
  }
  return shared > 0;
}

Finding undeclared_on_instances(const Patient& patient, const std::string& prefix,
                                const Carriers& values) {
  std::size_t carriers = 0;
  for (const auto& [value, ids] : values) carriers += ids.size();
  const std::size_t same_node = together(patient, values);
  Finding finding;
  finding.severity = same_node > 0 ? Severity::Warning : Severity::Note;
  finding.code = "instance-tags-undeclared";
  finding.text = fmt::format(
      "{} have {}:* tags ({}) that no cluster tag declares, so nothing keeps them apart; {} {} on "
      "the same node as another instance with that tag",
      counted(carriers, "instance"), prefix, listed(values_of(values)), same_node,
      of_count(same_node, "is", "are"));
  finding.subject.set("tag", prefix);
  finding.figures.set("instances", carriers)
      .set("values", values.size())
      .set("together", same_node);
  finding.action = fmt::format("gnt-cluster add-tags {} if replicas must not share a node",
                               shell_word(cluster_tags::kExclusion.tag_for(prefix)));
  return finding;
}

}  // namespace

void look_at_undeclared_tags(const Patient& patient, Findings& findings) {
  const Cluster& cluster = patient.cluster;
  for (const auto& [prefix, values] : carriers_of(cluster.nodes)) {
    const bool is_known =
        is_declared(cluster, /*is_for_nodes=*/true, prefix) || is_ruled(cluster, prefix);
    if (!is_known && divides_nodes(values))
      findings.push_back(undeclared_on_nodes(patient, prefix, values));
  }
  for (const auto& [prefix, values] : carriers_of(cluster.instances)) {
    const bool is_known =
        is_declared(cluster, /*is_for_nodes=*/false, prefix) || is_ruled(cluster, prefix);
    if (!is_known && looks_like_replicas(values, cluster.instances.size()))
      findings.push_back(undeclared_on_instances(patient, prefix, values));
  }
}

}  // namespace ballast::ganeti::doctor
