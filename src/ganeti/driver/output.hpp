// SPDX-License-Identifier: BSD-2-Clause
// The start of a run, and its output streams.
#pragma once

#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/options.hpp"
#include "cli/plan_output.hpp"
#include "cli/run_main.hpp"
#include "core/file.hpp"
#include "core/result.hpp"
#include "ganeti/backend/transport.hpp"
#include "ganeti/driver/options.hpp"

namespace ballast::ganeti::cli {

/// What one run of a tool prints. With --json standard output is one document, whatever happens;
/// text for people is dropped there, standard error stays as it is.
class Output {
 public:
  /// `role` is the tool ("hbal"), `program` the file name it was started by: the reference uses the
  /// one or the other.
  Output(ballast::cli::Streams& streams, std::string role, std::string program, Format format)
      : streams_(streams), role_(std::move(role)), program_(std::move(program)), format_(format) {}

  void say(std::string_view text);       ///< standard output, in the text form
  void note(std::string_view text);      ///< standard error
  void listing(std::string_view text);   ///< standard error, never wrapped
  void document(std::string_view text);  ///< standard output, in all other forms
  /// "ROLE: TEXT" on standard error, where no script can expect the reference's bytes: on a
  /// terminal, or beside a form of ours.
  void hint(std::string_view text);
  void note_script_written() { streams_.expect_script_in(""); }
  void erase_progress() { streams_.erase_err_line(); }
  void flush() { streams_.flush(); }
  /// Whether a flush has failed. The run then ends with status 1.
  [[nodiscard]] bool has_write_error() const { return streams_.output_error() != 0; }
  /// With --quiet-if-nothing: there is nothing to do, so nothing is said.
  void forget() { streams_.forget(); }

  /// Each writes to standard error and, with --json, an error document to standard output; each
  /// returns the exit status. `lines` are complete (the reference's words), final newline included.
  [[nodiscard]] int fail(std::string_view lines);
  /// "ROLE: MESSAGE": what the command line says does not go together.
  [[nodiscard]] int wrong_usage(std::string_view message);
  /// "Error: MESSAGE"; the document has `detail` behind it, which the reference does not say.
  [[nodiscard]] int fail_with(std::string_view message, std::string_view detail = "");
  /// "ROLE: PLACE: MESSAGE": what is ours.
  [[nodiscard]] int fail_at(const Error& error);
  /// "PROGRAM: PATH: openFile: does not exist (...)": a file that cannot be opened, outside the
  /// loading of the snapshot.
  [[nodiscard]] int fail_on_file(const std::string& path, const FileError& error);
  /// Prints "Hint: TEXT" below an error in the words of htools, and returns `status`. An empty text
  /// prints nothing.
  [[nodiscard]] int with_hint(int status, std::string_view text);

  /// The last failure, as the JSON document has it.
  [[nodiscard]] const Error& error() const { return error_; }

  [[nodiscard]] bool is_text() const { return format_ == Format::Text; }
  [[nodiscard]] bool json() const { return format_ == Format::Json; }
  [[nodiscard]] const std::string& role() const { return role_; }
  [[nodiscard]] const std::string& program() const { return program_; }
  /// The name of the loaded cluster in the metrics.
  [[nodiscard]] const std::string& cluster() const { return cluster_; }
  void set_cluster(std::string name) { cluster_ = std::move(name); }

 private:
  int record(Error error);

  ballast::cli::Streams& streams_;
  std::string role_;
  std::string program_;
  Format format_;
  std::string cluster_;
  Error error_;
};

/// For a word that may be meant as a subcommand. It is empty unless a person reads it, because
/// Ganeti's tests compare the whole of standard error.
std::string_view subcommand_hint(const ballast::cli::Streams& streams);

/// The likely reason why a file cannot be opened; empty if the system's message says it all.
std::string file_hint(const std::string& path, const FileError& error);

/// An exit status; everything is printed already.
using Exit = int;
template <class T>
using OrExit = std::expected<T, Exit>;

/// A tool's command line: the texts of --help (`usage.tool` is the role).
struct Frame {
  ballast::cli::Usage usage;
  std::string completion_of_arguments;  ///< last line of --help-completion: "file 1 1"; empty: none
  bool hides_arguments = false;         ///< it takes some, though the reference completes none
};

template <class Of>
struct Started {
  Of settings;
  std::vector<std::string> arguments;
  Output output;
};

/// Parses the command line into `settings`, and returns the arguments. An exit status where nothing
/// is left to do: help, version, completion, or an error. A tool without completion_of_arguments
/// takes no arguments.
OrExit<std::vector<std::string>> read_command_line(const Frame& frame, Settings& settings,
                                                   const std::vector<ballast::cli::Option>& options,
                                                   const ballast::cli::Invocation& invocation,
                                                   ballast::cli::Streams& streams);

}  // namespace ballast::ganeti::cli
