// SPDX-License-Identifier: BSD-2-Clause
#include <doctest/doctest.h>

#include "operators/rules/catalogue.hpp"
#include "operators/rules/reading.hpp"

using namespace ballast::operators;
using namespace ballast::operators::server_settings;

TEST_CASE("fdbserver takes only whole sizes with its own units") {
  CHECK(read_size(Server::Fdbserver, "2GiB") == 2147483648.0);
  CHECK(read_size(Server::Fdbserver, "2GB") == 2e9);
  CHECK(read_size(Server::Fdbserver, "3", "MiB") == 3145728.0);
  for (const char* text : {"3", "12.5GiB", "8Gi", "8G", "8gib", "8 GiB", "1PiB", "GiB", "1iB", ""})
    CHECK_MESSAGE(!read_size(Server::Fdbserver, text), text);
}

TEST_CASE("PD and TiKV read every size in powers of 1024") {
  for (const char* text : {"1.5GB", "1.5 GiB", "1536M", "1610612736"}) {
    CHECK_MESSAGE(read_size(Server::Pd, text) == 1610612736.0, text);
    CHECK_MESSAGE(read_size(Server::Tikv, text) == 1610612736.0, text);
  }
  for (const char* text : {"1gb", "1Gi"}) {
    CHECK_MESSAGE(read_size(Server::Pd, text) == 1073741824.0, text);
    CHECK_MESSAGE(!read_size(Server::Tikv, text), text);
  }
  CHECK(read_size(Server::Tikv, "1e3KB") == 1024000.0);
  for (const char* text : {"1e3KB", "1.GB", ".5GB", "-1", "1,5GB", "1  GB", ""})
    CHECK_MESSAGE(!read_size(Server::Pd, text), text);
}

TEST_CASE("Go and TiKV have different durations") {
  for (const Server server : {Server::Pd, Server::Tikv}) {
    CHECK(read_duration(server, "1h30m") == 5400.0);
    CHECK(read_duration(server, "1.5s") == 1.5);
    CHECK(read_duration(server, "1m500ms") == 60.5);
    for (const char* text : {"10", "s", "1w", "1S", "1sec"})
      CHECK_MESSAGE(!read_duration(server, text), text);
  }
  for (const char* text : {"0", "-5s", "30m1h", "10ns"}) {
    CHECK_MESSAGE(read_duration(Server::Pd, text), text);
    CHECK_MESSAGE(!read_duration(Server::Tikv, text), text);
  }
  for (const char* text : {"1d", "1h 30m", "1e3s"}) {
    CHECK_MESSAGE(!read_duration(Server::Pd, text), text);
    CHECK_MESSAGE(read_duration(Server::Tikv, text), text);
  }
}

TEST_CASE("a leading number keeps the rest of its text") {
  CHECK(leading_integer("5e6", 0).value().rest == "e6");
  CHECK(leading_integer("010", 0).value().value == 8);
  CHECK(leading_integer("0x10", 0).value().value == 16);
  CHECK(!leading_integer("99999999999999999999", 10));
  CHECK(leading_decimal("+5e6x").value().value == 5e6);
  CHECK(!leading_decimal("nan"));
}

TEST_CASE("a tag is a release if it starts with three numbers") {
  CHECK(release_of("v8.5.1") == Release{8, 5, 1});
  CHECK(release_of("7.1.26-rc1") == Release{7, 1, 26});
  for (const char* tag : {"latest", "v8.5", "release-6.5", "8.5.x", ""})
    CHECK_MESSAGE(!release_of(tag), tag);
}

TEST_CASE("a span of releases includes its start and excludes its end") {
  CHECK(is_within({6, 5, 0}, "..6.5.1 7.1.0.."));
  CHECK(!is_within({6, 5, 1}, "..6.5.1 7.1.0.."));
  CHECK(is_within({7, 1, 0}, "..6.5.1 7.1.0.."));
}
