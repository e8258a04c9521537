// SPDX-License-Identifier: BSD-2-Clause
// The disk space of one TiKV store, and the point at which the store rejects writes.
//
// PD reports a capacity and a free space, but not the threshold, and it calls a store Up that takes
// no writes. The threshold follows from the settings, which TiKV reads only when it starts:
//
//   capacity     the size of the disk, or the limit if that is lower
//   reserve      the larger of storage.reserve-space and 5 % of the capacity, or 0 if that is 0
//   placeholder  a file of a fifth of the reserve. Each start deletes it, and creates it again if
//                the disk had more than the reserve free before that.
//
// A store rejects writes while its free space is at most the reserve. For example, an empty disk
// of 10 GiB has a reserve of 5 GiB and a placeholder of 1 GiB, so writes stop at 4 GiB of data.
// The source is init_fs and DiskUsageChecker in TiKV's components/server.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "tidb/model/live.hpp"

namespace ballast::tidb {

/// What a store reads when it starts.
struct StoreSettings {
  double limit_bytes = 0;  ///< 0 if the store may use its whole disk
  double reserve_space_bytes = 5.0 * (1 << 30);
  /// A store of an unknown release behaves like the newest one.
  std::optional<std::array<std::int64_t, 3>> release{};

  [[nodiscard]] bool has_same_sizes(const StoreSettings& other) const {
    return limit_bytes == other.limit_bytes && reserve_space_bytes == other.reserve_space_bytes;
  }
};

/// A set of TiFlash has only the limit.
StoreSettings store_settings(const SetSpec& spec);
/// The field that sets StoreSettings::limit_bytes.
std::string_view limit_field(const SetSpec& spec);

class StoreSpace {
 public:
  /// A store that starts on an empty volume.
  StoreSpace(const StoreSettings& settings, double volume_bytes);
  /// A running store. None if PD reports no sizes. `volume_bytes` is 0 if it is not known.
  static std::optional<StoreSpace> observed(const Store& store, const StoreSettings& settings,
                                            double volume_bytes);

  [[nodiscard]] const StoreSettings& settings() const { return settings_; }
  [[nodiscard]] double capacity_bytes() const;
  [[nodiscard]] double free_bytes() const;
  [[nodiscard]] double fill() const { return 1 - free_bytes() / capacity_bytes(); }
  /// The share of the volume that its file system offers.
  [[nodiscard]] double usable_share() const { return disk_bytes_ / volume_bytes_; }
  [[nodiscard]] double placeholder_bytes() const { return placeholder_bytes_; }
  /// The part of the placeholder that is known to be in the used size that PD reports.
  [[nodiscard]] double reported_placeholder_bytes() const;
  [[nodiscard]] double threshold_bytes() const;
  [[nodiscard]] double headroom_bytes() const { return free_bytes() - threshold_bytes(); }
  [[nodiscard]] bool rejects_writes() const { return headroom_bytes() <= 0; }
  /// Whether one more placeholder would stop the writes. No input proves that the file exists, and
  /// a store that was restarted while it was full has none, so its next restart stops them again.
  [[nodiscard]] bool is_near_threshold() const;
  /// "4.5 GiB free and a reserve of 5.0 GiB"
  [[nodiscard]] std::string text() const;

  void restart(const StoreSettings& settings);
  /// The reserve grows only at the next start. That can come at any time, so it counts at once.
  void grow_volume(double volume_bytes);
  /// `bytes` is negative if data leaves.
  void add_data(double bytes);
  /// Changes PD's sizes of the store by what has happened since `before`.
  void report_change(const StoreSpace& before, Store& store) const;

  /// No input shows the reserve of the running process, and a likely one stops its writes.
  bool may_have_larger_reserve = false;

 private:
  StoreSpace() = default;
  [[nodiscard]] bool is_before(std::int64_t major, std::int64_t minor,
                               std::int64_t patch = 0) const;
  [[nodiscard]] bool reports_placeholder() const;
  [[nodiscard]] double full_placeholder_bytes() const;
  void apply(const StoreSettings& settings);

  StoreSettings settings_;
  bool is_release_reported_ = false;
  double volume_bytes_ = 0;
  double disk_bytes_ = 0;  ///< of the file system
  double disk_free_bytes_ = 0;
  double data_bytes_ = 0;  ///< without the placeholder
  double placeholder_bytes_ = 0;
  double reserve_bytes_ = 0;
};

/// Finds the settings and the volume of each running store. It points into `live`.
class StoreSpaces {
 public:
  explicit StoreSpaces(const Live& live);

  /// Null for a store of a TidbCluster that the input lacks. Such a store has the default settings.
  [[nodiscard]] const LiveSet* set_of(const Store& store) const;
  /// None unless it is a TiKV store of known size.
  std::optional<StoreSpace> of(const Store& store);
  /// Like store_settings(), but it parses the configuration of each set only once.
  const StoreSettings& settings_of(const SetSpec& spec);

 private:
  std::map<std::string_view, const LiveSet*> sets_;
  std::map<std::string_view, const SetSpec*> running_specs_;  ///< by pod, if its set has another
  std::set<std::string_view> unseen_configs_;  ///< the outdated pods whose ConfigMap is not given
  std::map<std::string_view, std::int64_t> claim_bytes_;
  std::map<const SetSpec*, StoreSettings> settings_;
};

/// The PVC that has the data of a TiKV pod.
std::string data_claim(const SetSpec& spec, std::string_view pod);

/// Rounds a size or a count, and keeps it within the range of its type.
std::int64_t whole_amount(double amount);

}  // namespace ballast::tidb
