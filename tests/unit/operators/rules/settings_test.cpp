// SPDX-License-Identifier: BSD-2-Clause
#include "operators/rules/settings.hpp"

#include <doctest/doctest.h>

#include <array>

#include "core/collect.hpp"
#include "doc/toml.hpp"

using namespace ballast;
using namespace ballast::operators;

namespace {

Configuration configured(Server server, const char* version, std::string_view toml = "") {
  return {server, version, doc::parse_toml(toml).value()};
}

/// One line for each finding.
std::string findings(const Configuration& before, const Configuration& after) {
  return joined(compare_settings(before, after), "\n", [](const SettingFinding& finding) {
    constexpr std::array kWords{"default", "tuning",   "unusual",   "ignored",
                                "misread", "rejected", "sensitive", "unknown"};
    return fmt::format("{} {}: {}", kWords.at(static_cast<std::size_t>(finding.judgement)),
                       finding.name, finding.text);
  });
}

std::string edit(Server server, const char* version, const char* before, const char* after) {
  return findings(configured(server, version, before), configured(server, version, after));
}

std::string upgrade(Server server, const char* from, const char* to, const char* toml) {
  return findings(configured(server, from, toml), configured(server, to, toml));
}

std::string fdb(const char* toml, const char* version = "7.3.63") {
  return edit(Server::Fdbserver, version, "", toml);
}
std::string pd(const char* toml) { return edit(Server::Pd, "v8.5.1", "", toml); }
std::string tikv(const char* toml) { return edit(Server::Tikv, "v8.5.1", "", toml); }
std::string tidb(const char* toml) { return edit(Server::Tidb, "v8.5.1", "", toml); }

/// The judgement of the last finding.
std::string last_word(const std::string& lines) {
  const std::string line = lines.substr(lines.rfind('\n') + 1);
  return line.substr(0, line.find(' '));
}

/// The last judgement of an edit of a store whose container has no limits.
std::string restart(const std::string& before, const std::string& after) {
  return last_word(edit(Server::Tikv, "v8.5.5", before.c_str(), after.c_str()));
}

Configuration store(const char* toml, std::int64_t cpu_milli, std::int64_t memory_gib = 0,
                    const char* version = "v8.5.5") {
  return {Server::Tikv, version, doc::parse_toml(toml).value(), cpu_milli, memory_gib << 30};
}

}  // namespace

TEST_CASE("fdbserver exits on a size that it cannot parse, and on an unknown option") {
  CHECK(fdb("cache-memory = '12.5GiB'") ==
        "rejected cache-memory: fdbserver takes a size only as a whole number with a unit; write "
        "12800MiB");
  CHECK(fdb("memory = '8Gi'").ends_with("write 8GiB"));
  CHECK(fdb("max_outstanding = '9'") ==
        "rejected max_outstanding: fdbserver 7.3.63 has no such setting, and exits; write "
        "knob_max_outstanding");
  CHECK(last_word(fdb("crash = 'true'")) == "rejected");
}

TEST_CASE("a knob with a wrong name or number does not stop fdbserver") {
  const char* knob = "knob_fetch_keys_parallelism_bytes = '5e6'";
  CHECK(fdb(knob).ends_with(": fdbserver ignores the value 5e6; write 5000000"));
  CHECK(fdb(knob, "7.1.57").ends_with(": fdbserver 7.1 reads 5e6 as 5; write 5000000"));
  CHECK(last_word(fdb("knob_max_outstanding = '3000000000'")) == "ignored");
  CHECK(fdb("knob_max_outstandin = '9'").ends_with("the closest name is knob_max_outstanding"));
  CHECK(last_word(fdb("knob_tlog_timeout = '5e-1'")) == "tuning");
}

TEST_CASE("fdbserver takes hyphens for underscores from 7.1 on") {
  CHECK(last_word(edit(Server::Fdbserver, "7.1.57", "knob_max_outstanding = '256'",
                       "knob-max-outstanding = '256'")) == "default");
  CHECK(last_word(fdb("cache-memory = '1GiB'", "6.3.25")) == "rejected");
  CHECK(last_word(fdb("knob_max-outstanding = '256'", "6.3.25")) == "ignored");
  CHECK(last_word(fdb("locality_disk-id = 'a'", "6.3.25")) == "sensitive");
}

