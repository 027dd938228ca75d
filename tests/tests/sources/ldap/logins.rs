//! Passwords, odd names, locks and outages.

use super::slapd::{Slapd, person};
use super::{ANN, BASE, PASSWORD, Site, start_node};
use crate::sources::kit::Outcome::{Accepted, Disabled, Temporary, Wrong};
use crate::sources::kit::{Protocol, assert_password, by_password};
use tests::cluster::{PATIENCE, wait_until};

#[test]
#[ignore = "needs slapd and curl"]
fn every_protocol_asks_the_directory() {
    let slapd = Slapd::start(&["ann", "bob"]);
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    assert_password(&node, ANN, PASSWORD, Accepted);
    site.sync();
    slapd.set("bob", "shadowExpire", "1");
    assert_password(&node, "bob@example.org", PASSWORD, Disabled);
    assert_password(&node, ANN, "wrong", Wrong);
    assert_eq!(site.login("admin", &node.admin_password().unwrap()), Accepted);
    let shown = site.ok("auth show ldap") + &site.ok("auth list --json") + &node.log();
    assert!(!shown.contains(super::SERVICE_PASSWORD) && !shown.contains("Pass*"), "{shown}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn names_are_not_filters() {
    let slapd = Slapd::start(&["ann", "a*n"]);
    slapd.apply(&person("odd").replace("uid=odd", r"uid=o\\d(d)\, *"));
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&format!("{} --attribute id=uid", slapd.flags()));
    assert_eq!([site.login("a*n", PASSWORD), site.login("odd", PASSWORD)], [Accepted; 2]);
    std::thread::scope(|scope| {
        for name in ["an*", "ann)(uid=*", "\"(\"", r"\61nn", "ann\0"] {
            let (node, address) = (&node, format!("{name}@example.org"));
            scope.spawn(move || assert_eq!(by_password(node, Protocol::Jmap, &address, PASSWORD), Wrong, "{name:?}"));
        }
    });
    slapd.apply(&person("twin").replace("mail: twin", "mail: ann"));
    assert!(site.test("ann", PASSWORD).unwrap_err().contains("ambiguous"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_password_policy_ends_sessions_and_locks_but_guesses_disable_nobody() {
    let slapd = Slapd::start(&["ann", "bob", "cat"]);
    slapd.apply(&format!(
        "dn: cn=policy,{BASE}\nobjectClass: device\nobjectClass: pwdPolicy\npwdAttribute: userPassword\n\
         pwdLockout: TRUE\npwdMaxFailure: 1"
    ));
    slapd.set("bob", "pwdPolicySubentry", &format!("cn=policy,{BASE}"));
    slapd.set("ann", "pwdChangedTime", "20200101000000Z");
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.sync();
    let [mut ann, mut bob] = ["ann", "bob"].map(|user| site.imap(user));
    // The run that sees the new password ends the memory of this rejection.
    assert_eq!(site.login("ann", "another"), Wrong);
    slapd.set("ann", "userPassword", "another");
    slapd.set("cat", "pwdAccountLockedTime", "000001010000Z");
    site.test("bob", "a guess").unwrap_err();
    assert!(site.test("bob", PASSWORD).unwrap_err().contains("locked"));
    site.sync();
    assert_eq!(["bob", "cat"].map(|user| site.is_enabled(user)), [true, false]);
    wait_until("the old password's session ends", PATIENCE, || ann.command("NOOP").is_err());
    bob.ok("NOOP").unwrap();
    assert_eq!([site.login("ann", PASSWORD), site.login("ann", "another")], [Wrong, Accepted]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_repeated_stale_password_does_not_lock_the_user_out() {
    let slapd = Slapd::start(&["ann"]);
    slapd.apply(&format!(
        "dn: cn=policy,{BASE}\nobjectClass: device\nobjectClass: pwdPolicy\npwdAttribute: userPassword\n\
         pwdLockout: TRUE\npwdMaxFailure: 2"
    ));
    slapd.set("ann", "pwdPolicySubentry", &format!("cn=policy,{BASE}"));
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.sync();
    assert_eq!(["stale", "stale", PASSWORD].map(|password| site.login("ann", password)), [Wrong, Wrong, Accepted]);
}

#[test]
#[ignore = "needs slapd and curl"]
fn an_outage_is_temporary_and_mail_still_arrives() {
    let mut slapd = Slapd::start(&["ann", "bob"]);
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    assert_eq!(site.deliver("ann") / 100, 4, "before the first run");
    site.sync();
    assert_eq!(site.deliver("nobody"), 550);
    slapd.stop();
    assert_password(&node, ANN, PASSWORD, Temporary);
    site.fails("auth sync", "refused");
    assert_eq!([site.deliver("ann"), site.deliver("nobody") / 100], [250, 4]);

    slapd.restart();
    slapd.hang();
    site.ok("auth set ldap --timeout 1s --no-probe");
    assert_eq!((site.login("ann", PASSWORD), site.deliver("ann")), (Temporary, 250));
    assert_eq!(site.login("admin", &node.admin_password().unwrap()), Accepted);

    slapd.restart();
    site.ok("auth set ldap --timeout 30s");
    assert_eq!(site.messages("ann"), 2);
    slapd.apply(&format!("dn: cn=mailnode,{BASE}\nchangetype: modify\nreplace: userPassword\nuserPassword: new"));
    assert_eq!(site.login("bob", PASSWORD), Temporary);
    assert!(site.test("bob", PASSWORD).unwrap_err().contains("service account"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_recent_password_outlasts_an_outage_only_with_grace() {
    let mut slapd = Slapd::start(&["ann", "bob"]);
    let nodes = [start_node(&[]), start_node(&[])];
    let [lenient, strict] = nodes.each_ref().map(|(_, node)| Site(node));
    for (site, grace) in [(lenient, "1h"), (strict, "0")] {
        site.add_source(&format!("{} --outage-grace {grace}", slapd.flags()));
        site.sync();
        assert_eq!(site.login("ann", PASSWORD), Accepted);
    }
    slapd.stop();
    wait_until("the cache of logins expires", PATIENCE, || strict.login("ann", PASSWORD) == Temporary);
    assert_password(lenient.0, ANN, PASSWORD, Accepted);
    assert_eq!([lenient.login("ann", "wrong"), lenient.login("bob", PASSWORD)], [Temporary; 2]);
}
