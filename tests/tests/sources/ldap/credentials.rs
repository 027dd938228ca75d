//! What holds for a linked account whatever its source: mechanisms, confirmations, app passwords and second factor.

use super::slapd::Slapd;
use super::{ANN, PASSWORD, Site, start_node};
use crate::password_links;
use crate::sources::kit::Outcome::{Accepted, Disabled, SecondFactor, Temporary, Wrong};
use crate::sources::kit::{SASL_PROTOCOLS, assert_password, assert_token, capabilities, https};
use serde_json::json;
use tests::programs::{Program, require};

#[test]
#[ignore = "long: .ci/full processes"]
fn saslprep_applies_to_local_passwords_only() {
    let slapd = Slapd::start(&["ann", "bob"]);
    let (_directory, node) = start_node(&[]);
    Site(&node).add_source(&slapd.flags());
    // SASLprep changes the first and refuses the second. The six logins of each race to create the account.
    for (user, password) in [("ann", "Louis \u{2168} of France"), ("bob", "key \u{1f511}")] {
        slapd.set(user, "userPassword", password);
        assert_password(&node, &format!("{user}@example.org"), password, Accepted);
    }
    node.add_account("local@example.org", "Louis IX of France");
    assert_password(&node, "local@example.org", "Louis \u{2168} of France", Accepted);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_client_that_prefers_scram_logs_in() {
    require(&["mbsync"]);
    let slapd = Slapd::start(&["ann"]);
    let (directory, node) = start_node(&["--scram-sha1", "--channel-binding"]);
    let site = Site(&node);
    let offers_scram = || SASL_PROTOCOLS.map(|protocol| capabilities(&node, protocol).contains("SCRAM"));
    site.add_source(&slapd.flags());
    assert_eq!(offers_scram(), [false; 4]);

    slapd.set("ann", "userPassword", "lanterns");
    let (home, port) = (tempfile::tempdir().unwrap(), node.address("imaps").port());
    let configuration = format!(
        "IMAPStore far\nHost localhost\nPort {port}\nUser {ANN}\nPass lanterns\nSSLType IMAPS\nCertificateFile {}\n\n\
         MaildirStore near\nInbox ~/mail\n\nChannel all\nFar :far:\nNear :near:\nCreate Near\n",
        directory.path().join("tls/self-signed.pem").display(),
    );
    std::fs::write(home.path().join(".mbsyncrc"), configuration).unwrap();
    Program::new("mbsync", home.path()).args(["all"]).run().ok();

    site.ok("auth remove ldap --yes");
    assert_eq!(offers_scram(), [true; 4]);
    assert_eq!(site.login("ann", "lanterns"), Temporary);
}

#[test]
#[ignore = "needs slapd and curl"]
fn an_adopted_account_keeps_every_credential_but_its_local_password() {
    let slapd = Slapd::start(&["ann"]);
    let (directory, node) = start_node(&[]);
    let (site, local) = (Site(&node), "lanterns by the quay");
    node.add_account(ANN, local);
    assert_eq!(site.login("ann", local), Accepted);
    let link = site.ok(&format!("account password-link {ANN}"));
    site.add_source(&slapd.flags());
    assert!(site.ok("auth set ldap --adopt").contains(&format!("\n  {ANN}\n")));
    site.sync();
    let link = link.trim().rsplit('/').next().unwrap();
    assert_eq!(password_links::redeem(node.address("https"), link, local), "invalid");
    assert_eq!(site.login("ann", local), Wrong);

    let jar = directory.path().join("cookies").display().to_string();
    let post = |path, form: serde_json::Value, status: &str| {
        let reply = https(&node, path, &["-b", &jar, "-c", &jar, "--json", &form.to_string()]);
        assert!(reply.starts_with(status), "{path}: {reply}");
        serde_json::from_str::<serde_json::Value>(reply.split_once(' ').unwrap().1).unwrap_or_default()
    };
    let bearer = post("/login", json!({ "name": ANN, "password": PASSWORD, "bearer": true }), "200");
    assert_token(&node, ANN, bearer["token"].as_str().unwrap(), Accepted);
    post("/login", json!({ "name": ANN, "password": PASSWORD }), "204");
    post("/account/password", json!({ "password": PASSWORD, "new": local }), "409");
    post("/account/app-passwords", json!({ "password": local, "name": "phone" }), "403");
    let added = post("/account/app-passwords", json!({ "password": PASSWORD, "name": "phone" }), "20");

    site.ok(&format!("second-factor on {ANN}"));
    assert_password(&node, ANN, PASSWORD, SecondFactor);
    site.ok(&format!("account disable {ANN}"));
    assert_password(&node, ANN, PASSWORD, Disabled);
    site.ok(&format!("account enable {ANN}"));
    drop(slapd);
    assert_eq!(site.login("ann", added["password"].as_str().unwrap()), Accepted);
}
