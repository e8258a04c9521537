// SPDX-License-Identifier: BSD-2-Clause
// What a change touches that was not rendered.
#include <fmt/format.h>
#include <range/v3/view/filter.hpp>

#include <algorithm>
#include <cctype>

#include "ballast/core/collect.hpp"
#include "ballast/core/find.hpp"
#include "ballast/doc/access.hpp"
#include "core/strings.hpp"
#include "kubectl/repository.hpp"
#include "kubectl/walk.hpp"

namespace ballast::kubectl::repo {
namespace {

using Weight = Gap::Weight;

void add_gap(Reading& reading, Gap gap) {
  // --accept splits its value at these.
  std::ranges::replace_if(
      gap.name, [](char c) { return c == ',' || c == ' '; }, '_');
  const auto is_same = [&](const Gap& one) {
    return one.name == gap.name && one.name_space == gap.name_space && one.weight == gap.weight;
  };
  if (std::ranges::none_of(reading.gaps, is_same)) reading.gaps.push_back(std::move(gap));
}

bool hides_database(const Breakage& one) { return !one.is_partial && !one.database_files.empty(); }

bool has_same(const Revision& revision, const Breakage& breakage) {
  return std::ranges::any_of(revision.breakages, [&](const Breakage& one) {
    return one.fingerprint == breakage.fingerprint && one.origin.root == breakage.origin.root;
  });
}

bool is_broken_in(const Revision& revision, const Breakage& breakage) {
  return std::ranges::any_of(revision.breakages, [&](const Breakage& one) {
    return hides_database(one) && one.origin.sources == breakage.origin.sources &&
           one.origin.root == breakage.origin.root;
  });
}

bool is_behind(const Document& document, const Breakage& breakage) {
  return document.origin.root == breakage.origin.root &&
         contains(document.origin.sources, breakage.origin.sources.back());
}

bool may_be_database(const Document& one) {
  const auto remote = Remote::from_object(one.object);
  return remote ? remote->suggests_database() : is_database(one);
}

void drop_uncompared(const Revision& broken, Revision& other) {
  std::set<std::pair<Identity, std::string>> present;
  for (const Document& one : broken.documents)
    present.emplace(identity_of(one.object), one.origin.root);
  for (const Breakage& breakage : broken.breakages) {
    if (has_same(other, breakage)) continue;
    std::erase_if(other.documents, [&](const Document& one) {
      return is_behind(one, breakage) && (hides_database(breakage) || !may_be_database(one)) &&
             !present.contains({identity_of(one.object), one.origin.root});
    });
  }
}

/// The lines around those that satisfy `matches`.
template <class Predicate>
std::string excerpt(const std::string& text, std::size_t context, Predicate matches) {
  const auto lines = split(text, '\n');
  std::string found;
  for (std::size_t i = 0, next = 0; i < lines.size(); ++i) {
    if (!matches(lines[i])) continue;
    for (next = std::max(next, i - std::min(i, context));
         next < lines.size() && next <= i + context; ++next)
      found += lines[next];
  }
  return found;
}

/// The names that the text assigns at the start of a line, or at the top of a mapping.
std::set<std::string> top_keys(const std::string& text, File* file) {
  std::set<std::string> keys;
  for (const std::string_view line : split(text, '\n')) {
    const std::string_view rest = line.substr(line.starts_with("export ") ? line.find(' ') + 1 : 0);
    if (has_any(rest, ": =") && std::isalpha(static_cast<unsigned char>(rest.front())) != 0)
      keys.emplace(rest.substr(0, rest.find_first_of(" :=")));
  }
  if (file == nullptr || !text.starts_with('{')) return keys;
  for (const auto& entry : file->tree().entries()) keys.insert(entry.first);
  return keys;
}

class FileAccountant {
 public:
  FileAccountant(Workspace& workspace, Reading& reading)
      : both_(workspace.both), reach_(workspace.reach), reading_(reading) {
    for (const std::string& file : reach_.files_with(&Signs::of_database)) {
      const std::string text = reach_.texts_of(file);
      if (!declares_database(text)) continue;
      const bool is_used = reach_.is_used(file, both_.base) || reach_.is_used(file, both_.head);
      (!is_used && (type_of(file) == FileType::Template || has_any(text, "{{ {%")) ? templates_
                                                                                   : manifests_)
          .push_back(file);
    }
    for (const Revision* revision : {&reading.base, &reading.head})
      charts_.insert(revision->bare_charts.begin(), revision->bare_charts.end());
  }

