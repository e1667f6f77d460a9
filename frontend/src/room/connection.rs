//! This page's connection to a room.
//!
//! Invariant: the page keeps only the latest state that the room sent, so one message brings a
//! suspended or late page up to date.

use std::collections::BTreeMap;

use frontend_core::wording::count;
use leptos::prelude::*;
use protocol::ids::Label;
use room::plan::Plan;
use room::presentation::{Notes, Presentation, Win};
use room::{
    AttendeeId, Backstage, Ballot, ClientMessage, Joined, Poll, PresenterPosition, Press,
    RoomState, Round, RoundId, Target, Workshop,
};

use super::addresses::Addresses;
use super::storage::Identity;
use crate::browser::clock::Clock;
use crate::client::reconnect::ConnectionState;

/// Why the connection was closed permanently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CloseReason {
    /// The room does not exist, was deleted or has expired.
    Ended,
    /// The room has been idle, and admits no attendees until a host joins.
    Closed,
    /// The same attendee connected from another tab.
    Replaced,
    /// The room is at capacity.
    Full,
}

/// A dialog of the room page. Dialogs stay open when the room changes stops.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Panel {
    Menu,
    Plan,
    Lessons,
    Question,
    Sandbox,
    Notes,
}

/// What has just happened to the current round.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum RoundChange {
    #[default]
    None,
    /// The round opened so recently that another Next counts as a double press.
    Opened,
    /// Voting closed so recently that another Next counts as a double press.
    Closed,
    /// The answer was revealed, and the room has not left the question since.
    Revealed,
}

/// This attendee's votes.
#[derive(Clone, Default)]
pub(crate) struct Ballots {
    /// The vote that the room has not replied to.
    pub(super) pending: Option<Ballot>,
    /// The acknowledged answer in each round.
    pub(super) counted: BTreeMap<RoundId, u8>,
    pub(crate) notes: Notes,
}

/// Sends a message, and returns `false` if disconnected. Dropping it closes the socket.
type Sender = Box<dyn Fn(&str) -> bool>;

/// A handle to the connection; cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct RoomConnection {
    /// The room's state; `None` until it first arrives.
    pub(crate) state: RwSignal<Option<RoomState>>,
    /// The current stop and round. Arrives together with `state`.
    pub(crate) workshop: RwSignal<Workshop>,
    /// What the projector shows. Arrives together with `state`.
    pub(crate) presentation: RwSignal<Presentation>,
    pub(super) round_change: RwSignal<RoundChange>,
    /// The attendees' unchecked wins, oldest first. Empty unless this page is a moderator's.
    pub(crate) wins: RwSignal<Vec<Win>>,
    /// The room's plan. Empty unless this page is a host's.
    pub(crate) plan: RwSignal<Plan>,
    /// The version of `plan`, once the room has sent it.
    pub(crate) plan_version: RwSignal<Option<u32>>,
    /// The room's clock, as of the last connection. A talk has none.
    pub(super) clock: StoredValue<Option<Clock>, LocalStorage>,
    /// The reply to the last request for results.
    pub(crate) results: RwSignal<Option<Vec<Round>>>,
    /// Whether the next results are saved as a file.
    pub(crate) is_exporting: StoredValue<bool>,
    pub(crate) ballots: RwSignal<Ballots>,
    /// The open dialog.
    pub(crate) panel: RwSignal<Option<Panel>>,
    pub(crate) identity: Identity,
    /// False in a [talk](super::talk), whose room is in this tab.
    pub(crate) has_devices: bool,
    /// Whether a talk has lost the network, and runs in the simulator.
    pub(crate) is_offline: RwSignal<bool>,
    /// Whether this page has opened a speaker window.
    pub(crate) has_speaker_window: RwSignal<bool>,
    pub(crate) addresses: Addresses,
    /// This attendee's session. Set again on every reconnect.
    pub(crate) session: RwSignal<Option<Joined>>,
    /// The connection status.
    pub(crate) link: RwSignal<ConnectionState>,
    /// Set when reconnecting would not help.
    pub(crate) closed: RwSignal<Option<CloseReason>>,
    /// Why the last message was rejected or could not be sent.
    pub(crate) error: RwSignal<Option<String>>,
    /// The latest button press on the presenter's remote, with a sequence number.
    pub(crate) press: RwSignal<Option<(u32, Press)>>,
    /// The latest command from an attendee who controls a client, with a sequence number.
    pub(crate) client_command: RwSignal<Option<(u32, Label, String)>>,
    /// The room's code.
    pub(crate) code: StoredValue<String>,
    /// The host's key, if this page has it.
    pub(crate) key: StoredValue<Option<String>>,
    pub(super) sender: StoredValue<Option<Sender>, LocalStorage>,
}

