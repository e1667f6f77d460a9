//! A script together with the time that it runs on.

use core::fmt;
use core::ops::{Deref, DerefMut};

use protocol::ids::ObjectKind;

use super::Script;

/// A [`Script`] and its `time held` declaration, for which that released type has no field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TimedScript {
    /// Everything else.
    pub script: Script,
    /// Whether the clocks of leases, lock servers and clients advance only when the script waits.
    pub holds_time: bool,
}

impl TimedScript {
    /// Holds time if the script has anything with a TTL.
    #[must_use]
    pub fn with_leases_held(mut self) -> Self {
        self.holds_time |=
            self.cast.leases().chain(self.cast.of_kind(ObjectKind::Server)).count() > 0;
        self
    }
}

impl From<Script> for TimedScript {
    /// The script on real time.
    fn from(script: Script) -> Self {
        Self { script, holds_time: false }
    }
}

impl Deref for TimedScript {
    type Target = Script;

    fn deref(&self) -> &Script {
        &self.script
    }
}

impl DerefMut for TimedScript {
    fn deref_mut(&mut self) -> &mut Script {
        &mut self.script
    }
}

impl fmt::Display for TimedScript {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.holds_time {
            writeln!(f, "time held")?;
        }
        self.script.fmt(f)
    }
}
