//! One session's view of the store: answers the IMAP machine's requests, one at a time, for the account that logged in.

mod access;
mod acl;
mod appending;
mod changing;
mod identities;
mod limits;
mod listing;
mod news;
mod renaming;
mod selected;
mod selecting;

pub use identities::Identities;
pub use news::News;

use super::account_watch::AccountWatch;
use super::fetch_run::FetchRun;
use super::reading::{self, Freshness, RowRead};
use super::reads::{FolderChanges, FolderNamed, Usage, Vanished};
use super::search::Search;
use super::sharing::shown_id;
use super::sort_thread::Sort;
use super::staleness::Behind;
use super::views;
use appending::Appending;
use changing::Storing;
use futures::FutureExt as _;
use futures::future::{BoxFuture, join};
use mail_core::accounts::Account;
use mail_core::delegation::{Call, Target};
use mail_logins::auth::passwords::AuthError;
use mail_mailbox::Mailboxes;
use model::directory::quota::Quota;
use model::limits::FOLDERS_PER_ACCOUNT_MAX;
use model::mailbox::{MailboxCommand, row};
use model::{AccountId, FolderId, ModSeq, ReadError};
use protocols_base::store::StoreError;
use protocols_imap::fetch::FetchPlan;
use protocols_imap::order::OrderPlan;
use protocols_imap::rights::permitted;
use protocols_imap::search::SearchPlan;
use protocols_imap::store::{Limited, PartFolder, Quotas, Reply, Request, Rights, SpecialUse, StoreMode};
use selected::Selected;
use std::sync::Arc;
use std::time::Duration;

/// A session's store.
pub struct MailboxSession {
    pub(super) mailboxes: Mailboxes,
    pub(super) identities: Arc<dyn Identities>,
    /// Who has logged in.
    user: Option<Arc<Account>>,
    /// On whose mailboxes the latest request works: the user's or, where access control allows it, another's.
    owner: Option<Arc<Account>>,
    selected: Option<Selected>,
    /// Messages on their way.
    appends: Option<Appending>,
    behind: Behind,
    /// For notifications of the whole account.
    watch: Option<AccountWatch>,
}

type Answer = Result<Reply, StoreError>;

impl MailboxSession {
    /// A session that has not logged in.
    pub fn new(mailboxes: Mailboxes, identities: Arc<dyn Identities>) -> Self {
        let behind = Behind::default();
        let (user, owner, selected, appends, watch) = (None, None, None, None, None);
        MailboxSession { mailboxes, identities, user, owner, selected, appends, behind, watch }
    }

    /// Whether the client is to be told now that what it sees may be out of date: once, until that is over, and whenever it
    /// selects a mailbox.
    pub fn take_staleness(&mut self) -> bool {
        self.behind.take_notice()
    }

    fn has_lost_quorum(&self) -> bool {
        self.owner.as_ref().is_some_and(|owner| self.mailboxes.proposer.cluster.has_lost_quorum(owner.shard))
    }

    fn note_quorum(&mut self) {
        if self.has_lost_quorum() {
            self.behind.note_lost_quorum();
        }
    }

    /// A refusal with its reason, when that is a quota or a lost quorum.
    fn explained(&self, error: StoreError) -> StoreError {
        let error = self.owner.as_ref().map_or(error, |owner| self.mailboxes.name_quota(owner, error));
        if error == StoreError::Unavailable && self.has_lost_quorum() { StoreError::NoQuorum } else { error }
    }

