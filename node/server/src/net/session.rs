//! What a protocol driver is given and what it gives back: the seam between sockets and protocols.

use super::{Connection, Permit, Pool, Refused, TlsInfo, Traffic};
use futures::future::BoxFuture;
use mail_core::ids::SessionId;
use protocols_base::sasl::Revocation;
use protocols_base::store::Limit;
use std::fmt;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// A protocol spoken on a listener. One value serves every session of that listener.
pub trait Protocol: Send + Sync + 'static {
    /// The name in logs and metrics, such as `smtp` or `imap`.
    fn name(&self) -> &'static str;

    /// Whose places its sessions take.
    fn pool(&self) -> Pool;

    /// Its names in the TLS extension ALPN (RFC 7301). A client that offers only others is refused: a browser that was led
    /// here (the ALPACA attack, USENIX Security 2021). One that offers none is served.
    fn alpn(&self) -> &'static [&'static str];

    /// The complete line (with CRLF) that tells a client of a full node to come back later.
    fn busy_line(&self, limit: Limit) -> String;

    /// The complete line that sends a client to another node, when this one is draining.
    fn closed_line(&self) -> &'static str;

    /// Whether the limits for one address and one network do not apply to this peer. Must not block.
    fn speaks_for_many(&self, _peer: IpAddr) -> bool {
        false
    }

    /// Called for each connection that gets no session. Must not block.
    fn turned_away(&self, _peer: IpAddr, _reason: Refused) {}

    /// Talks to one client until the end of the session. Runs in an actor of its own; a panic ends this session only.
    /// Under implicit TLS the handshake is already done. Must end soon after `session.stop` is cancelled, having told
    /// the client in the protocol's words.
    fn serve(&self, connection: Connection, session: SessionContext) -> BoxFuture<'static, SessionSummary>;
}

/// What a driver gets beside its connection.
#[derive(Clone)]
pub struct SessionContext {
    /// For log lines.
    pub id: SessionId,
    /// Who connected.
    pub peer: SocketAddr,
    /// Cancelled when the node stops or the login is revoked ([`Permit::revocation`]): say goodbye (421, BYE) and end.
    pub stop: CancellationToken,
    /// When a session that has not logged in is to end; `None` where there is no login.
    pub login_by: Option<Instant>,
    /// Its place, to be told of a login.
    pub permit: Arc<Permit>,
}

impl SessionContext {
    /// Counts the session for `account`.
    ///
    /// # Errors
    /// The limit that the account has reached.
    pub fn logged_in(&self, account: &str) -> Result<(), Limit> {
        self.permit.logged_in(account).map_err(|reason| {
            tracing::info!(session = %self.id, account, ?reason, "session rejected for account");
            self.permit.limit(reason)
        })
    }
}

/// How a session went: becomes its one log line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SessionSummary {
    /// Who logged in.
    pub user: Option<String>,
    /// TLS at the end of the session.
    pub tls: Option<TlsInfo>,
    /// Bytes in both directions.
    pub traffic: Traffic,
    /// Commands taken.
    pub commands: u64,
    /// Messages accepted or appended.
    pub messages: u64,
    /// How it ended.
    pub end: SessionEnd,
}

/// How a session ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum SessionEnd {
    /// The client said goodbye.
    Quit,
    /// The client went away without a word.
    #[default]
    Closed,
    /// The client was silent for too long.
    TimedOut,
    /// The node is stopping.
    Stopped,
    /// The credential that the client logged in with was revoked.
    Revoked(Revocation),
    /// The server gave up on the client: too many errors, a failed handshake, a broken rule.
    Refused(&'static str),
    /// The connection broke.
    Broken(String),
    /// The driver panicked; the node goes on.
    Panicked(String),
}

impl SessionEnd {
    /// Why a session ended whose connection failed so.
    pub fn of(error: &io::Error) -> SessionEnd {
        match error.kind() {
            io::ErrorKind::TimedOut => SessionEnd::TimedOut,
            io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe => SessionEnd::Closed,
            _ => SessionEnd::Broken(error.to_string()),
        }
    }
}

impl fmt::Display for SessionEnd {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SessionEnd::Quit => out.write_str("quit"),
            SessionEnd::Closed => out.write_str("closed"),
            SessionEnd::TimedOut => out.write_str("timed out"),
            SessionEnd::Stopped => out.write_str("node shutting down"),
            SessionEnd::Revoked(reason) => write!(out, "revoked: {}", reason.text()),
            SessionEnd::Refused(reason) => write!(out, "refused: {reason}"),
            SessionEnd::Broken(reason) => write!(out, "connection error: {reason}"),
            SessionEnd::Panicked(reason) => write!(out, "panicked: {reason}"),
        }
    }
}