TEST_CASE("a variable hides a number, but not the role of a setting") {
  CHECK(last_word(fdb("memory = '$LIMIT'")) == "unknown");
  CHECK(last_word(fdb("locality_data_hall = '$HALL'")) == "sensitive");
}

TEST_CASE("the memory of fdbserver must exceed its cache") {
  CHECK(fdb("cache_memory = '8GiB'")
            .ends_with("rejected cache_memory: fdbserver needs memory (8GiB by default) to be "
                       "greater than cache_memory (8GiB)"));
  CHECK(last_word(fdb("memory = '2GiB'")) == "rejected");
  CHECK(last_word(fdb("memory = '2GiB'\nknob_page_cache_4k = '1000000000'")) == "tuning");
  CHECK(last_word(fdb("memory = '0'")) == "unusual");
}

TEST_CASE("a wrong type is rejected with the right spelling") {
  CHECK(edit(Server::Pd, "v8.5.1", "lease = 5", "lease = '5'") ==
        "rejected lease: PD takes only a whole number; write 5");
  CHECK(pd("schedule.tolerant-size-ratio = 5").ends_with("decimal point; write 5.0"));
  CHECK(pd("replication.location-labels = 'zone'").ends_with("write [\"zone\"]"));
  CHECK(last_word(tikv("gc.ratio-threshold = 2")) == "tuning");
  CHECK(last_word(tikv("storage.block-cache.capacity = '8Gi'")) == "rejected");
  CHECK(last_word(tikv("rocksdb.defaultcf.compression-per-level = ['no']")) == "rejected");
  CHECK(last_word(tikv("log = 'info'")) == "rejected");
  CHECK(last_word(tidb("lease = 45")) == "rejected");
  CHECK(last_word(tidb("lease = '45'")) == "default");
  CHECK(last_word(pd("auto-compaction-retention = 'long'")) == "rejected");
  CHECK(last_word(tikv("pessimistic-txn.wait-for-lock-timeout = 1000")) == "default");
}

TEST_CASE("bounds, words and combinations follow the server's own validation") {
  CHECK(tidb("index-limit = 8") == "rejected index-limit: TiDB takes only a value of at least 64");
  CHECK(last_word(tikv("log.level = 'loud'")) == "rejected");
  CHECK(last_word(tikv("log.level = 'WARN'")) == "tuning");
  CHECK(last_word(tikv("raftstore.raft-base-tick-interval = '500ms'")) == "rejected");
  CHECK(last_word(tikv("storage.api-version = 2")) == "rejected");
  CHECK(last_word(pd("pd-server.gc-tuner-threshold = 0.95")) == "ignored");
}

TEST_CASE("an unknown key is ignored, with the likely correction") {
  CHECK(tikv("reserve-space = '1GB'").ends_with("the closest name is storage.reserve-space"));
  CHECK(tikv("Log.level = 'warn'").ends_with("write log.level"));
  CHECK(pd("'log.level' = 'warn'").ends_with("write nested keys"));
  CHECK(last_word(pd("Log.level = 'warn'")) == "tuning");
  CHECK(last_word(tikv("server.labels.'example.com/rack' = 'a'")) == "sensitive");
}

TEST_CASE("an edit without effect is a default") {
  CHECK(tikv("storage.reserve-space = '5120MB'") ==
        "default storage.reserve-space: the value is the default");
  CHECK(last_word(edit(Server::Pd, "v8.5.1", "replication.max-replicas = 3", "")) == "default");
  CHECK(last_word(edit(Server::Pd, "v8.5.1", "lease = '9'", "")) == "default");
  CHECK(last_word(pd("schedule.max-store-down-time = '0s'")) == "default");
  CHECK(findings(configured(Server::Tidb, "v8.5.1", "run-ddl = false"),
                 configured(Server::Tidb, "v8.5.1", "instance.tidb_enable_ddl = false")) ==
        "default instance.tidb_enable_ddl: the new value means the same as the old one\n"
        "default run-ddl: the value stays the same without this setting");
}

