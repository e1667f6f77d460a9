//! Removes the shell's settings that would change or break a build.
//!
//! A build's stamps hash its sources, but not the environment, so the output must not depend on it.
//! Proxies, registries, linkers and compiler caches still apply.

use std::env;
use std::path::PathBuf;
use std::process::Command;

/// No tool gets these. A name that ends in `_` is a prefix.
const HIDDEN: &[&str] = &[
    // Both make npm skip packages.
    "NODE_ENV",
    "NPM_CONFIG_OMIT",
    // Moves cargo's output to another folder.
    "CARGO_BUILD_TARGET",
];

const WASM_FLAGS: &str = "CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS";

/// The tools that compile wasm don't get these either.
const HIDDEN_FROM_WASM: &[&str] = &[
    // Both would replace the flags in `.cargo/config.toml`, and usually name a native linker or CPU.
    "RUSTFLAGS",
    "CARGO_ENCODED_RUSTFLAGS",
    WASM_FLAGS,
    // For example, `strip` removes the sections that wasm-bindgen reads.
    "CARGO_PROFILE_",
    // Settings of worker-build.
    "COREDUMP",
    "RUN_TO_COMPLETION",
];

pub(crate) fn set_for_tool(command: &mut Command) {
    hide(command, HIDDEN);
}

pub(crate) fn set_for_wasm(command: &mut Command) {
    hide(command, HIDDEN_FROM_WASM);
}

/// Removes the registry's folder from panic locations. Otherwise the wasm names the builder's home
/// folder, and its size depends on that path.
pub(crate) fn remap_registry_paths(command: &mut Command) {
    if let Some(flags) = registry_remapping() {
        // Cargo appends these to the flags in `.cargo/config.toml`.
        command.env(WASM_FLAGS, flags);
    }
}

fn hide(command: &mut Command, names: &[&str]) {
    for (name, _) in env::vars_os() {
        if is_listed(&name.to_string_lossy(), names) {
            command.env_remove(name);
        }
    }
}

/// Ignores case, as npm does.
fn is_listed(name: &str, names: &[&str]) -> bool {
    let name = name.to_ascii_uppercase();
    names
        .iter()
        .any(|listed| name == *listed || (listed.ends_with('_') && name.starts_with(listed)))
}

fn registry_remapping() -> Option<String> {
    let home = env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(env::home_dir()?.join(".cargo")))?;
    let registries = std::fs::read_dir(home.join("registry/src")).ok()?.flatten();
    let flags = registries.map(|entry| format!("--remap-path-prefix={}=", entry.path().display()));
    // Cargo splits the variable at whitespace.
    Some(flags.filter(|flag| !flag.contains(char::is_whitespace)).collect::<Vec<_>>().join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_variable_is_hidden_by_its_name_in_any_case_or_by_a_prefix() {
        let names = [HIDDEN, HIDDEN_FROM_WASM].concat();
        for name in ["NODE_ENV", "npm_config_omit", "RUSTFLAGS", "CARGO_PROFILE_RELEASE_STRIP"] {
            assert!(is_listed(name, &names), "{name}");
        }
        for name in ["CARGO_BUILD_TARGET_DIR", "npm_config_registry", "RUSTC_WRAPPER"] {
            assert!(!is_listed(name, &names), "{name}");
        }
    }
}
