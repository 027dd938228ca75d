//! The directory row of an account that is held or has been: JSON in a setting, changed by compare-and-swap.

use crate::limits::spam::outgoing::PROPOSE_TIMEOUT;
use crate::spam::Holds;
use cluster::ProposeError;
use mail_core::ids;
use mail_core::replication::propose::propose_until;
use model::directory::DirectoryCommand;
use model::directory::registry;
use model::directory::settings::Swap;
use model::{AccountId, Command, GroupId, ReadError, Reply, UnixMillis};
use serde::{Deserialize, Serialize};

/// Why an account is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Cause {
    /// Too many of its messages were spam.
    Spam,
    /// Too many of its recipients were rejected.
    Bounces,
}

/// An account whose outgoing mail is held.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeldAccount {
    /// Its id.
    pub account: AccountId,
    /// Its current address.
    pub address: String,
    /// When the hold began.
    pub since: UnixMillis,
    /// What `count` and `total` refer to.
    pub cause: Cause,
    /// Spam messages, or rejected recipients, in the hour before.
    pub count: u32,
    /// All messages, or all recipients, in that hour.
    pub total: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Hold {
    pub since: UnixMillis,
    pub cause: Cause,
    pub count: u32,
    pub total: u32,
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct HoldRow {
    pub hold: Option<Hold>,
    /// 0 before the first release. It only rises, so a delayed proposal never matches again.
    pub released_at: UnixMillis,
    /// The text that was read, which a swap expects.
    #[serde(skip)]
    stored: Option<String>,
}

impl Cause {
    /// Its name in listings and logs.
    pub fn name(self) -> &'static str {
        match self {
            Cause::Spam => "spam",
            Cause::Bounces => "bounces",
        }
    }
}

impl HeldAccount {
    /// The cause with its numbers.
    pub fn detail(&self) -> String {
        let HeldAccount { count, total, .. } = self;
        match self.cause {
            Cause::Spam => format!("{count} of {total} messages within an hour were spam"),
            Cause::Bounces => format!("{count} of {total} recipients within an hour were rejected"),
        }
    }
}

impl HoldRow {
    fn parse(text: String) -> Result<HoldRow, ReadError> {
        let row: HoldRow = serde_json::from_str(&text).map_err(|error| ReadError(format!("invalid hold: {error}")))?;
        Ok(HoldRow { stored: Some(text), ..row })
    }
}

impl Holds {
    /// The held accounts in this node's copy of the directory, the longest held first.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn held_accounts(&self) -> Result<Vec<HeldAccount>, ReadError> {
        let mut held = Vec::new();
        for (number, text) in self.node.directory.with_rows(|rows| registry::OUTGOING_HOLD.all(rows))? {
            if let Ok(account) = number.parse().map(AccountId)
                && let Some(Hold { since, cause, count, total }) = HoldRow::parse(text)?.hold
                && let Some(row) = self.node.directory.account_by_id(account)?
            {
                held.push(HeldAccount { account, address: row.address, since, cause, count, total });
            }
        }
        held.sort_by_key(|held| held.since);
        Ok(held)
    }

    /// When an account was last released; 0 if never.
    pub fn released_at(&self, account: AccountId) -> UnixMillis {
        self.hold_row(account).map_or(0, |row| row.released_at)
    }

    /// Whether an account is certainly released, by the latest state of the directory.
    pub async fn is_released(&self, account: AccountId) -> bool {
        self.node.directory.catch_up().await
            && self.hold_row(account).is_ok_and(|row| row.hold.is_none() && row.released_at > 0)
    }

    pub(super) fn hold_row(&self, account: AccountId) -> Result<HoldRow, ReadError> {
        self.node
            .directory
            .setting(&registry::OUTGOING_HOLD.of(account))?
            .map_or_else(|| Ok(HoldRow::default()), HoldRow::parse)
    }

    /// `false` when the row has changed since it was read.
    pub(super) async fn store_hold_row(&self, account: AccountId, row: HoldRow) -> Result<bool, ProposeError> {
        let value = serde_json::json!(row).to_string();
        let swaps = vec![Swap::new(registry::OUTGOING_HOLD.of(account), row.stored, Some(value))];
        let command = Command::Directory(DirectoryCommand::SwapSettings { swaps });
        let operation = ids::operation(self.node.clock.now());
        let reply = propose_until(&self.node.cluster, GroupId::DIRECTORY, operation, command, PROPOSE_TIMEOUT).await?;
        self.node.directory.catch_up().await;
        Ok(reply == Reply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_form_is_frozen_and_tolerates_new_fields() {
        let text = r#"{"hold":{"since":5,"cause":"bounces","count":20,"total":21},"released_at":3}"#;
        let row = HoldRow::parse(text.replace('{', r#"{"later":1,"#)).unwrap();
        assert_eq!(serde_json::to_string(&row).unwrap(), text);
    }
}
