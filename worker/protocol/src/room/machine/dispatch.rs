//! Authorizes a [`ClientMessage`], ignores it if it is stale, and otherwise applies it.

use super::navigation::check_question;
use super::{Recipients, Room};
use crate::room::{AttendeeId, ClientMessage, Refusal, ServerMessage, Target};

/// What to send once a message's changes are persisted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The response to the sender.
    pub reply: Option<ServerMessage>,
    /// Who else must be told.
    pub notify: Option<Recipients>,
}

impl Room {
    /// Handles an attendee's message. A rejected message changes nothing.
    pub fn handle_message(
        &mut self,
        attendee: AttendeeId,
        is_host: bool,
        message: ClientMessage,
        now_ms: u64,
    ) -> Result<Outcome, Refusal> {
        self.authorize(attendee, is_host, &message)?;
        if self.is_stale(attendee, &message) {
            return Ok(Outcome::default());
        }
        let reply = |reply| Ok(Outcome { reply: Some(reply), notify: None });
        let notify = |notify| Ok(Outcome { reply: None, notify });
        // An arm that does not return has changed the snapshot.
        let mut outcome = Outcome { reply: None, notify: Some(Recipients::All) };
        match message {
            ClientMessage::Cast(ballot) => {
                if !self.cast(attendee, ballot) {
                    return reply(ServerMessage::NotCounted(ballot));
                }
                let reply = Some(ServerMessage::Counted(ballot));
                return Ok(Outcome { reply, notify: Some(Recipients::Leaders) });
            }
            ClientMessage::MyVotes => {
                return reply(ServerMessage::MyVotes(self.rounds_for(attendee, false)));
            }
            ClientMessage::GetResults => return reply(ServerMessage::Results(self.results())),
            ClientMessage::CloseRound(_) => self.close(),
            ClientMessage::RepeatRound(_) => self.vote_again(),
            ClientMessage::Reveal(_) => self.reveal(),
            ClientMessage::ReopenRound(_) | ClientMessage::UndoReveal(_) => self.reopen(),

            ClientMessage::Report { bookmark, .. } => {
                check_question(&bookmark.shown)?;
                let has_moved = self.record.shown.as_ref() != Some(&bookmark.shown);
                if !has_moved {
                    outcome.notify = Some(Recipients::Leaders);
                }
                self.move_to(bookmark, has_moved);
            }
            ClientMessage::Go { to, .. } => self.go(to, now_ms)?,
            ClientMessage::SkipStop { index, is_skipped } => self.skip_stop(index, is_skipped)?,
            ClientMessage::GetPlan => return reply(self.plan_reply()),
            ClientMessage::SetPlan { plan, .. } if plan == self.plan => {
                return reply(self.plan_reply());
            }
            ClientMessage::SetPlan { version, .. } if version != self.record.plan_version => {
                return Err(Refusal::PlanChanged);
            }
            ClientMessage::SetPlan { plan, .. } => {
                plan.validate().map_err(Refusal::Invalid)?;
                self.set_plan(plan);
                outcome.reply = Some(self.plan_reply());
            }

            ClientMessage::Project { projection, .. } => return notify(self.project(projection)?),
            ClientMessage::WhatIf { command, .. } => {
                self.pass_on(command)?;
                outcome.notify = Some(Recipients::Leaders);
            }
            ClientMessage::Replay { what_if, .. } => self.record.presentation.replay = what_if,
            ClientMessage::Blank(is_blank) => self.record.presentation.is_blank = is_blank,
            ClientMessage::SubmitWin { challenge, moves, .. } => {
                return notify(self.submit_win(attendee, challenge, moves)?);
            }
            ClientMessage::GetWins(after) => return reply(self.wins_reply(after)),
            ClientMessage::GetNotes => return reply(ServerMessage::Notes(self.notes(attendee))),
            ClientMessage::Sync(number) => return reply(ServerMessage::Synced(number)),

            ClientMessage::RaiseHand(is_up) => {
                self.lower_hand(attendee);
                if is_up && self.record.driver != Some(attendee) {
                    self.record.hands.push(attendee);
                }
                outcome.notify = Some(Recipients::Leaders);
            }
            ClientMessage::LowerHand(raised_by) => self.lower_hand(raised_by),
            ClientMessage::Drive(next) => {
                self.set_presenter(next)?;
                if is_host && next == attendee {
                    self.record.host = Some(attendee);
                }
            }
            ClientMessage::GivePart { client, seat } => self.assign_role(client, seat)?,
            ClientMessage::CallAll => self.record.n_calls += 1,
            ClientMessage::Act(line) => {
                let command = ServerMessage::Act { client: self.role_of(attendee)?, line };
                return notify(Some(Recipients::Driver(command)));
            }
            ClientMessage::Press(press) => {
                return notify(Some(Recipients::Driver(ServerMessage::Press(press))));
            }

            // The transport stores these two with the connection.
            ClientMessage::StepOut(_) => return notify(Some(Recipients::Leaders)),
            ClientMessage::Received => return notify(None),
        }
        self.record.seq += 1;
        Ok(outcome)
    }

    fn authorize(
        &self,
        attendee: AttendeeId,
        is_host: bool,
        message: &ClientMessage,
    ) -> Result<(), Refusal> {
        match message {
            _ if is_host => Ok(()),
            ClientMessage::Cast(_)
            | ClientMessage::MyVotes
            | ClientMessage::SubmitWin { .. }
            | ClientMessage::GetNotes
            | ClientMessage::Sync(_)
            | ClientMessage::RaiseHand(_)
            | ClientMessage::StepOut(_)
            | ClientMessage::Act(_)
            | ClientMessage::Received => Ok(()),
            // From anyone but the presenter, these are stale: the role has moved on.
            ClientMessage::Report { .. } | ClientMessage::Project { .. } => Ok(()),
            ClientMessage::SetPlan { .. }
            | ClientMessage::GetPlan
            | ClientMessage::GetResults
            | ClientMessage::SkipStop { .. }
            | ClientMessage::WhatIf { .. }
            | ClientMessage::Go { to: Target::Reset, .. } => Err(Refusal::NotHost),
            _ if self.record.driver == Some(attendee) => Ok(()),
            _ => Err(Refusal::NotLeading),
        }
    }

    /// Whether the message applies to an earlier presenter, visit, run or round.
    fn is_stale(&self, attendee: AttendeeId, message: &ClientMessage) -> bool {
        let record = &self.record;
        match message {
            ClientMessage::Report { .. } | ClientMessage::Project { .. }
                if record.driver != Some(attendee) =>
            {
                true
            }
            ClientMessage::Report { visit, bookmark } => {
                *visit != record.navigation.visit
                    || self.script_name().as_ref() != Some(&bookmark.shown.lesson)
            }
            ClientMessage::Go { visit, .. }
            | ClientMessage::Project { visit, .. }
            | ClientMessage::WhatIf { visit, .. }
            | ClientMessage::Replay { visit, .. } => *visit != record.navigation.visit,
            ClientMessage::SubmitWin { run, .. } => *run != record.navigation.run,
            ClientMessage::RepeatRound(_) | ClientMessage::ReopenRound(_) if record.is_revealed => {
                true
            }
            ClientMessage::CloseRound(id)
            | ClientMessage::RepeatRound(id)
            | ClientMessage::ReopenRound(id)
            | ClientMessage::Reveal(id)
            | ClientMessage::UndoReveal(id) => self.round_id() != Some(*id),
            _ => false,
        }
    }

    fn plan_reply(&self) -> ServerMessage {
        ServerMessage::Plan { version: self.record.plan_version, plan: self.plan.clone() }
    }
}
