//! The story of the paused holder, and what moves it on.
//!
//! It begins with a recording, which costs nothing however long the page is left alone. The first
//! button makes a lab: there A takes the lease anew and is paused. B really asks, is refused, and
//! asks again when it was told the lease would be over.
//!
//! Invariant: one deed at a time. What is wanted meanwhile waits for it.

use std::rc::Rc;

use futures_util::lock::Mutex;
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use lessons::client::Outcome;
use lessons::driver::{Driver, DriverError};
use protocol::lease::LeaseReply;
use protocol::object::Reply;
use protocol::trace::TraceEvent;
use wasm_bindgen_futures::spawn_local;

use super::clients::{self, Actors, Deed, Who};
use crate::client::lab_view::{Heading, LabError, LabView, PRESET};
use crate::client::live::LabDriver;
use crate::playback::Playback;

/// A's lease lasts this long, in ms.
const TTL_MS: u64 = 6_000;
/// How much faster than in a lesson events follow one another.
const PACE: f64 = 0.55;

/// How far the story is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Act {
    /// A holds the lease and renews it, as it was recorded.
    Works,
    /// A lab is being made in which it is the same.
    Opening,
    /// A is paused.
    Paused,
    /// B has asked and waits for the lease to run out.
    Waits,
    /// B holds the lease and has written.
    Entered,
    /// A has woken up and its write has been answered.
    Woken,
}

/// What A's late write came to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    /// It overwrote what B had written.
    Lost,
    /// The fence refused it.
    Fenced,
    /// B had not been in.
    Harmless,
}

/// The story's state; cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct Story {
    /// The lab.
    pub(super) lab_view: LabView,
    /// How far it is.
    pub(super) act: RwSignal<Act>,
    /// How it ended, once it has.
    pub(super) ending: RwSignal<Option<Ending>>,
    /// Whether the fence is on.
    pub(super) fenced: RwSignal<bool>,
    /// A and B, as soon as there is a lab. Whoever lets one of them do something locks both.
    actors: StoredValue<Option<Rc<Mutex<Actors<LabDriver>>>>, LocalStorage>,
}

impl Story {
    pub(super) fn new() -> Self {
        let was_begun = is_shown(".acts [data-state=busy]");
        let lab_view = LabView::new(log());
        lab_view.pace.set(PACE);
        let story = Self {
            lab_view,
            act: RwSignal::new(Act::Works),
            ending: RwSignal::new(None),
            fenced: RwSignal::new(is_shown("[data-testid=fence-on][aria-pressed=true]")),
            actors: StoredValue::new_local(None),
        };
        story.begin();
        if was_begun {
            story.pause();
        }
        story
    }

    /// Shows how it begins.
    pub(super) fn begin(self) {
        self.act.set(Act::Works);
        self.ending.set(None);
        self.actors.set_value(None);
        self.lab_view.reset(log());
        self.lab_view.show_recording(recording(self.fenced.get_untracked()));
    }

    /// Makes a lab in which everything is as in the recording, and pauses A there.
    pub(super) fn pause(self) {
        self.act.set(Act::Opening);
        let recorded = self.lab_view.generation();
        spawn_local(async move {
            let Some((driver, mode)) = self.lab_view.find_lab(recorded).await else { return };
            let fenced = self.fenced.try_get_untracked() == Some(true);
            let opened = open(&driver, fenced).await;
            if !self.is_same(recorded) {
                return;
            }
            let actors = match opened {
                Ok(opened) => opened,
                Err(error) => {
                    self.act.set(Act::Works);
                    return self.lab_view.lab_error.set(Some(LabError::Failed(error.0)));
                }
            };
            // The recording makes way for the lab in one turn: nothing is seen to be empty.
            let lab = self.lab_view.reset(log());
            self.lab_view.attach(driver, mode);
            self.lab_view.skip();
            self.actors.set_value(Some(Rc::new(Mutex::new(actors))));
            self.act.set(Act::Paused);
            self.perform(lab, Who::A, Deed::Pause).await;
        });
    }

    pub(super) fn let_in(self) {
        self.act.set(Act::Waits);
        let lab = self.lab_view.generation();
        spawn_local(async move {
            loop {
                match self.perform(lab, Who::B, Deed::Acquire(60_000)).await {
                    Some(Outcome::Reply(Reply::Lease(LeaseReply::Refused {
                        remaining_ms,
                        ..
                    }))) => TimeoutFuture::new(remaining_ms as u32 + 80).await,
                    Some(Outcome::Reply(Reply::Lease(LeaseReply::Granted { .. }))) => break,
                    _ => TimeoutFuture::new(800).await,
                }
                if !self.is_same(lab) {
                    return;
                }
            }
            self.perform(lab, Who::B, Deed::Read).await;
            self.perform(lab, Who::B, Deed::Add(20)).await;
            self.lab_view.arrival().await;
            if self.is_same(lab) {
                self.act.set(Act::Entered);
            }
        });
    }

