//! The shard of somebody who shares folders has no quorum, and the guest's node has no replica of it. No answer passes
//! for complete without these folders, and the guest's own stay usable.

use clients::imap::Imap;
use serde_json::{Value, json};
use tests::cluster::{Cluster, PASSWORD, PATIENCE, View};
use tests::programs::{Program, require};

/// It has no vote in the directory, which therefore outlives it and one other node.
const NEWEST: usize = 3;
const ACCOUNTS_MAX: usize = 32;

/// An account, and the node without its shard.
#[derive(Clone)]
struct Placed {
    address: String,
    outsider: usize,
}

/// Two accounts whose shards have moved to the newest node, from different ones.
fn placed_apart(cluster: &Cluster) -> Option<(Placed, Placed)> {
    let accounts: Value = serde_json::from_slice(&cluster.cli(0, &["account", "list", "--json"]).stdout).ok()?;
    let status = cluster.status(0)?;
    let placed = |account: &Value| {
        let shard = status["shards"].as_array()?.iter().find(|row| row["shard"] == account["shard"])?;
        let replicas = shard["replicas"].as_array().filter(|all| all.iter().all(|one| one["voter"] == true))?;
        let has = |node: usize| replicas.iter().any(|replica| replica["node"] == cluster.name(node));
        let outsider = (0..NEWEST).find(|node| replicas.len() == 3 && !has(*node))?;
        Some(Placed { address: account["address"].as_str()?.to_owned(), outsider })
    };
    let added = accounts.as_array()?.iter().filter(|account| account["address"] != "admin@example.org");
    let all: Vec<Placed> = added.filter_map(placed).collect();
    let owner = all.first()?;
    Some((owner.clone(), all.iter().find(|guest| guest.outsider != owner.outsider)?.clone()))
}

fn curl(cluster: &Cluster, node: usize, user: &str, path: &str, more: &[&str]) -> String {
    let (login, url) = (format!("{user}:{PASSWORD}"), format!("https://{}{path}", cluster.address(node, "https")));
    let arguments = ["-sSk", "--user", login.as_str(), url.as_str()];
    Program::new("curl", &std::env::temp_dir()).args(arguments).args(more).run().ok()
}

/// The levels above shared folders never exist.
fn denies_a_folder(responses: &str) -> bool {
    responses.lines().any(|line| line.contains("\\NonExistent") && !line.contains("\\HasChildren"))
}

/// Returns the untagged responses.
fn refused(imap: &mut Imap, command: &str) -> String {
    let answer = imap.command(command).unwrap();
    assert!(answer.status.starts_with("NO [UNAVAILABLE]"), "{command}: {}", answer.status);
    assert!(!denies_a_folder(&answer.text()), "{command}: {}", answer.text());
    answer.text()
}

fn imap_hides_nothing(imap: &mut Imap, root: &str) {
    for command in [
        "LIST \"\" * RETURN (STATUS (MESSAGES))".to_owned(),
        "LIST (SUBSCRIBED) \"\" *".to_owned(),
        format!("LIST \"\" \"{root}/Sent\""),
        format!("STATUS \"{root}/Sent\" (MESSAGES)"),
        format!("EXAMINE \"{root}/Sent\""),
        "ESEARCH IN (subscribed) ALL".to_owned(),
        "ESEARCH IN (subtree \"Other Users\") ALL".to_owned(),
    ] {
        refused(imap, &command);
    }
    assert!(imap.ok("LSUB \"\" *").unwrap().text().contains(&format!("{root}/INBOX")));
    assert!(imap.ok("NAMESPACE").unwrap().text().contains("Other Users/"));
    imap.ok("ESEARCH IN (personal) ALL").unwrap();
    assert!(refused(imap, "LIST \"\" *").contains("\"INBOX\""));
    let selected = imap.ok("SELECT INBOX").unwrap().status;
    assert!(selected.starts_with("OK [READ-WRITE]"), "{selected}");
}

