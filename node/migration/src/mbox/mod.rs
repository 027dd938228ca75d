//! mbox files as a source: one file, a directory or an archive. A first pass reports what is odd and notes where the
//! messages of each folder start; the second reads them in batches. The format itself is in [`protocols_base::mbox`].

mod archive;
mod files;
mod index;
mod layout;
mod live;
mod positions;
mod reader;
mod readpst;
mod writers;
mod zimbra;

use super::owner::Owner;
use super::report::Report;
use super::source::{Extent, Fingerprint, Item, Offer, Source, SourceFolder, Span, Stop, Take, Taken};
use crate::source::Unfinished;
use chrono::{DateTime, Local};
pub(super) use files::decode_name;
use files::{MailFile, State};
use index::{Folder, Index};
use model::Flags;
use node_server::admin::Labels;
use node_server::limits::MBOX_BATCH_MESSAGES;
use positions::Positions;
use protocols_base::mbox::{Dialect, Entry};
use reader::Reader;
use std::collections::VecDeque;
use std::io;
use std::path::{Path, PathBuf};

/// System flags by their names in JMAP (RFC 8621 section 4.1.1).
pub(super) const FLAGS: [(Flags, &str); 4] =
    [(Flags::SEEN, "$seen"), (Flags::ANSWERED, "$answered"), (Flags::FLAGGED, "$flagged"), (Flags::DRAFT, "$draft")];

/// Values of `--dialect`.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub enum MboxDialect {
    /// "From " is quoted
    Mboxo,
    /// "From " and ">From " are quoted
    Mboxrd,
    /// Content-Length, and "From " is quoted
    Mboxcl,
    /// Content-Length, and nothing is quoted
    Mboxcl2,
}

/// See the module.
pub struct MboxSource {
    path: PathBuf,
    owner: Option<Owner>,
    destination: Option<String>,
    dialect: Option<Dialect>,
    files: Vec<MailFile>,
    folders: Vec<Folder>,
    /// What remains of the folder that is being listed, by the number of each file.
    unlisted: VecDeque<(usize, Positions)>,
    batch: Option<Batch>,
    has_folder_list: bool,
    /// `Some` if other programs may be writing to the files.
    unfinished: Option<Unfinished>,
}

/// The messages that were listed last. They are all in one file.
struct Batch {
    place: String,
    reader: Reader,
    entries: Vec<Entry>,
    state: Option<State>,
}

impl MboxSource {
    /// `folder` takes the messages of a single file, and is the parent of any further folders.
    ///
    /// # Errors
    /// When the path is no file or directory.
    pub fn open(path: &Path, folder: Option<String>, dialect: Option<MboxDialect>) -> Result<MboxSource, Stop> {
        let metadata = path.metadata().map_err(|error| failed(path.display(), &error))?;
        if !metadata.is_file() && !metadata.is_dir() {
            return Err(Stop::Source(format!("{} is not a file or directory", path.display())));
        }
        let dialect = dialect.map(|dialect| match dialect {
            MboxDialect::Mboxo => Dialect::Mboxo,
            MboxDialect::Mboxrd => Dialect::Mboxrd,
            MboxDialect::Mboxcl => Dialect::Mboxcl,
            MboxDialect::Mboxcl2 => Dialect::Mboxcl2,
        });
        let (path, files, folders) = (path.to_owned(), Vec::new(), Vec::new());
        Ok(MboxSource {
            path,
            owner: None,
            destination: folder,
            dialect,
            files,
            folders,
            unlisted: VecDeque::new(),
            batch: None,
            has_folder_list: false,
            unfinished: None,
        })
    }

    /// For a path that a user can change. Reads only that user's files, and no archive.
    #[must_use]
    pub fn owned_by(self, owner: Owner) -> MboxSource {
        MboxSource { owner: Some(owner), ..self }
    }

    /// For files that are in use. A last message that may be half written waits for the next run.
    #[must_use]
    pub(super) fn live(self, earlier: Unfinished) -> MboxSource {
        MboxSource { unfinished: Some(earlier), ..self }
    }

    fn next_batch(&mut self) -> Result<Option<Batch>, Stop> {
        while let Some((file, positions)) = self.unlisted.front_mut() {
            let starts: Vec<_> = positions.by_ref().take(MBOX_BATCH_MESSAGES).collect();
            if let Some(file) = self.files.get(*file).filter(|_| !starts.is_empty()) {
                let batch = Reader::open(file, self.dialect).and_then(|mut reader| {
                    if self.unfinished.is_some() {
                        live::check_end(file)?;
                    }
                    let entries = starts.into_iter().map(|start| reader.entry_at(start)).collect::<io::Result<_>>()?;
                    Ok(Batch { place: file.place.clone(), reader, entries, state: file.state.clone() })
                });
                return batch.map(Some).map_err(|error| failed(&file.place, &error));
            }
            self.unlisted.pop_front();
        }
        Ok(None)
    }
}