TEST_CASE("a return to the default has an effect") {
  const char* five = "replication.max-replicas = 5";
  CHECK(last_word(edit(Server::Pd, "v8.5.1", five, "")) == "sensitive");
  CHECK(last_word(edit(Server::Pd, "v8.5.1", five, "replication.max-replicas = 3")) == "sensitive");
  CHECK(edit(Server::Tidb, "v8.5.1", "token-limit = 2000", "") ==
        "tuning token-limit: the value returns to the default of 1000");
}

TEST_CASE("zero and distant values are unusual, unless zero has a meaning") {
  CHECK(last_word(pd("schedule.replica-schedule-limit = 0")) == "unusual");
  CHECK(last_word(pd("schedule.max-store-down-time = '30s'")) == "unusual");
  CHECK(last_word(tikv("server.grpc-concurrency = 5000")) == "unusual");
  CHECK(last_word(tikv("server.grpc-concurrency = 6")) == "tuning");
  CHECK(last_word(tikv("storage.reserve-space = '0MB'")) == "tuning");
  CHECK(last_word(tikv("rocksdb.defaultcf.compaction-pri = 0")) == "tuning");
  CHECK(last_word(fdb("knob_rocksdb_disable_wal_experimental = '1'", "7.1.57")) == "sensitive");
}

TEST_CASE("a fault that the old configuration has is not reported again") {
  const char* faults = "lease = '5'\nleas = 5\nschedule.low-space-ratio = 0.5";
  CHECK(upgrade(Server::Pd, "v8.1.0", "v8.5.1", faults).empty());
  CHECK(last_word(edit(Server::Pd, "v8.5.1", "leas = 5", "leas = 6")) == "ignored");
}

TEST_CASE("an upgrade reports the settings that it removes, renames or rejects") {
  CHECK(upgrade(Server::Tidb, "v5.4.3", "v6.5.0", "mem-quota-query = 1000")
            .ends_with("use the system variable tidb_mem_quota_query instead"));
  CHECK(upgrade(Server::Tikv, "v4.0.16", "v5.4.3", "raftstore.sync-log = false") ==
        "ignored raftstore.sync-log: TiKV 5.4.3 no longer has this setting, and ignores it");
  CHECK(upgrade(Server::Tidb, "v5.4.3", "v6.5.0", "log.slow-threshold = 500")
            .ends_with("deprecated; use instance.tidb_slow_log_threshold instead"));
  CHECK(last_word(upgrade(Server::Pd, "v7.5.0", "v8.5.5", "pd-server.trace-region-flow = true")) ==
        "rejected");
  CHECK(upgrade(Server::Tidb, "v6.5.0", "v8.5.1", "token-limit = 2000").empty());
}

TEST_CASE("a release outside the tables is unknown") {
  CHECK(last_word(upgrade(Server::Pd, "v8.5.1", "v9.0.0", "lease = 9")) == "unknown");
  CHECK(last_word(edit(Server::Pd, "nightly", "", "lease = 9")) == "unknown");
  CHECK(upgrade(Server::Pd, "nightly", "nightly", "lease = 9").empty());
  CHECK(last_word(edit(Server::Pd, "v8.5.99", "", "lease = 9")) == "tuning");
  CHECK(last_word(edit(Server::Pd, "v8.5.99", "", "brand-new = 9")) == "unknown");
}

TEST_CASE("a value that every known release rejects is rejected in an unknown one") {
  const char* lots = "storage.block-cache.capacity = 'lots'";
  CHECK(last_word(edit(Server::Tikv, "v9.0.0", "", lots)) == "rejected");
  CHECK(last_word(fdb("memory = '8Gi'", "8.0.0")) == "rejected");
  CHECK(upgrade(Server::Tikv, "v9.0.0", "v9.0.1", lots).empty());
  CHECK(last_word(fdb("brand_new = '1'", "8.0.0")) == "unknown");
  CHECK(last_word(edit(Server::Tikv, "v9.0.0", "", "raftstore.raft-entry-max-size = '4GB'")) ==
        "unknown");
}

TEST_CASE("a misspelling stays a fault in a later patch release") {
  CHECK(last_word(edit(Server::Tikv, "v8.5.99", "", "storage.reserve_space = '1GB'")) == "ignored");
}

