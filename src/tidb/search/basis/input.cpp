// SPDX-License-Identifier: BSD-2-Clause
#include "ballast/tidb/search/basis/input.hpp"
#include "ballast/core/shell.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>

namespace ballast::tidb {

std::string namespace_of(const Input& input) {
  if (!input.desired.ns.empty()) return input.desired.ns;
  return input.live.ns.empty() ? "default" : input.live.ns;
}

std::string kubectl(const Input& input, std::string_view rest) {
  return fmt::format("kubectl -n {} {}", namespace_of(input), rest);
}

namespace {

/// The running side decides how PD is reached.
const ClusterSpec& running_spec(const Input& input) {
  return input.current ? *input.current : input.desired;
}

std::string pd_url(const Input& input) {
  if (!input.options.pd_url.empty()) return input.options.pd_url;
  const ClusterSpec& spec = running_spec(input);
  const std::vector<SetSpec>& pd = spec.of(Component::Pd);
  std::string service = input.desired.name + "-pd";
  std::string ns = namespace_of(input);
  if (spec.form == Form::Groups && !pd.empty()) {
    service = pd.front().statefulset;
  } else if (pd.empty() && !spec.joins.empty()) {
    service = spec.joins + "-pd";
    if (!spec.joins_ns.empty()) ns = spec.joins_ns;
  }
  return (spec.tls ? "https://" : "http://") + service + "." + ns + ":2379";
}

}  // namespace

std::string pdctl(const Input& input, std::string_view rest) {
  const std::string url = pd_url(input);
  // These are the keys of the cluster's client Secret.
  const std::string_view certificates =
      url.starts_with("https:") ? " --cacert ca.crt --cert tls.crt --key tls.key" : "";
  const bool is_plain = std::ranges::all_of(url, [](unsigned char c) {
    return std::isalnum(c) != 0 || contains(std::string_view("-./:"), c);
  });
  return ("pd-ctl -u " + (is_plain ? url : shell_quoted(url)))
      .append(certificates)
      .append(" ")
      .append(rest);
}

std::string member_name(const Input& input, const std::string& pod) {
  if (const Member* member = input.live.member_of(pod);
      member != nullptr && !member->pd_name.empty())
    return member->pd_name;
  const ClusterSpec& spec = running_spec(input);
  if (spec.form == Form::Groups) {
    // The pod GROUP-pd-SUFFIX belongs to the instance GROUP-SUFFIX.
    const std::size_t at = pod.rfind("-pd-");
    return at == std::string::npos ? pod : pod.substr(0, at) + pod.substr(at + 3);
  }
  const auto split = split_pod_name(pod);
  if (!split || (spec.cluster_domain.empty() && !spec.across_k8s)) return pod;
  return fmt::format("{}.{}-peer.{}.svc{}{}", pod, split->first, namespace_of(input),
                     spec.cluster_domain.empty() ? "" : ".", spec.cluster_domain);
}

}  // namespace ballast::tidb