fn failed(place: impl std::fmt::Display, error: &io::Error) -> Stop {
    Stop::Source(node_server::terminal::printable::printable(&format!("{place}: {error}")).to_string())
}

fn item(at: usize, entry: &Entry, state: Option<State>) -> Item {
    if let Some(State { labels, date }) = state {
        return Item { at, bytes: entry.bytes(), date: Some(date), labels, ..Item::default() };
    }
    let mut labels = Labels::default();
    for keyword in &entry.keywords {
        match FLAGS.iter().find(|(_, name)| name == keyword) {
            Some((flag, _)) => super::labels::set(&mut labels, *flag),
            None => labels.keywords.push(keyword.clone()),
        }
    }
    if entry.is_deleted {
        super::labels::set(&mut labels, Flags::DELETED);
    }
    let in_zone = |date| DateTime::from_timestamp(date, 0)?.naive_utc().and_local_timezone(Local).earliest();
    let local = entry.date.filter(|_| entry.is_local_time).and_then(in_zone);
    Item {
        at,
        bytes: entry.bytes(),
        date: local.map(|date| date.timestamp()).or(entry.date),
        labels,
        ..Item::default()
    }
}

impl Source for MboxSource {
    fn folders(&mut self, report: &mut Report) -> Result<Vec<SourceFolder>, Stop> {
        let path = self.path.display();
        let mut listed = files::list(&self.path, self.owner, report).map_err(|error| failed(&path, &error))?;
        let mut placed = layout::exported(&listed).map_err(|error| failed(&path, &error))?;
        self.has_folder_list = !placed.is_empty();
        if !self.has_folder_list {
            placed = zimbra::place(&mut listed, report);
            placed.extend(readpst::place(&mut listed, report).map_err(|error| failed(&path, &error))?);
        }

        let mut index = Index::new(self.destination.as_deref(), self.dialect);
        for (number, (mut file, folder)) in layout::arrange(listed, &placed, report).into_iter().enumerate() {
            let ready = match &mut self.unfinished {
                Some(known) => live::cut(&mut file, self.dialect, known, report),
                None => writers::wait(&mut file, self.dialect, &mut writers::sleep),
            };
            match ready.and_then(|()| index.add(number, &file, &folder, report)) {
                Err(error) if file.names.is_empty() => return Err(failed(&path, &error)),
                Err(error) => report.problem(&file.place, error.to_string()),
                Ok(()) => {}
            }
            self.files.push(file);
        }

        self.folders = index.into_folders();
        if self.folders.is_empty() {
            return Err(Stop::Source(format!("{path} contains no mbox files")));
        }
        Ok(self.folders.iter().map(|folder| folder.source.clone()).collect())
    }

    fn totals(&mut self, folder: usize, _: &mut Report) -> Result<(u64, u64), Stop> {
        Ok(self.folders.get(folder).map_or((0, 0), |folder| (folder.source.messages, folder.bytes)))
    }

    fn destination(&self) -> Option<&str> {
        self.destination.as_deref()
    }

    fn has_exact_names(&self) -> bool {
        self.has_folder_list
    }

    fn unfinished(&self) -> Option<&Unfinished> {
        self.unfinished.as_ref()
    }

    fn may_prefix_inbox(&self) -> bool {
        false
    }

    fn items(&mut self, folder: usize, _: &mut Report) -> Result<Vec<Item>, Stop> {
        self.unlisted = self.folders.get(folder).map(|folder| folder.messages.clone()).unwrap_or_default();
        self.more_items(folder)
    }

    fn more_items(&mut self, _: usize) -> Result<Vec<Item>, Stop> {
        self.batch = self.next_batch()?;
        let Some(Batch { entries, state, .. }) = &self.batch else { return Ok(Vec::new()) };
        Ok(entries.iter().enumerate().map(|(at, entry)| item(at, entry, state.clone())).collect())
    }

    fn extent(&self, item: &Item) -> Option<Extent> {
        let batch = self.batch.as_ref()?;
        Some(batch.reader.extent(batch.entries.get(item.at)?))
    }

    fn fingerprint(&mut self, item: &Item, span: Span, bytes: Option<u32>) -> Result<Option<Fingerprint>, Stop> {
        let Some(Batch { place, reader, entries, .. }) = &mut self.batch else { return Ok(None) };
        let Some(entry) = entries.get(item.at) else { return Ok(None) };
        reader.fingerprint(entry, span, bytes).map_err(|error| failed(&*place, &error))
    }

    fn read(&mut self, _: usize, items: &[Item], take: &mut Take<'_>) -> Result<(), Stop> {
        let Some(Batch { place, reader, entries, .. }) = &mut self.batch else { return Ok(()) };
        for item in items {
            let Some(entry) = entries.get(item.at) else { continue };
            let place = || format!("{place}, line {}", entry.start.line);
            if let Taken::Broken(error) = take(item, Offer { place: place(), body: Ok(&mut reader.body(entry)) })? {
                take(item, Offer { place: place(), body: Err(error.to_string()) })?;
            }
        }
        Ok(())
    }
}
