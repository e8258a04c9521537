// SPDX-License-Identifier: BSD-2-Clause
// Typed reading of a mapping, and its diagnostics.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "core/collect.hpp"
#include "core/result.hpp"
#include "doc/access.hpp"
#include "doc/tree.hpp"

namespace ballast::operators {

// What is wrong with an input, all of it at once.

struct Diagnostic {
  std::string code;  ///< the tool's own: "F004", "E009"
  std::string path;  ///< "spec.replicas"; "-" or empty: none
  std::string message;
  Place place = {};  ///< empty file: none
  Fault fault = Fault::Input;
  friend bool operator==(const Diagnostic&, const Diagnostic&) = default;
};

/// Collects; reading goes on as far as it makes sense, so that all is reported at once. What is
/// said twice of one place (several parts may inherit it) is kept once.
class Diagnostics {
 public:
  static constexpr std::size_t kMostTold = 20;

  void add(std::string code, std::string path, std::string message, Place place = {});
  [[nodiscard]] bool empty() const { return all_.empty(); }
  /// What has no place first; then by file in the order in which files were first named (to rank()
  /// or by a diagnostic), line, column, code, path and message.
  [[nodiscard]] std::vector<Diagnostic> sorted() const;
  /// For people: of more than kMostTold the first, and one that counts the rest.
  [[nodiscard]] std::vector<Diagnostic> told() const;
  void rank(const std::string& file);

 private:
  [[nodiscard]] std::size_t rank_of(const std::string& file) const;

  std::vector<Diagnostic> all_;
  std::vector<std::string> files_;
  /// What was told with its place: code, message, file, line, column.
  std::set<std::tuple<std::string, std::string, std::string, std::size_t, std::size_t>> placed_;
};

/// "FILE:LINE:COL: CODE PATH: MESSAGE", with "-" for a place or path that there is not.
std::string to_string(const Diagnostic& diagnostic);
std::vector<std::string> lines_of(const std::vector<Diagnostic>& diagnostics);

/// What an assignment of --set made wrong is told of it, not of the file around it.
std::string blamed_on(const std::string& assignment, const std::string& message);

// Typed reading of a mapping. The strict functions report each wrong value, and finish() reports
// the keys that none of them read. The lenient functions treat a wrong value as absent.

/// A key that nobody knows, and the known one beside it that it may be meant to be.
struct UnknownKey {
  std::string path;
  std::string nearest;  ///< empty: none is near
};

/// The tool's codes of what a reader complains of.
struct ReadCodes {
  std::string_view kind;    ///< another kind of value than expected
  std::string_view range;   ///< a number out of its range
  std::string_view choice;  ///< none of the words
};

/// Where a reader puts what it has to say.
struct ReadContext {
  Diagnostics* errors = nullptr;
  std::vector<CodedText>* notes = nullptr;          ///< nullptr: nobody wants them
  std::vector<UnknownKey>* unknown_keys = nullptr;  ///< nullptr: nobody wants them
  ReadCodes codes;

  void note(std::string code, std::string text) const {
    if (notes != nullptr) notes->push_back({std::move(code), std::move(text)});
  }
  /// The same context for a part whose unknown keys are expected.
  [[nodiscard]] ReadContext without_notes() const { return {errors, nullptr, nullptr, codes}; }
};

using Pairs = std::vector<std::pair<std::string, std::string>>;  ///< sorted by key

/// A whole number in decimal and nothing else.
std::optional<std::int64_t> whole_number(std::string_view text);

class MapReader {
 public:
  /// A node that is absent or null reads as an empty mapping; anything but a mapping
  /// is an error.
  MapReader(const doc::Tree* node, std::string path, const ReadContext& context);
  /// Anything but a mapping reads as an empty one, and node() still returns it. Without a context,
  /// the reader and its children build no paths and cannot report errors.
  static MapReader lenient(const doc::Tree* node, std::string path = {},
                           const ReadContext& context = {});

  // The lenient functions. They report nothing, and they do not make a key known to finish().

