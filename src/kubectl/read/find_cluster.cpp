// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "kube/object.hpp"
#include "kubectl/gate/comparison.hpp"
#include "kubectl/gate/dependencies.hpp"
#include "kubectl/read/readers.hpp"

namespace ballast::kubectl {
namespace {

/// What NAME or KIND/NAME asks for. Empty parts match everything.
struct Wanted {
  const ClusterKind* kind = nullptr;
  std::string name;

  [[nodiscard]] bool matches(const ClusterId& cluster, const doc::Tree& object) const {
    return (kind == nullptr || kind == cluster.kind) &&
           (name.empty() || name == cluster.name ||
            (name == object_name(object) && cluster.kind->owner != Operator::TidbV2));
  }
};

Result<Wanted> parse_wanted(const Options& options) {
  const std::size_t slash = options.cluster.find('/');
  Wanted wanted{nullptr, options.cluster.substr(slash + 1)};
  if (!options.cluster.empty() && !kube::is_object_name(wanted.name))
    return fail(fmt::format("{} is not the name of a cluster; give files with -f",
                            quoted(options.cluster)));
  if (slash == std::string::npos) return wanted;
  const std::string type = lower_case(options.cluster.substr(0, slash));
  for (const ClusterKind& kind : kClusterKinds) {
    const std::string singular = lower_case(kind.kind);
    if (type == singular || type == kind.plural || type == kind.short_name ||
        type == kind.resource() || type == fmt::format("{}.{}", singular, kind.group))
      wanted.kind = &kind;
  }
  if (wanted.kind != nullptr) return wanted;
  return fail(fmt::format("unknown kind {}: expected fdb, tc or cluster; give files with -f",
                          quoted(type)));
}

ClusterId id_of(const Capture& capture) {
  return {capture.kind, capture.index.name_space, capture.index.name};
}

class ClusterFinder {
 public:
  ClusterFinder(const Options& options, Wanted wanted, Client& client, cli::Streams& streams)
      : options_(options), wanted_(std::move(wanted)), client_(client), streams_(streams) {}

  Result<std::vector<Capture>> in_manifests(Input input) {
    std::vector<Manifest>& manifests = input.head.manifests;
    const std::array revisions{&input.head, &input.base};
    for (Rendering* revision : revisions) {
      for (Manifest& one : revision->manifests)
        one.name_space = namespace_for(one, revision->manifests);
    }
    auto selected = select(input);
    if (!selected) return fail(selected.error());
    const std::set<std::string> namespaces = read_live(input, *selected);
    for (Rendering* revision : revisions) {
      for (Manifest& one : revision->manifests) {
        if (one.name_space.empty()) one.name_space = context_namespace_;
      }
    }
    for (const Manifest* one : *selected) capture_for(cluster_of(one->object, one->name_space));
    if (has_rows() && !options_.all_namespaces) add_live_of_other_namespaces(input, namespaces);
    const Comparison comparison(options_, input, live_);
    for (const Manifest& one : manifests) {
      if (Capture* capture = find_capture(cluster_of(one.object, one.name_space)))
        capture->manifests.push_back(one);
    }
    for (Capture& capture : captures_) {
      comparison.complete(capture);
      add_dependencies(options_, *input.reading, capture);
    }
    add_omitted(input);
    add_unread_kinds();
    if (!left_out_.empty()) add_left_out();
    if (has_rows()) add_unrendered(comparison, manifests);
    if (has_rows() && options_.all_namespaces && !options_.compares()) add_undescribed();
    return finish();
  }

