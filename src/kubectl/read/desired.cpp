// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/file.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "fdb/backend/crd.hpp"
#include "kube/object.hpp"
#include "kubectl/apply/applier.hpp"
#include "kubectl/apply/helm_patch.hpp"
#include "kubectl/apply/manifests.hpp"
#include "kubectl/gate/comparison.hpp"
#include "kubectl/origins.hpp"
#include "kubectl/read/readers.hpp"
#include "kubectl/server_errors.hpp"
#include "operators/input/schema.hpp"
#include "repository/secrets.hpp"
#include "repository/text.hpp"
#include "tidb/backend/manifests.hpp"

namespace ballast::kubectl {
namespace {

/// One manifest on its way to the server.
struct Edit {
  Manifest manifest;      ///< for client-side Helm, the patch
  const doc::Tree* live;  ///< null if the object does not exist yet
  Applier applier;
  const Manifest* written;  ///< as the user wrote it

  [[nodiscard]] bool is_patch() const {
    return applier.method == Method::HelmPatch || applier.method == Method::Replace;
  }
};

std::string resource_and_name(const ClusterKind& kind, const doc::Tree& object) {
  return resource_of(kind, object) + "/" + object_name(object);
}

/// The API server quotes each value that it rejects.
bool rejects_placeholder(std::string_view message) {
  constexpr std::string_view kLead = " value: \"";
  bool has_value = false;
  for (std::size_t at = 0; (at = message.find(kLead)) != std::string_view::npos; has_value = true) {
    message.remove_prefix(at + kLead.size());
    if (!repo::has_placeholder(message.substr(0, message.find('"')))) return false;
  }
  return has_value;
}

class DesiredReader {
 public:
  DesiredReader(const Options& options, const std::string& scratch_file, Client& client,
                Capture& capture)
      : options_(options), scratch_file_(scratch_file), client_(client), capture_(capture) {}

  Status apply_manifests(const std::vector<Manifest>& manifests) {
    // Manifests with the same arguments share a call of kubectl.
    std::map<Words, std::vector<Edit>> calls;
    std::map<std::string, Words> names_by_description;
    for (const Manifest& manifest : manifests) {
      const doc::Tree* live =
          find_by(capture_.current, qualified_name(manifest.object), qualified_name);
      Edit edit{manifest, live, choose_applier(options_, doc::or_null(live), manifest.sync_options),
                &manifest};
      if (live != nullptr && edit.applier.recreates) {
        capture_.unplanned = {kDeleted,
                              fmt::format("With the sync options Force=true and Replace=true, Argo "
                                          "CD deletes {} with all pods, and creates it again.",
                                          qualified_name(*live))};
        return {};
      }
      if (live != nullptr && options_.compares() && capture_.is_touched &&
          repo::hook_of(manifest) == repo::Hook::Recreated) {
        capture_.unplanned = {kDeleted,
                              fmt::format("{} is a hook, so every upgrade or sync deletes it with "
                                          "all pods, and creates it again.",
                                          qualified_name(*live))};
        return {};
      }
      if (!manifest.unfollowed.empty()) {
        capture_.assume(
            "A-SYNC-OPTION",
            visible(fmt::format("{} is deployed as it is written, and is not recreated, despite {}",
                                qualified_name(manifest.object), listed(manifest.unfollowed))));
      }
      if (!manifest.origin.unfollowed.empty()) {
        capture_.assume("A-NOT-RENDERED", visible(fmt::format("the plan holds regardless of {}",
                                                              listed(manifest.origin.unfollowed))));
      }
      if (options_.is_offline) {
        if (Status valid = check_against_crd(edit); !valid) return valid;
        set_desired(as_written(manifest.object), false);
        continue;
      }
      if (live == nullptr && edit.is_patch()) edit.applier = {};
      if (edit.applier.method == Method::HelmPatch) make_helm_patch(edit);
      if (live != nullptr)
        names_by_description[describe(edit.applier, *live, manifest.object)].push_back(
            qualified_name(*live));
      calls[arguments_for(edit)].push_back(edit);
    }
    for (const auto& [description, names] : names_by_description) {
      capture_.assume("A-APPLIED-BY",
                      fmt::format("{} {} applied {}", listed(names),
                                  of_count(names.size(), "is", "are"), visible(description)));
    }
    for (const auto& [arguments, edits] : calls) {
      if (Status applied = apply(arguments, edits); !applied) return applied;
    }
    return {};
  }

