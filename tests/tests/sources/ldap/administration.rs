//! The `auth` commands, and what the other commands do with linked accounts.

use super::slapd::{Slapd, person};
use super::{ANN, BASE, Outcome, PASSWORD, SERVICE, SERVICE_PASSWORD, Site, start_node};
use serde_json::json;
use tests::cluster::{PATIENCE, wait_until};

const LOCAL_PASSWORD: &str = "a-local-password-7";

/// Checks the exit code, and a part of the output.
#[track_caller]
fn expect(site: Site<'_>, command: &str, input: &str, code: i32, part: &str) {
    let output = site.0.cli_with_input(&Vec::from_iter(command.split(' ')), &format!("{input}\n"));
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(output.status.code() == Some(code) && text.contains(part), "{command}: {}: {text}", output.status);
}

#[test]
#[ignore = "needs slapd"]
fn a_source_is_checked_before_it_is_stored_and_its_secret_stays_hidden() {
    let slapd = Slapd::start(&["ann"]);
    let (_directory, node) = start_node(&[]);
    let site = Site(&node);
    let add = format!("auth add ldap --domain EXAMPLE.org --base-dn {BASE} {SERVICE} {}", slapd.flags());
    expect(site, &add, "wrong", 1, "Nothing was stored");
    for (flags, cause) in [
        ("--name A/b", "1 to 32 lower-case"),
        ("--domain elsewhere.example", "no such domain"),
        ("--timeout 0", "1 to 60 seconds"),
        ("--timeout 61s", "1 to 60 seconds"),
        ("--outage-grace 31d", "at most 30 days"),
    ] {
        site.fails(&format!("{add} {flags}"), cause);
    }
    assert_eq!(site.json("auth list"), json!([]));
    site.prints(&add, "mailnode auth sync ldap");
    site.fails(&add, "already exists");
    site.fails(&format!("{add} --name second"), "already has the login source ldap");
    site.fails("auth set pam --name ldap", "of the kind ldap");

    site.ok("domain add second.example");
    expect(site, "auth set ldap --timeout 60s --domain example.org,second.example", "", 0, "stored");
    site.fails("domain remove second.example", "still has the login source ldap");
    let moved = format!("auth set ldap --url ldap://{}", slapd.plain);
    for command in [&moved, "auth set ldap --plaintext"] {
        expect(site, command, "", 1, "give the bind password");
    }
    site.ok(&format!("{moved} --bind-password-file /dev/stdin"));
    assert_eq!(site.json("auth show ldap")["source"]["timeout_seconds"], 60);
    for command in ["auth list --json", "auth show ldap", "audit --json", "settings list --json"] {
        assert!(!site.ok(command).contains(SERVICE_PASSWORD), "{command}");
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_login_test_names_the_cause_and_changes_nothing() {
    let mut slapd = Slapd::start(&["ann", "bob", "cat", "dan"]);
    let (_directory, node) = start_node(&[]);
    let site = Site(&node);
    let test = |user: &str, password: &str, code: i32, part: &str| {
        expect(site, &format!("auth test {user}@example.org --password-stdin"), password, code, part);
    };
    node.add_account("bob@example.org", LOCAL_PASSWORD);
    site.ok(&format!("alias add info@example.org {ANN}"));
    site.add_source(&slapd.flags());
    let state = || (site.json("account list"), site.json("audit"), site.json("auth list"));
    let before = state();
    test("ann", PASSWORD, 0, "at the first login");
    test("ann", "wrong", 1, "failed");
    test("bob", LOCAL_PASSWORD, 0, "matches the local password");
    test("bob", PASSWORD, 1, "mailnode auth link bob@example.org");
    test("info", PASSWORD, 1, "is an alias");
    test("nobody", PASSWORD, 1, "no user with this address");
    site.prints("auth sync --dry-run", "not applied: 3 created");
    assert_eq!(state(), before);

    site.sync();
    slapd.delete("dan");
    site.sync();
    site.ok("account disable cat@example.org");
    assert_eq!(site.json(&format!("auth test {ANN}"))["outcome"], "possible");
    test("cat", PASSWORD, 1, "by an administrator");
    test("dan", PASSWORD, 1, "has vanished from ldap");
    slapd.stop();
    test("ann", PASSWORD, 4, "fails temporarily");
    test("bob", LOCAL_PASSWORD, 0, "accepted");
    site.ok("auth remove ldap");
    test("ann", PASSWORD, 4, "mailnode auth unlink");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn account_commands_respect_a_link() {
    let slapd = Slapd::start(&["ann"]);
    let (_directory, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.sync();
    assert_eq!(site.json(&format!("account show {ANN}"))["password_source"], "ldap");
    site.prints("account list", "ldap");
    for (verb, rest) in [("password", "--generate"), ("password-link", ""), ("rename", "anna@example.org")] {
        site.fails(&format!("account {verb} {ANN} {rest}"), "comes from the login source ldap");
    }
    expect(site, &format!("account role {ANN} help-desk"), "", 0, "keep a local administrator");
    let file = slapd.file("accounts.csv");
    site.ok(&format!("account export {file}"));

    expect(site, &format!("auth unlink {ANN}"), "", 0, "has no password now");
    site.fails(&format!("auth unlink {ANN}"), "not linked");
    site.run(&format!("account password {ANN} --password-stdin"), LOCAL_PASSWORD).unwrap();
    assert_eq!(site.login("ann", LOCAL_PASSWORD), Outcome::Accepted);
    site.ok(&format!("auth link {ANN}"));
    assert_eq!(site.login("ann", PASSWORD), Outcome::Accepted);
    assert!(site.test("ann", LOCAL_PASSWORD).is_err());

    site.prints(&format!("account remove {ANN}"), "a new, empty account");
    site.ok(&format!("account import {file}"));
    site.fails(&format!("auth test {ANN}"), "has no password");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_slow_failing_or_stopped_run_is_reported() {
    let mut slapd = Slapd::start(&["ann"]);
    let (_directory, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.prints("status", "not synchronised yet");
    site.sync();
    assert_eq!(site.ok("audit").matches("auth sync").count(), 1);
    site.ok("settings set alert-delay 1s");

    // Longer than a request waits for a run, so the command has to poll.
    site.ok("auth set ldap --timeout 3s --no-probe");
    slapd.hang();
    expect(site, "auth sync", "", 4, "synchronising ldap");
    site.prints("status", "ldap is unavailable");
    let has_alert = || site.ok("alert list").contains("login-source (ldap)");
    wait_until("the alert begins", PATIENCE, has_alert);

    slapd.restart();
    site.ok("auth set ldap --timeout 60s");
    slapd.delete("ann");
    expect(site, "auth sync", "", 1, "--force");
    expect(site, "doctor", "", 1, "ldap has stopped");
    site.prints("auth sync ldap --force", "1 vanished");
    wait_until("the alert ends", PATIENCE, || !has_alert());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_user_who_returns_with_a_new_id_can_be_linked_to_the_former_account() {
    let slapd = Slapd::start(&["ann", "bob"]);
    let (_directory, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.sync();
    assert_eq!(site.deliver("ann"), 250);
    wait_until("the message arrives", PATIENCE, || site.messages("ann") == 1);
    slapd.apply(&person("again").replace("again@", "ann@"));
    expect(site, &format!("auth link {ANN}"), "", 1, "ambiguous");
    slapd.delete("ann");
    site.sync();
    let accounts = site.ok("account list");
    let link = format!("auth link {}", accounts.split_whitespace().find(|word| word.contains(".former-")).unwrap());
    site.fails(&link, "the user is linked to ann@");
    site.ok(&format!("account remove {ANN}"));
    site.ok(&link);
    site.sync();
    assert_eq!(site.messages("ann"), 1);
}
