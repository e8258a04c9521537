// SPDX-License-Identifier: BSD-2-Clause
// Reading a command line.
#include "cli/scan.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "core/terminal_text.hpp"

namespace ballast::cli {
namespace {

std::string short_cell(const Option& option) {
  if (option.letter == 0) return "";
  switch (option.takes) {
    case Takes::Nothing:
      return fmt::format("-{}", option.letter);
    case Takes::Value:
      return fmt::format("-{} {}", option.letter, option.value_name);
    case Takes::OptionalValue:
      return fmt::format("-{}[{}]", option.letter, option.value_name);
  }
  return "";
}

std::string long_cell(const Option& option) {
  if (option.name.empty()) return "";
  switch (option.takes) {
    case Takes::Nothing:
      return "--" + option.name;
    case Takes::Value:
      return fmt::format("--{}={}", option.name, option.value_name);
    case Takes::OptionalValue:
      return fmt::format("--{}[={}]", option.name, option.value_name);
  }
  return "";
}

/// The candidates for an ambiguous option, laid out as htools does it.
std::string option_lines(const std::vector<const Option*>& options) {
  std::size_t short_width = 0;
  std::size_t long_width = 0;
  for (const Option* option : options) {
    short_width = std::max(short_width, utf8_length(short_cell(*option)));
    long_width = std::max(long_width, utf8_length(long_cell(*option)));
  }
  std::string text;
  for (const Option* option : options) {
    text += fmt::format("  {}  {}  {}\n", pad_right(short_cell(*option), short_width),
                        pad_right(long_cell(*option), long_width), option->help);
  }
  return text;
}

/// Options that users know from kubectl, Helm, Terraform, the gnt commands and the other tools.
struct BorrowedOption {
  std::string_view spellings;
  std::string_view needs;  ///< the hint is for the tools that have all of these options
  std::string_view hint;
};

constexpr std::string_view kFileSpellings = "-f -i --file --filename --input";
constexpr std::string_view kDryRunSpellings = "--dry-run --dryrun --noop";
constexpr std::string_view kApplySpellings = "--apply --auto-approve --execute --yes";
constexpr std::string_view kInputsHint =
    "give the running cluster's files or directory as arguments, and a new manifest with -f";

// The first row that applies wins.
constexpr auto kBorrowedOptions = std::to_array<BorrowedOption>({
    {"-o", "format output", "use --format, as in --format json, or --output to write a file"},
    {"-j", "json", "use --json"},
    {kFileSpellings, "current text-data", "give the plan and the snapshot as arguments"},
    {kFileSpellings, "always-answer", "give the request as an argument, and a snapshot with -t"},
    {kFileSpellings, "text-data", "use -t FILE to read a snapshot"},
    {kFileSpellings, "current", kInputsHint},
    {"-t --dir --directory --snapshot --text-data --values", "current", kInputsHint},
    {"--current --from --snapshot", "text-data", "use -t FILE to read a snapshot"},
    {"--current --desired --kube --pd --status", "filename",
     "the plugin reads the cluster itself; give a new manifest with -f, or files to hfdb or htidb"},
    {"-A --all-namespaces --context --kubeconfig", "current",
     "use kubectl ballast to read a live cluster"},
    {"--crash --down --failure --lose --node --simulate", "what-if",
     "use --what-if node=NAME to simulate the loss of a node"},
    {"--drain --evacuate --host --node --nodes", "evac-mode", "use -O NODE -E to drain a node"},
    {"--exclude --ignore --keep --skip", "exclude-instances",
     "use --exclude-instances=NAME,... to leave instances where they are"},
    {"--check --health --n1", "doctor", "use --doctor to list each problem with its remedy"},
    {"--count --fit --instances", "standard-alloc",
     "use --summary to count the instances that fit, and --standard-alloc for their size"},
    {"--nodes", "print-nodes", "use -p to list the nodes"},
    {"--limit --max-migrations --max-moves --moves --steps", "max-length",
     "use -l N to stop after N steps"},
    {"--cpu --cpus --mem --memory --ram --size --vcpus", "standard-alloc",
     "use --standard-alloc=DISK,MEMORY,VCPUS, as in --standard-alloc=100g,8g,2"},
    {"-l --node --nodes --selector", "node-tags",
     "use --node-tags=TAG or -G GROUP to select nodes"},
    {"--max-nodes --max-unavailable", "node-tags",
     "the groups have no size limit, but any part of a group can reboot alone"},
    {"--batch-size --concurrency --max-unavailable", "max-nodes", "use roll --max-nodes N"},
    {"-O --drain --host --hosts --nodes --offline", "node", "use drain --node NAME"},
    {"-p --edit --image --patch --replicas --scale --set-json --set-string --upgrade", "set",
     "use --set PATH=VALUE, as in --set version=VERSION, or give a patch with -f"},
    {"--and --next", "then", "use --then to start the next stage"},
    {"-w --follow --watch", "", "each run reads one snapshot; repeat it with watch(1)"},
    {"--prometheus --textfile", "metrics", "use --metrics FILE"},
    {"--html", "report", "use --report FILE.html"},
    {"--html --markdown --md --script --shell --yaml", "format",
     "use --format with json, shell, markdown or html"},
    {"-q --cron --quiet --silent", "quiet-if-nothing", "use --quiet-if-nothing"},
    {"--brief --short", "summary", "use --summary"},
    {kDryRunSpellings, "exec", "every run without -X is a dry run, so omit this option"},
    {kDryRunSpellings, "", "every run is a dry run, so omit this option"},
    {kApplySpellings, "exec", "use -X to execute the plan"},
    {kApplySpellings, "", "this program never changes a cluster"},
    {"--no-color --no-colour", "", "set NO_COLOR=1 in the environment"},
});

/// A user of kubectl may type --all for "all objects".
constexpr auto kLiftSafeguards =
    std::to_array<std::string_view>({"allow-unsafe", "assume-healthy", "ignore-soft-errors"});

/// The options whose names or descriptions have the most words of an unknown long name.
std::vector<std::string> related_options(std::string_view name, const std::vector<Option>& table) {
  const auto score = [&](const Option& option) {
    constexpr std::size_t kShortestWord = 3;
    int points = 0;
    for (std::string_view word : split(name, '-')) {
      if (word.ends_with('s')) word.remove_suffix(1);
      if (word.size() < kShortestWord) continue;
      if (option.name.contains(word)) points += 4;
      if (option.help.contains(fmt::format(" {}", word))) points += 2;
    }
    return points > 0 && option.is_common ? points + 1 : points;
  };
  std::vector<Option> related = filtered(table, [&](const Option& option) {
    return !option.name.empty() && !contains(kLiftSafeguards, option.name) && score(option) > 0;
  });
  std::ranges::stable_sort(related, std::greater(), score);
  related.resize(std::min<std::size_t>(related.size(), 3));
  return mapped(related, [](const Option& option) { return long_cell(option); });
}

void suggest_for(std::string_view spelling, const std::vector<Option>& table, Scan& scan) {
  if (std::string line = option_suggestion(spelling, table); !line.empty())
    append_once(scan.suggestions, std::move(line));
}

/// Subcommands that users know from other programs.
struct BorrowedCommand {
  std::string_view words;
  std::string_view needs;    ///< the advice is for the tools that have this subcommand
  std::string_view purpose;  ///< completes "to ..., run"
  std::string_view command;
};

// The first row that applies wins.
constexpr auto kBorrowedCommands = std::to_array<BorrowedCommand>({
    {"exclude remove replace", "groups", "replace a process group",
     "plan DIR --set 'processGroupsToRemove=[ID]'"},
    {"list ls pods processes show", "groups", "list the process groups", "groups DIR"},
    {"groups list ls members pods sets stores", "convert", "list the pods and stores", "show DIR"},
    {"compare diff", "convert", "compare two manifests", "plan OLD -f NEW"},
    {"compare diff", "groups", "compare two manifests", "plan OLD -f NEW"},
    {"apply compare diff preview validate", "plan", "preview a manifest", "plan with -f FILE"},
    {"change edit expand migrate patch remove replace resize scale set update upgrade", "plan",
     "plan an edit", "plan with --set PATH=VALUE"},
    {"analyze check describe doctor get health info list show", "status", "check the health",
     "status"},
    {"cordon evacuate evict maintenance", "drain", "drain a node", "drain with --node NAME"},
    {"reboot restart rollout", "roll", "reboot all nodes in waves", "roll"},
    {"apply exec execute run script", "resume", "write the plan's script", "show --format shell"},
    {"status validate verify", "resume", "check a plan", "check"},
    {"revert rollback", "resume", "revert a plan", "undo"},
    {"continue", "resume", "list the remaining steps", "resume"},
    {"cat convert print render view", "resume", "print a plan", "show"},
    {"next simulate state", "resume", "get the state after a plan", "after"},
    {"compare", "resume", "compare two plans or snapshots", "diff"},
});

class Scanner {
 public:
  Scanner(const std::vector<Option>& table, const std::vector<std::string>& words)
      : table_(table), words_(words.begin(), words.end()) {}

