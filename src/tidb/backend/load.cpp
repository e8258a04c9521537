// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/backend/load.hpp"

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/object.hpp"
#include "operators/input/crds.hpp"
#include "operators/input/files.hpp"
#include "operators/input/object_health.hpp"
#include "operators/input/schema.hpp"
#include "operators/input/state_record.hpp"
#include "tidb/backend/edits.hpp"
#include "tidb/backend/live_builder.hpp"
#include "tidb/backend/manifests.hpp"
#include "tidb/backend/operator_flags.hpp"
#include "tidb/backend/readers.hpp"
#include "tidb/model/releases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

namespace ballast::tidb {

namespace {

class Loader {
 public:
  /// `invalid` are the errors of an earlier attempt, which the desired side may correct.
  Loader(const operators::InputSet& inputs, const operators::Selection& selection,
         const Options& options, std::vector<Diagnostic> invalid = {})
      : inputs_(inputs),
        request_(selection),
        given_(options),
        invalid_(std::move(invalid)),
        evidence_("W-INPUTS-DISAGREE", inputs.is_one_capture) {}

  std::expected<Loaded, std::vector<Diagnostic>> load() {
    rank();
    specifications();
    sources_.status = read_status(result_.current_documents, sources_.base, errors_);
    sources_.pd = read_pd_output(inputs_.responses, evidence_, errors_);
    for (const std::string& text : given_.orders) add_order(text);
    sources_.infra = read_infra(inputs_, sources_.kube, sources_.base, evidence_, errors_);
    if (!errors_.empty()) return std::unexpected(errors_.told());

    if (result_.current) relate_sides(*result_.current, result_.desired);
    sources_.current = result_.current ? &*result_.current : nullptr;
    sources_.desired = &result_.desired;
    sources_.profile = result_.profile;
    reconcile();
    apply_budgets();
    if (!errors_.empty()) return std::unexpected(errors_.told());
    compare_sides();
    keep_source();
    return std::move(result_);
  }

  std::expected<Loaded, std::vector<Diagnostic>> load_on(const Loaded& base) {
    base_ = &base;
    specifications();
    for (const std::string& text : given_.orders) add_order(text);
    if (!errors_.empty()) return std::unexpected(errors_.told());

    if (result_.current) relate_sides(*result_.current, result_.desired);
    result_.live = base.live;
    compare_sides();
    return std::move(result_);
  }

 private:
  using Check = std::function<void(const Documents&, Diagnostics&)>;

  void compare_sides() {
    result_.live.operator_version = operator_version_;
    if (result_.current) upgrade_operator();
    if (result_.current) find_edits();
    append_all(result_.desired.edits, pruned_edits_);
    if (result_.profile == Profile::V16) validate();
    max_replicas();
  }

  // The two parts of --operator-version [RUNNING:]RELEASE. A single release is both.
  [[nodiscard]] std::string earlier_operator() const {
    return given_.operator_version.substr(0, given_.operator_version.find(':'));
  }
  [[nodiscard]] std::string planned_operator() const {
    return given_.operator_version.substr(given_.operator_version.find(':') + 1);
  }

  /// A new operator restarts pods if it writes another configuration for the same spec.
  void upgrade_operator() {
    if (earlier_operator() == planned_operator()) return;
    result_.live.earlier_operator = earlier_operator();
    const auto from = parse_release(earlier_operator());
    const auto to = parse_release(planned_operator());
    const Release& newest = result_.profile == Profile::V2 ? since_v2::kNewest : since::kNewest;
    if (!is_modelled_release(earlier_operator(), result_.profile) || to < from || to > newest) {
      result_.live.assumptions.push_back(
          {"A-OPERATOR-VERSION", "",
           fmt::format("the change of the operator from {} to {} restarts no other pods",
                       earlier_operator(), planned_operator())});
    }
    if ((from < since::kTiflashPorts) == (to < since::kTiflashPorts)) return;
    constexpr Release kTiflashWithoutPorts{7, 1, 0};
    for (SetSpec& set : result_.desired.of(Component::Tiflash)) {
      if (parse_release(set.version).value_or(kTiflashWithoutPorts) >= kTiflashWithoutPorts)
        set.config[kOperatorDefaults] = planned_operator();
    }
  }

