// SPDX-License-Identifier: BSD-2-Clause
// The sandbox, and Helm.
#include "repository/renderers.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>

#include "core/collect.hpp"
#include "core/portable.hpp"
#include "core/sha256.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "doc/edit.hpp"
#include "doc/manifest.hpp"
#include "repository/secrets.hpp"
#include "repository/templates.hpp"

namespace ballast::repo {
namespace {

Status write_stage(const Stage& files, const std::string& root) {
  for (const auto& [path, text] : files) {
    if (resolved("", path) != path) return fail(path + " is outside the checkout");
    std::error_code error;
    std::filesystem::create_directories(path_in(root, directory_of(path)), error);
    if (!write_scratch_file(path_in(root, path), text))
      return fail("cannot write a temporary copy of " + path + "; check TMPDIR");
  }
  return {};
}

std::string renderer_error(std::string_view errors) {
  constexpr std::size_t kLongest = 400;
  const auto is_cause = [](std::string_view line) {
    return !line.empty() && !line.starts_with("# Warning") && !line.starts_with("Use --debug");
  };
  const std::string text = without_passwords(joined(filtered(split(errors, '\n'), is_cause), " "));
  // Both programs put the cause last.
  return text.size() <= kLongest
             ? text
             : "..." + text.substr(std::min(text.find(' ', text.size() - kLongest), text.size()));
}

/// Whether a signal that ends the program waits for the copy to be removed.
bool is_interrupted() {
  sigset_t pending;
  ::sigpending(&pending);
  return std::ranges::any_of(std::array{SIGINT, SIGTERM, SIGHUP}, [&](int number) {
    struct sigaction action{};
    ::sigaction(number, nullptr, &action);
    return sigismember(&pending, number) == 1 && action.sa_handler != SIG_IGN;
  });
}

/// The output, and whether none of the programs is installed.
std::pair<Result<std::string>, bool> run_in(const std::string& root, const Stage& files,
                                            const std::vector<Words>& commands, Budget& budget) {
  constexpr std::chrono::seconds kTimeLimit{120};
  constexpr std::size_t kMostMemoryBytes = std::size_t{2} << 30U;
  for (Words words : commands) {
    for (std::string& word : words) {
      if (word.starts_with(Sandbox::kRoot)) word.replace(0, 1, root);
    }
    std::string output;
    const auto end = run_process(
        {.arguments = words,
         .on_output =
             [&](std::string_view bytes) {
               if (budget.spend(Budget::Bytes, bytes.size())) output += bytes;
             },
         .time_limit = kTimeLimit,
         .must_stop = [&] { return is_interrupted() || !budget.spend(Budget::Bytes, 0); },
         .most_memory_bytes = kMostMemoryBytes});
    if (!end) continue;
    if (end->has_timed_out || has_any(end->errors, "runtime.throw runtime.sysMap"))
      budget.refuse(
          fmt::format("a chart or a kustomization for which {} needs more than {} s or {} GiB",
                      words.front(), kTimeLimit.count(), kMostMemoryBytes >> 30U));
    if (end->succeeded) return {std::move(output), false};
    const std::string errors = replaced_all(end->errors, root + "/", "");
    return {fail(renderer_error(without_secret_words(errors, files))), false};
  }
  return {fail(fmt::format("rendering this needs {} in PATH; install it",
                           joined(commands, " or ", [](const Words& one) { return one.front(); }))),
          true};
}

bool is_read_by_helm(std::string_view relative) {
  return is_one_of(relative.substr(0, relative.find('/')),
                   "Chart.yaml values.yaml requirements.yaml .helmignore templates charts crds");
}

/// The directory of a dependency that is elsewhere in the checkout.
std::optional<std::string> local_dependency(Checkout& checkout, const std::string& chart,
                                            const doc::Tree& dependency) {
  constexpr std::string_view kScheme = "file://";
  const std::string address = text_at(dependency, {"repository"});
  const auto path =
      address.starts_with(kScheme) ? resolved(chart, address.substr(kScheme.size())) : std::nullopt;
  return path && checkout.find(path_in(*path, "Chart.yaml")) != nullptr ? path : std::nullopt;
}

/// Charts of API version 1 list their dependencies in a file of their own.
std::string dependency_file(Checkout& checkout, const std::string& chart) {
  const std::string older = path_in(chart, "requirements.yaml");
  return checkout.find(older) != nullptr ? older : path_in(chart, "Chart.yaml");
}

doc::Tree tree_at(Checkout& checkout, const std::string& path) {
  File* file = checkout.find(path);
  return file != nullptr && file->tree().is_map() ? file->tree() : doc::Tree::map();
}

bool is_disabled(const doc::Tree& dependency, const doc::Tree& values) {
  const std::string condition = text_at(dependency, {"condition"});
  const doc::Tree* value = &values;
  for (const std::string_view key : split(condition, '.')) value = &doc::value_at(*value, {key});
  return value->as_bool() == false;
}

class ChartStager {
 public:
  ChartStager(Checkout& checkout, const HelmRelease& release, Rendered& result)
      : checkout_(checkout), release_(release), result_(result) {}

