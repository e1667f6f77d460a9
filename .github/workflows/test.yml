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
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: .fencepost/logs
          include-hidden-files: true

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
