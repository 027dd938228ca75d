//! Mailboxes as sessions see them: the store behind the IMAP machine, on the replicated rows. Requests and replies of
//! `protocols::imap::store` go in and out; reads run behind a read barrier on blocking threads, changes go through
//! [`OrderedChanges`], but for those that stand in no order to others. No socket and no protocol text here.

mod account_watch;
mod across;
pub mod append;
mod behind;
mod catenate;
mod copying;
mod digests;
mod download;
mod email_indexes;
mod exchange;
mod fanout;
mod fetch;
mod filling;
mod inbox;
mod indexing;
mod lookup;
mod marks;
mod metadata;
mod narrowing;
mod noted_entries;
pub mod ordered;
mod ordering;
mod orders;
mod pace;
pub mod parts;
mod pieces;
mod pop3_ids;
mod preferences;
mod preview;
pub mod proposals;
mod reaper;
#[cfg(test)]
pub(crate) mod sample;
mod search;
mod searched;
mod seen;
mod session;
mod sharing;
pub mod snapshots;
pub(crate) mod source;
mod states;
mod turns;
mod upload;
mod url_auth;
pub mod views;

pub use download::Download;
pub use fanout::Listener;
pub use fetch::FetchRun;
pub use filling::Filling;
pub use inbox::{Inbox, Octets};
pub use marks::{Mark, Trainer};
pub(crate) use metadata::annotations;
pub use pieces::Piece;
pub use searched::{FullText, Matches, texts_of};
pub use session::{Identities, MailboxSession, News};
pub use states::StateWatch;
pub use upload::Uploading;

use crate::accounts::Account;
use crate::body::Pieces;
use crate::following::follow;
use crate::limits::READ_PATIENCE;
use crate::reading::read_until;
use crate::snooze;
use cluster::runtime::{blocking, spawn};
use cluster::{Cluster, Notice, ReadView};
use email_indexes::EmailIndexes;
use fanout::Fanout;
use futures::FutureExt as _;
use lookup::Lookup;
use model::mailbox::MailboxCommand;
use model::{AccountId, FolderId, GroupId, Read, ReadError, Reply};
use ordered::OrderedChanges;
use orders::Orders;
use proposals::Proposer;
use protocols::imap::store::StoreError;
use seen::Guest;
use snapshots::Snapshots;
use std::cell::RefCell;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::{CancellationToken, DropGuard};
use turns::Turns;

/// The mailboxes of this node. Clones are handles of the same ones.
#[derive(Clone)]
pub struct Mailboxes {
    proposer: Proposer,
    ordered: Arc<dyn OrderedChanges>,
    fanout: Fanout,
    snapshots: Snapshots,
    turns: Turns,
    pieces: Pieces,
    email_indexes: EmailIndexes,
    orders: Orders,
    full_text: Option<Arc<dyn FullText>>,
    trainer: Option<Arc<dyn Trainer>>,
    /// What runs in the background ends with the last handle.
    _hearing: Arc<DropGuard>,
}

impl Mailboxes {
    /// Starts the listeners to what changes in the shards, the reaping of what deleted folders left, the return of snoozed messages,
    /// and the indexing of accounts of earlier releases; all end with the last handle. `ordered` carries out changes whose order
    /// counts, `pieces` is the memory for large messages, `processors` is how many there are.
    pub fn start(proposer: Proposer, ordered: Arc<dyn OrderedChanges>, pieces: Pieces, processors: usize) -> Mailboxes {
        let stop = CancellationToken::new();
        let mailboxes = Mailboxes {
            _hearing: Arc::new(stop.clone().drop_guard()),
            ordered,
            fanout: Fanout::default(),
            snapshots: Snapshots::default(),
            turns: Turns::new((processors / 2).max(1)),
            pieces,
            email_indexes: EmailIndexes::default(),
            orders: Orders::default(),
            full_text: None,
            trainer: None,
            proposer: proposer.clone(),
        };
        for shard in proposer.cluster.shards() {
            let hearing = hear(proposer.cluster.clone(), shard, mailboxes.fanout.clone());
            spawn(stop.clone().run_until_cancelled_owned(hearing));
        }
        spawn(stop.clone().run_until_cancelled_owned(reaper::undo_abandoned(proposer.clone())));
        spawn(stop.clone().run_until_cancelled_owned(indexing::run(proposer.clone())));
        spawn(stop.clone().run_until_cancelled_owned(snooze::run(proposer.clone())));
        spawn(stop.run_until_cancelled_owned(reaper::resume(proposer)));
        mailboxes
    }

    /// Answers searches by a full-text index where it can.
    pub fn searched_by(self, index: Arc<dyn FullText>) -> Mailboxes {
        Mailboxes { full_text: Some(index), ..self }
    }

    /// Tells a trainer what users take for junk.
    pub fn teaching(self, trainer: Option<Arc<dyn Trainer>>) -> Mailboxes {
        Mailboxes { trainer, ..self }
    }

    /// Carries out a change behind those that were asked for before.
    ///
    /// # Errors
    /// `OverQuota`; see [`Proposer::carry_out`].
    pub async fn change(&self, owner: &Account, command: MailboxCommand) -> Result<Reply, StoreError> {
        if let Some(quota) = self.limit(owner)? {
            self.check_quota(owner, quota, &command).boxed().await?;
        }
        let marks = match self.trainer {
            Some(_) => self.marks(owner, &command).boxed().await,
            None => Vec::new(),
        };
        let reply = self.ordered.carry_out(owner, self.proposer.operation(), command).await?;
        if let Some(trainer) = self.trainer.as_ref().filter(|_| !marks.is_empty()) {
            trainer.learn(marks);
        }
        Ok(reply)
    }

