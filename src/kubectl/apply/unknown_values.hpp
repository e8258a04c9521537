// SPDX-License-Identifier: BSD-2-Clause
// Plans with values that the repository does not show, because they are hidden, encrypted or
// absent.
//
// A manifest has a placeholder for such a value (repository/secrets.hpp), and the live object has
// the value itself. Comparing the two would print a secret and predict a restart. So, before
// anything is planned:
//
// 1. Each text of the live object that neither revision has gets a stand-in. The same stand-in
//    replaces it in the pods, the status and all other inputs. They still agree with each other,
//    and no planner, report or saved file can have the text.
// 2. An unknown value on which both revisions agree takes the live one, so it is no change.
// 3. A placeholder that remains, as without cluster access, gets a value that its field accepts.
//
// For example, `image: ${REGISTRY}/tikv:v1` runs as `example.org/tikv:v1`, and the change sets v2.
// The planner then compares `hidden-secret-live-1/tikv:v1` with `hidden-secret-live-1/tikv:v2`.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "kubectl/apply/manifests.hpp"

namespace ballast::kubectl {

struct Capture;
struct CapturedInput;

/// The texts of one live cluster that may be secrets, with their stand-ins.
class LiveSecrets {
 public:
  /// What a manifest says is no secret. Add all manifests first.
  void add_written(const doc::Tree& manifest);
  void add_live(const doc::Tree& object, const doc::Tree& manifest);
  /// Replaces a checksum that covers a secret.
  void add_derived(const std::string& text, const std::string& replacement);

  /// These leave a stand-in as it is, so they can be repeated.
  void conceal(doc::Tree& node, const std::string& field = {}) const;
  [[nodiscard]] std::string concealed(const std::string& text, const std::string& field = {}) const;
  /// It also finds the earlier values that outdated pods have.
  void conceal_inputs(std::map<std::string, CapturedInput>& inputs);

 private:
  struct Secret {
    std::string text;
    std::string stand_in;
    std::string field{};  ///< empty if the text is replaced in every field
  };

  void add_value(const std::string& field, const std::string& text);
  void add_secret(const std::string& field, const std::string& text);

  std::map<std::string, std::set<std::string>> written_;  ///< by field
  std::string written_text_;
  std::vector<Secret> secrets_;   ///< the longest comes first
  std::set<std::string> fields_;  ///< those that hold a secret, and whose names the user has chosen
};

/// Steps 1 and 2, for a capture that has its live objects and the manifests of both revisions.
void resolve_unknown_values(const Options& options, Capture& capture);

/// Step 3. A field that takes no name gets the value of the `other` revision, or else a typical one
/// or its default.
void fill_unknown_values(Manifest& manifest, const doc::Tree& other);

}  // namespace ballast::kubectl
