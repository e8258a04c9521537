// SPDX-License-Identifier: BSD-2-Clause
// Which files a change can reach, and which must therefore be rendered.
#pragma once

#include <array>
#include <functional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "kubectl/checkout.hpp"

namespace ballast::kubectl::repo {

/// The graph of what refers to what, in both revisions together. So both render the same selection,
/// and an object that only one of them yields was really added or removed.
///
/// Whatever refers to a selected file is selected too, up to the roots.
class Reach {
 public:
  explicit Reach(Checkouts& both) : both_(both) {}

  /// Adds the files that were listed since the last call, and those that they refer to.
  void index();

  /// A deployer adds a component to the file or the kustomization that it renders.
  void add_component(const std::string& unit, const std::string& component);

  /// The file differs, so everything may differ that it configures or includes.
  void add_change(const std::string& file);
  /// The settings differ with which the directory is deployed.
  void add_changed_target(const std::string& directory);
  /// An object with this name differs, so the deployers and databases may differ that name it.
  void add_changed_name(const std::string& name);

  void select(const std::string& file) { select(node(file)); }
  /// Selects the files that may define this object.
  void select_definitions(const std::string& kind, const std::string& name);
  /// Selects all resources of a kustomization, for example because they depend on each other.
  void select_whole(const std::string& file);

  [[nodiscard]] bool is_selected(const std::string& file) const { return selected_.contains(file); }
  [[nodiscard]] const std::set<std::string>& selected() const { return selected_; }
  /// Whether a kustomization or a chart of this revision uses the file.
  bool is_used(const std::string& file, const Checkout& checkout);
  /// Whether a file that satisfies `test` leads to this one.
  bool is_referred_to_from(const std::string& file,
                           const std::function<bool(const std::string&)>& test);
  /// The file and all that it leads to.
  Words closure(const std::string& file);
  /// The files with a sign.
  [[nodiscard]] Words files_with(bool Signs::*sign) const;
  /// Those of closure() that declare a database, or that name the chart of one.
  Words database_files(const std::string& file);
  /// The text in both revisions.
  std::string texts_of(const std::string& file);

 private:
  struct Node {
    const std::string* path = nullptr;  ///< A directory ends with "/", and a whole tree with "/**".
    Signs signs;
    std::vector<Node*> children;
    std::vector<Node*> parents;
    std::vector<Node*> configured;     ///< the parents for which it is a setting
    std::array<bool, 2> is_indexed{};  ///< by revision
    std::array<bool, 2> is_used{};
    bool has_pointers = false;
    bool is_generator = false;  ///< its pointers depend on variables, or on the files that exist
    bool is_changed = false;
    bool is_reached = false;
  };

  Node& node(const std::string& path);
  [[nodiscard]] std::size_t side_of(const Checkout& checkout) const {
    return &checkout == &both_.head ? 1 : 0;
  }
  void link(Node& parent, Node& child);
  void add_signs(Node& one, const Signs& signs);
  void index_file(Checkout& checkout, const std::string& path, File& file);
  void index_pointers(Checkout& checkout, Node& from, const std::string& text);
  Node& target(Checkout& checkout, const std::string& directory, bool is_tree);
  static std::vector<Node*> descendants(Node& from, bool follows_pointers);
  bool is_component(const Node& one);
  void change(Node& one);
  void change_with_targets(Node& one);
  void reach(Node& from);
  void select(Node& one);

  Checkouts& both_;
  std::unordered_map<std::string, Node> nodes_;
  std::vector<Node*> signed_;
  std::set<std::string> selected_;
  std::set<std::string> searched_;
  std::size_t indexed_files_ = 0;
};

}  // namespace ballast::kubectl::repo
