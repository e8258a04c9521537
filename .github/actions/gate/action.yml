# SPDX-License-Identifier: BSD-2-Clause
name: Ballast gate
description: Says what a pull request does to TiDB and FoundationDB clusters, and fails if that is dangerous.
inputs:
  plugin:
    description: The program kubectl-ballast, as a command, a path, or the https address of the program or of a .tar.gz archive with it.
    default: kubectl-ballast
  sha256:
    description: The checksum of the download. It is required with an address.
  path:
    description: Files or directories, one per line, to which the search for databases is limited. The default is the whole repository.
  command:
    description: Instead of path, a bash command that prints the manifests. It runs in each revision.
  values:
    description: The values files of the chart, one per line.
  release:
    description: The name of the Helm release. The default is the name of the chart's directory.
  namespace:
    description: The namespace of manifests that have none.
  accept:
    description: The findings that may pass, as NAMESPACE/KIND/NAME=FINDING, one per line.
  fail-on:
    description: danger, unchecked to fail also if a check fails or was not made, or never to only comment.
    default: danger
  cluster:
    description: true to read the cluster of the current kubeconfig too.
    default: "false"
  args:
    description: More options for the plugin, one per line.
  token:
    description: The token that fetches the base revision and a private release, and writes the comment. If it is empty, only the job summary is written.
    default: ${{ github.token }}
runs:
  using: composite
  steps:
    # The inputs travel in the environment, so no shell ever parses them.
    - shell: bash
      env:
        INPUT_GATE_PLUGIN: ${{ inputs.plugin }}
        INPUT_GATE_SHA256: ${{ inputs.sha256 }}
        INPUT_GATE_PATH: ${{ inputs.path }}
        INPUT_GATE_COMMAND: ${{ inputs.command }}
        INPUT_GATE_VALUES: ${{ inputs.values }}
        INPUT_GATE_RELEASE: ${{ inputs.release }}
        INPUT_GATE_NAMESPACE: ${{ inputs.namespace }}
        INPUT_GATE_ACCEPT: ${{ inputs.accept }}
        INPUT_GATE_FAIL_ON: ${{ inputs.fail-on }}
        INPUT_GATE_CLUSTER: ${{ inputs.cluster }}
        INPUT_GATE_ARGS: ${{ inputs.args }}
        INPUT_GATE_TOKEN: ${{ inputs.token }}
      run: python3 -I "$GITHUB_ACTION_PATH/gate.py"
