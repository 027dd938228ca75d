//! The endpoints. `/healthz` says the process lives, `/readyz` that it takes mail, `/metrics` counts. Metrics show a node's
//! traffic: they are served to private networks only, and on a port of their own, since a proxy in front of the HTTP
//! port makes every client look private.

use crate::server::listener::Peer;
use axum::Router;
use axum::extract::{ConnectInfo, State};
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use mail_api::Health;
use std::net::IpAddr;
use std::sync::Arc;

/// What a port serves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Endpoints {
    /// Health, for everybody.
    Health(Option<WebPorts>),
    /// Metrics, and health too: a scraper's port is not flooded with the other one.
    Metrics,
}

/// Where a node that serves HTTPS listens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WebPorts {
    /// The port that redirects.
    pub http: u16,
    /// The port to which it does.
    pub https: u16,
}

/// The endpoints of a port.
pub fn router(endpoints: Endpoints, health: Arc<dyn Health>) -> Router {
    let router = Router::new().route("/healthz", get(|| async { "ok\n" })).route("/readyz", get(ready));
    let router = match endpoints {
        Endpoints::Health(ports) => {
            let redirect = move |uri: Uri, headers: HeaderMap| async move { to_https(ports, &uri, &headers) };
            router.fallback(redirect)
        }
        Endpoints::Metrics => router.route("/metrics", get(metrics)),
    };
    router.with_state(health)
}

