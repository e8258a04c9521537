// SPDX-License-Identifier: BSD-2-Clause
// Keeps secrets out of the output. A template can transform a value, so filtering the output would
// not be enough. Instead, a secret is replaced before anything is rendered with it.
//
// The stand-in is one spelling of a placeholder, which is a value that the rendering does not show.
// The others are a variable that stays, as in ${NAME}, a value that SOPS has encrypted, and a
// reference of the Argo CD Vault Plugin. No later stage tells them apart.
#pragma once

#include <map>
#include <set>
#include <string>

#include "doc/tree.hpp"

namespace ballast::repo {

/// A part of `text`. Empty if it has no placeholder.
std::string_view first_placeholder(std::string_view text);
inline bool has_placeholder(std::string_view text) { return !first_placeholder(text).empty(); }
/// Spells each placeholder so that it is valid in a name, a label or an image.
std::string with_valid_names(std::string_view text);

/// Equal values get the same stand-in, so a changed value still shows as a change.
class Secrets {
 public:
  /// A plain value (core/value_types.hpp) stays as it is, because plans depend on it.
  std::string hidden(const std::string& value);
  /// The same for each scalar.
  doc::Tree hidden(doc::Tree values);

  /// kustomize or a chart can copy the value of a rendered Secret into another object. After all
  /// Secrets were added, hide_copies() replaces those copies, and returns whether it found one.
  void add_secret(const doc::Tree& secret);
  bool hide_copies(doc::Tree& node, const std::string& path);

 private:
  std::map<std::string, std::size_t> numbers_;
  std::set<std::string, std::greater<>> values_;  ///< a text comes before its own beginning
};

/// A parser or a renderer can quote its input when it fails. This takes each word out of the
/// message that is part of a Secret or a secretGenerator in the files, which need not be valid.
std::string without_secret_words(std::string_view message,
                                 const std::map<std::string, std::string>& files);

/// Removes USER:PASSWORD@ from each address in the text.
std::string without_passwords(std::string text);

}  // namespace ballast::repo
