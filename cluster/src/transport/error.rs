//! Errors between nodes, by whether a request may have been processed (I8).

use crate::runtime;
use crate::transport::service::Service;
use model::{GroupId, NodeId};
use quinn::{ConnectionError, ReadError, ReadExactError, VarInt, WriteError};
use std::io;
use std::net::SocketAddr;

/// Why a call has no response, or a stream ended.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// The request was certainly not processed.
    #[error("unreachable: {0}")]
    Unreachable(String),
    /// The request may or may not have been processed.
    #[error("no response: {0}")]
    Unknown(String),
    /// The peer has rejected the request.
    #[error("refused: {0}")]
    Refused(String),
}

/// An error of a layer that the transport does not know.
pub type AnyError = Box<dyn std::error::Error + Send + Sync>;

/// Why this node does not serve a peer's call or stream. A caller gets the text as [`CallError::Refused`].
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The request may succeed in a moment.
    #[error("the node is starting or stopping; try again")]
    NotRunning,
    /// Also a call of a service that is a stream, or the reverse.
    #[error("{0:?} is not served here")]
    Unsupported(Service),
    /// This node has no replica of the group, or another one than the peer means.
    #[error("{0} is not on this node")]
    NoReplica(GroupId),
    /// The replica is being rebuilt, lags, or has lost its quorum.
    #[error("{0} is not ready on this node")]
    NotReady(GroupId),
    /// The replica or the peer may have old data (I19).
    #[error("{0}: the history of the replica is not confirmed")]
    Fenced(GroupId),
    /// The local copy is being rebuilt, or has not arrived yet.
    #[error("the directory cannot be read")]
    NoDirectory,
    /// A limit on such things at a time is reached.
    #[error("too many {0}")]
    Busy(&'static str),
    /// The state of this node does not allow it.
    #[error("{0}")]
    Declined(&'static str),
    /// The same for the state of one group.
    #[error("{0} {1}")]
    Blocked(GroupId, &'static str),
    /// The request or a row cannot be decoded.
    #[error(transparent)]
    Unreadable(#[from] model::ReadError),
    /// The stream has ended early.
    #[error(transparent)]
    Stream(#[from] CallError),
    /// The disk has failed.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// A task has panicked or was cancelled.
    #[error(transparent)]
    Interrupted(#[from] runtime::JoinError),
    /// The work itself has failed.
    #[error(transparent)]
    Failed(AnyError),
}

impl ServeError {
    /// See [`Self::Failed`].
    pub fn failed(error: impl Into<AnyError>) -> Self {
        ServeError::Failed(error.into())
    }
}

/// Why a connection is not that of a member.
#[derive(Debug, thiserror::Error)]
pub enum AdmissionError {
    #[error("no certificate presented")]
    NoCertificate,
    #[error("cannot parse the peer's certificate")]
    BadCertificate,
    #[error("the certificate does not belong to node {}", .0.0)]
    OtherNode(NodeId),
    #[error("the node is not a known cluster member")]
    Unknown,
    #[error("the node was removed from the cluster")]
    Removed,
    #[error("no process identity presented")]
    NoHello,
    #[error("unsupported transport version {0}")]
    Version(u8),
    #[error(
        "another process is already running as node {}: its data directory was copied, and only one copy may run",
        .0.0
    )]
    Duplicate(NodeId),
    #[error("{}", describe(.0))]
    Closed(#[from] ConnectionError),
    #[error(transparent)]
    Cut(#[from] ReadExactError),
    #[error(transparent)]
    NotSent(#[from] CallError),
}

impl AdmissionError {
    /// With which the connection is closed.
    pub(super) fn code(&self) -> Code {
        match self {
            AdmissionError::Removed => Code::NodeRemoved,
            AdmissionError::Duplicate(_) => Code::Duplicate,
            _ => Code::NotAdmitted,
        }
    }
}

/// A `host:port` has no socket address.
#[derive(Debug, thiserror::Error)]
#[error("cannot resolve {address}: {error}")]
pub struct ResolveError {
    pub(super) address: String,
    pub(super) error: io::Error,
}

/// Why the cluster port cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum TransportError {
    /// The address is in use or not a local one.
    #[error("cluster port {address}: {error}")]
    Bind {
        /// The address of the cluster port.
        address: SocketAddr,
        /// The error of the operating system.
        error: io::Error,
    },
    /// The keys do not make a valid TLS configuration.
    #[error("cluster TLS: {0}")]
    Tls(String),
    /// The process cannot tell itself from a copy.
    #[error("cannot get random bytes: {0}")]
    Random(#[from] getrandom::Error),
}

/// Why a join request has no response.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JoinError {
    /// The address cannot be resolved.
    #[error("{0}")]
    Address(String),
    /// No node of a cluster responds there. Nothing was requested.
    #[error("cannot reach the cluster: {0}")]
    Unreachable(String),
    /// The node that responds is of another cluster than the token. Nothing was requested.
    #[error("the remote node belongs to a different cluster than the token")]
    OtherCluster,
    /// The cluster has rejected the request.
    #[error("{0}")]
    Refused(String),
    /// The request was sent and the response lost: retry with the same token.
    #[error("no response from the cluster: {0}")]
    Unknown(String),
}

/// Why the other side has closed a connection or a stream. Numbers are on the wire and never change meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Code {
    /// Finished normally.
    Done = 0,
    /// The node is stopping.
    Stopping = 1,
    /// The connecting node is no known member.
    NotAdmitted = 2,
    /// The directory no longer lists the peer as it was.
    Removed = 3,
    /// A newer connection of the same peer took its place.
    Replaced = 4,
    /// A stream was aborted before its end.
    Abandoned = 5,
    /// The header of a stream is invalid: another version, or an unknown service.
    BadHead = 6,
    /// A frame exceeds its limit, or is incomplete.
    BadFrame = 7,
    /// Too many concurrent requests.
    Busy = 8,
    /// Another process of the same node is connected and alive.
    Duplicate = 9,
    /// The connecting node was removed from the cluster, for good.
    NodeRemoved = 10,
    /// The path loses large packets.
    LargePacketsLost = 11,
}

impl Code {
    pub(super) fn number(self) -> VarInt {
        VarInt::from_u32(self as u32)
    }

    /// Whether the peer has closed a connection for this reason.
    pub(super) fn has_closed(self, error: &ConnectionError) -> bool {
        matches!(error, ConnectionError::ApplicationClosed(close) if close.error_code == self.number())
    }

    fn meaning(number: VarInt) -> String {
        let meaning = match number.into_inner() {
            5 => "stream aborted",
            6 => "the peer does not support this version or service",
            7 => "the peer rejected the frame",
            8 => "the peer is busy",
            other => return format!("stream reset (code {other})"),
        };
        meaning.into()
    }
}

/// The reason why a connection ended, as text.
pub(super) fn describe(error: &ConnectionError) -> String {
    match error {
        ConnectionError::ApplicationClosed(close) if close.reason.is_empty() => "aborted by peer".into(),
        ConnectionError::ApplicationClosed(close) => String::from_utf8_lossy(&close.reason).into_owned(),
        ConnectionError::TimedOut => "connection timed out".into(),
        ConnectionError::Reset => "the peer restarted".into(),
        ConnectionError::LocallyClosed => "connection closed locally".into(),
        other => other.to_string(),
    }
}

impl CallError {
    pub(super) fn before_asking(error: ConnectionError) -> Self {
        CallError::Unreachable(describe(&error))
    }

    /// The meaning of a stream's error once the whole request was sent.
    pub(super) fn after_asking(error: CallError) -> Self {
        match error {
            CallError::Unreachable(reason) => CallError::Unknown(reason),
            other => other,
        }
    }

    /// A frame that was not sent completely was not processed.
    pub(super) fn of_write(error: WriteError) -> Self {
        match error {
            WriteError::Stopped(code) => CallError::Refused(Code::meaning(code)),
            WriteError::ConnectionLost(error) => CallError::Unreachable(describe(&error)),
            other => CallError::Unreachable(other.to_string()),
        }
    }

    pub(super) fn of_read(error: ReadError) -> Self {
        match error {
            ReadError::Reset(code) if code == Code::BadHead.number() || code == Code::BadFrame.number() => {
                CallError::Refused(Code::meaning(code))
            }
            ReadError::Reset(code) => CallError::Unknown(Code::meaning(code)),
            ReadError::ConnectionLost(error) => CallError::Unknown(describe(&error)),
            other => CallError::Unknown(other.to_string()),
        }
    }
}
