// SPDX-License-Identifier: BSD-2-Clause
// HTTP requests, and the errors of the operating system.
#include "ganeti/backend/transport.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <iomanip>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/input.hpp"
#include "core/strings.hpp"

#ifndef BALLAST_WITHOUT_HTTP
#include <curl/curl.h>
#endif

namespace ballast::ganeti {
namespace {

std::size_t authority_begin(std::string_view url) {
  const std::size_t scheme = url.find("://");
  return scheme == std::string_view::npos ? 0 : scheme + 3;
}

/// A password may hold anything, slashes included: it ends at the last '@' of all (those of node
/// names further on are escaped). None: the URL has no password of its own.
std::optional<std::string_view> password_in(std::string_view url) {
  const std::string_view rest = url.substr(authority_begin(url));
  const std::size_t at = rest.rfind('@');
  const std::size_t colon = rest.find(':');
  if (at == std::string_view::npos || colon == std::string_view::npos || colon > at)
    return std::nullopt;
  return rest.substr(colon + 1, at - colon - 1);
}

/// `url` with another text where its password, a part of it, stands.
std::string with_password(const std::string& url, std::string_view password,
                          std::string_view text) {
  std::string changed = url;
  return changed.replace(static_cast<std::size_t>(password.data() - url.data()), password.size(),
                         text);
}

/// The part between "://" and the path.
std::string_view authority_of(std::string_view url) {
  const std::size_t begin = authority_begin(url);
  return url.substr(begin, url.find_first_of("/?#", begin) - begin);
}

struct Login {
  std::string user{};
  std::string password{};
};

/// The first entry of ~/.netrc for this host, and for `user` unless that is empty. libcurl's own
/// reader would fall back to the entry `default`, whose password is meant for other services.
Login netrc_login(std::string_view host, std::string_view user) {
  const char* home = std::getenv("HOME");
  if (home == nullptr) return {};
  std::istringstream words(
      read_input(std::string(home) + "/.netrc", InvalidBytes::Keep).value_or(""));

  struct Machine {
    std::string host{};
    Login login{};
  };
  std::vector<Machine> entries(1);
  for (std::string word; words >> word;) {
    if (word.starts_with('#')) {
      std::getline(words, word);
    } else if (word == "macdef") {
      // A macro ends at an empty line.
      while (std::getline(words, word) && !trimmed(word).empty()) continue;
    } else if (word == "default") {
      entries.emplace_back();
    } else if (word == "machine") {
      words >> std::quoted(entries.emplace_back().host);
    } else if (word == "login") {
      words >> std::quoted(entries.back().login.user);
    } else if (word == "password") {
      words >> std::quoted(entries.back().login.password);
    }
  }

  const auto found = std::ranges::find_if(entries, [&](const Machine& entry) {
    return !host.empty() && lower_case(entry.host) == lower_case(host) &&
           (user.empty() || entry.login.user == user);
  });
  return found == entries.end() ? Login() : found->login;
}

/// The login that does not come from the URL; empty if there is none.
Login added_login(std::string_view url, const HttpOptions& options) {
  if (password_in(url)) return {};
  std::string_view host = authority_of(url);
  std::string_view user;
  if (const std::size_t at = host.rfind('@'); at != std::string_view::npos) {
    user = host.substr(0, at);
    host.remove_prefix(at + 1);
  }
  if (user.empty() && !options.user.empty()) return {options.user, options.password};

  host =
      host.starts_with('[') ? host.substr(1, host.find(']') - 1) : host.substr(0, host.find(':'));
  return options.uses_netrc ? netrc_login(host, user) : Login();
}

}  // namespace

#ifdef BALLAST_WITHOUT_HTTP

std::expected<std::string, HttpError> http_get(const std::string& /*address*/,
                                               const HttpOptions& /*options*/) {
  constexpr int kNotBuiltIn = 4;  // libcurl's number for a feature that was left out.
  const std::string reason =
      "static builds have no HTTP client; use a Debian package or build from source";
  return std::unexpected(HttpError{kNotBuiltIn, "CurlNotBuiltIn (" + reason + ")", reason});
}

#else

namespace {

constexpr std::chrono::seconds kConnectLimit{15};

/// The reference's names, its spelling included, by libcurl's number.
constexpr auto kCurlCodeNames = std::to_array<std::pair<int, std::string_view> >({
    {1, "CurlUnspportedProtocol"},  {2, "CurlFailedInit"},          {3, "CurlUrlMalformat"},
    {4, "CurlUrlMalformatUser"},    {5, "CurlCouldntResolveProxy"}, {6, "CurlCouldntResolveHost"},
    {7, "CurlCouldntConnect"},      {8, "CurlFtpWeirdServerReply"}, {9, "CurlFtpAccessDenied"},
    {18, "CurlPartialFile"},        {22, "CurlHttpReturnedError"},  {23, "CurlWriteError"},
    {26, "CurlReadError"},          {27, "CurlOutOfMemory"},        {28, "CurlOperationTimeout"},
    {35, "CurlSSLConnectError"},    {47, "CurlTooManyRedirects"},   {51, "CurlSSLPeerCertificate"},
    {52, "CurlGotNothing"},         {55, "CurlSendError"},          {56, "CurlRecvError"},
    {58, "CurlSSLCertProblem"},     {59, "CurlSSLCipher"},          {60, "CurlSSLCACert"},
    {61, "CurlBadContentEncoding"}, {77, "CurlSSLCACertBadFile"},
});

std::string curl_code_name(CURLcode code) {
  const auto found = std::find_if(kCurlCodeNames.begin(), kCurlCodeNames.end(),
                                  [&](const auto& entry) { return entry.first == code; });
  return found == kCurlCodeNames.end() ? "Curl" + std::to_string(code) : std::string(found->second);
}

struct Body {
  std::string text;
  std::size_t most;
};

/// Nothing is taken, which ends the transfer, where it would be too much.
std::size_t append(char* data, std::size_t size, std::size_t count, void* target) {
  Body& body = *static_cast<Body*>(target);
  const std::size_t bytes = size * count;
  if (bytes > body.most - body.text.size()) return 0;
  body.text.append(data, bytes);
  return bytes;
}

/// Returns false if libcurl cannot restrict its trust to the certificate.
bool trust_only(CURL* handle, std::string certificate) {
  curl_blob blob{certificate.data(), certificate.size(), CURL_BLOB_COPY};
  if (curl_easy_setopt(handle, CURLOPT_CAINFO_BLOB, &blob) != CURLE_OK) return false;
  curl_easy_setopt(handle, CURLOPT_CAINFO, nullptr);
  curl_easy_setopt(handle, CURLOPT_CAPATH, nullptr);
  curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  return true;
}

/// libcurl's default is to verify the certificate and its name with the system's authorities.
void set_security(CURL* handle, const HttpOptions& options, bool has_password) {
  if (!options.ca_file.empty()) {
    curl_easy_setopt(handle, CURLOPT_CAINFO, options.ca_file.c_str());
    curl_easy_setopt(handle, CURLOPT_CAPATH, nullptr);
    if (options.any_host_name) curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  } else if (!has_password) {
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, 0L);
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  }
}

/// What ends the user part elsewhere: its name would be taken for the host's, and the rest of the
/// password be sent there.
std::string with_escaped_password(const std::string& url) {
  const auto password = password_in(url);
  if (!password) return url;
  std::string escaped;
  for (const char c : *password) {
    constexpr std::string_view kEnds = "/?#@";
    escaped += kEnds.find(c) == std::string_view::npos ? std::string(1, c)
                                                       : url_part(std::string_view(&c, 1));
  }
  return with_password(url, *password, escaped);
}

}  // namespace

