//! A file with many messages (RFC 4155), each below a line `From SENDER DATE`. Reads it twice: for the places of the messages, and for
//! their bytes.

mod body;
mod lines;
mod separator;
mod state;

use super::report::Report;
use super::source::{Item, Offer, Source, SourceFolder, Stop, Take, Taken};
use body::Body;
use lines::Lines;
use model::mailbox::name::{INBOX, SEPARATOR};
use separator::date_of;
use state::State;
use std::fs::File;
use std::io::{self, Seek, SeekFrom};
use std::ops::Range;
use std::path::{Path, PathBuf};

/// See the module.
pub struct MboxSource {
    path: PathBuf,
    file: File,
    folder: String,
    /// Where the messages are, without the lines that divide them.
    places: Vec<Range<u64>>,
}

impl MboxSource {
    /// A file whose messages go to one folder, the inbox if it has no name.
    ///
    /// # Errors
    /// When it cannot be read.
    pub fn open(path: &Path, folder: Option<&str>) -> Result<MboxSource, Stop> {
        let failed = |error: io::Error| Stop::Source(format!("{}: {error}", path.display()));
        let file = File::open(path).map_err(failed)?;
        if !file.metadata().map_err(failed)?.is_file() {
            return Err(Stop::Source(format!("{} is not a file", path.display())));
        }
        let folder = folder.unwrap_or(INBOX).to_owned();
        Ok(MboxSource { path: path.to_owned(), file, folder, places: Vec::new() })
    }

    fn scan(&mut self, report: &mut Report) -> io::Result<Vec<Item>> {
        self.file.seek(SeekFrom::Start(0))?;
        let mut scan = Scan::default();
        let mut lines = Lines::new(&self.file);
        let mut is_whole = true;
        while let Some(line) = lines.next()? {
            is_whole = line.ends;
            scan.line(line.begins, line.bytes, line.offset);
        }
        scan.end(scan.empty.unwrap_or(lines.offset()));
        let path = self.path.display();
        if scan.strange > 0 {
            report.problem(path.to_string(), format!("skipped {} bytes before the first message", scan.strange));
        }
        if !is_whole {
            let reason = "the file ends in the middle of a line: its last message was imported but may be truncated";
            report.problem(path.to_string(), reason);
        }
        let (items, places) = scan.found.into_iter().unzip();
        self.places = places;
        Ok(items)
    }
}

/// What is known of a file so far.
#[derive(Default)]
struct Scan {
    found: Vec<(Item, Range<u64>)>,
    /// The message that was begun: its date, where it begins, and its state.
    open: Option<(i64, u64, State)>,
    /// Where the empty line before begins, if the last line was empty.
    empty: Option<u64>,
    /// Bytes before the first message.
    strange: u64,
}

impl Scan {
    fn line(&mut self, begins: bool, line: &[u8], offset: u64) {
        let end = offset + line.len() as u64;
        let may_divide = begins && (offset == 0 || self.empty.is_some());
        if let Some(date) = date_of(line).filter(|_| may_divide) {
            self.end(self.empty.unwrap_or(offset));
            self.open = Some((date, end, State::default()));
            self.empty = None;
            return;
        }
        let is_empty = begins && matches!(line, b"\n" | b"\r\n");
        match &mut self.open {
            Some((_, _, state)) => state.line(begins, line),
            None if !is_empty => self.strange += line.len() as u64,
            None => {}
        }
        self.empty = is_empty.then_some(offset);
    }

    fn end(&mut self, end: u64) {
        let Some((date, start, state)) = self.open.take() else { return };
        let (at, bytes) = (self.found.len(), end.saturating_sub(start));
        let item = Item { at, bytes, size: None, date: Some(date), labels: state.labels(), uid: None };
        self.found.push((item, start..end.max(start)));
    }
}

impl Source for MboxSource {
    fn folders(&mut self, _: &mut Report) -> Result<Vec<SourceFolder>, Stop> {
        let levels = self.folder.split(SEPARATOR).map(str::to_owned).collect();
        Ok(vec![SourceFolder { levels, ..SourceFolder::default() }])
    }

    fn items(&mut self, _: usize, report: &mut Report) -> Result<Vec<Item>, Stop> {
        let items = self.scan(report).map_err(|error| Stop::Source(format!("{}: {error}", self.path.display())))?;
        if items.is_empty() && report.problem_count > 0 {
            return Err(Stop::Source(format!("{} is not an mbox file: no line starts with From", self.path.display())));
        }
        Ok(items)
    }

    fn read(&mut self, _: usize, items: &[Item], take: &mut Take<'_>) -> Result<(), Stop> {
        for item in items {
            let Some(range) = self.places.get(item.at).cloned() else { continue };
            let place = format!("{}, message {} at byte {}", self.path.display(), item.at + 1, range.start);
            let taken = match Body::open(&self.file, range) {
                Ok(mut body) => take(item, Offer { place: place.clone(), body: Ok(&mut body) })?,
                Err(error) => Taken::Broken(error),
            };
            if let Taken::Broken(error) = taken {
                take(item, Offer { place, body: Err(error.to_string()) })?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
