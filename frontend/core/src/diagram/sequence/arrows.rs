//! Makes the arrows of a message's trip: one as a rule, and more if it is late or its response matters.

use std::ops::Range;

use protocol::ids::NodeId;
use protocol::trace::{Role, TraceEvent, TraceKind, Verb};

use super::trips::ShownTrip;
use super::{Arrow, Call, Content, End, Leg, Loss, Part, Row};
use crate::playback::intervals::Tenure;
use crate::playback::trip::Fate;
use crate::playback::{Code, Playback, Snapshot, State, Tone};

/// A client's response that takes this long has its own arrow.
const SLOW_RESPONSE_MS: u64 = 1_000;

struct Context<'a, 'b> {
    log: &'a Playback,
    snapshot: &'b Snapshot,
    trips: &'b [ShownTrip<'a>],
    notes: &'b [Row<'a>],
}

/// The arrows of `trips`. `notes` are the other rows, in log order.
pub(super) fn rows<'a>(
    log: &'a Playback,
    snapshot: &Snapshot,
    trips: &[ShownTrip<'a>],
    notes: &[Row<'a>],
) -> Vec<Row<'a>> {
    let context = Context { log, snapshot, trips, notes };
    trips.iter().flat_map(|trip| context.rows_of(trip)).collect()
}

