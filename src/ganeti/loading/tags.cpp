// SPDX-License-Identifier: BSD-2-Clause
// The meaning of tags.
#include "ganeti/loading/tags.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/contains.hpp"
#include "ganeti/loading/pipeline.hpp"
#include "ganeti/model/tags.hpp"

namespace ballast::ganeti {

// Which tags mean something is said by tags of the cluster.

namespace {

using Texts = std::vector<std::string>;
using Views = std::vector<std::string_view>;

struct TagRules {
  Texts exclusion_prefixes;
  Texts desired_prefixes;
  Texts location_prefixes;
  Texts migration_prefixes;
  std::vector<std::pair<std::string, std::string>>
      allowed_migrations;  ///< (needed tag, tag that may receive it)
};

Texts declared_prefixes(const Texts& tags, const cluster_tags::Declaration& declaration) {
  Texts prefixes;
  for (const std::string& tag : tags) {
    if (!tag.starts_with(declaration.prefix)) continue;
    std::string prefix = declaration.declared_by(tag);
    if (!prefix.empty()) prefixes.push_back(std::move(prefix));
  }
  return prefixes;
}

TagRules rules_of(const Texts& tags, const Texts& exclusion_prefixes) {
  TagRules rules{declared_prefixes(tags, cluster_tags::kExclusion),
                 declared_prefixes(tags, cluster_tags::kDesiredLocation),
                 declared_prefixes(tags, cluster_tags::kLocation),
                 declared_prefixes(tags, cluster_tags::kMigration),
                 {}};
  for (const std::string& prefix : exclusion_prefixes)
    rules.exclusion_prefixes.push_back(prefix + ":");
  for (const std::string& tag : tags) {
    if (auto allowed = cluster_tags::allowed_migration(tag))
      rules.allowed_migrations.push_back(std::move(*allowed));
  }
  return rules;
}

bool starts_with_any(std::string_view tag, const Texts& prefixes) {
  return std::any_of(prefixes.begin(), prefixes.end(),
                     [&](const std::string& prefix) { return tag.starts_with(prefix); });
}

Views matching(const Texts& tags, const Texts& prefixes) {
  Views result;
  if (prefixes.empty()) return result;
  for (const std::string& tag : tags) {
    if (starts_with_any(tag, prefixes)) result.emplace_back(tag);
  }
  return result;
}

Views receivable(const Views& migration_tags, const TagRules& rules) {
  Views result = migration_tags;
  for (const auto& [needed, receiver] : rules.allowed_migrations) {
    if (contains(migration_tags, receiver)) {
      result.emplace_back(needed);
    }
  }
  return result;
}

class Symbols {
 public:
  explicit Symbols(Views texts) : texts_(std::move(texts)) {
    std::sort(texts_.begin(), texts_.end());
    texts_.erase(std::unique(texts_.begin(), texts_.end()), texts_.end());
  }

  [[nodiscard]] TagId operator[](std::string_view text) const {
    const auto place = std::lower_bound(texts_.begin(), texts_.end(), text);
    return TagId(static_cast<std::size_t>(place - texts_.begin()));
  }

  [[nodiscard]] std::vector<TagId> list(const Views& texts) const {
    std::vector<TagId> ids;
    ids.reserve(texts.size());
    for (const std::string_view text : texts) ids.push_back((*this)[text]);
    return ids;
  }

  [[nodiscard]] std::vector<TagId> set(const Views& texts) const {
    std::vector<TagId> ids = list(texts);
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    return ids;
  }

  [[nodiscard]] Texts texts() const { return {texts_.begin(), texts_.end()}; }

