//! What an import reads from, whatever it is.

use super::report::Report;
use node_server::admin::{ClientError, FolderUse, Labels};
use std::collections::BTreeMap;
use std::io::{self, Read};

/// The sizes of mbox files, by path, when a run left their last message out as perhaps half written.
pub type Unfinished = BTreeMap<String, u64>;

/// A folder elsewhere.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SourceFolder {
    /// Its name, one string per level. The inbox is `INBOX` alone.
    pub levels: Vec<String>,
    /// What the server says that it is for.
    pub role: Option<Role>,
    /// Whether its owner has subscribed to it.
    pub subscribed: bool,
    /// About how many messages it has.
    pub messages: u64,
    /// Whether it is shared or another user's.
    pub is_foreign: bool,
    /// Whether it is, and no prefix in its name says so, as in Cyrus.
    pub is_bare: bool,
}

/// What a folder is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// A use that folders have here too.
    Use(FolderUse),
    /// `\All`: every message of the account, most of which other folders have too (RFC 6154 section 2).
    All,
    /// The user's own, even if its name is usual for a special use.
    Ordinary,
}

/// The beginning of a BLAKE3 hash. With ten million messages, a false match of 96 bits has a chance of 1 in 10^15.
pub type Digest = [u8; 12];

/// A message elsewhere, before it is read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Item {
    /// Its number within its folder or batch, from 0.
    pub at: usize,
    /// About how many bytes it has.
    pub bytes: u64,
    /// Its size with CRLF at the ends of lines, where the source states one.
    pub size: Option<u64>,
    /// When it arrived, UTC seconds.
    pub date: Option<i64>,
    /// Flags and keywords.
    pub labels: Labels,
    /// Its UID there, if it has one.
    pub uid: Option<u32>,
    /// Stays the same while it is in this folder, whatever its flags are.
    pub id: Option<Digest>,
    /// The hash of its bytes, if an earlier download has shown it.
    pub hash: Option<Digest>,
}

/// Which bytes of an mbox file stand for a message before it is decoded.
#[derive(Clone, Copy, Debug)]
pub enum Span {
    /// All from its separator on. Which fields hold its state may depend on where the file ends.
    Whole,
    /// Without the separator and those fields, which a mail program may rewrite.
    WithoutState,
}

/// Where a message is in its mbox file.
#[derive(Clone, Copy, Debug)]
pub struct Extent {
    /// Of its separator.
    pub offset: u64,
    /// The file ends in it, without the closing empty line.
    pub is_unclosed: bool,
}

/// Of undecoded bytes of an mbox file.
pub struct Fingerprint {
    /// How many they are.
    pub bytes: u32,
    /// Their hash.
    pub hash: Digest,
}

/// A message that is offered to an import.
pub struct Offer<'a> {
    /// Names it in the report.
    pub place: String,
    /// Its bytes, or why it cannot be read.
    pub body: Result<&'a mut dyn Read, String>,
}

/// What became of an offer.
#[derive(Debug)]
pub enum Taken {
    /// It was copied, or is in the report.
    Done,
    /// Reading it failed; it was not copied and is not in the report.
    Broken(io::Error),
}

/// Takes messages one after the other.
pub type Take<'a> = dyn FnMut(&Item, Offer<'_>) -> Result<Taken, Stop> + 'a;

/// A place with mail.
pub trait Source {
    /// All folders that may have messages. What cannot be read is in the report.
    ///
    /// # Errors
    /// When there is nothing to read.
    fn folders(&mut self, report: &mut Report) -> Result<Vec<SourceFolder>, Stop>;

    /// The messages of a folder, in the order in which they arrived there. `folder` counts from 0 as in [`Self::folders`].
    ///
    /// # Errors
    /// When the source is gone.
    fn items(&mut self, folder: usize, report: &mut Report) -> Result<Vec<Item>, Stop>;

    /// The next messages of that folder, if the source lists it in batches; none at its end. [`Self::read`] takes
    /// only items of the last batch.
    ///
    /// # Errors
    /// When the source is gone.
    fn more_items(&mut self, _folder: usize) -> Result<Vec<Item>, Stop> {
        Ok(Vec::new())
    }

    /// The messages and bytes of a folder. A source that lists in batches overrides it.
    ///
    /// # Errors
    /// When the source is gone.
    fn totals(&mut self, folder: usize, report: &mut Report) -> Result<(u64, u64), Stop> {
        let items = self.items(folder, report)?;
        Ok((items.len() as u64, items.iter().map(|item| item.bytes).sum()))
    }

    /// Whether it is a server's mailbox, which may gain and lose folders between runs.
    fn is_in_use(&self) -> bool {
        false
    }

    /// The folder here that it has put before the names of its folders.
    fn destination(&self) -> Option<&str> {
        None
    }

    /// Whether `INBOX` may be a mere prefix of all names, as in Courier and Cyrus.
    fn may_prefix_inbox(&self) -> bool {
        true
    }

    /// Whether it has shared or other users' folders, copied or not.
    fn has_foreign_folders(&self) -> bool {
        false
    }

    /// Reports the messages of a folder that [`Self::read`] did not offer, on purpose, or offered only in part.
    fn report_left_out(&mut self, _folder: usize, _report: &mut Report) {}

    /// Whether it is an export of mailnode, whose folders are neither moved nor merged by their use.
    fn has_exact_names(&self) -> bool {
        false
    }

    /// UIDVALIDITY and UIDNEXT of the folder that was listed last, if it has any.
    fn uids(&self) -> Option<(u32, u32)> {
        None
    }

    /// UIDs in that folder, ascending, with the unique ids that they had for POP3.
    fn pop3_ids(&self) -> &[(u32, String)] {
        &[]
    }

    /// The files whose last message may be half written, if the source looks for such.
    fn unfinished(&self) -> Option<&Unfinished> {
        None
    }

    /// Of a message of the last batch. `None` if the source is no mbox.
    fn extent(&self, _item: &Item) -> Option<Extent> {
        None
    }

    /// Of a message of the last batch, or of so many `bytes` from its start, which may reach into the next message.
    /// `None` if they reach further, or if the source is no mbox.
    ///
    /// # Errors
    /// When the file cannot be read.
    fn fingerprint(&mut self, _item: &Item, _span: Span, _bytes: Option<u32>) -> Result<Option<Fingerprint>, Stop> {
        Ok(None)
    }

    /// Offers the named messages of a folder in order.
    ///
    /// # Errors
    /// Those of `take`, or when the source is gone.
    fn read(&mut self, folder: usize, items: &[Item], take: &mut Take<'_>) -> Result<(), Stop>;
}

/// Why an import or export ends early.
#[derive(Debug, thiserror::Error)]
pub enum Stop {
    /// The node.
    #[error(transparent)]
    Node(#[from] ClientError),
    /// The other side.
    #[error("{0}")]
    Source(String),
}
