// SPDX-License-Identifier: BSD-2-Clause
#include "fdb/backend/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "fdb/backend/crd.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/counts.hpp"
#include "fdb/model/names.hpp"
#include "fdb/model/releases.hpp"
#include "fdb/model/server_config.hpp"
#include "fdb/model/shared_fields.hpp"
#include "fdb/model/spec.hpp"
#include "kube/object.hpp"
#include "kube/objects.hpp"
#include "operators/input/evidence.hpp"
#include "operators/input/files.hpp"
#include "operators/input/schema.hpp"
#include "operators/input/state_record.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;
using operators::InputSet;
using operators::Source;
using operators::Violation;

/// The part of a spec or a patch that also applies to the peers, as a merge patch.
Tree database_wide_part(const Tree& spec) {
  Tree part = Tree::map();
  for (const SharedField& field : shared_fields()) {
    const std::string_view path = field.path;
    const std::vector<std::string_view> keys = split(path, '.');
    const bool is_nested = keys.size() > 1;
    const Tree* value = is_nested ? spec.at({keys.front(), keys.back()}) : spec.find(path);
    if (value == nullptr) continue;
    if (is_nested && part.find(keys.front()) == nullptr) part.set(keys.front(), Tree::map());
    (is_nested ? *part.find(keys.front()) : part).set(keys.back(), *value);
  }
  // This count is no setting of the database. It sizes the pods of one object.
  Tree* database = part.find("databaseConfiguration");
  if (database != nullptr && database->is_map() && database->erase("storage") &&
      database->entries().empty())
    part.erase("databaseConfiguration");
  return part;
}

constexpr std::string_view kGroup = "apps.foundationdb.org/";
constexpr std::size_t kLongestCommand = 10'000;

/// A path or an assignment without its list indexes, escapes and value.
std::string keys_of_path(std::string_view path) { return join(doc::path_keys(path), "."); }

/// The CRD of operator 1.x stores this default in the object, where it outlives an upgrade.
void store_split_image(Tree& spec) {
  if (value_at(spec, {"imageType"}).is_null()) spec.set("imageType", Tree::string("split"));
}

/// Reads a spec with the defaults of an operator release.
ClusterSpec spec_in_release(const Tree& spec, const Cluster& cluster, bool is_seed,
                            const ReadContext& context, const Version& release) {
  ClusterSpec result =
      read_spec(&spec, cluster.name, cluster.is_v1beta1, is_seed, context, release);
  if (predates(result, since::kNewDefaults)) {
    Tree stored = spec;
    store_split_image(stored);
    result.fields = spec_fields(stored);
  }
  return result;
}

class Loader {
 public:
  /// The inputs must have a current manifest.
  Loader(const InputSet& inputs, const operators::Selection& selection, const Options& options,
         ObjectRole role, BareManifest bare, bool is_new)
      : inputs_(inputs),
        request_(with_capture(selection, inputs)),
        options_(options),
        role_(role),
        was_looked_up_(inputs.capture.has_value()),
        bare_(bare),
        is_new_(is_new),
        now_(stated_time(selection, inputs)),
        given_now_(selection.now),
        stored_(inputs, inputs.current.back().name()),
        evidence_("status-disagrees", inputs.is_one_capture) {
    context_ = {&errors_, &result_.snapshot.notes, nullptr, kReadCodes};
    // The time of a capture replaces an absent --now, but comes from another clock.
    if (inputs.capture && !inputs.capture->kube.empty()) evidence_.saved_at(inputs.capture->now);
  }

