//! The API with the cookies of a browser: other credentials, confirmations, and a lost quorum.

use super::{Client, Server, run};
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use ring::digest::{SHA256, digest};
use ring::hmac;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};
use std::time::UNIX_EPOCH;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape, wait_until};
use tests::node::Node;

const ANN: &str = "ann@example.org";
const BEN: &str = "ben@example.org";
const CONFIRM: &str = "POST /session/confirmation";

fn add_users(node: &Node) {
    node.add_account(ANN, PASSWORD);
    node.add_account(BEN, PASSWORD);
    run(node, &format!("account role {ANN} admin"));
}

fn dangerous(client: &Client) -> String {
    client.call("POST /join-tokens", "").outcome()
}

/// The one-time password of the next time step (RFC 6238), which stays valid for at least a minute.
fn totp(secret: &str) -> String {
    let digit = |letter| format!("{:05b}", "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".find(letter).unwrap());
    let bits: String = secret.chars().map(digit).collect();
    let key = Vec::from_iter((0..bits.len() / 8).map(|at| u8::from_str_radix(&bits[at * 8..][..8], 2).unwrap()));
    let step = UNIX_EPOCH.elapsed().unwrap().as_secs() / 30 + 1;
    let mac = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &key), &step.to_be_bytes());
    let bytes = &mac.as_ref()[usize::from(mac.as_ref()[19] & 15)..][..4];
    format!("{:06}", (u32::from_be_bytes(bytes.try_into().unwrap()) & 0x7fff_ffff) % 1_000_000)
}

/// Adds a passkey to the session's account, and returns an assertion by it.
fn assertion_of_new_passkey(session: &Client, seed: u8) -> Value {
    let (key, id) = (Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap(), [seed; 16]);
    let (site, public) = (digest(&SHA256, b"mail.example.org"), key.public_key().as_ref());
    let encode = |parts: &[&[u8]]| URL_SAFE_NO_PAD.encode(parts.concat());
    let client_data = |kind: &str, offer: &Value| {
        json!({ "type": kind, "challenge": offer["challenge"], "origin": "https://mail.example.org" }).to_string()
    };
    let offer = session.at_root("POST /account/passkeys/offer", json!({ "password": PASSWORD })).ok();
    let (cose, spki) =
        (b"\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20", b"\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00");
    let created = json!({
        "name": "key", "algorithm": -8, "publicKey": encode(&[spki, public]),
        "clientDataJSON": encode(&[client_data("webauthn.create", &offer).as_bytes()]),
        "authenticatorData": encode(&[site.as_ref(), &[0x45], &[0; 20], &[0, 16], &id, cose, public]),
    });
    session.at_root("POST /account/passkeys", created).ok();
    let asked = client_data("webauthn.get", &session.at_root("GET /login/passkey", "").ok());
    let data = [site.as_ref(), &[5, 0, 0, 0, 1]].concat();
    let signature = key.sign(&[&data, digest(&SHA256, asked.as_bytes()).as_ref()].concat());
    json!({ "passkey": {
        "id": encode(&[&id]), "userHandle": offer["user"]["id"], "clientDataJSON": encode(&[asked.as_bytes()]),
        "authenticatorData": encode(&[&data]), "signature": encode(&[signature.as_ref()]),
    } })
}

