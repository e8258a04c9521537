// SPDX-License-Identifier: BSD-2-Clause
#include "repository/walk.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <deque>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "repository/deletion.hpp"
#include "repository/gaps.hpp"

namespace ballast::repo {
namespace {

struct DeployerKind {
  std::string_view group;
  std::string_view kind;
  void (*read)(const doc::Tree&, const Context&, Deployment&);
};

constexpr auto kDeployerKinds = std::to_array<DeployerKind>({
    {"kustomize.toolkit.fluxcd.io/v", "Kustomization", read_flux_kustomization},
    {"helm.toolkit.fluxcd.io/v", "HelmRelease", read_helm_release},
    {"argoproj.io/v", "Application", read_application},
    {"argoproj.io/v", "ApplicationSet", read_application_set},
});

/// Whether the object has another controller create a database, as those of Crossplane or k3s do.
bool wraps_database(const doc::Tree& object) {
  const std::string api = text_at(object, {"apiVersion"});
  if (api.empty() || has_any(api, "pingcap foundationdb source.toolkit apiextensions.k8s.io") ||
      names_database(text_at(object, {"kind"})) || is_deployer(object))
    return false;
  const std::string chart = text_at(object, {"spec", "chart"});
  const std::string text = doc::emit_json(object);
  // A mere reference to a database has no metadata of its own.
  return (names_database(chart) && !names_operator(chart)) ||
         (declares_database(text) &&
          values_of(replaced_all(text, "\\n", " "), "metadata").size() > 1 &&
          object.at({"spec", "template", "spec", "containers"}) == nullptr);
}

/// All that a deployer adds to the files of its source.
std::string settings_text(const Source& source, const Origin& origin) {
  const HelmRelease& release = source.release;
  return fmt::format("{} {} {} {} {} {} {} {} {} {} {} {} {}", origin.destination,
                     joined(origin.deployers, " ", &Owner::label), origin.opaque, source.name_space,
                     doc::emit_json(source.edits), source.variables.known, source.variables.missing,
                     release.name, release.name_space, release.value_files, release.values,
                     release.flags, joined(release.post_renderers, "", doc::emit_json));
}

class Walker {
 public:
  Walker(Checkout& checkout, Workspace& space)
      : checkout_(checkout), space_(space), selection_(space.selection) {}

  Walk from_root(const Source& source, const std::string& root) && {
    own_files_ = source.files;
    render(source, {.root = root});
    follow_deployers();
    // If the root has a deployer for itself, as after flux bootstrap, it was rendered twice. The
    // second result counts, because only that has the deployer's settings.
    const auto is_repeated = [&](const auto& one) {
      const std::vector<Owner>& deployers = one.origin.deployers;
      return walk_.taken.contains(one.origin.sources.front()) &&
             (deployers.empty() || !own_deployers_.contains(deployers.front().id));
    };
    std::erase_if(result_.failures, is_repeated);
    std::erase_if(result_.incomplete, is_repeated);
    std::erase_if(result_.documents, is_repeated);
    const bool is_in_both = space_.both.base.is_directory(source.directory) &&
                            space_.both.head.is_directory(source.directory);
    for (Document& one : result_.documents) {
      Origin& origin = one.origin;
      if (!own_deployers_.empty()) origin.bootstrap = own_deployers_.begin()->name;
      origin.is_lasting =
          is_in_both && (!origin.deployers.empty() || is_kustomization(origin.sources.front()));
    }
    return std::move(walk_);
  }

  Walk from_given(const Documents& given) && {
    for (const Document& one : given) add(one);
    follow_deployers();
    // The user's own rendering of an object wins.
    std::set<Identity> own;
    for (const Document& one : given) own.insert(identity_of(one.object));
    std::erase_if(result_.documents, [&](const Document& one) {
      return !one.origin.is_given && own.contains(identity_of(one.object));
    });
    return std::move(walk_);
  }

 private:
  /// Whether the change turns the object into a hook. If so, this marks it in the base revision.
  [[nodiscard]] bool marks_new_hook(const Document& document) const {
    const Hook hook = hook_of(document);
    if (hook == Hook::None || space_.base_documents == nullptr) return false;

    std::vector<Document*> earlier;
    for (Document& old : *space_.base_documents) {
      if (identity_of(old.object) != identity_of(document.object)) continue;
      if (hook_of(old) < hook) {
        earlier.push_back(&old);
      } else if (old.origin.root == document.origin.root) {
        return false;
      }
    }
    for (Document* old : earlier) old->becomes = hook;
    return !earlier.empty();
  }