impl<'a> Context<'a, '_> {
    fn rows_of(&self, trip: &ShownTrip<'a>) -> Vec<Row<'a>> {
        let request = self.request_of(trip);
        if request.is_some_and(|request| self.is_drawn_by(trip, request)) {
            return Vec::new();
        }
        let (index, end) = match trip.fate {
            Fate::Arrived(index) => (index, End::Arrived),
            Fate::Lost(index, loss) => (index, End::Lost(loss)),
            // A message that has been released keeps its row until it arrives.
            Fate::Held | Fate::InTransit
                if self.was_held(trip) || trip.is_delayed || trip.copy > 0 =>
            {
                let end = trip
                    .number
                    .filter(|_| trip.fate == Fate::Held)
                    .map_or(End::InTransit, End::Held);
                return vec![Row { events: trip.events.clone(), ..self.departure(trip, end) }];
            }
            _ if trip.from.is_client() => (trip.born, End::InTransit),
            // It may still be in the outbox of a sender that has crashed.
            _ => return Vec::new(),
        };
        let is_late = index > trip.born && self.is_late(trip, index);
        let (is_news, tone) = self.style(trip, end);
        let mut arrow = self.arrow(trip, Part::Request, end);
        arrow.departure = is_late.then_some(trip.born);
        let response = self.responses_to(trip).find(|response| self.is_drawn_by(response, trip));
        if let Some(response) = response {
            arrow.call.response = Some(self.log.at(response.message.sent));
        }
        let events = trip.events.iter().chain(response.into_iter().flat_map(|it| &it.events));
        let row = Row {
            born: if trip.from.is_client() && !is_late { trip.born } else { index },
            events: events.copied().collect(),
            ..Row::new(index, is_late || is_news, tone, Content::Arrow(arrow))
        };
        let departure = is_late.then(|| self.departure(trip, End::Late));
        departure.into_iter().chain([row]).chain(self.response(trip)).collect()
    }

    /// Whether the message was held in the network, and not just waiting for its turn to be sent.
    fn was_held(&self, trip: &ShownTrip<'a>) -> bool {
        let Snapshot { emphasis, .. } = self.snapshot;
        let is_down = self.snapshot.object(trip.from).is_some_and(|it| it.host.is_down());
        let needs_delivery = trip.fate == Fate::Held && !is_down;
        trip.number.is_some()
            && !emphasis.is_paced
            && (trip.born >= emphasis.paced_end || needs_delivery)
    }

    fn arrow(&self, trip: &ShownTrip<'a>, part: Part, end: End) -> Arrow<'a> {
        let is_same_transfer = |other: &ShownTrip<'_>| {
            other.message.sent < trip.message.sent
                && other.message.to == trip.message.to
                && other.message.operation == trip.message.operation
        };
        let call = Call {
            id: &trip.state.message.id,
            operation: &trip.state.message.operation,
            sent: self.log.at(trip.message.sent),
            response: trip.response.map(|(index, _)| self.log.at(index)),
            reports: self.request_of(trip).and_then(|request| self.rejection_of(request)),
            is_duplicate: trip.copy > 0,
            is_abandoned: trip.is_abandoned,
            is_retry: trip.message.operation == Verb::Run
                && self.trips.iter().any(is_same_transfer),
            version: trip.result.and_then(|index| self.version_at(index)),
        };
        let (mut from, mut to) = (trip.from.clone(), trip.message.to.clone());
        if part == Part::Response {
            std::mem::swap(&mut from, &mut to);
        }
        let result = trip.result.map(|index| self.log.at(index));
        Arrow { part, call, legs: vec![Leg { from, to, end, result }], departure: None }
    }

    fn departure(&self, trip: &ShownTrip<'a>, end: End) -> Row<'a> {
        let arrow = self.arrow(trip, Part::Departure, end);
        Row::new(trip.born, false, Tone::Fault, Content::Arrow(arrow))
    }

    /// Whether the order of departure and arrival matters: the network delayed the message, its sender
    /// is down by then or, while it was held, either end decided something or a later message
    /// overtook it.
    fn is_late(&self, trip: &ShownTrip<'a>, arrival: usize) -> bool {
        let is_decision = |event: &TraceEvent| {
            use TraceKind::*;
            matches!(
                event.kind,
                DecisionRecorded { .. }
                    | OutcomeLearned { .. }
                    | PrecommitRecorded { .. }
                    | DecidedAlone { .. }
                    | MixedFound { .. }
            )
        };
        let decides = |node: &NodeId| self.noted_at(node, trip.born..arrival).any(is_decision);
        let overtakes = |other: &ShownTrip<'_>| {
            (other.from, &other.message.to) == (trip.from, &trip.message.to)
                && other.message.sent > trip.message.sent
                && matches!(other.fate, Fate::Arrived(at) if at < arrival)
        };
        trip.is_delayed
            || matches!(trip.fate, Fate::Arrived(_))
                && self.goes_down(trip.from, trip.born..arrival)
            || self.was_held(trip)
                && trip.message.operation != Verb::Ack
                && (decides(trip.from)
                    || decides(&trip.message.to)
                    || self.trips.iter().any(overtakes))
    }

    /// Whether the request's row is news, and its tone.
    fn style(&self, trip: &ShownTrip<'a>, end: End) -> (bool, Tone) {
        let operation = &trip.message.operation;
        let reported = self.request_of(trip).and_then(|request| request.result);
        let rejection = reported.filter(|index| needs_own_response(&self.log.at(*index).kind));
        match (end, trip.result) {
            (End::Lost(Loss::Dropped), _) => (operation != Verb::Inquire, Tone::Fault),
            (End::Lost(_), _) => {
                (!matches!(operation, Verb::Inquire | Verb::Accepted), Tone::Fault)
            }
            _ if trip.copy > 0 => (true, Tone::Fault),
            // It only acknowledges an ACCEPT, which has a row too.
            _ if operation == Verb::Accepted => (false, Tone::Plain),
            _ if let Some(index) = rejection => (true, self.tone_of_response(index)),
            (_, Some(index)) if self.is_stale_write(trip, index) => (true, Tone::Warning),
            (_, Some(index)) => (is_news(&self.log.at(index).kind, trip), Tone::Plain),
            (_, None) => (matches!(operation, Verb::Promise | Verb::Status), Tone::Plain),
        }
    }

    /// Whether the event at `index` applies a write whose token is from a lease that has ended.
    fn is_stale_write(&self, trip: &ShownTrip<'a>, index: usize) -> bool {
        let TraceKind::WriteApplied { token, .. } = &self.log.at(index).kind else { return false };
        let is_own = |it: &Tenure| it.holder == trip.from.name() && it.token == token.get();
        let intervals = self.log.intervals().before(index).iter();
        let mut own = intervals.filter(|it| it.tenure().is_some_and(is_own)).peekable();
        // Token 0 means that the client has none.
        token.get() > 0 && own.peek().is_some() && !own.any(|it| it.is_open_at(index + 1))
    }

    /// The version of the key that the event at `index` reads, writes or compares.
    fn version_at(&self, index: usize) -> Option<u64> {
        let event = Some(self.log.at(index)).filter(|it| self.snapshot.shows_versions(&it.node))?;
        match &event.kind {
            TraceKind::ValueRead { version, .. } | TraceKind::WriteApplied { version, .. } => {
                Some(*version)
            }
            kind @ TraceKind::WriteRefused { key, .. } if Code::of(kind) == Code::Changed => {
                let then = self.log.snapshot_at(index + 1);
                let State::Resource(resource) = &then.object(&event.node)?.state else {
                    return None;
                };
                Some(resource.values.get(key.as_str())?.version)
            }
            _ => None,
        }
    }

    /// The response's own arrow, if the response was lost, is a rejection or is worth waiting for.
    fn response(&self, trip: &ShownTrip<'a>) -> Option<Row<'a>> {
        let row = |index, is_news, tone, end| {
            Row::new(index, is_news, tone, Content::Arrow(self.arrow(trip, Part::Response, end)))
        };
        let rejection = trip.result.filter(|index| needs_own_response(&self.log.at(*index).kind));
        match (trip.response, rejection) {
            (Some((index, Some(loss))), _) => {
                Some(row(index, loss == Loss::Dropped, Tone::Fault, End::Lost(loss)))
            }
            // Playback pauses at a rejection, so its arrow cannot wait for the response's own event.
            (_, Some(index)) => {
                let is_own = |response: &ShownTrip<'a>| self.is_drawn_by(response, trip);
                let tone = self.tone_of_response(index);
                self.responses_to(trip).all(is_own).then(|| row(index, true, tone, End::Arrived))
            }
            (Some((index, None)), None) => {
                let handled_ms = self.log.time_ms(trip.result.unwrap_or(index));
                let took_ms = self.log.time_ms(index).saturating_sub(handled_ms);
                let is_slow = took_ms >= SLOW_RESPONSE_MS;
                let is_worth_a_row = trip.message.operation == Verb::Run
                    || is_slow && trip.result.is_some_and(|result| is_grant(self.log.at(result)));
                is_worth_a_row.then(|| Row {
                    index: self.sent_before_crash(trip, index).unwrap_or(index),
                    took_ms: (trip.message.operation != Verb::Run).then_some(took_ms),
                    ..row(index, false, Tone::Plain, End::Arrived)
                })
            }
            (None, None) => None,
        }
    }

    /// The event that sent a transfer's outcome, if the coordinator crashed before its `arrival`. An
    /// arrow at the arrival would start from a node that is down.
    fn sent_before_crash(&self, trip: &ShownTrip<'a>, arrival: usize) -> Option<usize> {
        let is_told = |event: &TraceEvent| {
            event.node == trip.message.to && matches!(event.kind, TraceKind::OutcomeTold { .. })
        };
        let told = (trip.message.sent..arrival).rfind(|index| is_told(self.log.at(*index)))?;
        self.goes_down(&trip.message.to, told..arrival).then_some(told)
    }

    /// Whether `node` crashes during `events`, and has not restarted at their end.
    fn goes_down(&self, node: &NodeId, events: Range<usize>) -> bool {
        self.noted_at(node, events).fold(false, |is_down, event| match event.kind {
            TraceKind::Crashed { .. } => true,
            TraceKind::Restarted { .. } => false,
            _ => is_down,
        })
    }

    fn tone_of_response(&self, index: usize) -> Tone {
        let default = match self.log.at(index).kind {
            TraceKind::LossNoticed { .. }
            | TraceKind::DecisionRefused { .. }
            | TraceKind::RunRefused { .. }
            | TraceKind::RequestExpired { .. } => Tone::Warning,
            TraceKind::StatementFailed { ref error, .. } if !error.is_violation() => Tone::Warning,
            _ => Tone::Protection,
        };
        self.log.protection_at(index).map_or(default, |shown| shown.tone)
    }

    fn rejection_of(&self, trip: &ShownTrip<'a>) -> Option<&'a TraceEvent> {
        trip.result.map(|index| self.log.at(index)).filter(|it| needs_own_response(&it.kind))
    }

    fn request_of(&self, response: &ShownTrip<'a>) -> Option<&ShownTrip<'a>> {
        response.request.map(|position| &self.trips[position])
    }

    fn responses_to(&self, request: &ShownTrip<'a>) -> impl Iterator<Item = &ShownTrip<'a>> {
        request.responses.iter().map(|position| &self.trips[*position])
    }

    /// The events of the notes at `node` among `events`.
    fn noted_at(
        &self,
        node: &NodeId,
        events: Range<usize>,
    ) -> impl Iterator<Item = &'a TraceEvent> {
        let later = &self.notes[self.notes.partition_point(|note| note.index < events.start)..];
        let within = later.iter().take_while(move |note| note.index < events.end);
        within.filter_map(Row::noted).filter(move |event| event.node == *node)
    }

    /// Whether the rows of `request` show `response` too: it came back undisturbed, says nothing new,
    /// and nothing happened to its recipient meanwhile.
    fn is_drawn_by(&self, response: &ShownTrip<'a>, request: &ShownTrip<'a>) -> bool {
        let is_undisturbed = !self.was_held(response) && !response.is_delayed && response.copy == 0;
        if !is_undisturbed || matches!(response.fate, Fate::Lost(..)) {
            return false;
        }
        if self.rejection_of(request).is_some() {
            // Other messages can overtake one that waits for its turn.
            return response.number.is_none();
        }
        let Fate::Arrived(arrival) = response.fate else { return false };
        let params = self.log.at(response.message.sent).kind.message_params();
        let is_news = match &response.message.operation {
            Verb::Status => params.is_some_and(|it| it.decision.is_some() || it.is_log_lost),
            operation => matches!(operation, Verb::Vote | Verb::Promise),
        };
        // An acknowledgment is no news, whenever it comes.
        let is_ack = matches!(
            response.message.operation,
            Verb::Ack | Verb::Accepted | Verb::Precommitted | Verb::Resolved
        );
        !is_news
            && (is_ack
                || self
                    .noted_at(&response.message.to, response.message.sent..arrival)
                    .next()
                    .is_none())
    }
}

/// Whether the `result` of a message is more than routine.
fn is_news(result: &TraceKind, trip: &ShownTrip<'_>) -> bool {
    use TraceKind::*;
    match result {
        // Any other update is a renewal.
        ElectionStored { version, since, .. } => version == since,
        // A lesson holds a vote where voting is its subject.
        VoteReceived { .. } | VoteIgnored { .. } => trip.number.is_some(),
        LeaseRenewed { .. }
        | InquiryAnswered { .. }
        | AckReceived { .. }
        | Unlocked { .. }
        | AccountOpened { .. } => false,
        _ => result.facts().role != Role::Read,
    }
}

/// Whether an object rejected a request, or recognized it as a duplicate.
pub(super) fn needs_own_response(kind: &TraceKind) -> bool {
    matches!(kind.facts().role, Role::Rejection | Role::Duplicate | Role::Repeat)
}

fn is_grant(event: &TraceEvent) -> bool {
    matches!(event.kind, TraceKind::LeaseGranted { .. } | TraceKind::Locked { .. })
}
