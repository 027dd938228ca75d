//! The search for a body before its messages are removed: it finds any sound copy, and needs every member (I19).

use crate::common::*;
use crate::members::until_held_by;
use crate::witness_bodies::{commit, join, store_message};
use cluster::scrub::SearchError;
use std::fs;

#[tokio::test(flavor = "multi_thread")]
async fn a_search_names_the_node_with_a_sound_copy_and_the_node_that_is_silent() {
    let data = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let a = start(data[0].path()).await;
    let b = join(&a, data[1].path(), "b", false).await;
    until_held_by(&[&a, &b]).await;
    commit(&a, 1, create_account(ACCOUNT)).await;
    let hash = store_message(&a, 2, 100_000).await;
    b.read(SHARD).await.unwrap();
    let damage = |node: usize| fs::write(data[node].path().join(storage::bodies::place(&hash)), "the rest").unwrap();

    // A repair may mend the first node's file at any time, so either node may be named.
    damage(0);
    let search = a.search_bodies([hash].into(), false).await.unwrap();
    assert!(search.sound.contains_key(&hash) && search.holders.len() == 1, "{search:?}");

    until(async || {
        [0, 1].into_iter().for_each(damage);
        let search = a.search_bodies([hash].into(), true).await.unwrap();
        if search.sound.is_empty() { Ok(()) } else { Err(search) }
    })
    .await;
    assert_eq!(fs::read(data[1].path().join("set-aside/damaged").join(hash.to_hex())).unwrap(), b"the rest");

    stop(b).await;
    let unanswered = a.search_bodies([hash].into(), false).await;
    assert!(matches!(&unanswered, Err(SearchError::NoAnswer { node, .. }) if node == "b"), "{unanswered:?}");
    stop(a).await;
}
