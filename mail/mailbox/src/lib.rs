//! An account's mailboxes and contacts on the replicated rows, shared by the IMAP, JMAP and POP3 backends. Reads run
//! behind a read barrier on blocking threads; changes whose order matters go through [`OrderedChanges`].
#![forbid(unsafe_code)]

pub mod append;
pub mod contacts;
mod fanout;
pub mod handover;
pub mod import;
pub mod inheritance;
mod junk_feedback;
pub mod limits;
pub mod metadata;
mod objects;
pub mod parts;
mod quota;
pub mod reading;
pub mod reaper;
pub mod sample;
pub mod seen;
pub mod sharing;
pub mod signals;
pub mod submissions;
pub mod undo;
pub mod upkeep;
pub mod write_queue;

pub use fanout::Listener;
pub use import::bulk_append::Filling;
pub use import::import_lease::{ImportLease, LeaseError, LeaseTerm};
pub use junk_feedback::{Mark, Trainer};
pub use metadata::annotations;
pub use reading::body_stream::BodyStream;
pub use reading::cpu_limiter::{Turn, Turns};
pub use reading::download::Download;
pub use reading::full_text::{FullText, Matches, files_of, texts_of};

use crate::limits::READ_PATIENCE;
use crate::limits::dav::WRITES_PER_ACCOUNT_MAX;
use cluster::runtime::{blocking, spawn};
use cluster::{Cluster, Notice, ReadView};
use fanout::Fanout;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use mail_core::accounts::{Account, Proposer};
use mail_core::body::Pieces;
use mail_core::delegation::{Delegator, Kinds, Query, is_delegate};
use mail_core::live::Live;
use mail_core::replication::audit::AuditScope;
use mail_core::replication::following::follow;
use mail_core::replication::reading::read_until;
use model::mailbox::{MailboxCommand, row};
use model::{AccountId, FolderId, GroupId, Read, ReadError, Reply};
use protocols_base::store::StoreError;
use protocols_jmap::contacts::QueryCache;
use reading::email_indexes::EmailIndexes;
use reading::lookup::Lookup;
use reading::snapshots::Snapshots;
use reading::sort_cache::Orders;
use serde::{Deserialize, Serialize};
use signals::Observer;
use std::cell::RefCell;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::{CancellationToken, DropGuard};
use write_queue::OrderedChanges;

/// The mailboxes of this node. Clones are handles of the same ones.
#[derive(Clone)]
pub struct Mailboxes {
    pub proposer: Proposer,
    pub delegator: Delegator,
    ordered: Arc<dyn OrderedChanges>,
    pub fanout: Fanout,
    pub snapshots: Snapshots,
    pub turns: Turns,
    pub dav_writes: Turns,
    pub pieces: Pieces,
    pub email_indexes: EmailIndexes,
    pub contact_queries: QueryCache,
    pub orders: Orders,
    pub full_text: Option<Arc<dyn FullText>>,
    trainer: Option<Arc<dyn Trainer>>,
    observer: Option<Arc<dyn Observer>>,
    message_bytes_max: Live<u64>,
    redirects_max: Live<usize>,
    pub mask_limit: Live<mail_core::masks::Limit>,
    enforces_quota: bool,
    /// What runs in the background ends with the last handle.
    _running: Arc<DropGuard>,
}

impl Mailboxes {
    /// Starts following the changes of all shards, until the last handle is dropped. `ordered` carries out changes whose
    /// order counts, `pieces` is the memory for large messages, `processors` is how many there are.
    pub fn start(proposer: Proposer, ordered: Arc<dyn OrderedChanges>, pieces: Pieces, processors: usize) -> Mailboxes {
        let stop = CancellationToken::new();
        let mailboxes = Mailboxes {
            _running: Arc::new(stop.clone().drop_guard()),
            ordered,
            fanout: Fanout::default(),
            snapshots: Snapshots::default(),
            turns: Turns::new((processors / 2).max(1)),
            dav_writes: Turns::new(WRITES_PER_ACCOUNT_MAX),
            pieces,
            email_indexes: EmailIndexes::default(),
            contact_queries: QueryCache::default(),
            orders: Orders::default(),
            full_text: None,
            trainer: None,
            observer: None,
            enforces_quota: true,
            message_bytes_max: crate::limits::MESSAGE_BYTES_MAX.into(),
            redirects_max: protocols_sieve::limits::sieve::REDIRECTS_DEFAULT.into(),
            mask_limit: Live::default(),
            proposer: proposer.clone(),
            delegator: Delegator::new(proposer.cluster.clone()),
        };
        for shard in proposer.cluster.shards() {
            let hearing = hear(proposer.cluster.clone(), shard, mailboxes.fanout.clone());
            spawn(stop.clone().run_until_cancelled_owned(hearing));
        }
        mailboxes
    }

