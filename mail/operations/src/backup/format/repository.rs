//! A target with its key: the header, and typed access to encrypted objects.

use super::VERSION;
use super::envelope::Key;
use super::objects::{Kind, Name};
use crate::backup::error::{BackupError, Result};
use crate::backup::target::{Listed, Target};
use crate::limits::backup::{PREFETCH_MAX, REREADS_MAX};
use model::{GroupId, UnixMillis, codec};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use storage::rows::Scratch;
use tokio_util::sync::CancellationToken;

/// The name of the only object that is not encrypted.
pub const HEADER: &str = "mailnode-backup.json";

#[derive(Serialize, Deserialize)]
struct Header {
    version: u8,
    /// Shared by a cluster and those that are restored from it.
    id: String,
    key_check: String,
    /// Distinguishes a damaged header from a wrong key.
    checksum: String,
}

impl Header {
    fn expected_checksum(&self) -> String {
        blake3::hash(format!("{} {} {}", self.version, self.id, self.key_check).as_bytes()).to_string()
    }
}

/// What an operation shares with its caller.
#[derive(Clone, Debug, Default)]
pub struct Work {
    /// Makes the next request fail.
    pub cancelled: CancellationToken,
    /// Bytes read from the target and written to it.
    pub transferred: Arc<AtomicU64>,
    /// Why the operation waits for the target; the caller takes it to show it.
    pub outage: Arc<Mutex<Option<String>>>,
    /// Where temporary rows spill to; `None` keeps them in memory.
    pub scratch: Option<PathBuf>,
}

/// A backup on its target. Every method blocks.
#[derive(Clone)]
pub struct Repository {
    /// Stores the objects.
    pub target: Arc<dyn Target>,
    /// Names the target in errors.
    pub url: String,
    /// Encrypts the objects.
    pub key: Key,
    /// The operation that uses it.
    pub work: Work,
}

impl Repository {
    /// If the backup rejects the key, takes the one of `others` that it accepts, if any.
    pub fn or_with_keys(self, others: &[String]) -> Repository {
        if others.is_empty() || !matches!(self.probe(), Err(BackupError::Refused(_))) {
            return self;
        }
        let keys = others.iter().filter_map(|other| Key::parse(other.as_bytes()).ok());
        let found = keys.map(|key| Repository { key, ..self.clone() }).find(|other| other.id().is_ok());
        found.unwrap_or(self)
    }

    /// Checks version and key, and returns the id of the backup; `None` when the target has no backup.
    pub(in crate::backup) fn probe(&self) -> Result<Option<String>> {
        let read = match self.target.get(HEADER) {
            Err(error) if error.kind() == io::ErrorKind::NotFound && self.numbers("")?.is_empty() => return Ok(None),
            read => read,
        };
        let header = self.checked(HEADER, read, |bytes| {
            serde_json::from_slice::<Header>(&bytes).ok().filter(|header| header.checksum == header.expected_checksum())
        })?;
        if header.version > VERSION {
            return Err(self.too_new());
        }
        if header.key_check != self.key.check(&header.id) {
            let url = &self.url;
            return Err(BackupError::Refused(format!(
                "wrong key for the backup in {url}; give its key with --key-file"
            )));
        }
        Ok(Some(header.id))
    }

    /// As [`Self::probe`], where a backup must be.
    pub(in crate::backup) fn id(&self) -> Result<String> {
        self.probe()?.ok_or_else(|| BackupError::Refused(format!("no backup found in {}", self.url)))
    }

    pub(in crate::backup) fn write_header(&self, id: &str) -> Result<()> {
        let mut header = Header { version: VERSION, id: id.into(), key_check: self.key.check(id), checksum: "".into() };
        header.checksum = header.expected_checksum();
        let bytes = serde_json::to_vec_pretty(&header).map_err(io::Error::other)?;
        self.target.put(HEADER, bytes).map_err(|error| self.failed("write to", &error))
    }

    pub(in crate::backup) fn group(&self, generation: UnixMillis, group: GroupId) -> GroupObjects {
        GroupObjects { repository: self.clone(), generation, group }
    }

    pub(in crate::backup) fn scratch(&self) -> Scratch {
        Scratch::new(self.work.scratch.as_deref())
    }

    pub(in crate::backup) fn proceed(&self) -> Result<()> {
        if self.work.cancelled.is_cancelled() { Err(BackupError::Unavailable("interrupted".into())) } else { Ok(()) }
    }

    pub(super) fn put(&self, name: &str, content: &[u8]) -> Result<()> {
        self.proceed()?;
        let object = self.key.seal(name, content)?;
        let bytes = object.len() as u64;
        self.target.put(name, object).map_err(|error| self.failed("write to", &error))?;
        self.work.transferred.fetch_add(bytes, Relaxed);
        Ok(())
    }

    pub(super) fn get<T: DeserializeOwned>(&self, name: &str) -> Result<T> {
        self.decode(name, self.target.get(name))
    }

    /// An object that authenticates and does not decode has entries of a later format.
    fn decode<T: DeserializeOwned>(&self, name: &str, read: io::Result<Vec<u8>>) -> Result<T> {
        codec::decode(&self.open(name, read)?).map_err(|_| self.too_new())
    }

    fn open(&self, name: &str, read: io::Result<Vec<u8>>) -> Result<Vec<u8>> {
        self.proceed()?;
        self.checked(name, read, |object| {
            self.work.transferred.fetch_add(object.len() as u64, Relaxed);
            self.key.open(name, object)
        })
    }

