//! Takes texts into the index. Nothing of it is seen, or kept in a crash, before the next commit.

use crate::erasure::{Purge, oldest_to_erase};
use crate::limits::WRITER_BYTES;
use crate::merge_policy::Tiered;
use crate::reader::without_panic;
use crate::schema::{Columns, Progress};
use crate::waiting::{Queued, Waiting};
use crate::{Error, Reader};
use model::AccountId;
use model::mailbox::email::EmailId;
use std::path::PathBuf;
use std::time::SystemTime;
use tantivy::indexer::IndexWriterOptions;
use tantivy::{Index, IndexWriter, TantivyDocument};
use words::Texts;

/// The only writer of an index. Every method blocks. After an error what was not committed is lost.
pub struct Writer {
    index: Index,
    folder: PathBuf,
    columns: Columns,
    reader: Reader,
    waiting: Waiting,
    /// Its threads and memory exist while there is something to write.
    open: Option<IndexWriter<Queued>>,
}

impl Writer {
    pub(crate) fn new(index: Index, folder: PathBuf, columns: Columns, reader: Reader) -> Writer {
        Writer { index, folder, columns, reader, waiting: Waiting::default(), open: None }
    }

    /// Adds an Email, or replaces it.
    ///
    /// # Errors
    /// When the disk is full or fails.
    pub fn add(&mut self, account: AccountId, email: EmailId, texts: &Texts) -> Result<(), Error> {
        self.remove(account, email)?;
        self.extend(account, email, texts)
    }

    /// Adds further texts of an Email.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn extend(&mut self, account: AccountId, email: EmailId, texts: &Texts) -> Result<(), Error> {
        self.add_part(account, email, None, texts)
    }

    /// Adds further texts of an Email, and the number of the part by which [`Reader::parts`] names them.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn add_part(
        &mut self,
        account: AccountId,
        email: EmailId,
        part: Option<u32>,
        texts: &Texts,
    ) -> Result<(), Error> {
        let mut document = self.document(account, Some(email));
        document.add_u64(self.columns.email, email.short());
        if let Some(part) = part {
            document.add_u64(self.columns.state, part.into());
        }
        let document = self.waiting.add(document, Some((account, texts.clone())));
        self.with_writer(|writer| writer.add_document(document).map(drop))
    }

    /// Removes an Email.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn remove(&mut self, account: AccountId, email: EmailId) -> Result<(), Error> {
        let key = self.columns.key(account, Some(email));
        self.with_writer(|writer| {
            writer.delete_term(key);
            Ok(())
        })
    }

    /// Removes everything of an account, its progress included.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn remove_account(&mut self, account: AccountId) -> Result<(), Error> {
        let all = self.columns.all_of(account);
        self.with_writer(|writer| {
            writer.delete_term(all);
            Ok(())
        })
    }

    /// Records how far an account is indexed.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn record(&mut self, account: AccountId, progress: Progress) -> Result<(), Error> {
        let mut document = self.document(account, None);
        document.add_u64(self.columns.state, progress.state);
        document.add_u64(self.columns.covered, progress.covered);
        let (key, document) = (self.columns.key(account, None), self.waiting.add(document, None));
        self.with_writer(|writer| {
            writer.delete_term(key);
            writer.add_document(document).map(drop)
        })
    }

    /// Makes everything so far durable, together, and shows it to readers.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn commit(&mut self) -> Result<(), Error> {
        if self.open.is_some() {
            self.with_writer(|writer| writer.commit().map(drop))?;
            self.reader.reload()?;
        }
        Ok(())
    }

    /// The text of removed Emails stays on disk until their segment is rewritten, and a large one may never be merged.
    /// This rewrites the oldest such segment that was written before `time` and fits into `room` bytes. Everything has
    /// to be committed first, because a merge may apply a later deletion. Returns whether it has rewritten one.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn erase_oldest(&mut self, time: SystemTime, room: u64) -> Result<bool, Error> {
        let Some(segment) = without_panic(|| oldest_to_erase(&self.index, &self.folder, time, room))? else {
            return Ok(false);
        };

        let mut is_rewritten = true;
        self.with_writer(|writer| {
            // The merge policy may have taken the segment meanwhile.
            if let Err(error) = writer.merge(&[segment]).wait() {
                tracing::info!(%error, "failed to rewrite a segment of the full-text index, will retry");
                is_rewritten = false;
            }
            writer.garbage_collect_files().wait().map(drop)
        })?;
        self.reader.reload()?;
        Ok(is_rewritten)
    }

    /// Notes that the text of all Emails removed so far must leave the disk now. Commits first. The note outlasts a
    /// restart, and `label` says which purges it covers.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn note_purge(&mut self, label: &str) -> Result<Purge, Error> {
        self.commit()?;
        // A merge that began before the commit would put that text into a segment that is younger than the note.
        self.rest();
        Ok(Purge::write(&self.folder, label)?)
    }

    /// The latest note of [`Self::note_purge`].
    pub fn last_purge(&self) -> Option<Purge> {
        Purge::read(&self.folder).ok()
    }

    /// Ends the threads and frees the memory until there is something to write again. What was not committed is lost.
    pub fn rest(&mut self) {
        if let Some(writer) = self.open.take() {
            // Segments that could not be merged are merged by the next writer.
            let _ = without_panic(|| Ok(writer.wait_merging_threads()?));
            // Frees the disk space of those that were. The next commit reports a failure.
            let _ = self.reader.reload();
        }
    }

    /// Whether it has threads and memory now.
    pub fn is_open(&self) -> bool {
        self.open.is_some()
    }

    fn document(&self, account: AccountId, email: Option<EmailId>) -> TantivyDocument {
        let mut document = TantivyDocument::default();
        document.add_u64(self.columns.account, account.0);
        document.add_bytes(self.columns.key, &crate::schema::key(account, email));
        document
    }

    fn with_writer(&mut self, work: impl FnOnce(&mut IndexWriter<Queued>) -> tantivy::Result<()>) -> Result<(), Error> {
        let done = without_panic(|| {
            let writer = match &mut self.open {
                Some(writer) => writer,
                None => self.open.insert(open(&self.index)?),
            };
            Ok(work(writer)?)
        });
        if done.is_err() {
            // Its threads may have ended. The next one begins at the last commit.
            self.open = None;
        }
        done
    }
}

fn open(index: &Index) -> Result<IndexWriter<Queued>, Error> {
    let options = IndexWriterOptions::builder()
        .num_worker_threads(1)
        .num_merge_threads(1)
        .memory_budget_per_thread(WRITER_BYTES)
        .build();
    let writer = index.writer_with_options(options)?;
    writer.set_merge_policy(Box::new(Tiered));
    Ok(writer)
}
