//! One push subscription on the leader of its shard: the verification code once, then StateChange objects, until it expires or the
//! push service does not know it any more.

use super::{PushMessage, Pushed, Pusher, Urgency};
use crate::jmap::state_watch::follow_states;
use crate::limits::push::{
    PUSH_CREDENTIAL_LOOK_INTERVAL, PUSH_GATHER, PUSH_INTERVAL, PUSH_LOOK_AGAIN_WAIT, PUSH_RETRY_FIRST,
    PUSH_RETRY_LONGEST, VERIFICATION_TRIES_MAX,
};
use cluster::runtime::Doubling;
use cluster::runtime::sleep;
use mail_core::accounts::Account;
use mail_logins::auth::passwords::credential;
use model::directory::view;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::name::INBOX;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::mailbox::row::FolderRow;
use model::mailbox::view::folder_by_name;
use model::{ModSeq, Reply};
use protocols_jmap::push::{States, state_change};
use protocols_jmap::push_subscription::PushSubscription;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;

/// A type that changes when Emails arrive (RFC 8621 section 1.5).
const ARRIVALS: &str = "EmailDelivery";
/// Among the types, it limits pushes to arrivals in the inbox. Browsers penalise a push that shows no notification.
const INBOX_ONLY: &str = "InboxOnly";
/// Characters of a topic (RFC 8030 section 5.4).
const TOPIC_CHARACTERS: usize = 32;

/// A subscription as its row has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Kept {
    /// Its value.
    pub subscription: PushSubscription,
    /// MODSEQ of its latest change.
    pub changed: ModSeq,
}

/// See the module.
#[derive(Clone)]
pub struct Subscriber {
    pusher: Arc<Pusher>,
    owner: Account,
    id: String,
    latest: watch::Receiver<Kept>,
}

/// The subscription is to be destroyed.
struct Over;

/// Whether an account is sent push messages for a subscription.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Standing {
    Served,
    /// The account is disabled, or the node cannot read it now.
    Disabled,
    /// The credential with which the subscription was made does not log in any more (RFC 8620 section 7.2).
    Revoked,
    /// There is no such account any more.
    Removed,
}

impl Subscriber {
    /// `latest` follows the subscription's row.
    pub fn new(pusher: Arc<Pusher>, owner: Account, id: String, latest: watch::Receiver<Kept>) -> Subscriber {
        Subscriber { pusher, owner, id, latest }
    }

    /// Serves it until it is over, and destroys it then. `has_missed`: its client may have missed changes.
    pub async fn run(self, has_missed: bool) {
        let Over = tokio::select! {
            biased;
            over = self.expired() => over,
            over = self.serve(has_missed) => over,
        };
        tracing::info!(account = self.owner.address, id = self.id, "push subscription ended, deleting it");
        while self.change(ObjectAction::Destroy).await.is_none() {
            sleep(PUSH_LOOK_AGAIN_WAIT).await;
        }
    }

    /// Waits until its time is over, which the client may move, or its credential is revoked.
    async fn expired(&self) -> Over {
        let mut latest = self.latest.clone();
        loop {
            let expires_at = latest.borrow_and_update().subscription.expires_at;
            let left = expires_at.saturating_sub(self.pusher.mailboxes.proposer().clock.now());
            if left == 0 || self.standing().await == Standing::Revoked {
                return Over;
            }
            tokio::select! {
                biased;
                changed = latest.changed() => if changed.is_err() { return std::future::pending().await },
                () = sleep(Duration::from_millis(left).min(PUSH_CREDENTIAL_LOOK_INTERVAL)) => {}
            }
        }
    }

