//! Workshop rooms: the connection, each role's behavior, and the widgets that lesson pages and room
//! pages share. Nothing here imports a page.

mod attendee;
pub(crate) mod attendee_bar;
mod client_controls;
pub(crate) mod context;
pub(crate) mod invitation;
pub(crate) mod menu;
mod presenter;
pub(crate) mod seat;
pub(crate) mod vote;
