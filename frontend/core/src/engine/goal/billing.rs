//! The learner runs two clients' job line by line, so that an invoice is charged twice, or never.
//!
//! The job is in the lab's script, so the runner interprets it, and the log has each client's place.

#[cfg(test)]
mod tests;

use protocol::fence::Column;
use protocol::ids::Label;
use protocol::provider::DraftStatus;
use protocol::trace::field::stored_column;
use protocol::trace::{JobTurn, TraceEvent, TraceKind};
use script::job::Response;

use super::retry::RECOGNIZED;
use super::{Board, Choice, Control, Lab, START};
use crate::engine::program::PAUSE_MS;
use crate::engine::stage::Act;

const A: usize = 0;
const B: usize = 1;
const NAMES: [&str; 2] = ["A", "B"];
const THREE_DAYS_MS: u64 = 3 * 24 * 3_600_000;

#[derive(Default)]
struct Client {
    /// The name of its next call. `None` before its first move, and once its job has ended.
    call: Option<String>,
    /// How its latest step has ended.
    turn: Option<JobTurn>,
    has_begun: bool,
    is_paused: bool,
}

/// What the objects have done, according to the log.
#[derive(Default)]
struct Books {
    n_charges: usize,
    /// Whether the provider has recognized a duplicate, or has reported a draft as charged.
    has_recognized: bool,
    is_marked_paid: bool,
}

#[derive(Default)]
pub(super) struct Billing {
    /// The names of the function's calls, in order.
    verbs: Vec<String>,
    clients: [Client; 2],
    books: Books,
    has_lost_message: bool,
    has_waited: bool,
    /// What the latest move has done.
    caption: Option<String>,
}

impl Billing {
    pub(super) fn new(verbs: &[String]) -> Self {
        Self { verbs: verbs.to_vec(), ..Self::default() }
    }

    /// A pause has to outlast the lock if there is one, and otherwise the provider's keys.
    fn has_lock(&self) -> bool {
        self.verbs.iter().any(|verb| verb == "acquire")
    }

    fn next_verb(&self, client: usize) -> Option<&str> {
        let Client { call, turn, .. } = &self.clients[client];
        turn.map_or(self.verbs.first(), |_| call.as_ref()).map(String::as_str)
    }

    fn is_working(&self, client: usize) -> bool {
        let Client { call, turn, .. } = &self.clients[client];
        call.is_some() && *turn != Some(JobTurn::Retries)
    }

    fn result(&self) -> Option<Board> {
        let Books { n_charges, has_recognized, is_marked_paid } = self.books;
        if n_charges > 1 {
            let caption = "Stripe has charged $98 for one $49 invoice.".to_owned();
            return Some(Board { caption, ..Board::won() });
        }
        let is_idle = |it: usize| !self.clients[it].has_begun || self.next_verb(it).is_none();
        if self.next_verb(A).is_some() || !(0..NAMES.len()).all(is_idle) {
            return None;
        }
        Some(match (is_marked_paid, n_charges) {
            (true, 0) => Board {
                caption: "The invoice says paid, but Stripe never charged it.".to_owned(),
                damage: Some("paid, but never charged"),
                ..Board::won()
            },
            (false, _) => Board::missed("gave-up"),
            _ if has_recognized => Board::missed(RECOGNIZED),
            _ => Board::missed("once"),
        })
    }

    pub(super) fn board(&self) -> Board {
        if let Some(result) = self.result() {
            return result;
        }
        let run = |client: usize| {
            let next = self.next_verb(client);
            Control::running_line(
                NAMES[client],
                self.clients[client].is_paused,
                Choice::Run(client),
            )
            .with_detail(next.unwrap_or("done"))
            .enabled_if(next.is_some() && (client == A || self.clients[A].has_begun))
        };
        // A lost message to the lock service would only make both clients wait for the TTL.
        let can_lose = !self.has_lost_message
            && !self.clients[A].is_paused
            && self.next_verb(A).is_some_and(|verb| !["acquire", "release"].contains(&verb));
        let drop = |label, choice| {
            let next = self.next_verb(A).filter(|_| can_lose).unwrap_or_default();
            Control::new(label, choice).with_detail(next).enabled_if(can_lose)
        };
        let wait = match self.has_lock() {
            true => Control::on_card(Act::Pause, NAMES[A], NAMES[A], Choice::Expire)
                .with_detail("past TTL")
                .enabled_if(!self.has_waited && self.is_working(A)),
            false => Control::new("Wait three days", Choice::Expire)
                .enabled_if(!self.has_waited && self.clients[A].has_begun),
        };
        let controls = vec![
            run(A),
            run(B),
            drop("Drop A's request", Choice::LoseRequest),
            drop("Drop A's response", Choice::LoseReply),
            wait,
        ];
        match &self.caption {
            Some(caption) => Board::open(caption, controls),
            None => Board::at(START, controls),
        }
    }

