//! What people take along: a scene in a link, a picture that opens again, what happened as a file.
//!
//! Invariant: what comes back in is somebody else's text. It is parsed as a script or as a recording,
//! and drawn; nothing of it is ever HTML.

pub(crate) mod deflate;
pub(crate) mod file;
pub(crate) mod link;
pub(crate) mod mermaid;
pub(crate) mod image;
pub(crate) mod opening;
pub(crate) mod recording;
