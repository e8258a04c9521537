// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/apply/unknown_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <functional>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "core/value_types.hpp"
#include "doc/access.hpp"
#include "doc/toml.hpp"
#include "fdb/backend/readers.hpp"
#include "kubectl/capture.hpp"
#include "repository/secrets.hpp"

namespace ballast::kubectl {
namespace {

using doc::Tree;
using operators::Schema;
using repo::has_placeholder;
using repo::Unknowns;

// An operator copies a value to other paths, so a field is known only by its last key. These mark
// the names that the user chooses.
constexpr char kVariableField = '$';  ///< an environment variable
constexpr char kSettingField = '=';   ///< an option, an annotation or a key of a configuration
constexpr const char* kKeyField = " key";

/// A shorter text can be part of other words, or a key of Kubernetes.
constexpr std::size_t kDistinctiveBytes = 8;

std::string field_of(const Tree& parent, const std::string& outer, const std::string& key) {
  if (key == "value" && parent.find("name") != nullptr)
    return kVariableField + text_at(parent, {"name"});
  const bool is_setting =
      outer.starts_with(kSettingField) || outer.starts_with("config") || outer == "annotations";
  return is_setting && !outer.starts_with("configMap") ? kSettingField + key : key;
}

/// A placeholder in the place of a number is not valid TOML.
std::string with_quoted_placeholders(const std::string& toml) {
  return joined(split(toml, '\n'), "\n", [](std::string_view line) {
    const std::size_t start = line.find('=') + 1;
    const std::string_view value = trimmed(line.substr(start));
    if (start == 0 || value.empty() || repo::first_placeholder(value) != value)
      return std::string(line);
    return fmt::format("{} \"{}\"", line.substr(0, start), value);
  });
}

/// TiDB Operator rewrites a configuration as TOML text, so only its settings can be compared.
Tree as_settings(const Tree& node, std::string_view field) {
  if (!node.as_string() || !repo::is_one_of(trimmed(field, "="), "config config-file proxy"))
    return node;
  return doc::parse_toml(with_quoted_placeholders(node.text())).value_or(node);
}

/// Null unless the text is a JSON object, as an annotation with the last applied spec is.
Tree embedded_object(const std::string& text) {
  auto parsed = text.starts_with("{\"") ? doc::parse_json(text, "").value_or(Objects()) : Objects();
  return parsed.size() == 1 ? std::move(parsed.front()) : Tree();
}

using TakeText = std::function<void(const std::string& field, const std::string& text)>;

void each_text(const Tree& node, const std::string& field, const TakeText& take) {
  for (const Tree& item : node.items()) each_text(item, field, take);
  for (const auto& [key, value] : node.entries()) {
    take(kKeyField, key);
    each_text(value, field_of(node, field, key), take);
  }
  if (!node.as_string()) return;

  const std::string& text = node.text();
  const Tree inner =
      repo::has_text(field, "last-applied") ? embedded_object(text) : as_settings(node, field);
  const std::size_t equals = text.find('=');
  if (inner.is_map()) {
    each_text(inner, repo::has_text(field, "last-applied") ? "" : "config", take);
  } else if (field == "command_line") {
    for (const std::string_view word : split(text, ' '))
      each_text(Tree::string(std::string(word)), "args", take);
  } else if (equals != std::string::npos &&
             (field == "customParameters" || (field == "args" && text.starts_with('-')))) {
    take(kSettingField + std::string(trimmed(text.substr(0, equals), "- ")),
         std::string(trimmed(text.substr(equals + 1))));
  } else {
    take(field, text);
  }
}

using Bindings = std::vector<std::pair<std::string, std::string>>;

/// What each placeholder of `pattern` stands for in `text`. Empty if the rest does not match.
Bindings bindings_in(std::string_view pattern, std::string_view text) {
  Bindings found;
  for (auto next = repo::first_placeholder(pattern); !next.empty();) {
    const std::string_view lead = pattern.substr(0, pattern.find(next));
    if (!text.starts_with(lead)) return {};
    text.remove_prefix(lead.size());
    pattern.remove_prefix(lead.size() + next.size());

    const std::string_view placeholder = std::exchange(next, repo::first_placeholder(pattern));
    const std::size_t end =
        next.empty() ? text.rfind(pattern) : text.find(pattern.substr(0, pattern.find(next)));
    if (end == std::string_view::npos) return {};
    found.emplace_back(placeholder, text.substr(0, end));
    text.remove_prefix(end);
  }
  return pattern == text ? found : Bindings();
}

/// Whether a placeholder stands for something else, unlike the variable of a shell script.
bool is_substituted(const Tree& manifest, const Tree& live) {
  std::set<std::string> texts;
  each_text(manifest, "", [&](const std::string&, const std::string& text) {
    if (has_placeholder(text)) texts.insert(text);
  });
  each_text(live, "", [&](const std::string&, const std::string& text) { texts.erase(text); });
  return !texts.empty();
}

/// A three-way merge that gives the unknown values of both revisions their live ones.
class LiveMerge {
 public:
  explicit LiveMerge(Unknowns unknowns) : unknowns_(unknowns) {}

