//! The options of the `wasm-bindgen` command that xtask and worker-build use.
//!
//! The official command comes with a test runner and an HTTP server, which triple its dependencies.

use std::path::PathBuf;

use anyhow::Result;
use clap::{Parser, ValueEnum};
use wasm_bindgen_cli_support::Bindgen;

#[derive(Clone, Copy, ValueEnum)]
enum Target {
    Web,
    Module,
}

#[derive(Parser)]
struct Options {
    input: PathBuf,
    #[arg(long)]
    target: Target,
    #[arg(long)]
    out_dir: PathBuf,
    #[arg(long)]
    out_name: String,
    #[arg(long)]
    debug: bool,
    #[arg(long)]
    no_typescript: bool,
    #[arg(long)]
    no_demangle: bool,
    #[arg(long)]
    remove_name_section: bool,
    #[arg(long)]
    keep_lld_exports: bool,
    #[arg(long)]
    force_enable_abort_handler: bool,
}

fn main() -> Result<()> {
    let options = Options::parse();
    let mut bindgen = Bindgen::new();
    match options.target {
        Target::Web => bindgen.web(true)?,
        Target::Module => bindgen.module(true)?,
    };
    bindgen
        .input_path(&options.input)
        .out_name(&options.out_name)
        .debug(options.debug)
        .typescript(!options.no_typescript)
        .demangle(!options.no_demangle)
        .remove_name_section(options.remove_name_section)
        .keep_lld_exports(options.keep_lld_exports)
        .force_enable_abort_handler(options.force_enable_abort_handler)
        // The official command's default differs from the library's.
        .omit_default_module_path(false)
        .generate(&options.out_dir)
}