/// People type names without a scheme. Nothing but health and ACME challenges is served without TLS.
fn to_https(ports: Option<WebPorts>, uri: &Uri, headers: &HeaderMap) -> Response {
    let host = headers.get(header::HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
    let name = if host.starts_with('[') { host.split_inclusive(']').next() } else { host.split(':').next() };
    let is_plain = |octet: u8| octet.is_ascii_alphanumeric() || b".-:[]".contains(&octet);
    let Some(name) = name.filter(|name| !name.is_empty() && name.bytes().all(is_plain)) else {
        return StatusCode::NOT_FOUND.into_response();
    };

    // A client that asked for another port came through port forwarding, and may not reach the node's own ports.
    let asked = host.rsplit_once(':').and_then(|(_, port)| port.parse().ok()).unwrap_or(80);
    let own = ports.filter(|ports| ports.http == asked && ports.https != 443);
    let port = own.map(|ports| format!(":{}", ports.https)).unwrap_or_default();
    Redirect::permanent(&format!("https://{name}{port}{uri}")).into_response()
}

async fn ready(State(health): State<Arc<dyn Health>>) -> Response {
    match health.ready() {
        Ok(()) => "ready\n".into_response(),
        Err(reason) => (StatusCode::SERVICE_UNAVAILABLE, format!("not ready: {reason}\n")).into_response(),
    }
}

async fn metrics(State(health): State<Arc<dyn Health>>, ConnectInfo(Peer(peer)): ConnectInfo<Peer>) -> Response {
    if !is_private(peer) {
        return (StatusCode::FORBIDDEN, "metrics are only available from private networks\n").into_response();
    }
    match tokio::task::spawn_blocking(move || health.metrics()).await {
        Ok(text) => ([(header::CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")], text).into_response(),
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

/// Loopback, RFC 1918, link-local, and unique local addresses (RFC 4193).
fn is_private(peer: IpAddr) -> bool {
    match peer {
        IpAddr::V4(peer) => peer.is_loopback() || peer.is_private() || peer.is_link_local(),
        IpAddr::V6(peer) => peer.is_loopback() || peer.is_unique_local() || peer.is_unicast_link_local(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_api::fake::FakeNode;
    use std::net::SocketAddr;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::{TcpListener, TcpStream};
    use tokio::sync::oneshot;

    fn node(obstacle: Option<&str>) -> FakeNode {
        FakeNode::new(obstacle, "mailnode_sessions 3\n")
    }

    /// Serves on a free port until the sender is dropped.
    async fn serve(endpoints: Endpoints, health: FakeNode) -> (SocketAddr, oneshot::Sender<()>) {
        let socket = Arc::new(TcpListener::bind("127.0.0.1:0").await.unwrap());
        let address = socket.local_addr().unwrap();
        let (stop, stopped) = oneshot::channel::<()>();
        tokio::spawn(crate::serve(socket, endpoints, Arc::new(health), None, async { drop(stopped.await) }));
        (address, stop)
    }

    async fn get_from(address: SocketAddr, path: &str) -> String {
        let mut stream = TcpStream::connect(address).await.unwrap();
        let request = format!("GET {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).await.unwrap();
        let mut reply = String::new();
        stream.read_to_string(&mut reply).await.unwrap();
        reply
    }

    async fn ask(endpoints: Endpoints, health: FakeNode, path: &str) -> String {
        let (address, _stop) = serve(endpoints, health).await;
        get_from(address, path).await
    }

    #[tokio::test]
    async fn endpoints_answer() {
        for (endpoints, unknown) in [(Endpoints::Health(None), "HTTP/1.1 308"), (Endpoints::Metrics, "HTTP/1.1 404")] {
            assert!(ask(endpoints, node(None), "/healthz").await.starts_with("HTTP/1.1 200"));
            assert!(ask(endpoints, node(None), "/readyz").await.ends_with("ready\n"));
            let stopping = ask(endpoints, node(Some("stopping")), "/readyz").await;
            assert!(stopping.starts_with("HTTP/1.1 503") && stopping.ends_with("not ready: stopping\n"));
            assert!(ask(endpoints, node(None), "/nothing").await.starts_with(unknown));
        }
        assert!(ask(Endpoints::Metrics, node(None), "/metrics").await.contains("mailnode_sessions 3"));
        assert!(ask(Endpoints::Health(None), node(None), "/metrics").await.starts_with("HTTP/1.1 308"));
    }

    #[tokio::test]
    async fn idle_connections_keep_no_health_check_out() {
        let (address, _stop) = serve(Endpoints::Health(None), node(None)).await;
        let mut idle = Vec::new();
        for number in 0..150 {
            let mut stream = TcpStream::connect(address).await.unwrap();
            // Some say nothing, some begin a request that never ends.
            if number % 2 == 0 {
                stream.write_all(b"GET /readyz HTTP/1.1\r\nX-Slow: ").await.unwrap();
            }
            idle.push(stream);
        }
        for _ in 0..3 {
            assert!(get_from(address, "/readyz").await.starts_with("HTTP/1.1 200"));
        }
        // The first ones lost their places; what is left is bounded.
        assert!(matches!(idle[1].read(&mut [0; 1]).await, Ok(0) | Err(_)));
    }

    #[tokio::test(start_paused = true)]
    async fn a_request_has_to_arrive_in_time() {
        let (address, _stop) = serve(Endpoints::Health(None), node(None)).await;
        let mut slow = TcpStream::connect(address).await.unwrap();
        slow.write_all(b"GET /readyz HTTP/1.1\r\n").await.unwrap();
        let mut text = String::new();
        // The clock is the test's: it stands at the next timer when nothing else is to be done.
        let began = tokio::time::Instant::now();
        let _ = slow.read_to_string(&mut text).await;
        assert!(text.is_empty() || text.starts_with("HTTP/1.1 408"), "{text}");
        assert!(began.elapsed() <= crate::limits::CHECKS.request_timeout * 2);
    }

    #[tokio::test]
    async fn a_connection_serves_several_requests() {
        let (address, _stop) = serve(Endpoints::Health(None), node(None)).await;
        let mut kept = TcpStream::connect(address).await.unwrap();
        for _ in 0..3 {
            kept.write_all(b"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n").await.unwrap();
            let mut reply = [0; 512];
            let length = kept.read(&mut reply).await.unwrap();
            assert!(reply[..length].starts_with(b"HTTP/1.1 200"));
        }
    }

    #[test]
    fn the_redirect_names_the_https_port_unless_the_client_was_forwarded() {
        for (http, https, host, expected) in [
            (10080, 10443, "x:10080", "https://x:10443/a?b"),
            (10080, 10443, "[::1]:10080", "https://[::1]:10443/a?b"),
            (10080, 10443, "x", "https://x/a?b"),
            (80, 8443, "[::1]", "https://[::1]:8443/a?b"),
            (80, 443, "x", "https://x/a?b"),
        ] {
            let headers = HeaderMap::from_iter([(header::HOST, host.parse().unwrap())]);
            let response = to_https(Some(WebPorts { http, https }), &Uri::from_static("/a?b"), &headers);
            assert_eq!(response.headers()[header::LOCATION], expected);
        }
    }

    #[test]
    fn metrics_are_for_private_networks() {
        for (peer, private) in
            [("127.0.0.1", true), ("10.1.2.3", true), ("fd00::1", true), ("192.0.2.1", false), ("2001:db8::1", false)]
        {
            assert_eq!(is_private(peer.parse().unwrap()), private, "{peer}");
        }
    }
}
