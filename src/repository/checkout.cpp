// SPDX-License-Identifier: BSD-2-Clause
#include "repository/checkout.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "core/collect.hpp"
#include "core/file.hpp"
#include "core/input.hpp"
#include "core/strings.hpp"
#include "doc/manifest.hpp"

namespace ballast::repo {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostFileBytes = std::size_t{512} << 20U;
constexpr std::size_t kBulkBytes = kBulkMib << 20U;
constexpr auto kKustomizationNames =
    std::to_array<std::string_view>({"kustomization.yaml", "kustomization.yml", "Kustomization"});
constexpr std::size_t kMostLinkedFiles = 100'000;
constexpr std::string_view kLinkMode = "120000";
constexpr std::string_view kSubmoduleMode = "160000";
constexpr std::string_view kAbsentMode = "000000";

Result<std::string> git(const std::string& directory, const Words& arguments) {
  Words words{"git", "-C", directory, "--no-optional-locks"};
  append_all(words, arguments);
  std::string output;
  const auto end = run_process({words, [&](std::string_view bytes) { output += bytes; }});
  if (!end) return fail(end.error());
  if (end->succeeded) return output;
  return fail(
      fmt::format("git {}: {}", arguments.front(), end->errors.substr(0, end->errors.find('\n'))));
}

std::string git_line(const std::string& directory, const Words& arguments) {
  return std::string(trimmed(git(directory, arguments).value_or(""), "\n"));
}

Error too_many_links() {
  return {fmt::format("the input has more than {} files behind links", kMostLinkedFiles), {}};
}

/// Git's own directory counts as outside, because it can hold the token of a CI job.
bool leads_outside(const fs::path& location, const std::string& top) {
  std::error_code ignored;
  const std::string target = fs::weakly_canonical(location, ignored).string();
  return !top.empty() && (!is_within(target, top) ||
                          has_text(lower_case(target.substr(top.size())) + "/", "/.git/"));
}

/// One revision, with its symbolic links still unresolved.
struct GitFiles {
  Files files;
  std::map<std::string, std::string> links;

  void erase(const std::string& path) {
    files.erase(path);
    links.erase(path);
  }

  /// Makes the targets of the links appear at the paths of the links.
  Result<Files> with_links() && {
    const std::size_t most = files.size() + kMostLinkedFiles;
    // The limit ends cycles, and keeps links between directories from multiplying the files.
    constexpr int kLongestChain = 4;
    for (int round = 0; round < kLongestChain && !links.empty(); ++round) {
      Files added;
      std::erase_if(links, [&](const auto& link) {
        const auto target = resolved(directory_of(link.first), link.second);
        if (!target || is_within(link.first, *target) || files.size() + added.size() > most)
          return false;
        const std::size_t before = added.size();
        for (auto one = files.lower_bound(*target);
             one != files.end() && one->first.starts_with(*target); ++one) {
          if (is_within(one->first, *target))
            added[link.first + one->first.substr(target->size())] = one->second;
        }
        return added.size() > before;
      });
      files.merge(added);
      if (files.size() > most) return fail(too_many_links());
    }
    for (const auto& [path, target] : links) files[path] = File::external(target);
    return std::move(files);
  }
};

/// Lists the working tree, and derives the base revision from their difference. Nothing is
/// unpacked, so attributes such as export-ignore have no effect.
class GitReader {
 public:
  explicit GitReader(std::string root) : root_(std::move(root)) {}

