//! Carries out admin commands: hands each to the file of its kind, and holds what they share.

use super::import::{self, ShardCounts};
use super::readiness::lost_quorum;
use super::{AdminCommand, AdminError, AdminReply, ListenerItem};
use super::{
    access, accounts, dkim, dns, groups, members, names, queue, quota, removal, repair, reports, sending, sieve,
    status, trace,
};
use crate::context::Services;
use crate::net::Permits;
use crate::search::SearchIndex;
use cluster::ProposeError;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::accounts::Account;
use mail::auth::passkeys::Passkeys;
use mail::directory::{
    AddressError, local_domain, normalise_address, normalise_domain, normalise_new_address, normalise_target, unquoted,
};
use mail::ids;
use mail::limits::ADMIN_PROPOSE_TIMEOUT;
use mail::replication::propose::propose_until;
use model::directory::row::NodeState;
use model::directory::{DirectoryCommand, view};
use model::{Command, GroupId, Read, ReadError, Refusal, Reply};
use std::time::Instant;

/// What `status` tells of this process.
pub struct NodeFacts {
    /// When it started.
    pub started: Instant,
    /// Where it listens.
    pub listeners: Vec<ListenerItem>,
    /// Counts sessions.
    pub permits: Permits,
    /// Knows how much is still to be indexed.
    pub search: SearchIndex,
    /// Passkeys of accounts, which are in their shards.
    pub passkeys: Passkeys,
}

/// The admin commands of a node.
pub struct NodeAdmin {
    pub(super) services: Services,
    pub(super) facts: NodeFacts,
    pub(super) shard_counts: ShardCounts,
}

impl NodeAdmin {
    /// The commands over these services.
    pub fn new(services: Services, facts: NodeFacts) -> NodeAdmin {
        NodeAdmin { services, facts, shard_counts: ShardCounts::default() }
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
    pub(super) async fn read_directory<T: Send + 'static>(
        &self,
        read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
    ) -> Result<T, AdminError> {
        let directory = self.services.directory.clone();
        let read = tokio::task::spawn_blocking(move || directory.with_rows(read)).await;
        read.map_err(|error| AdminError::Unavailable(error.to_string()))?.map_err(unreadable)
    }

    /// Refuses what nodes of earlier releases could not read.
    pub(super) async fn needs_format(&self, format: u32, before: &str) -> Result<(), AdminError> {
        if self.services.cluster.active_format().await >= format {
            return Ok(());
        }
        let reason = format!("every node must run this release before {before}; see: mailnode node list");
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

    /// What cannot be done without a quorum names the group, the missing nodes and the next command.
    fn with_lost_quorum(&self, error: AdminError) -> AdminError {
        match (error, lost_quorum(&self.services.cluster, &self.services.directory)) {
            (AdminError::Unavailable(reason), Some(loss)) => AdminError::Unavailable(format!("{reason}: {loss}")),
            (error, _) => error,
        }
    }

    async fn run(&self, command: AdminCommand) -> Result<AdminReply, AdminError> {
        use AdminCommand::*;
        match command {
            Status => status::report(self).await,
            DomainAdd { name } => names::add_domain(self, &name).await,
            DomainRemove { name } => names::remove_domain(self, &name).await,
            DomainList(page) => names::list_domains(self, page).await,
            Dkim { domain, change } => dkim::change(self, &domain, change).await,
            DnsRecords { domain, check } => dns::records(self, &domain, check).await,
            CatchAll { domain, target } => names::set_catch_all(self, &domain, target.as_deref()).await,
            AccountAdd { address, password, admin } => accounts::add(self, &address, password, admin).await,
            AccountPassword { address, password } => accounts::set_password(self, &address, password).await,
            AccountAccess { address, valid_seconds } => accounts::open(self, &address, valid_seconds),
            Access { address, change } => access::change(self, &address, change).await,
            AccountRemove { address } => removal::remove(self, &address).await,
            AccountLeft { account, shard } => removal::left(self, account, shard).await,
            AccountEnable { address, enabled } => accounts::set_enabled(self, &address, enabled).await,
            AccountShare { address, shared } => accounts::set_shared(self, &address, shared).await,
            Group { name, members, add } => groups::change(self, &name, &members, add).await,
            GroupList => groups::list(self).await,
            Quota { of, change } => quota::change(self, &of, change).await,
            SieveSet { name, text } => sieve::set(self, &name, text).await,
            SieveList => sieve::list(self),
            SieveFailures { address } => sieve::failures(self, &address).await,
            QuotaList => quota::list(self).await,
            AccountList(page) => accounts::list(self, &page),
            AccountCheck { accounts } => import::check(self, &accounts).await,
            AccountImport { accounts } => import::import(self, &accounts).await,
            AccountExport { after } => import::export(self, after),
            // The admin socket itself takes it over.
            Transfer { .. } => Err(AdminError::Refused("mail is copied over the admin socket only".to_owned())),
            AliasExport { after } => import::export_aliases(self, after.as_deref()),
            AliasAdd { address, targets } => names::add_alias(self, &address, &targets).await,
            AliasRemove { address } => names::remove_alias(self, &address).await,
            AliasList(page) => names::list_aliases(self, &page),
            QueueList { page, filter } => queue::list(self, &page, filter).await,
            QueueShow { id } => queue::show(self, &id).await,
            QueueChange { id, change } => queue::change(self, &id, change).await,
            SendingLimit { of, change } => sending::change(self, &of, change).await,
            SendingLimitList => sending::list(self).await,
            Trace { about } => trace::show(self, &about).await,
            ReportList { domain } => reports::list(self, domain.as_deref()).await,
            TokenCreate { valid_seconds } => members::create_token(self, valid_seconds).await,
            TokenList => members::list_tokens(self).await,
            TokenRevoke { id } => members::revoke_token(self, &id).await,
            NodeList => members::nodes(self).await,
            NodeAddress { name, address } => members::find_at(self, &name, &address).await,
            NodeDrain { name } => members::drain(self, &name).await,
            NodeUndrain { name } => members::set_state(self, &name, NodeState::Active).await,
            NodeRemove { name } => members::set_state(self, &name, NodeState::Leaving).await,
            NodeReplace { old, new } => members::replace(self, &old, &new).await,
            ShardList => members::shards(self).await,
            ShardMove { shard, from, to } => members::move_shard(self, shard, &from, &to).await,
            ShardRepair { shard, write, skip_entry } => repair::repair(self, shard, write, skip_entry).await,
            ShardRebalance { dry_run } => members::rebalance(self, dry_run).await,
        }
    }
}

impl mail_api::AdminService for NodeAdmin {
    fn handle(&self, command: AdminCommand) -> BoxFuture<'_, Result<AdminReply, AdminError>> {
        async move {
            let (said, changes) = (format!("{command:?}"), command.changes());
            let result = self.run(command).await.map_err(|error| self.with_lost_quorum(error));
            match &result {
                Ok(_) if changes => tracing::info!(command = said, "admin"),
                Ok(_) => tracing::debug!(command = said, "admin"),
                Err(error) => tracing::info!(command = said, %error, "admin: not done"),
            }
            result
        }
        .boxed()
    }
}