  void read_record(Documents& current, Documents& desired) {
    operators::take_state_record(desired.objects, "E015", errors_);
    operators::StateRecord& record = source_.record =
        operators::take_state_record(current.objects, "E015", errors_);
    record.is_capture |= inputs_.is_one_capture;
    record.time = std::max(record.time, saved_at_);
    evidence_ = operators::InputEvidence("W-INPUTS-DISAGREE", record.is_capture);
  }

  void keep_source() {
    operators::StateRecord& record = source_.record;
    Live& live = result_.live;
    for (const CodedText& assumption : record.assumptions) {
      if (assumption.code == "A-PODS") {
        live.pods_known = false;  // The written pods show only the progress of the plan.
      } else {
        result_.assumptions.push_back(assumption);
      }
    }
    for (const CodedText& doubt : operators::further_remarks(record.doubts, evidence_.doubts()))
      live.doubts.push_back({doubt.code, "", doubt.text});
    if (!saved_at_) live.newest = std::max(live.newest, record.time.value_or(0));
    record.time = std::max(record.time, request_.now);

    // The CRDs of the manifests come last, so that they replace those of --kube.
    std::vector<doc::Tree> definitions = std::exchange(source_.objects, {});
    for (auto* objects :
         {&sources_.kube.objects, &sources_.infra.nodes, &sources_.infra.volumes, &definitions})
      std::ranges::move(*objects, std::back_inserter(source_.objects));
    source_.responses = std::move(sources_.pd.documents);
    result_.source = std::make_shared<const operators::StateSource>(std::move(source_));
  }

  /// A PodDisruptionBudget in the desired manifests is applied with them, so it replaces its
  /// namesake, both for the checks and in the next state.
  void apply_budgets() {
    if (budgets_.empty()) return;
    auto scheduling = std::make_shared<kube::SchedulingState>(*result_.live.scheduling);
    const std::string own = result_.desired.ns.empty() ? result_.live.ns : result_.desired.ns;
    for (doc::Tree& budget : budgets_) {
      if (namespace_of_object(budget).empty())
        kube::put(doc::map_at(budget, "metadata"), "namespace", own.empty() ? "default" : own);
      const std::string name = object_name_of(budget);
      const std::string name_space = namespace_of_object(budget);

      // The exported copy of an unchanged budget also has its status.
      const auto is_unchanged = [&](const doc::Tree& object) {
        return kind_of_object(object) == "PodDisruptionBudget" && object_name_of(object) == name &&
               namespace_of_object(object) == name_space &&
               value_at(object, {"spec"}) == value_at(budget, {"spec"});
      };
      if (name.empty() || std::ranges::any_of(sources_.kube.objects, is_unchanged)) continue;
      std::erase_if(scheduling->budgets, [&](const kube::DisruptionBudget& old) {
        return old.meta.name == name && old.meta.name_space == name_space;
      });
      scheduling->add(budget);
      source_.objects.push_back(std::move(budget));
    }
    result_.live.scheduling = std::move(scheduling);
  }

