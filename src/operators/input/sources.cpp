// SPDX-License-Identifier: BSD-2-Clause
#include "operators/input/sources.hpp"
#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/object.hpp"
#include "kube/objects.hpp"
#include "operators/input/state_record.hpp"
#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace ballast::operators {

struct Source::Content {
  std::string name;
  Result<std::string> text;
  std::optional<Documents> manifests{};
  std::vector<CodedText> repeated_keys{};
  std::optional<Documents> rejection{};  ///< of a repeated key
};

Source::Source(std::string name, Result<std::string> text)
    : content_(std::make_shared<Content>(Content{std::move(name), std::move(text)})) {}

Source Source::of_document(std::string name, doc::Tree document) {
  Source source(std::move(name), std::string());
  // The names reach printed commands, so they get the check that parsing makes.
  if (const Status valid = kube::check_object_names(document); !valid) {
    source.content_->manifests = fail(valid.error());
  } else {
    source.content_->manifests.emplace()->push_back(std::move(document));
  }
  return source;
}

const std::string& Source::name() const { return content_->name; }

const Result<std::string>& Source::text() const { return content_->text; }

const Source::Documents& Source::manifests(std::vector<CodedText>& repeated_keys) const {
  if (!content_->manifests) {
    content_->manifests = text().and_then([&](const std::string& read) {
      return kube::parse_documents(read, name(), &content_->repeated_keys);
    });
  }
  append_all(repeated_keys, content_->repeated_keys);
  return *content_->manifests;
}

const Source::Documents& Source::documents() const {
  std::vector<CodedText> repeated_keys;
  const Documents& parsed = manifests(repeated_keys);
  if (repeated_keys.empty()) return parsed;

  if (!content_->rejection) content_->rejection = kube::parse_documents(*text(), name());
  return *content_->rejection;
}

void Source::release_documents() const {
  if (!text() || text()->empty()) return;
  content_->manifests.reset();
  content_->repeated_keys.clear();
}

Source Source::with_only(std::initializer_list<std::string_view> kinds) const {
  if (!documents()) return *this;

  std::vector<doc::Tree> objects = kube::flatten_lists(*documents());
  std::erase_if(objects, [&](const doc::Tree& object) {
    return !contains(kinds, text_at(object, {"kind"}));
  });
  Source part(name(), std::string());
  part.content_->manifests.emplace()->push_back(kube::list_of(std::move(objects)));
  return part;
}

Source Source::with_documents(const std::function<bool(const doc::Tree&)>& is_kept) const {
  if (!documents()) return *this;

  Source part(name(), std::string());
  part.content_->manifests = filtered(*documents(), is_kept);
  return part;
}

namespace {

void add_objects_of_kind(const Source& source, std::initializer_list<std::string_view> kinds,
                         Sources& into) {
  Source part = source.with_only(kinds);
  if (part.documents() && !kube::flatten_lists(*part.documents()).empty())
    into.push_back(std::move(part));
}

/// The documents of a file if its layout is exactly the one that Ballast writes; else none.
std::vector<doc::Tree> emitted_documents(const Source& source) {
  if (!source.text()) return {};
  auto documents = doc::parse_yaml(*source.text(), "");
  if (!documents || joined(*documents, "---\n", doc::emit_yaml) != *source.text()) return {};
  return std::move(*documents);
}

}  // namespace

Selection with_capture(Selection selection, const InputSet& inputs) {
  if (!inputs.capture) return selection;
  const SavedInput& capture = *inputs.capture;
  selection.sets.insert(selection.sets.begin(), capture.sets.begin(), capture.sets.end());
  if (selection.name.empty()) selection.name = capture.name;
  if (selection.name_space.empty()) selection.name_space = capture.name_space;
  return selection;
}

