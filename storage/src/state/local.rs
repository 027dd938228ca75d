//! Rows that say what lies on this node's disk now. Not replicated: every node has its own.

use crate::key::{self, Generation, Local};
use crate::limits::PAGE_ROWS;
use crate::rows::{Batch, Column, RowsRead};
use model::codec;
use model::{AccountId, BodyHash, FolderId, GroupId, MessageId, Touch, Uid};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::io;
use std::ops::{ControlFlow, Range};

/// Account, folder, UID.
pub type Spot = (AccountId, FolderId, Uid);

/// A message's file as it is on disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageOnDisk {
    /// Its name in `cur`.
    pub name: String,
    /// The body it is a name of.
    pub hash: BodyHash,
}

/// Some files of a folder, by ascending UID.
pub struct FilePage {
    pub files: Vec<(Uid, MessageOnDisk)>,
    /// Where the next page starts, if there is one.
    pub next: Option<Uid>,
}

/// Something on disk that changed since the last sync of files, with the names it may still have after a crash.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Redo {
    /// An account's directory, relative to `mail/`.
    Account(AccountId, Vec<String>),
    /// A folder's directory, relative to its account's.
    Folder(AccountId, FolderId, Vec<String>),
    /// A message's file name.
    Message(AccountId, FolderId, Uid, Vec<String>),
    /// A queue message's hold.
    Queue(MessageId),
    /// A body that was put in its place and may be torn.
    Body(BodyHash),
}

/// A name that could not be brought in line with its row, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deferred {
    /// What it is of, with every name that it may have on disk.
    pub redo: Redo,
    /// The body that loses a name once it is in line.
    pub body: Option<BodyHash>,
    /// The entry that first met the error.
    pub index: u64,
    /// The error.
    pub reason: String,
}

impl Redo {
    /// As noted for a touched thing with these names.
    pub fn of(touch: &Touch, names: Vec<String>) -> Self {
        match touch {
            Touch::Account(account) => Redo::Account(*account, names),
            Touch::Folder(account, folder) => Redo::Folder(*account, *folder, names),
            Touch::Message(account, folder, uid) | Touch::Flags(account, folder, uid) => {
                Redo::Message(*account, *folder, *uid, names)
            }
            Touch::Queue(message) => Redo::Queue(*message),
        }
    }

    /// What it changes, as the rules name it; bodies have no name there.
    pub fn touch(&self) -> Option<Touch> {
        match self {
            Redo::Account(account, _) => Some(Touch::Account(*account)),
            Redo::Folder(account, folder, _) => Some(Touch::Folder(*account, *folder)),
            Redo::Message(account, folder, uid, _) => Some(Touch::Message(*account, *folder, *uid)),
            Redo::Queue(message) => Some(Touch::Queue(*message)),
            Redo::Body(_) => None,
        }
    }

    /// Names it may have.
    pub fn names(&self) -> &[String] {
        match self {
            Redo::Account(_, names) | Redo::Folder(_, _, names) | Redo::Message(_, _, _, names) => names,
            Redo::Queue(_) | Redo::Body(_) => &[],
        }
    }
}

/// Local rows of a group with changes on top that go into a batch.
pub struct LocalRows<'a> {
    rows: &'a dyn RowsRead,
    group: GroupId,
    generation: Generation,
    changes: HashMap<Vec<u8>, Option<Vec<u8>>>,
    /// The changes as a batch.
    pub batch: Batch,
}

impl<'a> LocalRows<'a> {
    /// No changes yet. `generation` is that of the derived records, which go with their message.
    pub fn new(rows: &'a dyn RowsRead, group: GroupId, generation: Generation) -> Self {
        LocalRows { rows, group, generation, changes: HashMap::new(), batch: Batch::default() }
    }

    fn get(&self, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        match self.changes.get(key) {
            Some(value) => Ok(value.clone()),
            None => self.rows.get(Column::Local, key),
        }
    }

