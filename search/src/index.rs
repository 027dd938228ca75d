//! Opens the index of a data directory, or begins a new one.

use crate::postings::PostingsPlugin;
use crate::schema::Columns;
use crate::{Error, Reader, Writer};
use std::fs;
use std::io;
use std::path::Path;
use std::sync::Arc;
use tantivy::Index;
use tantivy::directory::MmapDirectory;

/// The folder of this version; those of others are deleted. To be raised when the schema changes, words are cut differently,
/// or a search for strings reads or folds messages differently.
pub const VERSION: &str = "6";
/// Follows [`VERSION`] in the index of attached documents. To be raised when their text is extracted differently.
const DOCUMENTS_VERSION: &str = "2";

/// Opens the index in `folder`. One that is damaged or of another version is deleted and begun anew. Blocks while all of it is
/// read.
///
/// # Errors
/// [`Error::Io`] when the disk fails or is full, or when another process has the index open.
pub fn open(folder: &Path) -> Result<(Writer, Reader), Error> {
    open_version(folder, VERSION)
}

/// The same for the index of attached documents.
///
/// # Errors
/// As [`open`].
pub fn open_documents(folder: &Path) -> Result<(Writer, Reader), Error> {
    open_version(folder, &format!("{VERSION}-{DOCUMENTS_VERSION}"))
}

fn open_version(folder: &Path, version: &str) -> Result<(Writer, Reader), Error> {
    fs::create_dir_all(folder)?;
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_name() != version {
            remove(&entry.path())?;
        }
    }
    let folder = folder.join(version);
    match crate::reader::without_panic(|| try_open(&folder)) {
        // A file that is too short is an error of reading.
        Err(error) if error.is_damage() => {
            tracing::warn!(%error, "full-text index is corrupt, rebuilding");
            remove(&folder)?;
            try_open(&folder)
        }
        opened => opened,
    }
}

fn remove(path: &Path) -> io::Result<()> {
    if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }
}

fn try_open(folder: &Path) -> Result<(Writer, Reader), Error> {
    fs::create_dir_all(folder)?;
    let (schema, columns) = Columns::new();
    let directory = MmapDirectory::open(folder).map_err(tantivy::TantivyError::from)?;
    let index = Index::builder().schema(schema).register_plugin(Arc::new(PostingsPlugin)).open_or_create(directory)?;
    // tantivy trusts its files: a wrong length in one may ask for more memory than there is, which ends the process.
    let damaged = index.validate_checksum()?;
    if let Some(file) = damaged.iter().next() {
        return Err(Error::Damaged(format!("checksum mismatch in {}", file.display())));
    }
    let reader = Reader::open(index.clone(), columns)?;
    Ok((Writer::new(index, folder.to_owned(), columns, reader.clone()), reader))
}
