// SPDX-License-Identifier: BSD-2-Clause
// The output of pd-ctl.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

#include "core/find.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "kube/objects.hpp"
#include "operators/input/state_record.hpp"
#include "tidb/backend/canonical.hpp"
#include "tidb/backend/readers.hpp"

namespace ballast::tidb {
namespace {

using doc::Tree;

using operators::Statement;

/// An absent store is worse than one that is being removed, and better than one that has failed.
constexpr int kAbsentStoreHarm = 2;

/// The host in HOST:PORT or [IPV6]:PORT, without brackets.
std::string host_in(const std::string& address) {
  if (address.starts_with('[')) return address.substr(1, address.find(']') - 1);
  return address.substr(0, address.find_first_of(":/"));
}

bool is_ip_address(const std::string& host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == std::string::npos;
}

/// The first label of a DNS name, which in Kubernetes is the name of the pod.
std::string short_host(const std::string& host) {
  return is_ip_address(host) ? host : host.substr(0, host.find('.'));
}

std::string host_of_member(const Tree& item) {
  const Tree* urls = item.find("peer_urls");
  if (items_of(urls).empty()) urls = item.find("client_urls");
  if (items_of(urls).empty()) return "";
  std::string host = items_of(urls).front().text();
  host.erase(0, host.find("://") == std::string::npos ? 0 : host.find("://") + 3);
  return host_in(host);
}

/// PD calls a store Disconnected 20 s after its last heartbeat, so an Up store dates the list.
std::optional<Time> time_of_list(const Tree& stores) {
  std::optional<Time> newest;
  for (const Tree& item : stores.items()) {
    if (text_at(item, {"store", "state_name"}) == "Up")
      newest = std::max(newest, time_of(item.at({"status", "last_heartbeat_ts"})));
  }
  return newest > 0 ? newest : std::nullopt;
}

/// What a response about PD's scheduling states, by subject. A list of rules also says which rules
/// its groups have.
std::map<std::string, Tree> scheduling_subjects(const Tree& document) {
  if (const Tree* ranges = document.find("store-id-ranges")) return {{"leader evictions", *ranges}};
  if (document.is_map() && document.find("group_id") == nullptr)
    return {{"store limits", document}};
  std::map<std::string, Tree> subjects;
  const auto add_name = [&](const std::string& subject, const std::string& name) {
    subjects.try_emplace(subject, Tree::map({}, document.place())).first->second.set(name, {});
  };
  for (const Tree& item : document.is_list() ? document.items() : std::vector{document}) {
    const std::string group = text_at(item, {"group_id"});
    if (item.is_scalar()) add_name("the schedulers", item.text());
    if (item.is_map() && group.empty()) subjects["rule group " + text_at(item, {"id"})] = item;
    if (group.empty()) continue;
    const Tree* bundle = item.find("rules");
    for (const Tree& rule : bundle != nullptr ? bundle->items() : std::vector{item}) {
      const std::string id = text_at(rule, {"id"});
      if (document.is_list() || bundle != nullptr) add_name("the rules of group " + group, id);
      subjects[fmt::format("placement rule {}/{}", group, id)] = rule;
    }
  }
  return subjects;
}

class PdReader {
 public:
  PdReader(operators::InputEvidence& evidence, Diagnostics& errors)
      : evidence_(evidence), errors_(errors) {}

  void read(const operators::Source& source) {
    if (kube::is_feature_off(*source.text())) {
      data_.are_rules_off |= source.text()->contains(kube::kRulesAreOff);
      // A session has further responses.
      if (!source.text()->contains('{')) return;
    }
    const auto* documents = documents_in(source, kExpected, errors_);
    if (documents == nullptr) return;
    for (const Tree& document : *documents) {
      if (is_true(document.find(operators::kCopiedFromStatus))) continue;
      read_document(document, source.name());
      data_.documents.push_back(document);
    }
  }

  PdOutput take() {
    std::ranges::sort(data_.stores, {}, &Store::id);
    std::ranges::sort(data_.members, {}, &Member::name);
    return std::move(data_);
  }

