//! Opening a lab to watch: a fresh one, a known one, or the page's own.

use std::rc::Rc;
use std::sync::Arc;

use leptos::prelude::*;
use protocol::trace::TraceEvent;

use super::{Heading, Mode, Trouble, Watch};
use crate::client::api::{self, ApiError};
use crate::client::live::LabDriver;
use crate::client::socket::{LabEnd, Link, Socket};
use crate::playback::Playback;

impl Watch {
    /// Forgets the lab and begins with an empty log; the number of the new generation.
    pub(crate) fn reset(self, log: Playback) -> u32 {
        let mut generation = 0;
        self.engine.update_value(|engine| {
            engine.generation += 1;
            generation = engine.generation;
            if let Some(driver) = engine.driver.take() {
                driver.end();
            }
            engine.socket = None;
            engine.walk = None;
            engine.arrivals.notify_waiters();
        });
        self.mode.set(Mode::Starting);
        self.link.set(Link::Connecting);
        self.playback.set(log);
        self.cursor.set(0);
        self.heading.set(Heading::Newest);
        self.trouble.set(None);
        generation
    }

    /// Shows what once happened; no lab is asked for it.
    pub(crate) fn show_recording(self, events: Vec<TraceEvent>) {
        self.mode.set(Mode::Recorded);
        self.append(events.into_iter().map(Arc::new).collect());
    }

    /// Makes a lab and watches it. Nothing when the page wants another one meanwhile.
    pub(crate) async fn make_lab(self, generation: u32) -> Option<Rc<LabDriver>> {
        let (driver, mode) = self.find_lab(generation).await?;
        self.attach(Rc::clone(&driver), mode);
        Some(driver)
    }

    /// Makes a lab on the server, or in the page when there is none. Nothing when the page
    /// wants another one meanwhile.
    pub(crate) async fn find_lab(self, generation: u32) -> Option<(Rc<LabDriver>, Mode)> {
        let preset = self.playback.try_with_untracked(Playback::preset)?;
        let stays = self.engine.try_with_value(|engine| engine.stays_in_page)?;
        if let (true, Some(make_lab)) = (stays, self.make_lab) {
            return Some((Rc::new(LabDriver::in_page(make_lab, preset)), Mode::Simulated));
        }
        let (driver, mode) = match api::create_lab(preset).await {
            Ok(created) => {
                let driver = LabDriver::live(created.lab.clone(), created.now_ms);
                (driver, Mode::Live(created.lab))
            }
            Err(error) => {
                if self.is_current(generation) && matches!(error, ApiError::UsedUp(_)) {
                    self.trouble.set(Some(Trouble::UsedUp(error.to_string())));
                }
                match self.make_lab {
                    Some(make_lab) => (LabDriver::in_page(make_lab, preset), Mode::Simulated),
                    None => {
                        self.hand_over().await;
                        return None;
                    }
                }
            }
        };
        self.is_current(generation).then(|| (Rc::new(driver), mode))
    }

    /// Lets the whole program take the page over, which can do without a server.
    async fn hand_over(self) {
        if crate::hand_over::to_whole_program().await.is_err() {
            let problem = "The server did not respond. Check your connection.";
            self.trouble.try_set(Some(Trouble::Failed(problem.to_owned())));
        }
    }

    /// Shows everything that has happened in the lab, and from now on what happens.
    pub(crate) fn attach(self, driver: Rc<LabDriver>, mode: Mode) {
        driver.log().read_on(move |events| self.append(events));
        let socket = match &*driver {
            LabDriver::Live(server) => {
                let on_link = move |link| self.heed_link(link);
                Some(Socket::open(LabEnd::new(&server.lab, Rc::clone(&server.log), on_link)))
            }
            LabDriver::InPage(_) => None,
        };
        self.engine.update_value(|engine| {
            engine.driver = Some(driver);
            engine.socket = socket;
        });
        self.mode.set(mode);
    }

    fn heed_link(self, link: Link) {
        self.link.try_set(link);
        let trouble = match link {
            Link::Gone => Trouble::Expired,
            Link::Outdated => Trouble::Outdated,
            _ => return,
        };
        self.trouble.try_set(Some(trouble));
    }

    /// Tries the connection at once.
    pub(crate) fn retry_now(self) {
        self.engine.with_value(|engine| {
            if let Some(socket) = &engine.socket {
                socket.retry_now();
            }
        });
    }
}
