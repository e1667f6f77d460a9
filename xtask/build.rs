//! Marks the build dependencies as used. Cargo.toml lists them only for their features.

use proc_macro2 as _;
use syn as _;
use syn2 as _;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