  void reconcile() {
    const Documents& current = result_.current_documents;
    identify_inputs(sources_, current, evidence_);
    const ClusterSpec& spec = result_.desired;
    evidence_.reject_foreign(spec.ns.empty() ? spec.name : spec.ns + "/" + spec.name, "E014",
                             errors_);
    const auto now = evidence_.find_outdated();
    const operators::StateRecord& record = source_.record;
    if (!inputs_.kube.empty()) evidence_.saved_at(record.is_capture ? record.time : saved_at_);
    result_.collected = evidence_.check_age(request_.now);
    Live& live = result_.live = build_live(sources_, evidence_);
    const operators::WatchedCluster watched = watched_cluster(current, spec.name, live.ns);
    live.object_health = std::make_shared<const operators::ObjectHealth>(read_object_health(
        sources_.kube.objects, watched, absent_operator(record, inputs_.assumptions)));
    live.newest = std::max(live.newest, now.value_or(0));
    live.replication_known = live.max_replicas || given_.max_replicas;
    for (const CodedText& one : evidence_.doubts()) live.doubts.push_back({one.code, "", one.text});
    for (const CodedText& one : evidence_.assumptions())
      live.assumptions.push_back({one.code, "", one.text});
    if (result_.operator_flags) {
      for (const std::string& doubt : result_.operator_flags->doubts)
        live.assumptions.push_back({"A-OPERATOR-FLAGS", "", doubt});
    }
    for (const doc::Tree& object : current.objects) {
      compare_instance_label(object, live);
      if (object_name_of(object) != spec.name || is_part_kind(kind_of_object(object))) continue;
      live.uid = text_at(object, {"metadata", "uid"});
      live.cluster_id = cluster_id_of(object);
    }
    for (const PdResponse& response : sources_.pd.responses) {
      if (live.cluster_id.empty()) live.cluster_id = response.cluster_id;
    }
  }

  /// Operator v1 builds the selectors from this label, and that of a StatefulSet is immutable.
  void compare_instance_label(const doc::Tree& object, Live& live) const {
    constexpr std::string_view kLabel = "app.kubernetes.io/instance";
    const std::string name = object_name_of(object);
    const std::string label = text_at(object, {"metadata", "labels", kLabel});
    if (kind_of_object(object) != "TidbCluster" || label.empty()) return;
    for (const doc::Tree& set : sources_.kube.objects) {
      const std::string selected = text_at(set, {"spec", "selector", "matchLabels", kLabel});
      const std::string component =
          text_at(set, {"metadata", "labels", "app.kubernetes.io/component"});
      if (kind_of_object(set) != "StatefulSet" || object_name_of(set) != name + "-" + component ||
          namespace_of_object(set) != namespace_of_object(object) || selected.empty() ||
          selected == label)
        continue;
      live.remarks.push_back(
          {"W-INSTANCE-LABEL", name,
           fmt::format("its label {} is {}, but StatefulSet {} selects {}. A selector cannot "
                       "change, so every reconcile fails until the label is {} again",
                       kLabel, label, object_name_of(set), selected, selected)});
      return;
    }
  }

  /// A violation that the current spec has too is not caused by the edit, so it is no block.
  void validate() {
    std::vector<Edit> known = invalid_fields(current_, current_);
    append_all(known, unreadable_configs(result_.current_documents));
    std::vector<Edit> found = invalid_fields(current_, desired_);
    append_all(found, unreadable_configs(result_.desired_documents));
    for (Edit& edit : found) {
      if (contains(known, edit.text, &Edit::text)) {
        result_.desired.remarks.push_back({"W-INVALID-SPEC", edit.path, edit.text});
      } else {
        result_.desired.edits.push_back(std::move(edit));
      }
    }
  }

  void rank() {
    for (const auto* group : {&inputs_.current, &inputs_.desired, &inputs_.kube, &inputs_.responses,
                              &inputs_.nodes, &inputs_.volumes}) {
      for (const operators::Source& source : *group) errors_.rank(source.name());
    }
  }