  std::expected<Loaded, std::vector<Diagnostic>> run() {
    auto object = read_current();
    std::vector<Tree> objects;
    bool expects_pods = false;
    for (const Source& source : object_sources()) {
      std::vector<Tree> listed = kube_objects(documents(source));
      expects_pods = expects_pods || (listed.empty() && contains(inputs_.kube, source));
      std::ranges::move(listed, std::back_inserter(objects));
    }
    std::optional<Tree> status;
    if (!inputs_.responses.empty()) {
      auto list = documents(inputs_.responses.back());
      if (list.size() == 1) status = std::move(list.front());
      if (list.size() > 1) errors_.add("F001", "", "expected one document", list[1].place());
    }
    if (!errors_.empty()) return std::unexpected(errors_.told());
    Cluster& cluster = result_.snapshot;
    source_.record = operators::take_state_record({&*object, 1}, "F004", errors_);
    was_looked_up_ = source_.record.is_capture = was_looked_up_ || source_.record.is_capture;
    source_.resource = *object;
    objects = operators::newest_copies(std::move(objects), evidence_);
    add_crds(objects);
    const InputDocuments inputs{*object, objects, status ? &*status : nullptr};
    cluster.now = current_time(inputs);
    read_snapshot(*object, objects);
    if (!errors_.empty()) return std::unexpected(errors_.told());
    // The plugin lists the objects of other clusters on purpose, even if this one has none.
    read_objects(objects, cluster, context_,
                 role_ != ObjectRole::Alone || (was_looked_up_ && !cluster.groups.empty()));
    // If only the status shows the running groups, a plan without them would create the cluster.
    const bool lacks_groups = cluster.groups.empty() && entries_of(object->find("status")).empty();
    if (status) read_database(*status, cluster, now_, context_, lacks_groups);
    if (status && lacks_groups && edits_running_cluster()) check_groups_known(*status);
    identify_database(cluster, inputs, evidence_);
    evidence_.reject_foreign(cluster.name_space + "/" + cluster.name, "F016", errors_);
    if (!errors_.empty()) return std::unexpected(errors_.told());
    read_desired(*object);
    if (!errors_.empty()) return std::unexpected(errors_.told());
    const bool is_new = is_bare_manifest(*object) && !edits_running_cluster();
    sort_unknown_fields(is_new ? Tree() : *object, result_.desired_spec, crd(), accepts_any_field(),
                        cluster);
    if (is_bare_manifest(*object)) settle_bare_manifest();
    settle_missing_pods(expects_pods);
    settle_missing_status(*object);
    settle_configured();
    reconcile_inputs(cluster, inputs, evidence_);
    append_all(cluster.disagreements, evidence_.doubts());
    append_all(cluster.assumptions, evidence_.assumptions());
    assume_absent(cluster);
    if (role_ == ObjectRole::Alone) note_foreign(cluster, {});
    check_commands();
    read_operator_process(request_, applied_ ? *applied_ : *object, objects,
                          absent_operator(source_.record, inputs_.assumptions), cluster);
    if (!errors_.empty()) return std::unexpected(errors_.told());
    append_all(cluster.assumptions, stored_.assumptions());
    append_all(cluster.assumptions, inputs_.assumptions);
    keep_source();
    result_.objects = std::move(objects);
    if (status) result_.status_document = std::move(*status);
    // The current and the desired spec often give the same note.
    for (CodedText& note : std::exchange(result_.snapshot.notes, {}))
      append_once(result_.snapshot.notes, std::move(note));
    return std::move(result_);
  }

 private:
  void keep_source() {
    Cluster& cluster = result_.snapshot;
    for (const CodedText& gap :
         operators::further_remarks(source_.record.assumptions, cluster.assumptions)) {
      if (gap.code == "pods-assumed") {
        cluster.given.pods = false;  // The written pods show only the progress of the plan.
      } else {
        cluster.assumptions.push_back(gap);
      }
    }
    append_all(cluster.disagreements,
               operators::further_remarks(source_.record.doubts, cluster.disagreements));
    for (const char* key : {"labels", "annotations"}) {
      if (const Tree* desired = applied_ ? applied_->at({"metadata", key}) : nullptr)
        map_at(source_.resource, "metadata").set(key, *desired);
    }
    result_.source = std::make_shared<const operators::StateSource>(std::move(source_));
  }

  /// The database's clock gives the time, unless another input shows that its status is outdated.
  Time current_time(const InputDocuments& inputs) {
    const auto taken = inputs.status == nullptr ? std::nullopt : database_time(*inputs.status);
    if (taken) evidence_.taken_at(*taken, inputs.status->place(), 0);
    operators::relate_objects(
        {{&inputs.resource, 1}, inputs.objects, inputs.objects, inputs.objects}, evidence_);
    const auto newest = evidence_.find_outdated();
    result_.collected = evidence_.check_age(given_now_);
    return now_.value_or(taken ? newest.value_or(*taken) : inputs_.clock);
  }

  std::vector<Tree> kube_objects(std::vector<Tree> documents) {
    std::vector<Tree> objects = kube::flatten_lists(std::move(documents));
    for (const Tree& object : objects) {
      if (object.is_map() && object.find("kind") == nullptr)
        errors_.add("F003", "kind", "missing: expected a Kubernetes object", object.place());
    }
    return objects;
  }

  [[nodiscard]] operators::Sources object_sources() const {
    operators::Sources sources = inputs_.kube;
    for (const auto* more : {&inputs_.nodes, &inputs_.volumes}) {
      for (const Source& source : *more) {
        if (!contains(inputs_.kube, source.name(), &Source::name)) append_once(sources, source);
      }
    }
    return sources;
  }

  std::vector<Tree> documents(const Source& source) {
    return documents_from(source.documents(), source.name());
  }

  [[nodiscard]] bool has_desired() const { return !inputs_.desired.empty(); }

  /// Whether the current manifest describes a running cluster, even if it has no status. If the
  /// plugin has found no such object, the cluster does not exist.
  [[nodiscard]] bool edits_running_cluster() const {
    return has_desired() || (bare_ == BareManifest::RunningCluster && !is_new_ && !was_looked_up_);
  }

  const std::vector<Tree>& desired_objects() {
    if (!desired_objects_) {
      const Source& source = inputs_.desired.back();
      desired_objects_ = kube::flatten_lists(
          documents_from(source.manifests(result_.snapshot.assumptions), source.name()));
      add_crds(*desired_objects_);
    }
    return *desired_objects_;
  }

