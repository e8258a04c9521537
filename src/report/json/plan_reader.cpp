// SPDX-License-Identifier: BSD-2-Clause
// Reading a stored plan.
#include "report/json/plan_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/contains.hpp"
#include "core/notations.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/version.hpp"
#include "report/json/plan_json.hpp"
#include "report/json/text.hpp"
#include "report/text/summary.hpp"
#include "report/verdict/checks.hpp"

namespace ballast::report {
namespace {

std::string shown_value(const Value& value) {
  if (value.is_map()) return "an object";
  if (value.is_list()) return "a list";
  if (const auto* text = value.get<std::string>()) return quoted(*text);
  return quoted(json_canonical(value));
}

template <class T>
constexpr std::size_t kWords = 0;
template <>
constexpr std::size_t kWords<plan::System> = 5;
template <>
constexpr std::size_t kWords<plan::Outcome> = 4;
template <>
constexpr std::size_t kWords<plan::Severity> = 3;
template <>
constexpr std::size_t kWords<plan::CommandUse> = 5;
template <>
constexpr std::size_t kWords<plan::Coverage> = 5;
template <>
constexpr std::size_t kWords<plan::ChangeKind> = 9;

/// Reads one map; the first error wins and stops everything after it.
class Reader {
 public:
  static constexpr bool kReads = true;

  std::string_view system_key;
  /// If set, unknown keys are collected here instead of being errors.
  std::set<std::string>* unknown_keys = nullptr;

  Reader(const Value& value, Path path, std::optional<FieldError>& error)
      : path_(std::move(path)), error_(error), map_(value.get<ValueMap>()) {
    if (map_ == nullptr) complain(value, "an object");
  }

  template <class T>
  void required(std::string_view key, T& field) {
    const Value* value = find(key);
    if (value == nullptr) {
      if (!error_)
        error_ =
            FieldError{path_, fmt::format("{}: key {} is missing", to_string(path_), quoted(key))};
      return;
    }
    read_at({std::string(key), 0, false}, *value, field);
  }
  template <class T>
  void optional(std::string_view key, T& field) {
    if (const Value* value = find(key)) read_at({std::string(key), 0, false}, *value, field);
  }
  void optional_map(std::string_view key, Value& field) {
    optional(key, field);
    if (error_ || field.is_null() || field.is_map()) return;
    path_.push_back({std::string(key), 0, false});
    complain(field, "an object");
  }
  template <class T>
  void one_or_list(std::string_view key, std::vector<T>& fields) {
    const Value* value = find(key);
    if (value == nullptr) return;
    if (value->is_list()) {
      read_at({std::string(key), 0, false}, *value, fields);
    } else {
      read_at({std::string(key), 0, false}, *value, fields.emplace_back());
    }
  }
  void expect_no_other_keys() {
    if (error_) return;
    if (unknown_keys != nullptr) {
      for (const auto& entry : *map_) {
        if (!contains(known_, entry.first)) unknown_keys->insert(quoted(entry.first));
      }
      return;
    }
    const auto other = std::ranges::find_if(
        *map_, [&](const auto& entry) { return !contains(known_, entry.first); });
    if (other == map_->end()) return;
    path_.push_back({other->first, 0, false});
    error_ = FieldError{path_,
                        fmt::format("{}: unknown key {}", to_string(path_), quoted(other->first))};
  }

 private:
  const Value* find(std::string_view key) {
    if (error_) return nullptr;
    known_.push_back(key);
    const auto it = std::ranges::find(*map_, key, &ValueMap::value_type::first);
    return it == map_->end() ? nullptr : &it->second;
  }
  void complain(const Value& value, std::string_view expected) {
    if (error_) return;
    error_ = FieldError{
        path_, fmt::format("{}: {}: expected {}", to_string(path_), shown_value(value), expected)};
  }
  template <class T>
  void read_at(PathPart part, const Value& value, T& field) {
    path_.push_back(std::move(part));
    read(value, field);
    path_.pop_back();
  }

