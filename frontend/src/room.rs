//! Workshop rooms: the connection, each role's behavior, and the widgets that lesson pages and room
//! pages share. Nothing here imports a page.

pub(crate) mod addresses;
pub(crate) mod advance;
mod attendee;
mod arrival;
pub(crate) mod attendee_bar;
pub(crate) mod ballots;
mod client_controls;
pub(crate) mod context;
pub(crate) mod csv;
pub(crate) mod endpoint;
pub(crate) mod forecast;
mod interruptions;
pub(crate) mod invitation;
mod keep_alive;
pub(crate) mod lesson_hooks;
pub(crate) mod material;
pub(crate) mod menu;
mod mirror;
pub(crate) mod notices;
pub(crate) mod paging;
pub(crate) mod position;
pub(crate) mod present_mode;
mod presenter;
pub(crate) mod projection;
pub(crate) mod question;
pub(crate) mod connection;
mod slips;
pub(crate) mod storage;
mod sustained;
pub(crate) mod talk;
pub(crate) mod volunteers;
pub(crate) mod vote;
pub(crate) mod widgets;
mod wins;
