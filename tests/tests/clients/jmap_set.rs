//! What all JMAP types have in common: the rules of /set, whose table is in `jmap_set.py`, and the check of `using`.

use super::world::World;
use tests::cluster::{PATIENCE, wait_until};

#[test]
#[ignore = "needs python3"]
fn every_type_follows_the_rules_of_set() {
    let world = World::start_with(&[], &["--push-networks", "127.0.0.1/32"]);
    world.add_account("bob@example.org");
    world.python("jmap_set.py").args(["rules"]).run().ok();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_failed_change_does_not_redirect_later_ones_to_a_hidden_mailbox() {
    let world = World::start(&[]);
    world.add_account("bob@example.org");
    world.python("jmap_set.py").args(["hidden"]).run().ok();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_setting_serves_methods_whose_capability_is_missing_in_using() {
    let world = World::start(&[]);
    let outcomes = || world.python("jmap_set.py").args(["using"]).run().ok();
    assert_eq!(outcomes(), "unknownMethod unknownMethod unknownMethod\n");
    world.cli(&["settings", "set", "jmap-lenient-using", "true"]);
    wait_until("the setting applies to HTTP and WebSocket", PATIENCE, || outcomes() == "unknownMethod ok ok\n");
}
