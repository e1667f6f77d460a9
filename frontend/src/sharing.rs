//! Export and import: scenario links, images with an embedded scenario or recording, and
//! recordings.
//!
//! Invariant: imported data is untrusted. It is parsed as a script or a recording, and is never
//! inserted as HTML.

pub(crate) mod deflate;
pub(crate) mod deployment_url;
pub(crate) mod file;
pub(crate) mod link;
pub(crate) mod image;
pub(crate) mod initial_scenario;
pub(crate) mod recording;
