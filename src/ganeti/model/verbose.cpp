// SPDX-License-Identifier: BSD-2-Clause
// Clusters and requests in the verbose format of htools.
#include "ganeti/model/verbose.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "ganeti/model/instance.hpp"

namespace ballast::ganeti {
namespace {

constexpr std::string_view kPrefix = "ganeti:watcher:autorepair:";

struct Repair {
  std::string_view tag;
  std::string_view shown;
};
/// The least intrusive first: of several the first here counts.
constexpr std::array<Repair, 4> kRepairs{{{"fix-storage", "ArFixStorage"},
                                          {"migrate", "ArMigrate"},
                                          {"failover", "ArFailover"},
                                          {"reinstall", "ArReinstall"}}};

constexpr std::int64_t kForever = std::numeric_limits<std::int64_t>::max();

/// Seconds since 1970; what has more digits than fit lies at the end of time.
std::optional<std::int64_t> moment_of(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  const bool is_number =
      !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
  if (!is_number) return std::nullopt;
  std::int64_t seconds = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), seconds);
  return read.ec == std::errc() ? seconds : kForever - 1;
}

/// Until when this tag suspends repairs; none where it does not.
std::optional<std::int64_t> suspended_until(std::string_view tag, std::int64_t now) {
  constexpr std::string_view kSuspend = "suspend";
  if (!tag.starts_with(kSuspend)) return std::nullopt;
  tag.remove_prefix(kSuspend.size());
  if (tag.empty() || tag == ":") return kForever;
  if (tag.front() != ':') return std::nullopt;
  const auto moment = moment_of(tag.substr(1));
  return moment && *moment > now ? moment : std::nullopt;
}

/// "Wed Nov 16 09:46:39 UTC 5138", in the proleptic Gregorian calendar.
std::string shown_moment(std::int64_t seconds) {
  constexpr std::array<std::string_view, 7> kDays{"Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"};
  constexpr std::array<std::string_view, 12> kMonths{"Mar", "Apr", "May", "Jun", "Jul", "Aug",
                                                     "Sep", "Oct", "Nov", "Dec", "Jan", "Feb"};
  constexpr std::int64_t kDay = 24L * 60 * 60;
  constexpr std::int64_t kEra = 146097;           // days of 400 years
  const std::int64_t days = seconds / kDay;       // not negative: moments lie after now
  const std::int64_t from_march = days + 719468;  // since 1 March of the year 0
  const std::int64_t day_of_era = from_march % kEra;
  const std::int64_t year_of_era =
      (day_of_era - day_of_era / 1460 + day_of_era / 36524 - day_of_era / 146096) / 365;
  const std::int64_t day_of_year =
      day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
  const std::int64_t month = (5 * day_of_year + 2) / 153;  // 0 is March
  const std::int64_t day = day_of_year - (153 * month + 2) / 5 + 1;
  const std::int64_t year = year_of_era + from_march / kEra * 400 + (month >= 10 ? 1 : 0);
  const std::int64_t second = seconds % kDay;
  return fmt::format("{} {} {:2} {:02}:{:02}:{:02} UTC {}",
                     kDays[static_cast<std::size_t>(days % 7)],
                     kMonths[static_cast<std::size_t>(month)], day, second / 3600, second / 60 % 60,
                     second % 60, year);
}

std::optional<std::string> policy_of(const std::vector<std::string>& tags, std::int64_t now) {
  std::optional<std::int64_t> until;
  std::size_t repair = kRepairs.size();
  for (const std::string_view tag : tags) {
    if (!tag.starts_with(kPrefix)) continue;
    const std::string_view wish = tag.substr(kPrefix.size());
    if (const auto end = suspended_until(wish, now)) until = std::max(until.value_or(*end), *end);
    for (std::size_t i = 0; i < repair; ++i) {
      if (kRepairs[i].tag == wish) repair = i;
    }
  }
  if (until == kForever) return "ArSuspended Forever";
  if (until) return fmt::format("ArSuspended (Until {})", shown_moment(*until));
  if (repair < kRepairs.size()) return fmt::format("ArEnabled {}", kRepairs[repair].shown);
  return std::nullopt;
}

}  // namespace