  Result<std::vector<Capture>> on_server() {
    std::set<std::string> namespaces;
    if (!options_.reads_all_namespaces()) namespaces.insert(options_.name_space);
    for (const ClusterKind& kind : kClusterKinds) {
      if (wanted_.kind == nullptr || wanted_.kind == &kind) read_kind(kind, namespaces, {});
    }
    for (const auto& [cluster, object] : live_) {
      if (text_at(object, {"kind"}) == cluster.kind->kind && wanted_.matches(cluster, object))
        capture_for(cluster);
    }
    std::string denied;
    for (const Unread& one : unread_) {
      if (one.failure.kind == Failure::Kind::Denied) denied = " (" + one.failure.message + ")";
      if (one.failure.kind == Failure::Kind::Other &&
          (captures_.empty() || options_.wants_one_cluster()))
        return fail(one.failure.message);
    }
    if (captures_.empty()) {
      return fail(fmt::format("found no FoundationDB or TiDB cluster {}in {}{}",
                              wanted_.name.empty() ? "" : "named " + wanted_.name + " ", scope(),
                              denied));
    }
    add_unread_kinds();
    return finish();
  }

 private:
  struct Unread {
    const ClusterKind* kind;
    std::string name_space;  ///< as it was asked for; empty for the context's or for all
    Failure failure;
  };

  [[nodiscard]] bool has_rows() const {
    return options_.cluster.empty() && !options_.wants_one_cluster();
  }

  [[nodiscard]] std::string scope() const {
    if (options_.reads_all_namespaces()) return "any namespace";
    return options_.name_space.empty() ? "the current namespace"
                                       : "the namespace " + options_.name_space;
  }

  /// Without -n, a manifest that states no namespace follows the others of its cluster.
  [[nodiscard]] std::string namespace_for(const Manifest& manifest,
                                          const std::vector<Manifest>& all) const {
    if (std::string own = object_namespace(manifest.object); !own.empty()) return own;
    if (!options_.name_space.empty()) return options_.name_space;
    std::set<std::string> stated;
    for (const Manifest& other : all) {
      const std::string name_space = object_namespace(other.object);
      const bool is_namesake = other.origin.root != manifest.origin.root &&
                               qualified_name(other.object) == qualified_name(manifest.object);
      if (!name_space.empty() && !is_namesake &&
          cluster_of(other.object, name_space) == cluster_of(manifest.object, name_space))
        stated.insert(name_space);
    }
    return stated.size() == 1 ? *stated.begin() : "";
  }

  [[nodiscard]] bool is_wanted(const Manifest& one) const {
    return wanted_.matches(cluster_of(one.object, one.name_space), one.object);
  }

  Result<std::vector<const Manifest*>> select(const Input& input) {
    const std::vector<Manifest>& manifests = input.head.manifests;
    std::vector<const Manifest*> selected;
    std::vector<const Manifest*> elsewhere;
    for (const Manifest& one : manifests) {
      if (!is_wanted(one)) continue;
      if (options_.all_namespaces && one.name_space.empty() && !options_.is_offline)
        return fail("the manifest has no namespace; with -A, give it with -n", one.object.place());
      const bool is_in_scope = options_.all_namespaces || options_.name_space.empty() ||
                               one.name_space == options_.name_space;
      (is_in_scope ? selected : elsewhere).push_back(&one);
    }
    if (selected.empty() && elsewhere.empty()) {
      if (wanted_.name.empty() || options_.is_offline ||
          std::ranges::any_of(input.base.manifests,
                              [&](const Manifest& one) { return is_wanted(one); }))
        return selected;
      return fail(fmt::format("the manifests have no cluster named {}", wanted_.name),
                  manifests.empty() ? Place() : manifests.front().object.place());
    }
    if (selected.empty()) {
      return fail(fmt::format("the manifest is for the namespace {}, but -n says {}",
                              elsewhere.front()->name_space, options_.name_space),
                  elsewhere.front()->object.place());
    }
    for (const Manifest* one : elsewhere) {
      if (options_.cluster.empty()) left_out_.push_back(qualified_name(one->object));
    }
    return selected;
  }

