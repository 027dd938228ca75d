//! Inputs and outputs that several resources have.

use crate::api::prelude::*;
use crate::limits::API_VALID_SECONDS;
use std::ops::RangeInclusive;
use std::str::FromStr;

pub const HOUR_SECONDS: u64 = 3600;
pub const DAY_SECONDS: u64 = 24 * HOUR_SECONDS;

inputs! {
    pub struct Validity {
        /// From a minute to 30 days.
        pub valid_seconds: Option<u64>,
    }
    pub struct Cursor {
        /// The `next` of the page before.
        pub cursor: Option<String>,
    }
}

#[derive(Serialize, ToSchema)]
pub struct Password {
    /// Set if the node has generated it. It is not shown again.
    password: Option<String>,
}

#[derive(Serialize, ToSchema)]
pub struct AddedAccount {
    /// Set if the node has generated it. It is not shown again.
    pub password: Option<String>,
    /// Lists, routes and the like that already name the address.
    pub warnings: Vec<String>,
}

impl Validity {
    pub fn or(&self, default_seconds: u64) -> Result<u64, Problem> {
        Ok(within("valid_seconds", self.valid_seconds, API_VALID_SECONDS)?.unwrap_or(default_seconds))
    }
}

impl Cursor {
    pub fn number<T: FromStr>(&self) -> Result<T, Problem> {
        self.cursor.as_deref().unwrap_or("0").parse().map_err(|_| Kind::InvalidRequest.because("not a valid cursor"))
    }
}

pub async fn with_password(
    call: &Call,
    command: impl Command<Reply: Into<Option<String>>>,
) -> Result<Password, Problem> {
    Ok(Password { password: call.run(command).await?.into() })
}

/// What already names these addresses, to be asked before they get accounts. If it is refused, so are the accounts,
/// and their refusal is the one to reply.
pub async fn inherited(call: &Call, addresses: Vec<String>) -> Vec<String> {
    let found = call.run(command::AccountReferences { addresses }).await.unwrap_or_default();
    found.warnings.into_iter().map(|note| note.text).collect()
}

pub fn within(field: &str, value: Option<u64>, range: RangeInclusive<u64>) -> Result<Option<u64>, Problem> {
    match value.is_none_or(|value| range.contains(&value)) {
        true => Ok(value),
        false => Err(Kind::Refused.because(format!("{field}: expected {} to {}", range.start(), range.end()))),
    }
}

pub fn not_empty(field: &str, items: Vec<String>) -> Result<Vec<String>, Problem> {
    if items.is_empty() { Err(Kind::Refused.because(format!("{field}: expected at least one"))) } else { Ok(items) }
}
