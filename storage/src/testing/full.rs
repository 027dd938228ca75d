//! A disk that is full and has space again, under RocksDB: a small file system in memory. Needs root to mount it.

use crate::rows::{Batch, Column, RocksRows, Rows, RowsRead, Sync, WalKind};
use std::io::{ErrorKind, Write};
use std::path::Path;
use std::process::Command;

const MEGABYTES: u64 = 96;
const VALUE_BYTES: usize = 64 * 1024;

/// A mounted file system; unmounted in the end.
struct Mounted(tempfile::TempDir);

impl Mounted {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let options = format!("size={MEGABYTES}m");
        let mut mount = Command::new("mount");
        mount.args(["-t", "tmpfs", "-o", &options, "tmpfs"]).arg(directory.path());
        let output = mount.output().expect("needs mount");
        assert!(output.status.success(), "needs root to mount a file system: {output:?}");
        Mounted(directory)
    }

    /// Takes all space.
    fn fill(&self) {
        let mut file = std::fs::File::create(self.0.path().join("filler")).unwrap();
        while file.write_all(&[1; 4096]).is_ok() {}
    }

    fn make_room(&self) {
        std::fs::remove_file(self.0.path().join("filler")).unwrap();
    }
}

impl Drop for Mounted {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("--lazy").arg(self.0.path()).status();
    }
}

fn open(path: &Path) -> RocksRows {
    RocksRows::open(&path.join("rows"), WalKind::Growing, 1 << 20).unwrap()
}

fn batch(number: u32) -> Batch {
    let mut batch = Batch::default();
    // The last of these is what counts, however often all are written.
    batch.put(Column::RaftMeta, b"last".to_vec(), number.to_be_bytes().to_vec());
    batch.put(Column::RaftLog, number.to_be_bytes().to_vec(), vec![number as u8; VALUE_BYTES]);
    batch
}

/// How many rows are there, all of them whole, and the last.
fn check(rows: &dyn RowsRead, count: u32) {
    for number in 0..count {
        let value = rows.get(Column::RaftLog, &number.to_be_bytes()).unwrap();
        assert!(value.is_some_and(|value| value == [number as u8; VALUE_BYTES]), "row {number} of {count}");
    }
    assert_eq!(rows.get(Column::RaftMeta, b"last").unwrap(), Some((count - 1).to_be_bytes().to_vec()));
}

#[test]
#[ignore = "needs root, to mount a file system"]
fn a_full_disk_stops_writes_until_there_is_space_and_loses_nothing() {
    let disk = Mounted::new();
    let rows = open(disk.0.path());
    for round in 1..=2u32 {
        let first = (round - 1) * 100;
        (first..first + 10).for_each(|number| rows.write(batch(number), Sync::Yes).unwrap());
        if round == 2 {
            // Rows that wait in memory for the next sync.
            (110..115).for_each(|number| rows.write(batch(number), Sync::No).unwrap());
        }
        let before = rows.snapshot();
        disk.fill();
        let mut next = if round == 1 { 10 } else { 115 };
        let refused = loop {
            match rows.try_write(batch(next), Sync::Yes) {
                Ok(()) => next += 1,
                Err(error) => break error,
            }
        };
        assert_eq!(refused.kind(), ErrorKind::StorageFull, "{refused}");
        assert!(rows.is_full());
        assert_eq!(rows.try_write(batch(7), Sync::No).unwrap_err().kind(), ErrorKind::StorageFull);
        // Reading goes on, of the moment before and of now.
        assert!(before.get(Column::RaftLog, &first.to_be_bytes()).unwrap().is_some());
        assert!(rows.get(Column::RaftLog, &(next - 1).to_be_bytes()).unwrap().is_some());
        rows.revive(0).unwrap();
        assert!(rows.is_full(), "without space nothing is tried");

        // Whoever needs certainty waits.
        let waiting = {
            let rows = rows.clone();
            std::thread::spawn(move || (next..(round * 100)).try_for_each(|number| rows.write(batch(number), Sync::No)))
        };
        disk.make_room();
        while rows.is_full() {
            rows.revive(u64::MAX).unwrap();
        }
        waiting.join().unwrap().unwrap();
        check(&rows, round * 100);
        assert!(before.get(Column::RaftLog, &[0; 4]).is_err(), "a view from before says so");
        check(&*rows.snapshot(), round * 100);
    }
    rows.write(Batch::default(), Sync::Yes).unwrap();
    drop(rows);
    check(&open(disk.0.path()), 200);
}

#[test]
#[ignore = "needs root, to mount a file system"]
fn nothing_waits_for_space_when_the_node_stops() {
    let disk = Mounted::new();
    let rows = open(disk.0.path());
    disk.fill();
    let waiting = {
        let rows = rows.clone();
        std::thread::spawn(move || (0..).try_for_each(|number| rows.write(batch(number), Sync::Yes)))
    };
    while !rows.is_full() {
        std::thread::yield_now();
    }
    rows.give_up();
    waiting.join().unwrap().unwrap_err();
    disk.make_room();
    rows.revive(u64::MAX).unwrap();
    assert!(rows.is_full(), "what was given up may be half there: only a new start reads it anew");
}
