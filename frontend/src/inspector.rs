//! The panel below the diagram, with the request inspector and the object inspector.
//!
//! [`frontend_core::requests`] computes what the request inspector shows.

mod element_ids;
pub(crate) mod dock;
mod editor;
mod latest_request;
mod objects;
mod panes;
mod request_details;
mod request_list;
mod saved;
mod state;
