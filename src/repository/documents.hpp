// SPDX-License-Identifier: BSD-2-Clause
// The objects that a revision deploys, where they come from, and how two revisions differ.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "repository/cluster_kinds.hpp"
#include "repository/omission.hpp"

namespace ballast::repo {

class Checkout;

/// An object that stands for a Secret, such as a Certificate, has the identity of that Secret.
struct Identity {
  std::string kind;
  std::string name;
  std::string name_space;
  friend auto operator<=>(const Identity&, const Identity&) = default;
};

Identity identity_of(const doc::Tree& object);
/// A manifest without a namespace can be applied to any.
inline bool may_be_equal(const std::string& a, const std::string& b) {
  return a.empty() || b.empty() || a == b;
}

enum class Deletion : std::uint8_t {
  Never,
  OnRequest,  ///< when somebody syncs with pruning
  Automatic
};

/// What the metadata of an object forbids its deployer to do.
struct Protection {
  bool from_pruning = false;
  bool from_cascade = false;
};

/// A deployer on the way to an object. deletion.hpp explains its settings.
struct Owner {
  Identity id;
  std::string release{};  ///< Flux uninstalls a HelmRelease if this or one of the next two changes
  std::string release_namespace{};
  std::string chart{};
  Deletion pruning = Deletion::Automatic;  ///< of an object that leaves its source
  bool cascades = true;                    ///< its own deletion deletes its objects
  bool is_suspended = false;
  Protection protection{};  ///< from the deployer before it

  [[nodiscard]] bool may_be(const Owner& other) const {
    return id.kind == other.id.kind && id.name == other.id.name &&
           may_be_equal(id.name_space, other.id.name_space);
  }
  /// KIND/NAMESPACE/NAME, and the release if there is one.
  [[nodiscard]] std::string label() const;
};

/// Which values of an object can come from an input that is hidden, encrypted or absent.
enum class Unknowns : std::uint8_t {
  None,
  Placeholders,
  AnyText,   ///< a template can have transformed a stand-in, or a Secret can override a variable
  AnyValue,  ///< the object shows a default, or lacks the field
};

/// How an object gets from the repository to a Kubernetes cluster.
struct Origin {
  std::string root{};         ///< the directory at which its deployment starts
  std::string destination{};  ///< the Kubernetes cluster that a deployer names; empty for its own
  Words sources{};            ///< the files and build files on the way, from the root on
  std::vector<Owner> deployers{};  ///< likewise
  std::string bootstrap{};         ///< the name of the deployer with which the root deploys itself
  bool is_given = false;           ///< it is in a file or a stream that the user has named
  bool is_lasting = false;  ///< the root is more than loose files, and both revisions have it
  Words sync_options{};
  Words unfollowed{};  ///< the settings and values on the way whose effect is not known
  Words needs{};       ///< the ConfigMaps and Secrets with values that were not found, as KIND/NAME
  /// Inputs that cannot be read but can be compared, such as an encrypted value, by description.
  std::map<std::string, std::string> opaque{};
  /// Those of them because of which the checkout may not be what is deployed at all.
  std::set<std::string> unknown_sources{};
  Unknowns unknowns = Unknowns::None;
  std::vector<Omission> omissions{};

