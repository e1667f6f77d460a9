name: Set up
description: Install the pinned Rust toolchain and restore the build tools and compiled crates. `cargo xtask` installs the rest.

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
    # Each job compiles different targets and profiles, so jobs don't share this cache.
    - uses: actions/cache@v5
      with:
        path: target
        key: target-${{ runner.os }}-${{ github.job }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'rust-toolchain.toml') }}
