//! Mail that is copied into or out of one mailbox. After [`super::command::Transfer`] the connection carries these requests and
//! replies, and the bytes of messages between them.

use super::{AdminError, CollectionKind};
use serde::{Deserialize, Serialize};

/// What the command line asks for, in the mailbox that the connection was opened for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TransferRequest {
    /// Begins an import, before anything is listed. Refused while another node imports into the account.
    Import,
    /// Lists the folders by name.
    Folders,
    /// Creates a folder with its missing parents; one that exists stays as it is.
    Create {
        /// Full name, levels divided by `/`.
        name: String,
        /// Given to the new folder unless another one has it.
        special_use: Option<FolderUse>,
    },
    /// Subscribes to a folder.
    Subscribe {
        /// Full name.
        name: String,
    },
    /// Lists messages of a folder, some thousand UIDs at a time.
    Messages {
        /// The folder's id.
        folder: u64,
        /// The `next` of the page before; 0 for the first page.
        after: u32,
    },
    /// Appends a message. Its bytes follow in pieces; there is no reply.
    Append {
        /// The folder's id.
        folder: u64,
        /// What is known of it.
        labels: Labels,
        /// INTERNALDATE in UTC seconds; `None` for now.
        internal_date: Option<i64>,
        /// Its UID on another server, which it keeps. Either all messages between two `Settle` have one, or none.
        #[serde(default)]
        uid: Option<u32>,
        /// Stands for the folder in the message's entry of [`TransferRequest::FirstFolders`], which is stored first.
        #[serde(default)]
        first_folder: Option<[u8; 8]>,
    },
    /// Takes over the UIDVALIDITY of another server. Refused when the folder has other messages than those with kept UIDs.
    Adopt(Adopt),
    /// Keeps the unique ids that messages had for POP3. They count once the folder has adopted this UIDVALIDITY.
    KeepPop3Ids {
        /// The folder's id.
        folder: u64,
        /// UIDVALIDITY there.
        uidvalidity: u32,
        /// UIDs with their ids.
        ids: Vec<(u32, String)>,
    },
    /// Replies when all appended messages are stored, or with what prevented it.
    Settle,
    /// Adds flags to messages.
    AddFlags {
        /// The folder's id.
        folder: u64,
        /// Ranges that include both ends.
        uids: Vec<(u32, u32)>,
        /// What is added.
        labels: Labels,
    },
    /// Calls a JMAP method for contacts, identities or masked addresses in this account.
    Jmap {
        /// Such as `Identity/set`.
        method: String,
        /// A JSON object. The node sets `accountId`.
        arguments: String,
    },
    /// Text that precedes the `arguments` of the next [`TransferRequest::Jmap`], which do not fit one frame.
    JmapStart {
        /// Added to that of earlier such requests.
        arguments: String,
    },
    /// Stores a Sieve script. Refused when it has errors, or another script has its name.
    AddScript {
        /// Its name.
        name: String,
        /// Its text.
        text: String,
        /// The BLAKE3 hashes, in hex, of the texts that it may replace.
        #[serde(default)]
        replaces: Vec<String>,
    },
    /// Activates a Sieve script. Refused when another one is active.
    ActivateScript {
        /// Its name.
        name: String,
    },
    /// Lists the Sieve scripts.
    Scripts,
    /// Reads a Sieve script.
    Script {
        /// Its name.
        name: String,
    },
    /// Reads some contacts.
    Contacts {
        /// The `last` of the previous reply.
        after: Option<Vec<u8>>,
    },
    /// Reads a message. Its bytes follow the reply in pieces.
    Read {
        /// See [`MessageItem::hash`].
        hash: String,
        /// [`MessageItem::size`]; a file of another length is refused.
        size: u64,
    },
    /// Removes a message if it has `\Deleted`.
    Expunge {
        /// The folder's id.
        folder: u64,
        /// Its UID.
        uid: u32,
    },
    /// Copies or moves a message, with its flags.
    Copy {
        /// The id of its folder.
        folder: u64,
        /// Its UID.
        uid: u32,
        /// The id of the other folder.
        to: u64,
        /// Whether it leaves its folder.
        remove: bool,
    },
    /// Reads the next chunk of the record of first folders. This request and the next two need
    /// [`TransferReply::Leased`].
    FirstFolders {
        /// The id of the previous chunk.
        after: Option<Vec<u8>>,
    },
    /// Adds to this run's chunks.
    RecordFirstFolders {
        /// As in [`FirstFoldersChunk`].
        entries: Vec<u8>,
    },
    /// Removes chunks of earlier runs.
    ForgetFirstFolders {
        /// As many as one entry of the log changes.
        ids: Vec<Vec<u8>>,
    },
    /// Finds a calendar or an address book, or creates it. Without a name and a segment, it is the default one.
    Collection {
        /// Which of them.
        kind: CollectionKind,
        /// Its display name or id.
        name: Option<String>,
        /// The last segment of its URL at its source.
        segment: Option<String>,
        /// Its WebDAV properties, each an XML document.
        properties: Vec<String>,
    },
    /// Adds events or cards. Their bytes follow the request, one after the other.
    Store {
        /// Of the collection.
        kind: CollectionKind,
        /// Its id.
        collection: String,
        /// In the order of their bytes.
        items: Vec<ResourceItem>,
    },
    /// Lists the calendars, without a default one that was never used.
    Calendars,
    /// Reads some events of a calendar.
    Events {
        /// Its id.
        calendar: String,
        /// The last name of the previous reply.
        after: Option<String>,
    },
    /// Lists the address books.
    AddressBooks,
    /// As [`TransferRequest::Contacts`], for one address book.
    BookContacts {
        /// Its id.
        book: String,
        /// The `last` of the previous reply.
        after: Option<Vec<u8>>,
    },
    /// Reads a chunk of the account's history of imports. The last one is not full, and the next two requests need it
    /// to have been read. All need [`TransferReply::LeasedWithHistory`].
    History {
        /// From 0.
        number: u32,
    },
    /// Adds to that history.
    Remember {
        /// At most one chunk.
        facts: Vec<ImportFact>,
    },
    /// Follows each complete message, and has no reply. Adds to the history once that message is stored.
    RememberIfStored {
        /// Perhaps none.
        facts: Vec<ImportFact>,
    },
}