    /// Answers searches by a full-text index where it can.
    pub fn searched_by(self, index: Option<Arc<dyn FullText>>) -> Mailboxes {
        Mailboxes { delegator: self.delegator.clone().with_index(index.is_some()), full_text: index, ..self }
    }

    /// Limits the messages that clients store and send.
    pub fn limited_to(self, message_bytes_max: Live<u64>) -> Mailboxes {
        Mailboxes { message_bytes_max, ..self }
    }

    /// The largest message that a client may store or send now.
    pub fn message_bytes_max(&self) -> u64 {
        self.message_bytes_max.get()
    }

    /// Follows the setting `sieve-redirects`.
    pub fn with_redirects_max(self, redirects_max: Live<usize>) -> Mailboxes {
        Mailboxes { redirects_max, ..self }
    }

    /// The limit of redirects that is advertised to clients, and that their scripts are checked against.
    pub fn redirects_max(&self) -> usize {
        self.redirects_max.get()
    }

    /// Follows the setting `masked-addresses`.
    pub fn with_mask_limit(self, mask_limit: Live<mail_core::masks::Limit>) -> Mailboxes {
        Mailboxes { mask_limit, ..self }
    }

    /// Tells a trainer what users take for junk.
    pub fn teaching(self, trainer: Option<Arc<dyn Trainer>>) -> Mailboxes {
        Mailboxes { trainer, ..self }
    }

    /// Reports what users do with their mail to the built-in spam filter.
    pub fn observed_by(self, observer: Arc<dyn Observer>) -> Mailboxes {
        Mailboxes { observer: Some(observer), ..self }
    }

    /// A handle for changes that say nothing about what the user takes for junk.
    pub fn unobserved(&self) -> Mailboxes {
        Mailboxes { trainer: None, observer: None, ..self.clone() }
    }

