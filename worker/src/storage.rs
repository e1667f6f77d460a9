//! Access to Durable Object SQLite storage, D1 and R2, and the stored formats' migrations.

pub(crate) mod external;
pub(crate) mod guest_reservations;
pub(crate) mod migrate;
pub(crate) mod record_json;
pub(crate) mod sql;
pub(crate) mod usage;
