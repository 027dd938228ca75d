//! `domain export` and `domain import`.

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use crate::cli::people::import::about;
use clap::Subcommand;
use migration::Report;
use migration::domain::{self, DomainFile};
use node_server::admin::Client;
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::terminal::Destructive;
use node_server::text_file;
use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

const EXPORT_HELP: &str = "\
The file is JSON. It has aliases, lists, groups, forwardings, quotas, shares, masked addresses and
vacation replies, and the domain's tenant, cap, catch-all and alias domains. What it lacks is named.
`account export` has the accounts, and `export` their mail, contacts and calendars.

Example:
  mailnode domain export example.org example.org.json";

const IMPORT_HELP: &str = "\
Import the accounts, their mail, contacts and calendars first. What is set differently here is kept
and named, so the command can be repeated. An account that is disabled in the file is disabled, and
none is enabled. A group, a tenant or a share with anyone is refused if it would include others here.

Example:
  mailnode domain import example.org.json";

/// `domain export|import`
#[derive(Debug, Subcommand)]
pub enum DomainFileCommand {
    /// Write a domain's lists, groups, forwardings, quotas and shares to a file
    #[command(after_help = EXPORT_HELP)]
    Export {
        /// Domain name
        name: String,
        /// Output file
        file: PathBuf,
        /// Overwrite an existing file
        #[arg(long, add = Destructive)]
        force: bool,
    },
    /// Apply a file of `domain export`
    #[command(after_help = IMPORT_HELP)]
    Import {
        /// File of `domain export`
        file: PathBuf,
        /// How the report is shown
        #[command(flatten)]
        listing: Listing,
    },
}

pub fn run(client: &mut Client, command: DomainFileCommand) -> Result<Exit, Failure> {
    match command {
        DomainFileCommand::Export { name, file, force } => export(client, name, &file, force),
        DomainFileCommand::Import { file, listing } => import(client, &file, listing),
    }
}

/// Reads all before it opens the file, so a node that fails leaves an earlier file as it is.
fn export(client: &mut Client, name: String, path: &Path, force: bool) -> Result<Exit, Failure> {
    let file = domain::export(client, name)?;
    let text = serde_json::to_string_pretty(&file).map_err(io::Error::from)? + "\n";
    let write = |mut out: File| out.write_all(text.as_bytes()).and_then(|()| out.sync_all());
    crate::cli::people::export::open(path, force).and_then(write).map_err(|error| about(path, &error))?;

    let mut report = Report::default();
    file.report_left_out(&mut report);
    eprint!("{}", report.problem_lines());
    print(&format!("{}\n", file.summary()))?;
    Ok(Exit::Done)
}

fn import(client: &mut Client, path: &Path, how: Listing) -> Result<Exit, Failure> {
    let bytes = File::open(path).and_then(|file| text_file::file_bytes(file, IMPORT_FILE_BYTES_MAX));
    let file = bytes.and_then(|bytes| DomainFile::parse(&bytes).map_err(io::Error::other));
    let file = file.map_err(|error| about(path, &error))?;

    let mut report = Report::default();
    let done = domain::import(client, &file, &mut report);
    eprint!("{}", report.problem_lines());
    if done.is_err() {
        eprintln!("mailnode: incomplete after {}; run the command again to resume", report.summary_without_size());
    }
    done?;

    if how.json {
        json(&report)?;
    } else {
        print(&format!("{}\n", report.summary_without_size()))?;
    }
    Ok(if report.problem_count == 0 { Exit::Done } else { Exit::Refused })
}
