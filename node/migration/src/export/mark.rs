//! The file that says whose export a directory is, so that no other account's mail gets into it.

use super::super::folder_list::{FOLDER_LIST, MARK, PERSONAL};
use super::surplus::messages_in;
use mail_api::admin::AccountDetails;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::io::{self, BufReader, Write};
use std::path::Path;

/// Names an account. Addresses change hands, and each cluster counts its own ids, so the id and the time decide.
#[derive(Serialize, Deserialize)]
struct Mark {
    /// At the first export; only for people.
    address: String,
    id: u64,
    created: String,
}

/// Whose mail a directory has.
#[derive(Debug, PartialEq, Eq)]
pub enum Occupant {
    /// It has no mark and no mail.
    Nobody,
    /// It has mail without a mark.
    Unknown,
    /// The account that is exported.
    Same,
    /// Another account, which had this address.
    Other(String),
}

impl Occupant {
    /// Looks into a directory that exists. A folder of another account's export is that account's.
    pub fn of(directory: &Path, account: &AccountDetails) -> io::Result<Occupant> {
        if let Some(parent) = directory.canonicalize()?.parent().filter(|parent| parent.join(MARK).exists())
            && let other @ Occupant::Other(_) = Occupant::of(parent, account)?
        {
            return Ok(other);
        }
        let file = match File::open(directory.join(MARK)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Ok(if has_mail(directory)? { Occupant::Unknown } else { Occupant::Nobody });
            }
            opened => opened?,
        };
        let invalid = |error| io::Error::other(format!("{MARK} is invalid: {error}"));
        let mark: Mark = serde_json::from_reader(BufReader::new(file)).map_err(invalid)?;
        let is_same = mark.id == account.item.id && mark.created == account.item.created;
        let is_continued = account.former_ids.contains(&mark.id);
        Ok(if is_same || is_continued { Occupant::Same } else { Occupant::Other(mark.address) })
    }
}

/// Fails if there is a mark, so that only one of two exports that begin together goes on.
pub fn mark(directory: &Path, account: &AccountDetails) -> io::Result<()> {
    let item = &account.item;
    let mark = Mark { address: item.address.clone(), id: item.id, created: item.created.clone() };
    let text = serde_json::to_string_pretty(&mark)? + "\n";
    File::create_new(directory.join(MARK))?.write_all(text.as_bytes())
}

fn has_mail(directory: &Path) -> io::Result<bool> {
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let is_exported = path.ends_with(FOLDER_LIST) || path.ends_with(PERSONAL);
        if is_exported || path.extension().is_some_and(|it| it == "mbox") || messages_in(&path).next().is_some() {
            return Ok(true);
        }
    }
    Ok(messages_in(directory).next().is_some())
}
