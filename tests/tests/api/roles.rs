//! Every kind of caller against every route of the served description. `table.txt` says what is expected.

use super::client::Response;
use super::{Client, Server, operations, run, table};
use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::Value;
use std::collections::BTreeSet;
use std::thread;
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::programs::free_address;

/// The administrator is last, so that the others are refused while there is something to change.
const ROLES: [(char, &str, &str); 4] = [
    ('R', "r.example", "read-only"),
    ('H', "h.example", "help-desk"),
    ('D', "d.example", "domain-admin --domain d.example"),
    ('A', "a.example", "admin"),
];
const OTHER: &str = "other.example";
const SUBJECT: &str = "for-your-eyes-only";

struct Row {
    marks: String,
    outcome: String,
    /// As in the description.
    route: String,
    request: String,
    body: String,
}

impl Row {
    fn parse(line: &str) -> Row {
        let mut words = line.split_whitespace().map(str::to_owned);
        let [marks, outcome, method, target] = std::array::from_fn(|_| words.next().unwrap());
        let target = target.replace("{address}", "{address=ann@$D}").replace("{domain}", "{domain=$D}");
        let (mut route, mut request) = (format!("{method} "), format!("{method} "));
        for (index, piece) in target.split(['{', '}']).enumerate() {
            let parameter = piece.split_once('=').filter(|_| index % 2 == 1);
            route += &parameter.map_or_else(|| piece.to_owned(), |(name, _)| format!("{{{name}}}"));
            request += parameter.map_or(piece, |(_, value)| value);
        }
        route.truncate(route.find('?').unwrap_or(route.len()));
        Row { marks, outcome, route, request, body: Vec::from_iter(words).join(" ") }
    }

    fn has(&self, mark: char) -> bool {
        self.marks.contains(mark)
    }

    fn send(&self, client: &Client, domain: &str, id: &str) -> Response {
        let fill = |text: &str| text.replace("$D", domain).replace("$ID", id);
        let media_type = if self.body.starts_with('{') { "application/json" } else { "application/octet-stream" };
        client.with("Content-Type", media_type).call(&fill(&self.request), fill(&self.body))
    }
}

struct Actor {
    mark: char,
    domain: &'static str,
    client: Client,
    id: String,
}

/// Collects failures, so that one run shows all rows that are wrong.
struct Run {
    server: Server,
    /// The newest audit record.
    record: Value,
    failures: Vec<String>,
    secrets: Vec<String>,
}

impl Run {
    fn expect(&mut self, row: &Row, who: &str, response: &Response, outcome: &str) {
        if response.outcome() != outcome {
            let Response { status, text, .. } = response;
            self.failures.push(format!("{} by {who}: expected {outcome}, got {status} {text:.300}", row.request));
        }
    }

    fn expect_none_of(&mut self, row: &Row, response: &Response, words: &[&str]) {
        if let Some(word) = words.iter().find(|word| response.status < 300 && response.text.contains(**word)) {
            self.failures.push(format!("{} shows {word}: {}", row.request, response.text));
        }
    }

    fn act(&mut self, row: &Row, actor: &mut Actor) {
        let is_allowed = row.has(actor.mark);
        let name = format!("token {}", actor.domain);
        let client = if row.has('=') { actor.client.with("Idempotency-Key", "1") } else { actor.client.clone() };
        let send = || row.send(&client, actor.domain, &actor.id);
        let response = send();
        if is_allowed && row.has('=') && send().header("idempotent-replayed").is_none() {
            self.failures.push(format!("{} by {name}: not a replay", row.request));
        }
        self.expect(row, &name, &response, if is_allowed { &row.outcome } else { "forbidden" });
        if response.status == 200 && row.route.starts_with("POST /backup/") && response.json()["running"] == true {
            super::requests::finished(&actor.client, &response.json());
        }
        let record = last_record(&self.server);
        let is_new = std::mem::replace(&mut self.record, record.clone())["id"] != record["id"];
        let is_own = record["actor"] == name && record["interface"] == "api" && record["peer"] == "127.0.0.1";
        if is_new != (is_allowed && row.has('+')) || is_new && !is_own {
            self.failures.push(format!("{} by {name}: new audit record: {is_new}, {record}", row.request));
        }
        let hidden: &[&str] = match actor.mark {
            'A' => &[],
            'D' => &[SUBJECT, "$argon2", OTHER, "a.example", "h.example", "r.example", "@example.org"],
            _ => &[SUBJECT, "$argon2", "hush"],
        };
        self.expect_none_of(row, &response, hidden);
        let reply = response.json();
        let secrets = ["/password", "/secret", "/token", "/url", "/recovery_codes/0"];
        self.secrets.extend(secrets.iter().filter_map(|at| reply.pointer(at)?.as_str()).map(str::to_owned));
        if let Some(id) = ["/id", "/items/0/id", "/removed/0/id"].iter().find_map(|at| reply.pointer(at)) {
            actor.id = id.to_string().replace('"', "");
        }
    }

