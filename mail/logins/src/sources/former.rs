//! Users whose link has ended. A source may still vouch for them, so a row keeps them from coming back by themselves.
//! It counts only while the user has no link, and the end of a later link replaces it.

use model::directory::links::{self, LinkKind};
use model::directory::registry::{self, SettingKey};
use model::directory::{DirectoryCommand, view};
use model::{AccountId, Read, ReadError};

/// What a user without a link does not get, until an administrator makes one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bar {
    /// An existing account, which may be a successor's. The user gets a new one.
    Adoption,
    /// Any account.
    Account,
}

/// How a link ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// With its account.
    Removal,
    /// The account stays, without a link or with another.
    Unlinking,
}

impl Bar {
    /// As it is stored.
    fn word(self) -> &'static str {
        match self {
            Bar::Adoption => "adoption",
            Bar::Account => "account",
        }
    }

    /// The bar on a user of a source.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn of(rows: &dyn Read, kind: LinkKind, source: &str, id: &str) -> Result<Option<Bar>, ReadError> {
        if links::account(rows, kind, source, id)?.is_some() {
            return Ok(None);
        }
        let word = view::setting(rows, &key(source, id))?;
        Ok(word.map(|word| if word == Bar::Adoption.word() { Bar::Adoption } else { Bar::Account }))
    }

    /// The cause and the remedy, for the user with this id and address.
    pub fn explain(self, kind: LinkKind, id: &str, address: &str) -> String {
        let remedy = remedy(kind, id, address);
        match self {
            Bar::Adoption => format!("the account exists, and the user's own was removed; see: {remedy}"),
            Bar::Account => {
                format!("the user's account was disabled or removed; to admit the user, add one if needed: {remedy}")
            }
        }
    }
}

/// The command that links the user with this id to the account with this address.
pub(super) fn remedy(kind: LinkKind, id: &str, address: &str) -> String {
    match (kind, id.split_once(' ')) {
        (LinkKind::OpenId, Some((_, subject))) => format!("mailnode auth link {address} --subject {subject}"),
        _ => format!("mailnode auth link {address}"),
    }
}

/// The bar that the end of this link of an account puts on its user.
///
/// # Errors
/// When the rows cannot be read.
pub fn bar_after(rows: &dyn Read, account: AccountId, kind: LinkKind, end: End) -> Result<Option<Bar>, ReadError> {
    let is_disabled = view::account(rows, account)?.is_some_and(|row| !row.enabled);
    let is_by_source = links::of(rows, account, LinkKind::Password)?.is_some_and(|link| link.managed.disabling);
    Ok(match (end, kind) {
        _ if is_disabled && !is_by_source => Some(Bar::Account),
        (End::Removal, LinkKind::OpenId) => Some(Bar::Account),
        // PAM and LDAP say who has an account.
        (End::Removal, LinkKind::Password) => Some(Bar::Adoption),
        (End::Unlinking, _) => None,
    })
}

/// What must be proposed before a link ends, if anything.
///
/// # Errors
/// When the rows cannot be read.
pub fn record(
    rows: &dyn Read,
    account: AccountId,
    kind: LinkKind,
    end: End,
) -> Result<Option<DirectoryCommand>, ReadError> {
    let Some(link) = links::of(rows, account, kind)? else { return Ok(None) };
    let name = key(&link.source, &link.id);
    let word = bar_after(rows, account, kind, end)?.map(|bar| bar.word().to_owned());
    if view::setting(rows, &name)? == word {
        return Ok(None);
    }
    Ok(Some(DirectoryCommand::SetSetting { name, value: word.map(Into::into) }))
}

fn key(source: &str, id: &str) -> SettingKey {
    registry::AUTH_BARRED.of(&format!("{source} {id}"))
}
