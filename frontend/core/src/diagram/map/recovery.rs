//! A deploy tool, its lock and the gateway that it repairs. The first client is the tool, and the
//! second an operator.
//!
//! Invariant: a dependency is drawn as cut only once a request in the log has done without it.

use lessons::lesson::{Map, Place};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{Marker, TraceKind, Verb};

use super::{Link, MapState, Tally, Tile, clients, is_down, objects};
use crate::playback::{Playback, Snapshot, Tone};

/// What has happened since the setup.
#[derive(Default)]
struct History {
    gateway: Gateway,
    /// Whether the tool's latest request failed.
    is_tool_stuck: bool,
    /// Whether the tool has found no route to its lock. Until then, the map leaves the cycle open.
    has_lacked_route: bool,
    skips_lock: bool,
    bypasses_gateway: bool,
    has_operator: bool,
}

#[derive(Clone, Copy, Default, PartialEq)]
enum Gateway {
    #[default]
    Working,
    Updated,
    Broken,
    Repaired,
}

impl History {
    fn read(log: &Playback, cursor: usize, tool: &NodeId, lock: &NodeId) -> Self {
        let (mut history, mut has_route) = (Self::default(), false);
        for event in log.slice(0..cursor).skip_while(|event| event.kind.step().is_none()) {
            match &event.kind {
                TraceKind::RequestSent { .. } if event.node != *tool => history.has_operator = true,
                TraceKind::RequestSent { to, operation, params, .. } => {
                    history.skips_lock |= operation == Verb::Write
                        && params.token.is_none_or(|token| token.get() == 0);
                    history.bypasses_gateway |= to == lock && !has_route;
                    (has_route, history.is_tool_stuck) = (operation == Verb::Read, false);
                }
                TraceKind::WriteApplied { key, value, .. } if key.as_str() == "route" => {
                    history.gateway = if *value == 0 { Gateway::Broken } else { Gateway::Repaired };
                }
                TraceKind::WriteApplied { .. } => history.gateway = Gateway::Updated,
                TraceKind::WriteRefused { .. } | TraceKind::ReplyFailed { .. } => {
                    history.is_tool_stuck = true;
                }
                kind if matches!(kind.marker(), Some(Marker::NoRoute(_))) => {
                    (has_route, history.is_tool_stuck) = (false, true);
                    history.has_lacked_route = true;
                }
                _ => {}
            }
        }
        history
    }

    fn has_cycle(&self) -> bool {
        !(self.skips_lock || self.bypasses_gateway || self.has_operator)
    }

    fn tally(&self, is_platform_down: bool) -> Tally {
        let (tone, headline, detail) = match self.gateway {
            _ if is_platform_down => {
                (Tone::Warning, "The tool can't deploy", "Only the platform can repair its routing")
            }
            Gateway::Working | Gateway::Updated => {
                (Tone::Plain, "The site is up", "Each arrow is a dependency")
            }
            Gateway::Broken if self.has_cycle() && self.is_tool_stuck => {
                (Tone::Harm, "The site stays down", "The repair depends on what it must repair")
            }
            Gateway::Broken => (Tone::Harm, "The site is down", ""),
            Gateway::Repaired if self.has_operator => {
                (Tone::Warning, "The site is back", "The repair needed an operator")
            }
            Gateway::Repaired => (
                Tone::Protection,
                "The site is back",
                "A name finds the one lock, with no gateway or election",
            ),
        };
        Tally::new(tone, headline, detail)
    }
}

/// `None` if the map lacks one of the five boxes.
pub(super) fn state(map: &Map, log: &Playback, snapshot: &Snapshot) -> Option<MapState> {
    let (tool, operator) = (clients(map).next()?, clients(map).nth(1)?);
    let lock = objects(map, ObjectKind::Lease).next()?;
    let gateway = objects(map, ObjectKind::Resource).next()?;
    let platform = map.places.iter().find(|place| place.node == NodeId::Lab)?;
    let history = History::read(log, snapshot.cursor, &tool.node, &lock.node);
    let is_platform_down = snapshot.object(&lock.node).is_some_and(|it| it.host.is_partitioned());
    let is_deadlocked = history.has_cycle() && history.is_tool_stuck;
    let holder = snapshot.holder_of(&lock.node, snapshot.at_ms);
    let tool_has_lock = holder.is_some_and(|holder| holder.as_str() == tool.node.name());

    let tool_state = match history.gateway {
        Gateway::Repaired if history.has_operator => (Tone::Plain, "did nothing"),
        _ if history.is_tool_stuck && history.skips_lock => (Tone::Warning, "write rejected"),
        _ if history.is_tool_stuck => (Tone::Warning, "can't get the lock"),
        _ if tool_has_lock => (Tone::Plain, "has the lock"),
        Gateway::Repaired => (Tone::Protection, "rollback done"),
        Gateway::Updated => (Tone::Protection, "deployed"),
        _ => (Tone::Plain, "ready"),
    };
    let lock_state = match holder {
        _ if history.is_tool_stuck && !history.has_operator => (Tone::Plain, "up, but unreachable"),
        Some(_) => (Tone::Plain, "held"),
        None => (Tone::Plain, "free"),
    };
    let gateway_state = match history.gateway {
        Gateway::Working | Gateway::Updated => (Tone::Plain, "passes traffic"),
        Gateway::Broken => (Tone::Harm, "broken"),
        Gateway::Repaired => (Tone::Protection, "repaired"),
    };
    let mut states = vec![(tool, tool_state), (lock, lock_state), (gateway, gateway_state)];

    let tone = if is_deadlocked { Tone::Harm } else { Tone::Plain };
    let link = |from: &Place, verb, to: &Place, is_cut| {
        let tone = if is_cut { Tone::Earlier } else { tone };
        Link { is_dependency: true, is_cut, ..Link::new(from, verb, to, tone) }
    };
    let mut links = vec![
        link(tool, "needs", lock, history.skips_lock),
        link(lock, "is reached via", gateway, history.bypasses_gateway),
    ];
    if history.has_lacked_route || is_deadlocked {
        links.push(link(gateway, "is repaired by", tool, history.has_operator));
    }
    if history.has_operator {
        states.push((operator, (Tone::Warning, "paged")));
        links.push(link(gateway, "is repaired by", operator, false));
        links.push(link(operator, "directly calls", lock, false));
    }
    if history.bypasses_gateway {
        let state = if is_platform_down {
            (Tone::Fault, "down")
        } else {
            (Tone::Plain, "still a dependency")
        };
        states.push((platform, state));
        links.push(link(lock, "is found by name via", platform, false));
    }
    let tally = match [gateway, lock].map(|place| is_down(snapshot, &place.node)) {
        [true, _] => Tally::new(Tone::Harm, "The site is down", "Its gateway has crashed"),
        [_, true] if history.gateway != Gateway::Broken => {
            Tally::new(Tone::Warning, "The tool can't deploy", "Its lock has crashed")
        }
        _ => history.tally(is_platform_down),
    };
    let cycle = [tool, lock, gateway].map(|place| place.node.clone());
    Some(MapState {
        tiles: states.into_iter().map(|(it, (tone, state))| Tile::new(it, tone, state)).collect(),
        links,
        cycle: if is_deadlocked { cycle.into() } else { Vec::new() },
        tally,
        ..MapState::default()
    })
}
