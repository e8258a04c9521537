// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/core/words.hpp"
#include "ballast/doc/merge.hpp"
#include "ballast/kube/object.hpp"
#include "ballast/operators/input/missing.hpp"
#include "ballast/tidb/backend/spec_reader.hpp"

#include <fmt/format.h>

#include "../field_reader.hpp"
#include "../manifests/manifests.hpp"
#include "ballast/core/find.hpp"
#include "ballast/tidb/backend/blocks.hpp"
#include <algorithm>
#include <map>

namespace ballast::tidb {

namespace {

using doc::Tree;

class Resolver {
 public:
  Resolver(const Documents& side, const SpecOptions& options, Diagnostics& errors,
           std::vector<Remark>& remarks)
      : side_(side), options_(options), errors_(errors), remarks_(remarks) {}

  RawCluster resolve() {
    if (side_.kind == Documents::Kind::Values) {
      result_.form = Form::Values;
      result_.root = &side_.values;
      result_.name = text_of(side_.values.find("clusterName"));
      if (result_.name.empty()) result_.name = options_.cluster;
      result_.ns = options_.ns;
      if (result_.name.empty()) {
        operators::add_missing(errors_,
                               {"E010", "-", "the cluster name is unknown", "; give --cluster"},
                               side_.values, "clusterName");
      }
      for (const Component c : kComponents) component(c, "");
    } else if (side_.kind == Documents::Kind::Cluster) {
      objects();
    }
    check_name("cluster name", result_.name);
    check_name("namespace", result_.ns);
    return std::move(result_);
  }

 private:
  /// Those of objects are checked while documents are read; here come options and values files.
  void check_name(std::string_view what, const std::string& name) {
    if (name.empty() || kube::is_object_name(name)) return;
    errors_.add("E010", "-",
                fmt::format(R"({} {}: lower case letters, digits, "-" and "." were expected)", what,
                            quoted(name)));
  }

  void objects() {
    const Tree* main = choose();
    if (main == nullptr) return;
    result_.object = main;
    result_.root = main->find("spec");
    result_.form = Form::Single;
    result_.name = object_name_of(*main);
    result_.ns = namespace_of_object(*main);
    if (result_.ns.empty()) result_.ns = options_.ns;
    if (result_.name.empty()) {
      operators::add_missing_at(
          errors_, {"E010", "-", "the cluster name is unknown", ", metadata.name is missing"},
          *main, {"metadata", "name"});
    }
    for (const Component c : kComponents) component(c, "spec.");
    optional_components(*result_.root, std::nullopt);
    for (const Tree& other : side_.objects) {
      if (&other != main && !result_.name.empty() && joined_cluster(other) == result_.name)
        heterogeneous(other);
    }
  }

  const Tree* choose() {
    std::vector<const Tree*> mains;
    for (const Tree& object : side_.objects) {
      if (is_asked_for(object) && (joined_cluster(object).empty() || !is_part(side_, object)))
        mains.push_back(&object);
    }
    if (mains.size() == 1) return mains.front();
    errors_.add("E010", "-",
                mains.empty() ? nothing_asked_for()
                : object_name_of(*mains[0]) == object_name_of(*mains[1])
                    ? "several TidbClusters have this name; select one with --namespace"
                    : "there are several clusters; select one with --name",
                mains.empty() ? side_.objects.front().place() : mains[1]->place());
    return nullptr;
  }

  bool is_asked_for(const Tree& object) const {
    const std::string ns = namespace_of_object(object);
    return (options_.object_name.empty() || object_name_of(object) == options_.object_name) &&
           (options_.ns.empty() || ns.empty() || ns == options_.ns);
  }

  std::string name_hint(const std::string& name) const {
    const auto names = mapped(side_.objects, object_name_of);
    return did_you_mean(name, std::vector<std::string_view>(names.begin(), names.end()));
  }

  std::string nothing_asked_for() const {
    const std::string& name = options_.object_name;
    std::string text = "no TidbCluster";
    if (!name.empty()) text += fmt::format(" is called {}", quoted(name));
    if (!options_.ns.empty()) text += fmt::format(" in namespace {}", quoted(options_.ns));
    const Tree* part = find_by(side_.objects, name, object_name_of);
    if (part == nullptr) return text + name_hint(name);
    const std::string whole = joined_cluster(*part);
    return whole.empty() ? text
                         : fmt::format("{} is part of the cluster {}; give that name", quoted(name),
                                       quoted(whole));
  }

