//! The mailboxes of a room's polling connections.

use core::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use room::{HOST_PLACES, POLLING_ATTENDEES_MAX};

use crate::problem::Problem;
use crate::room::connection::CLOSE_SERVICE_RESTART;
use crate::room::mailbox::Mailbox;
use crate::runtime::awake::AwakeTimer;
use crate::runtime::clock::now_ms;
use crate::runtime::random;

#[derive(Default)]
pub(super) struct PollingClients {
    /// By connection ID, which is a secret.
    pub(super) mailboxes: RefCell<BTreeMap<String, Rc<Mailbox>>>,
    pub(super) awake: AwakeTimer,
}

impl PollingClients {
    /// Opens a connection. The limit is checked on joining, which tells hosts from attendees.
    pub(super) fn open(&self) -> Result<(String, Rc<Mailbox>), Problem> {
        let (id, mailbox) = (random::url_secret()?, Rc::<Mailbox>::default());
        self.mailboxes.borrow_mut().insert(id.clone(), Rc::clone(&mailbox));
        Ok((id, mailbox))
    }

    /// An unknown connection reads as closed.
    pub(super) fn find(&self, id: &str) -> Rc<Mailbox> {
        self.mailboxes.borrow().get(id).cloned().unwrap_or_else(|| {
            let mailbox = Mailbox::default();
            mailbox.close(CLOSE_SERVICE_RESTART, "unknown connection: join again");
            Rc::new(mailbox)
        })
    }

    /// The connections to remove. A closed one is kept for its client's next poll, if there is space.
    pub(super) fn expired(&self) -> Vec<String> {
        let (now_ms, mailboxes) = (now_ms(), self.mailboxes.borrow());
        let is_crowded = mailboxes.len() > POLLING_ATTENDEES_MAX + HOST_PLACES;
        let expired = mailboxes.iter().filter(|(_, mailbox)| {
            mailbox.is_expired(now_ms) || (is_crowded && mailbox.is_closed())
        });
        expired.map(|(id, _)| id.clone()).collect()
    }
}