TEST_CASE("fdbserver 7.1 misreads a knob if it drops the magnitude") {
  for (const char* knob :
       {"knob_storage_hard_limit_bytes = '3GiB'", "knob_storage_hard_limit_bytes = '3e9'",
        "knob_storage_hard_limit_bytes = '3,000,000'", "knob_tlog_timeout = '500ms'"}) {
    INFO(std::string(knob));
    CHECK(last_word(fdb(knob, "7.1.57")) == "misread");
    CHECK(last_word(fdb(knob)) == "ignored");
    CHECK(upgrade(Server::Fdbserver, "7.1.57", "7.1.67", knob).empty());
    CHECK(last_word(upgrade(Server::Fdbserver, "6.3.25", "7.1.67", knob)) == "misread");
  }
  CHECK(last_word(fdb("knob_max_outstanding = '64.5'", "7.1.57")) == "ignored");
  CHECK(last_word(fdb("knob_tlog_timeout = '2s'", "7.1.57")) == "ignored");
}

TEST_CASE("a server misreads a number that lacks its unit, or that cannot be negative") {
  CHECK(tikv("storage.block-cache.capacity = 16") ==
        "misread storage.block-cache.capacity: TiKV reads 16 as 16 bytes; write the unit");
  for (const std::string& found :
       {fdb("cache_memory = '4'"), fdb("memory = '17179869184'"), pd("quota-backend-bytes = 8"),
        pd("schedule.leader-schedule-limit = -1"), tidb("tikv-client.copr-req-timeout = 120"),
        tikv("rocksdb.defaultcf.write-buffer-size = '256'"),
        tikv("pessimistic-txn.wait-for-lock-timeout = 3")})
    CHECK_MESSAGE(last_word(found) == "misread", found);
  for (const std::string& found :
       {fdb("cache_memory = '4096'"), tidb("lease = '90'"),
        tikv("storage.block-cache.capacity = 1073741824"),
        tikv("rocksdb.defaultcf.block-size = 4096"), tikv("storage.reserve-space = 0"),
        tikv("rocksdb.max-open-files = -1")})
    CHECK_MESSAGE(last_word(found) == "tuning", found);
}

TEST_CASE("advised values and more capacity are not unusual") {
  for (const std::string& found :
       {tikv("raftdb.max-open-files = 256"), tikv("rocksdb.rate-bytes-per-sec = '200M'"),
        tikv("rocksdb.defaultcf.titan.min-blob-size = '1KB'"),
        tikv("pessimistic-txn.in-memory-peer-size-limit = '32MiB'"),
        tidb("tikv-client.copr-cache.admission-min-process-ms = 0"), tidb("token-limit = 20000"),
        fdb("memory = '96GiB'")})
    CHECK_MESSAGE(last_word(found) == "tuning", found);
  CHECK(last_word(tikv("raftdb.max-open-files = 16")) == "unusual");
  CHECK(last_word(fdb("memory = '16TiB'")) == "unusual");
}

TEST_CASE("the CPU limit bounds the thread pools of TiKV") {
  const char* pool = "storage.scheduler-worker-pool-size = 8";
  CHECK(findings(store(pool, 8000), store(pool, 7500))
            .ends_with("(8) to be at most the larger of 4 and the CPU limit (7.5)"));
  CHECK(last_word(findings(store("", 4000), store(pool, 4000))) == "rejected");
  CHECK(findings(store(pool, 16000), store(pool, 8000)).empty());
  CHECK(last_word(findings(store(pool, 8000), store(pool, 0))) == "unknown");
  CHECK(last_word(findings(store(pool, 0), store(pool, 4000))) == "rejected");
  SUBCASE("a fault is inherited unless it grows") {
    CHECK(findings(store(pool, 5000), store(pool, 6000)).empty());
    CHECK(last_word(findings(store(pool, 6000), store(pool, 5000))) == "rejected");
  }
  SUBCASE("the bound depends on the release") {
    CHECK(last_word(findings(store(pool, 4000, 0, "v5.4.3"), store(pool, 4000))) == "rejected");
    CHECK(last_word(findings(store("", 0, 0, "v6.5.0"), store("", 500, 0, "v6.5.0"))) ==
          "rejected");
    CHECK(findings(store("", 0), store("", 200)).empty());
    CHECK(last_word(findings(store("", 0), store("", 100))) == "rejected");
    CHECK(last_word(findings(store(pool, 8000, 0, "v9.0.0"), store(pool, 4000, 0, "v9.0.0"))) ==
          "unknown");
  }
}

