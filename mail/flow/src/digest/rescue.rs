//! Moves one message from Junk to the inbox, for the holder of a link or for an administrator. The filter learns from
//! it as from the owner's own move.

use super::link::{Claim, Key};
use super::summary::{Summary, summarise_junk};
use crate::delivery::Delivery;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use mail_api::junk_link::{LinkRefusal, Whereabouts};
use mail_core::accounts::Account;
use mail_junk::spam::SpamFilter;
use mail_mailbox::signals::state::{JUNK, junk_flags};
use mail_mailbox::{Mailboxes, read_group};
use model::mailbox::email::EmailId;
use model::mailbox::name::INBOX;
use model::mailbox::row::{self, MessageRow, SpecialUse};
use model::mailbox::{MailboxCommand, StoreMode, lookup, view};
use model::{AccountId, Flags, Read, ReadError, UidSet};
use protocols_base::store::StoreError;

/// Where an Email is.
enum Found {
    /// With the commands that move it.
    Junk(MessageRow, Vec<MailboxCommand>),
    Inbox(MessageRow),
    Other(Whereabouts),
}

/// What a rescue works with.
#[derive(Clone, Copy)]
pub struct Rescue<'a> {
    pub filter: &'a SpamFilter,
    pub delivery: &'a Delivery,
    pub mailboxes: &'a Mailboxes,
}