  void run(const Words& changed, const Words& paths) {
    const auto is_in_scope = [&](const std::string& file) {
      return std::ranges::any_of(paths,
                                 [&](const std::string& path) { return is_within(file, path); });
    };
    const auto is_out_of_reach = [&](const std::string& file) {
      return !reach_.is_selected(file) && reach_.is_referred_to_from(file, is_in_scope);
    };
    reading_.has_database = std::ranges::any_of(reading_.base.documents, is_database) ||
                            std::ranges::any_of(reading_.head.documents, is_database) ||
                            std::ranges::any_of(manifests_, is_out_of_reach);
    if (!changed.empty()) add_imports();
    for (const std::string& file : changed | ranges::views::filter(is_in_scope)) {
      if (type_of(file) == FileType::Inert) continue;
      const std::string_view verb = both_.base.find(file) == nullptr   ? "adds"
                                    : both_.head.find(file) == nullptr ? "removes"
                                                                       : "edits";
      if (const auto found = judge(file))
        add_gap(reading_,
                {found->first, "file/" + file,
                 fmt::format("Not read: the change {} {}, {}.", verb, file, found->second)});
    }
  }

 private:
  using Judgement = std::optional<std::pair<Weight, std::string>>;

  /// Finds the files that are evaluated together with a template of a database: those that import
  /// it, and then all that any of them imports.
  void add_imports() {
    linked_ = templates_;
    if (linked_.empty()) return;
    std::set<std::string> others;
    for (const Checkout* checkout : {&both_.base, &both_.head}) {
      for (const auto& entry : checkout->files()) {
        if (type_of(entry.first) == FileType::Template && !contains(linked_, entry.first))
          others.insert(entry.first);
      }
    }
    for (const bool is_upwards : {true, false}) {
      for (std::size_t i = 0; i < linked_.size(); ++i) {
        std::erase_if(others, [&, known = linked_[i]](const std::string& other) {
          const bool is_linked = is_upwards ? imports(other, known) : imports(known, other);
          if (is_linked) linked_.push_back(other);
          return is_linked;
        });
      }
    }
  }

  bool imports(const std::string& file, const std::string& other) {
    const std::string text = reach_.texts_of(file);
    // In these languages, a directory is one module.
    const auto is_in_module = [](const std::string& one) {
      return has_any(name_of(one), ".tf .cue .hcl");
    };
    return has_name(text, name_of(other)) ||
           (is_in_module(file) && is_in_module(other) &&
            (directory_of(file) == directory_of(other) ||
             has_text(text, fmt::format("/{}\"", name_of(directory_of(other))))));
  }

  Judgement judge(const std::string& file) {
    if (reading_.base.read.contains(file) || reading_.head.read.contains(file))
      return as_template(file);
    const std::string text = reach_.texts_of(file);
    File* latest = both_.head.find(file) != nullptr ? both_.head.find(file) : both_.base.find(file);
    if (latest->is_pointer())
      return {{names_database(file) ? Weight::Database : Weight::Unrelated,
               "a link or a submodule whose content is not in the checkout"}};
    if (reach_.is_selected(file) &&
        (reading_.base.left_out.contains(file) || reading_.head.left_out.contains(file)))
      return reach_.database_files(file).empty()
                 ? Judgement()
                 : std::pair(Weight::Review, "but no deployer of this repository includes it");
    if (declares_database(text) && !is_behind_gap(file))
      return {{Weight::Database, "which defines a database in a form that was not rendered"}};
    const bool is_used = reach_.is_used(file, both_.base) || reach_.is_used(file, both_.head);
    const bool is_object = type_of(file) == FileType::Manifest && is_object_text(text) &&
                           !has_any(file, "values skaffold");
    if (is_used || is_object || is_kustomization(file)) return std::nullopt;
    if (auto found = as_values(file, top_keys(text, latest))) return found;
    return as_instructions(file);
  }

  /// An edit can be in a branch of a template that only unknown values select.
  Judgement as_template(const std::string& file) {
    const auto has_file = [&](const std::string& chart) {
      return contains(reach_.closure(chart), file);
    };
    const auto is_of_database = [](const ObjectChange& one) { return is_database(one.latest()); };
    if (!contains(manifests_, file) || std::ranges::any_of(reading_.changes, is_of_database) ||
        std::ranges::none_of(charts_, has_file))
      return std::nullopt;
    return {
        {Weight::Review,
         "which has no effect with the values in this repository, but may have one with others"}};
  }

