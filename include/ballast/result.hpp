// SPDX-License-Identifier: BSD-2-Clause
// Errors and findings as values, with the place in the input where they were found.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>

namespace ballast {

/// A place in an input. Line and column count from 1; 0 means "not known" (and what follows is not
/// known either). Columns count bytes.
struct Place {
  std::string file;
  std::size_t line = 0;
  std::size_t column = 0;

  friend bool operator==(const Place&, const Place&) = default;
};

/// "file:line:column", without the parts that are not known; empty where nothing is.
std::string to_string(const Place& place);

/// Whose fault it is decides the exit status.
enum class Fault {
  Usage,     ///< wrong command line
  Input,     ///< unreadable or contradictory input, or an environment that does not play along
  Internal,  ///< a bug of ours
};

/// What is wrong, where, and whose fault it is. `message` is one line without the place, except
/// that an error of the API has the lines that the program would print.
struct Error {
  std::string message;
  Place place;
  Fault fault = Fault::Input;
  /// A constant that names the kind of error, if a caller handles that kind specially.
  std::string_view code{};

  friend bool operator==(const Error& a, const Error& b) {
    return a.message == b.message && a.place == b.place && a.fault == b.fault;
  }
};

/// "file:line:column: message", or the message alone where no place is known.
std::string to_string(const Error& error);

/// A note, an assumption or another finding that is no error.
struct CodedText {
  std::string code;  ///< stable, for machines: upper-case words or the system's own code
  std::string text;  ///< one sentence for people
  friend bool operator==(const CodedText&, const CodedText&) = default;
};

/// A value or an error.
template <class T>
using Result = std::expected<T, Error>;

}  // namespace ballast
