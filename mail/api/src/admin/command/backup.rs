//! The backup, and the restore of one account.

use super::prelude::*;

commands! { Backup:
    /// Starts or changes the continuous backup. Without any key, one is generated. `None` leaves the interval of
    /// snapshots or the retention as it is.
    "backup/set" BackupSet { access: BackupAccess, every_seconds: Option<u64>, keep_seconds: Option<u64> }
    -> "backup" BackupReply {
        text: format!("backup set {}{}{}", access.target.url, time("every", every_seconds), time("keep", keep_seconds)),
        rights: admins(), effect: Changes(Backup, Atomic), risk: keeps(keep_seconds), redact: nothing,
    }

    /// Saves the last changes and stops the backup. The target keeps its content and the cluster the key.
    "backup/off" BackupOff -> "backup" BackupReply {
        text: "backup off",
        rights: admins(), effect: Changes(Backup, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Waits until everything acknowledged is saved. `full` starts a generation, which uploads everything again.
    "backup/now" BackupNow { snapshot: bool, full: bool } -> "backup" BackupReply {
        text: format!("backup now{}", flag("full", *full)),
        rights: admins(), effect: Changes(Backup, Atomic), risk: Harmless, redact: nothing,
    }

    /// The generations of a backup, by default the cluster's.
    "backup/list" BackupList(access: Option<BackupAccess>) -> "backup" BackupReply {
        text: "backup list",
        rights: if access.is_some() { admins() } else { readers() }, effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Reads and checks all of a backup.
    "backup/verify" BackupVerify(access: Option<BackupAccess>) -> "backup" BackupReply {
        text: "backup verify",
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Deletes what has expired. `keep_seconds` overrides the retention for this run.
    "backup/prune" BackupPrune { keep_seconds: Option<u64>, dry_run: bool } -> "backup" BackupReply {
        text: format!("backup prune{}{}", flag("dry-run", *dry_run), time("keep", keep_seconds)),
        rights: admins(), effect: if *dry_run { Rehearses } else { Changes(Backup, Atomic) },
        risk: if *dry_run { Harmless } else { keeps(keep_seconds) }, redact: nothing,
    }

    /// Puts the missing mail of an account back.
    "backup/restore-account" BackupRestore { access: BackupAccess, request: AccountRestore } -> "backup" BackupReply {
        text: format!("restore {} --account {}", access.target.url, request.address)
            + &option("from", request.from.as_deref())
            + &flag("dry-run", request.dry_run),
        rights: admins(), effect: if request.dry_run { Rehearses } else { Changes(Backup, Steps) },
        risk: dangerous_if(request.from.is_some() && !request.dry_run), redact: nothing,
    }

    /// Continues a command that replied [`BackupReply::Running`].
    "backup/poll" BackupPoll { task: u32 } -> "backup" BackupReply {
        text: "backup or restore",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// How many seconds are kept: without limit while the backup is off, and `None` if there has never been one.
    "backup/retention" BackupRetention -> "retention" Option<u64> {
        text: "backup retention",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Makes a job of the command that gave this reply.
    "console/detach" BackupDetach(reply: BackupReply) -> "console/job" admin::BackupJob {
        text: "backup job",
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// A job, whichever node runs it.
    "console/job" BackupJob(id: String) -> "console/job" admin::BackupJob {
        text: "backup job",
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }
}

/// A command that replies [`BackupReply::Running`] until it has its outcome.
pub trait BackupTask: Command<Reply = BackupReply> {
    type Outcome;

    fn finished(outcome: Self::Outcome) -> BackupReply;

    /// `None` unless `reply` is the last one of this command.
    fn outcome(reply: BackupReply) -> Option<Self::Outcome>;
}

macro_rules! tasks {
    ($($name:ident => $variant:ident($outcome:ty),)+) => {$(
        impl BackupTask for $name {
            type Outcome = $outcome;

            fn finished(outcome: $outcome) -> BackupReply {
                BackupReply::$variant(outcome)
            }

            fn outcome(reply: BackupReply) -> Option<$outcome> {
                if let BackupReply::$variant(outcome) = reply { Some(outcome) } else { None }
            }
        }
    )+};
}

tasks! {
    BackupSet => Set(admin::BackupSet),
    BackupOff => Off(Option<String>),
    BackupNow => Saved(BackupSaved),
    BackupList => Listed(Vec<BackupItem>),
    BackupVerify => Verified(BackupVerified),
    BackupPrune => Pruned(admin::BackupPruned),
    BackupRestore => Restored(RestoreReport),
}

fn time(name: &str, seconds: &Option<u64>) -> String {
    option(name, seconds.map(|seconds| format!("{seconds}s")))
}

fn keeps(seconds: &Option<u64>) -> Risk<'_> {
    seconds.map_or(Dangerous, |seconds| KeepsOnly(Retained::Backups, seconds))
}
