//! Why a backup cannot be written or read, and the problems that a command survives.

use crate::limits::backup::PROBLEMS_NAMED_MAX;
use mail_api::admin::{AdminError, ErrorCode};

pub type Result<T, E = BackupError> = std::result::Result<T, E>;

/// Why a backup cannot be written or read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BackupError {
    /// An object is missing or does not authenticate.
    #[error("{0}")]
    Damaged(String),
    /// The request is wrong, as with another key.
    #[error("{0}")]
    Refused(String),
    /// The target has failed; trying again may help.
    #[error("{0}")]
    Target(String),
    /// The cluster or the local disk has failed; trying again may help.
    #[error("{0}")]
    Unavailable(String),
}

macro_rules! unavailable_from {
    ($($source:ty),+) => {$(
        impl From<$source> for BackupError {
            fn from(error: $source) -> Self {
                BackupError::Unavailable(error.to_string())
            }
        }
    )+};
}

unavailable_from!(
    std::io::Error,
    model::ReadError,
    cluster::ReadError,
    cluster::ProposeError,
    cluster::recover::RecoverError,
    cluster::runtime::JoinError,
    protocols_base::store::StoreError,
    tokio::sync::AcquireError
);

impl From<BackupError> for AdminError {
    fn from(error: BackupError) -> Self {
        match error {
            BackupError::Damaged(reason) | BackupError::Refused(reason) => AdminError::refused(reason),
            BackupError::Target(reason) => AdminError::unavailable(reason).code(ErrorCode::BackupTarget),
            BackupError::Unavailable(reason) => AdminError::unavailable(reason),
        }
    }
}

/// Turns damage into `None`.
pub fn unless_damaged<T>(result: Result<T>) -> Result<Option<T>> {
    if matches!(result, Err(BackupError::Damaged(_))) { Ok(None) } else { result.map(Some) }
}

/// Distinct lines for a report, up to a bound.
#[derive(Default)]
pub struct Problems {
    named: Vec<String>,
    unnamed: u64,
}

impl Problems {
    pub fn add(&mut self, problem: String) {
        match (self.named.contains(&problem), self.named.len() < PROBLEMS_NAMED_MAX) {
            (true, _) => {}
            (false, true) => self.named.push(problem),
            (false, false) => self.unnamed += 1,
        }
    }

    /// Records damage and returns `None` for it; other errors stay errors.
    pub fn tolerate<T>(&mut self, result: Result<T>) -> Result<Option<T>> {
        match result {
            Err(BackupError::Damaged(problem)) => {
                self.add(problem);
                Ok(None)
            }
            result => result.map(Some),
        }
    }

    pub fn count(&self) -> u64 {
        self.named.len() as u64 + self.unnamed
    }

    pub fn into_lines(mut self) -> Vec<String> {
        self.named.extend((self.unnamed > 0).then(|| format!("and {} more", self.unnamed)));
        self.named
    }
}
