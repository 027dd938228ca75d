//! Copies of what users take for junk or for none, in two folders that `sa-learn` and `rspamc` read. Whoever reads them deletes them.

use crate::limits::{TRAINING_FILES_MAX, TRAINING_MESSAGE_BYTES_MAX};
use cluster::BodyReader;
use mail_mailbox::{Mark, Trainer};
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{SyncSender, TrySendError, sync_channel};

/// Opens the body of a message.
pub type OpenBody = Box<dyn Fn(&model::BodyHash) -> io::Result<BodyReader> + Send>;

/// Marks that wait for the disk. More at once are forgotten.
const WAITING_MAX: usize = 64;

/// Writes the copies, on a thread of its own.
pub struct TrainingFolder(SyncSender<Vec<Mark>>);

impl TrainingFolder {
    /// Makes `junk` and `ham` in the folder.
    ///
    /// # Errors
    /// As the system says.
    pub fn open(folder: &Path, open: OpenBody) -> io::Result<Arc<TrainingFolder>> {
        let folders = ["ham", "junk"].map(|name| folder.join(name));
        folders.iter().try_for_each(fs::create_dir_all)?;
        let (sender, receiver) = sync_channel::<Vec<Mark>>(WAITING_MAX);
        let write = move || {
            for mark in receiver.into_iter().flatten() {
                if let Err(error) = keep(&folders, mark, &open) {
                    tracing::warn!(%error, "failed to copy a message to the training folder");
                }
            }
        };
        std::thread::Builder::new().name("training".into()).spawn(write)?;
        Ok(Arc::new(TrainingFolder(sender)))
    }
}

impl Trainer for TrainingFolder {
    fn learn(&self, marks: Vec<Mark>) {
        if let Err(TrySendError::Full(marks)) = self.0.try_send(marks) {
            tracing::warn!(messages = marks.len(), "training folder writes are too slow, dropping messages");
        }
    }
}

/// The last word counts: a message is in one folder only.
fn keep([ham, junk]: &[PathBuf; 2], mark: Mark, open: &OpenBody) -> io::Result<()> {
    let name = format!("{}.eml", model::hex::encode(&mark.body.0));
    let (into, other) = if mark.is_junk { (junk, ham) } else { (ham, junk) };
    match fs::remove_file(other.join(&name)) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let body = open(&mark.body)?;
    if body.len() > TRAINING_MESSAGE_BYTES_MAX {
        return Ok(());
    }
    if fs::read_dir(into)?.count() >= TRAINING_FILES_MAX {
        return Err(io::Error::other(format!("{} is full: its messages are not being consumed", into.display())));
    }
    // Readers pass over names with a dot in front.
    let unfinished = into.join(format!(".{name}"));
    let mut file = File::create(&unfinished)?;
    let (mut piece, mut offset) = (vec![0; 64 * 1024], 0);
    loop {
        let count = body.read_at(offset, &mut piece)?;
        let Some(read) = piece.get(..count).filter(|read| !read.is_empty()) else { break };
        file.write_all(read)?;
        offset += count as u64;
    }
    fs::rename(unfinished, into.join(name))
}
