// SPDX-License-Identifier: BSD-2-Clause
// Releases up to 0.2.0 did not compare manifests with the CRDs, so the files that they stored can
// hold invalid values, such as the string "yes" in a boolean field. These files must keep opening.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "operators/input/map_reader.hpp"

namespace ballast::operators {

/// Turns the schema errors of stored files into assumptions. The values stay in the documents, so
/// the readers give them the meaning that they had when they were stored.
class StoredValues {
 public:
  /// `manifest` is the file that describes the cluster: --current, or else --desired.
  explicit StoredValues(std::string manifest) : manifest_(std::move(manifest)) {}

  /// Whether Ballast stored the value that `error` rejects. `assignment` is the --set that caused
  /// the error, or empty. This looks at the value's file and at the files beside it.
  bool accept(const Diagnostic& error, const std::string& assignment);

  /// One for each accepted value.
  [[nodiscard]] const std::vector<CodedText>& assumptions() const { return assumptions_; }

 private:
  std::string manifest_;
  std::vector<CodedText> assumptions_;
};

}  // namespace ballast::operators
