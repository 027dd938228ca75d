//! A full node is away until the witness's disk is full: mail is deferred, and flows again when that node returns.

use super::{A, ANN, B, WITNESS, deliver, letter, offer, pair, served, wait_released};
use rustix::fs::{FallocateFlags, fallocate, fstatvfs};
use std::fs::File;
use tests::cluster::PATIENCE;
use tests::disk::Disk;

/// What the witness may store before it reaches the 5 % of its disk at which mail is deferred.
const ROOM_BYTES: u64 = 60 << 20;
const LETTER_BYTES: usize = 3 << 20;

#[test]
#[ignore = "long: .ci/full processes"]
fn mail_is_deferred_until_the_other_node_returns() {
    let disk = Disk::mount(600);
    let mut cluster = pair(&["--search-index", "false"]);
    assert_eq!(cluster.add_member(), WITNESS);
    cluster.set_data(WITNESS, &disk.data());
    cluster.join_witness(WITNESS);
    cluster.wait_whole();
    cluster.add_account(ANN);
    cluster.kill(B);
    let mut letters = deliver(&cluster, A, "before");
    let filler = File::create(disk.data().with_file_name("filler")).unwrap();
    let space = fstatvfs(&filler).unwrap();
    let bytes = (space.f_bavail - space.f_blocks / 20) * space.f_frsize - ROOM_BYTES;
    fallocate(&filler, FallocateFlags::empty(), 0, bytes).unwrap();

    let mut number = 0;
    cluster.wait_until("the witness is full and mail is deferred", 4 * PATIENCE, || {
        number += 1;
        let letter = letter(&format!("large-{number}"), LETTER_BYTES);
        match offer(&cluster, A, &letter).unwrap() {
            250 => letters.push(letter),
            400..500 => return cluster.status(WITNESS).is_some_and(|status| status["disk_full"] == true),
            code => panic!("message {number} was rejected with {code}"),
        }
        false
    });
    assert!(letters.len() > 5, "only {} messages were accepted", letters.len());
    served(&cluster, A, &letters);

    cluster.restart(B);
    letters.extend(deliver(&cluster, A, "after"));
    cluster.wait_whole();
    wait_released(&cluster, WITNESS);
    // The witness is needed again, and has room again.
    cluster.kill(A);
    letters.extend(deliver(&cluster, B, "again"));
    served(&cluster, B, &letters);
    cluster.finish();
}