  /// Returns the namespaces that were read; none means all.
  std::set<std::string> read_live(const Input& input, std::vector<const Manifest*> manifests) {
    std::set<std::string> namespaces;
    for (const Manifest& one : input.base.manifests) {
      if (options_.is_offline) add_live(one.name_space, as_written(one.object));
      const bool is_in_scope = options_.name_space.empty() || one.name_space == options_.name_space;
      if (is_wanted(one) && (is_in_scope || options_.all_namespaces)) manifests.push_back(&one);
    }
    if (options_.is_offline) return namespaces;
    for (const Manifest* one : manifests) namespaces.insert(one->name_space);
    if (namespaces.empty()) namespaces.insert(options_.name_space);
    if (options_.all_namespaces) namespaces.clear();
    for (const ClusterKind& kind : kClusterKinds) {
      const auto own = filtered(
          manifests, [&](const Manifest* one) { return cluster_kind(one->object) == &kind; });
      // The other kinds are read because the manifests may have lost their last cluster.
      if (!own.empty() || !options_.wants_one_cluster()) read_kind(kind, namespaces, own);
    }
    return namespaces;
  }

  void add_live(const std::string& listed_in, doc::Tree object) {
    if (cluster_kind(object) == nullptr) return;
    const std::string name_space = listed_in.empty() ? object_namespace(object) : listed_in;
    if (listed_in.empty()) context_namespace_ = name_space;
    // The namespace of the context may also be asked for by its name.
    if (seen_.emplace(name_space, qualified_name(object)).second)
      live_.push_back({cluster_of(object, name_space), std::move(object)});
  }

  std::map<std::string, Failure> list(const std::string& resources,
                                      const std::set<std::string>& namespaces) {
    const auto take = [&](const std::string& name_space, doc::Tree object) {
      if (namespaces.empty() || namespaces.contains(name_space)) {
        add_live(name_space, std::move(object));
      } else {
        elsewhere_.push_back(std::move(object));
      }
    };
    return client_.list_in(namespaces, {resources, "--show-managed-fields"}, take).failures;
  }

  /// A release can span namespaces, and the input may have lost its last cluster in one of them. An
  /// account that is bound to its own namespaces is denied this read, which is not an error.
  void add_live_of_other_namespaces(const Input& input, const std::set<std::string>& namespaces) {
    std::vector<Deployer> deployers = input.head.deployers;
    append_all(deployers, input.base.deployers);
    for (const LiveObject& one : live_) {
      const Tool tool = detect_applier(one.object).tool;
      const std::string release = release_of(tool, one.object);
      if (!release.empty() && find_capture(one.cluster) != nullptr)
        deployers.push_back({{}, tool, {release}});
    }
    if (deployers.empty()) return;
    const auto keep = [&](const std::string&, doc::Tree one) {
      elsewhere_.push_back(std::move(one));
    };
    for (const ClusterKind& kind : kClusterKinds) {
      // Several named namespaces were already read with one list of all.
      if (namespaces.size() > 1 && !namespaces.contains("")) break;
      const Listing listing = client_.list_in({}, {kind.resource(), "--show-managed-fields"}, keep);
      for (const auto& [name_space, failure] : listing.failures) {
        if (failure.kind == Failure::Kind::Other) append_once(unlisted_, std::string(kind.kind));
      }
    }
    for (const doc::Tree& object : elsewhere_) {
      if (std::ranges::any_of(deployers, [&](const Deployer& one) { return one.deploys(object); }))
        add_live(object_namespace(object), object);
    }
  }

  void add_unrendered(const Comparison& comparison, const std::vector<Manifest>& manifests) {
    std::set<ClusterId> described;
    for (const Manifest& one : manifests) described.insert(cluster_of(one.object, one.name_space));
    for (const LiveObject& live : live_) {
      const Capture* known = find_capture(live.cluster);
      const auto found = comparison.deployed_result(live);
      if (!found || (known != nullptr && known->unplanned)) continue;
      // The manifests say more than their deployer, unless that is removed.
      if (found->result.verdict.level == report::Level::Unchecked &&
          described.contains(live.cluster))
        continue;
      Capture& capture = capture_for(live.cluster);
      capture.unplanned = found->result;
      capture.is_touched = found->is_touched;
    }
  }

