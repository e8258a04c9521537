// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include "core/collect.hpp"
#include "fdb/backend/readers.hpp"
#include "operators/input/files.hpp"

namespace ballast::fdb {

LoadResult load(const LoadRequest& request) {
  operators::InputFiles files{.current = {request.current}, .is_fdb = true};
  if (request.desired) files.desired = {*request.desired};
  if (request.status) files.responses = {*request.status};
  for (const std::string& file : request.kube)
    (files.kube.size() < request.pod_files.value_or(SIZE_MAX) ? files.kube : files.nodes)
        .push_back(file);

  auto inputs = operators::InputReader().read(files);
  if (!inputs) {
    return tl::unexpected(
        std::vector<Diagnostic>{{"F001", "", inputs.error().message, inputs.error().place}});
  }
  inputs->clock = request.clock;
  inputs->is_accepted = inputs->is_accepted || request.is_accepted;
  inputs->assumptions.insert(inputs->assumptions.begin(), request.assumptions.begin(),
                             request.assumptions.end());
  return load_inputs(std::move(*inputs), request);
}

tl::expected<std::vector<Loaded>, std::vector<Diagnostic>> load_together(
    const std::vector<LoadRequest>& requests) {
  return join_objects(mapped(requests, load), mapped(requests, &LoadRequest::current));
}

}  // namespace ballast::fdb
