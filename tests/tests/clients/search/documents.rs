//! Attached documents are searched, in old mail too and whatever lies beside them, and the switch works both ways.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clients::imap::Imap;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use std::time::Duration;
use tests::cluster::wait_until;
use tests::node::Node;
use tests::programs::require;
use tests::scrape::Scrape;

const ANN: (&str, &str) = ("ann@example.org", "wind over water");
const BOB: (&str, &str) = ("bob@example.org", "wind over water");
const DEADLINE: Duration = Duration::from_secs(180);
/// Its page is an array of 15 million numbers, which needs more memory than the child may have.
const BOMB: &[u8] = include_bytes!("bomb.pdf");

fn start(data: &Path, searches_documents: &str) -> Node {
    let flags = ["--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9", "--search-documents", searches_documents];
    Node::start_with(data, &flags).unwrap()
}

fn sample(name: &str) -> Vec<u8> {
    fs::read(Path::new(env!("CARGO_MANIFEST_DIR")).join("../fuzz/corpus/documents").join(name)).unwrap()
}

fn message(text: &str, files: &[(&str, Vec<u8>)]) -> Vec<u8> {
    let mut message = format!("Subject: Files\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\n{text}");
    for (name, content) in files {
        let lines: Vec<String> = content.chunks(57).map(|line| STANDARD.encode(line)).collect();
        message += &format!("\r\n--b\r\nContent-Type: application/octet-stream; name={name}\r\n");
        message += &format!("Content-Transfer-Encoding: base64\r\n\r\n{}", lines.join("\r\n"));
    }
    format!("{message}\r\n--b--\r\n").into_bytes()
}

fn inbox(node: &Node, (user, password): (&str, &str)) -> Imap {
    let mut imap = Imap::connect_patiently(node.address("imap"), DEADLINE).unwrap();
    imap.login(user, password).unwrap();
    imap.ok("SELECT INBOX").unwrap();
    imap
}

fn append(node: &Node, user: (&str, &str), message: &[u8]) {
    assert!(inbox(node, user).append("INBOX", "", message).unwrap().status.starts_with("OK"));
}

fn query(node: &Node, filter: Value) -> Value {
    node.jmap(ANN, "Email/query", json!({ "filter": filter }))
}

fn count(node: &Node, filter: Value) -> usize {
    let response = query(node, filter);
    response["ids"].as_array().unwrap_or_else(|| panic!("{response}")).len()
}

/// The attachments that match, in the Emails that do.
fn matching_files(node: &Node, filter: Value) -> Vec<Value> {
    let ids = query(node, filter.clone())["ids"].take();
    let response = node.jmap(ANN, "AttachmentMatch/get", json!({ "filter": filter, "emailIds": ids }));
    let emails = response["list"].as_array().unwrap_or_else(|| panic!("{response}"));
    emails.iter().flat_map(|email| email["attachments"].as_array().unwrap()).map(|file| file["name"].clone()).collect()
}

fn documents_read(node: &Node, result: &str) -> Option<f64> {
    let metrics = Scrape::fetch(node.address("metrics")).unwrap();
    metrics.value(&format!("mailnode_search_documents_total{{result=\"{result}\"}}"))
}

/// Until then every answer must admit that it may be incomplete.
fn wait_until_found(node: &Node, word: &str) {
    wait_until(word, DEADLINE, || {
        let response = query(node, json!({ "text": word }));
        let is_found = response["ids"][0].is_string();
        let is_pending = response["hasPendingDocuments"] == true && response["canCalculateChanges"] == false;
        assert!(is_found || is_pending, "{response}");
        is_found
    });
}

