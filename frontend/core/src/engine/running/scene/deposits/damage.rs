//! Says what a write has destroyed and why, and offers the fixes.

use strum::IntoEnumIterator as _;

use crate::engine::running::deposits::Damage;
use crate::engine::running::deposits::Deposits;
use crate::engine::running::model::Loss;
use crate::engine::running::moves::Cue;
use crate::engine::running::plan::{Fix, Plan};
use crate::engine::running::scene::{Need, Rating, Report};
use crate::engine::running::{Design, Fault, Guard, Press};
use crate::engine::stage::Control;
use crate::playback::Tone;

type Offer = Control<Plan>;

impl Deposits {
    pub(super) fn damage(&self, damage: Damage, opening_balance: i64) -> Report {
        let Damage { client, lost, is_repeat } = damage;
        let Loss { headline, flaw } = self.story.loss.clone().unwrap_or_default();
        let causes = if lost == 0 { Vec::from_iter(flaw) } else { self.why_unprevented(flaw) };
        let mut n_updates = self.n_landed;
        n_updates[client.index()] -= usize::from(is_repeat);
        // Any damage takes two writes, and the headline explains only those.
        let tally = (self.n_landed.iter().sum::<usize>() > 2)
            .then(|| self.tally(opening_balance, n_updates));
        let offer = |fix: Offer| {
            fix.map(|plan| Press::Replay(Plan { before: Some(headline.clone()), ..plan }))
        };
        let fixes = self.fixes(lost == 0).into_iter().map(offer).collect();
        let others = if lost == 0 { Vec::new() } else { self.alternatives() };
        let report = Report {
            need: Some(Need::Fix(fixes)),
            offers: others.into_iter().map(offer).collect(),
            rating: self
                .only_pause()
                .map(|gap| (self.function().listed_at(gap.before), Rating::Harmful)),
            entry: self.cell(),
            ..Report::new(Tone::Harm, &headline)
                .because_of(self.story.cause.clone())
                .because_of(causes)
                .noting(tally)
        };
        if lost == 0 { report } else { self.with_token_source(report) }
    }

    fn advisable_guards(&self) -> impl Iterator<Item = Guard> {
        // Tokens from a lock service that loses its storage would be no advice for production.
        let has_bad_tokens = self.faults().contains(&Fault::LostStorage);
        let all = (!has_bad_tokens).then_some(Guard::Fencing).into_iter();
        all.chain([Guard::CompareAndSwap]).filter(|guard| *guard != self.guard)
    }

    /// The changes that may remove the damage, smallest first.
    fn fixes(&self, is_only_repeat: bool) -> Vec<Offer> {
        let fix = if is_only_repeat { Fix::Keys } else { Fix::Guard };
        let plan = |guard, has_keys| Plan {
            design: Design::Deposits { guard, has_keys },
            fix: Some(fix),
            ..self.story()
        };
        let has_keys = self.has_keys;
        let mut all = Vec::new();
        if is_only_repeat {
            all.push(Offer::new("Resend with an idempotency key", plan(self.guard, true)));
        }
        for guard in self.advisable_guards() {
            let name = guard.phrase();
            if !is_only_repeat {
                all.push(Offer::new(format!("Fix it with {name}"), plan(guard, has_keys)));
            }
            if !has_keys {
                all.push(Offer::new(format!("Fix it with {name} and a key"), plan(guard, true)));
            }
        }
        all
    }

    /// Other designs to try against the same faults, which may well fail. The next one comes first: at
    /// first that is the watchdog, which a Redis user expects.
    fn alternatives(&self) -> Vec<Offer> {
        let with =
            |guard| Plan { design: self.with_guard(guard), fix: Some(Fix::Guard), ..self.story() };
        let has_long_pause = self.story.expired.is_some() && self.story.cues.contains(&Cue::Elapse);
        let longer = self.settings.with_longer_ttl().filter(|_| has_long_pause);
        let advised = self.advisable_guards().next();
        let (later, earlier): (Vec<_>, Vec<_>) = Guard::iter()
            .filter(|it| ![Guard::Lock, self.guard].contains(it) && Some(*it) != advised)
            .partition(|it| *it > self.guard);
        let guards = later.into_iter().chain(earlier);
        guards
            .map(|guard| Offer::new(format!("Try {}", guard.phrase()), with(guard)))
            .chain(
                longer.map(|settings| {
                    Offer::new("Try a longer TTL", Plan { settings, ..self.story() })
                }),
            )
            .collect()
    }

    /// Why the design let the write erase an update.
    fn why_unprevented(&self, read: Option<String>) -> Vec<String> {
        let flaw = match self.guard {
            // The remedy for a repeated token follows the cause at once.
            Guard::Fencing => return Vec::new(),
            Guard::Watchdog => Some(
                "A watchdog renews the lock during slow work, but it pauses with its process, and \
                 it can't stop a write.",
            ),
            Guard::Check => Some("The check had passed before that, so it didn't stop the write."),
            _ => None,
        };
        let aside = self.is_storage_loss_idle().then_some("The storage loss didn't cause this.");
        flaw.into_iter().chain(read.as_deref()).chain(aside).map(str::to_owned).collect()
    }
}
