// SPDX-License-Identifier: BSD-2-Clause
// The way from the options of hfdb or htidb to its engine.
//
// The programs fill a Frontend from their command line. The plugin, hplan and the library apply the
// options that their own users have given to the same table. All of them then take the same three
// steps: request(), read() and answer().
#pragma once

#include <any>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cli/option_table.hpp"
#include "operators/cli/output.hpp"
#include "operators/cli/settings.hpp"
#include "operators/engine/engine.hpp"

namespace ballast::operators {

struct Frontend;

/// All that differs between hfdb and htidb above their engines.
struct Database {
  Program program;
  cli::Usage (*usage)();
  /// Gives the frontend the database's own options, and sets its defaults.
  void (*prepare)(Frontend&);
  cli::OptionTable (*rows)(Frontend&);
  /// Takes RUNNING:RELEASE, as the plugin finds it in two revisions.
  Status (*set_operator_version)(Frontend&, std::string_view);
  /// Whether an option selects something to drain.
  bool (*is_drain)(const Frontend&);
  engine::OrErrors<void> (*check_usage)(const Frontend&, std::string_view command);
  engine::Answer (*answer)(const Frontend&, const InputSet&, const engine::Request&);
  /// Runs a subcommand of the program, and prints its result.
  Answer (*run)(const Frontend&, std::string_view command, cli::Streams&);
};

/// A database with the values of all its options. It is a plain value, so a copy loses none.
struct Frontend {
  explicit Frontend(const Database& of) : database(&of) { of.prepare(*this); }

  const Database* database;
  Settings settings;
  std::any own;  ///< the options that only this database has

  /// `Options` must be the type that Database::prepare has put into `own`.
  template <class Options>
  Options& own_as() {
    return std::any_cast<Options&>(own);
  }
  template <class Options>
  [[nodiscard]] const Options& own_as() const {
    return std::any_cast<const Options&>(own);
  }

  /// Applying a row changes this object, which must therefore stay where it is.
  cli::OptionTable rows() { return database->rows(*this); }

  /// Applies the options, and for all others the variables and the configuration file.
  engine::OrErrors<cli::ParsedLine> configure(const std::string& command,
                                              const cli::GivenOptions& given);
  /// Sets Request::command to the command that plans the same inputs, spelled as in the guides.
  void record_command(cli::GivenOptions given, std::span<const std::string> arguments);

  /// Fails if the options do not fit the subcommand.
  [[nodiscard]] engine::OrErrors<engine::Request> request(std::string_view command) const;
  /// For hplan, where the options of a saved plan decide between an edit, a goal and a drain.
  [[nodiscard]] engine::Request repeated_request(bool is_undo) const;

  [[nodiscard]] engine::OrErrors<InputSet> read(const engine::Request& request,
                                                std::string_view command = "") const;
  /// Adds the edits that follow --then, as read() does.
  [[nodiscard]] InputSet with_later_stages(InputSet inputs) const;

  [[nodiscard]] engine::Answer answer(const InputSet& inputs,
                                      const engine::Request& request) const {
    return database->answer(*this, inputs, request);
  }
  /// Reads the files, and answers the request.
  [[nodiscard]] engine::Answer ask(const engine::Request& request,
                                   std::string_view command = "") const;

  [[nodiscard]] Output output(cli::Streams& streams) const {
    return {database->program, settings.output, streams};
  }
};

}  // namespace ballast::operators
