// SPDX-License-Identifier: BSD-2-Clause
#include "core/notations.hpp"

#include <doctest/doctest.h>

#include <ostream>

namespace ballast {

TEST_CASE("go_duration_ns follows time.ParseDuration") {
  CHECK(go_duration_ns("1h30m") == 5400e9);
  CHECK(go_duration_ns("-.5s") == -5e8);
  CHECK(go_duration_ns("2\u00b5s1ns") == 2001.0);
  CHECK(go_duration_ns("+0") == 0.0);
  for (const char* text : {"", "-", "5", "1m30", "s", "1d", "1e3s", "1.2.3s", "2562048h"})
    CHECK_FALSE(go_duration_ns(text).has_value());
}

TEST_CASE("split_version separates the numbers from a suffix") {
  const VersionParts alpha = split_version("v1.7.2-alpha.13").value();
  CHECK(alpha.numbers == std::array{1, 7, 2});
  CHECK(alpha.suffix == "-alpha.13");
  CHECK_FALSE(split_version("2.34").value().has_patch);
  for (const char* text : {"", "v", "7", "7.1.", "7.1.x", "1.2.3.4", "1.-2.3", "1.99999999999"})
    CHECK_FALSE(split_version(text).has_value());
}

TEST_CASE("split_image_name takes neither a port nor a digest for the tag") {
  const ImageName name = split_image_name("registry:5000/tikv:v8.5.2@sha256:ab");
  CHECK(name.repository == "registry:5000/tikv");
  CHECK(name.tag == "v8.5.2");
  CHECK(name.digest == "sha256:ab");
  CHECK_FALSE(split_image_name("registry:5000/tikv@sha256:ab").tag.has_value());
}

TEST_CASE("split_image_name takes no part of the credentials for the name") {
  for (const std::string credentials : {"robot:secret@", "robot:a/b@c:d@", "token@"}) {
    for (const std::string digest : {"", "@sha256:ab"}) {
      const std::string image = credentials + "registry:5000/tikv:v8.5.2" + digest;
      const ImageName name = split_image_name(image);
      CHECK(name.credentials == credentials);
      CHECK(name.repository == "registry:5000/tikv");
      CHECK(name.tag == "v8.5.2");
    }
  }
  CHECK_FALSE(split_image_name("robot:secret@registry/tikv").tag.has_value());
  CHECK(split_image_name("pingcap/tikv@sha256").credentials.empty());
  CHECK(split_image_name("pingcap/tikv:v8.5.2@${DIGEST}").credentials.empty());
}

}  // namespace ballast