  /// Without a base revision, the change may have removed any cluster together with its deployer.
  void add_undescribed() {
    for (const LiveObject& live : live_) {
      const Tool tool = detect_applier(live.object).tool;
      if (find_capture(live.cluster) != nullptr || tool == Tool::Kubectl || tool == Tool::Helm)
        continue;
      Capture& capture = capture_for(live.cluster);
      capture.is_touched = false;
      capture.unplanned = {{report::Level::Unchecked},
                           fmt::format("{} deploys this cluster, but the input lacks it. Give "
                                       "--base to see whether the change removes it.",
                                       title_of(tool))};
    }
  }

  /// A Role may allow only a get by name.
  Reply<void> get_by_name(const ClusterKind& kind, const std::string& name_space,
                          const Words& names) {
    client_.set_namespace(name_space);
    for (const std::string& name : names) {
      auto objects = client_.get(kind.resource(), name);
      if (!objects) return std::unexpected(objects.error());
      for (doc::Tree& object : *objects) add_live(name_space, std::move(object));
    }
    return {};
  }

  void read_kind(const ClusterKind& kind, const std::set<std::string>& namespaces,
                 const std::vector<const Manifest*>& manifests) {
    for (const auto& [name_space, reported] : list(kind.resource(), namespaces)) {
      const Failure failure = client_.explain_unknown(reported, kind);
      if (failure.kind != Failure::Kind::UnknownResource)
        append_once(unlisted_, std::string(kind.kind));
      Words names;
      if (manifests.empty() && !wanted_.name.empty()) names = {wanted_.name};
      for (const Manifest* one : manifests) {
        if (one->name_space != name_space) continue;
        append_once(names, cluster_name(one->object, name_space));
        if (kind.owner == Operator::TidbV1) append_once(names, object_name(one->object));
      }
      Reply<void> read = std::unexpected(failure);
      if (failure.kind == Failure::Kind::Denied && !names.empty() && !namespaces.empty())
        read = get_by_name(kind, name_space, names);
      if (!read) unread_.push_back({&kind, name_space, read.error()});
    }
    const auto is_of_kind = [&](const LiveObject& one) { return one.cluster.kind == &kind; };
    if (kind.owner == Operator::TidbV2 &&
        (!manifests.empty() || std::ranges::any_of(live_, is_of_kind)))
      read_groups(kind, namespaces);
  }

  void read_groups(const ClusterKind& kind, const std::set<std::string>& namespaces) {
    auto resources = client_.resources(std::string(kind.group));
    if (!resources) return unread_.push_back({&kind, "", resources.error()});
    std::erase_if(*resources, [](const std::string& name) {
      return name.find("groups.") == std::string::npos;
    });
    for (const auto& [name_space, failure] : list(join(*resources, ","), namespaces))
      unread_.push_back({&kind, name_space, failure});
  }

  Capture* find_capture(const ClusterId& cluster) {
    const auto found = positions_.find(cluster);
    return found == positions_.end() ? nullptr : &captures_[found->second];
  }

  Capture& capture_for(const ClusterId& cluster) {
    if (Capture* known = find_capture(cluster)) return *known;
    positions_[cluster] = captures_.size();
    Capture& capture = captures_.emplace_back();
    // An edit after "--" changes the cluster, even if both revisions are the same.
    capture.is_touched =
        !options_.compares() || options_.planners.settings(cluster.kind->owner).has_edit();
    capture.kind = cluster.kind;
    capture.index.kind = cluster.kind->kind;
    capture.index.name = cluster.name;
    capture.index.name_space = cluster.name_space;
    return capture;
  }

  /// A few files that describe one cluster of Flux or Argo CD are likely to be an excerpt.
  [[nodiscard]] bool is_excerpt() const {
    const auto is_plain_file = [](const std::string& path) {
      std::error_code ignored;
      return path != "-" && std::filesystem::is_regular_file(path, ignored);
    };
    return captures_.size() == 1 && !options_.all_namespaces && options_.kustomization.empty() &&
           std::ranges::all_of(options_.files, is_plain_file);
  }

