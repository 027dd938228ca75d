//! A disk whose operations an [`IoWatch`] counts.

use super::{Disk, DiskFile, Space, Stat};
use crate::io_watch::Access::{Read, Write};
use crate::io_watch::IoWatch;
use std::io;
use std::sync::Arc;

pub struct WatchedDisk {
    pub inner: Arc<dyn Disk>,
    pub watch: Arc<IoWatch>,
}

struct WatchedFile {
    inner: Box<dyn DiskFile>,
    watch: Arc<IoWatch>,
}

impl WatchedDisk {
    fn file(&self, inner: Box<dyn DiskFile>) -> Box<dyn DiskFile> {
        Box::new(WatchedFile { inner, watch: self.watch.clone() })
    }
}

impl Disk for WatchedDisk {
    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.watch.during(Write, || self.inner.create(path)).map(|file| self.file(file))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.watch.during(Read, || self.inner.open(path)).map(|file| self.file(file))
    }

    fn open_write(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        self.watch.during(Write, || self.inner.open_write(path)).map(|file| self.file(file))
    }

    fn stat(&self, path: &str) -> io::Result<Option<Stat>> {
        self.watch.during(Read, || self.inner.stat(path))
    }

    fn link(&self, from: &str, to: &str) -> io::Result<()> {
        self.watch.during(Write, || self.inner.link(from, to))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.watch.during(Write, || self.inner.rename(from, to))
    }

    fn unlink(&self, path: &str) -> io::Result<()> {
        self.watch.during(Write, || self.inner.unlink(path))
    }

    fn mkdir(&self, path: &str) -> io::Result<()> {
        self.watch.during(Write, || self.inner.mkdir(path))
    }

    fn rmdir(&self, path: &str) -> io::Result<()> {
        self.watch.during(Write, || self.inner.rmdir(path))
    }

    fn sync_file(&self, path: &str) -> io::Result<()> {
        self.watch.during(Write, || self.inner.sync_file(path))
    }

    fn sync_directory(&self, path: &str) -> io::Result<()> {
        self.watch.during(Write, || self.inner.sync_directory(path))
    }

    fn space(&self) -> io::Result<Space> {
        self.watch.during(Read, || self.inner.space())
    }

    fn visit_names(&self, path: &str, visit: &mut dyn FnMut(&str) -> io::Result<()>) -> io::Result<()> {
        let mut reading = Some(self.watch.begin(Read));
        self.inner.visit_names(path, &mut |name| {
            drop(reading.take());
            visit(name)?;
            reading.replace(self.watch.begin(Read));
            Ok(())
        })
    }

    /// Not counted: it also writes the data of other programs, which takes long on a sound disk too.
    fn sync_all(&self) -> io::Result<()> {
        self.inner.sync_all()
    }
}

impl DiskFile for WatchedFile {
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.watch.during(Write, || self.inner.write_at(offset, bytes))
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        self.watch.during(Read, || self.inner.read_at(offset, into))
    }

    fn set_len(&self, size: u64) -> io::Result<()> {
        self.watch.during(Write, || self.inner.set_len(size))
    }

    fn size(&self) -> io::Result<u64> {
        self.watch.during(Read, || self.inner.size())
    }

    fn modified(&self) -> Option<std::time::SystemTime> {
        self.watch.during(Read, || self.inner.modified())
    }

    fn evict(&self) {
        self.watch.during(Read, || self.inner.evict());
    }
}
