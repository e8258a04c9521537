// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <algorithm>

#include "ballast/core/file.hpp"
#include "ballast/doc/edit.hpp"
#include "ballast/kube/apply.hpp"
#include "ballast/kube/write.hpp"
#include "readers.hpp"

namespace ballast::kubectl {
namespace {

doc::Tree* same_object(Objects& objects, const doc::Tree& wanted) {
  const auto found = std::ranges::find_if(objects, [&](const doc::Tree& object) {
    return text_at(object, {"kind"}) == text_at(wanted, {"kind"}) &&
           object_name(object) == object_name(wanted);
  });
  return found == objects.end() ? nullptr : &*found;
}

/// Puts `object` in place of its live version. The planners merge a desired object into the live
/// one unless its last-applied annotation differs. That would bring back removed fields, so a
/// complete object gets an annotation of its own.
void set_desired(Capture& capture, doc::Tree object, bool is_complete) {
  const doc::Tree* live = same_object(capture.current, object);
  const auto annotation = [](const doc::Tree& of) {
    return text_at(of, {"metadata", "annotations", kube::kLastApplied});
  };
  if (is_complete && live != nullptr && !annotation(*live).empty() &&
      annotation(*live) == annotation(object)) {
    doc::map_at(doc::map_at(object, "metadata"), "annotations")
        .set(kube::kLastApplied, kube::text(R"({"dryRun":"server"})"));
  }
  if (doc::Tree* old = same_object(capture.desired, object)) {
    *old = std::move(object);
  } else {
    capture.desired.push_back(std::move(object));
  }
}

void assume_accepted(Capture& capture, std::string_view reason) {
  const auto& made = capture.index.assumptions;
  if (std::ranges::find(made, "A-NO-DRY-RUN", &Remark::code) != made.end()) return;
  capture.assume("A-NO-DRY-RUN",
                 fmt::format("the API server accepts the edit as it is written ({})", reason));
}

Status apply_manifests(const Options& options, const std::vector<Manifest>& manifests,
                       const std::string& scratch_file, Client& client, Capture& capture) {
  // The leading separator stops kubectl from reading a first document in braces as JSON.
  std::string text;
  for (const Manifest& manifest : manifests)
    text += (text.empty() || text.ends_with('\n') ? "---\n" : "\n---\n") + manifest.text;
  if (Status written = write_file(scratch_file, text); !written) return written;
  Words arguments{"apply", "--filename=" + scratch_file};
  arguments.insert(arguments.end(), options.apply_flags.begin(), options.apply_flags.end());
  auto stored = client.dry_run(arguments);
  if (stored && stored->size() == manifests.size()) {
    for (doc::Tree& object : *stored) set_desired(capture, std::move(object), true);
    return {};
  }
  if (stored) return fail("the dry run did not return all objects of the manifests");
  const std::string& message = stored.error().message;
  if (stored.error().kind == Failure::Kind::Denied) {
    assume_accepted(capture, "the dry run was denied");
  } else if (message.find(fmt::format("namespaces \"{}\" not found", client.name_space())) !=
             std::string::npos) {
    assume_accepted(capture, "the namespace does not exist yet");
  } else {
    return fail("the dry run failed: " + message, {manifests.front().object.place().file});
  }
  for (const Manifest& manifest : manifests) set_desired(capture, manifest.object, false);
  return {};
}

/// The object that --set edits, if the server can validate the result. The planner handles the
/// other cases: the groups of TiDB Operator v2, and clusters that do not exist yet.
const doc::Tree* set_target(const Options& options, const Capture& capture) {
  if (capture.kind->owner == Operator::TidbV2 || !capture.index.assumptions.empty()) return nullptr;
  const std::string named = options.cluster.substr(options.cluster.find('/') + 1);
  const auto is_target = [&](const doc::Tree& object) {
    return object_name(object) == (named.empty() ? capture.index.name : named);
  };
  if (std::ranges::none_of(capture.current, is_target)) return nullptr;
  return &*std::ranges::find_if(capture.desired, is_target);
}

Status apply_assignments(const Options& options, const std::string& scratch_file, Client& client,
                         Capture& capture) {
  const doc::Tree* target = set_target(options, capture);
  doc::Tree edited = target == nullptr ? doc::Tree::map() : *target;
  const auto assign = [&](const std::string& assignment) {
    return doc::set_path_below(edited, {"spec"}, assignment).has_value();
  };
  if (target == nullptr || !std::ranges::all_of(options.sets, assign)) {
    capture.index.sets = options.sets;
    assume_accepted(capture, "--set was not checked by a dry run");
    return {};
  }
  const doc::Tree patch = doc::Tree::list({doc::Tree::map({{"op", kube::text("add")},
                                                           {"path", kube::text("/spec")},
                                                           {"value", *edited.find("spec")}})});
  if (Status written = write_file(scratch_file, doc::emit_json(patch)); !written) return written;
  const auto stored = client.dry_run({"patch", capture.kind->resource() + "/" + object_name(edited),
                                      "--type=json", "--patch-file=" + scratch_file});
  if (stored && stored->size() == 1 && stored->front().find("spec") != nullptr) {
    edited.set("spec", *stored->front().find("spec"));
  } else if (!stored && stored.error().kind == Failure::Kind::Denied) {
    assume_accepted(capture, "the dry run was denied");
  } else {
    return fail("--set: the dry run failed: " +
                (stored ? "it returned no object" : stored.error().message));
  }
  set_desired(capture, std::move(edited), true);
  return {};
}

}  // namespace

Status read_desired(const Options& options, const std::vector<Manifest>& manifests,
                    const std::string& scratch_file, Client& client, Capture& capture) {
  if (manifests.empty() && options.sets.empty()) return {};
  // kubectl apply leaves the objects that a file does not mention as they are.
  capture.desired = capture.current;
  if (!manifests.empty()) {
    Status applied = apply_manifests(options, manifests, scratch_file, client, capture);
    if (!applied) return applied;
  }
  if (client.name_space().empty()) client.set_namespace(object_namespace(capture.desired.front()));
  Status assigned =
      options.sets.empty() ? Status() : apply_assignments(options, scratch_file, client, capture);
  for (const Manifest& manifest : manifests) {
    for (const Remark& one : manifest.assumptions) capture.assume(one.code, one.text);
  }
  return assigned;
}

}  // namespace ballast::kubectl
