//! A node with a relay that counts, and one user who sends and reads by every protocol.

use super::client::Client;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use std::time::Duration;
use tempfile::TempDir;
use tests::cluster::{PASSWORD, wait_until};
use tests::node::Node;
use tests::sink::Sink;

pub const ANN: &str = "ann@example.org";
/// For ten thousand mailboxes on a busy machine.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(600);

pub struct Site {
    pub node: Node,
    pub relay: Sink,
    /// Logged in as Ann.
    pub web: Client,
    pub account: String,
    pub directory: TempDir,
}

impl Site {
    pub fn start(flags: &str, environment: &[(&str, &str)]) -> Site {
        let (directory, relay) = (tempfile::tempdir().unwrap(), Sink::start().unwrap());
        let usual = "--ephemeral-ports --bind 127.0.0.1 --hostname mail.example.org";
        let flags = format!("{usual} --relay {} {flags}", relay.address);
        let mut node =
            Node::spawn_in(&directory.path().join("data"), &Vec::from_iter(flags.split_whitespace()), environment)
                .unwrap();
        node.ready().unwrap();
        node.add_account(ANN, PASSWORD);
        let basic = format!("Basic {}", STANDARD.encode(format!("{ANN}:{PASSWORD}")));
        let web = Client::anonymous(&node).with("Authorization", &basic);
        let session = web.at_root("GET /jmap/session", "").ok();
        let account = session["primaryAccounts"]["urn:ietf:params:jmap:mail"].as_str().unwrap().to_owned();
        Site { node, relay, web, account, directory }
    }

    /// A session of `smtp`, `lmtp` or `submission` that is ready for MAIL.
    pub fn smtp(&self, service: &str) -> Smtp {
        let mut smtp = Smtp::connect(self.node.address(service)).unwrap();
        let hello = if service == "lmtp" { "LHLO" } else { "EHLO" };
        smtp.command(&format!("{hello} client.example.net")).unwrap().expect(250).unwrap();
        if service == "submission" {
            let plain = STANDARD.encode(format!("\0{ANN}\0{PASSWORD}"));
            smtp.command(&format!("AUTH PLAIN {plain}")).unwrap().expect(235).unwrap();
        }
        smtp
    }

    pub fn imap(&self) -> Imap {
        let mut imap = Imap::connect(self.node.address("imap")).unwrap();
        imap.login(ANN, PASSWORD).unwrap();
        imap
    }

    pub fn jmap(&self, method: &str, mut arguments: Value) -> Value {
        arguments["accountId"] = json!(self.account);
        let using = ["core", "mail", "submission"].map(|name| format!("urn:ietf:params:jmap:{name}"));
        let request = json!({ "using": using, "methodCalls": [[method, arguments, "c"]] });
        let response = self.web.at_root("POST /jmap/api", request).ok();
        assert_eq!(response["methodResponses"][0][0], method, "{response}");
        response["methodResponses"][0][1].clone()
    }

    /// Submits Ann's draft by JMAP; returns the error, if any.
    pub fn submit(&self, to: &[&str]) -> Value {
        let email = self.jmap("Email/query", json!({ "filter": { "hasKeyword": "$draft" } }))["ids"][0].clone();
        let to = Vec::from_iter(to.iter().map(|to| json!({ "email": to })));
        let envelope = json!({ "mailFrom": { "email": ANN }, "rcptTo": to });
        let create = json!({ "s": { "emailId": email, "identityId": "own", "envelope": envelope } });
        self.jmap("EmailSubmission/set", json!({ "create": create }))["notCreated"]["s"].clone()
    }

    pub fn wait_for_empty_queue(&self) {
        wait_until("the queue is empty", DELIVERY_TIMEOUT, || {
            super::run(&self.node, "queue list --json").trim() == "[]"
        });
    }
}
