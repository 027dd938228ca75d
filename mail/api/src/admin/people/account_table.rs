//! The import of a whole file of accounts, with its preview.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A file as `mailnode account import` takes it.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct AccountTable {
    /// Has passwords or hashes.
    pub bytes: Vec<u8>,
    /// Only says what would happen.
    pub dry_run: bool,
    /// Accepts lines without a password or hash.
    pub without_passwords: bool,
}

/// What became of a file, or would. Has no password or hash.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct TableReport {
    /// In the order of the file.
    pub lines: Vec<TableLine>,
    /// Columns and lines that were skipped, and a guessed encoding.
    pub notes: Vec<String>,
}

/// One account of a file.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct TableLine {
    /// Counted from 1, header and empty lines included.
    pub line: u64,
    /// Empty when the line has none.
    pub address: String,
    /// The name of its owner.
    pub name: String,
    /// Its further addresses.
    pub aliases: Vec<String>,
    /// Whether it is an administrator.
    pub admin: bool,
    /// Whether it may not log in.
    pub disabled: bool,
    /// Whether the file has no password for it, so that its owner needs a password link.
    pub needs_password: bool,
    /// What became of it, or would.
    pub outcome: LineOutcome,
    /// Why it is invalid.
    pub reason: Option<String>,
    /// Why its password or hash is weak; it is imported all the same.
    pub warning: Option<String>,
}

/// What became of a line, or would.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LineOutcome {
    /// The account was created.
    Created,
    /// An account with this address exists; it was not changed.
    Exists,
    /// The request ended before this line; send the file again to continue.
    Pending,
    /// The account cannot be created.
    #[default]
    Invalid,
}
