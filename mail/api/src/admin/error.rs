//! Why an admin command was not carried out. Programs decide by kind and code; the text is for people.

use serde::{Deserialize, Serialize};
use std::fmt::Display;

/// Why a command was not carried out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(from = "Sent", into = "Sent")]
#[error("{text}")]
pub struct AdminError {
    pub kind: ErrorKind,
    /// The cause, where the kind does not say enough.
    pub code: Option<ErrorCode>,
    /// The cause and the remedy.
    pub text: String,
    /// What to do about it.
    pub remedy: Option<String>,
    /// The name that [`Self::about`] was first given.
    pub subject: Option<Box<str>>,
}

/// Decides the exit code and the HTTP status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorKind {
    /// It cannot be done; asking again will not help.
    Refused,
    /// What it names does not exist.
    NotFound,
    /// What it would create exists.
    Exists,
    /// The caller's role does not allow it.
    Forbidden,
    /// It cannot be done now.
    Unavailable,
    /// The node speaks this other version of the socket's protocol.
    Version(u32),
}

/// Clients depend on these names, which docs/guide/api.md explains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ErrorCode {
    NoAccount,
    NoAlias,
    NoDomain,
    DomainNotLocal,
    OwnAccount,
    UpgradeNeeded,
    ShortensRetention,
    UnsetsAllSettings,
    MovesRelayLogin,
    EndsArchive,
    EndsQueuedMail,
    BackupTarget,
    NoQuorum,
    OutcomeUnknown,
}

macro_rules! constructors {
    ($($name:ident: $kind:ident),+) => {$(
        pub fn $name(cause: impl Into<String>) -> AdminError {
            AdminError::new(ErrorKind::$kind, cause.into())
        }
    )+};
}

impl AdminError {
    constructors!(refused: Refused, not_found: NotFound, exists: Exists, forbidden: Forbidden);
    constructors!(unavailable: Unavailable);

    pub fn version(version: u32) -> AdminError {
        AdminError::new(ErrorKind::Version(version), format!("the node uses admin protocol version {version}"))
            .remedy("use the same mailnode binary as the running node")
    }

    fn new(kind: ErrorKind, text: String) -> AdminError {
        AdminError { kind, code: None, text, remedy: None, subject: None }
    }

    pub fn code(self, code: ErrorCode) -> AdminError {
        AdminError { code: Some(code), ..self }
    }

    pub fn remedy(self, remedy: impl Into<String>) -> AdminError {
        self.followed_by(';', remedy.into())
    }

    /// The remedy is to look at the output of a command.
    pub fn see(self, command: &str) -> AdminError {
        self.followed_by(',', format!("see: {command}"))
    }

    fn followed_by(self, mark: char, remedy: String) -> AdminError {
        AdminError { text: format!("{}{mark} {remedy}", self.text), remedy: Some(remedy), ..self }
    }

    /// Begins its text with what it is about.
    pub fn about(self, name: impl Display) -> AdminError {
        let subject = self.subject.or_else(|| Some(name.to_string().into()));
        AdminError { text: format!("{name}: {}", self.text), subject, ..self }
    }

    /// As a plain refusal: what is missing is not the subject of the command, or the client knows no other kind.
    pub fn into_refused(self) -> AdminError {
        AdminError { kind: ErrorKind::Refused, ..self }
    }

    /// Whether asking again will not help.
    pub fn is_refusal(&self) -> bool {
        !matches!(self.kind, ErrorKind::Unavailable | ErrorKind::Version(_))
    }
}

/// An error on the admin socket, which has one kind of refusal.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Sent {
    Refused(String),
    Unavailable(String),
    Version(u32),
}

impl From<AdminError> for Sent {
    fn from(error: AdminError) -> Sent {
        match error.kind {
            ErrorKind::Refused | ErrorKind::NotFound | ErrorKind::Exists | ErrorKind::Forbidden => {
                Sent::Refused(error.text)
            }
            ErrorKind::Unavailable => Sent::Unavailable(error.text),
            ErrorKind::Version(version) => Sent::Version(version),
        }
    }
}

impl From<Sent> for AdminError {
    fn from(sent: Sent) -> AdminError {
        match sent {
            Sent::Refused(text) => AdminError::refused(text),
            Sent::Unavailable(text) => AdminError::unavailable(text),
            Sent::Version(version) => AdminError::version(version),
        }
    }
}
