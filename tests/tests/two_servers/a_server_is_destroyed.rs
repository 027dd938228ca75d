//! Mail that only one full node and the witness have acknowledged survives the loss of that full node (I1).

use super::{A, B, WITNESS, body_file, deliver, destroy, has_finding, remove, served, start, wait_released};
use tests::cluster::PATIENCE;

const ONE_COPY: &str = "one-full-copy";

#[test]
fn the_node_that_was_away_gets_every_message_from_the_witness() {
    let mut cluster = start(&[]);
    let mut letters = deliver(&cluster, A, "before");
    wait_released(&cluster, WITNESS);
    cluster.kill(B);
    let missed = [deliver(&cluster, A, "first"), deliver(&cluster, A, "second")].concat();
    cluster.wait_until("the witness holds what B lacks", PATIENCE, || {
        missed.iter().all(|letter| body_file(&cluster, WITNESS, letter).is_some())
    });
    cluster.wait_until("one live copy is reported", PATIENCE, || has_finding(&cluster, A, ONE_COPY) == Some(true));
    letters.extend(missed);
    let inbox = served(&cluster, A, &letters);

    destroy(&mut cluster, A);
    cluster.restart(B);
    assert!(served(&cluster, B, &letters) == inbox, "B serves other bytes than A did");
    letters.extend(deliver(&cluster, B, "after"));
    cluster.wait_until("the witness has handed over", PATIENCE, || cluster.led_by(B, WITNESS) == Some(0));

    let new = cluster.grow();
    remove(&mut cluster, B, A);
    cluster.wait_whole();
    wait_released(&cluster, WITNESS);
    cluster.wait_until("there are two copies", PATIENCE, || has_finding(&cluster, B, ONE_COPY) == Some(false));
    let inbox = served(&cluster, B, &letters);
    cluster.kill(B);
    assert!(served(&cluster, new, &letters) == inbox, "the new node serves other bytes than B did");
    cluster.finish();
}
