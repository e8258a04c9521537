// SPDX-License-Identifier: BSD-2-Clause
// HTTP requests, and the errors of the operating system.
#pragma once

#include <chrono>
#include <expected>
#include <string>
#include <string_view>

#include "core/file.hpp"

namespace ballast::ganeti {

// One GET request, for the remote API and the monitoring daemons.

/// The longest answer of a master or a daemon, unless an option says otherwise.
inline constexpr std::size_t kMostAnswerBytes = 1'000'000'000;

struct HttpOptions {
  std::chrono::seconds timeout{60};  ///< for one request, connecting included
  /// The PEM file with the only certificates that are trusted. Without it, a request with a
  /// password trusts `own_certificate` and the system's authorities. Any other request verifies
  /// nothing, as in htools, because Ganeti signs its own certificates.
  std::string ca_file;
  std::string own_certificate;  ///< the local cluster's, in PEM format; it is valid for any host
  bool any_host_name = false;   ///< with ca_file: the certificate may be made out to any name
  std::size_t most_bytes = kMostAnswerBytes;  ///< of one answer; a longer one is refused
  std::string user;                           ///< empty: none but the URL's own
  std::string password;
  bool uses_netrc = false;  ///< the host's entry applies if neither the URL nor `user` has a login
};

/// The code of the error for a password and a URL without encryption. libcurl has no such number.
inline constexpr int kNotEncrypted = -1;

struct HttpError {
  int code = 0;        ///< libcurl's number
  std::string name;    ///< the reference's name for it: "CurlCouldntConnect"
  std::string detail;  ///< libcurl's own words
  int status = 0;      ///< the HTTP status, if the server answered with an error
};

/// The body, whatever it holds. A status of 400 or more is an error, a redirect is not followed.
/// Only http and https. A password is sent only over https, to a verified server. A URL without a
/// scheme means https if there is a password, and otherwise http.
std::expected<std::string, HttpError> http_get(const std::string& url, const HttpOptions& options);

/// The address without the password of its user part, fit for a message.
std::string without_password(const std::string& url);

/// Whether a request would carry a password: the URL's own, else that of `options`, else one of
/// ~/.netrc for the host. (A user that the URL names alone is looked up there, too.)
bool sends_password(const std::string& url, const HttpOptions& options);

/// A name as one part of a URL's path.
std::string url_part(std::string_view name);

// The reference's words for errors of the operating system.

/// "does not exist (No such file or directory)"
std::string system_error_text(int error_number);

/// "PATH: openFile: does not exist (No such file or directory)"
std::string file_error_text(const std::string& path, const FileError& error);

}  // namespace ballast::ganeti