  /// `prefix` is the path of a submodule, or empty.
  Status read(const std::string& prefix, const std::string& commit) {
    const std::string directory = path_in(root_, prefix);
    const auto tracked =
        git(directory, {"ls-files", "-z", "-t", "--stage", "--others", "--exclude-standard"});
    if (!tracked) return fail(tracked.error());
    const auto changed = git(directory, {"diff", "--raw", "-z", "--no-renames", "--no-abbrev",
                                         "--ignore-submodules=dirty", commit, "--"});
    if (!changed) return fail(changed.error());
    std::map<std::string, std::string> submodules;
    for (const std::string_view entry : split(*tracked, '\0')) {
      if (entry.starts_with('?') && !entry.ends_with('/'))
        add_from_disk(path_in(prefix, entry.substr(2)));
      if (entry.empty() || entry.starts_with('?')) continue;
      // An entry is "TAG MODE OBJECT STAGE<tab>PATH". A sparse checkout lacks those with the tag S.
      const std::string path = path_in(prefix, entry.substr(entry.find('\t') + 1));
      const std::string_view mode = entry.substr(2, 6);
      const std::string_view object = entry.substr(9, entry.find(' ', 9) - 9);
      if (mode == kSubmoduleMode) submodules[path] = object;
      if (mode == kSubmoduleMode || mode == kLinkMode) {
        for (GitFiles* revision : {&base, &head})
          add_object(*revision, directory, path, mode, object);
        continue;
      }
      const auto file = entry.starts_with('S')
                            ? std::make_shared<File>(directory, std::string(object))
                            : std::make_shared<File>(path_in(root_, path));
      for (GitFiles* revision : {&base, &head})
        revision->files.emplace_hint(revision->files.end(), path, file);
    }
    const auto parts = split(*changed, '\0');
    for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
      // A change is ":OLD_MODE NEW_MODE OLD_OBJECT NEW_OBJECT STATUS", followed by its path.
      const auto fields = split(parts[i].substr(1), ' ');
      const std::string path = path_in(prefix, parts[i + 1]);
      base.erase(path);
      if (fields.at(0) != kAbsentMode) add_object(base, directory, path, fields[0], fields.at(2));
      if (submodules.contains(path)) submodules[path] = fields.at(2);
      if (fields.at(1) == kAbsentMode) head.erase(path);
      add_from_disk(path);
    }
    for (const auto& [path, old] : submodules) {
      // A submodule that is not checked out, or that lacks its earlier commit, stays external.
      std::error_code ignored;
      if (!fs::exists(fs::path(root_) / path / ".git", ignored) || !read(path, old)) continue;
      base.erase(path);
      head.erase(path);
    }
    return {};
  }

  GitFiles base;
  GitFiles head;

 private:
  void add_from_disk(const std::string& path) {
    std::error_code ignored;
    const std::string location = path_in(root_, path);
    // A directory on the way may have become a link.
    if (fs::weakly_canonical(directory_of(location), ignored) != directory_of(location)) return;
    if (fs::is_symlink(location, ignored)) {
      head.erase(path);
      head.links[path] = fs::read_symlink(location, ignored).string();
    } else if (fs::is_regular_file(location, ignored)) {
      head.erase(path);
      head.files[path] = std::make_shared<File>(location);
    }
  }

  static void add_object(GitFiles& revision, const std::string& repository, const std::string& path,
                         std::string_view mode, std::string_view object) {
    const auto file = mode == kSubmoduleMode
                          ? File::external(std::string(object))
                          : std::make_shared<File>(repository, std::string(object));
    if (mode == kLinkMode) {
      revision.links[path] = file->bytes();
    } else {
      revision.files[path] = file;
    }
  }

  std::string root_;
};

}  // namespace

std::string path_in(std::string_view directory, std::string_view name) {
  std::string path;
  path.reserve(directory.size() + 1 + name.size());
  path.append(directory).append(directory.empty() || name.empty() ? "" : "/").append(name);
  return path;
}

std::string_view name_of(std::string_view path) { return path.substr(path.rfind('/') + 1); }

std::string directory_of(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  return std::string(path.substr(0, slash == std::string_view::npos ? 0 : slash));
}

bool is_within(std::string_view path, std::string_view directory) {
  return directory.empty() || (path.starts_with(directory) &&
                               (path.size() == directory.size() || path[directory.size()] == '/'));
}

std::optional<std::string> resolved(std::string_view directory, std::string_view relative) {
  if (relative.starts_with('/') || has_text(relative, "://")) return std::nullopt;
  std::string path(directory);
  for (const std::string_view part : split(relative, '/')) {
    if (part == ".." && path.empty()) return std::nullopt;
    if (part != ".") path = part == ".." ? directory_of(path) : path_in(path, part);
  }
  return path;
}