  [[nodiscard]] bool has(std::string_view key) const { return !value(key).is_null(); }
  /// Unlike has() and raw(), this also finds a key whose value is null.
  [[nodiscard]] const doc::Tree* find(std::string_view key) const {
    return node_ == nullptr ? nullptr : node_->find(key);
  }
  [[nodiscard]] const doc::Tree& value(std::string_view key) const { return or_null(find(key)); }
  /// The text of any scalar, or `fallback` if that is empty or absent.
  [[nodiscard]] std::string string(std::string_view key, const std::string& fallback = {}) const;
  [[nodiscard]] bool flag(std::string_view key, bool fallback = false) const;
  [[nodiscard]] MapReader child(std::string_view key) const;
  /// The items of a list, without a context, because lists can be long.
  [[nodiscard]] std::vector<MapReader> children(std::string_view key) const;

  // The strict functions.

  /// The raw node; the key counts as known. Null counts as absent.
  const doc::Tree* raw(std::string_view key);
  /// The same, but a node of another kind is an error and reads as absent.
  const doc::Tree* raw(std::string_view key, doc::Tree::Kind kind, std::string_view expected);
  MapReader map(std::string_view key);
  /// A list of mappings; anything but a list is an error. Each is to be finished by its user.
  std::vector<MapReader> maps(std::string_view key);
  void ignore(std::initializer_list<std::string_view> keys);

  void integer(std::string_view key, std::int64_t& out,
               std::int64_t least = std::numeric_limits<std::int64_t>::min(),
               std::int64_t most = std::numeric_limits<std::int64_t>::max());
  void integer(std::string_view key, int& out, std::int64_t least = std::numeric_limits<int>::min(),
               std::int64_t most = std::numeric_limits<int>::max());
  void integer(std::string_view key, std::optional<int>& out,
               std::int64_t least = std::numeric_limits<int>::min());
  void boolean(std::string_view key, bool& out);
  void text(std::string_view key, std::string& out);
  /// Scalars of any kind as text (knobs, percent values).
  void any_text(std::string_view key, std::string& out);
  void texts(std::string_view key, std::vector<std::string>& out);
  /// One of `names`; the position; nothing, and an error, otherwise.
  std::optional<std::size_t> one_of(std::string_view key,
                                    const std::vector<std::string_view>& names);
  /// The same for an enum or a bool whose values are in the order of `names`.
  template <class T>
  void choice(std::string_view key, const std::vector<std::string_view>& names, T& out) {
    if (const auto position = one_of(key, names)) out = static_cast<T>(*position);
  }
  void pairs(std::string_view key, Pairs& out);

  /// Notes each key that was not asked for.
  void finish();
  [[nodiscard]] std::string path_of(std::string_view key) const;
  [[nodiscard]] const doc::Tree* node() const { return node_; }
  void complain(std::string_view code, const doc::Tree& at, std::string_view key,
                std::string message) const;
  /// Complains at the value of `key`, or at the mapping if `key` is empty or absent.
  void reject(std::string_view code, std::string_view key, std::string message) const;
  /// Reports that a path of keys is absent, and names a key that looks like a typo for it. If there
  /// is no such key, `advice` follows the message.
  void missing(std::string_view code, std::initializer_list<std::string_view> keys,
               std::string message, std::string advice = {}) const;
  [[nodiscard]] const ReadContext& context() const { return context_; }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  [[nodiscard]] bool reports_unknown_keys() const {
    return context_.notes != nullptr || context_.unknown_keys != nullptr;
  }
  [[nodiscard]] std::string nearest(std::string_view key) const;
  const doc::Tree* node_ = nullptr;
  std::string path_;
  ReadContext context_;
  std::vector<std::string> known_;  ///< stays empty unless reports_unknown_keys()
};

/// Whether `written` looks like a slip of the pen for the key `meant`.
bool is_slip_for(std::string_view written, std::string_view meant);

/// What is said of a needed key that is absent.
struct Missing {
  std::string code;
  std::string path;       // of the mapping; "-": of the document
  std::string said;       // "replicas is missing"
  std::string otherwise;  // what follows it where no other key looks like a slip for it
};

/// Adds an error. Where a key of `where` looks like a slip of the pen for `key`, it stands at that
/// key and names both. `is_known`: keys that mean something else, however near they are.
void add_missing(Diagnostics& errors, Missing missing, const doc::Tree& where, std::string_view key,
                 const std::function<bool(std::string_view)>& is_known = nullptr);

/// The same for a key in a mapping: of the first of `keys` that is absent on the way.
void add_missing_at(Diagnostics& errors, Missing missing, const doc::Tree& where,
                    std::initializer_list<std::string_view> keys);

}  // namespace ballast::operators
