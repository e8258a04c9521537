// SPDX-License-Identifier: BSD-2-Clause
#include "sentences.hpp"

#include <array>
#include <utility>

#include "ballast/core/strings.hpp"
#include "ballast/core/words.hpp"

namespace ballast::report {

std::string joined_with_and(std::span<const std::string> parts) {
  if (parts.size() < 2) return join(parts, "");
  return join(parts.first(parts.size() - 1), ", ") + " and " + parts.back();
}

std::string kind_noun(std::string_view kind) {
  if (kind == "claim") return "PVC";
  if (kind == "statefulset") return "StatefulSet";
  return kind == "config_map" || kind == "configmap" ? "ConfigMap" : key_in_words(kind);
}

std::string member_noun(std::string_view component) {
  constexpr auto kNouns = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"pd", "PD member"},
      {"tikv", "TiKV store"},
      {"tidb", "TiDB server"},
      {"tiflash", "TiFlash store"},
      {"ready pods", "pod"},
  });
  for (const auto& [name, noun] : kNouns) {
    if (name == component) return std::string(noun);
  }
  return std::string(component) + " pod";
}

std::string deadlock_text(const plan::Blocked& blocked) {
  std::string text = "Deadlock: " + blocked.cycle.front();
  for (std::size_t i = 1; i <= blocked.cycle.size(); ++i)
    text += (i == 1 ? " needs " : ", which needs ") + blocked.cycle[i % blocked.cycle.size()];
  return text;
}

}  // namespace ballast::report