 private:
  static constexpr std::string_view kExpected =
      "expected the output of pd-ctl store, store limit, member, health, config show, config "
      "placement-rules or scheduler show";

  void read_document(const Tree& document, const std::string& file) {
    const Tree& first = or_null(document.items().empty() ? nullptr : &document.items().front());
    if (const Tree& stores = value_at(document, {"stores"}); stores.is_list()) {
      store_list(stores, document.place());
    } else if (const Tree& members = value_at(document, {"members"}); members.is_list()) {
      data_.has_members = true;
      member_list(members, document, false);
      if (const Tree* name = document.at({"leader", "name"})) {
        compare_copies("the PD leader", *name);
        data_.leader = name->text();
      }
    } else if (first.find("health") != nullptr) {
      data_.has_health = true;
      member_list(document, document, true);
    } else if (document.at({"store", "id"}) != nullptr) {
      errors_.add("E015", "-",
                  "this is the output of pd-ctl store ID; a plan needs all stores, so run pd-ctl "
                  "store without an ID",
                  document.place());
    } else if (document.find("replication") != nullptr || document.find("schedule") != nullptr ||
               document.find("max-replicas") != nullptr) {
      config(document);
    } else if (read_scheduling(document, data_.scheduling, errors_)) {
      for (const auto& [subject, value] : scheduling_subjects(document))
        compare_copies(subject, value);
    } else {
      reject_document(document, file, fmt::format("unknown content: {}", kExpected), errors_);
    }
  }

  /// These responses have no time, and either value can be the worse one: fewer replicas endanger a
  /// restart, and more block a removal.
  void compare_copies(const std::string& subject, const Tree& value) {
    const Tree& first = first_copies_.try_emplace(subject, value).first->second;
    if (first == value || !reported_.emplace(first.place().file, value.place().file).second) return;
    const Error error = operators::undecided(subject, first.place(), value.place());
    errors_.add("E014", "", error.message, error.place);
  }

  void store_list(const Tree& stores, const Place& place) {
    const auto seen = time_of_list(stores);
    if (seen) evidence_.taken_at(*seen, place, 20);
    if (!data_.has_stores || seen > data_.absent_store.seen)
      data_.absent_store = {place, "absent", kAbsentStoreHarm, {}, seen};
    data_.has_stores = true;
    data_.responses.push_back({place, true});
    for (const Tree& item : stores.items()) store(item, seen);
  }

  void member_list(const Tree& members, const Tree& document, bool is_health) {
    data_.responses.push_back(
        {document.place(), false, {}, {}, text_at(document, {"header", "cluster_id"})});
    std::set<std::string> names;
    for (const Tree& item : members.items()) {
      member(item, is_health);
      names.insert(text_of(item.find("name")));
    }
    names.erase("");
    const Statement said{document.place(), joined(names, ", ")};
    if (!first_members_) first_members_ = said;
    evidence_.prefers_second("the list of PD members", *first_members_, said);
  }

  void config(const Tree& document) {
    const Tree* section = document.find("replication");
    const Tree& settings = section == nullptr ? document : *section;
    if (section != nullptr || document.find("max-replicas") != nullptr)
      data_.scheduling.config.set("replication", settings);
    if (const Tree* schedule = document.find("schedule"))
      data_.scheduling.config.set("schedule", *schedule);
    for (const Tree* part : {&settings, &value_at(document, {"schedule"})}) {
      for (const auto& [key, value] : part->entries()) compare_copies("PD's " + key, value);
    }
    const std::string has_rules = text_at(settings, {"enable-placement-rules"});
    if (has_rules == "true") data_.placement_rules_enabled = true;
    if (has_rules == "false") data_.are_rules_off = true;
    if (const Tree* level = settings.find("isolation-level"))
      data_.isolation = isolation_of(value_at(settings, {"location-labels"}), level->text());
    const Replication replication = read_replication(document);
    if (replication.max_replicas > 0) data_.max_replicas = replication.max_replicas;
    if (!replication.location_labels.empty()) data_.location_labels = replication.location_labels;
    // Only the checker that runs without placement rules reads this setting.
    if (has_rules == "false" &&
        text_at(document, {"schedule", "enable-replace-offline-replica"}) == "false")
      data_.scheduling.stopping_settings.push_back(
          {"enable-replace-offline-replica", "false", "true", true});
    read_schedule_settings(value_at(document, {"schedule"}), data_.scheduling, errors_);
    const Tree* ratio = document.at({"schedule", "low-space-ratio"});
    if (ratio != nullptr) data_.low_space_ratio = ratio->as_double();
    if (const Tree* down = document.at({"schedule", "max-store-down-time"}))
      data_.max_store_down_s = duration_seconds(text_of(down));
  }