  void add(Document document) {
    // The deployment loses such an object, exactly as if its manifest were removed.
    if (marks_new_hook(document)) return;

    const Budget::Item item = is_database(document) ? Budget::DatabaseObjects : Budget::Objects;
    if (!document.origin.is_given && !space_.budget.spend(item)) return;
    if (is_deployer(document.object)) waiting_.push_back(result_.documents.size());
    positions_.emplace(qualified_name(document.object), result_.documents.size());
    result_.documents.push_back(std::move(document));
  }

  void take(const std::string& file, const Origin& origin) {
    if (origin.deployers.empty()) return;
    walk_.taken.insert(file);
    if (is_kustomization(file)) walk_.managed.insert(directory_of(file));
    if (std::ranges::binary_search(own_files_, file))
      own_deployers_.insert(origin.deployers.front().id);
  }

  void add_remotes(const std::vector<Remote>& remotes, const Origin& origin) {
    for (const Remote& one : remotes) add({.object = one.to_object(), .origin = origin});

    // The address of a source that a plugin renders is a directory of the checkout.
    const auto may_have_database = [&](const Remote& remote) {
      const auto directory = resolved("", remote.address);
      return remote.suggests_database() ||
             (remote.settings.find("plugin") != nullptr && directory &&
              may_lead_to_database(checkout_.build_file(*directory)));
    };
    if (!origin.omissions.empty() && std::ranges::any_of(remotes, may_have_database))
      result_.incomplete.push_back({origin});
  }

  RenderFailure& add_failure(const Origin& origin, Error error, const std::string& fingerprint,
                             const Words& files) {
    if (error.place.file.empty()) error.place = {checkout_.shown(origin.sources.back())};
    RenderFailure& one =
        result_.failures.emplace_back(RenderFailure{origin, std::move(error), fingerprint});
    for (const std::string& file : files)
      append_all(one.database_files, selection_.database_files(checkout_, file));
    return one;
  }

  const Documents& parsed(const Chunk& chunk) {
    const auto [entry, is_new] = space_.parsed.try_emplace(chunk);
    if (is_new) entry->second = parse_chunk(chunk);
    return entry->second;
  }

  void add_object(Document one, const Source& source, const Origin& origin) {
    if (!source.name_space.empty() && object_namespace(one.object).empty())
      doc::map_at(one.object, "metadata").set("namespace", doc::Tree::string(source.name_space));
    // The namespace of a chart without a deployer is not known, but Helm needs one.
    if (!source.release.name.empty() && source.release.name_space.empty() &&
        origin.deployers.empty() && object_namespace(one.object) == "default")
      doc::map_at(one.object, "metadata").erase("namespace");
    one.origin = origin;
    one.checkout = &checkout_;
    add(std::move(one));
  }

  /// Returns false if a document is not a Kubernetes object, such as a playbook that has a
  /// database.
  bool add_text(const Chunk& whole, const Source& source, const Origin& inherited) {
    bool are_objects = true;
    for (Chunk chunk : chunks_of(whole)) {
      Origin origin = inherited;
      chunk.text = source.variables.substituted(chunk.text, origin, space_.budget);
      if (!space_.budget.spend(Budget::Bytes, chunk.text.size())) break;
      const Mentions mentions = mentions_in(chunk.text);
      if (!mentions.any() && std::ranges::none_of(values_of(chunk.text, "kind"), is_related_kind))
        continue;
      for (const Document& one : parsed(chunk)) {
        if (one.error) {
          add_failure(origin, *one.error, chunk.text + settings_text(source, origin),
                      mentions.database ? Words{origin.sources.back()} : Words())
              .is_foreign = has_any(chunk.text, "{{ {% <% ${");
        } else if (one.object.find("kind") == nullptr && one.object.find("apiVersion") == nullptr) {
          are_objects = false;
        } else if (mentions.database && wraps_database(one.object)) {
          add_remotes({{.name = qualified_name(one.object),
                        .name_space = object_namespace(one.object),
                        .address = "",
                        .values = without_chart_labels(one.object),
                        .has_database = true}},
                      origin);
        } else {
          add_object(one, source, origin);
        }
      }
    }
    return are_objects;
  }

  void add_chart_crds(const Words& files, const Origin& origin) {
    for (const std::string& file : files) {
      if (!has_text("/" + file, "/crds/") || !selection_.has(file)) continue;
      for (const Chunk& chunk :
           chunks_of({checkout_.text(file), checkout_.shown(file), "", 0, true})) {
        if (!mentions_in(chunk.text).database_operator) continue;
        for (const Document& one : parsed(chunk))
          result_.chart_crds.push_back({.object = one.object, .origin = origin});
      }
    }
  }

