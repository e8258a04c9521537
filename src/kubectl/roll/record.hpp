// SPDX-License-Identifier: BSD-2-Clause
// The record of a roll, as its lock or its state directory holds it.
//
// Both have the same entries. Version 2 stores facts. Version 1, and the directory of release
// 0.5.0, stored the steps of a wave with their commands. Those are never run: a command that has
// exactly the form that those releases wrote yields its fact, and any other is only reported.
#pragma once

#include <optional>
#include <string>

#include "kubectl/roll/questions.hpp"

namespace ballast::kubectl {

inline constexpr const char* kLockName = "ConfigMap kube-system/ballast-roll";

struct RollRecord {
  RollFacts facts;
  std::string holder;
  std::string machine;
  Words processes;                     ///< of the holder; none after an orderly stop
  std::optional<std::int64_t> serial;  ///< version 1 counts its updates
  Words unrecognized;                  ///< commands of version 1

  [[nodiscard]] NameSet words(FactKind kind) const { return words_of(facts, kind); }
};

Result<RollRecord> record_in_lock(const doc::Tree& config_map);
/// The directory must exist.
Result<RollRecord> record_in_directory(const std::string& directory);

}  // namespace ballast::kubectl