  void merge(Tree& base, Tree& head, const Tree& live, const std::string& path) {
    if (base == live || live.is_null()) return;
    if (base.is_map() && head.is_map() && live.is_map()) return merge_maps(base, head, live, path);
    if (base.is_list() && head.is_list() && live.is_list())
      return merge_lists(base, head, live, path);

    const bool is_marked = has_placeholder(base.text());
    if (!(is_marked && base == head) && merge_settings(base, head, live, path)) return;
    if (!is_marked && !(base == head && may_be_unknown(live))) return;

    if (base == head) {
      if (!repo::has_text(base.text(), kStandIn)) append_once(kept, path);
      head = live;
    }
    for (const auto& [placeholder, value] : bindings_in(base.text(), live.text())) {
      if (repo::has_text(head.text(), placeholder))
        head = Tree::string(repo::replaced_all(head.text(), placeholder, value), head.place());
    }
    base = live;
  }

  Words kept;  ///< the fields of which it is only assumed that they do not change

 private:
  /// For a live value for which the base revision has no placeholder.
  [[nodiscard]] bool may_be_unknown(const Tree& live) const {
    return unknowns_ == Unknowns::AnyValue ||
           (unknowns_ == Unknowns::AnyText && has_placeholder(doc::emit_json(live)));
  }

  /// Returns false unless all three are configurations.
  bool merge_settings(Tree& base, Tree& head, const Tree& live, const std::string& path) {
    const std::string field = path.substr(path.rfind('.') + 1);
    Tree before = as_settings(base, field);
    Tree after = as_settings(head, field);
    const Tree running = as_settings(live, field);
    if (!before.is_map() || !after.is_map() || !running.is_map()) return false;

    merge_maps(before, after, running, path);
    for (const auto& [written, merged] : {std::pair(&base, &before), std::pair(&head, &after)}) {
      if (*merged == as_settings(*written, field)) continue;
      *written = written->is_map() ? *merged : Tree::string(doc::emit_toml(*merged));
      if (*merged == running) *written = live;
    }
    return true;
  }

  void merge_maps(Tree& base, Tree& head, const Tree& live, const std::string& path) {
    for (const Tree::Entry& entry : live.entries()) {
      const std::string& key = entry.first;
      for (Tree* side : {&base, &head}) {
        auto* unknown = find_where(side->entries(), [&](const Tree::Entry& own) {
          return live.find(own.first) == nullptr && !bindings_in(own.first, key).empty();
        });
        if (unknown != nullptr && side->find(key) == nullptr) unknown->first = key;
      }

      Tree before = doc::value_at(base, {key});
      Tree after = doc::value_at(head, {key});
      // Kubernetes and the deployer add metadata of their own.
      if (before.is_null() && !path.starts_with("spec")) continue;
      merge(before, after, entry.second, path.empty() ? key : path + "." + key);
      if (!before.is_null()) base.set(key, std::move(before));
      if (!after.is_null()) head.set(key, std::move(after));
    }
  }

  /// Items go by their names or their texts, and otherwise by their positions.
  static Tree* item_like(Tree& list, const Tree& other, std::size_t position) {
    const auto key_of = [](const Tree& item) { return item.text() + text_at(item, {"name"}); };
    const std::string key = key_of(other.items()[position]);
    if (key.empty()) return position < list.items().size() ? &list.items()[position] : nullptr;
    if (Tree* same = find_by(list.items(), key, key_of)) return same;
    return find_where(list.items(), [&](const Tree& item) {
      return !contains(other.items(), key_of(item), key_of) &&
             !bindings_in(key_of(item), key).empty();
    });
  }

