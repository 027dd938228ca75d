//! The runner on a paused clock, with leaderships that the test sets.

use super::*;
use crate::limits::{FAILING_AFTER, PANIC_MEMORY};
use crate::runtime::sleep;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

const SECOND: Duration = Duration::from_secs(1);
const HOUR: Duration = Duration::from_secs(3600);

#[derive(Default)]
struct World {
    led: Leaderships,
    is_impaired: bool,
    broken: Option<GroupId>,
    rounds: Vec<u32>,
}

#[derive(Clone, Default)]
struct Node(Arc<Mutex<World>>);

impl Host for Node {
    fn leaderships(&self) -> Leaderships {
        self.0.lock().led.clone()
    }

    fn is_impaired(&self) -> bool {
        self.0.lock().is_impaired
    }

    fn now(&self) -> UnixMillis {
        7
    }
}

impl Node {
    fn start(led: &[(u32, u64)]) -> (Node, Runner) {
        let node = Node::default();
        node.lead(led);
        (node.clone(), Runner::new(node, CancellationToken::new()))
    }

    fn lead(&self, led: &[(u32, u64)]) {
        self.0.lock().led = led.iter().map(|(group, term)| (GroupId(*group), *term)).collect();
    }

    fn round(&mut self, group: GroupId) -> BoxFuture<'_, Outcome> {
        let mut world = self.0.lock();
        world.rounds.push(group.0);
        std::future::ready(if world.broken == Some(group) { Err("broken".into()) } else { Ok(()) }).boxed()
    }

    async fn rounds_within(&self, time: Duration) -> Vec<u32> {
        sleep(time).await;
        std::mem::take(&mut self.0.lock().rounds)
    }
}

fn problems(runner: &Runner) -> Vec<String> {
    runner.jobs().into_iter().filter_map(|job| job.problem).collect()
}

