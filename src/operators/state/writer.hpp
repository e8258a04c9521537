// SPDX-License-Identifier: BSD-2-Clause
// The next state is the input with the steps applied.
//
// A planner's model holds only what its simulation needs. A state that is rebuilt from the model
// therefore loses objects, fields and faults, and presents assumptions as facts. So the writer
// starts with a copy of the input, and the work is divided as in a cluster:
//
// 1. The database's module acts as the operator. It creates, changes and deletes the objects that
//    the steps touch. To change one, it can describe it before and after the steps, and let
//    `patched` transfer the difference to the given object.
// 2. StateWriter acts as Kubernetes. It binds, provisions, expands and releases volumes, counts the
//    pods of each PodDisruptionBudget, and keeps the heartbeats of the nodes current.
// 3. A StateRecord keeps what the input lacked. A state in the middle of a plan needs pods to show
//    the progress, even if none were given. The record says that their health is still assumed.
//
// Nothing here reads a file or a clock.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/result.hpp"
#include "doc/tree.hpp"
#include "kube/quota.hpp"
#include "kube/scheduling_state.hpp"

namespace ballast::operators {

struct NextState {
  std::vector<std::pair<std::string, std::string>> files;  ///< name and text
  std::vector<std::string> warnings{};
};

/// `given` with the changes from `before` to `after`. What only `given` has is kept. A mapping or
/// list that changes also gets the entries of `after` that it lacks, because `given` may be
/// abridged. List items are matched by their name, type or store ID; other lists are replaced.
doc::Tree patched(doc::Tree given, const doc::Tree& before, const doc::Tree& after);

/// Gives a rewritten custom resource the identity of the `given` one, and updates its generation
/// and the annotation that `kubectl apply` compares the next manifest with.
void keep_identity(const doc::Tree& given, doc::Tree& resource);

/// The assumptions about missing input, which no step resolves. Those about one edit are left out.
std::vector<CodedText> lasting_assumptions(const std::vector<CodedText>& assumptions);

/// The `spec` of a PersistentVolumeClaim, without the selector.
doc::Tree spec_of_claim(const kube::ClaimRequest& request);

/// Turns the container's requests and limits into strings, as the API server does.
void quote_amounts(doc::Tree& container);

struct ObjectKey {
  std::string kind;
  std::string name;
  std::string name_space{};  ///< an empty namespace, here or in an object, matches every other
};

class StateWriter {
 public:
  /// Of two copies of an object, the later one counts. The custom resources of databases are left
  /// out, because a state has them in files of their own.
  explicit StateWriter(const std::vector<doc::Tree>& given);

  /// Null if there is no such object. The pointer is valid until that object is erased.
  [[nodiscard]] doc::Tree* find(const ObjectKey& key);
  /// Adds the object, or replaces the one of its name.
  doc::Tree& put(doc::Tree object);
  /// The object need not exist. The volume of a PVC is released, as its reclaim policy says.
  void erase(const ObjectKey& key);

  /// Declares a pod that the input lacks, but that budgets and quotas already count.
  void count_as_given(const doc::Tree& pod);
  /// Adds those nodes and free local volumes that the input lacks.
  void add_capacity(const std::vector<kube::Machine>& nodes,
                    const std::vector<kube::PersistentVolume>& volumes);
  /// Asks finish() for a volume on the node, unless the PVC has one. The PVC need not be listed.
  void mount(kube::ClaimRequest claim, const std::string& name_space, kube::Machine node);
  /// Grows a PVC, which must exist, and its volume.
  void expand(const ObjectKey& claim, std::int64_t bytes);
  /// Lets the Ready nodes report at `now`, in Unix seconds, if they would otherwise look outdated.
  void renew_heartbeats(std::int64_t now);

  /// Binds the volumes and updates budgets and quotas. Given objects keep their order, before new
  /// ones.
  [[nodiscard]] std::vector<doc::Tree> finish() &&;

 private:
  struct Mount {
    kube::ClaimRequest claim;
    std::string name_space;
    kube::Machine node;
  };

  [[nodiscard]] doc::Tree* volume_of(const ObjectKey& claim);
  void release_volume(const ObjectKey& claim);
  void bind_volumes();
  /// Null if the input does not show what such a volume looks like.
  [[nodiscard]] doc::Tree* provision(const Mount& mount, const std::string& storage_class);

  std::deque<doc::Tree> objects_;                      ///< an erased object is null
  std::multimap<std::string, std::size_t> positions_;  ///< by name
  std::vector<kube::Pod> given_pods_;
  std::map<std::string, kube::QuotaAmounts> given_usage_;  ///< by namespace
  std::vector<Mount> mounts_;
  std::map<std::string, doc::Tree> model_volumes_;  ///< a given volume of each StorageClass
};

}  // namespace ballast::operators
