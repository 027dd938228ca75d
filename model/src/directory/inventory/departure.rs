//! What the directory remembers of removed accounts and domains, in setting rows that the proposer writes.

use super::ties::Tie;
use crate::directory::registry::{self, SettingKey};
use crate::directory::{DirectoryCommand, undelete, view};
use crate::ids::{AccountId, UnixMillis};
use crate::txn::{Read, ReadError};
use crate::{codec, hex};
use std::collections::{BTreeMap, BTreeSet};

// Marks of an account. They are among its ties, and so expire with them. Only the names of ties have a space.
const UNDELETING: &str = "undeleting";
const DISABLED: &str = "disabled";
const RECREATES: &str = "recreates";
const LEFT: &str = "left";
const REPLIES: &str = "replies";
const HANDED_TO: &str = "handed-to/";

fn key(account: AccountId, tie: &Tie) -> SettingKey {
    registry::ties_of(account).of(&format!("{} {}", tie.holding().name(), tie.place()))
}

/// The marks that a list or an account has lost these entries. `alias member remove` and `account send-as remove` accept
/// a marked entry, as they did when a removal left it there.
fn marks(tie: &Tie) -> Vec<SettingKey> {
    match tie {
        Tie::Member { .. } | Tie::Grant { .. } => {
            tie.names().iter().map(|name| registry::detached_from(&tie.place()).of(name)).collect()
        }
        Tie::Alias { .. } | Tie::Sender { .. } | Tie::CatchAll { .. } | Tie::Forward { .. } | Tie::Group { .. } => {
            Vec::new()
        }
    }
}

/// The entries that have left a list, or the grants of the account with this id, because their account was removed.
pub fn detached(from: &dyn Read, place: &str) -> Result<BTreeSet<String>, ReadError> {
    Ok(registry::detached_from(place).all(from)?.into_keys().collect())
}

/// Whether a list has lost its last member to a removal, and has itself as its only target since.
pub fn is_emptied(from: &dyn Read, list: &str) -> Result<bool, ReadError> {
    Ok(view::alias(from, list)?.is_some_and(|row| row.targets == [list]) && !detached(from, list)?.is_empty())
}

/// The row that says that an undelete has begun to bring back the ties of a removed account, and has not finished.
pub fn undeleting(account: AccountId) -> SettingKey {
    registry::ties_of(account).of(UNDELETING)
}

/// The row that says that an account was disabled when it was removed.
pub fn was_disabled(account: AccountId) -> SettingKey {
    registry::ties_of(account).of(DISABLED)
}

/// The row that each `account leave` changes, which ends the temporary passwords in the memory of every node.
/// No login source adopts an account that has it.
pub fn last_leave(account: AccountId) -> SettingKey {
    registry::ties_of(account).of(LEFT)
}

/// The row that says that `account leave` has set the account's automatic reply. From format 21 on.
pub fn leaving_reply(account: AccountId) -> SettingKey {
    registry::ties_of(account).of(REPLIES)
}

/// The row that says that `account leave` has handed the mailbox to `colleague`, and which rights that account had
/// before. From format 21 on.
pub fn hand_over(account: AccountId, colleague: AccountId) -> SettingKey {
    registry::ties_of(account).of(&format!("{HANDED_TO}{}", colleague.0))
}

/// The values of all [`hand_over`] rows of an account, by colleague.
pub fn hand_overs(from: &dyn Read, account: AccountId) -> Result<BTreeMap<AccountId, String>, ReadError> {
    let colleague = |name: &str| name.strip_prefix(HANDED_TO)?.parse().ok().map(AccountId);
    let rows = registry::ties_of(account).all(from)?.into_iter();
    Ok(rows.filter_map(|(name, value)| Some((colleague(&name)?, value))).collect())
}

/// The command that records that an undelete or restore has created `new` for `old`, and so for all that `old` was.
pub fn record_recreation(from: &dyn Read, old: AccountId, new: AccountId) -> Result<DirectoryCommand, ReadError> {
    let earlier = view::setting(from, &registry::ties_of(old).of(RECREATES))?.unwrap_or_default();
    let value = Some(format!("{} {earlier}", old.0).into());
    Ok(DirectoryCommand::SetSetting { name: registry::ties_of(new).of(RECREATES), value })
}

/// Whether `new` is known to be the same person's as `old`. Having its address, or its mail, does not show that.
pub fn is_recreation(from: &dyn Read, old: AccountId, new: AccountId) -> Result<bool, ReadError> {
    let earlier = view::setting(from, &registry::ties_of(new).of(RECREATES))?.unwrap_or_default();
    Ok(earlier.split(' ').any(|id| id.parse::<u64>() == Ok(old.0)))
}

