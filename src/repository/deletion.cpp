// SPDX-License-Identifier: BSD-2-Clause
#include "repository/deletion.hpp"

#include <algorithm>

#include "repository/text.hpp"

namespace ballast::repo {
namespace {

using Chain = std::vector<Owner>;

/// The deployer at `position` of the old chain, if `now` has it below the same parent.
const Owner* successor_in(const Chain& now, const Chain& old, std::size_t position) {
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (now[i].may_be(old[position]) &&
        (position == 0 || (i > 0 && now[i - 1].may_be(old[position - 1]))))
      return &now[i];
  }
  return nullptr;
}

const Owner* successor_of(const Origin& old, std::size_t position, const Document* after,
                          const Revision& head) {
  const Owner* found =
      after == nullptr ? nullptr : successor_in(after->origin.deployers, old.deployers, position);
  const auto [first, last] = head.deployments.equal_range(old.root);
  for (auto one = first; found == nullptr && one != last; ++one)
    found = successor_in(one->second, old.deployers, position);
  return found;
}

}  // namespace

Protection protection_of(const doc::Tree& object, const Owner& owner) {
  const bool has_keep = object_annotation(object, "helm.sh/resource-policy") == "keep";
  if (owner.id.kind == "HelmRelease") return {has_keep, has_keep};
  if (owner.id.kind == "Application") {
    const std::string options = object_annotation(object, "argocd.argoproj.io/sync-options");
    return {has_name(options, "Prune=false"), has_name(options, "Delete=false") || has_keep};
  }
  const auto is_disabled = [&](std::string_view key) {
    return lower_case(object_label(object, key)) == "disabled" ||
           lower_case(object_annotation(object, key)) == "disabled";
  };
  const bool is_kept =
      owner.id.kind == "Kustomization" && (is_disabled("kustomize.toolkit.fluxcd.io/prune") ||
                                           is_disabled("kustomize.toolkit.fluxcd.io/reconcile"));
  return {is_kept, is_kept};
}

std::optional<Removal> removal_of(const Document& before, const Document* after,
                                  const Revision& head) {
  const Chain& chain = before.origin.deployers;
  if (after == nullptr && before.becomes == Hook::Recreated)
    return Removal{Deletion::Automatic, chain.empty() ? "" : chain.back().label()};
  if (chain.empty()) return std::nullopt;
  // Whoever applies the first deployer is not known, and may well delete it.
  Deletion deletion = Deletion::Automatic;
  std::size_t lost = 0;
  bool is_uninstalled = false;
  for (; lost < chain.size(); ++lost) {
    const Owner* now = successor_of(before.origin, lost, after, head);
    is_uninstalled =
        now != nullptr && (now->release != chain[lost].release || now->chart != chain[lost].chart ||
                           !may_be_equal(now->release_namespace, chain[lost].release_namespace));
    if (now == nullptr || is_uninstalled) break;
    deletion = now->pruning;
  }
  const Protection own = protection_of(before.object, chain.back());
  if (lost == chain.size()) {
    const bool has_deployer = after != nullptr && !after->origin.deployers.empty();
    if (has_deployer && after->origin.deployers.back().may_be(chain.back())) return std::nullopt;
    // Once another Application has taken the object over, a later sync no longer prunes it.
    const bool is_kept = own.from_pruning || (has_deployer && deletion == Deletion::OnRequest);
    return Removal{is_kept ? Deletion::Never : deletion, chain.back().label()};
  }
  if (is_uninstalled) deletion = Deletion::Automatic;
  bool survives =
      deletion == Deletion::Never || (!is_uninstalled && chain[lost].protection.from_pruning);
  for (std::size_t i = lost + 1; i < chain.size(); ++i) {
    const bool cascades = chain[i - 1].cascades || (is_uninstalled && i - 1 == lost);
    survives = survives || !cascades || chain[i].protection.from_cascade;
  }
  if (survives) {
    // The last deployer stays in the cluster as an orphan, and still prunes what leaves its source.
    const bool may_prune = after == nullptr && !own.from_pruning;
    deletion = may_prune ? std::min(chain.back().pruning, Deletion::OnRequest) : Deletion::Never;
  } else if (own.from_cascade ||
             !(chain.back().cascades || (is_uninstalled && lost + 1 == chain.size()))) {
    deletion = Deletion::Never;
  }
  return Removal{deletion, chain[lost].label()};
}

}  // namespace ballast::repo
