// SPDX-License-Identifier: BSD-2-Clause
#include "kubectl/read/fdbcli_choice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "core/find.hpp"
#include "doc/access.hpp"
#include "fdb/model/version.hpp"
#include "kube/object.hpp"

namespace ballast::kubectl {
namespace {

using KnownVersion = std::optional<fdb::Version>;

/// The operator's tag is the version with an optional suffix, unless the spec names another tag.
KnownVersion version_in_tag(std::string_view image) {
  const std::string_view name = image.substr(0, image.find('@'));
  const std::string_view tag = name.substr(name.rfind(':') + 1);
  const KnownVersion version =
      fdb::parse_version(tag.substr(0, tag.find_first_not_of("0123456789.")));

  // The operator has never supported older servers, so such a number is the image's own.
  constexpr int kOldestMajor = 6;
  return version && version->major >= kOldestMajor ? version : std::nullopt;
}

/// Where a pod has the fdbcli for a version. The best place comes first.
enum class FdbcliPlace : std::uint8_t { Image, SharedVolume, Unknown, Nowhere };

FdbcliPlace fdbcli_place(const ReadyPod& pod, const KnownVersion& servers) {
  const KnownVersion own = version_in_tag(pod.image);
  if (!servers || !own) return FdbcliPlace::Unknown;
  if (is_protocol_compatible(*own, *servers)) return FdbcliPlace::Image;
  return version_in_tag(pod.sidecar_image) == servers ? FdbcliPlace::SharedVolume
                                                      : FdbcliPlace::Nowhere;
}

std::string fdbcli_path(const ReadyPod& pod, const KnownVersion& servers) {
  if (fdbcli_place(pod, servers) != FdbcliPlace::SharedVolume) return "fdbcli";
  return fmt::format("{}/bin/{}/fdbcli",
                     pod.is_unified ? "/var/fdb/shared-binaries" : "/var/dynamic-conf",
                     to_string(servers.value()));
}

}  // namespace

ReadyPod read_ready_pod(const doc::Tree& pod) {
  ReadyPod ready;
  ready.name = text_at(pod, {"metadata", "name"});
  ready.created = kube::parse_time(text_at(pod, {"metadata", "creationTimestamp"})).value_or(0);
  ready.is_unified =
      text_at(pod, {"metadata", "annotations", "foundationdb.org/image-type"}) == "unified";

  for (const doc::Tree& container : items_of(pod.at({"spec", "containers"}))) {
    const std::string name = text_at(container, {"name"});
    if (name == "foundationdb") ready.image = text_at(container, {"image"});
    if (name == "foundationdb-kubernetes-sidecar")
      ready.sidecar_image = text_at(container, {"image"});
  }
  return ready;
}

std::vector<Fdbcli> choose_fdbcli(const doc::Tree& cluster, std::vector<ReadyPod> pods) {
  const KnownVersion desired = fdb::parse_version(text_at(cluster, {"spec", "version"}));
  KnownVersion running = fdb::parse_version(text_at(cluster, {"status", "runningVersion"}));
  if (!running) running = desired;
  const bool is_reconciled = text_at(cluster, {"metadata", "generation"}) ==
                             text_at(cluster, {"status", "generations", "reconciled"});

  // If the tags say nothing, the newest pods are the likeliest to have the new image.
  std::ranges::stable_sort(pods, {}, [&](const ReadyPod& pod) {
    const FdbcliPlace place = fdbcli_place(pod, running);
    return std::pair(place, place == FdbcliPlace::Unknown ? -pod.created : 0);
  });

  // Once a pod has the new programs, the servers may already run them.
  const ReadyPod* upgraded = nullptr;
  if (desired && !is_protocol_compatible(*desired, running.value())) {
    upgraded = find_where(pods, [&](const ReadyPod& pod) {
      return fdbcli_place(pod, desired) < FdbcliPlace::Unknown;
    });
  }

  // One pod may be cut off from the database, so a second one gets a try.
  std::vector<Fdbcli> chosen;
  for (const ReadyPod& pod : pods) {
    if (chosen.size() == 2) break;
    const FdbcliPlace place = fdbcli_place(pod, running);
    const bool is_current =
        place == FdbcliPlace::Image || (place == FdbcliPlace::Unknown && is_reconciled);
    chosen.push_back({.pod = pod.name,
                      .program = fdbcli_path(pod, running),
                      .proves_outage = is_current && upgraded == nullptr});
  }
  if (upgraded != nullptr)
    chosen.push_back({.pod = upgraded->name, .program = fdbcli_path(*upgraded, desired)});
  return chosen;
}

}  // namespace ballast::kubectl
