//! A body whose file is truncated is never served or sent as if it were whole.

use super::jmap::{ask, curl};
use super::scheduled::{emails, start};
use super::world::{PASSWORD, USER, World};
use serde_json::json;
use std::fs;
use std::path::PathBuf;
use tests::cluster::{PATIENCE, wait_until};
use tests::sink::Sink;

fn message(subject: &str, lines: usize) -> String {
    format!(
        "From: <{USER}>\r\nTo: <bob@example.net>\r\nSubject: {subject}\r\n\r\n{}",
        "a line of text\r\n".repeat(lines)
    )
}

/// Cuts the files in a folder of the data directory, or in its subfolders, to a third once there are `count`.
fn truncate(world: &World, folder: &str, count: usize) {
    fn files(path: PathBuf) -> Vec<PathBuf> {
        let Ok(entries) = fs::read_dir(&path) else { return vec![path] };
        entries.flat_map(|entry| files(entry.unwrap().path())).collect()
    }
    let folder = world.home().with_file_name("data").join(folder);
    wait_until("the files are there", PATIENCE, || files(folder.clone()).len() == count);
    for path in files(folder) {
        let file = fs::OpenOptions::new().write(true).open(path).unwrap();
        file.set_len(file.metadata().unwrap().len() / 3).unwrap();
    }
}

#[test]
#[ignore = "needs curl and python3"]
fn a_truncated_body_is_refused_by_pop3_imap_jmap_and_export() {
    let sink = Sink::start().unwrap();
    let (world, account) = start(&sink);
    let mut imap = world.imap();
    for (subject, lines) in [("small", 100), ("large", 100_000)] {
        imap.append("INBOX", "", message(subject, lines).as_bytes()).unwrap();
    }
    let ids: Vec<_> = emails(&world, &account).into_values().collect();
    let get = json!({ "accountId": account, "ids": ids, "properties": ["blobId"] });
    let blobs = ask(&world, "--http2", json!([["Email/get", get, "g"]])).remove(0);
    truncate(&world, "bodies", 2);

    imap.ok("SELECT INBOX").unwrap();
    for number in [1, 2] {
        let url = format!("pop3s://localhost:{}/{number}", world.port("pop3s"));
        let (login, certificate) = (format!("{USER}:{PASSWORD}"), world.certificate());
        let options = ["-sv", "--stderr", "-", "--cacert", certificate.to_str().unwrap(), "--user", &login, &url];
        let said = world.program("curl").args(options).run().fails_with(8);
        assert!(said.contains("-ERR [SYS/TEMP]"), "{said}");
        let refusal = imap.ok(&format!("FETCH {number} BODY.PEEK[]")).map(drop).unwrap_err().to_string();
        assert!(refusal.contains("NO [UNAVAILABLE]"), "{refusal}");
        let blob = blobs["list"][number - 1]["blobId"].as_str().unwrap();
        curl(&world, &format!("/jmap/download/{}/{blob}/a", account.as_str().unwrap())).run().fails_with(22);
    }
    let (data, to) = (world.home().with_file_name("data"), world.home().join("export"));
    let exported = tests::node::command().arg("--data").arg(data).args(["export", USER]).arg(to).output().unwrap();
    let said = String::from_utf8_lossy(&[exported.stdout, exported.stderr].concat()).into_owned();
    assert!(!exported.status.success() && said.contains("UID 1") && said.contains("UID 2"), "{said}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_truncated_body_stays_in_the_queue() {
    let sink = Sink::start().unwrap();
    let (world, account) = start(&sink);
    world.imap().append("Sent", "", message("held", 10_000).as_bytes()).unwrap();
    let from = json!({ "email": USER, "parameters": { "HOLDFOR": "3600" } });
    let envelope = json!({ "mailFrom": from, "rcptTo": [{ "email": "bob@example.net" }] });
    let create =
        json!({ "s": { "emailId": emails(&world, &account)["held"], "identityId": "own", "envelope": envelope } });
    ask(&world, "--http2", json!([["EmailSubmission/set", { "accountId": account, "create": create }, "s"]]));
    truncate(&world, "queue", 1);
    assert_eq!(world.cli(&["queue", "retry", "--all"]), "0 of 0 messages\n", "scheduled mail keeps its time");
    let queued = super::jmap::parse(&world.cli(&["queue", "list", "--json"]));
    world.cli(&["queue", "retry", queued[0]["id"].as_str().unwrap()]);
    wait_until("the attempt", PATIENCE, || world.log().contains("delivery attempt"));
    assert_eq!(sink.counts().begun, 0);
    assert!(world.cli(&["queue", "list"]).contains("bob@example.net"));
}
