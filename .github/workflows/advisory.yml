# These checks have never been run on these systems, so a release does not wait for them. Move a job to ci.yml once it passes reliably.
name: Advisory

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - run: npm test
      - run: npm run jest -- --selectProjects extended
      - run: npm run build
      - run: node scripts/checks/systems/scene.mjs

  # Builds the image that the chart and the compose files use, and starts a broker in it.
  image:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - run: docker compose --file docker/compose.dev.yaml up --build --wait --wait-timeout 120
      - run: docker compose --file docker/compose.dev.yaml exec -T rocketmq rocketmq clusterList
      - if: failure()
        run: docker compose --file docker/compose.dev.yaml logs
