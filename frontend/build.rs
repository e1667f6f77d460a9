//! Turns on code splitting in the release wasm build. See `src/chunks.rs`.

use std::env;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(split)");
    let is = |name: &str, value: &str| env::var(name).is_ok_and(|found| found == value);
    if is("CARGO_CFG_TARGET_ARCH", "wasm32") && is("PROFILE", "release") {
        println!("cargo::rustc-cfg=split");
        // The splitter reads the call graph from the relocations.
        println!("cargo::rustc-link-arg-bin=frontend=--emit-relocs");
    }
}
