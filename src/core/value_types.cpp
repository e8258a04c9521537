// SPDX-License-Identifier: BSD-2-Clause
#include "core/value_types.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "core/contains.hpp"
#include "core/notations.hpp"
#include "core/result.hpp"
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
    "tidb-cluster tidb-operator pd ticdc tiproxy pump discovery inplace hotreload restart command "
    "ms tso scheduling evenlyspread featuremodification "
    "disablepddefaultreadinessprobe sessiontokensigning usepdreadyapi volumeattributesclass "
    // The settings of PD, TiKV and TiDB.
    "trace debug info warn warning error critical fatal panic text json low medium high cancel "
    "tikv tiflash tidb region rack host raft-kv partitioned-raft-kv majority dr-auto-sync "
    "plaintext aes128-ctr aes192-ctr aes256-ctr sm4-ctr kms snappy zlib gzip bzip2 deflate lz4 "
    "lz4hc zstd level universal fifo normal read-only fallback count size table raw txn";

constexpr std::size_t kMostDigits = 4;

constexpr std::string_view kValueUnits =
    "m k K M G T P Ki Mi Gi Ti Pi B KB MB GB TB PB KiB MiB GiB TiB PiB d %";

bool has_only(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || contains(punctuation, c);
  });
}

bool is_image_name(std::string_view text) {
  const ImageName image = split_image_name(text);
  return image.credentials.empty() && has_only(image.repository, "./:_-") &&
         has_only(image.tag.value_or(""), "._-") && !matches_glob("*://*", text) &&
         (image.digest.empty() ||
          (matches_glob("sha???:*", image.digest) && has_only(image.digest, ":")));
}

/// A certificate is public, unlike a key that a file may have beside it.
bool has_only_certificates(std::string_view text) {
  bool is_inside = false;
  return std::ranges::all_of(split(text, '\n'), [&](std::string_view line) {
    if (line.starts_with("-----BEGIN CERTIFICATE-")) return is_inside = true;
    if (line.starts_with("-----END CERTIFICATE-")) return std::exchange(is_inside, false);
    return is_inside || line.empty();
  });
}

/// A password can consist of digits, so a long number is no setting if its key says so.
bool names_password(std::string_view path) {
  static const auto kPatterns = split(
      "*passw* *passphrase* *pwd* *secret* *credential* "
      "*key *key].value *token *token].value *.ak *.sk",
      ' ');
  const std::string lower = lower_case(path);
  return std::ranges::any_of(kPatterns, [&](auto pattern) { return matches_glob(pattern, lower); });
}

/// An item of customParameters is NAME=VALUE.
bool is_typed_parameter(const std::string& path, std::string_view text) {
  const std::size_t equals = text.find('=');
  return matches_glob("*customParameters[*]", path) && equals != std::string_view::npos &&
         is_typed_value("customParameters." + std::string(text.substr(0, equals)),
                        trimmed(text.substr(equals + 1)));
}

}  // namespace

bool is_plain_value(std::string_view text) {
  static const auto kChoices = split(kKnownChoices, ' ');
  if (text.empty() || contains(kChoices, lower_case(text)) || go_duration_ns(text)) return true;

  if (text.starts_with('v') || text.starts_with('-')) text.remove_prefix(1);
  const std::size_t end = std::min(text.find_first_not_of("0123456789."), text.size());
  const auto numbers = split(text.substr(0, end), '.');
  if (numbers.empty() || numbers.size() > 3) return false;
  if (end < text.size()) return contains(split(kValueUnits, ' '), text.substr(end));
  return std::ranges::all_of(numbers, [](auto number) { return number.size() <= kMostDigits; });
}

bool is_typed_value(std::string_view path, std::string_view text) {
  const auto digits =
      std::ranges::count_if(text, [](unsigned char c) { return std::isdigit(c) != 0; });
  if (is_plain_value(text))
    return std::cmp_less_equal(digits, kMostDigits) || !names_password(path);
  if (path.ends_with(']')) path = path.substr(0, path.rfind('['));
  const auto is_at = [&](std::string_view patterns) {
    return std::ranges::any_of(split(patterns, ' '),
                               [&](auto pattern) { return matches_glob(pattern, path); });
  };

  // The user chooses the keys below these fields, so a key says nothing about its value.
  const bool is_number = text.find_first_not_of("+-0123456789.e") == std::string_view::npos;
  if (is_at("*].value *nnotations.* *abels.* *.args *.command *.config.*"))
    return is_number && is_at("*sysctls[*");
  if (is_number) return !names_password(path);
  if (is_at("*customParameters*")) return false;

  if (is_at("*version *Version")) return split_version(text) && has_only(text, ".+_-");
  if (is_at("*image *Image *.imageConfigs *.tag *.tagSuffix")) return is_image_name(text);
  if (is_at("*.trustedCAs")) return has_only_certificates(text);
  if (is_at("*.faultDomain.valueFrom")) return has_only(text, "$._");
  return has_only(text, "./_-") &&
         is_at(
             "*.name *Name *Names *.namespace *.serviceAccount *.topologyKey *.faultDomain.key "
             "*.faultDomain.value *.logGroup *.taintReplacementOptions*.key "
             "*.processGroupsToRemove* *.processGroupIDPrefix *.dataCenter *.dataHall *].id");
}

