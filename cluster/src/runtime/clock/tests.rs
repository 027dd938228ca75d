//! Clusters of clocks that jump, drift and restart.

use super::ClockTrust::{self, Disagrees, Disputed, Jumped, Resumed, Trusted};
use super::estimate::{Estimate, Memory};
use crate::runtime::Instant;
use std::time::Duration;

mod stops;

const BEGINNING: i64 = 1_800_000_000_000;
const HOUR: i64 = 3_600_000;
const DAY: i64 = 24 * HOUR;
const YEAR: i64 = 365 * DAY;

struct Clocks {
    at: Instant,
    true_time: i64,
    /// The error of each system clock.
    errors: Vec<i64>,
    nodes: Vec<Estimate>,
}

impl Clocks {
    fn new(errors: &[i64]) -> Clocks {
        let at = Instant::now();
        let nodes = errors.iter().map(|error| Estimate::start(None, (BEGINNING + error) as u64, at)).collect();
        let mut clocks = Clocks { at, true_time: BEGINNING, errors: errors.to_vec(), nodes };
        clocks.pass(0);
        clocks
    }

    fn pass(&mut self, ms: i64) {
        self.at += Duration::from_millis(ms as u64);
        self.true_time += ms;
        for (node, error) in self.nodes.iter_mut().zip(&self.errors) {
            node.observe((self.true_time + error) as u64, self.at);
        }
        let members = self.nodes.len();
        for node in (0..members).chain(0..members) {
            let mut peers: Vec<_> = self.nodes.iter().map(Estimate::reading).collect();
            peers.remove(node);
            self.nodes[node].compare(members, &peers);
        }
    }

    fn set(&mut self, errors: &[i64]) {
        self.errors = errors.to_vec();
        self.pass(1_000);
    }

    fn restart(&mut self, node: usize, error: i64) {
        self.errors[node] = error;
        let memory = self.nodes[node].to_save().map_or(Memory::default(), |(_, memory)| memory);
        let started = Estimate::start(Some(self.true_time as u64), (self.true_time + error) as u64, self.at);
        self.nodes[node] = started.remembering(memory);
        self.pass(0);
    }

    /// Each node's trust, and the error of the time that it uses.
    fn seen(&self) -> Vec<(ClockTrust, i64)> {
        self.nodes.iter().map(Estimate::reading).map(|it| (it.trust, it.time as i64 - self.true_time)).collect()
    }
}

#[test]
fn one_wrong_clock_is_never_used_while_another_node_runs() {
    for members in [2, 3, 5] {
        for offset_ms in [YEAR, -YEAR, 40 * DAY, HOUR, -HOUR] {
            for restarts in [false, true] {
                let mut clocks = Clocks::new(&vec![0; members]);
                clocks.errors[1] = offset_ms;
                if restarts {
                    clocks.restart(1, offset_ms);
                }
                for ms in [0, 30 * DAY] {
                    clocks.pass(ms);
                    assert_eq!(clocks.seen()[..2], [(Trusted, 0), (Disagrees { offset_ms }, 0)]);
                }
                clocks.set(&vec![0; members]);
                assert_eq!(clocks.seen(), vec![(Trusted, 0); members]);
            }
        }
    }
}

#[test]
fn a_jump_of_all_clocks_is_adopted_only_when_it_lasts() {
    for members in [1, 2, 3] {
        for (by_ms, doubt_ms) in [(YEAR, DAY), (-YEAR, DAY), (DAY, HOUR), (-60_000, 300_000)] {
            let mut clocks = Clocks::new(&vec![0; members]);
            clocks.set(&vec![by_ms; members]);
            clocks.set(&vec![0; members]);
            assert_eq!(clocks.seen(), vec![(Trusted, 0); members]);
            clocks.set(&vec![by_ms; members]);
            clocks.pass(doubt_ms - 1);
            assert_eq!(clocks.seen(), vec![(Jumped { by_ms }, 0); members]);
            clocks.pass(1);
            assert_eq!(clocks.seen(), vec![(Trusted, by_ms); members]);
        }
    }
}

#[test]
fn a_majority_that_has_just_jumped_outvotes_nobody() {
    let mut clocks = Clocks::new(&[0; 3]);
    clocks.set(&[0, YEAR, YEAR]);
    assert_eq!(clocks.seen()[..2], [(Trusted, 0), (Disagrees { offset_ms: YEAR }, 0)]);
    clocks.pass(DAY);
    assert_eq!(clocks.seen()[..2], [(Disagrees { offset_ms: -YEAR }, YEAR), (Trusted, YEAR)]);
}

#[test]
fn a_single_node_notices_a_jump_across_a_restart_and_its_correction() {
    let resumed = (Resumed { stopped_ms: 40 * DAY as u64 }, 40 * DAY);
    for (error, seen) in [(YEAR, (Jumped { by_ms: YEAR }, 0)), (-DAY, (Jumped { by_ms: -DAY }, 0)), (40 * DAY, resumed)]
    {
        let mut clocks = Clocks::new(&[0]);
        clocks.restart(0, error);
        assert_eq!(clocks.seen(), [seen]);
        // It was really stopped for an hour.
        clocks.set(&[HOUR]);
        assert_eq!(clocks.seen(), [(Trusted, HOUR)]);
        clocks = Clocks::new(&[0]);
        clocks.restart(0, error);
        clocks.pass(DAY);
        assert_eq!(clocks.seen(), [(Trusted, error)]);
    }
}