  void store(const Tree& item, std::optional<Time> seen) {
    FieldReader fields(item.find("store"), "store", errors_);
    const auto id = id_of(fields.raw("id"));
    if (!id) return errors_.add("E015", "stores", "a store has no id", item.place());
    const std::string state_name = fields.string("state_name");
    const auto state = store_state_named(state_name);
    if (!state)
      return errors_.add("E015", "stores",
                         fmt::format("store {}: state {} is not known", *id, quoted(state_name)),
                         fields.node()->place());
    Store store;
    store.id = *id;
    store.state = *state;
    store.version = fields.string("version");
    store.host = host_in(fields.string("address"));
    store.pod = short_host(store.host);
    for (const MapReader& label : fields.children("labels"))
      store.labels[label.string("key")] = label.string("value");
    store.tiflash = lookup(store.labels, "engine").starts_with("tiflash");
    status(item, store);
    if (store.state != StoreState::Tombstone) {
      data_.responses.back().hosts.push_back(store.host);
      if (!is_ip_address(store.host)) data_.responses.back().ids.push_back(store_identity(store));
    }
    Statement said = statement_of(store.state, item.place());
    said.seen = seen;
    add_store(std::move(store), said);
  }

  void status(const Tree& item, Store& store) {
    FieldReader status(item.find("status"), "stores.status", errors_);
    store.leaders = status.number("leader_count");
    store.regions = status.number("region_count");
    store.region_mib = status.number("region_size");
    // A negative amount would make room for other data.
    for (auto* amount : {&store.regions, &store.region_mib}) {
      if (*amount < 0) amount->reset();
    }
    if (const double weight = value_at(item, {"status", "region_weight"}).as_double().value_or(1);
        weight != 1)
      data_.scheduling.region_weights[store.id] = weight > 1e-6 ? std::min(weight, 1e6) : 1e-6;
    store.capacity_bytes = pd_size(status.string("capacity"));
    store.available_bytes = pd_size(status.string("available"));
    store.used_bytes = pd_size(status.string("used_size"));
    // With this score, PD calls a store slow. With this backlog, it gives it no more replicas.
    store.is_slow = status.number("slow_score") >= 80 || status.number("pending_peer_count") > 64 ||
                    status.flag("is_busy");
    store.since = status.time("last_heartbeat_ts", data_.newest);
  }

  void add_store(Store store, const Statement& said) {
    const auto [known, is_new] = data_.store_statements.emplace(store.id, said);
    if (is_new) return data_.stores.push_back(std::move(store));
    Store& old = *find_by(data_.stores, store.id, &Store::id);
    if (!prefers_second_store(old, known->second, store, said)) return;
    old = std::move(store);
    known->second = said;
  }

  bool prefers_second_store(const Store& first, Statement first_said, const Store& second,
                            Statement second_said) {
    const std::string subject = fmt::format("store {} ({})", first.id, first.pod);
    if (first.pod != second.pod) {
      first_said.value += " on " + first.pod;
      second_said.value += " on " + second.pod;
    }
    if (first.labels != second.labels) second_said.value += " with other labels";
    // A store is Disconnected before it is Down.
    if (first.state == StoreState::Down) ++first_said.harm;
    if (second.state == StoreState::Down) ++second_said.harm;
    if (first_said.value != second_said.value)
      return evidence_.prefers_copy(subject, first_said, second_said);
    // The sizes change all the time, so they contradict each other only if nothing orders them.
    if (first_said.seen && second_said.seen && first_said.seen != second_said.seen)
      return second_said.seen > first_said.seen;
    if (!first.available_bytes || !second.available_bytes) return !first.available_bytes;
    const auto with_size = [](Statement& said, const Store& store, const Store& other) {
      said.value = fmt::format("left with {} bytes", store.available_bytes.value_or(0));
      said.harm = store.available_bytes < other.available_bytes ? 1 : 0;
    };
    with_size(first_said, first, second);
    with_size(second_said, second, first);
    return evidence_.prefers_second(subject, first_said, second_said);
  }