    fn name_other_domain(&mut self, row: &Row, actor: &Actor) {
        let response = row.send(&actor.client, OTHER, &actor.id);
        self.expect(row, "the admin of another domain", &response, if row.has('?') { "ok" } else { "forbidden" });
        self.expect_none_of(row, &response, &["ann@other.example", "boss@other.example", "all@other.example"]);
    }
}

fn last_record(server: &Server) -> Value {
    server.admin.get("/audit?limit=1")["items"][0].clone()
}

/// A message cannot be changed during an attempt.
fn is_queue_idle(server: &Server) -> bool {
    let items: Vec<Value> = serde_json::from_str(&run(&server.node, "queue list --json")).unwrap();
    let soon = (chrono::Utc::now() + chrono::Duration::seconds(10)).to_rfc3339();
    let waits = |item: &Value| item["held"] == true || item["next_attempt"].as_str() > Some(soon.as_str());
    items.iter().all(|item| item["trying"] == false && waits(item))
}

fn rows(server: &Server) -> Vec<Row> {
    let (closed, empty) = (free_address().to_string(), server.directory.path().join("backup"));
    let fill = |line: &str| line.replace("$CLOSED", &closed).replace("$TMP", empty.to_str().unwrap());
    let rows: Vec<_> = table("table.txt").iter().map(|line| Row::parse(&fill(line))).collect();
    let served: BTreeSet<_> = operations(&server.admin.get("/openapi.json")).into_keys().collect();
    let known: BTreeSet<_> = rows.iter().map(|row| row.route.clone()).collect();
    let differing = Vec::from_iter(served.symmetric_difference(&known));
    assert!(differing.is_empty(), "only in table.txt or only in the description: {differing:?}");
    rows
}

