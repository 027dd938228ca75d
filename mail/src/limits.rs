//! Every bound of the application layer (I9), each with its reason. Those of protocols and of replicated state are in their crates.

pub mod acme;
pub mod admin;
pub mod alerts;
pub mod backup;
pub mod callout;
pub mod console;
pub mod dav;
pub mod expiry;
pub mod health;
pub mod inbound;
pub mod jobs;
pub mod logins;
pub mod push;
pub mod queue;
pub mod reports;
pub mod settings;
pub mod snooze;
pub mod sources;
pub mod spam;
pub mod sync;
pub mod undelete;

use std::time::Duration;

// Names and logins.

/// Domains or settings whose lookup is remembered before the memory is emptied: about 200 bytes each.
pub const RESOLUTIONS_REMEMBERED_MAX: usize = 20_000;
/// Targets of remembered resolutions before the memory is emptied: 100 to 200 bytes each. The largest list fits three
/// times: resolved, expanded, and member by member.
pub const TARGETS_REMEMBERED_MAX: usize = 80_000;
/// How long a "no" waits for this node's copy of the directory to be up to date: an election and a round trip.
pub const DIRECTORY_CATCH_UP_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a verified password is taken again without hashing it: clients reconnect often, and a hash costs 20 ms.
pub const VERIFIED_PASSWORD_LIFETIME: Duration = Duration::from_secs(60);
/// Verified passwords remembered before the memory is emptied.
pub const VERIFIED_PASSWORDS_MAX: usize = 10_000;
/// How long a page stays logged in: people who open it once a month do not have to again.
pub const SESSION_LIFETIME: Duration = Duration::from_secs(30 * 24 * 3600);
/// How often the use of a session or an app password is noted: an owner wants to know the day.
pub const ACCESS_USE_NOTED_AFTER: Duration = Duration::from_secs(24 * 3600);
/// Passkeys of an account: one for each device or key ring of its owner.
pub const PASSKEYS_PER_ACCOUNT_MAX: usize = 64;
/// Temporary passwords of a node (`account access`) that are valid at a time: 100 bytes each.
pub const TEMPORARY_PASSWORDS_MAX: usize = 100_000;
/// Argon2id memory in KiB, passes and lanes: one of the settings OWASP holds equal, with less memory per check.
pub const ARGON2_MEMORY_KIB: u32 = 12 * 1024;
/// See [`ARGON2_MEMORY_KIB`].
pub const ARGON2_PASSES: u32 = 3;
/// See [`ARGON2_MEMORY_KIB`].
pub const ARGON2_LANES: u32 = 1;
/// Argon2 memory in KiB of an imported hash: a check may not take more than a small machine has to spare.
pub const FOREIGN_ARGON2_MEMORY_KIB_MAX: u32 = 256 * 1024;
/// Argon2 passes of an imported hash: with [`FOREIGN_ARGON2_MEMORY_KIB_MAX`] about two seconds.
pub const FOREIGN_ARGON2_PASSES_MAX: u32 = 10;
/// Argon2 lanes of an imported hash: they are computed one after another.
pub const FOREIGN_ARGON2_LANES_MAX: u32 = 16;
/// bcrypt cost of an imported hash, the logarithm of its rounds: about two seconds.
pub const FOREIGN_BCRYPT_COST_MAX: u32 = 15;
/// Rounds of an imported hash of SHA-1-crypt, SHA-256-crypt or SHA-512-crypt: about a second.
pub const FOREIGN_SHA_CRYPT_ROUNDS_MAX: u32 = 1_000_000;
/// Memory in KiB of an imported hash of yescrypt or scrypt, summed over its lanes: a table of 256 MiB and its buffers.
pub const FOREIGN_SCRYPT_KIB_MAX: u32 = 257 * 1024;
/// Rounds of an imported hash of BSDi's DES: under a second.
pub const FOREIGN_DES_ROUNDS_MAX: u32 = 1_000_000;
/// Rounds of an imported hash of PBKDF2, SCRAM or OTP: about a second.
pub const FOREIGN_PBKDF2_ROUNDS_MAX: u32 = 1_000_000;

