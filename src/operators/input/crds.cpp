// SPDX-License-Identifier: BSD-2-Clause
// Reads the schemas of data/operators and those of the user's CRDs.
#include "operators/input/crds.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <deque>
#include <limits>
#include <mutex>
#include <stdexcept>

#include "core/contains.hpp"
#include "core/embedded.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "operator_releases.inc"

namespace ballast::operators {

/// Builds schemas from OpenAPI, and owns them. An invalid node causes an exception.
class SchemaStore {
 public:
  using Json = nlohmann::json;

  SchemaStore() = default;
  /// Only a built-in file has named types, so the user's CRD cannot have cycles.
  explicit SchemaStore(std::string_view file) : types_(Json::parse(file)) {}

  /// Null if the file has no such type.
  const Schema* named(const std::string& name) {
    if (!types_.contains(name)) return nullptr;
    const Schema*& known = named_[name];
    if (known == nullptr) known = read(types_.at(name));
    return known;
  }

  const Schema* read(const Json& node) {
    using Type = Schema::Type;
    if (node.is_string() && !types_.is_null()) return referenced(node.get<std::string>());
    if (!node.is_object()) throw std::invalid_argument("expected a mapping, found " + node.dump());
    if (node.value("x-kubernetes-int-or-string", false)) {
      const bool is_quantity =
          node.value("format", "") == "quantity" || node.value("pattern", "").contains("KMGTPE");
      return keep({is_quantity ? Type::Quantity : Type::IntOrString});
    }
    const std::string type = node.value("type", "");
    if (type.empty() || node.value("x-kubernetes-preserve-unknown-fields", false)) return keep({});
    Schema* schema = read_type(type, node);
    schema->constraints = read_constraints(node);
    return schema;
  }

  /// If the types differ, `base` wins, because the planners' readers depend on it.
  const Schema* merged(const Schema* base, const Schema* added) {
    if (base == added || base->type != added->type) return base;
    if (base->type != Schema::Type::Object && base->element == nullptr) return added;
    const Schema*& known = merged_[{base, added}];
    if (known != nullptr) return known;
    Schema both = *base;
    both.constraints = added->constraints;
    if (added->element != nullptr && base->element != nullptr)
      both.element = merged(base->element, added->element);
    for (Schema::Field field : added->fields) {
      if (const Schema* old = base->find(field.name)) field.schema = merged(old, field.schema);
      put(both, field);
    }
    return known = keep(std::move(both));
  }

 private:
  Schema* keep(Schema schema) { return &schemas_.emplace_back(std::move(schema)); }

  Schema* read_type(const std::string& type, const Json& node) {
    using Type = Schema::Type;
    if (type == "object") return read_object(node);
    if (type == "array") return keep({.type = Type::List, .element = read(node.at("items"))});
    if (type == "integer") return read_integer(node);
    if (type == "string") return read_string(node);
    if (type == "boolean") return keep({Type::Boolean});
    if (type == "number") return keep({Type::Number});
    throw std::invalid_argument("unknown type " + ballast::quoted(type));
  }

  Constraints read_constraints(const Json& node) {
    Constraints found;
    for (const auto& [key, value] : node.get_ref<const Json::object_t&>()) {
      if (key == "minLength" || key == "minItems" || key == "minProperties")
        value.get_to(found.least_size);
      if (key == "maxLength" || key == "maxItems" || key == "maxProperties")
        value.get_to(found.most_size);
      if (key == "pattern") value.get_to(found.pattern);
      if (key == "x-expected") value.get_to(found.pattern_in_words);
      if (key == "format") value.get_to(found.format);
      if (key == "default" && value.is_string()) value.get_to(found.default_text);
      if (key == "x-kubernetes-list-type") found.is_set = value == "set";
      if (key == "x-kubernetes-list-map-keys") value.get_to(found.item_keys);
      if (key == "x-keys") found.key = read(value);
      if (key != "x-kubernetes-validations") continue;
      for (const Json& rule : value) found.rules.push_back(rule.at("rule").get<std::string>());
    }
    return found;
  }