  void read(const Value& value, std::string& field) {
    if (const auto* text = value.get<std::string>()) {
      field = *text;
    } else if (const auto* number = value.get<std::int64_t>();
               number != nullptr && is_written_as_string(*number)) {
      field = std::to_string(*number);
    } else {
      complain(value, "a string");
    }
  }
  static bool is_written_as_string(std::int64_t number) {
    return json_canonical(Value(number)).starts_with('"');
  }
  void read(const Value& value, std::int64_t& field) {
    const auto* number = value.get<std::int64_t>();
    if (number == nullptr) return complain(value, "an integer");
    field = *number;
  }
  void read(const Value& value, int& field) {
    const auto* number = value.get<std::int64_t>();
    if (number == nullptr || *number < 0 || *number > std::numeric_limits<int>::max()) {
      return complain(value, "an integer from 0 to 2147483647");
    }
    field = static_cast<int>(*number);
  }
  void read(const Value& value, double& field) {
    if (const auto* number = value.get<double>()) {
      field = *number;
    } else if (const auto* integer = value.get<std::int64_t>()) {
      field = static_cast<double>(*integer);
    } else if (value == Value("NaN")) {
      field = std::numeric_limits<double>::quiet_NaN();
    } else if (value == Value("Infinity") || value == Value("-Infinity")) {
      field = value == Value("Infinity") ? kInfinity : -kInfinity;
    } else {
      complain(value, "a number");
    }
  }
  void read(const Value& value, bool& field) {
    const auto* flag = value.get<bool>();
    if (flag == nullptr) return complain(value, "true or false");
    field = *flag;
  }
  static void read(const Value& value, Value& field) { field = value; }
  template <class T>
    requires std::is_enum_v<T>
  void read(const Value& value, T& field) {
    const auto* text = value.get<std::string>();
    std::vector<std::string> words;
    for (std::size_t i = 0; i < kWords<T>; ++i) {
      words.emplace_back(json_word(static_cast<T>(i)));
      if (text != nullptr && *text == words.back()) {
        field = static_cast<T>(i);
        return;
      }
    }
    complain(value, fmt::format("one of {}", fmt::join(words, ", ")));
  }
  template <class T>
  void read(const Value& value, std::optional<T>& field) {
    field.emplace();
    read(value, *field);
  }
  template <class T>
  void read(const Value& value, std::vector<T>& fields) {
    const auto* list = value.get<ValueList>();
    if (list == nullptr) return complain(value, "a list");
    fields.reserve(list->size());
    for (std::size_t i = 0; i < list->size() && !error_; ++i) {
      read_at({"", i, true}, (*list)[i], fields.emplace_back());
    }
  }
  template <class T>
    requires std::is_class_v<T>
  void read(const Value& value, T& fields) {
    Reader reader(value, path_, error_);
    reader.system_key = system_key;
    reader.unknown_keys = unknown_keys;
    if (error_) return;
    describe(reader, fields);
    // The judgement of a stage follows from its other keys.
    if constexpr (std::is_same_v<T, plan::Plan>)
      reader.known_.insert(reader.known_.end(), {"verdict", "assessment", "checks"});
    reader.expect_no_other_keys();
  }