  void member(const Tree& item, bool is_health) {
    const std::string name = text_of(item.find("name"));
    const auto id = known_id(item.find("member_id"), "members.member_id", errors_);
    data_.responses.back().hosts.push_back(host_of_member(item));
    if (id > 0U) data_.responses.back().ids.push_back(std::to_string(*id));
    if (name.empty()) return nameless(item, id);
    data_.member_hosts[name] = host_of_member(item);
    for (const Tree& url : items_of(item.find("client_urls"))) {
      if (data_.client_url.empty() && url.text().starts_with("http")) data_.client_url = url.text();
    }
    Member* old = find_by(data_.members, name, &Member::name);
    if (old == nullptr) {
      old = &data_.members.emplace_back();
      old->name = name;
      old->id = id.value_or(0);
    } else if (id && old->id != 0 && static_cast<double>(old->id) != static_cast<double>(*id)) {
      // jq rounds IDs to doubles. Any other difference means that the member was replaced.
      evidence_.contradict(fmt::format("PD member {} has the ID {} in {}, but {} in {}", name,
                                       old->id, data_.member_places.at(name).file, *id,
                                       item.place().file));
    }
    if (const auto priority = value_at(item, {"leader_priority"}).as_int())
      data_.scheduling.leader_priorities[name] = *priority;
    Place& place = data_.member_places.emplace(name, item.place()).first->second;
    if (!is_health) return;
    Member said = *old;
    said.healthy = is_true(item.find("health"));
    if (has_health_.insert(name).second ||
        evidence_.prefers_second("PD member " + name, statement_of(*old, place),
                                 statement_of(said, item.place()))) {
      old->healthy = said.healthy;
      place = item.place();
    }
  }

  /// PD lists a member from the moment it is added, and names it once it has started.
  void nameless(const Tree& item, std::optional<std::uint64_t> id) {
    if (!id)
      return errors_.add("E015", "members", "a member has neither a name nor an id", item.place());
    const std::string subject = fmt::format("member {}", *id);
    if (contains(data_.remarks, subject, &Remark::subject)) return;
    const std::string host = short_host(host_of_member(item));
    data_.scheduling.unstarted_members.push_back(host.empty() ? subject : host);
    data_.remarks.push_back(
        {"W-MEMBER-NAMELESS", subject,
         fmt::format("PD lists it without a name{}, so it was added but has not started. The "
                     "operator ignores it, but PD counts it toward its quorum. If it "
                     "does not start soon, run: pd-ctl member delete id {}",
                     host.empty() ? "" : fmt::format(", at {}", host), *id)});
  }

  operators::InputEvidence& evidence_;
  Diagnostics& errors_;
  PdOutput data_;
  std::optional<Statement> first_members_;
  std::map<std::string, Tree> first_copies_;
  std::set<std::pair<std::string, std::string>> reported_;  ///< the files that disagree
  std::set<std::string> has_health_;                        ///< the members whose health was read
};

}  // namespace

std::optional<std::int64_t> pd_size(std::string_view text) {
  double number = 0;
  const auto [stop, error] = number_from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || number < 0) return std::nullopt;
  std::string_view unit = text.substr(static_cast<std::size_t>(stop - text.data()));
  while (unit.starts_with(' ')) unit.remove_prefix(1);
  for (const std::string_view known : {"B", "KiB", "MiB", "GiB", "TiB", "PiB"}) {
    if (unit == known || unit.empty())
      return number > 9e18 ? std::nullopt : std::optional(static_cast<std::int64_t>(number));
    number *= 1024;
  }
  return std::nullopt;
}

