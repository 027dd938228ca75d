//! Any bytes as the head and body of a DAV request: XML that parses is written back as XML.
#![no_main]

// Each target uses one of its checks.
#[allow(dead_code)]
#[path = "../../protocols/tests/calendar_input.rs"]
mod calendar_input;

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| calendar_input::request(bytes));
