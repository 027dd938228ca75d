//! While one full node is away, the witness has the only other copy of new mail, and repairs come from it (I15).

use super::{A, B, WITNESS, body_file, deliver, served, start};
use std::fs::File;
use std::os::unix::fs::FileExt;
use tests::cluster::PATIENCE;

#[test]
#[ignore = "long: .ci/full processes"]
fn it_is_repaired_from_the_witness() {
    // The index would read, and so repair, bodies at times of its own.
    let mut cluster = start(&["--search-index", "false"]);
    cluster.kill(B);
    let letters = deliver(&cluster, A, "invoice");
    let inbox = served(&cluster, A, &letters);
    for letter in &letters {
        cluster.wait_for("the witness holds the body", PATIENCE, || body_file(&cluster, WITNESS, letter));
        let path = cluster.wait_for("A stores the body", PATIENCE, || body_file(&cluster, A, letter));
        let file = File::options().write(true).open(path).unwrap();
        file.write_all_at(b"#", file.metadata().unwrap().len() - 10).unwrap();
    }
    assert!(served(&cluster, A, &letters) == inbox);
    cluster.wait_until("the files are repaired", PATIENCE, || {
        letters.iter().all(|letter| body_file(&cluster, A, letter).is_some())
    });
    cluster.restart(B);
    assert!(served(&cluster, B, &letters) == inbox);
    cluster.finish();
}