  /// Null unless --desired has a manifest of the planned cluster.
  const Tree* desired_manifest() {
    if (!has_desired()) return nullptr;
    return find_where(desired_objects(), [&](const Tree& object) {
      return text_at(object, {"kind"}) == "FoundationDBCluster" && is_own(object);
    });
  }

  std::vector<Tree> documents_from(Result<std::vector<Tree>> read, const std::string& file) {
    errors_.rank(file);
    if (!read) {
      Error error = read.error();
      if (error.place.file.empty()) error.place.file = file;
      errors_.add(doc::is_limit_error(error) ? "F019" : "F001", "", error.message, error.place);
      return {};
    }
    if (read->empty())
      errors_.add("F001", "", "file is empty: expected YAML or JSON", Place{file, 1, 1});
    return std::move(*read);
  }

  /// An object without a namespace belongs to whichever namespace it is applied to.
  static bool is_in(const Tree& object, const std::string& name_space) {
    const std::string own = text_at(object, {"metadata", "namespace"});
    return own.empty() || name_space.empty() || own == name_space;
  }

  [[nodiscard]] bool is_selected(const Tree& object) const {
    if (!own_name_.empty()) return is_own(object);
    return (request_.name.empty() || text_at(object, {"metadata", "name"}) == request_.name) &&
           is_in(object, request_.name_space);
  }

  /// The object that is planned, once it is known.
  [[nodiscard]] bool is_own(const Tree& object) const {
    return text_at(object, {"metadata", "name"}) == own_name_ && is_in(object, own_name_space_);
  }

  static std::string full_name(const std::string& name_space, const std::string& name) {
    return quoted(name_space.empty() ? name : name_space + "/" + name);
  }

  /// Explains why `named` does not hold exactly one of `clusters`.
  [[nodiscard]] std::string selection_problem(const std::vector<Tree*>& clusters,
                                              const std::vector<Tree*>& named) const {
    const auto name_of = [](const Tree* object) { return text_at(*object, {"metadata", "name"}); };
    if (named.size() > 1) {
      if (name_of(named[0]) == name_of(named[1]) &&
          is_in(*named[0], text_at(*named[1], {"metadata", "namespace"})))
        return fmt::format("this FoundationDBCluster is also defined at {}; keep only one",
                           to_string(named[0]->place()));
      return fmt::format("found {} FoundationDBClusters; select one with {}", named.size(),
                         name_of(named[0]) == name_of(named[1]) ? "--namespace" : "--name");
    }
    const std::string found =
        full_name(text_at(*clusters.front(), {"metadata", "namespace"}), name_of(clusters.front()));
    if (!own_name_.empty()) {
      return fmt::format("{} is a different cluster: expected {}, as in --current", found,
                         full_name(own_name_space_, own_name_));
    }
    if (request_.name.empty() || name_of(clusters.front()) == request_.name)
      return fmt::format("no FoundationDBCluster in namespace {}: found {}",
                         quoted(request_.name_space), found);
    const auto names = mapped(clusters, name_of);
    return "no FoundationDBCluster has that name; select one with --name" +
           did_you_mean(request_.name, std::vector<std::string_view>(names.begin(), names.end()));
  }

  std::optional<Tree> read_current() {
    auto all = documents(inputs_.current.back());
    if (!errors_.empty()) return std::nullopt;
    all = kube::flatten_lists(std::move(all));
    add_crds(all);
    return select(std::move(all), inputs_.current.back().name());
  }

  std::optional<Tree> select(std::vector<Tree> objects, const std::string& file) {
    std::vector<Tree*> clusters;
    std::vector<Tree*> named;
    for (Tree& object : objects) {
      if (text_at(object, {"kind"}) != "FoundationDBCluster") continue;
      clusters.push_back(&object);
      if (is_selected(object)) named.push_back(&object);
    }
    if (clusters.empty()) {
      const bool has_kind = !objects.empty() && objects.front().find("kind") != nullptr;
      const Place place = objects.empty() ? Place{file, 1, 1} : objects.front().place();
      if (objects.size() == 1 && has_kind) {
        const std::string kind = text_at(objects.front(), {"kind"});
        errors_.add("F003", "kind",
                    quoted(kind) + ": expected FoundationDBCluster" +
                        (kind == "TidbCluster" ? "; use htidb for it" : ""),
                    objects.front().find("kind")->place());
      } else {
        errors_.add("F002", "", "the file has no FoundationDBCluster", place);
      }
      return std::nullopt;
    }

    if (named.size() != 1) {
      const Place place = (named.size() > 1 ? named[1] : clusters.front())->place();
      errors_.add("F002", "", selection_problem(clusters, named), place);
      return std::nullopt;
    }
    Tree object = std::move(*named.front());
    check_version(object);
    if (const Tree* spec = object.find("spec"); spec == nullptr || !spec->is_map()) {
      errors_.add("F004", "spec", "expected a mapping",
                  spec == nullptr ? object.place() : spec->place());
    }
    if (!errors_.empty()) return std::nullopt;
    return object;
  }

