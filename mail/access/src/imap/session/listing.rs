//! LIST and STATUS of a session: the user's mailboxes, and those that others share with the user.

use super::access::{Needs, Place, SEE_METADATA};
use super::{Answer, MailboxSession, unreadable};
use crate::imap::reading::{self, Freshness};
use crate::imap::reads::{Annotations, Listing, Owners, Statuses};
use crate::imap::shared_watch::Sharers;
use crate::imap::sharing::{groups_or_stale, merged, shared_with, shown_id};
use crate::limits::SHARING_OWNERS_MAX;
use mail_core::accounts::Account;
use mail_core::delegation::Target;
use mail_mailbox::seen::Guest;
use model::AccountId;
use protocols_base::store::StoreError;
use protocols_imap::store::{MailboxInfo, MailboxStatus, Reply, Rights, StatusWant};
use std::collections::BTreeSet;

impl MailboxSession {
    pub(super) async fn list(&mut self) -> Answer {
        let (own, owners) = self.read_or_stale(Listing).await?;
        let others = self.shared(owners).await?;
        Ok(Reply::Mailboxes(merged(own, others)))
    }

    async fn shared(&mut self, hinted: Vec<AccountId>) -> Result<Vec<MailboxInfo>, StoreError> {
        let user = self.user()?;
        let (groups, has_old_groups) = groups_or_stale(&self.mailboxes, user.id, self.behind.patience()).await?;
        let owners = self.sharers(hinted, &groups)?;
        if owners.is_empty() {
            return Ok(Vec::new());
        }
        // Their shards may have a leader when the user's has none.
        let patience = self.behind.patience().unwrap_or_default();
        let (others, stale) = shared_with(&self.mailboxes, (user.id, groups), owners, patience).await;
        if stale || has_old_groups {
            self.behind.note_stale_sharers();
        }
        Ok(others)
    }

    /// The accounts that may share mailboxes with the user.
    fn sharers(&self, hinted: Vec<AccountId>, groups: &BTreeSet<String>) -> Result<Vec<Account>, StoreError> {
        let user = self.user()?.id;
        let mut ids = self.mailboxes.owners_for(user, groups, SHARING_OWNERS_MAX).map_err(unreadable)?;
        for owner in hinted {
            if self.mailboxes.may_share(owner, user).map_err(unreadable)? {
                ids.insert(owner);
            }
        }
        ids.remove(&user);
        let mut owners = Vec::with_capacity(ids.len());
        for id in ids {
            owners.extend(self.identities.by_id(id).map_err(unreadable)?);
        }
        Ok(owners)
    }

    /// Whose mailboxes NOTIFY follows besides the user's.
    pub(super) async fn watched_sharers(&self) -> Result<Sharers, StoreError> {
        let user = self.user()?.id;
        let hinted = self.read(Owners).await?;
        let groups = self.mailboxes.groups_of(user).await?;
        let owners = self.sharers(hinted, &groups)?;
        Ok(Sharers { groups, owners })
    }

    /// Counts of mailboxes, `None` where there is none or the user may not have them.
    pub(super) async fn statuses(&mut self, names: Vec<String>, want: StatusWant) -> Answer {
        let (user, places) = (self.user()?.id, self.places(&names, Needs::all(Rights::READ)).await?);
        if let [Err(refusal)] = places.as_slice() {
            return Err(*refusal);
        }
        if let Some(last) = places.iter().flatten().next_back() {
            self.owner = Some(last.owner.clone());
        }
        let combine = move |owner: AccountId, names: Vec<String>| Statuses { names, want, guest: guest(user, owner) };
        let freshness = Freshness::OrStale(self.behind.patience());
        let (found, stale) = reading::by_account(&self.mailboxes, freshness, admitted(&places), combine).await?;
        if found.iter().any(Option::is_some) {
            self.behind.note_rows(stale);
        }
        if stale && found.contains(&Some(None)) {
            return Err(StoreError::Unavailable);
        }
        let mut all = Vec::with_capacity(found.len());
        for (place, status) in places.into_iter().zip(found) {
            let other = place.ok().map(|place| place.owner.id).filter(|owner| *owner != user);
            all.push(status.flatten().map(|status| MailboxStatus {
                folder: other.map_or(status.folder, |owner| shown_id(owner, status.folder)),
                ..status
            }));
        }
        Ok(Reply::Statuses(all))
    }

    /// Some entries of several mailboxes, `None` where there is none or the user may not have them.
    pub(super) async fn metadata_of(&self, names: Vec<String>, entries: Vec<String>) -> Answer {
        let (user, places) = (self.user()?.id, self.places(&names, SEE_METADATA).await?);
        let combine = move |owner: AccountId, names: Vec<String>| Annotations {
            names,
            entries: entries.clone(),
            guest: guest(user, owner),
        };
        let (found, _) = reading::by_account(&self.mailboxes, Freshness::CURRENT, admitted(&places), combine).await?;
        Ok(Reply::MetadataOf(found.into_iter().map(Option::flatten).collect()))
    }
}

fn guest(user: AccountId, owner: AccountId) -> Option<Guest> {
    (user != owner).then_some(Guest(user))
}

/// The owner and the owner's name of each mailbox that was not refused.
fn admitted(places: &[Result<Place, StoreError>]) -> Vec<Option<(Target, String)>> {
    let named = |place: &Place| (Target::from(&*place.owner), place.name.clone());
    places.iter().map(|place| place.as_ref().ok().map(named)).collect()
}