  void leave_out(const Omission& omission);
  void note_unknowns(Unknowns more) { unknowns = std::max(unknowns, more); }
  void note_unknown_source(const std::string& what, const std::string& text) {
    opaque[what] += text;
    unknown_sources.insert(what);
  }
};

/// The higher, the likelier both go to one Kubernetes cluster. It is negative if they do not.
int closeness(const Origin& a, const Origin& b);

/// What the annotations of Helm and Argo CD make of an object. A hook is no part of a deployment.
enum class Hook : std::uint8_t {
  None,
  Once,       ///< it runs at another time than an upgrade
  Recreated,  ///< every deployment deletes it first, whatever protects it from pruning
};

struct Document {
  doc::Tree object;
  /// As the user wrote it. kubectl reads YAML 1.1, so a reprinted document could mean something
  /// else.
  std::string text{};
  std::vector<CodedText> assumptions{};
  std::string source{};          ///< the kustomization or the template that rendered it
  Checkout* checkout = nullptr;  ///< the only place in which `source` may be looked up
  Origin origin{};
  std::optional<Error> error{};  ///< why the text has no object
  bool is_followed = false;      ///< it is a deployer whose source is in the checkout
  Hook becomes = Hook::None;     ///< in the base revision: the change turns it into this
};
using Documents = std::vector<Document>;

inline bool is_database(const Document& one) { return cluster_kind(one.object) != nullptr; }

/// Whether it is a HelmRelease, Flux Kustomization, Application or ApplicationSet.
bool is_deployer(const doc::Tree& object);

/// The object's hook annotations that its deployer reads, or all if the deployer is not known.
std::map<std::string, std::string> hook_annotations(const Document& document);
Hook hook_of(const Document& document);

/// One document of a text, before it is parsed.
struct Chunk {
  std::string text;
  std::string file;
  std::string source{};
  std::size_t lines_before = 0;
  bool is_committed = false;  ///< it is a file of a checkout, even if it looks like Helm's output
  friend auto operator<=>(const Chunk&, const Chunk&) = default;
};

std::vector<Chunk> chunks_of(const Chunk& whole);
/// A List gives several documents.
Documents parse_chunk(Chunk chunk);

/// Something that is deployed from outside the checkout, or by a plugin. It takes the form of an
/// object, so that it is compared like one.
struct Remote {
  std::string name;  ///< KIND/NAME
  std::string name_space;
  std::string address;  ///< of a repository and its path, or the name of a chart
  std::string version{};
  doc::Tree values{};
  doc::Tree settings{};  ///< whatever else decides what it deploys
  bool is_chart = false;
  bool has_database = false;  ///< it uses files of the checkout that have one

  [[nodiscard]] doc::Tree to_object() const;
  static std::optional<Remote> from_object(const doc::Tree& object);
  [[nodiscard]] bool suggests_database() const;
};

/// A file, kustomization or chart that could not be read or rendered.
struct RenderFailure {
  Origin origin;  ///< its last source is the broken one
  Error error;
  std::string fingerprint;  ///< equal if the inputs are
  Words database_files{};   ///< those that it includes
  bool is_partial = false;  ///< its databases were rendered without the rest
  bool is_foreign = false;  ///< it may be valid for a tool or with a download that is not used here
  bool lacks_renderer = false;
};

/// A rendering that can lead to a database, and whose origin has omissions.
struct Incomplete {
  Origin origin;
  Words used{};  ///< the files that it has read
};

struct Revision {
  Documents documents;
  std::vector<RenderFailure> failures;
  std::vector<Incomplete> incomplete;
  std::set<std::string> read;         ///< the files whose effect `documents` show
  std::set<std::string> left_out;     ///< the files that their deployer does not include
  std::set<std::string> bare_charts;  ///< those with a database whose values are not all known
  Documents chart_crds;  ///< from crds/ of the charts, which Helm never upgrades or deletes
  std::multimap<std::string, std::vector<Owner>> deployments;  ///< by root
};

/// Every release of a chart changes its version labels, which nothing reads.
doc::Tree without_chart_labels(doc::Tree object);

struct ObjectChange {
  const Document* before;  ///< null if the object is added
  const Document* after;   ///< null if it is removed

  [[nodiscard]] const Document& latest() const { return after != nullptr ? *after : *before; }
  [[nodiscard]] std::string_view verb() const {
    if (before == nullptr) return "adds";
    if (after == nullptr) return "removes";
    return is_edited() ? "edits" : "moves";
  }
  /// False if the object is the same, and has only moved to another root or deployer.
  [[nodiscard]] bool is_edited() const;
};

std::vector<ObjectChange> changed_objects(const Documents& base, const Documents& head);

}  // namespace ballast::repo