  Scan run() {
    while (!words_.empty()) {
      const std::string word = take();
      if (word == "--") {
        scan_.arguments.insert(scan_.arguments.end(), words_.begin(), words_.end());
        break;
      }
      if (word.starts_with("--")) {
        read_long(word.substr(2));
      } else if (word.size() > 1 && word.front() == '-') {
        read_short(word.substr(1));
      } else {
        scan_.arguments.push_back(word);
      }
    }
    return std::move(scan_);
  }

 private:
  std::string take() {
    std::string word = std::move(words_.front());
    words_.pop_front();
    return word;
  }

  /// Exact names first, then prefixes among the reference's options, then among ours.
  [[nodiscard]] std::vector<const Option*> candidates(std::string_view name) const {
    const auto all = [&](auto matches) {
      std::vector<const Option*> found;
      for (const Option& option : table_) {
        if (!option.name.empty() && matches(option)) found.push_back(&option);
      }
      return found;
    };
    auto found = all([&](const Option& option) { return option.name == name; });
    for (const bool is_reference : {true, false}) {
      if (!found.empty()) break;
      found = all([&](const Option& option) {
        return option.is_reference == is_reference && option.name.starts_with(name);
      });
    }
    return found;
  }

  void read_long(const std::string& word) {
    const std::size_t equals = word.find('=');
    const std::string name = word.substr(0, equals);
    const auto found = candidates(name);
    if (found.empty()) {
      scan_.unrecognized.push_back(fmt::format("unrecognized option `--{}'", word));
      suggest_for("--" + name, table_, scan_);
      return;
    }
    if (found.size() > 1) {
      std::string lines = option_lines(found);
      lines.pop_back();
      scan_.errors.push_back(
          fmt::format("option `--{}' is ambiguous; could be one of:\n{}", name, lines));
      return;
    }
    std::optional<std::string> value;
    if (equals != std::string::npos) value = word.substr(equals + 1);
    if (value && found.front()->takes == Takes::Nothing) {
      scan_.errors.push_back(fmt::format("option `--{}' doesn't allow an argument", name));
      return;
    }
    add(*found.front(), std::move(value), "--" + name);
  }