TEST_CASE("the limits decide the defaults that TiKV computes") {
  const char* own = "memory-usage-limit = '24GB'";
  CHECK(findings(store(own, 0, 32), store(own, 0, 64)).find("0.45 times") != std::string::npos);
  CHECK(findings(store(own, 0, 32), store(own, 0, 53)).empty());
  CHECK(findings(store(own, 0, 32), store(own, 0, 24)).empty());
  CHECK(last_word(findings(store(own, 0, 32), store(own, 0, 16))) == "rejected");
  const char* both = "memory-usage-limit = '24GB'\nstorage.block-cache.capacity = '12GB'";
  CHECK(findings(store(both, 0, 32), store(both, 0, 64)).empty());
  const char* threads = "readpool.unified.min-thread-count = 8";
  CHECK(findings(store(threads, 16000), store(threads, 10000)).empty());
  CHECK(last_word(findings(store(threads, 16000), store(threads, 8000))) == "rejected");
}

TEST_CASE("TiKV rejects combinations in which a default takes part") {
  for (const char* toml :
       {"raftstore.raft-store-max-leader-lease = '9500ms'",
        "raftstore.raft-min-election-timeout-ticks = 20", "coprocessor.region-max-keys = 1440000",
        "rocksdb.writecf.ribbon-filter-above-level = 1", "readpool.storage.high-concurrency = 0",
        "resource-metering.precision = '100ms'",
        "coprocessor = {enable-region-bucket = true, region-bucket-size = '300MB'}"})
    CHECK_MESSAGE(last_word(tikv(toml)) == "rejected", std::string(toml));
}

TEST_CASE("only a store with data depends on its previous settings") {
  const char* off = "rocksdb.titan.enabled = false";
  for (const auto& [from, to] : {std::pair{"rocksdb.titan.enabled = true", off},
                                 {"", "raftstore.raftdb-path = '/raft'"},
                                 {"", "coprocessor.region-split-size = '512MB'"}}) {
    Configuration before = store(from, 0);
    CHECK(last_word(findings(before, store(to, 0))) == "rejected");
    before.is_sibling = true;
    CHECK(last_word(findings(before, store(to, 0))) != "rejected");
  }
  const char* drained =
      "rocksdb = {titan.enabled = true, defaultcf.titan.blob-run-mode = 'fallback'}";
  CHECK(last_word(findings(store(drained, 0), store(off, 0))) == "sensitive");
  CHECK(last_word(tikv("raftstore.raftdb-path = '/var/lib/tikv/raft'")) == "sensitive");
  const char* small = "coprocessor.region-max-size = '144MB'";
  CHECK(last_word(upgrade(Server::Tikv, "v8.1.0", "v8.5.2", small)) == "rejected");
  CHECK(upgrade(Server::Tikv, "v8.1.0", "v8.5.3", small).empty());
}

TEST_CASE("a store keeps the limits of its Regions") {
  CHECK(restart("", "coprocessor.region-max-keys = 1440000") == "rejected");
  CHECK(restart("", "coprocessor.region-split-keys = 4000000") == "rejected");
  CHECK(restart("", "coprocessor.region-max-keys = 4000000") == "tuning");
  // The maximum is 192 MiB or 384 MiB, depending on the settings with which the store began.
  CHECK(restart("coprocessor.region-split-size = '128MB'",
                "coprocessor.region-split-size = '300MB'") == "unknown");
}

TEST_CASE("a relation with an unknown value is open if the edit touches it") {
  const auto beside_variable = [](const char* toml) {
    return last_word(edit(Server::Fdbserver, "7.3.63", "memory = '$LIMIT'", toml));
  };
  CHECK(beside_variable("memory = '$LIMIT'\ncache_memory = '4GiB'") == "unknown");
  CHECK(beside_variable("memory = '$LIMIT'\nknob_max_outstanding = '128'") == "tuning");
}