std::expected<std::string, HttpError> http_get(const std::string& address,
                                               const HttpOptions& options) {
  const auto failed = [&](CURLcode code, std::string detail) {
    if (detail.empty()) detail = curl_easy_strerror(code);
    return std::unexpected<HttpError>(HttpError{code, curl_code_name(code), std::move(detail)});
  };
  const Login login = added_login(address, options);
  const bool has_password = password_in(address) || !login.password.empty();
  std::string url = with_escaped_password(address);
  if (has_password && authority_begin(url) == 0) url.insert(0, "https://");
  if (has_password && !lower_case(url).starts_with("https://"))
    return std::unexpected(HttpError{kNotEncrypted, "", ""});

  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle(curl_easy_init(),
                                                                   curl_easy_cleanup);
  if (!handle) return failed(CURLE_FAILED_INIT, {});
  Body body{{}, options.most_bytes};
  std::array<char, CURL_ERROR_SIZE> detail{};
  CURL* const curl = handle.get();
  curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(curl, CURLOPT_FAILONERROR, 1L);
  curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 0L);
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  const long timeout = options.timeout.count();
  const long connect_timeout = std::min(options.timeout, kConnectLimit).count();
  curl_easy_setopt(curl, CURLOPT_TIMEOUT, timeout);
  curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, connect_timeout);
  curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, detail.data());
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, append);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &body);
  set_security(curl, options, has_password);
  if (!login.user.empty() || !login.password.empty()) {
    curl_easy_setopt(curl, CURLOPT_USERNAME, login.user.c_str());
    curl_easy_setopt(curl, CURLOPT_PASSWORD, login.password.c_str());
  }

  CURLcode code = curl_easy_perform(curl);
  // A failed handshake sends nothing. The cluster's own certificate needs an attempt of its own,
  // because the authorities must never be trusted without the check of the name.
  const bool is_untrusted =
      code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE;
  if (is_untrusted && options.ca_file.empty() && !options.own_certificate.empty() &&
      trust_only(curl, options.own_certificate))
    code = curl_easy_perform(curl);
  if (code == CURLE_HTTP_RETURNED_ERROR) {
    long status = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    return std::unexpected(
        HttpError{code, curl_code_name(code), detail.data(), static_cast<int>(status)});
  }
  if (code != CURLE_OK) return failed(code, detail.data());
  return std::move(body.text);
}

