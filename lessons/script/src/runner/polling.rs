//! Waits for something while the requests in flight make progress.

use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Context, Poll};

use protocol::ids::NodeId;
use protocol::lease::LeaseReply;
use protocol::object::Reply;
use protocol::server::ServerReply;

use super::{Runner, logging};
use crate::client::Outcome;
use crate::driver::{Answer, Driver};

impl<D: Driver + 'static> Runner<D> {
    pub(super) async fn sleep(&mut self, ms: u64) {
        let driver = Rc::clone(&self.driver);
        self.while_polling(driver.sleep(ms)).await;
    }

    /// Awaits `future` while also polling the in-flight requests.
    pub(super) async fn while_polling<T>(&mut self, future: impl Future<Output = T>) -> T {
        let mut future = pin!(future);
        poll_fn(|context| {
            loop {
                if let Poll::Ready(result) = future.as_mut().poll(context) {
                    return Poll::Ready(result);
                }
                self.poll_in_flight(context);
                if !self.driver.idle() {
                    return Poll::Pending;
                }
            }
        })
        .await
    }

    /// Polls the in-flight requests until `is_done`.
    pub(super) async fn poll_until(&mut self, is_done: impl Fn(&Self) -> bool) {
        poll_fn(|context| {
            loop {
                self.poll_in_flight(context);
                if is_done(self) {
                    return Poll::Ready(());
                }
                if !self.driver.idle() {
                    return Poll::Pending;
                }
            }
        })
        .await;
    }

    /// Waits for the in-flight request `id` to complete, and removes it.
    pub(super) async fn await_response(&mut self, id: u64) -> Result<Outcome, String> {
        let index = self.in_flight.iter().position(|pending| pending.id == id);
        let index = index.ok_or("this request is no longer in progress")?;
        if let Some(delay) = self.in_flight[index].delay {
            self.skip_to(delay.response_at_ms).await?;
        }
        self.poll_until(|runner| runner.in_flight[index].outcome.is_some()).await;
        Ok(self.in_flight.remove(index).outcome.expect("the request has completed")?)
    }

    fn poll_in_flight(&mut self, context: &mut Context<'_>) {
        let time_ms = self.time_ms();
        for pending in &mut self.in_flight {
            let Some(answer) = pending.poll(context, time_ms) else { continue };
            let Some(client) = self.clients.get_mut(&pending.client) else { continue };
            let answer = match answer {
                Ok(answer) => answer,
                Err(error) => {
                    pending.outcome = Some(Err(error));
                    continue;
                }
            };
            let now_ms = self.driver.now_ms();
            if let Some(Answer::Reply { reply, .. }) = &answer {
                client.reported(pending.last_event_seq());
                logging::remove_reported(&mut self.lab_events, &pending.sent.envelope.events);
                if let Reply::Lease(LeaseReply::Granted { ttl_ms, .. })
                | Reply::Server(ServerReply::Locked { ttl_ms }) = reply
                    && let NodeId::Object(_, lease) = &pending.sent.to
                {
                    self.expiries_ms.insert(lease.clone(), now_ms + ttl_ms);
                }
            }
            if client.paused_since_ms().is_some() {
                pending.buffered = Some(answer);
            } else {
                pending.outcome = Some(Ok(client.receive(now_ms, &pending.sent, answer)));
            }
        }
    }
}
