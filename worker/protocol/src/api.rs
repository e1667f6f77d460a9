//! The bodies of the HTTP API, shared by the Worker, its clients and the OpenAPI document.
//!
//! A field's doc comment is its description in that document. The bodies of operations are
//! [`Request`](crate::object::Request) and [`Reply`](crate::object::Reply), and those of fault
//! injection are in [`control`](crate::control).

mod deployment;
mod events;
mod labs;
mod objects;
mod problem;
mod rooms;

pub use deployment::{AccessGranted, Health, UsageToday};
pub use events::{EventReport, EventsPage, EventsRecorded};
pub use labs::{CreateLab, Deleted, LabCreated, LabInfo, LabUsage, ObjectName};
pub use objects::{InDoubtLeg, ObjectInfo, Outbox, Table, Tables};
pub use problem::Problem;
pub use rooms::{RoomCreated, RoomMessages};
