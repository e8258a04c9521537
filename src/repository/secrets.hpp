// SPDX-License-Identifier: BSD-2-Clause
// Keeps secrets out of the output. A template can transform a value, so filtering the output would
// not be enough. Instead, a secret is replaced before anything is rendered with it.
#pragma once

#include <map>
#include <string>

#include "ballast/doc/tree.hpp"

namespace ballast::repo {

/// Every stand-in contains this.
inline constexpr std::string_view kStandIn = "hidden-secret-";

/// Equal values get the same stand-in, so a changed value still shows as a change.
class Secrets {
 public:
  /// Booleans, versions and numbers of up to four digits with an optional unit stay as they are,
  /// because plans depend on them.
  std::string hidden(const std::string& value);
  /// The same for each scalar.
  doc::Tree hidden(doc::Tree values);
  /// Replaces USER:PASSWORD in each address of an object. Returns whether it had one.
  bool hide_passwords(doc::Tree& node);

 private:
  std::map<std::string, std::size_t> numbers_;
};

/// Removes USER:PASSWORD@ from each address in the text.
std::string without_passwords(std::string text);

}  // namespace ballast::repo