  [[nodiscard]] bool may_lead_to_database(const std::string& file) const {
    return selection_.leads_to(file, &Mentions::database) ||
           selection_.leads_to(file, &Mentions::local_deployer);
  }

  void add_omissions(const Rendered& output, const Words& files, Origin& origin) {
    for (const Omission& omission : output.omissions) {
      if (omission.scope.empty() || may_lead_to_database(omission.scope))
        origin.leave_out(omission);
    }
    if (origin.omissions.empty()) return;

    // A rendered database reports the changes of these inputs itself.
    const bool has_database = output.text && declares_database(*output.text);
    Incomplete rendering{origin, output.read};
    if (!has_database && !origin.unfollowed.empty()) {
      Omission values{
          .what = "its unknown values", .inputs = origin.opaque, .objects = origin.needs};
      values.inputs["the name of its chart"] = joined(origin.deployers, "", &Owner::chart);
      rendering.origin.leave_out(values);
    }

    const auto defines_one = [&](const std::string& file) {
      return !selection_.database_files(checkout_, file).empty();
    };
    // A branch that is not rendered can hold a deployer. Those that are rendered inherit the
    // origin.
    const bool may_hide_deployer =
        is_chart(files.front()) && selection_.leads_to(files.front(), &Mentions::local_deployer) &&
        names_path_of(
            joined(output.read, "\n", [&](const auto& file) { return checkout_.text(file); }),
            database_files_in(space_.both, selection_));
    if (has_database || may_hide_deployer || std::ranges::any_of(files, defines_one))
      result_.incomplete.push_back(std::move(rendering));
  }

  void render_chart(const std::string& file, const Source& source, Origin origin) {
    HelmRelease release = source.release;
    const bool has_unknown = has_placeholder(doc::emit_json(release.merged_values(checkout_)));
    if (has_unknown)
      origin.note_unknowns(origin.unfollowed.empty() ? Unknowns::AnyText : Unknowns::AnyValue);
    release.lacks_values = has_unknown || !origin.omissions.empty() || !origin.unfollowed.empty();

    if (release.is_installed && !origin.deployers.empty()) {
      const std::string label = origin.deployers.back().label();
      if (&checkout_ == &space_.both.base) space_.releases_in_base.insert(label);
      release.is_upgrade = space_.releases_in_base.contains(label);
    }
    add_rendered(run_helm(directory_of(file), release, checkout_, space_.sandbox), {file}, source,
                 std::move(origin));
  }

  void add_rendered(Rendered output, const Words& files, const Source& source, Origin origin) {
    const bool is_helm = is_chart(files.front());
    const bool declares = std::ranges::any_of(output.read, [&](const std::string& path) {
      File* file = checkout_.find(path);
      return file != nullptr && file->mentions().database && declares_database(file->text());
    });
    const bool lacks_database = declares && output.text && !declares_database(*output.text);
    const auto may_have_database = [](const Remote& one) { return !names_operator(one.address); };
    if (lacks_database && !is_helm && std::ranges::any_of(output.remotes, may_have_database))
      output.text = fail("it patches a database that comes from outside the checkout");
    if (const std::string* excluded = find_where(output.read, source.is_excluded);
        excluded != nullptr && (!is_helm || selection_.has(*excluded)))
      output.text = fail("the source of its deployer excludes " + *excluded);
    const bool lacks_values = is_helm && (origin.deployers.empty() || !origin.unfollowed.empty());
    if (lacks_values && declares) result_.bare_charts.insert(files.front());
    // Values that the repository lacks may turn the database of a chart on.
    if (!lacks_database || !lacks_values)
      result_.read.insert(output.read.begin(), output.read.end());
    result_.read.insert(source.release.value_files.begin(), source.release.value_files.end());
    for (const std::string& path : output.read) take(path, origin);
    add_omissions(output, files, origin);
    add_remotes(output.remotes, origin);
    if (&checkout_ == &space_.both.head) add_chart_crds(output.read, origin);
    if (output.text) {
      add_text({*output.text, is_helm ? "the output of Helm" : "the output of kustomize",
                is_helm ? "" : checkout_.shown(directory_of(files.front()))},
               source, origin);
      return;
    }
    RenderFailure& failure = add_failure(origin, output.text.error(),
                                         output.fingerprint + settings_text(source, origin), files);
    failure.lacks_renderer = output.lacks_renderer;
    failure.is_foreign = lacks_values || !output.remotes.empty() || !origin.unfollowed.empty();
  }