  void specifications() {
    Documents current = read_side(inputs_.current, false, errors_);
    Documents desired = read_side(inputs_.desired, true, errors_);
    select_cluster(current, desired, request_.name, request_.name_space);
    read_record(current, desired);
    const bool readable = errors_.empty();
    if (base_ == nullptr) sources_.kube = read_kube(inputs_.kube, evidence_, errors_);
    const auto is_crd = [](const doc::Tree& one) {
      return kind_of_object(one) == "CustomResourceDefinition";
    };
    sources_.has_kube_files =
        !inputs_.kube.empty() &&
        (sources_.kube.objects.empty() || !std::ranges::all_of(sources_.kube.objects, is_crd));
    if (!readable) return;
    read_crds(current, desired);
    current.budgets.clear();
    budgets_ = std::exchange(desired.budgets, {});
    if (current.patch) {
      errors_.add("E015", "-", "--current needs an object or a values file, not a patch",
                  current.patch->place());
      return;
    }
    if (!invalid_.empty()) accept_corrections(current, desired);
    // The plugin and a written state list all objects that remain.
    const bool is_complete =
        inputs_.is_accepted || std::ranges::any_of(inputs_.desired, operators::is_tidb_state);
    apply_manifests(current, desired, is_complete, errors_);
    desired = with_patch(current, desired, errors_);
    if (desired.kind == Documents::Kind::None) return;
    const bool groups = desired.kind == Documents::Kind::Groups;
    if (current.kind != Documents::Kind::None &&
        groups != (current.kind == Documents::Kind::Groups)) {
      errors_.add("E014", "-",
                  "one side is for operator v1 and the other for v2; htidb cannot plan a migration "
                  "between them");
      return;
    }
    profile(groups);
    keep_assigned_objects(current, desired, request_.sets);
    const Documents unset = request_.sets.empty() ? Documents() : desired;
    apply_sets(desired, request_.sets, request_.name, errors_);
    check_config_limits(desired, errors_);
    if (errors_.empty()) check_config_limits(current, errors_);
    result_.current_documents = std::move(current);
    result_.desired_documents = std::move(desired);
    current_ = normalized(result_.current_documents, result_.desired_documents);
    desired_ = normalized(result_.desired_documents, result_.current_documents);
    operator_version_ = given_.operator_version.empty()
                            ? running_operator(sources_.kube, desired_, request_.name_space)
                            : planned_operator();
    if (base_ != nullptr) operator_version_ = base_->live.operator_version;
    desired_.crds->set_release(operator_version_);
    undone_edits_ = undo_group_moves(current_, desired_);
    if (earlier_operator() != planned_operator()) {
      // The fields that only the new operator reads take effect with its upgrade.
      Documents unedited = current_;
      drop_newer_fields(earlier_operator(), current_, unedited);
    }
    append_all(undone_edits_, drop_newer_fields(operator_version_, current_, desired_));
    SpecOptions& options = options_ = selection_of(request_, given_);
    read_flags();
    result_.style = {given_.default_name.value_or(DefaultName::Plain), given_.config_map};
    if (!given_.default_name)
      result_.style.default_name = running_style(sources_.kube, cluster_name());
    options.style = result_.style;
    result_.desired = read_desired(unset, options);
    check_side("desired", result_.desired);
    if (current_.kind != Documents::Kind::None) {
      result_.current = read_spec(current_, options, errors_);
      check_side("current", *result_.current);
      check_same_cluster(*result_.current, result_.desired);
    }
    // The readers have better messages for the fields that they know, so they go first.
    if (errors_.empty()) check_schemas(unset);
    if (errors_.empty()) prune();
  }

  [[nodiscard]] operators::WatchedCluster watched_cluster(const Documents& side,
                                                          const std::string& name,
                                                          std::string ns) const {
    using operators::OperatorProduct;
    const doc::Tree* resource = find_where(side.objects, [&](const doc::Tree& object) {
      return object_name_of(object) == name && !is_part_kind(kind_of_object(object));
    });
    return {or_null(resource), std::move(ns),
            result_.profile == Profile::V2 ? OperatorProduct::TidbV2 : OperatorProduct::TidbV1};
  }

