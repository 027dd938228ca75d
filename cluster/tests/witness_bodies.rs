//! Two full nodes and a witness in one process: the witness holds bodies exactly while a full node lacks them (I1).

use crate::common::*;
use crate::members::{invitation, until_held_by};
use cluster::{Cluster, StartOptions};
use model::{BodyHash, Command};
use std::path::Path;

/// More than an entry can hold inline.
const LARGE_BYTES: usize = 100_000;

async fn options(data: &Path, name: &str) -> StartOptions {
    let data = data.to_path_buf();
    StartOptions::alone(tokio::task::spawn_blocking(move || open_store(&data)).await.unwrap(), name)
}

pub async fn join(host: &Cluster, data: &Path, name: &str, witness: bool) -> Cluster {
    let join = Some(invitation(host).await);
    Cluster::start(StartOptions { join, witness, ..options(data, name).await }).await.unwrap()
}

pub async fn commit(node: &Cluster, number: u8, command: Command) {
    let _hold = node.hold(&command);
    until(async || node.propose(SHARD, operation(number.into()), command.clone()).await.map(drop)).await;
}

pub async fn store_message(node: &Cluster, number: u8, bytes: usize) -> BodyHash {
    let folder = inbox(&node.read(SHARD).await.unwrap());
    let mut staged = node.bodies().stage();
    staged.write(&vec![number; bytes]).unwrap();
    let body = staged.finish().unwrap();
    let hash = body.hash;
    commit(node, number, append(folder, body)).await;
    hash
}

async fn returning_node_gets_every_body(by_snapshot: bool) {
    let data = [(); 3].map(|()| tempfile::tempdir().unwrap());
    let a = start(data[0].path()).await;
    let b = join(&a, data[1].path(), "b", false).await;
    until_held_by(&[&a, &b]).await;
    commit(&a, 1, create_account(ACCOUNT)).await;
    let before = store_message(&a, 2, LARGE_BYTES).await;
    let witness = join(&a, data[2].path(), "w", true).await;
    until_held_by(&[&a, &b, &witness]).await;
    let released = store_message(&a, 3, LARGE_BYTES).await;
    witness.read(SHARD).await.unwrap();
    until(async || match witness.store().held().bodies {
        0 => Ok(()),
        held => Err(held),
    })
    .await;

    let bind = b.cluster_address();
    stop(b).await;
    until(async || a.read(SHARD).await.map(drop)).await;
    let (small, large) = (store_message(&a, 4, 100).await, store_message(&a, 5, LARGE_BYTES).await);
    if by_snapshot {
        witness.read(SHARD).await.unwrap();
        let last = witness.last_log_index(SHARD).unwrap();
        until(async || witness.purge_log(SHARD, last).await.then_some(()).ok_or("not purged")).await;
    }
    stop(a).await;

    let b = Cluster::start(StartOptions { bind, ..options(data[1].path(), "b").await }).await.unwrap();
    until(async || match b.read_stale(SHARD).map(|rows| uids(&rows, inbox(&rows))) {
        Ok(uids) if uids.len() == 4 => Ok(()),
        other => Err(other),
    })
    .await;
    for hash in [before, released, small, large] {
        assert!(b.bodies().contains_sound(&hash).unwrap(), "{hash:?}");
    }
    assert!(witness.bodies().contains(&large).unwrap(), "one confirmation releases nothing");
    assert_eq!((witness.lost_bodies(), b.lost_bodies()), (0, 0));
    stop(b).await;
    stop(witness).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_node_catches_up_from_the_log_of_the_witness_alone() {
    returning_node_gets_every_body(false).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_node_catches_up_from_a_snapshot_of_the_witness_alone() {
    returning_node_gets_every_body(true).await;
}
