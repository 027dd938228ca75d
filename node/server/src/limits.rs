//! Every bound of the node's edge (I9), each with its reason. Bounds of protocols and of replicated state stand in their crates.

pub mod acme;
pub mod documents;
pub mod ldap;
pub mod oidc;
pub mod outside;
pub mod pam;
pub mod pickup;
pub mod relay;
pub mod sessions;
pub mod spool;
pub mod webhook;

use std::time::Duration;

/// A TLS handshake from its first byte to its last.
pub const TLS_HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(30);
/// A header of the PROXY protocol in bytes: addresses are 36, the rest may carry what the balancer knows of TLS.
pub const PROXY_HEADER_BYTES_MAX: usize = 4 * 1024;
/// How long a balancer may take for its header: its specification asks for three seconds at least.
pub const PROXY_HEADER_TIMEOUT: Duration = Duration::from_secs(5);
/// HTTP connections of balancers whose header is awaited at a time; health checks and scrapers are few.
pub const PROXY_HEADERS_AWAITED_MAX: usize = 64;
/// Connections waiting in the kernel for accept.
pub const LISTEN_BACKLOG: u32 = 1_024;
/// The pause after a failed accept (no file descriptors left), so that the loop does not burn a processor.
pub const ACCEPT_FAILURE_PAUSE: Duration = Duration::from_millis(100);
/// How long sessions have to say goodbye when the node stops, before they are cut.
pub const STOP_TIMEOUT: Duration = Duration::from_secs(10);
/// How long threads that still work when everything has stopped are waited for.
pub const STRAGGLERS_TIMEOUT: Duration = Duration::from_secs(2);
/// The pause before a listener that failed is started again, doubled with each failure in a row.
pub const LISTENER_RESTART_WAIT_MIN: Duration = Duration::from_millis(100);
/// The longest such pause.
pub const LISTENER_RESTART_WAIT_MAX: Duration = Duration::from_secs(10);
/// How long mail from a container's gateway stays a finding: a small site may get only a few such messages a day.
pub const GATEWAY_FINDING_LIFETIME: Duration = Duration::from_secs(24 * 3600);
/// How often certificate files are looked at for a new modification time.
pub const CERTIFICATE_POLL_INTERVAL: Duration = Duration::from_secs(10);
/// A file with settings, secrets or certificates, in bytes: a bundle of all public authorities is 250 kB.
pub const SMALL_FILE_BYTES_MAX: u64 = 4 * 1024 * 1024;
/// Lines of a table that are searched for its header: a title has a few.
pub const TABLE_TITLE_LINES_MAX: usize = 50;
/// How often a node that receives replicas looks how far it is.
pub const ARRIVAL_LOOK_INTERVAL: Duration = Duration::from_secs(2);
/// How often logins are checked for expiry, when the directory does not change.
pub const DISMISSAL_LOOK_INTERVAL: Duration = Duration::from_secs(30);
/// The longest pause between two checks of all logins while the directory keeps changing, as in an import.
pub const DISMISSAL_GATHER: Duration = Duration::from_millis(250);
/// The pause between looks of a node that has just joined for its copy of the directory.
pub const DIRECTORY_WAIT: Duration = Duration::from_millis(500);

// The full-text index.

/// The time over which lines of the log and the trace are counted.
pub const GATHERING_WINDOW: Duration = Duration::from_millis(250);
/// From so many in that time they are written in batches: two or more share a write.
pub const GATHERING_FROM_LINES: usize = 50;
/// How long a batch gathers. A kill loses the lines of this time.
pub const GATHERING_PAUSE: Duration = Duration::from_millis(10);

