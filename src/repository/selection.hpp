// SPDX-License-Identifier: BSD-2-Clause
// Decides which files are rendered. kustomize needs minutes for thousands of objects, so a file is
// left out if both of these hold:
//
// - It mentions no database, no operator and no deployer that could lead to one.
// - It yields the same objects in both revisions, because neither it nor any setting that applies
//   to it has changed; or it has no kind of object on which a database can depend.
//
// Both revisions render the same selection, so an object that only one of them yields was really
// added or removed. If a kustomization needs a file that was left out, as for a replacement,
// kustomize fails, and the walk then selects all of that kustomization.
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "repository/renderers.hpp"

namespace ballast::repo {

class Selection {
 public:
  Selection(Checkouts& both, Budget& budget) : both_(both), budget_(budget) {}

  /// Selects by the mentions of the files that were listed since the last call, and by the
  /// differences that note_settings() has seen since then.
  void update();
  /// Records that a revision deploys this file, kustomization or chart with the settings that have
  /// this hash.
  void note_settings(Checkout& checkout, const std::string& file, std::size_t settings);
  /// A hash of the file and all that it includes. It differs between the revisions if one has
  /// changed.
  [[nodiscard]] std::size_t version_of(const Checkout& checkout, const std::string& file) const;

  /// Also selects the kustomizations and charts that include the file.
  void select(const std::string& file);
  void select_whole(const std::string& file);
  void select_definitions(const Identity& object);
  /// Selects the files of the deployers that may refer to an object with this name.
  void select_deployers_of(const std::string& name);

  [[nodiscard]] bool has(const std::string& file) const { return selected_.contains(file); }
  /// It grows with the selection, and also with the listed files.
  [[nodiscard]] std::size_t size() const { return selected_.size() + listed_; }
  [[nodiscard]] bool mentions_database() const { return mentions_database_; }
  [[nodiscard]] const std::set<std::string>& selected() const { return selected_; }
  [[nodiscard]] const std::set<std::string>& changed() const { return changed_; }
  /// Whether a kustomization or a chart of this revision includes the file.
  [[nodiscard]] bool is_included(const Checkout& checkout, const std::string& file) const;
  /// The kustomizations and charts that include the file directly, in either revision.
  [[nodiscard]] std::set<std::string> includers_of(const std::string& file) const;
  /// The file, and all that it includes at any depth in either revision.
  [[nodiscard]] std::set<std::string> closure(const std::string& file) const;
  /// Whether a file of closure() has this mention in either revision.
  [[nodiscard]] bool leads_to(const std::string& file, bool Mentions::* mention) const;
  /// The files of closure() that define a database in this revision, or name the chart of one.
  Words database_files(Checkout& checkout, const std::string& file) const;

 private:
  /// What is known about one revision.
  struct Side {
    std::map<std::string, BuildInputs> inputs;  ///< by kustomization or chart
    std::set<std::string> included;
    std::set<std::pair<std::string, std::size_t>> settings;  ///< from note_settings()
    std::map<std::string, Words> files_by_name;              ///< filled when it is first needed
  };

  [[nodiscard]] std::size_t side_of(const Checkout& checkout) const {
    return &checkout == &both_.head ? 1 : 0;
  }
  void add_build_file(Checkout& checkout, const std::string& file);
  void add_file(const std::string& path, File& file);
  bool may_concern_database(const std::string& file);

  Checkouts& both_;
  Budget& budget_;
  std::array<Side, 2> sides_;
  std::map<std::string, std::set<std::string>> includers_;
  Words includers_on_way_;  ///< during note_settings()
  std::set<std::string> deployer_files_;
  std::set<std::string> searched_;
  std::set<std::string> selected_;
  std::set<std::string> changed_;
  std::size_t listed_ = 0;
  bool mentions_database_ = false;
};

inline std::size_t mixed(std::size_t hash, std::string_view text) {
  return std::hash<std::string>()(std::to_string(hash).append(" ").append(text));
}

}  // namespace ballast::repo