 private:
  Views texts_;
};

/// Order is kept: both tables are sorted by the texts.
void renumber(State& state, const Texts& old, const Symbols& symbols) {
  if (old.empty()) return;
  const auto renew = [&](TagId& id) { id = symbols[old[id.index()]]; };
  for (NodeState& node : state.nodes) {
    for (auto& [tag, count] : node.primary_tags) renew(tag);
    for (auto& [key, count] : node.location_exclusions) {
      renew(key.first);
      renew(key.second);
    }
  }
}

struct InstanceTags {
  Views exclusion;
  Views desired;
};
struct NodeTags {
  Views location;
  Views migration;
  Views receivable;
};

void append(Views& all, const Views& more) { all.insert(all.end(), more.begin(), more.end()); }

}  // namespace

void set_tags(Snapshot& snapshot, const std::vector<std::string>& exclusion_prefixes) {
  Cluster& cluster = snapshot.cluster;
  const TagRules rules = rules_of(cluster.tags, exclusion_prefixes);
  std::vector<InstanceTags> of_instance(cluster.instances.size());
  std::vector<NodeTags> of_node(cluster.nodes.size());
  Views all(cluster.symbols.begin(), cluster.symbols.end());
  for (std::size_t i = 0; i < of_instance.size(); ++i) {
    const Texts& tags = cluster.instances[i].tags;
    of_instance[i] = {matching(tags, rules.exclusion_prefixes),
                      matching(tags, rules.desired_prefixes)};
    append(all, of_instance[i].exclusion);
    append(all, of_instance[i].desired);
  }
  for (std::size_t i = 0; i < of_node.size(); ++i) {
    const Texts& tags = cluster.nodes[i].tags;
    const Views migration = matching(tags, rules.migration_prefixes);
    of_node[i] = {matching(tags, rules.location_prefixes), migration, receivable(migration, rules)};
    append(all, of_node[i].location);
    append(all, of_node[i].receivable);
  }
  const Symbols symbols(std::move(all));
  for (std::size_t i = 0; i < of_instance.size(); ++i) {
    cluster.instances[i].exclusion_tags = symbols.list(of_instance[i].exclusion);
    cluster.instances[i].desired_locations = symbols.set(of_instance[i].desired);
  }
  for (std::size_t i = 0; i < of_node.size(); ++i) {
    cluster.nodes[i].location_tags = symbols.set(of_node[i].location);
    cluster.nodes[i].migration_tags = symbols.set(of_node[i].migration);
    cluster.nodes[i].receivable_tags = symbols.set(of_node[i].receivable);
  }
  renumber(snapshot.state, cluster.symbols, symbols);
  Texts texts = symbols.texts();
  cluster.symbols = std::move(texts);
}

void set_request_tags(const Cluster& cluster, Instance& instance) {
  const TagRules rules = rules_of(cluster.tags, {});
  const auto known = [&](const Views& texts) {
    std::vector<TagId> ids;
    for (const std::string_view text : texts) {
      const auto place = std::lower_bound(cluster.symbols.begin(), cluster.symbols.end(), text);
      if (place != cluster.symbols.end() && *place == text) {
        ids.emplace_back(static_cast<std::size_t>(place - cluster.symbols.begin()));
      }
    }
    return ids;
  };
  instance.exclusion_tags = known(matching(instance.tags, rules.exclusion_prefixes));
  instance.desired_locations = known(matching(instance.tags, rules.desired_prefixes));
  std::sort(instance.desired_locations.begin(), instance.desired_locations.end());
  const auto last =
      std::unique(instance.desired_locations.begin(), instance.desired_locations.end());
  instance.desired_locations.erase(last, instance.desired_locations.end());
}

namespace {

using Texts = std::vector<std::string>;

/// From the ids of one table to those of a wider one.
class Renumbering {
 public:
  Renumbering(const Texts& from, const Texts& to) {
    for (const std::string& text : from) {
      const auto place = std::lower_bound(to.begin(), to.end(), text);
      ids_.emplace_back(static_cast<std::size_t>(place - to.begin()));
    }
  }
  void renew(TagId& id) const { id = ids_[id.index()]; }
  void renew(std::vector<TagId>& ids) const {
    for (TagId& id : ids) renew(id);
  }

 private:
  std::vector<TagId> ids_;
};

void renew(Instance& instance, const Renumbering& renumbering) {
  renumbering.renew(instance.exclusion_tags);
  renumbering.renew(instance.desired_locations);
}

void renew(Snapshot& snapshot, const Renumbering& renumbering) {
  for (Instance& instance : snapshot.cluster.instances) renew(instance, renumbering);
  for (Node& node : snapshot.cluster.nodes) {
    renumbering.renew(node.location_tags);
    renumbering.renew(node.migration_tags);
    renumbering.renew(node.receivable_tags);
  }
  for (NodeState& node : snapshot.state.nodes) {
    for (auto& [tag, count] : node.primary_tags) renumbering.renew(tag);
    for (auto& [key, count] : node.location_exclusions) {
      renumbering.renew(key.first);
      renumbering.renew(key.second);
    }
  }
}

}  // namespace

void adopt_request_tags(Snapshot& snapshot, Request& request, const Texts& symbols) {
  Texts all = snapshot.cluster.symbols;
  all.insert(all.end(), symbols.begin(), symbols.end());
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  renew(snapshot, Renumbering(snapshot.cluster.symbols, all));
  const Renumbering of_request(symbols, all);
  if (auto* one = std::get_if<AllocateRequest>(&request)) renew(one->wanted.instance, of_request);
  if (auto* several = std::get_if<MultiAllocateRequest>(&request)) {
    for (NewInstance& wanted : several->wanted) renew(wanted.instance, of_request);
  }
  snapshot.cluster.symbols = std::move(all);
}

}  // namespace ballast::ganeti
