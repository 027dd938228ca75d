//! Quotas: the most that accounts may store. They are settings of the cluster, so that every node knows them. The most specific one
//! counts: the account's own, else its domain's, else the default.

use super::registry::{self, SettingKey};
use super::{domain_of, view};
use crate::ids::AccountId;
use crate::txn::{Read, ReadError};
use std::fmt;

/// What an account stores. A message in two folders counts twice.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Usage {
    /// Bytes of its messages.
    pub bytes: u64,
    /// Their number.
    pub messages: u64,
}

/// The most that an account may store; `None`: no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Quota {
    /// Bytes of its messages.
    pub bytes: Option<u64>,
    /// Their number.
    pub messages: Option<u64>,
}

/// Whom a quota is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope<'a> {
    /// Each account without another one. While this is not set, none is looked for.
    Default,
    /// Each account of a domain.
    Domain(&'a str),
    /// One account.
    Account(AccountId),
}

impl Quota {
    /// Whether anything is limited.
    pub fn is_limited(self) -> bool {
        self != Quota::default()
    }

    /// Whether an account that stores `used` may store `more`.
    pub fn has_room(self, used: Usage, more: Usage) -> bool {
        let fits =
            |limit: Option<u64>, used: u64, more: u64| limit.is_none_or(|limit| used.saturating_add(more) <= limit);
        fits(self.bytes, used.bytes, more.bytes) && fits(self.messages, used.messages, more.messages)
    }

    /// The quota of an account with this address.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn of(directory: &dyn Read, account: AccountId, address: &str) -> Result<Quota, ReadError> {
        let Some(default) = Scope::Default.read(directory)? else { return Ok(Quota::default()) };
        if let Some(own) = Scope::Account(account).read(directory)? {
            return Ok(own);
        }
        Ok(Scope::Domain(domain_of(address)).read(directory)?.unwrap_or(default))
    }

    fn parse(text: &str) -> Option<Quota> {
        let limit = |word: &str| if word == "-" { Some(None) } else { word.parse().ok().map(Some) };
        let (bytes, messages) = text.split_once(' ')?;
        Some(Quota { bytes: limit(bytes)?, messages: limit(messages)? })
    }
}

impl Scope<'_> {
    /// The name of the setting.
    pub fn setting(self) -> SettingKey {
        match self {
            Scope::Default => registry::QUOTA_DEFAULT,
            Scope::Domain(name) => registry::QUOTA.of(&format!("@{name}")),
            Scope::Account(account) => registry::QUOTA.of(&account.0.to_string()),
        }
    }

    /// What is set for exactly this scope.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn read(self, directory: &dyn Read) -> Result<Option<Quota>, ReadError> {
        let Some(text) = view::setting(directory, &self.setting())? else { return Ok(None) };
        Quota::parse(&text).map(Some).ok_or_else(|| ReadError(format!("invalid quota {text:?}")))
    }
}

/// Visits everything that is set: the default first.
///
/// # Errors
/// When the directory cannot be read.
pub fn visit(directory: &dyn Read, see: &mut dyn FnMut(Scope<'_>, Quota)) -> Result<(), ReadError> {
    if let Some(quota) = view::setting(directory, &registry::QUOTA_DEFAULT)?.as_deref().and_then(Quota::parse) {
        see(Scope::Default, quota);
    }
    for (name, text) in registry::QUOTA.all(directory)? {
        let account = || name.parse().ok().map(|id| Scope::Account(AccountId(id)));
        if let Some((scope, quota)) =
            name.strip_prefix('@').map(Scope::Domain).or_else(account).zip(Quota::parse(&text))
        {
            see(scope, quota);
        }
    }
    Ok(())
}

/// As the setting has it: bytes and messages, `-` for no limit.
impl fmt::Display for Quota {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = |limit: Option<u64>| limit.map_or_else(|| "-".to_owned(), |limit| limit.to_string());
        write!(out, "{} {}", word(self.bytes), word(self.messages))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::directory::row::SettingValue;
    use crate::directory::{DirectoryCommand, apply};
    use crate::memory::MemoryTxn;
    use crate::outcome::Outcome;

    fn set(rows: &mut MemoryTxn, scope: Scope<'_>, quota: Option<Quota>) {
        let value = quota.map(|quota| SettingValue(quota.to_string()));
        let command = DirectoryCommand::SetSetting { name: scope.setting(), value };
        apply(rows, 1, &command, &mut Outcome::default()).unwrap();
    }

    #[test]
    fn the_most_specific_quota_counts() {
        let mut rows = MemoryTxn::new();
        let bytes = |bytes| Quota { bytes: Some(bytes), messages: None };
        let of = |rows: &MemoryTxn, account| Quota::of(rows, AccountId(account), "ann@example.org").unwrap();
        assert_eq!(of(&rows, 7), Quota::default());
        set(&mut rows, Scope::Default, Some(bytes(10)));
        assert_eq!(of(&rows, 7), bytes(10));
        set(&mut rows, Scope::Domain("example.org"), Some(bytes(20)));
        set(&mut rows, Scope::Domain("example.net"), Some(bytes(30)));
        assert_eq!(of(&rows, 7), bytes(20));
        set(&mut rows, Scope::Account(AccountId(7)), Some(Quota::default()));
        assert_eq!((of(&rows, 7), of(&rows, 8)), (Quota::default(), bytes(20)));
        let mut names = Vec::new();
        visit(&rows, &mut |scope, _| names.push(scope.setting().as_str().to_owned())).unwrap();
        assert_eq!(names, ["quota", "quota 7", "quota @example.net", "quota @example.org"]);
        set(&mut rows, Scope::Account(AccountId(7)), None);
        assert_eq!(of(&rows, 7), bytes(20));
    }

    #[test]
    fn there_is_room_up_to_the_limit() {
        let quota = Quota { bytes: Some(100), messages: Some(2) };
        let usage = |bytes, messages| Usage { bytes, messages };
        assert!(quota.has_room(usage(60, 1), usage(40, 1)));
        assert!(!quota.has_room(usage(60, 1), usage(41, 1)));
        assert!(!quota.has_room(usage(0, 2), usage(1, 1)));
        assert!(!quota.has_room(usage(u64::MAX, 0), usage(u64::MAX, 0)));
        assert!(Quota::default().has_room(usage(u64::MAX, 0), usage(u64::MAX, 0)));
    }
}
