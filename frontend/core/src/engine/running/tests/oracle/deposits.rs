//! The sentences that are true of the deposits.

use protocol::control::HeldClocks;
use protocol::ids::ObjectKind;
use protocol::sim::World;
use protocol::trace::{ObjectRecord, Storage, TraceEvent, TraceKind, sender_of};

use super::Checks;
use crate::engine::job::Operation;
use crate::engine::running::Guard;
use crate::engine::running::moves::object;
use crate::engine::running::{Actor, Move, Record, Settings};
use crate::playback::{Code, Tone, is_partition};
use crate::wording::{capitalize, list};

const NAMES: [&str; 2] = ["A", "B"];

/// A client, and how many of its deposits had been acknowledged before this one.
type Deposit = (usize, usize);

#[derive(Default)]
struct Client {
    /// The index of its next line.
    position: usize,
    is_paused: bool,
    /// The deposits in the balance that it last read.
    read: Option<Vec<Deposit>>,
    n_acknowledged: usize,
    n_lost_responses: usize,
    has_timed_out: bool,
    token: u64,
    has_reused_token: bool,
    /// Whether its latest grant has expired, and whether it was paused then.
    expiry: Option<bool>,
    /// Whether any of its grants has expired, and whether one has since its last pause began.
    has_expired: bool,
    has_outlasted_ttl: bool,
    has_renewed: bool,
    has_failed_renewal: bool,
    has_paused: bool,
    /// Whether the other client has had a grant since this one last lost its lock.
    is_overtaken: bool,
    /// The tag of the event that last took its lock, and whether it has had a grant since.
    taken_by: &'static str,
    is_stale: bool,
    /// The held time at which its last pause began, and how long that pause lasted.
    paused_at_ms: u64,
    pause_ms: u64,
    /// The token of its last applied write.
    written_token: u64,
    /// The tag of the event in which a safeguard last stopped it.
    stopped_by: &'static str,
    /// The index in `applied` of the first deposit after its last read.
    read_at: usize,
    /// What it had read when a write failed, and how many deposits that write would have erased.
    saved_by_outage: Vec<(i64, usize)>,
    has_written_unlocked: bool,
    has_mistaken_release: bool,
    /// The lines whose requests failed, and when.
    failed: Vec<(Operation, &'static str)>,
    /// Each token of its own that the ledger rejected, with the high-water mark.
    rejected_tokens: Vec<(u64, u64)>,
}

#[derive(Default)]
struct Books<'a> {
    clients: [Client; 2],
    stored: Vec<Deposit>,
    applied: Vec<Deposit>,
    holder: Option<usize>,
    /// The client whose release last freed the lock.
    releaser: Option<usize>,
    /// The last client to write without the lock.
    stale_writer: Option<usize>,
    /// The client and position of the last pause.
    pause: Option<(usize, usize)>,
    /// The last request that an object handled: its client and its result.
    last: Option<(usize, &'a TraceKind)>,
    /// The latest claim's client and token.
    claim: Option<(usize, u64)>,
    sent: Option<Operation>,
    has_lost_storage: bool,
    granted: Vec<u64>,
    /// How many deposits had been applied when a fault last began or ended.
    n_applied_at_fault: usize,
    /// Whether a line has failed since the latest crash or partition began.
    has_outage_failed_line: bool,
    clocks: HeldClocks,
    amounts: [i64; 2],
    ttl_ms: u64,
    expires_at_ms: u64,
}

/// What a design's clients should do, stated without its function.
pub(super) struct Spec {
    guard: Guard,
    has_keys: bool,
    lines: &'static [Operation],
}

impl Spec {
    pub(super) fn of(guard: Guard, has_keys: bool) -> Self {
        use Operation::*;
        let lines: &[_] = match guard {
            Guard::Check => &[Acquire, Read, Renew, Write, Release],
            Guard::Fencing => &[Acquire, Claim, Read, Write, Release],
            Guard::OneObject => &[Add],
            _ => &[Acquire, Read, Write, Release],
        };
        Self { guard, has_keys, lines }
    }
}

impl<'a> Books<'a> {
    fn observe(&mut self, event: &'a TraceEvent, spec: &Spec) {
        use TraceKind::*;
        if matches!(event.kind, Crashed { .. })
            || event.kind.faults_in_force().into_iter().flatten().any(is_partition)
        {
            self.has_outage_failed_line = false;
        }
        if matches!(
            event.kind,
            ClientPaused
                | ClientResumed { .. }
                | Crashed { .. }
                | Restarted { .. }
                | FaultsSet { .. }
        ) {
            self.n_applied_at_fault = self.applied.len();
        }
        let sender = event.request.as_ref().and_then(sender_of);
        let name = match &event.kind {
            LeaseExpired { holder, .. } => holder.as_str(),
            _ => sender.as_ref().map_or(event.node.name(), |sender| sender.as_str()),
        };
        let index = NAMES.iter().position(|it| *it == name);
        self.clocks.observe(event);
        let now_ms = self.clocks.run_ms().unwrap();
        let is_loss = matches!(event.kind, Crashed { storage: Some(Storage::Lost), .. });
        self.has_lost_storage |= is_loss;
        let is_taken = match event.kind {
            LeaseExpired { .. } => true,
            LeaseReleased { .. } => index != self.holder,
            _ => is_loss,
        };
        if let Some(holder) = self.holder.take_if(|_| is_taken) {
            (self.clients[holder].taken_by, self.clients[holder].is_stale) =
                (event.kind.tag(), true);
            self.clients[holder].is_overtaken = false;
        }
        let Some(index) = index else { return };
        let client = &mut self.clients[index];
        client.has_failed_renewal |=
            self.sent == Some(Operation::Renew) && matches!(event.kind, ReplyFailed { .. });
        match &event.kind {
            ClientPaused => {
                (client.is_paused, client.has_outlasted_ttl) = (true, false);
                (client.paused_at_ms, client.has_paused) = (now_ms, true);
                self.pause = Some((index, client.position));
            }
            ClientResumed { .. } => {
                (client.is_paused, client.pause_ms) = (false, now_ms - client.paused_at_ms)
            }
            LeaseGranted { token, ttl_ms, .. } => {
                (self.ttl_ms, self.expires_at_ms, client.is_stale) =
                    (*ttl_ms, now_ms + ttl_ms, false);
                (client.token, client.expiry, client.has_renewed) = (token.get(), None, false);
                client.has_reused_token = self.granted.contains(&token.get());
                self.holder = Some(index);
                self.granted.push(token.get());
                self.clients[1 - index].is_overtaken |= self.clients[1 - index].is_stale;
            }
            LeaseRenewed { .. } => {
                (client.has_renewed, self.expires_at_ms) = (true, now_ms + self.ttl_ms)
            }
            LeaseReleased { .. } => (self.holder, self.releaser) = (None, Some(index)),
            ReleaseRepeated { .. } => {
                client.has_mistaken_release |= self.releaser == Some(1 - index)
            }
            LeaseExpired { .. } => {
                client.expiry = Some(client.is_paused);
                (client.has_expired, client.has_outlasted_ttl) = (true, true);
                // An expiry in the middle of a call counts as a pause.
                if !client.is_paused && client.position > 0 {
                    self.pause = Some((index, client.position));
                }
            }
            Claimed { token, .. } => self.claim = Some((index, token.get())),
            ValueRead { .. } => {
                (client.read, client.read_at) = (Some(self.stored.clone()), self.applied.len());
            }
            WriteApplied { .. } | OperationApplied { .. } => {
                client.written_token = client.token;
                let deposit = (index, client.n_acknowledged);
                self.stored = client.read.clone().unwrap_or(self.stored.clone());
                self.stored.push(deposit);
                self.applied.extend((!self.applied.contains(&deposit)).then_some(deposit));
                if self.holder != Some(index) {
                    self.stale_writer = Some(index);
                    client.has_written_unlocked = true;
                }
            }
            RequestSent { operation, .. } => self.sent = Operation::sending(operation),
            // The watchdog's renewal is not a line.
            _ if self.sent == Some(Operation::Renew) && spec.guard == Guard::Watchdog => {}
            WriteRefused { presented, high_water_mark, .. }
            | ClaimRefused { presented, high_water_mark, .. } => {
                client.stopped_by = event.kind.tag();
                client.rejected_tokens.push((presented.get(), high_water_mark.get()));
            }
            RenewalRefused { .. } | WriteRepeated { .. } | OperationRepeated { .. } => {
                client.stopped_by = event.kind.tag()
            }
            ReplyReceived { .. } | ReplyFailed { .. } | ReplyDropped { .. } => {
                let (line, n_lines) = (spec.lines[client.position], spec.lines.len());
                let is_success = Code::of(&event.kind).is_success();
                client.n_acknowledged += usize::from(is_success && line.updates());
                client.has_timed_out = matches!(event.kind, ReplyDropped { .. });
                client.n_lost_responses += usize::from(client.has_timed_out);
                self.has_outage_failed_line |= matches!(event.kind, ReplyFailed { .. });
                let n_missed =
                    self.applied[client.read_at..].iter().filter(|it| it.0 != index).count();
                if matches!(event.kind, ReplyFailed { .. })
                    && line == Operation::Write
                    && n_missed > 0
                {
                    let read = client.read.iter().flatten().map(|it| self.amounts[it.0]).sum();
                    client.saved_by_outage.push((read, n_missed));
                }
                if let ReplyFailed { from, reason, .. } = &event.kind {
                    let when = match (reason.as_str(), from.name()) {
                        ("unreachable", _) => "during its partition",
                        (_, "lock") => "while the lock service was down",
                        _ => "while the ledger was down",
                    };
                    client.failed.push((line, when));
                }
                client.position = match line {
                    _ if is_success => (client.position + 1) % n_lines,
                    Operation::Acquire | Operation::Release => 0,
                    Operation::Write
                        if spec.has_keys && !matches!(event.kind, ReplyReceived { .. }) =>
                    {
                        client.position
                    }
                    _ => n_lines - 1,
                };
            }
            _ => {}
        }
        if !event.node.is_client() && sender.is_some() {
            self.last = Some((index, &event.kind));
        }
    }