/// The first bytes of a message's hash, and 8 that stand for a folder.
pub type ImportPlace = ([u8; 12], [u8; 8]);

/// Something that an import has done. Stored, so variants are only appended. To repeat one changes nothing.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum ImportFact {
    /// The source with this digest of its name has filled the folder.
    Filled([u8; 12], [u8; 8]),
    /// The folder with this id was subscribed to.
    Subscribed(u64),
    /// A message has come into a folder.
    Copies {
        /// Which, and where.
        place: ImportPlace,
        /// At least so often.
        count: u32,
        /// System flags that a copy has got.
        flags: u8,
    },
    /// A copy has got the keyword with this digest.
    Keyword(ImportPlace, [u8; 4]),
    /// What a source has for a folder has gone into the one with this id, whatever its name is now. The last counts.
    Placed([u8; 12], [u8; 8], u64),
}

/// An address book of an export.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AddressBookItem {
    /// Its id.
    pub id: String,
    /// Its display name.
    pub name: String,
    /// The last segment of its URL.
    pub path: String,
    /// Its owner's words about it.
    pub description: Option<String>,
}

/// An event or a card of [`TransferRequest::Store`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResourceItem {
    /// Its name on another server.
    pub name: Option<String>,
    /// In bytes.
    pub size: usize,
}

/// What became of a [`ResourceItem`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ResourceOutcome {
    /// It is stored.
    Created,
    /// It was there before.
    Unchanged,
    /// Why it is not wanted.
    LeftOut(String),
    /// Why it cannot be stored.
    Refused(String),
}

/// A calendar of an export.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CalendarFile {
    /// Its id.
    pub id: String,
    /// Its display name.
    pub name: String,
    /// The lines of its file before the first event.
    pub head: String,
    /// Its settings that the file lacks, in words.
    pub omitted: Vec<String>,
}

/// An event of an export.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EventItem {
    /// Its name in the calendar.
    pub name: String,
    /// BLAKE3 of its bytes, hexadecimal.
    pub hash: String,
    /// Its size in bytes.
    pub size: u64,
    /// `None` for a large one, which is read with [`TransferRequest::Read`].
    pub text: Option<String>,
}

/// See [`TransferRequest::Adopt`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Adopt {
    /// The folder's id.
    pub folder: u64,
    /// How many messages it has: all with kept UIDs.
    pub messages: u64,
    /// UIDNEXT after the last of them.
    pub uidnext: u32,
    /// UIDVALIDITY there.
    pub uidvalidity: u32,
    /// UIDNEXT there.
    pub uidnext_there: u32,
}

