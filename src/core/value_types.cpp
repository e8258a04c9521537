// SPDX-License-Identifier: BSD-2-Clause
#include "core/value_types.hpp"

#include <algorithm>
#include <cctype>

#include "core/contains.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"

namespace ballast {
namespace {

/// In lower case. A choice that is missing here is merely not shown.
constexpr std::string_view kKnownChoices =
    "true false null yes no on off enabled disabled disable default none auto all {} [] "
    // Kubernetes.
    "always never ifnotpresent onfailure retain delete recycle clusterip nodeport loadbalancer "
    "externalname cluster local clusterfirst clusterfirstwithhostnet equal exists doesnotexist in "
    "notin gt lt noschedule prefernoschedule noexecute donotschedule scheduleanyway honor ignore "
    "readwriteonce readwriteoncepod readwritemany readonlymany block filesystem tcp udp sctp http "
    "https rollingupdate ondelete parallel orderedready runtimedefault unconfined onrootmismatch "
    "directory directoryorcreate file utc latest nightly kubernetes.io/hostname "
    "topology.kubernetes.io/zone topology.kubernetes.io/region "
    // The FoundationDB operator.
    "single double triple three_data_hall three_datacenter one_satellite_single "
    "one_satellite_double one_satellite_triple two_satellite_safe two_satellite_fast memory "
    "memory-1 memory-2 memory-radixtree-beta ssd ssd-1 ssd-2 ssd-redwood-1 "
    "ssd-redwood-1-experimental ssd-rocksdb-experimental ssd-rocksdb-v1 ssd-sharded-rocksdb custom "
    "aggressive gradual global split unified zone processgroup replace replacetransactionsystem "
    "pod service storage log transaction stateless coordinator foundationdb.org/none "
    "foundationdb.org/kubernetes-cluster "
    // TiDB Operator.
    "inplace hotreload restart command ms tso scheduling evenlyspread featuremodification "
    "disablepddefaultreadinessprobe sessiontokensigning usepdreadyapi volumeattributesclass "
    // The settings of PD, TiKV and TiDB.
    "trace debug info warn warning error critical fatal panic text json low medium high cancel "
    "tikv tiflash tidb region rack host raft-kv partitioned-raft-kv majority dr-auto-sync "
    "plaintext aes128-ctr aes192-ctr aes256-ctr sm4-ctr kms snappy zlib gzip bzip2 deflate lz4 "
    "lz4hc zstd level universal fifo normal read-only fallback count size table raw txn";

constexpr std::string_view kValueUnits =
    "m k K M G T P Ki Mi Gi Ti Pi B KB MB GB TB PB KiB MiB GiB TiB PiB d %";

bool has_only(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || contains(punctuation, c);
  });
}

bool is_image_name(std::string_view text) {
  const ImageName image = split_image_name(text);
  return has_only(image.repository, "./:_-") && has_only(image.tag.value_or(""), "._-") &&
         !matches_glob("*://*", text) && (!contains(text, '@') || matches_glob("*@sha256:*", text));
}

}  // namespace

bool is_plain_value(std::string_view text) {
  static const auto kChoices = split(kKnownChoices, ' ');
  if (text.empty() || contains(kChoices, lower_case(text)) || go_duration_ns(text)) return true;

  constexpr std::size_t kMostDigits = 4;
  if (text.starts_with('v') || text.starts_with('-')) text.remove_prefix(1);
  const std::size_t end = std::min(text.find_first_not_of("0123456789."), text.size());
  const auto numbers = split(text.substr(0, end), '.');
  if (numbers.empty() || numbers.size() > 3) return false;
  if (end < text.size()) return contains(split(kValueUnits, ' '), text.substr(end));
  return std::ranges::all_of(numbers, [](auto number) { return number.size() <= kMostDigits; });
}

bool is_typed_value(std::string_view path, std::string_view text) {
  if (is_plain_value(text)) return true;
  if (path.ends_with(']')) path = path.substr(0, path.rfind('['));
  const auto is_at = [&](std::string_view patterns) {
    return std::ranges::any_of(split(patterns, ' '),
                               [&](auto pattern) { return matches_glob(pattern, path); });
  };

  // The user chooses the keys below these fields, so a key says nothing about its value.
  if (is_at("*].value *nnotations.* *abels.* *.args *.command *.config.*")) return false;
  if (text.find_first_not_of("+-0123456789.e") == std::string_view::npos) return true;
  if (is_at("*customParameters*")) return false;

  if (is_at("*version *Version")) return split_version(text) && has_only(text, ".+_-");
  if (is_at("*image *Image *.tag *.tagSuffix")) return is_image_name(text);
  return has_only(text, "./_-") &&
         is_at(
             "*.name *Name *Names *.namespace *.serviceAccount *.topologyKey *.faultDomain.key "
             "*.processGroupsToRemove* *.processGroupIDPrefix *.dataCenter *.dataHall *].id");
}

bool is_whole_word(std::string_view text, std::size_t at, std::size_t size) {
  const auto is_inside = [&](std::size_t border) {
    return border > 0 && border < text.size() && has_only(text.substr(border - 1, 2), "");
  };
  return !is_inside(at) && !is_inside(at + size);
}

}  // namespace ballast
