//! Any bytes as content lines and as a calendar object: what parses is written back with the same content.
#![no_main]

// Each target uses one of its checks.
#[allow(dead_code)]
#[path = "../../protocols/tests/calendar_input.rs"]
mod calendar_input;

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| calendar_input::object(bytes));
