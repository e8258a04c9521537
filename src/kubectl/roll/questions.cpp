// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/roll/questions.hpp"

#include <unistd.h>

#include <array>

#include "core/collect.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "kube/evictions.hpp"
#include "kubectl/roll/clearance.hpp"
#include "kubectl/roll/lock.hpp"
#include "kubectl/roll/observer.hpp"

namespace ballast::kubectl {
namespace {

using Machines = std::vector<kube::Machine>;

Result<ScriptAnswer> answer_from(const Objections& found) {
  return found ? yes_unless(*found) : fail(found.error());
}

RollObserver observer_of(const Inquiry& inquiry) { return {inquiry.client, inquiry.facts}; }

template <FactKind... Kinds>
Result<ScriptAnswer> all_hold(Inquiry& inquiry) {
  return answer_from(observer_of(inquiry).unmet(inquiry.facts, {Kinds...}));
}

/// Asks a question that needs all nodes of the cluster.
template <auto Ask>
Result<ScriptAnswer> with_nodes(Inquiry& inquiry) {
  const auto nodes = observer_of(inquiry).nodes();
  return nodes ? Ask(inquiry, *nodes) : fail(nodes.error());
}

Result<ScriptAnswer> is_applied(Inquiry& inquiry) {
  return answer_from(observer_of(inquiry).unmet(inquiry.subject, {inquiry.subject.front().kind}));
}

Result<ScriptAnswer> is_reverted(Inquiry& inquiry) {
  return answer_from(observer_of(inquiry).unreverted(inquiry.subject.front()));
}

NameSet absent_nodes(NameSet names, const Machines& nodes) {
  for (const kube::Machine& node : nodes) names.erase(node.name);
  return names;
}

Words unready_nodes(const NameSet& names, const Machines& nodes) {
  return filtered(
      nodes, [&](const kube::Machine& node) { return names.contains(node.name) && !node.ready; },
      [](const kube::Machine& node) { return node.name + " is not Ready"; });
}

/// The nodes of the pool that are not among the `known` ones.
Result<NameSet> new_nodes(const Inquiry& inquiry, const Machines& nodes, const NameSet& known) {
  const auto selector = kube::parse_selector(inquiry.reviewed.selector);
  if (!selector) return fail(selector.error());
  NameSet found;
  for (const kube::Machine& node : nodes) {
    if (!known.contains(node.name) && kube::selects(*selector, node.labels))
      found.insert(node.name);
  }
  return found;
}

Result<ScriptAnswer> which_left(const Inquiry& inquiry, const Machines& nodes) {
  return yes_unless({}, node_facts(FactKind::Node, absent_nodes(inquiry.nodes, nodes)));
}

Result<ScriptAnswer> which_joined(const Inquiry& inquiry, const Machines& nodes) {
  if (!inquiry.reviewed.can_grow) return yes_unless({});
  NameSet known = inquiry.reviewed.nodes;
  known.merge(words_of(inquiry.facts, FactKind::Done));
  known.merge(words_of(inquiry.facts, FactKind::Replacement));
  const auto added = new_nodes(inquiry, nodes, known);
  return added ? yes_unless({}, node_facts(FactKind::Node, *added)) : fail(added.error());
}

/// Prints the nodes that still need the user's command.
Result<ScriptAnswer> are_empty(const Inquiry& inquiry, const Machines& nodes) {
  const NameSet done = words_of(inquiry.facts, FactKind::Done);
  NameSet remaining;
  Words objections;
  for (const kube::Machine& node : nodes) {
    if (!inquiry.nodes.contains(node.name) || done.contains(node.name)) continue;
    const Objections pods = observer_of(inquiry).occupants(node.name);
    if (!pods) return fail(pods.error());
    append_all(objections, *pods);
    if (!node.unschedulable) objections.push_back(node.name + " is not cordoned");
    remaining.insert(node.name);
  }
  return yes_unless(objections, node_facts(FactKind::Node, remaining));
}

/// A drain leaves the static pods running, so only the user's command stops a node of the control
/// plane.
Result<ScriptAnswer> may_stop(const Inquiry& inquiry, const Machines& nodes) {
  NameSet remaining = inquiry.nodes;
  for (const std::string& node : words_of(inquiry.facts, FactKind::Done)) remaining.erase(node);
  const auto loss = kube::control_plane_loss(nodes, remaining);
  return yes_unless(loss ? Words{loss->text} : Words());
}

Result<ScriptAnswer> are_ready(const Inquiry& inquiry, const Machines& nodes) {
  return yes_unless(unready_nodes(inquiry.nodes, nodes));
}

Result<ScriptAnswer> may_uncordon(const Inquiry& inquiry, const Machines& nodes) {
  Words objections = unready_nodes(words_of(inquiry.subject, FactKind::Cordon),
                                   filtered(nodes, &kube::Machine::unschedulable));
  for (std::string& text : objections) text += ". Repair, delete or uncordon it.";
  return yes_unless(objections);
}

/// Each node that the user's command has removed needs a new one in the pool.
Result<ScriptAnswer> are_replaced(const Inquiry& inquiry, const Machines& nodes) {
  Words objections = unready_nodes(inquiry.nodes, nodes);
  const NameSet removed = absent_nodes(words_of(inquiry.facts, FactKind::Started), nodes);
  if (removed.empty() || !inquiry.awaits_replacement) return yes_unless(objections);

  // Release 0.5.0 did not record the nodes that were present.
  const NameSet former = words_of(inquiry.facts, FactKind::Present);
  const auto added = new_nodes(inquiry, nodes, former.empty() ? inquiry.reviewed.nodes : former);
  if (!added) return fail(added.error());
  append_all(objections, unready_nodes(*added, nodes));
  if (added->size() < removed.size())
    objections.push_back(
        fmt::format("too few new nodes replace {}. If none is to come, add --no-replacement.",
                    joined(removed, ", ")));

  // With a surplus, nobody knows which nodes are the replacements, so all are reported as new.
  const bool is_exact = added->size() == removed.size();
  return yes_unless(objections, node_facts(FactKind::Replacement, is_exact ? *added : NameSet()));
}

Result<ScriptAnswer> are_redundant(Inquiry& inquiry) {
  Objections found = observer_of(inquiry).unmet(inquiry.facts, {FactKind::Budget});
  NameSet lacking = words_of(inquiry.facts, FactKind::Replication);
  if (!found || !found->empty() || lacking.empty()) return answer_from(found);

  const auto pool = inquiry.read_pool();
  if (!pool) return fail(pool.error());
  for (const operators::UnreadDatabase& unread : pool->unread) {
    if (lacking.contains(unread.label)) return fail(unread.label + ": " + unread.reason);
  }
  for (const auto& database : pool->databases) {
    const std::string label = database->facts().label();
    if (lacking.contains(label) && database->is_fully_replicated()) lacking.erase(label);
  }
  return yes_unless(
      mapped(lacking, [](const std::string& label) { return label + " is not fully replicated"; }));
}

struct QuestionRow {
  std::string_view name;
  Result<ScriptAnswer> (*ask)(Inquiry&) = nullptr;
  bool needs_subject = false;
};

constexpr auto kQuestions = std::to_array<QuestionRow>({
    {"may-start", may_start},
    {"is-lock-lost", is_lock_lost, true},
    {"which-left", with_nodes<which_left>},
    {"may-go", may_go},
    {"may-prepare", may_prepare},
    {"is-applied", is_applied, true},
    {"may-drain", may_drain},
    {"may-stop", with_nodes<may_stop>},
    {"are-empty", with_nodes<are_empty>},
    {"are-ready", with_nodes<are_ready>},
    {"may-uncordon", with_nodes<may_uncordon>, true},
    {"are-back", all_hold<FactKind::ReadyPod, FactKind::SettledPods, FactKind::Processes>},
    {"is-reverted", is_reverted, true},
    {"have-caught-up", all_hold<FactKind::Peers, FactKind::HealthyData>},
    {"are-redundant", are_redundant},
    {"are-replaced", with_nodes<are_replaced>},
    {"which-joined", with_nodes<which_joined>},
});

Result<ReviewedRoll> parse_reviewed(const std::string& text) {
  const auto documents = doc::parse_json(text, "the script's variable reviewed");
  if (!documents) return fail(documents.error());
  if (documents->size() != 1) return fail("the script has not passed the reviewed plan");

  const doc::Tree& json = documents->front();
  const auto names = [&](std::string_view key) {
    const Words words = mapped(doc::items_of(json.find(key)), &doc::Tree::text);
    return NameSet(words.begin(), words.end());
  };
  ReviewedRoll reviewed{.nodes = names("nodes"),
                        .databases = names("databases"),
                        .findings = names("findings"),
                        .identities = {},
                        .selector = text_at(json, {"selector"}),
                        .can_grow = doc::is_true(json.find("can_grow"))};
  for (const auto& [name, id] : doc::entries_of(json.find("identities")))
    reviewed.identities[name] = id.text();
  return reviewed;
}

/// The script's own settings come first. An empty line separates them from the facts, which can
/// therefore not pose as settings.
Status read_inquiry(Inquiry& inquiry) {
  const auto text = ::isatty(STDIN_FILENO) == 0 ? read_file("-") : std::string();
  if (!text) return fail(text.error());
  const std::size_t end = text->find("\n\n");
  if (!text->starts_with("version 1\n") || end == std::string::npos)
    return fail("--ask expects the input of a script that this or an earlier release has printed");

  std::map<std::string_view, std::string> settings;
  for (const std::string_view line : split(std::string_view(*text).substr(0, end), '\n')) {
    if (const std::size_t space = line.find(' '); space != std::string_view::npos)
      settings[line.substr(0, space)] = line.substr(space + 1);
  }
  inquiry.operation = settings["operation"];
  inquiry.directory = settings["directory"];
  inquiry.machine = settings["machine"];
  inquiry.process = settings["process"];
  inquiry.forces = settings["force"] == "yes";
  inquiry.splits = settings["split"] == "yes";
  inquiry.awaits_replacement = settings["replacement"] != "no";

  auto reviewed = parse_reviewed(settings["reviewed"]);
  if (!reviewed) return fail(reviewed.error());
  auto subject = operators::parse_facts(settings["subject"], "the subject");
  if (!subject) return fail(subject.error());
  auto facts = operators::parse_facts(text->substr(end + 2), "the script's facts");
  if (!facts) return fail(facts.error());
  inquiry.reviewed = std::move(*reviewed);
  inquiry.subject = std::move(*subject);
  inquiry.facts = std::move(*facts);
  return {};
}

Result<ScriptAnswer> answer_to(const std::string& question, Inquiry& inquiry) {
  const QuestionRow* row = find_by(kQuestions, question, &QuestionRow::name);
  if (row == nullptr)
    return fail(
        fmt::format("unknown question {}; is the script newer than the plugin?", quoted(question)));
  if (Status read = read_inquiry(inquiry); !read) return fail(read.error());
  if (row->needs_subject && inquiry.subject.empty()) return fail(question + " needs a subject");
  return row->ask(inquiry);
}

}  // namespace

RollFacts node_facts(FactKind kind, const NameSet& nodes) {
  return mapped(nodes, [kind](const std::string& node) { return RollFact{kind, {node}}; });
}

Result<ScriptAnswer> yes_unless(const Words& objections, const RollFacts& facts) {
  if (!objections.empty())
    return ScriptAnswer{cli::kBlocked, joined(objections, "\n", visible) + "\n"};
  auto text = facts_text(facts);
  if (!text) return fail(text.error());
  return ScriptAnswer{cli::kDone, std::move(*text)};
}

int answer_script(const std::string& question, Inquiry inquiry) {
  const auto answer = answer_to(question, inquiry);
  inquiry.streams.out(answer ? answer->output : visible(to_string(answer.error())) + "\n");
  return answer ? answer->status : cli::kFailed;
}

}  // namespace ballast::kubectl