/// Added to the niceness of the threads that index: a tenth of a processor that others need too.
pub const INDEXING_NICENESS: i32 = 10;
/// How often the index is committed while there are changes: a commit syncs some ten files, and searches read later messages.
pub const INDEX_COMMIT_INTERVAL: Duration = Duration::from_secs(3);
/// Changes that come this close together are looked at once.
pub const INDEX_GATHER: Duration = Duration::from_millis(500);
/// Applied log entries per second from which indexing waits: a mailing or a migration, not everyday mail.
pub const BURST_ENTRIES_PER_S: f64 = 50.0;
/// How long that rate may be missed within a burst: one slow sync must not start indexing everything that has come.
pub const BURST_GAP_MAX: Duration = Duration::from_millis(1_500);
/// Indexing waits so long at most; then it indexes all that has come. Searches read messages that are not indexed yet.
pub const INDEX_DELAY_MAX: Duration = Duration::from_secs(30);
/// How long there is nothing to index before the memory for it is freed.
pub const INDEX_IDLE_WAIT: Duration = Duration::from_secs(60);
/// The pause after the index or an account could not be read or written.
pub const INDEXING_RETRY_WAIT: Duration = Duration::from_secs(30);
/// How often a node looks which shards it has replicas of.
pub const INDEXED_SHARDS_INTERVAL: Duration = Duration::from_secs(5);
/// How long a shard's indexer is unreachable before the next replica indexes all of it: longer than a reboot.
pub const INDEX_TAKEOVER_AFTER: Duration = Duration::from_secs(10 * 60);
/// How long a search makes a node that is not the indexer need the account's index: many people search only weekly.
pub const INDEX_KEPT_AFTER_SEARCH: Duration = Duration::from_secs(7 * 24 * 3600);
/// How long an index that is not needed is still kept up to date: a node that has failed often fails again.
pub const INDEX_KEPT_AFTER_DUTY: Duration = Duration::from_secs(24 * 3600);
/// How often the index is checked for such accounts, which reads a row for each account.
pub const INDEX_SWEEP_INTERVAL: Duration = Duration::from_secs(3600);
/// The age from which a segment with removed mail is rewritten, one at each such check. Most of an index is written that often.
pub const INDEX_ERASURE_AFTER: Duration = Duration::from_secs(14 * 24 * 3600);
/// Accounts of a shard that are listed at a time: some 200 bytes each.
pub const INDEXED_ACCOUNTS_AT_ONCE: usize = 1_000;
/// Emails that are indexed from rows of one moment: old rows take space while they are read.
pub const INDEXED_EMAILS_AT_ONCE: usize = 500;
/// Emails of an account that are listed at a time, the oldest first: 32 bytes each, and each list looks at all Emails.
pub const INDEXED_EMAILS_LISTED: usize = 50_000;
/// Messages to be indexed from which on `status` says so.
pub const BACKLOG_SHOWN_MIN: u64 = 100;

// Mail in.

/// What one SMTP session reads at a time; the machine takes as much again.
pub const SMTP_READ_BYTES: usize = 16 * 1024;
/// How long a client may take to accept bytes of a reply; one that does not read is not waited for.
pub const SMTP_WRITE_TIMEOUT: Duration = Duration::from_secs(60);

// The queue and mail out.

/// What one destination may take in all, its hosts one after another: every timeout of RFC 5321 section 4.5.3.2 once.
pub const DESTINATION_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// The content may take so much more, bytes per second: a slow line of 64 kbit/s gets 80 MB through in three hours, a host that
/// reads an octet a minute is given up.
pub const CONTENT_RATE_MIN: u64 = 8 * 1024;
/// Sessions of this node with one MX host at a time, whatever domains it serves; more when an operator allows more for a domain.
pub const SESSIONS_PER_HOST: usize = 20;
/// How long a session stays open for the next message to its host: what Postfix gives one (`smtp_connection_cache_time_limit`).
pub const IDLE_SESSION_LIFETIME: Duration = Duration::from_secs(2);
/// Such sessions of this node: as many as it has deliveries at a time; with TLS each takes some 50 kB.
pub const IDLE_SESSIONS_MAX: usize = 128;
/// Messages that are begun in one session: many hosts end a session after a hundred.
pub const TRANSACTIONS_PER_SESSION_MAX: usize = 100;
/// The age at which a session gets no further message, as in Postfix (`smtp_connection_reuse_time_limit`): load that a host wants
/// to lead elsewhere goes there.
pub const SESSION_AGE_MAX: Duration = Duration::from_secs(5 * 60);
/// A host that did not answer is left alone for so long; messages for it are deferred without a try. Then one tries.
pub const SILENT_HOST_WAIT: Duration = Duration::from_secs(5 * 60);
/// Silent hosts remembered before the memory is emptied: about 500 bytes each.
pub const SILENT_HOSTS_MAX: usize = 10_000;
/// How often the queues led here are counted for the metrics.
pub const QUEUE_COUNT_INTERVAL: Duration = Duration::from_secs(5);
/// Counting takes at most this part of the time, however long the queues are.
pub const QUEUE_COUNT_TIME_PART: u32 = 50;
/// How long running deliveries may go on when the node stops. What is cut is tried again after the start; what is known by then
/// is reported.
pub const QUEUE_STOP_TIMEOUT: Duration = Duration::from_secs(5);
/// MX hosts of a domain that are tried in one attempt (RFC 5321 section 5.1 asks for at least two). A domain with more is never
/// refused because these are gone.
pub const MX_HOSTS_MAX: usize = 100;
/// Hosts of a domain that may answer an envelope with 4xx in one attempt, before the message waits. Postfix has the same bound
/// (`smtp_mx_session_limit`).
pub const SESSIONS_PER_ATTEMPT: usize = 2;
/// Addresses of one host that are tried.
pub const HOST_ADDRESSES_MAX: usize = 6;
/// A TCP connection to another host.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);
/// One question to a name server.
pub const DNS_TIMEOUT: Duration = Duration::from_secs(5);
/// Further attempts at a question.
pub const DNS_ATTEMPTS: usize = 2;
/// Questions under way on one connection to a name server: every delivery may have one.
pub const DNS_QUERIES_MAX: usize = 256;

