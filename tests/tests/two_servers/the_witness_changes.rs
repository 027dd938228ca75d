//! A witness is promoted or replaced while clients work, and nothing that was acknowledged is lost.

use super::{A, B, WITNESS, body_file, deliver, destroy, remove, served, start, wait_released};
use crate::three_nodes::loaded::Loaded;
use tests::cluster::PATIENCE;

#[test]
#[ignore = "long: .ci/full processes"]
fn it_becomes_a_full_node_under_load() {
    let mut loaded = Loaded::on(start(&[]));
    let letters = deliver(&loaded.cluster, A, "released");
    wait_released(&loaded.cluster, WITNESS);
    let load = loaded.work();
    loaded.progress("before the promotion", 20);
    loaded.cluster.promote(WITNESS);
    loaded.progress("after the promotion", 20);
    load.stop();
    loaded.cluster.wait_whole();
    loaded.check(&[A, B, WITNESS]);
    loaded.cluster.wait_until("it stores the old mail", PATIENCE, || {
        letters.iter().all(|letter| body_file(&loaded.cluster, WITNESS, letter).is_some())
    });
    destroy(&mut loaded.cluster, A);
    served(&loaded.cluster, WITNESS, &letters);
    deliver(&loaded.cluster, WITNESS, "promoted");
    // No `finish`: a promotion is a rebuild.
}

#[test]
#[ignore = "long: .ci/full processes"]
fn it_is_replaced_under_load_whether_it_runs_or_is_destroyed() {
    let mut loaded = Loaded::on(start(&[]));
    let load = loaded.work();
    loaded.progress("with the first witness", 20);
    let second = loaded.cluster.grow_witness();
    remove(&mut loaded.cluster, A, WITNESS);
    loaded.cluster.wait_whole();
    loaded.progress("with the second witness", 20);

    destroy(&mut loaded.cluster, second);
    loaded.progress("without a witness", 20);
    remove(&mut loaded.cluster, A, second);
    let third = loaded.cluster.grow_witness();
    loaded.cluster.wait_whole();
    assert_eq!(loaded.cluster.witnesses(A).unwrap(), [loaded.cluster.name(third)]);

    loaded.cluster.kill(B);
    loaded.progress("of A and the third witness", 20);
    load.stop();
    destroy(&mut loaded.cluster, A);
    loaded.cluster.restart(B);
    loaded.cluster.wait_until("B leads every group", PATIENCE, || {
        let gone = [loaded.cluster.name(A)];
        let view = loaded.cluster.view(B);
        view.is_some_and(|view| view.works_without(&gone).is_ok() && view.led_by(loaded.cluster.name(third)) == 0)
    });
    loaded.check(&[B]);
    loaded.cluster.finish();
}
