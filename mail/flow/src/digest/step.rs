//! What a shard's leader does for the digests of its accounts, except delivering them.

use super::letter::{self, Entry};
use super::link::{Claim, Key};
use super::summary::{is_doubtful_junk, summarise_junk};
use mail_api::junk_link::FOLDER;
use mail_core::accounts::Proposer;
use mail_core::ids;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::ledger::{Junk, Ledger, Receipt, Sending, unconfirmed_id};
use model::directory::forward;
use model::mailbox::deliver::{has_delivered, is_filtered};
use model::mailbox::email::EmailId;
use model::mailbox::object::ObjectResult;
use model::mailbox::row::SpecialUse;
use model::mailbox::{lookup, view};
use model::{AccountId, GroupId, MessageId, Read, ReadError, Reply};
use protocols::imap::store::StoreError;

/// The accounts for which [`advance_digest`] may have work.
pub async fn accounts_for_digest(spam: &SpamFilter, shard: GroupId) -> Result<Vec<AccountId>, StoreError> {
    let Some(removals) = spam.digest_removals() else { return Ok(Vec::new()) };
    let (filter, now) = (spam.clone(), spam.clock.now());
    let search = spam.read_shard(shard, move |from| {
        let mut found = Vec::new();
        for (account, _) in lookup::accounts(from, None, usize::MAX)? {
            let Some((folder, _)) = &filter.watched_junk(from, account, &removals)? else { continue };
            let (ledger, _) = Ledger::read(from, account, folder)?;
            if ledger.has_work(&Junk { from, account, folder, now })
                || (ledger.has_listed() && (ledger.route != 0 || may_have_left(&filter, from, account)?))
            {
                found.push(account);
            }
        }
        Ok(found)
    });
    search.await
}

/// Whether the account is disabled, or its digests may go elsewhere than to its inbox.
fn may_have_left(spam: &SpamFilter, from: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
    let forward = spam.directory.with_rows(|rows| forward::of(rows, account))?;
    Ok(forward.is_some_and(|it| !it.keeps_copy) || spam.is_disabled(account)? || is_filtered(from, account)?)
}

/// Brings the account's ledger up to date. Returns the digest that must be delivered; the next call records that.
/// `route` is the fingerprint of the targets that get its digests now.
pub async fn advance_digest(
    spam: &SpamFilter,
    shard: GroupId,
    account: AccountId,
    route: u64,
) -> Result<Option<Sending>, StoreError> {
    let (Some(removals), Some(now)) = (spam.digest_removals(), spam.clock.trusted_now()) else { return Ok(None) };
    let (filter, id) = (spam.clone(), ids::operation(now));
    let planned = spam.read_shard(shard, move |from| {
        let Some((folder, periods)) = &filter.watched_junk(from, account, &removals)? else {
            return Ok((None, None));
        };
        // The doubtful mail of a disabled account waits.
        let is_reachable = filter.directory.account_by_id(account)?.is_some_and(|row| row.enabled);
        let (junk, (before, changed)) = (Junk { from, account, folder, now }, Ledger::read(from, account, folder)?);
        let mut ledger = before.clone();
        ledger.settle(&junk, is_reachable)?;
        ledger.reroute(folder, route);
        if filter.is_disabled(account)? {
            ledger.start_over(folder);
        }
        ledger.examine(&junk, &|row| is_doubtful_junk(&filter, account, row))?;
        if is_reachable {
            ledger.begin(&junk, *periods, id)?;
        }
        let command = (ledger != before).then(|| ledger.store(account, changed));
        Ok((command, ledger.sending))
    });
    let (command, sending) = planned.await?;
    let Some(command) = command else { return Ok(sending) };
    let proposer = Proposer { cluster: spam.cluster.clone(), clock: spam.clock.clone() };
    match proposer.propose(shard, command).await {
        Ok(Reply::Objects { results, .. }) if results == [ObjectResult::Done] => Ok(sending),
        // Another leader was first, or the account is being removed.
        Ok(_) | Err(StoreError::Stale | StoreError::NonExistent | StoreError::NotPermitted) => Ok(None),
        Err(error) => Err(error),
    }
}

/// The digests that have been begun and may still be confirmed, with what is recorded of each.
pub async fn awaited_digests(
    spam: &SpamFilter,
    shard: GroupId,
    account: AccountId,
) -> Result<Vec<(MessageId, Receipt)>, StoreError> {
    let read = spam.read_shard(shard, move |from| {
        let Some(junk) = view::special(from, account, Some(SpecialUse::Junk))? else { return Ok(Vec::new()) };
        let (ledger, _) = Ledger::read(from, account, &junk)?;
        let mut awaited =
            Vec::from_iter(ledger.listed.iter().filter_map(|it| Some((it.awaited?, Receipt::Unconfirmed))));
        if let Some(Sending { id, .. }) = ledger.sending {
            let has_arrived = has_delivered(from, unconfirmed_id(id), account)?;
            awaited.push((id, if has_arrived { Receipt::Unconfirmed } else { Receipt::Missing }));
        }
        Ok(awaited)
    });
    read.await
}

/// The message; `None` when nothing is left to list. `site` is the origin of the links.
pub async fn write_digest(
    spam: &SpamFilter,
    (shard, account): (GroupId, AccountId),
    sending: Sending,
    site: Option<String>,
    route: u64,
) -> Result<Option<String>, StoreError> {
    let Some(removals) = spam.digest_removals() else { return Ok(None) };
    let (filter, now) = (spam.clone(), spam.clock.now());
    let written = spam.read_shard(shard, move |from| {
        let Some(owner) = filter.directory.account_by_id(account)? else { return Ok(None) };
        let Some((junk, periods)) = filter.watched_junk(from, account, &removals)? else { return Ok(None) };
        // The UIDs mean nothing in another folder.
        if Ledger::read(from, account, &junk)?.0.sending.as_ref() != Some(&sending) {
            return Ok(None);
        }
        let until = u32::try_from(now.saturating_add(periods.link_ms) / 1000).unwrap_or(u32::MAX);
        let (signer, mut entries) = (site.zip(Key::of(&filter.directory)?), Vec::new());
        view::messages_of(from, account, junk.id, &sending.uids, &mut |_, row| {
            let email = EmailId::of(&row.hash);
            let token = |key: &Key| key.token(Claim { account, email, until, route }, owner.created_at);
            let link = signer.as_ref().map(|(site, key)| format!("{site}{FOLDER}{}", token(key)));
            entries.push(Entry {
                summary: summarise_junk(&filter.cluster, &row),
                received: row.internal_date,
                email,
                link,
            });
            Ok(())
        })?;
        let kept_until = now.saturating_add(sending.notice_ms);
        Ok((!entries.is_empty()).then(|| letter::write(&owner.address, &sending, &entries, kept_until)))
    });
    written.await
}
