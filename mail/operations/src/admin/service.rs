//! Dispatches each admin command, and holds what the commands share.

use super::account_import::{self, ShardCounts};
use super::console::{self, ConsoleState};
use super::errors::{accepted, unavailable, unreadable};
use super::{LocalCommand, LocalNode};
use super::{
    account_removal, accounts, aliases, api_tokens, audit, credentials, dkim, domains, forwarding, groups, membership,
    queue, quota, rename, roles, send_as, sending_limits, settings, sieve, undelete, vacation,
};
use crate::acme::Acme;
use crate::backup::Backup;
use cluster::{Clock, Cluster};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::accounts::Account;
use mail::auth::passkeys::Passkeys;
use mail::auth::passwords::Passwords;
use mail::directory::Directory;
use mail::dkim::KeyManager;
use mail::ids;
use mail::limits::ADMIN_PROPOSE_TIMEOUT;
use mail::mailbox::Mailboxes;
use mail::replication::format::supports;
use mail::replication::propose::propose_until;
use mail::settings::Settings;
use mail::sources::Sources;
use mail::spam::SpamFilter;
use mail_api::admin::{AddressCommand, AdminCommand, AdminError, AdminReply, Caller};
use model::directory::DirectoryCommand;
use model::directory::row::NodeState;
use model::{Command, Feature, GroupId, Read, ReadError, Reply};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// What administration works with.
pub struct Services {
    /// Takes proposals and serves reads.
    pub cluster: Cluster,
    /// This node's replica of the directory.
    pub directory: Directory,
    /// The settings in force here.
    pub settings: Settings,
    /// Hashes passwords; holds temporary ones.
    pub passwords: Passwords,
    /// PAM, LDAP and OpenID providers.
    pub sources: Sources,
    /// The built-in spam filter.
    pub spam: SpamFilter,
    /// Passkeys of accounts, which are in their shards.
    pub passkeys: Passkeys,
    /// Takes restored mail.
    pub mailboxes: Mailboxes,
    /// This node's part of the backup.
    pub backup: Backup,
    /// Creates and rotates DKIM keys.
    pub dkim_keys: KeyManager,
    /// Orders certificates.
    pub acme: Acme,
    /// The wall clock.
    pub clock: Arc<dyn Clock>,
    /// The issuer that authenticator apps show for a second factor.
    pub hostname: String,
    /// How many passwords an import hashes at a time.
    pub processors: usize,
    /// Cancels work that continues after its command has been answered.
    pub stop: CancellationToken,
    /// Executes the commands about this machine.
    pub local_node: Arc<dyn LocalNode>,
}

/// Executes admin commands through [`mail_api::AdminService::handle`].
pub struct Admin {
    pub(super) services: Services,
    pub(super) shard_counts: ShardCounts,
    pub(super) sync_jobs: Arc<super::auth::SyncJobs>,
    /// Indexes and history.
    pub console: Arc<ConsoleState>,
}

impl Admin {
    /// One per node: it caches the number of accounts in each shard.
    pub fn new(services: Services) -> Admin {
        Admin { services, shard_counts: ShardCounts::default(), sync_jobs: Arc::default(), console: Arc::default() }
    }

    /// Proposes to the directory and forgets remembered answers, so that the change holds here at once.
    pub(super) async fn change_directory(&self, command: DirectoryCommand) -> Result<Reply, AdminError> {
        accepted(self.try_to_change_directory(command).await?)
    }

    /// As [`Self::change_directory`]; a refusal is a reply.
    pub(super) async fn try_to_change_directory(&self, command: DirectoryCommand) -> Result<Reply, AdminError> {
        let reply = self.try_to_propose(GroupId::DIRECTORY, Command::Directory(command)).await;
        self.services.directory.forget_answers();
        reply
    }