  void check_version(const Tree& object) {
    const std::string version = text_at(object, {"apiVersion"});
    if (version == std::string(kGroup) + "v1beta2" || version == std::string(kGroup) + "v1beta1")
      return;
    const Tree* node = object.find("apiVersion");
    errors_.add("F003", "apiVersion", quoted(version) + ": expected apps.foundationdb.org/v1beta2",
                node == nullptr ? object.place() : node->place());
  }

  ClusterSpec read_own_spec(const Tree& spec, const ReadContext& context,
                            const Version& release) const {
    return spec_in_release(spec, result_.snapshot, options_.is_seed(), context, release);
  }

  [[nodiscard]] bool stores_split_image() const {
    return operators_.running >= since::kImageType && operators_.running < since::kNewDefaults;
  }

  void read_snapshot(Tree& object, const std::vector<Tree>& objects) {
    Cluster& cluster = result_.snapshot;
    cluster.is_v1beta1 = text_at(object, {"apiVersion"}) == std::string(kGroup) + "v1beta1";
    cluster.name = text_at(object, {"metadata", "name"});
    if (cluster.name.empty())
      errors_.add("F004", "metadata.name", "missing: expected the cluster's name", object.place());
    own_name_space_ = name_space_of(object, request_);
    if (!own_name_space_.empty()) cluster.name_space = own_name_space_;
    live_ =
        Tree::map({{"metadata", value_at(object, {"metadata"})}, {"spec", *object.find("spec")}});
    own_name_ = cluster.name;
    cluster.uid = text_at(object, {"metadata", "uid"});
    cluster.generation = value_at(object, {"metadata", "generation"}).as_int().value_or(0);
    const Tree* manifest = desired_manifest();
    type_ = Tree::map(
        {{"apiVersion", value_at(manifest != nullptr ? *manifest : object, {"apiVersion"})},
         {"kind", value_at(object, {"kind"})}});
    operators_ = find_operator_versions(request_, options_, object, objects, cluster);
    if (operators_.planned.is_known()) crds_.set_release(to_string(operators_.planned));
    // An object with a status was stored, so each of its fields may have taken effect.
    if (manifest != nullptr && !cluster.is_v1beta1 && !options_.is_seed() &&
        object.find("status") == nullptr)
      drop_removed_keys(*object.find("spec"), value_at(*manifest, {"spec"}), crd());
    resolve_stored_aliases(object);
    ReadContext context = context_;
    context.unknown_keys = &unknown_;
    if (stores_split_image() && object.find("status") == nullptr)
      store_split_image(*object.find("spec"));
    if (manifest != nullptr) accept_corrections(object, *manifest);
    cluster.spec = read_own_spec(*object.find("spec"), context, operators_.running);
    read_status(object.find("status"), cluster, context_);
    // The readers have better messages for the fields that they know, so they go first.
    if (errors_.empty()) add_unless_stored(wrong_types(object), errors_);
    result_.current_spec = *object.find("spec");
    result_.desired_spec = result_.current_spec;
    result_.desired_generation = cluster.generation;
  }

  /// An invalid current spec must not keep the edit that corrects it from being planned.
  void accept_corrections(Tree& object, Tree manifest) {
    Diagnostics found;
    const ReadContext quiet{&found, nullptr, nullptr, kReadCodes};
    read_own_spec(*object.find("spec"), quiet, operators_.running);
    for (const Diagnostic& error : wrong_types(object).sorted())
      found.add(error.code, error.path, error.message, error.place);
    if (found.empty()) return;
    const std::vector<Diagnostic> errors = found.sorted();
    resolve_aliases(manifest, quiet);
    append_all(
        result_.snapshot.assumptions,
        operators::take_corrections(*object.find("spec"), value_at(manifest, {"spec"}), errors));
  }

  void add_crds(const std::vector<Tree>& objects) {
    for (const Tree& object : objects) {
      if (text_at(object, {"kind"}) == "CustomResourceDefinition")
        source_.objects.push_back(object);
      if (const Status read = crds_.add(object); !read)
        errors_.add("F004", "", read.error().message, read.error().place);
    }
  }

  [[nodiscard]] operators::Crd crd() const { return crds_.of(type_); }
  const operators::Schema& schema() { return crds_.extended(&spec_schema(), type_); }
  [[nodiscard]] bool accepts_any_field() const { return inputs_.is_accepted || options_.is_seed(); }

  [[nodiscard]] bool is_bare_manifest(const Tree& object) const {
    const Cluster& cluster = result_.snapshot;
    return entries_of(object.find("status")).empty() && cluster.uid.empty() &&
           cluster.groups.empty() && !cluster.given.database;
  }

