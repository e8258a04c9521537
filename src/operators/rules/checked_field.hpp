// SPDX-License-Identifier: BSD-2-Clause
// A field of a Kubernetes object, with the demands that the API server can make on its value.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/tree.hpp"
#include "operators/rules/rule.hpp"

namespace ballast::operators {

enum class Syntax : std::uint8_t {
  DnsLabel,
  DnsSubdomain,
  SearchDomain,
  LabelKey,
  AnnotationKey,
  LabelValue,
  ConfigKey,
  VariableName,
  PortName,
  HeaderName,
  Sysctl,
  IpAddress,
  RelativePath,
};

/// What Kubernetes demands of the text, as a predicate; empty if the text meets that.
std::string_view unmet_demand(Syntax syntax, std::string_view text);

/// Each demand adds a finding if it is not met. Only require(), required() and one_source() make
/// demands on an absent field. As in Go, an empty string or list counts as absent.
class CheckedField {
 public:
  CheckedField(const doc::Tree& value, std::string path, RuleFindings& found)
      : value_(&value), path_(std::move(path)), found_(&found) {}

  CheckedField operator[](std::string_view key) const;
  /// The fields that exist among `keys`. A list stands for its items.
  std::vector<CheckedField> each(std::initializer_list<std::string_view> keys) const;
  std::vector<std::pair<std::string, CheckedField>> entries() const;

  explicit operator bool() const;
  const std::string& text() const { return value_->text(); }
  const doc::Tree& tree() const { return *value_; }
  /// `words` are separated by spaces.
  bool is(std::string_view words) const;

  /// `problem` follows the path and the value.
  void require(bool holds, std::string_view problem) const;
  const CheckedField& required() const;
  /// `when` says in words what `is_forbidden` tests.
  void forbid(bool is_forbidden, std::string_view when) const;
  void one_of(std::string_view words) const;
  void has(Syntax syntax) const;
  /// The same for a text that is part of the field, such as its key.
  void has(Syntax syntax, std::string_view part) const;
  void within(std::int64_t least,
              std::int64_t most = std::numeric_limits<std::int32_t>::max()) const;
  /// The mapping has exactly one of `keys`.
  void one_source(std::initializer_list<std::string_view> keys) const;

 private:
  const doc::Tree* value_;
  std::string path_;
  RuleFindings* found_;
};

/// No two items have the same value at `key`.
void require_unique(const std::vector<CheckedField>& items, std::string_view key);

}  // namespace ballast::operators