InputSet state_inputs(const StateFiles& files, const std::string& prefix, std::int64_t clock) {
  InputSet inputs{.clock = clock};
  Sources peers;
  for (const auto& [name, text] : files) {
    const Source source(prefix + name, text);
    if (name == "current.yaml" || name == "cluster.yaml") {
      inputs.current.push_back(source);
    } else if (name == "desired.yaml") {
      inputs.desired.emplace_back(source).provenance.is_in_tidb_state = true;
    } else if (name.starts_with(kPeerFilePrefix)) {
      peers.push_back(source);
    } else if (name == "short-nodes.yaml") {
      inputs.nodes.push_back(source);
    } else if (name == "kube.json") {
      inputs.kube.push_back(source);
      add_objects_of_kind(source, {"Node"}, inputs.nodes);
      add_objects_of_kind(source, {"PersistentVolume", "StorageClass"}, inputs.volumes);
    } else {
      inputs.responses.push_back(source);
    }
  }

  inputs.peers = mapped(peers, [&](const Source& manifest) {
    InputSet peer = inputs;
    peer.current = {manifest};
    return peer;
  });
  return inputs;
}

std::string_view pd_outage(const Source& source) {
  using Outage = std::pair<std::string_view, std::string_view>;
  constexpr auto kOutages = std::to_array<Outage>({
      {"PD:apiutil:ErrRedirectNoLeader", "PD has no leader"},
      {"PD:server:ErrLeaderNil", "PD has no leader"},
      {"PD:etcd:ErrEtcdKVGet", "PD cannot read its own data"},
      {"PD:cluster:ErrNotBootstrapped", "no TiKV store has ever started"},
  });
  if (!source.text() || source.documents()) return "";

  const std::string failures = joined(kube::failure_lines(*source.text()), "\n");
  for (const auto& [code, cause] : kOutages) {
    if (failures.contains(code)) return cause;
  }
  return "";
}

bool is_cluster_object(const doc::Tree& object) {
  const std::string kind = text_at(object, {"kind"});
  return kind == "FoundationDBCluster" || kind == "TidbCluster" ||
         (text_at(object, {"apiVersion"}).starts_with("core.pingcap.com/") &&
          (kind == "Cluster" || kind == "PlacementPolicy" || kind.ends_with("Group")));
}

/// --write-status writes a single file under any name. An object from the API server would have a
/// resourceVersion, and one from version control would have no status.
bool is_fdb_state(const Source& source) {
  if (!source.provenance.is_regular_file) return false;
  return std::ranges::any_of(emitted_documents(source), [](const doc::Tree& object) {
    return text_at(object, {"kind"}) == "FoundationDBCluster" && object.find("status") != nullptr &&
           object.at({"metadata", "resourceVersion"}) == nullptr;
  });
}

bool is_tidb_state(const Source& source) {
  return source.provenance.is_in_tidb_state && !emitted_documents(source).empty();
}

const Source* StoredInputs::source_named(const std::string& name) const {
  const Source* current = find_by(inputs_.current, name, &Source::name);
  return current != nullptr ? current : find_by(inputs_.desired, name, &Source::name);
}

bool StoredInputs::is_stored(const Source& source) {
  const auto [known, is_new] = stored_.try_emplace(source.name());
  if (is_new) {
    known->second = source.provenance.is_in_early_save || is_tidb_state(source) ||
                    (source.name() == manifest_ && is_fdb_state(source));
  }
  return known->second;
}

bool StoredInputs::accept(const Diagnostic& error, const std::string& assignment) {
  const Source* source = source_named(assignment.empty() ? error.place.file : manifest_);
  if (source == nullptr || !is_stored(*source)) return false;
  if (!assignment.empty() && !contains(source->provenance.early_assignments, assignment))
    return false;

  append_once(assumptions_,
              {"A-STORED-VALUE",
               fmt::format("the stored {} is read as Ballast 0.2.0 read it, but the API server "
                           "would reject it ({})",
                           error.path, error.message)});
  return true;
}

}  // namespace ballast::operators
