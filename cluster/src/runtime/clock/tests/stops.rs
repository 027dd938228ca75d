//! Which stops count towards an age, with nodes that go down and keep only what they have saved.

use super::{BEGINNING, DAY, Duration, Estimate, HOUR, Instant, Memory, Trusted, YEAR};
use crate::limits::CLOCK_LEAP_SPANS_MAX;

#[derive(Default)]
struct Machine {
    node: Option<Estimate>,
    disk: Option<(u64, Memory)>,
    error: i64,
}

struct Site {
    at: Instant,
    true_time: i64,
    machines: Vec<Machine>,
}

impl Site {
    /// The first `running` members have run for a day.
    fn new(members: usize, running: usize) -> Site {
        let machines = (0..members).map(|_| Machine::default()).collect();
        let mut site = Site { at: Instant::now(), true_time: BEGINNING, machines };
        site.start(0..running, 0);
        site.pass(DAY);
        site
    }

    fn start(&mut self, nodes: impl IntoIterator<Item = usize>, error: i64) {
        for node in nodes {
            let disk = self.machines[node].disk;
            let started = Estimate::start(disk.map(|(time, _)| time), (self.true_time + error) as u64, self.at);
            let memory = disk.map_or(Memory::default(), |(_, memory)| memory);
            self.machines[node] = Machine { node: Some(started.remembering(memory)), disk, error };
        }
        self.pass(0);
    }

    fn stop(&mut self, nodes: impl IntoIterator<Item = usize>) {
        for node in nodes {
            self.machines[node].node = None;
        }
    }

    fn set(&mut self, node: usize, error: i64) {
        self.machines[node].error = error;
        self.pass(0);
    }

    /// One round of comparisons, so a node must have its leap as soon as it is trusted.
    fn pass(&mut self, ms: i64) {
        self.at += Duration::from_millis(ms as u64);
        self.true_time += ms;
        for machine in &mut self.machines {
            if let Some(node) = &mut machine.node {
                node.observe((self.true_time + machine.error) as u64, self.at);
            }
        }
        let members = self.machines.len();
        for place in (0..members).rev() {
            let Some(mut node) = self.machines[place].node.take() else { continue };
            let peers: Vec<_> = self.machines.iter().filter_map(|it| it.node.as_ref()).map(Estimate::reading).collect();
            node.compare(members, &peers);
            let machine = &mut self.machines[place];
            machine.disk = node.to_save().or(machine.disk);
            machine.node = Some(node);
        }
    }

    /// The days that a trusted node leaves out of the age of the oldest mail.
    fn days_left_out(&self, node: usize) -> i64 {
        let reading = self.machines[node].node.as_ref().unwrap().reading();
        assert_eq!(reading.trust, Trusted);
        reading.leap.error_ms(BEGINNING as u64) as i64 / DAY
    }
}

#[test]
fn a_start_of_all_weeks_ahead_ages_nothing_however_often_it_is_passed_on() {
    for members in [1, 2, 3] {
        let mut site = Site::new(members, members);
        for _ in 0..5 {
            site.start(0..members, 60 * DAY);
            site.pass(DAY);
            assert!((0..members).all(|node| site.days_left_out(node) == 60));
        }
        let reading = site.machines[0].node.as_ref().unwrap().reading();
        let age_ms = |days: i64| reading.time - (days * DAY) as u64;
        assert_eq!(reading.leap.horizon(age_ms(6)), BEGINNING as u64);
        assert_eq!(reading.leap.horizon(age_ms(1)), age_ms(1));
    }
}

#[test]
fn a_late_node_and_a_new_one_adopt_the_leap() {
    let mut site = Site::new(4, 3);
    site.stop(0..3);
    site.start(0..2, 60 * DAY);
    site.pass(DAY);
    for node in [2, 3] {
        site.start([node], 60 * DAY);
        assert_eq!(site.days_left_out(node), 60);
    }
}

#[test]
fn a_new_node_does_not_account_for_the_time_before_it() {
    let mut site = Site::new(2, 1);
    site.start(0..2, 60 * DAY);
    assert_eq!([0, 1].map(|node| site.days_left_out(node)), [60; 2]);
}

#[test]
fn a_stop_or_a_wrong_start_beside_a_running_node_is_no_leap() {
    for members in [2, 3] {
        for error in [0, -YEAR, -5 * DAY, 40 * DAY, YEAR] {
            let mut site = Site::new(members, members);
            site.stop([1]);
            site.pass(10 * DAY);
            site.start([1], error);
            site.set(1, 0);
            site.pass(DAY);
            assert!((0..members).all(|node| site.days_left_out(node) == 0), "{members} {error}");
        }
    }
}

#[test]
fn a_restart_or_a_jump_during_the_wait_loses_no_leap() {
    for jump in [0, HOUR] {
        let mut site = Site::new(1, 1);
        site.start([0], 60 * DAY);
        site.set(0, 60 * DAY + jump);
        site.start([0], 60 * DAY + jump);
        site.pass(DAY);
        assert_eq!(site.days_left_out(0), 60);
    }
}

#[test]
fn a_start_ahead_while_a_jump_is_ignored_ages_nothing() {
    let mut site = Site::new(1, 1);
    site.set(0, DAY);
    site.start([0], 60 * DAY);
    site.pass(DAY);
    assert_eq!(site.days_left_out(0), 60);
}

#[test]
fn a_later_correction_takes_back_only_its_part_of_the_leap() {
    for (error, days) in [(30 * DAY, 31), (0, 1)] {
        let mut site = Site::new(1, 1);
        site.start([0], 60 * DAY);
        site.pass(DAY);
        site.set(0, error);
        site.pass(DAY);
        site.start([0], error);
        site.pass(100 * DAY);
        assert_eq!(site.days_left_out(0), days);
    }
}

#[test]
fn nightly_stops_postpone_expiry_by_a_bounded_time_and_displace_no_recent_long_leap() {
    let nights = CLOCK_LEAP_SPANS_MAX as i64;
    let mut site = Site::new(1, 1);
    site.start([0], 60 * DAY);
    site.pass(DAY);
    for night in 1..400 {
        site.stop([0]);
        site.pass(12 * HOUR);
        site.start([0], 60 * DAY);
        site.pass(12 * HOUR);
        let expected = if night <= 90 { 60 + night.min(nights - 1) / 2 } else { nights / 2 };
        assert_eq!(site.days_left_out(0), expected, "{night}");
    }
}