std::string shown_auto_repair(const std::vector<const std::vector<std::string>*>& tag_lists,
                              std::int64_t now) {
  for (const auto* tags : tag_lists) {
    if (auto policy = policy_of(*tags, now)) return std::move(*policy);
  }
  return "ArNotEnabled";
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::notation {

// The notation of the reference's verbose lines: records, lists, optional values.

std::string shown_value(bool value);                ///< "True"
std::string shown_value(double value);              ///< "4.0"
std::string shown_value(const std::string& value);  ///< in double quotes
inline std::string shown_value(std::integral auto value) { return std::to_string(value); }

/// As an argument of something: a negative number stands in parentheses.
std::string shown_argument(std::int64_t value);

/// "Nothing", "Just "x"", "Just (-1)"
std::string shown_optional(const std::optional<std::string>& value);
std::string shown_optional(const std::optional<std::int64_t>& value);

/// "[a,b]", each element by `shown`.
template <class Elements, class Shown>
std::string shown_elements(const Elements& elements, Shown shown) {
  std::string text = "[";
  for (const auto& element : elements) {
    if (text.size() > 1) text += ',';
    text += shown(element);
  }
  return text + ']';
}

/// "fromList [...]": sets, and maps whose elements are "(key,value)"
template <class Elements, class Shown>
std::string shown_set(const Elements& elements, Shown shown) {
  return "fromList " + shown_elements(elements, shown);
}

/// "Name {field = value, ...}"
class Record {
 public:
  explicit Record(std::string_view name) : text_(name) { text_ += " {"; }

  /// What is shown already.
  Record& raw(std::string_view field, std::string_view shown) {
    if (text_.back() != '{') text_ += ", ";
    text_.append(field).append(" = ").append(shown);
    return *this;
  }
  template <class Value>
  Record& field(std::string_view field, const Value& value) {
    return raw(field, shown_value(value));
  }
  [[nodiscard]] std::string str() const { return text_ + '}'; }

 private:
  std::string text_;
};

std::string shown_load(const Load& load);  ///< "DynUtil {...}"

/// Where an instance is, as its record says it; -1 is none.
struct ShownPlace {
  std::int64_t primary = -1;
  std::int64_t secondary = -1;
  std::int64_t index = -1;
  std::int64_t location_score = 0;
};
std::string shown_instance(const Instance& instance, const ShownPlace& place,
                           const std::vector<std::string>& symbols, std::string_view auto_repair);

}  // namespace ballast::ganeti::notation

namespace ballast::ganeti {
namespace {

using notation::shown_elements;
using notation::shown_set;

/// "(1,x)": an entry of a map.
std::string shown_entry(std::int64_t key, std::string_view value) {
  return fmt::format("({},{})", key, value);
}

std::string shown_hypervisor(const std::string& hypervisor) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kNames{
      {{"kvm", "Just Kvm"},
       {"xen-pvm", "Just XenPvm"},
       {"chroot", "Just Chroot"},
       {"xen-hvm", "Just XenHvm"},
       {"lxc", "Just Lxc"},
       {"fake", "Just Fake"}}};
  for (const auto& [text, shown] : kNames) {
    if (text == hypervisor) return std::string(shown);
  }
  return "Nothing";
}

class ClusterShower {
 public:
  ClusterShower(const Cluster& cluster, const State& state, std::int64_t now)
      : cluster_(&cluster), state_(&state), now_(now), first_(cluster.first_node_index) {
    for (const Group& group : cluster.groups) policies_.push_back(shown_of(group.policy));
  }

  [[nodiscard]] std::string all() const {
    return notation::Record("ClusterData")
        .raw("cdGroups", numbered(cluster_->groups.size(), first_,
                                  [&](std::size_t i) { return shown_of(*cluster_, GroupId(i)); }))
        .raw("cdNodes", numbered(cluster_->nodes.size(), first_,
                                 [&](std::size_t i) { return node(NodeId(i)); }))
        .raw("cdInstances", numbered(cluster_->instances.size(), 0,
                                     [&](std::size_t i) { return instance(InstanceId(i)); }))
        .raw("cdTags", shown_list(cluster_->tags))
        .raw("cdIPolicy", shown_of(cluster_->policy))
        .str();
  }

 private:
  template <class Shown>
  static std::string numbered(std::size_t count, std::int64_t first, Shown shown) {
    std::string text = "fromList [";
    for (std::size_t i = 0; i < count; ++i) {
      if (i > 0) text += ',';
      text += shown_entry(first + static_cast<std::int64_t>(i), shown(i));
    }
    return text + ']';
  }

  [[nodiscard]] std::string tag(TagId id) const {
    return shown_string(cluster_->symbols[id.index()]);
  }
  [[nodiscard]] std::string tag_set(const std::vector<TagId>& tags) const {
    return shown_set(tags, [&](TagId id) { return tag(id); });
  }
  [[nodiscard]] std::int64_t number(NodeId id) const {
    return id.is_none() ? -1 : id.value() + first_;
  }
  static std::string instances(const std::vector<InstanceId>& ids) {
    return shown_elements(ids, [](InstanceId id) { return std::to_string(id.value()); });
  }

  [[nodiscard]] std::string instance(InstanceId id) const {
    const Instance& record = (*cluster_)[id];
    const Placement& place = (*state_)[id];
    std::vector<const std::vector<std::string>*> tag_lists{&record.tags};
    if (!place.primary.is_none())
      tag_lists.push_back(&(*cluster_)[(*cluster_)[place.primary].group].tags);
    tag_lists.push_back(&cluster_->tags);
    return notation::shown_instance(
        record, {number(place.primary), number(place.secondary), id.value(), place.location_score},
        cluster_->symbols, shown_auto_repair(tag_lists, now_));
  }

  [[nodiscard]] std::string node(NodeId id) const {
    notation::Record record("Node");
    add_sizes(record, (*cluster_)[id], (*state_)[id]);
    add_holdings(record, id);
    add_fractions(record, (*cluster_)[id], (*state_)[id]);
    add_rules(record, (*cluster_)[id], (*state_)[id]);
    return record.str();
  }

  static void add_sizes(notation::Record& record, const Node& node, const NodeState& state) {
    record.field("name", node.name)
        .field("alias", node.alias)
        .field("tMem", node.total_mem)
        .field("nMem", node.node_mem)
        .field("iMem", state.inst_mem)
        .field("fMem", node.free_mem)
        .field("fMemForth", state.forth_free_mem)
        .field("xMem", state.lost_mem)
        .field("tDsk", node.total_disk)
        .field("fDsk", state.free_disk)
        .field("fDskForth", state.forth_free_disk)
        .field("tCpu", node.total_cpu)
        .field("tCpuSpeed", node.cpu_speed)
        .field("nCpu", node.os_cpus)
        .field("uCpu", state.used_cpu)
        .field("uCpuForth", state.forth_used_cpu)
        .field("tSpindles", node.total_spindles)
        .field("fSpindles", state.free_spindles)
        .field("fSpindlesForth", state.forth_free_spindles);
  }

  void add_holdings(notation::Record& record, NodeId id) const {
    const NodeState& state = (*state_)[id];
    record.raw("pList", instances(state.primaries))
        .raw("pListForth", instances(state.forth_primaries))
        .raw("sList", instances(state.secondaries))
        .raw("sListForth", instances(state.forth_secondaries))
        .field("idx", number(id))
        .raw("peers", shown_elements(state.peers,
                                     [&](const auto& peer) {
                                       return shown_entry(number(peer.first),
                                                          std::to_string(peer.second));
                                     }))
        .field("failN1", state.fails_n1)
        .field("failN1Forth", true);
  }

  /// The reference keeps no shadow of what an N+1 failure would need: constants.
  static void add_fractions(notation::Record& record, const Node& node, const NodeState& state) {
    record.field("rMem", state.reserved_mem)
        .field("rMemForth", 0)
        .field("pMem", state.mem_fraction)
        .field("pMemForth", state.forth_mem_fraction)
        .field("pDsk", state.disk_fraction)
        .field("pDskForth", state.forth_disk_fraction)
        .field("pRem", state.reserved_fraction)
        .field("pRemForth", 0.0)
        .field("pCpu", state.cpu_ratio)
        .field("pCpuForth", state.forth_cpu_ratio)
        .field("mDsk", 0.0)
        .field("loDsk", node.low_disk)
        .field("hiCpu", floored(node.vcpu_ratio * node.total_cpu))
        .field("hiSpindles", node.high_spindles)
        .field("instSpindles", state.inst_spindles)
        .field("instSpindlesForth", state.forth_inst_spindles);
  }

  void add_rules(notation::Record& record, const Node& node, const NodeState& state) const {
    record.field("offline", node.is_offline)
        .field("isMaster", node.is_master)
        .raw("nTags", shown_list(node.tags))
        .raw("utilPool", notation::shown_load({1, 1, 1, 1}))
        .raw("utilLoad", notation::shown_load(state.load))
        .raw("utilLoadForth", notation::shown_load(state.forth_load))
        .raw("pTags", shown_set(state.primary_tags,
                                [&](const auto& entry) {
                                  return fmt::format("({},{})", tag(entry.first), entry.second);
                                }))
        .field("group", node.group.value() + first_)
        .raw("iPolicy", policies_[node.group.index()])
        .field("exclStorage", node.has_exclusive_storage)
        .raw("migTags", tag_set(node.migration_tags))
        .raw("rmigTags", tag_set(node.receivable_tags))
        .raw("locationTags", tag_set(node.location_tags))
        .field("locationScore", state.location_score)
        .raw("instanceMap", shown_set(state.location_exclusions,
                                      [&](const auto& entry) {
                                        return fmt::format("(({},{}),{})", tag(entry.first.first),
                                                           tag(entry.first.second), entry.second);
                                      }))
        .raw("hypervisor", shown_hypervisor(node.hypervisor));
  }

  const Cluster* cluster_;
  const State* state_;
  std::int64_t now_;
  std::int32_t first_;
  std::vector<std::string> policies_;  ///< shown, by GroupId: nodes repeat them
};

}  // namespace

std::string shown_of(const Cluster& cluster, GroupId id) {
  const Group& group = cluster[id];
  constexpr std::array<std::string_view, 3> kPolicies{"AllocPreferred", "AllocLastResort",
                                                      "AllocUnallocable"};
  return notation::Record("Group")
      .field("name", group.name)
      .field("uuid", group.uuid)
      .field("idx", id.value() + cluster.first_node_index)
      .raw("allocPolicy", kPolicies[static_cast<std::size_t>(group.alloc_policy)])
      .raw("networks", shown_list(group.networks))
      .raw("iPolicy", shown_of(group.policy))
      .raw("allTags", shown_list(group.tags))
      .str();
}

std::string shown_cluster_data(const Cluster& cluster, const State& state, std::int64_t now) {
  return ClusterShower(cluster, state, now).all();
}

}  // namespace ballast::ganeti