    fn set(&mut self, key: Vec<u8>, value: Option<Vec<u8>>) {
        match &value {
            Some(value) => self.batch.put(Column::Local, key.clone(), value.clone()),
            None => self.batch.delete(Column::Local, key.clone()),
        }
        self.changes.insert(key, value);
    }

    /// An account's directory relative to `mail/`.
    pub fn account(&self, account: AccountId) -> io::Result<Option<String>> {
        self.get(&key::account(self.group, account))?.map(text).transpose()
    }

    /// Sets or removes an account's directory.
    pub fn set_account(&mut self, account: AccountId, directory: Option<&str>) {
        self.set(key::account(self.group, account), directory.map(|name| name.as_bytes().to_vec()));
    }

    /// A folder's directory relative to its account's.
    pub fn folder(&self, account: AccountId, folder: FolderId) -> io::Result<Option<String>> {
        self.get(&key::folder(self.group, account, folder))?.map(text).transpose()
    }

    /// Sets or removes a folder's directory.
    pub fn set_folder(&mut self, account: AccountId, folder: FolderId, directory: Option<&str>) {
        let key = key::folder(self.group, account, folder);
        self.set(key, directory.map(|name| name.as_bytes().to_vec()));
    }

    /// A message's file.
    pub fn message(&self, spot: Spot) -> io::Result<Option<MessageOnDisk>> {
        let value = self.get(&key::message(self.group, Local::Message, spot))?;
        value.map(|value| codec::decode(&value).map_err(super::view::io_error)).transpose()
    }

    /// Sets or removes a message's file.
    pub fn set_message(&mut self, spot: Spot, file: Option<&MessageOnDisk>) {
        let key = key::message(self.group, Local::Message, spot);
        self.set(key, file.map(codec::encode));
    }

    /// Notes that a file's name must be made to show its flags; after a crash it may have one of `names` as well.
    pub fn add_rename(&mut self, spot: Spot, names: &[String]) {
        let value = if names.is_empty() { Vec::new() } else { codec::encode(&names.to_vec()) };
        self.set(key::message(self.group, Local::Rename, spot), Some(value));
    }

    /// The file's name shows its flags, or the file is gone.
    pub fn remove_rename(&mut self, spot: Spot) {
        self.set(key::message(self.group, Local::Rename, spot), None);
    }

    /// The names that [`Self::add_rename`] was given; `None` when no rename is due.
    pub fn rename(&self, spot: Spot) -> io::Result<Option<Vec<String>>> {
        match self.get(&key::message(self.group, Local::Rename, spot))? {
            Some(value) if !value.is_empty() => codec::decode(&value).map(Some).map_err(super::view::io_error),
            found => Ok(found.map(|_| Vec::new())),
        }
    }

    /// The body a queue message holds.
    pub fn queue(&self, message: MessageId) -> io::Result<Option<BodyHash>> {
        let Some(value) = self.get(&key::queue(self.group, message))? else { return Ok(None) };
        Ok(Some(BodyHash(value.try_into().map_err(|_| broken())?)))
    }

    /// Sets or removes what a queue message holds.
    pub fn set_queue(&mut self, message: MessageId, hash: Option<BodyHash>) {
        self.set(key::queue(self.group, message), hash.map(|hash| hash.0.to_vec()));
    }

    /// Notes a body that lost a name by the entry at `index`.
    pub fn add_trash(&mut self, index: u64, hash: BodyHash) {
        self.batch.put(Column::Local, key::trash(self.group, index, &hash), Vec::new());
    }

    /// Notes, or forgets, a body that rows name and this node lacks.
    pub fn set_missing(&mut self, hash: &BodyHash, is_missing: bool) {
        self.set(key::missing(self.group, hash), is_missing.then(Vec::new));
    }

    /// What is noted of a name that could not be brought in line.
    pub fn deferred(&self, touch: &Touch) -> io::Result<Option<Deferred>> {
        let value = self.get(&key::deferred(self.group, touch))?;
        value.map(|value| codec::decode(&value).map_err(super::view::io_error)).transpose()
    }

