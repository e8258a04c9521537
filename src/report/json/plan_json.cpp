// SPDX-License-Identifier: BSD-2-Clause
// A plan as JSON.
#include "report/json/plan_json.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "core/sha256.hpp"
#include "plan/replay.hpp"
#include "report/formats.hpp"
#include "report/json/plan_reader.hpp"
#include "report/json/text.hpp"
#include "report/verdict/checks.hpp"

namespace ballast::report {
namespace {

Path path_of(const plan::Flaw& flaw) {
  Path path;
  if (flaw.step) path = {{"steps", 0, false}, {"", *flaw.step, true}};
  path.push_back({flaw.key, 0, false});
  return path;
}

}  // namespace

std::string plan_to_json(const plan::Plan& plan) { return sealed_json(plan) + "\n"; }

Result<ReadPlan> plan_from_json(std::string_view text, const std::string& file) {
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) {
    return fail("the file is empty: expected a plan in JSON", {file, 1, 1});
  }
  auto document = parse_plan_json(text, file);
  if (!document) return fail(document.error());
  // A tool such as jq may have respelled the numbers, which is not an edit.
  const auto is_sealed = [](const Value& value) {
    const Value* seal = value.find("seal");
    return seal != nullptr && *seal == Value(seal_of(value));
  };
  bool seal_holds = is_sealed(*document);
  if (!seal_holds && restore_number_spelling(*document)) seal_holds = is_sealed(*document);
  auto plan = plan_from_value(*document);
  if (!plan) return fail(plan.error().message, locate(text, file, plan.error().path));
  if (const auto flaws = plan::find_flaws(*plan); !flaws.empty()) {
    const Path path = path_of(flaws.front());
    return fail(to_string(path) + ": " + flaws.front().text, locate(text, file, path));
  }
  return ReadPlan{std::move(*plan), seal_holds};
}

namespace {

void set_place(Value& into, const Place& where) {
  if (where.file.empty()) return;
  Value place = Value::map();
  place.set("file", where.file);
  if (where.line != 0) place.set("line", where.line);
  if (where.column != 0) place.set("column", where.column);
  into.set("place", std::move(place));
}

}  // namespace

std::string errors_to_json(std::string_view message, const std::vector<ListedError>& errors,
                           std::string_view tool, int exit_status) {
  Value document = Value::map();
  document.set("kind", "error").set("format", "ballast-error").set("version", 1).set("tool", tool);
  document.set("message", message);
  set_place(document, errors.front().place);
  Value list = Value::list();
  for (const ListedError& error : errors) {
    Value item = Value::map();
    if (!error.code.empty()) item.set("code", error.code);
    if (!error.path.empty() && error.path != "-") item.set("path", error.path);
    item.set("message", error.message);
    set_place(item, error.place);
    list.push(std::move(item));
  }
  document.set("errors", std::move(list));
  document.set("exit", exit_status);
  return value_to_json(document);
}

std::string error_to_json(const Error& error, std::string_view tool, int exit_status) {
  Value document = Value::map();
  document.set("kind", "error").set("format", "ballast-error").set("version", 1).set("tool", tool);
  document.set("message", error.message);
  set_place(document, error.place);
  document.set("exit", exit_status);
  return value_to_json(document);
}

std::string value_to_json(const Value& value) { return json_indented(value) + "\n"; }

namespace {

class Writer {
 public:
  static constexpr bool kReads = false;

  std::string_view system_key;

  template <class T>
  void required(std::string_view key, const T& field) {
    map_.emplace_back(std::string(key), written(field));
  }
  template <class T>
  void optional(std::string_view key, const T& field) {
    if (!(field == T{})) required(key, field);
  }
  void optional_map(std::string_view key, const Value& field) { optional(key, field); }
  template <class T>
  void one_or_list(std::string_view key, const std::vector<T>& fields) {
    if (fields.size() == 1) {
      required(key, fields.front());
    } else if (!fields.empty()) {
      required(key, fields);
    }
  }
  /// Leaves the list of steps empty, because as a tree it takes several times the size of its text.
  void required(std::string_view key, const std::vector<plan::Step>& steps) {
    map_.emplace_back(std::string(key), Value::list());
    steps_ = {key, steps.size(), [this, &steps](std::size_t i) { return written(steps[i]); }};
  }
  void write_judged(const plan::Plan& plan) {
    describe(*this, plan);
    const Review review = review_of(plan);
    required("verdict", std::string(verdict_word(review.level)));
    optional("assessment", assessment_text(verdict_from(plan, review)));
    required("checks", checks_value(review.checks));
  }
  [[nodiscard]] const LazyList& steps() const { return steps_; }
  ValueMap take() { return std::move(map_); }

 private:
  static Value written(const std::string& text) { return {text}; }
  static Value written(std::int64_t number) { return {number}; }
  static Value written(int number) { return {number}; }
  static Value written(double number) { return {number}; }
  static Value written(bool flag) { return {flag}; }
  static Value written(const Value& value) { return value; }
  static Value written(const plan::Plan& stage) {
    Writer writer;
    writer.write_judged(stage);
    return Value(writer.take()).set("steps", writer.written(stage.steps));
  }
  template <class T>
    requires std::is_enum_v<T>
  static Value written(T word) {
    return {json_word(word)};
  }
  template <class T>
  Value written(const std::optional<T>& field) {
    return field ? written(*field) : Value();
  }
  template <class T>
  Value written(const std::vector<T>& fields) {
    ValueList list;
    list.reserve(fields.size());
    for (const T& field : fields) list.push_back(written(field));
    return {std::move(list)};
  }
  template <class T>
    requires std::is_class_v<T>
  Value written(const T& fields) {
    Writer writer;
    writer.system_key = system_key;
    describe(writer, fields);
    return {writer.take()};
  }

  ValueMap map_;
  LazyList steps_;
};

}  // namespace

std::string seal_of(const Value& document) {
  const auto* map = document.get<ValueMap>();
  return map == nullptr ? "" : sha256_hex(json_canonical(*map, "seal"));
}

std::string sealed_json(const plan::Plan& plan) {
  Writer writer;
  writer.required("kind", std::string("plan"));
  writer.required("format", std::string(kPlanFormat));
  writer.required("version", kPlanVersion);
  writer.write_judged(plan);
  ValueMap map = writer.take();
  std::string seal = sha256_hex(json_canonical(map, "seal", writer.steps()));
  const auto fingerprint = std::ranges::find(map, "fingerprint", &ValueMap::value_type::first);
  map.emplace(fingerprint == map.end() ? fingerprint : fingerprint + 1, "seal",
              Value(std::move(seal)));
  return json_indented(Value(std::move(map)), writer.steps());
}

}  // namespace ballast::report
