// SPDX-License-Identifier: BSD-2-Clause
// Gives each captured value the place that a message about it shows.
//
// The user has written neither the output of kubectl nor a rendered chart. So, before a planner
// runs, a value that a manifest supplies gets the line of the user's own file. Any other value gets
// a description without a line, such as "the live object". No message needs rewriting afterwards.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "kubectl/capture.hpp"

namespace ballast::kubectl {

class SourceLines;

/// It indexes the files of each kustomization or chart once, however many clusters they describe.
/// It reads only files of a document's checkout.
class Origins {
 public:
  /// The line of a kustomization's or a chart's files that has the field at `place`.
  /// Returns `place` if no single line does.
  Place source_place(const repo::Document& document, const Place& place);

  /// The capture as the input of a planner, together with the files that the user has named.
  Result<operators::InputSet> planner_inputs(const Options& options, Capture capture,
                                             const operators::InputFiles& given);

 private:
  /// Null if nothing has rendered the document.
  const SourceLines* lines_of(const repo::Document& document);
  void trace_objects(const std::vector<Manifest>& manifests, Objects& objects);

  std::map<std::pair<const repo::Checkout*, std::string>, std::shared_ptr<SourceLines>> sources_;
};

}  // namespace ballast::kubectl
