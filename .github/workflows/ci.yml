# A release requires this workflow to pass. Systems on which the checks have never run belong in advisory.yml.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  steps:
    strategy:
      fail-fast: false
      matrix:
        steps:
          - start test extended workflows
          - check planted simulated disks
          - faults cluster systems
          - services mysql sample site
          - root deploy browser
          - interop clients outage
          - packages
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # .ci/run installs Debian's packages, and its power cuts and partitions need loop devices and network namespaces.
    container:
      image: node:26-bookworm
      options: --privileged --init --volume /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The first call fetches and builds, because `fetch` would otherwise run beside the steps that need it.
      - run: bash .ci/run fetch build
      - run: bash .ci/run ${{ matrix.steps }}
