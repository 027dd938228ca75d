//! Push messages of JMAP (RFC 8620 section 7.2) to a push service of this test, decrypted by openssl and ring.

use super::jmap::{anonymous, ask, ask_as, curl, parse};
use super::world::{PASSWORD, USER, World};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use clients::smtp::Smtp;
use ring::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::hkdf::{HKDF_SHA256, KeyType, Prk, Salt};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::Duration;
use tests::cluster::wait_until;

const AUTH: [u8; 16] = *b"between us alone";
/// Bytes of an uncompressed point of P-256.
const POINT_BYTES: usize = 65;
const PATIENCE: Duration = Duration::from_secs(120);

/// A push service that answers each request with the same status.
struct PushService {
    port: u16,
    status: Arc<AtomicU16>,
    /// How many of the next connections are closed at once.
    drops: Arc<AtomicU16>,
    requests: Receiver<Request>,
}

struct Request {
    /// Its first line and fields, in lower case.
    head: String,
    body: Vec<u8>,
}

impl PushService {
    /// Shows the node's own certificate, which is valid for `localhost`.
    fn start(world: &World) -> PushService {
        let (certificate, key) = (world.certificate(), world.certificate().with_extension("key"));
        let chain = vec![CertificateDer::from_pem_file(certificate).unwrap()];
        let config = ServerConfig::builder_with_provider(clients::tls_provider())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(chain, PrivateKeyDer::from_pem_file(key).unwrap())
            .unwrap();
        let (config, listener) = (Arc::new(config), TcpListener::bind("127.0.0.1:0").unwrap());
        let (port, status) = (listener.local_addr().unwrap().port(), Arc::new(AtomicU16::new(201)));
        let (sender, requests) = mpsc::channel();
        let drops = Arc::new(AtomicU16::new(0));
        let (answered, dropped) = (status.clone(), drops.clone());
        thread::spawn(move || {
            for stream in listener.incoming() {
                if dropped.load(Ordering::SeqCst) > 0 {
                    dropped.fetch_sub(1, Ordering::SeqCst);
                    continue;
                }
                let connection = ServerConnection::new(config.clone()).unwrap();
                let mut stream = BufReader::new(StreamOwned::new(connection, stream.unwrap()));
                let request = read(&mut stream);
                let answer = format!("HTTP/1.1 {} x\r\nContent-Length: 0\r\n\r\n", answered.load(Ordering::SeqCst));
                stream.get_mut().write_all(answer.as_bytes()).unwrap();
                if sender.send(request).is_err() {
                    return;
                }
            }
        });
        PushService { port, status, drops, requests }
    }

    fn next(&self) -> Request {
        self.requests.recv_timeout(PATIENCE).expect("a push message arrives")
    }
}

fn read(stream: &mut impl BufRead) -> Request {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        assert!(stream.read_line(&mut head).unwrap() > 0, "{head}");
    }
    let head = head.to_ascii_lowercase();
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")).unwrap();
    let mut body = vec![0; length.parse().unwrap()];
    stream.read_exact(&mut body).unwrap();
    Request { head, body }
}

/// The key pair of a client, made by openssl.
struct Client<'a> {
    world: &'a World,
    private: PathBuf,
    /// The public key as SubjectPublicKeyInfo, which ends with the point.
    public: Vec<u8>,
}

impl Client<'_> {
    fn new(world: &World) -> Client<'_> {
        let openssl = |arguments: &[&str]| world.program("openssl").args(arguments).run().ok();
        openssl(&["ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", "client.pem"]);
        openssl(&["ec", "-in", "client.pem", "-pubout", "-outform", "DER", "-out", "client.der"]);
        let public = fs::read(world.home().join("client.der")).unwrap();
        Client { world, private: world.home().join("client.pem"), public }
    }

    fn point(&self) -> &[u8] {
        &self.public[self.public.len() - POINT_BYTES..]
    }

    /// RFC 8291 section 3.4, seen from the client.
    fn decrypt(&self, body: &[u8]) -> Value {
        let (salt, server) = (&body[..16], &body[21..21 + POINT_BYTES]);
        let peer = [&self.public[..self.public.len() - POINT_BYTES], server].concat();
        let (peer, secret) = (self.world.write("server.der", peer), self.world.home().join("secret"));
        let derive = self.world.program("openssl").args(["pkeyutl", "-derive", "-peerform", "DER", "-inkey"]);
        derive.args([&self.private]).args(["-peerkey"]).args([&peer]).args(["-out"]).args([&secret]).run().ok();
        let info = [b"WebPush: info\0", self.point(), server].concat();
        let combined: [u8; 32] = expand(&Salt::new(HKDF_SHA256, &AUTH).extract(&fs::read(secret).unwrap()), &info);
        let pseudorandom = Salt::new(HKDF_SHA256, salt).extract(&combined);
        let key: [u8; 16] = expand(&pseudorandom, b"Content-Encoding: aes128gcm\0");
        let nonce = Nonce::assume_unique_for_key(expand(&pseudorandom, b"Content-Encoding: nonce\0"));
        let mut record = body[21 + POINT_BYTES..].to_vec();
        let key = LessSafeKey::new(UnboundKey::new(&AES_128_GCM, &key).unwrap());
        let text = key.open_in_place(nonce, Aad::empty(), &mut record).unwrap();
        let (end, text) = text.split_last().unwrap();
        assert_eq!(*end, 2, "it is the last record");
        serde_json::from_slice(text).unwrap()
    }
}