#endif

std::string without_password(const std::string& url) {
  const auto password = password_in(url);
  return password ? with_password(url, *password, "***") : url;
}

bool sends_password(const std::string& url, const HttpOptions& options) {
  return password_in(url) || !added_login(url, options).password.empty();
}

std::string url_part(std::string_view name) {
  constexpr std::string_view kSafe =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  std::string part;
  for (const char c : name) {
    if (kSafe.find(c) != std::string_view::npos) {
      part += c;
    } else {
      part += fmt::format("%{:02X}", static_cast<unsigned>(static_cast<unsigned char>(c)));
    }
  }
  return part;
}

namespace {

/// The classes into which the reference's language sorts operating system errors.
std::string_view class_of(int error_number) {
  switch (error_number) {
    case ENOENT:
    case ENXIO:
    case ENODEV:
    case ECONNREFUSED:
      return "does not exist";
    case EACCES:
    case EPERM:
    case EROFS:
      return "permission denied";
    case EISDIR:
    case ENOTDIR:
      return "inappropriate type";
    case ENAMETOOLONG:
    case ELOOP:
    case EINVAL:
      return "invalid argument";
    case EMFILE:
    case ENFILE:
    case ENOSPC:
    case EDQUOT:
    case EFBIG:
      return "resource exhausted";
    case EBUSY:
    case ETXTBSY:
      return "resource busy";
    case EPIPE:
    case ECONNRESET:
      return "resource vanished";
    case EIO:
      return "hardware fault";
    default:
      return "failed";
  }
}

}  // namespace

std::string system_error_text(int error_number) {
  return fmt::format("{} ({})", class_of(error_number), std::strerror(error_number));
}

std::string file_error_text(const std::string& path, const FileError& error) {
  if (!error.cause.empty()) return fmt::format("{}: {}", path, error.cause);
  if (error.is_input)
    return fmt::format("{}: is an input of this run and cannot be overwritten", path);
  if (!error.is_directory)
    return fmt::format("{}: openFile: {}", path, system_error_text(error.error_number));
  return fmt::format("{}: openFile: {} (is a directory)", path, class_of(error.error_number));
}

}  // namespace ballast::ganeti
