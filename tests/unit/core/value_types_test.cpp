// SPDX-License-Identifier: BSD-2-Clause
#include "core/value_types.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <string>
#include <type_traits>

namespace ballast {
namespace {

static_assert(!fmt::is_formattable<FreeText>::value);
static_assert(!std::is_convertible_v<FreeText, std::string>);
static_assert(!std::is_convertible_v<FreeText, std::string_view>);

bool is_shown(const std::string& path, const Value& value) {
  return !has_free_text(classified(path, value));
}

TEST_CASE("a value is free text unless its spelling or its field gives it a type") {
  CHECK(is_shown("spec.tidb.config.log.level", "warn"));
  CHECK(is_shown("spec.tidb.env[LIMIT].value", "512Mi"));
  CHECK(is_shown("spec.tikv.storageClassName", "local-nvme"));
  CHECK(is_shown("spec.tikv.baseImage", "example.org:5000/db/tikv"));
  CHECK_FALSE(is_shown("spec.tidb.env[LOGIN].value", "local-nvme"));
  CHECK_FALSE(is_shown("spec.tikv.storageClassName", "app:made-up@db"));
}

TEST_CASE("a long number is shown as a setting, but not as a password") {
  CHECK(is_shown("spec.tidb.config.token-limit", 100000));
  CHECK(is_shown("spec.processes.log.customParameters", ValueList{"knob_a=123456"}));
  CHECK_FALSE(is_shown("spec.tidb.config.sink.password", 123456));
  CHECK_FALSE(is_shown("spec.tidb.config.security.access-key", 8675309));
  CHECK_FALSE(is_shown("spec.tidb.env[DB_PASSWORD].value", "8675309k"));
  CHECK_FALSE(is_shown("spec.tidb.env[PIN].value", "123456"));
  CHECK_FALSE(is_shown("spec.processes.log.customParameters", ValueList{"tls_password=123456"}));
}

TEST_CASE("the items of a list are classified one by one") {
  CHECK(classified("spec.args", ValueList{"true", "made-up"}) ==
        Value(ValueList{"true", FreeText("made-up")}));
}

TEST_CASE("a certificate is public unless a key comes with it") {
  const std::string certificate = "-----BEGIN CERTIFICATE-----\nb2xk\n-----END CERTIFICATE-----\n";
  CHECK(is_shown("spec.trustedCAs", ValueList{certificate}));
  CHECK_FALSE(is_shown("spec.trustedCAs", ValueList{certificate + "-----BEGIN KEY-----\na2V5\n"}));
}

TEST_CASE("a message quotes a misspelled amount, but no other text") {
  CHECK(about_value("10Gb", "expected a quantity") == "\"10Gb\": expected a quantity");
  CHECK(about_value("made-up", "expected a quantity") == "expected a quantity");
  CHECK(quoted_value("12345678") == "a string");
  CHECK(quoted_value("${HOST}") == "\"${HOST}\"");
  CHECK(quoted_value("--password=made-up --host=${HOST}") == "a string");
}

}  // namespace
}  // namespace ballast
