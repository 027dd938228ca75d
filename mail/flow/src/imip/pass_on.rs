//! Shows a reply that the organiser has received in the copies of the other local attendees. It runs in the background
//! and may fail: the organiser's next update carries all answers.

use super::Calendars;
use crate::dav::{account_at, in_directory, person, transact};
use crate::limits::dav::PASSED_ON_COPIES_MAX;
use cluster::runtime::spawn;
use futures::FutureExt as _;
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use model::AccountId;
use model::directory::tenants::accounts_may_share;
use protocols_dav::schedule::{self, StatusUpdate};
use protocols_dav::{Error, Person, Store};
use protocols_ical::limits::ical::ATTENDEES_PER_INSTANCE_MAX;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

impl Calendars {
    /// Returns at once.
    pub(super) fn pass_on(self: &Arc<Self>, organizer: AccountId, update: StatusUpdate) {
        let Ok(permit) = Arc::clone(&self.passing_on).try_acquire_owned() else {
            tracing::warn!("too many replies at once: one is not passed on to the other attendees");
            return;
        };
        let calendars = Arc::clone(self);
        spawn(async move {
            let _permit = permit;
            if let Err(error) = calendars.update_copies(organizer, Arc::new(update)).boxed().await {
                tracing::warn!(%error, "failed to pass a reply on to the other attendees");
            }
        });
    }

    /// One failure does not stop the others; the last is returned.
    async fn update_copies(&self, organizer: AccountId, update: Arc<StatusUpdate>) -> Result<(), Error> {
        let named = Arc::clone(&update);
        let look = move |directory: &Directory| local_attendees(directory, organizer, &named.attendees);
        let attendees = in_directory(&self.directory, look).await?;
        let (mut unavailable, mut result) = (BTreeSet::new(), Ok(()));
        for (account, attendee) in attendees {
            if unavailable.contains(&account.shard) {
                continue;
            }
            let (update, now) = (Arc::clone(&update), self.mailboxes.proposer.clock.now());
            let plan = move |store: &dyn Store| schedule::pass_on(store, &attendee, &update, now).map(|it| (it, ()));
            if let Err(error) = transact(&self.mailboxes, &account, plan).await {
                unavailable.extend(matches!(error, Error::Unavailable).then_some(account.shard));
                result = Err(error);
            }
        }
        result
    }
}

/// Those of another tenant learn no more than attendees on another server.
fn local_attendees(
    directory: &Directory,
    organizer: AccountId,
    addresses: &[String],
) -> Result<Vec<(Account, Person)>, Error> {
    let mut found = BTreeMap::new();
    for address in addresses.iter().take(ATTENDEES_PER_INSTANCE_MAX) {
        if found.len() < PASSED_ON_COPIES_MAX
            && let Some((id, row)) = account_at(directory, address)?
            && directory.with_rows(|rows| accounts_may_share(rows, organizer, id))?
        {
            let account = Account::of(id, row);
            let attendee = person(directory, &account)?;
            found.insert(id, (account, attendee));
        }
    }
    Ok(found.into_values().collect())
}