    /// What proposes the changes.
    pub fn proposer(&self) -> &Proposer {
        &self.proposer
    }

    /// Carries out a change that stands in no order to others of the account, as new messages do not: the log alone
    /// orders it. It does not wait for a turn.
    ///
    /// # Errors
    /// `OverQuota`; see [`Proposer::carry_out`].
    async fn change_unordered(&self, owner: &Account, command: MailboxCommand) -> Result<Reply, StoreError> {
        if let Some(quota) = self.limit(owner)? {
            self.check_quota(owner, quota, &command).boxed().await?;
        }
        self.proposer.carry_out(owner, self.proposer.operation(), command).await
    }

    /// Reads the rows of a shard, with everything in them that was acknowledged before, on a blocking thread.
    ///
    /// # Errors
    /// `Unavailable` without a quorum, `Internal` when a row cannot be read.
    pub async fn read<T: Send + 'static>(
        &self,
        shard: GroupId,
        look: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
    ) -> Result<T, StoreError> {
        self.read_within(shard, READ_PATIENCE, look).await
    }

    /// As [`Self::read`]; waits so long for a leader.
    async fn read_within<T: Send + 'static>(
        &self,
        shard: GroupId,
        patience: Duration,
        look: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let view = self.view_within(shard, patience).await?;
        on_blocking_thread(move || look(&view).map_err(|error| unread(&view, &error))).await
    }

    /// As [`Self::read`] for one or two rows, on this thread: they are in memory but for a first touch, and a hop to
    /// another thread costs more than the read.
    ///
    /// # Errors
    /// As [`Self::read`].
    pub(crate) async fn look_up<T>(
        &self,
        shard: GroupId,
        look: impl FnOnce(&dyn Read) -> Result<T, ReadError>,
    ) -> Result<T, StoreError> {
        let view = self.view(shard).await?;
        look(&view).map_err(|error| unread(&view, &error))
    }

    async fn view(&self, shard: GroupId) -> Result<ReadView, StoreError> {
        self.view_within(shard, READ_PATIENCE).await
    }

    async fn view_within(&self, shard: GroupId, patience: Duration) -> Result<ReadView, StoreError> {
        read_until(&self.proposer.cluster, shard, patience).await.map_err(|error| match error {
            cluster::ReadError::Broken(error) => broken(&error),
            _ => StoreError::Unavailable,
        })
    }

    /// Rows that show everything acknowledged before, or without a quorum those that are here (I10): entries that a majority
    /// has, so that no later leader contradicts a UID or MODSEQ in them. Says whether they may be out of date. `patience` is
    /// how long a leader is waited for while there is a quorum, `None`: no leader is asked.
    async fn view_or_stale(&self, shard: GroupId, patience: Option<Duration>) -> Result<(ReadView, bool), StoreError> {
        let fresh = match patience {
            Some(patience) => self.view_within(shard, patience).await,
            None => Err(StoreError::Unavailable),
        };
        match fresh {
            Ok(view) => Ok((view, false)),
            Err(StoreError::Unavailable) => match self.proposer.cluster.read_stale(shard) {
                Ok(view) => Ok((view, true)),
                Err(_) => Err(StoreError::Unavailable),
            },
            Err(error) => Err(error),
        }
    }

    /// The rows and bodies of one folder, for rendering and searching what a session has selected. As
    /// [`Self::view_or_stale`]: they may lack what the session has been told of. Reading ends soon after `cancelled` is.
    async fn lookup(
        &self,
        owner: &Account,
        folder: FolderId,
        patience: Option<Duration>,
        cancelled: CancellationToken,
    ) -> Result<Lookup, StoreError> {
        let cluster = &self.proposer.cluster;
        let state = cluster.store().state(owner.shard).map_err(|error| broken(&error))?;
        let (view, stale) = self.view_or_stale(owner.shard, patience).await?;
        let (bodies, fresh) = (cluster.bodies(), RefCell::default());
        Ok(Lookup { view, stale, state, bodies, account: owner.id, folder, fresh, cancelled })
    }

    /// Hears of changes of what a guest has read in mailboxes of an account from now on.
    fn listen_for_guest(&self, owner: AccountId, guest: Guest) -> Listener {
        self.fanout.listen_to_objects(owner, model::mailbox::seen::kind(guest.0))
    }

    /// Hears of changes of a folder from now on.
    pub fn listen(&self, account: AccountId, folder: FolderId) -> Listener {
        self.fanout.listen(account, folder)
    }
}

/// Tells the listeners of a shard's folders what changes in it, wherever in the cluster the change was made.
async fn hear(cluster: Cluster, shard: GroupId, fanout: Fanout) {
    let hear = |notice| match notice {
        Notice::Changed(change) => fanout.tell(&change),
        Notice::Lagged => fanout.tell_all(),
    };
    match follow(&cluster, shard, hear).await {}
}

async fn on_blocking_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    match blocking(work).await {
        Ok(result) => result,
        Err(error) => Err(broken(&error)),
    }
}

async fn blocking_io<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> io::Result<T> {
    blocking(work).await.unwrap_or_else(|error| Err(error.into()))
}

/// Rows of another node are lost with it; asked again, a third may have them.
fn unread(view: &ReadView, error: &ReadError) -> StoreError {
    if view.is_elsewhere() {
        tracing::info!(%error, "a mailbox was being read on a node that is gone");
        return StoreError::Unavailable;
    }
    broken(error)
}

fn broken(error: &dyn std::fmt::Display) -> StoreError {
    tracing::error!(%error, "a mailbox cannot be read");
    StoreError::Internal
}