  void merge_lists(Tree& base, Tree& head, const Tree& live, const std::string& path) {
    if (base == head && std::ranges::all_of(base.items(), &Tree::is_scalar) &&
        may_be_unknown(live)) {
      base = head = live;
      return append_once(kept, path);
    }

    for (std::size_t i = 0; i < live.items().size(); ++i) {
      const Tree& item = live.items()[i];
      Tree* before = item_like(base, live, i);
      Tree* after = item_like(head, live, i);
      const std::string item_path =
          fmt::format("{}[{}]", path, repo::first_of(text_at(item, {"name"}), std::to_string(i)));
      if (before != nullptr && after != nullptr) {
        merge(*before, *after, item, item_path);
      } else if (before == nullptr && after == nullptr && may_be_unknown(item)) {
        for (Objects* items : {&base.items(), &head.items()})
          items->insert(
              items->begin() + std::min(static_cast<std::ptrdiff_t>(i), std::ssize(*items)), item);
        append_once(kept, item_path);
      }
    }
  }

  Unknowns unknowns_;
};

const Tree& with_placeholders(const Manifest& manifest) {
  return manifest.unfilled ? *manifest.unfilled : manifest.object;
}

/// The FoundationDB operator replaces a volume unless it has the checksum of its template.
void add_volume_checksums(const Tree& live, LiveSecrets& secrets) {
  for (const auto& [name, process] : doc::entries_of(live.at({"spec", "processes"}))) {
    Tree claim = doc::value_at(process, {"volumeClaimTemplate", "spec"});
    const std::string checksum = fdb::volume_hash(&claim);
    secrets.conceal(claim);
    secrets.add_derived(checksum, fdb::volume_hash(&claim));
  }
}

/// Returns the fields that keep their live values.
Words keep_live_values(Manifest& base, Manifest& head, const Tree& live) {
  Tree before = with_placeholders(base);
  Tree after = with_placeholders(head);
  // If the change drops the unknown input of a chart, the values that it has set go too.
  LiveMerge merge(std::min(base.origin.unknowns, head.origin.unknowns));
  merge.merge(before, after, live, "");

  base.object = before;
  head.object = after;
  fill_unknown_values(base, after);
  fill_unknown_values(head, before);
  head.text = doc::emit_json(head.object) + "\n";
  if (head.previous) head.previous = base.object;
  return merge.kept;
}

/// Gives the placeholders of one spec values that their fields accept.
class PlaceholderFiller {
 public:
  PlaceholderFiller(repo::Origin& origin, bool is_fdb) : origin_(origin), is_fdb_(is_fdb) {}

  /// `other` is the same field in the other revision, and `schema` may be null.
  void fill(Tree& node, const std::string& key, const Tree& other, const Schema* schema) {
    if (key == "config" && has_placeholder(node.text()))
      node = Tree::string(with_quoted_placeholders(node.text()), node.place());
    // These take any text, and a shell or the operator may expand it.
    if (repo::is_one_of(key, "annotations args command env") ||
        (key == "customParameters" && origin_.unknowns == Unknowns::None))
      return;

    if (node.is_list()) fill_list(node, key, other, schema == nullptr ? nullptr : schema->element);
    if (node.is_map()) fill_map(node, key, other, schema);
    if (has_placeholder(node.text())) fill_value(node, key, other, schema);
  }

 private:
  void fill_list(Tree& list, const std::string& key, const Tree& other, const Schema* element) {
    for (std::size_t i = 0; i < list.items().size(); ++i) {
      Tree& item = list.items()[i];
      if (item.is_null()) continue;
      fill(item, key, doc::or_null(i < other.items().size() ? &other.items()[i] : nullptr),
           element);
      if (item.is_null() && element != nullptr) item = any_value(*element);
    }
  }

  /// For a field without a default.
  static Tree any_value(const Schema& schema) {
    using enum Schema::Type;
    if (schema.type == String) return Tree::string(std::string(split(schema.choices, '|').front()));
    if (schema.type == Boolean) return Tree::boolean(false);
    if (schema.type == List) return Tree::list();
    return schema.type == Map || schema.type == Object ? Tree::map() : Tree::integer(1);
  }

  void fill_map(Tree& map, const std::string& key, const Tree& other, const Schema* schema) {
    Words unset;
    for (auto& [name, value] : map.entries()) {
      if (value.is_null()) continue;
      fill(value, key == "processCounts" ? "replicas" : name, doc::value_at(other, {name}),
           schema == nullptr ? nullptr : schema->find(name));
      if (!value.is_null() || schema == nullptr) continue;

      const Schema::Field* field = find_by(schema->fields, name, &Schema::Field::name);
      if (field != nullptr && field->is_required) {
        value = any_value(*field->schema);
      } else {
        unset.push_back(name);
      }
    }
    for (const std::string& name : unset) map.erase(name);
  }

