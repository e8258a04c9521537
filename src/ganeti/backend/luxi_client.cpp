// SPDX-License-Identifier: BSD-2-Clause
// The connection to Ganeti's query socket, and its responses.
#include "ganeti/backend/luxi_client.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/strings.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/backend/transport.hpp"

namespace ballast::ganeti {
namespace {

constexpr char kEnd = '\x03';

std::unexpected<Error> socket_failure(int descriptor, std::string_view operation,
                                      int error_number) {
  return fail(
      fmt::format("{}: <socket: {}>: {}", operation, descriptor, system_error_text(error_number)));
}

}  // namespace

std::string default_luxi_socket() {
  const char* root = std::getenv("GANETI_ROOTDIR");  // NOLINT(concurrency-mt-unsafe)
  return std::string(root == nullptr ? "" : root) + "/var/run/ganeti/socket/ganeti-query";
}

Result<LuxiClient> LuxiClient::connect(const std::string& path, std::chrono::seconds timeout,
                                       std::size_t most_bytes) {
  const std::string target = path.empty() ? default_luxi_socket() : path;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (target.size() >= sizeof address.sun_path) {
    return fail(fmt::format("{}: a socket path can have at most {} bytes", quoted(target),
                            sizeof address.sun_path - 1));
  }
  target.copy(static_cast<char*>(address.sun_path), target.size());
  const int descriptor = ::socket(AF_UNIX, SOCK_STREAM, 0);
  if (descriptor < 0) return fail("Network.Socket.socket: " + system_error_text(errno));
  LuxiClient client(descriptor, timeout, most_bytes);
  if (::fcntl(descriptor, F_SETFD, FD_CLOEXEC) != 0 ||
      ::fcntl(descriptor, F_SETFL, O_NONBLOCK) != 0)
    return socket_failure(descriptor, "Network.Socket.socket", errno);
  // A local socket connects at once, or waits for a place in the server's queue.
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  constexpr int kPauseMs = 20;
  while (::connect(descriptor,
                   reinterpret_cast<const sockaddr*>(&address),  // NOLINT: the interface
                   sizeof address) != 0) {
    if (errno == EINTR) continue;
    if (errno != EAGAIN) return socket_failure(descriptor, "Network.Socket.connect", errno);
    if (std::chrono::steady_clock::now() > deadline)
      return fail("user error (Timeout in creating luxi connection)");
    ::poll(nullptr, 0, kPauseMs);
  }
  return client;
}

LuxiClient::LuxiClient(LuxiClient&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)),
      timeout_(other.timeout_),
      most_bytes_(other.most_bytes_),
      deadline_(other.deadline_),
      received_(std::move(other.received_)) {}

LuxiClient& LuxiClient::operator=(LuxiClient&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  timeout_ = other.timeout_;
  most_bytes_ = other.most_bytes_;
  deadline_ = other.deadline_;
  received_ = std::move(other.received_);
  return *this;
}

LuxiClient::~LuxiClient() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

Status LuxiClient::wait_for(short event, std::string_view what) {
  pollfd wanted{descriptor_, event, 0};
  for (;;) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline_ - std::chrono::steady_clock::now())
            .count();
    const auto limit = std::clamp<std::int64_t>(left, 0, INT_MAX);
    const int ready = ::poll(&wanted, 1, static_cast<int>(limit));
    if (ready > 0) return {};
    if (ready == 0) return fail(fmt::format("user error (Timeout in {})", what));
    if (errno != EINTR) return socket_failure(descriptor_, "poll", errno);
  }
}

Status LuxiClient::send(std::string_view bytes) {
  while (!bytes.empty()) {
    if (auto status = wait_for(POLLOUT, "sending a message"); !status) return status;
    const ssize_t count = ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (count >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(count));
    } else if (errno != EINTR && errno != EAGAIN) {
      return socket_failure(descriptor_, "sendBuf", errno);
    }
  }
  return {};
}

Status LuxiClient::receive() {
  std::array<char, 1U << 16U>
      buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init): filled by recv
  for (;;) {
    if (auto status = wait_for(POLLIN, "reading a response"); !status) return status;
    const ssize_t count = ::recv(descriptor_, buffer.data(), buffer.size(), 0);
    if (count > 0) {
      received_.append(buffer.data(), static_cast<std::size_t>(count));
      return {};
    }
    if (count == 0)
      return fail(fmt::format("<socket: {}>: hWaitForInput: end of file", descriptor_));
    if (errno != EINTR && errno != EAGAIN) return socket_failure(descriptor_, "recvBuf", errno);
  }
}

Result<std::string> LuxiClient::call(std::string_view message) {
  deadline_ = std::chrono::steady_clock::now() + timeout_;
  if (auto status = send(std::string(message) + kEnd); !status) return fail(status.error());
  std::size_t seen = 0;
  for (;;) {
    const std::size_t end = received_.find(kEnd, seen);
    if (end != std::string::npos) {
      std::string answer = received_.substr(0, end);
      received_.erase(0, end + 1);
      return answer;
    }
    seen = received_.size();
    if (seen > most_bytes_)
      return fail(
          fmt::format("the response is longer than {} bytes; raise --answer-limit", most_bytes_));
    if (auto status = receive(); !status) return fail(status.error());
  }
}