// Proposing and reading.

/// Messages of one change that are marked as junk or not for the training of filters: a user who sorts a whole folder has said enough.
pub const MARKS_PER_CHANGE_MAX: usize = 100;

/// How long the acceptance of a message is proposed again while its outcome is unknown. Clients wait ten minutes
/// (RFC 5321 section 4.5.3.2.6); a minority must say so within seconds (I10).
pub const ACCEPT_PATIENCE: Duration = Duration::from_secs(8);
/// Bytes of addresses that one log event lists.
pub const LISTED_BYTES_MAX: usize = 2 * 1024;
/// The start of a header section in which From and Message-ID are found for the log; large providers put 10 KB first.
pub const LOGGED_NAMES_HEADER_BYTES_MAX: usize = 32 * 1024;
/// A From address or Message-ID in the log: the length of a path (RFC 5321 section 4.5.3.1.3).
pub const LOGGED_NAME_CHARS_MAX: usize = 256;
/// How long an admin command tries to get a proposal through.
pub const ADMIN_PROPOSE_TIMEOUT: Duration = Duration::from_secs(20);
/// Bytes of a vCard file that is imported at once: the largest address book without pictures. The page sends larger ones in parts.
pub const CONTACTS_FILE_BYTES_MAX: usize = 10_000_000;
/// How long a mailbox change is proposed again while its outcome is unknown, before the client hears so: two elections,
/// and within the minute that clients wait.
pub const PROPOSAL_DEADLINE: Duration = Duration::from_secs(8);
/// How long a change is proposed again in all while replicas take bytes of a body that it names: slow links are no reason to
/// refuse a large message within the ten minutes that clients wait.
pub const BODY_PATIENCE_MAX: Duration = Duration::from_secs(9 * 60);
/// How often an import renews its lease. An import on another node is refused after at most this time.
pub const IMPORT_LEASE_RENEWAL: Duration = Duration::from_secs(5);
/// How long an import goes on storing without a renewal: several elections.
pub const IMPORT_LEASE_TERM: Duration = Duration::from_secs(25);
/// Another node takes a lease that was not renewed for so long: the term, and time for a last proposal to arrive.
pub const IMPORT_LEASE_TAKEOVER: Duration = Duration::from_secs(40);
/// How often a lease is checked while something waits; short against its term.
pub const IMPORT_LEASE_POLL: Duration = Duration::from_millis(250);
/// Messages in one object of the record of first folders: 20 KB, which an import rewrites with each batch of messages.
pub const FIRST_FOLDERS_PER_CHUNK: usize = 1_000;
/// The pause before something is proposed again.
pub const PROPOSE_AGAIN_WAIT: Duration = Duration::from_millis(100);
/// One answer of delegated work, below what a node decodes. Work with a larger one runs on the client's node.
pub const DELEGATED_ANSWER_BYTES_MAX: usize = 60 * 1024 * 1024;
/// How long a read waits for a leader: an election takes two seconds, and a client waits longer.
pub const READ_PATIENCE: Duration = Duration::from_secs(5);
/// The same for reads that may be answered from what is here.
pub const STALE_READ_PATIENCE: Duration = Duration::from_secs(3);
/// After a session waited for a leader in vain it reads what is here for so long before it asks again: one command
/// waits once, not for each of its parts.
pub const STALE_READ_AGAIN: Duration = Duration::from_secs(1);
/// A delegate that fails only after this long has waited for a leader in vain. Well below [`STALE_READ_PATIENCE`].
pub const DELEGATE_VAIN_WAIT_MIN: Duration = Duration::from_secs(2);
/// How long each further node then waits for its read barrier: enough for a round trip to a distant leader.
pub const HURRIED_READ_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a response that has begun waits for its shard. A new leader may first have to copy the largest message to a
/// follower; clients and HTTPS connections stand about this much silence.
pub const RESUME_PATIENCE: Duration = Duration::from_secs(120);
/// The pause between its read barriers.
pub const RESUME_WAIT: Duration = Duration::from_millis(250);
/// Its attempts without progress, each behind a barrier that has passed: by then its message is at fault, not a leader.
pub const RESUME_ATTEMPTS_MAX: u32 = 3;
/// The pause before a read is tried again.
pub const READ_AGAIN_WAIT: Duration = Duration::from_millis(50);
/// How often a node looks which groups it leads: news of an election, for work that is not in a hurry. 33 reads of a
/// value in memory.
pub const LEADERSHIP_LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// The pause before changes of a group are listened for again when its replica went away.
pub const WATCH_AGAIN_WAIT: Duration = Duration::from_secs(1);

