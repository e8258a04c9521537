// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include <algorithm>

#include "readers.hpp"

namespace ballast::kubectl {
namespace {

Reply<void> read_fdb_status(const std::string& pod, Client& client, Capture& capture) {
  auto status =
      client.exec(pod, "foundationdb", {"fdbcli", "--timeout=40", "--exec", "status json"});
  if (!status) return tl::unexpected(status.error());
  capture.add_file(capture.index.status, "status.json", std::move(*status));
  return {};
}

Words pd_ctl(const Capture& capture) {
  const bool uses_tls = std::ranges::any_of(capture.current, [](const doc::Tree& object) {
    return doc::is_true(object.at({"spec", "tlsCluster", "enabled"}));
  });
  if (!uses_tls) return {"/pd-ctl", "--pd=http://127.0.0.1:2379"};
  // Both operator versions mount PD's own certificate here.
  return {"/pd-ctl", "--pd=https://127.0.0.1:2379", "--cacert=/var/lib/pd-tls/ca.crt",
          "--cert=/var/lib/pd-tls/tls.crt", "--key=/var/lib/pd-tls/tls.key"};
}

/// Keeps the responses only if all queries succeed, so that they come from one member.
Reply<void> read_pd_status(const std::string& pod, Client& client, Capture& capture) {
  std::map<std::string, std::string> files;
  for (const Words& query :
       {Words{"store"}, Words{"member"}, Words{"health"}, Words{"config", "show"}}) {
    Words command = pd_ctl(capture);
    command.insert(command.end(), query.begin(), query.end());
    auto response = client.exec(pod, "pd", command);
    if (!response) return tl::unexpected(response.error());
    files[fmt::format("pd-{}.json", query.front())] = std::move(*response);
  }
  // PD has no rules to show if placement rules are turned off.
  Words command = pd_ctl(capture);
  command.insert(command.end(), {"config", "placement-rules", "show"});
  if (auto rules = client.exec(pod, "pd", command)) files["pd-rules.json"] = std::move(*rules);
  for (auto& [name, text] : files) capture.add_file(capture.index.pd, name, std::move(text));
  return {};
}

}  // namespace

void read_database_status(const Options& options, Client& client, Capture& capture) {
  if (capture.current.empty()) return;
  const bool is_fdb = capture.kind->owner == Operator::Fdb;
  std::string reason = options.no_exec ? "--no-exec was given" : "no ready pod was found";
  // One pod may be cut off from the database, so a second one gets a try.
  const std::size_t tries =
      options.no_exec ? 0 : std::min<std::size_t>(capture.ready_pods.size(), 2);
  for (std::size_t i = 0; i < tries; ++i) {
    const std::string pod = object_name(capture.ready_pods[i]);
    const auto read =
        is_fdb ? read_fdb_status(pod, client, capture) : read_pd_status(pod, client, capture);
    if (read) return;
    if (read.error().kind == Failure::Kind::Denied) {
      reason = "exec was denied";
      break;
    }
    reason =
        fmt::format("{} failed in {}: {}", is_fdb ? "fdbcli" : "pd-ctl", pod, read.error().message);
  }
  capture.assume(
      "A-NO-DATABASE-STATUS",
      fmt::format("the database is as healthy as the operator last reported ({})", reason));
}

}  // namespace ballast::kubectl