#[tokio::test(start_paused = true)]
async fn a_job_that_panics_is_restarted_with_backoff_and_counted() {
    let (_, runner) = Node::start(&[]);
    let starts = Arc::new(AtomicU64::new(0));
    runner.serve("fragile", Scope::Node, starts.clone(), |starts, job| async move {
        assert!(starts.fetch_add(1, Relaxed) >= 3, "too early");
        job.report(Ok(()));
        std::future::pending::<()>().await;
    });
    sleep(2 * SECOND).await;
    assert_eq!((starts.load(Relaxed), problems(&runner).len()), (2, 0));
    sleep(6 * SECOND).await;
    let job = runner.jobs().remove(0);
    assert_eq!((job.runs, job.failures, job.panics, job.last_success), (4, 3, 3, Some(7)));
    assert_eq!(problems(&runner), ["panicked: too early"]);
    sleep(PANIC_MEMORY).await;
    assert!(problems(&runner).is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_panic_in_one_round_costs_only_the_state_of_its_shard() {
    let (node, runner) = Node::start(&[(1, 1), (2, 1)]);
    runner.repeat("count", Scope::Shards, Schedule::every(10 * SECOND), (node.clone(), 0), |(node, count), shard| {
        *count += 1;
        assert!((shard.0, *count) != (1, 2));
        node.round(GroupId(shard.0 * 10 + *count))
    });
    assert_eq!(node.rounds_within(25 * SECOND).await, [11, 21, 22, 11]);
    assert_eq!(runner.jobs()[0].panics, 1);
}

#[tokio::test(start_paused = true)]
async fn lasting_failures_are_a_finding_until_a_success_or_the_end_of_the_leadership() {
    let (node, runner) = Node::start(&[(1, 1), (2, 1)]);
    node.0.lock().broken = Some(GroupId(1));
    runner.repeat("scan", Scope::Shards, Schedule::every(SECOND), node.clone(), Node::round);
    sleep(FAILING_AFTER / 2).await;
    assert!(problems(&runner).is_empty());
    sleep(FAILING_AFTER).await;
    assert_eq!(problems(&runner), [format!("{}: broken", GroupId(1))]);
    node.0.lock().broken = Some(GroupId(2));
    sleep(2 * SECOND).await;
    assert!(problems(&runner).is_empty());
    sleep(2 * FAILING_AFTER).await;
    assert_eq!(problems(&runner).len(), 1);
    node.lead(&[(1, 1)]);
    sleep(SECOND).await;
    assert!(problems(&runner).is_empty());
}

#[tokio::test(start_paused = true)]
async fn failures_without_a_quorum_are_counted_but_are_no_finding() {
    let (node, runner) = Node::start(&[]);
    node.0.lock().broken = Some(GroupId::DIRECTORY);
    node.0.lock().is_impaired = true;
    runner.repeat("scan", Scope::Node, Schedule::every(SECOND), node, Node::round);
    sleep(2 * FAILING_AFTER).await;
    assert!(runner.jobs()[0].failures > 100);
    assert!(problems(&runner).is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_scoped_job_starts_and_stops_with_each_leadership() {
    let (node, runner) = Node::start(&[(0, 1)]);
    let tasks = TaskTracker::new();
    runner.serve("serve", Scope::Shards, (node.clone(), tasks.clone()), |(node, tasks), job| {
        node.0.lock().rounds.push(job.group().0);
        tasks.track_future(std::future::pending::<()>())
    });
    let steps: [(&[_], &[_], _); 4] =
        [(&[(0, 1)], &[], 0), (&[(1, 1), (2, 1)], &[1, 2], 2), (&[(1, 1), (2, 2)], &[2], 2), (&[(1, 1)], &[], 1)];
    for (led, started, running) in steps {
        node.lead(led);
        assert_eq!(node.rounds_within(SECOND).await, started);
        assert_eq!(tasks.len(), running);
    }
    runner.stop.cancel();
    sleep(SECOND).await;
    assert!(tasks.is_empty() && runner.tasks.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_prompt_job_runs_after_an_election_and_backs_off_after_failures() {
    let (node, runner) = Node::start(&[(1, 1)]);
    let schedule = Schedule::every(HOUR).promptly().backing_off(4 * SECOND);
    runner.repeat("scan", Scope::Shards, schedule, node.clone(), Node::round);
    assert_eq!(node.rounds_within(SECOND).await, [1]);
    node.0.lock().broken = Some(GroupId(2));
    node.lead(&[(1, 1), (2, 1)]);
    // After 0, 1, 3, 7 and 11 seconds.
    assert_eq!(node.rounds_within(13 * SECOND).await, [2; 5]);
    node.lead(&[(1, 1)]);
    assert_eq!(node.rounds_within(HOUR).await, [1]);
}

#[tokio::test(start_paused = true)]
async fn a_job_backs_off_on_an_impaired_node_as_well() {
    let (node, runner) = Node::start(&[(1, 1)]);
    node.0.lock().broken = Some(GroupId(1));
    node.0.lock().is_impaired = true;
    runner.repeat("scan", Scope::Shards, Schedule::every(SECOND).backing_off(HOUR), node.clone(), Node::round);
    // After 1, 2, 4 and 8 seconds.
    assert_eq!(node.rounds_within(13 * SECOND).await, [1; 4]);
}

#[tokio::test(start_paused = true)]
async fn a_shutdown_waits_for_a_last_round_only_where_one_is_scheduled() {
    let (node, runner) = Node::start(&[(1, 1)]);
    runner.repeat("save", Scope::Node, Schedule::every(HOUR).and_at_stop(), node.clone(), Node::round);
    runner.repeat("scan", Scope::Shards, Schedule::every(HOUR), node.clone(), Node::round);
    sleep(SECOND).await;
    runner.stop.cancel();
    runner.tasks.close();
    runner.tasks.wait().await;
    assert_eq!(node.0.lock().rounds, [0]);
}