// Sieve scripts.

/// Accounts that a node remembers to have scripts, some 2 MB. Beyond them it begins anew, at one refused entry for each.
pub const FILTERED_ACCOUNTS_MAX: usize = 200_000;
/// For how long the same failure of a script is not recorded again: a script that fails for every message costs an entry now and then.
pub const SIEVE_FAILURE_INTERVAL_MS: u64 = 10 * 60 * 1000;
/// An owner gets one notice in this time that the vacation response fails.
pub const VACATION_NOTICE_INTERVAL_MS: u64 = 24 * 3600 * 1000;
/// Bytes of small bodies within one filing entry: half of what an entry may have. Further ones are staged as files.
pub const FILED_INLINE_BYTES_MAX: usize = 1024 * 1024;
/// Aliases of an account that OwnAddress/get lists: more fit no menu. The others are still recognised as candidates.
pub const OWN_ADDRESSES_LISTED_MAX: usize = 500;
/// Extra bytes that one message may take so that each recipient's copy has its own Delivered-To.
pub const DELIVERED_TO_COPIES_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// The start of a header section that is searched for earlier redirects.
pub const LINEAGE_HEADER_BYTES_MAX: usize = 64 * 1024;
/// How far the origin that a message names may be in the future. It dates an operation, and one that is days ahead would
/// hide lost operations from the check for old data.
pub const LINEAGE_LEAD_MS_MAX: u64 = 10 * 60 * 1000;
/// A message dated up to this long after the activation of format 19 may have been seen before it: a redirect is dated
/// by its origin, and clocks differ.
pub const NUMBERED_MARGIN_MS: u64 = LINEAGE_LEAD_MS_MAX + 5 * 60 * 1000;
/// The numbers that are searched for what a node of format 18 has sent: more than the redirects of one run.
pub const NUMBERED_PLACES_MAX: usize = 128;
/// How long after its acceptance a message's waiting copies, redirects and reports are recorded in mailboxes: longer
/// than mail is held, scheduled or retried.
pub const HANDOVER_RECORD_MS: u64 = 400 * 24 * 3600 * 1000;
/// Up to this age, a shard that does not know an operation has not applied it: a day less than it remembers one.
pub const SETTLED_AGE_MS_MAX: u64 = model::limits::OPERATION_MEMORY_MS - 24 * 3600 * 1000;
/// An id that is further ahead is looked up and never proposed, for the reason of [`LINEAGE_LEAD_MS_MAX`].
pub const SETTLED_LEAD_MS_MAX: u64 = LINEAGE_LEAD_MS_MAX;
/// An older message gets a later origin for its redirects: a day less than shards remember an operation.
pub const LINEAGE_PERIOD_MS: u64 = model::limits::OPERATION_MEMORY_MS - 24 * 3600 * 1000;
/// Outside targets of one recipient that a forwarded message has a mark for; a larger list gets one mark. As many
/// earlier forwardings of a message are compared.
pub const FORWARDING_MARKS_MAX: usize = 8;
/// Marks of all recipients: about 2 KB of header.
pub const FORWARDING_MARKS_PER_MESSAGE_MAX: usize = 128;
/// How often a route hands one message on for one recipient. A second time can be right, as when the recipient
/// redirects it to a list of which it is a member.
pub const ROUTED_ROUNDS_MAX: usize = 3;
/// Return-Path, the recipient's fields and the verdict, with room to spare (RFC 5321 section 4.5.3.1.3).
pub const TRACE_FIELDS_BYTES_MAX: usize = 8192;
/// What is kept of a failure's description, in bytes: a few lines.
pub const SIEVE_FAILURE_TEXT_BYTES_MAX: usize = 1_000;

