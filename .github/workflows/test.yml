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
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      # No development build exists here, so both tiers share the release build.
      FENCEPOST_PROFILE: release
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # The runner image already has Chrome and PostgreSQL.
      - run: sudo apt-get update && sudo apt-get install --yes redis-server
      - run: cargo xtask test
      - run: cargo xtask test --extended
      - uses: actions/upload-artifact@v6
        with:
          name: archive
          path: fencepost-*.tgz
          if-no-files-found: error
          overwrite: true
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: .fencepost/logs
          include-hidden-files: true

  # Runs the archive in PowerShell, in a home folder with a space and an accent.
  windows:
    needs: test
    runs-on: windows-2025
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        node: [22, 26]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - uses: actions/download-artifact@v7
        with:
          name: archive
      - name: Unpack the site that the test downloads from
        shell: bash
        run: mkdir .fencepost && tar -xzf fencepost-*.tgz -C .fencepost && cd .fencepost/package && npm install
      - run: node --test cli/tests/package/download.test.mjs

  semver:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # The baseline is an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - run: cargo xtask semver

  macos:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: cargo check --workspace --all-targets
      - run: cargo xtask build