// MTA-STS policies of other domains.

/// Bytes of a policy (RFC 8461 section 3.3 suggests this bound).
pub const POLICY_BYTES_MAX: usize = 64 * 1024;
/// How long a policy host may take (section 3.3 suggests a minute); the first message for its domain waits.
pub const POLICY_TIMEOUT: Duration = Duration::from_secs(60);
/// The pause before a policy that could not be fetched is asked for again (section 3.3: five minutes or longer).
pub const POLICY_RETRY_WAIT: Duration = Duration::from_secs(5 * 60);
/// The age at which a policy is fetched again when there is mail for its domain (section 3.3 suggests a day).
pub const POLICY_REFRESH_AFTER: Duration = Duration::from_secs(24 * 3600);
/// Memory for policies: some 20,000 of the usual size.
pub const POLICIES_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Domains whose last request is remembered before the list is emptied: about 200 bytes each.
pub const POLICY_ATTEMPTS_KEPT_MAX: usize = 10_000;
/// How often new policies are sent to the other nodes.
pub const POLICIES_NEWS_INTERVAL: Duration = Duration::from_secs(10);
/// Bytes of policies in one notice to another node.
pub const POLICIES_NEWS_BYTES_MAX: usize = 1024 * 1024;
/// How often they are saved. What a crash forgets is fetched again, or learned from the other nodes.
pub const POLICIES_SAVE_INTERVAL: Duration = Duration::from_secs(5 * 60);
/// How often policies past half of their life are looked for.
pub const POLICIES_RENEW_INTERVAL: Duration = Duration::from_secs(3600);

/// Aliases that are followed one by one, as many as the resolver follows by itself.
pub const DNS_ALIASES_MAX: usize = 8;
/// How often a name server that sends no signatures is asked again whether it does.
pub const DNSSEC_RETRY_WAIT: Duration = Duration::from_secs(3600);
/// The same for one that did not answer; a delivery waits for that.
pub const DNSSEC_TROUBLE_WAIT: Duration = Duration::from_secs(5 * 60);

// Requests to other servers by HTTP.

/// Bytes of the header of a response.
pub const HTTP_HEADER_BYTES_MAX: usize = 16 * 1024;
/// Images that are fetched for readers of mail at a time, over all of them.
pub const IMAGES_AT_ONCE_MAX: usize = 64;
/// Bytes of such an image: animated ones in newsletters have a few million.
pub const IMAGE_BYTES_MAX: u64 = 10 * 1024 * 1024;
/// How long an image may take, redirects and all.
pub const IMAGE_TIMEOUT: Duration = Duration::from_secs(20);
/// How long the feed of a subscribed calendar may take, redirects and all. Schools generate theirs for each request.
pub const FEED_TIMEOUT: Duration = Duration::from_secs(30);
/// Redirects on the way to an image, a feed or a DAV service; senders count readers by one or two.
pub const REDIRECTS_MAX: usize = 5;
/// How long the server of a mailing list may take to answer that somebody leaves.
pub const UNSUBSCRIBE_TIMEOUT: Duration = Duration::from_secs(30);

// Push messages.

