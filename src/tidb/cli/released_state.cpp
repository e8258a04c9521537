// SPDX-License-Identifier: BSD-2-Clause
// The released functions that write a state, as adapters for tidb/state.
#include "ballast/doc/access.hpp"
#include "ballast/tidb/backend/writers.hpp"
#include "ballast/tidb/cli/run.hpp"
#include "tidb/state/transition.hpp"

namespace ballast::tidb {

tl::expected<StateFiles, std::vector<Diagnostic>> state_files(const Input& input,
                                                              const Documents& current,
                                                              const Documents& desired,
                                                              const LoadRequest& request) {
  // The caller has only the model after the steps, so that stands in for the given objects.
  Documents manifests = current;
  manifests.objects = mapped(current.objects, manifest_of);
  const doc::Tree list = kube_list_of(input.live, input.desired.name, input.desired.form);
  operators::StateSource source{.objects = items_of(list.find("items"))};
  if (const auto stores = pd_stores_of(input.live)) source.responses.push_back(*stores);

  Live before = input.live;
  // This interface leaves the nodes and volumes out.
  before.nodes.clear();
  const Transition change{.before = before,
                          .after = input,
                          .steps = {},
                          .current = manifests,
                          .desired = desired,
                          .source = source};
  return state_after(change, selection_of(request), {}).map([](operators::NextState state) {
    return std::move(state.files);
  });
}

tl::expected<void, std::vector<Diagnostic>> write_files(std::string_view option,
                                                        const std::string& folder,
                                                        const operators::Files& files) {
  const Status written = operators::write_folder(folder, files);
  if (written) return {};
  return operators::refusal(
      {"E020", std::string(option), written.error().message, written.error().place});
}

}  // namespace ballast::tidb
