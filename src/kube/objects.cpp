// SPDX-License-Identifier: BSD-2-Clause
// Kubernetes objects as kubectl prints them.
#include "kube/objects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <span>
#include <utility>

#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/manifest.hpp"
#include "kube/object.hpp"
#include "kube/quantity.hpp"
#include "kube/tool_output.hpp"

namespace ballast::kube {
namespace {

using doc::Tree;

/// Reads quantities of one object.
class Amounts {
 public:
  Amounts(const ObjectMeta& meta, const Complain& complain) : meta_(meta), complain_(complain) {}

  [[nodiscard]] std::optional<Quantity> at(const Tree* map, std::string_view key,
                                           std::string_view path) const {
    const Tree* value = map == nullptr ? nullptr : map->find(key);
    if (value == nullptr || value->is_null()) return std::nullopt;
    const bool is_text = value->is_scalar() && value->kind() != Tree::Kind::Bool;
    const auto quantity = is_text ? parse_quantity(value->text(), value->place())
                                  : Result<Quantity>(fail("not a quantity"));
    if (quantity) return *quantity;
    if (complain_) {
      complain_({meta_.kind, meta_.name, std::string(path) + "." + std::string(key), *value,
                 quantity.error().message});
    }
    return std::nullopt;
  }
  [[nodiscard]] std::int64_t milli(const Tree* map, std::string_view key,
                                   std::string_view path) const {
    return at(map, key, path).value_or(Quantity{}).milli;
  }
  [[nodiscard]] std::int64_t units(const Tree* map, std::string_view key,
                                   std::string_view path) const {
    return at(map, key, path).value_or(Quantity{}).value();
  }
  [[nodiscard]] std::optional<std::int64_t> units_if_any(const Tree* map, std::string_view key,
                                                         std::string_view path) const {
    const auto quantity = at(map, key, path);
    return quantity ? std::optional(quantity->value()) : std::nullopt;
  }

