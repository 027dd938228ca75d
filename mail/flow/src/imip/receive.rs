//! Applies an arriving scheduling message to one account. This precedes the mail's own entry, so a retry repeats it.

use super::failure::Failure;
use super::{Calendars, Outcome, Scheduling};
use crate::dav::{person, transact};
use crate::limits::dav::SCHEDULING_TRIES_MAX;
use mail_core::accounts::Account;
use mail_core::directory::Resolution;
use mail_core::optional::Step;
use model::mailbox::deliver::has_delivered;
use model::mailbox::name::is_within;
use model::mailbox::row::SpecialUse;
use model::mailbox::view;
use model::{ReadError, directory};
use protocols_base::store::StoreError;
use protocols_dav::schedule::{self, Arrival, Reason, Received, StatusUpdate};
use protocols_dav::{Error, Plan, Store};
use protocols_ical::itip::{Incoming, Method, members};
use std::sync::Arc;

/// An account that keeps the mail, which is not spam by its verdict.
#[derive(Clone)]
pub struct Recipient {
    pub account: Account,
    /// The names of those that get a copy.
    pub folders: Vec<String>,
    /// The addresses by which the mail has come, in lower case.
    pub addressed: Vec<String>,
}

type Planned = (Plan, (Outcome, Option<StatusUpdate>));

impl Calendars {
    /// # Errors
    /// While the account's shard is unavailable, and for a bounded time after another temporary failure (I16).
    pub async fn receive(
        self: &Arc<Self>,
        message: &Arc<Scheduling>,
        recipient: &Recipient,
    ) -> Result<Outcome, StoreError> {
        if message.author.is_none() {
            return Ok(Outcome::Ignored(Reason::NotAuthenticated));
        }
        let (account, mut tries) = (&recipient.account, 0);
        let error = loop {
            let (calendars, message, recipient) = (Arc::clone(self), Arc::clone(message), recipient.clone());
            let plan = move |store: &dyn Store| calendars.plan_arrival(store, &message, &recipient);
            match transact(&self.mailboxes, account, plan).await {
                Ok((outcome, others)) => {
                    others.into_iter().for_each(|update| self.pass_on(account.id, update));
                    return Ok(outcome);
                }
                Err(error) if Failure::of(&error) == Failure::Full => return Ok(Outcome::Ignored(Reason::Full)),
                // A new leader may take the mail a moment later, and the calendar would never learn of it.
                Err(Error::Unavailable) => {
                    self.mailboxes.view(account.shard).await?;
                    tries += 1;
                    if tries == SCHEDULING_TRIES_MAX {
                        break Error::Unavailable;
                    }
                }
                Err(error) => break error,
            }
        };
        let (calendar, now) = (message.calendar.as_deref().unwrap_or_default(), self.mailboxes.proposer.clock.now());
        if Failure::of(&error) == Failure::Temporary && self.deferrals.allows(calendar, now) {
            return Err(StoreError::Unavailable);
        }
        Step::Scheduling.report_failure(message.id, error);
        Ok(Outcome::Failed)
    }

    /// See [`Arrival::lists`]. A reply names its list, which anyone could write.
    fn lists(&self, calendar: &str, addressed: &[String], author: &[String]) -> Result<Vec<String>, ReadError> {
        let Some(reply) = Incoming::parse(calendar.as_bytes()).ok().filter(|it| it.method == Method::Reply) else {
            return self.lists_among(addressed);
        };
        let named = reply.respondent().and_then(|member| members::list_of(&reply.object, &member));

        let mut lists = Vec::new();
        for list in self.lists_among(named.as_slice())? {
            if let Resolution::Targets(members) = self.directory.resolve(&list)?
                && members.iter().any(|member| author.iter().any(|own| own.eq_ignore_ascii_case(member.address())))
            {
                lists.push(list);
            }
        }
        Ok(lists)
    }

    /// A mask is no list: an answer from the account's own address would tell whose it is.
    fn lists_among(&self, addresses: &[String]) -> Result<Vec<String>, ReadError> {
        self.directory.with_rows(|rows| {
            let mut lists = Vec::new();
            for address in addresses {
                if let Some((name, _)) = directory::view::named_by(rows, address)?
                    && directory::view::alias(rows, &name)?.is_some()
                {
                    lists.push(address.clone());
                }
            }
            Ok(lists)
        })
    }

    fn plan_arrival(&self, store: &dyn Store, message: &Scheduling, recipient: &Recipient) -> Result<Planned, Error> {
        let (rows, account) = (store.rows(), recipient.account.id);
        let unchanged = |outcome: Outcome| -> Result<Planned, Error> { Ok((Plan::default(), (outcome, None))) };
        let Some(author) = &message.author else { return unchanged(Outcome::Ignored(Reason::NotAuthenticated)) };
        let Some(calendar) = &message.calendar else { return unchanged(Outcome::Ignored(Reason::Full)) };
        if has_delivered(rows, message.id, account)? || has_delivered(rows, message.record, account)? {
            return unchanged(Outcome::DeliveredBefore);
        }
        let folders = view::folders(rows, account)?;
        let roles = Vec::from_iter(folders.iter().map(|folder| (folder.row.name.as_str(), folder.row.special_use)));
        if recipient.folders.iter().all(|folder| is_thrown_away(folder, &roles)) {
            return unchanged(Outcome::Junk);
        }
        let arrival = Arrival {
            recipient: person(&self.directory, &recipient.account)?,
            sender: author.addresses.clone(),
            is_known: author.is_known((&self.directory, &self.contacts), rows, account)?,
            lists: self.lists(calendar, &recipient.addressed, &author.addresses)?,
            now: self.mailboxes.proposer.clock.now(),
        };
        match schedule::receive(store, &arrival, calendar.as_bytes())? {
            Received::Applied { plan, others } => {
                let outcome = Outcome::of(&plan);
                Ok((plan, (outcome, others)))
            }
            Received::Ignored(reason) => unchanged(Outcome::Ignored(reason)),
        }
    }
}

/// Whether a folder is Junk or Trash, or below one. Mail programs make some of these without a role.
fn is_thrown_away(folder: &str, roles: &[(&str, Option<SpecialUse>)]) -> bool {
    roles.iter().any(|(name, role)| {
        matches!(role.or_else(|| SpecialUse::named(name)), Some(SpecialUse::Junk | SpecialUse::Trash))
            && is_within(folder, name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn junk_and_trash_are_known_by_role_or_name_and_include_their_children() {
        let roles = [("INBOX", None), ("Werbung", Some(SpecialUse::Junk)), ("Trash", None), ("Trashy", None)];
        for (folder, expected) in [("INBOX", false), ("Werbung", true), ("Trash/Old", true), ("Trashy", false)] {
            assert_eq!(is_thrown_away(folder, &roles), expected, "{folder}");
        }
    }
}
