//! The rows of API tokens, and who has created each. A token works only while its creator could use its role (I23).

use mail_api::admin::{Role, RoleName};
use model::directory::{holders, registry, rename, roles, view};
use model::{AccountId, Read, ReadError, UnixMillis};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Stored as JSON.
#[derive(Clone, Serialize, Deserialize)]
pub struct TokenRow {
    /// Of the whole secret.
    pub hash: String,
    pub role: Role,
    /// The caller's name.
    pub created_by: String,
    pub created_at: UnixMillis,
    pub expires_at: UnixMillis,
    /// The id of the account that created it, or the token that created it. Earlier releases do not write it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub creator: Option<u64>,
}

/// A token that has not expired, and is refused because of its creator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Orphan {
    pub name: String,
    pub created_by: String,
    pub loss: Loss,
}

/// What has become of a token's creator. It is displayed as a predicate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    Removed,
    Disabled,
    Demoted,
}

impl fmt::Display for Loss {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Loss::Removed => "was removed",
            Loss::Disabled => "is disabled",
            Loss::Demoted => "no longer has its rights",
        })
    }
}

/// The creator of a token from an account that is gone and cannot be identified. Account ids begin at 1.
const UNKNOWN: AccountId = AccountId(0);

impl TokenRow {
    /// # Errors
    /// When it is no token.
    pub fn parse(json: &str) -> Result<TokenRow, ReadError> {
        serde_json::from_str(json).map_err(|error| ReadError(format!("cannot read an API token: {error}")))
    }

    /// The account behind it; `None` for a token from the command line.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn account(&self, rows: &dyn Read) -> Result<Option<AccountId>, ReadError> {
        let address = &self.created_by;
        if self.creator.is_some() || !address.contains('@') {
            return Ok(self.creator.map(AccountId));
        }
        let former = holders::former(rows, address, &(self.created_at..UnixMillis::MAX))?.first().copied();
        let present = view::account_by_address(rows, address)?.filter(|(_, row)| row.created_at <= self.created_at);
        let found = former.or(present.map(|(id, _)| id)).or(rename::former_owner(rows, address)?);
        Ok(Some(found.unwrap_or(UNKNOWN)))
    }

    /// Why its creator cannot use its role now. A token from the command line has no such reason.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn loss(&self, rows: &dyn Read) -> Result<Option<Loss>, ReadError> {
        let Some(account) = self.account(rows)? else { return Ok(None) };
        Ok(match view::account(rows, account)? {
            None => Some(Loss::Removed),
            Some(row) if !row.enabled => Some(Loss::Disabled),
            Some(_) if roles::of(rows, account)?.is_some_and(|own| covers(&own, &self.role)) => None,
            Some(_) => Some(Loss::Demoted),
        })
    }
}

fn covers(own: &roles::Role, token: &Role) -> bool {
    match (own, token.name) {
        (roles::Role::Admin, _) => true,
        (roles::Role::DomainAdmin(domains), RoleName::DomainAdmin) => {
            token.domains.iter().all(|it| domains.contains(it))
        }
        (roles::Role::HelpDesk, RoleName::HelpDesk) | (roles::Role::ReadOnly, RoleName::ReadOnly) => true,
        _ => false,
    }
}

/// All tokens by name, also expired ones.
///
/// # Errors
/// When the directory cannot be read.
pub fn all(rows: &dyn Read) -> Result<Vec<(String, TokenRow)>, ReadError> {
    registry::API_TOKEN.all(rows)?.into_iter().map(|(name, json)| Ok((name, TokenRow::parse(&json)?))).collect()
}

/// The names of the unexpired tokens that an account has created, itself or through a token.
///
/// # Errors
/// When the directory cannot be read.
pub fn made_by(rows: &dyn Read, account: AccountId, now: UnixMillis) -> Result<Vec<String>, ReadError> {
    let mut names = Vec::new();
    for (name, token) in all(rows)? {
        if now < token.expires_at && token.account(rows)? == Some(account) {
            names.push(name);
        }
    }
    Ok(names)
}

/// By name.
///
/// # Errors
/// When the directory cannot be read.
pub fn orphaned(rows: &dyn Read, now: UnixMillis) -> Result<Vec<Orphan>, ReadError> {
    let mut orphans = Vec::new();
    for (name, token) in all(rows)?.into_iter().filter(|(_, token)| now < token.expires_at) {
        if let Some(loss) = token.loss(rows)? {
            orphans.push(Orphan { name, created_by: token.created_by, loss });
        }
    }
    Ok(orphans)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::DirectoryCommand::{self, *};
    use model::directory::row::Credentials;
    use model::memory::MemoryTxn;
    use model::{GroupId, Outcome, Reply};

    fn run(rows: &mut MemoryTxn, now: UnixMillis, command: DirectoryCommand) {
        let reply = model::directory::apply(rows, now, &command, &mut Outcome::default()).unwrap();
        assert!(!matches!(reply, Reply::Refused(_)), "{command:?}");
    }

    #[test]
    fn a_token_of_an_earlier_release_follows_its_creator_and_not_a_namesake() {
        let (mut rows, ann) = (MemoryTxn::new(), AccountId(1));
        let add = || {
            let credentials = Credentials::foreign(String::new());
            AddAccount { address: "ann@x".into(), shard: GroupId(1), credentials, admin: true }
        };
        run(&mut rows, 1, AddDomain { name: "x".into() });
        run(&mut rows, 1, add());
        for (name, by) in [("deploy", "ann@x"), ("shell", "root")] {
            let (hash, role, created_by) = (String::new(), RoleName::Admin.into(), by.to_owned());
            let row = TokenRow { hash, role, created_by, created_at: 2, expires_at: 100, creator: None };
            let value = Some(serde_json::json!(row).to_string().into());
            run(&mut rows, 2, SetSetting { name: registry::API_TOKEN.of(name), value });
        }
        let losses = |rows: &MemoryTxn, now| Vec::from_iter(orphaned(rows, now).unwrap().iter().map(|it| it.loss));
        assert!(losses(&rows, 3).is_empty());
        run(&mut rows, 3, RenameAccount { old: "ann@x".into(), new: "lee@x".into() });
        assert_eq!(made_by(&rows, ann, 3).unwrap(), ["deploy"]);
        run(&mut rows, 4, SetRole { account: ann, role: Some(roles::Role::ReadOnly) });
        assert_eq!(losses(&rows, 4), [Loss::Demoted]);
        let reader = TokenRow { role: RoleName::ReadOnly.into(), ..all(&rows).unwrap().remove(0).1 };
        assert_eq!(reader.loss(&rows).unwrap(), None, "she can still use that role");
        run(&mut rows, 4, SetRole { account: ann, role: None });
        assert_eq!(losses(&rows, 4), [Loss::Demoted]);
        run(&mut rows, 5, SetEnabled { address: "lee@x".into(), enabled: false });
        assert_eq!(losses(&rows, 5), [Loss::Disabled]);
        run(&mut rows, 6, RemoveAlias { address: "ann@x".into() });
        run(&mut rows, 6, RemoveAccount { address: "lee@x".into() });
        run(&mut rows, 7, add());
        assert_eq!(losses(&rows, 7), [Loss::Removed]);
        assert!(losses(&rows, 100).is_empty());
    }
}
