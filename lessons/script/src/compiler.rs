//! Where the parser of scripts gets a compiled model from.
//!
//! The TypeScript parser is a fifth of a page's download, so a page has it only after [`install`]. A
//! lesson's page gets its models through [`preload`] instead, compiled at build time. Outside a browser,
//! the compiler is always there.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use function::{Error, Model};
use serde::{Deserialize, Serialize};

use crate::{Readers, Script};

type Compile = fn(&str) -> Result<Model, Vec<Error>>;

pub(crate) const MISSING: &str = "the compiler for models has not loaded: reload the page";

/// Set by [`install`] and [`preload`], so that a page has the code that takes a model only after those.
static READERS: OnceLock<Readers> = OnceLock::new();
static COMPILER: OnceLock<Compile> = OnceLock::new();
static PRELOADED: Mutex<Vec<Compiled>> = Mutex::new(Vec::new());

/// A model, with the source that it was compiled from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Compiled {
    source: String,
    model: Arc<Model>,
}

/// Lets [`parse()`](crate::parse) compile any model.
pub fn install() {
    READERS.get_or_init(Readers::new);
    COMPILER.get_or_init(|| function::compile);
}

/// Whether [`parse()`](crate::parse) can compile any model.
pub fn is_installed() -> bool {
    #[cfg(not(target_family = "wasm"))]
    install();
    COMPILER.get().is_some()
}

/// Lets [`parse()`](crate::parse) take these models without a compiler.
pub fn preload(models: Vec<Compiled>) {
    READERS.get_or_init(Readers::new);
    let mut all = PRELOADED.lock().unwrap_or_else(PoisonError::into_inner);
    for model in models {
        if all.iter().all(|other| other.source != model.source) {
            all.push(model);
        }
    }
}

/// `None` in a page that has neither the compiler nor any compiled model.
pub(crate) fn readers() -> Option<&'static Readers> {
    #[cfg(not(target_family = "wasm"))]
    install();
    READERS.get()
}

/// `None` if that takes a compiler, and there is none.
pub(crate) fn compile(source: &str) -> Option<Result<Arc<Model>, Vec<Error>>> {
    let all = PRELOADED.lock().unwrap_or_else(PoisonError::into_inner);
    let preloaded = all.iter().find(|it| it.source == source).map(|it| Ok(it.model.clone()));
    drop(all);
    preloaded.or_else(|| Some(is_installed().then(|| COMPILER.get())??(source).map(Arc::new)))
}

impl Script {
    /// The script's models, for [`preload`].
    pub fn compiled_models(&self) -> Vec<Compiled> {
        let codes = self.models.iter().map(|it| &it.code);
        codes.map(|it| Compiled { source: it.source.clone(), model: it.model.clone() }).collect()
    }
}
