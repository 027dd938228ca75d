//! Whose mail a restore may put where. A restore follows the person, and an address may have changed hands since.

use super::account_history::Owner;
use crate::backup::error::{BackupError, Result};
use mail_core::time::rfc3339_millis;
use model::directory::inventory::departure;
use model::directory::row::AccountRow;
use model::directory::{holders, links};
use model::{AccountId, Read};

/// What has become of an account of the backup, as seen from the one that is to get its mail.
pub enum Fate {
    /// It is that account, or was created again as it.
    Same,
    /// It lives on as another account, which has this address.
    Elsewhere(String),
    /// It was removed, and the receiving account is known to be another person's.
    Replaced,
    /// It was removed. A receiving account may be the same person's or a namesake's.
    Removed,
}

impl Fate {
    pub fn of(directory: &dyn Read, owner: &Owner, receiver: Option<&(AccountId, AccountRow)>) -> Result<Fate> {
        // The backup of another cluster has the same ids.
        let living = holders::living(directory, owner.id)?
            .filter(|(id, row)| *id != owner.id || row.created_at == owner.row.created_at);
        let Some((receiver, _)) = receiver else {
            return Ok(living.map_or(Fate::Removed, |(_, row)| Fate::Elsewhere(row.address)));
        };
        Ok(match living {
            _ if departure::is_recreation(directory, owner.id, *receiver)? => Fate::Same,
            Some((id, row)) if id != *receiver => Fate::Elsewhere(row.address),
            Some((id, _)) if id == owner.id => Fate::Same,
            _ if owner.is_beside_current || is_other_user(directory, owner, *receiver)? => Fate::Replaced,
            _ => Fate::Removed,
        })
    }

    /// Refuses what only `--from` may do. `address` is the one that the operator has named.
    pub fn check(&self, address: &str, has_holder: bool) -> Result<()> {
        let copy = format!("to copy its mail to the present {address} on purpose, add --from {address}");
        let text = match self {
            Fate::Same | Fate::Removed => return Ok(()),
            Fate::Elsewhere(now) => {
                let own = format!("is now {now}; to restore it there, use --account {now} --from {address}");
                if has_holder { format!("{own}; {copy}") } else { own }
            }
            Fate::Replaced => format!("was removed, and another person has the address now; {copy}"),
        };
        Err(BackupError::Refused(format!("the account that was {address} {text}")))
    }

    /// The note about an `earlier` owner of `address`, whose mail is left out.
    pub fn advice(&self, earlier: &Owner, address: &str, has_from: bool) -> String {
        let at = format!("--at {}", rfc3339_millis(earlier.until));
        let flags = format!("--from {address} {at}");
        let missing = if has_from { &at } else { &flags };
        let rest = match self {
            Fate::Same => format!("; for its mail, add {missing}"),
            Fate::Elsewhere(now) => format!(", and is now {now}; to restore it there, use --account {now} {flags}"),
            Fate::Replaced | Fate::Removed => {
                format!(", and was removed; to copy its mail to this account on purpose, add {missing}")
            }
        };
        format!("an earlier account had this address{rest}")
    }
}

/// Whether a login source knows the two accounts as different users.
fn is_other_user(directory: &dyn Read, owner: &Owner, receiver: AccountId) -> Result<bool> {
    for (kind, then) in &owner.links {
        if links::of(directory, receiver, *kind)?.is_some_and(|now| now.source == then.source && now.id != then.id) {
            return Ok(true);
        }
    }
    Ok(false)
}
