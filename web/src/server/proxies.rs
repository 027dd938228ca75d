//! HTTP proxies in front of this node: which machines they are, and the clients for whom they ask.
//!
//! Only `X-Forwarded-For` is trusted. Proxies that do not know `Forwarded` (RFC 7239) pass on what a client has put there.

use super::listener::Peer;
use axum::extract::{ConnectInfo, Request, State};
use axum::http::HeaderMap;
use axum::middleware::Next;
use axum::response::Response;
use ipnet::IpNet;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

const FORWARDED_FOR: &str = "x-forwarded-for";

/// The networks of trusted proxies. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct Proxies(Arc<[IpNet]>);

impl Proxies {
    /// Those in these networks.
    pub fn new(networks: &[IpNet]) -> Proxies {
        Proxies(networks.into())
    }

    /// Whether this is one.
    pub fn has(&self, peer: IpAddr) -> bool {
        self.0.iter().any(|network| network.contains(&peer.to_canonical()))
    }

    /// Who asks: each proxy adds the address from which it was asked at the end, so that a client can invent only those before its
    /// own.
    fn client(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        let mut client = peer;
        for line in headers.get_all(FORWARDED_FOR).iter().rev() {
            for address in line.to_str().unwrap_or_default().rsplit(',') {
                match parse(address).filter(|_| self.has(client)) {
                    Some(before) => client = before,
                    None => return client,
                }
            }
        }
        client
    }
}

/// An address, which some proxies write with a port.
fn parse(address: &str) -> Option<IpAddr> {
    let address = address.trim();
    let plain = address.parse().ok();
    let found: IpAddr = plain.or_else(|| address.parse::<SocketAddr>().ok().map(|address| address.ip()))?;
    Some(found.to_canonical())
}

/// Puts the client in the place of its proxy.
pub async fn find_client(State(proxies): State<Proxies>, mut request: Request, next: Next) -> Response {
    if let Some(ConnectInfo(Peer(peer))) = request.extensions().get::<ConnectInfo<Peer>>().copied() {
        let client = proxies.client(peer, request.headers());
        request.extensions_mut().insert(ConnectInfo(Peer(client)));
    }
    next.run(request).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::Body;
    use axum::routing::get;
    use axum::{Router, middleware};
    use tower_service::Service;

    async fn client(peer: &str, lines: &[&str]) -> String {
        let proxies = Proxies::new(&["10.0.0.0/8".parse().unwrap(), "::1/128".parse().unwrap()]);
        let mut router = Router::new()
            .route("/", get(|ConnectInfo(Peer(client)): ConnectInfo<Peer>| async move { client.to_string() }))
            .layer(middleware::from_fn_with_state(proxies, find_client));
        let mut request = Request::builder().uri("/");
        for line in lines {
            request = request.header("X-Forwarded-For", *line);
        }
        let mut request = request.header("Forwarded", "for=203.0.113.9").body(Body::empty()).unwrap();
        request.extensions_mut().insert(ConnectInfo(Peer(peer.parse().unwrap())));
        let response = router.call(request).await.unwrap();
        let body = axum::body::to_bytes(response.into_body(), 100).await.unwrap();
        String::from_utf8(body.to_vec()).unwrap()
    }

    #[tokio::test]
    async fn clients_are_named_by_trusted_proxies_alone() {
        for (peer, lines, expected) in [
            ("192.0.2.1", &["198.51.100.7"][..], "192.0.2.1"),
            ("10.0.0.1", &["198.51.100.7"], "198.51.100.7"),
            ("10.0.0.1", &[], "10.0.0.1"),
            // What the client has sent stands before what the proxy adds.
            ("10.0.0.1", &["203.0.113.5, 198.51.100.7"], "198.51.100.7"),
            ("10.0.0.1", &["203.0.113.5", "198.51.100.7"], "198.51.100.7"),
            ("::1", &["198.51.100.7:4711, 10.2.3.4"], "198.51.100.7"),
            ("10.0.0.1", &["[2001:db8::1]:4711"], "2001:db8::1"),
            ("10.0.0.1", &["2001:db8::1"], "2001:db8::1"),
            ("10.0.0.1", &["198.51.100.7, unknown"], "10.0.0.1"),
            ("10.0.0.1", &["198.51.100.7, unknown, 10.0.0.2"], "10.0.0.2"),
        ] {
            assert_eq!(client(peer, lines).await, expected, "{peer} {lines:?}");
        }
    }
}