// Messages in.

/// A message in bytes, unless `message-size` is lower: a 50 MB attachment in base64 fits.
pub const MESSAGE_BYTES_MAX: u64 = 80 * 1024 * 1024;
/// Bytes of small bodies inside one APPEND entry; the messages of a MULTIAPPEND beyond it go to staging, so that the
/// entry stays below what a log entry may have.
pub const APPEND_INLINE_BYTES_MAX: u64 = 1024 * 1024;
/// Messages of a MULTIAPPEND that are one entry, which holds the shard for 40 ms. More go in parts.
pub const APPENDED_AT_ONCE_MAX: usize = 1_000;
/// Memory for the keywords of all messages of a MULTIAPPEND, in bytes: ten usual ones for each of the most messages.
pub const APPEND_KEYWORD_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Bytes of a large message gathered before a blocking thread writes them: few thread switches, little memory.
pub const STAGING_PIECE_BYTES: usize = 256 * 1024;
/// The same for messages beyond [`LARGE_PIECES_MAX`] at a time: slower, but a crowd of them stays within memory.
pub const STAGING_PIECE_BYTES_MIN: usize = 64 * 1024;
/// Large messages at a time that are gathered in large pieces: 16 MiB in all.
pub const LARGE_PIECES_MAX: usize = 64;

/// Bytes that a URL of IMAP may name when somebody else reads it (RFC 4467): they are in memory once. Larger parts are read in pieces.
pub const URL_DATA_BYTES_MAX: u64 = 8 * 1024 * 1024;

// Mailboxes: sharing.

/// The multiple of its quota that an account may reach while it frees space: a client without MOVE can copy all mail
/// to Trash before it expunges. Copies share their bodies on disk.
pub const QUOTA_GRACE_FACTOR: u64 = 2;
/// Accounts whose mailboxes LIST looks for, of those that share some with the user and of those that share some with
/// everybody. A session reads one row of the directory for each.
pub const SHARING_OWNERS_MAX: usize = 1000;
/// Reads of different accounts or shards that one IMAP command runs at a time, so that their round trips overlap.
pub const READS_AT_ONCE: usize = 16;
/// Other users who are subscribed to a shared folder that a script creates. The delivery waits for an entry for each.
pub const NEW_FOLDER_GUESTS_MAX: usize = 100;
/// How long it waits for those entries: the shard of a guest must not hold up the owner's mail.
pub const NEW_FOLDER_GUESTS_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the JMAP session waits for the leader of a shard before it lists shared accounts from local rows.
pub const SHARED_ACCOUNTS_TIMEOUT: Duration = Duration::from_millis(500);
/// How often an event stream looks for accounts that are shared through groups, of which nothing notifies it.
pub const SHARED_ACCOUNTS_INTERVAL: Duration = Duration::from_secs(60);
/// How soon NOTIFY, or an event stream for its shared accounts, reads again after a failure: the time of an election.
pub const WATCH_RETRY_WAIT: Duration = Duration::from_secs(2);
/// Shared accounts that one event stream follows. Each adds 30 bytes to the event id, which returns in a header.
pub const SHARED_ACCOUNTS_WATCHED_MAX: usize = 100;
/// Of those, how many a new event stream reads at once: half of what a delegate serves for one account.
pub const SHARED_ACCOUNTS_AT_ONCE: usize = 16;
/// How often a guest's rights are checked during a download. Each check takes read barriers.
pub const SHARED_DOWNLOAD_CHECK_INTERVAL: Duration = Duration::from_secs(1);

