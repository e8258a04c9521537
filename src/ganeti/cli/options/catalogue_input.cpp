// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/cli/values.hpp"
#include "ballast/ganeti/backend/rules/file.hpp"
#include "ballast/ganeti/backend/simulate/size.hpp"
#include "ballast/ganeti/cli/options/catalogue.hpp"

#include "ballast/ganeti/cli/options/values.hpp"

#include <array>

namespace ballast::ganeti::cli {
namespace {

Status add_default_storage(Settings& settings, MaybeText value) {
  const std::string_view text = value.value_or("");
  const auto equals = text.find('=');
  if (equals == std::string_view::npos || equals == 0) {
    return fail(fmt::format("{}: expected TYPE=KEY", quoted(text)));
  }
  settings.load.default_storage.push_back(
      {canonical_storage_type(text.substr(0, equals)), std::string(text.substr(equals + 1))});
  return {};
}

/// As all sizes: MiB, or with a unit. None: not a size.
std::optional<std::int64_t> size_mib_of(std::string_view text) {
  constexpr std::int64_t kMost = std::int64_t{1} << 50U;
  const auto size = parse_size(text);
  if (!size || *size < 0 || *size > kMost) return std::nullopt;
  return *size;
}

/// memory[@NODE]=SIZE|SHARE%
Status add_memory_reserve(Settings& settings, std::string_view whose, std::string_view size) {
  RuleSpec spec;
  spec.kind = RuleKind::ReserveMemory;
  spec.name = "--reserve";
  spec.must_match = true;
  if (whose.starts_with('@') && whose.size() > 1) spec.nodes.emplace_back(whose.substr(1));
  if (Status read = parse_memory(size, spec); !read) return read;
  settings.limits.rules.push_back(std::move(spec));
  return {};
}

/// "memory" or "memory@NODE": not a unit.
bool is_memory(std::string_view text) { return text == "memory" || text.starts_with("memory@"); }

/// Rules by tags that begin with "TAG:".
Status add_tag_rule(Settings& settings, RuleKind kind, std::string_view option, MaybeText value) {
  const std::string_view tag = value.value_or("");
  if (tag.empty()) return fail("expected a tag");
  RuleSpec spec;
  spec.kind = kind;
  spec.name = fmt::format("--{} {}", option, tag);
  spec.tag_prefix = std::string(tag) + ":";
  settings.limits.rules.push_back(std::move(spec));
  return {};
}

Status add_excluded_nodes(Settings& settings, MaybeText value) {
  RuleSpec spec;
  spec.kind = RuleKind::ExcludeNodes;
  spec.name = "--exclude-nodes";
  spec.nodes = comma_list(value);
  spec.must_match = true;
  if (spec.nodes.empty()) return fail("expected node names");
  settings.limits.rules.push_back(std::move(spec));
  return {};
}

/// TYPE/KEY[@NODE]. A key may hold "@", so the last one counts.
Status add_forbidden_unit(Settings& settings, MaybeText value) {
  std::string_view text = value.value_or("");
  RuleSpec spec;
  spec.kind = RuleKind::ForbidUnits;
  spec.name = "--forbid-unit";
  spec.must_match = true;
  if (const auto at = text.rfind('@'); at != std::string_view::npos) {
    spec.nodes.emplace_back(text.substr(at + 1));
    text = text.substr(0, at);
  }
  auto unit = parse_unit(text);
  if (!unit) return fail(unit.error());
  spec.units.push_back(std::move(*unit));
  settings.limits.rules.push_back(std::move(spec));
  return {};
}

/// [TYPE/KEY=]SIZE|largest, or memory[@NODE]=SIZE|SHARE%. A key may hold "=", so the last one
/// counts.
Status add_reserve(Settings& settings, MaybeText value) {
  const std::string_view text = value.value_or("");
  const auto equals = text.rfind('=');
  Reserve reserve;
  std::string_view size = text;
  if (equals != std::string_view::npos) {
    const std::string_view unit = text.substr(0, equals);
    if (is_memory(unit))
      return add_memory_reserve(settings, unit.substr(6), text.substr(equals + 1));
    const auto slash = unit.find('/');
    if (slash == std::string_view::npos || slash == 0) {
      return fail(fmt::format("{}: expected TYPE/KEY before the size", quoted(text)));
    }
    reserve.unit = StorageKey{canonical_storage_type(unit.substr(0, slash)),
                              std::string(unit.substr(slash + 1))};
    size = text.substr(equals + 1);
  }
  if (size != "largest") {
    reserve.size_mib = size_mib_of(size);
    if (!reserve.size_mib) {
      return fail(fmt::format("{}: expected a size such as 4096 (MiB) or 160g, or \"largest\"",
                              quoted(text)));
    }
  }
  settings.limits.reserves.push_back(std::move(reserve));
  return {};
}

/// The first, and more.
Status add_utilisation_file(Settings& settings, MaybeText value) {
  if (settings.load.utilisation_file) {
    settings.load.more_utilisation_files.push_back(text_of_value(value));
  } else {
    settings.load.utilisation_file = text_of_value(value);
  }
  return {};
}

Status set_max_cpu_option(Settings& settings, MaybeText value) {
  double ratio = 0;
  Status read = set_double(ratio, "parsing max-cpu", value);
  if (!read) return read;
  if (ratio <= 0) return fail("Invalid value of the max-cpu ratio, expected >0");
  settings.limits.max_cpu = ratio;
  return {};
}

constexpr ballast::cli::Range kSeconds{1, 86'400};

Status set_timeout(Settings& settings, MaybeText value) {
  const auto seconds =
      ballast::cli::parse_integer(value.value_or(""), kSeconds.least, kSeconds.most);
  if (!seconds) return fail(seconds.error());
  settings.source.timeout_seconds = *seconds;
  return {};
}

Status set_answer_limit(Settings& settings, MaybeText value) {
  const auto mib = parse_size(value.value_or(""));
  constexpr std::int64_t kMostMib = std::int64_t{1} << 40;
  if (!mib || *mib < 1 || *mib > kMostMib)
    return fail(
        fmt::format("{}: expected a size such as 100 (MiB) or 2g", quoted(value.value_or(""))));
  settings.source.most_answer_bytes = *mib * 1024 * 1024;
  return {};
}

const auto kInput = std::to_array<CatalogueRow>({
    {'t', "text-data", Takes::Value, "FILE", "file", "read the snapshot from the text file FILE", kReference,
     [](Settings& s, MaybeText v) -> Status { s.source.text_file = text_of_value(v); return {}; }},
    {'m', "master", Takes::Value, "ADDRESS", "host", "read the cluster through its remote API at ADDRESS", kReference,
     [](Settings& s, MaybeText v) -> Status { s.source.rapi_address = text_of_value(v); return {}; }},
    {'L', "luxi", Takes::OptionalValue, "SOCKET", "file", "read the cluster through its local query socket", kReference,
     [](Settings& s, MaybeText v) -> Status { s.source.luxi_socket = text_of_value(v); return {}; }},
    {'I', "ialloc-src", Takes::Value, "FILE", "file", "read the snapshot from an allocator request in FILE", kReference,
     [](Settings& s, MaybeText v) -> Status { s.source.allocator_file = text_of_value(v); return {}; }},
    {0, "simulate", Takes::Value, "SPEC", "string",
     "simulate an empty group: policy,nodes,disk,memory,cpus,spindles[;SIZE,TYPE,KEY]...; repeatable", kReference,
     [](Settings& s, MaybeText v) -> Status { s.source.simulated.push_back(text_of_value(v)); return {}; }},
    {0, "static-kvm-node-memory", Takes::Value, "N", "integer",
     "assume that a KVM node itself uses N MiB of memory; 0 uses the reported value", kReference,
     [](Settings& s, MaybeText v) { return set_int(s.load.static_kvm_memory, "static node memory", v); }},
    {'U', "dynu-file", Takes::Value, "FILE", "file", "read instance utilisation from FILE; if repeated, use the mean", kReference,
     add_utilisation_file},
    {0, "worst-load", Takes::Nothing, "", "none", "with several -U files: use the maximum instead of the mean", kOurs,
     [](Settings& s, MaybeText) -> Status { s.load.worst_utilisation = true; return {}; }},
    {0, "ignore-dynu", Takes::Nothing, "", "none", "treat all utilisation as zero", kReference,
     [](Settings& s, MaybeText) -> Status { s.load.ignore_dynamic = true; return {}; }},
    {0, "mond", Takes::OptionalValue, "CHOICE", "choices=yes,no", "ask the monitoring daemons for utilisation (yes or no)",
     kReference, [](Settings& s, MaybeText v) { return set_choice(s.load.monitoring, v); }},
    {0, "mond-data", Takes::Value, "FILE", "file", "read the monitoring daemons' responses from FILE", kReference,
     [](Settings& s, MaybeText v) -> Status { s.load.monitoring_file = text_of_value(v); return {}; }},
    {0, "exit-on-missing-mond-data", Takes::Nothing, "", "none", "fail if a monitoring daemon does not respond",
     kReference, [](Settings& s, MaybeText) -> Status { s.load.monitoring_must_be_complete = true; return {}; }},
    {0, "mond-xen", Takes::Nothing, "", "none", "use the Xen metrics of the monitoring daemons", kReference,
     [](Settings& s, MaybeText) -> Status { s.load.monitoring_xen = true; return {}; }},
    {0, "exclusion-tags", Takes::Value, "TAG,...", "string", "keep instances apart if they share a tag with one of these prefixes",
     kReference, [](Settings& s, MaybeText v) -> Status { s.load.exclusion_prefixes = comma_list(v); return {}; }},
    {0, "select-instances", Takes::Value, "INSTS", "manyinstances", "move only these instances", kReference,
     [](Settings& s, MaybeText v) -> Status { s.load.selected_instances = comma_list(v); return {}; }},
    {0, "exclude-instances", Takes::Value, "INSTS", "manyinstances", "do not move these instances", kReference,
     [](Settings& s, MaybeText v) -> Status { s.load.excluded_instances = comma_list(v); return {}; }},
    {'O', "offline", Takes::Value, "NODE", "onenode", "treat this node as offline; repeatable", kReference,
     [](Settings& s, MaybeText v) -> Status { s.limits.offline_nodes.push_back(text_of_value(v)); return {}; }},
    {0, "max-cpu", Takes::Value, "RATIO", "float", "maximum vCPUs per physical CPU; overrides the instance policy",
     kReference, set_max_cpu_option},
    {0, "min-disk", Takes::Value, "RATIO", "float", "fraction of each node's disk that must stay free (0 to 1)", kReference,
     [](Settings& s, MaybeText v) { return set_double(s.limits.min_disk, "min free disk space", v); }},
    {0, "timeout", Takes::Value, "SECONDS", "integer", "timeout for each response of RAPI, LUXI or a daemon (default 60)", kOurs,
     set_timeout, kSeconds},
    {0, "answer-limit", Takes::Value, "SIZE", "string", "maximum size of a response, in MiB or with a unit such as g (default 1 GB)", kOurs,
     set_answer_limit},
    {0, "rapi-ca", Takes::Value, "FILE", "file", "verify the RAPI certificate against the PEM file FILE", kOurs,
     [](Settings& s, MaybeText v) -> Status { s.source.rapi_ca_file = text_of_value(v); return {}; }},
    {0, "rapi-user-file", Takes::Value, "FILE", "file", "read the RAPI user and password, separated by a space, from FILE", kOurs,
     [](Settings& s, MaybeText v) -> Status { s.source.rapi_user_file = text_of_value(v); return {}; }},
    {0, "rapi-any-name", Takes::Nothing, "", "none", "with --rapi-ca: accept any host name in the certificate", kOurs,
     [](Settings& s, MaybeText) -> Status { s.source.rapi_any_host_name = true; return {}; }},
    {0, "storage", Takes::Nothing, "", "none", "also read storage units; this submits query jobs to the master", kOurs,
     [](Settings& s, MaybeText) -> Status { s.source.query_storage = true; return {}; }},
    {0, "storage-from", Takes::Value, "FILE", "file", "take storage units from FILE, a snapshot written by hscan --storage", kOurs,
     [](Settings& s, MaybeText v) -> Status { s.source.storage_file = text_of_value(v); return {}; }},
    {0, "ignore-storage", Takes::Nothing, "", "none", "ignore storage units and use only each node's total disk space", kOurs,
     [](Settings& s, MaybeText) -> Status { s.load.ignore_storage = true; return {}; }},
    {0, "state-of-record", Takes::Nothing, "", "none",
     "with -m: use the configured memory of running instances, as -L and -I always do", kOurs,
     [](Settings& s, MaybeText) -> Status { s.load.state_of_record = true; return {}; }},
    {0, "corrected-n1", Takes::Nothing, "", "none",
     "base the initial N+1 check on unallocated memory, not on reported free memory", kOurs,
     [](Settings& s, MaybeText) -> Status { s.load.corrected_n1 = true; return {}; }},
    {0, "default-storage", Takes::Value, "TYPE=KEY", "string",
     "assume this storage unit for disks of TYPE whose unit is unknown; repeatable", kOurs, add_default_storage},
    {0, "reserve", Takes::Value, "[TYPE/KEY=]SIZE", "string",
     "keep SIZE free on every storage unit or on the named one. SIZE is in MiB, has a unit such as g, or is \"largest\" for the largest disk. memory[@NODE]=SIZE or PERCENT% reserves memory; repeatable", kOurs, add_reserve},
    {0, "add-node", Takes::Value, "GROUP,N,DISK,MEMORY,CPUS", "string",
     "simulate N more empty nodes; ,SPINDLES and ;SIZE,TYPE,KEY may follow; repeatable", kOurs,
     [](Settings& s, MaybeText v) -> Status { s.limits.added_nodes.push_back(text_of_value(v)); return {}; }},
    {0, "rules", Takes::Value, "FILE", "file", "apply the placement rules in FILE, see ballast-rules(5); repeatable", kOurs,
     [](Settings& s, MaybeText v) -> Status { s.limits.rule_files.push_back(text_of_value(v)); return {}; }},
    {0, "pin", Takes::Value, "TAG", "string",
     "instances with a tag TAG:... run only on nodes with the same tag; repeatable", kOurs,
     [](Settings& s, MaybeText v) { return add_tag_rule(s, RuleKind::Pin, "pin", v); }},
    {0, "apart", Takes::Value, "TAG", "string",
     "instances with the same tag TAG:... run on different nodes; repeatable", kOurs,
     [](Settings& s, MaybeText v) { return add_tag_rule(s, RuleKind::Apart, "apart", v); }},
    {0, "together", Takes::Value, "TAG", "string",
     "instances with the same tag TAG:... run on one node; repeatable", kOurs,
     [](Settings& s, MaybeText v) { return add_tag_rule(s, RuleKind::Together, "together", v); }},
    {0, "exclude-nodes", Takes::Value, "NODE,...", "manynodes", "do not move instances to these nodes", kOurs, add_excluded_nodes},
    {0, "forbid-unit", Takes::Value, "TYPE/KEY[@NODE]", "string",
     "do not place disks on this storage unit; repeatable", kOurs, add_forbidden_unit},
});

}  // namespace

std::span<const CatalogueRow> input_rows() { return kInput; }

}  // namespace ballast::ganeti::cli