TEST_CASE("without limits, a relation is open only if the node decides it") {
  const std::string pool = "storage.scheduler-worker-pool-size = ";
  CHECK(restart("", pool + "4") == "tuning");
  CHECK(restart("", pool + "8") == "unknown");
  CHECK(restart(pool + "8", pool + "12") == "unknown");
  CHECK(restart(pool + "12", pool + "8") == "tuning");
  CHECK(restart("", "raftstore.apply-pool-size = 4") == "tuning");
  CHECK(restart("", "memory-usage-limit = '24GB'") == "unknown");
  CHECK(
      upgrade(Server::Tikv, "v6.1.0", "v8.5.5", "readpool.unified.max-thread-count = 16").empty());
}

TEST_CASE("a higher need for file descriptors is open") {
  const char* few = "rocksdb.max-open-files = 256\nraftdb.max-open-files = 256";
  CHECK(edit(Server::Tikv, "v8.5.5", few, "").find("(123880 with Titan)") != std::string::npos);
  CHECK(edit(Server::Tikv, "v7.5.0", few, "").find("(82920)") != std::string::npos);
  CHECK(restart(few, "") == "unknown");
  CHECK(restart("", few) == "tuning");
  CHECK(restart("", "rocksdb.titan.enabled = true") == "unknown");
  CHECK(restart("", "rocksdb.max-open-files = 256\nraftdb.max-open-files = 50000") == "tuning");
}

TEST_CASE("a store cannot drop levels or leave its blob files behind") {
  for (const std::string family : {"default", "write", "lock", "raft"}) {
    CHECK(restart("", "rocksdb." + family + "cf.num-levels = 4") == "rejected");
    CHECK(restart("", "rocksdb." + family + "cf.num-levels = 8") == "sensitive");
  }
  CHECK(restart("", "raftdb.defaultcf.num-levels = 4") == "sensitive");
  const std::string moved = "rocksdb.titan.dirname = '/var/lib/tikv/blobs'\n";
  const std::string titan = "rocksdb.titan.enabled = ";
  CHECK(restart(titan + "true", moved + titan + "true") == "rejected");
  CHECK(restart(titan + "false", moved + titan + "false") == "sensitive");
  CHECK(restart("", moved) == "unknown");
}

TEST_CASE("TiKV rejects a malformed label") {
  for (const std::string label :
       {"rack = 'rack 1'", "rack = 'a:b'", "'my rack' = 'a'", "rack- = 'a'", "'' = 'a'"})
    CHECK_MESSAGE(restart("", "server.labels." + label) == "rejected", label);
  CHECK(restart("", "server.labels = {'$mode' = '', rack = '-a/1'}") == "sensitive");
}

TEST_CASE("an encrypted store needs its master key") {
  const std::string table = "[security.encryption]\n";
  const std::string on = table + "data-encryption-method = 'aes256-ctr'\n";
  const std::string key = "master-key = {type = 'file', path = '/keys/a'}\n";
  const std::string other = "master-key = {type = 'file', path = '/keys/b'}\n";
  const auto mounted = [](const std::string& from, const std::string& to,
                          const char* path = "/keys/") {
    Configuration after = store(to.c_str(), 0);
    after.mounts = std::vector<std::string>{"/var/lib/tikv", path};
    return last_word(findings(store(from.c_str(), 0), after));
  };
  CHECK(mounted("", on) == "rejected");
  CHECK(mounted("", on + key) == "sensitive");
  CHECK(mounted("", on + key, "/keys/a") == "sensitive");
  CHECK(mounted("", on + key, "/key") == "rejected");
  CHECK(restart("", on + key) == "unknown");
  CHECK(mounted(on + key, "") == "rejected");
  CHECK(mounted(on + key, table + key) == "sensitive");
  CHECK(mounted(on + key, table + "previous-" + key) == "sensitive");
  CHECK(mounted(on + key, on + other) == "rejected");
  CHECK(mounted(on + key, on + other + "previous-" + key) == "sensitive");
}