bool is_kustomization(std::string_view path) {
  return contains(kKustomizationNames, name_of(path));
}

bool is_script(std::string_view path, File& file) {
  if (type_of(path) == FileType::Code) return path.ends_with(".sh") || path.ends_with("file");
  return type_of(path) == FileType::Manifest && !is_object_text(file.text()) &&
         has_any("\n" + file.text(), "\njobs: \nsteps: \nstages: script: cmds:");
}

fs::path kustomization_file(const fs::path& directory) {
  for (const std::string_view name : kKustomizationNames) {
    if (std::error_code ignored; fs::is_regular_file(directory / name, ignored))
      return directory / name;
  }
  return {};
}

std::string git_top(std::string path) {
  std::error_code ignored;
  while (!path.empty() && !fs::exists(path + "/.git", ignored)) path = directory_of(path);
  return path;
}

Status check_links(const std::string& path) {
  std::error_code ignored;
  fs::path reached;
  for (const fs::path& part : fs::absolute(path, ignored)) {
    if (fs::is_symlink(reached / part, ignored) &&
        leads_outside(reached / part, git_top(reached.string())))
      return fail("a link leads out of the checkout", Place{path});
    reached = fs::weakly_canonical(reached / part, ignored);
  }
  return {};
}

std::shared_ptr<File> File::external(std::string target) {
  auto file = std::make_shared<File>("");
  file->text_ = std::move(target);
  file->mentions_.emplace();
  return file;
}

bool File::is_bulk() {
  if (is_bulk_) return *is_bulk_;
  std::error_code error;
  if (!blob_.empty() || fs::file_size(location_, error) <= kBulkBytes || error)
    return is_bulk_.emplace(false);

  // The blocks overlap, so that no mention is cut in two.
  constexpr off_t kOverlap = 4096;
  const int descriptor = ::open(location_.c_str(), O_RDONLY | O_CLOEXEC);
  std::string block(std::size_t{1} << 20U, ' ');
  ssize_t size = 0;
  for (off_t at = 0; (size = ::pread(descriptor, block.data(), block.size(), at)) > 0;
       at += std::ssize(block) - kOverlap) {
    if (mentions_in(block).any()) break;
  }
  if (descriptor >= 0) ::close(descriptor);
  return is_bulk_.emplace(size == 0);
}

std::string File::bytes() {
  if (is_external() || is_bulk()) return "";
  const auto described = [&](const FileError& one) { return describe_file_error(location_, one); };
  auto read = blob_.empty() ? read_file_up_to(location_, kMostFileBytes).transform_error(described)
                            : git(location_, {"cat-file", "blob", blob_});
  if (!read) error_ = std::make_unique<Error>(read.error());
  is_bulk_ = read && read->size() > kBulkBytes && !mentions_in(*read).any();
  return *is_bulk_ ? "" : std::move(read).value_or("");
}

const std::string& File::text() {
  if (text_) return *text_;
  constexpr std::size_t kMostUnpackedBytes = std::size_t{64} << 20U;
  auto decoded = decode_input(bytes(), kMostUnpackedBytes);
  return text_.emplace(decoded ? std::move(*decoded) : bytes());
}

const Mentions& File::mentions() {
  if (mentions_) return *mentions_;
  // A repository can hold much data, which need not stay in memory.
  constexpr std::size_t kLargestKept = 16'000;
  const bool is_in_use = text_.has_value();
  const Mentions found = mentions_in(text());
  if (!is_in_use && !found.any() && text().size() > kLargestKept) text_.reset();
  return mentions_.emplace(found);
}

const doc::Tree& File::tree() {
  if (tree_) return *tree_;
  std::vector<CodedText> repeats;
  Objects documents = doc::parse_manifests(text(), "", &repeats).value_or(Objects());
  tree_ =
      std::make_unique<doc::Tree>(documents.empty() ? doc::Tree() : std::move(documents.front()));
  return *tree_;
}

Checkout::Checkout(const std::string& root) : Checkout(root, {}) { is_listed_ = false; }