  /// A flag takes one letter and hands the rest back as a word of its own, so "-v-quiet" reads like
  /// "-v --quiet".
  void read_short(const std::string& letters) {
    const std::string letter =
        letters.substr(0, std::max<std::size_t>(1, utf8_sequence_length(letters)));
    const std::string rest = letters.substr(letter.size());
    const auto option = std::ranges::find_if(table_, [&](const Option& candidate) {
      return letter.size() == 1 && candidate.letter != 0 && candidate.letter == letter.front();
    });
    const bool is_known = option != table_.end();
    if (!rest.empty() && (!is_known || option->takes == Takes::Nothing))
      words_.push_front("-" + rest);
    if (!is_known) {
      scan_.unrecognized.push_back(fmt::format("unrecognized option `-{}'", letter));
      suggest_for("-" + letter, table_, scan_);
    } else if (option->takes == Takes::Nothing || rest.empty()) {
      add(*option, std::nullopt, "-" + letter);
    } else {
      add(*option, rest, "-" + letter);
    }
  }

  void add(const Option& option, std::optional<std::string> value, const std::string& shown) {
    if (option.takes == Takes::Value && !value) {
      if (words_.empty()) {
        scan_.errors.push_back(
            fmt::format("option `{}' requires an argument {}", shown, option.value_name));
        return;
      }
      value = take();
    }
    scan_.found.push_back({&option, std::move(value)});
  }