  void add(const std::string& chart, const std::string& to, const doc::Tree& overrides) {
    if (contains(parents_, chart)) return;
    parents_.push_back(chart);
    Words paths = chart_files(checkout_, chart);
    append_all(result_.read, paths);
    append_all(paths, chart_data(checkout_, chart));
    for (const std::string& path : paths) {
      File& file = *checkout_.find(path);
      if (is_within(path, chart) && !file.is_external())
        files[path_in(to, trimmed(std::string_view(path).substr(chart.size()), "/"))] =
            file.bytes();
    }
    const doc::Tree values =
        doc::merged(tree_at(checkout_, path_in(chart, "values.yaml")), overrides);
    const std::string list = dependency_file(checkout_, chart);
    doc::Tree about = tree_at(checkout_, list);
    // A pipeline may fill in the version before it runs Helm.
    if (doc::Tree own = tree_at(checkout_, path_in(chart, "Chart.yaml"));
        has_text(text_at(own, {"version"}), "$")) {
      for (doc::Tree* one : {&own, &about}) one->set("version", doc::Tree::string("0.0.0"));
      files[path_in(to, "Chart.yaml")] = doc::emit_json(own);
    }
    if (doc::Tree* dependencies = about.find("dependencies");
        dependencies != nullptr && dependencies->is_list()) {
      std::erase_if(dependencies->items(),
                    [&](doc::Tree& one) { return !add_dependency(chart, to, one, values); });
      files[path_in(to, name_of(list))] = doc::emit_json(about);
    }
    parents_.pop_back();
  }

  Stage files;
  bool needs_download = false;

 private:
  /// Returns false if it is left out.
  bool add_dependency(const std::string& chart, const std::string& to, doc::Tree& dependency,
                      const doc::Tree& values) {
    const std::string name = text_at(dependency, {"name"});
    const std::string alias =
        dependency.find("alias") != nullptr ? text_at(dependency, {"alias"}) : name;
    const doc::Tree own = doc::Tree::map(doc::entries_of(values.find(alias)));
    const std::string vendored = path_in(chart, "charts/" + name);
    const std::string version = text_at(dependency, {"version"});
    const bool is_range = has_any(version, "~ ^ > < * .x") || version.empty();
    const auto is_archive = [&](const auto& one) {
      return matches_glob(
          fmt::format("{}/charts/{}-*{}.tgz", to, name, is_range ? "" : trimmed(version, "v")),
          one.first);
    };
    const auto local = local_dependency(checkout_, chart, dependency);
    const std::string address = text_at(dependency, {"repository"});
    const bool may_download =
        release_.hosts != nullptr && parents_.size() == 1 && release_.hosts->admit(address);
    // Helm would follow a file:// address out of the copy.
    if (!may_download && dependency.is_map()) dependency.erase("repository");
    if (local || checkout_.is_directory(vendored)) {
      if (dependency.is_map()) dependency.erase("repository");
      std::erase_if(files, is_archive);
      add(local.value_or(vendored), to + "/charts/" + name, own);
      return true;
    }
    if (std::ranges::any_of(files, is_archive)) return true;
    needs_download = needs_download || may_download;
    if (may_download) return true;
    if (!is_disabled(dependency, values))
      result_.remotes.push_back(
          {"chart/" + alias, release_.name_space, name, version, own, {}, true});
    return false;
  }

