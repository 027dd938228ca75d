//! Any bytes as an `.ics` file: each object that is split off can be stored and exported.
#![no_main]

// Each target uses one of its checks.
#[allow(dead_code)]
#[path = "../../protocols/tests/calendar_input.rs"]
mod calendar_input;

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| calendar_input::whole_file(bytes));
