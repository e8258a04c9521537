// SPDX-License-Identifier: BSD-2-Clause
// The connection to Ganeti's query socket, and its responses.
#pragma once

#include <chrono>
#include <fmt/format.h>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/json_writer.hpp"
#include "core/result.hpp"
#include "ganeti/backend/json.hpp"

namespace ballast::ganeti {

/// "/var/run/ganeti/socket/ganeti-query" below $GANETI_ROOTDIR.
std::string default_luxi_socket();

/// A connection to a master's socket. Errors in the reference's words.
class LuxiClient {
 public:
  /// `path` empty: the default socket. `timeout` limits the connecting, and each question with its
  /// whole answer, however it comes; `most_bytes` limits the answer.
  static Result<LuxiClient> connect(const std::string& path, std::chrono::seconds timeout,
                                    std::size_t most_bytes);

  LuxiClient(LuxiClient&& other) noexcept;
  LuxiClient& operator=(LuxiClient&& other) noexcept;
  LuxiClient(const LuxiClient&) = delete;
  LuxiClient& operator=(const LuxiClient&) = delete;
  ~LuxiClient();

  /// One message, one answer; both without the end byte.
  Result<std::string> call(std::string_view message);

 private:
  LuxiClient(int descriptor, std::chrono::seconds timeout, std::size_t most_bytes)
      : descriptor_(descriptor), timeout_(timeout), most_bytes_(most_bytes) {}
  Status send(std::string_view bytes);
  /// Reads more into received_.
  Status receive();
  Status wait_for(short event, std::string_view what);

  int descriptor_;
  std::chrono::seconds timeout_;
  std::size_t most_bytes_;
  std::chrono::steady_clock::time_point deadline_;  ///< of the question that is asked
  std::string received_;                            ///< what came behind the last answer
};

// One LUXI answer: success and result, or an exception of the master's.

/// A parsed answer and its "result".
struct LuxiReply {
  std::unique_ptr<json::Document> document;
  json::Value result;
};

/// Errors in the reference's words, for transport, form and the master's own exceptions.
Result<LuxiReply> parse_luxi_reply(std::string_view answer);

struct LuxiCell {
  json::Value status;
  json::Value value;
};
using LuxiRow = std::vector<LuxiCell>;

/// The rows of a query's result; each is a list of (status, value) pairs.
Result<std::vector<LuxiRow>> luxi_rows(json::Value result);

/// A row as JSON, for a message.
std::string row_text(const LuxiRow& row);

/// The fields of one row, in the order of the request. Errors begin with the owner's name and the
/// attribute's.
class LuxiFields {
 public:
  /// `kind`: "Node"; the name is the owner's.
  LuxiFields(const LuxiRow& row, std::string_view kind, std::string_view name)
      : row_(row), kind_(kind), name_(name) {}

  /// The converted value of the field at `index`, without the owner in its error.
  template <class Convert>
  auto bare(std::size_t index, Convert convert) const -> decltype(convert(json::Value())) {
    if (auto status = check(index); !status) return fail(std::move(status.error()));
    auto value = convert(row_[index].value);
    if (value) return value;
    return fail(conversion_error(index, value.error().message));
  }

  template <class Target, class Convert>
  std::optional<Error> read(Target& target, std::size_t index, std::string_view attribute,
                            Convert convert) const {
    auto value = bare(index, convert);
    if (!value) return owned(attribute, std::move(value.error()));
    target = std::move(*value);
    return std::nullopt;
  }

  /// "Node 'NAME', error while reading attribute 'A': MESSAGE"
  [[nodiscard]] Error owned(std::string_view attribute, Error error) const;

 private:
  /// Status 0, or the words for the other ones.
  [[nodiscard]] Status check(std::size_t index) const;
  [[nodiscard]] std::string conversion_error(std::size_t index, std::string_view message) const;

  const LuxiRow& row_;
  std::string_view kind_;
  std::string_view name_;
};

// The text of requests to the master. Queries have a fixed shape, so they are formatted directly:
// nlohmann_json would add a tenth to the compile time of the backends.

/// Annotations are the JSON members that every opcode of a run has, such as its priority and
/// reason.
inline constexpr std::string_view kNoAnnotations = R"("priority":0,"reason":[])";

/// `arguments` are JSON values, separated by commas.
inline std::string request_text(std::string_view method, std::string_view arguments) {
  return fmt::format(R"({{"method":"{}","args":[{}]}})", method, arguments);
}

inline std::string quoted_for_json(std::string_view name) {
  return json_string(name, [](std::string& out, char32_t code, std::string_view bytes) {
    out += code < U' ' ? json_escape(code) : std::string(bytes);
  });
}

}  // namespace ballast::ganeti
