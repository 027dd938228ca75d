//! Keys of the replicated rows. One byte names the table, then big-endian numbers, so that a scan is in numeric order.
//!
//! | table | key | value |
//! |---|---|---|
//! | `O` | operation id | [`crate::dedupe`] record |
//! | `O` | message id, `r` | the attempt that may acknowledge it ([`crate::resume`], format 19) |
//! | `O` | time as an operation id, message id | [`tombstone`] of a queue row (format 19) |
//! | `A` | account | mailbox account row |
//! | `N` | account, folder name | folder id; 0: no folder, the name only holds children |
//! | `F` | account, folder | folder row |
//! | `B` | account, name | subscription (empty) |
//! | `M` | account, folder, uid | message row |
//! | `U` | account, folder, uid | modseq and flags, 16 or 24 bytes |
//! | `C` | account, folder, modseq, uid | latest change of a message (empty) |
//! | `X` | account, folder, modseq, uid | expunged (empty, or its Email from format 5 on; folder 0: of removed folders) |
//! | `G` | account, folder | folder being removed (empty, or the first UID not reaped yet) |
//! | `P` | account, operation id | unfinished COPY |
//! | `K` | account, folder | every keyword of the table is in use (empty) |
//! | `E` | account, Email | Email row (rows `E` to `H`: format 5, [`crate::mailbox::index`]) |
//! | `L` | account, Email, folder, uid | a further place of an Email (empty) |
//! | `T` | account, thread key | the thread that messages with this key belong to |
//! | `J` | account, thread, Email | an Email that joined a thread (empty) |
//! | `W` | account, thread, folder | messages of a thread in a folder |
//! | `V` | account, type, object | object |
//! | `S` | account, type | state and counters of a type |
//! | `H` | account, type, modseq, object | latest change of an object |
//! | `Y` | account, upload | upload (rows `Y` and `y`: format 6) |
//! | `y` | upload | whose |
//! | `^` | account | totals of its uploads (format 18) |
//! | `I` | account | UIDVALIDITYs taken over from other servers (format 8) |
//! | `R` | message id, account | delivered before (folder, uid; from format 19 also its Emails) |
//! | `Q` | message id | queue message |
//! | `q` | due ms, message id | schedule (empty) |
//! | `D` | message id | until when a queue message is to be delivered (format 8) |
//! | `Z` | message id | body of a small queue message (format 9) |
//! | `@` | message id | the account that submitted a queue message (format 17) |
//! | `u` | account, retained id | deleted item ([`crate::mailbox::retained`]; rows `u` to `v`: format 13) |
//! | `j` | retained id | whose |
//! | `b` | | log index of the latest urgent erasure |
//! | `v` | | the shard's latest recovery |
//! | `~` | account, section, … | index of [`crate::mailbox::dav`] resources (rows `~` and `=`: format 19) |
//! | `=` | id of a hold | account, type and id of the resource whose file it holds |
//! | `#` | inverted id | [`crate::audit`] record, in any group (rows `#` to `&`: format 15) |
//! | `$` | idempotency key | key of its audit record |
//! | `&` | account, inverted id | key of an audit record that opened the account's mail |
//! | `(`, `)`, `*` | see [`crate::directory::links`] | links to login sources (format 16) |
//! | `+` | see [`crate::directory::spam`] | rows of the spam filter (format 17) |
//! | `%` and the other lower-case letters | see [`crate::directory::row`] | directory rows |

use crate::ids::{AccountId, FolderId, MessageId, ModSeq, OperationId, Uid, UnixMillis};
use crate::kinds::Kind;
use crate::mailbox_ids::{EmailId, Location, ThreadId, ThreadKey};

/// A key under construction.
#[derive(Clone)]
pub struct Key(Vec<u8>);

impl Key {
    /// Starts a key in a table.
    pub fn table(table: u8) -> Self {
        let mut key = Vec::with_capacity(32);
        key.push(table);
        Key(key)
    }

