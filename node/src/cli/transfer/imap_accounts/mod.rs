//! `import imap-accounts`: the mail of a list of accounts, several at a time. One that fails does not stop the others.

mod list;

use super::imap_server::Endpoint;
use super::mail::ImapAccountsArguments;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use crate::cli::people::import::about;
use indicatif::HumanBytes;
use list::Entry;
use mail_core::units::count;
use migration::{
    ImapServer, ImapSource, ImportLock, Intake, Placements, Report, Stop, Surveyed, Wishes, open_for_import,
    print_line, survey,
};
use node_server::admin::{Client, TransferClient};
use node_server::limits::IMPORT_FAILED_LOGINS_MAX;
use node_server::terminal::printable::printable;
use parking_lot::Mutex;
use serde::Serialize;
use std::path::Path;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::thread;

/// What became of a row.
#[derive(Default, Serialize)]
struct Outcome {
    line: usize,
    address: String,
    /// Why the import did not start, or ended early.
    error: Option<String>,
    /// Of a dry run.
    #[serde(skip_serializing_if = "Option::is_none")]
    folders: Option<Vec<Surveyed>>,
    #[serde(flatten)]
    report: Report,
}

/// What the threads share.
struct Batch<'a> {
    data: &'a Path,
    wishes: Wishes,
    dry_run: bool,
    failed_logins: AtomicUsize,
    has_logged_in: AtomicBool,
}

/// Imports into the node of `data`, and shows a result for each row.
pub fn import(data: &Path, arguments: &ImapAccountsArguments, wishes: Wishes) -> Result<Exit, Failure> {
    let ImapAccountsArguments { file, jobs, options } = arguments;
    let endpoint = Endpoint::new(data, options)?;
    let shared = endpoint.credentials(options)?;
    let entries = list::read(file, &endpoint, shared.as_ref()).map_err(|error| about(file, &error))?;
    // Without a node there is one error, not one for each row.
    Client::connect(data)?;
    let batch =
        Batch { data, wishes, dry_run: options.how.dry_run, failed_logins: 0.into(), has_logged_in: false.into() };
    let outcomes = batch.run(&entries, *jobs);
    let incomplete = outcomes.iter().filter(|it| it.error.is_some() || it.report.problem_count > 0).count();
    if options.how.listing.json {
        json(&outcomes)?;
    } else {
        let lines: String = outcomes.iter().map(|outcome| printable(&outcome.summary()).into_owned() + "\n").collect();
        print(&format!("{lines}accounts: {} done, {incomplete} with problems\n", outcomes.len() - incomplete))?;
    }
    Ok(if incomplete == 0 { Exit::Done } else { Exit::Refused })
}

impl Batch<'_> {
    /// The outcomes in the order of the list.
    fn run(&self, entries: &[Entry], jobs: u8) -> Vec<Outcome> {
        let (next, outcomes) = (AtomicUsize::new(0), Mutex::new(Vec::new()));
        let work = || {
            while let Some(entry) = entries.get(next.fetch_add(1, Relaxed)) {
                let mut outcome = Outcome { line: entry.line, address: entry.address.clone(), ..Outcome::default() };
                outcome.error = self.copy(entry, &mut outcome).err().map(|stop| stop.to_string());
                let mut outcomes = outcomes.lock();
                outcome
                    .report
                    .problem_lines()
                    .lines()
                    .for_each(|line| print_line(&format!("{}: {line}", entry.address)));
                print_line(&format!("[{}/{}] {}", outcomes.len() + 1, entries.len(), outcome.summary()));
                outcomes.push(outcome);
            }
        };
        thread::scope(|scope| (0..jobs).for_each(|_| drop(scope.spawn(work))));
        let mut outcomes = outcomes.into_inner();
        outcomes.sort_by_key(|outcome| outcome.line);
        outcomes
    }

    fn copy(&self, entry: &Entry, outcome: &mut Outcome) -> Result<(), Stop> {
        let server = entry.source.clone().map_err(Stop::Source)?;
        let lock = (!self.dry_run).then(|| ImportLock::take(self.data, &entry.address)).transpose()?;
        let open = if self.dry_run { TransferClient::open } else { open_for_import };
        let mut node = open(self.data, &entry.address)?;
        let mut source = self.log_in(server)?;
        let placements = Placements::read(self.data, &entry.address, &source, self.wishes.below.as_deref());
        if lock.is_none() {
            outcome.folders = Some(survey(&mut source, &mut node, &self.wishes, placements, &mut outcome.report)?);
            return Ok(());
        }
        let intake = Intake::new(node, self.wishes.clone()).with_placements(placements);
        let (report, done) = intake.named(&entry.address).run(&mut source);
        outcome.report = report;
        done
    }

    fn log_in(&self, server: ImapServer) -> Result<ImapSource, Stop> {
        if !self.has_logged_in.load(Relaxed) && self.failed_logins.load(Relaxed) >= IMPORT_FAILED_LOGINS_MAX {
            return Err(Stop::Source(format!("not tried, because the first {IMPORT_FAILED_LOGINS_MAX} logins failed")));
        }
        let source = ImapSource::open(server);
        self.has_logged_in.fetch_or(source.is_ok(), Relaxed);
        self.failed_logins.fetch_add(source.is_err().into(), Relaxed);
        source
    }
}

impl Outcome {
    fn summary(&self) -> String {
        let Outcome { line, address, report, .. } = self;
        match (&self.error, &self.folders) {
            (Some(error), _) if address.is_empty() => format!("line {line}: failed: {error}"),
            (Some(error), _) if report.copied == 0 => format!("{address} (line {line}): failed: {error}"),
            (Some(error), _) => format!("{address} (line {line}): failed after {} copied: {error}", report.copied),
            (None, Some(folders)) => {
                let messages: u64 = folders.iter().map(|folder| folder.messages).sum();
                let bytes = HumanBytes(folders.iter().map(|folder| folder.bytes).sum());
                let folders = count(folders.len(), "folder", "folders");
                format!("{address}: {} ({bytes}) in {folders}", count(messages, "message", "messages"))
            }
            (None, None) => format!("{address}: {}", report.summary()),
        }
    }
}
