//! WebSockets from the client's side, over plain TCP and a fake node.

use super::*;
use crate::limits::{Bounds, PEOPLE};
use crate::router::router;
use crate::router::tests::services;
use crate::server::listener::{BoundedListener, Peer};
use crate::server::proxies::Proxies;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::SinkExt;
use mail_api::AdminService;
use mail_api::admin::{Caller, command};
use mail_api::fake::{FakeNode, PASSWORD};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::{Error, Message as Sent};
use tokio_tungstenite::{WebSocketStream, client_async};

type Client = WebSocketStream<TcpStream>;

/// A node with one account, on a free port, until the sender is dropped.
async fn node(bounds: Bounds) -> (String, watch::Sender<()>) {
    let node = FakeNode::default();
    node.handle(Caller::local("root"), command::DomainAdd { name: "example.org".into() }.into()).await.unwrap();
    let add = command::AccountAdd { address: "ann@example.org".into(), password: None, admin: false };
    node.handle(Caller::local("root"), add.into()).await.unwrap();
    let socket = Arc::new(TcpListener::bind("127.0.0.1:0").await.unwrap());
    let address = socket.local_addr().unwrap().to_string();
    let (stopping, is_stopping) = watch::channel(());
    let service = router(services(Arc::new(node))).layer(Extension(Stopping(is_stopping)));
    let service = service.into_make_service_with_connect_info::<Peer>();
    tokio::spawn(async move { axum::serve(BoundedListener::new(socket, bounds, Proxies::default()), service).await });
    (address, stopping)
}

/// Shakes hands with these headers besides the credentials; the status when the server refuses.
async fn connect(address: &str, headers: &[(&'static str, &str)]) -> Result<Client, u16> {
    let mut request = format!("ws://{address}/jmap/ws").into_client_request().unwrap();
    let credentials = format!("Basic {}", STANDARD.encode(format!("ann@example.org:{PASSWORD}")));
    for (name, value) in [("authorization", credentials.as_str())].iter().chain(headers) {
        request.headers_mut().insert(*name, value.parse().unwrap());
    }
    let stream = TcpStream::connect(address).await.unwrap();
    match client_async(request, stream).await {
        Ok((client, _)) => Ok(client),
        Err(Error::Http(response)) => Err(response.status().as_u16()),
        Err(error) => panic!("{error}"),
    }
}

const JMAP: (&str, &str) = ("sec-websocket-protocol", "jmap");

async fn open(address: &str) -> Client {
    connect(address, &[JMAP]).await.unwrap()
}

/// The next text, or the code with which the server closes.
async fn heard(client: &mut Client) -> Result<String, u16> {
    loop {
        match client.next().await.unwrap().unwrap() {
            Sent::Text(text) => return Ok(text.to_string()),
            Sent::Close(frame) => return Err(frame.unwrap().code.into()),
            _ => {}
        }
    }
}

#[tokio::test]
async fn a_client_logs_in_with_the_handshake_and_names_the_subprotocol() {
    let (address, _stopping) = node(PEOPLE).await;
    assert_eq!(connect(&address, &[JMAP, ("authorization", "Basic eDp5")]).await.err(), Some(401));
    assert_eq!(connect(&address, &[]).await.err(), Some(400));
    assert_eq!(connect(&address, &[JMAP, ("origin", "https://elsewhere.example")]).await.err(), Some(403));
    assert!(connect(&address, &[JMAP, ("origin", &format!("https://{address}"))]).await.is_ok());
}

#[tokio::test]
async fn requests_run_side_by_side_up_to_the_announced_number() {
    let (address, _stopping) = node(PEOPLE).await;
    let mut client = open(&address).await;
    for _ in 1..REQUESTS_PER_SOCKET_MAX {
        client.send(Sent::text("never")).await.unwrap();
    }
    client.send(Sent::text("a")).await.unwrap();
    assert_eq!(heard(&mut client).await.as_deref(), Ok("a"));
    for text in ["never", "b"] {
        client.send(Sent::text(text)).await.unwrap();
    }
    // The last one is not read any more.
    assert!(timeout(Duration::from_millis(200), client.next()).await.is_err());
}

#[tokio::test]
async fn changes_are_pushed_while_the_client_wants_them() {
    let (address, _stopping) = node(PEOPLE).await;
    let mut client = open(&address).await;
    client.send(Sent::text("since 7")).await.unwrap();
    let change =
        r#"{"@type":"StateChange","changed":{"ann@example.org":{"Email":"7","Mailbox":"8"}},"pushState":"7+"}"#;
    assert_eq!(heard(&mut client).await.as_deref(), Ok(change));
    for text in ["push", "quiet", "a"] {
        client.send(Sent::text(text)).await.unwrap();
    }
    while heard(&mut client).await.as_deref() != Ok("a") {}
}

#[tokio::test]
async fn the_server_says_why_it_closes() {
    let (address, stopping) = node(PEOPLE).await;
    let mut client = open(&address).await;
    client.send(Sent::binary(vec![1])).await.unwrap();
    assert_eq!(heard(&mut client).await, Err(close_code::UNSUPPORTED));
    let mut client = open(&address).await;
    for _ in 0..=SOCKET_SETTINGS_PER_PING_MAX {
        client.feed(Sent::text("quiet")).await.unwrap();
    }
    client.flush().await.unwrap();
    assert_eq!(heard(&mut client).await, Err(close_code::POLICY));
    let mut client = open(&address).await;
    drop(stopping);
    assert_eq!(heard(&mut client).await, Err(close_code::AWAY));
}

#[tokio::test]
async fn a_client_that_reads_nothing_loses_its_connection() {
    let (address, _stopping) = node(Bounds { request_timeout: Duration::from_millis(300), ..PEOPLE }).await;
    let mut client = open(&address).await;
    let text = "x".repeat(REQUEST_BYTES_MAX);
    // The server answers with the same text, until the buffers of both sides are full.
    while client.send(Sent::text(text.clone())).await.is_ok() {}
}

#[tokio::test(start_paused = true)]
async fn an_idle_connection_outlives_every_bound_of_its_port_while_the_client_answers_pings() {
    let (address, _stopping) = node(PEOPLE).await;
    let (mut client, began) = (open(&address).await, tokio::time::Instant::now());
    while began.elapsed() < PEOPLE.lifetime * 3 {
        // Reading a ping queues the answer, and the next read sends it.
        let _ = timeout(PING_INTERVAL_MAX / 2, client.next()).await.map(|ping| ping.unwrap().unwrap());
    }
    client.send(Sent::text("a")).await.unwrap();
    assert_eq!(heard(&mut client).await.as_deref(), Ok("a"));
}