impl<'a> Rescue<'a> {
    /// Says where the message of a link is, after moving it if `moves`.
    pub fn follow_link(self, token: &'a str, moves: bool) -> BoxFuture<'a, Result<Whereabouts, LinkRefusal>> {
        Box::pin(async move {
            let claim = Claim::read(token).ok_or(LinkRefusal::Invalid)?;
            let signed = || -> Result<_, LinkRefusal> {
                let key = Key::of(&self.filter.node.directory).map_err(|_| LinkRefusal::Unavailable)?;
                let row =
                    self.filter.node.directory.account_by_id(claim.account).map_err(|_| LinkRefusal::Unavailable)?;
                let is_signed = |created_at| key.as_ref().is_some_and(|key| key.has_signed(token, created_at));
                row.filter(|row| is_signed(row.created_at)).ok_or(LinkRefusal::Invalid)
            };
            // Only a real link may cost a read barrier. Behind it, the account may be gone or disabled (I18).
            signed()?;
            if !self.filter.node.directory.catch_up().await {
                return Err(LinkRefusal::Unavailable);
            }
            let row = Some(signed()?).filter(|row| row.enabled).ok_or(LinkRefusal::Invalid)?;
            if self.filter.node.clock.now() / 1000 > u64::from(claim.until) {
                return Err(LinkRefusal::Expired);
            }
            let owner = Account { id: claim.account, shard: row.shard, address: row.address };
            if claim.route != 0 {
                let route = self
                    .delivery
                    .forwarding()
                    .digest_route(&owner)
                    .boxed()
                    .await
                    .map_err(|_| LinkRefusal::Unavailable)?;
                if route.is_none_or(|route| route.fingerprint() != claim.route) {
                    return Err(LinkRefusal::Invalid);
                }
            }
            let found = if moves {
                self.rescue(&owner, claim.email).await
            } else {
                self.whereabouts(&owner, claim.email).await
            };
            found.map_err(|_| LinkRefusal::Unavailable)
        })
    }

    /// Moves the Email to the inbox if it is in Junk, passes it on, and says where it is then. May be repeated.
    ///
    /// # Errors
    /// As [`Mailboxes::change`], and [`StoreError::NotPermitted`] if the account forwards to a list that refuses it.
    pub fn rescue(self, owner: &'a Account, email: EmailId) -> BoxFuture<'a, Result<Whereabouts, StoreError>> {
        Box::pin(async move {
            let account = owner.id;
            let (row, commands) =
                match read_group(&self.filter.node.cluster, owner.shard, move |from| find(from, account, email)).await?
                {
                    Found::Junk(row, commands) => (row, commands),
                    Found::Inbox(row) => (row, Vec::new()),
                    Found::Other(whereabouts) => return Ok(whereabouts),
                };
            // First, so that a failure leaves it in Junk.
            let (passed_on, moves) = (self.pass_on(owner, row, true).await?, !commands.is_empty());
            for command in commands {
                if let Err(error) = self.mailboxes.change(owner, command).await {
                    // Another request, or expiry, may have been first.
                    match read_group(&self.filter.node.cluster, owner.shard, move |from| find(from, account, email))
                        .await?
                    {
                        Found::Junk(..) => return Err(error),
                        Found::Inbox(..) => break,
                        Found::Other(whereabouts) => return Ok(whereabouts),
                    }
                }
            }
            if moves {
                tracing::info!(account = owner.address, %email, "message moved from Junk to the inbox");
            }
            Ok(passed_on)
        })
    }

    async fn whereabouts(self, owner: &Account, email: EmailId) -> Result<Whereabouts, StoreError> {
        let (cluster, account) = (self.filter.node.cluster.clone(), owner.id);
        let read = read_group(&self.filter.node.cluster, owner.shard, move |from| match find(from, account, email)? {
            Found::Junk(row, ..) => {
                let Summary { from, subject } = summarise_junk(&cluster, &row);
                Ok(Found::Other(Whereabouts::Junk { from, subject }))
            }
            found => Ok(found),
        });
        match read.await? {
            Found::Junk(row, _) | Found::Inbox(row) => self.pass_on(owner, row, false).await,
            Found::Other(whereabouts) => Ok(whereabouts),
        }
    }

    /// Where the message is once it is in the inbox. If `sends` and the account would pass it on, queues it for the
    /// targets that have not got it. Again is no error.
    async fn pass_on(self, owner: &Account, row: MessageRow, sends: bool) -> Result<Whereabouts, StoreError> {
        self.forward_rescued(owner, row, sends).boxed().await.map_err(|reply| {
            tracing::warn!(account = owner.address, %reply, "failed to forward a rescued message");
            if reply.is_permanent() { StoreError::NotPermitted } else { StoreError::Unavailable }
        })
    }
}

/// An Email that is in Junk and not in the inbox, and the commands that move it there.
pub fn way_back(
    from: &dyn Read,
    account: AccountId,
    email: EmailId,
) -> Result<Option<(MessageRow, Vec<MailboxCommand>)>, ReadError> {
    Ok(match find(from, account, email)? {
        Found::Junk(row, commands) => Some((row, commands)),
        Found::Inbox(_) | Found::Other(_) => None,
    })
}

fn find(from: &dyn Read, account: AccountId, email: EmailId) -> Result<Found, ReadError> {
    let (Some(email), Some(inbox)) = (lookup::email(from, account, email)?, view::folder_id(from, account, INBOX)?)
    else {
        return Ok(Found::Other(Whereabouts::Gone));
    };
    // Moving another copy would double it there.
    for at in email.locations.iter().filter(|at| at.folder == inbox) {
        let Some(state) = row::state(from, account, inbox, at.uid)? else { continue };
        if state.flags.contains(Flags::DELETED) {
            continue;
        }
        let Some(message) = row::message(from, account, inbox, at.uid)? else { continue };
        return Ok(Found::Inbox(message));
    }
    let Some(junk) = view::special(from, account, Some(SpecialUse::Junk))? else {
        return Ok(Found::Other(Whereabouts::Elsewhere));
    };
    let Some(at) = email.locations.iter().find(|at| at.folder == junk.id) else {
        return Ok(Found::Other(Whereabouts::Elsewhere));
    };
    let (folder, uids, mut commands) = (at.folder, UidSet::range(at.uid, at.uid), Vec::new());
    let Some(message) = row::message(from, account, folder, at.uid)? else {
        return Ok(Found::Other(Whereabouts::Gone));
    };
    // In the inbox, the next EXPUNGE would remove it for `\Deleted`, and a mail program move it back for `$Junk`.
    let had = row::state(from, account, folder, at.uid)?.map_or(Flags::NONE, |state| state.flags);
    let keywords = junk.row.keywords.iter().enumerate().filter(|(bit, _)| had.has_keyword(*bit));
    let keywords = Vec::from_iter(keywords.map(|(_, name)| name.clone()).filter(|name| junk_flags([name]) == JUNK));
    if had.contains(Flags::DELETED) || !keywords.is_empty() {
        let (uids, mode, flags) = (uids.clone(), StoreMode::Remove, Flags::DELETED);
        commands.push(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None });
    }
    commands.push(MailboxCommand::Copy { account, source: folder, destination: inbox, uids, remove: true });
    Ok(Found::Junk(message, commands))
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::mailbox::Rules;

    #[test]
    fn a_rescued_message_loses_only_its_junk_keywords() {
        let mut sample = Sample::by(Rules::Format5);
        sample.append("Junk", &["good"]);
        let account = sample.account;
        let folder = view::folder_id(sample.rows(), account, "Junk").unwrap().unwrap();
        let (uids, mode, flags) = (UidSet::range(1, 1), StoreMode::Add, Flags::NONE);
        let keywords = ["$Junk", "JUNK", "Work"].map(str::to_owned).to_vec();
        sample.apply(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None });
        let email = EmailId::of(&row::message(sample.rows(), account, folder, 1).unwrap().unwrap().hash);
        let Found::Junk(_, commands) = find(sample.rows(), account, email).unwrap() else { panic!("not in Junk") };
        for command in commands {
            sample.apply(command);
        }
        let inbox = view::folder_by_name(sample.rows(), account, INBOX).unwrap().unwrap();
        let flags = row::state(sample.rows(), account, inbox.id, 1).unwrap().unwrap().flags;
        let kept = inbox.row.keywords.iter().enumerate().filter(|(bit, _)| flags.has_keyword(*bit));
        assert_eq!(Vec::from_iter(kept.map(|(_, name)| name.to_lowercase())), ["work"]);
        assert!(matches!(find(sample.rows(), account, email).unwrap(), Found::Inbox(_)));
    }
}