  const std::vector<Option>& table_;
  std::deque<std::string> words_;
  Scan scan_;
};

Option config_option() {
  Option option;
  option.name = "config";
  option.takes = Takes::Value;
  option.value_name = "FILE";
  option.completion = "file";
  option.help = "read default options from FILE";
  return option;
}

}  // namespace

std::string option_suggestion(std::string_view spelling, const std::vector<Option>& table) {
  std::vector<std::string_view> known(table.size());
  std::ranges::transform(table, known.begin(), &Option::name);
  const auto is_known = [&](std::string_view name) { return contains(known, name); };
  for (const BorrowedOption& row : kBorrowedOptions) {
    if (contains(split(row.spellings, ' '), spelling) &&
        std::ranges::all_of(split(row.needs, ' '), is_known))
      return fmt::format("{}{}", kHint, row.hint);
  }

  if (!spelling.starts_with("--")) return "";
  if (const auto meant = nearest(spelling.substr(2), known))
    return fmt::format("{} `--{}'?", kSuggestion, *meant);
  const std::vector<std::string> related = related_options(spelling.substr(2), table);
  return related.empty() ? "" : fmt::format("{}see {}", kHint, fmt::join(related, " or "));
}

std::string command_advice(std::string_view word, std::span<const std::string_view> commands,
                           std::string_view tool) {
  for (const BorrowedCommand& row : kBorrowedCommands) {
    if (contains(split(row.words, ' '), word) && contains(commands, row.needs))
      return fmt::format("; to {}, run {} {}", row.purpose, tool, row.command);
  }
  return did_you_mean(word, commands);
}

std::vector<Option> complete_table(const std::vector<Option>& options) {
  const bool has_reference = std::ranges::any_of(options, &Option::is_reference);
  const auto generic = [&](char letter, const char* name, const char* help) {
    Option option;
    option.letter = letter;
    option.name = name;
    option.completion = "none";
    option.help = help;
    option.is_reference = has_reference;
    return option;
  };
  std::vector<Option> table;
  const auto append = [&](bool is_reference) {
    std::ranges::copy_if(options, std::back_inserter(table),
                         [&](const Option& option) { return option.is_reference == is_reference; });
  };
  append(has_reference);
  table.push_back(generic('V', "version", "print the version and exit"));
  table.push_back(generic('h', "help", "print all options and exit; -h prints the common ones"));
  table.push_back(generic(0, "help-completion", "print the options for shell completion and exit"));
  table.push_back(config_option());
  if (has_reference) append(false);
  return table;
}

bool is_generic(std::string_view name) {
  return name == "version" || name == "help" || name == "help-completion" || name == "config";
}

Scan scan_words(const std::vector<Option>& table, const std::vector<std::string>& words) {
  return Scanner(table, words).run();
}

bool belongs_to(const Option& option, std::string_view command) {
  return command.empty() || option.commands.empty() || contains(option.commands, command);
}

namespace {

bool is_option(const std::string& word) { return word.size() > 1 && word.front() == '-'; }

/// The name under which CLI11 knows an option. One that has only a letter needs a long name there.
std::string declared_name(const Option& option) {
  return option.name.empty() ? fmt::format("--letter-{}", option.letter) : "--" + option.name;
}

/// Rewrites the GNU spellings that CLI11 lacks: a unique prefix of a long name, an empty value
/// after "=", and an optional value that is attached to a letter.
class GnuSpellings {
 public:
  GnuSpellings(const std::vector<Option>& table, Scan& scan) : table_(table), scan_(scan) {}

  /// The words after "--" go to `operands`, because CLI11 would end the subcommand there.
  std::vector<std::string> rewrite(const std::vector<std::string>& words,
                                   std::vector<std::string>& operands) {
    words_ = words;
    for (auto word = words.begin(); word != words.end(); ++word) {
      const bool is_value = std::exchange(needs_value_, nullptr) != nullptr;
      if (is_value || !is_option(*word)) {
        result_.push_back(*word);
      } else if (*word == "--") {
        operands.assign(word + 1, words.end());
        break;
      } else {
        option_word(*word);
      }
    }
    if (needs_value_ != nullptr) {
      scan_.errors.push_back(fmt::format("option `{}' requires an argument {}", result_.back(),
                                         needs_value_->value_name));
      result_.pop_back();
    }
    return std::move(result_);
  }

 private:
  void option_word(const std::string& word) {
    if (word.starts_with("--")) return long_option(word);
    const auto option = std::ranges::find(table_, word[1], &Option::letter);
    if (option == table_.end()) return result_.push_back(word);
    const std::string rest = word.substr(2);
    const bool is_flag = option->takes == Takes::Nothing;
    add(*option, is_flag || rest.empty() ? std::nullopt : std::optional(rest));
    if (is_flag && !rest.empty()) option_word("-" + rest);
  }

