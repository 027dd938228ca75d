//! Programs that log in with the token of a session instead of a password, by every protocol for mail, in `tokens.py`.

use super::world::World;

#[test]
#[ignore = "needs python3"]
fn tokens_log_in_by_every_protocol_and_passwords_are_none() {
    let world = World::start(&[]);
    let said = world.python("tokens.py").run().ok();
    assert!(said.ends_with("done\n"), "{said}");
    let log = world.log();
    let refused = |mechanism: &str| {
        let mechanism = format!("mechanism=\"{mechanism}\"");
        log.lines().filter(|line| line.contains("login failed") && line.contains(&mechanism)).count()
    };
    assert_eq!([refused("OAUTHBEARER"), refused("XOAUTH2")], [3, 3], "each failure is one line: {log}");
    world.finish();
}
