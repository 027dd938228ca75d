//! Whatever the administrator and a user of one tenant do, another tenant sees and gets the same.

use super::{Client, Server, run};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clients::dav::Dav;
use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::{Value, json};
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::node::Node;

/// `MAILNODE_TENANT_SEED` replaces it.
const SEED: u64 = 1;
const STEPS: usize = 80;
/// An imported hash costs no time.
const HASH: &str = "{SSHA}1XLy9pJZ6jlWxSsFNi4DjewXw0Pq7gZ1";
const SHOP: [&str; 4] = ["a@shop.example", "b@shop.example", "c@shop.example", "d@shop.example"];
/// Boss gets mail only through the closed list.
const FIRM: [&str; 3] = ["ann@firm.example", "board@firm.example", "none@firm.example"];

fn login(node: &Node, address: &str) -> Imap {
    let mut imap = Imap::connect_patiently(node.address("imap"), PATIENCE).unwrap();
    imap.login(address, PASSWORD).unwrap();
    imap
}

/// The reply to RCPT from a stranger; with `text`, the message is sent.
fn offer(node: &Node, to: &str, text: Option<&str>) -> u16 {
    let mut smtp = Smtp::connect_patiently(node.address("smtp"), PATIENCE).unwrap();
    smtp.command("EHLO client.example.net").unwrap();
    smtp.command("MAIL FROM:<>").unwrap().expect(250).unwrap();
    let code = smtp.command(&format!("RCPT TO:<{to}>")).unwrap().code;
    if let (250, Some(text)) = (code, text) {
        smtp.command("DATA").unwrap().expect(354).unwrap();
        smtp.command(&format!("From: x@example.net\r\nSubject: {text}\r\n\r\nx\r\n.")).unwrap().expect(250).unwrap();
    }
    code
}

fn random_request(random: &mut fastrand::Rng) -> (String, Value) {
    let any =
        |random: &mut fastrand::Rng| if random.bool() { SHOP[random.usize(..4)] } else { FIRM[random.usize(..3)] };
    let subject = if random.u8(..4) == 0 { any(random) } else { SHOP[random.usize(..4)] };
    let (target, domain) = (any(random), subject.rsplit('@').next().unwrap());
    match random.u8(..13) {
        0 | 1 => ("POST /account-batches".into(), json!({ "accounts": [{ "address": subject, "hash": HASH }] })),
        2 => (format!("DELETE /accounts/{subject}"), json!({})),
        3 => (format!("POST /accounts/{subject}/rename"), json!({ "address": target })),
        4 => (format!("PUT /accounts/{subject}/forward"), json!({ "targets": [target], "keeps_copy": random.bool() })),
        5 => (format!("PUT /aliases/{subject}"), json!({ "targets": [target] })),
        6 => (format!("PUT /aliases/{subject}/senders"), json!({ "senders": ["members", target] })),
        7 => (format!("DELETE /aliases/{subject}"), json!({})),
        8 => (format!("PUT /domains/{domain}/catch-all"), json!({ "target": target })),
        9 => (format!("PUT /quotas/{subject}"), json!({ "bytes": 1_u64 << random.u32(20..44) })),
        10 => (format!("POST /accounts/{subject}/send-as"), json!({ "senders": [target] })),
        11 => (format!("PUT /accounts/{subject}/enabled"), json!({ "enabled": random.bool() })),
        _ => (format!("DELETE /domains/{domain}/cap"), json!({})),
    }
}