inline constexpr std::string_view kUndecodable =
    "Failed to decode UTF-8, detected replacement char after decoding";

/// What a failed answer's ["Name", [arguments]] says, in the reference's words.
std::string exception_text(json::Value result);

namespace {

using json::Kind;
using json::Value;

constexpr std::string_view kUnhandled = "Unhandled Ganeti error: ";
constexpr std::string_view kReplacement = "\xEF\xBF\xBD";

/// By number; the state 0 has a value.
constexpr std::array<std::string_view, 5> kStates{"", "Unknown field", "No data for a field",
                                                  "Ganeti reports unavailable data",
                                                  "Ganeti reports resource as offline"};

std::string unconvertible(Value value, std::string_view message) {
  return fmt::format("Cannot convert value '{}', error: {}", json::pretty(value), message);
}

Result<LuxiRow> row_of(Value value) {
  if (!value.is(Kind::Array))
    return fail("Invalid query row result, expected array but got " + json::pretty(value));
  LuxiRow row;
  Value cell = value.first();
  for (std::uint32_t left = value.size(); left > 0; --left, cell = cell.after()) {
    if (!cell.is(Kind::Array) || cell.size() != 2) {
      return fail("Invalid query field, expected (status, value) but got " + json::pretty(cell));
    }
    row.push_back({cell.first(), cell.first().after()});
  }
  return row;
}

}  // namespace

Result<LuxiReply> parse_luxi_reply(std::string_view answer) {
  if (answer.find(kReplacement) != std::string::npos)
    return fail(std::string(kUnhandled) + std::string(kUndecodable));
  auto document = json::Document::parse(answer);
  if (!document) {
    return fail(fmt::format("{}Parsing LUXI response: {}", kUnhandled,
                            json::with_position(document.error())));
  }
  const auto object = json::to_object((*document)->root());
  if (!object) {
    return fail(fmt::format("{}Parsing LUXI response: {}", kUnhandled, object.error().message));
  }
  const auto is_good = json::required(*object, "success", json::to_bool);
  if (!is_good) return fail(std::string(kUnhandled) + is_good.error().message);
  const auto result = json::required(*object, "result");
  if (!result) return fail(std::string(kUnhandled) + result.error().message);
  if (!*is_good) return fail(exception_text(*result));
  return LuxiReply{std::move(*document), *result};
}

Result<std::vector<LuxiRow>> luxi_rows(Value result) {
  if (!result.is(Kind::Object))
    return fail("Invalid input, expected dict entry but got " + json::pretty(result));
  const auto data = json::required(result, "data");
  if (!data) return fail(data.error());
  if (!data->is(Kind::Array))
    return fail("Invalid query result, expected array but got " + json::pretty(*data));
  std::vector<LuxiRow> rows;
  Value element = data->first();
  for (std::uint32_t left = data->size(); left > 0; --left, element = element.after()) {
    auto row = row_of(element);
    if (!row) return fail(std::move(row.error()));
    rows.push_back(std::move(*row));
  }
  return rows;
}

std::string row_text(const LuxiRow& row) {
  const auto cell_text = [](const LuxiCell& cell) {
    return fmt::format("[{}, {}]", json::pretty(cell.status), json::pretty(cell.value));
  };
  return fmt::format("[{}]", joined(row, ", ", cell_text));
}

Status LuxiFields::check(std::size_t index) const {
  const Value status = row_[index].status;
  const auto number = json::to_int(status);
  if (!number) {
    return fail(
        unconvertible(status, "Can't parse value for 'ResultStatus': " + number.error().message));
  }
  if (*number < 0 || *number >= static_cast<std::int64_t>(kStates.size())) {
    return fail(unconvertible(
        status, fmt::format("Invalid string value for type ResultStatus: {}", *number)));
  }
  if (*number != 0) return fail(std::string(kStates[static_cast<std::size_t>(*number)]));
  return {};
}

std::string LuxiFields::conversion_error(std::size_t index, std::string_view message) const {
  return unconvertible(row_[index].value, message);
}

Error LuxiFields::owned(std::string_view attribute, Error error) const {
  error.message = fmt::format("{} '{}', error while reading attribute '{}': {}", kind_, name_,
                              attribute, error.message);
  return error;
}

