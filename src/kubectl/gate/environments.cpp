// SPDX-License-Identifier: BSD-2-Clause
// Sorts the documents of both revisions into the inputs that are planned, one for each environment.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "kubectl/capture.hpp"
#include "kubectl/origins.hpp"
#include "repository/checkout.hpp"
#include "repository/secrets.hpp"

namespace ballast::kubectl {
namespace {

/// The manifests of all databases with one kind, namespace and name, in the base and in the head.
using Namesakes = std::array<std::vector<Manifest>, 2>;

/// From the most general part of an origin to the most particular one.
Words origin_parts(const repo::Origin& origin) {
  Words parts =
      mapped(split(origin.root, '/'), [](std::string_view one) { return std::string(one); });
  if (!origin.destination.empty()) parts.push_back(origin.destination);
  for (const repo::Owner& one : origin.deployers) parts.push_back(one.id.name);
  if (origin.deployers.empty() && !origin.sources.empty() && !repo::is_chart(origin.sources.back()))
    parts.emplace_back(repo::name_of(origin.sources.back()));
  return parts;
}

std::string environment_of(const Manifest& manifest, std::size_t depth) {
  Words parts = origin_parts(manifest.origin);
  parts.resize(std::min(depth, parts.size()));
  return join(parts, "/");
}

/// Whether a database that leaves one origin and appears at the other is deleted and created, as
/// opposed to moved within the repository.
bool are_apart(const repo::Origin& a, const repo::Origin& b) {
  if (a.deployers.empty() != b.deployers.empty()) return false;
  return a.destination != b.destination || (a.root != b.root && a.is_lasting && b.is_lasting);
}

/// How many parts of their origins tell the namesakes apart.
std::size_t telling_depth(const Namesakes& both) {
  std::size_t depth = 0;
  for (std::size_t first = 0; first < 2; ++first) {
    for (std::size_t second = first; second < 2; ++second) {
      for (const Manifest& a : both.at(first)) {
        for (const Manifest& b : both.at(second)) {
          if (qualified_name(a.object) != qualified_name(b.object) ||
              (first != second && !are_apart(a.origin, b.origin)))
            continue;
          const Words ours = origin_parts(a.origin);
          const Words theirs = origin_parts(b.origin);
          if (ours != theirs)
            depth = std::max(depth, static_cast<std::size_t>(
                                        std::ranges::mismatch(ours, theirs).in1 - ours.begin()) +
                                        1);
        }
      }
    }
  }
  return depth;
}

/// The environment of the head to which a manifest of the base belongs. It differs from its own if
/// the change has moved the directory.
std::string later_environment(const Manifest& old, const Namesakes& both, std::size_t depth) {
  const auto name_of = [&](const Manifest& one) { return environment_of(one, depth); };
  const auto is_move = [&](const Manifest& from, const Manifest& to) {
    return !contains(both[1], name_of(from), name_of) && !contains(both[0], name_of(to), name_of) &&
           !are_apart(from.origin, to.origin) &&
           (repo::name_of(from.origin.root) == repo::name_of(to.origin.root) ||
            from.object == to.object);
  };
  // The better match wins, and two databases must not become one.
  const auto fit = [&](const Manifest& from, const Manifest& to) {
    return !is_move(from, to)                                                 ? 0
           : repo::name_of(from.origin.root) == repo::name_of(to.origin.root) ? 2
                                                                              : 1;
  };
  const Manifest* found = find_where(both[1], [&](const Manifest& now) {
    const int own = fit(old, now);
    return own > 0 && std::ranges::none_of(both[0], [&](const Manifest& other) {
             return name_of(other) != name_of(old) && fit(other, now) >= own;
           });
  });
  return name_of(found != nullptr ? *found : old);
}

void fill_variables(std::vector<Manifest>& manifests, const std::vector<Manifest>& others) {
  for (Manifest& one : manifests) {
    if (one.origin.is_given || !repo::has_placeholder(one.text)) continue;
    const Manifest* same = find_where(others, [&](const Manifest& other) {
      return other.origin.root == one.origin.root &&
             other.origin.destination == one.origin.destination &&
             repo::identity_of(other.object) == repo::identity_of(one.object);
    });
    fill_unknown_values(one, doc::or_null(same != nullptr ? &same->object : nullptr));
  }
}

/// Returns the manifests of databases, and adds the other documents that matter to `rendering`.
std::vector<Manifest> sort_documents(const repo::Documents& documents, UserCrds* crds,
                                     Rendering& rendering) {
  std::vector<Manifest> manifests;
  for (const repo::Document& one : documents) {
    const doc::Tree& object = one.object;
    if (one.error) {
      rendering.unreadable.push_back({*one.error, one.text});
    } else if (auto error = identity_error(object)) {
      error->place = Origins().source_place(one, error->place);
      rendering.unreadable.push_back({std::move(*error), doc::emit_json(object),
                                      object_namespace(object),
                                      object_name(object).empty() ? "" : qualified_name(object)});
    } else if (is_database(one)) {
      manifests.push_back({one});
    } else if (auto deployer = one.is_followed ? std::nullopt : as_deployer(object)) {
      rendering.deployers.push_back(std::move(*deployer));
    } else if (crds != nullptr && operators::is_operator_crd(object)) {
      if (const Status read = crds->add(object); !read)
        rendering.unreadable.push_back({read.error(), doc::emit_json(object)});
    }
  }
  return manifests;
}

/// A deployer that adopts a manifest without a namespace only states where it already runs.
void adopt_namespaces(std::vector<Manifest>& base, const std::vector<Manifest>& head) {
  for (Manifest& old : base) {
    if (old.origin.is_given || !old.origin.deployers.empty() ||
        !object_namespace(old.object).empty())
      continue;
    const auto adopted = filtered(head, [&](const Manifest& one) {
      return qualified_name(one.object) == qualified_name(old.object);
    });
    if (adopted.size() == 1 && !adopted.front().origin.deployers.empty() &&
        contains(adopted.front().origin.sources, old.origin.sources.back()))
      doc::map_at(old.object, "metadata")
          .set("namespace", doc::Tree::string(object_namespace(adopted.front().object)));
  }
}

}  // namespace

std::shared_ptr<UserCrds> crds_for(const Input& input, const repo::Origin& database) {
  const repo::Revision& head = input.reading->head;
  std::map<std::string, std::pair<int, const doc::Tree*>> nearest;
  bool is_unique = head.chart_crds.empty();
  for (const repo::Documents* documents : {&head.documents, &head.chart_crds}) {
    for (const repo::Document& one : *documents) {
      if (!operators::is_operator_crd(one.object)) continue;
      const int own = closeness(one.origin, database);
      const auto [best, is_new] = nearest.try_emplace(object_name(one.object), own, &one.object);
      is_unique = is_unique && is_new;
      if (own > best->second.first) best->second = {own, &one.object};
      // If two different ones are equally near, the built-in CRD applies.
      const doc::Tree* rival = best->second.second;
      if (own == best->second.first && rival != nullptr && *rival != one.object &&
          !one.origin.is_given)
        best->second.second = nullptr;
    }
  }
  if (is_unique) return input.crds;
  auto crds = std::make_shared<UserCrds>();
  for (const auto& [name, best] : nearest) {
    // inputs_of() has reported an invalid one.
    if (best.first >= 0 && best.second != nullptr) static_cast<void>(crds->add(*best.second));
  }
  return crds;
}

std::vector<Input> inputs_of(const Options& options, const repo::Reading& reading) {
  const auto crds = std::make_shared<UserCrds>();
  std::vector<Input> inputs{{&reading, crds}};
  Namesakes all{sort_documents(reading.base.documents, nullptr, inputs.front().base),
                sort_documents(reading.head.documents, crds.get(), inputs.front().head)};
  adopt_namespaces(all[0], all[1]);
  fill_variables(all[0], all[1]);
  fill_variables(all[1], all[0]);
  const auto id_of = [&](const Manifest& one) {
    return cluster_of(one.object, object_namespace(one.object).empty()
                                      ? options.name_space
                                      : object_namespace(one.object));
  };
  std::map<ClusterId, Namesakes> clusters;
  for (std::size_t side = 0; side < 2; ++side) {
    for (const Manifest& one : all.at(side)) clusters[id_of(one)].at(side).push_back(one);
  }
  std::map<ClusterId, std::size_t> depths;
  // A live cluster is one environment.
  for (const auto& [id, both] : clusters) depths[id] = options.is_offline ? telling_depth(both) : 0;
  const auto input_for = [&](const std::string& environment) -> Input& {
    Input* known = find_by(inputs, environment, &Input::environment);
    return known != nullptr ? *known : inputs.emplace_back(Input{&reading, crds, environment});
  };
  for (const Manifest& one : all[0])
    input_for(later_environment(one, clusters[id_of(one)], depths[id_of(one)]))
        .base.manifests.push_back(one);
  for (const Manifest& one : all[1])
    input_for(environment_of(one, depths[id_of(one)])).head.manifests.push_back(one);
  assert(sum_of(inputs, [](const Input& one) { return one.base.manifests.size(); }) ==
         all[0].size());
  return inputs;
}

}  // namespace ballast::kubectl
