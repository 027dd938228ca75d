//! Logins at a relay: what `doctor` makes of its replies, and OAuth tokens from an endpoint of the test.

use crate::authority::Authority;
use crate::dns::Zone;
use crate::sink::{Script, Sink, Step};
use crate::world::{ANN, Plan, World, until};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mail_core::directory::routing::{Relay, Routing};
use mail_core::hold_reason::RelayFault;
use mail_core::retry::Retry;
use mail_flow::queue::NextHop;
use node_server::dns::Dns;
use node_server::outbound::queue::connection::Connector;
use node_server::outbound::queue::logins::Logins;
use node_server::outbound::queue::probe::check_login;
use node_server::outbound::queue::route::Router;
use node_server::outbound::queue::sender::Sender;
use parking_lot::Mutex;
use protocols_base::address::Address;
use protocols_base::sasl::Password;
use std::net::Ipv4Addr;
use std::sync::Arc;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

const SECRET: &str = "s3cr&t";
const GOOD_FORM: &str = "grant_type=client_credentials&client_id=app&client_secret=s3cr%26t\
    &scope=https%3A%2F%2Foutlook.office365.com%2F.default";

/// Grants `token1`, `token2` and so on. Its refusals repeat the secret.
struct TokenEndpoint {
    /// The third line of a login.
    line: String,
    requests: Arc<Mutex<usize>>,
}

impl TokenEndpoint {
    async fn start(authority: &Authority, lifetime_seconds: u32) -> TokenEndpoint {
        let (listener, tls) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), authority.server(&["login.test"]));
        let line = format!("oauth https://login.test:{}/token app", listener.local_addr().unwrap().port());
        let requests = Arc::new(Mutex::new(0));
        let counted = requests.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let Ok(mut stream) = tls.accept(stream).await else { continue };
                let mut request = String::new();
                while !request.ends_with(".default") {
                    request.push(stream.read_u8().await.unwrap().into());
                }
                *counted.lock() += 1;

                let number = *counted.lock();
                let (status, body) = if request.starts_with("POST /token ") && request.ends_with(GOOD_FORM) {
                    ("200 OK", format!(r#"{{"access_token":"token{number}","expires_in":{lifetime_seconds}}}"#))
                } else {
                    ("401 Unauthorized", r#"{"error_description":"AADSTS7000215: outdated?\r\nTrace"}"#.to_owned())
                };
                let response = format!("HTTP/1.1 {status}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
                stream.write_all(response.as_bytes()).await.unwrap();
                let _ = stream.shutdown().await;
            }
        });
        TokenEndpoint { line, requests }
    }
}

fn zone() -> Zone {
    Zone::default().host("login.test", Ipv4Addr::LOCALHOST)
}

async fn sender(authority: &Authority) -> Sender {
    let dns = Dns::at(zone().serve().await).unwrap();
    Sender {
        router: Router::new(dns.clone(), "node.example.org", 0),
        connector: Connector::new(&[], authority.trusted()).unwrap(),
        logins: Logins::new(dns, authority.trusted()).unwrap(),
        hostname: "node.example.org".into(),
        hosts: Default::default(),
        shares: Default::default(),
        idle: Default::default(),
        policies: None,
        counts: None,
        streaks: Default::default(),
    }
}

async fn check(sender: &Sender, sink: &Sink, password: &str, oauth: Option<&TokenEndpoint>) -> Result<(), String> {
    let relay = Relay {
        login: Some((ANN.0.to_owned(), Password::new(password.to_owned()))),
        oauth: oauth.map(|endpoint| Box::new(endpoint.line.parse().unwrap())),
        ..Relay::new(sink.address.to_string().parse().unwrap())
    };
    let recipient = Address::parse("postmaster@node.example.org").unwrap();
    let hop = NextHop::new(&Routing::new(Vec::new(), Some(relay), None), None, &recipient, false).unwrap();
    check_login(sender, &hop, &recipient).await.unwrap().map_err(|reply| reply.text().to_owned())
}

