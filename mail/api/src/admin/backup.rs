//! Commands and replies of backup and restore. Times in replies are RFC 3339 with milliseconds.

use super::display::option;
use serde::{Deserialize, Serialize};
use std::fmt;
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

/// A command about backups. It has no `Debug`, since it carries secrets (I14).
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BackupCommand {
    /// Starts or changes the continuous backup.
    Set {
        /// Without any key, one is generated.
        access: BackupAccess,
        /// The interval of snapshots; `None` leaves it.
        every_seconds: Option<u64>,
        /// The retention; `None` leaves it.
        keep_seconds: Option<u64>,
    },
    /// Saves the last changes and stops it. The target keeps its content and the cluster the key.
    Off,
    /// Waits until everything acknowledged is saved.
    Now {
        /// Also takes snapshots.
        snapshot: bool,
        /// Starts a generation, which uploads everything again.
        full: bool,
    },
    /// Lists the generations of a backup, by default the cluster's.
    List(Option<BackupAccess>),
    /// Reads and checks all of it.
    Verify(Option<BackupAccess>),
    /// Deletes what has expired.
    Prune {
        /// Overrides the retention for this run.
        keep_seconds: Option<u64>,
        /// Only counts.
        dry_run: bool,
    },
    /// Puts the missing mail of an account back.
    RestoreAccount {
        /// The backup.
        access: BackupAccess,
        /// The account and the moment.
        request: AccountRestore,
    },
    /// Asks for the result of a command that replied [`BackupReply::Running`].
    Poll {
        /// From that reply.
        task: u32,
    },
}

impl BackupCommand {
    /// Whether it changes the cluster or the target.
    pub fn changes(&self) -> bool {
        !matches!(self, Self::List(_) | Self::Verify(_) | Self::Poll { .. })
    }
}

impl fmt::Display for BackupCommand {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let dry = |dry_run: bool| if dry_run { " --dry-run" } else { "" };
        let time = |name: &str, seconds: &Option<u64>| option(name, seconds.map(|seconds| format!("{seconds}s")));
        match self {
            Self::Set { access, every_seconds, keep_seconds } => {
                write!(
                    out,
                    "backup set {}{}{}",
                    access.target.url,
                    time("every", every_seconds),
                    time("keep", keep_seconds)
                )
            }
            Self::Off => write!(out, "backup off"),
            Self::Now { full, .. } => write!(out, "backup now{}", if *full { " --full" } else { "" }),
            Self::List(_) => write!(out, "backup list"),
            Self::Verify(_) => write!(out, "backup verify"),
            Self::Prune { keep_seconds, dry_run } => {
                write!(out, "backup prune{}{}", dry(*dry_run), time("keep", keep_seconds))
            }
            Self::RestoreAccount { access, request } => {
                write!(out, "restore {} --account {}{}", access.target.url, request.address, dry(request.dry_run))
            }
            Self::Poll { .. } => write!(out, "backup or restore"),
        }
    }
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
    /// Its address in the backup and in the cluster.
    pub address: String,
    /// Without a moment, mail of any time is restored.
    pub options: RestoreOptions,
    /// Only counts.
    pub dry_run: bool,
}

/// The reply to a [`BackupCommand`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BackupReply {
    /// The command continues while it is polled.
    Running {
        /// For [`BackupCommand::Poll`].
        task: u32,
        /// Transferred by this node so far.
        bytes: u64,
    },
    /// The backup is off; with the reason, if the last changes could not be saved.
    Off(Option<String>),
    /// The backup is set.
    Set {
        /// A key that was generated; it is never shown again.
        new_key: Option<String>,
        /// The interval of snapshots.
        every_seconds: u64,
        /// The retention.
        keep_seconds: u64,
    },
    /// The backup is current.
    Saved {
        /// Everything acknowledged before is saved.
        until: String,
        /// Except so many bodies, which no replica can read.
        unreadable: u64,
    },
    /// Generations, oldest first.
    Listed(Vec<BackupItem>),
    /// The result of a verification.
    Verified(BackupVerified),
    /// What was deleted.
    Pruned(BackupSize),
    /// What was restored.
    Restored(RestoreReport),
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
    /// Messages that were put into mailboxes.
    pub messages: u64,
    /// Folders that were created, for one account.
    pub folders: u64,
    /// Contacts, filters and the like, for one account.
    pub objects: u64,
    /// Queued messages, all on hold.
    pub held: u64,
    /// What could not be restored.
    pub problems: Vec<String>,
    /// What else the administrator should know.
    pub notes: Vec<String>,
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
