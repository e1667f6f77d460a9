//! What is at stake beside a diagram's caption, and the status of each invariant behind "Why?".
//!
//! Invariant: a tick means that an event in this scenario could have violated the invariant, and
//! that the run has no damage of any kind.

use std::cmp::Reverse;

use protocol::ids::ObjectKind;
use protocol::invariant::{Coverage, Invariant, RuleHistory, StatedRule};
use protocol::transaction::account::{Account, HoldState};
use script::{Command, Expectation, Script, rule_formula};

use crate::playback::verdict::Finding;
use crate::playback::{Consequence, Money, Playback, Snapshot, Status, Tone};
use crate::wording::{dollars, literal, lost_or_created, signed_dollars};

/// The invariants to feature when no lesson names any, most important first.
const DEFAULTS: [Invariant; 8] = [
    Invariant::Agreement,
    Invariant::NoLostUpdate,
    Invariant::NoOlderEffect,
    Invariant::NobodyStuck,
    Invariant::MoneyConserved,
    Invariant::OneHolder,
    Invariant::OneOperationPerNumber,
    Invariant::TokensRise,
];

/// One invariant at the cursor.
#[derive(Clone, Debug, PartialEq)]
pub struct Standing {
    pub invariant: Invariant,
    pub status: Status,
    /// The event index and description of the verdict's violation, or else of the first one.
    pub violation: Option<(usize, String)>,
    /// Whether the verdict has a violation of it. Otherwise any violation is an earlier one.
    pub is_current: bool,
    /// For [`Invariant::StatedRules`], the one rule that this is about.
    rule: Option<StatedRule>,
    coverage: Coverage,
    /// Whether a tick would mislead, because the run has damage or its script asks about something
    /// else.
    withholds_tick: bool,
    /// Whether nothing else settles if the run did damage.
    is_open_to_doubt: bool,
    /// Whether each violation has rewritten an equal value, which is harmless unless it was a sum.
    is_ambiguous: bool,
    /// Whether a crash or a partition may keep a participant in doubt.
    is_obstructed: bool,
}

impl Standing {
    /// Its color and its text in the list of invariants, which has room for a condition.
    pub fn list_line(&self) -> (Tone, String) {
        let (tone, line) = self.line();
        match (self.invariant, self.status) {
            (Invariant::OneHolder, Status::Holds) => {
                (tone, line + ", but only at the lock service")
            }
            _ => (tone, line),
        }
    }

    /// Whether a run that looks undamaged may have violated it unnoticed.
    fn is_suspect(&self) -> bool {
        (self.coverage == Coverage::PossibleRetry || self.is_ambiguous) && self.is_open_to_doubt
    }

    /// What it means, with code in backticks.
    pub fn explanation(&self) -> String {
        let Some(rule) = &self.rule else { return self.invariant.explanation().to_owned() };
        if rule.is_assertion() {
            return "This `assert` must hold whenever a client reaches it.".to_owned();
        }
        let when = if rule.is_at_end { "At the end of the run" } else { "After every event" };
        format!("{when}, `{}` must be true.", literal(&rule_formula(rule)))
    }