  void component(Component c, const std::string& prefix) {
    const Tree* node = find_block(*result_.root, c);
    const std::string path = fmt::format("{}{}", prefix, name_of(c));
    const std::string plural = fmt::format("{}s", name_of(c));
    const Tree* more = prefix.empty() ? nullptr : result_.root->find(plural);
    if (node == nullptr && more == nullptr) return;
    result_.given[index_of(c)] = true;
    names_.clear();
    if (node != nullptr && node->is_list() && !prefix.empty()) {
      result_.form = Form::List;
      list_form(c, *node, path);
    } else if (node != nullptr && node->is_map()) {
      mapping_form(c, *node, path);
    } else if (node != nullptr) {
      errors_.add("E011", path,
                  prefix.empty() ? "must be a mapping" : "must be a mapping or a list",
                  node->place());
    }
    if (more != nullptr) merged_form(c, *more, fmt::format("{}{}", prefix, plural), node);
  }

  /// These components have exactly one set per TidbCluster. `part` is the name of a heterogeneous
  /// TidbCluster, or none for the main one.
  void optional_components(const Tree& spec, const std::optional<std::string>& part) {
    check_microservices(spec);
    for (const ComponentRow& row : kComponentTable) {
      const Tree* block = row.is_optional ? find_block(spec, row.component) : nullptr;
      // The operator runs the PD microservices only if PD is in microservice mode.
      if (block == nullptr || (!row.list_key.empty() && text_of(spec.at({"pd", "mode"})) != "ms"))
        continue;
      const std::string path = row.list_key.empty()
                                   ? fmt::format("spec.{}", row.name)
                                   : fmt::format("spec.{}[{}]", row.list_key, row.name);
      if (const Tree* extra = block->find("extra")) {
        errors_.add(
            "E013", path,
            fmt::format("{} cannot have extra sets; use a heterogeneous TidbCluster", row.title),
            extra->place());
      } else {
        single_set(row.component, *block, path, spec, part);
      }
    }
  }

  RawSet& add(Component c, std::string_view name, const std::string& path, Tree element) {
    const bool is_chart = side_.kind == Documents::Kind::Values;
    return result_.sets.emplace_back(
        RawSet{c, std::string(name), path, std::move(element), false, is_chart, nullptr, ""});
  }

  void single_set(Component c, const Tree& block, const std::string& path, const Tree& spec,
                  const std::optional<std::string>& part) {
    if (!block.is_map()) return errors_.add("E011", path, "must be a mapping", block.place());
    if (!row_of(c).is_optional) result_.given[index_of(c)] = true;
    RawSet& set = add(c, part ? *part : kDefaultSet, path, block);
    if (!part) return;
    set.root = &spec;
    set.statefulset = fmt::format("{}-{}", *part, name_of(c));
  }

  /// Calls `visit(name, path, element)` for each element of `list` that has a valid name.
  template <class Visit>
  void each_named(const Tree& list, const std::string& path, bool may_be_default, Visit visit) {
    if (!list.is_list()) return errors_.add("E011", path, "must be a list", list.place());
    for (std::size_t i = 0; i < list.items().size(); ++i) {
      const std::string where = fmt::format("{}[{}]", path, i);
      if (const auto name = checked_name(list.items()[i], where, may_be_default))
        visit(*name, where, list.items()[i]);
    }
  }

  void check_microservices(const Tree& spec) {
    const Tree* list = spec.find("pdms");
    if (list == nullptr || list->is_null()) return;
    if (!list->is_list()) errors_.add("E011", "spec.pdms", "must be a list", list->place());
    for (const Tree& item : list->items()) {
      const auto component = component_named(text_of(item.find("name")));
      if (!component || find_block(spec, *component) != &item)
        errors_.add("E004", "spec.pdms", "each element needs its own name, tso or scheduling",
                    item.place());
    }
  }