    /// Adds raw bytes.
    pub fn bytes(mut self, bytes: &[u8]) -> Self {
        self.0.extend_from_slice(bytes);
        self
    }

    /// Adds a 64-bit number.
    pub fn number(self, number: u64) -> Self {
        self.bytes(&number.to_be_bytes())
    }

    /// Adds a UID.
    pub fn uid(self, uid: Uid) -> Self {
        self.bytes(&uid.to_be_bytes())
    }

    /// The finished key.
    pub fn done(self) -> Vec<u8> {
        self.0
    }
}

fn of(table: u8, account: AccountId, folder: FolderId) -> Key {
    Key::table(table).number(account.0).number(folder.0)
}

/// `A`: an account's row in its shard.
pub fn account(account: AccountId) -> Vec<u8> {
    Key::table(b'A').number(account.0).done()
}

/// `N`: a folder by name; with an empty name the prefix of all names.
pub fn folder_name(account: AccountId, name: &str) -> Vec<u8> {
    Key::table(b'N').number(account.0).bytes(name.as_bytes()).done()
}

/// `F`: a folder's row.
pub fn folder(account: AccountId, folder: FolderId) -> Vec<u8> {
    of(b'F', account, folder).done()
}

/// `F`: the prefix of all folder rows of an account.
pub fn folders(account: AccountId) -> Vec<u8> {
    Key::table(b'F').number(account.0).done()
}

/// `B`: a subscription; with an empty name the prefix of all.
pub fn subscription(account: AccountId, name: &str) -> Vec<u8> {
    Key::table(b'B').number(account.0).bytes(name.as_bytes()).done()
}

/// `M`: a message's row.
pub fn message(account: AccountId, folder: FolderId, uid: Uid) -> Vec<u8> {
    of(b'M', account, folder).uid(uid).done()
}

/// `U`: a message's changing state.
pub fn state(account: AccountId, folder: FolderId, uid: Uid) -> Vec<u8> {
    of(b'U', account, folder).uid(uid).done()
}

/// `C`: the latest change of a message.
pub fn change(account: AccountId, folder: FolderId, modseq: ModSeq, uid: Uid) -> Vec<u8> {
    of(b'C', account, folder).number(modseq).uid(uid).done()
}

/// `X`: an expunged message.
pub fn vanished(account: AccountId, folder: FolderId, modseq: ModSeq, uid: Uid) -> Vec<u8> {
    of(b'X', account, folder).number(modseq).uid(uid).done()
}

/// The prefix of one folder's rows in table `M`, `U`, `C` or `X`.
pub fn in_folder(table: u8, account: AccountId, folder: FolderId) -> Vec<u8> {
    of(table, account, folder).done()
}

/// `G`: a folder waiting to be reaped.
pub fn garbage(account: AccountId, folder: FolderId) -> Vec<u8> {
    of(b'G', account, folder).done()
}

/// `G`: the prefix of an account's folders waiting to be reaped.
pub fn garbage_of(account: AccountId) -> Vec<u8> {
    Key::table(b'G').number(account.0).done()
}

/// `K`: a scan found every keyword of a folder's full table in use, and none was taken off a message since.
pub fn keywords_in_use(account: AccountId, folder: FolderId) -> Vec<u8> {
    of(b'K', account, folder).done()
}

/// `E`: an Email.
pub fn email(account: AccountId, email: EmailId) -> Vec<u8> {
    Key::table(b'E').number(account.0).bytes(&email.0).done()
}

/// `L`: a further place of an Email, beside the one in its row.
pub fn location(account: AccountId, email: EmailId, at: Location) -> Vec<u8> {
    Key::table(b'L').number(account.0).bytes(&email.0).number(at.folder.0).uid(at.uid).done()
}

/// `L`: the prefix of an Email's places.
pub fn locations_of(account: AccountId, email: EmailId) -> Vec<u8> {
    Key::table(b'L').number(account.0).bytes(&email.0).done()
}

/// `T`: the thread of messages with a key.
pub fn thread_key(account: AccountId, key: ThreadKey) -> Vec<u8> {
    Key::table(b'T').number(account.0).bytes(&key.0).done()
}