  static void put(Schema& object, const Schema::Field& field) {
    Schema::Field* old = find_by(object.fields, field.name, &Schema::Field::name);
    (old != nullptr ? *old : object.fields.emplace_back()) = field;
  }

  /// A type of this file, or a path from a kind, such as "TidbCluster/tolerations/*".
  const Schema* referenced(const std::string& path) {
    if (const Schema* own = named(path)) return own;
    const auto keys = split(path, '/');
    const Schema* schema = &schema_named(keys.at(0));
    if (schema->type == Schema::Type::Any) schema = nullptr;
    for (std::size_t i = 1; i < keys.size() && schema != nullptr; ++i)
      schema = keys[i] == "*" ? schema->element : schema->find(keys[i]);
    if (schema == nullptr) throw std::logic_error("data/operators has no type " + path);
    return schema;
  }

  Schema* read_integer(const Json& node) {
    const std::int64_t most = node.value("format", "") == "int32"
                                  ? std::numeric_limits<std::int32_t>::max()
                                  : std::numeric_limits<std::int64_t>::max();
    const auto bound = [&](const char* key, std::int64_t widest) {
      const double value = node.value(key, 0x1p63);
      return value > -0x1p63 && value < 0x1p63 ? static_cast<std::int64_t>(value) : widest;
    };
    return keep({Schema::Type::Integer, bound("minimum", -most - 1), bound("maximum", most)});
  }

  Schema* read_string(const Json& node) {
    std::vector<std::string> choices;
    for (const Json& choice : node.value("enum", Json())) {
      if (!choice.is_null()) choices.push_back(choice.get<std::string>());
    }
    return keep({.type = Schema::Type::String, .choices = texts_.emplace_back(join(choices, "|"))});
  }

  Schema* read_object(const Json& node) {
    if (const auto values = node.find("additionalProperties"); values != node.end()) {
      if (!values->is_boolean()) return keep({.type = Schema::Type::Map, .element = read(*values)});
      if (values->get<bool>()) return keep({});
    }
    Schema object{Schema::Type::Object};
    if (node.contains("x-extends")) object.fields = read(node.at("x-extends"))->fields;
    if (node.contains("properties")) {
      const auto required = node.value("required", std::vector<std::string>());
      for (const auto& [name, field] : node.at("properties").get_ref<const Json::object_t&>())
        put(object, {texts_.emplace_back(name), read(field),
                     contains(required, name) && !field.contains("default")});
    }
    if (node.value("x-or-list", false)) object.element = keep(object);
    return keep(std::move(object));
  }

  Json types_;
  std::map<std::string, const Schema*> named_;
  std::map<std::pair<const Schema*, const Schema*>, const Schema*> merged_;
  // A deque does not move its elements.
  std::deque<Schema> schemas_;
  std::deque<std::string> texts_;
};

namespace releases {
using Release = std::array<int, 3>;
using namespace ballast::releases;

namespace {
struct Operator {
  std::string_view name;
  Release recorded;
  Release newest;
  Release first_with_same_fields{};  ///< older releases have fields that were removed since

