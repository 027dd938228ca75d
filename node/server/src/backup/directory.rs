//! A directory as the target of a backup. An object is a file that is synced before it gets its name.

use super::is_absent;
use crate::limits::ABANDONED_UPLOAD_AGE;
use mail_operations::backup::{HEADER, Listed, Target};
use mail_operations::limits::backup::OBJECT_BYTES_MAX;
use rustix::io::Errno;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

/// Holds files while they are written.
const INCOMING: &str = "incoming";
/// What `ProtectHome=` hides (systemd.exec(5)).
const HOMES: [&str; 3] = ["/home", "/root", "/run/user"];

pub struct DirectoryTarget {
    root: PathBuf,
}

impl DirectoryTarget {
    pub fn new(root: &Path) -> Self {
        DirectoryTarget { root: root.to_owned() }
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        let (incoming, directory) = (self.root.join(INCOMING), path.parent().unwrap_or(&self.root));
        [&incoming, directory].into_iter().try_for_each(create_durably)?;
        let temporary = incoming.join(model::hex::encode(&mail_core::ids::random::<16>()));
        let mut file = File::create_new(&temporary)?;
        let written = file.write_all(bytes).and_then(|()| file.sync_all()).and_then(|()| fs::rename(&temporary, path));
        written.inspect_err(|_| drop(fs::remove_file(&temporary)))?;
        // Only a hint: objects are rarely read, and would evict mail from the page cache.
        let _ = rustix::fs::fadvise(&file, 0, None, rustix::fs::Advice::DontNeed);
        File::open(directory)?.sync_all()
    }

    /// A bad sector costs one object: it fails again between two reads of the header. An absent disk fails for both.
    fn read(&self, path: &Path) -> io::Result<Vec<u8>> {
        let is_fault = |error: &io::Error| Errno::from_io_error(error) == Some(Errno::IO);
        match fs::read(path) {
            Err(error) if is_fault(&error) && self.read_header().is_ok() => {}
            read => return read,
        }
        match fs::read(path) {
            Err(error) if is_fault(&error) && self.read_header().is_ok() => {
                Err(io::Error::new(ErrorKind::InvalidData, error.to_string()))
            }
            read => read,
        }
    }

    /// From the device, not from the page cache.
    fn read_header(&self) -> io::Result<()> {
        let mut file = File::open(self.root.join(HEADER))?;
        rustix::fs::fadvise(&file, 0, None, rustix::fs::Advice::DontNeed)?;
        io::copy(&mut file, &mut io::sink()).map(drop)
    }

    fn with_advice(&self, error: io::Error) -> io::Error {
        let needs_access = format!("the node's user (uid {}) needs access", rustix::process::geteuid().as_raw());
        let advice = match error.kind() {
            ErrorKind::PermissionDenied if HOMES.iter().any(|home| self.root.starts_with(home)) => format!(
                "{needs_access}, and under systemd ProtectHome= hides the directory: \
                 set ProtectHome=tmpfs and BindPaths={}",
                self.root.display()
            ),
            ErrorKind::PermissionDenied => needs_access,
            ErrorKind::ReadOnlyFilesystem => "under systemd, add the directory to ReadWritePaths=".to_owned(),
            _ => return error,
        };
        io::Error::new(error.kind(), format!("{error}; {advice}"))
    }

    /// Removes what killed nodes were writing, as far as possible.
    fn remove_abandoned(&self) {
        let incoming = self.root.join(INCOMING);
        // The time of the latest upload, by the clock that has dated the files. This node's may differ.
        let Ok(now) = fs::metadata(&incoming).and_then(|directory| directory.modified()) else { return };
        for entry in fs::read_dir(incoming).into_iter().flatten().flatten() {
            let age = entry.metadata().and_then(|file| file.modified()).ok().and_then(|at| now.duration_since(at).ok());
            let is_ours = entry.file_name().to_str().and_then(model::hex::decode::<16>).is_some();
            if is_ours && age > Some(ABANDONED_UPLOAD_AGE) {
                let _ = fs::remove_file(entry.path());
            }
        }
    }
}

impl Target for DirectoryTarget {
    fn put(&self, name: &str, bytes: Vec<u8>) -> io::Result<()> {
        // Otherwise the backup would fill the disk below a mount point.
        if name != HEADER && !self.root.join(HEADER).try_exists()? {
            return Err(io::Error::other(format!("{HEADER} is gone; check that the directory is mounted")));
        }
        self.write(&self.root.join(name), &bytes).map_err(|error| self.with_advice(error))
    }

    fn get(&self, name: &str) -> io::Result<Vec<u8>> {
        let path = self.root.join(name);
        match fs::metadata(&path).map_err(|error| self.with_advice(error))? {
            file if file.is_file() && file.len() <= OBJECT_BYTES_MAX as u64 => {
                self.read(&path).map_err(|error| self.with_advice(error))
            }
            _ => Err(ErrorKind::InvalidData.into()),
        }
    }

    fn list(&self, directory: &str) -> io::Result<Vec<Listed>> {
        let entries = match fs::read_dir(self.root.join(directory)) {
            Err(error) if is_absent(&error) => return Ok(Vec::new()),
            entries => entries.map_err(|error| self.with_advice(error))?,
        };
        let listed = entries.map(|entry| {
            let entry = entry?;
            Ok(Listed { name: entry.file_name().to_string_lossy().into_owned(), bytes: entry.metadata()?.len() })
        });
        listed.filter(|listed| !listed.as_ref().is_err_and(is_absent)).collect()
    }

    fn delete(&self, names: &[String]) -> io::Result<()> {
        for path in names.iter().map(|name| self.root.join(name)) {
            fs::remove_file(path).or_else(|error| if is_absent(&error) { Ok(()) } else { Err(error) })?;
        }
        self.remove_abandoned();
        Ok(())
    }

    fn remove_empty(&self, directory: &str) {
        remove_empty(&self.root.join(directory));
    }

    fn volatility_warning(&self) -> Option<String> {
        super::volatile::warning(&self.root)
    }
}

fn remove_empty(directory: &Path) {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let below = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
    below.for_each(|entry| remove_empty(&entry.path()));
    // It fails where somebody has put other files.
    let _ = fs::remove_dir(directory);
}

fn create_durably(directory: &Path) -> io::Result<()> {
    let Some(parent) = directory.parent().filter(|_| !directory.is_dir()) else { return Ok(()) };
    create_durably(parent)?;
    fs::create_dir_all(directory)?;
    File::open(parent)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_advice_for_a_home_directory_names_protect_home() {
        let advice = |root| DirectoryTarget::new(Path::new(root)).with_advice(ErrorKind::PermissionDenied.into());
        assert!(advice("/home/bk").to_string().ends_with("ProtectHome=tmpfs and BindPaths=/home/bk"));
        assert!(advice("/homes/bk").to_string().ends_with("needs access"));
    }
}
