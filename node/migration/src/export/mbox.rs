//! Writes a folder as one file, `Work/Project.mbox`. One that exists is left as it is, so the files get their names
//! only when the whole export is complete: after an interruption, a rerun finds none.

use super::super::folder_list::FolderList;
use super::super::mbox::FLAGS;
use super::FolderWriter;
use chrono::{DateTime, SecondsFormat};
use model::Flags;
use node_server::admin::{Labels, MessageItem};
use protocols_base::mbox::{Quoting, separator, status};
use serde_json::{Map, Value};
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};

/// See the module.
pub struct Writer {
    file: BufWriter<File>,
    quoting: Quoting,
}

impl Writer {
    /// A folder below the directory of the export.
    pub fn open(root: &Path, path: &str) -> io::Result<Writer> {
        let (path, part) = (root.join(path), part_of(root, path));
        if path.exists() {
            let reason = format!("{} already exists and is not updated; use an empty directory", path.display());
            return Err(io::Error::new(io::ErrorKind::AlreadyExists, reason));
        }
        fs::create_dir_all(path.parent().unwrap_or(root))?;
        let file = OpenOptions::new().write(true).create(true).truncate(true).open(part)?;
        Ok(Writer { file: BufWriter::with_capacity(256 * 1024, file), quoting: Quoting::default() })
    }
}

impl FolderWriter for Writer {
    fn has(&mut self, _: &MessageItem, _: &Labels) -> io::Result<bool> {
        Ok(false)
    }

    fn begin(&mut self, item: &MessageItem, labels: &Labels) -> io::Result<()> {
        let received = DateTime::from_timestamp(item.internal_date, 0).unwrap_or_default();
        let received = received.to_rfc3339_opts(SecondsFormat::Secs, true);
        self.quoting = Quoting::default();
        self.file.write_all(separator("", &received).as_bytes())?;
        let is_deleted = Flags(labels.flags.into()).contains(Flags::DELETED);
        self.file.write_all(status(&keywords(labels), is_deleted, item.size).as_bytes())
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.file.write_all(&self.quoting.push(bytes))
    }

    fn end(&mut self) -> io::Result<()> {
        self.file.write_all(&std::mem::take(&mut self.quoting).finish())
    }

    fn finish(self: Box<Self>) -> io::Result<()> {
        self.file.into_inner().map(drop).map_err(io::IntoInnerError::into_error)
    }
}

/// Gives the `finished` files their names, and removes the unfinished ones of this and earlier runs.
pub fn publish(root: &Path, finished: &[String], list: &FolderList) -> io::Result<()> {
    for path in finished {
        fs::rename(part_of(root, path), root.join(path))?;
    }
    let parts = list.keys().filter(|path| path.ends_with(".mbox")).map(|path| part_of(root, path));
    parts.filter(|part| part.is_file()).try_for_each(fs::remove_file)
}

fn part_of(root: &Path, path: &str) -> PathBuf {
    root.join(format!("{path}.part"))
}

/// As JMAP names them (RFC 8621 section 4.1.1).
fn keywords(labels: &Labels) -> Map<String, Value> {
    let flags = Flags(labels.flags.into());
    let names = FLAGS.iter().filter(|(flag, _)| flags.contains(*flag)).map(|(_, name)| (*name).to_owned());
    names.chain(labels.keywords.iter().cloned()).map(|name| (name, Value::Bool(true))).collect()
}