    pub(super) async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<(), String> {
        self.caption = Some(match choice {
            Choice::Run(client) => self.run(*client, lab).await?,
            Choice::Expire => self.wait(lab).await?,
            _ => {
                let is_reply = *choice == Choice::LoseReply;
                lab.run(if is_reply { "drop reply to A" } else { "drop request from A" }).await?;
                self.has_lost_message = true;
                self.run(A, lab).await?
            }
        });
        Ok(())
    }

    /// Runs a client's next line, and returns the caption.
    async fn run(&mut self, client: usize, lab: &mut impl Lab) -> Result<String, String> {
        let (name, verb) = (NAMES[client], self.next_verb(client).unwrap_or_default().to_owned());
        if std::mem::take(&mut self.clients[client].is_paused) {
            lab.run(&format!("resume {name}")).await?;
        }
        let response = lab.run(&format!("{name} next")).await?;
        self.clients[client].has_begun = true;
        self.read(&lab.own_events().await?);
        // The learner steps from request to request, so a function looks at its clock at once.
        while self.next_verb(client) == Some("clock") {
            lab.run(&format!("{name} next")).await?;
            self.read(&lab.own_events().await?);
        }
        Ok(match (response, self.next_verb(client)) {
            (Response::Rejected, _) if verb == "acquire" => {
                format!("The lease is taken, so {name} has to wait.")
            }
            (_, None) => format!("{name}'s job has ended."),
            (Response::Missing, _) => format!("{name}'s {verb} times out, so its job fails."),
            (Response::Rejected, _) if verb != "release" => {
                format!("{name}'s {verb} is rejected, so its job fails.")
            }
            _ if !self.is_working(client) => format!("The queue will run {name}'s job again."),
            (_, Some(next)) => format!("{name} will {next} next."),
        })
    }

    /// Lets time pass, and returns the caption. A client that is in the middle of its job pauses.
    async fn wait(&mut self, lab: &mut impl Lab) -> Result<String, String> {
        let has_lock = self.has_lock();
        for (client, name) in NAMES.iter().enumerate() {
            if self.is_working(client) {
                self.clients[client].is_paused = true;
                lab.run(&format!("pause {name}")).await?;
            }
        }
        self.has_waited = true;
        lab.run(&format!("wait {}ms", if has_lock { PAUSE_MS } else { THREE_DAYS_MS })).await?;
        Ok(match has_lock {
            true => "A's lease has expired, and A doesn't know. The lock is free.",
            false if self.clients.iter().any(|it| it.is_paused) => {
                "Three days pass. A paused client doesn't notice, and continues where it was."
            }
            false => "Three days pass before the queue runs the job again.",
        }
        .to_owned())
    }

    fn read(&mut self, events: &[TraceEvent]) {
        self.books = Books::default();
        for event in events {
            let paid = event.record.as_ref().and_then(|record| stored_column(record, "paid"));
            self.books.is_marked_paid |= paid == Some(Column::Boolean(true));
            match &event.kind {
                TraceKind::EffectPerformed { .. } => self.books.n_charges += 1,
                TraceKind::EffectReplayed { .. }
                | TraceKind::DraftRetrieved { status: DraftStatus::Succeeded, .. } => {
                    self.books.has_recognized = true;
                }
                TraceKind::JobMoved { turn, state, .. } => {
                    let client = NAMES.iter().position(|name| *name == event.node.name());
                    let client = &mut self.clients[client.unwrap_or(A)];
                    (client.call, client.turn) =
                        (state.call.as_ref().map(Label::to_string), Some(*turn));
                }
                _ => {}
            }
        }
    }
}