  Status apply_assignments() {
    const doc::Tree* target = set_target();
    std::optional<doc::Tree> edited = target == nullptr ? std::nullopt : assigned(*target);
    if (!edited) {
      capture_.index.sets = options_.request.selection.sets;
      assume_accepted("--set was not checked by a dry run");
      return {};
    }
    if (Status checked = check_spec(*edited); !checked)
      return fail("--set: " + checked.error().message);
    capture_.index.applied_sets = options_.request.selection.sets;
    set_desired(std::move(*edited), true);
    return {};
  }

 private:
  /// The object after --set, as its planner would edit it. None if only the planner can apply the
  /// assignments or explain their errors, for example because they concern another object.
  [[nodiscard]] std::optional<doc::Tree> assigned(doc::Tree object) const {
    if (object.find("spec") == nullptr) return std::nullopt;
    if (capture_.kind->owner == Operator::Fdb) {
      const operators::Schema& schema =
          capture_.crds->schemas.extended(&fdb::spec_schema(), object);
      const auto assign = [&](const std::string& assignment) {
        return check_assignment(schema, assignment) &&
               fdb::assign_field(*object.find("spec"), schema, assignment);
      };
      return std::ranges::all_of(options_.request.selection.sets, assign) ? std::optional(object)
                                                                          : std::nullopt;
    }

    tidb::Documents side = tidb::tidb_clusters({std::move(object)});
    side.crds = {capture_.crds, &capture_.crds->schemas};
    operators::Diagnostics errors;
    tidb::apply_sets(side, options_.request.selection.sets, "", errors);
    if (!errors.empty() || side.objects.size() != 1) return std::nullopt;
    return std::move(side.objects.front());
  }

  void make_helm_patch(Edit& edit) {
    HelmPatch helm = helm_patch(*edit.live, edit.manifest);
    const std::string name = qualified_name(*edit.live);
    if (!helm.guessed.empty()) {
      capture_.assume("A-CHART-CONFIG",
                      fmt::format("the previous revision of the chart had the live keys of {} in "
                                  "{}; otherwise Helm sends other keys, or none",
                                  visible(listed(helm.guessed)), name));
    }
    if (!helm.lost.empty()) {
      capture_.assume("A-CONFIG-KEYS-LOST",
                      fmt::format("{} runs without {}, because Helm replaces the operator's text "
                                  "with only the changed keys. Write config as TOML text",
                                  name, visible(listed(helm.lost))));
    }
    if (!helm.drifted.empty()) {
      capture_.assume("A-CHART-DRIFT", fmt::format("Helm has deployed the previous revision, so {} "
                                                   "keeps its differing live values of {}",
                                                   name, visible(listed(helm.drifted))));
    }
    if (helm.patch == edit.manifest.object) return;
    edit.manifest.text = doc::emit_json(helm.patch) + "\n";
    edit.manifest.object = std::move(helm.patch);
  }

  [[nodiscard]] Words arguments_for(const Edit& edit) const {
    if (edit.is_patch()) {
      return {"patch", resource_and_name(*capture_.kind, *edit.live), "--type=merge",
              "--patch-file=" + scratch_file_};
    }
    Words arguments{"apply", "--filename=" + scratch_file_};
    if (!edit.applier.manager.empty())
      arguments.push_back("--field-manager=" + edit.applier.manager);
    if (edit.applier.method != Method::ServerSide) return arguments;
    arguments.emplace_back("--server-side");
    if (options_.forces_conflicts || edit.applier.forces_conflicts())
      arguments.emplace_back("--force-conflicts");
    return arguments;
  }