/// An address as the directory keeps it.
pub(super) fn address(text: &str) -> Result<String, AdminError> {
    unquoted(text).and_then(|plain| normalise_address(&plain)).map_err(|error| wrong(text, error))
}

/// As [`address`], for one that is to be made or written to.
pub(super) fn new_address(text: &str) -> Result<String, AdminError> {
    unquoted(text).and_then(|plain| normalise_new_address(&plain)).map_err(|error| wrong(text, error))
}

/// An address that an alias or catch-all leads to.
pub(super) fn target_address(admin: &NodeAdmin, text: &str) -> Result<String, AdminError> {
    let plain = unquoted(text).map_err(|error| wrong(text, error))?;
    let directory = &admin.services.directory;
    let domain = plain.rsplit_once('@').map_or("", |(_, domain)| domain);
    let is_local = directory.is_local_domain(domain).map_err(unreadable)?;
    // An account or alias whose own name has a `+` is meant itself.
    let whole = normalise_new_address(&plain).map_err(|error| wrong(text, error))?;
    let exact = |rows: &dyn Read| Ok(view::account_id(rows, &whole)?.is_some() || view::alias(rows, &whole)?.is_some());
    if directory.with_rows(exact).map_err(unreadable)? {
        return Ok(whole);
    }
    normalise_target(&plain, is_local).map_err(|error| wrong(text, error))
}

/// As [`domain`], for one that is to be made.
pub(super) fn new_domain(text: &str) -> Result<String, AdminError> {
    local_domain(text).map_err(|error| wrong(text, error))
}

/// A domain as the directory keeps it.
pub(super) fn domain(text: &str) -> Result<String, AdminError> {
    match normalise_domain(text) {
        Ok(domain) if domain.starts_with('[') => Err(wrong(text, AddressError::Domain)),
        Ok(domain) => Ok(domain),
        Err(_) => Err(wrong(text, AddressError::Domain)),
    }
}

/// A refusal is an error.
pub(super) fn accepted(reply: Reply) -> Result<Reply, AdminError> {
    match reply {
        Reply::Refused(refusal) => Err(AdminError::Refused(refusal_words(refusal).to_owned())),
        reply => Ok(reply),
    }
}

fn wrong(text: &str, error: AddressError) -> AdminError {
    AdminError::Refused(format!("{text:?}: {error}"))
}

/// A refusal with the name it is about.
pub(super) fn about(name: &str) -> impl Fn(AdminError) -> AdminError {
    move |error| match error {
        AdminError::Refused(reason) => AdminError::Refused(format!("{name}: {reason}")),
        other => other,
    }
}

/// The rows cannot be read.
pub(super) fn unreadable(error: ReadError) -> AdminError {
    AdminError::Unavailable(error.to_string())
}

fn unavailable(error: &ProposeError) -> AdminError {
    AdminError::Unavailable(match error {
        ProposeError::Unknown => "the outcome is not known: check it, then repeat the command if needed".to_owned(),
        ProposeError::Unavailable | ProposeError::NotLeader { .. } => {
            "too few nodes answer, or no leader is elected yet; see: mailnode status".to_owned()
        }
        other => other.to_string(),
    })
}

/// A refusal in words.
pub(super) fn refusal_words(refusal: Refusal) -> &'static str {
    match refusal {
        Refusal::Exists => "exists already",
        Refusal::NotFound => "not found; its domain must be local, see: mailnode domain list",
        Refusal::NoAccount => "no such account",
        Refusal::Invalid => "not valid",
        Refusal::Cannot => "still has accounts or aliases",
        Refusal::Limit => "over the bound",
        Refusal::NoFolder => "no such folder",
        Refusal::NameTooLong => "the name is too long",
        Refusal::UidsExhausted | Refusal::WrongGroup | Refusal::Gone => "cannot be done",
        Refusal::Expired => "the token has expired",
        Refusal::Used => "the token was used by another node",
        Refusal::Outdated => "the node's release is older than what the cluster uses",
        Refusal::Stale => "changed by somebody else meanwhile; try again",
    }
}
