//! Bounds of JMAP. The first ones are announced in the core capability (RFC 8620 section 2).

/// Bytes of a request: a draft with a long text fits; attachments are uploaded.
pub const REQUEST_BYTES_MAX: usize = 10_000_000;
/// Method calls in a request; the longest chains of clients have some ten.
pub const CALLS_IN_REQUEST_MAX: usize = 64;
/// Requests of a client at a time, as it is told: further ones wait for the account's turn.
pub const REQUESTS_AT_ONCE_MAX: usize = 8;
/// Objects that one /get may name: a page of a list.
pub const OBJECTS_IN_GET_MAX: usize = 1_000;
/// Objects that one /set may change: one entry takes them all, so that `ifInState` holds for all.
pub const OBJECTS_IN_SET_MAX: usize = model::limits::EMAILS_PER_ENTRY_MAX;
/// Messages that one Email/set may change, since that is one entry: equal messages are one Email, however many they are.
pub const MESSAGES_IN_SET_MAX: u64 = 5_000;
/// Emails that one query answers, and changes that one /changes does.
pub const RESULTS_MAX: usize = 1_000;
/// Bytes of results that the references of one request copy: a call that refers twice to the one before doubles it.
pub const REFERENCED_BYTES_MAX: usize = 10_000_000;
/// Properties that a /get may name: each is made for each object.
pub const PROPERTIES_MAX: usize = 256;
/// Candidates of one OwnAddress/get: each is resolved in the directory.
pub const ADDRESS_CANDIDATES_MAX: usize = 200;
/// Operators and conditions of a filter: each is looked at for each Email.
pub const FILTER_TERMS_MAX: usize = 256;
/// Levels of operators within operators.
pub const FILTER_DEPTH_MAX: usize = 16;
/// Properties by which a list is ordered.
pub const COMPARATORS_MAX: usize = 8;
/// Changed Emails up to which a list of Emails is brought up to date; beyond it, it is made anew.
pub const INDEX_CHANGES_MAX: usize = 5_000;
/// Bytes of the texts of one Email that a response may have.
pub const BODY_VALUE_BYTES_MAX: usize = 5_000_000;
/// Messages within messages that a blob's id leads through.
pub const BLOB_DEPTH_MAX: usize = 8;
/// Bytes of a message that `maxSizeAttachmentsPerEmail` leaves for its header and text; an eighth if that is less.
pub const TEXT_RESERVE_BYTES: u64 = 1024 * 1024;
/// Uploads of a client at a time, as it is told.
pub const UPLOADS_AT_ONCE_MAX: usize = 4;
/// Data sources of one blob in Blob/upload: the least that RFC 9404 section 3.1 allows.
pub const DATA_SOURCES_MAX: usize = 64;
/// Bytes of data in the response to one Blob/get. They are held in memory, for each call of a request.
pub const BLOB_DATA_BYTES_MAX: u64 = 1024 * 1024;
/// Bytes that one call decodes, hashes or copies: a few of the largest messages.
pub const BLOB_READ_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// Parts of a message that a client composes.
pub const NEW_PARTS_MAX: usize = 1_000;
/// Levels of these parts.
pub const NEW_PARTS_DEPTH_MAX: usize = 16;
/// Characters of a header field that a client composes: long lists of recipients fit.
pub const NEW_FIELD_BYTES_MAX: usize = 512 * 1024;
/// Bytes of the texts of all messages that one call composes: parts that share a body value would multiply it.
pub const NEW_TEXT_BYTES_MAX: usize = REQUEST_BYTES_MAX + REFERENCED_BYTES_MAX;
/// Bytes of a part's `cid`: it fits into a line.
pub const CONTENT_ID_BYTES_MAX: usize = 900;
/// Moved subscriptions after which a call renames no more mailboxes: nested renames move the same ones again.
pub const SUBSCRIPTIONS_MOVED_MAX: usize = model::limits::SUBSCRIPTIONS_PER_ACCOUNT_MAX;
/// Bytes of ENVID (RFC 3461 section 4.4).
pub const ENVELOPE_ID_BYTES_MAX: usize = 100;
/// Submissions of an account from which on the oldest finished ones are destroyed, well before it could create none.
pub const SUBMISSIONS_KEPT_MAX: u64 = model::limits::OBJECTS_PER_KIND_MAX / 2;
/// How long a message may be held back before it is sent (`maxDelayedSend`): a month.
pub const HOLD_SECONDS_MAX: u64 = 30 * 24 * 3600;
/// The longest `HOLDFOR` that counts as a delay for "Undo": the sender takes such a message for sent, so deleting it cancels nothing.
pub const UNDO_SECONDS_MAX: u64 = 60;
/// How often a change of objects is tried again when others changed them meanwhile.
pub const TRIES_MAX: u32 = 8;
/// Bytes of a text in which a snippet is looked for.
pub const SNIPPET_SOURCE_BYTES_MAX: usize = 256 * 1024;
/// Bytes of a snippet with its marks (RFC 8621 section 5).
pub const SNIPPET_BYTES_MAX: usize = 255;
/// Bytes of all texts in one response; beyond it they are cut and say so.
pub const BODY_VALUES_BYTES_MAX: usize = 50_000_000;
/// Push subscriptions of an account: one for each program on each device of its owner. All of them are read with each change of one.
pub const PUSH_SUBSCRIPTIONS_MAX: usize = 64;
/// How long a push subscription lives without being renewed. RFC 8620 section 7.2 asks for 7 days at least; longer ones would be
/// sent to clients that are gone.
pub const PUSH_LIFETIME_MS: u64 = 7 * 24 * 3600 * 1000;
pub use protocols_base::limits::scripts::SIEVE_SCRIPTS_MAX;
/// Bytes of the URL of a push subscription; those of push services have some 200.
pub const PUSH_URL_BYTES_MAX: usize = 2_048;
/// Bytes of `deviceClientId`: a hash fits several times.
pub const DEVICE_CLIENT_ID_BYTES_MAX: usize = 512;
/// Types that a push subscription may name: several times those that exist.
pub const PUSH_TYPES_MAX: usize = 64;
/// Bytes of the name of a type.
pub const PUSH_TYPE_BYTES_MAX: usize = 64;
/// Members that a submission's lists share and whose result counts for each list: they are stored in its object.
pub const SUBMISSION_OVERLAPS_MAX: usize = 200;
/// Days for which a mailbox can be told to keep its mail, ten years: anything longer is a typing error.
pub const RETENTION_DAYS_MAX: u32 = 3650;
/// Each text in the note of a masked address: every node stores them.
pub const MASK_TEXT_BYTES_MAX: usize = 500;
/// How long a pending masked address without mail is kept at least: a day, as Fastmail documents it.
pub const MASK_PENDING_MS: u64 = 24 * 3600 * 1000;
/// Such addresses that one call deletes: each takes an entry, which the client waits for.
pub const MASKS_EXPIRED_AT_ONCE_MAX: usize = 10;