  /// The options of Helm and kubectl leave no trace in the live object. A pipeline that meets
  /// conflicts works only if it forces them.
  Reply<Objects> dry_run_or_force(Words arguments) {
    auto stored = client_.dry_run(arguments);
    if (stored || options_.is_server_side ||
        !stored.error().message.starts_with("Apply failed with"))
      return stored;
    const std::string& message = stored.error().message;
    capture_.assume(
        "A-FORCE-CONFLICTS",
        fmt::format("the edit is applied with --force-conflicts, because it fails otherwise ({})",
                    message.substr(0, message.find(" Please review"))));
    arguments.emplace_back("--force-conflicts");
    return client_.dry_run(arguments);
  }

  Status apply(const Words& arguments, const std::vector<Edit>& edits) {
    // The leading separator stops kubectl from reading a first document in braces as JSON.
    std::string text;
    for (const Edit& edit : edits)
      text += (text.empty() || text.ends_with('\n') ? "---\n" : "\n---\n") + edit.manifest.text;
    if (Status written = write_file(scratch_file_, text); !written) return written;
    const auto stored = dry_run_or_force(arguments);
    const Place file{edits.front().written->object.place().file};
    if (stored) {
      if (stored->size() != edits.size())
        return fail("the dry run did not return all objects of the manifests");
    } else if (stored.error().kind == Failure::Kind::Denied) {
      assume_accepted("the dry run was denied");
    } else if (stored.error().message.find(fmt::format(
                   "namespaces \"{}\" not found", client_.name_space())) != std::string::npos) {
      assume_accepted("the namespace does not exist yet");
    } else if (options_.compares() && rejects_placeholder(stored.error().message)) {
      assume_accepted("the dry run needs a value that the repository does not show");
    } else {
      return fail("the dry run failed: " + without_values(stored.error().message),
                  rejected_place(edits, stored.error().message).value_or(file));
    }
    for (std::size_t i = 0; i < edits.size(); ++i) {
      if (Status valid = stored ? Status() : check_against_crd(edits[i]); !valid) return valid;
      if (Status done = complete(edits[i], stored ? &(*stored)[i] : nullptr); !done)
        return fail(done.error().message, file);
    }
    return {};
  }

  /// The API server names a field that it rejects, but not its line.
  [[nodiscard]] std::optional<Place> rejected_place(const std::vector<Edit>& edits,
                                                    const std::string& message) const {
    for (const Edit& edit : edits) {
      const Manifest& manifest = *edit.written;
      for (const operators::Violation& one :
           new_violations(capture_.crds->schemas.of(manifest.object), {}, manifest.object)) {
        if (message.find(one.path) != std::string::npos)
          return Origins().source_place(manifest, one.place);
      }
    }
    return std::nullopt;
  }

