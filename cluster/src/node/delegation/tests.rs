//! Both ends of a stream of delegated work, in memory and on a paused clock.

use super::answering;
use super::message::Frame;
use super::receiving::{Delegated, DelegationError};
use crate::limits::{DELEGATION_PIECE_BYTES, DELEGATION_SILENCE_MAX, DELEGATION_WINDOW_BYTES};
use crate::runtime::{Instant, JoinHandle, sleep, spawn};
use crate::testing::streams;
use crate::transport::CallError;
use bytes::Bytes;
use futures::stream::{self, BoxStream, StreamExt};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

fn connect(answers: BoxStream<'static, Bytes>) -> (Delegated, JoinHandle<Result<(), CallError>>) {
    let (near, far) = streams();
    let delegate = spawn(answering::send(far, answers, || Some(Frame::Alive { leader: None })));
    (Delegated::start(near, || false, |_| ()), delegate)
}

#[tokio::test(start_paused = true)]
async fn answers_of_any_size_arrive_whole_and_in_order() {
    let sizes = [0, 1, DELEGATION_PIECE_BYTES, DELEGATION_PIECE_BYTES + 1, 3 * DELEGATION_WINDOW_BYTES, 2];
    let answers = sizes.map(|size| (0..size).map(|at| (at % 251) as u8).collect::<Bytes>());
    let (mut delegated, _) = connect(stream::iter(answers.clone()).boxed());
    for answer in answers {
        assert_eq!(delegated.next().await, Ok(Some(answer)));
    }
    assert_eq!(delegated.next().await, Ok(None));
}

#[tokio::test(start_paused = true)]
async fn a_caller_that_does_not_read_stops_the_work_and_one_that_leaves_ends_it() {
    let made = Arc::new(AtomicUsize::new(0));
    let counted = made.clone();
    let (delegated, delegate) = connect(
        stream::repeat_with(move || {
            counted.fetch_add(DELEGATION_PIECE_BYTES, Relaxed);
            Bytes::from(vec![0; DELEGATION_PIECE_BYTES])
        })
        .boxed(),
    );
    sleep(Duration::from_secs(60)).await;
    assert_eq!(made.load(Relaxed), DELEGATION_WINDOW_BYTES + DELEGATION_PIECE_BYTES);
    drop(delegated);
    assert!(delegate.await.unwrap().is_err());
    assert_eq!(Arc::strong_count(&made), 1, "the work was dropped");
}

#[tokio::test(start_paused = true)]
async fn a_long_computation_is_no_dead_peer() {
    let slow = stream::once(sleep(DELEGATION_SILENCE_MAX * 10)).map(|()| Bytes::from("done"));
    let (mut delegated, _) = connect(slow.boxed());
    assert_eq!(delegated.next().await, Ok(Some(Bytes::from("done"))));
}

#[tokio::test(start_paused = true)]
async fn a_silent_peer_is_lost_and_sooner_when_it_answers_no_probes() {
    for is_gone in [false, true] {
        let ((near, _far), started) = (streams(), Instant::now());
        let mut delegated = Delegated::start(near, move || is_gone, |_| ());
        assert!(matches!(delegated.next().await, Err(DelegationError::Lost(_))));
        assert_eq!(started.elapsed() < DELEGATION_SILENCE_MAX, is_gone);
    }
}
