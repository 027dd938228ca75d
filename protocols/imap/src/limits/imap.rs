//! Bounds of the IMAP machine (I9). Each with its reason.

/// Bytes of one command, its buffered literals included: long UID lists of large mailboxes fit (Dovecot's
/// `imap_max_line_length` has the same value), and so does the longest ID (RFC 2971 section 3.3), which may come before login.
pub const COMMAND_BYTES_MAX: usize = 64 * 1024;
/// Bytes of one line that answers a continuation request (SASL, DONE).
pub const CONTINUATION_BYTES_MAX: usize = 16 * 1024;
/// Bytes of a line over its bound that are dropped while its end is looked for: a client that lists too many UIDs is
/// answered and lives on, one that sends a line without end is not.
pub const SKIPPED_LINE_BYTES_MAX: usize = 256 * 1024;
/// Bytes of a tag: no client needs more, and it is echoed in every reply.
pub const TAG_BYTES_MAX: usize = 128;
/// Bytes of the type in CLIENTID, as its draft has it.
pub const CLIENT_ID_TYPE_BYTES_MAX: usize = 16;
/// Bytes of its token.
pub const CLIENT_ID_TOKEN_BYTES_MAX: usize = 128;
/// Bytes of one `Output::Write`.
pub const WRITE_BYTES_MAX: usize = 64 * 1024;
/// Production of untagged responses pauses when this much waits to be written; with one response on top it stays
/// well below what a slow client may cost.
pub const OUTPUT_BYTES_PAUSE: usize = 32 * 1024;
/// Bytes of one `Output::AppendChunk`: what one read of a socket brings.
pub const APPEND_CHUNK_BYTES_MAX: usize = 64 * 1024;
/// Bytes of a refused message that are taken and thrown away so that the connection can live on.
pub const APPEND_DRAIN_BYTES_MAX: u64 = 1 << 30;
/// Messages of one MULTIAPPEND: the store keeps some 130 bytes of each until it takes all or none.
pub const APPEND_MESSAGES_MAX: usize = 10_000;
/// URLs of one APPEND (RFC 4469): each is a look at the store. With the greatest message they bound what a command copies.
pub const APPEND_URLS_MAX: usize = 1000;
/// Keywords named in one command: each is compared with the others. A folder can have fewer, which is for the store to say.
pub const KEYWORDS_MAX: usize = 1000;
/// Bytes of one keyword.
pub const KEYWORD_BYTES_MAX: usize = model::limits::KEYWORD_BYTES_MAX;
/// Ranges of one sequence set; a 64 KiB command holds no more.
pub const SEQUENCE_RANGES_MAX: usize = 32 * 1024;
/// Nesting of search keys, which is followed by recursion. Only a change between AND, OR and NOT nests: chains and
/// parentheses do not.
pub const SEARCH_DEPTH_MAX: usize = 128;
/// Strings and words of one search that the full-text index is asked for, some milliseconds each; for others messages are read.
pub const SEARCH_QUESTIONS_MAX: usize = 32;
/// Items of one FETCH.
pub const FETCH_ITEMS_MAX: usize = 200;
/// Header names of one `HEADER.FIELDS`.
pub const HEADER_NAMES_MAX: usize = 200;
/// Part numbers of one section: as deep as the MIME views look.
pub const SECTION_DEPTH_MAX: usize = 100;
/// Patterns of one LIST; each is matched with every mailbox.
pub const LIST_PATTERNS_MAX: usize = 1000;
/// Entries that may be noted about one mailbox, and that one command names (RFC 5464 section 4.1: at least 10).
pub const METADATA_ENTRIES_MAX: usize = 100;
/// Bytes of the value of such an entry (RFC 5464 section 4.1: at least 1,024).
pub const METADATA_VALUE_BYTES_MAX: usize = 16 * 1024;
/// Names of one mailbox specifier of NOTIFY or ESEARCH; each is compared with every mailbox.
pub const FILTER_NAMES_MAX: usize = 1000;
/// Groups of events of one NOTIFY; each is compared with every mailbox that changes.
pub const EVENT_GROUPS_MAX: usize = 100;
/// Mailboxes of an account whose events NOTIFY can tell: some 50 bytes are kept of each.
pub const NOTIFY_MAILBOXES_MAX: usize = 5_000;
/// Entries that clients have noted, of all mailboxes of an account, whose changes NOTIFY can tell: some 100 bytes are kept of each.
pub const NOTIFY_ENTRIES_MAX: usize = 2_000;
/// Stored searches that are inside of each other: as many as RFC 5466 section 3.1 asks for.
pub const FILTER_PASSES_MAX: usize = 3;
/// Mailboxes whose metadata LIST reads at a time: with long values they are some megabytes.
pub const LIST_METADATA_AT_ONCE: usize = 20;
/// Names that a session's own commands concern, until the list of mailboxes changes: commands may fail without end.
pub const NOTIFY_OWN_NAMES_MAX: usize = 32;
/// Searches with UPDATE that a session may have: each message that changes is tested for all of them.
pub const CONTEXTS_MAX: usize = 8;
/// Keys of a search with UPDATE: they are kept as long as the mailbox is selected, some hundred bytes each.
pub const CONTEXT_KEYS_MAX: usize = 200;
/// Ranges of UIDs and, for SORT, UIDs in the results of all searches with UPDATE: 8 and 4 bytes each.
pub const CONTEXT_RESULTS_MAX: usize = 50_000;
/// Parameters of one ID (RFC 2971 section 3.3), counted as strings.
pub const ID_STRINGS_MAX: usize = 60;
/// Messages that clients are asked not to exceed in one command (RFC 9738): a COPY of as many takes some seconds. Not enforced, since clients that do
/// not know the extension would lose sight of older messages (section 4.2).
pub const MESSAGES_ADVISED_MAX: usize = 100_000;
/// The least messages of a batch of UIDBATCHES (RFC 10022): smaller ones would give sequence numbers back to clients that have renounced them.
pub const UID_BATCH_MESSAGES_MIN: u32 = 500;
/// Messages of one fetch call to the store, 48 bytes each: a call may cost a round trip to another node.
pub const FETCH_BATCH_MESSAGES: usize = 8192;
/// The same in a mailbox of another user. Rights are checked for each call, so this many may follow a revocation.
pub const SHARED_FETCH_BATCH_MESSAGES: usize = 1024;
/// Candidates of one search call to the store, 32 bytes each: a call may cost a round trip to another node, which asks
/// its full-text index each time.
pub const SEARCH_BATCH_MESSAGES: usize = 65_536;
/// Tests of one key on one message before other sessions have their turn: some ten milliseconds.
pub const SEARCH_SLICE_STEPS: usize = 500_000;
/// Message ids by which one THREAD joins messages: 16 MB while messages are read, some ten times that while the threads are built. Beyond them
/// only the parent of each message counts.
pub const THREAD_REFERENCES_MAX: usize = 2_000_000;
/// Bytes of patterns times bytes of names compared before other sessions have their turn: some ten milliseconds.
pub const LIST_SLICE_STEPS: usize = 5_000_000;
/// Commands in a row that are answered BAD before the connection is closed (as Dovecot).
pub const BAD_COMMANDS_MAX: u32 = 20;
/// Failed logins before the connection is closed.
pub const LOGIN_FAILURES_MAX: u32 = 5;