  [[nodiscard]] bool is_behind_gap(const std::string& file) const {
    const auto hides = [&](const Breakage& one) {
      return hides_database(one) && contains(one.database_files, file) &&
             !(has_same(reading_.base, one) && has_same(reading_.head, one));
    };
    return std::ranges::any_of(reading_.head.breakages, hides) ||
           std::ranges::any_of(reading_.base.breakages, hides);
  }

  Judgement as_values(const std::string& file, const std::set<std::string>& keys) {
    const auto input_of = [](const std::string& user) {
      return std::pair(Weight::Database, "which may be an input of the database in " + user);
    };
    if (contains(linked_, file) ||
        std::ranges::any_of(linked_, [&](const std::string& one) { return imports(one, file); }))
      return input_of(listed(templates_, 2));
    for (const std::string& one : templates_) {
      const std::string text = reach_.texts_of(one);
      const auto is_variable = [&](const std::string& key) {
        return std::ranges::any_of(
            Words{"{{ ", "{{", "{{ .", "${", "var.", ".Values."},
            [&](const std::string& lead) { return has_name(text, lead + key); });
      };
      if (std::ranges::any_of(keys, is_variable) || has_name(reach_.texts_of(file), name_of(one)))
        return input_of(one);
    }
    if (type_of(file) > FileType::Template) return std::nullopt;
    if ((keys.contains("tikv") && has_text(file, "values")) || keys.contains("processCounts"))
      return input_of("a chart");
    for (const std::string& chart :
         is_chart(both_.head.build_file(directory_of(file))) ? std::set<std::string>() : charts_) {
      const std::string text = joined(reach_.closure(chart), "\n",
                                      [&](const std::string& one) { return reach_.texts_of(one); });
      const auto is_value = [&](const std::string& key) {
        return has_name(text, "Values." + key) || has_name(reach_.texts_of(chart), "name: " + key);
      };
      if (2 * std::ranges::count_if(keys, is_value) > std::ssize(keys))
        return input_of(first_of(directory_of(chart), "the chart"));
    }
    return std::nullopt;
  }

  /// Deployers read these files from the directories that they deploy.
  bool alters_deployment(const std::string& file) {
    const auto is_below = [&](const std::string& one) {
      return is_within(one, directory_of(file));
    };
    if (name_of(file).starts_with(".argocd-source") || name_of(file) == "fleet.yaml") {
      const auto settings = [&](Checkout& checkout) {
        doc::Tree tree = doc::Tree::map(doc::entries_of(
            checkout.find(file) == nullptr ? nullptr : &checkout.find(file)->tree()));
        for (const char* harmless : {"dependsOn", "diff", "labels"}) tree.erase(harmless);
        return tree;
      };
      // A new database has nothing to lose.
      const auto is_affected = [&](const std::string& one) {
        return both_.base.find(one) != nullptr && reach_.is_referred_to_from(one, is_below);
      };
      return settings(both_.base) != settings(both_.head) &&
             std::ranges::any_of(manifests_, is_affected);
    }
    if (!is_one_of(name_of(file), ".sourceignore .fleetignore")) return false;
    const auto hides_something = [&](std::string_view line) {
      const std::string pattern =
          fmt::format("*{}*", replaced_all(std::string(trimmed(line, "!/ ")), "**/", "*"));
      const auto matches = [&](const std::string& one) {
        return is_below(one) && matches_glob(pattern, one);
      };
      return !trimmed(line).empty() && std::ranges::any_of(manifests_, [&](const std::string& one) {
        return reach_.is_referred_to_from(one, matches);
      });
    };
    return excerpt(both_.base.text(file), 0, hides_something) !=
           excerpt(both_.head.text(file), 0, hides_something);
  }

  /// For the files of other deployment tools, such as Helmfile, Terraform, Fleet or a script.
  Judgement as_instructions(const std::string& file) {
    const bool is_script = type_of(file) == FileType::Other;
    const auto differs = [&](auto matches) {
      const std::size_t context = is_script ? 3 : 12;
      return excerpt(both_.base.text(file), context, matches) !=
             excerpt(both_.head.text(file), context, matches);
    };
    const auto installs_database = [&](std::string_view line) {
      const auto is_named = [&](const std::string& chart) {
        return has_name(line, name_of(directory_of(chart)));
      };
      return (has_name(line, "chart") || has_name(line, "chartPath") || has_text(line, "helm ")) &&
             !names_operator(line) &&
             (names_database(line) || std::ranges::any_of(charts_, is_named));
    };
    if (differs(installs_database))
      return {{is_script ? Weight::Review : Weight::Database,
               "which installs the chart of a database"}};
    if (alters_deployment(file))
      return {{Weight::Database, "which has settings for the deployment of a database"}};
    // A merge does not run a script.
    if (names_operator(file) || differs(names_operator))
      return {{is_script ? Weight::Unrelated : Weight::Review, "which names a database operator"}};
    if (type_of(file) == FileType::Template || (!is_script && !templates_.empty()))
      return {{Weight::Unrelated, "which is not a manifest"}};
    return std::nullopt;
  }