    /// Its color, and its name with its status.
    fn line(&self) -> (Tone, String) {
        let label = self.rule.as_ref().map_or(self.invariant.label(), |rule| &rule.title);
        let (tone, icon, status) = match self.status {
            _ if self.is_ambiguous => {
                let tone = if self.is_suspect() { Tone::Warning } else { Tone::Plain };
                let damage = damage_name(self.invariant).unwrap_or("violation");
                return (tone, format!("possible {damage}: same value written twice"));
            }
            Status::Violated if self.rule.is_some() => {
                return (Tone::Harm, format!("✕ Broken: {label}"));
            }
            Status::NotChecked if self.rule.as_ref().is_some_and(|it| it.is_at_end) => {
                (Tone::Plain, "", "checked after the last step")
            }
            Status::NotChecked if self.rule.is_some() => {
                (Tone::Plain, "", "no step has tested it yet")
            }
            _ if self.is_suspect() => {
                return (Tone::Warning, "possible duplicate: no idempotency key".to_owned());
            }
            Status::NotChecked => (
                Tone::Plain,
                "",
                match self.coverage {
                    Coverage::MissesUnkeyed | Coverage::PossibleRetry => {
                        "not checked without an idempotency key"
                    }
                    Coverage::MissesBlindWrite => "not checked for a write without a read",
                    Coverage::MissesTokenlessRead => "not checked for a read without a token",
                    Coverage::Untested | Coverage::Tested => "not checked yet",
                },
            ),
            Status::Holds if self.withholds_tick => (Tone::Plain, "", "no violation found"),
            Status::Resolved if self.withholds_tick => (Tone::Plain, "", "resolved"),
            Status::Holds => return (Tone::Protection, format!("✓ {label}")),
            Status::Blocked if !self.is_obstructed => (Tone::Plain, "", "pending"),
            Status::Blocked => (Tone::Warning, "", "blocked"),
            Status::Resolved => (Tone::Protection, "✓ ", "resolved"),
            Status::Violated if let Some(damage) = damage_name(self.invariant) => {
                return match self.is_current {
                    true => (Tone::Harm, format!("✕ {damage}")),
                    false => (Tone::Earlier, format!("{damage} earlier")),
                };
            }
            Status::Violated if !self.is_current => (Tone::Earlier, "", "violated earlier"),
            Status::Violated if self.invariant == Invariant::NobodyStuck => {
                (Tone::Harm, "✕ ", "blocked")
            }
            Status::Violated => (Tone::Harm, "✕ ", "violated"),
        };
        (tone, format!("{icon}{label}: {status}"))
    }
}

/// What an invariant forbids, if its label is a negative: "no lost updates: violated" is hard to read.
fn damage_name(invariant: Invariant) -> Option<&'static str> {
    match invariant {
        Invariant::NoLostUpdate => Some("lost update"),
        Invariant::NoOlderEffect => Some("stale write"),
        Invariant::OneEffectPerWriteId => Some("duplicate write"),
        Invariant::OneEffectPerOpId => Some("duplicate operation"),
        Invariant::NoReorderedWrite => Some("reordered write"),
        Invariant::NothingLeftPrepared => Some("orphaned reservation"),
        Invariant::NoOverdraft => Some("overdraft"),
        Invariant::NoOlderRead => Some("stale read"),
        Invariant::NoLateGrant => Some("late grant"),
        Invariant::NoGrantToExpiredWaiter => Some("grant to an expired waiter"),
        _ => None,
    }
}

/// The invariants that a lesson names with these keywords, or else the defaults.
pub fn featured(keywords: &[String]) -> Vec<Invariant> {
    match keywords {
        [] => DEFAULTS.to_vec(),
        _ => keywords.iter().filter_map(|keyword| keyword.parse().ok()).collect(),
    }
}

/// The invariants that a script asks about with its rules and assertions.
pub fn purpose(script: &Script, variant: &str) -> Vec<Invariant> {
    let mut lines = script.steps_of(variant).flat_map(|step| &step.lines);
    let all_hold = Command::Expect(Expectation::AllHold);
    let asks_all = lines.any(|line| line.only.includes(variant) && line.command == all_hold);
    let mut named = script.named_invariants(variant);
    named.extend(script.stated_rules(variant).next().map(|_| Invariant::StatedRules));
    named.extend(DEFAULTS.into_iter().filter(|_| asks_all));
    named
}

/// Whether the run has done damage, in this step or an earlier one.
fn has_damage(log: &Playback, snapshot: &Snapshot) -> bool {
    let emphasis = &snapshot.emphasis;
    emphasis.has_scripted_damage
        || emphasis.shown().any(|shown| matches!(shown.tone, Tone::Harm | Tone::Earlier))
        || snapshot.money().is_some_and(|money| money.surplus() != 0)
        || log.verdict_on(0..snapshot.cursor).findings().any(|it| {
            !it.is_ambiguous() && log.status(it.invariant, snapshot.cursor) == Status::Violated
        })
}

