//! Any bytes as a PDF, Office or OpenDocument file: extracting its text must not panic, or exceed the limit.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let mut length = 0;
    let _ = documents::extract(bytes, &mut |piece| length += piece.len());
    assert!(length <= documents::limits::TEXT_BYTES_MAX);
});