    /// Carries out a change behind those that were asked for before.
    ///
    /// # Errors
    /// `OverQuota`; see [`Proposer::carry_out`].
    pub fn change<'a>(
        &'a self,
        owner: &'a Account,
        command: MailboxCommand,
    ) -> BoxFuture<'a, Result<Reply, StoreError>> {
        Box::pin(async move {
            let apply = |command| self.apply_ordered(owner, command);
            match self.active_observer() {
                Some(observer) => self.observing(observer, owner, command, apply).boxed().await,
                None => apply(command).await,
            }
        })
    }

    async fn apply_ordered(&self, owner: &Account, command: MailboxCommand) -> Result<Reply, StoreError> {
        if let Some(quota) = self.limit(owner)? {
            self.check_quota(owner, quota, &command).boxed().await?;
        }
        let marks = match self.trainer {
            Some(_) => self.marks(owner, &command).boxed().await,
            None => Vec::new(),
        };
        let reply = match AuditScope::current() {
            // In the actor's task, the entry would lack its audit record.
            Some(_) => self.proposer.carry_out(owner, self.proposer.operation(), command).await?,
            None => self.ordered.carry_out(owner, self.proposer.operation(), command).await?,
        };
        if let Some(trainer) = self.trainer.as_ref().filter(|_| !marks.is_empty()) {
            trainer.learn(marks);
        }
        Ok(reply)
    }

    /// Makes the account in its shard when nothing has come for it yet.
    pub async fn know(&self, owner: &Account) -> Result<(), StoreError> {
        if !self.delegator.query(owner, IsKnown { account: owner.id }).await? {
            self.proposer.create_account(owner).await?;
        }
        Ok(())
    }

    /// Whether this node takes new mail.
    ///
    /// # Errors
    /// `Unavailable` while its writes hang; `DiskFull` when its disk or that of the witness is full.
    pub fn check_disks(&self) -> Result<(), StoreError> {
        let cluster = &self.proposer.cluster;
        if cluster.disk().writes_hang {
            return Err(StoreError::Unavailable);
        }
        if cluster.store().space().full || cluster.is_witness_full() {
            return Err(StoreError::DiskFull);
        }
        Ok(())
    }

    /// What takes work to the node that has its shard.
    pub fn delegator(&self) -> &Delegator {
        &self.delegator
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
    pub async fn change_unordered(&self, owner: &Account, command: MailboxCommand) -> Result<Reply, StoreError> {
        let apply = |command| self.apply_unordered(owner, command);
        match self.active_observer() {
            Some(observer) => self.observing(observer, owner, command, apply).boxed().await,
            None => apply(command).await,
        }
    }

    async fn apply_unordered(&self, owner: &Account, command: MailboxCommand) -> Result<Reply, StoreError> {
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
    pub(crate) async fn read_within<T: Send + 'static>(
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
    pub async fn look_up<T>(
        &self,
        shard: GroupId,
        look: impl FnOnce(&dyn Read) -> Result<T, ReadError>,
    ) -> Result<T, StoreError> {
        let view = self.view(shard).await?;
        look(&view).map_err(|error| unread(&view, &error))
    }

    pub async fn view(&self, shard: GroupId) -> Result<ReadView, StoreError> {
        self.view_within(shard, READ_PATIENCE).await
    }

    pub async fn view_within(&self, shard: GroupId, patience: Duration) -> Result<ReadView, StoreError> {
        read_until(&self.proposer.cluster, shard, patience).await.map_err(|error| match error {
            cluster::ReadError::Broken(error) => broken(&error),
            _ => StoreError::Unavailable,
        })
    }

    /// Rows that show everything acknowledged before, or without a quorum those that are here (I10): entries that a majority
    /// has, so that no later leader contradicts a UID or MODSEQ in them. Says whether they may be out of date. `patience` is
    /// how long a leader is waited for while there is a quorum, `None`: no leader is asked.
    pub async fn view_or_stale(
        &self,
        shard: GroupId,
        patience: Option<Duration>,
    ) -> Result<(ReadView, bool), StoreError> {
        let fresh = match patience {
            Some(patience) => self.view_within(shard, patience).await,
            None => Err(StoreError::Unavailable),
        };
        match fresh {
            Ok(view) => Ok((view, false)),
            // Another replica may be fresh, and only the client's node knows what its session has seen.
            Err(StoreError::Unavailable) if !is_delegate() => match self.proposer.cluster.read_stale(shard) {
                Ok(view) => Ok((view, true)),
                Err(_) => Err(StoreError::Unavailable),
            },
            Err(error) => Err(error),
        }
    }

    /// The rows and bodies of one folder, for rendering and searching what a session has selected. As
    /// [`Self::view_or_stale`]: they may lack what the session has been told of. Reading ends soon after `cancelled` is.
    pub async fn lookup(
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

    /// Hears of changes of a folder from now on.
    pub fn listen(&self, account: AccountId, folder: FolderId) -> Listener {
        self.fanout.listen(account, folder)
    }
}

/// Whether a shard has an account.
#[derive(Serialize, Deserialize)]
struct IsKnown {
    account: AccountId,
}

impl Query for IsKnown {
    const KIND: &'static str = "mailbox.is-known";
    const IS_SMALL: bool = true;
    type Answer = bool;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        Ok(row::account(from, self.account)?.is_some())
    }
}

/// Reads a group's rows behind a read barrier, on a blocking thread.
pub async fn read_group<T: Send + 'static>(
    cluster: &Cluster,
    group: GroupId,
    read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
) -> Result<T, StoreError> {
    let view = read_until(cluster, group, READ_PATIENCE).await.map_err(|_| StoreError::Unavailable)?;
    on_blocking_thread(move || read(&view).map_err(|error| unread(&view, &error))).await
}

/// The work that all backends share.
pub fn add_kinds(kinds: &mut Kinds, cluster: &Cluster) {
    kinds.query::<IsKnown>();
    kinds.query::<parts::Cut>();
    kinds.work::<reading::body_stream::ReadBodies>(cluster);
    inheritance::add_kinds(kinds);
    junk_feedback::add_kinds(kinds);
    metadata::add_kinds(kinds);
    quota::add_kinds(kinds);
    seen::add_kinds(kinds);
    sharing::add_kinds(kinds);
    signals::add_kinds(kinds);
}

/// Tells the listeners of a shard's folders what changes in it, wherever in the cluster the change was made.
async fn hear(cluster: Cluster, shard: GroupId, fanout: Fanout) {
    let hear = |notice| match notice {
        Notice::Changed(change) => fanout.tell(&change),
        Notice::Lagged => fanout.tell_all(),
    };
    match follow(&cluster, shard, hear).await {}
}

pub async fn on_blocking_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    match blocking(work).await {
        Ok(result) => result,
        Err(error) => Err(broken(&error)),
    }
}

pub async fn blocking_io<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> io::Result<T> {
    blocking(work).await.unwrap_or_else(|error| Err(error.into()))
}

/// Rows of another node are lost with it; asked again, a third may have them.
pub fn unread(view: &ReadView, error: &ReadError) -> StoreError {
    if view.is_elsewhere() {
        tracing::info!(%error, "remote mailbox read failed: node unreachable");
        return StoreError::Unavailable;
    }
    broken(error)
}

pub fn broken(error: &dyn std::fmt::Display) -> StoreError {
    tracing::error!(%error, "failed to read a mailbox");
    StoreError::Internal
}