  Path path_;
  std::optional<FieldError>& error_;
  const ValueMap* map_;
  std::vector<std::string_view> known_;
};

std::optional<FieldError> kind_error(const Value& document) {
  const auto unlike = [&](std::string_view key,
                          const Value& expected) -> std::optional<FieldError> {
    const Value* value = document.find(key);
    if (value != nullptr && *value == expected) return std::nullopt;
    if (value == nullptr)
      return FieldError{{}, fmt::format("not a plan: key \"{}\" is missing", key)};
    return FieldError{
        {{std::string(key), 0, false}},
        fmt::format("{}: {}: expected {}", key, shown_value(*value), shown_value(expected))};
  };
  if (!document.is_map())
    return FieldError{{},
                      fmt::format("{}: expected a JSON object with a plan", shown_value(document))};
  if (auto error = unlike("kind", "plan")) return error;
  if (auto error = unlike("format", kPlanFormat)) return error;
  return unlike("version", kPlanVersion);
}

std::array<int, 3> release_numbers(std::string_view version) {
  return split_version(version).value_or(VersionParts()).numbers;
}

/// Only a later release can have added keys. In any other plan an unknown key is a mistake.
bool is_from_later_release(const Value& document) {
  const Value* version = document.find("tool_version");
  const auto* text = version == nullptr ? nullptr : version->get<std::string>();
  return text != nullptr && release_numbers(*text) > release_numbers(kVersion);
}

/// The rules of another release may judge the same plan differently, which the reader must learn.
void note_other_verdict(const std::string& stored, plan::Plan& plan) {
  if (stored.empty() || plan.tool_version == kVersion) return;
  const std::string_view own = verdict_word(review_of(plan).level);
  if (stored == own) return;
  plan.warnings.push_back(
      {"OTHER_VERDICT",
       plan::Severity::Warning,
       fmt::format("Ballast {} stored the verdict {}, but release {} finds {}.",
                   visible(plan.tool_version), quoted(stored), kVersion, quoted(own)),
       {},
       {}});
}

}  // namespace

std::expected<plan::Plan, FieldError> plan_from_value(const Value& document) {
  std::optional<FieldError> error = kind_error(document);
  plan::Plan plan;
  if (!error) {
    Reader reader(document, {}, error);
    std::set<std::string> unknown_keys;
    if (is_from_later_release(document)) reader.unknown_keys = &unknown_keys;
    std::string text;
    int version = 0;
    reader.required("kind", text);
    reader.required("format", text);
    reader.required("version", version);
    reader.required("seal", text);
    describe(reader, plan);
    // The checks follow from the rest. A plan without them is from before they were introduced.
    Value checks;
    reader.optional("checks", checks);
    if (checks.is_null()) upgrade(plan);
    std::string verdict;
    reader.optional("verdict", verdict);
    reader.optional("assessment", text);
    if (verdict.empty()) upgrade_compared_parts(plan);
    if (!plan.differences) upgrade_changes(plan);
    reader.expect_no_other_keys();
    if (!unknown_keys.empty()) {
      plan.warnings.push_back(
          {"LATER_RELEASE",
           plan::Severity::Warning,
           fmt::format("Ballast {} wrote this plan, and release {} ignores these keys: {}.",
                       visible(plan.tool_version), kVersion, fmt::join(unknown_keys, ", ")),
           {},
           {}});
    }
    if (!error) note_other_verdict(verdict, plan);
  }
  if (error) return std::unexpected<FieldError>(std::move(*error));
  return plan;
}

namespace {

/// The wording of releases up to 0.3.0, and today's.
constexpr auto kSubstepWords = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"mark claim ", "mark PVC "},
    {"delete claim ", "delete PVC "},
    {" and its claims", " and its PVCs"},
    {", for its store is gone", ", because its store is gone"},
    {"transfer to the peer healthy longest", "transfer to the peer that has been healthy longest"},
    {" (+digest)", ", with a hash of its content in the name"},
    {"comes to ", "it is placed in "},
    {", then: ", "; instances afterwards: "},
    {"the operator passes over", "the operator skips"},
    {"with its pods kept, create it again with the new claim template",
     "but keep its pods, then recreate it with the new PVC template"},
    {", from fdbmonitor-conf", ", configured by fdbmonitor-conf"},
    {"and of other objects ", "from other FoundationDBClusters: "},
    {"the operator draws ", "the operator picks "},
    {"other than those of groups that are there or leaving", "except those in use"},
    {"the lowest free ones stand for them here", "this plan shows the lowest free ones instead"},
});

constexpr std::string_view kPlaceholder = "-??????";

/// Removes the numbers with which parse_plan_json() has made the keys unique.
void strip_numbers(Value& value) {
  if (const auto* list = value.get<ValueList>()) {
    ValueList items = *list;
    std::ranges::for_each(items, strip_numbers);
    value = std::move(items);
  } else if (const auto* map = value.get<ValueMap>()) {
    ValueMap entries = *map;
    for (auto& [key, inner] : entries) {
      if (const std::size_t at = key.rfind(std::string(kPlaceholder) + "#");
          at != std::string::npos)
        key.resize(at + kPlaceholder.size());
      strip_numbers(inner);
    }
    value = std::move(entries);
  }
}

