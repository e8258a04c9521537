// SPDX-License-Identifier: BSD-2-Clause
#include <fmt/format.h>

#include "../luxi/request.hpp"
#include "answers.hpp"
#include "ballast/core/collect.hpp"
#include "ballast/ganeti/backend/luxi/reply.hpp"
#include "job_wait.hpp"

namespace ballast::ganeti {
namespace {

using json::Value;

Result<LuxiReply> call_luxi(LuxiClient& client, std::string_view method,
                            std::string_view arguments) {
  auto answer = client.call(request_text(method, arguments));
  if (!answer) return fail(std::move(answer.error()));
  return parse_luxi_reply(std::move(*answer));
}

/// Submits the opcode with these JSON members, and gives its result to `read`.
template <class Read>
Status run_luxi_job(LuxiClient& client, std::string_view members, std::chrono::seconds timeout,
                    Read read) {
  const auto submitted = call_luxi(
      client, "SubmitJob",
      fmt::format(R"([{{{},"debug_level":0,"priority":0,"dry_run":false,"reason":[]}}])", members));
  if (!submitted) return fail(submitted.error());
  const auto id = json::to_int(submitted->result);
  if (!id)
    return fail("the master returned no job ID for a query job: " +
                json::pretty(submitted->result));
  const std::string job = std::to_string(*id);
  return wait_for_job(job, timeout, [&]() -> Result<bool> {
    const auto reply =
        call_luxi(client, "QueryJobs", fmt::format(R"([{}],["status","opresult"])", *id));
    if (!reply) return fail(reply.error());
    const Value rows = reply->result;
    if (!rows.is(json::Kind::Array) || rows.size() != 1 || !rows.first().is(json::Kind::Array) ||
        rows.first().size() != 2)
      return fail(fmt::format("the master does not know job {}", job));
    const Value status = rows.first().first();
    const auto result = job_result(status, status.after(), job);
    if (!result) return fail(result.error());
    if (!*result) return false;
    if (auto done = read(**result); !done) return fail(std::move(done.error()));
    return true;
  });
}

std::string node_query(const std::vector<std::string>& nodes, const std::string& type) {
  return fmt::format(R"("OP_ID":"OP_NODE_QUERY_STORAGE","nodes":[{}],"storage_type":{},)"
                     R"("output_fields":["node","name","size","free"],"name":null)",
                     joined(nodes, ",", quoted_for_json), quoted_for_json(type));
}

constexpr std::string_view kInstanceDataQuery =
    R"("OP_ID":"OP_INSTANCE_QUERY_DATA","instances":[],"static":true,"use_locking":false)";

Status query_metadata_groups(LuxiClient& client, MetadataGroups& names) {
  const auto reply = call_luxi(client, "Query", R"("group",["uuid","diskparams"],null)");
  if (!reply) return fail(reply.error());
  const auto rows = luxi_rows(reply->result);
  if (!rows) return fail(rows.error());
  for (const LuxiRow& row : *rows) {
    if (row.size() != 2 || !row[0].value.is(json::Kind::String))
      return fail("query for the disk parameters of node groups: expected [uuid, diskparams]");
    names.of_node_group[row[0].value.text()] = metavg_in(row[1].value);
  }
  return {};
}

}  // namespace

Result<StorageFacts> query_storage(LuxiClient& client, const Cluster& cluster,
                                   std::chrono::seconds timeout) {
  StorageFacts facts;
  const auto info = call_luxi(client, "QueryClusterInfo", "");
  if (!info) return fail(info.error());
  if (auto status = read_templates(facts, info->result); !status) return fail(status.error());
  const std::vector<std::string> nodes = filtered(cluster.nodes, is_queried, &Node::name);
  for (const std::string& type : queried_types(facts)) {
    if (nodes.empty()) break;  // an empty list would mean all
    const auto status = run_luxi_job(client, node_query(nodes, type), timeout, [&](Value rows) {
      return read_places(facts, type, rows, std::nullopt);
    });
    if (!status) return fail(status.error());
  }
  Status status = run_luxi_job(client, kInstanceDataQuery, timeout,
                               [&](Value details) { return read_details(facts, details); });
  if (status && has_several_volume_groups(facts))
    status = query_metadata_groups(client, facts.metadata_groups);
  if (!status) return fail(status.error());
  return facts;
}

}  // namespace ballast::ganeti
