// SPDX-License-Identifier: BSD-2-Clause
#include "kube/pod_security.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "core/collect.hpp"
#include "core/contains.hpp"
#include "core/numbers.hpp"
#include "core/strings.hpp"
#include "doc/access.hpp"
#include "kube/object.hpp"
#include "kube/quota.hpp"

namespace ballast::kube {
namespace pod_security {
namespace {

using doc::Tree;

/// A pod or one of its containers.
struct Subject {
  const Tree& own;  ///< the spec of the pod, or the container
  const Tree& pod;
  SecurityPolicy policy;

  [[nodiscard]] const Tree& context() const { return value_at(own, {"securityContext"}); }
  [[nodiscard]] const Tree& pod_context() const {
    return value_at(pod, {"spec", "securityContext"});
  }
};

bool is_among(std::string_view words, std::string_view word) {
  return contains(split(words, ' '), word);
}

bool is_false(const Tree& value) { return value.text() == "false"; }

bool has_other_profile(const Subject& at, std::string_view key) {
  const std::string type = text_at(at.context(), {key, "type"});
  return !type.empty() && !is_among("RuntimeDefault Localhost", type);
}

bool has_other_profile_annotation(const Subject& at, std::string_view prefix,
                                  std::string_view allowed) {
  return std::ranges::any_of(
      entries_of(at.pod.at({"metadata", "annotations"})), [&](const Tree::Entry& entry) {
        const std::string& profile = entry.second.text();
        return entry.first.starts_with(prefix) && !profile.empty() && !is_among(allowed, profile) &&
               !profile.starts_with("localhost/");
      });
}

bool has_other_seccomp_annotation(const Subject& at) {
  constexpr std::string_view kAllowed = "runtime/default docker/default";
  return has_other_profile_annotation(at, "seccomp.security.alpha.kubernetes.io/pod", kAllowed) ||
         has_other_profile_annotation(at, "container.seccomp.security.alpha.kubernetes.io/",
                                      kAllowed);
}

bool adds_capability(const Subject& at) {
  const std::string_view allowed =
      at.policy.is_restricted && at.policy.minor_version >= 22
          ? "NET_BIND_SERVICE"
          : "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP "
            "SETGID SETPCAP SETUID SYS_CHROOT";
  return std::ranges::any_of(items_of(at.context().at({"capabilities", "add"})),
                             [&](const Tree& name) { return !is_among(allowed, name.text()); });
}

bool has_host_port(const Subject& at) {
  return std::ranges::any_of(items_of(at.own.find("ports")), [](const Tree& port) {
    return value_at(port, {"hostPort"}).as_int().value_or(0) != 0;
  });
}

bool probes_other_host(const Subject& at) {
  const std::array handlers{at.own.find("livenessProbe"), at.own.find("readinessProbe"),
                            at.own.find("startupProbe"), at.own.at({"lifecycle", "postStart"}),
                            at.own.at({"lifecycle", "preStop"})};
  return std::ranges::any_of(handlers, [](const Tree* handler) {
    return !text_at(or_null(handler), {"httpGet", "host"}).empty() ||
           !text_at(or_null(handler), {"tcpSocket", "host"}).empty();
  });
}

bool has_other_selinux_options(const Subject& at) {
  const Tree& options = value_at(at.context(), {"seLinuxOptions"});
  const std::string type = text_at(options, {"type"});
  const bool is_allowed = type.empty() ||
                          is_among("container_t container_init_t container_kvm_t", type) ||
                          (type == "container_engine_t" && at.policy.minor_version >= 31);
  return !is_allowed || !text_at(options, {"user"}).empty() || !text_at(options, {"role"}).empty();
}

bool has_unsafe_sysctl(const Subject& at) {
  constexpr auto kSafeSince = std::to_array<std::pair<int, std::string_view>>(
      {{0,
        "kernel.shm_rmid_forced net.ipv4.ip_local_port_range net.ipv4.ip_unprivileged_port_start "
        "net.ipv4.ping_group_range net.ipv4.tcp_syncookies"},
       {27, "net.ipv4.ip_local_reserved_ports"},
       {29,
        "net.ipv4.tcp_fin_timeout net.ipv4.tcp_keepalive_intvl net.ipv4.tcp_keepalive_probes "
        "net.ipv4.tcp_keepalive_time"},
       {32, "net.ipv4.tcp_rmem net.ipv4.tcp_wmem"}});
  return std::ranges::any_of(items_of(at.context().find("sysctls")), [&](const Tree& sysctl) {
    return std::ranges::none_of(kSafeSince, [&](const auto& safe) {
      return at.policy.minor_version >= safe.first &&
             is_among(safe.second, text_at(sysctl, {"name"}));
    });
  });
}

bool has_host_path(const Subject& at) {
  return std::ranges::any_of(items_of(at.own.find("volumes")), [](const Tree& volume) {
    return value_at(volume, {"hostPath"}).is_map();
  });
}

/// A hostPath has a rule of its own, and a volume without a source is an emptyDir.
bool has_other_volume_type(const Subject& at) {
  const auto is_other = [](const Tree::Entry& source) {
    return source.second.is_map() &&
           !is_among(
               "configMap csi downwardAPI emptyDir ephemeral hostPath image persistentVolumeClaim "
               "projected secret",
               source.first);
  };
  return std::ranges::any_of(items_of(at.own.find("volumes")), [&](const Tree& volume) {
    return std::ranges::any_of(volume.entries(), is_other);
  });
}

bool lacks_setting(const Subject& at, std::string_view key) {
  return value_at(at.context(), {key}).is_null() && value_at(at.pod_context(), {key}).is_null();
}

enum class Scope : std::uint8_t { Pod, Containers, Both };
enum class Demand : std::uint8_t { Baseline, Restricted, RestrictedSetting };

struct Control {
  Demand demand;
  Scope scope;
  std::string_view text;
  bool (*is_violated)(const Subject&);
  int since = 0;  ///< a minor version of the policy
};

using enum Demand;

constexpr auto kControls = std::to_array<Control>({
    {Baseline, Scope::Pod, "hostNetwork, hostPID or hostIPC",
     [](const Subject& at) {
       return std::ranges::any_of(std::array{"hostNetwork", "hostPID", "hostIPC"},
                                  [&](const char* key) { return is_true(at.own.find(key)); });
     }},
    {Baseline, Scope::Containers, "privileged",
     [](const Subject& at) { return is_true(at.context().find("privileged")); }},
    {Baseline, Scope::Pod, "a hostPath volume", has_host_path},
    {Baseline, Scope::Containers, "a hostPort", has_host_port},
    {Baseline, Scope::Containers, "the added capabilities", adds_capability},
    {Baseline, Scope::Pod, "an unsafe sysctl", has_unsafe_sysctl},
    {Baseline, Scope::Containers, "the host of a probe or hook", probes_other_host, 34},
    {Baseline, Scope::Both, "the seLinuxOptions", has_other_selinux_options},
    {Baseline, Scope::Both, "the appArmorProfile",
     [](const Subject& at) { return has_other_profile(at, "appArmorProfile"); }},
    {Baseline, Scope::Pod, "the AppArmor annotation",
     [](const Subject& at) {
       return has_other_profile_annotation(at, "container.apparmor.security.beta.kubernetes.io/",
                                           "runtime/default");
     }},
    {Baseline, Scope::Both, "the seccompProfile",
     [](const Subject& at) { return has_other_profile(at, "seccompProfile"); }, 19},
    {Baseline, Scope::Pod, "the seccomp annotation",
     [](const Subject& at) {
       return at.policy.minor_version < 19 && has_other_seccomp_annotation(at);
     }},
    {Baseline, Scope::Containers, "procMount: Unmasked",
     [](const Subject& at) { return text_at(at.context(), {"procMount"}) == "Unmasked"; }},
    {Baseline, Scope::Both, "hostProcess",
     [](const Subject& at) { return is_true(at.context().at({"windowsOptions", "hostProcess"})); }},

    {Restricted, Scope::Pod, "the type of a volume", has_other_volume_type},
    {Restricted, Scope::Both, "runAsUser: 0",
     [](const Subject& at) { return value_at(at.context(), {"runAsUser"}).as_int() == 0; }, 23},
    {Restricted, Scope::Both, "runAsNonRoot: false",
     [](const Subject& at) { return is_false(value_at(at.context(), {"runAsNonRoot"})); }},
    {Restricted, Scope::Containers, "allowPrivilegeEscalation: true",
     [](const Subject& at) { return is_true(at.context().find("allowPrivilegeEscalation")); }, 8},

    {RestrictedSetting, Scope::Containers, "runAsNonRoot: true",
     [](const Subject& at) { return lacks_setting(at, "runAsNonRoot"); }},
    {RestrictedSetting, Scope::Containers, "allowPrivilegeEscalation: false",
     [](const Subject& at) { return lacks_setting(at, "allowPrivilegeEscalation"); }, 8},
    {RestrictedSetting, Scope::Containers, "a seccompProfile",
     [](const Subject& at) { return lacks_setting(at, "seccompProfile"); }, 19},
    {RestrictedSetting, Scope::Containers, "capabilities.drop: [ALL]",
     [](const Subject& at) {
       return !contains(strings_of(at.context().at({"capabilities", "drop"})), "ALL");
     },
     22},
});

}  // namespace
}  // namespace pod_security

std::optional<SecurityPolicy> enforced_policy(const Labels& labels) {
  const std::string level = lookup(labels, "pod-security.kubernetes.io/enforce");
  if (level != "baseline" && level != "restricted") return std::nullopt;

  SecurityPolicy policy{.is_restricted = level == "restricted"};
  const std::string version = lookup(labels, "pod-security.kubernetes.io/enforce-version");
  if (version.starts_with("v1."))
    policy.minor_version = parse_count<int>(version.substr(3)).value_or(policy.minor_version);
  return policy;
}

std::vector<SecurityViolation> security_violations(const doc::Tree& pod, SecurityPolicy policy) {
  using pod_security::Demand;
  using pod_security::Scope;
  const doc::Tree& spec = value_at(pod, {"spec"});
  const auto containers = all_containers(spec);

  std::vector<SecurityViolation> found;
  for (const pod_security::Control& control : pod_security::kControls) {
    if (policy.minor_version < control.since ||
        (control.demand != Demand::Baseline && !policy.is_restricted))
      continue;
    const bool is_omission = control.demand == Demand::RestrictedSetting;
    if (control.scope != Scope::Containers && control.is_violated({spec, pod, policy}))
      found.push_back({std::string(control.text), is_omission});

    const auto names = filtered(
        containers,
        [&](const doc::Tree* container) {
          return control.scope != Scope::Pod && control.is_violated({*container, pod, policy});
        },
        [](const doc::Tree* container) { return text_at(*container, {"name"}); });
    if (names.size() == containers.size() && is_omission) {
      found.push_back({std::string(control.text), is_omission});
    } else if (!names.empty()) {
      found.push_back({fmt::format("{} in {}", control.text, listed(names, 3)), is_omission});
    }
  }
  return found;
}

}  // namespace ballast::kube
