// SPDX-License-Identifier: BSD-2-Clause
// Failed renderings and remote sources.
#include "repository/gaps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/collect.hpp"
#include "core/find.hpp"
#include "doc/access.hpp"
#include "repository/deletion.hpp"

namespace ballast::repo {
namespace {

using Weight = Gap::Weight;

bool may_be_database(const Document& one) {
  const auto remote = Remote::from_object(one.object);
  return remote ? remote->suggests_database() : is_database(one);
}

/// Whether the document comes through the source that has failed in the other revision.
bool is_behind(const Document& document, const RenderFailure& failure) {
  const Words& sources = document.origin.sources;
  // A directory can gain or lose its kustomization or its chart.
  const auto place_of = [](const std::string& one) {
    return is_kustomization(one) || is_chart(one) ? directory_of(one) : one;
  };
  const auto is_same = [&](const std::string& one) {
    const std::string& failed = failure.origin.sources.back();
    return place_of(one) == place_of(failed) || one == directory_of(failed);
  };
  return document.origin.root == failure.origin.root && std::ranges::any_of(sources, is_same);
}

bool has_database_behind(const Revision& revision, const RenderFailure& failure) {
  return std::ranges::any_of(revision.documents, [&](const Document& one) {
    return is_behind(one, failure) && may_be_database(one);
  });
}

bool hides_database(const RenderFailure& failure, const Revision& other) {
  return !failure.is_partial &&
         (!failure.database_files.empty() || has_database_behind(other, failure));
}

bool has_same(const Revision& revision, const RenderFailure& failure) {
  return std::ranges::any_of(revision.failures, [&](const RenderFailure& one) {
    return one.fingerprint == failure.fingerprint && one.origin.root == failure.origin.root;
  });
}

std::size_t unread_definitions(const Revision& revision) {
  std::set<std::string> files;
  for (const RenderFailure& one : revision.failures) {
    if (!one.is_partial) files.insert(one.database_files.begin(), one.database_files.end());
  }
  return files.size();
}

/// If a kustomization breaks and loses a database at once, as with a misspelled file name, its
/// deployer deletes nothing.
void distrust_partial_renderings(Reading& reading) {
  for (RenderFailure& failure : reading.head.failures) {
    const auto is_same = [&](const RenderFailure& one) {
      return one.origin.sources == failure.origin.sources;
    };
    const auto is_lost = [&](const ObjectChange& one) {
      return one.after == nullptr && is_database(*one.before) && is_behind(*one.before, failure);
    };
    if (std::ranges::none_of(reading.base.failures, is_same) &&
        std::ranges::any_of(reading.changes, is_lost))
      failure.is_partial = false;
  }
}

void account_for_failures(const Request& options, Reading& reading) {
  const auto add = [&](const RenderFailure& one, Weight weight, std::string_view lead) {
    reading.has_unrendered_database =
        reading.has_unrendered_database || weight != Weight::Unrelated;
    add_gap(reading, {weight, "file/" + one.origin.sources.back(),
                      fmt::format("{}{}{}", lead, to_string(one.error),
                                  weight == Weight::Review && one.is_foreign
                                      ? std::string(".") + kRenderingAdvice
                                      : "")});
  };
  const auto fails_alike = [](const Revision& revision, const RenderFailure& failure) {
    return std::ranges::any_of(revision.failures, [&](const RenderFailure& one) {
      return !one.is_partial && one.origin.sources == failure.origin.sources &&
             one.origin.root == failure.origin.root;
    });
  };
  for (const RenderFailure& one : reading.head.failures) {
    const bool hides = hides_database(one, reading.base);
    if (has_same(reading.base, one)) {
      if (hides) add(one, Weight::Untouched, "Not read in either revision: ");
    } else if (!hides) {
      add(one, Weight::Unrelated, "Not read: ");
    } else if (!options.compares() || one.lacks_renderer ||
               (!one.is_foreign && !fails_alike(reading.base, one))) {
      add(one, Weight::Error, "");
    } else if (has_database_behind(reading.base, one)) {
      add(one, Weight::Unreadable, "The change makes a database unreadable: ");
    } else {
      add(one, Weight::Review, "Not read, although it leads to a database: ");
    }
  }
  const bool has_fewer = unread_definitions(reading.head) < unread_definitions(reading.base);
  for (const RenderFailure& one : reading.base.failures) {
    if (has_same(reading.head, one) || !hides_database(one, reading.head)) continue;
    const auto is_read = [&](const std::string& file) { return reading.head.read.contains(file); };
    const bool is_repaired =
        has_database_behind(reading.head, one) && std::ranges::all_of(one.database_files, is_read);
    if (has_fewer && !is_repaired) {
      add(one, Weight::Removal,
          "The change may remove a database, but the base revision cannot be read at ");
    } else if (!fails_alike(reading.head, one)) {
      add(one, Weight::Review, "Not compared: the base revision cannot be read at ");
    }
  }
}

/// Returns the last sources of the documents that it removes from `other`.
std::set<std::string> drop_uncompared(const Revision& broken, Revision& other) {
  std::set<std::pair<Identity, std::string>> present;
  for (const Document& one : broken.documents)
    present.emplace(identity_of(one.object), one.origin.root);
  std::set<std::string> sources;
  for (const RenderFailure& failure : broken.failures) {
    if (has_same(other, failure)) continue;
    const bool hides = hides_database(failure, other);
    std::erase_if(other.documents, [&](const Document& one) {
      const bool is_dropped = is_behind(one, failure) && (hides || !may_be_database(one)) &&
                              !present.contains({identity_of(one.object), one.origin.root});
      if (is_dropped) sources.insert(one.origin.sources.back());
      return is_dropped;
    });
  }
  return sources;
}

/// The name and the values of a chart without a deployer are only assumed. If the change adds its
/// deployer, they differ from the real ones, although nothing is renamed or deleted.
void drop_adopted_charts(Reading& reading) {
  for (const std::string& chart : reading.base.bare_charts) {
    const auto is_of_chart = [&](const Document& one) {
      return is_database(one) && !one.origin.sources.empty() && one.origin.sources.back() == chart;
    };
    const auto is_bare = [&](const Document& one) {
      return is_of_chart(one) && one.origin.deployers.empty();
    };
    const auto name = [](const Document& one) { return qualified_name(one.object); };
    const Words deployed = filtered(reading.head.documents, is_of_chart, name);
    const Words assumed = filtered(reading.base.documents, is_bare, name);
    if (deployed.empty() || assumed.empty() || deployed == assumed ||
        std::ranges::any_of(reading.head.documents, is_bare))
      continue;
    std::erase_if(reading.base.documents, is_bare);
    add_gap(reading, {Weight::Review, "file/" + chart,
                      "Not compared: the base revision does not show with which name and values "
                      "this chart is installed."});
  }
}

Weight weight_of(const ObjectChange& change, const Remote& remote, bool has_database,
                 const Reading& reading) {
  const bool is_deployer_itself = !has_any(remote.name, "base/ chart/ plugin/");
  if (!has_database) {
    const bool is_repository = !remote.is_chart && is_deployer_itself && change.before != nullptr;
    return change.latest().origin.is_given || is_repository ? Weight::Review : Weight::Unrelated;
  }
  if (change.before == nullptr) return Weight::Review;
  if (const auto removal = removal_of(*change.before, change.after, reading.head))
    return removal->deletion == Deletion::Never ? Weight::Review : Weight::Unreadable;
  return change.after == nullptr ? Weight::Unreadable : Weight::Review;
}

void account_for_remotes(const Request& options, const Words& database_files, Reading& reading) {
  // A user who gives a deployer together with its rendering has closed the gap.
  const bool has_rendering = std::ranges::any_of(reading.changes, [](const ObjectChange& one) {
    return is_database(one.latest()) && one.latest().origin.is_given;
  });
  for (const ObjectChange& change : reading.changes) {
    const auto remote = Remote::from_object(change.latest().object);
    const bool is_given = change.latest().origin.is_given;
    // The live objects of all namespaces show which of the given deployers have clusters.
    if (!remote || (is_given && options.all_namespaces && !options.is_offline)) continue;
    // The change of an operator appears in the plans of its databases.
    if (names_operator(remote->address) && std::ranges::any_of(reading.head.documents, is_database))
      continue;
    const Document& earliest = change.before != nullptr ? *change.before : *change.after;
    const bool has_database = (may_be_database(change.latest()) || may_be_database(earliest)) &&
                              !(is_given && has_rendering);
    Weight weight = weight_of(change, *remote, has_database, reading);
    // A chart such as argocd-apps gets the paths that it deploys as values.
    if (names_path_of(doc::emit_json(earliest.object) + doc::emit_json(remote->values),
                      database_files) ||
        (names_operator(remote->address) && reading.has_unrendered_database))
      weight = std::min(weight, Weight::Review);
    if (!change.is_edited() && weight != Weight::Unreadable) continue;
    const bool has_address = !remote->address.empty() && !remote->name.starts_with("base/");
    add_gap(reading,
            {weight, remote->name,
             fmt::format(
                 "Not read: the change {} {}, whose source{} was not rendered.{}{}", change.verb(),
                 remote->name,
                 has_address ? " " + remote->address.substr(remote->address.rfind('@') + 1) : "",
                 has_database ? " It seems to deploy a database." : "",
                 has_database && weight == Weight::Review ? kRenderingAdvice : ""),
             remote->name_space});
  }
}

/// Whether an object that the walk does not follow has a deployer or a database inside it. A mere
/// reference to one has neither metadata nor a spec.
bool embeds_deployment(const Document* document) {
  if (document == nullptr || is_deployer(document->object) ||
      Remote::from_object(document->object) ||
      has_any(text_at(document->object, {"apiVersion"}),
              "pingcap foundationdb apiextensions.k8s.io"))
    return false;

  std::string body;
  for (const auto& [key, value] : document->object.entries()) {
    if (!is_one_of(key, "apiVersion kind metadata status"))
      body += replaced_all(doc::emit_json(value), "\\n", " ");
  }
  const auto is_deployer_kind = [](std::string_view kind) {
    return is_one_of(kind, "Application ApplicationSet HelmRelease Kustomization");
  };
  const bool has_deployer =
      mentions_in(body).deployer && std::ranges::any_of(values_of(body, "kind"), is_deployer_kind);
  return (has_deployer || declares_database(body)) &&
         !(values_of(body, "metadata").empty() && values_of(body, "spec").empty());
}

void account_for_embedded_objects(Reading& reading) {
  for (const ObjectChange& change : reading.changes) {
    if (!change.is_edited() ||
        (!embeds_deployment(change.before) && !embeds_deployment(change.after)))
      continue;
    const doc::Tree& object = change.latest().object;
    add_gap(reading, {Weight::Review, qualified_name(object),
                      fmt::format("Not read: the change {} {}, which has a deployer or a database "
                                  "inside it.",
                                  change.verb(), qualified_name(object)),
                      object_namespace(object)});
  }
}

}  // namespace

void add_gap(Reading& reading, Gap gap) {
  // --accept splits its value at these.
  std::ranges::replace_if(gap.name, [](char c) { return c == ',' || c == ' '; }, '_');
  const auto is_same = [&](const Gap& one) {
    return one.name == gap.name && one.name_space == gap.name_space && one.weight == gap.weight;
  };
  if (std::ranges::none_of(reading.gaps, is_same)) reading.gaps.push_back(std::move(gap));
}

void account_for_gaps(const Request& options, Workspace& space, Reading& reading) {
  distrust_partial_renderings(reading);
  account_for_failures(options, reading);
  drop_uncompared(reading.head, reading.base);
  // If a deployer was broken, the base revision has its sources only as roots of their own.
  std::erase_if(reading.base.documents,
                [sources = drop_uncompared(reading.base, reading.head)](const Document& one) {
                  return one.origin.deployers.empty() && !one.origin.is_given &&
                         sources.contains(one.origin.sources.back());
                });
  drop_adopted_charts(reading);
  reading.changes = changed_objects(reading.base.documents, reading.head.documents);
  if (!options.compares()) return;
  Words unrendered = space.inputs.follows_deployers ? account_for_files(space, reading) : Words();
  for (const Document& one : reading.head.documents) {
    if (!is_database(one) && !one.origin.is_given && may_be_database(one))
      append_once(unrendered, object_name(one.object));
  }
  reading.has_unrendered_database = reading.has_unrendered_database || !unrendered.empty();
  account_for_remotes(options, database_files_in(space.both, space.selection), reading);
  account_for_embedded_objects(reading);
  account_for_omissions(space, reading);
  const auto is_open = [](const Gap& one) { return one.weight <= Weight::Review; };
  if (!unrendered.empty() && std::ranges::none_of(reading.gaps, is_open))
    add_gap(reading, {Weight::Untouched, "input/unrendered",
                      fmt::format("A database seems to be defined in {}, which was not rendered.",
                                  listed(unrendered))});
}

}  // namespace ballast::repo
