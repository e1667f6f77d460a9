//! Copies a simulated object, so that a search can try several requests from one state.

use std::any::Any;

use super::World;
use super::object::{Sim, SimObject};
use crate::ids::NodeId;
use crate::object::with_machine;

impl World {
    /// A new lab that has only a copy of one object, at the same time. The object must be idle.
    pub fn copy_of(&self, node: &NodeId) -> Self {
        let mut copy = Self::new(self.now_ms, self.preset);
        (copy.n_tickets, copy.stores) = (self.n_tickets, self.stores.clone());
        if let Some((kind, object)) = node.object_kind().zip(self.objects.get(node)) {
            let object: &dyn Any = object.as_ref();
            let object = with_machine!(kind, M => {
                object.downcast_ref::<Sim<M>>().map(|it| Box::new(it.clone()) as Box<dyn SimObject>)
            });
            copy.objects.extend(object.map(|object| (node.clone(), object)));
        }
        copy
    }

    /// What an idle object has stored, as a JSON array whose first item is its record.
    pub fn storage(&self, node: &NodeId) -> serde_json::Value {
        let storage = node.object_kind().zip(self.objects.get(node)).and_then(|(kind, object)| {
            let object: &dyn Any = object.as_ref();
            with_machine!(kind, M => object.downcast_ref::<Sim<M>>().map(Sim::storage))
        });
        storage.unwrap_or_default()
    }

    /// Restarts an idle object with other [storage](Self::storage).
    ///
    /// # Errors
    /// Fails if that is not what such an object stores.
    pub fn set_storage(
        &mut self,
        node: &NodeId,
        storage: serde_json::Value,
    ) -> serde_json::Result<()> {
        let result = node.object_kind().zip(self.objects.get_mut(node)).and_then(|(kind, object)| {
            let object: &mut dyn Any = object.as_mut();
            with_machine!(kind, M => object.downcast_mut::<Sim<M>>().map(|it| it.set_storage(storage)))
        });
        result.unwrap_or(Ok(()))
    }

    /// A text that is equal for two copies of an object if they have stored the same data, and hold
    /// their clocks at the same time.
    pub fn stored_state(&self, node: &NodeId) -> String {
        let state = node.object_kind().zip(self.objects.get(node)).and_then(|(kind, object)| {
            let object: &dyn Any = object.as_ref();
            with_machine!(kind, M => object.downcast_ref::<Sim<M>>().map(Sim::stored_state))
        });
        format!("{node} {} {:?}", state.unwrap_or_default(), self.stores)
    }
}