#[test]
fn only_the_session_of_an_own_page_counts_and_only_its_owner_confirms() {
    let Server { node, admin, .. } = &Server::start();
    add_users(node);
    let (anonymous, session) = (Client::anonymous(node), Client::session(node, ANN, &Value::Null));
    let bearer = anonymous.at_root("POST /login", json!({ "name": ANN, "password": PASSWORD, "bearer": true })).ok();
    let bearer = bearer["token"].as_str().unwrap();
    for (client, outcome) in [
        (session.with("Sec-Fetch-Site", "same-origin"), "ok"),
        (session.with("Sec-Fetch-Site", "same-site"), "cross-site"),
        (session.with("Origin", "https://example.net"), "cross-site"),
        (
            anonymous.with("Authorization", &format!("Basic {}", STANDARD.encode(format!("{ANN}:{PASSWORD}")))),
            "unauthenticated",
        ),
        (anonymous.with("Authorization", &format!("Bearer {bearer}")), "unauthenticated"),
        (anonymous.with("Cookie", &format!("__Host-session={bearer}")), "unauthenticated"),
    ] {
        assert_eq!(client.call("GET /me", "").outcome(), outcome);
    }
    for (route, body) in [("app-passwords", r#"{"name":"phone"}"#), ("access", "")] {
        let password = admin.call(&format!("POST /accounts/{ANN}/{route}"), body).ok();
        assert_eq!(session.call(CONFIRM, password).outcome(), "wrong-credentials");
    }
    let confirmation = session.call(CONFIRM, json!({ "password": PASSWORD }));
    assert_eq!(dangerous(&session.keeping(&confirmation)), "ok");
    assert_eq!(dangerous(&Client::session(node, ANN, &Value::Null).keeping(&confirmation)), "confirmation-required");

    let own = assertion_of_new_passkey(&session, 1);
    assert_eq!(dangerous(&session.keeping(&session.call(CONFIRM, &own))), "ok");
    for used_or_foreign in [own, assertion_of_new_passkey(&Client::session(node, BEN, &Value::Null), 2)] {
        assert_eq!(session.call(CONFIRM, used_or_foreign).outcome(), "wrong-credentials");
    }
    let passkeys = format!("/accounts/{ANN}/passkeys");
    admin.call(&format!("DELETE {passkeys}/{}", admin.get(&passkeys)["items"][0]["id"].as_str().unwrap()), "").ok();
    session.at_root("POST /logout", "").ok();
    assert_eq!(dangerous(&session.keeping(&confirmation)), "unauthenticated");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn sessions_work_on_any_node_and_without_a_quorum() {
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    add_users(cluster.node(0));
    let token = Client::token(cluster.node(2), "test --role admin");
    let factor = token.call(&format!("POST /accounts/{ANN}/second-factor"), "").ok();
    let codes = &factor["recovery_codes"];
    let session = Client::session(cluster.node(0), ANN, &codes[0]);
    assert_eq!(session.call(CONFIRM, json!({ "password": PASSWORD })).outcome(), "code-needed");
    assert_eq!(session.call(CONFIRM, json!({ "code": codes[0] })).outcome(), "wrong-code");
    let session = session.keeping(&session.call(CONFIRM, json!({ "code": codes[1] }))).at(cluster.node(2));
    let anonymous = Client::anonymous(cluster.node(2));
    cluster.kill(0);
    cluster.wait_until("another node honours the confirmation", PATIENCE, || dangerous(&session) == "ok");

    cluster.kill(1);
    let change = token.call("POST /domains", r#"{"name":"a.example"}"#);
    assert!(change.outcome() == "unavailable" && change.header("retry-after").is_some(), "{change:?}");
    let open = |name: &str, password: &str, code: &str| {
        anonymous.call("POST /session/emergency", json!({ "name": name, "password": password, "code": code }))
    };
    assert_eq!(open(BEN, PASSWORD, "").outcome(), "no-role");
    assert_eq!(open(ANN, PASSWORD, "").outcome(), "code-needed");
    assert_eq!(open(ANN, PASSWORD, codes[2].as_str().unwrap()).outcome(), "wrong-code");
    let code = totp(factor["secret"].as_str().unwrap());
    assert_eq!(open(ANN, "mistyped", &code).outcome(), "unavailable");
    let emergency = anonymous.keeping(&open(ANN, PASSWORD, &code));
    assert_eq!(open(ANN, PASSWORD, &code).outcome(), "wrong-code");
    for client in [&token, &session, &emergency] {
        assert_eq!(client.get("/nodes")["items"].as_array().unwrap().len(), 3);
    }
    assert_eq!(emergency.call("POST /verification", "").outcome(), "forbidden");
    assert_eq!(emergency.call("GET /export/accounts", "").outcome(), "confirmation-required");

    cluster.restart(1);
    cluster.wait_until("the emergency session ends", PATIENCE, || emergency.call("GET /me", "").status == 401);
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_console_opens_for_reading_on_a_full_disk() {
    let disk = tests::disk::Disk::mount(400);
    let node = Node::start(&disk.data()).unwrap();
    add_users(&node);
    let anonymous = Client::anonymous(&node);
    let open = || anonymous.call("POST /session/emergency", json!({ "name": ANN, "password": PASSWORD }));
    assert_eq!(open().outcome(), "refused");
    wait_until("the disk is full", PATIENCE, || {
        disk.fill();
        run(&node, "status").contains("all writes are rejected")
    });
    let emergency = anonymous.keeping(&open());
    assert_eq!(emergency.get("/me")["emergency"], true);
    assert!(emergency.get("/overview")["attention"].to_string().contains("disk"));
    assert_eq!(emergency.call("POST /verification", "").outcome(), "forbidden");
    std::fs::remove_file(disk.fill()).unwrap();
    wait_until("the emergency session ends", PATIENCE, || emergency.call("GET /me", "").status == 401);
}

#[test]
fn a_reset_ends_the_tokens_of_the_account_unless_they_are_kept() {
    let server = Server::start();
    add_users(&server.node);
    let session = Client::session(&server.node, ANN, &Value::Null);
    let session = session.keeping(&session.call(CONFIRM, json!({ "password": PASSWORD })));
    session
        .call("POST /api-tokens", json!({ "name": "left", "role": { "name": "admin" }, "valid_seconds": 3600 }))
        .ok();

    for (flag, stays) in [(" --keep-credentials", true), ("", false)] {
        let reset = server.node.cli(&Vec::from_iter(format!("account password {ANN} --generate{flag}").split(' ')));
        assert_eq!(String::from_utf8_lossy(&reset.stderr).contains("API token left was revoked"), !stays);
        assert_eq!(run(&server.node, "api-token list").contains("left"), stays);
    }
}

#[test]
fn a_token_works_only_while_its_creator_can_use_its_role() {
    let server = Server::start();
    add_users(&server.node);
    let session = Client::session(&server.node, ANN, &Value::Null);
    let session = session.keeping(&session.call(CONFIRM, json!({ "password": PASSWORD })));
    let create = |creator: &Client, name: &str| {
        let new = json!({ "name": name, "role": { "name": "admin" }, "valid_seconds": 3600 });
        let created = creator.call("POST /api-tokens", new).ok();
        let bearer = format!("Bearer {}", created["secret"].as_str().unwrap());
        Client::anonymous(&server.node).with("Authorization", &bearer)
    };
    let deploy = create(&session, "deploy");
    let (child, unaffected) = (create(&deploy, "child"), create(&server.admin, "unaffected"));

    for (command, status) in [
        (format!("account disable {ANN}"), 401),
        (format!("account enable {ANN}"), 200),
        (format!("account role {ANN} help-desk"), 401),
        (format!("account role {ANN} admin"), 200),
        (format!("account remove {ANN} --yes"), 401),
    ] {
        let said = run(&server.node, &command);
        assert_eq!(said.contains("stop the API token child"), command.contains("remove"), "{said}");
        let statuses = [&deploy, &child, &unaffected].map(|token| token.call("GET /accounts", "").status);
        assert_eq!(statuses, [status, status, 200], "{command}");
        let refused = run(&server.node, "api-token list").matches("refused: its creator").count();
        assert_eq!(refused, if status == 401 { 2 } else { 0 }, "{command}");
    }
    wait_until("the token is named", PATIENCE, || {
        String::from_utf8_lossy(&server.node.cli(&["status"]).stdout).contains("the API token deploy no longer works")
    });
}
