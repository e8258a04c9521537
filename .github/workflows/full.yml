# SPDX-License-Identifier: BSD-2-Clause
name: Full check
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        # These are the stages of `scripts/check full`. Together they would exceed the time limit of one job.
        stage: [sweeps, long, seeds, tsan, asan, fuzz, clang, dev, arm64, macos, manual]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: scripts/check ${{ matrix.stage }}
