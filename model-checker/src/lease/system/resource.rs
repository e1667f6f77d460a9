//! Steps the fenced resource, and checks each of its events against the history of writes.

use protocol::fence::{FenceInput, FenceRecord, FenceReply, FencedResource};
use protocol::machine::Machine as _;
use protocol::trace::{Code, TraceKind};

use super::inputs::key;
use super::{LeaseState, LeaseStateSpace, write_bit};
use crate::lease::client::{ClientPhase, Message, Request};
use crate::lease::property::LeaseProperty;
use crate::machine::step;

impl LeaseState {
    pub(super) fn step_fence(
        &mut self,
        message: Message,
        input: FenceInput,
        is_received: bool,
        space: &LeaseStateSpace,
    ) {
        let output = step::<FencedResource>(&self.fence, space.fence, self.now_ms, input);
        let before = std::mem::replace(&mut self.fence, output.record);
        for event in &output.events {
            self.observe_fence(message, event, &before);
        }
        if output.has_deferred_write {
            let index = self.storing.partition_point(|other| *other < message);
            self.storing.insert(index, message);
        }
        if let Some(reply) = output.reply {
            self.handle_fence_reply(message, &reply, is_received, space);
        }
    }

    fn observe_fence(&mut self, message: Message, event: &TraceKind, before: &FenceRecord) {
        let is_stale = self.newest_begun > Some(message.grant);
        match event {
            TraceKind::Claimed { .. } | TraceKind::WriteAdmitted { .. } => {}
            // A read without a token belongs to no grant.
            TraceKind::ValueRead { token: None, .. } => return,
            TraceKind::ValueRead { .. } => self.flag_if(is_stale, LeaseProperty::NoOlderRead),
            TraceKind::WriteApplied { .. } => {
                self.flag_if(is_stale, LeaseProperty::NoOlderEffect);
                self.observe_effect(message, event, before);
            }
            TraceKind::WriteRefused { outcome, .. } => {
                self.flag_if(outcome == Code::Fenced, LeaseProperty::Fenced);
                self.flag_if(outcome == Code::Gap, LeaseProperty::Gap);
                return;
            }
            TraceKind::WriteRepeated { .. } => return self.flag_if(true, LeaseProperty::Duplicate),
            TraceKind::ReadRefused { .. } => return self.flag_if(true, LeaseProperty::ReadFenced),
            _ => return,
        }
        self.newest_begun = self.newest_begun.max(Some(message.grant));
    }

    fn observe_effect(&mut self, message: Message, event: &TraceKind, before: &FenceRecord) {
        let (
            TraceKind::WriteApplied { key: written_key, token, .. },
            Request::Write { n, based_on, .. },
        ) = (event, message.ask)
        else {
            return;
        };
        let index = usize::from(*written_key == key(1));
        let stored = before.values.get(written_key.as_str());
        let is_lower = stored.is_some_and(|stored| stored.token > token.get());
        self.flag_if(is_lower, LeaseProperty::EffectsInTokenOrder);

        let applied_bit = 1 << write_bit(&message, n);
        let is_duplicate = self.applied & applied_bit != 0;
        self.flag_if(is_duplicate, LeaseProperty::OneEffectPerWriteId);
        self.applied |= applied_bit;

        let is_other_writer =
            self.last_writer[index].is_some_and(|writer| writer != message.client);
        let is_unread = n == 0 && stored.map(|stored| stored.version) > based_on;
        self.flag_if(is_other_writer && is_unread && !is_duplicate, LeaseProperty::NoLostUpdate);
        self.last_writer[index] = Some(message.client);

        let grant = &mut self.grants[usize::from(message.grant)];
        let is_next = grant.n_applied == n;
        grant.n_applied += u8::from(!is_duplicate);
        self.flag_if(!is_next && !is_duplicate, LeaseProperty::WritesInSequence);
        let other_has_written =
            self.grants.iter().any(|other| other.client != message.client && other.n_applied > 0);
        self.flag_if(other_has_written, LeaseProperty::BothWrite);
    }

    fn handle_fence_reply(
        &mut self,
        message: Message,
        reply: &FenceReply,
        is_received: bool,
        space: &LeaseStateSpace,
    ) {
        let client = &mut self.clients[usize::from(message.client)];
        if !is_received || !client.awaits(&message) {
            return;
        }
        client.may_ask_again = matches!(reply, FenceReply::Gap { .. });
        match (reply, message.ask) {
            (FenceReply::Claimed { .. }, _) => {
                client.has_claimed = true;
                client.doing = ClientPhase::Holding;
            }
            (FenceReply::Value { version, .. }, _) => {
                client.handle_value(*version);
            }
            (
                FenceReply::Applied { .. } | FenceReply::Duplicate { .. },
                Request::Write { n, .. },
            ) => {
                client.handle_written(n, &space.plan);
                return;
            }
            (FenceReply::Gap { .. }, _) => {}
            (FenceReply::StorageLost { n_losses }, _) => {
                client.n_losses_heard = *n_losses;
                client.end_round(&space.plan);
            }
            _ => client.end_round(&space.plan),
        }
        if let Request::Write { n, .. } = message.ask {
            let is_applied = self.applied & (1 << write_bit(&message, n)) != 0;
            self.flag_if(is_applied, LeaseProperty::OutcomeLearnt);
        }
    }

    /// The resource loses its values, and the history forgets the writes that stored them.
    pub(super) fn lose_resource(&mut self, space: &LeaseStateSpace) {
        self.n_losses[1] += 1;
        self.fence = FencedResource::after_loss(space.fence, self.n_losses[1].into());
        self.storing.clear();
        self.applied = 0;
        self.last_writer = [None; 2];
        for grant in &mut self.grants {
            grant.n_applied = 0;
        }
    }
}