namespace {

/// Exceptions of one text argument; "{}" stands for it.
struct OneText {
  std::string_view name;
  std::string_view form;
};
constexpr auto kOneText = std::to_array<OneText>({
    {"GenericError", "Unhandled Ganeti error: {}"},
    {"OpExecError", "Failure: command execution error:\n{}"},
    {"ConfigurationError", "Corrupt configuration file: {}\nAborting."},
    {"JobQueueDrainError",
     "Failure: the job queue is marked for drain and doesn't accept new requests"},
    {"TypeEnforcementError", "Parameter Error: {}"},
    {"ParameterError", "Failure: unknown/wrong parameter name '{}'"},
    {"HooksFailure", "Failure: hooks general failure: {}"},
    {"TagError", "Failure: invalid tag(s) given:\n{}"},
    {"JobLost", "Error checking job status: {}"},
    {"QueryFilterParseError", "Error while parsing query filter: {}"},
});

/// Exceptions of one text argument that are shown as they are.
constexpr auto kShown = std::to_array<std::string_view>(
    {"LockError",           "HypervisorError", "ProgrammerError",  "BlockDeviceError",
     "ReservationError",    "RemoteError",     "SignatureError",   "ResultValidationError",
     "OpResultError",       "OpCodeUnknown",   "JobFileCorrupted", "UnitParseError",
     "ParseError",          "CommandError",    "StorageError",     "InotifyError",
     "JobQueueError",       "ConfdMagicError", "ConfdClientError", "UdpDataSizeError",
     "NoCtypesError",       "IPAddressError",  "LuxiError",        "RapiTestResult",
     "FileStoragePathError"});

constexpr auto kCodes = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"resolver_error", "ECodeResolver"},
    {"insufficient_resources", "ECodeNoRes"},
    {"temp_insufficient_resources", "ECodeTempNoRes"},
    {"wrong_input", "ECodeInval"},
    {"wrong_state", "ECodeState"},
    {"unknown_entity", "ECodeNoEnt"},
    {"already_exists", "ECodeExists"},
    {"resource_not_unique", "ECodeNotUnique"},
    {"internal_error", "ECodeFault"},
    {"environment_error", "ECodeEnviron"},
});

Result<std::string> prerequisite(Value arguments) {
  if (arguments.size() != 2) return fail("Unable to read Pair");
  const auto message = json::to_string(arguments.first());
  if (!message) return fail(message.error());
  const auto code = json::to_string(arguments.first().after());
  if (!code) return fail("Can't parse value for 'ErrorCode': " + code.error().message);
  const auto known = std::find_if(kCodes.begin(), kCodes.end(),
                                  [&](const auto& entry) { return entry.first == *code; });
  if (known == kCodes.end())
    return fail("Invalid string value for type ErrorCode: " + shown_string(*code));
  return fmt::format(
      "Failure: prerequisites not met for this operation:\nerror type: {}, error details:\n{}",
      known->second, *message);
}

Result<std::string> certificate(Value arguments) {
  if (arguments.size() != 2) return fail("Unable to read Pair");
  const auto file = json::to_string(arguments.first());
  if (!file) return fail(file.error());
  const auto why = json::to_string(arguments.first().after());
  if (!why) return fail(why.error());
  return fmt::format("Unhandled exception: X509CertError {} {}", shown_string(*file),
                     shown_string(*why));
}

Result<std::string> resolver(Value arguments) {
  if (arguments.size() != 3) return fail("Unable to read Triple");
  const auto host = json::to_string(arguments.first());
  if (!host) return fail(host.error());
  return "Failure: can't resolve hostname " + *host;
}

Result<std::string> queue_full(Value arguments) {
  if (arguments.size() != 0) return fail("Unable to read ()");
  return "Failure: the job queue is full and doesn't accept new job submissions until old jobs are "
         "archived";
}

constexpr auto kSpecial =
    std::to_array<std::pair<std::string_view, Result<std::string> (*)(Value)>>(
        {{"OpPrereqError", prerequisite},
         {"X509CertError", certificate},
         {"ResolverError", resolver},
         {"JobQueueFull", queue_full}});

Result<std::string> exception_text_of(const std::string& name, Value arguments) {
  for (const auto& [special, convert] : kSpecial) {
    if (special == name) return convert(arguments);
  }
  const auto worded = std::find_if(kOneText.begin(), kOneText.end(),
                                   [&](const OneText& entry) { return entry.name == name; });
  const bool is_shown = contains(kShown, name);
  if (worded == kOneText.end() && !is_shown) return fail("Unknown exception '" + name + "'");
  const auto texts = json::to_strings(arguments);
  if (!texts) return fail(texts.error());
  if (texts->size() != 1) return fail(fmt::format("expected one argument, got {}", texts->size()));
  if (is_shown)
    return fmt::format("Unhandled exception: {} {}", name, shown_string(texts->front()));
  std::string text(worded->form);
  if (const auto place = text.find("{}"); place != std::string::npos)
    text.replace(place, 2, texts->front());
  return text;
}

}  // namespace

std::string exception_text(Value result) {
  const std::string start = fmt::format(
      "Unhandled Ganeti error: Cannot convert value '{}', error: ", json::pretty(result));
  if (!result.is(Kind::Array) || result.size() != 2 || !result.first().is(Kind::String) ||
      !result.first().after().is(Kind::Array)) {
    return fmt::format("{}Invalid exception: expected '(string, [args])'       but got {}'", start,
                       json::pretty(result));
  }
  const auto text = exception_text_of(result.first().text(), result.first().after());
  return text ? *text : start + text.error().message;
}

}  // namespace ballast::ganeti