void upgrade_remedy(plan::Remedy& remedy) {
  for (const std::string_view mark : {" blocked by ", "gets stuck at ", "stops at "}) {
    const std::size_t at = remedy.text.find(mark);
    if (at == std::string::npos) continue;
    const std::string rest = remedy.text.substr(at + mark.size());
    remedy.blocked_by = rest.substr(0, rest.find_first_of(" )"));
  }
}

void upgrade_block(const plan::Plan& plan, plan::Blocked& blocked) {
  // The text had the code, followed by an optional demand.
  const std::string mark = ": " + blocked.code;
  const auto* required = blocked.required.get<std::string>();
  if (const std::size_t at = blocked.text.find(mark + ": "); at != std::string::npos) {
    blocked.cause = blocked.text.substr(at + mark.size() + 2);
  } else if (required != nullptr && blocked.text.ends_with(mark)) {
    blocked.cause = *required;
  } else if (plan.cluster.find("objects") != nullptr) {
    // In a plan of several clusters, the text started with the name of its cluster.
    blocked.cause = blocked.text.substr(blocked.text.find(' ') + 1);
  }
  for (plan::Remedy& remedy : blocked.remedies) upgrade_remedy(remedy);
}

/// Restores as much as differences_of() needs.
void upgrade_change(plan::System system, const plan::Step& step, plan::Change& change) {
  using Kind = plan::ChangeKind;
  if (system == plan::System::Tidb && step.action == "expand-volume")
    change.kind = Kind::VolumeSize;
  if (system != plan::System::Fdb) return;
  const std::string& path = change.path;
  if (path.starts_with("status.")) {
    change.kind = Kind::Status;
  } else if (path.starts_with("image of ")) {
    change.kind = Kind::Image;
  } else if (const std::size_t option = path.find("--"); option != std::string::npos) {
    change.kind = path.starts_with("data.") ? Kind::FileArgument : Kind::Argument;
    change.key = path.substr(option + 2);
  } else if (path.starts_with("data.")) {
    change.kind = Kind::File;
  }
}

}  // namespace

Result<Value> parse_plan_json(std::string_view text, const std::string& file) {
  const std::string key_end = std::string(kPlaceholder) + "\":";
  if (text.find(key_end) == std::string_view::npos) return parse_json(text, file);
  std::string numbered;
  for (std::size_t at = text.find(key_end); at != std::string_view::npos; at = text.find(key_end)) {
    numbered += text.substr(0, at + kPlaceholder.size());
    numbered += "#" + std::to_string(numbered.size());
    text.remove_prefix(at + kPlaceholder.size());
  }
  auto document = parse_json(numbered.append(text), file);
  if (document) strip_numbers(*document);
  return document;
}

void upgrade_compared_parts(plan::Plan& plan) {
  const Value* listed = plan.objects.find("pod");
  if (const auto* pods = listed == nullptr ? nullptr : listed->get<ValueMap>()) {
    ValueMap named = *pods;
    std::erase_if(named, [](const auto& pod) { return pod.first.ends_with(kPlaceholder); });
    plan.objects.set("pod", std::move(named));
  }
  for (plan::Step& step : plan.steps) {
    for (Value& substep : step.substeps) {
      const auto* stored = substep.get<std::string>();
      if (stored == nullptr) continue;
      std::string text = *stored;
      for (const auto& [old, current] : kSubstepWords) {
        if (const std::size_t at = text.find(old); at != std::string::npos)
          text.replace(at, old.size(), current);
      }
      substep = std::move(text);
    }
  }
}

void upgrade_changes(plan::Plan& plan) {
  for (plan::Step& step : plan.steps) {
    for (plan::Change& change : step.changes) {
      if (change.kind == plan::ChangeKind::Field) upgrade_change(plan.system, step, change);
    }
  }
}

void upgrade(plan::Plan& plan) {
  for (plan::Blocked& blocked : plan.blocked) upgrade_block(plan, blocked);
  for (const CodedText& note : plan.notes) {
    if (note.code == "drain-start" && note.text.starts_with(kStartNote))
      plan.start_commands.push_back(note.text.substr(kStartNote.size()));
  }
}

}  // namespace ballast::report