  /// Stands in for the dry run. What the base revision or the live object already has may be right
  /// for a newer CRD, and the planners report wrong types themselves.
  Status check_against_crd(const Edit& edit) {
    const Manifest& manifest = *edit.written;
    if (!options_.is_offline) {
      if (Status read = capture_.crds->fetch(manifest.object, client_); !read) return read;
    }
    const operators::Crd crd = capture_.crds->schemas.of(manifest.object);
    auto found = new_violations(crd, doc::or_null(edit.live), manifest.object);
    if (manifest.previous) {
      const auto added = new_violations(crd, *manifest.previous, manifest.object);
      std::erase_if(found, [&](const operators::Violation& one) { return !contains(added, one); });
    }
    if (edit.live != nullptr && !options_.is_offline) {
      // The live object may keep a required field that the manifest omits.
      const auto merged = new_violations(crd, *edit.live, doc::merged(*edit.live, manifest.object));
      std::erase_if(found, [&](const operators::Violation& one) {
        return one.kind == operators::Violation::Kind::Missing && !contains(merged, one);
      });
    }
    std::erase_if(found, [&](const operators::Violation& one) {
      return one.is_wrong_type() ||
             (options_.compares() &&
              repo::has_placeholder(one.message + one.value.for_parsing().value()));
    });
    if (found.empty()) return {};
    const std::string waiver =
        acceptance(capture_.index.name_space, capture_.label(), kSchemaFinding);
    // Kubernetes itself judges these, so no newer CRD can admit them.
    const auto fundamental = filtered(found, [](const operators::Violation& one) {
      return one.kind == operators::Violation::Kind::Stray || one.path.starts_with("metadata.");
    });
    if (fundamental.empty() && contains(options_.accepted, waiver)) {
      append_once(capture_.accepted, std::string(kSchemaFinding));
      return {};
    }
    // A misspelled key is also a missing one, and its own line is the useful one.
    const operators::Violation& first = *std::ranges::min_element(
        fundamental.empty() ? found : fundamental, {}, &operators::Violation::kind);
    std::vector<std::string> remarks;
    if (found.size() > 1) remarks.push_back(fmt::format("1 of {} errors", found.size()));
    if (fundamental.empty()) remarks.push_back("if your CRD is newer, accept " + waiver);
    return fail(visible(fmt::format("{}: {}{}", first.path, first.message,
                                    remarks.empty() ? "" : " (" + join(remarks, "; ") + ")")),
                Origins().source_place(manifest, first.place));
  }

  /// Adds what the tool does beyond the dry run. `stored` is null if there was none.
  Status complete(const Edit& edit, const doc::Tree* stored) {
    const doc::Tree& manifest = edit.manifest.object;
    doc::Tree desired = stored == nullptr ? manifest : *stored;
    // The planners can do the merge of kubectl apply themselves.
    const bool is_merged_here = edit.live != nullptr && edit.applier.method != Method::ClientSide;
    if (edit.applier.method == Method::HelmPatch && edit.manifest.previous) {
      if (stored == nullptr) desired = doc::merged(*edit.live, manifest);
    } else if (is_merged_here) {
      doc::Tree kept = *edit.live;
      const ForeignFields foreign =
          remove_omitted_fields(edit.applier, *edit.live, manifest, false, kept);
      if (edit.applier.method == Method::HelmPatch) assume_chart_history(manifest, foreign);
      if (stored == nullptr) {
        desired = doc::merged(kept, manifest);
      } else {
        remove_omitted_fields(edit.applier, *edit.live, manifest, true, desired);
        if (doc::value_at(desired, {"spec"}) != doc::value_at(*stored, {"spec"})) {
          if (Status checked = check_spec(desired); !checked) return checked;
        }
      }
    }
    if (edit.live != nullptr) keep_tracking_metadata(edit.applier.tool, *edit.live, desired);
    set_desired(std::move(desired), stored != nullptr || is_merged_here);
    return {};
  }

  /// Helm compares the chart with its previous revision, which is in a Secret and so is not read.
  void assume_chart_history(const doc::Tree& manifest, const ForeignFields& foreign) {
    const auto assume = [&](const Words& paths, std::string_view claim,
                            std::string_view otherwise) {
      if (paths.empty()) return;
      capture_.assume("A-CHART-HISTORY",
                      fmt::format("the previous revision of the chart {} {} of {}, which {} edited "
                                  "outside Helm; otherwise Helm {}",
                                  claim, visible(listed(paths)), qualified_name(manifest),
                                  of_count(paths.size(), "was", "were"), otherwise));
    };
    assume(foreign.omitted, "did not set", "removes the live value");
    assume(foreign.overwritten, "had another value for", "keeps the live value");
  }

