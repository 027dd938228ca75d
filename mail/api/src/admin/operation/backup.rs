//! Arguments and replies of backup and restore. Times in replies are RFC 3339 with milliseconds.

use crate::admin::BackupSaved;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Where a backup is. Also stored in the directory, so a new field needs a default.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct BackupTarget {
    /// An absolute path, or `s3://BUCKET[/PREFIX]`.
    pub url: String,
    /// The URL of an S3 service.
    pub endpoint: Option<String>,
    /// Its region.
    pub region: Option<String>,
    /// Access key ID and secret access key.
    pub credentials: Option<(String, String)>,
}

/// A target with its key. What is left out comes from the cluster's settings.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct BackupAccess {
    /// The target.
    pub target: BackupTarget,
    /// The content of the key file.
    pub key: Option<Vec<u8>>,
    /// Other readings of the key file, tried only on an existing backup that rejects `key`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_keys: Vec<String>,
}

/// What every restore is told.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RestoreOptions {
    /// The moment, in milliseconds since 1970.
    pub at: Option<u64>,
    /// Continues past missing and damaged objects.
    pub skip_damaged: bool,
}

/// The restore of one account.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AccountRestore {
    /// Its address in the cluster, and by default in the backup.
    pub address: String,
    /// The address in the backup whose mail it gets, even if that was another person's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Without a moment, mail of any time is restored.
    pub options: RestoreOptions,
    /// Changes nothing.
    pub dry_run: bool,
}

/// The reply to a [`crate::admin::BackupTask`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BackupReply {
    /// The command continues while it is polled.
    Running {
        /// For [`crate::admin::command::BackupPoll`].
        task: u32,
        /// Transferred by this node so far.
        bytes: u64,
    },
    /// The backup is off; with the reason, if the last changes could not be saved.
    Off(Option<String>),
    /// The backup is set.
    Set(BackupSet),
    /// The backup is current.
    Saved(BackupSaved),
    /// Generations, oldest first.
    Listed(Vec<BackupItem>),
    /// The result of a verification.
    Verified(BackupVerified),
    /// What was deleted.
    Pruned(BackupPruned),
    /// What was restored.
    Restored(RestoreReport),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupSet {
    /// Set if the node has generated the key. It is not shown again, and nothing can be restored without it.
    pub new_key: Option<String>,
    pub every_seconds: u64,
    pub keep_seconds: u64,
    /// True if the bucket keeps deleted objects as old versions, so that pruning frees and erases nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub versioned: Option<bool>,
    /// Set if the directory does not outlast a restart or its container.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
}

/// What a prune has deleted.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupPruned {
    /// The number of objects.
    pub objects: u64,
    /// Their stored size.
    pub bytes: u64,
    /// True if the bucket keeps them as old versions, until its lifecycle rules expire those.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub versioned: Option<bool>,
}

/// A generation: an unbroken history of the cluster.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupItem {
    /// Its directory in the target.
    pub generation: u64,
    /// The first moment that it restores; `None` while it is incomplete.
    pub from: Option<String>,
    /// The last such moment.
    pub until: Option<String>,
    /// The times in between that it restores only in part.
    pub gaps: Vec<BackupGap>,
    /// What it takes in the target.
    #[serde(flatten)]
    pub size: BackupSize,
}

/// A time for which the backup lacks the log of some shard.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupGap {
    /// The last upload before it.
    pub from: String,
    /// The snapshot that ended it.
    pub until: String,
}

/// Objects in a target.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupSize {
    /// Their number.
    pub objects: u64,
    /// Their stored size.
    pub bytes: u64,
}

impl BackupSize {
    /// Counts objects of these sizes.
    pub fn add(&mut self, sizes: impl Iterator<Item = u64>) {
        sizes.for_each(|size| (self.objects, self.bytes) = (self.objects + 1, self.bytes + size));
    }
}

/// The result of a verification.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupVerified {
    /// Bodies that were checked.
    pub bodies: u64,
    /// Their size before compression.
    pub bytes: u64,
    /// The generations that have problems.
    pub damaged_generations: Vec<u64>,
    /// Whether the newest is complete and has none.
    pub newest_is_sound: bool,
    /// Empty when the backup is sound.
    pub problems: Vec<String>,
}

/// What a restore did.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RestoreReport {
    /// Everything acknowledged before is restored; `None` when there are problems.
    pub until: Option<String>,
    /// Accounts that were created.
    pub accounts: u64,
    /// The new password of a removed account that has returned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
    /// Messages that were put into mailboxes.
    pub messages: u64,
    /// Folders that were created, for one account.
    pub folders: u64,
    /// Contacts, filters and the like, for one account.
    pub objects: u64,
    /// What these are.
    pub object_kinds: RestoredObjects,
    /// Events and tasks, for one account.
    pub events: u64,
    /// Queued messages, all on hold.
    pub held: u64,
    /// The host names of the cluster's nodes, after a restore of everything.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hostnames: Vec<String>,
    /// What could not be restored.
    pub problems: Vec<String>,
    /// What else the administrator should know.
    pub notes: Vec<String>,
    /// For one account.
    #[serde(flatten)]
    pub effects: crate::admin::Effects,
}

/// Numbers of restored objects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RestoredObjects {
    pub calendars: u64,
    pub address_books: u64,
    pub contacts: u64,
    /// Sieve scripts.
    pub filters: u64,
    /// Identities, the vacation response, saved searches and the webmail's settings.
    pub settings: u64,
}

impl RestoredObjects {
    pub fn total(&self) -> u64 {
        self.calendars + self.address_books + self.contacts + self.filters + self.settings
    }
}

/// The backup in `status`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupStatus {
    /// Its URL.
    pub target: String,
    /// Nothing is saved since a restore.
    pub paused: bool,
    /// Everything acknowledged before can be restored; `None` until the first backup is complete.
    pub saved_until: Option<String>,
    /// The time since then.
    pub age_seconds: Option<u64>,
    /// The interval of snapshots.
    pub every_seconds: u64,
    /// The retention.
    pub keep_seconds: u64,
    /// What needs attention.
    pub problem: Option<String>,
}
