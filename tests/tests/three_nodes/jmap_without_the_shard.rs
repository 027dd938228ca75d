//! JMAP and the page on the fourth node, which has no replica of the account's shard.

use serde_json::{Value, json};
use std::io::Read;
use std::process::{Command, Stdio};
use tests::cluster::{Cluster, PASSWORD, PATIENCE};
use tests::programs::{Program, require};
use tests::scrape::Scrape;

const ANN: &str = "ann@example.org";
/// The attachment is "0123456789abcdefgh".
const MESSAGE: &str = "From: <bob@example.net>\r\nSubject: fruit\r\nMIME-Version: 1.0\r\n\
    Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Type: text/html\r\n\r\n<p>a ripe quince</p>\r\n\
    --b\r\nContent-Type: application/octet-stream\r\nContent-Disposition: attachment; filename=digits.bin\r\n\
    Content-Transfer-Encoding: base64\r\n\r\nMDEyMzQ1Njc4OWFiY2RlZmdo\r\n--b--\r\n";

/// Ann on one node.
struct Client {
    server: String,
    account: String,
}

impl Client {
    fn new(cluster: &Cluster, node: usize) -> Client {
        let client = Client { server: format!("https://{}", cluster.address(node, "https")), account: String::new() };
        let session: Value = serde_json::from_str(&client.http("/jmap/session", &[])).unwrap();
        Client { account: text(&session["primaryAccounts"]["urn:ietf:params:jmap:mail"]), ..client }
    }

    fn curl_arguments(&self, path: &str) -> [String; 4] {
        ["-fsSk".into(), "--user".into(), format!("{ANN}:{PASSWORD}"), format!("{}{path}", self.server)]
    }

    fn http(&self, path: &str, more: &[&str]) -> String {
        Program::new("curl", &std::env::temp_dir()).args(self.curl_arguments(path)).args(more).run().ok()
    }

    /// The arguments of the responses. The calls have the ids `0`, `1` and so on.
    fn request(&self, calls: &[(&str, Value)]) -> Vec<Value> {
        let call = |(id, (method, arguments)): (usize, &(&str, Value))| {
            let mut arguments = arguments.clone();
            arguments["accountId"] = json!(self.account);
            json!([method, arguments, id.to_string()])
        };
        let using = ["core", "mail"].map(|name| format!("urn:ietf:params:jmap:{name}"));
        let request = json!({ "using": using, "methodCalls": Vec::from_iter(calls.iter().enumerate().map(call)) });
        let response: Value = serde_json::from_str(&self.http("/jmap/api", &["--json", &request.to_string()])).unwrap();
        response["methodResponses"].as_array().unwrap().iter().map(|response| response[1].clone()).collect()
    }

    fn download_path(&self, blob: &Value) -> String {
        format!("/jmap/download/{}/{}/x", self.account, text(blob))
    }
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value} is no string")).to_owned()
}

fn result_of(call: &str, method: &str, path: &str) -> Value {
    json!({ "resultOf": call, "name": method, "path": path })
}

/// The node without Ann's shard; `None` while the shard moves.
pub fn outsider(cluster: &Cluster) -> Option<usize> {
    let accounts: Value = serde_json::from_slice(&cluster.cli(0, &["account", "list", "--json"]).stdout).ok()?;
    let shard = &accounts.as_array()?.iter().find(|row| row["address"] == ANN)?["shard"];
    let status = cluster.status(0)?;
    let replicas = status["shards"].as_array()?.iter().find(|row| row["shard"] == *shard)?["replicas"].as_array()?;
    cluster.living().find(|node| replicas.iter().all(|replica| replica["node"] != cluster.name(*node)))
}

/// Work that a node has delegated, and work that nobody took from it.
pub fn counters(cluster: &Cluster, node: usize) -> [f64; 2] {
    let scrape = Scrape::fetch(cluster.address(node, "metrics")).unwrap();
    ["mailnode_delegated_total", "mailnode_delegation_fallbacks_total"].map(|name| scrape.value(name).unwrap())
}

