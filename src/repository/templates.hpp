// SPDX-License-Identifier: BSD-2-Clause
// What the templates of a chart can do to a database, with any values.
//
// A rendering shows only the branches that its values select. If some values or the state of the
// cluster are not known, the text of the templates must say whether a change matters. The templates
// of databases and deployers matter, with the named templates that they include and the values to
// which they refer. If it is not clear which those are, all count.
#pragma once

#include "repository/renderers.hpp"

namespace ballast::repo {

class DatabaseTemplates {
 public:
  DatabaseTemplates(Checkout& checkout, const std::string& directory);

  /// `path` has dots between its keys.
  [[nodiscard]] bool reads_value(const std::string& path) const;
  /// The values that the templates read, as a text for comparisons.
  [[nodiscard]] std::string part_of(const doc::Tree& values, const std::string& path = {}) const;

  /// The calls whose results only the Kubernetes cluster knows. Without access to it, as in
  /// Argo CD, a lookup finds nothing.
  [[nodiscard]] std::vector<Omission> cluster_state(bool has_access) const;
  /// The branches that the release does not select, with all that can feed them.
  [[nodiscard]] Omission other_branches(const HelmRelease& release) const;

 private:
  struct Piece {
    std::string file;
    std::string name;  ///< empty for a whole file
    std::string_view text;
  };

  void add_chart(const std::string& directory);
  void add_piece(Piece piece);
  void add_part(const std::string& file, std::string_view text);
  void add_references(std::string_view text);

  Checkout& checkout_;
  Words charts_;                              ///< the directories of the chart and its subcharts
  std::map<std::string, std::string> parts_;  ///< by file
  std::string text_;                          ///< all parts
  std::vector<Piece> unused_;                 ///< those that are no part so far
  Words database_names_;                      ///< of the templates that yield a database
  std::set<std::string> subcharts_;           ///< the keys of their values
  std::set<std::string> references_;  ///< such as ".tikv.replicas."; "." stands for all values
};

}  // namespace ballast::repo
