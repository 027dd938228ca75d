//! Creates, disables and removes accounts, and sets their passwords.

use super::inventory::{Holding, Removal};
use super::links::{self, LinkKind};
use super::row::{AccountRow, Credentials, key};
use super::{access, account_ids, domain_of, holders, is_address, is_over_bounds, masks, refused, spam, view};
use crate::ids::{AccountId, GroupId, UnixMillis};
use crate::limits::SHARDS;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};

pub(super) fn add(
    txn: &mut dyn Txn,
    now: UnixMillis,
    address: &str,
    shard: GroupId,
    credentials: &Credentials,
    admin: bool,
) -> Result<Reply, ReadError> {
    if !is_address(address) || shard.is_directory() || shard.0 > SHARDS {
        return refused(Refusal::Invalid);
    }
    if is_over_bounds(txn, address)? {
        return refused(Refusal::Limit);
    }
    if view::domain(txn, domain_of(address))?.is_none() {
        return refused(Refusal::NotFound);
    }
    if view::account_id(txn, address)?.is_some() || view::alias(txn, address)?.is_some() {
        return refused(Refusal::Exists);
    }
    if masks::named_by(txn, address)?.is_some() {
        return refused(Refusal::Exists);
    }
    let account = account_ids::assign_next(txn)?;
    let row = AccountRow {
        address: address.to_owned(),
        shard,
        created_at: now,
        credentials: credentials.clone(),
        admin,
        enabled: true,
        name: String::new(),
    };
    txn.put(&key::address(address), &account.0.to_be_bytes());
    txn.put(&key::account(account), &row.encode());
    Ok(Reply::Account(account))
}

pub(super) fn set_credentials(txn: &mut dyn Txn, address: &str, credentials: &Credentials) -> Result<Reply, ReadError> {
    let Some((account, row)) = view::account_by_address(txn, address)? else { return refused(Refusal::NotFound) };
    if links::of(txn, account, LinkKind::Password)?.is_some() {
        return refused(Refusal::Cannot);
    }
    store_with_new_password(txn, account, &AccountRow { credentials: credentials.clone(), ..row })
}

/// Ends everything that depends on the old password (I18).
pub(super) fn store_with_new_password(
    txn: &mut dyn Txn,
    account: AccountId,
    row: &AccountRow,
) -> Result<Reply, ReadError> {
    txn.put(&key::account(account), &row.encode());
    // Before format 6 there are none.
    access::remove_sessions(txn, account)?;
    txn.delete(&key::sha1_keys(account));
    txn.delete(&key::password_link(account));
    Ok(Reply::Done)
}

pub(super) fn set_enabled(txn: &mut dyn Txn, address: &str, enabled: bool) -> Result<Reply, ReadError> {
    let Some((account, mut row)) = view::account_by_address(txn, address)? else { return refused(Refusal::NotFound) };
    links::disown_disabling(txn, account)?;
    row.enabled = enabled;
    txn.put(&key::account(account), &row.encode());
    Ok(Reply::Done)
}

pub(super) fn remove(txn: &mut dyn Txn, now: UnixMillis, address: &str) -> Result<Reply, ReadError> {
    let Some(account) = view::account_id(txn, address)? else { return refused(Refusal::NotFound) };
    txn.delete(&key::address(address));
    holders::record_loss(txn, now, address, account)?;
    for holding in Holding::ALL.iter().filter(|holding| holding.decisions().removal == Removal::Erased) {
        erase(txn, *holding, account)?;
    }
    Ok(Reply::Account(account))
}

/// For an account whose mail is not retained.
pub(super) fn remove_for_good(txn: &mut dyn Txn, now: UnixMillis, address: &str) -> Result<Reply, ReadError> {
    let reply = remove(txn, now, address)?;
    if let Reply::Account(account) = &reply {
        masks::forget_notes(txn, *account)?;
    }
    Ok(reply)
}

fn erase(txn: &mut dyn Txn, holding: Holding, account: AccountId) -> Result<(), ReadError> {
    use Holding::*;
    match holding {
        Password => txn.delete(&key::account(account)),
        SendAs => txn.delete(&key::send_as(account)),
        Forwarding => txn.delete(&key::forward(account)),
        Role => txn.delete(&key::role(account)),
        PasswordLink => txn.delete(&key::password_link(account)),
        SourceLink => links::remove_all(txn, account)?,
        Session => access::remove_all(txn, account)?,
        SpamData => spam::remove_account(txn, account)?,
        // They go with the sessions and the spam data.
        AppPassword | SecondFactor | SendingHold => {}
        // They are not erased.
        Passkey | ApiToken | Alias | ListMember | ListSender | CatchAll | ForwardTarget | SendAsByOthers | Group => {}
        Route | Quota | SharedMark | Script | Redirect | Vacation | Contacts | Identities | Preferences | State => {}
        PushSubscription | ShareGiven | ShareReceived | ScheduledMail | QueuedMail | RedirectTarget => {}
        Calendars | CalendarLink | MaskedAddress => {}
    }
    Ok(())
}