#[test]
#[ignore = "needs curl"]
fn words_in_documents_are_found_in_old_and_new_mail_while_the_switch_is_on() {
    require(&["curl"]);
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    let node = start(&data, "false");
    node.add_account(ANN.0, ANN.1);
    append(&node, ANN, &message("The pdf follows.", &[]));
    append(&node, ANN, &message("Here it is.", &[("invoice.pdf", sample("invoice.pdf"))]));
    let names = |node: &Node| ["attachmentName", "text"].map(|name| count(node, json!({ name: "pdf" })));
    assert_eq!((names(&node), count(&node, json!({ "text": "marmalade" }))), ([1, 2], 0));
    // As from a node of a release that searches no documents.
    let state_without = query(&node, json!({ "text": "marmalade" }))["queryState"].take();
    node.stop();

    let node = start(&data, "true");
    wait_until_found(&node, "marmalade");
    assert_eq!(names(&node), [1, 2]);
    let files = [("a.bin", BOMB.to_vec()), ("b.bin", sample("encrypted.pdf")), ("c.bin", sample("letter.docx"))];
    append(&node, ANN, &message("Three more.", &files));
    wait_until_found(&node, "lighthouse");
    assert_eq!(count(&node, json!({ "body": "three \"lease of the lighthouse\"" })), 1);
    assert_eq!(count(&node, json!({ "subject": "lighthouse" })), 0);
    assert_eq!(matching_files(&node, json!({ "text": "lighthouse" })), ["c.bin"]);
    assert_eq!(matching_files(&node, json!({ "attachmentName": "b.bin" })), ["b.bin"]);
    assert!(matching_files(&node, json!({ "text": "three" })).is_empty());
    assert_eq!(count(&node, json!({ "operator": "NOT", "conditions": [{ "text": "lighthouse" }] })), 2);
    wait_until("no document is pending", DEADLINE, || {
        query(&node, json!({ "text": "absent" }))["canCalculateChanges"] == true
    });
    let counted = |result| documents_read(&node, result);
    assert_eq!(["extracted", "encrypted", "aborted"].map(counted), [Some(2.0), Some(1.0), Some(1.0)]);

    let filter = json!({ "text": "marmalade" });
    let changes =
        |state: &Value| node.jmap(ANN, "Email/queryChanges", json!({ "filter": filter, "sinceQueryState": state }));
    assert_eq!(changes(&state_without)["type"], "cannotCalculateChanges");
    let state = query(&node, filter.clone())["queryState"].take();
    assert_eq!(changes(&state)["newQueryState"], state);
    let ids = query(&node, filter.clone())["ids"].take();
    let snippets = node.jmap(ANN, "SearchSnippet/get", json!({ "filter": filter, "emailIds": ids }));
    assert_eq!(snippets["list"], json!([{ "emailId": ids[0], "subject": null, "preview": null }]));
    for key in ["TEXT", "FUZZY TEXT"] {
        let answer = inbox(&node, ANN).ok(&format!("SEARCH {key} marmalade")).unwrap().text();
        assert!(answer.lines().any(|line| line.trim_end() == "* SEARCH"), "{answer}");
    }

    let forwarded = String::from_utf8(message("Inside.", &[("sheet.xlsx", sample("sheet.xlsx"))])).unwrap();
    let outer = format!(
        "Content-Type: multipart/mixed; boundary=outer\r\n\r\n--outer\r\n\r\nSee.\r\n\
        --outer\r\nContent-Type: message/rfc822; name=old.eml\r\n\r\n{forwarded}\r\n\
        --outer\r\nContent-Type: text/csv; name=list.csv\r\n\r\nnutmeg,1\r\n--outer--\r\n"
    );
    append(&node, ANN, outer.as_bytes());
    wait_until_found(&node, "saffron");
    for (word, file) in [("saffron", "old.eml"), ("inside", "old.eml"), ("nutmeg", "list.csv")] {
        assert_eq!(matching_files(&node, json!({ "text": word })), [file], "{word}");
    }
    node.stop();

    let node = start(&data, "false");
    assert_eq!(count(&node, json!({ "text": "marmalade" })), 0);
    wait_until("the index is deleted", DEADLINE, || !data.join("search-documents").exists());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_message_with_many_slow_documents_holds_up_neither_another_account_nor_a_stop() {
    const BOMBS: usize = 100;
    let directory = tempfile::tempdir().unwrap();
    let node = start(&directory.path().join("data"), "true");
    node.add_account(ANN.0, ANN.1);
    node.add_account(BOB.0, BOB.1);
    append(&node, ANN, &message("Many.", &vec![("a.bin", BOMB.to_vec()); BOMBS]));
    wait_until("Ann's turn has begun", DEADLINE, || documents_read(&node, "aborted") >= Some(1.0));
    append(&node, BOB, &message("One.", &[("letter.docx", sample("letter.docx"))]));
    wait_until("Bob's document is read", DEADLINE, || documents_read(&node, "extracted") == Some(1.0));
    assert!(documents_read(&node, "aborted") < Some(BOMBS as f64));
    let (status, log) = node.stop();
    assert!(status.success(), "{log}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn documents_wait_and_status_says_so_while_their_process_cannot_start() {
    const MESSAGES: usize = 100;
    require(&["curl"]);
    let directory = tempfile::tempdir().unwrap();
    let inherited = std::env::var("LD_LIBRARY_PATH").unwrap_or_default();
    let libraries = format!("{}:{inherited}", directory.path().display());
    let flags = ["--ephemeral-ports", "--bind", "127.0.0.1", "--hostname", "mail.example.org"];
    let environment = [("LD_LIBRARY_PATH", libraries.trim_end_matches(':'))];
    let mut node = Node::spawn_in(&directory.path().join("data"), &flags, &environment).unwrap();
    node.ready().unwrap();
    node.add_account(ANN.0, ANN.1);
    // The node has loaded its libraries, but no child can.
    let obstacle = directory.path().join("libc.so.6");
    fs::write(&obstacle, "damaged").unwrap();
    append(&node, ANN, &message("One.", &[("letter.docx", sample("letter.docx"))]));
    let mut imap = inbox(&node, ANN);
    for number in 0..MESSAGES {
        assert!(imap.append("INBOX", "", &message(&number.to_string(), &[])).unwrap().status.starts_with("OK"));
    }
    wait_until("status shows the failures and the backlog", DEADLINE, || {
        // Each search makes the node try again.
        assert_eq!(query(&node, json!({ "text": "lighthouse" }))["hasPendingDocuments"], true);
        let status: Value = serde_json::from_slice(&node.cli(&["status", "--json"]).stdout).unwrap();
        let job = status["jobs"].as_array().unwrap().iter().find(|job| job["name"] == "search-documents").unwrap();
        job["failures"].as_u64() > Some(3) && status["attention"].to_string().contains("document search index")
    });
    fs::remove_file(obstacle).unwrap();
    wait_until_found(&node, "lighthouse");
}