  /// Lets the server validate a spec that was edited here, and fill in its defaults.
  Status check_spec(doc::Tree& object) {
    const doc::Tree patch =
        doc::Tree::list({doc::Tree::map({{"op", kube::text("add")},
                                         {"path", kube::text("/spec")},
                                         {"value", doc::value_at(object, {"spec"})}})});
    if (Status written = write_file(scratch_file_, doc::emit_json(patch)); !written) return written;
    const auto stored = client_.dry_run({"patch", resource_and_name(*capture_.kind, object),
                                         "--type=json", "--patch-file=" + scratch_file_});
    if (stored && stored->size() == 1 && stored->front().find("spec") != nullptr) {
      object.set("spec", *stored->front().find("spec"));
    } else if (!stored && stored.error().kind == Failure::Kind::Denied) {
      assume_accepted("the dry run was denied");
    } else {
      return fail("the dry run failed: " +
                  (stored ? "it returned no object" : without_values(stored.error().message)));
    }
    return {};
  }

  /// Puts `object` in place of its live version. The planners merge a desired object into the live
  /// one unless its last-applied annotation differs. That would bring back removed fields, so a
  /// complete object gets an annotation of its own.
  void set_desired(doc::Tree object, bool is_complete) {
    const std::string before = object_annotation(
        doc::or_null(find_by(capture_.current, qualified_name(object), qualified_name)),
        kube::kLastApplied);
    const std::string after = object_annotation(object, kube::kLastApplied);
    if (is_complete && !before.empty() && (after.empty() || after == before)) {
      doc::map_at(doc::map_at(object, "metadata"), "annotations")
          .set(kube::kLastApplied, kube::text(R"({"dryRun":"server"})"));
    }
    if (doc::Tree* old = find_by(capture_.desired, qualified_name(object), qualified_name)) {
      *old = std::move(object);
    } else {
      capture_.desired.push_back(std::move(object));
    }
  }

  [[nodiscard]] bool lacks_dry_run() const {
    return contains(capture_.index.assumptions, engine::kNoDryRun, &CodedText::code);
  }

  void assume_accepted(std::string_view reason) {
    if (lacks_dry_run()) return;
    capture_.assume(engine::kNoDryRun,
                    fmt::format("the API server accepts the edit as it is written ({})", reason));
  }

  /// The object that --set edits, if the server can validate the result. The planner handles the
  /// other cases: the groups of TiDB Operator v2, and clusters that do not exist yet.
  [[nodiscard]] const doc::Tree* set_target() const {
    if (capture_.kind->owner == Operator::TidbV2 || lacks_dry_run()) return nullptr;
    const std::string named = options_.cluster.substr(options_.cluster.find('/') + 1);
    const auto is_target = [&](const doc::Tree& object) {
      return object_name(object) == (named.empty() ? capture_.index.name : named);
    };
    if (std::ranges::none_of(capture_.current, is_target)) return nullptr;
    return find_where(capture_.desired, is_target);
  }