/// Requests to push services at a time; those to one host are bounded by [`SESSIONS_PER_HOST`].
pub const PUSHES_AT_ONCE_MAX: usize = 128;
/// One request, with the look-up of the host and the handshake.
pub const PUSH_TIMEOUT: Duration = Duration::from_secs(45);
/// How long a push service keeps a message for a device that is offline, in seconds: later the client compares states anyway.
pub const PUSH_TTL_SECONDS: u64 = 24 * 3600;
/// How long a signed token is valid, in seconds: half of what RFC 8292 section 2 allows, for clocks that differ.
pub const PUSH_TOKEN_SECONDS: u64 = 12 * 3600;
/// How long a signed token is reused, in seconds. Apple's service asks for a new one no more than once an hour.
pub const PUSH_TOKEN_REUSE_SECONDS: u64 = 3600;
/// The least time between two log lines about failures of one push service, in seconds.
pub const PUSH_FAILURE_LOG_SECONDS: u64 = 300;
/// Push services for which a token, or the time of a log line, is kept.
pub const PUSH_ORIGINS_MAX: usize = 1000;
/// The pause between looks for the cluster's key at a first start.
pub const PUSH_KEY_WAIT: Duration = Duration::from_millis(500);

// Operation.

/// One request or reply on the admin socket, in bytes: 4 MiB, a full page of a listing and as much for its last item.
pub const ADMIN_FRAME_BYTES_MAX: u32 = 2 * mail_operations::limits::admin::ADMIN_PAGE_BYTES_MAX as u32;
/// Bytes of a JMAP call's arguments in one frame, where their escapes may double them. Only a large vCard needs more.
pub const JMAP_PIECE_BYTES_MAX: usize = ADMIN_FRAME_BYTES_MAX as usize / 8 * 3;
/// Bytes of a file of contacts or identities that the command line reads: as many as an account can store.
pub const PERSONAL_FILE_BYTES_MAX: u64 = model::limits::OBJECT_BYTES_PER_KIND_MAX;
/// Bytes of an `.ics` file that the command line reads: 100,000 events with long descriptions.
pub const CALENDAR_FILE_BYTES_MAX: u64 = 1024 * 1024 * 1024;
/// Bytes of events after which a page of an export ends. With JSON's escapes it still fits a frame.
pub const TRANSFER_EVENT_BYTES_MAX: usize = 1024 * 1024;
/// Events or cards that an import asks another server for at a time: cards with photos make about 10 MB.
pub const DAV_MULTIGET_HREFS_MAX: usize = 100;
/// Bytes of one response of that server: the listing of the largest calendar, at 1 KiB for each event.
pub const DAV_RESPONSE_BYTES_MAX: usize = 256 * 1024 * 1024;
/// Elements and attributes of that listing.
pub const DAV_RESPONSE_NODES_MAX: usize = 4_000_000;
/// How long that server may be silent: Radicale reads every event before it lists the first.
pub const DAV_SILENCE_TIMEOUT: Duration = Duration::from_secs(10 * 60);
/// Messages in one request of `spam learn`. Each takes a log entry, and all must fit into [`CLI_CHANGE_PATIENCE`].
pub const SPAM_BATCH_MESSAGES_MAX: usize = 100;
/// Admin connections at a time; each serves one command after another.
pub const ADMIN_CONNECTIONS_MAX: usize = 16;
/// How long an admin connection may be silent.
pub const ADMIN_IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// The default interval of scrubs, as for ZFS and Linux RAID: a second copy rarely fails within it.
pub const SCRUB_INTERVAL: Duration = Duration::from_secs(30 * 86_400);
/// How long a connection that copies mail may be silent: the command line may wait for a slow server to send it.
pub const TRANSFER_IDLE_TIMEOUT: Duration = Duration::from_secs(3600);
/// How often `backup` and `restore` update their progress.
pub const TRANSFER_DISPLAY_INTERVAL: Duration = Duration::from_millis(500);
/// The largest key file: a larger one was named by mistake.
pub const KEY_FILE_BYTES_MAX: usize = 4_096;
/// How soon a backup directory that does not last becomes a finding, and ceases to be one.
pub const BACKUP_PROBE_INTERVAL: Duration = Duration::from_secs(10);
/// The age from which an unfinished file in a backup directory has no writer any more.
pub const ABANDONED_UPLOAD_AGE: Duration = Duration::from_secs(24 * 3600);
/// The slowest upload to an S3 service, in bytes per second: four of them share a line of 1 Mbit/s.
pub const S3_UPLOAD_RATE_MIN: u64 = 32 * 1024;
/// Connections kept for reuse: as many as a restore uses at once.
pub const S3_IDLE_CONNECTIONS_MAX: usize = 8;
/// A connection that was idle for longer may have been dropped by a NAT.
pub const S3_IDLE_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a restore asks again before it believes a refusal or a 404: three or four times. Each lost object costs it.
pub const S3_DOUBT_TIMEOUT: Duration = Duration::from_secs(1);
/// Bytes of a message that are sent at a time when mail is copied.
pub const TRANSFER_PIECE_BYTES_MAX: usize = 128 * 1024;
/// UIDs whose messages are listed at a time when mail is copied: 170 bytes each.
pub const TRANSFER_PAGE_UIDS: u32 = 10_000;
/// Messages of an mbox file that are listed at a time; they are still in the page cache when they are read.
pub const MBOX_BATCH_MESSAGES: usize = 256;
/// An older `.lock` file beside an mbox is left over from a crash, as by Postfix's `stale_lock_time`.
pub const MBOX_LOCK_STALE: Duration = Duration::from_secs(500);
/// An mbox with an incomplete end is imported once it has not changed for so long. A copy or download pauses less.
pub const MBOX_QUIET: Duration = Duration::from_secs(5);
/// How long an import waits for an mbox that is locked or changing. A delivery takes far less.
pub const MBOX_WAIT_MAX: Duration = Duration::from_secs(30);
/// How often it checks that file meanwhile; a lock can only be polled.
pub const MBOX_WAIT_INTERVAL: Duration = Duration::from_millis(100);
/// An mbox that has not changed for so long is not half written, even as a copy of a live host that will be refreshed.
pub const MBOX_SETTLED: Duration = Duration::from_secs(24 * 3600);
/// Bytes that are read after a seek in an mbox file: a small message and the header of the next.
pub const MBOX_SEEK_READ_BYTES: usize = 16 * 1024;
/// Bytes that tell the format of a file: a tar header, or some empty lines and a separator.
pub const MBOX_HEAD_BYTES: u64 = 2048;
/// Levels of directories that are searched for mbox files; each holds a file descriptor.
pub const MBOX_DEPTH_MAX: usize = 64;
/// Notes with one cause that are listed for a file. The rest is counted: some apply to every message.
pub const MBOX_NOTES_PER_CAUSE_MAX: u64 = 10;
/// Bytes of an export's list of folders: twice what the longest names of a full account need.
pub const FOLDER_LIST_BYTES_MAX: u64 = 50_000_000;
/// Bytes of a folder's name in one file name of an export: of 255, the rest is for a number and an extension.
pub const EXPORT_NAME_BYTES_MAX: usize = 220;
/// Characters that are kept of a name that is too long for that: they fit in modified UTF-7 too.
pub const EXPORT_SHORT_NAME_CHARACTERS: usize = 32;
/// Bytes at the start of a file in which the mark of its writer is looked for: more than any usual header.
pub const MBOX_WRITER_BYTES: u64 = 256 * 1024;
/// Bytes of a `.meta` file of Zimbra. That of a meeting holds all its invitations.
pub const MBOX_META_BYTES_MAX: u64 = 16 * 1024 * 1024;
/// Bytes of Dovecot's subscriptions that are read: 400 for each folder that an account can have.
pub const MBOX_SUBSCRIPTIONS_BYTES_MAX: u64 = 4_000_000;
/// Unpacking an archive leaves as much free as it has written, up to this: the node may use the same disk.
pub const MBOX_UNPACK_RESERVE_BYTES: u64 = 2 * 1024 * 1024 * 1024;
/// Bytes that are unpacked between two checks of the free space.
pub const MBOX_UNPACK_STEP_BYTES: u64 = 16 * 1024 * 1024;
/// Messages after which an import waits until all are stored: an import that is cut short repeats no more than these.
pub const IMPORT_SETTLED_MESSAGES: u64 = 5_000;
/// POP3 ids of another server in one object: 76 KB at most.
pub const IMPORT_POP3_IDS_AT_ONCE: usize = 1_000;
/// And in one inbox: a POP3 session holds some 100 bytes for each. Further messages get new ids.
pub const IMPORT_POP3_IDS_MAX: usize = 200_000;
/// The same in bytes.
pub const IMPORT_SETTLED_BYTES: u64 = 256 * 1024 * 1024;
/// Bytes of a message that an import reads at a time.
pub const IMPORT_READ_BYTES: usize = 64 * 1024;
/// Problems that an import or export names; the others are counted.
pub const REPORTED_PROBLEMS_MAX: usize = 10_000;
/// Levels of directories in a Maildir that are searched: each holds a file descriptor, of usually 1,024.
pub const MAILDIR_DEPTH_MAX: usize = 100;
/// The lowest number in a Maildir file name that is a time (1980), rather than a counter or a date like 20190305.
pub const MAILDIR_NAME_TIME_MIN: i64 = 315_532_800;
/// How much later than the time in its name a delivery may finish a file. Clients know the file's time, so it is kept.
pub const MAILDIR_DELIVERY_SECONDS_MAX: i64 = 60;
/// A block of a message that Dovecot has compressed with LZ4: Dovecot's own limit. It writes 64 KiB.
pub const MAILDIR_LZ4_BLOCK_BYTES_MAX: usize = 1024 * 1024;
/// Bytes of a stray file that show whether it is mail: its first header fields.
pub const MAILDIR_SNIFFED_BYTES: u64 = 4096;
/// Bytes of a line in the files that Dovecot keeps in a Maildir; a longer one is damage.
pub const MAILDIR_LINE_BYTES_MAX: u64 = 16 * 1024;
/// How long an IMAP server may be silent while mail is copied from it: some compute a listing for minutes.
pub const IMPORT_SILENCE: Duration = Duration::from_secs(300);
/// Bytes of one response of an IMAP server, without the messages in it.
pub const IMPORT_RESPONSE_BYTES_MAX: usize = 1024 * 1024;
/// Lists within lists in such a response: the deepest one that is wanted has two.
pub const IMPORT_NESTING_MAX: usize = 8;
/// Messages that an IMAP server is asked for before the first of them is there.
pub const IMPORT_REQUESTED_MAX: usize = 32;
/// UIDs that one SEARCH asks for: at 11 bytes each, they fit [`IMPORT_RESPONSE_BYTES_MAX`].
pub const IMPORT_SEARCHED_MAX: usize = 50_000;
/// How much of its listed size a message may lack and still count as whole: servers count line ends differently.
pub const IMPORT_SHORTFALL_PERCENT_MAX: u64 = 10;
/// Inexact sizes after which an IMAP server may count as one that estimates: one or two may be odd messages.
pub const IMPORT_ESTIMATES_MIN: u64 = 3;
/// Messages that are tried in turn to tell an outage of an IMAP server from damage: four each of two folders.
pub const IMPORT_CONTROLS_MAX: usize = 8;
/// The header of Exchange's notice for an item that it cannot return. It has five short fields.
pub const IMPORT_STAND_IN_HEADER_BYTES_MAX: u64 = 4 * 1024;
/// How often an IMAP import saves the hashes of its downloads, 24 bytes each. A killed one repeats the later downloads.
pub const IMPORT_HASHES_SAVE_INTERVAL: Duration = Duration::from_secs(10);
/// The oldest messages of a new folder by which a rerun tells whether it was only renamed at the source.
pub const IMPORT_RENAME_SAMPLE: usize = 32;
/// Facts in one object of an account's history of imports. Stored: a shorter chunk is the last.
pub const IMPORT_FACTS_PER_CHUNK: usize = 2_000;
/// How often in a row an IMAP server that ends the connection is tried again, without a message in between.
pub const IMPORT_RECONNECTS_MAX: u32 = 5;
/// The first pause after a connection has ended; it doubles. Short, because Dovecot ends it at each damaged message.
pub const IMPORT_RETRY_WAIT: Duration = Duration::from_millis(100);
/// The longest pause for a server that throttles without naming a time: what Microsoft 365 usually asks for.
pub const IMPORT_THROTTLE_WAIT_MAX: Duration = Duration::from_secs(300);
/// How long an import waits for a throttling server without progress: below [`TRANSFER_IDLE_TIMEOUT`].
pub const IMPORT_THROTTLED_MAX: Duration = Duration::from_secs(45 * 60);
/// Accounts that are imported at a time: each takes an admin connection, and other commands need some too.
pub const IMPORT_JOBS_MAX: i64 = ADMIN_CONNECTIONS_MAX as i64 - 4;
/// Failed logins, with no successful one, that end the import of a list: the server would soon ban this host.
pub const IMPORT_FAILED_LOGINS_MAX: usize = 10;
/// The first pause after a failure to connect or a temporary failure of the server; it doubles.
pub const IMPORT_RECONNECT_WAIT: Duration = Duration::from_secs(2);
/// A file to import, in bytes: over a million accounts. It is read whole, because it is checked whole.
pub const IMPORT_FILE_BYTES_MAX: u64 = 512 * 1024 * 1024;
/// A line of a file to import, in bytes: the longest address as often as an account may have aliases.
pub const IMPORT_LINE_BYTES_MAX: usize = 64 * 1024;
/// How deep Postfix's parameters may refer to each other. Real ones need three levels; this ends a circle.
pub const POSTFIX_EXPANSION_DEPTH_MAX: usize = 10;
/// The refusal that names [`IMPORT_LINE_BYTES_MAX`].
pub const IMPORT_LINE_TOO_LONG: &str = "the line is longer than 64 KiB";
/// A message that `sieve test` reads, in bytes: it is held in memory.
pub const SIEVE_MESSAGE_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// How long the command line waits for a node that was started just before, and how often it looks.
pub const CLI_START_PATIENCE: Duration = Duration::from_secs(5);
/// See [`CLI_START_PATIENCE`].
pub const CLI_START_INTERVAL: Duration = Duration::from_millis(50);
/// How long the command line waits for the answer to a command that only looks. The node itself waits less for others.
pub const CLI_LOOK_PATIENCE: Duration = Duration::from_secs(20);
/// How long such a command waits for a start that is known to be held up: a peer may just be restarting.
pub const START_EXPLAINED_AFTER: Duration = Duration::from_secs(3);
/// How long it waits for any start. Less than [`CLI_LOOK_PATIENCE`], after which the node would be taken for hung.
pub const START_REPORTED_AFTER: Duration = Duration::from_secs(18);
/// How long a command that changes something waits for a start. With [`START_REPORTED_AFTER`] it is less than
/// [`CLI_CHANGE_PATIENCE`].
pub const START_REFUSES_CHANGE_AFTER: Duration = Duration::from_secs(160);
/// How long the command line waits for the answer to one that changes something: several proposals of
/// `ADMIN_PROPOSE_TIMEOUT`, or a batch of passwords to hash on a busy machine.
pub const CLI_CHANGE_PATIENCE: Duration = Duration::from_secs(180);
/// The same for `cluster salvage`, which reads all rows and messages of a node.
pub const CLI_SALVAGE_PATIENCE: Duration = Duration::from_secs(24 * 3600);
/// How often `--wait` looks how far it is.
pub const CLI_WAIT_INTERVAL: Duration = Duration::from_millis(500);
/// Before the restart for a new host name, so that the request for it gets its response.
pub const RESTART_DELAY: Duration = Duration::from_millis(500);
/// The longest pause of `setup` between two checks of the DNS records, about 25 queries each.
pub const SETUP_POLL_INTERVAL_MAX: Duration = Duration::from_secs(10);
/// How long a started node may take to reach its peers before a missing quorum is logged: several attempts to connect.
pub const QUORUM_START_GRACE: Duration = Duration::from_secs(10);
/// Interval at which a drained node looks whether it is the last one that could serve.
pub const LAST_SERVER_LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// A mailbox actor that had nothing to do for between one and two of these ends itself; starting one costs microseconds.
pub const MAILBOX_ACTOR_IDLE: Duration = Duration::from_secs(30);
/// How often a change is asked again because the actor that had it was lost, before it is given up.
pub const ACTOR_LOSSES_MAX: usize = 4;
/// How long a command may say nothing before the client hears that it goes on.
pub const WORKING_NOTICE_INTERVAL: Duration = Duration::from_secs(5);
/// The same for a client that has closed its side. It may still read, or be gone: then it answers with a reset, and the command
/// ends at the next notice.
pub const PARTING_NOTICE_INTERVAL: Duration = Duration::from_millis(500);
/// Bytes read from a client at a time; the read buffer lives on the stack and is not kept while waiting.
pub const IMAP_READ_BYTES: usize = 16 * 1024;
/// Bytes of IMAP input the machine has not taken yet, above which reading pauses.
pub const IMAP_INPUT_BYTES_PAUSE: usize = 64 * 1024;
/// Bytes of IMAP output gathered before they are written.
pub const IMAP_WRITE_BYTES: usize = 32 * 1024;
/// Silence after login after which an IMAP session ends: at least 30 minutes (RFC 9051 section 5.4).
pub const IMAP_IDLE_TIMEOUT: Duration = Duration::from_secs(31 * 60);
/// Silence in IDLE after which the client is sent a line, as Dovecot does: it keeps NATs from forgetting the connection and
/// finds out whether there is a client. One that idles is never cut for its silence.
pub const IMAP_IDLE_NOTICE_INTERVAL: Duration = Duration::from_secs(2 * 60);
/// How long a client may take none of its output before its session is cut.
pub const IMAP_WRITE_TIMEOUT: Duration = Duration::from_secs(5 * 60);
/// A write that takes so long counts against the time that a client has for its answers.
pub const IMAP_SLOW_WRITE: Duration = Duration::from_secs(1);
/// How long messages that were read ahead for a POP3 client are kept while it asks for none.
pub const POP3_READ_AHEAD_LIFETIME: Duration = Duration::from_secs(5);
/// How long `mailnode dns` asks for the addresses of the nodes, and then `--check` for records: the command line waits 20 s for an answer.
pub const DNS_HOSTS_PATIENCE: Duration = Duration::from_secs(5);
/// See [`DNS_HOSTS_PATIENCE`].
pub const DNS_CHECK_PATIENCE: Duration = Duration::from_secs(10);

