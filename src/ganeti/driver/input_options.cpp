// SPDX-License-Identifier: BSD-2-Clause
#include "core/collect.hpp"
#include "ganeti/backend/rules_file.hpp"
#include "ganeti/backend/simulate.hpp"
#include "ganeti/driver/option_tables.hpp"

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

/// Plans store the first file under the name of the option, and the others under "dynu-file-more".
Option utilisation_files_row(std::vector<std::string>& files) {
  const auto first = [&files] { return files.empty() ? Value() : Value(files.front()); };
  const auto others = [&files] {
    Value list = Value::list();
    for (std::size_t i = 1; i < files.size(); ++i) list.push(files[i]);
    return list;
  };
  return Option("U,dynu-file", "hbal:28 hcheck:3 hplan", kLoadHeading, InPlan::Reapplied,
                any_texts(files, "FILE", "file").recorded_as(first),
                "read instance utilisation from FILE; if repeated, use the mean")
      .also_under("dynu-file-more", others);
}

Status set_max_cpu_option(Settings& settings, MaybeText value) {
  double ratio = 0;
  Status read = set_double(ratio, "parsing max-cpu", value);
  if (!read) return read;
  if (ratio <= 0) return fail("Invalid value of the max-cpu ratio, expected >0");
  settings.limits.max_cpu = ratio;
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

std::string reserve_option_text(const Reserve& reserve) {
  const std::string size = reserve.size_mib ? std::to_string(*reserve.size_mib) : "largest";
  return reserve.unit ? to_string(*reserve.unit) + "=" + size : size;
}

/// "--pin lic", "--exclude-nodes n1,n2", "--reserve memory@n1=4096", ...
std::string rule_option_text(const RuleSpec& rule) {
  std::string text = rule.name;
  if (rule.kind == RuleKind::ReserveMemory) {
    text += " memory";
    if (!rule.nodes.empty()) text += "@" + join(rule.nodes, ",");
    return text + (rule.memory_mib ? fmt::format("={}", *rule.memory_mib)
                                   : fmt::format("={}%", rule.memory_share.value_or(0) * 100));
  }
  if (rule.kind == RuleKind::ExcludeNodes) return text + " " + join(rule.nodes, ",");
  if (rule.kind == RuleKind::ForbidUnits) {
    for (const StorageKey& unit : rule.units) text += " " + to_string(unit);
    return rule.nodes.empty() ? text : text + "@" + join(rule.nodes, ",");
  }
  return text;
}

/// For the readers above, which fill more than one field.
Option read_by(Status (*read)(Settings&, MaybeText), Settings& settings, std::string value_name,
               std::string completion) {
  return field::custom(std::move(value_name), std::move(completion),
                       std::bind_front(read, std::ref(settings)));
}

// clang-format off
OptionTable source_table(Settings& s) {
  SourceSettings& source = s.source;
  return {
      {"t,text-data", "hail:3 hbal:4 hcheck:1 hinfo:3 hroller:3 hspace:2 hsqueeze:2 hplan", common(kReadHeading), InPlan::No,
       any_text(source.text_file, "FILE", "file"), "read the snapshot from the text file FILE"},
      {"m,master", "hbal:7 hcheck:22 hinfo:4 hroller:2 hspace:6 hplan", common(kReadHeading), InPlan::No,
       any_text(source.rapi_address, "ADDRESS", "host"), "read the cluster through its remote API at ADDRESS"},
      {"L,luxi", "hbal:8 hcheck:10 hinfo:5 hroller:1 hscan:3 hspace:7 hsqueeze:1 hplan", common(kReadHeading), InPlan::No,
       any_text(source.luxi_socket, "SOCKET", "file").with_optional_value(), "read the cluster through its local query socket"},
      {"I,ialloc-src", "hbal:9 hcheck:8 hinfo:6 hroller:4 hspace:8 hplan", kReadHeading, InPlan::No,
       any_text(source.allocator_file, "FILE", "file"), "read the snapshot from an allocator request in FILE"},
      {"simulate", "hail:4 hspace:5", common(kReadHeading), InPlan::No,
       any_texts(source.simulated, "SPEC", "string"), "simulate an empty group: policy,nodes,disk,memory,cpus,spindles[;SIZE,TYPE,KEY]...; repeatable"},
      // hplan takes the group from Plan::cluster.
      {"G,group", "hbal:13 hroller:12 hplan", common(kReadHeading), InPlan::Recorded,
       any_text(s.group, "ID", "onegroup"), "work on this node group (name or UUID)"},
      {"storage", "hscan", common(kReadHeading), InPlan::No,
       field::flag(source.query_storage), "read storage units with query jobs, even if all disks are in the default volume group"},
      {"timeout", "hail hbal hcheck hinfo hroller hscan hspace hsqueeze", kReadHeading, InPlan::No,
       field::integer(source.timeout_seconds, "SECONDS", {1, 86'400}), "timeout for each response of RAPI, LUXI or a daemon (default 60)"},
      {"answer-limit", "hail hbal hcheck hinfo hroller hscan hspace hsqueeze", kReadHeading, InPlan::No,
       read_by(set_answer_limit, s, "SIZE", "string"), "maximum size of a response, in MiB or with a unit such as g (default 1 GB)"},
      {"rapi-ca", "hbal hcheck hinfo hroller hscan hspace", kReadHeading, InPlan::No,
       any_text(source.rapi_ca_file, "FILE", "file"), "verify the RAPI certificate against the PEM file FILE"},
      {"rapi-any-name", "hbal hcheck hinfo hroller hscan hspace", kReadHeading, InPlan::No,
       field::flag(source.rapi_any_host_name), "with --rapi-ca: accept any host name in the certificate"},
      {"rapi-user-file", "hbal hcheck hinfo hroller hscan hspace", kReadHeading, InPlan::No,
       any_text(source.rapi_user_file, "FILE", "file"), "read the RAPI user and password, separated by a space, from FILE"},
  };
}

OptionTable limit_table(Settings& s) {
  return {
      {"O,offline", "hbal:17 hcheck:20 hinfo:9 hroller:5 hspace:13 hplan", common(kTaskHeading), InPlan::ReappliedByName,
       any_texts(s.limits.offline_nodes, "NODE", "onenode").as_list(ListKind::Names), "treat this node as offline; repeatable"},
      {"max-cpu", "hbal:20 hcheck:12 hspace:16 hplan", kRuleHeading, InPlan::Reapplied,
       read_by(set_max_cpu_option, s, "RATIO", "float").recorded_as([&s] { return field::to_value(s.limits.max_cpu); }),
       "maximum vCPUs per physical CPU; overrides the instance policy"},
      {"min-disk", "hbal:21 hcheck:14 hspace:18 hplan", kRuleHeading, InPlan::Reapplied,
       real_number(s.limits.min_disk, "min free disk space", "RATIO"), "fraction of each node's disk that must stay free (0 to 1)"},
      {"exclusion-tags", "hbal:34 hcheck:7 hplan", kRuleHeading, InPlan::Reapplied,
       comma_separated(s.load.exclusion_prefixes, "TAG,...", "string"), "keep instances apart if they share a tag with one of these prefixes"},
      {"select-instances", "hbal:25 hcheck:23", kLimitHeading, InPlan::ReappliedByName,
       comma_separated(s.load.selected_instances, "INSTS", "manyinstances"), "move only these instances"},
      {"exclude-instances", "hbal:35 hcheck:6", common(kLimitHeading), InPlan::ReappliedByName,
       comma_separated(s.load.excluded_instances, "INSTS", "manyinstances"), "do not move these instances"},
  };
}

OptionTable utilisation_table(Settings& s) {
  LoadSettings& load = s.load;
  return {
      utilisation_files_row(load.utilisation_files),
      {"worst-load", "hbal", kLoadHeading, InPlan::Reapplied,
       field::flag(load.worst_utilisation), "with several -U files: use the maximum instead of the mean"},
      {"ignore-dynu", "hail:6 hbal:29 hcheck:4 hinfo:10 hplan", kLoadHeading, InPlan::Reapplied,
       field::flag(load.ignore_dynamic), "treat all utilisation as zero"},
      // with_recorded_options() applies it only together with --mond-data, which contacts no host.
      {"mond", "hail:10 hbal:30 hinfo:11 hplan", kLoadHeading, InPlan::Reapplied,
       yes_or_no(load.monitoring), "ask the monitoring daemons for utilisation (yes or no)"},
      {"mond-data", "hbal:31 hinfo:12 hplan", kLoadHeading, InPlan::Reapplied,
       any_text(load.monitoring_file, "FILE", "file"), "read the monitoring daemons' responses from FILE"},
      {"exit-on-missing-mond-data", "hbal:32", kLoadHeading, InPlan::No,
       field::action([] {}), "no effect: missing monitoring data is always an error"},
      {"mond-xen", "hail:11 hbal:33", kLoadHeading, InPlan::Reapplied,
       field::flag(load.monitoring_xen), "use the Xen metrics of the monitoring daemons"},
  };
}

OptionTable model_table(Settings& s) {
  LoadSettings& load = s.load;
  const auto default_units = [&load] { return text_list(mapped(load.default_storage, [](const StorageKey& unit) { return unit.type + "=" + unit.key; })); };
  return {
      {"static-kvm-node-memory", "hail:12 hbal:18 hinfo:13 hroller:19 hscan:6 hspace:22 hsqueeze:10 hplan diff", kModelHeading, InPlan::Reapplied,
       whole_number(load.static_kvm_memory, "static node memory"), "assume that a KVM node itself uses N MiB of memory; 0 uses the reported value"},
      {"state-of-record", "hbal hcheck hinfo hroller hscan hspace hsqueeze hplan", kModelHeading, InPlan::No,
       field::action([] {}), "no effect: every source counts the configured memory of instances"},
      {"corrected-n1", "hail hbal hcheck hinfo hroller hscan hspace hsqueeze hplan diff", kModelHeading, InPlan::No,
       yes_or_no(load.corrected_n1), "no effect: the N+1 check always uses unallocated memory"},
      {"ignore-storage", "hail hbal hcheck hinfo hroller hscan hspace hsqueeze hplan diff", kModelHeading, InPlan::Reapplied,
       field::flag(load.ignore_storage), "ignore storage units and use only each node's total disk space"},
      {"storage-from", "hail hbal hcheck hinfo hroller hspace hsqueeze hplan", kReadHeading, InPlan::Reapplied,
       any_text(s.source.storage_file, "FILE", "file"), "take storage units from FILE, a snapshot written by hscan --storage"},
      {"default-storage", "hail hbal hcheck hinfo hroller hspace hsqueeze hplan diff", kModelHeading, InPlan::Reapplied,
       read_by(add_default_storage, s, "TYPE=KEY", "string").as_list(ListKind::Repeated).recorded_as(default_units),
       "assume this storage unit for disks of TYPE whose unit is unknown; repeatable"},
      // A plan that needs simulated nodes cannot run, so only hplan after adds them again.
      {"add-node", "hbal hcheck hspace", kModelHeading, InPlan::Recorded,
       any_texts(s.limits.added_nodes, "GROUP,N,DISK,MEMORY,CPUS", "string"), "simulate N more empty nodes; ,SPINDLES and ;SIZE,TYPE,KEY may follow; NODE[,N] copies a node; repeatable"},
  };
}

OptionTable placement_table(Settings& s) {
  const auto rules = [&s] { return text_list(mapped(s.limits.rules, rule_option_text)); };
  const auto tag_rule = [&s](RuleKind kind, const char* name) {
    return field::custom("TAG", "string", std::bind_front(add_tag_rule, std::ref(s), kind, name)).as_list(ListKind::Names);
  };
  return {
      {"rules", "hail hbal hcheck hroller hspace hsqueeze hplan", common(kRuleHeading), InPlan::Reapplied,
       any_texts(s.limits.rule_files, "FILE", "file"), "apply the placement rules in FILE, see ballast-rules(5); repeatable"},
      Option{"reserve", "hail hbal hcheck hroller hspace hsqueeze hplan", kRuleHeading, InPlan::Reapplied,
       read_by(add_reserve, s, "[TYPE/KEY=]SIZE", "string").as_list(ListKind::Repeated).recorded_as([&s] { return text_list(mapped(s.limits.reserves, reserve_option_text)); }),
       "keep SIZE free on every storage unit or on the named one. SIZE is in MiB, has a unit such as g, or is \"largest\" for the largest disk. "
       "memory[@NODE]=SIZE or PERCENT% reserves memory; repeatable"}.also_under(kOwnRulesKey, rules),
      Option{"pin", "hail hbal hcheck hroller hspace hsqueeze hplan", kRuleHeading, InPlan::Reapplied,
       tag_rule(RuleKind::Pin, "pin"), "instances with a tag TAG:... run only on nodes with the same tag; repeatable"}.also_under(kOwnRulesKey, rules),
      Option{"apart", "hail hbal hcheck hroller hspace hsqueeze hplan", kRuleHeading, InPlan::Reapplied,
       tag_rule(RuleKind::Apart, "apart"), "instances with the same tag TAG:... run on different nodes; repeatable"}.also_under(kOwnRulesKey, rules),
      Option{"together", "hail hbal hcheck hroller hspace hsqueeze hplan", kRuleHeading, InPlan::Reapplied,
       tag_rule(RuleKind::Together, "together"), "instances with the same tag TAG:... run on one node; repeatable"}.also_under(kOwnRulesKey, rules),
      Option{"exclude-nodes", "hail hbal hcheck hroller hspace hsqueeze hplan", kRuleHeading, InPlan::Reapplied,
       read_by(add_excluded_nodes, s, "NODE,...", "manynodes").as_list(ListKind::Joined), "do not move instances to these nodes"}.also_under(kOwnRulesKey, rules),
      Option{"forbid-unit", "hail hbal hcheck hroller hspace hsqueeze hplan", kRuleHeading, InPlan::Reapplied,
       read_by(add_forbidden_unit, s, "TYPE/KEY[@NODE]", "string").as_list(ListKind::Repeated),
       "do not place disks on this storage unit; repeatable"}.also_under(kOwnRulesKey, rules),
  };
}
// clang-format on

}  // namespace

OptionTable input_table(Settings& s) {
  return ballast::cli::joined_tables(
      {source_table(s), limit_table(s), utilisation_table(s), model_table(s), placement_table(s)});
}

}  // namespace ballast::ganeti::cli
