//! The mailboxes of a room's polling connections.

use core::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use crate::problem::Problem;
use crate::room::mailbox::Mailbox;
use crate::runtime::awake::AwakeTimer;
use crate::runtime::clock::now_ms;
use crate::runtime::random;

/// Bounds the memory that unread messages can use.
const CONNECTIONS_MAX: usize = 200;
const CLOSE_SERVICE_RESTART: u16 = 1012;
const CLOSE_FULL: u16 = 4429;

#[derive(Default)]
pub(super) struct PollingClients {
    /// By connection ID, which is a secret.
    pub(super) mailboxes: RefCell<BTreeMap<String, Rc<Mailbox>>>,
    pub(super) awake: AwakeTimer,
}

impl PollingClients {
    /// Opens a connection. At the limit, the new connection is already closed.
    pub(super) fn open(&self) -> Result<(String, Rc<Mailbox>), Problem> {
        let (id, mailbox) = (random::url_secret()?, Rc::<Mailbox>::default());
        let mut mailboxes = self.mailboxes.borrow_mut();
        if mailboxes.len() < CONNECTIONS_MAX {
            mailboxes.insert(id.clone(), Rc::clone(&mailbox));
        } else {
            let reason = format!("the room has {CONNECTIONS_MAX} polling clients: use a WebSocket");
            mailbox.close(CLOSE_FULL, &reason);
        }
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

    pub(super) fn expired(&self) -> Vec<String> {
        let (now_ms, mailboxes) = (now_ms(), self.mailboxes.borrow());
        let expired = mailboxes.iter().filter(|(_, mailbox)| mailbox.is_expired(now_ms));
        expired.map(|(id, _)| id.clone()).collect()
    }
}
