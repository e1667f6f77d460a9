//! Where the parser of scripts gets a compiled model from.
//!
//! The TypeScript parser is a fifth of a page's download, so a page has it only after [`install`]. Other
//! pages get their models through [`preload`], compiled at build time. Outside a browser, the
//! compiler is always there. The parser for SQL is as large, and takes [`install_sql`] as well.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use function::{Error, Model, SqlParser};
use serde::{Deserialize, Serialize};

use crate::{Script, ScriptError, convert_job_lines};

type Compile = fn(&str, Option<SqlParser>) -> Result<Model, Vec<Error>>;
type Convert = fn(&mut Script) -> Result<(), ScriptError>;

pub(crate) const MISSING: &str = "the compiler for models has not loaded: reload the page";

/// Set at run time, so that only a page that asks for it downloads the code.
static CONVERTER: OnceLock<Convert> = OnceLock::new();
static COMPILER: OnceLock<Compile> = OnceLock::new();
static SQL_PARSER: OnceLock<SqlParser> = OnceLock::new();
static PRELOADED: Mutex<Vec<Compiled>> = Mutex::new(Vec::new());

/// A model, with the source that it was compiled from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Compiled {
    source: String,
    model: Arc<Model>,
}

impl Compiled {
    /// The TypeScript.
    pub fn source(&self) -> &str {
        &self.source
    }
}

/// Lets [`parse()`](crate::parse) compile any model without a database.
pub fn install() {
    install_converter();
    COMPILER.get_or_init(|| function::compile_with);
}

/// Lets the compiler take a model with a database.
pub fn install_sql() {
    SQL_PARSER.get_or_init(SqlParser::new);
}

/// Whether `text` may have a model with a database, while the parser for SQL is missing.
pub fn lacks_sql(text: &str) -> bool {
    cfg!(target_family = "wasm")
        && SQL_PARSER.get().is_none()
        && text.contains("database")
        && text.contains("fencepost")
}

/// Lets [`parse()`](crate::parse) print `job` lines as a model, which must be preloaded.
pub fn install_converter() {
    CONVERTER.get_or_init(|| convert_job_lines);
}

/// Whether [`install`] has run.
pub fn is_installed() -> bool {
    #[cfg(not(target_family = "wasm"))]
    install();
    COMPILER.get().is_some()
}

/// Lets [`parse()`](crate::parse) take these models without a compiler.
pub fn preload(models: Vec<Compiled>) {
    let mut all = PRELOADED.lock().unwrap_or_else(PoisonError::into_inner);
    for model in models {
        if all.iter().all(|other| other.source != model.source) {
            all.push(model);
        }
    }
}

/// Gives a script's `job` lines their model, if the page can.
pub(crate) fn convert(script: &mut Script) -> Result<(), ScriptError> {
    #[cfg(not(target_family = "wasm"))]
    install();
    CONVERTER.get().map_or(Ok(()), |convert| convert(script))
}

/// `None` if that takes a compiler, and there is none.
pub(crate) fn compile(source: &str) -> Option<Result<Arc<Model>, Vec<Error>>> {
    let all = PRELOADED.lock().unwrap_or_else(PoisonError::into_inner);
    let preloaded = all.iter().find(|it| it.source == source).map(|it| Ok(it.model.clone()));
    drop(all);
    preloaded.or_else(|| {
        #[cfg(not(target_family = "wasm"))]
        install_sql();
        let compile = is_installed().then(|| COMPILER.get())??;
        Some(compile(source, SQL_PARSER.get().copied()).map(Arc::new))
    })
}

impl Script {
    /// The script's models, for [`preload`].
    pub fn compiled_models(&self) -> Vec<Compiled> {
        let codes = self.models.iter().map(|it| &it.code);
        codes.map(|it| Compiled { source: it.source.clone(), model: it.model.clone() }).collect()
    }
}