    /// Notes or forgets a name that could not be brought in line.
    pub fn set_deferred(&mut self, touch: &Touch, deferred: Option<&Deferred>) {
        self.set(key::deferred(self.group, touch), deferred.map(codec::encode));
    }

    /// Drops a message's derived records.
    pub fn drop_cache(&mut self, spot: Spot) {
        let range = key::under(key::cache(self.group, self.generation, spot));
        let mut keys = Vec::new();
        // Records may be lost at any time, so an unreadable one is no reason to stop.
        let _ = self.rows.scan(Column::Cache, &range.start..&range.end, &mut |key, _| {
            keys.push(key.to_vec());
            ControlFlow::Continue(())
        });
        keys.into_iter().for_each(|key| self.batch.delete(Column::Cache, key));
    }

    /// Directories of all folders of an account, with changes.
    pub fn folders(&self, account: AccountId) -> io::Result<HashMap<FolderId, String>> {
        let mut prefix = key::local(self.group, Local::Folder);
        prefix.extend_from_slice(&account.0.to_be_bytes());
        let mut found = HashMap::new();
        for (key, value) in self.within(&mut key::under(prefix), usize::MAX)? {
            if let Some(folder) = key::number_at(&key, key::LOCAL_BYTES + 8) {
                found.insert(FolderId(folder), text(value)?);
            }
        }
        Ok(found)
    }

    /// The files of a folder from UID `first` on, with changes.
    pub fn messages(&self, account: AccountId, folder: FolderId, first: Uid) -> io::Result<FilePage> {
        let end = key::under(key::messages_on_disk(self.group, account, folder)).end;
        let mut range = key::message(self.group, Local::Message, (account, folder, first))..end;
        let mut files = Vec::new();
        for (key, value) in self.within(&mut range, PAGE_ROWS)? {
            if let Some((_, _, uid)) = key::message_of(&key) {
                files.push((uid, codec::decode(&value).map_err(super::view::io_error)?));
            }
        }
        Ok(FilePage { files, next: key::message_of(&range.end).map(|(_, _, uid)| uid) })
    }

    /// The rows in `range`, with changes. Shortens `range` if it has more than `stored_max` stored rows.
    fn within(&self, range: &mut Range<Vec<u8>>, stored_max: usize) -> io::Result<Vec<(Vec<u8>, Vec<u8>)>> {
        let mut found = std::collections::BTreeMap::new();
        let Range { start, end } = range.clone();
        self.rows.scan(Column::Local, &start..&end, &mut |key, value| {
            if found.len() == stored_max {
                range.end = key.to_vec();
                return ControlFlow::Break(());
            }
            found.insert(key.to_vec(), value.to_vec());
            ControlFlow::Continue(())
        })?;
        for (key, value) in self.changes.iter().filter(|(key, _)| range.contains(*key)) {
            match value {
                Some(value) => drop(found.insert(key.clone(), value.clone())),
                None => drop(found.remove(key)),
            }
        }
        Ok(found.into_iter().collect())
    }
}

fn text(value: Vec<u8>) -> io::Result<String> {
    String::from_utf8(value).map_err(|_| broken())
}

fn broken() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "corrupt file state record")
}

/// Encodes the redo row of one batch. Each name is listed once: the recovery from a crash writes the names of all earlier rows
/// into a new one, so they would double with every further crash.
pub fn encode_redo(redo: &[Redo]) -> Vec<u8> {
    let mut redo = redo.to_vec();
    for redo in &mut redo {
        if let Redo::Account(_, names) | Redo::Folder(_, _, names) | Redo::Message(_, _, _, names) = redo {
            names.sort();
            names.dedup();
        }
    }
    codec::encode(&redo)
}

/// Reads what [`encode_redo`] wrote.
pub fn decode_redo(value: &[u8]) -> io::Result<Vec<Redo>> {
    codec::decode(value).map_err(super::view::io_error)
}
