//! Binds the runtime's synchronous storage API, which workers-rs 0.8 does not wrap.
//!
//! A method that uses only this API needs no `async`, so no other request can interleave with it.

use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::prelude::*;
use worker::js_sys::{self, Array, Object, Reflect};
use worker::{Date, Result, State};

type JsResult<T> = std::result::Result<T, JsValue>;

#[wasm_bindgen]
extern "C" {
    type SyncStorage;
    #[wasm_bindgen(method, getter)]
    fn kv(this: &SyncStorage) -> SyncKv;
    #[wasm_bindgen(method, catch, js_name = transactionSync)]
    fn transaction_sync(this: &SyncStorage, run: &mut dyn FnMut() -> JsResult<()>) -> JsResult<()>;

    type SyncKv;
    #[wasm_bindgen(method, catch)]
    fn get(this: &SyncKv, key: &str) -> JsResult<Option<String>>;
    #[wasm_bindgen(method, catch)]
    fn list(this: &SyncKv, options: &Object) -> JsResult<js_sys::Iterator>;
    #[wasm_bindgen(method, catch)]
    fn put(this: &SyncKv, key: &str, value: &str) -> JsResult<()>;
    #[wasm_bindgen(method, catch)]
    fn delete(this: &SyncKv, key: &str) -> JsResult<()>;
}

/// A Durable Object's key-value storage. Values are stored as JSON.
pub struct Store(SyncStorage);

impl Store {
    pub fn new(state: &State) -> Self {
        Self(JsValue::from(state.storage().as_raw()).unchecked_into())
    }

    pub fn get<T: DeserializeOwned>(&self, key: &str) -> Result<Option<T>> {
        Ok(self.0.kv().get(key)?.map(|json| serde_json::from_str(&json)).transpose()?)
    }

    pub fn list<T: DeserializeOwned>(&self, prefix: &str) -> Result<Vec<T>> {
        let options = Object::new();
        Reflect::set(&options, &"prefix".into(), &prefix.into())?;
        let mut values = Vec::new();
        for entry in self.0.kv().list(&options)? {
            let json = Array::from(&entry?).get(1).as_string().ok_or("A value is not JSON.")?;
            values.push(serde_json::from_str(&json)?);
        }
        Ok(values)
    }

    pub fn put(&self, key: &str, value: &impl Serialize) -> Result<()> {
        Ok(self.0.kv().put(key, &serde_json::to_string(value)?)?)
    }

    pub fn delete(&self, key: &str) -> Result<()> {
        Ok(self.0.kv().delete(key)?)
    }

    /// Rolls back all key-value and SQL writes in `writes` if it returns an error.
    pub fn transaction(&self, writes: impl Fn() -> Result<()>) -> Result<()> {
        Ok(self.0.transaction_sync(&mut || Ok(writes()?))?)
    }
}

/// The time in Unix milliseconds.
pub fn now() -> i64 {
    Date::now().as_millis().cast_signed()
}
