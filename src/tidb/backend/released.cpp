// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include "core/collect.hpp"
#include "operators/input/files.hpp"
#include "tidb/backend/documents.hpp"
#include "tidb/backend/load.hpp"
#include "tidb/backend/readers.hpp"

namespace ballast::tidb {
namespace {

operators::Sources sources_of(const std::vector<SourceText>& texts) {
  return mapped(texts,
                [](const SourceText& text) { return operators::Source(text.file, text.text); });
}

operators::InputSet inputs_in(const LoadRequest& request) {
  operators::InputSet inputs{.current = sources_of(request.current),
                             .desired = sources_of(request.desired),
                             .kube = sources_of(request.kube),
                             .nodes = sources_of(request.nodes),
                             .volumes = sources_of(request.volumes),
                             .responses = sources_of(request.pd)};
  for (operators::Sources* manifests : {&inputs.current, &inputs.desired}) {
    for (operators::Source& manifest : *manifests)
      manifest.provenance = operators::provenance_of(manifest.name());
  }
  return inputs;
}

}  // namespace

std::optional<std::vector<doc::Tree>> parse_source(const SourceText& source,
                                                   std::string_view expected, Diagnostics& errors) {
  const operators::Sources sources = sources_of({source});
  const auto* documents = documents_in(sources.front(), expected, errors);
  return documents != nullptr ? std::optional(*documents) : std::nullopt;
}

Documents read_documents(const std::vector<SourceText>& sources, Diagnostics& errors) {
  return read_side(sources_of(sources), false, errors);
}

Documents read_desired_documents(const std::vector<SourceText>& sources, Diagnostics& errors) {
  return read_side(sources_of(sources), true, errors);
}

tl::expected<Loaded, std::vector<Diagnostic>> load(const LoadRequest& request) {
  return load_inputs(inputs_in(request), request);
}

tl::expected<Loaded, std::vector<Diagnostic>> load_way_back(const LoadRequest& request) {
  return load_inputs(inputs_in(request), request, true);
}

}  // namespace ballast::tidb
