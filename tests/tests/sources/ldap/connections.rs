//! TLS, options, replicas and referrals.

use super::slapd::Slapd;
use super::{BASE, PASSWORD, SERVICE, Site, start_node};
use crate::sources::kit::Outcome::{Accepted, Temporary};
use std::fs;
use tests::name_server::NameServer;
use tests::programs::free_address;

/// A file with the CAs of both.
fn authorities(one: &Slapd, other: &Slapd) -> String {
    fs::write(one.file("both.pem"), [one, other].map(|it| fs::read(it.file("ca.pem")).unwrap()).concat()).unwrap();
    one.file("both.pem")
}

#[test]
#[ignore = "needs slapd and curl"]
fn certificates_and_options_are_checked() {
    let mut slapd = Slapd::start(&["ann"]);
    let names = NameServer::start();
    let (_data, node) = start_node(&["--dns", &names.address.to_string()]);
    let (site, set) = (Site(&node), format!("auth set ldap {SERVICE}"));
    site.add_source(&slapd.flags());
    let [named, misnamed] = ["ldap.example.org", "other.example.org"].map(|host| {
        names.host(host, slapd.tls.ip().to_string().parse().unwrap());
        format!("--url ldaps://{host}:{}", slapd.tls.port())
    });
    let start_tls = format!("--url ldap://{}", slapd.plain);
    site.prints(&format!("{set} {start_tls}"), "with StartTLS");
    site.prints(&format!("{set} {named}"), "with TLS");
    for (flags, cause) in [
        (misnamed.as_str(), "not valid for name"),
        ("--ca-file=", "UnknownIssuer"),
        (&format!("{start_tls} --ca-file="), "UnknownIssuer"),
        ("--url ldap.example.org", "expected ldaps://"),
        ("--base-dn dc=elsewhere", "check the base DN"),
        ("--group-base-dn dc=elsewhere", "\"groups\" failed"),
        (&format!("--url ldaps://{}", slapd.plain), "use ldap://"),
        (&format!("--url ldaps://{}", free_address()), "cannot connect to 127."),
        ("--preset ad", "see --preset"),
        ("--user-filter (a=b", "invalid user filter"),
        ("--user-filter (mail=%u)", "placeholder"),
        (&format!("--group-filter {}", "(!".repeat(5_000)), "limit of 16"),
        ("--attribute alias=mail", "unknown field"),
        ("--attribute address=mail)(a", "not a valid attribute"),
    ] {
        site.fails(&format!("{set} {flags}"), cause);
    }
    site.ok(&format!("{set} {misnamed} --no-probe"));
    assert_eq!(site.login("ann", PASSWORD), Temporary);
    site.ok(&format!("{set} --ca-file {}", slapd.file("server.pem")));
    assert_eq!(site.login("ann", PASSWORD), Accepted);

    let configuration = fs::read_to_string(slapd.file("slapd.conf")).unwrap();
    fs::write(slapd.file("slapd.conf"), configuration.replace("\nTLS", "\n# TLS")).unwrap();
    slapd.restart();
    site.fails(&format!("{set} {start_tls}"), "StartTLS failed");
    site.prints(&format!("{set} {start_tls} --plaintext"), "no encryption");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn logins_survive_a_restart_and_pass_dead_and_hanging_replicas() {
    let users = ["ann", "bob", "cat", "dan"];
    let (mut first, mut second) = (Slapd::start(&users), Slapd::start(&users));
    second.stop();
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    let urls = format!("--url ldaps://{} --url ldap://{} --url ldaps://{}", free_address(), first.plain, second.tls);
    site.add_source(&format!("{urls} --ca-file {}", authorities(&first, &second)));
    assert_eq!(site.login("ann", PASSWORD), Accepted);
    first.restart();
    assert_eq!(site.login("bob", PASSWORD), Accepted);
    second.restart();
    first.hang();
    assert_eq!(site.login("cat", PASSWORD), Accepted);
    assert_eq!(site.sync()["users"], 4);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn referrals_are_followed_only_to_named_servers() {
    let (home, mut branch) = (Slapd::start(&["ann"]), Slapd::start(&["bob"]));
    let referral = |to: &Slapd| {
        let classes = "objectClass: referral\nobjectClass: extensibleObject";
        format!("dn: ou=more,ou=people,{BASE}\n{classes}\nref: ldap://{}/ou=people,{BASE}", to.plain)
    };
    home.apply(&referral(&branch));
    branch.apply(&referral(&home));
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&format!("--url ldap://{} --ca-file {}", home.plain, authorities(&home, &branch)));
    let report = site.sync();
    assert!(report["users"] == 1 && report["warnings"].to_string().contains("not followed"), "{report}");
    site.fails(&format!("auth set ldap --base-dn ou=more,ou=people,{BASE}"), "does not hold");

    site.ok(&format!("auth set ldap {SERVICE} --referral-url ldap://{}", branch.plain));
    assert_eq!(site.sync()["users"], 2);
    assert_eq!(site.login("bob", PASSWORD), Accepted);
    branch.stop();
    site.fails("auth sync", "refused");
    assert!(site.is_enabled("bob"));
    assert_eq!(site.login("ann", PASSWORD), Accepted);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_directory_that_shows_no_user_is_an_outage() {
    let slapd = Slapd::start(&["ann", "bob"]);
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    assert_eq!(site.login("ann", PASSWORD), Accepted);
    site.ok("auth set ldap --user-filter title=none --no-probe");
    for user in ["ann", "bob"] {
        assert!(site.test(user, PASSWORD).unwrap_err().contains("fails temporarily"), "{user}");
    }
}