  void kustomize(KustomizeJob job, const Words& files, const Source& source, const Origin& origin) {
    job.includes = [&](const std::string& file) { return selection_.has(file); };
    Rendered output = run_kustomize(job, checkout_, space_.sandbox);
    if (!output.text && !output.lacks_renderer) {
      // The cause is either a resource that was left out, or a broken one, perhaps of another
      // application. The next walk rules out the former.
      for (const std::string& file : files) selection_.select_whole(file);
      for (const std::string& file : job.resources.empty() ? Words() : source.files)
        selection_.select_whole(file);
      job.has_only_databases = true;
      job.includes = [&](const std::string& file) { return may_lead_to_database(file); };
      Rendered databases = run_kustomize(job, checkout_, space_.sandbox);
      if (databases.text)
        add_failure(origin, output.text.error(), output.fingerprint, files).is_partial = true;
      result_.read.insert(output.read.begin(), output.read.end());
      output = std::move(databases);
    }
    add_rendered(std::move(output), files, source, origin);
  }

  /// Records how the files of the source are deployed, and selects them if that needs it.
  void note_settings(const Source& source, const Origin& origin) {
    std::string text = settings_text(source, origin);
    std::size_t settings = mixed(mixed(0, origin.root), text);
    for (const std::string& file : source.release.value_files) {
      settings = mixed(settings + selection_.version_of(checkout_, file), file);
      text += checkout_.text(file);
      take(file, origin);
    }
    // A generic chart can get a whole database or a deployer as a value.
    const Mentions mentions = mentions_in(text);
    bool needs_all = mentions.database || (!source.release.name.empty() && mentions.local_deployer);
    for (const doc::Tree& entry : doc::items_of(source.edits.find("components"))) {
      const auto directory = resolved(source.directory, entry.text());
      const std::string component = directory ? checkout_.build_file(*directory) : "";
      walk_.settings.emplace_back(component, settings);
      needs_all = needs_all || selection_.has(component);
    }
    for (const std::string& file : source.files) {
      take(file, origin);
      walk_.settings.emplace_back(file, settings);
      if (needs_all) selection_.select(file);
    }
  }

  /// Returns false if no file of the source is selected.
  bool render(const Source& source, Origin origin) {
    note_settings(source, origin);
    const Words files =
        filtered(source.files, [&](const std::string& one) { return selection_.has(one); });
    if (files.empty()) return false;
    for (const Omission& omission : source.omissions) origin.leave_out(omission);
    // kustomize drops the quotes around a variable, which changes the type of its value.
    const auto has_quoted_variable = [&](const std::string& one) {
      return has_any(checkout_.text(one), "\"${ '${");
    };
    const bool is_built =
        files.front() == checkout_.build_file(source.directory) || is_chart(files.front());
    origin.sources.emplace_back(first_of(source.directory, "."));
    if (!is_built &&
        (!source.edits.entries().empty() ||
         (!source.variables.empty() && std::ranges::any_of(files, has_quoted_variable)))) {
      kustomize({source.directory, files, source.edits}, files, source, origin);
      return true;
    }
    for (const std::string& file : files) {
      origin.sources.back() = file;
      if (is_chart(file)) {
        render_chart(file, source, origin);
      } else if (is_kustomization(file)) {
        kustomize({directory_of(file), {}, source.edits}, {file}, source, origin);
      } else if (const std::string& text = checkout_.text(file);
                 (declares_database(text) ||
                  (has_text(text, "apiVersion") && has_text(text, "kind"))) &&
                 add_text({text, checkout_.shown(file), "", 0, true}, source, origin)) {
        result_.read.insert(file);
        add_omissions({.text = text, .read = {file}}, {file}, origin);
      }
    }
    return true;
  }

  [[nodiscard]] const doc::Tree* find_object(const Identity& wanted) const {
    const auto [first, last] = positions_.equal_range(wanted.kind + "/" + wanted.name);
    for (auto one = first; one != last; ++one) {
      const doc::Tree& object = result_.documents[one->second].object;
      if (may_be_equal(object_namespace(object), wanted.name_space)) return &object;
    }
    return nullptr;
  }