Statement statement_of(StoreState state, Place place) {
  const int harm = state == StoreState::Up          ? 0
                   : state == StoreState::Offline   ? kAbsentStoreHarm - 1
                   : state == StoreState::Tombstone ? kAbsentStoreHarm
                                                    : kAbsentStoreHarm + 1;
  return {std::move(place),
          std::string(name_of(state)),
          harm,
          {},
          {},
          state == StoreState::Tombstone ? 1 : 0};
}

Statement statement_of(const Member& member, Place place) {
  return {std::move(place), member.healthy ? "healthy" : "unhealthy", member.healthy ? 0 : 2};
}

PdOutput read_pd_output(const operators::Sources& sources, operators::InputEvidence& evidence,
                        Diagnostics& errors) {
  PdReader reader(evidence, errors);
  for (const operators::Source& source : sources) reader.read(source);
  return reader.take();
}

// Reads what pd-ctl prints about PD's scheduling: rules, store limits, schedulers and settings.

namespace {

/// A rule, or a bundle of rules as `config placement-rules rule-bundle load` prints it.
bool is_placement_rule(const Tree& node) {
  return node.find("group_id") != nullptr &&
         (node.find("count") != nullptr || node.find("rules") != nullptr);
}

std::optional<Requirement::Op> constraint_op(const std::string& name) {
  if (name == "in") return Requirement::Op::In;
  if (name == "notIn") return Requirement::Op::NotIn;
  if (name == "exists") return Requirement::Op::Exists;
  if (name == "notExists") return Requirement::Op::DoesNotExist;
  return std::nullopt;
}

bool is_rule_group(const Tree& node) {
  return node.find("id") != nullptr && std::ranges::all_of(node.entries(), [](const auto& entry) {
           const auto& [key, value] = entry;
           return key == "id" || key == "index" || key == "override";
         });
}

bool is_scheduler_name(const Tree& node) {
  return !node.is_map() && !node.is_list() && node.text().find("-scheduler") != std::string::npos;
}

bool is_limit_list(const Tree& node) {
  if (node.entries().empty()) return false;
  const auto& [id, limits] = node.entries().front();
  return limits.find("add-peer") != nullptr;
}

void read_rule(const Tree& item, PdScheduling& into, Diagnostics& errors) {
  FieldReader fields(&item, "", errors);
  PlacementRule rule;
  rule.group = fields.string("group_id");
  if (const Tree* bundle = fields.find("rules")) {
    into.groups[rule.group] = {fields.number("group_index").value_or(0),
                               is_true(fields.find("group_override"))};
    for (const Tree& one : bundle->items()) read_rule(one, into, errors);
    return;
  }
  rule.name = rule.group + "/" + fields.string("id");
  rule.count = std::min(fields.number("count").value_or(0), kMostReplicas);
  rule.location_labels = label_list(fields.value("location_labels"));
  rule.isolation = isolation_of(fields.value("location_labels"), fields.string("isolation_level"));
  rule.is_voter = fields.string("role") != "learner";
  rule.may_lead = rule.is_voter && fields.string("role") != "follower";
  rule.index = fields.number("index").value_or(0);
  rule.overrides = is_true(fields.find("override"));
  rule.start_key = lower_case(fields.string("start_key"));
  rule.end_key = lower_case(fields.string("end_key"));
  for (const MapReader& one : fields.children("label_constraints")) {
    if (const auto op = constraint_op(one.string("op"))) {
      rule.constraints.push_back({one.string("key"), *op, label_list(one.value("values"))});
    } else {
      fields.complain("E015", *one.node(), "label_constraints",
                      "op must be in, notIn, exists or notExists");
    }
  }
  std::erase_if(into.rules, [&](const PlacementRule& copy) { return copy.name == rule.name; });
  into.rules.push_back(std::move(rule));
}

void read_limits(const Tree& limits, PdScheduling& into, Diagnostics& errors) {
  // PD takes this for no limit, and 0 too.
  static constexpr double kUnlimited = 1e8;
  const auto bounded = [](double limit) {
    return limit == 0 ? kUnlimited : std::clamp(limit, 1 / kUnlimited, kUnlimited);
  };
  for (const auto& [key, entry] : limits.entries()) {
    const auto id = parse_number<std::uint64_t>(key);
    const auto limit = value_at(entry, {"add-peer"}).as_double();
    if (!id || !limit || !(*limit >= 0)) {
      errors.add("E015", "store-limit",
                 "expected a store ID with an add-peer limit of 0 or more, found " + quoted(key),
                 entry.place());
      continue;
    }
    into.add_peer_limits[*id] = bounded(*limit);
    if (const double removal = value_at(entry, {"remove-peer"}).as_double().value_or(-1);
        removal >= 0)
      into.remove_peer_limits[*id] = bounded(removal);
  }
}

void read_schedulers(const Tree& names, PdScheduling& into) {
  constexpr std::string_view kEviction = "evict-leader-scheduler";
  into.has_evictions = std::ranges::any_of(
      names.items(), [&](const Tree& name) { return name.text().starts_with(kEviction); });
  into.has_balancer = contains(names.items(), "balance-region-scheduler", &Tree::text);
}

}  // namespace