    /// Reads the copy of the directory here, on a blocking thread: for what looks at many rows.
    ///
    /// # Errors
    /// `Unavailable` when the rows cannot be read.
    pub async fn read_directory<T: Send + 'static>(
        &self,
        read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
    ) -> Result<T, AdminError> {
        let directory = self.services.directory.clone();
        let read = cluster::runtime::blocking(move || directory.with_rows(read)).await;
        read.map_err(|error| AdminError::Unavailable(error.to_string()))?.map_err(unreadable)
    }

    /// Waits until this node's replica of the directory has every acknowledged change.
    pub(super) async fn catch_up(&self) -> Result<(), AdminError> {
        let Services { directory, cluster, .. } = &self.services;
        directory.catch_up_for_change(cluster).await.map_err(|error| unavailable(&error))
    }

    /// Refuses what nodes of earlier releases could not read.
    pub(super) async fn needs_format(&self, feature: Feature, before: &str) -> Result<(), AdminError> {
        if supports(&self.services.cluster, feature).await.map_err(|error| unavailable(&error))? {
            return Ok(());
        }
        let reason = format!("upgrade all nodes to this release before {before}; see: mailnode node list");
        Err(AdminError::Refused(reason))
    }

    /// Tells the shard of a new account.
    pub(super) async fn make_in_shard(&self, account: &Account) -> Result<(), AdminError> {
        let operation = ids::operation(self.services.clock.now());
        let made = account.make(&self.services.cluster, operation, ADMIN_PROPOSE_TIMEOUT).await;
        accepted(made.map_err(|error| unavailable(&error))?).map(drop)
    }

    /// Proposes; a refusal is a reply.
    pub(super) async fn try_to_propose(&self, group: GroupId, command: Command) -> Result<Reply, AdminError> {
        let operation = ids::operation(self.services.clock.now());
        let proposed = propose_until(&self.services.cluster, group, operation, command, ADMIN_PROPOSE_TIMEOUT);
        proposed.await.map_err(|error| unavailable(&error))
    }

    /// Executes a command whose rights have been checked.
    pub(super) fn run<'a>(
        &'a self,
        caller: &'a Caller,
        command: AdminCommand,
    ) -> BoxFuture<'a, Result<AdminReply, AdminError>> {
        self.dispatch(caller, command).boxed()
    }

    async fn dispatch(&self, caller: &Caller, command: AdminCommand) -> Result<AdminReply, AdminError> {
        use AdminCommand::*;
        let local = |command| self.services.local_node.execute(self, command);
        match command {
            Status => local(LocalCommand::Status).await,
            Backup(command) => {
                Ok(AdminReply::Backup(self.services.backup.execute(command, &self.services.mailboxes).await?))
            }
            Console(command) => console::execute(self, caller, command).boxed().await.map(AdminReply::Console),
            DomainAdd { name } => domains::add(self, &name).await,
            DomainRemove { name } => domains::remove(self, &name).await,
            DomainList(page) => domains::list(self, page).await,
            Certificate(command) => {
                let local = self.services.local_node.certificate();
                Ok(AdminReply::Certificate(self.services.acme.execute(command, local).await?))
            }
            Dkim { domain, change } => dkim::change(self, &domain, change).await,
            DnsRecords { domain, check } => local(LocalCommand::DnsRecords { domain, check }).await,
            CatchAll { domain, target } => domains::set_catch_all(self, &domain, target.as_deref()).await,
            AccountAdd { address, password, admin } => accounts::add(self, &address, password, admin, None).await,
            AccountPassword { address, password } => accounts::set_password(self, &address, password).await,
            AccountAccess { address, valid_seconds } => accounts::open(self, &address, valid_seconds),
            Access { address, change } => credentials::change(self, &address, change).await,
            AccountRemove { address } => account_removal::remove(self, &address).await,
            AccountLeft { account, shard } => account_removal::left(self, account, shard).await,
            AccountEnable { address, enabled } => accounts::set_enabled(self, &address, enabled).await,
            AccountShare { address, shared } => accounts::set_shared(self, &address, shared).await,
            Group { name, members, add } => groups::change(self, &name, &members, add).await,
            AccountRole { address, role } => roles::set(self, caller, &address, role).await,
            ApiToken(command) => api_tokens::execute(self, caller, command).await,
            Auth(command) => super::auth::execute(self, command).boxed().await,
            Spam(command) => super::spam::execute(self, caller, command).boxed().await.map(AdminReply::Spam),
            Audit(query) => audit::list(self, caller, query).await.map(AdminReply::Audit),
            AccountShow { address } => accounts::show(self, &address),
            AccountSendAs { address, senders, add } => send_as::change(self, &address, &senders, add).await,
            FromCheck { enforce } => send_as::from_check(self, enforce).await,
            GroupList => groups::list(self).await,
            Quota { of, change } => quota::change(self, &of, change).await,
            SieveSet { name, text } => sieve::set(self, &name, text).await,
            Settings(command) => settings::execute(self, command).await.map(AdminReply::Settings),
            SieveList => sieve::list(self),
            SieveFailures { address } => sieve::failures(self, &address).await,
            Undelete { address, removed, selection, action } => {
                undelete::page(self, (&address, removed), &selection, action).await
            }
            UndeleteRemoved => undelete::removed(self).await,
            UndeleteOwners { address } => undelete::owners(self, &address).await,
            UndeleteAccount { address, removed, new_address } => {
                undelete::add_account(self, &address, removed, &new_address).await
            }
            UndeleteRetention { seconds } => undelete::retention(self, seconds).await,
            QuotaList => quota::list(self).await,
            AccountList(page) => accounts::list(self, &page),
            AccountCheck { accounts } => account_import::check(self, &accounts).await,
            AccountImport { accounts } => account_import::import(self, &accounts).await,
            AccountExport { after } => account_import::export(self, after),
            // The admin socket then takes the connection over.
            Transfer { address } => accounts::existing(self, &address).map(|_| AdminReply::Done),
            AliasExport { after } => account_import::export_aliases(self, after.as_deref()),
            AliasAdd { address, targets } => aliases::add(self, &address, &targets).await,
            AliasRemove { address } => aliases::remove(self, &address).await,
            AliasList(page) => aliases::list(self, page).await,
            Address(command) => self.run_address(command).boxed().await,
            QueueList { page, filter } => queue::list(self, &page, filter).await,
            QueueShow { id } => queue::show(self, &id).await,
            QueueChange { id, change } => queue::change(self, &id, change).await,
            SendingLimit { of, change } => sending_limits::change(self, &of, change).await,
            SendingLimitList => sending_limits::list(self).await,
            PasswordLink(command) => self.change_password_link(command).await,
            Trace { about } => local(LocalCommand::Trace { about }).await,
            ReportList { domain } => local(LocalCommand::ReportList { domain }).await,
            Alert(command) => local(LocalCommand::Alert(command)).await,
            Doctor(request) => local(LocalCommand::Doctor(request)).await,
            Setup(command) => super::setup::execute(self, command).boxed().await,
            TokenCreate { valid_seconds } => membership::create_token(self, valid_seconds).await,
            TokenList => membership::list_tokens(self).await,
            TokenRevoke { id } => membership::revoke_token(self, &id).await,
            NodeList => membership::nodes(self).await,
            NodeAddress { name, address } => membership::find_at(self, &name, &address).await,
            NodeDrain { name } => membership::drain(self, &name).await,
            NodeUndrain { name } => membership::set_state(self, &name, NodeState::Active).await,
            NodeRemove { name } => membership::set_state(self, &name, NodeState::Leaving).await,
            NodeReplace { old, new } => membership::replace(self, &old, &new).await,
            ShardList => membership::shards(self).await,
            ShardMove { shard, from, to } => membership::move_shard(self, shard, &from, &to).await,
            Verify { start } => local(LocalCommand::Verify { start }).await,
            ShardRepair { shard, write, skip_entry } => {
                local(LocalCommand::ShardRepair { shard, write, skip_entry }).await
            }
            ClusterSalvage { directory } => super::salvage::directory(self, directory).boxed().await,
            SetAside { assign } => super::salvage::set_aside(self, assign).boxed().await,
            ShardRebalance { dry_run } => membership::rebalance(self, dry_run).await,
        }
    }

    async fn run_address(&self, command: AddressCommand) -> Result<AdminReply, AdminError> {
        use AddressCommand::*;
        match command {
            Rename { old, new } => rename::set_address(self, &old, &new).await,
            Name { address, name } => rename::set_display_name(self, &address, &name).await,
            Forward { address, forward } => forwarding::set(self, &address, forward).await,
            VacationShow { address } => vacation::show(self, &address).await,
            VacationSet { address, vacation } => vacation::set(self, &address, vacation).await,
            Members { address, members, add } => aliases::change_members(self, &address, &members, add).await,
            Senders { address, senders } => aliases::set_senders(self, &address, &senders).await,
            DomainAlias { domain, target } => domains::set_alias(self, &domain, target.as_deref()).await,
        }
    }
}