  /// The base revision is a fact. The owners of live objects add only what it does not cover.
  [[nodiscard]] std::vector<Omitted> all_omitted(const Input& input) const {
    std::vector<Omitted> omitted = find_removed(options_, input, live_);
    if (options_.is_offline) return omitted;
    std::set<std::pair<ClusterId, std::string>> removed;
    for (const Omitted& one : omitted) removed.emplace(one.cluster, one.name);
    for (const Omitted& one : find_omitted(options_, input.head.manifests, live_, unlisted_)) {
      if (!options_.compares() || (one.is_in_release && !removed.contains({one.cluster, one.name})))
        omitted.push_back(one);
    }
    return omitted;
  }

  /// Whether the input is the output of a chart, whose only cluster is new and may replace this
  /// one.
  [[nodiscard]] bool is_renamed_in_chart(const Omitted& old) const {
    const auto may_replace = [&](const Manifest& one) {
      const std::string release = object_label(one.object, "app.kubernetes.io/instance");
      return repo::has_text(one.source, "templates/") &&
             (release.empty() || release == object_name(one.object) ||
              release == repo::name_of(old.release));
    };
    return !options_.compares() && is_helm(old.tool) &&
           std::ranges::any_of(captures_, [&](const Capture& other) {
             return other.kind == old.cluster.kind &&
                    other.index.name_space == old.cluster.name_space &&
                    !contains(live_, id_of(other), &LiveObject::cluster) &&
                    std::ranges::any_of(other.manifests, may_replace);
           });
  }

  /// A whole cluster gets a row of its own if the change removes it, or if the input is likely to
  /// be the whole release.
  void add_omitted(const Input& input) {
    const std::size_t described = captures_.size();
    const bool may_be_excerpt = is_excerpt();
    for (Omitted one : all_omitted(input)) {
      const bool is_asked =
          one.is_removed &&
          (options_.cluster.empty() ? described == 0 : wanted_.matches(one.cluster, {}));
      // An input that has only new clusters may be a rename of the one that runs beside them.
      const bool may_be_renamed = !may_be_excerpt && options_.all_namespaces &&
                                  std::ranges::any_of(captures_, [&](const Capture& other) {
                                    return other.kind == one.cluster.kind &&
                                           other.index.name_space == one.cluster.name_space &&
                                           !contains(live_, id_of(other), &LiveObject::cluster);
                                  });
      const bool is_whole = one.is_removed || may_be_renamed || is_renamed_in_chart(one) ||
                            (one.is_in_release && (is_helm(one.tool) || !may_be_excerpt));
      if (find_capture(one.cluster) != nullptr || is_asked || (has_rows() && is_whole)) {
        Capture& own = capture_for(one.cluster);
        own.is_touched = own.is_touched || one.is_removed;
        own.omitted.push_back(one);
      } else if (!one.is_kept) {
        if (!one.cluster.name_space.empty())
          one.name += " in the namespace " + one.cluster.name_space;
        one.is_removed = false;
        one.holder.clear();
        for (std::size_t i = 0; i < described; ++i) captures_[i].omitted.push_back(one);
      }
    }
    const auto is_new = [&](const Capture& one) {
      return options_.compares() && !one.manifests.empty() && one.base.empty();
    };
    const std::vector<ClusterId> created = filtered(captures_, is_new, id_of);
    const bool has_new_gap = !new_unreadable(input.head, input.base).empty();
    for (Capture& capture : captures_) {
      const Omitted* removed = find_by(capture.omitted, true, &Omitted::is_removed);
      if (has_new_gap && removed != nullptr) {
        capture.unplanned = {
            {report::Level::Unchecked},
            fmt::format("Not planned: the readable part of the input lacks {}.", removed->name)};
      } else if (is_dropped(capture)) {
        capture.unplanned =
            retirement_of(capture, live_).value_or(deletion_of(options_, capture, created));
      }
    }
  }