fn jmap_hides_nothing(cluster: &Cluster, node: usize, owner: &str, guest: &str) {
    let session: Value = serde_json::from_str(&curl(cluster, node, guest, "/jmap/session", &[])).unwrap();
    let mut accounts = session["accounts"].as_object().unwrap().iter();
    let (id, _) = accounts.find(|(_, account)| account["name"] == owner).unwrap();
    let using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
    let request = json!({ "using": using, "methodCalls": [["Mailbox/get", { "accountId": id }, "0"]] }).to_string();
    let response = curl(cluster, node, guest, "/jmap/api", &["--json", &request]);
    assert!(response.contains("serverUnavailable"), "{response}");
    // Only the owner's shard knows who shares with the owner.
    let response = curl(cluster, node, owner, "/jmap/session", &["--write-out", "%{http_code}"]);
    assert!(response.ends_with("503"), "{response}");
}

fn is_notified(cluster: &Cluster, imap: &mut Imap, expected: &str) {
    cluster.wait_until(expected, PATIENCE, || {
        let news = imap.ok("NOOP").unwrap().text();
        assert!(!denies_a_folder(&news), "{news}");
        news.contains(expected)
    });
}

#[test]
#[ignore = "long: .ci/full processes"]
fn its_folders_are_unavailable_and_never_missing() {
    require(&["curl"]);
    let (mut cluster, mut added) = (Cluster::start(4), 0);
    let (owner, guest) = cluster.wait_for("two shards on the newest node", PATIENCE, || {
        if added < ACCOUNTS_MAX {
            cluster.add_account(&format!("u{added}@example.org"));
            added += 1;
        }
        placed_apart(&cluster)
    });
    let (node, root) = (owner.outsider, format!("Other Users/{}", owner.address));
    let mut sharing = cluster.imap(node, &owner.address).unwrap();
    let [mut imap, mut watching] = [(); 2].map(|()| cluster.imap(node, &guest.address).unwrap());
    for folder in ["INBOX", "Sent"] {
        sharing.ok(&format!("SETACL {folder} {} lr", guest.address)).unwrap();
    }
    imap.ok(&format!("SUBSCRIBE \"{root}/INBOX\"")).unwrap();
    let events = "(MessageNew MessageExpunge MailboxName)";
    let notify = format!("NOTIFY SET STATUS (personal {events}) (subtree \"Other Users\" {events})");
    assert!(watching.ok(&notify).unwrap().text().contains(&format!("STATUS \"{root}/Sent\"")));

    let gone = [guest.outsider, NEWEST];
    gone.into_iter().for_each(|dead| cluster.kill(dead));
    cluster.wait_until("the guest's shard and the directory have leaders", PATIENCE, || {
        let has_leader =
            |view: View| view.leader(0).is_some_and(|name| gone.iter().all(|dead| cluster.name(*dead) != name));
        cluster.view(node).is_some_and(has_leader) && imap.ok("SUBSCRIBE Sent").is_ok()
    });
    cluster.wait_until("the owner's shard has no leader", PATIENCE, || imap.ok("LIST \"\" *").is_err());
    imap_hides_nothing(&mut imap, &root);
    jmap_hides_nothing(&cluster, node, &owner.address, &guest.address);
    // The earlier NOTIFY stays in force.
    refused(&mut watching, &notify);
    imap.ok("CREATE Meanwhile").unwrap();
    is_notified(&cluster, &mut watching, "\"Meanwhile\"");

    gone.into_iter().for_each(|dead| cluster.restart(dead));
    cluster.wait_whole();
    cluster.wait_until("the owner gets mail", PATIENCE, || {
        cluster.deliver(node, &owner.address, "back").is_ok_and(|reply| reply.code == 250)
    });
    is_notified(&cluster, &mut watching, &format!("STATUS \"{root}/INBOX\""));
    assert!(imap.ok("LIST \"\" *").unwrap().text().contains(&format!("{root}/Sent")));
    cluster.finish();
}