/// Messages in each training folder that nobody has read yet; more are not written.
pub const TRAINING_FILES_MAX: usize = 10_000;
/// Largest message that is copied for training: what decides is text, and filters read no more.
pub const TRAINING_MESSAGE_BYTES_MAX: u64 = 1024 * 1024;

// What is recorded of messages.

/// Bytes of the record on disk; a message takes about one kilobyte.
pub const TRACE_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// Bytes of one of its files.
pub const TRACE_SEGMENT_BYTES: u64 = 16 * 1024 * 1024;
/// A file that was last written so long ago is deleted when another is begun.
pub const TRACE_LIFETIME: Duration = Duration::from_secs(14 * 24 * 3600);
/// Events that wait for the disk; beyond it they are lost.
pub const TRACE_EVENTS_WAITING_MAX: usize = 16 * 1024;
/// Messages whose events wait for their outcome: more than a node receives at once. Beyond it the oldest are written.
pub const TRACE_UNDECIDED_MAX: usize = 4096;
/// Bytes of the file of refusals, about 50,000 of them. At this size it is compacted to half.
pub const REFUSALS_BYTES_MAX: usize = 16 * 1024 * 1024;
/// The file is also compacted so often, which deletes expired refusals.
pub const REFUSALS_COMPACTION_INTERVAL: Duration = Duration::from_secs(24 * 3600);
/// Refusals of one host that wait for the disk, so that a flood leaves room for those of other hosts.
pub const REFUSALS_WAITING_PER_HOST_MAX: usize = 1024;
/// Refusals that each node shows for an address or host: about a screen.
pub const TRACED_REFUSALS_MAX: usize = 50;
/// Messages of an address whose ways are shown.
pub const TRACED_MESSAGES_MAX: usize = 50;
/// Bytes of events that a node answers with: a message to thousands of recipients has as many.
pub const TRACE_ANSWER_BYTES_MAX: usize = 1024 * 1024;