/// What comes of a request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TransferReply {
    /// Done.
    Done,
    /// The script was stored, and has these warnings.
    Warnings(Vec<String>),
    /// The same script was there before.
    Unchanged,
    /// A JMAP response object, in JSON.
    Jmap(String),
    /// Every script.
    Scripts {
        /// In ascending order.
        names: Vec<String>,
        /// The name of the active one.
        active: Option<String>,
    },
    /// The text of a script.
    Script(String),
    /// Some contacts.
    Contacts {
        /// As vCards of version 4.0.
        text: String,
        /// How many cannot be converted, and are not in `text`.
        missing: u64,
        /// The id of the last one; `None` when there were no more.
        last: Option<Vec<u8>>,
    },
    /// Every folder.
    Folders(Vec<FolderItem>),
    /// A page of a folder's messages.
    Messages {
        /// By UID.
        items: Vec<MessageItem>,
        /// Names of the keywords, in the order of their bits.
        keywords: Vec<String>,
        /// Where the next page begins; `None` at the end.
        next: Option<u32>,
    },
    /// So many messages were stored since the last time.
    Settled(u64),
    /// The UID of the copy.
    Copied(u32),
    /// The import has the account's lease.
    Leased,
    /// `None` at the end.
    FirstFolders(Option<FirstFoldersChunk>),
    /// In place of [`TransferReply::Contacts`]: one contact whose vCard is read with [`TransferRequest::Read`].
    ContactFile {
        /// The `after` of the next request.
        id: Vec<u8>,
        /// BLAKE3 of the vCard, hexadecimal.
        hash: String,
        /// Its size in bytes.
        size: u64,
        /// The contact's JSContact, if it has an edit that the vCard lacks.
        edit: Option<String>,
    },
    /// A calendar or an address book.
    Collection {
        /// Its id.
        id: String,
        /// Its display name.
        name: String,
        /// Whether it was created.
        is_new: bool,
        /// The names of the properties that it could not take.
        refused: Vec<String>,
    },
    /// What came of [`TransferRequest::Store`].
    Stored {
        /// Of the first items.
        outcomes: Vec<ResourceOutcome>,
        /// Why the others have none.
        stopped: Option<AdminError>,
    },
    /// The default one first.
    Calendars(Vec<CalendarFile>),
    /// By name; empty at the end.
    Events(Vec<EventItem>),
    /// The default one first.
    AddressBooks(Vec<AddressBookItem>),
    /// In place of [`TransferReply::Leased`], once the format has histories of imports.
    LeasedWithHistory,
    /// One chunk.
    History(Vec<ImportFact>),
    /// In place of [`TransferReply::Settled`]: only the first messages were stored.
    SettledInPart {
        /// At least so many. After a refusal, no other one is stored.
        stored: u64,
        /// What has stopped the others.
        error: AdminError,
    },
}

/// Part of what one run of an import has recorded.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FirstFoldersChunk {
    /// The run, ascending with time, and then four bytes that number its chunks.
    pub id: Vec<u8>,
    /// For each copy of a message, 8 bytes that stand for a folder and the first 12 of its hash.
    pub entries: Vec<u8>,
}

/// Flags and keywords of a message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Labels {
    /// System flags as bits: `\Seen` 1, `\Answered` 2, `\Flagged` 4, `\Deleted` 8, `\Draft` 16.
    pub flags: u8,
    /// Names of keywords.
    pub keywords: Vec<String>,
}

/// What a folder is for (RFC 6154 section 2).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FolderUse {
    /// `\Archive`.
    Archive,
    /// `\Drafts`.
    Drafts,
    /// `\Junk`.
    Junk,
    /// `\Sent`.
    Sent,
    /// `\Trash`.
    Trash,
}

/// A folder of the mailbox.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FolderItem {
    /// Its id.
    pub id: u64,
    /// Full name, levels divided by `/`.
    pub name: String,
    /// What it is for.
    pub special_use: Option<FolderUse>,
    /// Whether the user has subscribed to it.
    pub subscribed: bool,
    /// UIDVALIDITY.
    pub uidvalidity: u32,
    /// UIDNEXT.
    pub uidnext: u32,
    /// Messages in it.
    pub messages: u64,
    /// Sum of their sizes in bytes.
    pub bytes: u64,
}

/// A message of a folder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MessageItem {
    /// Its UID.
    pub uid: u32,
    /// BLAKE3 of its bytes, hexadecimal.
    pub hash: String,
    /// Its size in bytes.
    pub size: u64,
    /// INTERNALDATE in UTC seconds.
    pub internal_date: i64,
    /// System flags as in [`Labels`]; bit `8 + n` is the keyword number `n`.
    pub flags: u128,
}
