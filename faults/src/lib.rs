//! Faults that can be planted to see that a test finds them. In every build but one made for that, [`planted`] is
//! constantly false and costs nothing; the `mailnode` binary does not compile in the other.
#![forbid(unsafe_code)]

mod marks;

pub use marks::{RECORDS_MARKS, mark, mark_if, marks};

use std::sync::atomic::{AtomicU8, AtomicU32, Ordering::Relaxed};

/// Whether faults can be planted in this build.
pub const ENABLED: bool = cfg!(planted);

/// A broken promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Fault {
    /// The log says that an entry is durable before it is synced (I1).
    AckBeforeSync = 1,
    /// Apply draws UIDs from a counter of the process instead of the folder's row (I3, I6).
    UidFromLocalCounter = 2,
    /// Apply reads this machine's clock (I3).
    ApplyReadsClock = 3,
    /// A retry is carried out again (I7, I8).
    DedupOff = 4,
    /// A leader answers reads without asking its quorum (I10).
    StaleLeaderServes = 5,
    /// A vote is answered and never written (Raft's own rule).
    VoteNotWritten = 6,
    /// A record counts as durable without the bodies it names (I2).
    BodyUnsynced = 7,
    /// A leader sends queued messages without a committed claim, so that a deposed one sends as well (I7).
    StaleLeaderSends = 8,
    /// STORE changes what has changed after UNCHANGEDSINCE (I3).
    UnchangedSinceIgnored = 9,
    /// A change of flags leaves the message's MODSEQ as it was (I6).
    FlagsKeepModseq = 10,
    /// An expunge leaves no trace for who asks later what vanished (I6).
    VanishedForgotten = 11,
    /// An expunge takes every message of its folder (I1).
    ExpungeTakesAll = 12,
    /// A peer that cannot be reached counts as having every entry (I10).
    UnreachableCounted = 13,
    /// An undone COPY leaves what it had copied (I5).
    UndoneCopyStays = 14,
    /// QUIT of POP3 leaves one of the messages that it says it has deleted (I1).
    QuitKeepsOne = 15,
    /// What a script sorts is stored in the inbox (I7).
    FiledInInbox = 16,
    /// Deliveries do not look at quotas.
    QuotaIgnored = 17,
    /// What a user has read in a mailbox of another is replaced whatever it is by now (I3).
    SeenOverwritten = 18,
    /// A message that becomes read in a mailbox of another keeps its MODSEQ, so that clients miss the change (I6).
    SeenKeepsModseq = 19,
    /// A session reads the groups of its user without asking a quorum (I10).
    GroupsFromHere = 20,
    /// A delivery that has not asked for scripts is stored although a recipient has one (I7).
    ScriptsIgnored = 21,
    /// The leader of a shard never looks for mailboxes of removed accounts.
    OrphansKept = 22,
    /// Admin commands decide by this node's replica of the directory without catching up (I10).
    AdminReadsStale = 23,
    /// Each attempt to queue a daily report has a new message id (I8).
    ReportIdRandom = 24,
    /// A deleted message is retained without a hold on its body (I2).
    RetainedBodyNotHeld = 25,
    /// A body is served without comparing it with its hash (I15).
    DamageServed = 26,
    /// The scrub does not compare the rows of replicas (I15).
    ChecksumsIgnored = 27,
    /// A segment of the backup is written although its pack was not.
    BackupIgnoresError = 28,
    /// Settings are swapped whatever their values are by now (I3).
    SwapUnconditional = 29,
    /// Each attempt to send an alert has a new message id (I8).
    AlertIdRandom = 30,
    /// The old address of a renamed account leads nowhere.
    RenameDropsAddress = 31,
    /// A node answers an ACME challenge from its own replica without catching up (I10).
    ChallengeReadsStale = 32,
    /// The audit record follows its change in an entry of its own.
    AuditAfterChange = 33,
    /// A repeated admin request is executed again (I8).
    IdempotencyKeyForgotten = 34,
    /// A node accepts an API token by its own replica without catching up (I10).
    TokenReadsStale = 35,
    /// A synchronisation overwrites accounts that changed after its listing began.
    StaleListingApplied = 36,
    /// A running node keeps removed samples in its spam model (I13).
    RemovedSamplesKept = 37,
    /// Concurrent copies of a message do not wait for each other in a `duplicate` test.
    DuplicatesUnclaimed = 38,
    /// A replica with less log than it has acknowledged votes all the same (I19).
    OldDataVotes = 40,
    /// A node does not persist the log positions of its peers (I19).
    PeerForgetsMarks = 41,
    /// Replicas whose committed histories differ carry on as if they agreed (I19).
    DivergenceIgnored = 42,
    /// Mail that only an outvoted replica has does not return to its mailbox (I19).
    SalvageSkipped = 43,
    /// A folder keeps its UIDVALIDITY although two histories have assigned its UIDs (I6).
    DivergedUidsKept = 44,
    /// `status` counts a replica that answers, although it lags, has old data or a sick disk (I20).
    CanLoseCountsSick = 45,
    /// A node uses and trusts its system clock, whatever that does (I19).
    ClockJumpFollowed = 46,
    /// A node does not compare its clock with those of the others (I19).
    ClockMajorityIgnored = 47,
    /// A sender's retry after an unknown outcome is stored as a new message (I7).
    RetryUnrecognised = 48,
    /// Every message that equals an unacknowledged one is merged with it, not only the first (I1).
    RetryUnclaimed = 49,
    /// A node with a sick disk or a wrong clock keeps its leadership (I19).
    SickLeaderStays = 50,
    /// A leader appends although it knows that its group cannot commit.
    BlockedShardAppends = 51,
    /// A replica that is far behind counts as able to commit (I20).
    LagIgnored = 52,
    /// The directory's log stands still while a node is absent (I19).
    NoopsSkipped = 53,
    /// An account that is created while a node is absent gets the next id (I19).
    AccountIdsReused = 54,
    /// A snapshot is installed without a comparison with the operations that the replica has applied (I19).
    SnapshotUnchecked = 55,
    /// Entries of a node that doubts its clock forget operations by their time (I7).
    DoubtedClockForgets = 56,
    /// A node that joined in an outvoted history stays outside the cluster, with its mail (I19).
    JoinUndone = 57,
    /// An account redirects each copy of a message that reaches it.
    RedirectRepeated = 58,
    /// Each attempt to deliver a Junk digest has a new message id (I7).
    DigestIdRandom = 59,
    /// An import makes accounts beyond their domain's cap.
    CapIgnored = 60,
    /// Delegated work begins again on the next replica, instead of after its last answer.
    DelegationRestarts = 61,
    /// `status` counts the loss of a zone as that of its first node (I20).
    ZoneCountsAsOneNode = 62,
    /// The directory keeps five voters although one zone has three of them.
    ZoneHoldsMajority = 63,
    /// Any pulse of a leader's node keeps its followers from electing, also after that node has restarted.
    AnyPulseVouches = 64,
    /// A witness releases a body once one full replica has confirmed it (I1).
    WitnessReleasesEarly = 65,
    /// A resource is replaced or removed although it has changed since the proposer read it (I3).
    DavIgnoresCondition = 66,
    /// Nodes whose link is broken use no detour, although a third reaches both.
    NoDetours = 67,
    /// `status` overlooks that a node carries the detour between two others (I20).
    DetourNodeExpendable = 68,
    /// An undone COPY or MULTIAPPEND takes messages that have no other place (I22).
    UndoTakesLastPlace = 69,
}

