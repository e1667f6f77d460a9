//! UI components shared by the pages.
//!
//! Most take values and signals as props and report user actions through callbacks. Some do more:
//!
//! - `playback_bar`, `fault_tray` and `node_controls` control the page's `Session`.
//! - `badge`, `notice` and `share_dialog` use the page's `LabView`.
//! - `measured_run` starts a run in its own `Session`, and `experiment` builds on it.
//! - `source` fetches the source file that it displays.

pub(crate) mod anatomy;
pub mod stake;
pub mod event_slider;
pub mod rejection_card;
pub mod source;
pub mod diagram;
pub mod tables;
pub mod transcript;

pub(crate) mod access;
pub(crate) mod badge;
pub(crate) mod blank_screen;
pub(crate) mod case_link;
pub(crate) mod code_mirror;
pub(crate) mod stage;
pub(crate) mod copy_button;
pub(crate) mod create_button;
pub(crate) mod document_list;
pub(crate) mod measured_run;
pub(crate) mod experiment;
pub(crate) mod fault_button;
pub(crate) mod fault_list;
pub(crate) mod fault_tray;
pub(crate) mod off_script_notice;
pub(crate) mod icon;
pub(crate) mod file_button;
pub(crate) mod keys;
pub(crate) mod node_controls;
pub(crate) mod notice;
pub(crate) mod polling_notice;
pub(crate) mod prediction;
pub(crate) mod preview;
pub(crate) mod tabs;
pub(crate) mod seconds_slider;
pub(crate) mod share_dialog;
pub(crate) mod toolbar;
pub(crate) mod ttl_notice;
pub(crate) mod picture;
pub(crate) mod playback_bar;
pub(crate) mod inline_code;
