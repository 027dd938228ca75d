//! Prepares the directory of `export`: private, not the node's own, and without another account's mail.

use crate::cli::exit::Failure;
use crate::cli::people::address::warn;
use crate::cli::people::import::about;
use mail_api::admin::AccountDetails;
use migration::{Occupant, mark};
use rustix::fs::Mode;
use std::fs::{File, TryLockError};
use std::io;
use std::path::Path;

/// Creates and marks it, and keeps other exports out until the result is dropped. Whatever this process creates from
/// now on is for its owner only.
pub fn claim(data: &Path, directory: &Path, account: &AccountDetails) -> Result<File, Failure> {
    let failed = |error: io::Error| Failure::from(about(directory, &error));
    let shown = directory.display();
    rustix::process::umask(Mode::from_raw_mode(0o077));
    std::fs::create_dir_all(directory).map_err(failed)?;
    let (real, real_data) = (directory.canonicalize().map_err(failed)?, data.canonicalize()?);
    if real == real_data {
        return Err(failed(io::Error::other("this is the node's data directory; export into another one")));
    }
    if real.starts_with(&real_data) {
        warn(&format!("{shown} is inside the node's data directory, and takes its space; move the export elsewhere"));
    }
    let lock = lock(directory).map_err(failed)?;
    match Occupant::of(directory, account).map_err(failed)? {
        Occupant::Same => return Ok(lock),
        Occupant::Other(owner) => {
            let text = format!("has the export of another account ({owner} at the time); use an empty directory");
            return Err(failed(io::Error::other(text)));
        }
        Occupant::Unknown => {
            return Err(failed(io::Error::other("has mail and does not say whose it is; export into a new directory")));
        }
        Occupant::Nobody => {}
    }
    mark(directory, account).map_err(failed)?;
    Ok(lock)
}

fn lock(directory: &Path) -> io::Result<File> {
    let file = File::open(directory)?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(io::Error::other("another export into this directory is running")),
        Err(TryLockError::Error(error)) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_directory_takes_one_export_at_a_time() {
        let directory = tempfile::tempdir().unwrap();
        let _first = super::lock(directory.path()).unwrap();
        assert!(super::lock(directory.path()).is_err());
    }
}
