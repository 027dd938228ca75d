//! The executor of the simulation, without a cluster.

use cluster::limits::REMOTE_BODIES_MAX;
use cluster::runtime::{Waiter, sleep, spawn};
use futures::future::join_all;
use sim::executor::Executor;
use std::time::Duration;

#[test]
fn blocking_waits_that_nest_deeper_than_there_are_turns_fail_instead_of_hanging() {
    let wait = |_| spawn(async { Waiter::here().wait(sleep(Duration::from_secs(1))).is_ok() });

    let ended = Executor::new(0).run(async move { join_all((0..2 * REMOTE_BODIES_MAX).map(wait)).await });

    let succeeded = ended.unwrap().into_iter().filter(|ended| matches!(ended, Ok(true))).count();
    assert_eq!(succeeded, REMOTE_BODIES_MAX);
}