#[test]
fn whatever_one_tenant_does_another_sees_and_gets_the_same() {
    let Server { node, .. } = &Server::start();
    for domain in ["firm", "shop"] {
        run(node, &format!("domain add {domain}.example"));
    }
    for address in ["ann@firm.example", "boss@firm.example", "sue@shop.example"] {
        node.add_account(address, PASSWORD);
    }
    let (mut ann, mut sue) = (login(node, "ann@firm.example"), login(node, "sue@shop.example"));
    // Shared before the tenants part.
    ann.ok("SETACL INBOX anyone lr").unwrap();
    ann.ok("SETACL INBOX sue@shop.example lr").unwrap();
    sue.ok("SETACL INBOX ann@firm.example lr").unwrap();
    sue.ok("EXAMINE \"Other Users/ann@firm.example/INBOX\"").unwrap();
    sue.ok("UNSELECT").unwrap();
    for command in [
        "domain tenant shop.example shop",
        "quota set shop.example 1G",
        "domain cap shop.example --accounts 3 --bytes 5G",
        "alias add board@firm.example boss@firm.example",
        "alias senders board@firm.example accounts",
        "account forward sue@shop.example board@firm.example --no-copy",
        "alias add postmaster@shop.example board@firm.example",
    ] {
        run(node, command);
    }
    assert_eq!(offer(node, "sue@shop.example", Some("kept")), 250);
    wait_until("Sue has the mail herself", PATIENCE, || {
        sue.ok("STATUS INBOX (MESSAGES)").unwrap().text().contains("MESSAGES 1")
    });
    assert_eq!(offer(node, "abuse@shop.example", None), 550);
    assert!(sue.ok("EXAMINE \"Other Users/ann@firm.example/INBOX\"").is_err());
    assert!(sue.ok("SETACL INBOX boss@firm.example lr").is_err());

    let admin = |name: &str| Client::token(node, &format!("{name} --role domain-admin --domain {name}.example"));
    let (firm, shop) = (admin("firm"), admin("shop"));
    let mut seen_by_firm = || {
        let paths = ["/aliases", "/domains/firm.example/tenancy", "/quotas/firm.example"];
        let folders = ann.ok("LIST \"\" *").unwrap().text();
        (paths.map(|path| firm.get(path)), folders, offer(node, "ann@firm.example", None))
    };
    let before = seen_by_firm();
    assert!(!before.1.contains("shop.example"), "{}", before.1);

    let seed = std::env::var("MAILNODE_TENANT_SEED").map_or(SEED, |seed| seed.parse().unwrap());
    let (mut random, mut done) = (fastrand::Rng::with_seed(seed), 0);
    for step in 0..STEPS {
        let (request, body) = random_request(&mut random);
        let said = format!("seed {seed}, step {step}: {request} {body}");
        let body = if request.starts_with("DELETE") { String::new() } else { body.to_string() };
        done += usize::from(shop.call(&request, body).status < 300);
        let grantee = ["anyone", "ann@firm.example", "-anyone"][random.usize(..3)];
        sue.command(&format!("SETACL INBOX {grantee} {}", ["lr", "lrswi", "\"\""][random.usize(..3)])).unwrap();
        if step % 4 == 3 {
            offer(node, SHOP[random.usize(..4)], Some("to the shop"));
            assert_eq!(seen_by_firm(), before, "{said}");
            assert!(!sue.ok("LIST \"\" *").unwrap().text().contains("firm.example"), "{said}");
            let taken = shop.get("/domains/shop.example/tenancy");
            assert!(taken["accounts"].as_u64().unwrap() <= 3, "{said}: {taken}");
            assert!(taken["bytes"].as_u64().unwrap() <= 5 << 30, "{said}: {taken}");
        }
    }
    assert!(done >= STEPS / 10, "only {done} requests succeeded");

    assert_eq!(offer(node, "boss@firm.example", Some("last")), 250);
    let mut boss = login(node, "boss@firm.example");
    let mut subjects = || {
        boss.ok("EXAMINE INBOX").unwrap();
        boss.command("UID FETCH 1:* (ENVELOPE)").unwrap().text()
    };
    wait_until("the last message arrives", PATIENCE, || subjects().contains("\"last\""));
    assert_eq!(subjects().matches("ENVELOPE").count(), 1, "seed {seed}: mail has reached the closed list");
}

/// With ann@firm.example and sue@shop.example, and no tenant yet.
fn add_firm_and_shop(node: &Node) {
    for (domain, user) in [("firm.example", "ann"), ("shop.example", "sue")] {
        run(node, &format!("domain add {domain}"));
        node.add_account(&format!("{user}@{domain}"), PASSWORD);
    }
}