  /// A status without the process groups must not turn the edit of a running cluster into a
  /// creation. Only a cluster that joins others can be new to it.
  void check_groups_known(const Tree& status) {
    const Cluster& cluster = result_.snapshot;
    if (!cluster.groups.empty()) return;
    if (cluster.spec.shares_database() && !cluster.database.foreign.empty()) return;
    errors_.add("F017", "",
                "the status lists no process of this cluster, and its manifest has no status; give "
                "the pods with --kube",
                status.place());
  }

  /// A manifest and its edit, as in a pull request, describe a change to a running cluster. A new
  /// cluster never runs with the spec before --set.
  void settle_bare_manifest() {
    Cluster& cluster = result_.snapshot;
    if (edits_running_cluster() || operators_.planned != operators_.running)
      return assume_running(cluster, result_.desired);
    if (request_.sets.empty()) return;
    cluster.spec = result_.desired;
    result_.current_spec = result_.desired_spec;
    if (was_looked_up_ || is_new_) return;
    cluster.assumptions.push_back(
        {"cluster-new",
         "the cluster is created from the edited spec (the FoundationDBCluster has no status)"});
  }

  /// A manifest from version control has no status. Its pods show that the database exists, so the
  /// plan must not create a new one.
  void settle_missing_status(const Tree& object) {
    Cluster& cluster = result_.snapshot;
    if (object.find("status") != nullptr || !cluster.uid.empty() || cluster.groups.empty() ||
        cluster.status.is_configured || cluster.given.database)
      return;
    cluster.status.is_configured = true;
    // A running operator knows the zones. Without them, all groups would be removed in one step.
    for (ProcessGroup& group : cluster.groups) {
      if (group.fault_domain.empty()) group.fault_domain = own_zone(group.id);
    }
    if (cluster.config_map && cluster.config_map->contains("cluster-file"))
      cluster.status.connection_string = cluster.config_map->at("cluster-file");
    cluster.assumptions.push_back(
        {"cluster-assumed",
         "the given pods run a configured database (the FoundationDBCluster has no status)"});
  }

  /// A list without pods means either that all pods are gone or that pods were not requested.
  void settle_missing_pods(bool has_empty_list) {
    Cluster& cluster = result_.snapshot;
    const Given& given = cluster.given;
    if (given.pods || cluster.groups.empty() || role_ != ObjectRole::Alone) return;
    if (!has_empty_list && !given.volumes && !given.services) return;
    const bool any_reports = std::ranges::any_of(
        cluster.groups, [](const ProcessGroup& group) { return !group.processes.empty(); });
    if (!any_reports && (has_empty_list || given.database)) {
      cluster.given.pods = true;
      cluster.assumptions.push_back({"pods-gone", "all pods are gone (the pod list is empty)"});
    } else if (!any_reports || has_empty_list) {
      cluster.disagreements.push_back(
          {"no-pods-listed",
           "The pod list is empty. The plan assumes that every process group has a healthy pod."});
    }
    if (!given.pods && !was_looked_up_)
      cluster.assumptions.push_back(
          {"A-PODS-NOT-LISTED", "the pods are Ready (--kube lists none)"});
  }

  void settle_configured() {
    Cluster& cluster = result_.snapshot;
    const Database& db = cluster.database;
    if (!cluster.status.is_configured && db.is_given && db.is_available &&
        !db.layers_missing_configuration && !cluster.groups.empty()) {
      cluster.status.is_configured = true;
    }
    if (!cluster.status.running_version.is_known())
      cluster.status.running_version = running_version();
  }

  /// What most processes report, the newer one on a tie.
  [[nodiscard]] Version running_version() const {
    std::map<Version, int> votes;
    for (const ProcessGroup& group : result_.snapshot.groups) {
      for (const Process& process : group.processes) {
        if (const auto version = parse_version(process.version)) ++votes[*version];
      }
    }
    return most_common(votes).value_or(result_.snapshot.spec.version);
  }

  void read_desired(const Tree& object) {
    Cluster& cluster = result_.snapshot;
    result_.desired = cluster.spec;
    if (!has_desired() && request_.sets.empty() && operators_.planned == operators_.running) {
      // A manifest that no API server has stored describes a new object.
      if (!cluster.given.status && cluster.uid.empty())
        check_against_crd(object, Tree(), object, errors_);
      check_limits(result_.current_spec, context_);
      return;
    }
    result_.has_wish = true;
    Tree spec = *object.find("spec");
    if (has_desired()) {
      auto wish = read_wish(spec, inputs_.desired.back().name());
      if (!wish) return;
      spec = std::move(*wish);
    }
    const Tree written = desired_object(object, std::move(spec));
    Tree holder = written;
    for (const std::string& assignment : request_.sets) apply(holder, assignment);
    if (!errors_.empty()) return;
    Diagnostics found;
    std::vector<CodedText> notes;
    std::vector<UnknownKey> unknown;
    const ReadContext context{&found, &notes, &unknown, kReadCodes};
    result_.desired_spec = *holder.find("spec");
    result_.desired = read_own_spec(result_.desired_spec, context, operators_.planned);
    std::vector<Violation> unknown_paths;
    if (found.empty()) {
      unknown_paths =
          check_against_crd(holder, is_new_ ? doc::or_null(nullptr) : object, written, found);
      check_limits(result_.desired_spec, context);
    }
    if (found.empty()) check_id_label(found);
    for (const Diagnostic& error : found.sorted()) blame(error);
    for (const UnknownKey& key : unknown) {
      if (!contains(unknown_, key.path, &UnknownKey::path)) refuse_path(key);
    }
    if (errors_.empty()) check_template_paths(unknown_paths);
    for (CodedText& note : notes) {
      if (!contains(cluster.notes, note.text, &CodedText::text))
        cluster.notes.push_back(std::move(note));
    }
  }