  void long_option(const std::string& word) {
    const std::size_t equals = word.find('=');
    const std::string name = word.substr(2, equals - 2);
    // A new option of one subcommand must not make the abbreviations of the others ambiguous.
    const auto is_in_scope = [&](const Option& option) {
      return option.name.starts_with(name) &&
             (option.commands.empty() || option.name == name ||
              std::ranges::find_first_of(option.commands, words_) != option.commands.end());
    };
    const bool has_scope = std::ranges::any_of(table_, is_in_scope);
    std::vector<std::string> names;
    const Option* match = nullptr;
    for (const Option& option : table_) {
      if (!option.name.starts_with(name) || (match != nullptr && match->name == name)) continue;
      if (has_scope && !is_in_scope(option)) continue;
      match = &option;
      names.push_back("--" + option.name);
    }
    if (match == nullptr) return result_.push_back(word);
    if (match->name != name && names.size() > 1) {
      scan_.errors.push_back(
          fmt::format("option `--{}' is ambiguous: {}", name, fmt::join(names, ", ")));
    } else if (equals == std::string::npos) {
      if (match->name != name && contains(kLiftSafeguards, match->name))
        scan_.notes.push_back(fmt::format("warning: --{} is read as --{}, which lifts a safeguard",
                                          name, match->name));
      add(*match, std::nullopt);
    } else if (match->takes == Takes::Nothing) {
      scan_.errors.push_back(fmt::format("option `--{}' doesn't allow an argument", name));
    } else {
      add(*match, word.substr(equals + 1));
    }
  }

  void add(const Option& option, const std::optional<std::string>& value) {
    result_.push_back(declared_name(option));
    if (option.takes == Takes::OptionalValue && value) {
      result_.back() += "=" + *value;
    } else if (value) {
      result_.push_back(*value);
    } else if (option.takes == Takes::Value) {
      needs_value_ = &option;
    }
  }

  const std::vector<Option>& table_;
  Scan& scan_;
  std::vector<std::string> words_;
  std::vector<std::string> result_;
  const Option* needs_value_ = nullptr;
};

CLI::Option* declare_option(CLI::App& app, const Option& option) {
  const std::string name = declared_name(option);
  if (option.takes != Takes::Value) return app.add_flag(name);
  return app.add_option(name)->expected(1)->take_all()->allow_extra_args(false);
}

/// Sorts the words that CLI11 did not consume into arguments and unknown options.
void sort_remaining(const CLI::App& app, const std::vector<Option>& table, Scan& scan) {
  for (const std::string& word : app.remaining(true)) {
    if (!is_option(word)) {
      scan.arguments.push_back(word);
      continue;
    }
    scan.unrecognized.push_back(fmt::format("unrecognized option `{}'", word));
    suggest_for(word.substr(0, word.starts_with("--") ? word.find('=') : 2), table, scan);
  }
}

}  // namespace

Scan parse_subcommands(const Usage& usage, const std::vector<Option>& table,
                       const std::vector<std::string>& words) {
  Scan scan;
  CLI::App app;
  // --help is an ordinary row of the table. Options may come before or after the subcommand.
  app.set_help_flag();
  app.allow_extras()->fallthrough()->require_subcommand(0, 1);
  std::map<const CLI::Option*, const Option*> rows;
  for (const Option& option : table) rows[declare_option(app, option)] = &option;
  for (const Subcommand& command : usage.commands) app.add_subcommand(command.name, command.help);

  std::vector<std::string> operands;
  std::vector<std::string> reversed = GnuSpellings(table, scan).rewrite(words, operands);
  std::ranges::reverse(reversed);
  try {
    app.parse(reversed);
  } catch (const CLI::ParseError& error) {
    scan.errors.emplace_back(error.what());
    return scan;
  }
  for (const CLI::App* command : app.get_subcommands())
    scan.arguments.push_back(command->get_name());
  sort_remaining(app, table, scan);
  std::ranges::move(operands, std::back_inserter(scan.arguments));
  std::map<const CLI::Option*, std::size_t> taken;
  for (const CLI::Option* given : app.parse_order()) {
    const Option& row = *rows.at(given);
    const std::string& value = given->results().at(taken[given]++);
    const bool has_value =
        row.takes == Takes::Value || (row.takes != Takes::Nothing && value != "true");
    scan.found.push_back({&row, has_value ? std::optional(value) : std::nullopt});
  }
  return scan;
}

}  // namespace ballast::cli
