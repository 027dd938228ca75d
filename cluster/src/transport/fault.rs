//! Why the direct link to a peer does not work. Nodes exchange this, so a variant is only ever added at the end.

use crate::transport::error::describe;
use quinn::{ConnectionError, TransportErrorCode};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;

/// The cause of a broken link, as one of its ends sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum LinkFault {
    /// The peer's listed address has a name that does not resolve.
    #[error("cannot resolve {name}{}", known.as_ref().map(|fault| format!(", and {fault}")).unwrap_or_default())]
    Unresolved {
        /// With its port.
        name: String,
        /// Why it was not reached at an address where it is known to have been; `None` without one.
        known: Option<Box<LinkFault>>,
    },
    /// The peer is down, or packets to or from this address are dropped.
    #[error("no answer over UDP from {0}")]
    NoAnswer(String),
    /// Another node answers there, perhaps of another cluster.
    #[error("the node at {0} has the wrong key; it is another node, or was reinstalled")]
    WrongKey(SocketAddr),
    /// The connection stays open, but no full packet arrives.
    #[error("small UDP packets arrive, but large ones are lost; the MTU must be at least 1280")]
    LargePacketsLost,
    /// The peer has removed this node. If no other peer says so, the peer has been recovered alone.
    #[error(
        "it says that this node was removed; if nobody did that, it was recovered and runs as a second cluster: stop \
         it, and salvage its data directory"
    )]
    Disowned,
    /// The link works, but its detour is still in use.
    #[error("the link has only just returned")]
    Unsteady,
    /// The peer has rejected this node, or the system reports an error.
    #[error("{0}")]
    Other(String),
}

impl LinkFault {
    /// The cause of a failed handshake with `address`.
    pub(super) fn of_handshake(address: SocketAddr, error: &ConnectionError) -> Self {
        let no_common_protocol = TransportErrorCode::crypto(rustls::AlertDescription::NoApplicationProtocol.into());
        match error {
            ConnectionError::TimedOut => LinkFault::NoAnswer(address.to_string()),
            ConnectionError::ConnectionClosed(close) if close.error_code == no_common_protocol => {
                LinkFault::Other(format!("the node at {address} runs another release; install the same on all nodes"))
            }
            _ if is_tls_alert(error) => LinkFault::WrongKey(address),
            _ => LinkFault::Other(format!("{address}: {}", describe(error))),
        }
    }
}

/// Whether one side has refused the other's certificate. RFC 9001 section 4.8 maps TLS alerts to these codes.
pub(super) fn is_tls_alert(error: &ConnectionError) -> bool {
    let code = match error {
        ConnectionError::TransportError(error) => error.code,
        ConnectionError::ConnectionClosed(close) => close.error_code,
        _ => return false,
    };
    (0..=u8::MAX).any(|alert| code == TransportErrorCode::crypto(alert))
}
