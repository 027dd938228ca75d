//! Real problems of real nodes are reported once when they begin and once when they end.

mod counterparts;
mod findings;
mod outages;
mod reserve;
mod restored;
mod summary;

use counterparts::{Resolver, Webhook};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering::Relaxed;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape, wait_until};
use tests::disk::Disk;
use tests::knot::Knot;
use tests::node::Node;

const OPERATOR: &str = "operator@example.org";

/// For a backup, which would have an alert of its own where `/tmp` is a tmpfs or in a container's layer.
fn lasting_home() -> tempfile::TempDir {
    tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap()
}

#[track_caller]
fn cli(node: &Node, line: &str, code: i32) -> String {
    let output = node.cli_with_input(&Vec::from_iter(line.split(' ')), PASSWORD);
    assert_eq!(output.status.code(), Some(code), "{line}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn configure(node: &Node, webhook: &Webhook, delay: &str) {
    cli(node, &format!("account add {OPERATOR} --admin --password-stdin"), 0);
    cli(node, &format!("settings set alert-webhook {}", webhook.url), 0);
    cli(node, &format!("settings set alert-delay {delay}"), 0);
}

/// The operator's mails about the beginning and the end of alerts whose title begins so.
fn mails(node: &Node, title: &str) -> Option<[usize; 2]> {
    let mut imap = clients::imap::Imap::connect_patiently(node.address("imap"), PATIENCE).ok()?;
    imap.login(OPERATOR, PASSWORD).ok()?;
    imap.ok("EXAMINE INBOX").ok()?;
    let subjects = imap.ok("UID FETCH 1:* BODY.PEEK[HEADER.FIELDS (SUBJECT)]").ok()?.text();
    Some(["Alert", "Resolved"].map(|word| subjects.matches(&format!("[mailnode] {word}: {title}")).count()))
}

fn wait_for_mails(node: &Node, titles: &[&str], counts: [usize; 2]) {
    for title in titles {
        wait_until(&format!("{counts:?} mails about {title}"), PATIENCE, || mails(node, title) == Some(counts));
    }
}

fn wait_for_events(webhook: &Webhook, titles: &[&str], events: &[&str]) {
    for title in titles {
        wait_until(&format!("{events:?} of {title} at the webhook"), PATIENCE, || webhook.events(title) == events);
    }
}

#[test]
fn a_lost_leader_and_a_lost_quorum_are_reported_once_across_restarts() {
    let (mut cluster, webhook) = (Cluster::start_with(3, Shape { relays: false }, &[]), Webhook::start());
    configure(cluster.node(0), &webhook, "3s");
    let leader = cluster.wait_for("a leader of the directory", PATIENCE, || {
        let status = cluster.status(0)?;
        (0..3).find(|node| status["shards"][0]["leader"] == cluster.name(*node))
    });
    let (second, last) = ((leader + 1) % 3, (leader + 2) % 3);
    let down = format!("node-down ({})", cluster.name(leader));
    let blocked = format!("writes-blocked ({}.example.org)", cluster.name(last));
    webhook.fails.store(true, Relaxed);
    cluster.kill(leader);
    wait_for_mails(cluster.node(last), &[&down, "no-margin"], [1, 0]);
    let listed = cli(cluster.node(last), "alert list", 0);
    assert!(listed.contains(&down) && listed.contains("not delivered yet"), "{listed}");
    assert!(cli(cluster.node(last), "alert test", 4).contains("503"));
    webhook.fails.store(false, Relaxed);
    wait_for_events(&webhook, &[&down, "no-margin"], &["begin"]);

    cluster.kill(second);
    wait_for_events(&webhook, &[&blocked], &["begin"]);
    cluster.kill(last);
    (0..3).for_each(|node| cluster.spawn(node, &[]));
    (0..3).for_each(|node| cluster.ready(node));
    wait_for_events(&webhook, &[&down, "no-margin", &blocked], &["begin", "end"]);
    wait_for_mails(cluster.node(last), &[&down, "no-margin", &blocked], [1, 1]);
    wait_for_mails(cluster.node(last), &["test"], [1, 0]);
    assert!((0..3).all(|node| !cluster.log(node).contains("key=secret")));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn changed_records_and_block_lists_are_reported_and_an_outage_is_not() {
    let knot = Knot::start();
    let (home, webhook, resolver) = (tempfile::tempdir().unwrap(), Webhook::start(), Resolver::start(knot.address));
    // SPF, DKIM and DMARC are never published.
    let mx = "example.org. MX 10 mail.example.org.";
    knot.add(&format!("mail.example.org. A 127.0.0.7\n2.0.0.127.list.example. A 127.0.0.2\n{mx}"));
    let node = Node::start_with(home.path(), &["--dns", &resolver.address.to_string()]).unwrap();
    configure(&node, &webhook, "1s");
    cli(&node, "settings set check-dnsbl list.example", 0);
    knot.add("7.0.0.127.list.example. A 127.0.0.2");
    wait_for_events(&webhook, &["block-list (mail.example.org on list.example)"], &["begin"]);

    resolver.fails.store(true, Relaxed);
    wait_until("the node has failed to check four times", PATIENCE, || resolver.failed_rounds.lock().len() >= 4);
    assert_eq!((mails(&node, "dns"), mails(&node, "block-list")), (Some([0, 0]), Some([1, 0])));
    knot.remove(mx);
    resolver.fails.store(false, Relaxed);
    wait_for_events(&webhook, &["dns (example.org)"], &["begin"]);
    assert!(cli(&node, "alert list", 0).contains("--check): MX example.org is missing\n"));
    knot.add(mx);
    knot.remove("7.0.0.127");
    wait_for_mails(&node, &["dns", "block-list"], [1, 1]);
}

fn file_with(path: &Path, content: &[u8]) -> Option<PathBuf> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flatten().find_map(|entry| file_with(&entry.path(), content)),
        Err(_) => (fs::read(path).ok()? == content).then(|| path.to_owned()),
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn certificate_backup_queue_and_damage_are_reported_once_across_a_restart() {
    let (home, webhook) = (lasting_home(), Webhook::start());
    let path = |name: &str| home.path().join(name).display().to_string();
    let (data, chain, key, target) = (home.path().join("data"), path("chain"), path("key"), path("backup"));
    let certify = |name: &str| {
        let made = rcgen::generate_simple_self_signed([name.to_owned()]).unwrap();
        fs::write(&chain, made.cert.pem()).and_then(|()| fs::write(&key, made.signing_key.serialize_pem())).unwrap();
    };
    certify("other.example.org");
    let flags =
        ["--certificate", &chain, "--private-key", &key, "--queue-retry-first", "1", "--queue-delay-notice", "1s"];
    let mut node = Node::start_with(&data, &flags).unwrap();
    configure(&node, &webhook, "2s");

    let text = b"Subject: invoice\r\n\r\nPlease pay 1000 EUR.\r\n";
    let mut imap = clients::imap::Imap::connect_patiently(node.address("imap"), PATIENCE).unwrap();
    imap.login(OPERATOR, PASSWORD).unwrap();
    imap.append("Drafts", "", text).unwrap();
    wait_until("the body is stored", PATIENCE, || file_with(&data.join("bodies"), text).is_some());
    // A clean stop takes the body out of the log, from which a start would restore it.
    node.stop();
    node = Node::start_with(&data, &flags).unwrap();
    fs::write(path("backup-key"), "a key for tests, long enough to be accepted").unwrap();
    cli(&node, &format!("backup set {target} --key-file {}", path("backup-key")), 0);
    cli(&node, "backup now", 0);
    fs::rename(&target, path("away")).and_then(|()| fs::write(&target, "")).unwrap();
    let body = file_with(&data.join("bodies"), text).unwrap();
    fs::write(&body, "damaged").unwrap();
    cli(&node, "verify", 1);
    cli(&node, "alias add away@example.org bob@example.net", 0);
    let mut smtp = clients::smtp::Smtp::connect_patiently(node.address("lmtp"), PATIENCE).unwrap();
    smtp.command("LHLO client.example.org").unwrap();
    assert_eq!(smtp.deliver(OPERATOR, &["away@example.org"], text).unwrap().code, 250);
    let kinds = ["certificate", "backup", "queue", "damage"];
    wait_for_mails(&node, &kinds, [1, 0]);

    node.kill();
    certify("mail.example.org");
    node = Node::start_with(&data, &flags).unwrap();
    wait_for_mails(&node, &kinds[..1], [1, 1]);
    wait_for_mails(&node, &kinds[1..], [1, 0]);
    fs::write(&body, text).and_then(|()| fs::remove_file(&target)).unwrap();
    fs::rename(path("away"), &target).unwrap();
    cli(&node, "verify", 0);
    cli(&node, "queue hold --all", 0);
    wait_for_mails(&node, &kinds, [1, 1]);
    wait_for_events(&webhook, &kinds, &["begin", "end"]);
    assert_eq!(mails(&node, "no-margin"), Some([0, 0]));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_filling_disk_is_reported_by_mail_and_a_full_one_by_webhook() {
    let disk = Disk::mount(256);
    let (node, webhook) = (Node::start(&disk.data()).unwrap(), Webhook::start());
    configure(&node, &webhook, "1s");
    let ballast = |name: &str, free_percent: u64| {
        let space = rustix::fs::statvfs(disk.data()).unwrap();
        let bytes = (space.f_bavail - space.f_blocks * free_percent / 100) * space.f_frsize;
        let file = fs::File::create(disk.data().with_file_name(name)).unwrap();
        rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), 0, bytes).unwrap();
        file
    };
    let most = ballast("most", 9);
    wait_for_mails(&node, &["disk (mail)"], [1, 0]);
    assert!(cli(&node, "doctor", 1).contains("warning  disk"));
    ballast("rest", 1);
    wait_for_events(&webhook, &["writes-blocked"], &["begin"]);
    most.set_len(0).unwrap();
    wait_for_mails(&node, &["disk (mail)", "writes-blocked"], [1, 1]);
}
