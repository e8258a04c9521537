# SPDX-License-Identifier: BSD-2-Clause
name: Release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  # A manual run is a rehearsal: it builds and tests the files, and publishes nothing, even if it runs on a tag.
  workflow_dispatch:
permissions:
  contents: read
jobs:
  check:
    uses: ./.github/workflows/full.yml
  build:
    runs-on: ubuntu-latest
    # The Debian roots and the tests mount file systems.
    container: {image: "debian:12", options: --privileged}
    timeout-minutes: 180
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # The test builds krew.
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: The tag names the version of the source
        if: github.ref_type == 'tag'
        run: grep -F "kVersion = \"${GITHUB_REF_NAME#v}\";" src/core/version.hpp
      - run: scripts/release --output build/files --url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
        env:
          BALLAST_MAINTAINER: ${{ vars.BALLAST_MAINTAINER }}
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: build/files
  # Only this job can write to the repository, and it runs none of the project's code.
  publish:
    if: github.event_name == 'push'
    needs: [check, build]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - run: |
          gh release create "$GITHUB_REF_NAME" ./* --verify-tag --title "Ballast ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
