//! The kinds of fault that a design is judged against.

use strum::{EnumIter, IntoStaticStr};

/// A column of the sandbox's table. Browsers save the names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumIter, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Fault {
    /// A client pauses at any line, for any time.
    Pause,
    /// Any request or its response is lost. The client times out before its lock expires.
    LostResponse,
    /// The lock service loses its storage at any moment, with or without a pause.
    LostStorage,
}

impl Fault {
    pub fn title(self) -> &'static str {
        match self {
            Self::Pause => "Long pause",
            Self::LostResponse => "Lost response",
            Self::LostStorage => "Lock loses storage",
        }
    }
}
