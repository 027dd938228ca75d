//! From sockets to requests: connection limits, TLS with its ACME challenges, and the proxies in front of a node.

pub mod body_limit;
pub mod challenges;
mod connection_limiter;
pub mod listener;
pub mod proxies;
pub mod request_drain;
pub mod tls;