impl RoomConnection {
    /// The state before the socket opens.
    pub(super) fn new(code: &str, identity: Identity, key: Option<String>) -> Self {
        Self {
            state: RwSignal::new(None),
            workshop: RwSignal::default(),
            presentation: RwSignal::default(),
            round_change: RwSignal::default(),
            wins: RwSignal::default(),
            is_exporting: StoredValue::new(false),
            plan: RwSignal::default(),
            plan_version: RwSignal::new(None),
            clock: StoredValue::new_local(None),
            results: RwSignal::new(None),
            ballots: RwSignal::default(),
            panel: RwSignal::new(None),
            identity,
            has_devices: true,
            is_offline: RwSignal::new(false),
            has_speaker_window: RwSignal::new(false),
            addresses: Addresses::new(),
            session: RwSignal::new(None),
            link: RwSignal::new(ConnectionState::Connecting),
            closed: RwSignal::new(None),
            error: RwSignal::new(None),
            press: RwSignal::new(None),
            client_command: RwSignal::new(None),
            code: StoredValue::new(code.to_owned()),
            key: StoredValue::new(key),
            sender: StoredValue::new_local(None),
        }
    }

    /// Fetches what state messages leave out: the plan, and revealed answers for the notes.
    pub(super) fn fetch_on_change(self) {
        let version =
            Memo::new(move |_| Some(self.workshop.read().backstage.as_ref()?.plan_version));
        Effect::new(move |_| {
            // `is_host` also makes this run again after every reconnect.
            if version.get().is_some() && self.is_host() {
                self.request_if_connected(&ClientMessage::GetPlan);
            }
        });
        let revealed = Memo::new(move |_| {
            self.workshop.with(|now| (now.is_revealed || now.has_ended).then_some(now.round))
        });
        let are_notes_open = Memo::new(move |_| self.panel.get() == Some(Panel::Notes));
        Effect::new(move |_| {
            let (is_revealed, are_open) = (revealed.get().is_some(), are_notes_open.get());
            if (is_revealed || are_open) && self.identity == Identity::Attendee {
                self.request_if_connected(&ClientMessage::GetNotes);
            }
        });
    }

    /// As the presenter, acknowledges each new connection, stop, round and what-if command.
    pub(super) fn acknowledge_changes(self) {
        let screen = Memo::new(move |_| self.workshop.with(|now| (now.visit, now.round)));
        let command = Memo::new(move |_| self.presentation.get().what_if_command);
        let is_presenter = Memo::new(move |_| self.is_presenter());
        Effect::new(move |_| {
            self.session.track();
            screen.track();
            command.track();
            if is_presenter.get() {
                self.transmit(&ClientMessage::Received);
            }
        });
    }

    /// Sends a message for a user's action, and shows an error if that fails.
    pub(crate) fn send(self, message: &ClientMessage) {
        let problem = "Your last action did not reach the room. Try again.";
        self.error.set((!self.transmit(message)).then(|| problem.to_owned()));
    }

    /// Sends a request that the caller repeats after a reconnect.
    pub(crate) fn request_if_connected(self, request: &ClientMessage) {
        self.transmit(request);
    }

    pub(super) fn transmit(self, message: &ClientMessage) -> bool {
        let Ok(text) = serde_json::to_string(message) else { return false };
        self.sender.with_value(|sender| sender.as_ref().is_some_and(|send| send(&text)))
    }

    /// Moves the room to another stop.
    pub(crate) fn go(self, to: Target) {
        let visit = self.workshop.read_untracked().visit;
        self.send(&ClientMessage::Go { visit, to });
    }

    pub(crate) fn open_lesson(self, slug: &str) {
        if let Ok(slug) = slug.try_into() {
            self.go(Target::Lesson(slug));
        }
    }

    pub(crate) fn request_for_round(self, request: fn(RoundId) -> ClientMessage) {
        if let Some(round) = self.workshop.with_untracked(|workshop| workshop.round) {
            self.send(&request(round));
        }
    }

    /// Makes this page the presenter's.
    pub(crate) fn take_over(self) {
        if let Some(me) = untrack(|| self.number()) {
            self.send(&ClientMessage::SetPresenter(me));
        }
    }

