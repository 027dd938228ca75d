//! What a synchronisation copies, and what it refuses to do.

use super::slapd::{Slapd, dn, person};
use super::{ANN, BASE, PASSWORD, Site, start_node};
use tests::cluster::{PATIENCE, wait_until};
use tests::scrape::Scrape;

/// The command succeeds, and has `part` in its standard error.
#[track_caller]
fn warns(site: Site<'_>, command: &str, part: &str) {
    let output = site.0.cli_with_input(&Vec::from_iter(command.split_whitespace()), "");
    assert!(output.status.success() && String::from_utf8_lossy(&output.stderr).contains(part), "{command}: {output:?}");
}

#[test]
#[ignore = "needs slapd"]
fn attributes_and_groups_are_copied_and_a_rename_keeps_the_mail() {
    let slapd = Slapd::start(&["bob", "cat"]);
    let ann = dn("ann");
    let entries = [
        person("ann").replace("mail: ", "mail: private@example.net\nmail: ")
            + "\ndisplayName: Ann Müller\nmailLocalAddress: info@example.org\nroomNumber: 2G\n"
            + &format!("seeAlso: cn=listed,{BASE}\nseeAlso: cn=gone,{BASE}"),
        format!("dn: cn=direct,{BASE}\nobjectClass: groupOfNames\nmember: {}\nmember: cn=outer,{BASE}", dn("ANN")),
        format!("dn: cn=outer,{BASE}\nobjectClass: groupOfUniqueNames\nuniqueMember: cn=direct,{BASE}"),
        format!("dn: cn=posix,{BASE}\nobjectClass: posixGroup\ngidNumber: 1\nmemberUid: ann"),
        format!("dn: cn=listed,{BASE}\nobjectClass: posixGroup\ngidNumber: 2"),
        format!("dn: cn=unrelated,{BASE}\nobjectClass: posixGroup\ngidNumber: 3\nmemberUid: nobody"),
    ];
    slapd.apply(&entries.join("\n\n"));
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    let flags = "--attribute quota=ROOMNUMBER --attribute member-of=seealso --disabled-filter title=left";
    site.add_source(&format!("{} {flags}", slapd.flags()));
    assert_eq!(site.messages("ann"), 0);
    let groups = site.ok("group list");
    let names = ["direct", "outer", "posix", "listed", "unrelated", "gone"];
    assert_eq!(names.map(|name| groups.contains(name)), [true, true, true, true, false, false], "{groups}");
    let changes = site.sync()["changes"].to_string();
    assert!(changes.contains(&format!("\"{ANN}: add alias info@example.org\"")), "a login copies all else: {changes}");
    site.prints(&format!("account show {ANN}"), "Ann Müller");
    site.prints(&format!("quota show {ANN} --json"), "2147483648");
    assert_eq!(site.deliver("info"), 250);

    slapd.apply(&format!("dn: {ann}\nchangetype: modrdn\nnewrdn: uid=anna\ndeleteoldrdn: 1"));
    slapd.set("anna", "mail", "anna@example.org");
    slapd.set("bob", "title", "left");
    slapd.delete("cat");
    assert!(site.test("bob", PASSWORD).unwrap_err().contains("disabled"));
    site.test("cat", PASSWORD).unwrap_err();
    let report = site.sync();
    assert!(["renamed", "disabled", "vanished"].iter().all(|count| report[count] == 1), "{report}");
    assert_eq!(site.messages("anna"), 1);
    assert_eq!(["bob", "cat"].map(|user| (site.is_enabled(user), site.deliver(user))), [(false, 250); 2]);
    slapd.apply(&person("cat"));
    site.sync();
    assert_eq!(site.messages("cat"), 1);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn all_pages_are_read_and_a_short_listing_disables_nobody() {
    let names: Vec<_> = (0..510).map(|number| format!("u{number}")).collect();
    let slapd = Slapd::start(&Vec::from_iter(names.iter().map(String::as_str)));
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.ok("auth sync --dry-run");
    assert_eq!(site.sync()["created"], 510);

    let metric = |name: &str| Scrape::fetch(node.address("metrics")).unwrap().value(name);
    let entries = || metric("mailnode_applied_entries_total").unwrap();
    let runs = || metric(r#"mailnode_source_syncs_total{source="ldap",result="unchanged"}"#).unwrap_or(0.0);
    site.ok("auth set ldap --sync-interval 1s");
    // Repeated, because a new node has other entries to write.
    wait_until("a run writes no log entry", PATIENCE, || {
        let (entries_before, runs_before) = (entries(), runs());
        wait_until("a whole run has passed", PATIENCE, || runs() >= runs_before + 2.0);
        entries() == entries_before
    });

    site.ok(&format!("auth set ldap --sync-interval 0 --bind-dn cn=limited,{BASE}"));
    site.fails("auth sync ldap --force", "raise the server's size limit");
    site.ok("auth set ldap --user-filter (uid=u1*)");
    site.fails("auth sync", "--force");
    assert!(site.is_enabled("u509"));
    site.ok("auth sync ldap --force");
    assert_eq!(["u1", "u509"].map(|user| site.is_enabled(user)), [true, false]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn groups_neither_merge_nor_vanish_unasked() {
    let slapd = Slapd::start(&["ann", "bob"]);
    let group = |rdns: &str, user: &str| format!("dn: {rdns},{BASE}\nobjectClass: groupOfNames\nmember: {}", dn(user));
    let entries = [("cn=Top Team", "ann"), ("cn=staff", "ann"), ("cn=top-team,cn=staff", "bob")];
    slapd.apply(&entries.map(|(rdns, user)| group(rdns, user)).join("\n\n"));
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&format!("{} --group-prefix Corp.", slapd.flags()));
    site.imap("bob");
    site.prints("auth sync", "cn=top-team,cn=staff");
    let groups = site.ok("group list");
    assert!(groups.contains("corp.staff") && !groups.contains("top-team"), "{groups}");
    site.ok("auth set ldap --merge-group corp.top-team");
    site.sync();
    site.ok("auth set ldap --group-filter (cn=none)");
    slapd.set("bob", "shadowExpire", "1");
    site.fails("auth sync", "2 of 2 groups have vanished");
    assert!(!site.is_enabled("bob"));
    site.prints("group list", "corp.top-team");
}

#[test]
#[ignore = "needs slapd"]
fn a_list_follows_a_group() {
    let slapd = Slapd::start(&["ann", "bob"]);
    slapd.apply(&format!("dn: cn=staff,{BASE}\nobjectClass: posixGroup\ngidNumber: 1\nmemberUid: ann"));
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.sync();
    site.ok("alias add all@example.org group:staff");
    assert_eq!(site.deliver("all"), 250);
    slapd.apply(&format!("dn: cn=staff,{BASE}\nchangetype: modify\nreplace: memberUid\nmemberUid: bob"));
    site.sync();
    assert_eq!(site.deliver("all"), 250);
    assert_eq!([site.messages("ann"), site.messages("bob")], [1, 1]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_cap_defers_the_mail_of_a_new_user_and_a_tenant_takes_no_groups_along() {
    let slapd = Slapd::start(&["ann", "bob"]);
    slapd.apply(&format!("dn: cn=staff,{BASE}\nobjectClass: groupOfNames\nmember: {}", dn("bob")));
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.ok("domain add firm.example");
    site.add_source(&format!("{} --domain firm.example", slapd.flags()));
    site.sync();
    site.ok("account send-as add bob@example.org ann@example.org");
    site.ok("domain cap example.org --accounts 1");
    slapd.set("ann", "mail", "berg@example.org");
    slapd.apply(&person("new").replace("mail: new@", "mail: ann@"));
    slapd.apply(&person("cat"));
    site.sync();
    assert_eq!(["ann", "berg"].map(|user| site.deliver(user)), [450, 250]);
    site.ok("alias add crew@example.org ann@example.org bob@example.org");
    assert_eq!(site.deliver("crew"), 250);
    let id = site.json("queue list")[0]["id"].as_str().unwrap().to_owned();
    site.fails(&format!("queue redirect {id} ann@example.org crew@example.org"), "waits for its new user");
    assert!(site.test("cat", PASSWORD).unwrap_err().contains("accounts, but its cap is 1"));
    site.ok("domain cap example.org --off");
    site.prints("auth sync", "bob@example.org: no longer send as ann@example.org");
    assert_eq!(site.deliver("ann"), 250);

    site.ok("alias add all@firm.example group:staff berg@example.org");
    site.ok("catch-all firm.example berg@example.org");
    site.ok("account forward bob@example.org all@firm.example");
    let warnings = site.json("domain tenant example.org shop")["warnings"].to_string();
    assert!(warnings.contains("left the group staff") && warnings.contains("mail of all@firm.example"), "{warnings}");
    assert!(warnings.contains("forwarding of bob@") && warnings.contains("catch-all address of firm"), "{warnings}");
    site.sync();
    assert!(!site.ok("group list").contains("bob@"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn no_command_gives_a_withheld_address_to_its_former_holder_or_takes_it_out_of_lists() {
    let slapd = Slapd::start(&["ann", "bob"]);
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.sync();
    site.ok("domain cap example.org --accounts 1");
    slapd.set("ann", "mail", "berg@example.org");
    slapd.apply(&person("new").replace("mail: new@", "mail: ann@"));
    site.sync();
    site.ok("alias add crew@example.org ann@example.org bob@example.org");
    site.fails("auth remove ldap", "withholds this address");

    site.ok("account remove berg@example.org --yes");
    site.prints("alias list", ANN);
    site.fails("undelete berg@example.org --into ann@example.org", "withholds this address");
    assert_eq!(site.deliver("ann"), 450);

    warns(site, "alias add ann@example.org bob@example.org", "no longer withheld");
    site.ok("auth remove ldap");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_withheld_own_address_goes_back_to_its_account_and_the_mailbox_to_nobody_else() {
    let slapd = Slapd::start(&["ann", "bob"]);
    let (_data, node) = start_node(&[]);
    let site = Site(&node);
    site.ok("alias add berg@example.org berg@example.net");
    site.add_source(&slapd.flags());
    site.sync();
    slapd.set("ann", "mail", "berg@example.org");
    slapd.apply(&person("new").replace("mail: new@", "mail: ann@"));
    let warnings = site.sync()["warnings"].to_string();
    assert!(warnings.contains("mailnode alias remove") && !warnings.contains("account rename"), "{warnings}");
    let (link, way_out) = (format!("auth link {ANN}"), format!("alias add {ANN} {ANN}"));
    site.fails("auth remove ldap", &way_out);
    site.fails(&link, &way_out);

    site.ok(&format!("auth unlink {ANN}"));
    site.fails(&link, &way_out);
    let warnings = site.sync()["warnings"].to_string();
    assert!(warnings.contains(&way_out) && !warnings.contains(&link) && !warnings.contains("no longer"), "{warnings}");

    slapd.delete("new");
    site.sync();
    assert_eq!(site.deliver("ann"), 450);
    warns(site, &way_out, "no longer withheld");
    site.sync();
    assert_eq!(site.deliver("ann"), 250);

    slapd.delete("bob");
    slapd.apply(&person("next").replace("mail: next@", "mail: bob@"));
    warns(site, "auth link bob@example.org", "can now read all its mail");
    site.ok("auth remove ldap");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_domain_is_renamed_once_the_directory_has_the_new_addresses() {
    let slapd = Slapd::start(&["ann"]);
    let dns = tests::name_server::NameServer::start();
    let (resolver, relay) = (dns.address.to_string(), tests::programs::free_address().to_string());
    let (_data, node) = start_node(&["--dns", &resolver, "--relay", &relay]);
    let site = Site(&node);
    site.add_source(&slapd.flags());
    site.sync();
    site.ok(&format!("alias add all@example.org {ANN}"));
    site.fails("domain rename example.org example.com", &format!("gives out addresses such as {ANN}"));

    site.ok("domain alias example.com example.org");
    site.ok("auth set ldap --domain example.org,example.com");
    slapd.set("ann", "mail", "ann@example.com");
    assert_eq!(site.sync()["renamed"], 1);
    site.prints("domain rename example.org example.com", "1 account, 1 alias");

    assert_eq!(site.sync()["renamed"], 0);
    site.run("auth test ann@example.com --password-stdin", PASSWORD).unwrap();
    assert_eq!(["ann", "all"].map(|user| site.deliver(user)), [250; 2]);
}