// Reports to and from other mail hosts.

/// How long a server may take for a report that is posted to it.
pub const REPORT_POST_TIMEOUT: Duration = Duration::from_secs(30);
/// How often counts are saved: a node that is killed loses those since then.
pub const REPORTS_SAVE_INTERVAL: Duration = Duration::from_secs(60);
/// Octets of what went wrong with a session.
pub const REPORTED_REASON_BYTES_MAX: usize = 200;
/// Bytes of a mail that is read for its report: base64 adds a third.
pub const RECEIVED_REPORT_BYTES_MAX: usize = 12 * 1024 * 1024;
/// Mails whose reports wait to be read; beyond it they are mail alone.
pub const RECEIVED_REPORTS_WAITING_MAX: usize = 100;
/// Bytes of the summaries on disk: one has about a kilobyte.
pub const RECEIVED_REPORTS_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Bytes of one of their files.
pub const RECEIVED_REPORTS_SEGMENT_BYTES: u64 = 4 * 1024 * 1024;
/// A file of them that was last written so long ago is deleted when another is begun: a year can be compared with the one before.
pub const RECEIVED_REPORTS_LIFETIME: Duration = Duration::from_secs(2 * 366 * 24 * 3600);
/// Bytes of summaries that a node lists.
pub const RECEIVED_REPORTS_LISTED_BYTES_MAX: usize = 512 * 1024;
