//! Failures with their exit codes, which are those of sysexits.h.

use node_server::admin::ClientError;
use std::io;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Usage = 64,
    DataError = 65,
    NoInput = 66,
    NoUser = 67,
    Unavailable = 69,
    IoError = 74,
    TemporaryFailure = 75,
    NoPermission = 77,
    Configuration = 78,
}

#[derive(Debug)]
pub struct Fault {
    pub status: Status,
    pub text: String,
}

impl Fault {
    pub fn new(status: Status, text: impl Into<String>) -> Fault {
        Fault { status, text: text.into() }
    }

    /// PHP's `mail()` takes `EX_TEMPFAIL` for "queued", so a spool that is missing or closed has other codes.
    pub fn of_spool(error: io::Error) -> Fault {
        let status = match error.kind() {
            io::ErrorKind::InvalidInput => Status::DataError,
            io::ErrorKind::PermissionDenied => Status::NoPermission,
            io::ErrorKind::NotFound | io::ErrorKind::ReadOnlyFilesystem => Status::Unavailable,
            _ => Status::TemporaryFailure,
        };
        Fault::new(status, format!("the message was not sent: {error}"))
    }
}

impl From<io::Error> for Fault {
    fn from(error: io::Error) -> Fault {
        Fault::new(Status::IoError, error.to_string())
    }
}

impl From<ClientError> for Fault {
    fn from(error: ClientError) -> Fault {
        match &error {
            ClientError::Forbidden(_) => {
                Fault::new(Status::NoPermission, format!("only root and the node's user may do this: {error}"))
            }
            ClientError::Node(_) if !error.is_refusal() => Fault::new(Status::TemporaryFailure, error.to_string()),
            _ => Fault::new(Status::Unavailable, error.to_string()),
        }
    }
}