/// All of them.
pub const ALL: [Fault; 68] = [
    Fault::AckBeforeSync,
    Fault::UidFromLocalCounter,
    Fault::ApplyReadsClock,
    Fault::DedupOff,
    Fault::StaleLeaderServes,
    Fault::VoteNotWritten,
    Fault::BodyUnsynced,
    Fault::StaleLeaderSends,
    Fault::UnchangedSinceIgnored,
    Fault::FlagsKeepModseq,
    Fault::VanishedForgotten,
    Fault::ExpungeTakesAll,
    Fault::UnreachableCounted,
    Fault::UndoneCopyStays,
    Fault::QuitKeepsOne,
    Fault::FiledInInbox,
    Fault::QuotaIgnored,
    Fault::SeenOverwritten,
    Fault::SeenKeepsModseq,
    Fault::GroupsFromHere,
    Fault::ScriptsIgnored,
    Fault::OrphansKept,
    Fault::AdminReadsStale,
    Fault::ReportIdRandom,
    Fault::RetainedBodyNotHeld,
    Fault::DamageServed,
    Fault::ChecksumsIgnored,
    Fault::BackupIgnoresError,
    Fault::SwapUnconditional,
    Fault::AlertIdRandom,
    Fault::RenameDropsAddress,
    Fault::ChallengeReadsStale,
    Fault::AuditAfterChange,
    Fault::IdempotencyKeyForgotten,
    Fault::TokenReadsStale,
    Fault::StaleListingApplied,
    Fault::RemovedSamplesKept,
    Fault::DuplicatesUnclaimed,
    Fault::OldDataVotes,
    Fault::PeerForgetsMarks,
    Fault::DivergenceIgnored,
    Fault::SalvageSkipped,
    Fault::DivergedUidsKept,
    Fault::CanLoseCountsSick,
    Fault::ClockJumpFollowed,
    Fault::ClockMajorityIgnored,
    Fault::RetryUnrecognised,
    Fault::RetryUnclaimed,
    Fault::SickLeaderStays,
    Fault::BlockedShardAppends,
    Fault::LagIgnored,
    Fault::NoopsSkipped,
    Fault::AccountIdsReused,
    Fault::SnapshotUnchecked,
    Fault::DoubtedClockForgets,
    Fault::JoinUndone,
    Fault::RedirectRepeated,
    Fault::DigestIdRandom,
    Fault::CapIgnored,
    Fault::DelegationRestarts,
    Fault::ZoneCountsAsOneNode,
    Fault::ZoneHoldsMajority,
    Fault::AnyPulseVouches,
    Fault::WitnessReleasesEarly,
    Fault::DavIgnoresCondition,
    Fault::NoDetours,
    Fault::DetourNodeExpendable,
    Fault::UndoTakesLastPlace,
];

