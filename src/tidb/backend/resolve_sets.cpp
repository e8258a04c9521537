// SPDX-License-Identifier: BSD-2-Clause
#include "core/strings.hpp"
#include "doc/edit.hpp"
#include "kube/object.hpp"
#include "tidb/backend/readers.hpp"

#include <fmt/format.h>

#include "core/find.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/manifests.hpp"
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
    if (is_chart()) {
      result_.form = Form::Values;
      result_.root = &side_.values;
      const FieldReader values(result_.root, "", errors_);
      result_.name = values.string("clusterName", options_.cluster);
      result_.ns = options_.ns;
      if (result_.name.empty())
        values.missing("E010", {"clusterName"}, "the cluster name is unknown", "; give --cluster");
      for (const Component c : kComponents) component(c, values);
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
    const FieldReader object(main, "", errors_);
    if (result_.name.empty()) {
      object.missing("E010", {"metadata", "name"}, "the cluster name is unknown",
                     ", metadata.name is missing");
    }
    const FieldReader spec = object.child("spec");
    for (const Component c : kComponents) component(c, spec);
    optional_components(spec, std::nullopt);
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
    errors_.add("E010", "-", mains.empty() ? nothing_asked_for() : ambiguity(*mains[0], *mains[1]),
                mains.empty() ? side_.objects.front().place() : mains[1]->place());
    return nullptr;
  }

  static std::string ambiguity(const Tree& first, const Tree& second) {
    if (object_name_of(first) != object_name_of(second))
      return "there are several clusters; select one with --name";

    const std::string one = namespace_of_object(first);
    const std::string other = namespace_of_object(second);
    if (!one.empty() && !other.empty() && one != other)
      return "several TidbClusters have this name; select one with --namespace";
    return fmt::format("this TidbCluster is also defined at {}; keep only one",
                       to_string(first.place()));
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

  /// A reader for the block of a component. Its node is null if `root` has no such block.
  FieldReader block_of(const FieldReader& root, Component c) {
    const ComponentRow& row = row_of(c);
    const std::string key = row.list_key.empty() ? std::string(row.name)
                                                 : fmt::format("{}[{}]", row.list_key, row.name);
    return {find_block(*root.node(), c), root.path_of(key), errors_};
  }

  bool is_chart() const { return side_.kind == Documents::Kind::Values; }

  void component(Component c, const FieldReader& root) {
    const FieldReader block = block_of(root, c);
    const FieldReader more = root.child(fmt::format("{}s", name_of(c)));
    const bool has_more = !is_chart() && more.node() != nullptr;
    if (block.node() == nullptr && !has_more) return;
    result_.given[index_of(c)] = true;
    names_.clear();
    const Tree& node = or_null(block.node());
    if (node.is_list() && !is_chart()) {
      list_form(c, block);
    } else if (node.is_map()) {
      mapping_form(c, block);
    } else if (!node.is_null()) {
      block.reject("E011", "", is_chart() ? "must be a mapping" : "must be a mapping or a list");
    }
    if (has_more) merged_form(c, more, block);
  }

  /// These components have exactly one set per TidbCluster. `part` is the name of a heterogeneous
  /// TidbCluster, or none for the main one.
  void optional_components(const FieldReader& spec, const std::optional<std::string>& part) {
    check_microservices(spec);
    for (const ComponentRow& row : kComponentTable) {
      // The operator runs the PD microservices only if PD is in microservice mode.
      if (!row.is_optional || (!row.list_key.empty() && spec.child("pd").string("mode") != "ms"))
        continue;
      const FieldReader block = block_of(spec, row.component);
      if (const Tree* extra = block.find("extra")) {
        block.complain(
            "E013", *extra, "",
            fmt::format("{} cannot have extra sets; use a heterogeneous TidbCluster", row.title));
      } else {
        single_set(row.component, block, spec, part);
      }
    }
  }

  RawSet& add(Component c, std::string_view name, const std::string& path, Tree element) {
    return result_.sets.emplace_back(
        RawSet{c, std::string(name), path, std::move(element), false, is_chart(), nullptr, ""});
  }

  void single_set(Component c, const FieldReader& block, const FieldReader& spec,
                  const std::optional<std::string>& part) {
    if (block.node() == nullptr) return;
    if (!block.node()->is_map()) return block.reject("E011", "", "must be a mapping");
    if (!row_of(c).is_optional) result_.given[index_of(c)] = true;
    RawSet& set = add(c, part ? *part : kDefaultSet, block.path(), *block.node());
    if (!part) return;
    set.root = spec.node();
    set.statefulset = fmt::format("{}-{}", *part, name_of(c));
  }

  /// Calls `visit(name, element)` for each element of `list` that has a valid name.
  template <class Visit>
  void each_named(const FieldReader& list, bool may_be_default, Visit visit) {
    if (!list.node()->is_list()) return list.reject("E011", "", "must be a list");
    const std::vector<Tree>& items = list.node()->items();
    for (std::size_t i = 0; i < items.size(); ++i) {
      const FieldReader item(&items[i], fmt::format("{}[{}]", list.path(), i), errors_);
      if (const auto name = checked_name(item, may_be_default)) visit(*name, item);
    }
  }

  static void check_microservices(const FieldReader& spec) {
    if (spec.has("pdms") && !spec.value("pdms").is_list())
      spec.reject("E011", "pdms", "must be a list");
    for (const MapReader& item : spec.children("pdms")) {
      const auto component = component_named(item.string("name"));
      if (!component || find_block(*spec.node(), *component) != item.node())
        spec.complain("E004", *item.node(), "pdms",
                      "each element needs its own name, tso or scheduling");
    }
  }

  /// A mapping, and with it the extra sets that inherit from it.
  void mapping_form(Component c, const FieldReader& block) {
    Tree base = *block.node();
    erase_keys(&base, "extra name");
    names_.emplace(kDefaultSet, block.path());
    add(c, kDefaultSet, block.path(), base);
    if (!block.has("extra")) return;
    erase_keys(base.find("service"), "mysqlNodePort statusNodePort loadBalancerIP");
    each_named(block.child("extra"), false, [&](auto& name, const FieldReader& item) {
      if (const Tree* inner = item.find("extra"))
        return item.complain("E012", *inner, "", "extra inside extra is not allowed");
      Tree own = *item.node();
      own.erase("name");
      RawSet& set = add(c, name, item.path(), doc::merged(base, own));
      set.inherits_replicas = item.find("replicas") == nullptr;
      // The place of the element itself: what is missing in it is missing there.
      set.element.set("name", item.value("name"));
    });
  }

  void list_form(Component c, const FieldReader& list) {
    result_.form = Form::List;
    const std::size_t first = result_.sets.size();
    bool has_default = false;
    each_named(list, true, [&](auto& name, const FieldReader& item) {
      if (const Tree* extra = item.find("extra"))
        return item.complain("E013", *extra, "", "`extra` is not allowed in a list element");
      has_default = has_default || name == kDefaultSet;
      add(c, name, item.path(), *item.node()).image_required = true;
    });
    if (!has_default && !list.node()->items().empty()) {
      remarks_.push_back({"W-NO-DEFAULT", list.path(),
                          fmt::format("no set of {} is called \"default\"", name_of(c))});
    }
    std::stable_partition(result_.sets.begin() + static_cast<std::ptrdiff_t>(first),
                          result_.sets.end(),
                          [](const RawSet& set) { return set.name == kDefaultSet; });
  }

  void merged_form(Component c, const FieldReader& more, const FieldReader& block) {
    if (block.find("extra") != nullptr)
      return more.reject("E013", "",
                         fmt::format("`extra` and `{}s` cannot be used together", name_of(c)));
    if (more.node()->is_list() && result_.form == Form::Single) result_.form = Form::Merged;
    each_named(more, false, [&](auto& name, const FieldReader& item) {
      add(c, name, item.path(), *item.node()).image_required = true;
    });
  }

  void heterogeneous(const Tree& object) {
    result_.form = Form::Hetero;
    const std::string name = object_name_of(object);
    const FieldReader spec(object.find("spec"), "spec", errors_);
    if (name.empty()) {
      return FieldReader(&object, "", errors_)
          .missing("E010", {"metadata", "name"}, "the cluster name is unknown",
                   ", metadata.name is missing");
    }
    optional_components(spec, name);
    for (const Component c : kComponents) single_set(c, block_of(spec, c), spec, name);
  }

  std::optional<std::string> checked_name(const FieldReader& item, bool may_be_default) {
    const Tree* node = item.find("name");
    const auto reject = [&](const char* code, std::string message) {
      item.complain(code, node == nullptr ? *item.node() : *node, "", std::move(message));
      return std::nullopt;
    };
    if (!item.node()->is_map()) return reject("E011", "must be a mapping");
    if (!item.has("name")) {
      item.missing("E002", {"name"}, "name is missing");
      return std::nullopt;
    }
    const std::string name = item.string("name");
    if (name == kDefaultSet && !may_be_default)
      return reject("E003", "the name \"default\" is reserved for the component's main set");
    if (!is_dns_label(name)) return reject("E004", invalid_name(name, 63));
    if (name == "peer") return reject("E006", "the name \"peer\" is reserved");
    const auto [other, is_new] = names_.emplace(name, item.path());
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