  /// The object that is sent to the API server, with `spec` and without a status.
  Tree desired_object(const Tree& current, Tree spec) {
    Tree object = Tree::map({{"spec", std::move(spec)}});
    const auto add_keys = [&](const Tree& from) {
      for (const auto& [key, value] : from.entries()) {
        if (key != "status" && object.find(key) == nullptr) object.set(key, value);
      }
    };
    add_keys(applied_ ? *applied_ : current);
    // A misplaced key of a patch must reach the validation.
    if (has_desired() && desired_objects().size() == 1) {
      const Tree& patch = desired_objects().front();
      if (patch.find("kind") == nullptr && patch.find("spec") != nullptr) add_keys(patch);
    }
    return object;
  }

  /// No CRD describes the specs of these two.
  [[nodiscard]] bool lacks_crd() const { return result_.snapshot.is_v1beta1 || options_.is_seed(); }

  /// Only the desired spec is checked, so that the edit that fixes a bad value can be planned.
  void check_limits(const Tree& spec, const ReadContext& context) const {
    if (!lacks_crd()) check_operator_limits(spec, context);
  }

  /// `written` is `object` before --set. Returns the unknown keys instead of reporting them.
  std::vector<Violation> check_against_crd(const Tree& object, const Tree& known,
                                           const Tree& written, Diagnostics& errors) {
    using Kind = Violation::Kind;
    const operators::PlannedObject planned{
        .object = object,
        .known = known,
        .accepted = inputs_.is_accepted || lacks_crd() ? &written : nullptr,
        .is_stored = known.find("status") != nullptr};
    Diagnostics found;
    std::vector<Violation> unknown;
    for (const Violation& one : input_errors(planned, schema(), crd())) {
      if (lacks_crd() && (one.kind == Kind::Value || one.kind == Kind::Size)) continue;
      if (one.kind == Kind::Unknown) {
        unknown.push_back(one);
      } else if (one.kind == Kind::Missing && one.path.ends_with("podTemplate.spec.containers")) {
        require_containers(one, found);
      } else {
        found.add(error_code(one), one.path, one.message, one.place);
      }
    }
    add_unless_stored(found, errors);
    return unknown;
  }

  void require_containers(const Violation& missing, Diagnostics& errors) {
    if (lacks_crd()) return;
    // --set and patches are shorthand for an edit, so they only get a reminder.
    const bool is_whole = !result_.has_wish || is_new_ || has_desired_manifest_;
    if (is_whole && set_behind(missing.path.substr(0, missing.path.rfind('.'))) == nullptr) {
      errors.add("F004", missing.path, missing.message + "; write containers: []", missing.place);
      return;
    }
    result_.snapshot.notes.push_back(
        {"containers-required",
         fmt::format("The CRD requires {}. Add \"containers: []\" when you apply this edit.",
                     missing.path)});
  }

  /// The operator reads each pod's process group ID from the first label, and crashes on a pod that
  /// lacks it.
  void check_id_label(Diagnostics& errors) const {
    const Cluster& cluster = result_.snapshot;
    const std::string& label = result_.desired.id_labels.front();
    if ((cluster.groups.empty() && !edits_running_cluster()) ||
        contains(cluster.spec.id_labels, label))
      return;
    const auto has_label = [&](const ProcessGroup& group) {
      return !group.pod || contains(group.pod->labels, label, &Pairs::value_type::first);
    };
    if (cluster.given.pods && std::ranges::all_of(cluster.groups, has_label)) return;
    const Tree* labels = result_.desired_spec.at({"labels", "processGroupIDLabels"});
    errors.add("F009", "spec.labels.processGroupIDLabels",
               quoted(label) +
                   ": the pods do not have this label yet, which crashes the operator; add it as "
                   "the second entry first",
               (labels != nullptr ? *labels : result_.desired_spec).place());
  }

  /// The readers keep the inner parts of the Kubernetes templates without looking at their keys.
  void check_template_paths(const std::vector<Violation>& unknown) {
    for (const Violation& one : unknown) {
      if (!one.path.contains("Template.") && !is_within(one.path, "spec.configMap")) continue;
      const Diagnostic error{error_code(one), one.path,
                             message_with_advice(one, schema(), result_.desired_spec)};
      if (!accept_stored(error)) blame(error);
    }
  }