Isolation isolation_of(const Tree& labels, const std::string& level) {
  Isolation keys = label_list(labels);
  const auto last = std::ranges::find(keys, level);
  keys.erase(last == keys.end() ? keys.begin() : last + 1, keys.end());
  return keys;
}

bool read_scheduling(const Tree& document, PdScheduling& into, Diagnostics& errors) {
  const Tree& first = document.items().empty() ? document : document.items().front();
  if (is_placement_rule(first)) {
    if (document.is_list()) into.has_rule_list = true;
    if (!document.is_list()) read_rule(document, into, errors);
    for (const Tree& item : document.items()) read_rule(item, into, errors);
  } else if (document.is_list() && is_rule_group(first)) {
    into.are_groups_known = true;
    for (const Tree& item : document.items()) {
      FieldReader fields(&item, "", errors);
      into.groups[fields.string("id")] = {fields.number("index").value_or(0),
                                          is_true(fields.find("override"))};
    }
  } else if (document.is_list() && is_scheduler_name(first)) {
    read_schedulers(document, into);
  } else if (const Tree* ranges = document.find("store-id-ranges")) {
    for (const auto& [id, unused] : ranges->entries())
      into.evicted_stores.insert(parse_number<std::uint64_t>(id).value_or(0));
  } else if (is_limit_list(document)) {
    read_limits(document, into, errors);
  } else {
    return false;
  }
  into.documents.push_back(document);
  return true;
}

void read_schedule_settings(const Tree& schedule, PdScheduling& into, Diagnostics& errors) {
  static const std::array<StoppingSetting, 4> kStopping{{
      {"halt-scheduling", "true", "false", true, true, true},
      {"replica-schedule-limit", "0", "64", true, false},
      {"leader-schedule-limit", "0", "4", false, true},
      {"region-schedule-limit", "0", "2048", false, false, true},
  }};
  append_all(into.stopping_settings, filtered(kStopping, [&](const StoppingSetting& setting) {
               return text_at(schedule, {setting.name}) == setting.value;
             }));
  if (schedule.is_map()) into.are_settings_known = true;
  if (text_at(schedule, {"store-limit-version"}) == "v2") into.has_flow_control = true;
  if (const Tree* version = schedule.find("region-score-formula-version"))
    into.balancer.has_old_score = version->text() != "v2";
  for (const auto& [key, value] : {std::pair{"high-space-ratio", &into.balancer.high_space_ratio},
                                   {"tolerant-size-ratio", &into.balancer.tolerated_regions}}) {
    if (const double given = value_at(schedule, {key}).as_double().value_or(-1); given >= 0)
      *value = std::min(given, 1e9);
  }
  read_limits(value_at(schedule, {"store-limit"}), into, errors);
}

}  // namespace ballast::tidb