  /// The gates decide how a spec is read, so the flags come first.
  void read_flags() {
    auto watched = watched_cluster(result_.desired_documents, cluster_name(), request_.name_space);
    if (watched.name_space.empty()) watched.name_space = namespace_of_object(watched.resource);
    result_.operator_flags = base_ != nullptr
                                 ? base_->operator_flags
                                 : std::make_shared<const OperatorFlags>(
                                       read_operator_flags(sources_.kube.objects, watched, given_));
    const OperatorFlags& flags = *result_.operator_flags;
    options_.advanced_statefulset = lookup(flags.features, "AdvancedStatefulSet");

    // Without the Deployment, a replacement that no field has started shows the gate.
    const auto shows_gate = [](const doc::Tree& object) {
      return !is_true(object.at({"spec", "enablePVCReplace"})) &&
             std::ranges::any_of(entries_of(object.find("status")), [](const auto& component) {
               return is_true(component.second.find("volReplaceInProgress"));
             });
    };
    const bool is_implied =
        !flags.is_given && std::ranges::any_of(result_.current_documents.objects, shows_gate);
    options_.replaces_volumes =
        lookup(flags.features, "VolumeReplacing", is_implied) && result_.profile == Profile::V16 &&
        parse_release(operator_version_).value_or(since::kNewest) >= since::kVolumeReplacing;
  }

  void read_crds(Documents& current, Documents& desired) {
    current.crds = desired.crds = std::make_shared<operators::Crds>();
    for (const auto* objects :
         {&current.definitions, &sources_.kube.objects, &desired.definitions}) {
      for (const doc::Tree& object : *objects) {
        if (const auto read = desired.crds->add(object); !read)
          errors_.add("E015", "-", read.error().message, read.error().place);
      }
    }
    if (base_ != nullptr) current.crds = desired.crds = base_->desired_documents.crds;
    // CRDs are large, and the sides are copied often.
    source_.objects = std::exchange(current.definitions, {});
    append_all(source_.objects, std::exchange(desired.definitions, {}));
  }

  /// The readers have seen the unknown keys by now, because a misspelled key explains a missing
  /// one.
  void prune() {
    PrunedFields pruned = prune_fields(current_, desired_, result_.current_documents,
                                       result_.desired_documents, inputs_.is_accepted);
    pruned_edits_ = std::move(pruned.edits);
    if (!pruned.has_changed) return;
    result_.desired = read_spec(desired_, options_, errors_);
    append_all(result_.desired.remarks, pruned.remarks);
    if (result_.current) result_.current = read_spec(current_, options_, errors_);
  }

  void accept_corrections(Documents& current, const Documents& desired) {
    for (doc::Tree& object : current.objects) {
      const doc::Tree* corrected = counterpart(desired, object);
      if (corrected == nullptr) continue;
      append_all(result_.assumptions,
                 operators::take_corrections(*object.find("spec"), value_at(*corrected, {"spec"}),
                                             invalid_));
    }
  }

  void check_schemas(const Documents& unset) {
    const Documents none;
    const Documents& written = request_.sets.empty() ? result_.desired_documents : unset;
    const auto check = [&](const Documents& side, Diagnostics& found) {
      check_against_crds(side, result_.current_documents, inputs_.is_accepted ? written : none,
                         found);
    };
    Diagnostics found;
    check(result_.current_documents, found);
    check(result_.desired_documents, found);
    operators::StoredInputs stored(inputs_, result_.desired_documents.file);
    Diagnostics rejected;
    for (const Diagnostic& error : found.sorted()) {
      const bool is_from_set = error.place == Place() && !request_.sets.empty();
      if (!stored.accept(error, is_from_set ? assignment_behind(error, unset, check) : ""))
        rejected.add(error.code, error.path, error.message, error.place);
    }
    report_with_causes(rejected, unset, check);
    append_all(result_.assumptions, stored.assumptions());
  }

  void check_same_cluster(const ClusterSpec& current, const ClusterSpec& desired) {
    const auto differ = [](const std::string& a, const std::string& b) {
      return !a.empty() && !b.empty() && a != b;
    };
    if (differ(current.name, desired.name)) {
      errors_.add("E014", "-",
                  fmt::format("the current cluster is {}, but the desired cluster is {}",
                              current.name, desired.name));
    } else if (differ(current.ns, desired.ns)) {
      errors_.add("E014", "-",
                  fmt::format("the current {} is in namespace {}, but the desired one is in "
                              "namespace {}",
                              current.name, current.ns, desired.ns));
    }
  }

