// SPDX-License-Identifier: BSD-2-Clause
// A snapshot from the remote API.
#include "ganeti/backend/rapi.hpp"

#include <fmt/format.h>

#include <optional>

#include "core/input.hpp"
#include "core/terminal_text.hpp"
#include "ganeti/backend/json.hpp"
#include "ganeti/backend/objects.hpp"
#include "ganeti/backend/transport.hpp"
#include "ganeti/model/storage_units.hpp"

namespace ballast::ganeti {

// The objects of the remote API's answers. Keys are read in the reference's order, because the
// first error wins.

/// Call for all groups, then nodes, then instances, then info.
class RapiReader {
 public:
  explicit RapiReader(bool ignore_storage) : ignore_storage_(ignore_storage) {}

  Status read_group(json::Value object);
  Status read_node(json::Value object);
  Status read_instance(json::Value object);
  Status read_info(json::Value object);

  Snapshot take() { return builder_.take(); }

 private:
  static void read_memory(Instance& instance, FieldReader<>& data, const Owned& backend);
  Placement read_nodes(const std::string& instance, FieldReader<>& data) const;

  bool ignore_storage_;
  bool has_storage_ = false;
  SnapshotBuilder builder_;
  MoveParameters parameters_;
};

namespace {

using json::Value;

using ParsedBody = Result<std::unique_ptr<json::Document>>;

Error about(std::string_view what, Error error) {
  error.message = "Parsing " + std::string(what) + ": " + error.message;
  return error;
}

ParsedBody parse_body(Result<std::string> body, std::string_view what) {
  if (!body) return fail(std::move(body.error()));
  auto document = json::Document::parse(*body);
  if (!document) return fail(about(what, {json::with_position(document.error()), {}}));
  return document;
}

/// Visits the elements of a list of objects.
template <class Visit>
Status read_list(Result<std::string> body, std::string_view what, Visit visit) {
  const ParsedBody document = parse_body(std::move(body), what);
  if (!document) return fail(document.error());
  const auto objects = json::list_of(json::to_object)((*document)->root());
  if (!objects) return fail(about(what, objects.error()));
  for (const Value object : *objects) {
    if (auto status = visit(object); !status) return status;
  }
  return {};
}

Status read_info(Result<std::string> body, RapiReader& reader) {
  constexpr std::string_view kWhat = "cluster info";
  const ParsedBody document = parse_body(std::move(body), kWhat);
  if (!document) return fail(document.error());
  const auto object = json::to_object((*document)->root());
  if (!object) return fail(about(kWhat, object.error()));
  return reader.read_info(*object);
}

}  // namespace

Result<Snapshot> read_rapi(RapiAnswers answers, bool ignore_storage) {
  RapiReader reader(ignore_storage);
  Status status = read_list(std::move(answers.groups), "group data",
                            [&](Value object) { return reader.read_group(object); });
  if (status) {
    status = read_list(std::move(answers.nodes), "node data",
                       [&](Value object) { return reader.read_node(object); });
  }
  if (status) {
    status = read_list(std::move(answers.instances), "instance data",
                       [&](Value object) { return reader.read_instance(object); });
  }
  if (status) status = read_info(std::move(answers.info), reader);
  if (!status) return fail(std::move(status.error()));
  return reader.take();
}

namespace {

constexpr std::string_view kFileScheme = "file://";

Result<std::string> read_saved(const std::string& folder, std::string_view name) {
  const std::string path =
      fmt::format("{}{}{}.json", folder, folder.empty() || folder.ends_with('/') ? "" : "/", name);
  auto content = read_input_raw(path);
  if (!content) return fail(file_error_text(path, content.error()));
  return std::move(*content);
}

}  // namespace

bool is_rapi_folder(const std::string& address) { return address.starts_with(kFileScheme); }

std::string rapi_url(const std::string& address) {
  return address.find(':') == std::string::npos ? "https://" + address + ":5080" : address;
}

namespace {

constexpr int kWriteError = 23;  ///< of libcurl: the answer was not taken

/// Empty if the server sent no status.
std::string status_text(const std::string& url, const HttpOptions& options, int status) {
  if (status == 0) return "";
  std::string_view advice = "see rapi-daemon.log on the master";
  if (status == 401) {
    advice = sends_password(url, options)
                 ? "the user or password was rejected; check --rapi-user-file and rapi/users on "
                   "the master"
                 : "the remote API requires a user; pass --rapi-user-file FILE";
  } else if (status == 403) {
    advice =
        "the user lacks permission; reading needs read access and --storage needs write access, "
        "see --rapi-user-file";
  } else if (status == 404) {
    advice = "check that the address is that of the master's remote API, by default on port 5080";
  }
  return fmt::format(" (HTTP status {}: {})", status, advice);
}

Error worded(const std::string& url, const HttpOptions& options, const HttpError& error) {
  if (error.code == kWriteError) {
    return Error{fmt::format("the response of '{}' is longer than {} bytes; raise --answer-limit",
                             without_password(url), options.most_bytes),
                 {},
                 Fault::Input};
  }
  if (error.code == kNotEncrypted) {
    return Error{fmt::format("the password was not sent to '{}', because the connection is not "
                             "encrypted; use https://, and --rapi-ca for a self-signed certificate",
                             without_password(url)),
                 {},
                 Fault::Input};
  }
  // What is wrong with a certificate is worth a word; the reference never looks at one.
  const bool is_untrusted = error.code == 60 || error.code == 77;
  std::string more = is_untrusted ? ": " + error.detail : status_text(url, options, error.status);
  if (is_untrusted && options.ca_file.empty()) {
    more +=
        " (the password was not sent; pass the server's certificate with --rapi-ca FILE, and add "
        "--rapi-any-name if Ganeti generated it)";
  } else if (is_untrusted && !options.any_host_name && error.detail.contains("host name")) {
    more += " (Ganeti's own certificates need --rapi-any-name)";
  }
  return Error{
      fmt::format("Curl error for '{}', error {}{}", without_password(url), error.name, more),
      {},
      Fault::Input};
}

}  // namespace

Result<std::string> rapi_get(const std::string& url, const HttpOptions& options) {
  auto body = http_get(url, options);
  if (body) return std::move(*body);
  return fail(worded(url, options, body.error()));
}

RapiAnswers fetch_rapi(const std::string& address, const HttpOptions& options) {
  if (is_rapi_folder(address)) {
    const std::string folder = address.substr(kFileScheme.size());
    return {read_saved(folder, "groups"), read_saved(folder, "nodes"),
            read_saved(folder, "instances"), read_saved(folder, "info")};
  }
  const std::string base = rapi_url(address);
  std::optional<HttpError> failed;
  // After a refused password or a dead server nothing more is asked: it would fail the same way.
  const auto get = [&](std::string_view resource) -> Result<std::string> {
    const std::string url = base + std::string(resource);
    if (failed) return fail(worded(url, options, *failed));
    auto body = http_get(url, options);
    if (body) return std::move(*body);
    failed = body.error();
    return fail(worded(url, options, *failed));
  };
  // In this order, as braces evaluate.
  return RapiAnswers{get("/2/groups?bulk=1"), get("/2/nodes?bulk=1"), get("/2/instances?bulk=1"),
                     get("/2/info")};
}

using json::Kind;

constexpr std::string_view kNoGroup = "00000000-0000-0000-0000-000000000000";

Status RapiReader::read_group(Value object) {
  FieldReader whole(Owned{object, "Parsing new group", {}});
  Group group;
  whole.read(group.name, "name");
  const std::string owner = "Group '" + group.name + "'";
  auto data = whole.part({object, owner, {}});
  data.read(group.uuid, "uuid");
  data.read(group.alloc_policy, "alloc_policy");
  data.read(group.policy, "ipolicy");
  data.read(group.tags, "tags");
  if (!data) return fail(data.error());
  parameters_.add_group(object.member("diskparams"));
  builder_.add(std::move(group));
  return {};
}

Status RapiReader::read_node(Value object) {
  FieldReader whole(Owned{object, "Parsing new node", {}});
  Node node;
  whole.read(node.name, "name");
  const std::string owner = "Node '" + node.name + "', error while parsing data";
  auto data = whole.part({object, owner, {}});
  const Value memory = object.member("mtotal");
  NodeFlags flags{.is_silent = !memory.is_missing() && memory.is(Kind::Null)};
  data.read(flags.is_offline, "offline");
  data.read(flags.is_drained, "drained");
  data.read_optional(flags.is_vm_capable, "vm_capable");
  auto parameters = data.inside(data.get_object("ndparams"));
  parameters.read(node.has_exclusive_storage, "exclusive_storage");
  std::string group(kNoGroup);
  data.read_optional(group, "group.uuid");
  data.take(node.group, builder_.group_of(group, node.name));
  read_live_node(node, flags, data, parameters, [&](auto& target, std::string_view key) {
    data.unowned().read_optional(target, key);
  });
  data.read(node.tags, "tags");
  if (!data) return fail(data.error());
  if (!ignore_storage_) {
    if (auto status = read_node_storage(node, object, builder_.cluster()); !status) return status;
  }
  has_storage_ = has_storage_ || node.storage_told;
  builder_.add(std::move(node));
  return {};
}

Status RapiReader::read_instance(Value object) {
  FieldReader whole(Owned{object, "Parsing new instance", {}});
  Instance instance;
  whole.read(instance.name, "name");
  const std::string owner = "Instance '" + instance.name + "', error while parsing data";
  auto data = whole.part({object, owner, {}});
  data.read(instance.disk_mib, "disk_usage");
  const auto sizes = data.get<std::vector<std::int64_t>>("disk.sizes");
  const auto listed = data.get<Value>("disk.spindles");
  if (!data) return fail(data.error());
  const auto spindles = to_optional_ints(listed);  // htools names no key in these errors.
  if (!spindles) return fail(data.source().worded(spindles.error()));
  instance.disks = disks_of(sizes, *spindles, object.member("disk.roles"));
  auto backend = data.inside(data.get<Value>("beparams", json::to_object));
  read_memory(instance, data, backend.source());
  backend.read(instance.vcpus, "vcpus");
  const Placement placement = read_nodes(instance.name, data);
  data.read(instance.status, "status");
  data.read(instance.tags, "tags");
  backend.read(instance.auto_balance, "auto_balance");
  data.read(instance.disk_template, "disk_template");
  backend.read(instance.spindle_use, "spindle_use");
  if (!data) return fail(data.error());
  const Value forthcoming = object.member("forthcoming");
  instance.is_forthcoming = !forthcoming.is_missing() && forthcoming.is(Kind::True);
  set_usual_takings(instance);
  const Value disks = json::optional(object, "disks");
  if (has_storage_ && !disks.is_missing() && disks.is(Kind::Array) &&
      disks.size() == instance.disks.size()) {
    if (auto status = read_disk_units(instance, object, builder_.cluster()); !status) return status;
  }
  read_start_parameters(object.member("admin_state"), object.member("beparams").member("minmem"),
                        instance);
  parameters_.add_instance(object.member("beparams").member("always_failover"),
                           object.member("hypervisor"));
  builder_.add(std::move(instance), placement);
  return {};
}

Status RapiReader::read_info(Value object) {
  FieldReader data(Owned{object, "Parsing cluster data", {}});
  const auto master = data.get<std::string>("master");
  data.read(builder_.cluster().tags, "tags");
  data.read(builder_.cluster().policy, "ipolicy");
  const auto hypervisor = data.get<std::string>("default_hypervisor", to_hypervisor);
  if (!data) return fail(data.error());
  parameters_.apply(object, builder_.cluster());
  return builder_.set_cluster(hypervisor, master);
}

/// The configured memory, as the allocator counts it: a ballooned instance may grow to it at any
/// time. The memory that it runs with serves only if the response lacks that.
void RapiReader::read_memory(Instance& instance, FieldReader<>& data, const Owned& backend) {
  const auto seen = data.get<Value>("oper_ram");
  if (!data) return;
  std::int64_t recorded = 0;
  const auto first = read_into(recorded, backend, "memory", json::to_int);
  const auto second = first ? read_into(recorded, backend, "maxmem", json::to_int) : std::nullopt;
  if (!seen.is(Kind::Number)) {
    instance.memory_mib = recorded;
    if (first && second) data.reject(first->message + "; " + second->message);
    return;
  }
  instance.memory_mib = *json::to_int(seen);
  if (second) return;
  instance.seen_memory_mib = instance.memory_mib;
  instance.memory_mib = instance.recorded_memory_mib = recorded;
}

Placement RapiReader::read_nodes(const std::string& instance, FieldReader<>& data) const {
  Placement placement;
  data.take(placement.primary, builder_.node_of(data.get<std::string>("pnode"), instance));
  const auto list = data.get<Value>("snodes", json::to_list);
  if (!data || list.size() == 0) return placement;
  if (!list.first().is(Kind::String)) data.reject("Wrong JSON type");
  if (data) data.take(placement.secondary, builder_.node_of(list.first().text(), instance));
  return placement;
}

}  // namespace ballast::ganeti