/// The invariants that apply to the log: those that are violated, latest first, then the featured ones.
pub fn standings(log: &Playback, snapshot: &Snapshot, featured: &[Invariant]) -> Vec<Standing> {
    let verdict = log.verdict_on(snapshot.emphasis.verdict_start..snapshot.cursor);
    let is_beside_damage = has_damage(log, snapshot);
    let is_obstructed =
        snapshot.objects.iter().any(|it| it.host.crashed.is_some() || it.host.is_partitioned())
            || snapshot.emphasis.consequences.iter().any(Consequence::is_stuck);
    let (cursor, purpose) = (snapshot.cursor, snapshot.emphasis.purpose.as_ref());
    let is_open_to_doubt = !is_beside_damage && !log.keeps_stated_rules(cursor);
    let standing = |invariant: Invariant, history: Option<&RuleHistory>| {
        let rule = history.map(|it| &it.rule);
        let is_own =
            |it: &&Finding| it.invariant == invariant && it.broken_rule().map(|it| &it.0) == rule;
        let (current, earlier) = (verdict.findings().find(is_own), verdict.earlier().find(is_own));
        let coverage = match history {
            Some(history) if log.has_tested(history, cursor) => Coverage::Tested,
            _ => log.checkers().coverage(invariant, snapshot.emphasis.scenario_start..cursor),
        };
        let status = match log.status(invariant, cursor) {
            Status::Violated if rule.is_some() && current.or(earlier).is_none() => Status::Holds,
            status => status,
        };
        let mut own = verdict.earlier().chain(verdict.findings()).filter(is_own);
        Standing {
            invariant,
            status: match status {
                Status::Holds | Status::Resolved if coverage != Coverage::Tested => {
                    Status::NotChecked
                }
                status => status,
            },
            violation: current.or(earlier).map(|one| (one.violated_at, one.sentence.clone())),
            is_current: current.is_some(),
            rule: rule.cloned(),
            coverage,
            withholds_tick: is_beside_damage || purpose.is_some_and(|it| !it.contains(&invariant)),
            is_open_to_doubt,
            is_ambiguous: status == Status::Violated && own.all(Finding::is_ambiguous),
            is_obstructed,
        }
    };
    let rules = log.stated_rules().iter().map(|it| standing(Invariant::StatedRules, Some(it)));
    let built_in = log.relevant_invariants().into_iter().map(|(invariant, _)| invariant);
    let built_in = built_in.filter(|it| *it != Invariant::StatedRules).map(|it| standing(it, None));
    let mut all: Vec<_> = rules.chain(built_in).collect();
    // A rewritten value may be harmless, so no invariant gets a tick beside it unless a rule decides.
    if all.iter().any(|it| it.is_ambiguous) {
        all.iter_mut().for_each(|it| it.withholds_tick |= it.rule.is_none());
    }
    if snapshot.emphasis.names.hides_tokens {
        all.retain(|it| {
            !matches!(it.invariant, Invariant::TokensRise | Invariant::EffectsInTokenOrder)
        });
    }
    // These invariants compare tokens, so without any they hold even after a stale holder's write.
    let has_tokens = !snapshot.emphasis.names.hides_tokens
        && snapshot
            .objects
            .iter()
            .any(|object| matches!(object.kind, ObjectKind::Lease | ObjectKind::Apiserver));
    all.retain(|it| {
        has_tokens
            || it.status == Status::Violated
            || !matches!(it.invariant, Invariant::NoOlderEffect | Invariant::EffectsInTokenOrder)
    });
    all.sort_by_key(|it| {
        let is_violated = it.status == Status::Violated;
        let place = featured.iter().position(|other| *other == it.invariant);
        let current = it.violation.as_ref().filter(|_| is_violated && it.is_current);
        let news = (Reverse(current.map(|(index, _)| *index)), !is_violated);
        (it.rule.is_none(), it.is_ambiguous, news, place.unwrap_or(usize::MAX))
    });
    all
}