    /// The applied deposits whose count in the balance satisfies `is_wrong`.
    fn miscounted(&self, is_wrong: fn(usize) -> bool) -> Vec<Deposit> {
        let count = |deposit| self.stored.iter().filter(|other| **other == deposit).count();
        self.applied.iter().copied().filter(|it| is_wrong(count(*it))).collect()
    }
}

fn verb(line: Operation) -> &'static str {
    match line {
        Operation::Acquire => "locks",
        Operation::Claim => "claims",
        Operation::Read => "reads",
        Operation::Renew => "checks",
        Operation::Write | Operation::Add => "writes",
        Operation::Release => "releases",
    }
}

fn stored_balance(world: &World) -> i64 {
    let ledger = |kind| world.record(&object(kind, "ledger"));
    match ledger(ObjectKind::Resource).or(ledger(ObjectKind::Shard)) {
        Some(ObjectRecord::Resource(ledger)) => ledger.values["balance"].value,
        Some(ObjectRecord::Shard(ledger)) => ledger.state["balance"],
        other => panic!("{other:?}"),
    }
}

pub(super) fn checks(world: &World, record: &Record, spec: &Spec, tone: Tone) -> Checks {
    let mut books = Books { amounts: record.settings.amounts, ..Books::default() };
    let (setup, run) =
        world.log().split_at(world.log().iter().position(|it| it.kind.step().is_some()).unwrap());
    setup.iter().for_each(|event| _ = books.clocks.observe(event));
    run.iter().for_each(|event| books.observe(event, spec));
    let Settings { amounts, ttl_s, pause_s } = record.settings;
    assert!([0, ttl_s * 1_000].contains(&books.ttl_ms), "{record}");
    let worth = |deposits: &[Deposit]| deposits.iter().map(|it| amounts[it.0]).sum::<i64>();
    let noun = if amounts[0] < 0 { "update" } else { "deposit" };
    let (balance, expected) = (stored_balance(world), record.balance + worth(&books.applied));
    assert_eq!(balance, record.balance + worth(&books.stored), "{record}");
    let (lost, twice) = (books.miscounted(|n| n == 0), books.miscounted(|n| n > 1));
    let is_intact = lost.is_empty() && twice.is_empty();
    assert_eq!(is_intact, tone != Tone::Harm, "{record}");

    let damage =
        [(&lost, "is lost"), (&twice, "landed twice")].into_iter().filter_map(|(all, what)| {
            let kind = if worth(all) < 0 { " debit" } else { "" };
            let (name, n) = (NAMES[all.first()?.0], all.len());
            if n > 1 && what == "is lost" {
                let noun = if kind.is_empty() { "deposits" } else { "debits" };
                return Some(format!(
                    "{name}'s {n} {noun} of ${} are lost",
                    worth(&all[..1]).abs()
                ));
            }
            Some(format!("{name}'s ${}{kind} {what}", worth(all).abs()))
        });
    let mut damage = damage.collect::<Vec<_>>().join(", and ");
    if balance != expected {
        damage += &format!(": ${balance} instead of ${expected}");
    }
    let has = |line| spec.lines.contains(&line);
    let (has_good_tokens, has_bad_tokens) = (
        has(Operation::Claim) && !books.has_lost_storage,
        has(Operation::Claim) && books.has_lost_storage,
    );
    assert!(!has_bad_tokens || tone != Tone::Protection, "{record}");
    let is_guarded =
        has_good_tokens || spec.guard == Guard::CompareAndSwap || !has(Operation::Acquire);
    let has_used_key = spec.has_keys && books.clients.iter().any(|it| it.n_lost_responses > 0);
    assert!(tone != Tone::Protection || is_guarded || has_used_key, "a lucky run: {record}");
    let guard = match (has(Operation::Acquire), has(Operation::Claim)) {
        (false, _) => "one object prevents",
        (_, true) => "tokens stop",
        _ => "compare-and-swap stops",
    };
    let key = if has(Operation::Acquire) { "idempotency key" } else { "idempotency key (the ID)" };
    let [a, b] = [0, 1].map(|index| {
        let noun = if amounts[index] < 0 { "debit" } else { "deposit" };
        match books.applied.iter().filter(|it| it.0 == index).count() {
            0 => format!("no {noun}"),
            1 => format!("1 {noun}"),
            n => format!("{n} separate {noun}s"),
        }
    });
    let opening = record.balance;
    let own_update =
        format!("${} {}", amounts[0].abs(), if amounts[0] < 0 { "debit" } else { "deposit" });
    let service = if has(Operation::Acquire) { "the lock service" } else { "the ledger" };
    let partitions = world.log().iter().rev().find_map(|event| event.kind.faults_in_force());
    let is_cut = |name| {
        partitions.into_iter().flatten().any(|it| it.from.as_ref().unwrap().as_str() == name)
    };
    let is_down = |name| super::is_down(world, name);
    let has_outage = is_down("lock") || is_down("ledger");
    let is_stopped = |index: usize| books.clients[index].is_paused || is_cut(NAMES[index]);

    // In the order in which they began.
    let mut faults = Vec::new();
    for (position, fault) in record.moves.iter().enumerate() {
        let (Move::Halt(actor) | Move::Partition(actor)) = *fault else { continue };
        let is_latest = !record.moves[position + 1..].contains(fault);
        let client = &books.clients[actor.index()];
        faults.extend(
            match fault {
                Move::Partition(_) => {
                    is_cut(actor.id()).then(|| format!("{actor} can't reach {service}"))
                }
                _ if actor.is_client() => client.is_paused.then(|| {
                    format!("{actor} is paused before it {}", verb(spec.lines[client.position]))
                }),
                _ => is_down(actor.id()).then(|| format!("{actor} is down")),
            }
            .filter(|_| is_latest),
        );
    }
    let faults = capitalize(&list(&faults));

    let mut checks = Checks::new();
    for (position, token) in books.granted.iter().enumerate() {
        allow!(checks; "The lock service restarted its counter, and issued token {token} again"
            if books.granted[..position].contains(token););
    }
    allow! { checks;
        "{damage}" if !is_intact;
        "Every {noun} landed once: ${balance}" if is_intact;
        "No harm, but only by luck" if is_intact && !is_guarded;
        "No {noun} can finish" if has_outage || is_stopped(0) && is_stopped(1);
        "The balance stays at ${balance} until a fault ends" if true;
        "The fence stops every write that would erase a newer holder's update, provided that no \
         token is issued twice" if has_good_tokens;
        "{faults}" if true;
        "Pauses are still unsafe" if !is_guarded;
        "Retries are still unsafe" if !spec.has_keys;
        "Tokens can still repeat" if has(Operation::Claim);
        "The object adds each amount in one step, so no read goes stale" if !has(Operation::Acquire);
        "One SQL statement that adds the amount does the same" if !has(Operation::Acquire);
        "Compare-and-swap doesn't depend on the lock, and for one row it is the smallest change"
            if spec.guard == Guard::CompareAndSwap;
        "Use both fixes: {guard} stale writes, and keys stop duplicates" if has_used_key && is_guarded;
        "If the request itself is lost, the retry must arrive before the lock expires" if has_used_key && !is_guarded;
        "This design survives one pause, one lost message and a lost lock, even together"
            if spec.guard == Guard::CompareAndSwap && spec.has_keys;
        "This design survives one pause together with one lost message, and has no lock to lose"
            if !has(Operation::Acquire) && spec.has_keys;
        "From ${opening}, A made {a} and B made {b}" if true;
        "The ledger had nothing to reject in this run, but it would stop a write from an outdated \
         read" if is_guarded;
        "The crash or partition ended before a client's call ran into it" if !books.has_outage_failed_line;
        "The storage loss didn't cause this"
            if books.has_lost_storage && books.clients.iter().any(|it| it.has_expired);
        "No write from an outdated read reached the ledger" if lost.is_empty();
        "But a check only catches a pause that comes before it, and one after it still loses an update"
            if has(Operation::Renew);
        "But a long pause between the read and the write still loses an update" if !is_guarded;
        "But a retry after a lost response can land twice, because it looks like a new request" if !spec.has_keys;
        "But if the storage is lost while a client holds the lock, a second client can get it too"
            if books.has_lost_storage;
        "…the lock service crashed and lost its storage" if has_bad_tokens;
        "A watchdog renews the lock during slow work, but it pauses with its process, and it can't \
         stop a write" if spec.guard == Guard::Watchdog && !lost.is_empty();
        "A counter that restarts after a grant can give two clients the same token" if has_bad_tokens;
        "Tokens must be as durable as the data, such as a counter in the ledger's own row" if has_bad_tokens;
        "The lock service is down" if is_down("lock");
        "The lock service lost its storage, and restarted its token counter" if has_bad_tokens;
        "The lock service lost its storage, and any lock with it" if books.has_lost_storage;
        "The ledger is down" if is_down("ledger");
        "Requests to it fail, but its storage survives" if has_outage;
        "Both clients can run, and continue with what they remember" if !is_stopped(0) && !is_stopped(1);
        "Can you make a deposit disappear" if is_intact;
        "Can you sneak in a stale token" if has(Operation::Claim);
        "Pause A just before it writes its {own_update}" if true;
        "First pause A, so that B gets a newer token" if has(Operation::Claim);
    }
    for (index, client) in books.clients.iter().enumerate() {
        let (name, other, token) = (NAMES[index], NAMES[1 - index], client.token);
        let last = books.last.filter(|last| last.0 == index).map_or("", |last| last.1.tag());
        let is_outdated = books.last.is_some_and(|last| Code::of(last.1) == Code::Changed);
        let is_cause = !lost.is_empty() && books.stale_writer == Some(index);
        let request = if has(Operation::Acquire) { "write" } else { "update" };
        let update = if amounts[index] < 0 { "debit" } else { "deposit" };
        let others = |n: usize| {
            let noun = if amounts[1 - index] < 0 { "debit" } else { "deposit" };
            if n == 1 { noun.to_owned() } else { format!("{n} {noun}s") }
        };
        let n_missed = books.applied[client.read_at..].iter().filter(|it| it.0 != index).count();
        let (is_outdated_read, missed) = (n_missed > 0, others(n_missed));
        let has_landed = books.applied[books.n_applied_at_fault..].iter().any(|it| it.0 == index);
        let will_expire = client.paused_at_ms + pause_s * 1_000 >= books.expires_at_ms;
        let read = record.balance + worth(client.read.as_deref().unwrap_or_default());
        let (claimant, highest) = books.claim.unwrap_or_default();
        let next = verb(spec.lines[client.position]);
        let loss = Move::LoseResponse([Actor::A, Actor::B][index]);
        let is_armed =
            record.moves.iter().filter(|it| **it == loss).count() > client.n_lost_responses;
        // Of two paused clients, a report is about the later one.
        let is_subject = client.is_paused
            && (books.pause.unwrap().0 == index || !books.clients[1 - index].is_paused);
        allow! { checks;
            "…{name} paused" if client.expiry == Some(true) || is_cause && client.has_paused;
            "…{name}'s lease expired" if client.taken_by == "lease_expired";
            "…the lock service crashed and forgot {name}'s lease" if client.taken_by == "crashed";
            "…{other} released {name}'s lease" if client.taken_by == "lease_released";
            "…{name}'s renewal to the lock service failed" if client.has_failed_renewal;
            "…{other} acquired the lease" if client.is_overtaken;
            "…{name} was granted the same token" if has_bad_tokens && client.has_reused_token
                && books.clients[0].written_token == books.clients[1].written_token;
            "…the response to {name}'s {request} to the ledger was lost" if client.n_lost_responses > 0;
            "…{name} retried" if last.ends_with("_repeated") || twice.iter().any(|it| it.0 == index);
            "The check had passed before that, so it didn't stop the write"
                if is_cause && client.has_renewed;
            "{name}'s write was based on an outdated read of ${read}" if last == "write_applied";
            "The restarted counter gave {name} token {token}, but the ledger has already seen token \
             {highest}" if client.has_reused_token && token < highest;
            "{name} still has token {token}, but the ledger has already seen token {highest}"
                if !client.has_reused_token && token < highest;
            "{name}'s release didn't free the lock, so no client can acquire it until it expires"
                if books.holder == Some(index) && client.position == 0;
            "{name}'s write was based on its read of ${read}, so it would have erased {other}'s {missed}"
                if is_outdated_read && last.ends_with("_refused");
            "{name} still remembers ${read}" if is_outdated_read;
            "{name} wrote after losing its lock, and the ledger accepted that because it had seen \
             no higher token" if client.has_written_unlocked && has(Operation::Claim);
            "{name} wrote without the lock, which did no harm only because {other} hadn't \
             written since {name}'s read"
                if client.has_written_unlocked && lost.is_empty();
            "After its storage loss, the lock service gave {other} the token that {name} still had, so \
             {name}'s release looked like a duplicate of {other}'s"
                if has_bad_tokens && client.has_mistaken_release;
            "{name}'s late release is rejected" if last == "release_refused";
            "{name} has finished its call" if client.position == 0;
            "Its {update} had already landed, so the balance stays at ${balance}"
                if client.n_acknowledged > 0 && books.sent == Some(Operation::Release);
            "{name} is still paused before it {next}" if client.is_paused;
            "{name} still can't reach {service}" if is_cut(name);
            "It keeps running, but can't acquire, renew or release a lock"
                if is_cut(name) && !client.is_paused && has(Operation::Acquire);
            "The ledger rejects {name}'s write" if last == "write_refused";
            "The ledger rejects {name}'s claim" if last == "claim_refused";
            "Nothing told the ledger that this was the same {update}"
                if !spec.has_keys && twice.iter().any(|it| it.0 == index);
            "The ledger rejects {name}'s stale write" if last == "write_refused" && !is_outdated;
            "The ledger rejects {name}'s stale claim" if last == "claim_refused";
            "The ledger has already seen {other}'s token {highest}, so {name}'s token {token} is too old"
                if claimant != index && token < highest;
            "When {name} retried after its lost response, the ledger recognized the key"
                if client.stopped_by.ends_with("_repeated");
            "{name}'s check found its lock gone, so {name} started over" if client.stopped_by == "renewal_refused";
            "The ledger rejected {name}, which started over"
                if ["write_refused", "claim_refused"].contains(&client.stopped_by);
            "The ledger rejects {name}'s outdated write" if last == "write_refused" && is_outdated;
            "The balance's version has changed since {name} read it" if last == "write_refused";
            "{name}'s check finds that its lock is gone" if last == "renewal_refused";
            "{name} resent the same request, and its {key} shows that it has already landed"
                if last.ends_with("_repeated") && client.n_lost_responses > 0;
            "This response is lost, so {name} only sees a timeout" if client.has_timed_out;
            "{name} skips its write" if last == "renewal_refused";
            "The ledger recognizes {name}'s retry" if last.ends_with("_repeated");
            "{name} has finished a {update}" if has_landed && client.position == 0;
            "The balance is now ${balance}, and {name} is still paused before it {next}" if client.is_paused;
            "The balance is now ${balance}, and {name} still can't reach {service}" if is_cut(name);
            "{name} is paused before it {next}" if client.is_paused;
            "Its lock will expire, so watch the other client" if is_subject && books.holder == Some(index) && will_expire;
            "Its lock outlasts a pause of this length"
                if is_subject && books.holder == Some(index) && !will_expire;
            "It holds no lock, and has read nothing" if is_subject && client.position == 0;
            "It has lost its lock, and doesn't know" if is_subject && client.is_stale;
            "{name} can't reach {service}" if is_cut(name);
            "It keeps running, and retries when the partition heals" if is_cut(name) && !client.is_paused;
            "It is also paused" if is_cut(name) && client.is_paused;
            "The response to {name}'s next write will be lost" if is_armed;
            "A timeout doesn't say whether it landed" if is_armed;
        }
        for (worth, n_missed) in &client.saved_by_outage {
            let (read, missed) = (record.balance + worth, others(*n_missed));
            allow!(checks; "{name} sent a write from its outdated read of ${read}, and only the \
                ledger's outage kept it from erasing {other}'s {missed}" if !is_guarded;);
        }
        for (token, highest) in &client.rejected_tokens {
            allow!(checks; "The ledger happened to have seen token {highest}, so it rejected \
                {name}'s token {token}" if has_bad_tokens;);
        }
        for (line, when) in &client.failed {
            let request = if *line == Operation::Renew { "check" } else { line.name() };
            allow! { checks;
                "{name}'s {request} failed {when}, so {name} tried again" if *line != Operation::Release;
                "{name}'s release failed {when}, after its update was over" if *line == Operation::Release;
            }
        }
    }
    if let Some((index, position)) = books.pause {
        let (name, client, line) = (NAMES[index], &books.clients[index], spec.lines[position]);
        let is_exposed =
            line == Operation::Write || line == Operation::Read && !has(Operation::Renew);
        let (next, is_safe) = (verb(line), is_guarded || !is_exposed);
        allow! { checks;
            "{name}'s {pause_s} s pause ended within the {ttl_s} s TTL"
                if !client.has_outlasted_ttl && client.pause_ms == pause_s * 1_000;
            "But no TTL outlasts every pause, and a longer one also keeps a crashed client's lock for longer" if !is_guarded;
            "{name} resumed before its lock expired" if !client.has_outlasted_ttl;
            "With other timing, the same pause before it {next} can lose an update" if !is_safe;
            "Pausing {name} before it {next} is safe" if is_safe && line != Operation::Release;
            "Pausing {name} before it releases is safe, provided that a release checks the lock's owner"
                if line == Operation::Release;
        }
    }
    checks
}