#[test]
fn a_grant_to_anyone_ends_at_the_domain_or_its_named_tenant() {
    let Server { node, .. } = &Server::start();
    add_firm_and_shop(node);
    node.add_account("boss@firm.example", PASSWORD);
    let mut ann = login(node, "ann@firm.example");
    ann.ok("SETACL INBOX anyone lr").unwrap();
    assert!(ann.ok("GETACL INBOX").unwrap().text().contains("\"anyone\" \"lr\""));
    run(node, "calendar share ann@firm.example calendar anyone --rights read");

    let access = |user: &str| {
        let basic = format!("Basic {}", STANDARD.encode(format!("{user}:{PASSWORD}")));
        let session = Client::anonymous(node).with("Authorization", &basic).at_root("GET /jmap/session", "").ok();
        let (mut imap, mut dav) = (login(node, user), Dav::login(node.address("https"), user, PASSWORD));
        let home = dav.propfind(&format!("/dav/calendars/{user}/"), 1, &["d:displayname"]).unwrap();
        [
            imap.ok("LIST \"\" *").unwrap().text().contains("ann@"),
            imap.ok("EXAMINE \"Other Users/ann@firm.example/INBOX\"").is_ok(),
            session["accounts"].to_string().contains("ann@"),
            home.multistatus().unwrap().entries.iter().any(|entry| entry.name().ends_with("~calendar")),
        ]
    };
    let both = || ["boss@firm.example", "sue@shop.example"].map(access);
    assert_eq!(both(), [[true; 4], [false; 4]]);

    for domain in ["firm", "shop"] {
        run(node, &format!("domain tenant {domain}.example one"));
    }
    assert_eq!(both(), [[true; 4]; 2]);

    ann.ok("DELETEACL INBOX anyone").unwrap();
    run(node, "calendar unshare ann@firm.example calendar anyone");
    assert_eq!(both(), [[false; 4]; 2]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn jmap_and_urls_end_at_the_tenant() {
    let Server { node, .. } = &Server::start();
    add_firm_and_shop(node);
    let (mut ann, mut sue) = (login(node, "ann@firm.example"), login(node, "sue@shop.example"));
    ann.append("INBOX", "", b"Subject: x\r\n\r\nsecret\r\n").unwrap();
    let url = "imap://ann%40firm.example@localhost/INBOX/;UID=1/;SECTION=TEXT;URLAUTH=authuser";
    let told = ann.ok(&format!("GENURLAUTH \"{url}\" INTERNAL")).unwrap().text();
    let url = told.split_whitespace().find(|word| word.contains("imap://")).unwrap();

    let [of_ann, of_sue] = ["ann@firm.example", "sue@shop.example"].map(|user| {
        let basic = format!("Basic {}", STANDARD.encode(format!("{user}:{PASSWORD}")));
        Client::anonymous(node).with("Authorization", &basic)
    });
    let session = |client: &Client| client.at_root("GET /jmap/session", "").ok();
    let account = session(&of_ann)["primaryAccounts"]["urn:ietf:params:jmap:mail"].as_str().unwrap().to_owned();
    let call = |client: &Client, method: &str, mut arguments: Value| {
        arguments["accountId"] = json!(account);
        let using = ["core", "mail"].map(|name| format!("urn:ietf:params:jmap:{name}"));
        let request = json!({ "using": using, "methodCalls": [[method, arguments, "c"]] });
        client.at_root("POST /jmap/api", request).ok()["methodResponses"][0][1].clone()
    };
    let found = call(&of_ann, "Mailbox/query", json!({ "filter": { "role": "inbox" } }));
    let inbox = found["ids"][0].as_str().unwrap().to_owned();
    let share = |rights: Value| {
        let update = json!({ (inbox.as_str()): { "shareWith/sue@shop.example": rights } });
        call(&of_ann, "Mailbox/set", json!({ "update": update }))["updated"].get(&inbox).is_some()
    };
    let mut access = || {
        [
            session(&of_sue)["accounts"][&account].is_object(),
            call(&of_sue, "Email/query", json!({}))["ids"][0].is_string(),
            sue.ok(&format!("URLFETCH {url}")).unwrap().text().contains("secret"),
        ]
    };
    assert!(share(json!({ "mayReadItems": true })));
    assert_eq!(access(), [true; 3]);
    run(node, "domain tenant shop.example shop");
    assert_eq!(access(), [false; 3]);
    assert!(share(Value::Null), "the earlier entry can be removed");
    assert!(!share(json!({ "mayReadItems": true })));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_list_that_is_left_out_is_named_at_set_up_and_in_the_trace() {
    let Server { node, admin, .. } = &Server::start();
    add_firm_and_shop(node);
    run(node, "alias add board@firm.example ann@firm.example --replace");
    run(node, "alias senders board@firm.example members");
    for (request, body) in [
        ("PUT /aliases/all@shop.example", json!({ "targets": ["board@firm.example"] })),
        ("PUT /domains/shop.example/catch-all", json!({ "target": "board@firm.example" })),
        ("PUT /accounts/sue@shop.example/forward", json!({ "targets": ["board@firm.example"], "keeps_copy": true })),
    ] {
        let warnings = admin.call(request, body).ok()["warnings"].to_string();
        assert!(warnings.contains("board@firm.example is a restricted list"), "{request}: {warnings}");
    }
    let explained = run(node, "route explain sue@shop.example");
    assert!(explained.contains("left out: board@firm.example"), "{explained}");
    assert_eq!(offer(node, "sue@shop.example", Some("x")), 250);
    wait_until("the trace names the list", PATIENCE, || {
        let trace = node.cli(&["trace", "sue@shop.example"]).stdout;
        String::from_utf8_lossy(&trace).contains("board@firm.example does not admit the sender")
    });
}