    async fn serve(&self, has_missed: bool) -> Over {
        let mut states = follow_states(&self.pusher.mailboxes, &self.owner);
        let mut uidnext = self.watched_inbox().await.map(|inbox| inbox.uidnext);
        // A client hears of what changed since it made the subscription, also while it answers with the code.
        let mut sent = states.now().await;
        if !self.subscription().is_verified {
            if let Err(over) = self.verify().await {
                return over;
            }
        } else if has_missed {
            (sent, uidnext) = (States::default(), None);
        }
        let mut failures = 0;
        loop {
            let now = states.now().await;
            let changed = self.subscription().wanted(now.since(&sent));
            if changed.is_empty() {
                states.next().await;
                // A client changes several things in a row, and messages come together.
                sleep(PUSH_GATHER).await;
                continue;
            }
            let inbox = self.watched_inbox().await;
            let is_quiet = inbox.as_ref().is_some_and(|inbox| inbox.unseen == 0 || Some(inbox.uidnext) == uidnext);
            let current = (now, inbox.map(|inbox| inbox.uidnext));
            if is_quiet {
                (sent, uidnext) = current;
                continue;
            }
            match self.send(&state_message(&self.owner, &changed)).await {
                Pushed::Accepted => {
                    ((sent, uidnext), failures) = (current, 0);
                    sleep(PUSH_INTERVAL).await;
                }
                Pushed::Gone => return Over,
                Pushed::Later(wish) => {
                    sleep(retry_after(failures, wish)).await;
                    failures += 1;
                }
            }
        }
    }

    /// The inbox, for a subscription with [`INBOX_ONLY`]. While it cannot be read, every change is pushed.
    async fn watched_inbox(&self) -> Option<FolderRow> {
        self.subscription().types.filter(|types| types.iter().any(|name| name == INBOX_ONLY))?;
        let account = self.owner.id;
        let read = self.pusher.mailboxes.read(self.owner.shard, move |rows| folder_by_name(rows, account, INBOX));
        Some(read.await.ok()??.row)
    }

    /// Sends the verification code and waits for the client to repeat it. That the code is being sent is noted before, so that a
    /// later leader does not send it again: RFC 8620 section 7.2 allows no further request before the client has answered.
    async fn verify(&self) -> Result<(), Over> {
        let mut latest = self.latest.clone();
        loop {
            let Kept { subscription, changed } = latest.borrow_and_update().clone();
            if subscription.is_verified || subscription.is_code_sent {
                break;
            }
            let value = PushSubscription { is_code_sent: true, ..subscription.clone() }.encode();
            match self.change(ObjectAction::Update { value, unchanged_since: Some(changed) }).await {
                Some(ObjectResult::Done) => {
                    self.send_code(&subscription).await?;
                    break;
                }
                // The client was faster; its change is on the way here.
                Some(_) => drop(latest.changed().await),
                None => sleep(PUSH_LOOK_AGAIN_WAIT).await,
            }
        }
        let is_verified = latest.wait_for(|kept| kept.subscription.is_verified).await.is_ok();
        if !is_verified {
            // The shard's task ends, and this one with it.
            std::future::pending::<()>().await;
        }
        Ok(())
    }

    /// Sends the code until the push service accepts it, a few times.
    async fn send_code(&self, subscription: &PushSubscription) -> Result<(), Over> {
        let message = PushMessage { text: subscription.verification(&self.id), urgency: Urgency::Normal, topic: None };
        for failures in 0..VERIFICATION_TRIES_MAX {
            match self.send(&message).await {
                Pushed::Accepted => return Ok(()),
                Pushed::Gone => return Err(Over),
                Pushed::Later(wish) => sleep(retry_after(failures, wish)).await,
            }
        }
        Ok(())
    }

    async fn send(&self, message: &PushMessage) -> Pushed {
        match self.standing().await {
            Standing::Served => {}
            // It may be enabled again.
            Standing::Disabled => return Pushed::Later(None),
            Standing::Revoked | Standing::Removed => return Pushed::Gone,
        }
        let subscription = self.subscription();
        let pushed = self.pusher.service.send(&subscription.url, subscription.keys.as_ref(), message).await;
        let metrics = &self.pusher.metrics;
        match pushed {
            Pushed::Accepted => metrics.pushes_accepted.increment(),
            Pushed::Later(_) => metrics.pushes_deferred.increment(),
            Pushed::Gone => metrics.pushes_gone.increment(),
        }
        pushed
    }

    fn subscription(&self) -> PushSubscription {
        self.latest.borrow().subscription.clone()
    }

    /// This node's copy of the directory may be behind a login on another one, and a subscription that ends does not return.
    async fn standing(&self) -> Standing {
        match self.standing_here().await {
            Standing::Revoked | Standing::Removed if self.pusher.directory.catch_up().await => {
                self.standing_here().await
            }
            // Without a quorum the node cannot know (I10).
            Standing::Revoked | Standing::Removed => Standing::Disabled,
            found => found,
        }
    }