/// What is written before the account leaves a tie. The tie itself is recorded only if the account `is_retained`.
pub fn record(account: AccountId, tie: &Tie, is_retained: bool) -> Vec<DirectoryCommand> {
    let recorded = is_retained.then(|| (key(account, tie), hex::encode(&codec::encode(tie))));
    let rows = marks(tie).into_iter().map(|name| (name, "yes".to_owned())).chain(recorded);
    rows.map(|(name, value)| DirectoryCommand::SetSetting { name, value: Some(value.into()) }).collect()
}

/// Undoes [`record`].
pub fn forget(account: AccountId, tie: &Tie) -> Vec<DirectoryCommand> {
    let names = [key(account, tie)].into_iter().chain(marks(tie));
    names.map(|name| DirectoryCommand::SetSetting { name, value: None }).collect()
}

/// The commands that replace a recorded tie, without its marks; none if the two are equal.
pub fn rewrite(account: AccountId, old: &Tie, new: &Tie) -> Vec<DirectoryCommand> {
    if old == new {
        return Vec::new();
    }
    let (from, to) = (key(account, old), key(account, new));
    let removal = (from != to).then_some(DirectoryCommand::SetSetting { name: from, value: None });
    let value = Some(hex::encode(&codec::encode(new)).into());
    [DirectoryCommand::SetSetting { name: to, value }].into_iter().chain(removal).collect()
}

/// The commands that give the lists and the entries of all [`detached`] marks their new names.
pub fn rename_marks(from: &dyn Read, renamed: &dyn Fn(&str) -> String) -> Result<Vec<DirectoryCommand>, ReadError> {
    let mut commands = Vec::new();
    for (mark, value) in registry::DETACHED.all(from)? {
        let Some((place, name)) = mark.split_once('\n') else { continue };
        let old = registry::detached_from(place).of(name);
        let new = registry::detached_from(&renamed(place)).of(&renamed(name));
        if new != old {
            commands.push(DirectoryCommand::SetSetting { name: new, value: Some(value.into()) });
            commands.push(DirectoryCommand::SetSetting { name: old, value: None });
        }
    }
    Ok(commands)
}

/// The ties that a removed account has left and not got back. Its aliases come first, since the others may name them.
pub fn recorded(from: &dyn Read, account: AccountId) -> Result<Vec<Tie>, ReadError> {
    let decode = |text: String| codec::decode::<Tie>(&hex::decode_vec(&text).unwrap_or_default());
    let rows = registry::ties_of(account).all(from)?.into_iter().filter(|(name, _)| name.contains(' '));
    let mut ties: Vec<Tie> = rows.map(|(_, text)| decode(text)).collect::<Result<_, _>>()?;
    ties.sort_by_key(|tie| !matches!(tie, Tie::Alias { .. }));
    Ok(ties)
}

/// The command that keeps the value of a domain's [`registry::DKIM_KEYS`] where nothing signs with it.
pub fn keep_keys(domain: &str, keys: &str, now: UnixMillis) -> DirectoryCommand {
    let (name, value) = (registry::REMOVED_DKIM_KEYS.of(domain), format!("{now} {keys}"));
    DirectoryCommand::SetSetting { name, value: Some(value.into()) }
}

/// The reverse of [`keep_keys`].
pub fn kept_keys(from: &dyn Read, domain: &str) -> Result<Option<String>, ReadError> {
    let kept = view::setting(from, &registry::REMOVED_DKIM_KEYS.of(domain))?;
    Ok(kept.and_then(|kept| kept.split_once(' ').map(|(_, keys)| keys.to_owned())))
}

/// The rows that nothing can bring back any more: the ties of accounts that are no longer retained, and the keys of
/// domains that were removed `before`.
pub fn expired(from: &dyn Read, before: UnixMillis) -> Result<Vec<SettingKey>, ReadError> {
    let retained = BTreeSet::from_iter(undelete::retired_before(from, u64::MAX)?.into_iter().map(|old| old.account));
    let number = |text: &str| text.split_once(' ').and_then(|(number, _)| number.parse::<u64>().ok());
    let mut names = Vec::new();
    for name in registry::FORMER_TIE.all(from)?.into_keys() {
        if let Some(account) = number(&name).map(AccountId).filter(|account| !retained.contains(account))
            && view::account(from, account)?.is_none()
        {
            names.push(registry::FORMER_TIE.key(name));
        }
    }
    for (domain, kept) in registry::REMOVED_DKIM_KEYS.all(from)? {
        names.extend(number(&kept).filter(|at| *at < before).map(|_| registry::REMOVED_DKIM_KEYS.of(&domain)));
    }
    Ok(names)
}
