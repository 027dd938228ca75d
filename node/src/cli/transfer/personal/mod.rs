//! The imports of scripts, contacts, identities and calendars. They add to an account and never replace what it has.

mod calendars;
mod contacts;
mod identities;
pub(in crate::cli) mod scripts;

use super::mail::ImportCommand;
use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use clap::Subcommand;
use mail_api::admin::{TransferReply, TransferRequest};
use migration::{Report, books};
use node_server::admin::TransferClient;
use node_server::limits::{JMAP_PIECE_BYTES_MAX, PERSONAL_FILE_BYTES_MAX};
use node_server::table_file::encoding_note;
use node_server::text_file::{self, Text};
use serde_json::Value;
use std::io;
use std::path::{Path, PathBuf};

const SIEVE_HELP: &str = "\
A single file is activated. In a directory, the script that .dovecot.sieve links to is activated.
Existing scripts are never replaced or deactivated.

Example:
  mailnode import sieve ann@example.org /var/vmail/example.org/ann";

const CONTACTS_HELP: &str = "\
A directory or zip file can be a Google Takeout, the output of readpst, or any collection of .vcf
files. The directory address-books of an export keeps its books apart.

Examples:
  mailnode import contacts ann@example.org contacts.vcf
  mailnode import contacts ann@example.org takeout-001.zip";

const IDENTITIES_HELP: &str = "\
The fields are those of Roundcube's table: email, name, reply-to, bcc, signature, html_signature
and standard. The account must be allowed to send as each address.

Example:
  mailnode import identities ann@example.org identities.json";

/// `import …`
#[derive(Debug, Subcommand)]
pub enum ImportKind {
    /// Mail.
    #[command(flatten)]
    Mail(ImportCommand),
    /// What else an account has.
    #[command(flatten)]
    Personal(PersonalImport),
    /// Import this host's Postfix and Dovecot: domains, accounts, mail, aliases, routes and keys
    #[command(after_help = super::import_postfix::HELP)]
    Postfix(super::import_postfix::PostfixArguments),
}

/// `import sieve|contacts|identities|calendar|dav`
#[derive(Debug, Subcommand)]
pub enum PersonalImport {
    /// Import Sieve scripts
    #[command(after_help = SIEVE_HELP)]
    Sieve {
        /// Account to import into
        address: String,
        /// Dovecot home directory, directory of .sieve files, or one script
        path: PathBuf,
        /// How the report is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Import contacts from vCard files, or the CSV of Google, Outlook or Thunderbird
    #[command(after_help = CONTACTS_HELP)]
    Contacts {
        /// Account to import into
        address: String,
        /// vCard or CSV file, directory, zip file, or - for standard input
        file: PathBuf,
        /// Code page of a file that is not UTF-8, such as windows-1250 or shift_jis [default: guessed]
        #[arg(long, value_name = "NAME", value_parser = super::encoding::parse)]
        encoding: Option<&'static encoding_rs::Encoding>,
        /// Import into the address book with this name or ID, created if missing
        #[arg(long, value_name = "NAME")]
        address_book: Option<String>,
        /// How the report is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Import sender identities with their signatures
    #[command(after_help = IDENTITIES_HELP)]
    Identities {
        /// Account to import into
        address: String,
        /// JSON lines or a JSON array, or - for standard input
        file: PathBuf,
        /// How the report is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Import events and tasks from .ics files
    Calendar(calendars::CalendarArguments),
    /// Import calendars and address books from a CalDAV or CardDAV server
    Dav(calendars::DavArguments),
}

/// Imports into an account on the node of `data`, and shows the report.
pub fn import(data: &Path, command: PersonalImport) -> Result<Exit, Failure> {
    match command {
        PersonalImport::Sieve { address, path, listing } => {
            run(data, &address, listing, |node, report| scripts::import(node, &path, report))
        }
        PersonalImport::Contacts { address, file, address_book, listing, .. } if books::is_export(&file) => {
            run(data, &address, listing, |node, report| {
                books::import(node, &file, address_book.as_deref(), report).map_err(super::mail::failure)
            })
        }
        PersonalImport::Contacts { address, file, encoding, address_book, listing } => {
            run(data, &address, listing, |node, report| contacts::import(node, &file, encoding, address_book, report))
        }
        PersonalImport::Identities { address, file, listing } => {
            run(data, &address, listing, |node, report| identities::import(node, &file, report))
        }
        PersonalImport::Calendar(from) => {
            run(data, &from.address, from.listing, |node, report| calendars::from_files(node, &from, report))
        }
        PersonalImport::Dav(from) => {
            run(data, &from.address, from.listing, |node, report| calendars::from_server(node, &from, report))
        }
    }
}

/// What was copied is shown also when the import ends early.
fn run(
    data: &Path,
    address: &str,
    listing: Listing,
    importer: impl FnOnce(&mut TransferClient, &mut Report) -> Result<(), Failure>,
) -> Result<Exit, Failure> {
    let mut report = Report::default();
    let done = importer(&mut TransferClient::open(data, address)?, &mut report);
    eprint!("{}", report.problem_lines());
    if done.is_err() && report.copied + report.already_there > 0 {
        eprintln!("mailnode: incomplete after {}; run the command again to resume", report.summary_without_size());
    }
    done?;
    if listing.json {
        json(&report)?;
    } else {
        print(&format!("{}\n", report.summary_without_size()))?;
    }
    Ok(if report.problem_count == 0 { Exit::Done } else { Exit::Refused })
}

/// An empty file is no error: a query for a user without contacts prints nothing.
fn read(file: &Path, report: &mut Report) -> io::Result<Vec<u8>> {
    let bytes = if file == Path::new("-") {
        text_file::bytes(io::stdin(), PERSONAL_FILE_BYTES_MAX)?.to_vec()
    } else {
        crate::cli::flow::sieve::read(file, PERSONAL_FILE_BYTES_MAX)?
    };
    if bytes.trim_ascii().is_empty() {
        report.note(file.display().to_string(), "the file is empty");
    }
    Ok(bytes)
}

fn decode(file: &Path, bytes: &[u8], report: &mut Report) -> io::Result<String> {
    let text = Text::decode(bytes)?;
    if let Some(note) = encoding_note(&text) {
        report.note(file.display().to_string(), note);
    }
    Ok(text.as_str().to_owned())
}

fn invalid(file: &Path, reason: impl std::fmt::Display) -> Failure {
    Failure::Local(io::Error::new(io::ErrorKind::InvalidData, format!("{}: {reason}", file.display())))
}

/// The JMAP response object for one call that succeeded.
fn call(node: &mut TransferClient, method: &str, arguments: Value) -> Result<Value, Failure> {
    let mut arguments = arguments.to_string();
    while arguments.len() > JMAP_PIECE_BYTES_MAX {
        let rest = arguments.split_off(arguments.floor_char_boundary(JMAP_PIECE_BYTES_MAX));
        node.call(&TransferRequest::JmapStart { arguments })?;
        arguments = rest;
    }
    let request = TransferRequest::Jmap { method: method.to_owned(), arguments };
    let response = match node.call(&request)? {
        TransferReply::Jmap(text) => serde_json::from_str(&text).map_err(io::Error::from)?,
        _ => Value::Null,
    };
    match &response["methodResponses"][0] {
        answer if answer[0] == method => Ok(response),
        answer => Err(io::Error::other(format!("{method} failed: {}; run the command again", answer[1])).into()),
    }
}