Value classified(const std::string& path, Value value) {
  if (auto* list = value.get<ValueList>()) {
    for (Value& item : *list) item = classified(path + "[]", std::move(item));
  } else if (auto* map = value.get<ValueMap>()) {
    for (auto& [key, item] : *map)
      item = classified(fmt::format("{}.{}", path, key), std::move(item));
  } else if (const auto* number = value.get<std::int64_t>()) {
    if (const std::string digits = std::to_string(*number);
        names_password(path) && !is_plain_value(digits))
      return FreeText(digits);
  } else if (auto* text = value.get<std::string>()) {
    if (!is_typed_value(path, *text) && !is_typed_parameter(path, *text))
      return FreeText(std::move(*text));
  }
  return value;
}

bool any_free_text(const Value& value, const std::function<bool(const FreeText&)>& test) {
  const auto has_one = [&](const Value& item) { return any_free_text(item, test); };
  if (const auto* list = value.get<ValueList>()) return std::ranges::any_of(*list, has_one);
  if (const auto* map = value.get<ValueMap>())
    return std::ranges::any_of(*map, has_one, &ValueMap::value_type::second);
  const auto* text = value.get<FreeText>();
  return text != nullptr && test(*text);
}

bool has_free_text(const Value& value) {
  return any_free_text(value, [](const FreeText& /*text*/) { return true; });
}

std::string_view text_for_parsing(const Value& value) {
  if (const auto* text = value.get<std::string>()) return *text;
  const auto* free = value.get<FreeText>();
  return free != nullptr && free->for_parsing() ? *free->for_parsing() : std::string_view();
}

bool is_quotable(std::string_view text) {
  // A misspelled unit is the most common invalid value, as in "10Gb" or "2 cores".
  constexpr std::size_t kLongestUnit = 3;
  const std::size_t end = std::min(text.find_first_not_of("v-0123456789."), text.size());
  const std::string_view unit = trimmed(text.substr(end));
  const bool has_unit =
      end > 0 && unit.size() <= kLongestUnit && is_plain_value(text.substr(0, end));
  const bool is_placeholder = (text.starts_with(kStandIn) || text.starts_with(kUnknownValue) ||
                               matches_glob("${*}", text)) &&
                              has_only(text, "${}_-");
  return has_unit || is_placeholder || is_plain_value(text);
}

std::string quoted_value(std::string_view text, std::string_view instead) {
  return is_quotable(text) ? quoted(text) : std::string(instead);
}

bool has_credentials(std::string_view image) {
  return !split_image_name(image).credentials.empty();
}

std::string shown_image(std::string_view image) {
  const std::size_t hidden = split_image_name(image).credentials.size();
  return hidden == 0 ? std::string(image) : fmt::format("{}@{}", kNotShown, image.substr(hidden));
}

Value classified_image(Value image) {
  auto* text = image.get<std::string>();
  if (text != nullptr && has_credentials(*text)) return FreeText(std::move(*text));
  return image;
}

std::string name_in_path(std::string_view name) {
  const std::size_t equals = name.find('=');
  return equals == std::string_view::npos ? std::string(name)
                                          : fmt::format("{}=...", name.substr(0, equals));
}

std::string about_value(std::string_view text, std::string_view problem) {
  return is_quotable(text) ? fmt::format("{}: {}", quoted(text), problem) : std::string(problem);
}

bool is_whole_word(std::string_view text, std::size_t at, std::size_t size) {
  const auto is_inside = [&](std::size_t border) {
    return border > 0 && border < text.size() && has_only(text.substr(border - 1, 2), "");
  };
  return !is_inside(at) && !is_inside(at + size);
}

}  // namespace ballast
