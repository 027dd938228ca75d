//! Runs the guide's commands for moving a domain as they are written there, while mail arrives at the old node.

use super::{ANN, BOB, CY, Site, assert_says, exits, imap, mask, populate, start_in};
use clients::smtp::Smtp;
use tests::cluster::{PATIENCE, wait_until};
use tests::name_server::NameServer;
use tests::programs::{Program, require};

const GUIDE: &str = include_str!("../../../../docs/guide/migration.md");

/// Runs a block of the guide in the old node's folder, and fails on the first command that does.
fn run(block: &str, old: &Site, new: &Site) {
    let site = if block.trim_start().starts_with("# new cluster") { new } else { old };
    let block = block.replace("new.example.net:25", &new.node.address("smtp").to_string());
    let script = format!("mailnode() {{ \"$BINARY\" --data \"$DATA\" \"$@\"; }}\n{block}");
    let shell = Program::new("sh", old.folder.path()).args(["-ec", &script]);
    let said = shell.environment("BINARY", tests::node::binary()).environment("DATA", site.node.data()).run().ok();
    assert!(!said.contains(" failed\n"), "{block}\n{said}");
}

/// Sends one message to each, and waits until they have left the queues.
fn send(old: &Site, new: &Site, step: &str, recipients: &[&str]) -> Vec<String> {
    let mut subjects = Vec::new();
    for to in recipients {
        let subject = format!("Subject: {step} to {to}");
        let mut smtp = Smtp::connect(old.node.address("smtp")).unwrap();
        smtp.command("EHLO client.example.net").unwrap();
        let message = format!("{subject}\r\n\r\nHello\r\n");
        smtp.deliver("shop@example.net", &[to], message.as_bytes()).unwrap().expect(250).unwrap();
        subjects.push(subject);
    }
    let is_empty = |site: &Site| exits(site, 0, "queue list --json").trim() == "[]";
    wait_until("the queues are empty", PATIENCE, || is_empty(old) && is_empty(new));
    subjects
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_guide_moves_a_domain_and_loses_and_doubles_no_mail() {
    require(&["jq"]);
    let dns = NameServer::start();
    // The administrators of both nodes are in a domain that stays.
    let (old, new) = (start_in("old.example", &dns), start_in("new.example", &dns));
    exits(&old, 0, "domain add example.org");
    populate(&old);
    let mask = mask(&old);
    imap(&old, ANN, &["CREATE INBOX/Kunden", "SUBSCRIBE INBOX/Kunden"]);
    exits(&old, 0, "domain remove example.com");
    exits(&new, 0, "domain tenant new.example other");
    exits(&old, 0, "account vacation bob@example.org --off");
    exits(&old, 0, "alias add both@example.org group:sales");
    exits(&new, 0, "settings set trusted-network 127.0.0.1");

    let (_, section) = GUIDE.split_once("### Moving a domain to another cluster").unwrap();
    let blocks = Vec::from_iter(section.split("```sh\n").skip(1).map(|rest| rest.split_once("```").unwrap().0));
    let (removal, copying) = blocks.split_last().unwrap();
    let last_export = copying.len() - 2;
    let (accounts, domain) = removal.split_at(removal.find("mailnode domain remove").unwrap());
    let (mut for_ann, mut for_bob) = (Vec::new(), Vec::new());
    for (step, block) in copying.iter().chain([&accounts]).enumerate() {
        run(block, &old, &new);
        let send = |recipients: &[&str]| send(&old, &new, &format!("step {step}"), recipients);
        for_ann.extend(send(&[ANN, "ann+x@example.org"]));
        if step < last_export {
            for_ann.extend(send(&[&mask]));
        }
        for_bob.extend(send(&[CY, "unknown@example.org", "postmaster@example.org"]));
        let for_both = send(&["both@example.org"]);
        for_ann.extend(for_both.clone());
        for_bob.extend(for_both);
    }
    run(domain, &old, &new);

    for (user, mut sent) in [(ANN, for_ann), (BOB, for_bob)] {
        let fetched = imap(&new, user, &["EXAMINE INBOX", "FETCH 1:* BODY.PEEK[HEADER.FIELDS (SUBJECT)]"]);
        let mut found = Vec::from_iter(fetched.lines().filter(|line| line.starts_with("Subject: ")));
        found.sort_unstable();
        sent.sort_unstable();
        assert_eq!(found, sent, "{user}");
    }
    assert_says(&imap(&new, ANN, &["LSUB \"\" *"]), &["INBOX/Kunden"]);
    assert_says(&exits(&new, 0, &format!("calendar list {ANN}")), &["Club/2"]);
    assert!(!exits(&old, 0, "route list").contains("example.org="));
}