  [[nodiscard]] Deployment deployment_of(const Document& deployer) const {
    Deployment deployment{deployer.origin};
    Origin& origin = deployment.origin;
    Owner owner{identity_of(deployer.object)};
    if (!origin.deployers.empty())
      owner.protection = protection_of(deployer.object, origin.deployers.back());
    owner.is_suspended = doc::is_true(deployer.object.at({"spec", "suspend"}));
    origin.deployers.push_back(owner);
    origin.is_given = false;
    origin.sync_options.clear();
    const Context context{space_.both,
                          checkout_,
                          result_.documents,
                          [this](const Identity& wanted) { return find_object(wanted); },
                          space_.inputs.follows_deployers,
                          space_.budget,
                          space_.secrets,
                          space_.clusters};
    find_by(kDeployerKinds, owner.id.kind, &DeployerKind::kind)
        ->read(deployer.object, context, deployment);
    return deployment;
  }

  void follow_deployers() {
    const auto has_values = [](const Document& one) {
      return is_one_of(text_at(one.object, {"kind"}),
                       "ConfigMap Secret ArtifactGenerator GitRepository");
    };
    // A deployer waits for objects that another one may bring, until all are waiting.
    for (std::size_t postponed = 0; !waiting_.empty() && space_.budget.spend(Budget::Bytes, 0);) {
      const std::size_t index = waiting_.front();
      waiting_.pop_front();
      const Deployment deployment = deployment_of(result_.documents[index]);
      if (!deployment.missing.empty() && postponed++ <= waiting_.size()) {
        waiting_.push_back(index);
        continue;
      }
      const std::ptrdiff_t before = std::ssize(result_.documents);
      follow(index, deployment);
      if (std::any_of(result_.documents.begin() + before, result_.documents.end(), has_values))
        postponed = 0;
    }
  }

  void follow(std::size_t index, const Deployment& deployment) {
    // A deployer that deploys itself with a prefix gets a new name each time.
    constexpr std::size_t kDeepest = 12;
    const Origin own = result_.documents[index].origin;
    // A given deployer that names no source says nothing about what it deploys.
    const bool is_bare = own.is_given && deployment.sources.empty() && deployment.generated.empty();
    result_.documents[index].is_followed = deployment.remotes.empty() && !is_bare;
    const Origin& origin = deployment.origin;
    if (contains(own.deployers, origin.deployers.back().id, &Owner::id) ||
        own.deployers.size() > kDeepest || !space_.budget.spend(Budget::Deployers))
      return;
    result_.deployments.emplace(origin.root, origin.deployers);
    result_.read.insert(deployment.read.begin(), deployment.read.end());
    for (const std::string& file : deployment.read) take(file, origin);
    Origin of_remotes = origin;
    of_remotes.is_given = own.is_given;
    add_remotes(deployment.remotes, of_remotes);
    for (const doc::Tree& one : deployment.generated) add({.object = one, .origin = origin});
    bool is_needed = !deployment.remotes.empty();
    for (const Source& source : deployment.sources) {
      space_.deployed_directories.insert(source.directory);
      is_needed = render(source, origin) || is_needed;
    }
    for (const Identity& one : is_needed ? deployment.missing : std::vector<Identity>())
      selection_.select_definitions(one);
  }

  Checkout& checkout_;
  Workspace& space_;
  Selection& selection_;
  Walk walk_;
  Revision& result_ = walk_.revision;
  std::multimap<std::string, std::size_t> positions_;  ///< of the documents, by KIND/NAME
  std::deque<std::size_t> waiting_;                    ///< the deployers that were not followed yet
  Words own_files_;                                    ///< of the root, in order
  std::set<Identity> own_deployers_;                   ///< those that deploy the root itself
};

}  // namespace

bool is_deployer(const doc::Tree& object) {
  const DeployerKind* row = find_by(kDeployerKinds, text_at(object, {"kind"}), &DeployerKind::kind);
  return row != nullptr && text_at(object, {"apiVersion"}).starts_with(row->group) &&
         !object_name(object).empty();
}

bool Workspace::is_in_scope(const std::string& file) const {
  for (std::string path = file;; path = directory_of(path)) {
    if (contains(inputs.base.paths, path) || contains(inputs.head.paths, path) ||
        deployed_directories.contains(path))
      return true;
    if (path.empty()) return false;
  }
}

Walk walk_from(const Source& source, const std::string& root, Checkout& checkout,
               Workspace& space) {
  return Walker(checkout, space).from_root(source, root);
}

Walk walk_from(const Documents& given, Checkout& checkout, Workspace& space) {
  return Walker(checkout, space).from_given(given);
}

}  // namespace ballast::repo
