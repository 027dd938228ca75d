//! A disk with flaws around another one, for tests and simulations: errors at chosen operations and the limits of file
//! systems. A sync never fails here: a failed sync ends the process, and nothing is tried again after it.

use super::{Disk, DiskFile, Space, Stat};
use parking_lot::Mutex;
use std::io;
use std::sync::Arc;

/// The error of a flawed operation, by its number in the operating system.
pub use rustix::io::Errno;

/// A disk that fails as it is set. Clones share the settings.
#[derive(Clone)]
pub struct FlawedDisk {
    inner: Arc<dyn Disk>,
    flaws: Arc<Mutex<Flaws>>,
}

#[derive(Default)]
struct Flaws {
    operations: u64,
    failed: u64,
    failure: Option<Failure>,
    links_max: Option<u64>,
    file_name_bytes_max: Option<usize>,
}

/// Operations that fail.
#[derive(Clone, Debug)]
pub struct Failure {
    /// With this error.
    pub errno: Errno,
    /// The first that fails, counted from the start of the disk.
    pub first: u64,
    /// How many fail from there on.
    pub count: u64,
    /// Only those whose path starts with this.
    pub under: String,
    /// Only those that change something.
    pub changes_only: bool,
}

impl FlawedDisk {
    /// No flaws yet.
    pub fn new(inner: Arc<dyn Disk>) -> Self {
        FlawedDisk { inner, flaws: Arc::default() }
    }

    /// From now on these operations fail.
    pub fn fail(&self, failure: Failure) {
        self.flaws.lock().failure = Some(failure);
    }

    /// Every operation hangs until the result is dropped.
    #[cfg(test)]
    pub(crate) fn hang(&self) -> impl Sized + '_ {
        self.flaws.lock()
    }

    /// Nothing fails any more; limits stay.
    pub fn heal(&self) {
        self.flaws.lock().failure = None;
    }

    /// A file has at most so many names (EMLINK).
    pub fn limit_links(&self, links_max: u64) {
        self.flaws.lock().links_max = Some(links_max);
    }

    /// A file name has at most so many bytes (ENAMETOOLONG); `None` is no limit.
    pub fn limit_names(&self, file_name_bytes_max: Option<usize>) {
        self.flaws.lock().file_name_bytes_max = file_name_bytes_max;
    }

    /// Operations so far that can fail.
    pub fn operations(&self) -> u64 {
        self.flaws.lock().operations
    }

    /// Operations that failed by [`Self::fail`].
    pub fn failed(&self) -> u64 {
        self.flaws.lock().failed
    }

    fn look(&self, path: &str) -> io::Result<()> {
        self.flaws.lock().step(path, false)
    }

    fn step(&self, path: &str) -> io::Result<()> {
        self.flaws.lock().step(path, true)
    }

    fn file(&self, path: &str, opened: io::Result<Box<dyn DiskFile>>) -> io::Result<Box<dyn DiskFile>> {
        Ok(Box::new(FlawedFile { inner: opened?, path: path.to_owned(), flaws: self.flaws.clone() }))
    }
}

impl Flaws {
    fn step(&mut self, path: &str, is_change: bool) -> io::Result<()> {
        let at = self.operations;
        self.operations += 1;
        if let Some(Failure { errno, first, count, under, changes_only }) = &self.failure
            && (is_change || !changes_only)
            && path.starts_with(under.as_str())
            && (*first..first.saturating_add(*count)).contains(&at)
        {
            self.failed += 1;
            return Err((*errno).into());
        }
        match self.file_name_bytes_max {
            Some(max) if path.split('/').any(|name| name.len() > max) => Err(Errno::NAMETOOLONG.into()),
            _ => Ok(()),
        }
    }
}

impl Disk for FlawedDisk {
    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.step(path)?;
        self.file(path, self.inner.create(path))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.look(path)?;
        self.file(path, self.inner.open(path))
    }

    fn open_write(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.step(path)?;
        self.file(path, self.inner.open_write(path))
    }

    fn stat(&self, path: &str) -> io::Result<Option<Stat>> {
        self.look(path)?;
        self.inner.stat(path)
    }

    fn link(&self, from: &str, to: &str) -> io::Result<()> {
        self.step(to)?;
        // As link(2): an existing name is found before the links are counted.
        if let (Some(max), None) = (self.flaws.lock().links_max, self.inner.stat(to)?)
            && self.inner.stat(from)?.is_some_and(|stat| stat.links >= max)
        {
            return Err(Errno::MLINK.into());
        }
        self.inner.link(from, to)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.step(to)?;
        self.inner.rename(from, to)
    }

    fn unlink(&self, path: &str) -> io::Result<()> {
        self.step(path)?;
        self.inner.unlink(path)
    }

    fn mkdir(&self, path: &str) -> io::Result<()> {
        // As mkdir(2): an existing directory is found before anything is written.
        if self.inner.stat(path)?.is_some() {
            return self.inner.mkdir(path);
        }
        self.step(path)?;
        self.inner.mkdir(path)
    }

    fn rmdir(&self, path: &str) -> io::Result<()> {
        self.step(path)?;
        self.inner.rmdir(path)
    }

    fn visit_names(&self, path: &str, visit: &mut dyn FnMut(&str) -> io::Result<()>) -> io::Result<()> {
        self.look(path)?;
        self.inner.visit_names(path, visit)
    }

    fn sync_file(&self, path: &str) -> io::Result<()> {
        self.inner.sync_file(path)
    }

    fn sync_directory(&self, path: &str) -> io::Result<()> {
        self.inner.sync_directory(path)
    }

    fn sync_all(&self) -> io::Result<()> {
        self.inner.sync_all()
    }

    fn space(&self) -> io::Result<Space> {
        self.inner.space()
    }
}

struct FlawedFile {
    inner: Box<dyn DiskFile>,
    path: String,
    flaws: Arc<Mutex<Flaws>>,
}

impl FlawedFile {
    fn look(&self) -> io::Result<()> {
        self.flaws.lock().step(&self.path, false)
    }

    fn step(&self) -> io::Result<()> {
        self.flaws.lock().step(&self.path, true)
    }
}

impl DiskFile for FlawedFile {
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.step()?;
        self.inner.write_at(offset, bytes)
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        self.look()?;
        self.inner.read_at(offset, into)
    }

    fn set_len(&self, size: u64) -> io::Result<()> {
        self.step()?;
        self.inner.set_len(size)
    }

    fn size(&self) -> io::Result<u64> {
        self.look()?;
        self.inner.size()
    }
}