fn offering(mechanisms: &'static str) -> Script {
    Script { offers: vec![mechanisms], ..Script::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_check_passes_only_a_login_that_the_relay_has_accepted() {
    let sender = sender(&Authority::new()).await;
    let plain = || offering("AUTH PLAIN");
    let at_mail = |reply: &'static str| Script { rules: Some(Arc::new(move |_: Step<'_>| Some(reply))), ..plain() };
    for (script, problem) in [
        (Script { login: ["535 5.7.8 wrong password"].into(), ..plain() }, Some("535 5.7.8 wrong password")),
        (Script { login: ["454 4.7.0 try later"].into(), ..plain() }, Some("454 4.7.0 try later")),
        (at_mail("530 5.7.0 log in first"), Some("530 5.7.0 log in first")),
        (offering("AUTH GSSAPI"), Some("does not offer AUTH PLAIN")),
        (plain(), None),
        (at_mail("501 5.1.7 no null sender"), None),
        (Script { recipient: ["451 4.3.5 lookup failed"].into(), ..plain() }, None),
    ] {
        let checked = check(&sender, &Sink::start(script).await, SECRET, None).await;
        match problem {
            Some(words) => assert!(checked.as_ref().is_err_and(|text| text.contains(words)), "{words}: {checked:?}"),
            None => assert_eq!(checked, Ok(())),
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_is_kept_until_it_is_old_or_refused() {
    let authority = Authority::new();
    let (sender, lasting) = (sender(&authority).await, TokenEndpoint::start(&authority, 3599).await);
    let login = ["235 ok", "235 ok", "535 5.7.3 Authentication unsuccessful"].into();
    let sink = Sink::start(Script { login, ..offering("AUTH LOGIN XOAUTH2") }).await;
    for expected in [(true, 1), (true, 1), (false, 1), (true, 2)] {
        let is_accepted = check(&sender, &sink, SECRET, Some(&lasting)).await.is_ok();
        assert_eq!((is_accepted, *lasting.requests.lock()), expected);
    }

    let brief = TokenEndpoint::start(&authority, 0).await;
    for expected in [1, 2] {
        check(&sender, &sink, SECRET, Some(&brief)).await.unwrap();
        assert_eq!(*brief.requests.lock(), expected);
    }

    let untrusted = TokenEndpoint::start(&Authority::new(), 3599).await;
    assert!(check(&sender, &sink, SECRET, Some(&untrusted)).await.is_err());
    assert_eq!(*untrusted.requests.lock(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_leaves_with_a_token_and_waits_without_one() {
    let authority = Authority::new();
    let endpoint = TokenEndpoint::start(&authority, 3599).await;
    let sink = Sink::start(offering("AUTH LOGIN XOAUTH2")).await;
    let send_with = async |secret: &'static str| {
        let plan = Plan {
            dns: Some(zone().serve().await),
            login: Some((ANN.0, secret)),
            oauth: Some(endpoint.line.clone()),
            authorities: authority.trusted(),
            retry: Retry::default(),
            ..Plan::relay(sink.address)
        };
        let world = World::start(plan).await;
        world.send(Some(ANN.0), &["x@example.net"]).await;
        world
    };

    let world = send_with(SECRET).await;
    world.drained().await;
    let message = STANDARD.encode("user=ann@example.org\x01auth=Bearer token1\x01\x01");
    assert_eq!(sink.taken.lock()[0].login, format!("AUTH XOAUTH2{message}\r\n"));
    world.stop().await;

    let world = send_with("outdated").await;
    let said = || world.recipients().remove("x@example.net").unwrap().1;
    until("it was tried", || !said().is_empty()).await;
    let text = said();
    let is_explained = |fault: &str| fault.ends_with("401 Unauthorized: AADSTS7000215: (secret)?");
    assert!(RelayFault::text_in(&text).is_some_and(is_explained), "{text}");
    assert_eq!(*sink.connections.lock(), 1);
    world.stop().await;
}