  /// A mapping, and with it the extra sets that inherit from it.
  void mapping_form(Component c, const Tree& node, const std::string& path) {
    Tree base = node;
    erase_keys(&base, "extra name");
    names_.emplace(kDefaultSet, path);
    add(c, kDefaultSet, path, base);
    const Tree& extra = value_at(node, {"extra"});
    if (extra.is_null()) return;
    erase_keys(base.find("service"), "mysqlNodePort statusNodePort loadBalancerIP");
    each_named(extra, path + ".extra", false, [&](auto& name, auto& where, const Tree& item) {
      if (const Tree* inner = item.find("extra"))
        return errors_.add("E012", where, "extra inside extra is not allowed", inner->place());
      Tree own = item;
      own.erase("name");
      RawSet& set = add(c, name, where, doc::merged(base, own));
      set.inherits_replicas = item.find("replicas") == nullptr;
      // The place of the element itself: what is missing in it is missing there.
      set.element.set("name", *item.find("name"));
    });
  }

  void list_form(Component c, const Tree& list, const std::string& path) {
    const std::size_t first = result_.sets.size();
    bool has_default = false;
    each_named(list, path, true, [&](auto& name, auto& where, const Tree& item) {
      if (const Tree* extra = item.find("extra"))
        return errors_.add("E013", where, "`extra` is not allowed in a list element",
                           extra->place());
      has_default = has_default || name == kDefaultSet;
      add(c, name, where, item).image_required = true;
    });
    if (!has_default && !list.items().empty()) {
      remarks_.push_back(
          {"W-NO-DEFAULT", path, fmt::format("no set of {} is called \"default\"", name_of(c))});
    }
    std::stable_partition(result_.sets.begin() + static_cast<std::ptrdiff_t>(first),
                          result_.sets.end(),
                          [](const RawSet& set) { return set.name == kDefaultSet; });
  }

  void merged_form(Component c, const Tree& more, const std::string& path, const Tree* single) {
    if (single != nullptr && single->is_map() && single->find("extra") != nullptr) {
      errors_.add("E013", path,
                  fmt::format("`extra` and `{}s` cannot be used together", name_of(c)),
                  more.place());
      return;
    }
    if (more.is_list() && result_.form == Form::Single) result_.form = Form::Merged;
    each_named(more, path, false, [&](auto& name, auto& where, const Tree& item) {
      add(c, name, where, item).image_required = true;
    });
  }

  void heterogeneous(const Tree& object) {
    result_.form = Form::Hetero;
    const std::string name = object_name_of(object);
    const Tree& spec = *object.find("spec");
    optional_components(spec, name.empty() ? std::nullopt : std::optional(name));
    for (const Component c : kComponents) {
      if (const Tree* block = find_block(spec, c))
        single_set(c, *block, fmt::format("spec.{}", name_of(c)), spec, name);
    }
  }

  std::optional<std::string> checked_name(const Tree& item, const std::string& path,
                                          bool may_be_default) {
    const Tree* node = item.find("name");
    const auto reject = [&](const char* code, std::string message) {
      errors_.add(code, path, std::move(message), (node == nullptr ? item : *node).place());
      return std::nullopt;
    };
    if (!item.is_map()) return reject("E011", "must be a mapping");
    if (node == nullptr || node->is_null()) {
      operators::add_missing(errors_, {"E002", path, "name is missing", ""}, item, "name");
      return std::nullopt;
    }
    const std::string name = text_of(node);
    if (name == kDefaultSet && !may_be_default)
      return reject("E003", "the name \"default\" is reserved for the component's main set");
    if (!is_dns_label(name)) return reject("E004", invalid_name(name, 63));
    if (name == "peer") return reject("E006", "the name \"peer\" is reserved");
    const auto [other, is_new] = names_.emplace(name, path);
    if (!is_new) return reject("E001", name_in_use(name, other->second));
    return name;
  }

  const Documents& side_;
  const SpecOptions& options_;
  Diagnostics& errors_;
  std::vector<Remark>& remarks_;
  RawCluster result_;
  std::map<std::string, std::string> names_;
};

}  // namespace

RawCluster resolve_sets(const Documents& side, const SpecOptions& options, Diagnostics& errors,
                        std::vector<Remark>& remarks) {
  return Resolver(side, options, errors, remarks).resolve();
}

}  // namespace ballast::tidb
