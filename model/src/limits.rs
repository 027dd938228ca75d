//! Every bound of the replicated state (I9), each with its reason.

/// Shard groups made at first start; never split, accounts move instead.
pub const SHARDS: u32 = 32;
/// Bodies up to this size ride inside the Raft entry: one round trip and one shared sync.
pub const INLINE_BODY_BYTES_MAX: usize = 32 * 1024;
/// A queue message up to this size may be a row instead of a file. An attempt holds it in memory: 18 MiB if all deliveries hang.
pub const SMALL_BODY_BYTES_MAX: usize = 16 * 1024;
/// A decoded entry or row; several times the largest legitimate one.
pub const ENCODED_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Keywords a folder can hold: bits 8 to 127 of its messages' flags.
pub const KEYWORDS_PER_FOLDER_MAX: usize = 120;
/// The same by rules before [`crate::mailbox::Rules::Format9`].
pub const KEYWORDS_PER_FOLDER_MAX_AT_FIRST: usize = 56;
/// A keyword's length in bytes.
pub const KEYWORD_BYTES_MAX: usize = 100;
/// A folder's full name in bytes: one level of the longest characters fits. On disk it is cut when it does not fit a file
/// name after escaping.
pub const FOLDER_NAME_BYTES_MAX: usize = 1_024;
/// One level of a folder's name in characters, as other servers allow.
pub const FOLDER_LEVEL_CHARACTERS_MAX: usize = 255;
/// A folder's full name in bytes by [`crate::mailbox::Rules::First`].
pub const FOLDER_NAME_BYTES_MAX_AT_FIRST: usize = 200;
/// Folders of one account: LIST stays a short scan.
pub const FOLDERS_PER_ACCOUNT_MAX: u64 = 10_000;
/// Entries of an access control list: a large team. With them the list is far below what an object may have.
pub const ACL_ENTRIES_MAX: usize = 1000;
/// Subscriptions of one account (they may outlive their folder).
pub const SUBSCRIPTIONS_PER_ACCOUNT_MAX: usize = 10_000;
/// UIDs left free when those of another server are kept: it may still give some until no mail arrives there any more.
pub const KEPT_UIDS_RESERVED: u32 = 100_000;
/// The highest UID that is kept: enough are left for new mail.
pub const KEPT_UID_MAX: u32 = u32::MAX / 2;
/// MODSEQs of other servers are lower: they count changes.
pub const MODSEQ_ELSEWHERE_MAX: u64 = 1 << 48;
/// Expunged UIDs remembered per folder for QRESYNC; older clients get a superset instead (RFC 7162 section 3.2.5.2).
pub const VANISHED_PER_FOLDER_MAX: u64 = 100_000;
/// How long an operation id is remembered: longer than any retry.
pub const OPERATION_MEMORY_MS: u64 = 7 * 24 * 3600 * 1000;
/// How long a sender's retry may reuse a message id: five days in the queue must still fit into that memory.
pub const RESUMABLE_FOR_MS: u64 = 2 * 24 * 3600 * 1000;
/// How much older a queued message may be than the operation that queued it.
pub const PROPOSAL_DELAY_MS_MAX: u64 = 60_000;
/// Old operation ids forgotten per entry, so that no entry pays for many.
pub const OPERATIONS_FORGOTTEN_PER_ENTRY: usize = 8;
/// Rows removed per reaping entry, so that no entry holds a group for long.
pub const REAPED_PER_ENTRY: usize = 1_000;
/// Copies removed per entry that undoes a COPY, for the same reason; fewer, since readers of the folder wait meanwhile.
pub const COPIES_UNDONE_PER_ENTRY: usize = 250;
/// Places of an Email in which an undo looks for the original of a copy. Without one among them, the copy stays.
pub const PLACES_EXAMINED_PER_COPY: usize = 16;
/// Thread keys of one message: its own, that of the message it answers, and the latest references. Each costs a lookup, and a
/// row when it is new.
pub const THREAD_KEYS_PER_MESSAGE_MAX: usize = 12;
/// Thread keys that one Email owns, those taken over from destroyed Emails included: its row stays small.
pub const THREAD_KEYS_PER_EMAIL_MAX: usize = 32;
/// Emails of a thread that are examined for `$muted`: apply reads them for each reply. Muting marks all of a thread.
pub const MUTED_THREAD_EMAILS_MAX: usize = 100;
/// Folders whose latest change an account's row names. The row is written with each change, so they are few; for a client that
/// missed changes in more folders, all folders are read.
pub const RECENT_FOLDERS_MAX: usize = 4;
/// Messages that one entry indexes, and folders that it completes: a few milliseconds.
pub const INDEXED_PER_ENTRY_MAX: usize = 250;
/// Emails that one entry creates, changes and destroys for JMAP: as many files as a part of a large COPY has, or twice.
pub const EMAILS_PER_ENTRY_MAX: usize = 250;
/// Copies of a message that one recipient's script files at most.
pub const FILED_COPIES_MAX: usize = 64;
/// An object's id in bytes, within the 255 of a JMAP Id (RFC 8620 section 1.2).
pub const OBJECT_ID_BYTES_MAX: usize = 64;
/// An object in bytes: a card with a small picture.
pub const OBJECT_BYTES_MAX: usize = 256 * 1024;
/// The object of a Sieve script in bytes, from format 18 on: over a thousand rules of the webmail.
pub const LARGE_SCRIPT_BYTES_MAX: usize = 1000 * 1024;
/// Bytes of the scripts that one entry changes: an activation rewrites two.
pub const SCRIPT_BYTES_PER_ENTRY_MAX: usize = 2 * LARGE_SCRIPT_BYTES_MAX;
/// Objects that one entry changes: a few milliseconds.
pub const OBJECTS_PER_ENTRY_MAX: usize = 250;
/// Bytes of the objects that one entry changes: no more than a large entry with messages.
pub const OBJECT_BYTES_PER_ENTRY_MAX: usize = 1024 * 1024;
/// Objects of one type in an account: a large address book.
pub const OBJECTS_PER_KIND_MAX: u64 = 20_000;
/// Bytes of all objects of one type in an account.
pub const OBJECT_BYTES_PER_KIND_MAX: u64 = 256 * 1024 * 1024;
/// Objects of one type that an account creates within an hour: enough to import a whole address book, and a bound on a client
/// that creates objects in a loop.
pub const OBJECTS_CREATED_PER_HOUR_MAX: u64 = 20_000;
/// Changes that are remembered of what a user has read in a mailbox of another. Beyond them small ones are merged, and a client that was
/// away is sent the flags of some messages that did not change.
pub const SEEN_CHANGES_MAX: usize = 16;
/// Ranges of UIDs of such a change: with these the changes take a few kilobytes at most.
pub const SEEN_CHANGE_RANGES_MAX: usize = 128;
/// Ranges of what a user has read that are not worth a look at which messages still exist.
pub const SEEN_RANGES_UNTIDIED: usize = 64;
/// Ranges of what a user has read: with gaps everywhere 20 to 40 KB, which each change replicates.
pub const SEEN_RANGES_MAX: usize = 10_000;
/// Changes of one type that are remembered, one per object: more than objects, so that all of them can be destroyed and
/// reported.
pub const CHANGES_PER_KIND_MAX: u64 = 50_000;
/// Events, vCards or scheduling messages of an account, each: ten events a working day for a century.
pub const RESOURCES_PER_KIND_MAX: u64 = 250_000;
/// Their bytes, whatever the quota: 20,000 cards with a picture of 200 KB fit.
pub const RESOURCE_BYTES_PER_KIND_MAX: u64 = 4 * 1024 * 1024 * 1024;
/// Resources that one entry changes: a few milliseconds.
pub const RESOURCES_PER_ENTRY_MAX: usize = 250;
/// A resource's name in bytes. Clients use the UID, which can have several hundred.
pub const RESOURCE_NAME_BYTES_MAX: usize = 1_024;
/// What a resource's row has beside its body, in bytes: the alarms of its guests and the replies of its attendees.
pub const RESOURCE_DETAILS_BYTES_MAX: usize = 64 * 1024;
/// Objects that one transaction changes: a card for each of its resources, and as many others.
pub const TRANSACTION_OBJECTS_MAX: usize = 2 * RESOURCES_PER_ENTRY_MAX;
/// Conditions of one transaction: a few for each resource, and a row or two to check each.
pub const TRANSACTION_CONDITIONS_MAX: usize = 8 * RESOURCES_PER_ENTRY_MAX;
/// Removed names of one kind of resources that are remembered. A client that has missed an older one syncs anew.
pub const REMOVALS_PER_KIND_MAX: u64 = 50_000;
/// Characters of a collection's display name that each retained member keeps.
pub const RESTORED_NAME_CHARACTERS_MAX: usize = 255;
/// How long an upload stays: a long letter is written meanwhile (RFC 8620 section 6.1 asks for an hour at least).
pub const UPLOAD_LIFETIME_MS: u64 = 24 * 3600 * 1000;
/// Uploads of an account before the oldest are evicted: many batches of a migration that wait for their import.
pub const UPLOADS_PER_ACCOUNT_MAX: u64 = 10_000;
/// Uploads that one entry evicts: each is a name of a file removed. Changing it needs a new format.
pub const UPLOADS_EVICTED_PER_ENTRY: usize = 1_000;
/// Bytes of an account's uploads: ten of the largest messages.
pub const UPLOAD_BYTES_PER_ACCOUNT_MAX: u64 = 1024 * 1024 * 1024;
/// Uploads that one entry forgets: each is a name of a file removed.
pub const UPLOADS_FORGOTTEN_PER_ENTRY: usize = 100;
/// Retained items that one entry restores or erases: each is one or two names of files.
pub const RETAINED_PER_ENTRY_MAX: usize = 125;
/// A draft that is deleted so soon after a newer one was saved counts as superseded: clients save, then delete.
pub const DRAFT_SUPERSEDED_SECONDS: i64 = 60;
/// Accounts that one entry resynchronises after a recovery: about a thousand rows.
pub const RESYNCED_PER_ENTRY: usize = 100;
/// No account's MODSEQ rises faster, so a recovery continues at its time multiplied by this.
/// The result is above [`MODSEQ_ELSEWHERE_MAX`] and, until the year 2255, exact as a JSON number.
pub const MODSEQS_PER_MILLISECOND_MAX: u64 = 1_000;
/// UIDs that each folder skips in a recovery. mbsync accepts the new UIDVALIDITY when it recognises the messages, and
/// would then never fetch one with a UID that it has seen before.
pub const UIDS_SKIPPED: u32 = 1_000_000;
/// Seconds that a UIDVALIDITY may be ahead of the clock: one for each folder created in a burst, and a wrong time zone.
pub const UIDVALIDITY_LEAD_MAX: u32 = 24 * 3600;
/// Recipients of one queue message (RFC 5321 section 4.5.3.1.8 asks for at least 100).
pub const RECIPIENTS_MAX: usize = 1_000;
/// A queue row with waiting copies, which names all who have a copy of the message: a salvage puts it into one entry.
pub const HANDOVER_ROW_BYTES_MAX: usize = 1_900_000;
/// Targets of one alias, and the recipients that it reaches through other aliases and groups: all staff of a large site.
pub const ALIAS_TARGETS_MAX: usize = 20_000;
/// Targets of one alias before format 18.
pub const ALIAS_TARGETS_BEFORE_FORMAT_18_MAX: usize = 1_000;
/// Bytes of all targets of one alias: they fit into one API request, and twice into an admin reply.
pub const ALIAS_BYTES_MAX: usize = 900_000;
/// Targets of an account's forwarding. One of them can be a list.
pub const FORWARD_TARGETS_MAX: usize = 1_000;
/// Alias to alias steps followed before it counts as a loop.
pub const ALIAS_DEPTH_MAX: usize = 10;
/// Aliases that a scan of all of them holds in memory at a time.
pub const ALIASES_SCANNED_AT_ONCE: usize = 1_000;
/// Different sub-addresses that aliases pass on for one recipient. Each expands nested lists anew.
pub const ALIAS_FOLDERS_MAX: usize = 16;
/// An address in bytes: local part, domain and the sign between.
pub const ADDRESS_BYTES_MAX: usize = 320;
/// The local part of a new address in octets (RFC 5321 section 4.5.3.1.1).
pub const LOCAL_PART_BYTES_MAX: usize = 64;
/// The domain of a new address in octets (RFC 5321 section 4.5.3.1.2).
pub const DOMAIN_BYTES_MAX: usize = 255;
/// A remote server's last reply kept per recipient, in bytes.
pub const REPLY_TEXT_BYTES_MAX: usize = 1_000;
/// Nodes of a cluster: each holds the whole directory and a connection to every other.
pub const NODES_MAX: usize = 128;
/// The same before format 10.
pub const NODES_BEFORE_FORMAT_10_MAX: usize = 64;
/// A node's name in bytes: a label of a host name (RFC 1035 section 2.3.4) fits.
pub const NODE_NAME_BYTES_MAX: usize = 64;
/// A zone's name in bytes: that of a label in Kubernetes and at cloud providers fits.
pub const ZONE_NAME_BYTES_MAX: usize = 63;
/// A node's host name, address and release in bytes each: a domain name (RFC 1035 section 2.3.4) and a port fit.
pub const NODE_TEXT_BYTES_MAX: usize = 270;
/// Replicas of one shard, one that is moving included.
pub const SHARD_REPLICAS_MAX: usize = 7;
/// Full nodes that a witness needs beside it: it stores no older mail, which must have two copies.
pub const FULL_NODES_BESIDE_WITNESS_MIN: usize = 2;
/// Invitations that are remembered at a time.
pub const TOKENS_MAX: usize = 256;
/// How long a token is remembered after it ended, so that who comes with it hears why it is refused.
pub const TOKEN_MEMORY_MS: u64 = 7 * 24 * 3600 * 1000;
/// Accounts made by one import entry: a few hundred share one sync, and no entry holds the directory for long.
pub const IMPORTED_PER_ENTRY_MAX: usize = 500;
/// Aliases that one account of an import brings along; more than that are set one by one.
pub const ALIASES_PER_IMPORTED_MAX: usize = 100;
/// Addresses and domains that an account may send as besides its own. They share one row; a domain covers many.
pub const SEND_AS_PER_ACCOUNT_MAX: usize = 100;
/// The name of an account's owner in bytes.
pub const ACCOUNT_NAME_BYTES_MAX: usize = 256;
/// Sessions and app passwords of an account: pages on many devices, each for weeks.
pub const ACCESSES_PER_ACCOUNT_MAX: usize = 200;
/// What an owner calls one of them, in bytes.
pub const ACCESS_NAME_BYTES_MAX: usize = 256;
/// Protocols that one of them names; empty names all.
pub const ACCESS_PROTOCOLS_MAX: usize = 16;
/// Codes for an owner who has lost the second factor.
pub const RECOVERY_CODES_MAX: usize = 16;
/// An imported password hash in bytes: Argon2id with a salt and a hash of 64 bytes each takes 220.
pub const PASSWORD_HASH_BYTES_MAX: usize = 512;
/// The salt of imported SCRAM keys in bytes.
pub const SCRAM_SALT_BYTES_MAX: usize = 64;
/// The name of a group of accounts in bytes: a word that people type.
pub const GROUP_NAME_BYTES_MAX: usize = 64;
/// Settings that one entry swaps: a whole configuration fits.
pub const SETTINGS_PER_ENTRY_MAX: usize = 256;
/// The value of a swapped setting in bytes: a certificate chain fits, or some thousand routes.
pub const SETTING_BYTES_MAX: usize = 256 * 1024;
/// How long audit records are kept: a year, and time to review it.
pub const AUDIT_RETENTION_MS: u64 = 400 * 24 * 3600 * 1000;
/// Expired audit records removed with each new one, so that no entry pays for many.
pub const AUDIT_RECORDS_EXPIRED_PER_ENTRY: usize = 8;
/// Domains of one role: they are read for each of its requests.
pub const ROLE_DOMAINS_MAX: usize = 500;
/// Changes in one entry of a synchronisation: with the longest ids and addresses, it stays below the size of an entry.
pub const SYNC_CHANGES_PER_ENTRY_MAX: usize = 1_000;
/// A user's id in a login source, in bytes: an issuer's URL and a subject of 255 bytes fit.
pub const LINK_ID_BYTES_MAX: usize = 768;
/// Aliases that a login source gives one account. Its link lists them.
pub const ALIASES_PER_LINK_MAX: usize = 300;
/// The same for groups: Active Directory allows a user 1,015.
pub const GROUPS_PER_LINK_MAX: usize = 1_024;
/// Samples of the spam filter in a cluster: every node trains on all of them, in memory.
pub const SPAM_SAMPLES_MAX: u64 = 10_000;
/// Samples of one owner with one label: a cluster with a single account can use all the room.
pub const SPAM_SAMPLES_PER_POOL_MAX: u64 = SPAM_SAMPLES_MAX / 2;
/// Samples evicted at once, because each eviction makes every node train its model again.
pub const SPAM_SAMPLES_EVICTED: usize = 250;
/// Samples that one entry stores or forgets: at most 500 KiB.
pub const SPAM_SAMPLES_PER_ENTRY_MAX: usize = 100;
/// Hashes in one sample; more than are extracted today, so that this can change without a new format.
pub const SPAM_FEATURES_MAX: usize = 1_000;
/// Rows that hold an account's correspondents, and as many for its marked senders.
pub const SENDER_BUCKETS: u64 = 64;
/// Addresses in one such row: under 1 KiB, and about 2,000 for an account.
pub const SENDERS_PER_BUCKET_MAX: usize = 32;
/// Correspondents that one entry records: a row each.
pub const CORRESPONDENTS_PER_ENTRY_MAX: usize = 100;
/// Allow and block entries of the cluster or of a domain. Adding one counts them, which takes milliseconds.
pub const SPAM_LIST_ENTRIES_MAX: usize = 10_000;
/// Allow and block entries of an account: every node stores them.
pub const SPAM_LIST_ENTRIES_PER_ACCOUNT_MAX: usize = 1_000;
/// Masked addresses of an account, deleted ones included: every node keeps them for ever, and one entry empties their
/// notes.
pub const MASKS_PER_ACCOUNT_MAX: usize = 5_000;
