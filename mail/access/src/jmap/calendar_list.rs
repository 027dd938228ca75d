//! Lists the accounts that share calendars with a user, for the session and for push. As [`super::shared_list`], it
//! grants nothing and makes do with old rows.

use super::shared_list::{Freshness, hints, mail_sharers, read_for_list};
use super::sharing::find_account;
use crate::dav_service::access;
use crate::limits::SHARING_OWNERS_MAX;
use futures::future::{join, join_all};
use mail_core::accounts::Account;
use mail_core::delegation::{Call, Target};
use mail_core::directory::Directory;
use mail_core::quota::read_directory;
use mail_mailbox::sharing::DAV_HINTS;
use mail_mailbox::{Mailboxes, broken};
use model::directory::groups;
use model::mailbox::sharing::Grantee;
use model::{AccountId, GroupId, Read, ReadError};
use protocols_base::store::StoreError;
use protocols_dav::{Rights, Service, collection};
use protocols_jmap::calendar_states::CalendarStates;
use protocols_jmap::calendars::takes_events;
use protocols_jmap::session::{Shared, SharedAccount};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// An account that has shared a collection with the user at some time.
pub(super) struct Candidate {
    pub owner: Account,
    pub sharing: Sharing,
}

/// What an account shares with the user now.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Sharing {
    Calendars {
        states: CalendarStates,
        is_read_only: bool,
    },
    Nothing,
    /// Its rows cannot be read, or are stale.
    Unknown,
}

/// What each of some owners in one shard shares with a user.
#[derive(Serialize, Deserialize)]
pub(super) struct ListCalendarSharers {
    shard: GroupId,
    owners: Vec<AccountId>,
    user: AccountId,
    access: Vec<Grantee>,
    freshness: Freshness,
}

impl Candidate {
    /// A client takes a missing account for revoked, so one that cannot be read now is kept.
    fn listed(self) -> Option<SharedAccount> {
        let is_read_only = match self.sharing {
            Sharing::Calendars { is_read_only, .. } => is_read_only,
            Sharing::Unknown => false,
            Sharing::Nothing => return None,
        };
        Some(SharedAccount { id: self.owner.id, address: self.owner.address, is_read_only })
    }
}

/// The accounts of the session resource. Every request needs them for its state.
pub(super) async fn session_accounts(
    mailboxes: &Mailboxes,
    user: &Account,
    directory: &Directory,
    freshness: Freshness,
) -> Result<Shared, StoreError> {
    let hints = hints(mailboxes, user, freshness).await?;
    let owners = calendar_owners(mailboxes, user.id, hints.calendars)?;
    let mail = mail_sharers(mailboxes, user.id, directory, hints.mail, freshness);
    let (mail, candidates) = join(mail, shared_calendars(mailboxes, user.id, directory, owners, freshness)).await;
    Ok(Shared { mail: mail?, calendars: candidates?.into_iter().filter_map(Candidate::listed).collect() })
}

/// All candidates, by id.
pub(super) async fn calendar_sharers(
    mailboxes: &Mailboxes,
    user: &Account,
    directory: &Directory,
    freshness: Freshness,
) -> Result<Vec<Candidate>, StoreError> {
    let hints = hints(mailboxes, user, freshness).await?;
    let owners = calendar_owners(mailboxes, user.id, hints.calendars)?;
    shared_calendars(mailboxes, user.id, directory, owners, freshness).await
}

/// `hinted`, and those that have shared with a group of the user.
fn calendar_owners(
    mailboxes: &Mailboxes,
    user: AccountId,
    hinted: Vec<AccountId>,
) -> Result<BTreeSet<AccountId>, StoreError> {
    let owners = mailboxes.hinted_owners(&DAV_HINTS, user, &local_groups(mailboxes, user)?, SHARING_OWNERS_MAX);
    let mut owners = owners.map_err(|error| broken(&error))?;
    owners.extend(hinted);
    Ok(owners)
}

/// Those of `owners` that exist in the user's tenant, by id.
pub(super) async fn shared_calendars(
    mailboxes: &Mailboxes,
    user: AccountId,
    directory: &Directory,
    owners: BTreeSet<AccountId>,
    freshness: Freshness,
) -> Result<Vec<Candidate>, StoreError> {
    let mut by_shard = BTreeMap::<GroupId, Vec<Account>>::new();
    for owner in owners {
        if owner != user && mailboxes.may_share(owner, user).map_err(|error| broken(&error))? {
            match find_account(directory, owner) {
                Ok(owner) => by_shard.entry(owner.shard).or_default().push(owner),
                Err(StoreError::NonExistent) => {}
                Err(error) => return Err(error),
            }
        }
    }
    let (access, mut reads) = (access(user, &local_groups(mailboxes, user)?), Vec::new());
    for (&shard, owners) in &by_shard {
        let owners = owners.iter().map(|owner| owner.id).collect();
        let call = ListCalendarSharers { shard, owners, user, access: access.clone(), freshness };
        reads.push(mailboxes.delegator.call(Target { shard, account: user }, call, mailboxes));
    }
    let (results, mut all) = (join_all(reads).await, Vec::new());
    for (owners, read) in by_shard.into_values().zip(results) {
        let found = read.unwrap_or_else(|_| vec![Sharing::Unknown; owners.len()]);
        all.extend(owners.into_iter().zip(found).map(|(owner, sharing)| Candidate { owner, sharing }));
    }
    all.sort_by_key(|candidate| candidate.owner.id);
    Ok(all)
}

fn local_groups(mailboxes: &Mailboxes, user: AccountId) -> Result<BTreeSet<String>, StoreError> {
    let groups = read_directory(&mailboxes.proposer.cluster).and_then(|rows| groups::groups_of(&rows, user));
    groups.map_err(|error| broken(&error))
}

impl Call for ListCalendarSharers {
    const KIND: &'static str = "jmap.calendar-sharers";
    type Context = Mailboxes;
    type Answer = Vec<Sharing>;

    async fn run(self, mailboxes: Mailboxes) -> Result<Vec<Sharing>, StoreError> {
        let ListCalendarSharers { shard, owners, user, access, freshness } = self;
        let directory = mailboxes.clone();
        let reading = read_for_list(&mailboxes, shard, freshness, move |from, is_stale| {
            let found = owners
                .into_iter()
                .map(|owner| sharing_of(from, is_stale, owner, user, &directory.grantees_at(owner, user, &access)?));
            found.collect::<Result<Vec<Sharing>, ReadError>>()
        });
        reading.await
    }
}

fn sharing_of(
    from: &dyn Read,
    is_stale: bool,
    owner: AccountId,
    user: AccountId,
    access: &[Grantee],
) -> Result<Sharing, ReadError> {
    let readable = collection::shared(from, owner, Service::Calendars, user, access);
    let mut readable = readable.map_err(|error| ReadError(error.to_string()))?;
    readable.retain(takes_events);
    if readable.is_empty() {
        return Ok(if is_stale { Sharing::Unknown } else { Sharing::Nothing });
    }
    let is_read_only = readable.iter().all(|calendar| calendar.rights < Rights::Write);
    Ok(Sharing::Calendars { states: CalendarStates::of_guest(&readable), is_read_only })
}
