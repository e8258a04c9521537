# SPDX-License-Identifier: BSD-2-Clause
name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 90
    steps:
      # Without git, the checkout is an archive, and the linters need the history.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      # The compiler, CMake, Python and the control plane of the Kubernetes tests come from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run
  macos:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - run: brew install cmake ninja fmt range-v3 nlohmann-json yaml-cpp tomlplusplus cli11 fast_float libsodium utf8cpp
      - run: cmake --preset release -DBALLAST_TESTS=OFF
      - run: cmake --build build/release --target kubectl-ballast hfdb htidb hplan
      - name: Plan the samples
        shell: bash
        run: |
          PATH=$PWD/build/release/bin:$PATH
          hfdb plan --current data/fdb/density/cluster.yaml --set storageServersPerPod=2
          htidb plan --current data/tidb/shop/cluster.yaml --set tikv.replicas=5 | grep -F 'tikv pods 3 -> 5'
          hplan check -t data/plans/moves.data data/plans/moves.json
          kubectl-ballast plan --offline -f data/tidb/shop/cluster.yaml --previous /dev/null | grep -F 'Create shop'
