// SPDX-License-Identifier: BSD-2-Clause
#include "tidb/simulation/volume_modifier.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "core/contains.hpp"
#include "core/find.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "tidb/model/releases.hpp"
#include "tidb/model/volumes.hpp"

namespace ballast::tidb {
namespace modifying {
namespace {

struct Provider {
  std::string_view provisioner;
  std::string_view type_parameter;
  std::string_view speed_parameters;
  const Release* first_v1_release;
};

constexpr auto kProviders = std::to_array<Provider>({
    {"ebs.csi.aws.com", "type", "iops throughput", &since::kModelled},
    {"disk.csi.azure.com", "skuName", "DiskIOPSReadWrite DiskMBpsReadWrite",
     &since::kAzureModifier},
});

/// The operator leaves this much time between two modifications of a volume.
constexpr std::int64_t kCooldownS = std::int64_t{6} * 3600;

/// One volume whose class differs from the desired one. An empty name is the default class.
struct ClassChange {
  std::string claim;
  std::int64_t ordinal = 0;
  std::string from;
  std::string to;
  bool is_resized = false;
};

std::string shown_class(const std::string& name) { return name.empty() ? "(default)" : name; }

std::string class_of(const Live& live, const std::string& claim, const kube::ClaimRequest& model) {
  const Claim* listed = find_by(live.claims, claim, &Claim::name);
  if (listed != nullptr && !listed->modified_class.empty()) return listed->modified_class;
  if (listed != nullptr && !listed->storage_class.empty()) return listed->storage_class;
  return model.storage_class.value_or("");
}

/// A class that one side omits may be the default class, unless the edit itself changes it.
bool is_edited(const Input& input, const SetSpec& spec, const kube::ClaimRequest& running,
               const kube::ClaimRequest& desired) {
  const std::string from = running.storage_class.value_or("");
  const std::string to = desired.storage_class.value_or("");
  if (from == to) return false;
  if (!from.empty() && !to.empty()) return true;

  const SetSpec* current = input.current ? input.current->find(spec.component, spec.name) : nullptr;
  if (current == nullptr) return false;
  const auto templates = claim_templates_of(*current);
  const auto* before = find_by(templates, desired.name, &kube::ClaimRequest::name);
  return before != nullptr && before->storage_class.value_or("") != to;
}

std::vector<ClassChange> class_changes(const Input& input, const SetSpec& spec, const LiveSet& set,
                                       std::span<const LivePod> pods) {
  const auto resolved = [&](const std::string& name) {
    const VolumeClass* known = find_class(input.live, name);
    return known == nullptr ? name : known->name;
  };
  const auto templates = claim_templates_of(set.spec);

  std::vector<ClassChange> changes;
  for (const kube::ClaimRequest& desired : claim_templates_of(spec)) {
    const auto* running = find_by(templates, desired.name, &kube::ClaimRequest::name);
    if (running == nullptr || !is_edited(input, spec, *running, desired)) continue;
    for (const LivePod& pod : pods) {
      const std::string claim = claim_name(desired.name, pod.name);
      ClassChange change{.claim = claim,
                         .ordinal = pod.ordinal,
                         .from = class_of(input.live, claim, *running),
                         .to = desired.storage_class.value_or(""),
                         .is_resized = running->bytes != desired.bytes};
      if (resolved(change.from) != resolved(change.to)) changes.push_back(std::move(change));
    }
  }
  std::ranges::stable_sort(changes, {}, &ClassChange::ordinal);
  return changes;
}

bool uses_attributes_class(const SetSpec& spec) {
  if (spec.group)
    return contains(split(lookup(spec.group->reloadable, "featureGates"), ' '),
                    "VolumeAttributesClass");

  const auto names_one = [](const doc::Tree& owner) {
    return !text_at(owner, {"volumeAttributesClassName"}).empty();
  };
  const doc::Tree& block = doc::or_null(spec.block.get());
  return names_one(block) ||
         std::ranges::any_of(items_of(block.find("storageVolumes")), names_one) ||
         std::ranges::any_of(items_of(block.find("storageClaims")), names_one);
}

/// The parameters in which the disk would still differ from one of the new class.
std::vector<std::string> ignored_parameters(const Provider& provider, const VolumeClass& from,
                                            const VolumeClass& to) {
  const std::string type(provider.type_parameter);
  const bool changes_type = lookup(from.parameters, type) != lookup(to.parameters, type);
  return filtered(differing(from.parameters, to.parameters), [&](const std::string& key) {
    if (key == type) return !to.parameters.contains(key);
    // The disk keeps a value that the new class omits, unless its type changes.
    return !contains(split(provider.speed_parameters, ' '), key) ||
           (!to.parameters.contains(key) && !changes_type);
  });
}

/// Why the operator does not modify the volume, even with the feature gate. Empty if it does, and
/// none if that depends on a StorageClass that the inputs lack.
std::optional<std::string> obstacle_of(const Input& input, const SetSpec& spec,
                                       const ClassChange& change) {
  const Live& live = input.live;
  if (row_of(spec.component).is_microservice() && !spec.group)
    return "the operator does not modify the volumes of a PD microservice";
  if (change.to.empty()) return "the operator does not return to the default class";
  if (uses_attributes_class(spec)) return "the operator applies only a VolumeAttributesClass";
  if (!input.options.reads_storage_classes || !input.options.reads_volumes)
    return "the operator needs -cluster-permission-sc and -cluster-permission-pv";

  const VolumeClass* from = find_class(live, change.from);
  const VolumeClass* to = find_class(live, change.to);
  if (to == nullptr && !live.classes.empty() &&
      !contains(live.volumes, change.to, &Volume::storage_class))
    return fmt::format("StorageClass {} does not exist", change.to);

  const Provider* provider = nullptr;
  for (const VolumeClass* known : {from, to}) {
    if (known == nullptr || known->provisioner.empty()) continue;
    const Provider* own = find_by(kProviders, known->provisioner, &Provider::provisioner);
    if (own == nullptr)
      return fmt::format("the operator cannot modify the volumes of {}", known->provisioner);
    if (provider != nullptr && provider != own) return "the classes have different provisioners";
    if (predates(live, *own->first_v1_release))
      return fmt::format("the operator modifies the volumes of {} only from {} on",
                         own->provisioner, release_name(*own->first_v1_release));
    provider = own;
  }
  const auto is_known = [](const VolumeClass* one) {
    return one != nullptr && !one->provisioner.empty();
  };
  if (provider == nullptr || !is_known(from) || !is_known(to)) return std::nullopt;

  const std::vector<std::string> ignored = ignored_parameters(*provider, *from, *to);
  if (ignored.empty()) return "";
  return fmt::format("the operator does not apply the {} {}",
                     of_count(ignored.size(), "parameter", "parameters"), listed(ignored));
}

/// The operator leaves a volume alone if it cannot give it the desired size.
bool can_follow_sizes(const Live& live, const LiveSet& set, const SetSpec& spec) {
  const auto templates = claim_templates_of(set.spec);
  return std::ranges::all_of(claim_templates_of(spec), [&](const kube::ClaimRequest& desired) {
    const auto* running = find_by(templates, desired.name, &kube::ClaimRequest::name);
    if (running == nullptr || desired.bytes < running->bytes) return false;
    return desired.bytes == running->bytes ||
           expansion_obstacle(live, running_class(live, set, desired.name)).empty();
  });
}

void describe_step(const Input& input, const ClassChange& change, bool evicts, Line& step) {
  step.ordinal = change.ordinal;
  step.changes = {{change.claim + ".storageClassName", shown_class(change.from), change.to}};
  if (evicts) step.substeps.emplace_back("move the Region leaders away from the store");
  step.substeps.push_back(fmt::format(
      "apply the parameters of StorageClass {} to the disk, with the operator's cloud credentials",
      change.to));
  if (evicts) step.substeps.emplace_back("let the Region leaders return");

  const Claim* claim = find_by(input.live.claims, change.claim, &Claim::name);
  if (claim != nullptr && claim->modified && input.options.now - *claim->modified < kCooldownS) {
    const std::int64_t left_s =
        kCooldownS - std::max<std::int64_t>(0, input.options.now - *claim->modified);
    // All volumes wait at the same time, so the waits of the steps must not add up.
    step.waits.push_back(wait_for(
        fmt::format("6 h have passed since the last change of {}, which is in {} min from now",
                    change.claim, (left_s + 59) / 60)));
  }
  step.waits.push_back(wait_for("the cloud provider has modified the disk"));
}

}  // namespace
}  // namespace modifying

std::string_view expansion_obstacle(const Live& live, const std::string& storage_class) {
  // The operator asks only whether the class allows expansion, also for a volume of one host.
  // Without the class, the name shows a provisioner, which names a volume after its claim's UID.
  const auto* known =
      live.scheduling ? find_by(live.scheduling->classes, storage_class, &kube::StorageClass::name)
                      : nullptr;
  const auto is_static = [&](const Volume& volume) {
    return volume.storage_class == storage_class && !volume.node.empty() &&
           !(known != nullptr ? known->provisions : volume.name.starts_with("pvc-"));
  };
  if (std::ranges::any_of(live.volumes, is_static))
    return "statically provisioned local volumes cannot grow";
  return contains(live.fixed_size_classes, storage_class)
             ? "the StorageClass lacks allowVolumeExpansion"
             : "";
}

std::string running_class(const Live& live, const LiveSet& set, const std::string& claim_template) {
  const auto templates = claim_templates_of(set.spec);
  const auto* model = find_by(templates, claim_template, &kube::ClaimRequest::name);
  if (model == nullptr) return "";
  const std::string pod = set.pods.empty() ? "" : set.pods.front().name;
  return modifying::class_of(live, claim_name(claim_template, pod), *model);
}

bool can_modify_in_place(const Input& input, const SetSpec& set) {
  using namespace modifying;
  const LiveSet* live = input.live.find(set.component, set.name);
  if (live == nullptr || input.options.profile == Profile::V10 ||
      live->spec.claim_templates.size() != set.claim_templates.size())
    return false;
  return can_follow_sizes(input.live, *live, set) &&
         std::ranges::all_of(
             class_changes(input, set, *live, live->pods),
             [&](const ClassChange& change) { return obstacle_of(input, set, change) == ""; });
}

void VolumeModifier::modify(const SetSpec& spec, std::span<const LivePod> pods) const {
  using namespace modifying;
  const LiveSet* before = initial(spec.name);
  if (before == nullptr) return;
  const std::vector<ClassChange> changes = class_changes(input_, spec, *before, pods);
  const bool is_enabled = spec.group || input_.options.features.contains("VolumeModifying");

  for (const ClassChange& change : changes) {
    auto obstacle = obstacle_of(input_, spec, change);
    if (obstacle.value_or("").empty() && !can_follow_sizes(input_.live, *before, spec))
      obstacle = "the volumes cannot get the desired size";
    if (!is_enabled) obstacle = obstacle == "" ? "the feature gate VolumeModifying is off" : "";

    if (!obstacle) {
      journal_.assume("A-PROVISIONER",
                      fmt::format("the StorageClasses {} and {} both belong to the CSI driver of "
                                  "AWS EBS or of Azure Disk; otherwise no existing volume changes",
                                  shown_class(change.from), change.to));
    } else if (!is_enabled || !obstacle->empty()) {
      return journal_.warn(
          "W-CLASS-IGNORED", before->statefulset,
          fmt::format("the existing PVCs ignore the change of storageClassName from {} to {}{}{}",
                      shown_class(change.from), shown_class(change.to),
                      obstacle->empty() ? "" : ", because ", *obstacle));
    }
  }

  for (const ClassChange& change : changes) {
    Line& step = emit(Action::ModifyVolume, at(spec.name, change.claim), "CLASS_CHANGED",
                      "the disk is modified in place, and its pod keeps running",
                      fmt::format("{}->{}", shown_class(change.from), change.to));
    // A full store cannot give up its leaders, so the operator skips that if the volume grows.
    describe_step(input_, change, is_v16() && row_.holds_regions() && !change.is_resized, step);
    if (!change.claim.ends_with('?'))
      step.commands = {kubectl(CommandUse::Watch, "describe pvc {}", change.claim)};
  }
}

}  // namespace ballast::tidb
