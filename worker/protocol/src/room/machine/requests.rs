//! Authorizes and dispatches a [`Request`], and builds the snapshots that follow it.

use serde::Serialize;

use super::navigation::check_question;
use super::{Recipients, Room};
use crate::room::plan::{Content, Stop};
use crate::room::presentation::PresentationReply;
use crate::room::{
    AttendeeId, Backstage, Incoming, Refusal, Reply, Request, RequestError, RoundRequest, Snapshot,
    Target, Workshop,
};

/// How many attendees who have not voted are listed by name.
const WAITING_NAMED_MAX: usize = 5;

/// What to send once a request's changes are persisted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The response to the sender.
    pub reply: Option<Reply>,
    /// Who needs a new snapshot.
    pub notify: Option<Recipients>,
}

/// The response to an [`Incoming`] message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Response {
    /// The response to [`Incoming::Request`].
    Request(Reply),
    /// The response to [`Incoming::Presentation`].
    Presentation(PresentationReply),
}

impl Room {
    /// Handles a message of any wire type. Returns the response, and who needs a new snapshot.
    pub fn receive(
        &mut self,
        attendee: AttendeeId,
        is_host: bool,
        message: Incoming,
        now_ms: u64,
    ) -> Result<(Option<Response>, Option<Recipients>), RequestError> {
        let Outcome { reply, notify } = match message {
            Incoming::Action(message) => {
                return Ok((None, Some(self.handle_message(attendee, is_host, message)?)));
            }
            Incoming::Presentation(request) => {
                let (reply, notify) = self.presentation_request(attendee, is_host, request)?;
                return Ok((reply.map(Response::Presentation), notify));
            }
            Incoming::Request(request) => self.request(attendee, is_host, request, now_ms)?,
            Incoming::Round(request) => self.round_request(attendee, is_host, request)?,
            Incoming::Acknowledgment(_) => Outcome::default(),
        };
        Ok((reply.map(Response::Request), notify))
    }

    /// Handles a request. One that names an earlier visit or round is ignored.
    pub fn request(
        &mut self,
        attendee: AttendeeId,
        is_host: bool,
        request: Request,
        now_ms: u64,
    ) -> Result<Outcome, RequestError> {
        self.authorize(attendee, is_host, &request)?;
        let only = |reply| Ok(Outcome { reply: Some(reply), notify: None });
        let mut outcome = Outcome { reply: None, notify: Some(Recipients::All) };
        match request {
            _ if self.is_stale(attendee, &request) => return Ok(Outcome::default()),
            Request::Cast(ballot) => {
                if self.cast(attendee, ballot).is_err() {
                    return only(Reply::NotCounted(ballot));
                }
                let reply = Some(Reply::Counted(ballot));
                return Ok(Outcome { reply, notify: Some(Recipients::Leaders) });
            }
            Request::MyVotes => return only(Reply::MyVotes(self.rounds_for(attendee, false))),
            Request::GetResults => return only(Reply::Results(self.results())),
            Request::GetPlan => return only(self.plan_reply()),
            Request::Report { bookmark, .. } => {
                check_question(&bookmark.shown)?;
                let has_moved = self.record.shown.as_ref() != Some(&bookmark.shown);
                if !has_moved {
                    outcome.notify = Some(Recipients::Leaders);
                }
                self.move_to(bookmark, has_moved);
            }
            Request::Go { to, .. } => self.go(to, now_ms)?,
            Request::CloseRound(_) => self.close(),
            Request::RepeatRound(_) => self.vote_again()?,
            Request::Reveal(_) => self.reveal(),
            Request::SetPlan { plan, .. } if plan == self.plan => return only(self.plan_reply()),
            Request::SetPlan { version, .. } if version != self.record.plan_version => {
                return Err(RequestError::PlanChanged);
            }
            Request::SetPlan { plan, .. } => {
                plan.validate().map_err(RequestError::Invalid)?;
                self.set_plan(plan);
                outcome.reply = Some(self.plan_reply());
            }
        }
        self.record.seq += 1;
        Ok(outcome)
    }