// Mailboxes: changes.

/// Messages whose flags one entry changes: a few milliseconds of the shard's time. With 1,000, three nodes on two processors
/// held up others for 200 ms at p99.
pub const FLAGS_PER_ENTRY: usize = 250;
/// Messages that one entry copies, moves or expunges: each is a name of a file made or removed, five milliseconds in all. With
/// 250, a MOVE on three nodes that share two processors held up others for 110 ms at p99.
pub const FILES_PER_ENTRY: usize = 125;
/// An entry of a large change that is applied within this time met an idle shard: 250 messages take 2 to 10 ms. After a slower
/// one the session rests as long as the entry took, if others use the shard: it then belongs to them for half of the time.
pub const PART_QUICK: Duration = Duration::from_millis(12);
/// The longest such rest: a slow shard may double the time of a large change, not stop it.
pub const PART_REST_MAX: Duration = Duration::from_millis(100);
/// How often a COPY or MOVE by UID is tried again because messages were expunged since it looked: each time some other
/// session expunged in the same milliseconds.
pub const COPY_TRIES_MAX: usize = 8;
/// A COPY whose next part does not come for so long has lost its session and is undone: longer than any part is retried.
pub const COPY_ABANDONED_AFTER: Duration = Duration::from_secs(120);
/// How often a leader looks for COPYs that lost their session.
pub const COPY_LOOK_INTERVAL: Duration = Duration::from_secs(30);
/// Bytes of a message in which its place in a thread is looked for: long chains of ARC and DKIM fields fit.
pub const THREAD_HEADER_BYTES_MAX: usize = 64 * 1024;
/// How often a node looks whether every other one has its release.
pub const FORMAT_LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// How often a leader looks for accounts of an earlier release that must be indexed.
pub const INDEX_LOOK_INTERVAL: Duration = Duration::from_secs(10);
/// How often it looks in vain before it stops; the first two looks may coincide. Proposals of before the format rose
/// are over by then.
pub const INDEX_LOOKS: u32 = 4;
/// Accounts to index that are looked up together.
pub const INDEX_ACCOUNTS_AT_ONCE: usize = 1_000;
/// The pause before reaping is tried again.
pub const REAP_RETRY_WAIT: Duration = Duration::from_secs(1);

// Mailboxes: reading.