  [[nodiscard]] std::string file(const Release& release) const {
    return fmt::format("{}-{}", name, fmt::join(release, "."));
  }
};
}  // namespace
}  // namespace releases

namespace {

std::optional<releases::Operator> operator_of_kind(std::string_view kind) {
  if (kind == "FoundationDBCluster")
    return {{"fdb", releases::fdb::kRecorded, releases::fdb::kNewest, releases::fdb::kNewDefaults}};
  if (kind == "TidbCluster")
    return {{"tidb", releases::tidb1::kRecorded, releases::tidb1::kNewest}};
  if (kind == "Cluster" || (kind.ends_with("Group") && kind != "Group"))
    return {{"tidb", releases::tidb2::kRecorded, releases::tidb2::kNewest}};
  return std::nullopt;
}

/// A file is parsed when one of its types is first needed.
const Schema& built_in_schema(const std::string& file, std::string_view name) {
  static const Schema kAnything;
  static std::map<std::string, SchemaStore> stores;
  static std::recursive_mutex mutex;
  const std::scoped_lock lock(mutex);
  const std::string_view text = embedded::content(embedded::kOperatorFiles, file + ".json");
  const Schema* found = stores.try_emplace(file, text).first->second.named(std::string(name));
  return found != nullptr ? *found : kAnything;
}

}  // namespace

const Schema& schema_named(std::string_view name) {
  if (const auto owner = operator_of_kind(name))
    return built_in_schema(owner->file(owner->recorded), name);
  return built_in_schema(name.ends_with("Mapping") ? "tidb-config" : "other", name);
}

bool has_field(const Schema& schema, std::span<const std::string> keys) {
  if (keys.empty() || schema.type == Schema::Type::Any) return true;
  if (schema.type == Schema::Type::List) return has_field(*schema.element, keys);
  const Schema* inner = schema.find(keys.front());
  return inner != nullptr && has_field(*inner, keys.subspan(1));
}

bool is_operator_crd(const doc::Tree& object) {
  return text_at(object, {"kind"}) == "CustomResourceDefinition" &&
         contains(std::array{"apps.foundationdb.org", "pingcap.com", "core.pingcap.com"},
                  text_at(object, {"spec", "group"})) &&
         operator_of_kind(text_at(object, {"spec", "names", "kind"}));
}

std::vector<UnknownField> Crd::rejected_fields(doc::Tree before, doc::Tree after,
                                               const std::string& path) const {
  if (is_newer) return {};
  const auto known = prune(before, *spec, path);
  auto found = prune(after, *spec, path);
  std::erase_if(found, [&](const UnknownField& field) {
    if (is_older && !field.path.contains("Template.")) return true;
    // A new value of a recorded field would get steps that never happen.
    const bool is_planned = has_field(*recorded, field.keys);
    return std::ranges::any_of(known, [&](const UnknownField& old) {
      return old.keys == field.keys && (!is_planned || old.value == field.value);
    });
  });
  return found;
}

Crds::Crds() : store_(std::make_shared<SchemaStore>()) {}

Status Crds::add(const doc::Tree& object) {
  if (!is_operator_crd(object)) return {};
  const std::string kind = text_at(object, {"spec", "names", "kind"});
  for (const doc::Tree& version : items_of(object.at({"spec", "versions"}))) {
    const doc::Tree* spec = version.at({"schema", "openAPIV3Schema", "properties", "spec"});
    if (spec == nullptr) continue;
    try {
      const Schema* schema = store_->read(nlohmann::json::parse(doc::emit_json(*spec)));
      // A CRD that accepts everything does not say which fields the operator reads.
      if (!schema->fields.empty())
        own_[{text_at(object, {"spec", "group"}) + "/" + text_at(version, {"name"}), kind}] =
            schema;
    } catch (const std::exception& error) {
      std::string_view cause = error.what();
      if (cause.starts_with("[json.")) cause.remove_prefix(cause.find(' ') + 1);
      return fail(fmt::format("the CRD of {} has an invalid schema: {:.200}", kind, cause),
                  spec->key_place());
    }
  }
  return {};
}

Crd Crds::of(const doc::Tree& object) const {
  const std::string kind = text_at(object, {"kind"});
  const std::string version = text_at(object, {"apiVersion"});
  const Schema* recorded = &schema_named(kind);
  Crd crd{.spec = recorded, .recorded = recorded, .is_older = version.ends_with("/v1beta1")};
  if (const auto own = own_.find({version, kind}); own != own_.end()) {
    crd.spec = own->second;
  } else if (const auto owner = operator_of_kind(kind)) {
    crd.spec = &built_in_schema(owner->file(owner->newest), kind);
    const auto release = split_version(release_);
    crd.is_newer = release && release->numbers > owner->newest;
    crd.is_older = crd.is_older || (release && release->numbers < owner->first_with_same_fields);
  }
  return crd;
}

const Schema& Crds::extended(const Schema* base, const doc::Tree& object) {
  const Crd crd = of(object);
  return crd.spec == crd.recorded ? *base : *store_->merged(base, crd.spec);
}

}  // namespace ballast::operators