    /// Reads an object again while `check` rejects it: it may have been damaged on the way.
    fn checked<T>(&self, name: &str, read: io::Result<Vec<u8>>, check: impl Fn(Vec<u8>) -> Option<T>) -> Result<T> {
        for read in std::iter::once(read).chain((0..REREADS_MAX).map(|_| self.target.get(name))) {
            if let Some(sound) = check(read.map_err(|error| self.unreadable(name, &error))?) {
                return Ok(sound);
            }
        }
        Err(self.damaged(name, "damaged"))
    }

    fn list(&self, directory: &str) -> Result<Vec<Listed>> {
        self.proceed()?;
        self.target.list(directory).map_err(|error| self.failed("read", &error))
    }

    /// The entries of a directory that are named by a time, ascending.
    pub(super) fn numbers(&self, directory: &str) -> Result<Vec<UnixMillis>> {
        let time = |name: &str| name.parse().ok().filter(|time: &u64| format!("{time:013}") == name);
        let mut times: Vec<u64> = self.list(directory)?.iter().filter_map(|listed| time(&listed.name)).collect();
        times.sort_unstable();
        Ok(times)
    }

    pub(super) fn delete(&self, names: &[String]) -> Result<()> {
        self.proceed()?;
        self.target.delete(names).map_err(|error| self.failed("delete from", &error))
    }

    pub(super) fn damaged(&self, name: &str, state: &str) -> BackupError {
        BackupError::Damaged(format!("{}/{name} is {state}", self.url))
    }

    pub(super) fn too_new(&self) -> BackupError {
        BackupError::Refused(format!("the backup in {} needs a later release of mailnode", self.url))
    }

    fn unreadable(&self, name: &str, error: &io::Error) -> BackupError {
        match error.kind() {
            io::ErrorKind::NotFound => self.missing(name),
            io::ErrorKind::InvalidData if error.get_ref().is_some() => {
                self.damaged(name, &format!("unreadable ({error})"))
            }
            io::ErrorKind::InvalidData => self.damaged(name, "damaged"),
            _ => BackupError::Target(format!("cannot read {}: {error} ({name})", self.url)),
        }
    }

    /// Damage only if the backup is still there: an unmounted directory, or a proxy without its service, lacks
    /// every object.
    fn missing(&self, name: &str) -> BackupError {
        match self.numbers("") {
            Ok(generations) if generations.is_empty() && self.target.get(HEADER).is_err() => {
                BackupError::Target(format!("the backup in {} is gone; check that it is mounted", self.url))
            }
            Ok(_) => self.damaged(name, "missing"),
            Err(error) => error,
        }
    }

    fn failed(&self, action: &str, error: &io::Error) -> BackupError {
        BackupError::Target(format!("cannot {action} {}: {error}", self.url))
    }
}

/// The objects of one group in one generation.
#[derive(Clone)]
pub struct GroupObjects {
    pub repository: Repository,
    pub generation: UnixMillis,
    pub group: GroupId,
}

impl GroupObjects {
    fn directory(&self, kind: Kind) -> String {
        format!("{:013}/{:02}/{}", self.generation, self.group.0, kind.directory())
    }

    fn path(&self, kind: Kind, name: Name) -> String {
        format!("{}/{name}", self.directory(kind))
    }

    /// The objects of a kind with their sizes.
    pub fn list(&self, kind: Kind) -> Result<BTreeMap<Name, u64>> {
        let listed = self.repository.list(&self.directory(kind))?;
        Ok(listed.iter().filter_map(|listed| Some((Name::parse(&listed.name)?, listed.bytes))).collect())
    }

    pub fn put(&self, kind: Kind, name: Name, content: &impl Serialize) -> Result<()> {
        self.put_bytes(kind, name, &codec::encode(content))
    }

    pub(super) fn put_bytes(&self, kind: Kind, name: Name, content: &[u8]) -> Result<()> {
        self.repository.put(&self.path(kind, name), content)
    }

    pub fn get<T: DeserializeOwned>(&self, kind: Kind, name: Name) -> Result<T> {
        self.repository.get(&self.path(kind, name))
    }

    pub(super) fn get_bytes(&self, kind: Kind, name: Name) -> Result<Vec<u8>> {
        let path = self.path(kind, name);
        self.repository.open(&path, self.repository.target.get(&path))
    }

    /// Reads objects in order, a few ahead.
    pub fn get_all<T: DeserializeOwned>(&self, kind: Kind, names: &[Name]) -> impl Iterator<Item = Result<T>> {
        names.chunks(PREFETCH_MAX).flat_map(move |names| {
            let paths: Vec<String> = names.iter().map(|name| self.path(kind, *name)).collect();
            let read = self.repository.target.get_all(&paths);
            paths.into_iter().zip(read).map(|(path, read)| self.repository.decode(&path, read))
        })
    }

    pub fn delete(&self, kind: Kind, names: impl Iterator<Item = Name>) -> Result<()> {
        self.repository.delete(&names.map(|name| self.path(kind, name)).collect::<Vec<_>>())
    }

    /// The error for an object of which only the log index is known.
    pub fn missing(&self, kind: Kind, index: u64) -> BackupError {
        self.repository.missing(&format!("{}/{index:012}-*", self.directory(kind)))
    }
}
