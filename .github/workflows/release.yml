name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  gates:
    strategy:
      fail-fast: false
      matrix:
        arguments:
          - --release
          - --weekly long
          - --weekly services site
          - --weekly interop browser specs
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: node:26-bookworm
      options: --privileged --init --volume /dev:/dev
    steps:
      # The upgrades build the previous release from the history.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run ${{ matrix.arguments }}

  release:
    needs: [ci, gates]
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: azure/setup-helm@v4
      - run: npm run docs:api
      - run: node scripts/release.mjs --tag "$GITHUB_REF_NAME"
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file NOTES.md ./*.tgz SHA256SUMS
        working-directory: artifacts/release
        env:
          GH_TOKEN: ${{ github.token }}

  # Runs only where the repository has the variable NPM_REGISTRY. It publishes the very files that the release has.
  # npm first tries trusted publishing, which needs `id-token`, and uses NPM_TOKEN only if that fails.
  publish:
    needs: release
    if: vars.NPM_REGISTRY != ''
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          registry-url: ${{ vars.NPM_REGISTRY }}
      - run: gh release download "$GITHUB_REF_NAME" --dir artifacts/release
        env:
          GH_TOKEN: ${{ github.token }}
      - run: node scripts/release/publish.mjs --registry "$NPM_REGISTRY"
        env:
          NPM_REGISTRY: ${{ vars.NPM_REGISTRY }}
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
