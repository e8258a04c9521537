// SPDX-License-Identifier: BSD-2-Clause
// The files of one revision. Paths are relative to its root, which is the empty path.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "repository/cluster_kinds.hpp"
#include "repository/process.hpp"
#include "repository/text.hpp"

namespace ballast::repo {

/// No manifest is larger; see File::is_bulk().
inline constexpr std::size_t kBulkMib = 64;

std::string path_in(std::string_view directory, std::string_view name);
std::string directory_of(std::string_view path);
std::string_view name_of(std::string_view path);
/// A directory also contains itself.
bool is_within(std::string_view path, std::string_view directory);
/// None if `relative` is absolute, is an address, or leaves the checkout.
std::optional<std::string> resolved(std::string_view directory, std::string_view relative);

/// It is read when it is first needed. Revisions share the files that git reports as unchanged.
class File {
 public:
  /// With a `blob`, the location is that of a git repository.
  explicit File(std::string location, std::string blob = {})
      : location_(std::move(location)), blob_(std::move(blob)) {}
  /// A link that leaves the checkout, or a submodule that is not there. Its text is its target.
  static std::shared_ptr<File> external(std::string target);

  [[nodiscard]] bool is_external() const { return location_.empty(); }
  /// Whether it is too large for a manifest, and mentions no database, operator or deployer.
  bool is_bulk();
  /// Empty for bulk data, and if the file cannot be read, which sets error().
  std::string bytes();
  const std::string& text();
  const Mentions& mentions();
  /// The first document, or null.
  const doc::Tree& tree();
  [[nodiscard]] const Error* error() const { return error_.get(); }

 private:
  std::string location_;
  std::string blob_;
  std::optional<std::string> text_;
  std::optional<Mentions> mentions_;
  std::optional<bool> is_bulk_;
  std::unique_ptr<doc::Tree> tree_;
  std::unique_ptr<Error> error_;
};

using Files = std::map<std::string, std::shared_ptr<File>, std::less<>>;

class Checkout {
 public:
  Checkout() = default;
  /// A directory, of which only the parts are listed that somebody asks for.
  explicit Checkout(const std::string& root);
  Checkout(const std::string& root, Files files);

  /// Null if there is no such file.
  File* find(const std::string& path);
  /// Empty if there is no such file.
  const std::string& text(const std::string& path);
  bool is_directory(const std::string& path);
  /// At any depth, in order.
  Words below(const std::string& directory);
  /// The kustomization file or the Chart.yaml of a directory. Empty if it has neither.
  std::string build_file(const std::string& directory);
  /// The manifests of a directory. A kustomization or a chart appears as its build file.
  Words manifests_in(const std::string& directory);

  /// Lists the same parts, so that a file which only one of them has was added or removed.
  void list_like(const Checkout& other);
  /// Those that are listed so far.
  [[nodiscard]] const Files& files() const { return files_; }
  /// The path from the working directory.
  [[nodiscard]] std::string shown(const std::string& path) const;
  /// The inverse of shown(). None for a path outside the checkout.
  [[nodiscard]] std::optional<std::string> path_of(const std::string& shown) const;
  /// Fails if a file or a directory was needed and could not be read.
  [[nodiscard]] Status status() const;

 private:
  void list(const std::string& path);

  std::string root_;
  std::string shown_root_;
  std::string top_;  ///< of the git checkout that has the root; empty if there is none
  Files files_;
  std::set<std::string> listed_;
  std::size_t linked_files_ = 0;
  bool is_listed_ = true;
  std::optional<Error> error_;
};

bool is_kustomization(std::string_view path);
/// A shell script, a Makefile or the definition of a CI job.
bool is_script(std::string_view path, File& file);
inline bool is_chart(std::string_view path) { return name_of(path) == "Chart.yaml"; }

/// Empty if `directory` is not a kustomization.
std::filesystem::path kustomization_file(const std::filesystem::path& directory);

/// The top of the git checkout that has this absolute path. Empty if there is none.
std::string git_top(std::string path);
/// Fails if a link on the way to `path` lies in a git checkout and leads out of it.
Status check_links(const std::string& path);

struct Checkouts {
  Checkout base;
  Checkout head;
  std::string root{};                    ///< of the head, as an absolute path
  std::string id{};                      ///< of the repository at the remote `origin`; may be empty
  std::optional<bool> is_name_in_use{};  ///< some deployer's address ends like that one
  std::string warning{};

  /// Of those that are listed so far.
  [[nodiscard]] Words changed_files() const;
};

/// HOST/OWNER/NAME in lower case, which is the same for all protocols.
std::string repository_id(std::string_view address);

/// The working tree, and the commit at which its branch left `revision`.
Result<Checkouts> git_checkouts(const std::string& revision);

}  // namespace ballast::repo
