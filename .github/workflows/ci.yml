name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  static:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: npm install --global npm@11
      - run: .ci/run static

  stages:
    needs: static
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The stages install Debian's packages as root. Tests of ended processes need an init process that reaps them.
    container:
      image: node:20-bookworm
      options: --init --shm-size=1g
    strategy:
      fail-fast: false
      matrix:
        stages:
          - start site accessibility windows from-git
          # The last stage reads the records of the others.
          - test long published-bugs newest-node runners skips
    steps:
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm install --global npm@11
      - run: .ci/run ${{ matrix.stages }}

  readme:
    needs: static
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        node: [20.19.0, latest]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - run: npm ci && npm start
      - run: npm ci && npm test
