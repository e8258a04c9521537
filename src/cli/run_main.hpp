// SPDX-License-Identifier: BSD-2-Clause
#pragma once

#include "cli/options.hpp"
#include "core/file.hpp"
#include "core/result.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ballast::cli {

/// Exit statuses of the suite.
inline constexpr int kDone = 0;        ///< the task is complete, or no danger was found
inline constexpr int kFailed = 1;      ///< any error, also of usage
inline constexpr int kHasChanges = 2;  ///< only with --detailed-exit-code
inline constexpr int kBlocked = 3;     ///< do not go ahead

/// Standard output and standard error of a tool. Output is buffered; flush() writes it. A closed
/// pipe is quiet: what is still written goes nowhere and the status stays what it would have been.
/// Any other failure (a full disk) is kept for run_main, which names it and exits 1.
/// Both streams escape control and direction characters, apart from newlines and tabs.
class Streams {
 public:
  explicit Streams(int out_descriptor = 1, int err_descriptor = 2)
      : out_descriptor_(out_descriptor), err_descriptor_(err_descriptor) {}

  void out(std::string_view text);
  /// Unbuffered; does not flush standard output first. On a terminal, long lines are wrapped.
  void err(std::string_view text);
  /// The same without wrapping, for tables and for the output of other programs.
  void err_verbatim(std::string_view text);
  /// Erases the current line of standard error, which must be a terminal.
  void erase_err_line();
  /// Whether standard output lets the colours of a plan through.
  void keep_colour(bool keeps) { keeps_colour_ = keeps; }
  void flush();
  /// Does a person read standard error?
  [[nodiscard]] bool is_err_a_terminal() const;
  /// From now on both wait, until release() or the end of the run; forget() drops what waits.
  void hold() { is_held_ = true; }
  void release();
  void forget();
  /// From now on standard output goes into a file, written as a whole at the end of the run.
  /// Its text is not fitted to the terminal.
  void write_to(std::string file, Readers readers = Readers::Owner);
  [[nodiscard]] const std::optional<std::string>& file() const { return file_; }
  /// Returns the file of write_to(), if any. Later output goes to standard output again.
  std::optional<std::string> take_file() { return std::exchange(file_, std::nullopt); }
  [[nodiscard]] Readers file_readers() const { return file_readers_; }
  /// Says in which format the result will be printed. If that is a script, a run that fails prints
  /// a script that fails too, because a pipe into the shell hides the status of the tool.
  void expect(Format format) { is_script_ = format == Format::Shell; }
  /// The same for a script that goes to a file of its own. Empty once the script is written.
  void expect_script_in(std::string file) { script_file_ = std::move(file); }
  /// Puts that script in the place of the output, if the run has ended with `status` and needs it.
  void fail_script(std::string_view program, int status);
  /// What is still buffered, taken out.
  std::string take() { return std::exchange(buffer_, {}); }
  /// errno of the first write to standard output that failed, other than on a closed pipe; 0: none.
  [[nodiscard]] int output_error() const { return output_error_; }

 private:
  void write_err(std::string_view text);

  int out_descriptor_;
  int err_descriptor_;
  std::string buffer_;
  std::string held_errors_;
  bool keeps_colour_ = false;
  bool is_held_ = false;
  bool is_closed_ = false;
  bool is_script_ = false;
  bool has_printed_ = false;
  int output_error_ = 0;
  std::optional<std::string> file_;
  std::string script_file_;
  Readers file_readers_ = Readers::Owner;
};

/// The program's name without folders, and its words.
struct Invocation {
  std::string program;
  std::vector<std::string> words;
};

using Tool = std::function<int(const Invocation&, Streams&)>;

/// Runs `tool`, flushes, turns exceptions into one line on standard error ("TOOL: internal error:
/// ...", exit 1) and returns the status.
int run_main(int argc, char** argv, const Tool& tool);
/// The same on given streams.
int run_tool(const Invocation& invocation, Streams& streams, const Tool& tool);

/// What is left to do after the command line was read: `status` is set where nothing is (help,
/// version or an error was printed).
struct Opening {
  std::optional<int> status;
  std::vector<std::string> arguments;
};

/// Parses the command line and serves --help, --version, --help-completion and errors. With --json
/// an error is told on standard output as a document too.
Opening open_command_line(const Usage& usage, const std::vector<Option>& options,
                          const std::vector<std::string>& words, Streams& streams,
                          std::string_view completion_of_arguments = "");

/// "TOOL: MESSAGE" as one line on standard error and, where is_json, the error document on standard
/// output; returns kFailed.
int report_failure(Streams& streams, std::string_view tool, const Error& error, bool is_json);

/// First line names the reference version that the Ganeti tools equal (in the reference's own form)
/// and this suite.
std::string version_text(std::string_view tool);

/// May standard output be coloured: a terminal that can, and NO_COLOR not set.
bool is_colour_wanted();

}  // namespace ballast::cli
