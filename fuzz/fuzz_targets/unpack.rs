//! Any bytes as a winmail.dat and as an smime.p7m: unpacking must not panic, and all of its result must be readable.
#![no_main]

use libfuzzer_sys::fuzz_target;
use protocols_jmap::unpack::{View, unpack};

fuzz_target!(|bytes: &[u8]| {
    for subtype in ["ms-tnef", "pkcs7-mime"] {
        let message = [format!("Content-Type: application/{subtype}\r\n\r\n").as_bytes(), bytes].concat();
        let body = &mut message.as_slice();
        unpack(View::body(message.len() as u64), body, b"seed").unwrap().digest(body).unwrap();
    }
});