TEST_CASE("any Titan setting of the write column family resets its mode, which TiKV rejects") {
  const std::string ratio = "[rocksdb.writecf.titan]\ndiscardable-ratio = 0.4\n";
  CHECK(restart("", ratio) == "rejected");
  CHECK(restart("", ratio + "blob-run-mode = 'read-only'") == "tuning");
  CHECK(last_word(upgrade(Server::Tikv, "v7.5.0", "v8.5.5", ratio.c_str())) == "rejected");
}

TEST_CASE("TiKV fails on empty pools and queues, and on numbers out of range") {
  for (const std::string toml : {"backup.io-thread-size = 0", "rocksdb.max-background-jobs = -2",
                                 "raftstore.messages-per-tick = 0",
                                 "server.grpc-memory-pool-quota = '73786976294838206456B'"})
    CHECK_MESSAGE(restart("", toml) == "rejected", toml);
}

TEST_CASE("TiKV never validates the settings of load-based splits") {
  CHECK(restart("", "split.qps-threshold = 0") == "tuning");
}

TEST_CASE("a misread size is only unusual if clients do not depend on it") {
  CHECK(restart("", "rocksdb.raftcf.block-cache-size = 3") == "unusual");
  CHECK(restart("", "rocksdb.writecf.write-buffer-size = 3") == "misread");
}

TEST_CASE("size_of reads a size as its server does") {
  CHECK(size_of(configured(Server::Fdbserver, "7.3.63"), "memory") == std::int64_t{8} << 30);
  CHECK(size_of(configured(Server::Fdbserver, "7.3.63", "cache-memory = '3'"), "cache_memory") ==
        3 << 20);
  CHECK(size_of(configured(Server::Fdbserver, "7.3.63", "knob_page_cache_4k = '4096'"),
                "cache_memory") == 4096);
  CHECK(!size_of(configured(Server::Fdbserver, "7.3.63", "memory = '8Gi'"), "memory"));
  const char* reserve = "storage.reserve-space";
  CHECK(size_of(configured(Server::Tikv, "v8.5.1"), reserve) == std::int64_t{5} << 30);
  CHECK(size_of(configured(Server::Tikv, "latest", "storage.reserve-space = '1KB'"), reserve) ==
        1024);
  CHECK(!size_of(configured(Server::Tikv, "latest"), reserve));
  CHECK(!size_of(configured(Server::Tikv, "v8.5.1"), "storage.block-cache.capacity"));
}

TEST_CASE("upgrade_path follows the documented paths") {
  CHECK(upgrade_path(Server::Tidb, "v6.5.3", "v8.5.1").path == UpgradePath::Documented);
  CHECK(upgrade_path(Server::Tidb, "v5.4.3", "v8.5.1").text ==
        "TiDB does not document a direct upgrade from 5.4 to 8.5; upgrade to 8.1 first");
  CHECK(upgrade_path(Server::Tidb, "v8.5.1", "v8.5.0").path == UpgradePath::Downgrade);
  CHECK(upgrade_path(Server::Tidb, "v8.5.1", "v9.0.0").path == UpgradePath::Unknown);
  CHECK(upgrade_path(Server::Tidb, "v8.5.1", "v8.5.99").path == UpgradePath::LaterPatch);
  CHECK(upgrade_path(Server::Tidb, "v8.4.0", "v8.4.1").path == UpgradePath::Unknown);
  CHECK(upgrade_path(Server::Fdbserver, "7.3.63", "7.4.99").path == UpgradePath::LaterPatch);
  CHECK(upgrade_path(Server::Tidb, "v2.1.0", "v2.1.1").path == UpgradePath::Documented);
  CHECK(upgrade_path(Server::Tidb, "nightly", "latest").path == UpgradePath::Unknown);
  CHECK(upgrade_path(Server::Fdbserver, "7.1.57", "7.3.63").path == UpgradePath::Documented);
  CHECK(upgrade_path(Server::Fdbserver, "7.1.63", "7.1.61").path == UpgradePath::Documented);
  CHECK(upgrade_path(Server::Fdbserver, "7.3.63", "7.1.57").path == UpgradePath::Downgrade);
  CHECK(upgrade_path(Server::Fdbserver, "6.2.30", "7.4.5").text.ends_with("upgrade to 6.3 first"));
}
