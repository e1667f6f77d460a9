//! Creates, restores, wakes and deletes an object.

use protocol::host::Unavailable;
use protocol::ids::NodeId;
use protocol::object::ObjectType;

use crate::http::routes::check_new_name;
use crate::object::instance::MachineObject;
use crate::object::stored_object::StoredObject;
use crate::problem::Problem;
use crate::rpc::existence;
use crate::rpc::lab::{LabCall, LabReply, Origin};
use crate::storage::external;

/// The storage key that marks an object as having data in D1 or R2.
pub(super) const HAS_EXTERNAL_DATA: &str = "has_stored_outside";

impl<M: ObjectType + 'static> MachineObject<M> {
    /// On a cold start, restores the object and reads its alarm. Otherwise the next turn would set
    /// the alarm again, which costs a row write.
    pub(super) async fn warm_up(&self) {
        if self.stored.borrow().is_some() {
            return;
        }
        let found = self.state.storage().get_alarm().await;
        if let (Ok(at_ms), Ok(true)) = (found, self.restore()) {
            let at_ms = at_ms.map(i64::cast_unsigned);
            _ = self.with_stored(|stored| {
                stored.cache_alarm(at_ms);
                Ok(())
            });
        }
    }

    /// Loads the object, or creates it after registering with its lab. Nothing is stored for a lab
    /// that does not exist.
    pub(super) async fn load_or_create(
        &self,
        lab: &str,
        node: &NodeId,
        origin: Origin,
    ) -> Result<(), Problem> {
        if self.restore()? {
            return Ok(());
        }
        if let NodeId::Object(_, name) = node {
            check_new_name(name)?;
        }
        let generation = self.generation.get();
        let register = LabCall::Register { node: node.clone(), origin };
        let registration = match register.send(&self.env, lab).await?.admitted()? {
            LabReply::Registered(registration) => registration,
            reply => return Err(Problem::Internal(format!("registering {node}: {reply:?}"))),
        };
        if generation != self.generation.get() {
            return Err(Problem::UnknownLab);
        }
        // Another request may have created the object during the await.
        if !self.restore()? {
            *self.borrow_state()? = Some(StoredObject::create(lab, node, &registration));
        }
        if origin == Origin::Client {
            // The request arrived before there was an object to count it.
            self.count_request();
        }
        Ok(())
    }

    /// Loads the object from storage unless it is in memory. Returns whether it exists.
    pub(super) fn restore(&self) -> Result<bool, Problem> {
        if self.is_crashing.get() {
            return Err(Problem::Unavailable(Unavailable::Crashed));
        }
        let mut memory = self.borrow_state()?;
        if memory.is_none() {
            *memory = StoredObject::restore(&self.state)?;
        }
        Ok(memory.is_some())
    }

    /// Loads the object without creating it.
    pub(super) async fn load_existing(&self, lab: &str, node: &NodeId) -> Result<(), Problem> {
        if self.restore()? {
            return Ok(());
        }
        Err(existence::missing_object(&self.env, lab, node).await)
    }

    /// Records client activity for the next report to the lab.
    pub(super) fn mark_active(&self) -> Result<(), Problem> {
        self.with_stored(|stored| {
            stored.is_in_use = true;
            Ok(())
        })
    }

    /// The lab is no longer dormant. Sets the alarm again, so that overdue work runs now.
    pub(super) fn wake(&self) -> Result<(), Problem> {
        if self.restore()? {
            self.with_stored(|stored| {
                stored.n_wakes += 1;
                self.abort_on_error(stored.write_alarm(&self.state))
            })?;
        }
        Ok(())
    }

    /// Whether the state machine has finished, with no messages left to send. Unsent events do
    /// not count, because acknowledged events reappear in that queue after an eviction.
    pub(super) fn is_finished(&self) -> Result<bool, Problem> {
        let is_finished = self.restore()?
            && self.with_stored(|stored| {
                let is_empty = stored.host.record().outbox.is_empty();
                Ok(stored.host.machine().is_over() && is_empty)
            })?;
        Ok(is_finished)
    }

    /// Deletes all of the object's data. Data in D1 and R2 goes first, because only this object
    /// knows about it. If that fails, the lab retries.
    pub(super) async fn delete(&self) -> Result<(), Problem> {
        let has_stored = self.state.storage().get::<bool>(HAS_EXTERNAL_DATA).await?.is_some();
        if has_stored && self.restore()? {
            let owner = self.with_stored(|stored| Ok(stored.owner()))?;
            external::delete(&self.env, &owner).await.map_err(Problem::Internal)?;
        }
        self.generation.set(self.generation.get() + 1);
        *self.borrow_state()? = None;
        self.state.storage().delete_alarm().await?;
        self.state.storage().delete_all().await?;
        Ok(())
    }
}