fn in_thread(table: u8, account: AccountId, thread: ThreadId) -> Key {
    Key::table(table).number(account.0).bytes(&thread.founder.0).number(thread.since)
}

/// `J`: an Email that joined a thread.
pub fn member(account: AccountId, thread: ThreadId, email: EmailId) -> Vec<u8> {
    in_thread(b'J', account, thread).bytes(&email.0).done()
}

/// `J`: the prefix of the Emails that joined a thread.
pub fn members_of(account: AccountId, thread: ThreadId) -> Vec<u8> {
    in_thread(b'J', account, thread).done()
}

/// `W`: a thread's messages in a folder.
pub fn thread_in_folder(account: AccountId, thread: ThreadId, folder: FolderId) -> Vec<u8> {
    in_thread(b'W', account, thread).number(folder.0).done()
}

fn of_kind(table: u8, account: AccountId, kind: Kind) -> Key {
    Key::table(table).number(account.0).bytes(&kind.0.to_be_bytes())
}

/// `V`: an object; with an empty id the prefix of all of its type.
pub fn object(account: AccountId, kind: Kind, id: &[u8]) -> Vec<u8> {
    of_kind(b'V', account, kind).bytes(id).done()
}

/// `S`: state and counters of a type.
pub fn kind(account: AccountId, kind: Kind) -> Vec<u8> {
    of_kind(b'S', account, kind).done()
}

/// `H`: the latest change of an object; with an empty id the start of all at `modseq`.
pub fn history(account: AccountId, kind: Kind, modseq: ModSeq, id: &[u8]) -> Vec<u8> {
    of_kind(b'H', account, kind).number(modseq).bytes(id).done()
}

/// `H`: the prefix of a type's changes.
pub fn history_of(account: AccountId, kind: Kind) -> Vec<u8> {
    of_kind(b'H', account, kind).done()
}

/// The prefix of all rows of an account in a table.
pub fn of_account(table: u8, account: AccountId) -> Vec<u8> {
    Key::table(table).number(account.0).done()
}

/// The last 20 bytes of a key as an Email's id.
pub fn trailing_email(key: &[u8]) -> Option<EmailId> {
    key.last_chunk::<20>().map(|id| EmailId(*id))
}

/// `P`: an unfinished COPY.
pub fn unfinished_copy(account: AccountId, copy: OperationId) -> Vec<u8> {
    Key::table(b'P').number(account.0).bytes(&copy.0).done()
}

/// `P`: the prefix of an account's unfinished COPYs.
pub fn unfinished_copies_of(account: AccountId) -> Vec<u8> {
    Key::table(b'P').number(account.0).done()
}

/// `P`: the prefix of all unfinished COPYs.
pub fn unfinished_copies() -> Vec<u8> {
    Key::table(b'P').done()
}

/// Account and operation id in a key that [`unfinished_copy`] made.
pub fn copy_of(key: &[u8]) -> Option<(AccountId, OperationId)> {
    let account = number_at(key, 1)?;
    Some((AccountId(account), OperationId(key.get(9..)?.try_into().ok()?)))
}

/// `R`: a delivery already made (I7).
pub fn delivered(message: MessageId, account: AccountId) -> Vec<u8> {
    Key::table(b'R').bytes(&message.0).number(account.0).done()
}

/// `R`: the prefix of a message's deliveries.
pub fn deliveries_of(message: MessageId) -> Vec<u8> {
    Key::table(b'R').bytes(&message.0).done()
}

/// `Y`: an upload.
pub fn upload(account: AccountId, upload: OperationId) -> Vec<u8> {
    Key::table(b'Y').number(account.0).bytes(&upload.0).done()
}

/// `Y`: the prefix of an account's uploads.
pub fn uploads_of(account: AccountId) -> Vec<u8> {
    of_account(b'Y', account)
}

/// `^`: the totals of an account's uploads.
pub fn upload_usage(account: AccountId) -> Vec<u8> {
    of_account(b'^', account)
}

