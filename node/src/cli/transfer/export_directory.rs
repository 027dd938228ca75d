//! Prepares the directory of `export`: private, not the node's own, and without another account's mail.

use crate::cli::arguments::Consent;
use crate::cli::exit::Failure;
use crate::cli::people::address::warn;
use crate::cli::people::import::about;
use mail_api::admin::AccountDetails;
use migration::{Occupant, Unmarked, mark};
use node_server::admin::TransferClient;
use rustix::fs::Mode;
use std::fs::{File, TryLockError};
use std::io::{self, IsTerminal};
use std::path::Path;

/// Creates and marks it, and keeps other exports out until the result is dropped. Whatever this process creates from
/// now on is for its owner only.
pub fn claim(data: &Path, directory: &Path, account: &AccountDetails, consent: Consent) -> Result<File, Failure> {
    let failed = |error: io::Error| Failure::from(about(directory, &error));
    let (address, shown) = (&account.item.address, directory.display());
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
            let found = Unmarked::of(&real, TransferClient::open(data, address)?)?;
            clear(&real, &found, address, consent)?;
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

/// Takes what may be another account's export out of a directory without a mark.
fn clear(directory: &Path, found: &Unmarked, address: &str, consent: Consent) -> Result<(), Failure> {
    let shown = directory.display();
    if found.has_foreign_mail {
        let text = format!("{shown} has mail that another program has written; that of {address} is added to it");
        if consent.yes || !io::stdin().is_terminal() {
            warn(&text);
        }
        crate::cli::consent::ask(consent, &text)?;
    }
    if found.doubtful.is_empty() {
        return Ok(());
    }
    let what = format!("files of an earlier export that may not belong to {address}");
    match found.move_aside(directory) {
        Ok(aside) => warn(&format!("{shown} had {what}; they are now in {}", aside.display())),
        // The export lists them as it lists all mail that was deleted since.
        Err(_) if found.is_mostly_own() => {}
        Err(error) => {
            let text = format!("has {what}, which cannot be moved beside it ({error}); use an empty directory");
            return Err(about(directory, &io::Error::other(text)).into());
        }
    }
    Ok(())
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