static PLANTED: AtomicU8 = AtomicU8::new(0);

/// Plants a fault in this process; none for `None`. Without effect where they cannot be planted.
pub fn plant(fault: Option<Fault>) {
    PLANTED.store(fault.map_or(0, |fault| fault as u8), Relaxed);
}

/// Whether this fault is planted.
#[inline]
pub fn planted(fault: Fault) -> bool {
    ENABLED && PLANTED.load(Relaxed) == fault as u8
}

/// A number that every caller in this process gets another of: what no replica may use.
pub fn local_counter() -> u32 {
    static COUNTER: AtomicU32 = AtomicU32::new(1);
    COUNTER.fetch_add(1, Relaxed)
}

impl Fault {
    /// Its name on a command line.
    pub fn name(self) -> &'static str {
        match self {
            Fault::AckBeforeSync => "ack-before-sync",
            Fault::UidFromLocalCounter => "uid-from-local-counter",
            Fault::ApplyReadsClock => "apply-reads-clock",
            Fault::DedupOff => "dedup-off",
            Fault::StaleLeaderServes => "stale-leader-serves",
            Fault::VoteNotWritten => "vote-not-written",
            Fault::BodyUnsynced => "body-unsynced",
            Fault::StaleLeaderSends => "stale-leader-sends",
            Fault::UnchangedSinceIgnored => "unchanged-since-ignored",
            Fault::FlagsKeepModseq => "flags-keep-modseq",
            Fault::VanishedForgotten => "vanished-forgotten",
            Fault::ExpungeTakesAll => "expunge-takes-all",
            Fault::UnreachableCounted => "unreachable-counted",
            Fault::UndoneCopyStays => "undone-copy-stays",
            Fault::QuitKeepsOne => "quit-keeps-one",
            Fault::FiledInInbox => "filed-in-inbox",
            Fault::QuotaIgnored => "quota-ignored",
            Fault::SeenOverwritten => "seen-overwritten",
            Fault::SeenKeepsModseq => "seen-keeps-modseq",
            Fault::GroupsFromHere => "groups-from-here",
            Fault::ScriptsIgnored => "scripts-ignored",
            Fault::OrphansKept => "orphans-kept",
            Fault::AdminReadsStale => "admin-reads-stale",
            Fault::ReportIdRandom => "report-id-random",
            Fault::RetainedBodyNotHeld => "retained-body-not-held",
            Fault::DamageServed => "damage-served",
            Fault::ChecksumsIgnored => "checksums-ignored",
            Fault::BackupIgnoresError => "backup-ignores-error",
            Fault::SwapUnconditional => "swap-unconditional",
            Fault::AlertIdRandom => "alert-id-random",
            Fault::RenameDropsAddress => "rename-drops-address",
            Fault::ChallengeReadsStale => "challenge-reads-stale",
            Fault::AuditAfterChange => "audit-after-change",
            Fault::IdempotencyKeyForgotten => "idempotency-key-forgotten",
            Fault::TokenReadsStale => "token-reads-stale",
            Fault::StaleListingApplied => "stale-listing-applied",
            Fault::RemovedSamplesKept => "removed-samples-kept",
            Fault::DuplicatesUnclaimed => "duplicates-unclaimed",
            Fault::OldDataVotes => "old-data-votes",
            Fault::PeerForgetsMarks => "peer-forgets-marks",
            Fault::DivergenceIgnored => "divergence-ignored",
            Fault::SalvageSkipped => "salvage-skipped",
            Fault::DivergedUidsKept => "diverged-uids-kept",
            Fault::CanLoseCountsSick => "can-lose-counts-sick",
            Fault::ClockJumpFollowed => "clock-jump-followed",
            Fault::ClockMajorityIgnored => "clock-majority-ignored",
            Fault::RetryUnrecognised => "retry-unrecognised",
            Fault::RetryUnclaimed => "retry-unclaimed",
            Fault::SickLeaderStays => "sick-leader-stays",
            Fault::BlockedShardAppends => "blocked-shard-appends",
            Fault::LagIgnored => "lag-ignored",
            Fault::NoopsSkipped => "noops-skipped",
            Fault::AccountIdsReused => "account-ids-reused",
            Fault::SnapshotUnchecked => "snapshot-unchecked",
            Fault::DoubtedClockForgets => "doubted-clock-forgets",
            Fault::JoinUndone => "join-undone",
            Fault::RedirectRepeated => "redirect-repeated",
            Fault::DigestIdRandom => "digest-id-random",
            Fault::CapIgnored => "cap-ignored",
            Fault::DelegationRestarts => "delegation-restarts",
            Fault::ZoneCountsAsOneNode => "zone-counts-as-one-node",
            Fault::ZoneHoldsMajority => "zone-holds-majority",
            Fault::AnyPulseVouches => "any-pulse-vouches",
            Fault::WitnessReleasesEarly => "witness-releases-early",
            Fault::DavIgnoresCondition => "dav-ignores-condition",
            Fault::NoDetours => "no-detours",
            Fault::DetourNodeExpendable => "detour-node-expendable",
            Fault::UndoTakesLastPlace => "undo-takes-last-place",
        }
    }

    /// The fault of a name.
    pub fn of_name(name: &str) -> Option<Self> {
        ALL.into_iter().find(|fault| fault.name() == name)
    }
}
