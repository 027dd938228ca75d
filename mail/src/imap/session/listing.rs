//! LIST and STATUS of a session: the user's mailboxes, and those that others share with the user.

use super::access::{Needs, SEE_METADATA};
use super::{Answer, MailboxSession, unreadable, views};
use crate::limits::SHARING_OWNERS_MAX;
use crate::mailbox::metadata::annotations;
use crate::mailbox::seen::Guest;
use model::mailbox::sharing::owners;
use model::{AccountId, Read};
use protocols::imap::mailbox_name::of_other_user;
use protocols::imap::store::{MailboxInfo, MailboxStatus, Metadata, Reply, Rights, StatusWant, StoreError};
use std::collections::BTreeSet;

impl MailboxSession {
    pub(super) async fn list(&mut self) -> Answer {
        let look = |from: &dyn Read, account| {
            Ok((views::mailboxes(from, account)?, owners(from, account, SHARING_OWNERS_MAX)?))
        };
        let (own, owners) = self.read_or_stale(look).await?;
        let others = self.shared(owners).await?;
        Ok(Reply::Mailboxes(merged(own, others)))
    }

    async fn shared(&mut self, hinted: Vec<AccountId>) -> Result<Vec<MailboxInfo>, StoreError> {
        let user = self.user()?;
        let (groups, has_old_groups) = self.mailboxes.groups_or_stale(user.id, self.behind.patience()).await?;
        let mut ids = self.mailboxes.owners_for(&groups, SHARING_OWNERS_MAX).map_err(unreadable)?;
        ids.extend(hinted);
        ids.remove(&user.id);
        let mut owners = Vec::with_capacity(ids.len());
        for id in ids {
            owners.extend(self.identities.by_id(id).map_err(unreadable)?);
        }
        if owners.is_empty() {
            return Ok(Vec::new());
        }
        let (others, stale) = self.mailboxes.shared_with((user.id, groups), owners, self.behind.patience()).await;
        if stale || has_old_groups {
            self.behind.note_rows(true);
        }
        Ok(others)
    }

    /// Counts of mailboxes, `None` where there is none or the user may not have them.
    pub(super) async fn statuses(&mut self, names: Vec<String>, want: StatusWant) -> Answer {
        if !names.iter().any(|name| of_other_user(name).is_some()) {
            return self.own_statuses(names, want).await.map(Reply::Statuses);
        }
        let (is_single, mut all) = (names.len() == 1, Vec::with_capacity(names.len()));
        for name in names {
            let place = match self.place(&name, Needs::all(Rights::READ)).await {
                Ok(place) => place,
                Err(StoreError::NotPermitted | StoreError::NonExistent) if !is_single => {
                    all.push(None);
                    continue;
                }
                Err(error) => return Err(error),
            };
            self.owner = Some(place.owner);
            let statuses = self.own_statuses(vec![place.name], want).await?;
            all.extend(statuses.into_iter().map(|status| status.map(|status| self.shown_status(status))));
        }
        Ok(Reply::Statuses(all))
    }

    /// Some entries of several mailboxes, `None` where there is none or the user may not have them.
    pub(super) async fn metadata_of(&self, names: Vec<String>, entries: &[String]) -> Answer {
        let own = names.clone();
        let look =
            move |from: &dyn Read, account| own.iter().map(|name| annotations(from, account, Some(name))).collect();
        let mut all: Vec<Option<Metadata>> = self.read(look).await?;
        for (name, found) in names.iter().zip(&mut all) {
            if of_other_user(name).is_some() {
                *found = match self.metadata_as_guest(name).await {
                    Err(StoreError::NotPermitted | StoreError::NonExistent) => None,
                    read => Some(read?),
                };
            }
            if let Some(metadata) = found {
                metadata.retain(|entry, _| entries.contains(entry));
            }
        }
        Ok(Reply::MetadataOf(all))
    }

    async fn metadata_as_guest(&self, name: &str) -> Result<Metadata, StoreError> {
        let place = self.place(name, SEE_METADATA).await?;
        self.mailboxes.metadata(&place.owner, Some(Guest(self.user()?.id)), Some(place.name)).await
    }

    fn shown_status(&self, status: MailboxStatus) -> MailboxStatus {
        MailboxStatus { folder: self.shown(status.folder), ..status }
    }

    async fn own_statuses(
        &mut self,
        names: Vec<String>,
        want: StatusWant,
    ) -> Result<Vec<Option<MailboxStatus>>, StoreError> {
        let guest = self.guest();
        let look = move |from: &dyn Read, account| {
            let statuses = views::statuses(from, account, &names, want)?.into_iter();
            let seen = |status| match guest {
                Some(guest) => guest.status(from, account, status),
                None => Ok(status),
            };
            statuses.map(|status| status.map(seen).transpose()).collect::<Result<Vec<_>, _>>()
        };
        let statuses = self.read_or_stale(look).await?;
        if statuses.contains(&None) && self.behind.has_old_rows() {
            return Err(StoreError::Unavailable);
        }
        Ok(statuses)
    }
}

/// The user's mailboxes with those of others, which may be subscribed to by their names.
fn merged(own: Vec<MailboxInfo>, others: Vec<MailboxInfo>) -> Vec<MailboxInfo> {
    let (foreign, mut all): (Vec<_>, Vec<_>) = own.into_iter().partition(|info| of_other_user(&info.name).is_some());
    let mut subscribed: BTreeSet<String> =
        foreign.into_iter().filter(|info| info.subscribed).map(|info| info.name).collect();
    all.extend(others.into_iter().map(|info| MailboxInfo { subscribed: subscribed.remove(&info.name), ..info }));
    let gone = |name| MailboxInfo { rights: Rights::NONE, ..views::subscribed_name(name) };
    all.extend(subscribed.into_iter().map(gone));
    all
}
