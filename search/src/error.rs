//! What can go wrong with the index.

use std::io;
use tantivy::TantivyError;
use tantivy::directory::error::{OpenDirectoryError, OpenReadError, OpenWriteError};

/// An operation on the index failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The disk is full or fails. What was committed is still there.
    #[error("full-text index I/O error: {0}")]
    Io(#[from] io::Error),
    /// Its files do not make sense: it has to be built again.
    #[error("the full-text index is damaged: {0}")]
    Damaged(String),
}

impl Error {
    /// Whether the index has to be built again.
    pub fn is_damage(&self) -> bool {
        match self {
            Error::Damaged(_) => true,
            Error::Io(error) => matches!(error.kind(), io::ErrorKind::UnexpectedEof | io::ErrorKind::InvalidData),
        }
    }
}

impl From<TantivyError> for Error {
    fn from(error: TantivyError) -> Self {
        let io = |error: &io::Error| Error::Io(io::Error::new(error.kind(), error.to_string()));
        match &error {
            TantivyError::IoError(error)
            | TantivyError::OpenReadError(OpenReadError::IoError { io_error: error, .. })
            | TantivyError::OpenWriteError(OpenWriteError::IoError { io_error: error, .. })
            | TantivyError::OpenDirectoryError(OpenDirectoryError::IoError { io_error: error, .. }) => io(error),
            // The indexing thread reports why it ended by words alone; opening the index again shows whether it is damaged.
            TantivyError::ErrorInThread(_) | TantivyError::SystemError(_) | TantivyError::LockFailure(..) => {
                Error::Io(io::Error::other(error.to_string()))
            }
            _ => Error::Damaged(error.to_string()),
        }
    }
}
