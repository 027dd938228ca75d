//! `import` and `export`: opens both sides, has the mail copied and shows the report.

use super::arguments::{ExportArguments, ImportCommand, ImportOptions, Listing, PlaceOptions};
use super::exit::{Exit, Failure};
use super::imap_accounts;
use super::imap_server::Endpoint;
use super::listing::{json, print};
use crate::migration::{
    Credentials, ImapSource, Intake, MaildirSource, MboxSource, Report, Source, Stop, Wishes, survey,
};
use node_server::admin::TransferClient;
use node_server::terminal::table;
use std::io;
use std::path::Path;

/// Copies mail into a mailbox of the node of `data`.
pub fn import(data: &Path, command: ImportCommand) -> Result<Exit, Failure> {
    match command {
        ImportCommand::Maildir { address, directory, place, how } => {
            copy(data, &address, &mut MaildirSource::open(&directory).map_err(failure)?, wishes(place), how)
        }
        ImportCommand::Mbox { address, path, folder, dialect, how } => copy(
            data,
            &address,
            &mut MboxSource::open(&path, folder, dialect).map_err(failure)?,
            Wishes::default(),
            how,
        ),
        ImportCommand::Imap(arguments) => {
            let (endpoint, options) = (Endpoint::new(&arguments.options)?, arguments.options);
            let credentials = match endpoint.credentials(&options)? {
                Some(credentials) => credentials,
                None => Credentials::Password(endpoint.ask_password(&arguments.user)?),
            };
            let mut source = ImapSource::open(endpoint.for_user(&arguments.user, credentials)).map_err(failure)?;
            copy(data, &arguments.address, &mut source, wishes(options.place), options.how)
        }
        ImportCommand::ImapAccounts(arguments) => {
            imap_accounts::import(data, &arguments, wishes(arguments.options.place.clone()))
        }
    }
}

/// Copies a mailbox of the node of `data` into files.
pub fn export(data: &Path, arguments: ExportArguments) -> Result<Exit, Failure> {
    let node = TransferClient::open(data, &arguments.address)?;
    let (report, done) = crate::migration::export(node, &arguments.directory, arguments.format);
    show(&report, done, arguments.listing)
}

fn wishes(place: PlaceOptions) -> Wishes {
    Wishes { keep_uids: place.keep_uids, below: place.below }
}

fn copy(
    data: &Path,
    address: &str,
    source: &mut dyn Source,
    wishes: Wishes,
    how: ImportOptions,
) -> Result<Exit, Failure> {
    let mut node = TransferClient::open(data, address)?;
    if !how.dry_run {
        let (report, done) = Intake::new(node, wishes).run(source);
        return show(&report, done, how.listing);
    }
    let mut report = Report::default();
    let folders = survey(source, &mut node, &wishes, &mut report);
    eprint!("{}", report.problem_lines());
    let folders = folders.map_err(failure)?;
    if how.listing.json {
        json(&folders)?;
    } else {
        let titles = ["FOLDER", "MESSAGES", "BYTES"].map(str::to_owned).to_vec();
        let rows = folders.iter().map(|it| vec![it.folder.clone(), it.messages.to_string(), it.bytes.to_string()]);
        print(&table(&std::iter::once(titles).chain(rows).collect::<Vec<_>>()))?;
    }
    Ok(if report.problem_count == 0 { Exit::Done } else { Exit::Refused })
}

/// Shows what was copied, also when it ended early.
fn show(report: &Report, done: Result<(), Stop>, how: Listing) -> Result<Exit, Failure> {
    eprint!("{}", report.problem_lines());
    if how.json {
        json(report)?;
    } else {
        print(&format!("{}\n", report.summary()))?;
    }
    if let Err(stop) = done {
        if report.copied + report.already_there > 0 {
            eprintln!("mailnode: incomplete; run the command again to resume");
        }
        return Err(failure(stop));
    }
    Ok(if report.problem_count == 0 { Exit::Done } else { Exit::Refused })
}

fn failure(stop: Stop) -> Failure {
    match stop {
        Stop::Node(error) => Failure::Client(error),
        Stop::Source(reason) => Failure::Local(io::Error::other(reason)),
    }
}