  Checkout& checkout_;
  const HelmRelease& release_;
  Rendered& result_;
  Words parents_;
};

/// Helm starts the path of a template with the name of the chart, instead of its directory.
std::string with_template_paths(const std::string& output, const std::string& directory) {
  return joined(split(output, '\n'), "\n", [&](std::string_view line) {
    const bool is_path = line.starts_with("# Source: ") && has_text(line, "/");
    return is_path ? fmt::format("# Source: {}{}", directory, line.substr(line.find('/')))
                   : std::string(line);
  });
}

}  // namespace

bool is_download(std::string_view address) {
  const auto is_its_start = [&](std::string_view start) { return address.starts_with(start); };
  return !has_text(address, "/..") &&
         std::ranges::any_of(split("http:// https:// oci:// ssh:// git@ git::http git::ssh "
                                   "github.com/ github.com: @ alias:",
                                   ' '),
                             is_its_start);
}

bool DownloadHosts::admit(std::string_view address) {
  if (!is_download(address)) return false;
  // The user stays a part of the host, because programs disagree about where it ends.
  if (const std::size_t colon = address.find("://"); colon < address.find('/'))
    address.remove_prefix(colon + 3);
  const std::string host = lower_case(address.substr(0, address.find('/')));
  if (!is_closed_) hosts_.insert(host);
  return hosts_.contains(host);
}

void Sandbox::run(const Stage& files, const std::vector<Words>& commands, Rendered& result) {
  std::string all = shown_list(commands.front());
  for (const auto& [path, text] : files) all += fmt::format("{}\n{}\n{}", path, text.size(), text);
  result.fingerprint = sha256_hex(all);
  if (!budget_.spend(Budget::Bytes, 0)) {
    result.text = fail(budget_.status().error());
    return;
  }
  const auto [entry, is_new] = results_.try_emplace(result.fingerprint);
  if (is_new) {
    // The copy can hold Secrets, so a signal waits until it is removed.
    const BlockedSignals blocked;
    std::error_code error;
    std::string root =
        (std::filesystem::temp_directory_path(error) / "kubectl-ballast-XXXXXX").string();
    if (error || ::mkdtemp(root.data()) == nullptr) {
      entry->second = {fail("cannot create a temporary directory; check TMPDIR"), true};
    } else {
      const Status written = write_stage(files, root);
      entry->second = written ? run_in(root, files, commands, budget_)
                              : std::pair(Result<std::string>(fail(written.error())), true);
      std::filesystem::remove_all(root, error);
    }
  }
  std::tie(result.text, result.lacks_renderer) = entry->second;
}

Words chart_files(Checkout& checkout, const std::string& directory) {
  Words files = filtered(checkout.below(directory), [&](std::string_view path) {
    return is_read_by_helm(trimmed(path.substr(directory.size()), "/"));
  });
  const doc::Tree about = tree_at(checkout, dependency_file(checkout, directory));
  for (const doc::Tree& dependency : doc::items_of(about.find("dependencies"))) {
    if (const auto local = local_dependency(checkout, directory, dependency))
      files.push_back(path_in(*local, "Chart.yaml"));
  }
  return files;
}

Words chart_data(Checkout& checkout, const std::string& directory) {
  const auto reads_files = [&](const std::string& path) {
    return has_text(checkout.text(path), ".Files");
  };
  if (std::ranges::none_of(checkout.below(path_in(directory, "templates")), reads_files)) return {};
  return filtered(checkout.below(directory), [&](std::string_view path) {
    return !is_read_by_helm(trimmed(path.substr(directory.size()), "/"));
  });
}

doc::Tree HelmRelease::merged_values(Checkout& checkout) const {
  doc::Tree all = doc::Tree::map();
  for (const std::string& path : value_files) all = doc::merged(all, tree_at(checkout, path));
  for (const std::string& text : values) {
    std::vector<CodedText> repeats;
    for (const doc::Tree& one : doc::parse_manifests(text, "", &repeats).value_or(Objects())) {
      if (one.is_map()) all = doc::merged(all, one);
    }
  }
  for (const std::string& flag : flags) {
    if (!doc::set_path(all, flag.substr(flag.find('=') + 1)))
      all.set(flag, doc::Tree::boolean(true));
  }
  return all;
}

Rendered run_helm(const std::string& directory, const HelmRelease& release, Checkout& checkout,
                  Sandbox& sandbox) {
  Rendered result;
  ChartStager stager(checkout, release, result);
  stager.add(directory, "chart", release.merged_values(checkout));
  if (release.skips_defaults) stager.files.erase("chart/values.yaml");
  Words command{"helm", "template", "--skip-tests",
                "--namespace=" + (release.name_space.empty() ? "default" : release.name_space)};
  if (release.is_upgrade) command.emplace_back("--is-upgrade");
  // A schema can refer to an address, which Helm would fetch. Only Helm 3.16 and later can skip one
  // that is inside an archive.
  std::erase_if(stager.files,
                [](const auto& one) { return name_of(one.first) == "values.schema.json"; });
  if (stager.needs_download) command.emplace_back("--dependency-update");
  if (stager.needs_download || std::ranges::any_of(stager.files, [](const auto& one) {
        return one.first.ends_with(".tgz");
      }))
    command.emplace_back("--skip-schema-validation");
  // A chart may render a cluster only if its CRD is installed.
  for (const ClusterKind& kind : kClusterKinds) {
    command.push_back(
        fmt::format("--api-versions={0}/{1},{0}/{1}/{2}", kind.group, kind.version, kind.kind));
    if (kind.owner != Operator::TidbV2) continue;
    for (const std::string_view group : kGroupKinds)
      command.back() += fmt::format(",{}/{}/{}", kind.group, kind.version, group);
  }
  const auto add_values = [&](const std::string& path, const std::string& text) {
    stager.files[path] = text;
    append_all(command, Words{"--values", std::string(Sandbox::kRoot) + path});
  };
  for (const std::string& path : release.value_files) {
    // Helm splits the argument at commas.
    add_values("values/" + replaced_all(path, ",", "_"), checkout.text(path));
    result.read.push_back(path);
  }
  for (const std::string& text : release.values)
    add_values(fmt::format("values-{}.yaml", command.size()), text);
  append_all(command, release.flags);
  append_all(command, Words{"--", release.name, std::string(Sandbox::kRoot) + "chart"});
  sandbox.run(stager.files, {command}, result);
  // Many charts reject an upgrade unless lookup finds their Secret, which it never does here.
  const auto may_look_up = [](const auto& file) {
    return file.first.ends_with(".tgz") || has_name(file.second, "lookup");
  };
  if (!result.text && release.is_upgrade && std::ranges::any_of(stager.files, may_look_up)) {
    std::erase(command, "--is-upgrade");
    sandbox.run(stager.files, {command}, result);
  }
  for (const std::string& path : release.value_files) {
    if (File* file = checkout.find(path); file == nullptr || file->is_external())
      result.text = fail("the checkout has no values file " + path);
  }
  // Helm prints the progress of a download before the first document.
  if (result.text && stager.needs_download) result.text->erase(0, result.text->find("---\n"));
  if (result.text) result.text = with_template_paths(*result.text, checkout.shown(directory));
  for (const doc::Tree& edits : release.post_renderers) post_render(edits, sandbox, result);

  const DatabaseTemplates templates(checkout, directory);
  append_all(result.omissions, templates.cluster_state(release.is_installed));
  if (release.lacks_values || !result.omissions.empty())
    result.omissions.push_back(templates.other_branches(release));
  return result;
}

}  // namespace ballast::repo
