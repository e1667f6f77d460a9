name: Weekly

on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  weekly-tier:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # The runner image already has PostgreSQL and Chrome.
      - run: sudo apt-get update && sudo apt-get install --yes pgbouncer redis-server
      - run: cargo xtask test --weekly
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: .fencepost/logs
          include-hidden-files: true

  # The Test workflow runs the quick tier on the release build.
  development-build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: cargo xtask test

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: npm audit --package-lock-only
      - if: ${{ !cancelled() }}
        run: |
          rustup toolchain install && cargo install --locked cargo-audit
          cargo audit
          cargo audit --file xtask/tools/Cargo.lock

  # worker/src/entry.js depends on the runtime's internals, and Cloudflare's runtime cannot be pinned.
  newest-workerd:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: Install the newest workerd
        run: |
          npm install --prefix "$RUNNER_TEMP/newest" workerd@latest
          workerd="$RUNNER_TEMP/newest/node_modules/@cloudflare/workerd-linux-64/bin/workerd"
          "$workerd" --version
          echo "MINIFLARE_WORKERD_PATH=$workerd" >> "$GITHUB_ENV"
      - run: cargo xtask test --only live,worker
