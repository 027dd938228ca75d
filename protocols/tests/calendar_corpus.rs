//! Replays the committed seeds of the fuzz targets for calendars and DAV, each also without one of its lines.

use crate::calendar_input;
use std::fs;
use std::path::Path;

fn replay(target: &str, check: fn(&[u8])) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../fuzz/corpus").join(target);
    let seeds: Vec<_> = fs::read_dir(folder).unwrap().map(|entry| fs::read(entry.unwrap().path()).unwrap()).collect();
    assert!(seeds.len() >= 3, "only {} seeds found", seeds.len());
    for seed in seeds {
        check(&seed);
        let lines: Vec<&[u8]> = seed.split_inclusive(|byte| *byte == b'\n').collect();
        for at in 0..lines.len() {
            check(&[lines[..at].concat(), lines[at + 1..].concat()].concat());
        }
    }
}

#[test]
fn content_lines_are_written_back() {
    replay("ical", calendar_input::object);
}

#[test]
fn every_expansion_ends() {
    replay("recurrence", calendar_input::series);
}

#[test]
fn the_objects_of_a_file_can_be_stored() {
    replay("ical_file", calendar_input::whole_file);
}

#[test]
fn requests_are_written_back() {
    replay("dav", calendar_input::request);
}