Checkout::Checkout(const std::string& root, Files files)
    : root_(root), top_(git_top(root)), files_(std::move(files)) {
  std::error_code ignored;
  shown_root_ = fs::proximate(root.empty() ? "/" : root, ignored).string();
  if (shown_root_ == ".") shown_root_.clear();
}

void Checkout::list(const std::string& path) {
  if (is_listed_) return;
  for (std::string above = path; !above.empty(); above = directory_of(above)) {
    if (listed_.contains(above)) return;
  }
  listed_.insert(path);
  is_listed_ = path.empty();
  std::error_code error;
  // A directory that is no repository may be made of links, like a mounted ConfigMap.
  const auto leaves_checkout = [&](const fs::path& location) {
    return leads_outside(location, top_);
  };
  const auto add = [&](const fs::directory_entry& entry) {
    const std::string location = entry.path().string();
    const std::string name(trimmed(std::string_view(location).substr(root_.size()), "/"));
    if (entry.is_symlink(error) && (leaves_checkout(location) || !entry.is_regular_file(error))) {
      files_.emplace(name, File::external(fs::read_symlink(location, error).string()));
    } else if (entry.is_regular_file(error)) {
      files_.emplace(name, std::make_shared<File>(location));
    }
  };
  const fs::directory_entry start(root_ + "/" + path, error);
  if (error || leaves_checkout(start.path())) return;
  if (!start.is_directory(error)) return add(start);
  // A link to a directory is followed unless it is reached through another, which rules out cycles.
  const auto is_entered = [&](const fs::directory_entry& entry) {
    if (!entry.is_symlink(error)) return true;
    const std::string target = fs::weakly_canonical(entry.path(), error).string();
    const fs::path parent = entry.path().parent_path();
    return is_within(target, root_) && !leaves_checkout(target) &&
           !is_within(parent.string(), target) && fs::weakly_canonical(parent, error) == parent;
  };
  int link_depth = -1;  // The depth of the link through which the current entry was reached.
  for (fs::recursive_directory_iterator
           entry(start.path(), fs::directory_options::follow_directory_symlink, error),
       end;
       !error && entry != end; entry.increment(error)) {
    const bool is_git = entry->path().filename() == ".git";
    if (entry.depth() <= link_depth) link_depth = -1;
    if (link_depth >= 0 && ++linked_files_ > kMostLinkedFiles) {
      error_ = too_many_links();
      return;
    }
    if (link_depth < 0 && entry->is_symlink(error)) link_depth = entry.depth();
    if (!is_git && entry->is_directory(error) && is_entered(*entry)) continue;
    entry.disable_recursion_pending();
    if (!is_git) add(*entry);
  }
  // An incomplete list must not look like removed files.
  if (error) error_ = Error{"cannot list all of this directory: " + error.message(), {shown(path)}};
}

void Checkout::list_like(const Checkout& other) {
  for (const std::string& path : other.listed_) list(path);
}

File* Checkout::find(const std::string& path) {
  if (!path.empty()) list(path);
  const auto found = files_.find(path);
  return found == files_.end() ? nullptr : found->second.get();
}

const std::string& Checkout::text(const std::string& path) {
  static const std::string kNone;
  File* file = find(path);
  return file == nullptr ? kNone : file->text();
}

bool Checkout::is_directory(const std::string& path) {
  list(path);
  const auto first = files_.lower_bound(path.empty() ? "" : path + "/");
  return first != files_.end() && is_within(first->first, path);
}

Words Checkout::below(const std::string& directory) {
  list(directory);
  Words paths;
  for (auto one = files_.lower_bound(directory.empty() ? "" : directory + "/");
       one != files_.end() && is_within(one->first, directory); ++one)
    paths.push_back(one->first);
  return paths;
}

std::string Checkout::build_file(const std::string& directory) {
  for (const std::string_view name : kKustomizationNames) {
    if (std::string path = path_in(directory, name); find(path) != nullptr) return path;
  }
  const std::string chart = path_in(directory, "Chart.yaml");
  return find(chart) != nullptr ? chart : "";
}

