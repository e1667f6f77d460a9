//! What a card at the foot of a column says about the present. [`crate::diagram::layout::grid::cards`] words it.

use protocol::ids::{NodeId, ObjectKind};

use crate::playback::{Badge, Consequence, HostState, Snapshot, Tone, is_partition};
use crate::wording::{clock_offset_label, countdown, dollars, round_span};

/// The present, as a card sees it.
#[derive(Clone, Copy)]
pub struct Moment<'a> {
    pub snapshot: &'a Snapshot,
    pub now_ms: u64,
    /// Whether the real clock advances.
    pub is_running: bool,
}

impl Moment<'_> {
    /// The time since the cards' clocks showed noon, if the lesson shows them.
    pub(super) fn elapsed_ms(self) -> Option<u64> {
        Some(self.snapshot.clocks.run_ms()?.saturating_sub(self.snapshot.emphasis.noon_ms?))
    }
}

/// A node's state: one value, and details in order of importance.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Card {
    pub icon: Option<Icon>,
    pub value: String,
    /// The color of the value and the outline.
    pub tone: Tone,
    /// Whether the node has crashed or is paused.
    pub is_down: bool,
    /// An account's available, reserved and incoming funds, as fractions of its bar.
    pub funds: Option<[f64; 3]>,
    /// The client that holds this lock.
    pub holder: Option<Badge>,
    pub details: Vec<Detail>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Icon {
    /// A ring with this fraction of a TTL left.
    Ring(f64),
    /// An open fence checks no tokens.
    Fence { is_open: bool },
}

#[derive(Clone, Debug, PartialEq)]
pub struct Detail {
    pub text: String,
    /// Replaces `text` in a narrow card, unless it is empty.
    pub short: String,
    pub tone: Tone,
    pub mark: Option<Mark>,
}

/// Marks a detail as a sum of money.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Mark {
    /// It has dropped out of the balance.
    Lost,
    /// These name the parts of an account's bar.
    Available,
    Reserved,
    Incoming,
}

impl Card {
    pub fn new(value: impl Into<String>, tone: Tone) -> Self {
        Self { value: value.into(), tone, ..Self::default() }
    }

    pub fn add(&mut self, text: impl Into<String>, tone: Tone) {
        self.add_either(text, "", tone);
    }

    /// Adds a detail that has a shorter form.
    pub(crate) fn add_either(
        &mut self,
        text: impl Into<String>,
        short: impl Into<String>,
        tone: Tone,
    ) {
        self.details.push(Detail { text: text.into(), short: short.into(), tone, mark: None });
    }

    /// The value and the details, as one phrase.
    pub(super) fn text(self) -> String {
        self.details.into_iter().fold(self.value, |all, detail| format!("{all}, {}", detail.text))
    }

    /// Marks the detail that was added last.
    pub(super) fn mark(&mut self, mark: Mark) {
        self.details.last_mut().into_iter().for_each(|detail| detail.mark = Some(mark));
    }

    /// Adds the node's time of day, `elapsed_ms` after noon. Without that, it adds only an error.
    pub(super) fn add_clock(&mut self, offset_ms: i64, elapsed_ms: Option<u64>) {
        let tone = if offset_ms == 0 { Tone::Plain } else { Tone::Fault };
        if let Some(elapsed_ms) = elapsed_ms {
            let s = (12 * 3_600 + offset_ms.saturating_add_unsigned(elapsed_ms).div_euclid(1_000))
                .rem_euclid(24 * 3_600);
            let time = format!("{}:{:02}:{:02}", s / 3_600, s / 60 % 60, s % 60);
            self.add_either(format!("clock: {time}"), time, tone);
        } else if offset_ms != 0 {
            self.add(clock_offset_label(offset_ms), tone);
        }
    }

    /// Adds the faults that any object can have. A crash comes before everything else.
    pub(super) fn with_faults(mut self, host: &HostState, elapsed_ms: Option<u64>) -> Self {
        let own = std::mem::take(&mut self.details);
        self.is_down = host.crashed.is_some();
        if host.is_down() {
            let stored = std::mem::replace(&mut self.value, "down".to_owned());
            (self.tone, self.icon) = (Tone::Fault, None);
            let held = if self.holder.take().is_some() { "held by " } else { "" };
            self.add_either(
                format!("on disk: {held}{stored}"),
                format!("disk: {stored}"),
                Tone::Plain,
            );
        } else if self.is_down {
            // The object restarts on its next call or alarm.
            self.add("crashed", Tone::Fault);
        }
        self.add_clock(host.clock_offset_ms, elapsed_ms);
        if host.is_partitioned() {
            let partitions = host.faults.iter().filter(|fault| is_partition(fault));
            let senders: Option<Vec<_>> =
                partitions.map(|it| Some(it.from.as_ref()?.as_str())).collect();
            let text = senders.map(|all| format!("partitioned from {}", all.join(", ")));
            self.add_either(text.as_deref().unwrap_or("partitioned"), "partitioned", Tone::Fault);
        }
        self.details.extend(own);
        let is_lasting = host.faults.iter().all(|fault| fault.times.is_none());
        if !host.is_partitioned() && !host.faults.is_empty() && is_lasting {
            self.add_either("network faults", "faults", Tone::Fault);
        }
        if host.will_crash {
            self.add("will crash", Tone::Fault);
        }
        self
    }

