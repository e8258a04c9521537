// SPDX-License-Identifier: BSD-2-Clause
// The spec of a FoundationDBCluster.
#include "fdb/model/releases.hpp"

#include <algorithm>

#include "core/find.hpp"
#include "core/numbers.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/server_config.hpp"
#include "fdb/model/spec.hpp"

namespace ballast::fdb {
namespace {

void put_part(std::string& text, std::string_view part) {
  text += part;
  text += '\n';
}

void put_part(std::string& text, bool flag) { put_part(text, flag ? std::string_view("1") : "0"); }

void put_part(std::string& text, const Pairs& pairs) {
  for (const auto& [key, value] : pairs) put_part(text, key + "=" + value);
  put_part(text, std::string_view("."));
}

}  // namespace

int ClusterSpec::density(ProcessClass c) const {
  if (c == ProcessClass::Storage) return std::max(1, storage_servers_per_pod);
  return is_log_class(c) ? std::max(1, log_servers_per_pod) : 1;
}

bool ClusterSpec::is_eligible_coordinator(ProcessClass c) const {
  if (!is_stateful(c)) return false;
  return coordinator_selection.empty() ||
         contains(coordinator_selection, c, &std::pair<ProcessClass, int>::first);
}

int ClusterSpec::coordinator_priority(ProcessClass c) const {
  for (const auto& [selected, priority] : coordinator_selection) {
    if (selected == c) return priority;
  }
  return is_log_class(c) ? 1 : 0;
}

std::string ClusterSpec::parameter(ProcessClass c, std::string_view key,
                                   const std::string& fallback) const {
  for (const std::string& text : of(c).custom_parameters) {
    std::string front = text.substr(0, key.size() + 1);
    std::ranges::replace(front, '-', '_');  // fdbserver accepts both spellings.
    if (front.starts_with(key) && front.ends_with('=')) return text.substr(front.size());
  }
  return fallback;
}

bool ClusterSpec::shares_database() const {
  return data_center_ids(database).size() > 1 || !data_hall.empty() ||
         fault_domain.zone_count.value_or(1) > 1 ||
         fault_domain.key == "foundationdb.org/kubernetes-cluster";
}

namespace {

/// The fault domain settings that end up in a pod's environment and anti-affinity.
FaultDomain effective_domain(FaultDomain domain) {
  if (domain.key.empty()) domain.key = FaultDomain{}.key;
  const bool is_fixed = domain.key == "foundationdb.org/kubernetes-cluster";
  if (!is_fixed) domain.value.clear();
  if (is_fixed || domain.key == "foundationdb.org/none" || domain.value_from == "spec.nodeName")
    domain.value_from.clear();
  if (domain.value_from.starts_with('$')) domain.value_from.resize(1);
  return domain;
}

std::string shape_of(const ClusterSpec& spec, ProcessClass c, const FaultDomain& domain,
                     const std::string& pod, const std::string& sidecar) {
  std::string text;
  put_part(text, pod);
  put_part(text, to_string(spec.version));
  put_part(text, spec.main_image);
  put_part(text, spec.sidecar_image);
  put_part(text, spec.image_type == ImageType::Split);
  put_part(text, !spec.trusted_cas.empty());
  put_part(text, spec.log_group);
  put_part(text, std::to_string(spec.density(c)));
  put_part(text, spec.routing.public_ip_source == IpSource::Service);
  put_part(text, std::to_string(spec.routing.ip_family));
  // Pods have a host name and a subdomain where the headless service exists.
  put_part(text, spec.routing.headless_service);
  put_part(text, spec.routing.dns_localities);
  if (spec.routing.dns_localities) put_part(text, spec.routing.dns_domain);
  put_part(text, domain.key);
  put_part(text, domain.value);
  put_part(text, domain.value_from);
  put_part(text, domain.distribution.enabled);
  put_part(text, domain.distribution.enabled && domain.distribution.is_required);
  put_part(text, names_listen_address(spec));
  put_part(text, spec.match_labels);
  put_part(text, spec.class_labels.empty() ? std::string_view() : spec.class_labels.front());
  if (spec.image_type == ImageType::Split) put_part(text, sidecar);
  return text;
}

std::string effective_pod_shape(const ClusterSpec& spec, ProcessClass c) {
  // Specs that a program builds itself may set only the older fields.
  const PodTemplate& pod = spec.of(c).pod;
  std::string text =
      shape_of(spec, c, effective_domain(spec.fault_domain),
               pod.effective.empty() ? pod.canonical : pod.effective,
               spec.effective_sidecar_settings.empty() ? spec.sidecar_settings
                                                       : spec.effective_sidecar_settings);
  // These releases changed the variables of every unified pod.
  for (const Version& release : {since::kImageType, since::kNodeNameVariable})
    put_part(text, spec.image_type == ImageType::Unified && predates(spec, release));
  return text;
}

}  // namespace

std::string pod_shape(const ClusterSpec& spec, ProcessClass c) {
  return shape_of(spec, c, spec.fault_domain, spec.of(c).pod.canonical, spec.sidecar_settings);
}

PerClass<bool> changed_pod_shapes(const ClusterSpec& before, const ClusterSpec& after) {
  PerClass<bool> differs{};
  for (std::size_t i = 0; i < kClassCount; ++i)
    differs[i] =
        effective_pod_shape(before, class_at(i)) != effective_pod_shape(after, class_at(i));
  return differs;
}

PerClass<bool> changed_beyond_version(const ClusterSpec& before, ClusterSpec after) {
  after.version = before.version;
  after.main_image = before.main_image;
  after.sidecar_image = before.sidecar_image;
  return changed_pod_shapes(before, after);
}

Value SpecField::value() const {
  if (json == "true" || json == "false") return json == "true";
  if (const auto number = parse_number<std::int64_t>(json)) return *number;
  return json.starts_with('"') ? json.substr(1, json.size() - 2) : json;
}

std::vector<FieldChange> changed_fields(const ClusterSpec& before, const ClusterSpec& after) {
  std::vector<FieldChange> changes;
  if (!before.fields.by_path || !after.fields.by_path) return changes;
  const auto& old_fields = *before.fields.by_path;
  const auto& new_fields = *after.fields.by_path;
  for (const auto& [path, field] : new_fields) {
    const auto old = old_fields.find(path);
    const SpecField* previous = old == old_fields.end() ? nullptr : &old->second;
    if (previous == nullptr || *previous != field) changes.push_back({path, previous, &field});
  }
  for (const auto& [path, field] : old_fields) {
    if (!new_fields.contains(path)) changes.push_back({path, &field, nullptr});
  }
  std::ranges::sort(changes, {}, &FieldChange::path);
  return changes;
}

}  // namespace ballast::fdb
