// SPDX-License-Identifier: BSD-2-Clause
// The answer of `hfdb spread` as the report document that all tools share.
#include "ballast/fdb/cli/spread_report.hpp"

namespace ballast::fdb {
namespace {

Value shares_of(const SpreadDomain& domain) {
  return value_list(domain.shares, [](const SharedHost& share) {
    return ValueMap{
        {"host", share.host}, {"with", share.with}, {"groups", text_list(share.groups)}};
  });
}

std::vector<report::DataTable> tables_of(const Spread& spread, const Cluster& cluster) {
  report::DataTable classes{
      "classes",
      {"class", "groups", "wanted", "minimum", "maximum", "unbound", "marked", "shrink",
       "rounds_before_count", "removal_rounds_before", "removal_rounds_after",
       "recreation_rounds_before", "recreation_rounds_after"},
      {}};
  report::DataTable domains{
      "domains", {"class", "domain", "before", "after", "groups", "hosts", "shares"}, {}};
  report::DataTable replaced{"replaced", {"class", "id", "from", "reason", "stored_bytes"}, {}};
  report::DataTable added{"added", {"class", "id", "to"}, {}};
  // What a pod of each domain that is in use gets.
  report::DataTable pods{"pods", {"class", "domain", "labels", "zone_id", "affinity"}, {}};
  for (const SpreadClass& row : spread.classes) {
    const std::string_view c = name(row.process_class);
    classes.rows.push_back(
        {c, row.present(), row.wanted, row.minimum, row.maximum, text_list(row.unbound),
         text_list(row.marked), row.shrink, row.counts_hosts ? "hosts" : "fault domains",
         value_or_null(row.removal.before), value_or_null(row.removal.after),
         value_or_null(row.recreation.before), value_or_null(row.recreation.after)});
    for (const SpreadDomain& domain : row.domains) {
      domains.rows.push_back({c, domain.key, domain.before, domain.after, text_list(domain.groups),
                              spread.hosts_known ? text_list(domain.hosts) : Value(),
                              spread.hosts_known ? shares_of(domain) : Value()});
      if (domain.after == 0) continue;
      pods.rows.push_back(
          {c, domain.key, ValueMap{{"foundationdb.org/distribution-key", domain.key}}, domain.key,
           spread_affinity(spread, cluster, row.process_class, domain.key).to_value()});
    }
    for (const SpreadVictim& victim : row.victims) {
      replaced.rows.push_back({c, victim.id, victim.from.empty() ? Value() : Value(victim.from),
                               code(victim.reason), value_or_null(victim.stored_bytes)});
    }
    for (const SpreadNewcomer& newcomer : row.newcomers)
      added.rows.push_back({c, newcomer.id, newcomer.to});
  }
  return {classes, domains, replaced, added, pods};
}

}  // namespace

report::Document spread_document(const Spread& spread, const Cluster& cluster) {
  report::Document document;
  document.tool = "hfdb";
  document.options.set("subcommand", "spread").set("domains", spread.options.domains);
  document.options.set("distribution_scope", spread.options.by_class ? "class" : "cluster");
  document.summary.set("name", cluster.name)
      .set("namespace", cluster.name_space)
      .set("generation", cluster.generation);
  document.summary.set("domains", spread.options.domains)
      .set("mode", spread.options.is_required ? "required" : "preferred")
      .set("topology_key", spread.topology_key)
      .set("wait_between_removals_seconds", spread.wait_between_removals_seconds);
  document.summary.set("replacements", spread.replacements());
  if (const auto bytes = spread.bytes()) document.summary.set("bytes", *bytes);
  for (const SpreadWarning& warning : spread.warnings) {
    document.findings.push_back(
        {warning.is_danger ? Severity::Error : Severity::Warning, warning.code, warning.text});
  }
  document.tables = tables_of(spread, cluster);
  return document;
}

}  // namespace ballast::fdb