    /// Adds what the node has suffered or prevented. Damage has its own row, so the card says what the
    /// value should be instead.
    pub(super) fn with_consequence(mut self, shown: Option<&Consequence>) -> Self {
        // An account's own card shows the money that is stuck, and what has survived its crash.
        let is_crashed_account = self.is_down && self.funds.is_some();
        let Some(Consequence { tone, label, short_label, lost, erased, .. }) =
            shown.filter(|it| !it.is_stuck() && (it.tone == Tone::Harm || !is_crashed_account))
        else {
            return self;
        };
        let own = std::mem::take(&mut self.details);
        match lost {
            Some(lost) => self.add(lost, *tone),
            None => self.add_either(label, *short_label, *tone),
        }
        if let Some(amount) = erased {
            let noun = if *amount < 0 { " debit" } else { "" };
            self.add(format!("{}{noun} lost", dollars(amount.abs())), Tone::Harm);
            self.mark(Mark::Lost);
        }
        self.details.extend(own);
        self.tone = if *tone == Tone::Earlier { self.tone } else { *tone };
        self
    }

    /// The card of a lock that `holder` has for another `left_ms`. `ttl_ms` fills the ring.
    pub(super) fn held(
        lock: &NodeId,
        holder: &str,
        left_ms: u64,
        ttl_ms: u64,
        moment: Moment<'_>,
    ) -> Self {
        let fraction = left_ms as f64 / ttl_ms.max(left_ms).max(1) as f64;
        let mut card = Self { icon: Some(Icon::Ring(fraction)), ..Self::new(holder, Tone::Held) };
        card.holder = moment.snapshot.emphasis.names.badge(holder);
        // A countdown that stands still is true only of a held clock.
        let has_countdown = moment.is_running || moment.snapshot.clocks.held_ms(lock).is_some();
        match (moment.snapshot.emphasis.hides_timers, has_countdown) {
            (true, _) => {}
            (false, true) => card.add(format!("{} left", countdown(left_ms)), Tone::Held),
            (false, false) => card.add(format!("TTL {}", round_span(ttl_ms)), Tone::Held),
        }
        card
    }

    /// The card of a lock without a holder.
    pub(super) fn free(value: &str) -> Self {
        Self { icon: Some(Icon::Ring(0.0)), ..Self::new(value, Tone::Plain) }
    }
}

/// The card of a column that several nodes share. Each member also has a cell.
pub fn shared(members: &[(&NodeId, Card)], moment: Moment<'_>) -> Card {
    let mut card = Card::default();
    let count = |matches: &dyn Fn(&NodeId, &Card) -> bool| {
        members.iter().filter(|(node, card)| matches(node, card)).count()
    };
    let n_down = count(&|_, card| card.is_down);
    let mut hosts = moment.snapshot.host_groups.iter();
    let is_one_host = hosts.any(|host| members.iter().all(|(node, _)| host.contains(node)));
    card.is_down = n_down == members.len();
    let kind = members[0].0.object_kind();
    let n_in_doubt = count(&|node, card| {
        node.object_kind() == Some(ObjectKind::Account) && card.tone == Tone::Warning
    });
    // Two members have a line each.
    if members.len() == 2 && !is_one_host {
        for (node, own) in members {
            let name = moment.snapshot.emphasis.names.short(node);
            card.add_either(format!("{name}: {}", own.value), &own.value, own.tone);
        }
        return card;
    }
    let counts = [
        (count(&|_, card| card.tone == Tone::Harm), "damaged", Tone::Harm),
        (n_down, if kind.is_some() { "down" } else { "paused" }, Tone::Fault),
        (n_in_doubt, "in doubt", Tone::Warning),
    ];
    for (n, state, tone) in counts.into_iter().filter(|(n, ..)| *n > 0) {
        card.add(format!("{n} {state}"), tone);
    }
    if is_one_host {
        card.add_either("on one node", "one node", Tone::Plain);
    }
    // The cells of lock servers name their holders, but votes need a line.
    let mut running = members.iter().filter(|(_, own)| !own.is_down).map(|(_, own)| &own.details);
    if let (Some(ObjectKind::Acceptor), Some(votes)) = (kind, running.next())
        && running.all(|others| others == votes)
    {
        card.details.extend(votes.first().cloned());
    }
    if matches!(kind, Some(ObjectKind::Server | ObjectKind::Acceptor)) {
        card.add(format!("quorum: {}", members.len() / 2 + 1), Tone::Plain);
    }
    card
}
