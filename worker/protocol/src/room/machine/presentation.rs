//! Handles a [`PresentationRequest`].

use super::{Recipients, Room};
use crate::ids::Name;
use crate::room::presentation::{
    MOVES_BYTES_MAX, Notes, PROJECTION_BYTES_MAX, Presentation, PresentationReply,
    PresentationRequest, Projection, WINS_MAX, WhatIfCommand, Win,
};
use crate::room::{AttendeeId, Refusal, RequestError};

/// Keeps a reply well below the size of a polling client's queue.
const WINS_PER_REPLY: usize = 64;

impl Room {
    /// Handles a request. Returns the response to the sender, and who needs a new snapshot.
    pub fn presentation_request(
        &mut self,
        attendee: AttendeeId,
        is_host: bool,
        request: PresentationRequest,
    ) -> Result<(Option<PresentationReply>, Option<Recipients>), RequestError> {
        let is_presenter = self.record.driver == Some(attendee);
        Ok(match request {
            PresentationRequest::Project { visit, projection } => {
                let is_current = is_presenter && visit == self.record.navigation.visit;
                (None, if is_current { self.project(projection)? } else { None })
            }
            PresentationRequest::SubmitWin { run, .. } if run != self.record.navigation.run => {
                (None, None)
            }
            PresentationRequest::SubmitWin { challenge, moves, .. } => {
                (None, self.submit_win(attendee, challenge, moves)?)
            }
            PresentationRequest::GetWins(_)
            | PresentationRequest::Replay { .. }
            | PresentationRequest::Blank(_)
            | PresentationRequest::LowerHand(_)
                if !(is_host || is_presenter) =>
            {
                return Err(Refusal::NotLeading.into());
            }
            PresentationRequest::GetWins(after) => {
                let wins = self.wins_after(after).iter().take(WINS_PER_REPLY);
                (Some(PresentationReply::Wins(wins.cloned().collect())), None)
            }
            PresentationRequest::Replay { visit, .. } if visit != self.record.navigation.visit => {
                (None, None)
            }
            PresentationRequest::Replay { what_if, .. } => {
                self.record.presentation.replay = what_if;
                (None, Some(self.announce()))
            }
            PresentationRequest::Blank(is_blank) => {
                self.record.presentation.is_blank = is_blank;
                (None, Some(self.announce()))
            }
            PresentationRequest::LowerHand(raised_by) => {
                self.record.hands.retain(|other| *other != raised_by);
                (None, Some(self.announce()))
            }
            PresentationRequest::GetNotes => {
                let notes = Notes {
                    title: self.plan.title.clone(),
                    started_at_ms: self.record.navigation.started_at_ms,
                    rounds: self.rounds_for(attendee, true),
                    stops: self.past_stops(),
                    wins: self
                        .wins
                        .iter()
                        .filter(|win| win.attendee == attendee)
                        .cloned()
                        .collect(),
                };
                (Some(PresentationReply::Notes(notes)), None)
            }
            PresentationRequest::Sync(number) => (Some(PresentationReply::Synced(number)), None),
            PresentationRequest::SkipStop { .. } | PresentationRequest::WhatIf { .. }
                if !is_host =>
            {
                return Err(RequestError::NotHost);
            }
            PresentationRequest::SkipStop { index, is_skipped } => {
                self.skip_stop(index, is_skipped)?;
                (None, Some(self.announce()))
            }
            PresentationRequest::WhatIf { visit, command } => {
                let is_current = visit == self.record.navigation.visit;
                (None, if is_current { Some(self.pass_on(command)?) } else { None })
            }
        })
    }

    /// The snapshot's `presentation` field, for a host or the presenter, or else for an attendee.
    pub fn presentation(&self, is_moderator: bool) -> Presentation {
        let all = self.record.presentation.clone();
        if is_moderator {
            return all;
        }
        let projection = Projection { cue: None, what_if: None, ..all.projection };
        Presentation { projection, replay: all.replay, ..Presentation::default() }
    }

    /// Adds the stored wins, in order of [`Win::seq`], to a restored room.
    pub fn with_wins(mut self, wins: Vec<Win>) -> Self {
        self.wins = wins;
        self
    }

    /// The wins after this [`Win::seq`], oldest first.
    pub fn wins_after(&self, seq: u32) -> &[Win] {
        &self.wins[self.wins.partition_point(|win| win.seq <= seq)..]
    }

    /// The sender needs the new snapshot too, which [`Recipients::Leaders`] leaves out.
    fn announce(&mut self) -> Recipients {
        self.record.seq += 1;
        Recipients::All
    }

    fn project(&mut self, projection: Projection) -> Result<Option<Recipients>, RequestError> {
        check_size("projection", projection.n_bytes(), PROJECTION_BYTES_MAX)?;
        if projection == self.record.presentation.projection {
            return Ok(None);
        }
        let public = self.presentation(false);
        self.record.presentation.projection = projection;
        self.record.seq += 1;
        let is_private = public == self.presentation(false);
        Ok(Some(if is_private { Recipients::Leaders } else { Recipients::All }))
    }

    fn pass_on(&mut self, command: WhatIfCommand) -> Result<Recipients, RequestError> {
        if let WhatIfCommand::Inject(title) = &command {
            check_size("fault's title", title.len(), PROJECTION_BYTES_MAX)?;
        }
        let latest = &mut self.record.presentation.what_if_command;
        *latest = Some((command, latest.as_ref().map_or(0, |(_, n)| *n) + 1));
        self.record.seq += 1;
        Ok(Recipients::Leaders)
    }

    fn submit_win(
        &mut self,
        attendee: AttendeeId,
        challenge: Name,
        moves: String,
    ) -> Result<Option<Recipients>, RequestError> {
        check_size("list of moves", moves.len(), MOVES_BYTES_MAX)?;
        let reject =
            |cause: &str| Err(RequestError::Invalid(format!("Your win was not counted: {cause}.")));
        let win = Win { seq: self.record.presentation.last_win + 1, attendee, challenge, moves };
        match self.wins.iter().find(|earlier| earlier.competes_with(&win)) {
            Some(earlier) if earlier.move_ids().count() <= win.move_ids().count() => {
                return Ok(None);
            }
            _ if self.script_name().as_ref() != Some(&win.challenge) => {
                return reject("the room is no longer at that challenge");
            }
            None if self.wins.len() >= WINS_MAX => {
                return reject(&format!("the room has reached its limit of {WINS_MAX} wins"));
            }
            _ => {}
        }
        self.wins.retain(|earlier| !earlier.competes_with(&win));
        self.record.presentation.last_win = win.seq;
        self.wins.push(win);
        Ok(Some(Recipients::Leaders))
    }
}

fn check_size(subject: &str, n_bytes: usize, limit: usize) -> Result<(), RequestError> {
    if n_bytes > limit {
        let problem =
            format!("The {subject} has {n_bytes} bytes, and the limit is {limit}. Shorten it.");
        return Err(RequestError::Invalid(problem));
    }
    Ok(())
}
