//! What the admin commands share. Each module executes its own, through [`mail_api::execute!`].

use super::LocalNode;
use super::console::ConsoleState;
use super::effects::Rehearsal;
use super::errors::{accepted, blocking, unavailable, unreadable};
use super::paging::fitting;
use super::people::account_import::ShardCounts;
use crate::acme::Acme;
use crate::backup::Backup;
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use cluster::{Clock, Cluster};
use mail_api::admin::{AdminError, ErrorCode, Note};
use mail_core::accounts::Account;
use mail_core::directory::{Directory, claims, references};
use mail_core::dkim::KeyManager;
use mail_core::ids;
use mail_core::replication::format::supports;
use mail_core::replication::propose::propose_until;
use mail_core::settings::Settings;
use mail_flow::delivery::Delivery;
use mail_junk::spam::SpamFilter;
use mail_logins::auth::passkeys::Passkeys;
use mail_logins::auth::passwords::Passwords;
use mail_logins::sources::Sources;
use mail_mailbox::Mailboxes;
use model::directory::DirectoryCommand;
use model::directory::registry::SettingKey;
use model::directory::row::SettingValue;
use model::{Command, Feature, GroupId, Read, ReadError, Refusal, Reply};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// What administration works with.
#[derive(Clone)]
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
    /// Forwards rescued mail.
    pub delivery: Delivery,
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
    /// In a dry run, it takes the changes of the directory.
    rehearsal: Option<Arc<Rehearsal>>,
}

impl Admin {
    /// One per node: it caches the number of accounts in each shard.
    pub fn new(services: Services) -> Admin {
        let (shard_counts, sync_jobs, console) = Default::default();
        Admin { services, shard_counts, sync_jobs, console, rehearsal: None }
    }

    /// One that reads and changes the rehearsal's directory, and proposes nothing itself. Its other services are real.
    pub(super) fn in_rehearsal(&self, rehearsal: Rehearsal) -> Admin {
        let (directory, settings) = (rehearsal.directory().clone(), rehearsal.settings().clone());
        let services = Services { directory, settings, ..self.services.clone() };
        Admin { rehearsal: Some(Arc::new(rehearsal)), ..Admin::new(services) }
    }

    /// `None` unless this is a dry run.
    pub(super) fn rehearsal(&self) -> Option<&Arc<Rehearsal>> {
        self.rehearsal.as_ref()
    }

    /// If so, a command must skip what it would write through other services than the directory.
    pub(super) fn is_rehearsal(&self) -> bool {
        self.rehearsal.is_some()
    }

    /// Proposes to the directory and forgets remembered answers, so that the change holds here at once.
    pub(super) async fn change_directory(&self, command: DirectoryCommand) -> Result<Reply, AdminError> {
        accepted(self.try_to_change_directory(command).await?)
    }

    /// Stores a row of the directory's settings, or removes it.
    pub(super) async fn set_setting(&self, name: SettingKey, value: Option<SettingValue>) -> Result<Reply, AdminError> {
        self.change_directory(DirectoryCommand::SetSetting { name, value }).await
    }

    /// Reads a few rows of this node's directory, on this thread.
    pub(super) fn with_rows<T>(&self, read: impl FnOnce(&dyn Read) -> Result<T, ReadError>) -> Result<T, AdminError> {
        self.services.directory.with_rows(read).map_err(unreadable)
    }

    /// As [`Self::change_directory`]; a refusal is a reply.
    pub(super) async fn try_to_change_directory(&self, command: DirectoryCommand) -> Result<Reply, AdminError> {
        self.try_to_assign(command).await.map(|(reply, _)| reply)
    }

    /// As [`Self::try_to_change_directory`], with a warning for each reference that passes to an address's new holder.
    /// Every change comes this way, so the log has those that a reply does not.
    pub(super) async fn try_to_assign(&self, command: DirectoryCommand) -> Result<(Reply, Vec<Note>), AdminError> {
        let (claimed, mut inherited) = (claims::of(&command), Vec::new());
        if !claimed.is_empty() {
            let (directory, cluster) = (self.services.directory.clone(), self.services.cluster.clone());
            inherited = blocking(move || references::passed_on(&directory, &cluster, &claimed)).await?;
        }
        let reply = self.try_to_propose(GroupId::DIRECTORY, Command::Directory(command.clone())).await;
        self.services.directory.forget_answers();
        let reply = reply?;
        if reply == Reply::Refused(Refusal::Capped) {
            return Err(super::hosting::tenants::capped(self, command).await);
        }
        if !matches!(reply, Reply::Refused(_)) && !self.is_rehearsal() {
            for note in &inherited {
                tracing::info!(reference = note.text, "an address has a new holder");
            }
        }
        Ok((reply, fitting(inherited)))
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
        blocking(move || directory.with_rows(read)).await
    }

    /// Waits until this node's replica of the directory has every acknowledged change.
    pub(super) async fn catch_up(&self) -> Result<(), AdminError> {
        let Services { directory, cluster, .. } = &self.services;
        directory.catch_up_for_change(cluster).await.map_err(|error| unavailable(&error))
    }

    /// Catches up with the directory. Without a quorum this replica answers, which is what is in force here.
    pub(super) async fn refreshed(&self) -> &Admin {
        self.services.directory.catch_up().await;
        self
    }

    /// Refuses what nodes of earlier releases could not read.
    pub(super) async fn needs_format(&self, feature: Feature, before: &str) -> Result<(), AdminError> {
        if supports(&self.services.cluster, feature).await.map_err(|error| unavailable(&error))? {
            return Ok(());
        }
        let error = AdminError::refused(format!("upgrade all nodes to this release before {before}"));
        Err(error.code(ErrorCode::UpgradeNeeded).remedy("see: mailnode node list"))
    }

    /// Tells the shard of a new account.
    pub(super) async fn make_in_shard(&self, account: &Account) -> Result<(), AdminError> {
        if self.is_rehearsal() {
            return Ok(());
        }
        let operation = ids::operation(self.services.clock.now());
        let made = account.make(&self.services.cluster, operation, ADMIN_PROPOSE_TIMEOUT).await;
        accepted(made.map_err(|error| unavailable(&error))?).map(drop)
    }

    /// Proposes; a refusal is a reply.
    pub(super) async fn try_to_propose(&self, group: GroupId, command: Command) -> Result<Reply, AdminError> {
        if let Some(rehearsal) = self.rehearsal.clone() {
            let Command::Directory(command) = command else { return Ok(Reply::Done) };
            return blocking(move || rehearsal.apply(&command)).await;
        }
        let operation = ids::operation(self.services.clock.now());
        let proposed = propose_until(&self.services.cluster, group, operation, command, ADMIN_PROPOSE_TIMEOUT);
        proposed.await.map_err(|error| unavailable(&error))
    }
}