    /// Answers any request but [`Request::Fetch`], which is [`Self::fetch`]'s.
    pub fn answer(&mut self, request: Request) -> BoxFuture<'_, Answer> {
        Box::pin(async move {
            let limit = limits::of(&request);
            let answer = self.answer_request(request).await;
            self.note_quorum();
            answer.map_err(|error| self.explained(limit.map_or(error, |limit| limits::named(error, limit))))
        })
    }

    async fn answer_request(&mut self, mut request: Request) -> Answer {
        let (folder, rights) = self.admit(&mut request).await?;
        match request {
            Request::OpenAccount { username, authzid } => self.open_account(&username, authzid).await,
            Request::CloseAccount => {
                self.leave_folder();
                (self.user, self.owner, self.appends, self.watch) = (None, None, None, None);
                self.behind = Behind::default();
                Ok(Reply::Done)
            }
            Request::Select { name, since, .. } => self.select(name, since, rights).await,
            Request::Deselect { .. } => {
                self.leave_folder();
                Ok(Reply::Done)
            }
            Request::Changes { since, after_store, .. } => self.changes(folder, since, after_store).await,
            Request::Vanished { since, .. } => {
                self.read_or_stale(Vanished { folder, since }).await?.map(Reply::Vanished).ok_or_else(|| self.missing())
            }
            Request::AccountChanges { since, metadata, shared } => self.account_changes(since, metadata, shared).await,
            Request::ForgetAccountChanges => {
                self.watch = None;
                Ok(Reply::Done)
            }
            Request::Peek { name } => self.peek(name).await,
            Request::List => self.list().await,
            Request::Metadata { mailbox } => {
                self.mailboxes.metadata(&*self.owner()?, self.guest(), mailbox).await.map(Reply::Metadata)
            }
            Request::SetMetadata { mailbox, entries } => {
                let owner = self.owner()?;
                self.mailboxes.set_metadata(&owner, self.guest(), mailbox, entries).await.map(|()| Reply::Done)
            }
            Request::MetadataOf { mailboxes, entries } => self.metadata_of(mailboxes, entries).await,
            Request::AuthorizeUrl(url) => self.authorize_url(*url).await.map(Reply::UrlAuthorized),
            Request::FetchUrl(url) => self.fetch_url(*url).await.map(Reply::UrlData),
            Request::ResetUrlKeys { mailbox } => self.reset_url_keys(mailbox).await.map(|()| Reply::Done),
            Request::SetQuota { bytes, messages } => {
                let owner = self.owner()?;
                self.mailboxes.set_own_quota(&owner, Quota { bytes, messages }).await.map(|()| Reply::Done)
            }
            Request::Quota => self.quotas().await.map(Reply::Quota),
            Request::Status { names, want } => self.statuses(names, want).await,
            Request::Search(plan) => self.search(folder, plan).await,
            Request::Order(plan) => self.order(folder, plan).await,
            Request::Acl { mailbox, action } => self.acl(&mailbox, action, rights).await,
            Request::Fetch(_) => Err(StoreError::Internal),
            change => self.answer_change(change, folder, rights).await,
        }
    }

    async fn answer_change(&mut self, request: Request, folder: FolderId, rights: Rights) -> Answer {
        match request {
            Request::Create { name, special_use } => self.create(name, special_use).await,
            Request::Delete { name } => self.done(|account| MailboxCommand::DeleteFolder { account, name }).await,
            Request::Rename { from, to } => self.rename(from, to).await,
            Request::Subscribe { name, subscribed } => {
                self.done(|account| MailboxCommand::Subscribe { account, name, on: subscribed }).await
            }
            Request::Expunge { uids, .. } => self.expunge(folder, uids).await,
            Request::Copy { uids, absent, to, .. } => self.copy(folder, uids, absent, &to, false).await,
            Request::Move { uids, absent, to, .. } => self.copy(folder, uids, absent, &to, true).await,
            Request::AppendStart { mailbox, mut flags, internaldate, size_bytes, replaces } => {
                self.check_muting(&mut flags.keywords).await?;
                self.append_start(mailbox, permitted(flags, rights), internaldate, size_bytes, replaces).await
            }
            Request::AppendPart(mut source) => {
                if matches!(source.folder, PartFolder::Id(_)) {
                    source.folder = PartFolder::Id(folder);
                }
                self.append_part(*source).await
            }
            Request::AppendCommit { .. } => self.append_commit().await,
            Request::Store { uids, action: mode, mut flags, unchanged_since, .. } => {
                if mode != StoreMode::Remove {
                    self.check_muting(&mut flags.keywords).await?;
                }
                self.store(folder, rights, Storing { uids, mode, flags, unchanged_since }).await
            }
            _ => Err(StoreError::Internal),
        }
    }

    /// The client's proven name leads to an account. Acting for others is not offered (RFC 4616 section 2).
    async fn open_account(&mut self, username: &str, authzid: Option<String>) -> Answer {
        if authzid.is_some_and(|other| !other.eq_ignore_ascii_case(username)) {
            return Err(StoreError::NotPermitted);
        }
        let owner = self.identities.proven(username).map_err(|error| match error {
            AuthError::Unavailable => StoreError::Unavailable,
            AuthError::Disabled => StoreError::Disabled,
            AuthError::AppPassword => StoreError::AppPassword,
            _ => StoreError::NotPermitted,
        })?;
        if self.read_of_or_stale(&owner, Usage).await?.is_none() {
            // Without a quorum this fails: nothing is known here of the account's mail.
            self.mailboxes.proposer.create_account(&owner).await?;
        }
        self.user = Some(Arc::new(owner));
        self.owner.clone_from(&self.user);
        Ok(Reply::Done)
    }

    fn user(&self) -> Result<Arc<Account>, StoreError> {
        self.user.clone().ok_or(StoreError::NotPermitted)
    }

    pub(super) fn owner(&self) -> Result<Arc<Account>, StoreError> {
        self.owner.clone().ok_or(StoreError::NotPermitted)
    }

    /// Whether the latest request works on the user's own mailboxes.
    fn works_on_own(&self) -> bool {
        self.owner == self.user
    }

    /// The id by which the machine knows a mailbox of the account on which the latest request works.
    fn shown(&self, folder: FolderId) -> FolderId {
        match &self.owner {
            Some(owner) if !self.works_on_own() => shown_id(owner.id, folder),
            _ => folder,
        }
    }

    /// Reads rows of the account on which the latest request works, with everything in them that was acknowledged before.
    async fn read<R: RowRead>(&self, read: R) -> Result<R::Answer, StoreError> {
        let owner = self.owner()?;
        reading::current(&self.mailboxes, &owner, read).await
    }

    /// As [`Self::read`], for the rows of a folder that had the MODSEQ `stored` behind an entry of the running command. That
    /// entry is a read barrier for the folder, so local rows that show it save the round trip to the leader.
    async fn read_after<R: RowRead>(
        &self,
        folder: FolderId,
        stored: Option<ModSeq>,
        patience: Duration,
        read: R,
    ) -> Result<R::Answer, StoreError> {
        let owner = self.owner()?;
        let local = stored.and_then(|stored| {
            let view = self.mailboxes.proposer.cluster.read_stale(owner.shard).ok()?;
            (row::folder(&view, owner.id, folder).ok()??.highest_modseq >= stored).then_some(view)
        });
        match local {
            Some(view) => reading::in_view(&self.mailboxes, view, owner.id, read).await,
            None => {
                Ok(reading::read(&self.mailboxes, Target::from(&*owner), Freshness::Current(patience), read).await?.0)
            }
        }
    }

    /// As [`Self::read`], but without a quorum the rows are shown as they are here, and the client is told (I10).
    async fn read_or_stale<R: RowRead>(&mut self, read: R) -> Result<R::Answer, StoreError> {
        let owner = self.owner()?;
        self.read_of_or_stale(&owner, read).await
    }

    async fn read_of_or_stale<R: RowRead>(&mut self, owner: &Account, read: R) -> Result<R::Answer, StoreError> {
        let freshness = Freshness::OrStale(self.behind.patience());
        let (answer, stale) = reading::read(&self.mailboxes, Target::from(owner), freshness, read).await?;
        self.behind.note_rows(stale);
        Ok(answer)
    }

    /// Delegates work whose answer says whether the rows were stale. Without `patience`, only this node's rows can answer.
    async fn call_or_stale<T: Send + 'static, C: Call<Context = Mailboxes, Answer = (T, bool)>>(
        &mut self,
        patience: Option<Duration>,
        call: C,
    ) -> Result<T, StoreError> {
        let target = Target::from(&*self.owner()?);
        let running = match patience {
            Some(_) => self.mailboxes.delegator().call(target, call, &self.mailboxes),
            None => call.run(self.mailboxes.clone()).boxed(),
        };
        let (answer, stale) = running.await?;
        self.behind.note_rows(stale);
        Ok(answer)
    }

    /// What it means that a folder is not in the rows that were read last: old ones may lack it, and a client would forget
    /// what it keeps of a mailbox that does not exist.
    fn missing(&self) -> StoreError {
        if self.behind.has_old_rows() { StoreError::Unavailable } else { StoreError::NonExistent }
    }

    async fn folder(&self, name: &str) -> Result<FolderId, StoreError> {
        self.read(FolderNamed(name.to_owned())).await?.ok_or(StoreError::NonExistent)
    }

    async fn change(&self, command: impl FnOnce(AccountId) -> MailboxCommand) -> Result<model::Reply, StoreError> {
        let owner = self.owner()?;
        self.mailboxes.change(&owner, command(owner.id)).await
    }

    async fn done(&self, command: impl FnOnce(AccountId) -> MailboxCommand) -> Answer {
        self.change(command).await.map(|_| Reply::Done)
    }

    async fn quotas(&mut self) -> Result<Quotas, StoreError> {
        let owner = self.owner()?;
        let quota = self.mailboxes.quota(&owner)?;
        let (bytes, messages, folders) = self.read_or_stale(Usage).await?.unwrap_or_default();
        let limited = |limit: Option<u64>, used| limit.map(|limit| Limited { used, limit });
        Ok(Quotas {
            storage: limited(quota.bytes, bytes),
            messages: limited(quota.messages, messages),
            mailboxes: Limited { used: folders, limit: FOLDERS_PER_ACCOUNT_MAX },
        })
    }

    /// The snapshot of a folder of which the session hears no news.
    async fn peek(&mut self, name: String) -> Answer {
        let snapshot = self.snapshot(name, None).await?.ok_or_else(|| self.missing())?;
        let folder = self.shown(snapshot.folder);
        Ok(Reply::Selected(Box::new(protocols_imap::store::Selected { folder, ..snapshot })))
    }

    async fn account_changes(&mut self, since: Option<u64>, metadata: bool, shared: bool) -> Answer {
        let owner = self.owner()?;
        let mut new = (since.is_none() || self.watch.is_none()).then(|| AccountWatch::new(&self.mailboxes, &owner));
        let sharers = if shared { self.watched_sharers().await.map(Some) } else { Ok(None) };
        let watch = new.as_mut().or(self.watch.as_mut()).ok_or(StoreError::Internal)?;
        let changes = match sharers {
            Ok(sharers) => watch.changes(&self.mailboxes, &owner, (since, metadata), sharers).await,
            Err(error) => Err(error),
        };
        let is_behind = watch.plan_retry(changes.is_err());
        if is_behind && since.is_none() {
            // NOTIFY begins with all mailboxes or not at all. The previous one stays in force, with all that it knows.
            return Err(changes.err().unwrap_or(StoreError::Unavailable));
        }
        if new.is_some() {
            self.watch = new;
        }
        changes.map(|changes| Reply::AccountChanges(Box::new(changes)))
    }

    fn leave_folder(&mut self) {
        self.selected = None;
        self.behind.note_snapshot(false);
    }

    async fn changes(&mut self, folder: FolderId, since: u64, after_store: bool) -> Answer {
        let (keywords_known, guest) = (self.keywords_known(folder), self.guest());
        let uidvalidity = self.uidvalidity_known(folder);
        // What a guest has read is not in the folder's rows.
        let stored = self.selected.as_mut().and_then(|selected| selected.stored.take());
        let stored = stored.filter(|_| after_store && guest.is_none());
        let changes = match self.behind.patience() {
            Some(patience) => {
                let read = FolderChanges { folder, since, uidvalidity, keywords_known, guest };
                self.read_after(folder, stored, patience, read).await
            }
            None => Err(StoreError::Unavailable),
        };
        self.behind.note_snapshot(matches!(changes, Err(StoreError::Unavailable)));
        let changes = changes?.ok_or(StoreError::NonExistent)?;
        self.note_keywords(folder, changes.keywords.as_ref());
        Ok(Reply::Changes(Box::new(changes)))
    }

    async fn create(&self, name: String, special_use: Option<SpecialUse>) -> Answer {
        // Uses are for the owner's programs.
        if special_use.is_some() && !self.works_on_own() {
            return Err(StoreError::UseAttribute);
        }
        let (use_wanted, inheritance) = (special_use.is_some(), self.inheritance(&name).await?);
        let create = |account| MailboxCommand::CreateFolder { account, name: name.clone(), special_use };
        let made = self.change(create).await;
        match made {
            Ok(model::Reply::Folder { folder, .. }) => {
                self.inherit(inheritance).await.map_err(StoreError::after_a_change)?;
                let owner = self.owner()?;
                Box::pin(self.mailboxes.proposer.restore_role(&owner, &name)).await;
                Ok(Reply::Created { folder: self.shown(folder) })
            }
            Ok(_) => Err(StoreError::Internal),
            // The rules refuse a second folder of the same use; a name that cannot be is refused before that.
            Err(StoreError::Cannot) if use_wanted => Err(StoreError::UseAttribute),
            Err(error) => Err(error),
        }
    }

    async fn search(&mut self, folder: FolderId, plan: Arc<SearchPlan>) -> Answer {
        let (owner, patience) = (Account::clone(&*self.owner()?), self.behind.patience());
        self.call_or_stale(patience, Search { owner, folder, plan, patience }).await.map(Reply::Matched)
    }

    async fn order(&mut self, folder: FolderId, plan: Arc<OrderPlan>) -> Answer {
        let (owner, patience) = (Account::clone(&*self.owner()?), self.behind.patience());
        self.call_or_stale(patience, Sort { owner, folder, plan, patience }).await.map(Reply::Ordered)
    }

    /// Renders messages; the slices go to the client in order, then [`FetchRun::answer`] has the answer.
    ///
    /// # Errors
    /// When nobody has logged in or the shard cannot be read.
    pub fn fetch(&mut self, plan: Arc<FetchPlan>) -> BoxFuture<'_, Result<FetchRun, StoreError>> {
        Box::pin(async move {
            let (owner, folder) = self.owner_of(plan.folder)?;
            let (mailboxes, mut request) = (self.mailboxes.clone(), Request::Fetch(plan.clone()));
            // A guest's rights are read meanwhile, which saves a round trip. Without them, the run is dropped unseen.
            let starting = FetchRun::start(&mailboxes, &owner, folder, plan, self.behind.patience());
            let (admitted, started) = join(Box::pin(self.admit(&mut request)), starting).await;
            let run = admitted.and(started).map_err(|error| self.explained(error))?;
            self.behind.note_rows(run.is_stale());
            self.note_quorum();
            Ok(run)
        })
    }
}

fn unreadable(error: ReadError) -> StoreError {
    tracing::error!(%error, "the directory cannot be read");
    StoreError::Unavailable
}
