//! A CA that is down, limits the rate, forgets the account, or wants an early renewal.

use super::proxy::Proxy;
use super::*;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chrono::{DateTime, TimeDelta, Utc};
use serde_json::json;
use tests::programs::Program;

fn problem(kind: &str) -> Value {
    json!({ "type": format!("urn:ietf:params:acme:error:{kind}"), "detail": "not\u{1b}[2J now" })
}

fn time(value: &Value) -> DateTime<Utc> {
    value.as_str().unwrap().parse().unwrap()
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_ca_that_is_down_or_limits_the_rate_is_asked_with_back_off_and_the_old_certificate_stays() {
    let mut site = Site::start(Options::default(), &[]);
    let proxy = Proxy::start(&site.pebble);
    site.knot.add(HOST_RECORD);
    proxy.turn_on(&site.node);
    let first = site.served(HOST, &[]);
    let item = wait_for_state(&site.node, HOST, "valid", "");
    assert_eq!(((time(&item["expires_at"]) - time(&item["order_at"])).num_hours() + 1) / 24, 30);

    proxy.respond("/order-plz", "503 Unavailable", &json!("maintenance"));
    let began = Utc::now();
    run(&site.node, &["certificate", "renew", HOST]);
    wait_until("two failures", PATIENCE, || proxy.orders(HOST).len() >= 3);
    // Pauses of 2 s and 4 s; times are listed in whole seconds.
    wait_until("the pause doubles", PATIENCE, || {
        time(&wait_for_state(&site.node, HOST, "waiting", "503")["order_at"]) > began + TimeDelta::seconds(5)
    });
    let failures = proxy.orders(HOST).len() - 1;
    assert!((1_i64 << failures) - 2 <= (Utc::now() - began).num_seconds(), "{failures} requests");
    assert_eq!(site.served(HOST, &[]), first);
    proxy.state.lock().canned = None;
    let second = site.served(HOST, &first);

    proxy.respond("/order-plz", "429 Too Many\r\nRetry-After: 86400", &problem("rateLimited"));
    run(&site.node, &["certificate", "renew", HOST]);
    let limited = wait_for_state(&site.node, HOST, "failed", "rate limit is reached: not [2J now");
    assert!(time(&limited["order_at"]) > began + TimeDelta::hours(23));
    let orders = proxy.orders(HOST).len();
    proxy.state.lock().canned = None;
    site.knot.add("mta-sts.example.org. A 127.0.0.1");
    site.served("mta-sts.example.org", &[]);
    site.node.kill();
    site.node = start_node(&site.directory, &site.knot, &[&["--acme"], &proxy.flags()[..]].concat());
    site.knot.add("autoconfig.example.org. A 127.0.0.2");
    wait_for_state(&site.node, "autoconfig.example.org", "waiting", "belongs to no node");
    assert_eq!(wait_for_state(&site.node, HOST, "failed", ""), limited);
    assert_eq!((proxy.orders(HOST).len(), site.served(HOST, &[])), (orders, second));
}

#[test]
#[ignore = "needs knot, pebble, openssl and curl"]
fn renewal_information_brings_the_renewal_forward() {
    let site = Site::start(Options { lifetime_seconds: 600, ..Options::default() }, &[]);
    let proxy = Proxy::start(&site.pebble);
    let window = json!({ "suggestedWindow": { "start": "2020-01-01T00:00:00Z", "end": "2020-01-02T00:00:00Z" } });
    proxy.respond("/renewal/", "200 OK\r\nRetry-After: 21600", &window);
    site.knot.add(HOST_RECORD);
    proxy.turn_on(&site.node);
    let first = site.served(HOST, &[]);
    assert_eq!(tlsa(&site.served(HOST, &first)), tlsa(&first));

    let show = ["x509", "-inform", "der", "-noout", "-serial", "-ext", "authorityKeyIdentifier"];
    let fields = Program::new("openssl", site.directory.path()).args(show).input(first).run().ok().replace(':', "");
    let hex =
        |part| URL_SAFE_NO_PAD.decode(part).unwrap().iter().map(|octet| format!("{octet:02X}")).collect::<String>();
    let orders = proxy.orders(HOST);
    let mut replaced = orders.iter().filter_map(|order| order["replaces"].as_str()?.split_once('.'));
    let is_first =
        |(key, serial)| [hex(key), hex(serial)].iter().all(|part| part.len() > 8 && fields.contains(&part[2..]));
    assert!(replaced.any(is_first), "{orders:?}\n{fields}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_deactivated_account_is_replaced_on_request_and_a_valid_one_is_kept() {
    let site = Site::start(Options::default(), &[]);
    let proxy = Proxy::start(&site.pebble);
    let account = || wait_for("an account", || list(&site.node)["acme"]["account"].as_str().map(str::to_owned));
    let command = ["certificate", "on", "--reset", "--acme-contact", "ann@example.org"];
    let reset = || run(&site.node, &[&command[..], &proxy.flags()[..]].concat());
    proxy.respond("/order-plz", "403 Forbidden", &problem("unauthorized"));
    site.knot.add(HOST_RECORD);
    proxy.turn_on(&site.node);
    wait_for_state(&site.node, HOST, "failed", "to replace a deactivated account");
    let first = account();
    reset();
    assert_eq!(account(), first);

    proxy.respond("/my-account/", "403 Forbidden", &problem("unauthorized"));
    reset();
    assert_ne!(account(), first);
    site.served(HOST, &[]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_challenge_that_is_not_offered_is_skipped_and_one_that_keeps_failing_is_shown_and_awaited() {
    fn retrying(authorization: &mut Value) {
        let challenges = authorization["challenges"].as_array_mut().unwrap();
        challenges.retain(|challenge| challenge["type"] == "tls-alpn-01");
        for challenge in challenges {
            challenge["status"] = json!("processing");
            challenge["error"] = problem("connection");
        }
    }
    let site = Site::start(Options::default(), &[]);
    let proxy = Proxy::start(&site.pebble);
    proxy.state.lock().authorization = Some(retrying);
    proxy.state.lock().retry_after = Some(100);
    site.knot.add(HOST_RECORD);
    proxy.turn_on(&site.node);
    wait_for_state(&site.node, HOST, "ordering", "tls-alpn-01 fails so far: not [2J now (connection)");
    // One request for each kind of challenge, and one to start the validation.
    wait_until("the validation is started", PATIENCE, || proxy.requests("/authZ/").len() >= 3);
    let polled = proxy.state.lock().requests.iter().rfind(|(path, _)| path.starts_with("/authZ/")).unwrap().0.clone();
    // Without `Retry-After`, further polls would precede the next name's certificate.
    *proxy.state.lock() = Default::default();
    site.knot.add("mta-sts.example.org. A 127.0.0.1");
    site.served("mta-sts.example.org", &[]);
    assert!(proxy.requests(&polled).is_empty());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_forgotten_account_is_registered_again_and_another_ca_replaces_the_certificates() {
    let site = Site::start(Options::default(), &[]);
    let proxy = Proxy::start(&site.pebble);
    proxy.respond("/order-plz", "400 Bad Request", &problem("accountDoesNotExist"));
    site.knot.add(HOST_RECORD);
    proxy.turn_on(&site.node);
    wait_for("an order", || proxy.orders(HOST).pop());
    proxy.state.lock().canned = None;
    let first = site.served(HOST, &[]);
    assert!(proxy.requests("/sign-me-up").len() > 1);
    site.turn_on(&[]);
    let second = site.served(HOST, &first);
    run(&site.node, &["certificate", "off"]);
    wait_for_state(&site.node, HOST, "retired", "ACME is off");
    assert_eq!((tlsa(&second), site.served(HOST, &[])), (tlsa(&first), second));
}
