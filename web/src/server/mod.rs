//! From sockets to requests: connection limits, TLS, and the proxies in front of a node. Knows no endpoint.

mod connection_limiter;
pub mod listener;
pub mod proxies;
pub mod request_drain;
pub mod tls;
