// SPDX-License-Identifier: BSD-2-Clause
// All that a planner knows about a cluster, as a value.
//
// Files, directories and the kubectl plugin each produce an InputSet; see files.hpp. It also
// holds the clock, and what the file system says about each input, so a planner needs neither.
#pragma once

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "operators/input/map_reader.hpp"
#include "operators/input/saved_input.hpp"
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ballast::operators {

/// What the files beside a manifest say about its origin. See StoredInputs.
struct Provenance {
  bool is_regular_file = false;
  bool is_in_early_save = false;  ///< an index without checksums lists it
  bool is_in_tidb_state = false;  ///< it has the name and the neighbour of such a manifest
  std::vector<std::string> early_assignments{};  ///< those of that index
};

/// One named text. Its copies share the text and its documents, so it is parsed once however many
/// questions are asked. They must stay on one thread.
class Source {
 public:
  using Documents = Result<std::vector<doc::Tree>>;

  /// A text that could not be read is reported together with the errors of the other inputs.
  Source(std::string name, Result<std::string> text);
  /// For a document that has been parsed already. Its text is empty.
  static Source of_document(std::string name, doc::Tree document);

  [[nodiscard]] const std::string& name() const;
  [[nodiscard]] const Result<std::string>& text() const;
  [[nodiscard]] const Documents& documents() const;
  /// As in kubectl, the last of two equal keys wins. Each such pair is added to `repeated_keys`.
  [[nodiscard]] const Documents& manifests(std::vector<CodedText>& repeated_keys) const;
  /// A source of the same name whose only document is a List of the objects of these kinds.
  [[nodiscard]] Source with_only(std::initializer_list<std::string_view> kinds) const;
  /// A source of the same name with only some of the documents.
  [[nodiscard]] Source with_documents(const std::function<bool(const doc::Tree&)>& is_kept) const;

  /// Frees the documents of all copies, if the text can give them again. No reference to them may
  /// be in use.
  void release_documents() const;

  friend bool operator==(const Source& a, const Source& b) { return a.content_ == b.content_; }

  Provenance provenance;

 private:
  struct Content;
  std::shared_ptr<Content> content_;
};

using Sources = std::vector<Source>;

using Assignments = std::vector<std::string>;  ///< PATH=VALUE

/// The edit of one stage. The assignments apply on top of the manifests.
struct StageEdit {
  Sources desired{};
  Assignments sets{};
  Assignments peer_sets{};
};

struct InputSet {
  Sources current{};
  Sources desired{};
  Sources kube{};
  Sources nodes{};
  Sources volumes{};
  Sources responses{};  ///< of the database itself: `status json`, or the output of pd-ctl
  std::vector<InputSet> peers{};  ///< the other cluster objects of the same database
  std::vector<CodedText> assumptions{};
  std::vector<Error> unused{};  ///< what the user has given, but what has no effect

  /// The index, if the kubectl plugin has collected the inputs. It has no assignments if the user
  /// has given another desired state.
  std::optional<SavedInput> capture{};
  std::string directory{};      ///< of the capture, for messages
  bool is_one_capture = false;  ///< the user has added no input about the running cluster
  /// The desired manifests are all that the cluster will have, and were checked with the CRD.
  bool is_accepted = false;
  bool is_live = false;  ///< the plugin has just read them, so its user cannot give other files

  std::int64_t clock = 0;  ///< when the inputs were read, in seconds since the epoch
  /// When the last Kubernetes export was written. None if one of them is not a file.
  std::optional<std::int64_t> written_at{};

  std::vector<StageEdit> later_stages{};
  bool is_predicted = false;  ///< they are the result of an earlier stage

  [[nodiscard]] bool has_edit() const {
    return !desired.empty() || (capture && !capture->sets.empty());
  }

  /// Whether there is nothing but the database's own responses. They are enough for a health report
  /// and a temporary drain.
  [[nodiscard]] bool is_database_only() const {
    return !responses.empty() && !capture && current.empty() && desired.empty() && kube.empty() &&
           nodes.empty() && volumes.empty();
  }
};

/// The part of a request that every loader reads: which cluster is meant, with which edit, and
/// when.
struct Selection {
  Assignments sets{};  ///< on top of the desired state of the inputs
  std::string name{};
  std::string name_space{};
  std::optional<std::int64_t> now{};  ///< in seconds since the epoch
};

/// The time of --now, or else that of the capture. None if there is neither.
inline std::optional<std::int64_t> stated_time(const Selection& selection, const InputSet& inputs) {
  return selection.now || !inputs.capture ? selection.now : inputs.capture->now;
}

/// Adds the assignments and the names of a capture. Those of `selection` win.
Selection with_capture(Selection selection, const InputSet& inputs);

/// The code of the assumption that every answer from such inputs has.
inline constexpr const char* kDatabaseOnly = "A-DATABASE-ONLY";

/// The name and the text of each file of a state.
using StateFiles = std::vector<std::pair<std::string, std::string>>;

/// The name of each source starts with `prefix`.
InputSet state_inputs(const StateFiles& files, const std::string& prefix, std::int64_t clock);

/// Why PD could not respond, if the source has such an error of pd-ctl. Otherwise it is empty.
std::string_view pd_outage(const Source& source);

/// Whether it is a custom resource that describes a database.
bool is_cluster_object(const doc::Tree& object);

/// Whether the manifest has the layout in which hfdb or htidb writes a state.
bool is_fdb_state(const Source& source);
bool is_tidb_state(const Source& source);

/// Releases up to 0.2.0 did not compare manifests with the CRDs, so the files that they stored can
/// hold invalid values, such as the string "yes" in a boolean field. This turns those schema errors
/// into assumptions. The values stay in the documents, so the readers give them the meaning that
/// they had when they were stored. The inputs must outlive it.
class StoredInputs {
 public:
  StoredInputs(const InputSet& inputs, std::string manifest)
      : inputs_(inputs), manifest_(std::move(manifest)) {}

  /// Whether Ballast stored the value that `error` rejects. `assignment` is the --set that caused
  /// the error, or empty.
  bool accept(const Diagnostic& error, const std::string& assignment);
  [[nodiscard]] const std::vector<CodedText>& assumptions() const { return assumptions_; }

 private:
  [[nodiscard]] const Source* source_named(const std::string& name) const;
  bool is_stored(const Source& source);

  const InputSet& inputs_;
  std::string manifest_;
  std::map<std::string, bool> stored_;
  std::vector<CodedText> assumptions_;
};

}  // namespace ballast::operators