  /// None if any name is valid. Null stands for the default of the field.
  [[nodiscard]] std::optional<Tree> typical_value(const std::string& key,
                                                  const Schema* schema) const {
    static constexpr auto kSizes = std::to_array<std::pair<std::string_view, const char*>>(
        {{"storage", "100Gi"}, {"storageSize", "100Gi"}, {"memory", "16Gi"}, {"cpu", "4"}});
    using enum Schema::Type;
    const Schema::Type type = schema == nullptr ? Any : schema->type;
    if (key == "replicas") return Tree::integer(3);
    if (key == "version" && is_fdb_) return Tree::string("7.3.63");
    if (const auto* size = find_by(kSizes, key, &decltype(kSizes)::value_type::first);
        size != nullptr && type != Integer)
      return Tree::string(size->second);

    const bool takes_names =
        type == Any || key == "config" || (type == String && schema->choices.empty());
    return takes_names ? std::nullopt : std::optional(Tree());
  }

  void fill_value(Tree& node, const std::string& key, const Tree& other, const Schema* schema) {
    const std::optional<Tree> typical = typical_value(key, schema);
    const std::string name = repo::with_valid_names(node.text());
    if (!typical && name == node.text()) return;
    const std::string placeholder(repo::first_placeholder(node.text()));
    const std::string what = "the value of " + (placeholder.starts_with('$') ? placeholder : key);
    append_once(origin_.unfollowed, what);

    if (!typical) {
      node = Tree::string(name, node.place());
      return;
    }
    origin_.opaque[what] += key + node.text();
    node = other.is_null() || has_placeholder(doc::emit_json(other)) ? *typical : other;
  }

  repo::Origin& origin_;
  bool is_fdb_;
};

}  // namespace

void LiveSecrets::add_written(const Tree& manifest) {
  assert(secrets_.empty());
  written_text_ += doc::emit_json(manifest);
  each_text(manifest, "", [&](const std::string& field, const std::string& text) {
    written_[field].insert(text);
  });
}

void LiveSecrets::add_live(const Tree& object, const Tree& manifest) {
  written_text_ += " " + object_namespace(object);
  const auto add = [&](const std::string& field, const std::string& text) {
    add_value(field, text);
  };
  each_text(doc::value_at(object, {"spec"}), "", add);
  for (const char* part : {"labels", "annotations"}) {
    for (const auto& [key, value] : doc::entries_of(manifest.at({"metadata", part})))
      each_text(doc::value_at(object, {"metadata", part, key}), field_of({}, part, key), add);
  }
}

void LiveSecrets::add_value(const std::string& field, const std::string& text) {
  const std::set<std::string>& written = written_[field];
  if (written.contains(text)) return;
  for (const std::string& pattern : written) {
    const Bindings bindings = bindings_in(pattern, text);
    for (const auto& [placeholder, value] : bindings) {
      if (value != placeholder) add_secret(field, value);
    }
    if (!bindings.empty()) return;
  }

  // Operators and their tools write these, and the planners need them.
  if (field == kKeyField || repo::is_one_of(field, "name seedConnectionString") ||
      field.starts_with("processGroupsToRemove") || text.starts_with("pingcap/"))
    return;
  add_secret(field, field == "image" ? split_image_name(text).untagged() : text);
}

void LiveSecrets::add_secret(const std::string& field, const std::string& text) {
  // A plan depends on counts, sizes, versions and choices, but not on environment variables.
  const bool is_variable = field.starts_with(kVariableField);
  const bool is_amount = repo::is_one_of(field, "version cpu memory storage storageSize");
  const bool is_needed = is_plain_value(text) || (is_amount && is_typed_value(field, text));
  if (text.empty() || repo::has_text(text, kStandIn) || (is_needed && !is_variable)) return;

  // Everywhere else, a password such as "tikv" has another meaning.
  const bool is_ambiguous = is_needed || repo::has_name(written_text_, text) ||
                            text.size() < (is_variable ? kDistinctiveBytes : 3);
  if (is_ambiguous && !is_variable) return;
  if (is_variable || field.starts_with(kSettingField)) fields_.insert(field);

  const std::string scope = is_ambiguous ? field : "";
  const Secret* known = find_by(secrets_, text, &Secret::text);
  if (known != nullptr && (known->field.empty() || known->field == scope)) return;
  const std::string stand_in =
      known != nullptr ? known->stand_in : fmt::format("{}live-{}", kStandIn, secrets_.size() + 1);

  // A string of TOML has the same escapes as one of JSON.
  const std::string json = doc::emit_json(Tree::string(text));
  for (const std::string& spelling : std::set{text, json.substr(1, json.size() - 2)})
    secrets_.push_back({spelling, stand_in, scope});
  std::ranges::stable_sort(secrets_, std::greater(),
                           [](const Secret& secret) { return secret.text.size(); });
}

void LiveSecrets::add_derived(const std::string& text, const std::string& replacement) {
  if (text != replacement) secrets_.insert(secrets_.begin(), {text, replacement});
}

std::string LiveSecrets::concealed(const std::string& text, const std::string& field) const {
  std::string result;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view rest = std::string_view(text).substr(at);
    const Secret* found = find_where(secrets_, [&](const Secret& secret) {
      if (!rest.starts_with(secret.text)) return false;
      if (!secret.field.empty()) return secret.field == field;
      return secret.text.size() >= kDistinctiveBytes ||
             (field != kKeyField && is_whole_word(text, at, secret.text.size()));
    });

    const bool is_stand_in = rest.starts_with(kStandIn);
    if (found != nullptr && !is_stand_in) {
      result += found->stand_in;
      at += found->text.size();
    } else {
      const std::string_view kept = is_stand_in ? repo::first_placeholder(rest) : rest.substr(0, 1);
      assert(!kept.empty());
      result += kept;
      at += kept.size();
    }
  }
  return result;
}