#[test]
fn two_clocks_that_drift_apart_are_both_distrusted_until_one_is_corrected() {
    let mut clocks = Clocks::new(&[0, 20_000]);
    clocks.set(&[0, 40_000]);
    assert_eq!(clocks.seen(), [(Disputed { offset_ms: -40_000 }, 0), (Disputed { offset_ms: 40_000 }, 40_000)]);
    clocks.set(&[0, 0]);
    assert_eq!(clocks.seen(), [(Trusted, 0); 2]);
}

#[test]
fn a_clock_at_the_limit_does_not_flap() {
    let mut clocks = Clocks::new(&[0; 3]);
    for (error, may_lead) in [(29_000, true), (31_000, false), (29_000, false), (10_000, true)] {
        clocks.set(&[error, 0, 0]);
        assert_eq!(clocks.seen()[0].0.may_lead(), may_lead, "{error}");
    }
}

#[test]
fn the_first_setting_of_a_clock_is_no_jump() {
    let mut clocks = Clocks::new(&[-BEGINNING]);
    clocks.set(&[0]);
    assert_eq!(clocks.seen(), [(Trusted, 0)]);
}

#[test]
fn a_doubt_survives_a_restart_and_an_adopted_jump_ages_nothing() {
    let mut clocks = Clocks::new(&[0]);
    clocks.set(&[30 * DAY]);
    clocks.restart(0, 30 * DAY);
    assert_eq!(clocks.seen(), [(Jumped { by_ms: 30 * DAY }, 0)]);
    let confirmed = Estimate::start(None, clocks.nodes[0].reading().system, clocks.at);
    let (_, memory) = clocks.nodes[0].to_save().unwrap();
    assert_eq!(confirmed.remembering(memory).leap().error_ms(0), 30 * DAY as u64);
    clocks.pass(DAY);
    let stamp = clocks.true_time as u64;
    let now = clocks.nodes[0].reading().time;
    let leap = clocks.nodes[0].leap();
    assert_eq!(stamp + leap.error_ms(stamp), now);
    assert_eq!([leap.horizon(now - 1), leap.horizon(now + 1)], [stamp - 1, now + 1]);
}

#[test]
fn a_clock_that_stood_still_during_a_long_stop_of_all_is_not_followed() {
    let mut clocks = Clocks::new(&[0, 0, -10 * DAY]);
    let saved = Some((BEGINNING - 10 * DAY) as u64);
    clocks.nodes =
        clocks.errors.iter().map(|error| Estimate::start(saved, (BEGINNING + error) as u64, clocks.at)).collect();
    clocks.pass(HOUR);
    assert_eq!(clocks.seen()[0], (Resumed { stopped_ms: 10 * DAY as u64 }, 0));
    clocks.pass(DAY);
    assert_eq!(clocks.seen()[1..], [(Trusted, 0), (Disagrees { offset_ms: -10 * DAY }, 0)]);
}

#[test]
fn scheduled_mail_waits_after_a_short_stop_until_the_time_is_confirmed() {
    let clocks = Clocks::new(&[0]);
    let stop = clocks.true_time as u64..(clocks.true_time + 3 * HOUR) as u64;
    let mut ahead = Estimate::start(Some(stop.start), stop.end, clocks.at);
    ahead.compare(3, &[Estimate::start(Some(stop.start), stop.start, clocks.at).reading()]);
    assert_eq!(ahead.doubtful_stop(), Some(stop));
    ahead.compare(3, &[clocks.nodes[0].reading(); 2]);
    assert_eq!(ahead.doubtful_stop(), None);
}

#[test]
fn scheduled_mail_waits_only_briefly_after_a_long_stop() {
    let mut clocks = Clocks::new(&[0]);
    let stopped_at = clocks.true_time as u64;
    clocks.restart(0, 10 * DAY);
    assert_eq!(clocks.nodes[0].doubtful_stop(), Some(stopped_at..stopped_at + 10 * DAY as u64));
    clocks.pass(HOUR);
    assert_eq!((clocks.nodes[0].doubtful_stop(), clocks.seen()[0].0.is_trusted()), (None, false));
}

#[test]
fn a_clock_in_doubt_names_the_time_that_holds_if_it_is_wrong() {
    let rivals = |clocks: &Clocks| {
        Vec::from_iter(clocks.nodes.iter().map(|node| node.reading().rival() as i64 - clocks.true_time))
    };
    assert_eq!(rivals(&Clocks::new(&[0, 0, YEAR])), [0, 0, 0]);
    assert_eq!(rivals(&Clocks::new(&[0, YEAR])), [YEAR, 0]);
    let mut single = Clocks::new(&[0]);
    single.restart(0, 30 * DAY);
    assert_eq!(rivals(&single), [0]);
    let mut single = Clocks::new(&[0]);
    single.set(&[DAY]);
    assert_eq!(rivals(&single), [DAY]);
    single.pass(60_000);
    assert_eq!(single.nodes[0].jumped_at(), Some(BEGINNING as u64 + 1_000));
    single.restart(0, YEAR);
    assert_eq!(single.nodes[0].jumped_at(), Some(u64::MAX));
    single.set(&[YEAR + HOUR]);
    assert_eq!(single.nodes[0].jumped_at(), Some(u64::MAX));
}