  /// A kind that cannot be listed may have any number of clusters. A Role for one operator is
  /// enough to analyze the only cluster of a namespace, unless every check must be made.
  void add_unread_kinds() {
    if (options_.wants_one_cluster()) return;
    const bool is_lenient = options_.command == "analyze" && captures_.size() == 1 &&
                            !options_.all_namespaces &&
                            !options_.planners.policy(nullptr).rejects(report::Level::Unchecked);
    for (const Unread& one : unread_) {
      if (one.failure.kind == Failure::Kind::UnknownResource) continue;
      // Manifests name their clusters, so an account need not see the other kinds.
      if (options_.has_manifests() && !options_.all_namespaces &&
          one.failure.kind == Failure::Kind::Denied)
        continue;
      if (is_lenient && one.failure.kind == Failure::Kind::Denied) {
        streams_.err(fmt::format("{}: warning: {}\n", kTool, one.failure.message));
      } else if (!contains(captures_, one.kind, &Capture::kind)) {
        capture_for({one.kind, one.name_space, "*"});
      }
    }
  }

  void add_left_out() {
    for (Capture& capture : captures_) {
      capture.assume(
          "A-OTHER-NAMESPACES",
          fmt::format("the manifests that -n {} leaves out are safe to apply: {} (add -A "
                      "to plan them)",
                      options_.name_space, listed(left_out_)));
    }
  }

  std::vector<Capture> finish() {
    for (Capture& capture : captures_) {
      const ClusterId cluster = id_of(capture);
      for (const auto& [other, object] : live_) {
        if (other.name_space == cluster.name_space &&
            Wanted{cluster.kind, cluster.name}.matches(other, object))
          capture.current.push_back(object);
      }
      const Unread* unread = find_where(unread_, [&](const Unread& one) {
        return one.kind == cluster.kind &&
               (one.name_space.empty() || one.name_space == cluster.name_space);
      });
      if (unread != nullptr && !capture.unplanned) capture.error = error_of(*unread);
    }
    return std::move(captures_);
  }

  static Error error_of(const Unread& unread) {
    if (unread.failure.kind != Failure::Kind::UnknownResource) return {unread.failure.message, {}};
    return {fmt::format("the CRD {} is not installed on this server; check the context",
                        unread.kind->resource()),
            {}};
  }

  const Options& options_;
  Wanted wanted_;
  Client& client_;
  cli::Streams& streams_;
  std::vector<LiveObject> live_;
  Objects elsewhere_;  ///< listed, but in namespaces that were not asked for
  std::set<std::pair<std::string, std::string>> seen_;
  std::vector<Unread> unread_;
  Words unlisted_;
  Words left_out_;                 ///< the manifests of other namespaces than that of -n
  std::string context_namespace_;  ///< empty until an object reveals it
  std::vector<Capture> captures_;
  std::map<ClusterId, std::size_t> positions_;  ///< in captures_
};

}  // namespace

Result<std::vector<Capture>> find_clusters(const Options& options, Input input, Client& client,
                                           cli::Streams& streams) {
  auto wanted = parse_wanted(options);
  if (!wanted) return fail(wanted.error());
  ClusterFinder finder(options, std::move(*wanted), client, streams);
  const Input shared{input.reading, input.crds};
  const std::string environment = input.environment;
  const std::string& release = options.operator_release;
  const bool has_manifests = !input.head.manifests.empty() || options.compares();
  auto captures = has_manifests ? finder.in_manifests(std::move(input)) : finder.on_server();
  if (!captures) return captures;
  std::set<const ClusterKind*> kinds;
  for (Capture& capture : *captures) {
    capture.crds = capture.is_touched && !capture.manifests.empty()
                       ? crds_for(shared, capture.manifests.front().origin)
                       : shared.crds;
    capture.crds->schemas.set_release(release);
    capture.environment = environment;
    if (capture.is_plannable()) kinds.insert(capture.kind);
  }
  if (release.empty() || kinds.size() < 2) return captures;
  return fail(
      "--operator-version is for one operator, but the clusters have several; name one cluster, or "
      "give the operator's CRD with -f instead");
}

}  // namespace ballast::kubectl
