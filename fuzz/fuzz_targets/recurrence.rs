//! Any bytes as a series: its expansion ends, is sorted, and lies within its bounds.
#![no_main]

// Each target uses one of its checks.
#[allow(dead_code)]
#[path = "../../protocols/tests/calendar_input.rs"]
mod calendar_input;

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| calendar_input::series(bytes));