    /// Calls `handle` for each later press on the presenter's remote.
    pub(crate) fn on_remote_press(self, handle: impl Fn(Press) + 'static) {
        Effect::new(move |before: Option<u32>| {
            let Some((n, press)) = self.press.get() else { return 0 };
            if before.is_some_and(|before| n > before) {
                untrack(|| handle(press));
            }
            n
        });
    }

    /// This attendee's number, once assigned.
    pub(crate) fn number(self) -> Option<AttendeeId> {
        self.session.with(|joined| joined.as_ref().map(|joined| joined.attendee))
    }

    pub(crate) fn is_connected(self) -> bool {
        self.link.get() == ConnectionState::Open
    }

    /// The connected attendees, without hosts and the presenter. Current only for moderators.
    pub(crate) fn n_attendees(self) -> usize {
        self.state.with(|state| state.as_ref().map_or(0, |state| state.n_voters as usize))
    }

    pub(crate) fn head_count(self) -> String {
        count(self.n_attendees(), "attendee")
    }

    pub(crate) fn hands(self) -> Vec<AttendeeId> {
        self.state.with(|state| Some(state.as_ref()?.hands.clone())).unwrap_or_default()
    }

    /// The presenter's position in the current lesson or scenario.
    pub(crate) fn presenter_position(self) -> Option<PresenterPosition> {
        self.state.with(|state| state.as_ref()?.position.clone())
    }

    /// The state that only moderators receive. Empty for regular attendees.
    pub(crate) fn backstage(self) -> Backstage {
        self.workshop.read().backstage.clone().unwrap_or_default()
    }

    pub(crate) fn presenter(self) -> Option<AttendeeId> {
        self.state.with(|state| state.as_ref()?.presenter)
    }

    /// Whether no screen is presenting. A remote that joined first has the role, but no screen.
    pub(crate) fn is_presenter_away(self) -> bool {
        self.workshop.read().is_presenter_away
            || (self.identity == Identity::Remote && self.is_presenter())
    }

    pub(crate) fn is_voting_open(self) -> bool {
        self.poll().is_some_and(|poll| poll.is_open)
    }

    /// Whether the room has accepted this page's key.
    pub(crate) fn is_host(self) -> bool {
        self.session.with(|joined| joined.as_ref().is_some_and(|joined| joined.is_host))
    }

    /// The vote on the question that is shown.
    pub(crate) fn poll(self) -> Option<Poll> {
        self.state.with(|state| state.as_ref()?.poll.clone())
    }

    /// Whether this attendee has the presenter role.
    pub(crate) fn is_presenter(self) -> bool {
        let attendee = self.number();
        attendee.is_some() && self.presenter() == attendee
    }

    /// Whether the audience watches this page: it is the presenter's, or the host's screen after a
    /// handover.
    pub(crate) fn is_projector(self) -> bool {
        let is_last_host = self.number().is_some() && self.backstage().host == self.number();
        self.is_presenter() || is_last_host && self.identity == Identity::Presenter
    }

    /// The room's time, in Unix milliseconds.
    pub(crate) fn now_ms(self) -> u64 {
        self.clock.with_value(|clock| {
            clock.as_ref().map_or_else(|| Clock::local().now_ms(), Clock::now_ms)
        })
    }

    /// Makes the name of a stored value specific to this run of the room, so that a reset leaves it
    /// behind.
    pub(crate) fn slot_in_run(self, name: String) -> String {
        match self.workshop.read_untracked().run {
            0 => name,
            run => format!("{name}.{run}"),
        }
    }

    /// The credential with which the presenter can create labs beyond the daily budget.
    pub(crate) fn presenter_token(self) -> Option<String> {
        let session = self.session.get().filter(|_| self.is_presenter() && self.has_devices)?;
        Some(format!("{}:{}", self.code.get_value(), session.secret))
    }

    /// The lesson client that this attendee controls.
    pub(crate) fn assigned_client(self) -> Option<Label> {
        let me = self.number()?;
        let roles = self.state.with(|state| state.as_ref().map(|state| state.roles.clone()))?;
        roles.into_iter().find(|(_, attendee)| *attendee == me).map(|(client, _)| client)
    }

    /// Whether this attendee is the presenter or holds the host's key.
    pub(crate) fn can_moderate(self) -> bool {
        self.is_presenter() || self.is_host()
    }
}
