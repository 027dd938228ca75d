//! Where the spool is. The data directory is closed to other users, so their spool lies outside it. Where that is
//! impossible or unsafe, a directory inside serves root and the node's user. The node reads all that exist.
//!
//! Whether a spool takes mail is shown by the mode of a directory in it, which belongs to the node.
//!
//! It exists while the spool is open too, so closing needs neither a free name nor free space. Users can look at it,
//! but cannot make, move or link one like it. The spool's own mode will not do: under systemd's `RestrictSUIDSGID=`,
//! changing it costs the setgid bit.

use super::envelope::random_name;
use crate::config::SERVICE_DATA;
use crate::limits::spool::EVICTIONS_MAX;
use std::fs::{self, DirBuilder, File, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, lchown};
use std::path::{Path, PathBuf};

/// The spool of [`SERVICE_DATA`]. Only root can create it.
const SERVICE_SPOOL: &str = "/var/spool/mailnode";
/// Files get the node's group, only their owner and the node remove them, and only the node lists them.
const SHARED_MODE: u32 = 0o3733;
const WRITABLE_BY_ALL: u32 = 0o002;

/// The candidates for one data directory.
#[derive(Clone, Debug)]
pub(super) struct Places {
    data: PathBuf,
    /// For all users; the first is the one that belongs to `data`.
    shared: Vec<PathBuf>,
}

/// A spool directory that exists and can be trusted.
#[derive(Clone, Debug)]
pub(super) struct Directory {
    pub path: PathBuf,
    pub gid: u32,
    /// Whether it lies outside the data directory.
    pub is_shared: bool,
}

impl Places {
    pub fn of(data: &Path) -> Places {
        let data = resolved(data);
        let mut sibling = data.clone().into_os_string();
        sibling.push(".spool");
        let service = (data == resolved(Path::new(SERVICE_DATA))).then(|| PathBuf::from(SERVICE_SPOOL));
        Places { data, shared: service.into_iter().chain([PathBuf::from(sibling)]).collect() }
    }

    /// Cron does not know that the service was given another data directory, so the service always reads its spool.
    /// systemd sets the variable from the unit's `StateDirectory=`.
    pub fn of_node(data: &Path) -> Places {
        let (mut places, spool) = (Places::of(data), PathBuf::from(SERVICE_SPOOL));
        let state = std::env::var_os("STATE_DIRECTORY").unwrap_or_default();
        if std::env::split_paths(&state).any(|path| path == Path::new(SERVICE_DATA)) && !places.shared.contains(&spool)
        {
            places.shared.push(spool);
        }
        places
    }

    pub fn data(&self) -> &Path {
        &self.data
    }

    fn private(&self) -> PathBuf {
        self.data.join("spool")
    }

    /// The shared ones first.
    pub fn existing(&self) -> Vec<Directory> {
        let shared = self.shared.iter().filter_map(|path| {
            let found = self.trusted(path).ok().filter(has_shared_mode)?;
            Some(Directory { path: path.clone(), gid: found.gid(), is_shared: true })
        });
        let private = fs::symlink_metadata(self.private()).ok().filter(Metadata::is_dir);
        shared
            .chain(private.map(|found| Directory { path: self.private(), gid: found.gid(), is_shared: false }))
            .collect()
    }

    /// Where senders write, or would.
    pub fn main(&self) -> PathBuf {
        let existing = self.existing().into_iter().next().map(|directory| directory.path);
        existing.or_else(|| self.shared.first().cloned()).unwrap_or_else(|| self.private())
    }

    /// A failure in one directory does not keep the others open.
    pub fn close(&self) -> io::Result<()> {
        let results = Vec::from_iter(self.existing().iter().map(|directory| set_state(&directory.path, CLOSED)));
        results.into_iter().collect()
    }

    pub fn reopen(&self) {
        for directory in self.existing() {
            if let Err(error) = set_state(&directory.path, OPEN) {
                tracing::debug!(%error, "the spool was not marked as open");
            }
        }
    }

    pub fn for_sender(&self) -> io::Result<Directory> {
        // Users who cannot look into the data directory find the spool closed.
        if self.data.join(storage::WITNESS_FILE).exists() {
            let text = "this machine's node is a witness, which sends no mail; run the command on a full node";
            return Err(io::Error::new(io::ErrorKind::NotFound, text));
        }
        let directory = self.first()?;
        check_open(&directory.path)?;
        Ok(directory)
    }

    fn first(&self) -> io::Result<Directory> {
        self.existing().into_iter().next().ok_or_else(|| {
            let wanted = self.shared.first().unwrap_or(&self.data).display();
            let text = format!(
                "{wanted} is missing, or is not a directory of the node's user with mode {SHARED_MODE:o}; start the \
                 node once and see its log, or set MAILNODE_DATA to its data directory"
            );
            io::Error::new(io::ErrorKind::NotFound, text)
        })
    }

