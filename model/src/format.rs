//! The table of formats: which format introduced each feature of log entries, rows and messages between nodes.
//!
//! A feature is used only when the cluster's active format has it. A number in this table never changes.

/// The highest format that this release supports, and the one at which it founds a cluster.
pub const FORMAT: u32 = 21;

/// The format of the previous release. No client is served below it, so only the features above it have gates outside
/// this crate. Here the older ones still decide how the entries of old logs and backups are applied.
pub const FLOOR: u32 = 20;

/// Something that nodes of an earlier format cannot read or would apply differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// More than one node: invitations, placement, recovery and the active format itself.
    Membership,
    /// COPY and the removal of folders in several entries.
    CopyParts,
    /// Import of accounts, and replacement of imported password hashes.
    AccountImport,
    /// Entries name the [`crate::mailbox::Rules`] that apply them.
    NamedRules,
    /// New addresses and domains must be within the bounds of RFC 5321 section 4.5.3.1.
    AddressBounds,
    /// Accounts that cannot log in.
    DisabledAccounts,
    /// Revocation of join tokens.
    TokenRevocation,
    /// Delivery results are replicated while the attempt continues.
    PartialResults,
    /// The account index: one MODSEQ, Emails, threads and objects.
    AccountIndex,
    /// JMAP uploads and submissions.
    Submissions,
    /// Web sessions, app passwords and second factors.
    AppPasswords,
    /// Holding and redirecting queued messages.
    QueueHolds,
    /// Every node compares the `From` field of submitted messages with the login.
    FromCheck,
    /// Deliveries with several copies, as Sieve scripts decide them.
    Filing,
    /// Imported mail keeps its UIDs and UIDVALIDITY.
    KeptUids,
    /// Delivery deadlines (RFC 2852).
    DeliverBy,
    /// 120 keywords in a folder instead of 56.
    MoreKeywords,
    /// MULTIAPPEND in several entries.
    AppendParts,
    /// Keys for SCRAM-SHA-1.
    ScramSha1,
    /// Small queued messages are rows instead of files.
    SmallQueueBodies,
    /// APPEND without a read barrier.
    AppendByName,
    /// 128 nodes instead of 64.
    MoreNodes,
    /// Delivery without a read barrier.
    UnfilteredDelivery,
    /// Additional sender addresses of accounts, and the mode of the `From` check.
    SendAs,
    /// A new cluster starts at its founder's format instead of format 1.
    FoundingFormat,
    /// Replicas compare their rows by checksum, and a damaged one is replaced.
    Scrub,
    /// Deleted messages, folders and accounts are retained for a while.
    Undelete,
    /// Recovery and restore make clients resynchronise.
    Resync,
    /// Compare-and-swap of settings, and what is kept that way: the cluster's configuration, certificates and alerts.
    SettingSwaps,
    /// Links that let a user choose a password.
    PasswordLinks,
    /// An account's address and display name can change.
    Rename,
    /// Forwarding of accounts.
    Forwarding,
    /// Single members of aliases, and restrictions on who may write to them.
    Lists,
    /// Domains that have the addresses of another.
    DomainAliases,
    /// Entries carry audit records.
    Audit,
    /// Roles of accounts, API tokens, and what the console asks of other nodes.
    Console,
    /// Accounts from PAM, LDAP and OpenID Connect.
    LoginSources,
    /// The built-in spam filter: its samples, senders, lists and settings.
    SpamFilter,
    /// Larger limits, and what mail programs expect of folders, submissions and filters.
    Conformance,
    /// Guards against nodes with old data, a failing disk or a wrong clock, and against a sender's retry.
    SickNodes,
    /// Audit records say what they are about.
    AuditSubjects,
    /// Digests of doubtful mail in Junk, and their links.
    JunkDigest,
    /// Folders other than Junk expire, by their owner's choice or the site's default; `ExpungeUnchanged`.
    FolderRetention,
    /// The send-as grant `*`.
    AnySender,
    /// Domains have tenants, which confine sharing, and caps, which apply enforces.
    Tenants,
    /// Zones and measured bytes decide where replicas, voters and leaders are.
    Zones,
    /// One node at a time imports mail into an account, and records the first folder of each message.
    ImportLeases,
    /// Nodes that vote, and store only the bodies that a full node may still lack.
    Witness,
    /// Calendars, and the resources of CalDAV and CardDAV. Single cards are retained.
    Dav,
    /// Masked addresses, which resolve and which apply gives to no account or alias.
    Masks,
    /// The directory of colleagues, and the switch for each domain that governs it.
    Colleagues,
    /// The reaping of a removed account continues where its last entry ended.
    ReapCursor,
    /// The commands with which the rename of a domain moves aliases and removed accounts.
    DomainRename,
    /// The undo of a COPY or MULTIAPPEND keeps a message that has no other place.
    LastPlaces,
    /// What a role, a membership, a hand-over or a name gave ends with it.
    EndingAccess,
    /// A relay's login can be an OAuth client.
    RelayOauth,
    /// An account remembers what imports have brought into it.
    ImportHistory,
    /// A candidate names the leader that has handed over to it.
    NamedTransfers,
}

impl Feature {
    /// The first format that has it.
    pub const fn since(self) -> u32 {
        use Feature::*;
        match self {
            Membership => 2,
            CopyParts | AccountImport => 3,
            NamedRules | AddressBounds | DisabledAccounts | TokenRevocation | PartialResults => 4,
            AccountIndex => 5,
            Submissions | AppPasswords => 6,
            QueueHolds | FromCheck => 7,
            Filing | KeptUids | DeliverBy => 8,
            MoreKeywords | AppendParts | ScramSha1 | SmallQueueBodies => 9,
            AppendByName | MoreNodes => 10,
            UnfilteredDelivery => 11,
            SendAs | FoundingFormat => 12,
            Scrub | Undelete | Resync => 13,
            SettingSwaps | PasswordLinks | Rename | Forwarding | Lists | DomainAliases => 14,
            Audit | Console => 15,
            LoginSources => 16,
            SpamFilter => 17,
            Conformance => 18,
            FolderRetention | JunkDigest | Tenants | Zones | ImportLeases | Witness | Dav | Masks => 19,
            SickNodes | AuditSubjects | AnySender => 19,
            ReapCursor | DomainRename | Colleagues => 20,
            LastPlaces | EndingAccess | RelayOauth | ImportHistory | NamedTransfers => 21,
        }
    }

    /// Whether `format` has it.
    pub const fn is_in(self, format: u32) -> bool {
        self.since() <= format
    }
}
