//! A mailbox that IMAP and JMAP change in random turns looks the same by both after each.

use sim::take_turns;
use std::ops::Range;

const QUICK_SEEDS: u64 = 10;
const SEEDS: u64 = 40;
const TURNS: u64 = 40;

#[test]
fn a_mailbox_driven_by_both_stays_equal() {
    check(0..QUICK_SEEDS);
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn it_stays_equal_with_more_seeds() {
    check(QUICK_SEEDS..SEEDS);
}

fn check(seeds: Range<u64>) {
    for seed in seeds {
        let (taken, wrong) = take_turns(seed, TURNS);
        assert_eq!(wrong, None, "seed {seed}, after\n{}", taken.join("\n"));
        assert_eq!(taken.len(), TURNS as usize);
    }
}
