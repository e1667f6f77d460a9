//! Authorizes a [`ClientMessage`], ignores it if it is stale, and otherwise applies it.

use super::navigation::check_question;
use super::{Recipients, Room};
use crate::{AttendeeId, ClientMessage, Rejection, ServerMessage, Target};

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
    ) -> Result<Outcome, Rejection> {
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
                return Ok(Outcome { reply, notify: Some(Recipients::Moderators) });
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
                check_question(&bookmark.position)?;
                let has_moved = self.record.position.as_ref() != Some(&bookmark.position);
                if !has_moved {
                    outcome.notify = Some(Recipients::Moderators);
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
                return Err(Rejection::PlanChanged);
            }
            ClientMessage::SetPlan { plan, .. } => {
                plan.validate().map_err(Rejection::Invalid)?;
                self.set_plan(plan);
                outcome.reply = Some(self.plan_reply());
            }

            ClientMessage::Project { projection, .. } => return notify(self.project(projection)?),
            ClientMessage::WhatIf { command, .. } => {
                self.pass_on(command)?;
                outcome.notify = Some(Recipients::Moderators);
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
                if is_up && self.record.presenter != Some(attendee) {
                    self.record.hands.push(attendee);
                }
                outcome.notify = Some(Recipients::Moderators);
            }
            ClientMessage::LowerHand(raised_by) => self.lower_hand(raised_by),
            ClientMessage::SetPresenter(next) => {
                self.set_presenter(next)?;
                if is_host && next == attendee {
                    self.record.host = Some(attendee);
                }
            }
            ClientMessage::AssignRole { client, attendee: holder } => {
                self.assign_role(client, holder)?
            }
            ClientMessage::RecallAll => self.record.n_recalls += 1,
            ClientMessage::RunCommand(line) => {
                let command = ServerMessage::RunCommand { client: self.role_of(attendee)?, line };
                return notify(Some(Recipients::Presenter(command)));
            }
            ClientMessage::Press(press) => {
                return notify(Some(Recipients::Presenter(ServerMessage::Press(press))));
            }

            // The transport stores these two with the connection.
            ClientMessage::SetSoloPosition(_) => return notify(Some(Recipients::Moderators)),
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
    ) -> Result<(), Rejection> {
        match message {
            _ if is_host => Ok(()),
            ClientMessage::Cast(_)
            | ClientMessage::MyVotes
            | ClientMessage::SubmitWin { .. }
            | ClientMessage::GetNotes
            | ClientMessage::Sync(_)
            | ClientMessage::RaiseHand(_)
            | ClientMessage::SetSoloPosition(_)
            | ClientMessage::RunCommand(_)
            | ClientMessage::Received => Ok(()),
            // From anyone but the presenter, these are stale: the role has moved on.
            ClientMessage::Report { .. } | ClientMessage::Project { .. } => Ok(()),
            ClientMessage::SetPlan { .. }
            | ClientMessage::GetPlan
            | ClientMessage::GetResults
            | ClientMessage::SkipStop { .. }
            | ClientMessage::WhatIf { .. }
            | ClientMessage::Go { to: Target::Reset, .. } => Err(Rejection::NotHost),
            _ if self.record.presenter == Some(attendee) => Ok(()),
            _ => Err(Rejection::NotModerator),
        }
    }

    /// Whether the message applies to an earlier presenter, visit, run or round.
    fn is_stale(&self, attendee: AttendeeId, message: &ClientMessage) -> bool {
        let record = &self.record;
        match message {
            ClientMessage::Report { .. } | ClientMessage::Project { .. }
                if record.presenter != Some(attendee) =>
            {
                true
            }
            ClientMessage::Report { visit, bookmark } => {
                *visit != record.navigation.visit
                    || self.script_name().as_ref() != Some(&bookmark.position.lesson)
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