  Checkouts& both_;
  Reach& reach_;
  Reading& reading_;
  Words manifests_;  ///< the files with a database that can be rendered
  Words templates_;  ///< those that cannot
  Words linked_;
  std::set<std::string> charts_;
};

}  // namespace

void account_for_breakages(const Request& options, Reading& reading) {
  const auto add = [&](const Breakage& one, Weight weight, std::string_view lead) {
    add_gap(reading, {weight, "file/" + one.origin.sources.back(),
                      fmt::format("{}{}", lead, to_string(one.error))});
  };
  for (const Breakage& one : reading.head.breakages) {
    if (has_same(reading.base, one)) {
      if (hides_database(one))
        add(one, options.skips_untouched() ? Weight::Unrelated : Weight::Untouched,
            "Not read in either revision: ");
    } else if (!hides_database(one)) {
      add(one, Weight::Unrelated, "Not read: ");
    } else if (options.compares() && !one.lacks_renderer &&
               (one.is_foreign || is_broken_in(reading.base, one))) {
      add(one, Weight::Database, "Not read, although it leads to a database: ");
    } else {
      add(one, Weight::Error, "");
    }
  }
  for (const Breakage& one : reading.base.breakages | ranges::views::filter(hides_database)) {
    if (has_same(reading.head, one) || is_broken_in(reading.head, one)) continue;
    const auto is_back = [&](const Document& found) {
      return may_be_database(found) && is_behind(found, one);
    };
    const auto is_read = [&](const std::string& file) { return reading.head.read.contains(file); };
    if (std::ranges::all_of(one.database_files, is_read) &&
        std::ranges::any_of(reading.head.documents, is_back)) {
      add(one, Weight::Review, "Not compared: the base revision cannot be read at ");
    } else {
      add(one, Weight::Removal,
          "The change may remove a database, but the base revision cannot be read at ");
    }
  }
  drop_uncompared(reading.head, reading.base);
  drop_uncompared(reading.base, reading.head);
}

void account_for_remotes(const Request& options, Reading& reading) {
  // A user who gives a deployer together with its rendering has closed the gap.
  const bool has_rendering = std::ranges::any_of(reading.changes, [](const ObjectChange& one) {
    return is_database(one.latest()) && one.latest().origin.is_given;
  });
  for (const ObjectChange& change : reading.changes) {
    const auto remote = Remote::from_object(change.latest().object);
    const bool is_given = change.latest().origin.is_given;
    // The live objects of all namespaces show which of the given deployers have clusters.
    if (!remote || !options.compares() ||
        (is_given && options.all_namespaces && !options.is_offline))
      continue;
    const bool has_signs = may_be_database(change.latest()) ||
                           (change.before != nullptr && may_be_database(*change.before));
    // The change of an operator appears in the plans of its databases.
    if (names_operator(remote->address) && std::ranges::any_of(reading.head.documents, is_database))
      continue;
    const bool is_repository = !remote->is_chart && !has_any(remote->name, "base/ plugin/");
    const Weight weight = has_signs && !(is_given && has_rendering) ? Weight::Database
                          : is_given || (is_repository && change.before != nullptr)
                              ? Weight::Review
                              : Weight::Unrelated;
    add_gap(reading,
            {weight, remote->name,
             fmt::format("Not read: the change {} {}, whose source{} was not rendered.{}",
                         change.verb(), remote->name,
                         remote->address.empty() || remote->name.starts_with("base/")
                             ? ""
                             : " " + remote->address.substr(remote->address.rfind('@') + 1),
                         has_signs ? " It seems to deploy a database." : ""),
             remote->name_space});
  }
}

void account_for_files(const Words& changed, const Words& paths, Workspace& workspace,
                       Reading& reading) {
  FileAccountant(workspace, reading).run(changed, paths);
}

}  // namespace ballast::kubectl::repo
