//! Follows the accounts that had a queued message's addresses when it was accepted. The next holder of an address gets
//! neither their mail nor its bounces.

use crate::directory::{Directory, Resolution, normalise_address};
use model::directory::import::{successor, was_contested, was_removed};
use model::directory::view::{self, NoTarget, Target};
use model::directory::{domain_aliases, holders};
use model::queue::row::{Progress, QueueRow};
use model::{AccountId, Read, ReadError, UnixMillis};
use protocols::address::Address;
use std::ops::Range;

/// What has become of the account behind an address.
pub(super) enum Holder {
    /// The address leads where it did, or was not that of an account.
    Same(Resolution),
    /// It has this address now.
    Moved(AccountId, String),
    Removed,
    /// It is of a lost history, and has not been salvaged.
    Missing,
}

/// A loss that is dated after `now` was stamped by a wrong clock.
pub(super) fn since_acceptance(row: &QueueRow, now: UnixMillis) -> Range<UnixMillis> {
    row.accepted_at..now.saturating_add(1)
}

/// `period` is [`since_acceptance`].
pub(super) fn of_recipient(
    address: &Address,
    progress: Progress,
    period: &Range<UnixMillis>,
    directory: &Directory,
) -> Result<Holder, ReadError> {
    // The directory keeps local parts without quotes.
    let address = format!("{}@{}", address.local_part(), address.domain());
    let Progress::PendingFor(account) = progress else { return of_address(&address, period, directory) };
    let resolution = directory.resolve(&address)?;
    if is_mailbox_of(&resolution, account) {
        return Ok(Holder::Same(resolution));
    }
    directory.with_rows(|rows| {
        let (plain, _) = view::split_subaddress(&address);
        let account = match successor(rows, account, &address)?.or(successor(rows, account, &plain)?) {
            Some(successor) => successor,
            None if was_contested(rows, account)? => return Ok(Holder::Missing),
            None => account,
        };
        Ok(match holders::living(rows, account)? {
            Some((account, row)) => Holder::Moved(account, row.address),
            None if was_removed(rows, account)? => Holder::Removed,
            None => Holder::Missing,
        })
    })
}

/// The address at which the sender is now; `None` if its account was removed.
pub(super) fn sender(row: &QueueRow, now: UnixMillis, directory: &Directory) -> Result<Option<String>, ReadError> {
    Ok(match of_address(&row.sender, &since_acceptance(row, now), directory)? {
        Holder::Same(_) => Some(row.sender.clone()),
        Holder::Moved(_, address) => Some(with_detail(address, &row.sender)),
        Holder::Removed | Holder::Missing => None,
    })
}

/// Gives the pending recipients the addresses that their accounts have now, for operators.
///
/// # Errors
/// When the directory cannot be read.
pub fn readdress(row: &mut QueueRow, now: UnixMillis, directory: &Directory) -> Result<(), ReadError> {
    let period = since_acceptance(row, now);
    for recipient in row.recipients.iter_mut().filter(|recipient| recipient.progress.is_pending()) {
        if let Ok(address) = Address::parse(&recipient.address)
            && let Holder::Moved(_, address) = of_recipient(&address, recipient.progress, &period, directory)?
        {
            recipient.address = with_detail(address, &recipient.address);
        }
    }
    Ok(())
}

/// For an address that is bound to no account: a sender, or a recipient that was queued before format 19.
fn of_address(address: &str, period: &Range<UnixMillis>, directory: &Directory) -> Result<Holder, ReadError> {
    let resolution = directory.resolve(address)?;
    let is_local = !matches!(resolution, Resolution::Nowhere(NoTarget::NotLocal));
    let Some(address) = normalise_address(address).ok().filter(|_| is_local) else {
        return Ok(Holder::Same(resolution));
    };
    directory.with_rows(|rows| {
        let Some(account) = former_holder(rows, &address, period)? else { return Ok(Holder::Same(resolution)) };
        Ok(holders::living(rows, account)?
            .map_or(Holder::Removed, |(account, row)| Holder::Moved(account, row.address)))
    })
}

fn former_holder(rows: &dyn Read, address: &str, period: &Range<UnixMillis>) -> Result<Option<AccountId>, ReadError> {
    let (local, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    let in_target = domain_aliases::target(rows, domain)?.map(|target| format!("{local}@{target}"));
    for address in [Some(address.to_owned()), in_target].into_iter().flatten() {
        for name in [address.clone(), view::split_subaddress(&address).0] {
            let first = holders::former(rows, &name, period)?.first().copied();
            if first.is_some() || view::account_id(rows, &name)?.is_some() {
                return Ok(first);
            }
        }
    }
    Ok(None)
}

fn is_mailbox_of(resolution: &Resolution, wanted: AccountId) -> bool {
    matches!(resolution, Resolution::Targets(targets)
        if matches!(**targets, [Target::Account { account, .. }] if account == wanted))
}

fn with_detail(address: String, former: &str) -> String {
    view::with_subaddress(&address, view::split_subaddress(former).1).unwrap_or(address)
}