namespace ballast::ganeti::notation {
namespace {

/// In the order of InstanceStatus.
constexpr std::array<std::string_view, 9> kStatuses{"StatusDown", "StatusOffline", "ErrorDown",
                                                    "ErrorUp",    "NodeDown",      "NodeOffline",
                                                    "Running",    "UserDown",      "WrongNode"};

std::string shown_disk(const Disk& disk) {
  return Record("Disk")
      .field("dskSize", disk.size_mib)
      .raw("dskSpindles", shown_optional(disk.spindles))
      .str();
}

std::string shown_mode(const std::string& mode) {
  if (mode.empty()) return "Nothing";
  if (mode == "openvswitch") return "Just OpenVSwitch";
  return mode == "routed" ? "Just Routed" : "Just Bridged";
}

std::string shown_told(const std::string& text) {
  return shown_optional(text.empty() ? std::nullopt : std::optional(text));
}

std::string shown_nic(const Nic& nic) {
  return Record("Nic")
      .raw("mac", shown_told(nic.mac))
      .raw("ip", shown_told(nic.ip))
      .raw("mode", shown_mode(nic.mode))
      .raw("link", shown_told(nic.link))
      .raw("bridge", shown_told(nic.bridge))
      .raw("network", shown_told(nic.network))
      .str();
}

}  // namespace

std::string shown_value(bool value) { return value ? "True" : "False"; }
std::string shown_value(double value) { return shown(value); }
std::string shown_value(const std::string& value) { return shown_string(value); }

std::string shown_argument(std::int64_t value) {
  const std::string text = std::to_string(value);
  return value < 0 ? "(" + text + ")" : text;
}

std::string shown_optional(const std::optional<std::string>& value) {
  return value ? "Just " + shown_string(*value) : "Nothing";
}

std::string shown_optional(const std::optional<std::int64_t>& value) {
  return value ? "Just " + shown_argument(*value) : "Nothing";
}

std::string shown_load(const Load& load) {
  return Record("DynUtil")
      .field("cpuWeight", load.cpu)
      .field("memWeight", load.mem)
      .field("dskWeight", load.disk)
      .field("netWeight", load.net)
      .str();
}

std::string shown_instance(const Instance& instance, const ShownPlace& place,
                           const std::vector<std::string>& symbols, std::string_view auto_repair) {
  const auto tag = [&](TagId id) { return shown_string(symbols[id.index()]); };
  return Record("Instance")
      .field("name", instance.name)
      .field("alias", instance.alias)
      .field("mem", instance.memory_mib)
      .field("dsk", instance.disk_mib)
      .raw("disks", shown_elements(instance.disks, shown_disk))
      .field("vcpus", instance.vcpus)
      .raw("runSt", kStatuses[static_cast<std::size_t>(instance.status)])
      .field("pNode", place.primary)
      .field("sNode", place.secondary)
      .field("idx", place.index)
      .raw("util", shown_load(instance.load))
      .field("movable", instance.is_movable)
      .field("autoBalance", instance.auto_balance)
      .raw("diskTemplate", shown_of(instance.disk_template))
      .field("spindleUse", instance.spindle_use)
      .raw("allTags", shown_list(instance.tags))
      .raw("exclTags", shown_elements(instance.exclusion_tags, tag))
      .raw("dsrdLocTags", shown_set(instance.desired_locations, tag))
      .field("locationScore", place.location_score)
      .raw("arPolicy", auto_repair)
      .raw("nics", shown_elements(instance.nics, shown_nic))
      .field("forthcoming", instance.is_forthcoming)
      .str();
}

}  // namespace ballast::ganeti::notation

