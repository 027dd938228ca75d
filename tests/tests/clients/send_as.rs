//! `account send-as` and `account from-check`, with swaks as a printer and curl as a JMAP client.

use super::jmap::{ask, curl, parse};
use super::swaks::require_tls;
use super::world::{PASSWORD, USER, World};
use serde_json::json;
use tests::programs::Finished;

/// swaks's exit codes: MAIL refused, the message refused.
const EXIT_SENDER: i32 = 23;
const EXIT_MESSAGE: i32 = 26;
const ALL: &str = "all@example.org";
const SCANNER: &str = "scanner@example.org";

fn send(world: &World, envelope: &str, from: &str) -> Finished {
    let port = world.port("submissions").to_string();
    let server = ["--server", "127.0.0.1", "--port", &port, "--tls-on-connect", "--timeout", "60s"];
    let login = ["--auth", "PLAIN", "--auth-user", USER, "--auth-password", PASSWORD];
    world.program("swaks").args(server).args(login).args(["--to", USER, "--from", envelope, "--h-From:", from]).run()
}

/// Whether JMAP lets the account have an identity with this address and send with it.
fn sends_by_jmap(world: &World, address: &str) -> bool {
    let session = parse(&curl(world, "/jmap/session").run().ok());
    let account = &session["primaryAccounts"]["urn:ietf:params:jmap:mail"];
    let mailbox = &ask(world, "--http2", json!([["Mailbox/get", { "accountId": account }, "m"]]))[0]["list"][0]["id"];
    let mailboxes = json!({ mailbox.as_str().unwrap(): true });
    let email = json!({ "mailboxIds": mailboxes, "from": [{ "email": address }], "to": [{ "email": USER }] });
    let submission = json!({ "identityId": "#i", "emailId": "#e" });
    let calls = json!([
        ["Identity/set", { "accountId": account, "create": { "i": { "email": address } } }, "i"],
        ["Email/set", { "accountId": account, "create": { "e": email } }, "e"],
        ["EmailSubmission/set", { "accountId": account, "create": { "s": submission } }, "s"],
    ]);
    ask(world, "--http2", calls)[2]["created"]["s"].is_object()
}

#[test]
#[ignore = "needs swaks with TLS, curl and python3"]
fn an_account_sends_as_what_an_administrator_allows() {
    let world = World::start(&["swaks", "curl"]);
    require_tls(&world);
    let said = send(&world, USER, SCANNER).fails_with(EXIT_MESSAGE);
    assert!(said.contains("550 5.7.1") && said.contains("mailnode account send-as add"), "{said}");
    let said = send(&world, USER, "root (Cron Daemon)").fails_with(EXIT_MESSAGE);
    assert!(said.contains("550 5.7.1") && said.contains("cannot send as root@example.org"), "{said}");
    send(&world, SCANNER, USER).fails_with(EXIT_SENDER);
    assert!(!sends_by_jmap(&world, SCANNER));
    let log = world.log();
    assert!(log.lines().any(|line| line.contains("sender refused") && line.contains(SCANNER)), "{log}");
    let metrics = world.program("curl").args([format!("http://{}/metrics", world.address("metrics"))]).run().ok();
    assert!(metrics.contains("mailnode_messages_total{result=\"refused\"} 2\n"), "{metrics}");

    world.cli(&["account", "send-as", "add", USER, "Scanner@Example.org", "@shop.example"]);
    send(&world, SCANNER, SCANNER).ok();
    send(&world, "bounces@shop.example", "Orders <orders@SHOP.example>").ok();
    send(&world, USER, "orders@eu.shop.example").fails_with(EXIT_MESSAGE);
    send(&world, USER, "scanner@example.org, admin@example.org").fails_with(EXIT_MESSAGE);
    assert!(sends_by_jmap(&world, SCANNER));
    let grants = json!(["@shop.example", SCANNER]);
    assert_eq!(parse(&world.cli(&["account", "send-as", "list", USER, "--json"])), grants);
    assert_eq!(parse(&world.cli(&["account", "show", USER, "--json"]))["send_as"], grants);
    assert!(world.cli(&["account", "show", USER]).contains("@shop.example scanner@example.org"));

    for format in ["csv", "jsonl"] {
        let copy = format!("{format}@example.org");
        let exported = world.cli(&["account", "export", "--format", format]).replace(USER, &copy);
        world.cli(&["account", "import", world.write("accounts", exported).to_str().unwrap()]);
        assert_eq!(parse(&world.cli(&["account", "send-as", "list", &copy, "--json"])), grants);
        world.cli(&["account", "remove", &copy, "--yes"]);
        world.add_account(&copy);
        assert_eq!(world.cli(&["account", "send-as", "list", &copy]), "");
    }

    world.cli(&["account", "send-as", "remove", USER, SCANNER]);
    send(&world, USER, SCANNER).fails_with(EXIT_MESSAGE);
    assert_eq!(world.cli(&["account", "send-as", "list", USER]), "@shop.example\n");

    world.cli(&["alias", "add", ALL, USER, "admin@example.org"]);
    assert_eq!(world.cli(&["account", "send-as", "list", USER]), "@shop.example\nall@example.org  (as a member)\n");
    world.cli(&["alias", "senders", ALL, "admin@example.org"]);
    send(&world, USER, ALL).fails_with(EXIT_MESSAGE);
    world.cli(&["alias", "senders", ALL, "members"]);
    send(&world, USER, ALL).ok();
    world.cli(&["alias", "send-as", ALL, "off"]);
    assert_eq!(world.cli(&["alias", "send-as", ALL]), "off\n");
    assert!(!sends_by_jmap(&world, ALL));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_log_mode_accepts_any_author_and_still_checks_the_envelope() {
    let world = World::start(&["swaks"]);
    require_tls(&world);
    let status_warns = || world.cli(&["status"]).contains("mailnode account from-check enforce");
    assert_eq!((world.cli(&["account", "from-check"]).as_str(), status_warns()), ("enforce\n", false));
    world.cli(&["account", "from-check", "log"]);
    assert_eq!(parse(&world.cli(&["account", "from-check", "--json"])), json!({ "mode": "log" }));
    assert!(status_warns());
    send(&world, USER, USER).ok();
    send(&world, USER, SCANNER).ok();
    send(&world, SCANNER, SCANNER).fails_with(EXIT_SENDER);
    let marked = world.ask(&["SELECT INBOX", "SEARCH HEADER X-Authentication-Warning verified"]);
    assert!(marked.contains("* SEARCH 2"), "{marked}");

    world.cli(&["account", "from-check", "enforce"]);
    assert!(!status_warns());
    send(&world, USER, SCANNER).fails_with(EXIT_MESSAGE);
    let log = world.log();
    let warnings: Vec<_> = log.lines().filter(|line| line.contains("from-check is set to log")).collect();
    assert!(matches!(warnings[..], [line] if line.contains(SCANNER) && line.contains(USER)), "{log}");
}