  /// Settles what only follows from both sides together.
  static void relate_sides(ClusterSpec& current, ClusterSpec& desired) {
    if (current.form == Form::Hetero && desired.form == Form::Single) desired.form = Form::Hetero;
    if (current.form == Form::Values || desired.form == Form::Values) {
      // The chart writes the ConfigMaps of a TidbCluster that has no `config`.
      for (ClusterSpec* side : {&current, &desired}) {
        for (SetSpec& set : all_sets(*side)) set.manages_config = true;
      }
      return;
    }
    for (const Component c : kAllComponents) {
      // Deleting the last group of a kind deletes its pods. In v1, they keep running.
      if (desired.form == Form::Groups && current.given_of(c)) desired.given_of(c) = true;
      for (SetSpec& set : current.of(c)) {
        // The update strategy decides how a later change is applied, and restarts nothing itself.
        if (const SetSpec* next = desired.find(c, set.name))
          set.config_rollout = next->config_rollout;
      }
    }
  }

  static Edit empty_set_left(const std::string& path, const SetSpec& set) {
    return {Edit::Kind::InPlace, "N-IN-PLACE", path,
            fmt::format(
                "{} is removed, and the operator leaves the empty StatefulSet {} for you to delete",
                path, set.statefulset)};
  }

  /// The operator leaves the StatefulSet of a component alone if its block is removed. With one
  /// TidbCluster the simulation knows that; with several it would drain the set.
  void keep_dropped_components(std::vector<Edit>& edits) {
    if (result_.desired.form != Form::Hetero) return;
    for (const Component c : kAllComponents) {
      if (!result_.desired.given_of(c) || row_of(c).drains_when_dropped) continue;
      for (const SetSpec& set : result_.current->of(c)) {
        const std::string owner = set.name == kDefaultSet ? result_.desired.name : set.name;
        if (result_.desired.find(c, set.name) != nullptr ||
            !contains(desired_.objects, owner, object_name_of))
          continue;
        result_.desired.of(c).emplace_back(set).is_dropped = true;
        const std::string path = fmt::format("{}.spec.{}", owner, name_of(c));
        const LiveSet* live = result_.live.find(c, set.name);
        if (set.replicas == 0 && (live == nullptr || live->pods.empty())) {
          edits.push_back(empty_set_left(path, set));
          continue;
        }
        edits.push_back({Edit::Kind::Ignored, "W-COMPONENT-DROPPED", path,
                         fmt::format("{} is removed, but its pods keep running; set its replicas "
                                     "to 0 first",
                                     path)});
      }
    }
  }

  /// The simulation stops reconciling a component as soon as one of its sets is suspended.
  void flag_partial_suspension(std::vector<Edit>& edits) const {
    for (const Component c : kAllComponents) {
      const std::vector<SetSpec>& sets = result_.desired.of(c);
      if (!contains(sets, true, &SetSpec::suspended) || !contains(sets, false, &SetSpec::suspended))
        continue;
      edits.push_back({Edit::Kind::Unplanned, "W-NOT-PLANNED",
                       fmt::format("{}.suspendAction", name_of(c)),
                       fmt::format("only some sets of {} are suspended, so the plan may lack steps "
                                   "of the other sets and of later components",
                                   name_of(c))});
    }
  }

  void flag_empty_components(std::vector<Edit>& edits) const {
    for (const Component c : kAllComponents) {
      const std::vector<SetSpec>& sets = result_.current->of(c);
      if (sets.empty() || total_replicas(sets) > 0 || result_.desired.given_of(c)) continue;
      edits.push_back(empty_set_left(fmt::format("spec.{}", name_of(c)), sets.front()));
    }
  }

  void find_edits() {
    const bool is_groups = desired_.kind == Documents::Kind::Groups;
    std::vector<Edit> edits = is_groups ? group_edits(current_, desired_)
                                        : cluster_edits(current_, desired_, options_, result_.live);
    keep_dropped_components(edits);
    flag_partial_suspension(edits);
    flag_empty_components(edits);
    edits.insert(edits.begin(), undone_edits_.begin(), undone_edits_.end());
    result_.desired.edits = std::move(edits);
    result_.desired.edits_known = true;
    result_.desired.applied = applied_values(current_, desired_);
  }