    async fn standing_here(&self) -> Standing {
        let (directory, account) = (self.pusher.directory.clone(), self.owner.id);
        let (credential, now) = (self.subscription().credential, self.pusher.mailboxes.proposer().clock.now());
        let read = move || {
            directory.with_rows(|rows| {
                let Some(row) = view::account(rows, account)? else { return Ok(Standing::Removed) };
                Ok(match &credential {
                    Some(name) if !credential::is_valid(rows, (account, &row), name, now)? => Standing::Revoked,
                    _ if !row.enabled => Standing::Disabled,
                    _ => Standing::Served,
                })
            })
        };
        // Without its copy of the directory the node cannot tell.
        cluster::runtime::blocking(read).await.ok().and_then(Result::ok).unwrap_or(Standing::Disabled)
    }

    /// Changes its row; `None` when the outcome is not known.
    async fn change(&self, action: ObjectAction) -> Option<ObjectResult> {
        // The shard would be told of a removed account again.
        if self.standing().await == Standing::Removed {
            return Some(ObjectResult::NotFound);
        }
        let changes = vec![ObjectChange { id: self.id.clone().into_bytes(), action }];
        let changes = ObjectChanges { kind: Kind::PUSH_SUBSCRIPTION, if_in_state: None, changes };
        let command = MailboxCommand::Objects { account: self.owner.id, changes };
        let proposer = self.pusher.mailboxes.proposer();
        match proposer.carry_out(&self.owner, proposer.operation(), command).await {
            Ok(Reply::Objects { results, .. }) => results.first().copied(),
            _ => None,
        }
    }
}

/// How long to wait after so many failures in a row: doubled each time, and at least what the push service wishes.
fn retry_after(failures: u32, wish: Option<Duration>) -> Duration {
    let doubled = Doubling::new(PUSH_RETRY_FIRST, PUSH_RETRY_LONGEST).after(failures);
    doubled.max(wish.unwrap_or_default()).min(PUSH_RETRY_LONGEST)
}

fn state_message(owner: &Account, changed: &BTreeMap<String, String>) -> PushMessage {
    let urgency = if changed.contains_key(ARRIVALS) { Urgency::Normal } else { Urgency::Low };
    // A later message says all that an earlier one about the same types said, and no other.
    let types: Vec<&str> = changed.keys().map(String::as_str).collect();
    let topic = blake3::hash(types.join(",").as_bytes()).to_hex().chars().take(TOPIC_CHARACTERS).collect();
    PushMessage { text: state_change(owner.id, changed), urgency, topic: Some(topic) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_double_and_respect_the_push_service_within_bounds() {
        assert_eq!(retry_after(0, None), PUSH_RETRY_FIRST);
        assert_eq!(retry_after(2, None), PUSH_RETRY_FIRST * 4);
        assert_eq!(retry_after(0, Some(PUSH_RETRY_FIRST * 3)), PUSH_RETRY_FIRST * 3);
        assert_eq!(retry_after(u32::MAX, None), PUSH_RETRY_LONGEST);
        assert_eq!(retry_after(0, Some(Duration::MAX)), PUSH_RETRY_LONGEST);
    }

    #[test]
    fn a_message_replaces_one_about_the_same_types_only() {
        let owner = Account { id: model::AccountId(7), shard: model::GroupId(1), address: "ann@example.org".into() };
        let message = |states: &[(&str, &str)]| {
            let changed = states.iter().map(|(name, state)| ((*name).to_owned(), (*state).to_owned())).collect();
            state_message(&owner, &changed)
        };
        let (first, later) = (message(&[("Email", "1")]), message(&[("Email", "2")]));
        assert_eq!(later.text, r#"{"@type":"StateChange","changed":{"A7":{"Email":"2"}}}"#);
        assert!(first.topic == later.topic && first.urgency == Urgency::Low);
        let arrived = message(&[("Email", "2"), (ARRIVALS, "2")]);
        assert!(arrived.topic != later.topic && arrived.urgency == Urgency::Normal);
        assert_eq!(arrived.topic.unwrap().len(), TOPIC_CHARACTERS);
    }
}