struct Length(usize);

impl KeyType for Length {
    fn len(&self) -> usize {
        self.0
    }
}

fn expand<const BYTES: usize>(key: &Prk, info: &[u8]) -> [u8; BYTES] {
    let mut bytes = [0; BYTES];
    key.expand(&[info], Length(BYTES)).unwrap().fill(&mut bytes).unwrap();
    bytes
}

/// The key that push services know the server by; a new cluster makes it in its first moments.
fn server_key(world: &World) -> String {
    loop {
        let session = parse(&curl(world, "/jmap/session").run().ok());
        let vapid = &session["capabilities"]["urn:ietf:params:jmap:webpush-vapid"];
        if let Value::String(key) = &vapid["applicationServerKey"] {
            return key.clone();
        }
    }
}

fn deliver(world: &World) {
    let mut smtp = Smtp::connect(world.address("smtp")).unwrap();
    smtp.command("EHLO client.example").unwrap().expect(250).unwrap();
    smtp.deliver("bob@example.net", &[USER], b"Subject: news\r\n\r\ntext\r\n").unwrap().expect(250).unwrap();
}

#[test]
#[ignore = "needs curl, openssl and python3"]
fn a_verified_client_is_sent_encrypted_news_of_its_mail() {
    let world = World::start_with(&["curl", "openssl"], &["--push-networks", "127.0.0.0/8"]);
    let (service, client, key) = (PushService::start(&world), Client::new(&world), server_key(&world));
    let set = |arguments: Value| ask(&world, "--http2", json!([["PushSubscription/set", arguments, "s"]])).remove(0);
    let subscription = json!({
        "deviceClientId": "a889-ffea-910",
        "url": format!("https://localhost:{}/push/device?a=b", service.port),
        "keys": { "p256dh": URL_SAFE_NO_PAD.encode(client.point()), "auth": URL_SAFE_NO_PAD.encode(AUTH) },
        "types": ["EmailDelivery"],
    });
    let id = set(json!({ "create": { "k": subscription } }))["created"]["k"]["id"].as_str().unwrap().to_owned();

    let request = service.next();
    let verification = client.decrypt(&request.body);
    assert_eq!((&verification["@type"], &verification["pushSubscriptionId"]), (&json!("PushVerification"), &json!(id)));
    let signed = format!(", k={}\r\n", key.to_ascii_lowercase());
    let fields = [
        "post /push/device?a=b http/1.1\r\n",
        "ttl: ",
        "content-encoding: aes128gcm\r\n",
        "authorization: vapid t=",
        &signed,
    ];
    assert!(fields.iter().all(|field| request.head.contains(field)), "{}", request.head);

    // What comes before the client has answered is sent after it.
    deliver(&world);
    let updated = set(json!({ "update": { &id: { "verificationCode": verification["verificationCode"] } } }));
    assert!(updated["updated"].get(&id).is_some(), "{updated}");
    let request = service.next();
    let change = client.decrypt(&request.body);
    let types = |change: &Value| {
        let accounts = change["changed"].as_object().unwrap();
        accounts.values().next().unwrap().as_object().unwrap().keys().cloned().collect::<Vec<_>>()
    };
    assert_eq!((&change["@type"], types(&change)), (&json!("StateChange"), vec!["EmailDelivery".to_owned()]));
    assert!(
        request.head.contains("\r\ntopic: ") && request.head.contains("\r\nurgency: normal\r\n"),
        "{}",
        request.head
    );

    service.status.store(410, Ordering::SeqCst);
    deliver(&world);
    assert_ne!(client.decrypt(&service.next().body), change);
    let get = || ask(&world, "--http2", json!([["PushSubscription/get", { "ids": null }, "g"]])).remove(0);
    wait_until("the subscription is destroyed", PATIENCE, || get()["list"] == json!([]));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_browser_gets_no_push_for_a_draft() {
    let world = World::start_with(&["curl"], &["--push-networks", "127.0.0.0/8"]);
    let service = PushService::start(&world);
    server_key(&world);
    let call = |method: &str, arguments: Value| ask(&world, "--http2", json!([[method, arguments, "c"]])).remove(0);
    for (device, types) in [("page", json!(["EmailDelivery", "InboxOnly"])), ("app", json!(["EmailDelivery"]))] {
        let url = format!("https://localhost:{}/{device}", service.port);
        let create = json!({ "k": { "deviceClientId": device, "url": url, "types": types } });
        call("PushSubscription/set", json!({ "create": create }));
        let sent: Value = serde_json::from_slice(&service.next().body).unwrap();
        let (id, code) = (sent["pushSubscriptionId"].as_str().unwrap(), &sent["verificationCode"]);
        call("PushSubscription/set", json!({ "update": { id: { "verificationCode": code } } }));
    }
    deliver(&world);
    let pushes = [service.next(), service.next()];
    assert!(pushes.iter().any(|push| push.head.starts_with("post /page ")));

    let change: Value = serde_json::from_slice(&pushes[0].body).unwrap();
    let account = change["changed"].as_object().unwrap().keys().next().unwrap();
    let drafts = call("Mailbox/query", json!({ "accountId": account, "filter": { "role": "drafts" } }));
    // A push to the page for the first draft would come before the app's for the second.
    for subject in ["one", "two"] {
        let draft = json!({ "subject": subject, "mailboxIds": { drafts["ids"][0].as_str().unwrap(): true } });
        call("Email/set", json!({ "accountId": account, "create": { "d": draft } }));
        assert!(service.next().head.starts_with("post /app "));
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn dropped_connections_delay_no_other_subscription() {
    let world = World::start_with(&["curl"], &["--push-networks", "127.0.0.0/8"]);
    let service = PushService::start(&world);
    server_key(&world);
    let subscribe = |device: &str| {
        let url = format!("https://localhost:{}/{device}", service.port);
        let create = json!({ "create": { "k": { "deviceClientId": device, "url": url } } });
        ask(&world, "--http2", json!([["PushSubscription/set", create, "s"]]));
    };
    let request_for = |device: &str| {
        subscribe(device);
        let head = std::iter::repeat_with(|| service.next().head).find(|head| head.contains(device)).unwrap();
        head.lines().find(|line| line.starts_with("authorization: vapid")).unwrap().to_owned()
    };
    service.drops.store(1, Ordering::SeqCst);
    let token = request_for("phone");
    assert!(!world.log().contains("push service failed"), "one dropped connection is retried at once");
    service.drops.store(2, Ordering::SeqCst);
    subscribe("tablet");
    wait_until("the failure is logged", PATIENCE, || world.log().contains("push service failed"));
    assert_eq!(request_for("laptop"), token);
}

/// RFC 8620 section 7.2.
#[test]
#[ignore = "long: .ci/full processes"]
fn a_subscription_ends_with_the_session_that_made_it() {
    let world = World::start_with(&["curl"], &["--push-networks", "127.0.0.0/8"]);
    let (service, json_type) = (PushService::start(&world), ["-H", "Content-Type: application/json"]);
    server_key(&world);
    let login = world.write("login", json!({ "name": USER, "password": PASSWORD, "bearer": true }).to_string());
    let login = anonymous(&world, "/login").args(json_type).args(["--data", &format!("@{}", login.display())]);
    let bearer = format!("Authorization: Bearer {}", parse(&login.run().ok())["token"].as_str().unwrap());
    let set = |arguments: Value| {
        let calls = json!([["PushSubscription/set", arguments, "s"]]);
        ask_as(&world, ["-H", &bearer], "--http2", calls).remove(0)
    };
    let url = format!("https://localhost:{}/push", service.port);
    let made = set(json!({ "create": { "k": { "deviceClientId": "a889-ffea-910", "url": url } } }));
    let id = made["created"]["k"]["id"].as_str().unwrap();
    let verification: Value = serde_json::from_slice(&service.next().body).unwrap();
    set(json!({ "update": { id: { "verificationCode": verification["verificationCode"] } } }));
    deliver(&world);
    assert!(String::from_utf8(service.next().body).unwrap().contains("StateChange"));

    anonymous(&world, "/logout").args(["-X", "POST", "-H", &bearer]).run().ok();
    deliver(&world);
    wait_until("the subscription is over", PATIENCE, || world.log().contains("push subscription ended"));
    assert!(service.requests.try_recv().is_err(), "nothing is sent after the end of the session");
}
