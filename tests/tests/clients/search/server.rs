//! A node with several accounts, whose inboxes are searched by IMAP and JMAP. Messages are named by their UIDs.

use super::scan::Search;
use clients::imap::Imap;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::time::Duration;
use tests::cluster::wait_until;
use tests::node::Node;
use tests::programs::Program;

pub const ACCOUNTS: [&str; 3] = ["ann@example.org", "bob@example.org", "eve@example.org"];
const PASSWORD: &str = "wind over water";
/// Enough for the whole corpus.
const PATIENCE: Duration = Duration::from_secs(900);

/// Results of one `Email/query`.
const PAGE: usize = 1_000;

pub type Uids = BTreeSet<usize>;

pub fn start(data: &Path, has_index: bool) -> Node {
    let is_new = !data.exists();
    let flags = ["--dns", "127.0.0.1:9", "--relay", "127.0.0.1:9", "--search-index", &has_index.to_string()];
    // The scan reads no documents.
    let node = Node::start_with(data, &[&flags[..], &["--search-documents", "false"]].concat()).unwrap();
    ACCOUNTS.iter().filter(|_| is_new).for_each(|account| node.add_account(account, PASSWORD));
    node
}

/// Waits for a commit of the index with so many documents: one for each account with mail, message and further piece of one.
pub fn wait_for_index(node: &Node, documents: usize) {
    let committed = || {
        let version = fs::read_dir(node.data().join("search")).ok()?.next()?.ok()?.path();
        let meta: Value = serde_json::from_slice(&fs::read(version.join("meta.json")).ok()?).ok()?;
        let count = |number: &Value| number.as_u64().unwrap_or(0) as usize;
        let alive = |segment: &Value| count(&segment["max_doc"]) - count(&segment["deletes"]["num_deleted_docs"]);
        Some(meta["segments"].as_array()?.iter().map(alive).sum::<usize>())
    };
    wait_until("all mail is indexed", PATIENCE, || committed() >= Some(documents));
}

pub struct Inbox<'a> {
    node: &'a Node,
    account: &'a str,
    imap: Imap,
}

impl<'a> Inbox<'a> {
    pub fn open(node: &'a Node, account: &'a str) -> Inbox<'a> {
        let mut imap = Imap::connect_patiently(node.address("imap"), PATIENCE).unwrap();
        imap.login(account, PASSWORD).unwrap();
        imap.ok("SELECT INBOX").unwrap();
        Inbox { node, account, imap }
    }

    pub fn append(&mut self, message: &[u8]) {
        let answer = self.imap.append("INBOX", "", message).unwrap();
        assert!(answer.status.starts_with("OK"), "{}", answer.status);
    }

    pub fn by_imap(&mut self, search: &Search) -> Uids {
        let (key, text) = match search {
            Search::Substring(field, text) => (field.to_uppercase(), text.clone()),
            Search::Prefix(field, _) | Search::Phrase(field, _) => (format!("FUZZY {field}"), typed(search)),
        };
        let answer = self.imap.ok(&format!("UID SEARCH CHARSET UTF-8 {key} {{{}+}}\r\n{text}", text.len())).unwrap();
        let text = answer.text();
        let uids = text.lines().find_map(|line| line.strip_prefix("* SEARCH")).unwrap();
        uids.split_whitespace().map(|uid| uid.parse().unwrap()).collect()
    }

    /// The results of searches for words.
    pub fn by_jmap(&mut self, searches: &[&Search]) -> Vec<Uids> {
        let ids = self.imap.ok("UID FETCH 1:* (EMAILID)").unwrap().text();
        let word = |line: &'_ str, name: &str| Some(line.split_once(name)?.1.split([' ', ')']).next()?.to_owned());
        let uid = |line| Some((word(line, "EMAILID (")?, word(line, "UID ")?.parse().ok()?));
        let uids: BTreeMap<String, usize> = ids.lines().filter_map(uid).collect();
        let account = self.curl("/jmap/session", None)["primaryAccounts"]["urn:ietf:params:jmap:mail"].clone();
        let mut results = vec![Uids::new(); searches.len()];
        let mut unfinished: Vec<usize> = (0..searches.len()).collect();
        while !unfinished.is_empty() {
            let some = unfinished.split_off(unfinished.len().saturating_sub(8));
            let call = |at: &usize| {
                let (Search::Prefix(field, _) | Search::Phrase(field, _) | Search::Substring(field, _)) = searches[*at];
                let (filter, position) = (json!({ *field: typed(searches[*at]) }), results[*at].len());
                json!(["Email/query", { "accountId": account, "filter": filter, "position": position, "limit": PAGE }, "q"])
            };
            let using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
            let request = json!({ "using": using, "methodCalls": some.iter().map(call).collect::<Vec<_>>() });
            let responses = self.curl("/jmap/api", Some(request));
            for (response, at) in responses["methodResponses"].as_array().unwrap().iter().zip(some) {
                let ids = response[1]["ids"].as_array().unwrap_or_else(|| panic!("{response}"));
                results[at].extend(ids.iter().map(|id| uids[id.as_str().unwrap()]));
                unfinished.extend((ids.len() == PAGE).then_some(at));
            }
        }
        results
    }

    fn curl(&self, path: &str, request: Option<Value>) -> Value {
        let url = format!("https://{}{path}", self.node.address("https"));
        let user = format!("{}:{PASSWORD}", self.account);
        let mut curl = Program::new("curl", self.node.data().parent().unwrap()).patience(PATIENCE);
        if let Some(request) = request {
            curl = curl.args(["-H", "Content-Type: application/json", "--data-binary", &request.to_string()]);
        }
        crate::clients::jmap::parse(&curl.args(["-sSk", "--fail-with-body", "--user", &user, &url]).run().ok())
    }
}

/// What a person types.
fn typed(search: &Search) -> String {
    match search {
        Search::Phrase(_, text) => format!("\"{text}\""),
        Search::Prefix(_, text) | Search::Substring(_, text) => text.clone(),
    }
}