  const Options& options_;
  const std::string& scratch_file_;
  Client& client_;
  Capture& capture_;
};

/// A paused operator hides an edit until a later change resumes it, which then shows no edit.
void follow_pause(const Options& options, Capture& capture) {
  const std::string_view key = capture.kind->owner == Operator::Fdb ? "skip" : "paused";
  const auto is_paused = [&](const doc::Tree& object) {
    return doc::is_true(object.at({"spec", key}));
  };
  const auto specs_of = [&](const Objects& objects) {
    return mapped(objects, [&](doc::Tree object) {
      doc::map_at(object, "spec").erase(key);
      return doc::value_at(object, {"spec"});
    });
  };
  const bool was_paused = std::ranges::any_of(capture.current, is_paused);
  const bool will_pause = std::ranges::any_of(capture.desired, is_paused);
  if (specs_of(capture.current) != specs_of(capture.desired)) {
    // The planners themselves plan what happens when a cluster is resumed.
    if (!will_pause || capture.kind->owner != Operator::Fdb) return;
    capture.assume(
        "A-RESUMED",
        "spec.skip is cleared later; until then, the operator makes none of these steps");
  } else if (will_pause && !was_paused) {
    capture.unplanned = {{report::Level::Caution},
                         fmt::format("The change sets spec.{}, so the operator neither applies "
                                     "edits nor replaces failed pods.",
                                     key)};
  } else if (was_paused && !will_pause && options.is_offline) {
    capture.unplanned = {{report::Level::Unchecked},
                         fmt::format("Not planned: the change clears spec.{}, so the operator "
                                     "applies all edits that were made meanwhile.",
                                     key)};
  }
}

/// The chart tidb-cluster writes the ConfigMaps of a TidbCluster that has no `config`. The pods of
/// a new component then start as if it had one.
void use_own_config_maps(Capture& capture) {
  for (doc::Tree& object : capture.desired) {
    const doc::Tree& live =
        doc::or_null(find_by(capture.current, qualified_name(object), qualified_name));
    for (const char* component : {"pd", "tikv", "tidb"}) {
      if (!doc::value_at(object, {"spec", component}).is_map() ||
          object.at({"spec", component, "config"}) != nullptr ||
          live.at({"spec", component}) != nullptr)
        continue;
      // An annotation has the checksum with which the name of the ConfigMap ends.
      const std::string name = fmt::format("{}-{}", object_name(object), component);
      const std::string suffix =
          object_annotation(object, fmt::format("pingcap.com/{}.{}.sha", component, name));
      if (contains(capture.config_maps, suffix.empty() ? name : name + "-" + suffix))
        doc::map_at(doc::map_at(object, "spec"), component).set("config", doc::Tree::map());
    }
  }
}

/// CRDs are large, so the planner gets them only if it may meet a field that it does not know.
Status add_crds(const Options& options, Client& client, Capture& capture) {
  Objects objects = capture.current;
  for (const Manifest& manifest : capture.manifests) objects.push_back(manifest.object);
  std::set<std::string> kinds;
  Objects crds;
  for (doc::Tree& object : objects) {
    const std::string kind = text_at(object, {"kind"});
    const bool is_known =
        options.request.selection.sets.empty() &&
        operators::prune(doc::map_at(object, "spec"), operators::schema_named(kind), "").empty();
    if (is_known || !kinds.insert(kind).second) continue;
    if (!options.is_offline) {
      if (Status read = capture.crds->fetch(object, client); !read) return read;
    }
    if (const doc::Tree& crd = capture.crds->by_kind[kind]; !crd.is_null()) crds.push_back(crd);
  }
  capture.add_objects(kCrdFile, &operators::SavedInput::kube, std::move(crds));
  return {};
}

}  // namespace

Status read_desired(const Options& options, const std::string& scratch_file, Client& client,
                    Capture& capture) {
  const std::vector<Manifest>& manifests = capture.manifests;
  client.set_namespace(capture.index.name_space);
  if (Status added = add_crds(options, client, capture); !added) return added;
  if (manifests.empty() && options.request.selection.sets.empty()) return {};
  resolve_unknown_values(options, capture);
  capture.desired = capture.current;
  DesiredReader reader(options, scratch_file, client, capture);
  if (Status applied = reader.apply_manifests(manifests); !applied) return applied;
  if (capture.unplanned) return {};
  // A dry run returns the live values of the fields that a manifest omits.
  for (doc::Tree& object : capture.desired) capture.secrets.conceal(object);
  use_own_config_maps(capture);
  if (!plan_deletions(capture)) {
    capture.unplanned = deletion_of(options, capture, {});
    return {};
  }
  if (options.compares() && capture.is_touched) follow_pause(options, capture);
  if (client.name_space().empty()) client.set_namespace(object_namespace(capture.desired.front()));
  capture.index.name_space = client.name_space();
  Status assigned = options.request.selection.sets.empty() ? Status() : reader.apply_assignments();
  for (const Manifest& manifest : manifests) {
    for (const CodedText& one : manifest.assumptions) capture.assume(one.code, one.text);
  }
  return assigned;
}

}  // namespace ballast::kubectl