/// How long a blocking thread searches or renders for one session before others of the account have their turn.
pub const HEAVY_SLICE: Duration = Duration::from_millis(25);
/// Accounts whose turns are remembered before those that are done are looked for: each entry is some 30 bytes.
pub const TURNS_SWEEP_MIN: usize = 1_024;
/// Bytes of one read of a body that is sent to a client.
pub const BODY_PIECE_BYTES: usize = 128 * 1024;
/// Messages that an export requests from another node at once. Each request costs a round trip and 40 bytes a message.
pub const BODIES_PER_STREAM_MAX: usize = 256;
/// Messages that are read at once for a POP3 client that takes one after the other: a thread switch costs more than a small file.
pub const READ_AHEAD_MESSAGES: usize = 32;
/// Bytes of them: a session holds twice as much while its client takes its messages.
pub const READ_AHEAD_BYTES: usize = 128 * 1024;
/// Bytes of FETCH responses rendered before they are sent and more is rendered.
pub const FETCH_SLICE_BYTES: usize = 256 * 1024;
/// The most one slice may have: a single response larger than this (a decoded attachment) is rendered again from its
/// start for each further slice, which is cheap as long as slices are large.
pub const FETCH_SLICE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Bytes of the lists of Emails that a node keeps for JMAP: some 50 bytes for each Email, a million of them. The one asked for last is
/// kept whatever its size.
pub const EMAIL_INDEX_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Mailboxes from which on their counts are read together with those of all others of the account.
pub const FOLDERS_TOGETHER_MIN: usize = 16;
/// Bytes of the keys and results of SORT and THREAD that a node keeps: some 30 to 150 for each message.
pub const ORDERS_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Results of SORT and THREAD that are kept, and looked through for each command.
pub const ORDERS_KEPT_MAX: usize = 256;
/// Messages from which on they are kept: fewer are read within some milliseconds.
pub const ORDERS_MESSAGES_MIN: usize = 1_000;
/// Snapshots remembered before those that no session holds are looked for: each entry is some 60 bytes.
pub const SNAPSHOTS_SWEEP_MIN: usize = 1_024;
/// Messages whose rows and digests are looked up together: one scan for many.
pub const LOOKUP_MESSAGES: usize = 256;
/// As [`LOOKUP_MESSAGES`] when bodies are wanted too: about as many as fill a slice.
pub const LOOKUP_BODIES: usize = 64;
/// Bytes of digests looked up together; those of hostile messages (512 kB each) beyond it are read one by one.
pub const DIGESTS_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Bytes of the longest ENVELOPE whose text a digest's record has; FETCH renders a longer one each time.
pub const ENVELOPE_TEXT_BYTES_MAX: usize = 2048;
/// UIDs between two wanted ones that a scan reads over instead of ending.
pub const LOOKUP_GAP_MAX: u32 = 32;
/// Emails found by the full-text index whose places a SEARCH looks up, in one turn; with more it scans the folder's rows.
pub const SHORTLIST_EMAILS_MAX: usize = 4_000;
/// Places of those Emails that the session keeps: one Email can have any number of copies.
pub const SHORTLIST_PLACES_MAX: usize = 4 * SHORTLIST_EMAILS_MAX;
/// Candidates of a SEARCH that are compared with the answers of the index in one turn: a few milliseconds of rows.
pub const SIFTED_PER_TURN: usize = 4_096;
/// Rows that a scan reads in the time that the places of one Email take.
pub const SHORTLIST_ROWS_PER_EMAIL: usize = 8;

// DKIM.

/// How long the record of a key stays published after another one signs: a message may wait in a queue for five days (RFC 5321 section
/// 4.5.4.1), and people look at the verdict later still.
pub const DKIM_RECORD_KEPT_MS: u64 = 7 * 24 * 3600 * 1000;
/// Keys of a domain that stay when new ones are made. Somebody who makes new ones all day must not fill the directory.
pub const DKIM_KEYS_KEPT_MAX: usize = 16;
/// Domains whose parsed keys are kept: each takes some 10 KiB.
pub const DKIM_DOMAINS_REMEMBERED_MAX: usize = 1_000;
/// ACLs or metadata objects that one change checks for deleted folders, on average.
pub const ORPHAN_CHECKS_PER_CHANGE: u64 = 8;

/// How long a message waits for a concurrent copy in a `duplicate` test: longer than an election.
pub const DUPLICATE_CLAIM_TIMEOUT: Duration = Duration::from_secs(5);
/// How often it checks meanwhile: about the time of a delivery.
pub const DUPLICATE_CLAIM_POLL: Duration = Duration::from_millis(25);
/// When the claim of a delivery that failed may be removed: far more than clocks differ.
pub const DUPLICATE_CLAIM_LIFETIME_MS: u64 = 24 * 3600 * 1000;
/// Bytes of the scripts that a node keeps compiled, which takes a few times as much.
pub const COMPILED_SCRIPT_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Addresses of contacts that a node keeps indexed: about 100 bytes each.
pub const INDEXED_CONTACTS_MAX: usize = 500_000;
/// Masked addresses of an account without the setting `masked-addresses`: about the logins in a password manager.
pub const MASKS_DEFAULT: usize = 500;
/// The most that this setting allows. It leaves room for deleted ones, which are kept too.
pub const MASKS_MAX: usize = 2_000;
/// Attempts to change a masked address while other clients change those of the same account.
pub const MASK_TRIES_MAX: usize = 10;
