//! The requests with which a client updates a value, in the order of a lesson's listing.

use lessons::lesson::{Argument, Listing};

use crate::engine::job::Operation;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Routine {
    pub(super) stages: Vec<Operation>,
    /// The safeguards that the update carries.
    pub(super) arguments: Vec<Argument>,
}

impl Routine {
    /// `None` unless the listing is a client's function that updates a value.
    pub(super) fn of_listing(listing: &Listing) -> Option<Self> {
        let (mut stages, mut arguments) = (Vec::new(), None);
        for line in &listing.lines {
            let Some(operation) = &line.operation else { continue };
            let stage = Operation::sending(&operation.as_str().into())?;
            stages.push(stage);
            if stage.updates() {
                arguments = Some(line.arguments.clone());
            }
        }
        Some(Self { stages, arguments: arguments? })
    }

    pub(super) fn sends(&self, argument: Argument) -> bool {
        self.arguments.contains(&argument)
    }

    /// The stage that follows a response, unless the call then ends or starts over. A failure skips to
    /// the release.
    pub(super) fn after(&self, stage: Operation, is_accepted: bool) -> Option<Operation> {
        let mut later = self.stages.iter().copied().skip_while(|it| *it != stage).skip(1);
        later.find(|it| is_accepted || stage != Operation::Acquire && *it == Operation::Release)
    }
}