namespace ballast::ganeti {
namespace {

std::string shown_index(std::int32_t index) { return std::to_string(index); }

template <class Tag>
std::string shown_ids(const std::vector<Id<Tag>>& ids) {
  return notation::shown_elements(ids, [](Id<Tag> id) { return shown_index(id.value()); });
}

class Shower {
 public:
  explicit Shower(const std::vector<std::string>& symbols) : symbols_(&symbols) {}

  std::string operator()(const AllocateRequest& request) const {
    const auto& nodes = request.restrict_to_nodes;
    return fmt::format("Allocate ({}) ({}) {}", instance(request.wanted), details(request.wanted),
                       nodes ? fmt::format("(Just {})", shown_list(*nodes)) : "Nothing");
  }
  std::string operator()(const MultiAllocateRequest& request) const {
    return "MultiAllocate " + notation::shown_elements(request.wanted, [&](const NewInstance& one) {
             return fmt::format("({},{})", instance(one), details(one));
           });
  }
  std::string operator()(const RelocateRequest& request) const {
    return fmt::format("Relocate {} {} {}", request.instance.value(),
                       notation::shown_argument(request.required_nodes), shown_ids(request.from));
  }
  std::string operator()(const ChangeGroupRequest& request) const {
    return fmt::format("ChangeGroup {} {}", shown_ids(request.instances),
                       shown_ids(request.targets));
  }
  std::string operator()(const NodeEvacuateRequest& request) const {
    constexpr std::array kModes{"ChangePrimary", "ChangeSecondary", "ChangeAll"};
    return fmt::format("NodeEvacuate {} {}", shown_ids(request.instances),
                       kModes[static_cast<std::size_t>(request.mode)]);
  }
  std::string operator()(const AllocateSecondaryRequest& request) const {
    return fmt::format("AllocateSecondary {}", request.instance.value());
  }

 private:
  /// Both its nodes are shown as 0 before it is placed, and it does not count for automatic repair.
  [[nodiscard]] std::string instance(const NewInstance& wanted) const {
    return notation::shown_instance(wanted.instance, {0, 0, -1, 0}, *symbols_, "ArNotEnabled");
  }
  static std::string details(const NewInstance& wanted) {
    const std::string group = notation::shown_optional(wanted.group);
    return fmt::format("AllocDetails {} {}", notation::shown_argument(wanted.required_nodes),
                       wanted.group ? fmt::format("({})", group) : group);
  }

  const std::vector<std::string>* symbols_;
};

}  // namespace

std::string shown_of(const Request& request, const std::vector<std::string>& symbols) {
  return std::visit(Shower(symbols), request);
}

}  // namespace ballast::ganeti
