name: Set up
description: Install the pinned Rust toolchain and restore the build tools. `cargo xtask` installs the rest.

runs:
  using: composite
  steps:
    - run: rustup toolchain install
      shell: bash
    - uses: actions/cache@v5
      with:
        path: |
          ~/.cache/fencepost
          ~/.cargo/registry/cache
        key: tools-${{ runner.os }}-${{ github.job }}-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml', 'xtask/src/setup/**', 'xtask/tools/**') }}
        restore-keys: tools-${{ runner.os }}-
