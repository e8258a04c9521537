// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/backend/operator_flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/fields.hpp"

namespace ballast::tidb {
namespace flag_reading {
namespace {

enum class FlagKind : std::uint8_t { Switch, Period, Features, InertSwitch, InertValue };

/// The flags of v1.6 and of its logging library. An inert one changes no step of a plan.
constexpr auto kFlags = std::to_array<std::pair<FlagKind, std::string_view>>({
    {FlagKind::Switch,
     "auto-failover cluster-permission-node cluster-permission-pv cluster-permission-sc "
     "cluster-scoped"},
    {FlagKind::Period,
     "pd-failover-period tidb-failover-period tiflash-failover-period tikv-failover-period"},
    {FlagKind::Features, "features"},
    {FlagKind::InertSwitch,
     "add_dir_header alsologtostderr detect-node-failure logtostderr "
     "one_output skip_headers skip_log_headers test-mode"},
    {FlagKind::InertValue,
     "dm-master-failover-period dm-worker-failover-period kube-client-burst kube-client-qps "
     "kubeconfig leader-lease-duration leader-renew-deadline leader-resource-lock "
     "leader-retry-period log-flush-frequency log_backtrace_at log_dir log_file log_file_max_size "
     "pod-hard-recovery-period resync-duration selector stderrthreshold tidb-backup-manager-image "
     "tidb-discovery-image v vmodule workers"},
});

constexpr std::string_view kPlannedGates = "AdvancedStatefulSet VolumeModifying VolumeReplacing";
/// These two act only in tidb-scheduler, and only for a TidbClusterAutoScaler.
constexpr std::string_view kInertGates = "AutoScaling StableScheduling";

std::optional<FlagKind> kind_of_flag(std::string_view name) {
  const auto* row =
      find_where(kFlags, [&](const auto& one) { return is_listed(one.second, name); });
  return row == nullptr ? std::nullopt : std::optional(row->first);
}

class FlagReader {
 public:
  explicit FlagReader(const Options& options) : options_(options) {}

  OperatorFlags read(const operators::OperatorPod& pod) {
    flags_.is_given = true;
    const std::vector<std::string> words = pod.arguments();
    const auto program = std::ranges::find_if(
        words, [](const std::string& word) { return word.ends_with("tidb-controller-manager"); });
    if (program != words.end()) {
      parse({program + 1, words.end()});
    } else if (items_of(pod.container->find("command")).empty()) {
      parse(words);
    } else {
      doubt(fmt::format("{} starts the operator with its default flags", quoted(words.front())));
    }

    for (const auto& [name, is_on] : flags_.features) {
      if (is_on && !is_listed(kPlannedGates, name) && !is_listed(kInertGates, name))
        doubt(fmt::format("the operator's unknown feature gate {} changes no step", quoted(name)));
    }
    std::erase_if(flags_.features, [](const auto& gate) {
      return !gate.second || !is_listed(kPlannedGates, gate.first);
    });
    return std::move(flags_);
  }

 private:
  void doubt(std::string text) { flags_.doubts.push_back(std::move(text)); }

  /// Go stops at the first word that is no flag, and a switch never takes the next word.
  void parse(std::span<const std::string> words) {
    for (std::size_t i = 0; i < words.size(); ++i) {
      std::string_view word = words[i];
      if (word.starts_with("$(")) {
        doubt(fmt::format("the operator's argument {} changes no step", quoted(word)));
        continue;
      }
      if (word.size() < 2 || word.front() != '-' || word == "--") return;
      word.remove_prefix(word.starts_with("--") ? 2 : 1);

      const std::string name(word.substr(0, word.find('=')));
      const auto kind = kind_of_flag(name);
      const bool is_switch = kind == FlagKind::Switch || kind == FlagKind::InertSwitch;
      std::string_view value = is_switch ? "true" : "";
      if (name.size() < word.size()) {
        value = word.substr(name.size() + 1);
      } else if (!is_switch && i + 1 < words.size() && (kind || !words[i + 1].starts_with('-'))) {
        value = words[++i];
      }

      if (!kind) {
        doubt(fmt::format("the operator's unknown flag {} changes no step", quoted(name)));
      } else if (!options_.given_flags.contains(name) && !store(*kind, name, value)) {
        doubt(
            fmt::format("the operator's flag -{} has its default, because {} cannot be interpreted",
                        name, quoted(value)));
      }
    }
  }

  bool store(FlagKind kind, const std::string& name, std::string_view value) {
    if (kind == FlagKind::Features)
      return store_features(value) || !options_.given_features.empty();
    if (kind == FlagKind::Switch) {
      const auto is_on = go_bool(value);
      if (is_on) flags_.switches[name] = *is_on;
      return is_on.has_value();
    }
    if (kind != FlagKind::Period) return true;

    const auto seconds = duration_seconds(value);
    if (seconds) flags_.periods_s[name] = *seconds;
    return seconds.has_value();
  }

  bool store_features(std::string_view list) {
    bool is_valid = true;
    for (const std::string_view gate : split(list, ',')) {
      const auto parts = split(gate, '=');
      const auto is_on = parts.size() == 2 ? go_bool(trimmed(parts[1], " \t\n")) : std::nullopt;
      if (is_on) flags_.features[std::string(trimmed(parts[0], " \t\n"))] = *is_on;
      is_valid = is_valid && (is_on.has_value() || gate.empty());
    }
    return is_valid;
  }

  const Options& options_;
  OperatorFlags flags_;
};

}  // namespace
}  // namespace flag_reading

OperatorFlags read_operator_flags(const std::vector<doc::Tree>& objects,
                                  const operators::WatchedCluster& cluster,
                                  const Options& options) {
  using operators::OperatorPod;
  std::vector<OperatorPod> pods;
  if (cluster.product == operators::OperatorProduct::TidbV1) pods = operator_pods(objects, cluster);
  std::erase_if(pods, [&](const OperatorPod& pod) { return !pod.exclusion_of(cluster).empty(); });
  prefer_pods(pods, std::not_fn(&OperatorPod::is_stopped));
  prefer_pods(pods, &OperatorPod::is_deployment);

  const auto all = mapped(
      pods, [&](const OperatorPod& pod) { return flag_reading::FlagReader(options).read(pod); });
  OperatorFlags flags = all.empty() ? OperatorFlags() : all.front();
  if (std::ranges::count(all, flags) < std::ssize(all)) {
    flags.doubts.push_back(
        fmt::format("of several operators with different flags, {} reconciles the cluster",
                    quoted(text_at(*pods.front().object, {"metadata", "name"}))));
  }

  for (const auto& [name, is_on] : options.given_features) flags.features[name] = is_on;
  return flags;
}

}  // namespace ballast::tidb