/// Five HTTP requests. Returns the Email.
fn search_and_open(client: &Client) -> Value {
    let get = json!({ "#ids": result_of("0", "Email/query", "/ids"), "properties": ["attachments", "mailboxIds"] });
    let responses = client.request(&[("Email/query", json!({ "filter": { "text": "quince" } })), ("Email/get", get)]);
    let email = responses[1]["list"][0].clone();
    let attachment = client.download_path(&email["attachments"][0]["blobId"]);
    assert_eq!(client.http(&attachment, &[]), "0123456789abcdefgh");
    assert_eq!(client.http(&attachment, &["--range", "4-10"]), "456789a");
    let frame = format!("/message/{}/{}", client.account, text(&email["id"]));
    assert!(client.http(&frame, &[]).contains("a ripe quince"));
    assert!(client.http(&format!("{frame}/attachments.zip"), &[]).contains("0123456789abcdefgh"));
    email
}

#[test]
#[ignore = "needs curl"]
fn requests_and_downloads_run_where_the_shard_is() {
    require(&["curl"]);
    let cluster = Cluster::start(4);
    cluster.add_account(ANN);
    cluster.smtp(0).unwrap().deliver("bob@example.net", &[ANN], MESSAGE.as_bytes()).unwrap().expect(250).unwrap();
    // The shard may still move to the new node.
    let (client, email) = cluster.wait_for("reads that other nodes serve", PATIENCE, || {
        let node = outsider(&cluster)?;
        let client = Client::new(&cluster, node);
        let [delegated, fallbacks] = counters(&cluster, node);
        let email = search_and_open(&client);
        let after = counters(&cluster, node);
        // Two downloads, the parts, and three requests with their lists of shared accounts.
        (after[0] >= delegated + 9.0 && after[1] <= fallbacks).then_some((client, email))
    });

    // As the page saves a draft: the first call runs on the client's node, and the others refer to it from elsewhere.
    let draft = json!({ "mailboxIds": email["mailboxIds"], "subject": "draft" });
    let responses = client.request(&[
        ("Email/set", json!({ "create": { "draft": draft } })),
        ("Core/echo", json!({ "#id": result_of("0", "Email/set", "/created/draft/id") })),
        ("Email/set", json!({ "destroy": [email["id"]] })),
        ("Email/query", json!({})),
    ]);
    let id = text(&responses[0]["created"]["draft"]["id"]);
    assert_eq!(responses.len(), 4);
    assert_eq!(responses[1]["id"], json!(id));
    assert_eq!(responses[2]["destroyed"], json!([email["id"]]));
    assert_eq!(responses[3]["ids"], json!([id]));

    let card = "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Bob Quince\r\nN:Quince;Bob;;;\r\nEND:VCARD\r\n";
    client.http("/contacts.vcf", &["--header", "Content-Type: text/vcard", "--data-binary", card]);
    assert!(client.http("/contacts.vcf", &[]).contains("Bob Quince"));
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_download_continues_when_its_delegate_is_killed() {
    require(&["curl"]);
    let mut cluster = Cluster::start(4);
    cluster.add_account(ANN);
    // More than the buffers between the delegate and the reader hold.
    let content: Vec<u8> = (0..5_000_000_u32).flat_map(u32::to_be_bytes).collect();
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), &content).unwrap();
    let uploader = Client::new(&cluster, 0);
    let (path, data) = (format!("/jmap/upload/{}", uploader.account), format!("@{}", file.path().display()));
    let upload: Value = serde_json::from_str(&uploader.http(&path, &["--data-binary", &data])).unwrap();
    // Both other replicas are needed for a quorum.
    cluster.wait_whole();

    let client = Client::new(&cluster, cluster.wait_for("a node without the shard", PATIENCE, || outsider(&cluster)));
    let leader = cluster.leader_of(ANN);
    let arguments = client.curl_arguments(&client.download_path(&upload["blobId"]));
    let mut curl = Command::new("curl").args(arguments).args(["-m", "120"]).stdout(Stdio::piped()).spawn().unwrap();
    let (mut output, mut received) = (curl.stdout.take().unwrap(), vec![0; 1_000]);
    output.read_exact(&mut received).unwrap();
    cluster.kill(leader);
    output.read_to_end(&mut received).unwrap();
    assert!(curl.wait().unwrap().success());
    assert!(received == content, "{} of {} bytes, or wrong ones", received.len(), content.len());
}