Words Checkout::manifests_in(const std::string& directory) {
  if (const std::string own = build_file(directory); !own.empty()) return {own};
  list(directory);
  Words found;
  const std::string prefix = directory.empty() ? "" : directory + "/";
  for (auto one = files_.lower_bound(prefix);
       one != files_.end() && one->first.starts_with(prefix);) {
    const std::size_t slash = one->first.find('/', prefix.size());
    if (slash == std::string::npos) {
      if (type_of(one->first) == FileType::Manifest) found.push_back(one->first);
      ++one;
      continue;
    }
    const std::string child = one->first.substr(0, slash);
    append_all(found, manifests_in(child));
    one = files_.lower_bound(child + static_cast<char>('/' + 1));
  }
  return found;
}

std::string Checkout::shown(const std::string& path) const {
  return shown_root_.empty() && path.empty() ? "." : path_in(shown_root_, path);
}

std::optional<std::string> Checkout::path_of(const std::string& shown) const {
  std::error_code ignored;
  const std::string path = fs::absolute(shown, ignored).lexically_normal().string();
  return is_within(path, root_) ? resolved("", trimmed(path.substr(root_.size()), "/"))
                                : std::nullopt;
}

Status Checkout::status() const {
  if (error_) return fail(*error_);
  for (const auto& [path, file] : files_) {
    if (file->error() != nullptr) return fail(file->error()->message, Place{shown(path)});
  }
  return {};
}

Words Checkouts::changed_files() const {
  // Media can be large, and it does no harm to count them as changed.
  const auto is_same = [](const std::string& path, File& a, File& b) {
    if (&a == &b || type_of(path) == FileType::Inert || b.is_bulk()) return &a == &b;
    return a.is_external() || b.is_external() ? a.text() == b.text() : a.bytes() == b.bytes();
  };
  Words changed;
  auto old = base.files().begin();
  const auto end = base.files().end();
  for (const auto& [path, file] : head.files()) {
    for (; old != end && old->first < path; ++old) changed.push_back(old->first);
    const bool is_new = old == end || old->first != path;
    if (is_new || !is_same(path, *old->second, *file)) changed.push_back(path);
    if (!is_new) ++old;
  }
  for (; old != end; ++old) changed.push_back(old->first);
  return changed;
}

std::string repository_id(std::string_view address) {
  const bool has_scheme = has_text(address, "://");
  if (has_scheme) address.remove_prefix(address.find("://") + 3);
  address.remove_prefix(address.substr(0, address.find('/')).rfind('@') + 1);
  std::string id = lower_case(trimmed(address, "/"));
  // After the host, a colon starts the port of a URL, or the path of an address for scp.
  if (const std::size_t colon = id.find(':'); colon < id.find('/'))
    id.replace(colon, has_scheme ? id.find('/') - colon : 1, has_scheme ? "" : "/");
  if (id.ends_with(".git")) id.erase(id.rfind('.'));
  return id;
}

Result<Checkouts> git_checkouts(const std::string& revision) {
  const auto top = git(".", {"rev-parse", "--show-toplevel"});
  if (!top) return fail("--base needs a git checkout: " + top.error().message);
  const std::string root(trimmed(*top, "\n"));
  const std::string tip =
      git_line(root, {"rev-parse", "--verify", "--end-of-options", revision + "^{commit}"});
  if (tip.empty())
    return fail(fmt::format("--base {}: this clone has no such commit; fetch it first", revision));
  const std::string fork = git_line(root, {"merge-base", tip, "HEAD"});
  GitReader reader(root);
  if (const Status read = reader.read("", fork.empty() ? tip : fork); !read)
    return fail(read.error());
  auto base = std::move(reader.base).with_links();
  auto head = std::move(reader.head).with_links();
  if (!base || !head) return fail(too_many_links());
  Checkouts both{{root, std::move(*base)},
                 {root, std::move(*head)},
                 root,
                 repository_id(git_line(root, {"config", "remote.origin.url"}))};
  // Whoever names a commit has chosen it, but a branch may have moved on.
  if (fork.empty() && tip != revision)
    both.warning = fmt::format(
        "this clone does not show where the branch left {0}, so later commits of {0} count as "
        "reverted; run git fetch --unshallow",
        revision);
  return both;
}

}  // namespace ballast::repo