    pub fn create(&self) -> io::Result<()> {
        let Some(path) = self.shared.first() else { return Ok(()) };
        let Err(error) = self.create_shared(path) else { return Ok(()) };
        let is_taken = path.symlink_metadata().is_ok();
        if is_taken || !self.existing().iter().any(|directory| directory.is_shared) {
            let (uid, gid) = (rustix::process::geteuid().as_raw(), rustix::process::getegid().as_raw());
            let path = path.display();
            let remedy = format!("install -d -o {uid} -g {gid} -m {SHARED_MODE:o} {path}");
            if is_taken {
                tracing::warn!("the sendmail spool {path} is unusable and may hold mail: {error}; run: {remedy}");
            } else {
                tracing::info!("only root and the node's user can use sendmail: {path}: {error}; for all: {remedy}");
            }
        }
        DirBuilder::new().recursive(true).mode(0o700).create(self.private())?;
        sync_directory(&self.data)
    }

    /// Makes the shared directory, still closed, for the owner of the data directory.
    pub fn reserve(&self) -> io::Result<()> {
        let Some(path) = self.shared.first().filter(|path| path.symlink_metadata().is_err()) else { return Ok(()) };
        let parent = path.parent().unwrap_or(path);
        let (above, data) = (fs::metadata(parent)?, fs::metadata(&self.data)?);
        // The data directory may be a container's volume: what lies beside it would vanish with the container.
        if above.dev() != data.dev() {
            return Err(io::Error::other("not created, because the data directory is on another file system"));
        }
        if above.mode() & WRITABLE_BY_ALL != 0 {
            return Err(io::Error::other("not created, because every user can write to its parent"));
        }
        DirBuilder::new().mode(0o700).create(path)?;
        if rustix::process::geteuid().is_root() {
            lchown(path, Some(data.uid()), Some(data.gid()))?;
        }
        sync_directory(parent)
    }

    fn create_shared(&self, path: &Path) -> io::Result<()> {
        self.reserve()?;
        // Only when needed: systemd's RestrictSUIDSGID= refuses this call even if it changes nothing.
        if !has_shared_mode(&self.trusted(path)?) {
            fs::set_permissions(path, Permissions::from_mode(SHARED_MODE))?;
        }
        // The kernel silently drops the setgid bit for a user outside the directory's group.
        if !has_shared_mode(&self.trusted(path)?) {
            return Err(io::Error::other("its group is not the node's"));
        }
        File::open(path).map(drop)
    }

    /// Another user may have taken the name, to read what is dropped there.
    fn trusted(&self, path: &Path) -> io::Result<Metadata> {
        let is_service = path == Path::new(SERVICE_SPOOL);
        let found = if is_service { fs::metadata(path)? } else { fs::symlink_metadata(path)? };
        if found.is_dir() && (is_service || found.uid() == fs::metadata(&self.data)?.uid()) {
            Ok(found)
        } else {
            Err(io::Error::other("not a directory of the data directory's owner"))
        }
    }
}

pub(super) fn check_open(spool: &Path) -> io::Result<()> {
    if state(spool) != Some(CLOSED) {
        return Ok(());
    }
    let path = spool.display();
    let reason = "this machine's node is a witness, or is leaving or was removed from its cluster";
    let text = format!("{path} is closed, because {reason}");
    Err(io::Error::new(io::ErrorKind::NotFound, text))
}

/// Not by `storage::disk`, which closes its directory to other users and ends the process when a sync fails. The spool
/// is shared and often on another file system, and a failure here delays one message.
pub(super) fn sync_directory(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_all()
}

/// The administrator may take the write permission of others away, but nothing else.
fn has_shared_mode(found: &Metadata) -> bool {
    found.mode() & 0o7744 == SHARED_MODE & 0o7744
}

/// The same for every spelling of a path, also for a user who cannot enter it.
fn resolved(path: &Path) -> PathBuf {
    let absolute: PathBuf = std::path::absolute(path).unwrap_or_else(|_| path.to_owned()).components().collect();
    fs::canonicalize(&absolute).unwrap_or(absolute)
}

pub(super) const STATE_NAME: &str = "state";
const OPEN: u32 = 0o700;
pub(super) const CLOSED: u32 = 0o500;

/// `None` unless the node has made it.
pub(super) fn state(spool: &Path) -> Option<u32> {
    let (owner, found) = (fs::metadata(spool).ok()?.uid(), spool.join(STATE_NAME).symlink_metadata().ok()?);
    let mode = found.mode() & 0o777;
    (found.is_dir() && [0, owner].contains(&found.uid()) && [OPEN, CLOSED].contains(&mode)).then_some(mode)
}

pub(super) fn set_state(spool: &Path, mode: u32) -> io::Result<()> {
    let path = spool.join(STATE_NAME);
    match state(spool) {
        Some(found) if found == mode => Ok(()),
        // It fails on one that root has made.
        Some(_) if fs::set_permissions(&path, Permissions::from_mode(mode)).is_ok() => sync_directory(&path),
        _ => create(spool, mode),
    }
}

/// The owner of the spool can rename whatever a user has put under the name, also a directory with content.
fn create(spool: &Path, mode: u32) -> io::Result<()> {
    let path = spool.join(STATE_NAME);
    for _ in 0..EVICTIONS_MAX {
        match DirBuilder::new().mode(mode).create(&path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            created => return created.and_then(|()| sync_directory(spool)),
        }
        // Another thread of the node may have been faster.
        if state(spool) == Some(mode) {
            return Ok(());
        }
        match fs::rename(&path, spool.join(format!("evicted-{}", random_name()?))) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Err(io::Error::other(format!("a user keeps creating {} (limit: {EVICTIONS_MAX} times)", path.display())))
}
