name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

env:
  # Incremental compilation only pays off after an edit.
  CARGO_INCREMENTAL: 0

jobs:
  rust:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # The runner image already has PostgreSQL.
      - run: sudo apt-get update && sudo apt-get install --yes pgbouncer redis-server
      - uses: ./.github/actions/stages
        with:
          stages: format,lint,unit,gate,golden,docs,model,tools,recipes

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # The Rust reference Worker reuses the crates that the release build compiles.
      - uses: ./.github/actions/stages
        with:
          stages: build,examples
      # The stamps hash the sources' contents, so the next jobs find this build up to date.
      - run: tar -czf build.tar.gz dist worker/build .fencepost/release/page .fencepost/stamps/*-release
      - uses: actions/upload-artifact@v6
        with:
          name: build
          path: build.tar.gz
          overwrite: true

  workerd:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        stages: ["live,worker", deploy, browser]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@v7
        with:
          name: build
          path: ${{ runner.temp }}
      - run: tar -xzf "$RUNNER_TEMP/build.tar.gz"
      # The runner image already has Chrome.
      - uses: ./.github/actions/stages
        with:
          stages: ${{ matrix.stages }}
      - if: matrix.stages == 'deploy'
        uses: actions/upload-artifact@v6
        with:
          name: archive
          path: fencepost-*.tgz
          if-no-files-found: error
          overwrite: true

  # Runs the archive in PowerShell, in a home folder with a space and an accent.
  windows:
    needs: workerd
    runs-on: windows-2025
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/download-artifact@v7
        with:
          name: archive
      - name: Unpack the site that the test downloads from
        shell: bash
        run: mkdir .fencepost && tar -xzf fencepost-*.tgz -C .fencepost && cd .fencepost/package && npm install
      - run: node --test cli/tests/package/download.test.mjs
        env:
          FENCEPOST_SWEEPS: full

  macos:
    runs-on: macos-15
    # Without a cache, it compiles the build tools, both builds and the tests.
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: cargo check --workspace --all-targets
      # Only the release build, which `deploy` uploads, runs the wasm splitter and wasm-opt.
      - run: cargo xtask package
      # The quick tier, on the development build. The runner image already has Chrome.
      - run: cargo xtask test
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-macos
          path: .fencepost/logs
          include-hidden-files: true
          overwrite: true
