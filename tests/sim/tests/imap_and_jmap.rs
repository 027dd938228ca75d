//! A mailbox that IMAP and JMAP change in random turns looks the same by both after each.

use sim::take_turns;

const SEEDS: u64 = 40;
const TURNS: u64 = 40;

#[test]
fn a_mailbox_driven_by_both_stays_equal() {
    for seed in 0..SEEDS {
        let (taken, wrong) = take_turns(seed, TURNS);
        assert_eq!(wrong, None, "seed {seed}, after\n{}", taken.join("\n"));
        assert_eq!(taken.len(), TURNS as usize);
    }
}
