//! A mailbox into files that other servers and programs read.

mod calendars;
mod contacts;
mod maildir;
mod mark;
mod mbox;
mod paths;
mod personal;
mod surplus;
#[cfg(test)]
mod tests;

pub use mark::{Occupant, mark};

use super::folder_list::{self, FOLDER_LIST};
use super::progress::Progress;
use super::report::Report;
use super::source::Stop;
use mail_core::units::count;
use node_server::admin::{ClientError, FolderItem, Labels, MessageItem, TransferClient};
use std::io::{self, Write};
use std::path::Path;

/// The form of the files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum ExportFormat {
    /// Dovecot-compatible Maildir, with UIDs
    Maildir,
    /// One file per folder
    Mbox,
}

/// What writes the messages of one folder.
trait FolderWriter {
    /// Whether a message is there from an earlier export; its flags are brought up to date.
    fn has(&mut self, item: &MessageItem, labels: &Labels) -> io::Result<bool>;

    /// Begins a message.
    fn begin(&mut self, item: &MessageItem, labels: &Labels) -> io::Result<()>;

    /// Takes the next bytes of it.
    fn write(&mut self, bytes: &[u8]) -> io::Result<()>;

    /// It is complete.
    fn end(&mut self) -> io::Result<()>;

    /// The files of the folder for which [`Self::has`] was not asked.
    fn surplus(&self) -> Vec<String> {
        Vec::new()
    }

    /// All messages are there.
    fn finish(self: Box<Self>) -> io::Result<()>;
}

/// Writes all folders into a directory that exists. The report is complete also when it ends early.
pub fn export(mut node: TransferClient, directory: &Path, format: ExportFormat) -> (Report, Result<(), Stop>) {
    let mut report = Report::default();
    let done = export_all(&mut node, directory, format, &mut report);
    (report, done)
}

fn export_all(
    node: &mut TransferClient,
    directory: &Path,
    format: ExportFormat,
    report: &mut Report,
) -> Result<(), Stop> {
    let failed = |error: io::Error| Stop::Source(format!("{}: {error}", directory.display()));
    let folders = node.folders()?;
    let mut list = folder_list::read_if_present(std::fs::File::open(directory.join(FOLDER_LIST))).map_err(failed)?;
    let stems = paths::assign(&folders, &list, format);
    list.extend(stems.iter().map(|(name, stem)| (format.path_of(stem), name.clone())));
    folder_list::write(directory, &list).map_err(failed)?;
    if format == ExportFormat::Maildir {
        let subscribed = folders.iter().filter(|folder| folder.subscribed).map(|folder| stems[&folder.name].as_str());
        maildir::write_subscriptions(directory, subscribed).map_err(failed)?;
    }
    let mut progress = Progress::new(folders.iter().map(|folder| folder.messages).sum());
    let mut finished = Vec::new();
    for folder in &folders {
        let stem = &stems[&folder.name];
        let path = format.path_of(stem);
        if !format.shows_name(stem, &folder.name) {
            report.note(&folder.name, format!("written as {path}; `mailnode import` restores the name"));
        }
        let writer: io::Result<Box<dyn FolderWriter>> = match format {
            ExportFormat::Maildir => maildir::Writer::open(directory.join(&path), folder).map(|it| Box::new(it) as _),
            ExportFormat::Mbox => mbox::Writer::open(directory, &path).map(|it| Box::new(it) as _),
        };
        match writer {
            Ok(writer) => {
                let is_finished = export_folder(node, folder, writer, (report, &mut progress))?;
                finished.extend(is_finished.then_some(path));
            }
            Err(error) => report.problem(&folder.name, error.to_string()),
        }
    }
    progress.finish();
    let written = folders.iter().map(|folder| format.path_of(&stems[&folder.name])).collect();
    surplus::folders(directory, &list, &written, report);
    let problems = report.problem_count;
    personal::export(node, directory, report);
    if report.problem_count > problems {
        check_mailbox(node)?;
    }
    if format == ExportFormat::Mbox {
        sync(directory).and_then(|()| mbox::publish(directory, &finished, &list)).map_err(failed)?;
    }
    sync(directory).map_err(failed)
}

/// Makes all files of the directory's file system durable.
fn sync(directory: &Path) -> io::Result<()> {
    Ok(rustix::fs::syncfs(std::fs::File::open(directory)?)?)
}

/// After a failed read: an outage of the whole mailbox stops the export, instead of leaving gaps in it.
fn check_mailbox(node: &mut TransferClient) -> Result<(), ClientError> {
    node.folders().map(drop)
}

/// Whether its writer has finished.
fn export_folder(
    node: &mut TransferClient,
    folder: &FolderItem,
    mut writer: Box<dyn FolderWriter>,
    (report, progress): (&mut Report, &mut Progress),
) -> Result<bool, Stop> {
    let before = report.copied;
    let mut messages = Vec::new();
    node.messages(folder.id, |item, labels| messages.push((item, labels)))?;
    for (item, labels) in &messages {
        match export_message(node, &mut *writer, item, labels)? {
            Ok(true) => {
                report.copied += 1;
                report.bytes += item.size;
            }
            Ok(false) => report.already_there += 1,
            Err(error) => report.problem(format!("{}, UID {}", folder.name, item.uid), error.to_string()),
        }
        progress.advance(1, item.size);
    }
    surplus::messages(&folder.name, writer.surplus(), report);
    let finished = writer.finish();
    if let Err(error) = &finished {
        report.problem(&folder.name, error.to_string());
    }
    progress.line(&format!(
        "{}: {} of {} copied",
        folder.name,
        report.copied - before,
        count(messages.len(), "message", "messages")
    ));
    Ok(finished.is_ok())
}

/// Whether it was written now. A message that the node cannot read is an inner error, so that the others follow.
/// The node checks a message before its first byte, so a later failure is an outage.
fn export_message(
    node: &mut TransferClient,
    writer: &mut dyn FolderWriter,
    item: &MessageItem,
    labels: &Labels,
) -> Result<io::Result<bool>, Stop> {
    match writer.has(item, labels) {
        Ok(false) => {}
        has => return Ok(has.map(|_| false)),
    }
    let mut pieces = Pieces { writer, item, labels, has_begun: false };
    let mut read = node.read(item, &mut pieces);
    if matches!(read, Err(ClientError::Node(_))) && !pieces.has_begun {
        check_mailbox(node)?;
        // An outage may have just ended.
        read = node.read(item, &mut pieces);
    }
    let written = match read {
        Err(ClientError::Node(error)) if !pieces.has_begun => return Ok(Err(io::Error::other(error))),
        read => read?,
    };
    Ok(written.and_then(|()| writer.end()).map(|()| true))
}

/// A message begins with its first bytes: nothing is written of one that the node cannot read.
struct Pieces<'a> {
    writer: &'a mut dyn FolderWriter,
    item: &'a MessageItem,
    labels: &'a Labels,
    has_begun: bool,
}

impl Write for Pieces<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if !std::mem::replace(&mut self.has_begun, true) {
            self.writer.begin(self.item, self.labels)?;
        }
        self.writer.write(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