  /// A value without a place comes from --set.
  bool accept_stored(const Diagnostic& error) {
    const std::string* assignment = error.place == Place() ? set_behind(error.path) : nullptr;
    return stored_.accept(error, assignment == nullptr ? "" : *assignment);
  }

  void add_unless_stored(const Diagnostics& found, Diagnostics& errors) {
    for (const Diagnostic& error : found.sorted()) {
      if (!accept_stored(error)) errors.add(error.code, error.path, error.message, error.place);
    }
  }

  Diagnostics wrong_types(const Tree& object) {
    const operators::PlannedObject unchanged{
        .object = object, .known = object, .is_stored = object.find("status") != nullptr};
    Diagnostics found;
    for (const Violation& one : input_errors(unchanged, schema(), crd()))
      found.add(error_code(one), one.path, one.message, one.place);
    return found;
  }

  void resolve_stored_aliases(Tree& object) {
    Diagnostics found;
    ReadContext context = context_;
    context.errors = &found;
    resolve_aliases(object, context);
    add_unless_stored(found, errors_);
  }

  /// The last --set that reaches `path`, as it was given; null where none does.
  [[nodiscard]] const std::string* set_behind(const std::string& path) const {
    const std::string keys = keys_of_path(path);
    for (std::size_t i = set_paths_.size(); i-- > 0;) {
      const std::string& own = set_paths_[i];
      if (is_within(keys, own) || is_within(own, keys)) return &request_.sets[i];
    }
    return nullptr;
  }

  /// What a --set made wrong is told of the --set, not of the file that it changed.
  void blame(const Diagnostic& error) {
    if (const std::string* assignment = set_behind(error.path)) {
      errors_.add(error.code, error.path, operators::blamed_on(*assignment, error.message));
    } else {
      errors_.add(error.code, error.path, error.message, error.place);
    }
  }

  void refuse_path(const UnknownKey& key) {
    const std::string* assignment = set_behind(key.path);
    // check_template_paths() reports the keys inside Kubernetes' own types.
    if (assignment == nullptr || key.path.find("Template.spec.") != std::string::npos) return;
    const std::string path = keys_of_path(key.path);
    const auto keys = split(path, '.');
    if (has_field(*crd().spec, std::vector<std::string>(keys.begin() + 1, keys.end()))) return;

    // The unknown key may be in the middle of the assignment's path, or inside its value.
    const std::string& assigned =
        set_paths_.at(static_cast<std::size_t>(assignment - request_.sets.data()));
    const std::string& whole = is_within(assigned, path) ? assigned : path;
    const std::string advice =
        key.nearest.empty()
            ? spec_path_advice(schema(), result_.current_spec, whole.substr(whole.find('.') + 1))
            : "; the nearest key is " + quoted(key.nearest);
    errors_.add("F018", "",
                fmt::format("--set {}: the spec has no such field{}", quoted(*assignment), advice));
  }

  std::optional<Tree> read_wish(const Tree& current, const std::string& file) {
    std::vector<Tree> objects = desired_objects();
    if (!errors_.empty()) return std::nullopt;
    if (std::ranges::any_of(objects, [](const Tree& o) { return o.find("kind") != nullptr; })) {
      if (role_ != ObjectRole::Alone && desired_manifest() == nullptr) return current;
      auto object = select(std::move(objects), file);
      if (!object) return std::nullopt;
      has_desired_manifest_ = true;
      if (!accepts_any_field() && !crd().is_older)
        reject_new_keys(value_at(live_, {"spec"}), *object->find("spec"), crd(), result_.snapshot);
      auto applied = kube::apply_manifest(live_, *object);
      if (!applied) {
        errors_.add("F004", "metadata.annotations", applied.error().message, applied.error().place);
        return std::nullopt;
      }
      object = std::move(*applied);
      resolve_stored_aliases(*object);
      // Helm and server-side apply keep a default that the manifest never had.
      if (stores_split_image() && text_at(current, {"imageType"}) == "split" &&
          live_.at({"metadata", "annotations", kube::kLastApplied}) == nullptr)
        store_split_image(*object->find("spec"));
      if (const auto generation = value_at(*object, {"metadata", "generation"}).as_int())
        result_.desired_generation = *generation;
      applied_ = object;
      return *object->find("spec");
    }
    if (objects.size() != 1 || !objects.front().is_map()) {
      errors_.add("F004", "",
                  "expected one mapping: a FoundationDBCluster, a spec, or a patch below spec",
                  objects.empty() ? Place{file, 1, 1} : objects.back().place());
      return std::nullopt;
    }
    const Tree* patch = objects.front().find("spec");
    if (patch != nullptr && !patch->is_map()) {
      errors_.add("F004", "spec", "expected a mapping", patch->place());
      return std::nullopt;
    }
    Tree wrapped = Tree::map({{"spec", patch != nullptr ? *patch : objects.front()}});
    resolve_aliases(wrapped, context_);
    if (role_ == ObjectRole::Peer)
      return doc::merged(current, database_wide_part(*wrapped.find("spec")));
    return patch != nullptr ? doc::merged(current, *wrapped.find("spec")) : *wrapped.find("spec");
  }