  void check_side(std::string_view side, const ClusterSpec& spec) {
    named_as_asked(spec);
    constexpr std::int64_t kMostPods = 20000;  // what a plan can still be read for
    const std::int64_t pods = sum_of(all_sets(spec), &SetSpec::replicas);
    if (pods <= kMostPods) return;
    errors_.add(
        "E007", "-",
        fmt::format("{}: {} pods in total, but at most {} can be planned", side, pods, kMostPods));
  }

  ClusterSpec read_desired(const Documents& unset, const SpecOptions& options) {
    Diagnostics found;
    ClusterSpec spec = read_spec(desired_, options, found);
    report_with_causes(found, unset, [&](const Documents& side, Diagnostics& errors) {
      read_spec(side, options, errors);
    });
    return spec;
  }

  /// Reports the errors that `check` found, each with the --set that caused it, if any.
  void report_with_causes(const Diagnostics& found, const Documents& unset, const Check& check) {
    std::size_t asked = 0;
    for (const Diagnostic& error : found.sorted()) {
      // Nobody reads the cause of more errors than are told.
      const std::string cause = ++asked > Diagnostics::kMostTold || request_.sets.empty()
                                    ? std::string()
                                    : assignment_behind(error, unset, check);
      if (cause.empty()) {
        errors_.add(error.code, error.path, error.message, error.place);
      } else {
        errors_.add(error.code, error.path, operators::blamed_on(cause, error.message));
      }
    }
  }

  /// The first --set with which the error is there; empty where it is there without any.
  std::string assignment_behind(const Diagnostic& error, Documents side, const Check& check) const {
    const auto is_there = [&] {
      Diagnostics found;
      check(side, found);
      return std::ranges::any_of(found.sorted(), [&](const Diagnostic& other) {
        return other.code == error.code && other.path == error.path;
      });
    };
    if (is_there()) return "";
    for (const std::string& assignment : request_.sets) {
      Diagnostics ignored;
      apply_sets(side, {assignment}, request_.name, ignored);
      if (is_there()) return assignment;
    }
    return "";
  }

  /// A name on the command line selects, or stands in for what a file does not say. It never
  /// overrides what a file says.
  void named_as_asked(const ClusterSpec& spec) {
    const auto check = [&](std::string_view option, const std::string& asked,
                           const std::string& said) {
      if (asked.empty() || said.empty() || asked == said) return;
      errors_.add("E020", "-",
                  fmt::format("{} {}: the files have {}", option, quoted(asked), quoted(said)));
    };
    check("--name", request_.name, spec.name);
    check("--cluster", given_.cluster, spec.name);
    check("--namespace", request_.name_space, spec.ns);
  }

  void profile(bool groups) {
    const auto release = parse_release(planned_operator());
    if (release && groups != (*release >= since_v2::kModelled)) {
      errors_.add("E020", "-",
                  fmt::format("--operator-version {}: the input is for operator {}",
                              given_.operator_version, groups ? "v2" : "v1"));
    }
    result_.profile = given_.given_profile.value_or(groups ? Profile::V2 : Profile::V16);
    if (!groups && !given_.given_profile && is_modelled_release(planned_operator(), Profile::V10))
      result_.profile = Profile::V10;
    if (groups != (result_.profile == Profile::V2)) {
      errors_.add("E020", "-",
                  groups ? fmt::format("groups need --profile v2, not {}", name_of(result_.profile))
                         : "--profile v2 needs a Cluster and groups");
    }
  }

  std::string cluster_name() const {
    const Documents& side = result_.desired_documents;
    const doc::Tree* name = nullptr;
    if (side.kind == Documents::Kind::Values) name = side.values.find("clusterName");
    if (!side.objects.empty()) name = side.objects.front().at({"metadata", "name"});
    return name == nullptr ? given_.cluster : name->text();
  }