    /// Handles a request about a round. One that names an earlier round is ignored.
    pub fn round_request(
        &mut self,
        attendee: AttendeeId,
        is_host: bool,
        request: RoundRequest,
    ) -> Result<Outcome, RequestError> {
        let (id, is_too_late) = match request {
            RoundRequest::ReopenRound(id) => (id, self.record.is_revealed),
            RoundRequest::UndoReveal(id) => (id, false),
        };
        self.authorize(attendee, is_host, &Request::CloseRound(id))?;
        if self.round_id() != Some(id) || is_too_late {
            return Ok(Outcome::default());
        }
        self.reopen()?;
        self.record.seq += 1;
        Ok(Outcome { reply: None, notify: Some(Recipients::All) })
    }

    fn authorize(
        &self,
        attendee: AttendeeId,
        is_host: bool,
        request: &Request,
    ) -> Result<(), RequestError> {
        match request {
            _ if is_host => Ok(()),
            // A report from anyone but the presenter is stale: the role has moved on.
            Request::Cast(_) | Request::MyVotes | Request::Report { .. } => Ok(()),
            Request::SetPlan { .. }
            | Request::GetPlan
            | Request::GetResults
            | Request::Go { to: Target::Reset, .. } => Err(RequestError::NotHost),
            _ if self.record.driver == Some(attendee) => Ok(()),
            _ => Err(Refusal::NotLeading.into()),
        }
    }

    fn is_stale(&self, attendee: AttendeeId, request: &Request) -> bool {
        match request {
            Request::Report { visit, bookmark } => {
                *visit != self.record.navigation.visit
                    || self.record.driver != Some(attendee)
                    || self.script_name().as_ref() != Some(&bookmark.shown.lesson)
            }
            Request::Go { visit, .. } => *visit != self.record.navigation.visit,
            Request::RepeatRound(_) if self.record.is_revealed => true,
            Request::CloseRound(id) | Request::RepeatRound(id) | Request::Reveal(id) => {
                self.round_id() != Some(*id)
            }
            _ => false,
        }
    }

    fn plan_reply(&self) -> Reply {
        Reply::Plan { version: self.record.plan_version, plan: self.plan.clone() }
    }

    /// The public snapshot. `present` has each connected attendee and whether they are a host.
    pub fn snapshot(&self, present: &[(AttendeeId, bool)]) -> Snapshot {
        let record = &self.record;
        // Pages that poll need the duration, to tell a long stop from an abandoned workshop.
        let mut stop = self.stop().map(|stop| Stop { minutes: self.planned_minutes(), ..stop });
        if let Some(Stop { content: Content::Question(choices), .. }) = &mut stop {
            choices.correct = choices.correct.filter(|_| record.is_revealed);
        }
        let workshop = Workshop {
            visit: record.navigation.visit,
            run: record.navigation.run,
            has_ended: record.navigation.has_ended && stop.is_none(),
            stop,
            is_aside: record.navigation.aside.is_some(),
            position: record.navigation.position,
            n_stops: self.plan.stops.len(),
            round: self.round_id(),
            is_revealed: record.is_revealed,
            is_presenter_away: present.iter().all(|(attendee, _)| record.driver != Some(*attendee)),
            backstage: None,
        };
        Snapshot { state: self.state(present.iter().copied()), workshop }
    }

    /// The details that only hosts and the presenter receive.
    pub fn backstage(&self, present: &[(AttendeeId, bool)]) -> Backstage {
        let record = &self.record;
        let is_open = record.poll.as_ref().is_some_and(|poll| poll.is_open);
        let waiting = present.iter().filter(|(attendee, is_host)| {
            is_open
                && !is_host
                && record.driver != Some(*attendee)
                && !self.votes.contains_key(attendee)
        });
        Backstage {
            plan_version: record.plan_version,
            started_at_ms: record.navigation.started_at_ms,
            bookmark: self.bookmark(),
            correct: match self.stop() {
                Some(Stop { content: Content::Question(choices), .. }) => choices.correct,
                _ => None,
            },
            host: record.host,
            n_waiting: waiting.clone().count() as u32,
            waiting: waiting.take(WAITING_NAMED_MAX).map(|(attendee, _)| *attendee).collect(),
        }
    }
}