    pub(super) fn wake(self) {
        self.act.set(Act::Woken);
        let lab = self.lab_view.generation();
        spawn_local(async move {
            self.perform(lab, Who::A, Deed::Resume).await;
            let outcome = self.perform(lab, Who::A, Deed::Add(-5)).await;
            if !self.is_same(lab) {
                return;
            }
            self.ending.set(match outcome.as_ref().map(Outcome::word) {
                Some("fenced") => Some(Ending::Fenced),
                Some("applied") => Some(Ending::Lost),
                _ => Some(Ending::Harmless),
            });
        });
    }

    pub(super) fn set_fence(self, on: bool) {
        if self.fenced.get_untracked() == on {
            return;
        }
        self.fenced.set(on);
        if matches!(self.act.get_untracked(), Act::Works | Act::Woken) {
            self.begin();
            self.lab_view.skip();
            return;
        }
        // Before there is a lab, it is opened with the fence as it is then.
        let Some(driver) = self.lab_view.driver() else { return };
        self.look_on();
        spawn_local(async move {
            if let Err(error) = clients::set_fence(&*driver, on).await {
                self.lab_view.lab_error.try_set(Some(LabError::Refused(error.0)));
            }
        });
    }

    /// Does one thing when the one before is done; nothing when the scene has changed.
    async fn perform(self, lab: u32, who: Who, deed: Deed) -> Option<Outcome> {
        let actors = self.actors.try_get_value().flatten()?;
        let mut actors = actors.lock().await;
        if !self.is_same(lab) {
            return None;
        }
        self.look_on();
        let outcome = actors.perform(who, deed).await;
        drop(actors);
        self.lab_view.catch_up().await;
        outcome.ok().flatten().filter(|_| self.is_same(lab))
    }

    /// Shows what comes, from what is shown now.
    fn look_on(self) {
        self.lab_view.leave_rest();
        self.lab_view.heading.set(Heading::Newest);
    }

    fn is_same(self, lab: u32) -> bool {
        self.lab_view.is_current(lab)
    }
}

/// An empty log with both on the stage.
fn log() -> Playback {
    Playback::of_the_stage(PRESET).with_clients(&clients::names())
}

/// How it begins, as the machines once did it; the last event switches the fence on.
fn recording(fenced: bool) -> Vec<TraceEvent> {
    let recorded = serde_json::from_str(include_str!("recording.json"));
    let mut events: Vec<TraceEvent> = recorded.expect("a test has read it");
    if !fenced {
        events.pop();
    }
    events
}

/// Lets everything happen in a lab that is in the recording, up to the last event.
async fn open<D: Driver>(driver: &Rc<D>, fenced: bool) -> Result<Actors<D>, DriverError> {
    let mut actors = Actors::enter(Rc::clone(driver)).await?;
    for (who, deed) in [
        (Who::A, Deed::Acquire(TTL_MS)),
        (Who::A, Deed::Write(100)),
        (Who::A, Deed::Read),
        (Who::B, Deed::Read),
        (Who::A, Deed::Renew(TTL_MS)),
    ] {
        actors.perform(who, deed).await?;
    }
    if fenced {
        clients::set_fence(&**driver, true).await?;
    }
    driver.log_after(0).await?;
    Ok(actors)
}

/// Whether what stands on the page until this program has mounted shows this: the page's text, on
/// which somebody may have pressed a button, or the program that hands over.
fn is_shown(selector: &str) -> bool {
    let page = web_sys::window().and_then(|window| window.document());
    page.is_some_and(|page| page.query_selector(selector).is_ok_and(|found| found.is_some()))
}

#[cfg(test)]
mod tests {
    use lessons::sim_driver::SimDriver;
    use protocol::rules::Preset;

    use super::*;
    use crate::pages::home::clients::tests::run;

    /// `UPDATE_GOLDEN=1 cargo test -p frontend` writes it anew; read the difference.
    #[test]
    fn the_recording_is_what_the_machines_do() {
        let driver = Rc::new(SimDriver::new(0, Preset::Repaired));
        run(&driver, open(&driver, true)).expect("the lab is there");
        let events = driver.world().log().to_vec();
        let lines: Vec<_> =
            events.iter().map(|event| serde_json::to_string(event).expect("JSON")).collect();
        let recorded = format!("[\n{}\n]\n", lines.join(",\n"));
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/pages/home/recording.json");
            std::fs::write(path, &recorded).expect("a file that can be written");
        } else {
            assert!(include_str!("recording.json") == recorded, "run it with UPDATE_GOLDEN=1");
        }
        assert_eq!(recording(false).len() + 1, events.len());
    }
}
