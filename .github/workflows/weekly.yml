name: Weekly

on:
  schedule:
    - cron: '17 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  weekly:
    strategy:
      fail-fast: false
      matrix:
        arguments:
          # These run the tests that neither CI nor the release check runs.
          - --weekly long
          - --weekly services site
          - --weekly interop browser specs
          # Notices when a new release of Nest or of another library breaks the packages, although nothing has changed in this repository.
          - --release newest
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # Some of the specs need loop devices and network namespaces.
    container:
      image: node:26-bookworm
      options: --privileged --init --volume /dev:/dev
    steps:
      # Others build the previous release from the history.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run ${{ matrix.arguments }}
