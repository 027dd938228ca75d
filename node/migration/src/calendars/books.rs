//! Address books from the directory that `export` writes: a vCard file for each, and an index that names them.
//!
//! Cards are stored as CardDAV stores them, so one that was in two books is in both again.

use super::super::report::Report;
use super::super::source::Stop;
use super::Target;
use mail_api::admin::CollectionKind;
use node_server::admin::TransferClient;
use node_server::limits::PERSONAL_FILE_BYTES_MAX;
use node_server::text_file;
use protocols_dav::import::{Batch, Item, Wanted};
use protocols_dav::{Element, Name};
use protocols_jmap::vcard::{self, Entry};
use serde::{Deserialize, Serialize};
use std::fs::File;
use std::io;
use std::path::Path;
use zeroize::Zeroizing;

/// The name of the index: a JSON array of [`BookFile`].
pub const INDEX: &str = "books.json";

/// An address book of an export.
#[derive(Serialize, Deserialize)]
pub struct BookFile {
    /// The name of its file, beside the index.
    pub file: String,
    /// Its display name.
    pub name: String,
    /// The last segment of its URL, by which a repeated import finds it.
    pub path: String,
    /// Its owner's words about it.
    pub description: Option<String>,
}

/// Whether `export` has written this directory.
pub fn is_export(path: &Path) -> bool {
    path.join(INDEX).is_file()
}

/// Each file goes into its own book, or all into the one named `into`. A file that fails does not stop the others.
///
/// # Errors
/// When the index cannot be read, or the node fails.
pub fn import(
    node: &mut TransferClient,
    directory: &Path,
    into: Option<&str>,
    report: &mut Report,
) -> Result<(), Stop> {
    let index = read(directory, INDEX).and_then(|bytes| Ok(serde_json::from_slice::<Vec<BookFile>>(&bytes)?));
    let index = index.map_err(|error| Stop::Source(format!("{}: {error}", directory.join(INDEX).display())))?;

    for BookFile { file, name, path, description } in index {
        let bytes = match read(directory, &file) {
            Ok(bytes) => bytes,
            Err(error) => {
                report.problem(file, error.to_string());
                continue;
            }
        };
        let described = description.map(|text| Element::new(Name::carddav("addressbook-description")).with_text(&text));
        let own = Wanted { name: Some(name), segment: Some(path), properties: Vec::from_iter(described) };
        let wanted = if into.is_some() { Wanted::named(into) } else { own };
        let target = Target::open(node, CollectionKind::AddressBook, &wanted, report)?;

        let (mut batch, cards) = (Batch::default(), vcard::read(&bytes));
        if cards.len() == 0 && !bytes.trim_ascii().is_empty() {
            report.problem(&file, "no vCards found");
        }
        for (number, card) in (1..).zip(cards) {
            add(&mut batch, format!("{file}: contact {number} ({})", card.remarks.name), card);
            if batch.is_full() {
                target.store(node, std::mem::take(&mut batch), report)?;
            }
        }
        target.store(node, batch, report)?;
    }
    Ok(())
}

fn add(batch: &mut Batch, label: String, Entry { card, resource, .. }: Entry) {
    let bytes = match (resource, card) {
        (Some(own), _) => Ok(own),
        (None, Ok(card)) => vcard::write(&card, true).map(String::into_bytes).ok_or("it is no valid vCard".to_owned()),
        (None, Err(reason)) => Err(reason.to_string()),
    };
    match bytes {
        Ok(bytes) => batch.push(label, Item { name: None, bytes: bytes.into() }),
        Err(reason) => batch.skipped.push((label, reason)),
    }
}

/// The directory may be a user's, so neither a name nor a link leads out of it.
fn read(directory: &Path, name: &str) -> io::Result<Zeroizing<Vec<u8>>> {
    let path = directory.join(name);
    if name.contains('/') || !path.symlink_metadata()?.is_file() {
        return Err(io::Error::other("not a regular file of this directory"));
    }
    text_file::file_bytes(File::open(path)?, PERSONAL_FILE_BYTES_MAX)
}
