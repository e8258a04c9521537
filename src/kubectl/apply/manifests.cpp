// SPDX-License-Identifier: BSD-2-Clause
// The mistakes in a manifest that show without an API server.
#include "kubectl/apply/manifests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/collect.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "fdb/backend/readers.hpp"
#include "kubectl/cluster_kinds.hpp"

namespace ballast::kubectl {
namespace {

struct MeantType {
  const ClusterKind* cluster = nullptr;
  std::string_view kind;
  std::size_t distance = std::string::npos;
};

/// The planned kind whose name is closest, regardless of case. A `group` limits the choice.
MeantType nearest_type(const std::string& kind, std::string_view group = {}) {
  MeantType best;
  const auto consider = [&](const ClusterKind& cluster, std::string_view known) {
    const std::size_t distance = edit_distance(lower_case(kind), lower_case(known));
    if (distance < best.distance) best = {&cluster, known, distance};
  };
  for (const ClusterKind& cluster : kClusterKinds) {
    if (!group.empty() && cluster.group != group) continue;
    consider(cluster, cluster.kind);
    if (cluster.owner != Operator::TidbV2) continue;
    for (const std::string_view known : kGroupKinds) consider(cluster, known);
  }
  return best;
}

bool is_near_operator_group(const std::string& version) {
  const std::string group = lower_case(version.substr(0, version.find('/')));
  return group.find("pingcap") != std::string::npos ||
         group.find("foundationdb") != std::string::npos ||
         std::ranges::any_of(kClusterKinds, [&](const ClusterKind& one) {
           return edit_distance(group, one.group) <= 2;
         });
}

/// Other projects have kinds such as Cluster and DBCluster, and the operators have other kinds too.
bool is_near_miss(const doc::Tree& object, const MeantType& meant) {
  const std::string kind = text_at(object, {"kind"});
  const std::string version = text_at(object, {"apiVersion"});
  // A later release of the operator may add groups, which the planner names itself.
  if (cluster_kind(object) != nullptr) return kind != meant.kind && meant.distance <= 1;
  if (is_near_operator_group(version)) {
    return kind != "DMCluster" &&
           (kind.empty() || meant.distance <= 2 || lower_case(kind).ends_with("cluster"));
  }
  return meant.kind != "Cluster" && meant.distance <= (version.empty() ? 2U : 0U) &&
         (!meant.kind.starts_with("Schedul") || version.empty());
}

}  // namespace

std::optional<Error> identity_error(const doc::Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  const std::string version = text_at(object, {"apiVersion"});
  MeantType meant = nearest_type(kind);
  if (!is_near_miss(object, meant)) {
    if (cluster_kind(object) == nullptr || !object_name(object).empty()) return std::nullopt;
    return Error{"metadata.name is missing", object.place()};
  }

  // An operator's exact API group says more than a kind that is only similar.
  const MeantType of_group = nearest_type(kind, version.substr(0, version.find('/')));
  if (meant.distance > 0 && of_group.cluster != nullptr) meant = of_group;
  const char* key = kind == meant.kind ? "apiVersion" : "kind";
  const doc::Tree* value = object.find(key);
  if (value == nullptr) return Error{fmt::format("{} is missing", key), object.place()};
  return Error{
      fmt::format("the apiVersion {} has no kind {}; did you mean {} of {}/{}?", quoted(version),
                  quoted(kind), meant.kind, meant.cluster->group, meant.cluster->version),
      value->place()};
}

namespace {

std::optional<operators::Violation> wrong_version(const doc::Tree& object) {
  const ClusterKind& kind = *cluster_kind(object);
  const doc::Tree& version = doc::value_at(object, {"apiVersion"});
  if (version.text().substr(kind.group.size() + 1) == kind.version) return std::nullopt;
  return operators::Violation{
      operators::Violation::Kind::Value, "apiVersion",
      fmt::format("expected {}/{}, found {}", kind.group, kind.version, quoted(version.text())),
      version.place()};
}

/// Moves the fields of a FoundationDBCluster of v1beta1 to where hfdb checks them. Returns false
/// for all other objects.
bool convert_v1beta1(doc::Tree& object) {
  if (text_at(object, {"apiVersion"}) != "apps.foundationdb.org/v1beta1") return false;
  operators::Diagnostics left_to_hfdb;
  if (doc::value_at(object, {"spec"}).is_map())
    fdb::resolve_aliases(object, {&left_to_hfdb, nullptr, nullptr, fdb::kReadCodes});
  return true;
}

}  // namespace

std::vector<operators::Violation> new_violations(const operators::Crd& crd, doc::Tree known,
                                                 doc::Tree object) {
  std::vector<operators::Violation> found;
  convert_v1beta1(known);
  if (!convert_v1beta1(object)) {
    found = operators::rejections(object, known, *crd.spec, crd);
    // rejected_fields() has better advice for the unknown fields of the spec.
    std::erase_if(found, [](const operators::Violation& one) {
      return one.kind == operators::Violation::Kind::Unknown || one.is_unchanged;
    });
    const auto version = wrong_version(object);
    if (version && text_at(known, {"apiVersion"}) != text_at(object, {"apiVersion"}))
      found.push_back(*version);
  }
  for (const operators::UnknownField& field : crd.rejected_fields(
           doc::value_at(known, {"spec"}), doc::value_at(object, {"spec"}), "spec")) {
    found.push_back({operators::Violation::Kind::Unknown, field.path,
                     "the CRD has no such field" + field.advice, field.value.key_place()});
  }
  return found;
}

}  // namespace ballast::kubectl
