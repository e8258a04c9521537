# SPDX-License-Identifier: BSD-2-Clause
# What the scripts need, how each dependency is detected, and how a missing one is installed.
# shellcheck shell=bash disable=SC2034 # The scripts that source this file use the lists.

# Each entry is DEBIAN-PACKAGE=KIND:WHAT. The probe looks for the thing itself, so any source of it will do.
library_packages=(libfmt-dev=header:fmt/format.h librange-v3-dev=header:range/v3/version.hpp
  nlohmann-json3-dev=header:nlohmann/json.hpp libyaml-cpp-dev=header:yaml-cpp/yaml.h libcurl4-openssl-dev=header:curl/curl.h
  libcli11-dev=header:CLI/CLI.hpp libtomlplusplus-dev=header:toml++/toml.h zlib1g-dev=header:zlib.h
  libsodium-dev=header:sodium.h libutfcpp-dev=header:utf8.h)
# toolchain.sh provides the compiler, CMake and Python.
build_packages=(libc6-dev=header:stdio.h binutils=command:ar ninja-build=command:ninja "${library_packages[@]}")
# These only make later builds faster.
rebuild_packages=(ccache=command:ccache mold=command:mold)
deb_packages=(dpkg-dev=command:dpkg-shlibdeps file=command:file)
test_packages=(doctest-dev=header:doctest/doctest.h jq=command:jq git=command:git curl=command:curl openssl=command:openssl)
# Debian 12 has ganeti-htools-3.0, and Debian 13 has ganeti-htools-3.1. apt expands the pattern.
htools_package='ganeti-htools-3.*=file:/usr/lib/ganeti/[0-9]*/usr/bin/htools'
# A test that needs one of these skips with the reason if it is absent.
optional_test_packages=("$htools_package" mandoc=command:mandoc zsh=command:zsh shellcheck=command:shellcheck "${deb_packages[@]}")
# These have services, or depend on packages that do (D-Bus, the man-db timer), so only CI installs them.
ci_only_packages=(chromium=command:chromium fish=command:fish man-db=command:man prometheus=command:promtool
  prometheus-node-exporter=command:prometheus-node-exporter)
check_packages=(clang-22=command:clang++-22 clang-tidy-22=command:clang-tidy-22 clang-format-22=command:clang-format-22 lld-22=command:ld.lld-22
  "libclang-rt-22-dev=file:/usr/lib/llvm-22/lib/clang/*/lib/*/libclang_rt.fuzzer*.a" shellcheck=command:shellcheck)
manual_packages=(doxygen=command:doxygen lintian=command:lintian)
arm64_packages=(qemu-user=command:qemu-aarch64)
release_packages=(mmdebstrap=command:mmdebstrap umoci=command:umoci git=command:git jq=command:jq)
drbd_cluster_packages=(qemu-system-x86=command:qemu-system-x86_64 qemu-utils=command:qemu-img debootstrap=file:/usr/sbin/debootstrap
  iproute2=file:/sbin/ip openssh-client=command:ssh e2fsprogs=file:/sbin/mke2fs binutils=command:strip "${deb_packages[@]}")
bench_packages=("$htools_package" hyperfine=command:hyperfine)

is_present() {
  local probe=${1#*=} directory
  local what=${probe#*:} prefixes="${CMAKE_PREFIX_PATH:-}:/usr/local:/usr"
  case ${probe%%:*} in
    command) command -v "${what%% *}" >/dev/null ;;
    file) compgen -G "$what" >/dev/null ;;
    header)
      while read -r -d : directory; do
        [[ -z $directory || ! -f $directory/include/$what ]] || return 0
      done <<<"$prefixes:"
      echo "#include <$what>" | ${CXX:-c++} -std=c++23 -x c++ -E - >/dev/null 2>&1 ;;
  esac
}

# missing ENTRY...: prints the Debian names of the entries that are absent.
missing() {
  local entry
  for entry in "$@"; do is_present "$entry" || echo "${entry%%=*}"; done
}

can_install() {
  [ -z "${BALLAST_NO_INSTALL:-}" ] && command -v apt-get >/dev/null && { [ "$(id -u)" -eq 0 ] || command -v sudo >/dev/null; }
}

as_root() {
  if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi
}

# services_in PACKAGE...: prints the downloaded packages that ship a systemd unit or an init script, and can enable it.
# Many packages depend on procps, whose script only applies /etc/sysctl.conf at boot.
services_in() {
  local package archive enabling
  for package in "$@"; do
    [ "$package" != procps ] || continue
    for archive in "$archives/${package}"_*.deb; do
      # Without a maintainer script, as in QEMU on Debian 13, only a link in the package enables a unit.
      enabling='/systemd/system/[^/]+\.wants/.'
      ! dpkg-deb -I "$archive" postinst >/dev/null 2>&1 || enabling+='|/systemd/system/[^/]+\.(service|socket|timer)$|/etc/init\.d/.'
      if dpkg-deb -c "$archive" | grep -E "$enabling" >/dev/null; then echo "$package"; fi
    done
  done
}

# install_packages PACKAGE...: prints everything that apt would install, and fails without installing if that includes a service.
install_packages() {
  local plan added upgraded services archives
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends --no-remove)
  plan=$(LC_ALL=C apt-get install -s --no-install-recommends --no-remove "$@") || return 1
  mapfile -t added < <(awk '$1 == "Inst" && $3 !~ /^\[/ {print $2}' <<<"$plan")
  mapfile -t upgraded < <(awk '$1 == "Inst" && $3 ~ /^\[/ {print $2}' <<<"$plan")
  say "installing with apt: $*"
  say "${#added[@]} new packages in all: ${added[*]}"
  [ ${#upgraded[@]} -eq 0 ] || say "apt must upgrade: ${upgraded[*]}"
  archives=$(mktemp -d)
  chmod 755 "$archives"
  apt+=(-o "Dir::Cache::archives=$archives")
  local status=0
  as_root "${apt[@]}" --download-only "$@" >/dev/null || status=1
  if [ $status -eq 0 ] && [ -z "${allows_services:-}" ] && services=$(services_in "${added[@]}") && [ -n "$services" ]; then
    say "nothing was installed, because these packages would add a service: ${services//$'\n'/ }"
    status=1
  fi
  [ $status -ne 0 ] || as_root "${apt[@]}" "$@" >/dev/null || status=1
  as_root rm -rf "$archives"
  return $status
}

update_package_lists() {
  [ -n "${lists_are_current:-}" ] || as_root apt-get update -qq >&2
  lists_are_current=yes
}

# need ENTRY...: installs the entries that are missing, or lists them and exits.
need() {
  local absent
  mapfile -t absent < <(missing "$@")
  [ ${#absent[@]} -gt 0 ] || return 0
  if can_install && update_package_lists && install_packages "${absent[@]}"; then return 0; fi
  say "these dependencies are missing (Debian's package names): ${absent[*]}"
  say "install them and run this command again; docs/install.md lists the names for other systems"
  exit 1
}

# want ENTRY...: like need, but continues without the entries that cannot be installed.
want() {
  local absent package available=()
  mapfile -t absent < <(missing "$@")
  if [ ${#absent[@]} -gt 0 ] && can_install && update_package_lists; then
    for package in "${absent[@]}"; do
      if apt-get install -s "$package" >/dev/null 2>&1; then available+=("$package"); fi
    done
    [ ${#available[@]} -eq 0 ] || install_packages "${available[@]}" || true
    mapfile -t absent < <(missing "$@")
  fi
  [ ${#absent[@]} -eq 0 ] || say "continuing without these optional packages: ${absent[*]}"
}