  void add_order(const std::string& text) {
    const auto reject = [&](const std::string& why) { errors_.add("E017", "-", "--order" + why); };
    const std::size_t equals = text.find('=');
    const std::string name = text.substr(0, equals);
    if (equals == std::string::npos || equals + 1 == text.size())
      return reject(fmt::format(" {}: expected COMPONENT=SET,SET", quoted(text)));
    const auto known = mapped(kComponents, [](Component c) { return name_of(c); });
    if (!contains(known, name))
      return reject(
          fmt::format(": unknown component {}{}", quoted(name), did_you_mean(name, known)));
    if (result_.profile == Profile::V2) {
      return errors_.add(
          "E020", "-",
          fmt::format("--order {}: the operator changes all groups of a component at the same time",
                      quoted(text)));
    }
    const Component component = *component_named(name);
    const std::vector<std::string_view> sets = set_names(component);
    auto& order = result_.order[index_of(component)];
    for (const std::string_view set : split(std::string_view(text).substr(equals + 1), ',')) {
      if (!contains(sets, set)) {
        reject(fmt::format(": unknown set {} of {}{}", quoted(set), name, did_you_mean(set, sets)));
      } else if (contains(order, set)) {
        reject(fmt::format(": repeated set {} of {}", quoted(set), name));
      } else {
        order.emplace_back(set);
      }
    }
  }

  /// Of both sides.
  std::vector<std::string_view> set_names(Component c) const {
    std::vector<std::string_view> names;
    for (const SetSpec& set : result_.desired.of(c)) names.push_back(set.name);
    if (!result_.current) return names;
    for (const SetSpec& set : result_.current->of(c)) names.push_back(set.name);
    return names;
  }

  void max_replicas() {
    std::optional<std::int64_t> number = given_.max_replicas;
    if (!number) number = result_.live.max_replicas;
    // PD reads this setting from its file only at the first start.
    const bool has_started = result_.current && !all_sets(*result_.current).empty();
    if (!number) number = (has_started ? *result_.current : result_.desired).max_replicas;
    result_.max_replicas = number.value_or(3);
  }

  const operators::InputSet& inputs_;
  const operators::Selection& request_;
  const Options& given_;
  const std::optional<Time> saved_at_ = inputs_.capture ? inputs_.capture->now : std::nullopt;
  const Loaded* base_ = nullptr;  ///< if set, it stands in for all inputs but the manifests
  std::vector<Diagnostic> invalid_;
  operators::InputEvidence evidence_;
  Diagnostics errors_;
  Loaded result_;
  operators::StateSource source_;
  LiveSources sources_;
  SpecOptions options_;
  std::string operator_version_;
  std::vector<Edit> undone_edits_;
  std::vector<Edit> pruned_edits_;
  std::vector<doc::Tree> budgets_;  ///< of the desired manifests
  // The normalized copies of the two sides, from which the specifications are read.
  Documents current_;
  Documents desired_;
};

}  // namespace

SpecOptions selection_of(const operators::Selection& selection, const Options& options) {
  return {options.cluster, selection.name, selection.name_space, {}, false};
}

std::expected<Loaded, std::vector<Diagnostic>> load_inputs(const operators::InputSet& inputs,
                                                           const operators::Selection& selection,
                                                           const Options& options) {
  auto loaded = Loader(inputs, selection, options).load();
  if (loaded || inputs.current.empty() || inputs.desired.empty()) return loaded;
  // An invalid current spec must not keep the edit that corrects it from being planned.
  auto corrected = Loader(inputs, selection, options, loaded.error()).load();
  return corrected ? std::move(corrected) : std::move(loaded);
}

std::expected<Loaded, std::vector<Diagnostic>> load_edit(const operators::InputSet& inputs,
                                                         const operators::Selection& selection,
                                                         Options options, const Loaded& base) {
  options.default_name = base.style.default_name;
  auto loaded = Loader(inputs, selection, options).load_on(base);
  // Only a whole load lets the desired spec correct an invalid current one.
  return loaded ? std::move(loaded) : load_inputs(inputs, selection, options);
}

}  // namespace ballast::tidb
