// SPDX-License-Identifier: BSD-2-Clause
// Released functions that no program calls.
#include "ballast/tidb.hpp"
#include "doc/access.hpp"
#include "report/verdict/consequences.hpp"
#include "tidb/backend/writers.hpp"
#include "tidb/cli/run.hpp"
#include "tidb/cli/settings.hpp"
#include "tidb/engine/questions.hpp"
#include "tidb/state/transition.hpp"

namespace ballast::tidb {

operators::OrLines<plan::Plan> plan_from_words(const std::vector<std::string>& words,
                                               bool is_way_back) {
  return operators::library_plan(*make_frontend(), words, {}, is_way_back);
}

std::vector<CodedText> lost_for_good(const plan::Plan& plan) { return report::undo_notes(plan); }

Result<plan::Plan> plan_change(const ChangeRequest& request) {
  cli::GivenOptions responses;
  operators::add_values("pd", request.pd, responses);
  return operators::plan_change_with(*make_frontend(), request, std::move(responses));
}

bool makes_cluster(const plan::Plan& plan) { return is_creation(plan); }

plan::Plan to_plan(const Input& input, const Outcome& outcome, std::vector<plan::Weakest> weakest,
                   Value options) {
  return plan_of(input, outcome, std::move(weakest), std::move(options));
}

std::string fingerprint(const Input& input) { return fingerprint_of(input); }

std::vector<cli::Option> option_table(Settings& settings) {
  return cli::subcommand_options(option_rows(settings));
}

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
