//! Runs small scripts in the simulator, to test the language and its runner.

mod coverage;
mod faults;
mod held_requests;
mod injected;
mod name_errors;
mod provider;
mod run_end;
mod separate_objects;
mod support;
mod value_names;
mod watchdog;
