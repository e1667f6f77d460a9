//! The wasm exports. Both sides exchange UTF-8 text through one buffer.

use std::cell::RefCell;

use crate::contract::Contract;
use crate::runtime::{Command, Coroutine, Report};
use crate::search::{Effort, search};

thread_local! {
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
    static SEARCH: RefCell<Option<Coroutine>> = const { RefCell::new(None) };
}

/// Resizes the buffer and returns its address.
#[unsafe(no_mangle)]
extern "C" fn checker_buffer(length: usize) -> *mut u8 {
    BUFFER.with_borrow_mut(|buffer| {
        buffer.resize(length, 0);
        buffer.as_mut_ptr()
    })
}

/// Starts a search for the class whose name is in the buffer.
#[unsafe(no_mangle)]
extern "C" fn checker_start(is_thorough: bool) {
    let effort = if is_thorough { Effort::THOROUGH } else { Effort::NORMAL };
    let contract = Contract::of(&String::from_utf8_lossy(&BUFFER.take()));
    SEARCH.set(contract.map(|contract| {
        Coroutine::new(async move |runtime| search(runtime, &contract, effort).await)
    }));
}

/// Replaces the JSON result in the buffer with the next command, and returns its length.
#[unsafe(no_mangle)]
extern "C" fn checker_resume() -> usize {
    let invalid = |reason| Command::Report { report: Report::Invalid { reason } };
    let result = serde_json::from_slice(&BUFFER.take());
    let command = SEARCH.with_borrow_mut(|search| match (search, result) {
        (Some(search), Ok(result)) => search.resume(result),
        (None, _) => invalid("The checker has no contract for this class.".to_owned()),
        (_, Err(error)) => {
            invalid(format!("Cannot read your class's output: {error}. Use plain JSON values."))
        }
    });
    BUFFER.set(serde_json::to_vec(&command).expect("commands have only string keys"));
    BUFFER.with_borrow(Vec::len)
}