/// The worst news, or else what the lesson is about. Beside damage or a warning it names no invariant
/// that holds, which would seem to deny them.
pub fn stake(
    standings: &[Standing],
    snapshot: &Snapshot,
    featured: &[Invariant],
) -> Option<(Tone, String)> {
    // One node can't know whether an invariant of the whole system holds.
    if snapshot.emphasis.seen_by.is_some() {
        return None;
    }
    // A ledger's card shows dollars too, which the total leaves out.
    let has_ledger = snapshot.objects.iter().any(|it| it.kind == ObjectKind::Resource);
    let label = if has_ledger { "Accounts total" } else { "Total" };
    let money = snapshot.money().map(|money| money_line(label, &money));
    let purpose = snapshot.emphasis.purpose.as_deref().unwrap_or_default();
    let is_featured =
        |it: &&Standing| featured.contains(&it.invariant) || purpose.contains(&it.invariant);
    let rules = || standings.iter().filter(|it| it.rule.is_some()).map(Standing::line);
    if let Some(broken) = rules().find(|(tone, _)| *tone == Tone::Harm) {
        return Some(broken);
    }
    let kept = || {
        let n_rules = rules().count();
        match rules().find(|(tone, _)| *tone != Tone::Protection) {
            None if n_rules == 2 => Some((Tone::Protection, "✓ both rules hold".to_owned())),
            None if n_rules > 1 => Some((Tone::Protection, format!("✓ all {n_rules} rules hold"))),
            untested => untested.or_else(|| rules().next()),
        }
    };
    let worst = |tone: Tone| {
        let own = money.clone().filter(|(other, _)| *other == tone);
        let shown = standings
            .iter()
            .filter(|it| it.status == Status::Violated || it.is_suspect() || is_featured(it));
        own.or_else(|| shown.map(Standing::line).find(|(other, _)| *other == tone))
    };
    let total = || money.clone().filter(|_| featured.contains(&Invariant::MoneyConserved));
    let holding = || {
        let has_trouble = snapshot.emphasis.shown().any(|shown| shown.tone != Tone::Protection)
            || standings.iter().any(|standing| standing.status == Status::Blocked);
        // Mutual exclusion holds at the authority, but seems to deny that two clients believe they hold.
        let is_denial =
            |it: &&Standing| it.invariant == Invariant::OneHolder && snapshot.has_stale_holder();
        let shown =
            standings.iter().filter(is_featured).filter(|it| !has_trouble && !is_denial(it));
        shown.map(Standing::line).find(|(tone, _)| *tone == Tone::Protection)
    };
    [Tone::Harm, Tone::Warning, Tone::Earlier]
        .into_iter()
        .find_map(worst)
        .or_else(kept)
        .or_else(total)
        .or_else(holding)
}

/// The color of a step's result: its worst news.
pub fn result_tone(snapshot: &Snapshot) -> Tone {
    let accounts = snapshot.objects.iter().filter_map(|it| it.record_of::<Account>());
    let is_in_doubt =
        accounts.flat_map(|it| it.holds.values()).any(|it| it.state == HoldState::Prepared);
    match snapshot.emphasis.has_harm() {
        true => Tone::Harm,
        false if is_in_doubt => Tone::Warning,
        false => Tone::Protection,
    }
}

/// An unchanged total gets no praise, because a double payment conserves money too.
fn money_line(label: &str, money: &Money) -> (Tone, String) {
    let (total, surplus) = (format!("{label} {}", dollars(money.total())), money.surplus());
    let (amount, verb) = (dollars(surplus.abs()), lost_or_created(surplus));
    match (surplus, money.pending) {
        (0, 0) => (Tone::Plain, total),
        (0, pending) => {
            (Tone::Warning, format!("{total}, and {} not yet applied", signed_dollars(pending)))
        }
        _ if money.total() == money.opening_total => {
            (Tone::Harm, format!("✕ {total}: {amount} will be {verb}"))
        }
        _ if money.is_earlier => (Tone::Earlier, format!("{total}: {amount} was {verb} earlier")),
        _ => (Tone::Harm, format!("✕ {total}: {amount} {verb}")),
    }
}

#[cfg(test)]
pub(crate) mod tests;