/// Each ann gets a session, an app password, and a deleted message that went to all domains and into the queue.
fn populate(Server { node, admin, .. }: &Server) {
    let domains = Vec::from_iter(ROLES.map(|(_, domain, _)| domain).into_iter().chain([OTHER]));
    let users = Vec::from_iter(domains.iter().map(|domain| format!("ann@{domain}")));
    for (domain, ann) in domains.iter().zip(&users) {
        run(node, &format!("domain add {domain}"));
        node.add_account(ann, PASSWORD);
        node.add_account(&format!("boss@{domain}"), PASSWORD);
        run(node, &format!("account role boss@{domain} read-only"));
        admin.call(&format!("POST /accounts/{ann}/app-passwords"), r#"{"name":"laptop"}"#).ok();
        Client::session(node, ann, &Value::Null);
    }
    run(node, &format!("alias add all@{OTHER} far@example.net ann@d.example"));
    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap();
    let to = Vec::from_iter(users.iter().map(String::as_str).chain(["all@other.example"]));
    let message = format!("From: bob@example.net\r\nSubject: {SUBJECT}\r\n\r\nx\r\n");
    smtp.deliver("bob@example.net", &to, message.as_bytes()).unwrap().expect(250).unwrap();
    for ann in &users {
        let mut imap = Imap::connect(node.address("imap")).unwrap();
        imap.login(ann, PASSWORD).unwrap();
        wait_until("the message arrives", PATIENCE, || imap.ok("SELECT INBOX").unwrap().exists() > Some(0));
        imap.ok("STORE 1:* +FLAGS (\\Deleted)").unwrap();
        imap.ok("EXPUNGE").unwrap();
    }
    run(node, &format!("account role boss@{OTHER} admin"));
}

#[test]
fn each_role_can_do_what_the_table_says_and_nothing_else() {
    let server = Server::start();
    let rows = rows(&server);
    populate(&server);
    let mut actors = ROLES.map(|(mark, domain, role)| Actor {
        mark,
        domain,
        client: Client::token(&server.node, &format!("{domain} --role {role}")),
        id: "1".into(),
    });
    let unconfirmed = Client::session(&server.node, &format!("boss@{OTHER}"), &Value::Null);
    let mut run = Run { record: last_record(&server), server, failures: Vec::new(), secrets: vec!["hush".to_owned()] };
    for row in rows.iter().filter(|row| !row.has('P')) {
        if row.has('!') {
            run.expect(row, "a session", &row.send(&unconfirmed, OTHER, "1"), "confirmation-required");
        }
        if row.route.contains("queue") {
            wait_until("no attempt is running or due", PATIENCE, || is_queue_idle(&run.server));
        }
        for actor in &mut actors {
            if actor.mark == 'D' && (row.request.contains("$D") || row.body.contains("$D")) {
                run.name_other_domain(row, actor);
            }
            run.act(row, actor);
        }
    }
    assert!(run.failures.is_empty(), "{}", run.failures.join("\n"));
    let written = run.server.admin.get("/audit?limit=1000").to_string() + &run.server.node.log();
    assert!(run.secrets.len() > 10);
    assert_eq!(run.secrets.iter().find(|secret| written.contains(*secret)), None, "in the audit log or the log");
}

#[test]
fn callers_without_a_role_reach_no_route() {
    let server = Server::start();
    let (rows, node) = (rows(&server), &server.node);
    let expired = Client::token(node, "expired --role admin --valid 1s");
    let revoked = Client::token(node, "revoked --role admin");
    revoked.get("/me");
    run(node, "api-token revoke revoked");
    wait_until("the token expires", PATIENCE, || expired.call("GET /me", "").status == 401);
    node.add_account("ann@example.org", PASSWORD);
    let callers = &[
        (Client::anonymous(node), "unauthenticated"),
        (Client::session(node, "ann@example.org", &Value::Null), "no-role"),
        (expired, "unauthenticated"),
        (revoked, "unauthenticated"),
    ];
    // Side by side and from different networks, because invalid tokens are answered late and throttled.
    for (chunk, rows) in rows.chunks(50).enumerate() {
        thread::scope(|scope| {
            for (index, row) in rows.iter().enumerate() {
                scope.spawn(move || {
                    for (client, outcome) in callers {
                        let client = client.with("X-Forwarded-For", &format!("10.{chunk}.{index}.1"));
                        let expected = if row.has('P') { row.outcome.as_str() } else { *outcome };
                        assert_eq!(row.send(&client, "example.org", "1").outcome(), expected, "{}", row.request);
                    }
                });
            }
        });
    }
}

#[test]
fn an_account_with_a_role_is_protected_under_every_spelling() {
    let Server { node, .. } = &Server::start();
    node.add_account("boss@example.org", PASSWORD);
    run(node, "account role boss@example.org admin");
    run(node, "alias add chief@example.org boss@example.org");
    run(node, "domain alias mirror.example example.org");
    let locals =
        ["BOSS", "%20boss", "%22boss%22", "boss+x", "%EF%BD%82oss", "chief"].map(|it| format!("{it}@example.org"));
    let domains =
        ["@EXAMPLE.org", "@example.org.", "@example.org%20", "@mirror.example", ""].map(|it| format!("boss{it}"));
    for role in ["desk --role help-desk", "tenant --role domain-admin --domain example.org --domain mirror.example"] {
        let client = Client::token(node, role);
        for address in locals.iter().chain(&domains) {
            for (method, what) in [("PUT", "password"), ("POST", "password-link"), ("DELETE", "second-factor")] {
                let response = client.call(&format!("{method} /accounts/{address}/{what}"), "");
                assert!([403, 404, 422].contains(&response.status), "{role}: {address}/{what}: {response:?}");
            }
        }
    }
    Client::session(node, "boss@example.org", &Value::Null).get("/me");
}