 private:
  const ObjectMeta& meta_;
  const Complain& complain_;
};

void read_containers(const Tree& object, Pod& pod, const Complain& complain) {
  const Amounts amounts(pod.meta, complain);
  for (const Tree& container : items_of(object.at({"spec", "containers"}))) {
    const Tree* requests = container.at({"resources", "requests"});
    if (requests == nullptr) continue;
    pod.requests_known = true;
    pod.cpu_milli += amounts.milli(requests, "cpu", "resources.requests");
    pod.memory_bytes += amounts.units(requests, "memory", "resources.requests");
  }
}

}  // namespace

std::optional<bool> Pod::is_ready() const {
  const auto ready = std::ranges::find(conditions, "Ready", &Condition::type);
  return ready == conditions.end() ? std::nullopt : std::optional(ready->holds);
}

std::vector<Condition> read_conditions(const Tree* list) {
  std::vector<Condition> conditions;
  for (const Tree& item : items_of(list)) {
    conditions.push_back({text_of(item.find("type")), text_of(item.find("status")) == "True",
                          text_of(item.find("reason")), text_of(item.find("message")),
                          parse_time(text_of(item.find("lastTransitionTime")))});
  }
  return conditions;
}

std::vector<Taint> read_taints(const Tree* list) {
  std::vector<Taint> taints;
  for (const Tree& item : items_of(list)) {
    taints.push_back({text_of(item.find("key")), text_of(item.find("value")),
                      text_of(item.find("effect")), parse_time(text_of(item.find("timeAdded")))});
  }
  return taints;
}

std::map<std::string, std::string> read_texts(const Tree* map) {
  std::map<std::string, std::string> texts;
  if (map == nullptr || !map->is_map()) return texts;
  for (const auto& [key, value] : map->entries()) texts[key] = value.text();
  return texts;
}

Pod read_pod(const Tree& object, const Complain& complain) {
  Pod pod;
  pod.meta = meta_of(object);
  for (const Tree& owner : items_of(object.at({"metadata", "ownerReferences"}))) {
    if (text_of(owner.find("kind")) == "StatefulSet") pod.owner = text_of(owner.find("name"));
  }
  pod.machine = text_at(object, {"spec", "nodeName"});
  pod.phase = text_at(object, {"status", "phase"});
  pod.conditions = read_conditions(object.at({"status", "conditions"}));
  read_containers(object, pod, complain);
  for (const Tree& container : items_of(object.at({"status", "containerStatuses"}))) {
    const std::string reason = text_at(container, {"state", "waiting", "reason"});
    if (!reason.empty()) pod.waiting_reason = reason;
  }
  for (const Tree& volume : items_of(object.at({"spec", "volumes"}))) {
    const std::string claim = text_at(volume, {"persistentVolumeClaim", "claimName"});
    if (!claim.empty()) pod.claims.push_back(claim);
  }
  return pod;
}

Claim read_claim(const Tree& object, const Complain& complain) {
  Claim claim;
  claim.meta = meta_of(object);
  const Amounts amounts(claim.meta, complain);
  claim.storage_class = text_at(object, {"spec", "storageClassName"});
  claim.volume = text_at(object, {"spec", "volumeName"});
  claim.request_bytes = amounts.units_if_any(object.at({"spec", "resources", "requests"}),
                                             "storage", "spec.resources.requests");
  claim.capacity_bytes =
      amounts.units_if_any(object.at({"status", "capacity"}), "storage", "status.capacity");
  return claim;
}

ObjectMeta meta_of(const Tree& object) {
  if (auto whole = read_metadata(object)) return std::move(*whole);
  ObjectMeta meta;
  meta.kind = text_of(object.find("kind"));
  meta.name = text_at(object, {"metadata", "name"});
  meta.name_space = text_at(object, {"metadata", "namespace"});
  meta.uid = text_at(object, {"metadata", "uid"});
  meta.labels = read_texts(object.at({"metadata", "labels"}));
  meta.annotations = read_texts(object.at({"metadata", "annotations"}));
  meta.creation_timestamp = text_at(object, {"metadata", "creationTimestamp"});
  meta.deletion_timestamp = text_at(object, {"metadata", "deletionTimestamp"});
  return meta;
}

Machine read_machine(const Tree& object, const Complain& complain) {
  const ObjectMeta meta = meta_of(object);
  Machine machine;
  machine.name = meta.name;
  machine.labels = read_texts(object.at({"metadata", "labels"}));
  machine.taints = read_taints(object.at({"spec", "taints"}));
  const Amounts amounts(meta, complain);
  const Tree* allocatable = object.at({"status", "allocatable"});
  machine.cpu_milli = amounts.milli(allocatable, "cpu", "status.allocatable");
  machine.memory_bytes = amounts.units(allocatable, "memory", "status.allocatable");
  machine.max_pods = amounts.units_if_any(allocatable, "pods", "status.allocatable");
  for (const auto& [name, amount] : read_texts(allocatable)) {
    if (name != "cpu" && name != "memory" && name != "pods")
      machine.other_resources[name] = amounts.units(allocatable, name, "status.allocatable");
  }
  const Tree* off = object.at({"spec", "unschedulable"});
  machine.unschedulable = off != nullptr && off->as_bool() == true;
  for (const Condition& condition : read_conditions(object.at({"status", "conditions"}))) {
    if (condition.type == "Ready") machine.ready = condition.holds;
    if (condition.type.ends_with("Pressure") && condition.holds) machine.pressure = condition.type;
  }
  machine.is_deleted = object.at({"metadata", "deletionTimestamp"}) != nullptr;
  return machine;
}

std::optional<std::int64_t> ordinal_of(std::string_view pod) {
  const std::size_t dash = pod.rfind('-');
  return dash == std::string_view::npos ? std::nullopt
                                        : parse_count<std::int64_t>(pod.substr(dash + 1));
}

namespace {

/// The objects of a List, or of the array that `jq .items` prints. Null for any other document.
std::vector<Tree>* listed_objects(Tree& document) {
  const auto is_object = [](const Tree& item) { return item.find("kind") != nullptr; };
  if (document.is_list())
    return std::ranges::all_of(document.items(), is_object) ? &document.items() : nullptr;
  Tree* items = document.find("items");
  const std::string kind = text_at(document, {"kind"});
  if (items == nullptr || !items->is_list() || !(kind.empty() || kind.ends_with("List")))
    return nullptr;
  // The API server states the type only once, as in PodList, and so does cluster-info dump.
  const std::string type = kind.substr(0, kind.rfind("List"));
  for (Tree& item : items->items()) {
    if (type.empty() || !item.is_map() || item.find("kind") != nullptr) continue;
    item.set("apiVersion", Tree::string(text_at(document, {"apiVersion"}), item.place()));
    item.set("kind", Tree::string(type, item.place()));
  }
  return &items->items();
}

/// A saved response often includes what its program wrote to standard error.
Result<std::vector<Tree>> parse_response(std::string_view output, const std::string& file,
                                         std::vector<CodedText>* repeats) {
  const auto trimmed = without_messages(output, file);
  if (!trimmed) return fail(trimmed.error());
  const std::string& text = *trimmed;
  auto documents = doc::parse_manifests(text, file, repeats);
  if (documents) return documents;
  const auto rest = without_notices(text, true);
  // kubectl prints the objects that it may read, and then an error about the others.
  if (const auto error = failed_query(rest ? *rest : text, file, true)) return fail(*error);
  return rest ? doc::parse_manifests(*rest, file, repeats) : documents;
}

/// fdbcli may print any message around its status. The operator skips them, too.
std::optional<std::vector<Tree>> parse_fdb_status(std::string_view text, const std::string& file) {
  const std::size_t first = text.find('{');
  if (text.find("\"client\"", first) == std::string_view::npos) return std::nullopt;
  // Spaces replace the messages, so that positions in errors stay right.
  std::string json(text.substr(0, text.rfind('}') + 1));
  for (char& c : std::span(json).first(std::min(first, json.size()))) c = c == '\n' ? c : ' ';
  auto documents = doc::parse_json(json, file);
  if (!documents || documents->empty() || documents->front().find("client") == nullptr)
    return std::nullopt;
  return std::move(*documents);
}

/// Whether it is what fdbcli's `status` prints for people.
bool is_fdb_summary(std::string_view text) {
  constexpr auto kStarts = std::to_array<std::string_view>(
      {"Redundancy mode  ", "Client time: ", "Could not communicate with a quorum",
       "Recruiting new transaction servers", "Unable to communicate with the cluster controller",
       "Unable to locate a cluster controller"});
  return std::ranges::any_of(split(text, '\n'), [&](std::string_view line) {
    return std::ranges::any_of(kStarts,
                               [&](auto start) { return trimmed(line).starts_with(start); });
  });
}

/// The error for JSON with other text around it. The YAML parser would blame a correct line.
std::optional<Error> stray_line(std::string_view whole, const std::string& file) {
  const std::string text = without_notices(whole, true).value_or(std::string(whole));
  const std::vector<std::string_view> lines = split(text, '\n');
  const auto indent_of = [](std::string_view line) { return line.find_first_not_of(" \t"); };
  const auto first = std::ranges::find_if(lines, [](auto line) { return !trimmed(line).empty(); });
  const auto is_outermost = [&](std::string_view line) {
    return indent_of(line) <= indent_of(*first);
  };
  const auto starts_response = [&](std::string_view line) {
    return is_outermost(line) && starts_json(trimmed(line));
  };
  if (contains(lines, "---") || std::ranges::none_of(lines, starts_response)) return std::nullopt;

  const auto json = doc::parse_json(text, file);
  const std::size_t number = json ? 0 : json.error().place.line;
  if (number == 0 || number > lines.size()) return std::nullopt;
  const std::string_view line = trimmed(lines[number - 1]);
  if (!is_outermost(lines[number - 1]) || starts_json(line) || line.find_first_of("\"}]") == 0)
    return std::nullopt;
  return Error{
      fmt::format("{}: this line is not JSON; remove all text around the output", quoted(line)),
      {file, number, 1}};
}

}  // namespace

Status check_object_names(const Tree& document) {
  for (const std::string_view key : {"name", "namespace"}) {
    const Tree* name = document.at({"metadata", key});
    if (name == nullptr || !name->is_scalar() || name->is_null() || name->text().empty()) continue;
    if (is_object_name(name->text())) continue;
    return fail(fmt::format(R"(metadata.{}: {}: expected lower case letters, digits, "-" and ".")",
                            key, quoted(name->text())),
                name->place());
  }
  for (const Tree& item : items_of(document.is_list() ? &document : document.find("items"))) {
    if (Status status = check_object_names(item); !status) return status;
  }
  return {};
}

Result<std::vector<Tree>> parse_documents(std::string_view text, const std::string& file) {
  return parse_documents(text, file, nullptr);
}

Result<std::vector<Tree>> parse_documents(std::string_view text, const std::string& file,
                                          std::vector<CodedText>* repeats) {
  auto documents = parse_response(text, file, repeats);
  if (!documents || (!documents->empty() && documents->front().is_scalar())) {
    if (auto status = parse_fdb_status(text, file)) return std::move(*status);
    const bool has_cause = !documents && !documents.error().code.empty();
    if (auto error = has_cause ? std::nullopt : stray_line(text, file)) return fail(*error);
  }
  // Depending on its warnings, that text can be valid YAML.
  const auto is_object = [](const Tree& one) {
    return one.find("kind") != nullptr || one.find("client") != nullptr;
  };
  if ((!documents || std::ranges::none_of(*documents, is_object)) && is_fdb_summary(text))
    return fail(
        "this is the text of status or status details; run fdbcli --exec 'status json' instead",
        Place{file, 1, 1});
  if (!documents) return documents;
  for (const Tree& document : *documents) {
    if (Status status = check_object_names(document); !status) return fail(status.error());
  }
  return documents;
}

std::vector<Tree> flatten_lists(std::vector<Tree> documents) {
  std::vector<Tree> objects;
  for (Tree& document : documents) {
    if (std::vector<Tree>* items = listed_objects(document)) {
      std::ranges::move(flatten_lists(std::move(*items)), std::back_inserter(objects));
    } else {
      objects.push_back(std::move(document));
    }
  }
  return objects;
}

namespace {

// In these patterns for the start of a line, "#" stands for a digit.
constexpr auto kNoticeStarts = std::to_array<std::string_view>({"Defaulted container ",
                                                                "Defaulting container name ",
                                                                "Use 'kubectl describe ",
                                                                "Warning: ",
                                                                "WARNING: ",
                                                                "Unable to use a TTY",
                                                                "Flag --",
                                                                "kubectl exec [POD]",
                                                                "I#### ##:",
                                                                "W#### ##:",
                                                                "E#### ##:",
                                                                "Starting component",
                                                                "Checking updates for component",
                                                                "Pulled: ",
                                                                "Digest: sha",
                                                                "level=DEBUG ",
                                                                "level=INFO ",
                                                                "level=WARN ",
                                                                "####/##/## ##:##:## ",
                                                                "Using cluster file ",
                                                                "The database is available",
                                                                "Welcome to the fdbcli",
                                                                "fdb>",
                                                                ">>> ",
                                                                "»",
                                                                "\x1b[31m»"});
constexpr auto kFailureStarts = std::to_array<std::string_view>(
    {"Error from server", "error: ", "Error: ", "ERROR: ", "The connection to the server ",
     "Unable to connect ", "No resources found", "command terminated with exit code ",
     "OCI runtime exec failed", "Failed to ", "Get \"http", "[###] ", "Could not communicate with ",
     "Unable to read cluster file", "Specified cluster file ", "The database is unavailable"});

bool starts_like(std::string_view line, std::span<const std::string_view> patterns) {
  const auto matches = [](char wanted, char c) {
    return wanted == '#' ? c >= '0' && c <= '9' : wanted == c;
  };
  return std::ranges::any_of(patterns, [&](std::string_view pattern) {
    return std::ranges::equal(pattern, line.substr(0, pattern.size()), matches);
  });
}

std::string_view line_from(std::string_view text, std::size_t start) {
  return text.substr(start, text.find('\n', start) - start);
}

/// The prompt of a shell, such as "$ ", "root@pd-0:/# " or "[me@host ~]$ ", and the command.
bool is_shell_prompt(std::string_view line) {
  const std::size_t end = line.starts_with('[') ? line.find(']') : 0;
  const std::string_view prompt = trimmed(line.substr(0, line.find(' ', end)), "\r");
  return (prompt.ends_with('$') || prompt.ends_with('#') || line.starts_with("/ # ")) &&
         prompt.find_first_of("\"{") == std::string_view::npos && !line.starts_with('#');
}

/// Helm 3 starts each line of its log with a position in its source, such as "install.go:225: ".
bool is_go_log(std::string_view line) {
  const std::string_view word = line.substr(0, line.find(' '));
  return word.contains(".go:") && word.ends_with(':') && !word.ends_with(".go:");
}

bool is_notice(std::string_view line) {
  return starts_like(line, kNoticeStarts) || is_go_log(line) || is_shell_prompt(line) ||
         (is_feature_off(line) && !line.contains('{'));
}

bool is_blank_line(std::string_view line) {
  return line.find_first_not_of(" \t\r") == std::string_view::npos;
}

}  // namespace

bool is_feature_off(std::string_view text) {
  const auto has = [&](std::string_view part) { return text.contains(part); };
  return (has("[412]") && has(kRulesAreOff)) || has("[404] scheduler not found");
}

std::optional<std::string> without_notices(std::string_view text, bool is_anywhere) {
  std::optional<std::string> rest;
  std::size_t copied = 0;
  bool is_in_log = false;  // cluster-info dump prints the logs of the pods between its lists.
  for (std::size_t start = 0; start < text.size();) {
    const std::string_view line = line_from(text, start);
    is_in_log = is_in_log || line.starts_with("==== START logs for ");
    if (is_in_log || is_notice(line)) {
      is_in_log = is_in_log && !line.contains("==== END logs for ");
      (rest ? *rest : rest.emplace()) += text.substr(copied, start - copied);
      copied = start + line.size();
    } else if (!is_anywhere && !is_blank_line(line)) {
      break;
    }
    start += line.size() + 1;
  }
  if (rest) *rest += text.substr(copied);
  return rest;
}

bool starts_json(std::string_view line) {
  if (!line.starts_with('{') && !line.starts_with('[')) return false;
  const std::string_view rest = trimmed(line.substr(1));
  return rest.empty() || rest.find_first_of(line.front() == '{' ? "\"}" : "\"{]") == 0;
}

std::vector<std::string_view> failure_lines(std::string_view text) {
  constexpr auto kPdFailures = std::to_array<std::string_view>({"[PD:", "Failed! "});
  // Responses and pd-ctl's usage have these lines, and indented ones.
  constexpr auto kOtherStarts =
      std::to_array<std::string_view>({" ", "\t", "}", "]", "Usage:", "Flags:", "Global Flags:"});

  std::vector<std::string_view> failures;
  for (const std::string_view line : split(text, '\n')) {
    if (starts_like(line, kFailureStarts) || starts_like(line, kPdFailures)) {
      failures.push_back(line);
    } else if (!is_blank_line(line) && !is_notice(line) && !starts_json(line) &&
               !starts_like(line, kOtherStarts)) {
      return {};
    }
  }
  return failures;
}

std::optional<Error> failed_query(std::string_view text, const std::string& file,
                                  bool is_anywhere) {
  constexpr std::size_t kLongestQuote = 200;
  for (std::size_t start = 0, number = 1; start < text.size(); ++number) {
    const std::string_view line = line_from(text, start);
    if (starts_like(line, kFailureStarts)) {
      return Error{fmt::format("the query that wrote this file failed. Repeat it, or leave the "
                               "file out. It printed: {}",
                               visible(line.substr(0, std::min(line.find('\r'), kLongestQuote)))),
                   {file, number, 1},
                   Fault::Input,
                   kFailedQuery};
    }
    // pd-ctl prints its usage before some errors.
    is_anywhere = is_anywhere || line.starts_with("Usage:");
    if (!is_anywhere && !is_blank_line(line)) break;
    start += line.size() + 1;
  }
  return std::nullopt;
}

}  // namespace ballast::kube
