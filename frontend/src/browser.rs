//! Wrappers around browser APIs.

pub(crate) mod clipboard;
pub(crate) mod clock;
pub(crate) mod documents;
pub(crate) mod files;
pub(crate) mod focus;
pub(crate) mod history;
pub(crate) mod long_run;
pub(crate) mod prerendered;
pub(crate) mod screen;
pub(crate) mod scroll;
pub(crate) mod storage;
pub(crate) mod tab_title;