void LiveSecrets::conceal(Tree& node, const std::string& field) const {
  if (secrets_.empty()) return;
  if (node.is_list()) {
    for (Tree& item : node.items()) conceal(item, field);
  } else if (node.is_map()) {
    for (auto& [key, value] : node.entries()) {
      conceal(value, field_of(node, field, key));
      key = concealed(key, kKeyField);
    }
  } else if (node.as_string()) {
    const std::string text = concealed(node.text(), field);
    const Tree embedded = embedded_object(text);
    Tree inner = embedded;
    conceal(inner);
    node = Tree::string(inner == embedded ? text : doc::emit_json(inner), node.place());
  }
}

void LiveSecrets::conceal_inputs(CapturedInputs& inputs) {
  if (secrets_.empty()) return;
  for (const auto& [file, input] : inputs) {
    each_text(input.document, "", [&](const std::string& field, const std::string& text) {
      if (fields_.contains(field)) add_value(field, text);
    });
  }

  for (auto& [file, input] : inputs) {
    // A CRD has no value of the cluster, and its words must stay.
    if (file == kCrdFile) continue;
    conceal(input.document);
    input.response.clear();
  }
}

void resolve_unknown_values(const Options& options, Capture& capture) {
  if (options.is_offline) return;
  const auto name_of = [](const Manifest& manifest) { return qualified_name(manifest.object); };
  std::vector<Manifest> written = capture.base;
  append_all(written, capture.manifests);
  for (const Manifest& manifest : written) capture.secrets.add_written(with_placeholders(manifest));

  std::set<std::string> affected;
  for (const Manifest& manifest : written) {
    const Tree* live = find_by(capture.current, name_of(manifest), qualified_name);
    // Outside a comparison, the user applies a named file as it is.
    if (live == nullptr || (manifest.origin.is_given && !options.compares()) ||
        (manifest.origin.unknowns == Unknowns::None &&
         !is_substituted(with_placeholders(manifest), *live)))
      continue;
    capture.secrets.add_live(*live, manifest.object);
    affected.insert(name_of(manifest));
  }
  if (affected.empty()) return;

  Words kept;
  for (Tree& live : capture.current) {
    add_volume_checksums(live, capture.secrets);
    capture.secrets.conceal(live);
    Manifest* head = find_by(capture.manifests, qualified_name(live), name_of);
    if (head == nullptr || !affected.contains(qualified_name(live))) continue;
    Manifest same = *head;
    Manifest* base = find_by(capture.base, qualified_name(live), name_of);
    append_all(kept, keep_live_values(base != nullptr ? *base : same, *head, live));
  }
  if (!kept.empty())
    capture.assume("A-NOT-RENDERED",
                   visible("the deployment keeps the live values of " + listed(kept)));
}

void fill_unknown_values(Manifest& manifest, const Tree& other) {
  if (manifest.origin.is_given || !has_placeholder(doc::emit_json(manifest.object))) return;
  // The deployer removes this when it decrypts the manifest.
  const bool is_encrypted = manifest.object.erase("sops");
  manifest.unfilled = manifest.object;
  const std::string kind = text_at(manifest.object, {"kind"});
  if (Tree* spec = manifest.object.find("spec"); spec != nullptr && spec->is_map()) {
    PlaceholderFiller(manifest.origin, kind == "FoundationDBCluster")
        .fill(*spec, "", doc::value_at(other, {"spec"}), &operators::schema_named(kind));
  }
  if (is_encrypted || manifest.object != manifest.unfilled)
    manifest.text = doc::emit_json(manifest.object) + "\n";
}

}  // namespace ballast::kubectl
