// SPDX-License-Identifier: BSD-2-Clause
// Pod and volume templates of the classes.

#include <algorithm>
#include <array>
#include <utility>

#include "core/contains.hpp"
#include "core/notations.hpp"
#include "core/strings.hpp"
#include "core/value_types.hpp"
#include "fdb/backend/crd.hpp"
#include "fdb/backend/readers.hpp"
#include "fdb/model/custom_parameter.hpp"
#include "fdb/model/releases.hpp"
#include "kube/quantity.hpp"

namespace ballast::fdb {
namespace {

using doc::Tree;

constexpr std::array<std::string_view, 10> kReserved = {"cluster-file",
                                                        "delete-envvars",
                                                        "kill-on-configuration-change",
                                                        "disable-lifecycle-logging",
                                                        "restart-delay",
                                                        "initial-restart-delay",
                                                        "restart-backoff",
                                                        "restart-delay-reset-interval",
                                                        "user",
                                                        "group"};

/// Variables of a container that have a value of their own, by name.
Pairs plain_environment(const MapReader& container) {
  Pairs env;
  for (const MapReader& entry : container.children("env")) {
    const Tree* name = entry.find("name");
    const Tree* value = entry.find("value");
    if (name != nullptr && value != nullptr && value->is_scalar())
      env.emplace_back(name->text(), value->text());
  }
  std::ranges::sort(env);
  return env;
}

kube::Quantity quantity(const MapReader& amounts, std::string_view key) {
  if (!amounts.has(key)) return {};
  const auto value = kube::parse_quantity(amounts.string(key));
  if (!value) amounts.reject("F015", key, value.error().message);
  return value.value_or(kube::Quantity{});
}

void fill_resources(Tree& container, std::string_view cpu, std::string_view memory) {
  Tree& resources = map_at(container, "resources");
  // An empty mapping is kept, which is how a spec turns the defaults off.
  if (!value_at(resources, {"requests"}).is_map()) {
    resources.set("requests", Tree::map({{"cpu", Tree::string(std::string(cpu))},
                                         {"memory", Tree::string(std::string(memory))}}));
  }
  if (!value_at(resources, {"limits"}).is_map())
    resources.set("limits", *resources.find("requests"));
}

void fill_container(Tree& spec, std::string_view list, std::string_view name, std::string_view cpu,
                    std::string_view memory) {
  if (!value_at(spec, {list}).is_list()) spec.set(list, Tree::list());
  Tree* containers = spec.find(list);
  for (Tree& container : containers->items()) {
    if (text_at(container, {"name"}) == name) return fill_resources(container, cpu, memory);
  }
  Tree container = Tree::map({{"name", Tree::string(std::string(name))}});
  fill_resources(container, cpu, memory);
  containers->items().push_back(std::move(container));
}

Tree with_defaults(Tree spec, const ClusterSpec& cluster) {
  fill_container(spec, "containers", "foundationdb", "1",
                 predates(cluster, since::kLargerPods) ? "4Gi" : "8Gi");
  fill_container(spec, "containers", "foundationdb-kubernetes-sidecar", "100m", "256Mi");
  if (cluster.image_type == ImageType::Split) {
    fill_container(spec, "initContainers", "foundationdb-kubernetes-init", "100m", "256Mi");
  }
  return spec;
}

/// Removes what the operator overwrites or would add anyway, so that equal results mean equal pods.
Tree effective_pod_spec(const Tree& written, const ClusterSpec& cluster) {
  constexpr std::string_view kInit = "foundationdb-kubernetes-init";
  const bool is_split = cluster.image_type == ImageType::Split;
  Tree spec = without_crd_defaults(written);
  if (cluster.routing.headless_service) {
    spec.erase("hostname");
    spec.erase("subdomain");
  }
  for (const std::string_view key : {"containers", "initContainers"}) {
    Tree* list = spec.find(key);
    if (list == nullptr || !list->is_list()) continue;
    const bool is_init = key == "initContainers";
    if (is_init && !is_split && !predates(cluster, since::kNoUnifiedInit))
      std::erase_if(list->items(),
                    [&](const Tree& item) { return text_at(item, {"name"}) == kInit; });
    for (Tree& container : list->items()) {
      const std::string name = text_at(container, {"name"});
      if (is_init ? name != kInit
                  : name != "foundationdb" && name != "foundationdb-kubernetes-sidecar")
        continue;
      container.erase("args");
      if (is_split && name == "foundationdb") container.erase("command");
      Tree& security = map_at(container, "securityContext");
      if (doc::is_true(security.find("readOnlyRootFilesystem")))
        security.erase("readOnlyRootFilesystem");
      if (security.entries().empty()) container.erase("securityContext");
    }
  }
  return without_empty_fields(spec);
}

void check_images(const MapReader& spec) {
  for (const std::string list : {"containers", "initContainers"}) {
    for (const MapReader& container : spec.children(list)) {
      if (!container.string("name").starts_with("foundationdb")) continue;
      const std::string image = container.string("image");
      if (const ImageName name = split_image_name(image); !name.tag && name.digest.empty())
        continue;
      spec.complain("F011", container.value("image"), list + ".image",
                    quoted(shown_image(image)) + ": expected an image without a tag");
    }
  }
}

/// Reads the labels and annotations of a PodTemplate or a VolumeTemplate.
template <class Template>
MapReader read_metadata(MapReader& reader, Template& result) {
  MapReader metadata = reader.map("metadata");
  metadata.pairs("labels", result.labels);
  metadata.pairs("annotations", result.annotations);
  metadata.ignore({"name", "namespace", "creationTimestamp", "finalizers"});
  return metadata;
}

PodTemplate read_template(const Tree* node, const std::string& path, const ClusterSpec& cluster,
                          const ReadContext& context) {
  PodTemplate result;
  MapReader reader(node, path, context);
  MapReader metadata = read_metadata(reader, result);
  MapReader given = reader.map("spec");
  given.pairs("nodeSelector", result.node_selector);
  check_images(given);
  Tree known = given.node() ? known_pod_spec(*given.node(), given.path(), context) : Tree::map();
  metadata.finish();
  reader.finish();
  const Tree written = without_empty_fields(with_defaults(std::move(known), cluster));
  const Tree spec = effective_pod_spec(written, cluster);
  result.canonical = canonical_json(written);
  result.effective = canonical_json(spec);
  result.fields = leaves_of(written);
  read_pod_spec(MapReader::lenient(&spec, given.path(), context), result);
  return result;
}

VolumeTemplate read_volume(const Tree* node, const std::string& path, const ReadContext& context) {
  VolumeTemplate result;
  MapReader reader(node, path, context);
  MapReader metadata = read_metadata(reader, result);
  MapReader spec = reader.map("spec");
  quantity(spec.map("resources").map("requests"), "storage");
  metadata.finish();
  reader.ignore({"apiVersion", "kind", "status"});
  reader.finish();
  const Tree known =
      spec.node() ? known_claim_spec(*spec.node(), spec.path(), context) : Tree::map();
  result.hash = volume_hash(&known);
  result.bytes = volume_bytes(&known);
  result.fields = leaves_of(known);
  // The size that is not named is one, too.
  result.fields.try_emplace("resources.requests.storage",
                            kube::canonical_quantity(std::to_string(result.bytes)));
  return result;
}

void check_parameters(MapReader& reader) {
  std::vector<std::string> parameters;
  reader.texts("customParameters", parameters);
  std::vector<std::string> names;
  for (std::size_t i = 0; i < parameters.size(); ++i) {
    const std::string parameter(split_parameter(parameters[i]).name);
    const auto reject = [&](const char* why) {
      reader.complain("F010", reader.value("customParameters").items()[i], "customParameters",
                      quoted_parameter(parameters[i]) + ": " + why);
    };
    if (contains(names, parameter)) reject("the parameter is set more than once");
    if (parameter == "datadir" || is_monitor_option(parameter))
      reject("this parameter cannot be set in customParameters");
    names.push_back(parameter);
  }
}

struct Entry {
  const Tree* pod = nullptr;
  const Tree* volume = nullptr;
  const Tree* parameters = nullptr;
  std::string path;
};

Entry read_entry(MapReader reader) {
  Entry entry{reader.raw("podTemplate"), reader.raw("volumeClaimTemplate"),
              reader.raw("customParameters"), reader.path()};
  check_parameters(reader);
  reader.finish();
  return entry;
}

/// The operator trims the name and the value, and drops what follows a second equals sign.
std::string trimmed_parameter(const Tree& item) {
  const auto [name, value] = split_parameter(item.text());
  if (!value) return item.text();
  return std::string(name).append("=").append(split_parameter(*value).name);
}

ProcessSettings settings_of(const Entry& own, const Entry& general, const ClusterSpec& cluster,
                            const ReadContext& context) {
  // Problems were recorded once where the text stands; here they would repeat for each class.
  operators::Diagnostics dropped;
  const ReadContext quiet{&dropped, nullptr, nullptr, context.codes};
  const auto chosen = [&](const Tree* Entry::* part) { return (own.*part ? own : general).*part; };
  return {.pod = read_template(chosen(&Entry::pod), own.path, cluster, quiet),
          .volume = read_volume(chosen(&Entry::volume), own.path, quiet),
          .custom_parameters = mapped(items_of(chosen(&Entry::parameters)), trimmed_parameter),
          .pod_is_general = own.pod == nullptr,
          .volume_is_general = own.volume == nullptr};
}

}  // namespace

bool is_monitor_option(std::string_view name) { return contains(kReserved, name); }

std::vector<Container> read_containers(const doc::Tree* list, const std::string& path,
                                       const ReadContext& context) {
  std::vector<Container> result;
  if (list == nullptr || list->is_null()) return result;
  if (!list->is_list()) {
    context.errors->add("F004", path, "expected a list of containers", list->place());
    return result;
  }
  for (const Tree& item : list->items()) {
    const MapReader node = MapReader::lenient(&item);
    const MapReader requests = MapReader::lenient(item.at({"resources", "requests"}),
                                                  path + ".resources.requests", context);
    const MapReader security = node.child("securityContext");
    Container container;
    container.name = node.string("name");
    container.image = node.string("image");
    container.has_resources = or_null(requests.node()).is_map();
    container.cpu_milli = quantity(requests, "cpu").milli;
    container.memory_bytes = quantity(requests, "memory").value();
    container.run_as_user = security.value("runAsUser").as_int();
    container.run_as_group = security.value("runAsGroup").as_int();
    container.env = plain_environment(node);
    result.push_back(std::move(container));
  }
  return result;
}

void read_processes(const doc::Tree* processes, ClusterSpec& spec, const ReadContext& context) {
  MapReader reader(processes, "spec.processes", context);
  const Entry general = read_entry(reader.map("general"));
  PerClass<Entry> own;
  for (const auto& [key, value] : entries_of(reader.node())) {
    if (key == "general") continue;
    if (const auto c = read_class(key, reader, key, value))
      own[index(*c)] = read_entry(reader.map(key));
  }
  const auto check = [&](const Entry& entry) {
    if (entry.pod != nullptr) read_template(entry.pod, entry.path + ".podTemplate", spec, context);
    if (entry.volume != nullptr)
      read_volume(entry.volume, entry.path + ".volumeClaimTemplate", context);
  };
  check(general);
  for (const Entry& entry : own) check(entry);
  const ProcessSettings shared = settings_of(Entry{}, general, spec, context);
  for (std::size_t i = 0; i < kClassCount; ++i)
    spec.processes[i] = own[i].path.empty() ? shared : settings_of(own[i], general, spec, context);
}

std::string quoted_parameter(std::string_view text) {
  if (!has_free_text(classified("customParameters", ValueList{text}))) return quoted(text);
  const CustomParameter parameter = split_parameter(text);
  return parameter.wrong_separator() ? "the parameter" : quoted(parameter.name);
}

}  // namespace ballast::fdb
