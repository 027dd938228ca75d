//! Any bytes as a report of another host: as a file, packed, in a mail, and as the records that say where reports go. No panic, and what is kept
//! of a report is bounded.
#![no_main]

use libfuzzer_sys::fuzz_target;
use protocols_auth::limits::reports::{DESTINATIONS_MAX, NAME_BYTES_MAX, SOURCES_MAX};
use protocols_auth::reports::{Summary, destinations, dmarc, read_mail, read_packed, tls, tls_destinations};
use protocols_base::mime::Scanner;

fn check(summary: &Summary) {
    assert!(summary.sources.len() <= SOURCES_MAX + 1 && summary.domain.len() <= NAME_BYTES_MAX);
}

fuzz_target!(|bytes: &[u8]| {
    for read in [dmarc::read(bytes), tls::read(bytes), read_packed(bytes)] {
        read.iter().for_each(check);
    }
    let mut scanner = Scanner::new();
    scanner.push(bytes);
    let read = read_mail(&mut &*bytes, &scanner.finish()).expect("memory is readable");
    read.iter().flatten().for_each(check);
    let texts: Vec<Vec<u8>> = bytes.split(|octet| *octet == 0).map(<[u8]>::to_vec).collect();
    assert!(tls_destinations(&texts).len() <= DESTINATIONS_MAX);
    assert!(destinations(&String::from_utf8_lossy(bytes)).len() <= DESTINATIONS_MAX);
});