  void apply(Tree& holder, const std::string& assignment) {
    const std::string given = quoted(assignment);
    const std::string field = below_spec(assignment);
    note_old_name(field, context_);
    set_paths_.push_back("spec." + keys_of_path(current_path(field)));
    if (const Status valid = check_assignment(schema(), field); !valid)
      return errors_.add("F018", "", valid.error().message);

    const Status status = assign_field(*holder.find("spec"), schema(), assignment);
    if (status) return;
    const std::string& message = status.error().message;
    const bool names_it = message.rfind(given + ":", 0) == 0;
    errors_.add("F018", "",
                "--set " + (names_it ? message : fmt::format("{}: {}", given, message)));
  }

  void check_commands() {
    const Cluster& cluster = result_.snapshot;
    const CommandInputs inputs{&result_.desired, &cluster.status, &cluster.name,
                               &cluster.name_space};
    const PerClass<int> wanted = wanted_pods(result_.desired);
    for (std::size_t i = 0; i < kClassCount; ++i) {
      if (wanted[i] <= 0) continue;
      const ProcessClass c = class_at(i);
      const auto length =
          command_signature(inputs, c, result_.desired.image_type, result_.desired.density(c))
              .size();
      if (length <= kLongestCommand) continue;
      errors_.add("F013", fmt::format("spec.processes.{}.customParameters", name(c)),
                  fmt::format("the start command has {} characters: expected at most {}", length,
                              kLongestCommand));
      return;
    }
  }

  const InputSet& inputs_;
  const operators::Selection request_;
  const Options& options_;
  ObjectRole role_;
  bool was_looked_up_;  ///< the kubectl plugin has asked the API server
  BareManifest bare_;
  bool is_new_;  ///< the manifest was given only as the desired state
  std::optional<Time> now_;
  std::optional<Time> given_now_;
  operators::StoredInputs stored_;
  operators::InputEvidence evidence_;
  Diagnostics errors_;
  ReadContext context_;
  Loaded result_;
  operators::StateSource source_;
  std::string own_name_;
  std::string own_name_space_;   ///< empty if neither the object nor --namespace names one
  std::optional<Tree> applied_;  ///< the object after the manifest of --desired, if there is one
  Tree live_;                    ///< metadata and spec of --current, before aliases are resolved
  bool has_desired_manifest_ = false;
  operators::Crds crds_;
  Tree type_;  ///< the apiVersion and kind of the desired object
  std::optional<std::vector<Tree>> desired_objects_;
  OperatorVersions operators_;
  std::vector<UnknownKey> unknown_;     ///< of the snapshot's spec
  std::vector<std::string> set_paths_;  ///< of the assignments, under the names of today
};

}  // namespace

std::string name_space_of(const Tree& object, const operators::Selection& selection) {
  const std::string own = text_at(object, {"metadata", "namespace"});
  return own.empty() ? selection.name_space : own;
}

LoadResult load_inputs(InputSet inputs, const operators::Selection& selection,
                       const Options& options, BareManifest bare, ObjectRole role) {
  const auto reject = [](Diagnostic error) {
    return std::unexpected(std::vector{std::move(error)});
  };
  if (inputs.capture) {
    // A cluster that does not exist yet is planned from its manifest alone.
    if (inputs.current.empty()) std::swap(inputs.current, inputs.desired);
    if (inputs.capture->kind != "FoundationDBCluster" || inputs.current.empty()) {
      return reject({"F003", "kind",
                     quoted(inputs.capture->kind) + ": expected a saved FoundationDBCluster",
                     Place{inputs.directory, 0, 0}});
    }
  }

  // With -f alone, nothing runs yet.
  const bool is_new = inputs.current.empty() && inputs.kube.empty() && inputs.responses.empty();
  if (is_new) std::swap(inputs.current, inputs.desired);
  if (inputs.current.empty()) {
    return reject({"F017",
                   "-",
                   "the running FoundationDBCluster is missing; name its file, a directory, or - "
                   "for standard input",
                   {},
                   Fault::Usage});
  }
  return Loader(inputs, selection, options, role, bare, is_new).run();
}

std::optional<ClusterSpec> assign_fields(const Loaded& loaded, bool is_seed,
                                         const std::vector<std::string>& sets, Tree& spec) {
  if (sets.empty()) return loaded.desired;
  for (const std::string& assignment : sets) {
    if (!assign_field(spec, spec_schema(), assignment)) return std::nullopt;
  }
  Diagnostics errors;
  ClusterSpec result =
      spec_in_release(spec, loaded.snapshot, is_seed, {&errors, nullptr, nullptr, kReadCodes},
                      loaded.desired.operator_version);
  return errors.empty() ? std::optional(std::move(result)) : std::nullopt;
}

}  // namespace ballast::fdb
