//! The keys of the spam filter's rows, and their prefixes.

use super::row::{Label, Learned, MessageKey, Scope};
use crate::ids::AccountId;
use crate::key::{Key, number_at};

pub(super) const TOTALS: &[u8] = b"+t";
pub(super) const SAMPLES: &[u8] = b"+s";
pub(super) const MESSAGES: &[u8] = b"+m";
pub(super) const POOLS: &[u8] = b"+p";
pub(super) const LISTS: &[u8] = b"+l";

fn under(prefix: &[u8]) -> Key {
    Key::table(prefix[0]).bytes(&prefix[1..])
}

fn of_owner(prefix: &[u8], account: Option<AccountId>) -> Key {
    under(prefix).number(account.map_or(0, |account| account.0))
}

pub(super) fn sample(sequence: u64) -> Vec<u8> {
    under(SAMPLES).number(sequence).done()
}

pub(super) fn message(account: Option<AccountId>, message: MessageKey) -> Vec<u8> {
    of_owner(MESSAGES, account).bytes(&message.0).done()
}

pub(super) fn pool(account: Option<AccountId>, label: Label) -> Vec<u8> {
    of_owner(POOLS, account).bytes(&[label as u8]).done()
}

pub(super) fn evictions(account: Option<AccountId>, label: Label) -> Key {
    of_owner(b"+e", account).bytes(&[label as u8])
}

pub(super) fn eviction(account: Option<AccountId>, learned: &Learned) -> Vec<u8> {
    evictions(account, learned.label).bytes(&[learned.origin.is_explicit().into()]).number(learned.sequence).done()
}

pub(super) fn marks(account: AccountId) -> Key {
    of_owner(b"+k", Some(account))
}

pub(super) fn correspondents(account: AccountId) -> Key {
    of_owner(b"+c", Some(account))
}

/// With an empty `sender`, the prefix of the scope's list.
pub(super) fn listing(scope: &Scope, sender: &str) -> Vec<u8> {
    let list = match scope {
        Scope::Cluster => under(LISTS).bytes(&[0]),
        Scope::Domain(domain) => under(LISTS).bytes(&[1]).bytes(domain.as_bytes()).bytes(b"@"),
        Scope::Account(account) => under(LISTS).bytes(&[2]).number(account.0),
    };
    list.bytes(sender.as_bytes()).done()
}

/// The inverse of [`listing`], for a key without [`LISTS`].
pub(super) fn parse_listing(key: &[u8]) -> Option<(Scope, &str)> {
    let text = |from: usize| std::str::from_utf8(key.get(from..)?).ok();
    match key.first()? {
        0 => Some((Scope::Cluster, text(1)?)),
        1 => text(1)?.split_once('@').map(|(domain, sender)| (Scope::Domain(domain.to_owned()), sender)),
        _ => Some((Scope::Account(AccountId(number_at(key, 1)?)), text(9)?)),
    }
}
