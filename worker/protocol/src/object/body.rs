//! A request's whole JSON body: a [`Request`], plus the fields that the exhaustive type lacks.

use serde::de::DeserializeSeed;
use serde::{Deserialize as _, Deserializer, Serialize, Serializer};

use super::{Operation, Request};
use crate::fence::{Write, WriteBody, WriteOperation};

/// A request as the HTTP API accepts it, including a write's `operation`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RequestBody {
    pub(crate) request: Request,
    /// Set only if `request` is a write.
    pub(crate) write_operation: Option<WriteOperation>,
}

impl RequestBody {
    /// The deserializer for the body of `operation`.
    pub fn seed(operation: Operation) -> impl for<'de> DeserializeSeed<'de, Value = Self> + Copy {
        Seed(operation)
    }

    /// A write that says what it does, such as `refund 20`. Fails if `operation` is too long.
    pub fn with_operation(write: Write, operation: String) -> Result<Self, String> {
        Ok(Self { request: Request::Write(write), write_operation: Some(operation.try_into()?) })
    }

    /// The request, without a write's `operation`.
    pub fn request(&self) -> &Request {
        &self.request
    }

    /// A write's `operation`.
    pub fn write_operation(&self) -> Option<&str> {
        self.write_operation.as_ref().map(WriteOperation::as_str)
    }

    /// Like [`Request::problem`], for all fields.
    pub fn problem(&self) -> Option<String> {
        if let (Request::Write(Write { write_id: None, .. }), Some(_)) =
            (&self.request, &self.write_operation)
        {
            return Some(
                "`operation` needs `write_id`: add the write's idempotency key".to_owned(),
            );
        }
        self.request.problem()
    }
}

impl From<Request> for RequestBody {
    fn from(request: Request) -> Self {
        Self { request, write_operation: None }
    }
}

impl Serialize for RequestBody {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.request {
            Request::Write(write) => {
                WriteBody::new(write.clone(), self.write_operation.clone()).serialize(serializer)
            }
            request => request.serialize(serializer),
        }
    }
}

#[derive(Clone, Copy)]
struct Seed(Operation);

impl<'de> DeserializeSeed<'de> for Seed {
    type Value = RequestBody;

    fn deserialize<D: Deserializer<'de>>(self, body: D) -> Result<RequestBody, D::Error> {
        if self.0 != Operation::Write {
            return self.0.deserialize(body).map(RequestBody::from);
        }
        let (write, write_operation) = WriteBody::deserialize(body)?.into_parts();
        Ok(RequestBody { request: Request::Write(write), write_operation })
    }
}
