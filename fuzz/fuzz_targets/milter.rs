//! Any bytes as the answers of a content filter, and as the header section that it changes: no panic, no answer without an end, and no field
//! that begins another.
#![no_main]

use libfuzzer_sys::fuzz_target;
use protocols_smtp::milter::{Change, Filter, HeaderFields, edit};

fuzz_target!(|bytes: &[u8]| {
    let (answers, section) = bytes.split_at(bytes.len() / 2);
    let mut filter = Filter::new(&mut Vec::new());
    filter.handle_input(b"\0\0\0\x0dO\0\0\0\x06\0\0\0\0\0\0\0\0");
    assert_eq!(filter.is_ready(), Ok(true));
    answers.chunks(7).for_each(|piece| filter.handle_input(piece));
    while let Ok(Some(_)) = filter.answer() {}
    let changes = filter.take_changes();
    for change in &changes {
        if let Change::AddField { value, .. } | Change::ChangeField { value, .. } = change {
            assert!(value.split("\r\n").skip(1).all(|line| line.starts_with([' ', '\t'])), "{value:?}");
        }
    }
    let (_, changed) = edit(section, &changes);
    assert!(!changes.is_empty() || changed == section);
    assert!(HeaderFields(section).count() <= section.len());
});
