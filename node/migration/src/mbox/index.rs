//! The first pass over the files: sorts their messages into folders and reports the scanner's findings.

use super::super::report::Report;
use super::super::source::{Role, SourceFolder};
use super::files::MailFile;
use super::positions::Positions;
use super::reader::Reader;
use model::limits::FOLDERS_PER_ACCOUNT_MAX;
use model::mailbox::name::{INBOX, SEPARATOR};
use node_server::admin::FolderUse;
use node_server::limits::MBOX_NOTES_PER_CAUSE_MAX;
use protocols_base::mbox::{Cause, Dialect, Entry, Finding, Label, Position, Severity};
use std::collections::{BTreeMap, VecDeque};
use std::io;

/// A folder, and where its messages start.
pub struct Folder {
    pub source: SourceFolder,
    pub bytes: u64,
    /// By the number of their file.
    pub messages: VecDeque<(usize, Positions)>,
}

/// See the module.
pub struct Index {
    /// The levels of `--folder`.
    destination: Vec<String>,
    dialect: Option<Dialect>,
    /// By levels, and for a label by file too: a Takeout of selected labels repeats a message in the file of each,
    /// and a separate pass finds it present.
    folders: BTreeMap<(Vec<String>, Option<usize>), Folder>,
}

fn levels(name: &str) -> impl Iterator<Item = String> {
    name.split(SEPARATOR).map(str::to_owned)
}

impl Index {
    pub fn new(destination: Option<&str>, dialect: Option<Dialect>) -> Index {
        let destination = destination.filter(|name| !name.eq_ignore_ascii_case(INBOX));
        let destination = destination.into_iter().flat_map(levels).collect();
        Index { destination, dialect, folders: BTreeMap::new() }
    }

    pub fn into_folders(self) -> Vec<Folder> {
        self.folders.into_values().collect()
    }

    /// Scans a file. Messages without labels go to `folder`.
    pub fn add(
        &mut self,
        number: usize,
        file: &MailFile,
        folder: &SourceFolder,
        report: &mut Report,
    ) -> io::Result<()> {
        let mut reader = Reader::open(file, self.dialect)?;
        let (first, second) = (reader.next_entry()?, reader.next_entry()?);
        if let Some(reason) = first.as_ref().filter(|_| second.is_none()).and_then(not_mbox) {
            return Err(io::Error::other(reason));
        }
        // Within another program's folders, labels are left over from an earlier move.
        let starts_with_labels = first.as_ref().is_some_and(|entry| !entry.labels.is_empty());
        let has_labels = file.names.is_empty() || (starts_with_labels && file.state.is_none());
        let mut found: BTreeMap<Option<Label>, (u64, u64, Positions)> = BTreeMap::new();
        let mut notes = BTreeMap::new();
        let mut ahead = first.into_iter().chain(second);
        while let Some(entry) = ahead.next().map_or_else(|| reader.next_entry(), |entry| Ok(Some(entry)))? {
            let labels = if has_labels { entry.labels.clone() } else { Vec::new() };
            let (size, Entry { start, findings, is_skipped, .. }) = (entry.bytes(), entry);
            findings.iter().for_each(|finding| add_finding(&file.place, finding, &mut notes, report));
            let mut add = |label, start: Position| {
                let (count, bytes, positions) = found.entry(label).or_default();
                (*count, *bytes) = (*count + 1, *bytes + size);
                positions.push(start);
            };
            match labels {
                _ if is_skipped => {}
                labels if !labels.is_empty() => labels.into_iter().for_each(|it| add(Some(it), start)),
                _ => add(None, start),
            }
            if found.len() as u64 > FOLDERS_PER_ACCOUNT_MAX {
                return Err(io::Error::other(format!("more than {FOLDERS_PER_ACCOUNT_MAX} different labels")));
            }
        }
        for (cause, count) in notes.into_iter().filter(|(_, count)| *count > MBOX_NOTES_PER_CAUSE_MAX) {
            report.note(&file.place, format!("{count} times in all: {cause}"));
        }
        if found.is_empty() {
            found.entry(None).or_default();
        }
        for (label, (count, bytes, positions)) in found {
            let source = label.as_ref().map_or_else(|| self.below(folder.clone()), |label| self.of_label(label));
            let key = (source.levels.clone(), label.map(|_| number));
            let folder = self.folders.entry(key).or_insert(Folder { source, bytes: 0, messages: VecDeque::new() });
            folder.source.messages += count;
            folder.bytes += bytes;
            folder.messages.push_back((number, positions));
        }
        Ok(())
    }

    fn below(&self, folder: SourceFolder) -> SourceFolder {
        let levels = [self.destination.clone(), folder.levels].concat();
        let levels = if levels.is_empty() { vec![INBOX.to_owned()] } else { levels };
        SourceFolder { levels, role: folder.role.filter(|_| self.destination.is_empty()), ..folder }
    }

    fn of_label(&self, label: &Label) -> SourceFolder {
        let folder = |name: &str, special: Option<FolderUse>| {
            let (levels, role) = (levels(name).collect(), special.map(Role::Use));
            SourceFolder { levels, role, subscribed: true, ..SourceFolder::default() }
        };
        match label {
            Label::Junk => folder("Spam", Some(FolderUse::Junk)),
            Label::Trash => folder("Trash", Some(FolderUse::Trash)),
            Label::Inbox => self.below(SourceFolder { subscribed: true, ..SourceFolder::default() }),
            Label::Sent => self.below(folder("Sent", Some(FolderUse::Sent))),
            Label::Drafts => self.below(folder("Drafts", Some(FolderUse::Drafts))),
            Label::Archive => self.below(folder("Archive", Some(FolderUse::Archive))),
            Label::Named(name) => self.below(SourceFolder { role: Some(Role::Ordinary), ..folder(name, None) }),
        }
    }
}

/// Why a file that has only this entry cannot be read.
fn not_mbox(entry: &Entry) -> Option<String> {
    match entry.findings.first()?.cause {
        Cause::NotMail => Some("this is not an mbox file: no From line starts a message".to_owned()),
        cause @ (Cause::Utf16 | Cause::CarriageReturns) => Some(cause.to_string()),
        _ => None,
    }
}

/// `notes` counts the notes of the file by cause.
fn add_finding(file: &str, finding: &Finding, notes: &mut BTreeMap<Cause, u64>, report: &mut Report) {
    let Finding { line, cause, severity, value } = finding;
    if *severity == Severity::Note
        && *notes.entry(*cause).and_modify(|it| *it += 1).or_insert(1) > MBOX_NOTES_PER_CAUSE_MAX
    {
        return;
    }
    let place = format!("{file}, line {line}");
    let text = match cause {
        Cause::Unquoted | Cause::KeptQuoted | Cause::Covered => format!("{cause} (see --dialect)"),
        _ if value.is_empty() => cause.to_string(),
        _ => format!("{cause}: {value}"),
    };
    match severity {
        Severity::Note => report.note(place, text),
        Severity::LeftOut => report.leave_out(place, text),
        Severity::Problem => report.problem(place, text),
    }
}