/// `y`: whose upload it is.
pub fn upload_owner(upload: OperationId) -> Vec<u8> {
    Key::table(b'y').bytes(&upload.0).done()
}

/// `y`: the prefix of all uploads, the oldest first.
pub fn upload_owners() -> Vec<u8> {
    Key::table(b'y').done()
}

/// `u`: a retained item.
pub fn retained(account: AccountId, id: MessageId) -> Vec<u8> {
    Key::table(b'u').number(account.0).bytes(&id.0).done()
}

/// `j`: whose retained item it is.
pub fn retained_owner(id: MessageId) -> Vec<u8> {
    Key::table(b'j').bytes(&id.0).done()
}

/// `j`: the prefix of all retained items, the oldest first.
pub fn retained_owners() -> Vec<u8> {
    Key::table(b'j').done()
}

/// `~`: the start of a key in a section of an account's index of resources.
pub fn resource_index(account: AccountId, section: u8) -> Key {
    Key::table(b'~').number(account.0).bytes(&[section])
}

/// `=`: the resource that holds its file under this id.
pub fn resource_file(hold: MessageId) -> Vec<u8> {
    Key::table(b'=').bytes(&hold.0).done()
}

/// `=`: the prefix of all files of resources.
pub fn resource_files() -> Vec<u8> {
    Key::table(b'=').done()
}

/// `b`: the log index of the latest urgent erasure.
pub fn erasure() -> Vec<u8> {
    Key::table(b'b').done()
}

/// `v`: the shard's latest recovery.
pub fn epoch() -> Vec<u8> {
    Key::table(b'v').done()
}

/// `I`: what an account has taken over from other servers.
pub fn taken_over(account: AccountId) -> Vec<u8> {
    of_account(b'I', account)
}

/// `O`: a remembered operation.
pub fn operation(operation: OperationId) -> Vec<u8> {
    Key::table(b'O').bytes(&operation.0).done()
}

/// `O`: the attempt that has resumed a message. It is forgotten with the operations of the message's age.
pub fn resumed(message: MessageId) -> Vec<u8> {
    Key::table(b'O').bytes(&message.0).bytes(b"r").done()
}

/// `O`: a queue message that was removed `at` that time. It is forgotten with the operations of that age.
pub fn tombstone(at: UnixMillis, message: MessageId) -> Vec<u8> {
    Key::table(b'O').bytes(&OperationId::new(at, [0; 10]).0).bytes(&message.0).done()
}

/// The message of a [`tombstone`]; `None` for the other rows of its table.
pub fn message_of_tombstone(key: &[u8]) -> Option<MessageId> {
    key.get(17..)?.try_into().ok().map(OperationId)
}

/// `Q`: a queue message.
pub fn queued(message: MessageId) -> Vec<u8> {
    Key::table(b'Q').bytes(&message.0).done()
}

/// `q`: when a queue message is due.
pub fn due(at: UnixMillis, message: MessageId) -> Vec<u8> {
    Key::table(b'q').number(at).bytes(&message.0).done()
}

/// `D`: until when a queue message is to be delivered.
pub fn deliver_by(message: MessageId) -> Vec<u8> {
    Key::table(b'D').bytes(&message.0).done()
}

/// `Z`: the body of a small queue message.
pub fn small_body(message: MessageId) -> Vec<u8> {
    Key::table(b'Z').bytes(&message.0).done()
}

/// `@`: the account that submitted a queue message.
pub fn submitter(message: MessageId) -> Vec<u8> {
    Key::table(b'@').bytes(&message.0).done()
}

/// The last four bytes of a key as a UID.
pub fn trailing_uid(key: &[u8]) -> Option<Uid> {
    key.last_chunk::<4>().map(|bytes| Uid::from_be_bytes(*bytes))
}

/// The eight bytes at `at` as a number.
pub fn number_at(key: &[u8], at: usize) -> Option<u64> {
    key.get(at..)?.first_chunk::<8>().map(|bytes| u64::from_be_bytes(*bytes))
}
