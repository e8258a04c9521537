// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "ballast/ganeti/cli/options/output.hpp"
#include "ballast/ganeti/search/improve/improve.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace ballast::ganeti::cli {

/// More steps than this no step-by-step plan is expected to have.
std::size_t most_steps(const Part& part, const BalanceOptions& options);
/// A guess from the scores after the steps so far; none where they tell nothing yet.
std::optional<double> steps_to_come(std::span<const double> scores, std::size_t most);

/// One line on standard error that is overwritten as a long search goes on; only on a terminal,
/// only after the first second. It is wiped out by the destructor.
class Progress {
 public:
  Progress(Output& output, std::size_t most_steps);
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  ~Progress();
  void step(double score);
  void search(double score, std::int64_t trials, const ImproveOptions& limits);
  /// To standard output at once, above the line.
  void say(std::string_view text);

 private:
  [[nodiscard]] double seconds() const;
  [[nodiscard]] bool is_due();
  void show(std::string line);

  Output& output_;
  std::size_t most_steps_;
  bool is_terminal_;
  std::chrono::steady_clock::time_point start_;
  double next_second_;
  std::vector<double> scores_;
  std::vector<double> times_;  ///< seconds, by step
  std::string line_;           ///< that is shown
};

}  // namespace ballast::ganeti::cli
