//! `import` and `export`: opens both sides, has the mail copied and shows the report.

use super::imap_accounts;
use super::imap_server::Endpoint;
use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use clap::{Args, Subcommand};
use mail_api::admin::command;
use migration::{
    Credentials, ExportFormat, ImapSource, ImportLock, Intake, MaildirSource, MboxDialect, MboxSource, Placements,
    Report, Source, Stop, Tls, Wishes, open_for_import, survey,
};
use node_server::admin::TransferClient;
use node_server::limits::IMPORT_JOBS_MAX;
use node_server::terminal::{Destructive, table};
use std::io;
use std::path::{Path, PathBuf};

const MAILDIR_HELP: &str = "\
Reads Maildir++ and Dovecot layouts, including flags, keywords, dates and subscriptions.
Messages may be compressed with gzip, bzip2, lz4 or zstd.
Run it as a user who can read both the Maildir and the node's data directory.
Run it again to import mail that has arrived since. What was deleted here stays deleted.

Examples:
  mailnode import maildir ann@example.org /var/vmail/example.org/ann/Maildir --dry-run
  mailnode import maildir ann@example.org /var/vmail/example.org/ann/Maildir";

const IMAP_HELP: &str = "\
The source server is not modified. The password is read from a prompt, standard input or a file.
Shared folders and those of other users are left out unless --include names them.
Run the command again to import mail that has arrived since. What was deleted here stays deleted.

Examples:
  mailnode import imap ann@example.org imap.example.net --user ann
  mailnode import imap ann@example.org old.example.org --user ann --master-user admin
  mailnode import imap ann@example.org imap.example.net --user ann@example.org --token-file token";

const IMAP_ACCOUNTS_HELP: &str = "\
The list is CSV with a header line. Columns: address (the account here), user (the name on the
source server, if it differs), and password or token_file unless an option gives one for all.
An account that fails does not stop the others. Run the command again to resume.

Examples:
  mailnode import imap-accounts list.csv old.example.org --master-user admin --password-file secret
  mailnode import imap-accounts list.csv outlook.office365.com --token-file token --jobs 8";

pub const EXPORT_HELP: &str = "\
A Maildir export keeps flags, keywords, dates, UIDs and subscriptions.
Scripts, contacts, identities, calendars and masked addresses are written to mailnode-personal/.
A directory takes the mail of one account only: use a new one, or that of its last export.
Running a Maildir export again adds new mail and updates flags, but removes nothing: deleted mail
stays, and moved mail is there twice. Existing mbox files are not updated.
For an exact copy, use an empty directory.

Example:
  mailnode export ann@example.org ann-mail";

const MBOX_HELP: &str = "\
Reads a Thunderbird profile, an Apple Mail export, a Dovecot mail directory, or a Google Takeout or
Zimbra archive with all its folders. Gmail labels become folders.
Convert an Outlook PST with readpst (package pst-utils) first.

Examples:
  mailnode import mbox ann@example.org Lists.mbox --folder Lists
  mailnode import mbox ann@example.org takeout-001.zip --dry-run
  mailnode import mbox ann@example.org .thunderbird/x7k2p9qd.default-release
  mkdir ann && readpst -r -D -o ann ann.pst && mailnode import mbox ann@example.org ann";

/// `import …`
#[derive(Debug, Subcommand)]
pub enum ImportCommand {
    /// Import a Maildir with all its folders
    #[command(after_help = MAILDIR_HELP)]
    Maildir {
        /// Account to import into
        address: String,
        /// The Maildir, or the home directory that contains it
        directory: PathBuf,
        /// Where it goes
        #[command(flatten)]
        place: PlaceOptions,
        /// What is done with it
        #[command(flatten)]
        how: ImportOptions,
    },
    /// Import mbox files: one, a directory or an archive
    #[command(after_help = MBOX_HELP)]
    Mbox {
        /// Account to import into
        address: String,
        /// An mbox file, a directory, or a zip, tar or gzip file
        path: PathBuf,
        /// Destination of a single file [default: INBOX], or parent of several folders
        #[arg(long, value_name = "NAME")]
        folder: Option<String>,
        /// How the files mark the end of a message [default: detected]
        #[arg(long)]
        dialect: Option<MboxDialect>,
        /// What is done with it
        #[command(flatten)]
        how: ImportOptions,
    },
    /// Import all folders of an account on an IMAP server
    #[command(after_help = IMAP_HELP)]
    Imap(ImapArguments),
    /// Import the mail of a list of accounts from an IMAP server
    #[command(after_help = IMAP_ACCOUNTS_HELP)]
    ImapAccounts(ImapAccountsArguments),
}

/// `import imap …`
#[derive(Debug, Args)]
pub struct ImapArguments {
    /// Account to import into
    pub address: String,
    /// User name on the source server
    #[arg(long)]
    pub user: String,
    /// The server and the rest
    #[command(flatten)]
    pub options: ImapOptions,
}

/// `import imap-accounts …`
#[derive(Debug, Args)]
pub struct ImapAccountsArguments {
    /// List of accounts (CSV)
    pub file: PathBuf,
    /// Accounts to import at a time
    #[arg(long, value_name = "N", default_value_t = 4)]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=IMPORT_JOBS_MAX))]
    pub jobs: u8,
    /// The server and the rest
    #[command(flatten)]
    pub options: ImapOptions,
}

/// What both imports from an IMAP server take.
#[derive(Debug, Args)]
pub struct ImapOptions {
    /// Source IMAP server
    #[arg(value_name = "HOST[:PORT]")]
    pub server: String,
    /// Read the password from the first line of this file
    #[arg(long, value_name = "FILE")]
    pub password_file: Option<PathBuf>,
    /// Log in with the password of this user, who may open the mailboxes of others
    #[arg(long, value_name = "NAME")]
    pub master_user: Option<String>,
    /// Log in with the OAuth access token in this file, which is read again for each connection
    #[arg(long, value_name = "FILE", conflicts_with_all = ["password_file", "master_user"])]
    pub token_file: Option<PathBuf>,
    /// TLS mode [default: starttls for port 143, otherwise implicit]
    #[arg(long)]
    pub tls: Option<Tls>,
    /// Trust only this server certificate (PEM)
    #[arg(long, value_name = "FILE")]
    pub trust_certificate: Option<PathBuf>,
    /// Do not verify the server certificate
    #[arg(long, conflicts_with = "trust_certificate", add = Destructive)]
    pub insecure: bool,
    /// Leave out this folder of the source server and its subfolders (repeatable)
    #[arg(long, value_name = "FOLDER")]
    pub exclude: Vec<String>,
    /// Also copy this shared or other user's folder and its subfolders (repeatable)
    #[arg(long, value_name = "FOLDER")]
    pub include: Vec<String>,
    /// Where it goes
    #[command(flatten)]
    pub place: PlaceOptions,
    /// What is done with it
    #[command(flatten)]
    pub how: ImportOptions,
}

/// Where several folders go.
#[derive(Clone, Debug, Args)]
pub struct PlaceOptions {
    /// Keep UIDs and UIDVALIDITY, so that mail clients do not download everything again
    #[arg(long)]
    pub keep_uids: bool,
    /// Import all folders under this parent folder
    #[arg(long, value_name = "FOLDER")]
    pub below: Option<String>,
}

/// What every import knows.
#[derive(Clone, Copy, Debug, Args)]
pub struct ImportOptions {
    /// List the source's folders with their message counts and sizes, without importing
    #[arg(long)]
    pub dry_run: bool,
    /// Also bring what was deleted or unflagged here, or moved at the source, since an earlier import
    #[arg(long)]
    pub again: bool,
    /// How the report is shown
    #[command(flatten)]
    pub listing: Listing,
}

/// `export …`
#[derive(Debug, Args)]
pub struct ExportArguments {
    /// Account to export
    pub address: String,
    /// Output directory, created if missing
    pub directory: PathBuf,
    /// Output format
    #[arg(long, default_value = "maildir")]
    pub format: ExportFormat,
    /// How the report is shown
    #[command(flatten)]
    pub listing: Listing,
}

/// Copies mail into a mailbox of the node of `data`.
pub fn import(data: &Path, command: ImportCommand) -> Result<Exit, Failure> {
    match command {
        ImportCommand::Maildir { address, directory, place, how } => {
            copy(data, &address, &mut MaildirSource::open(&directory).map_err(failure)?, None, wishes(place, how), how)
        }
        ImportCommand::Mbox { address, path, folder, dialect, how } => copy(
            data,
            &address,
            &mut MboxSource::open(&path, folder, dialect).map_err(failure)?,
            Some(path.as_path()),
            Wishes { again: how.again, ..Wishes::default() },
            how,
        ),
        ImportCommand::Imap(arguments) => {
            let (endpoint, options) = (Endpoint::new(data, &arguments.options)?, arguments.options);
            let credentials = match endpoint.credentials(&options)? {
                Some(credentials) => credentials,
                None => Credentials::Password(endpoint.ask_password(&arguments.user)?),
            };
            let mut source = ImapSource::open(endpoint.for_user(&arguments.user, credentials)).map_err(failure)?;
            copy(data, &arguments.address, &mut source, None, wishes(options.place, options.how), options.how)
        }
        ImportCommand::ImapAccounts(arguments) => {
            imap_accounts::import(data, &arguments, wishes(arguments.options.place.clone(), arguments.options.how))
        }
    }
}

/// Copies a mailbox of the node of `data` into files.
pub fn export(data: &Path, arguments: ExportArguments) -> Result<Exit, Failure> {
    let account = crate::cli::run::call(data, command::AccountShow { address: arguments.address })?;
    let _lock = super::export_directory::claim(data, &arguments.directory, &account)?;
    let node = TransferClient::open(data, &account.item.address)?;
    let (report, done) = migration::export(node, &arguments.directory, arguments.format);
    let exit = show(&report, done, arguments.listing);
    if report.surplus > 0 {
        crate::cli::people::address::warn(&format!(
            "files of mail that the mailbox no longer has in that place were kept: {}; \
             for an exact copy, export into an empty directory",
            report.surplus
        ));
    }
    exit
}

fn wishes(place: PlaceOptions, how: ImportOptions) -> Wishes {
    Wishes { keep_uids: place.keep_uids, below: place.below, again: how.again }
}

/// `mbox` is the path of the source, if that is an mbox store.
fn copy(
    data: &Path,
    address: &str,
    source: &mut dyn Source,
    mbox: Option<&Path>,
    wishes: Wishes,
    how: ImportOptions,
) -> Result<Exit, Failure> {
    let mut address = address.to_owned();
    crate::cli::people::import::complete(data, vec![&mut address])?;
    let lock = (!how.dry_run).then(|| ImportLock::take(data, &address)).transpose().map_err(failure)?;
    let open = if how.dry_run { TransferClient::open } else { open_for_import };
    let mut node = open(data, &address)?;
    let placements = Placements::read(data, &address, source, wishes.below.as_deref());
    if lock.is_some() {
        let mut intake = Intake::new(node, wishes).with_placements(placements);
        if let Some(path) = mbox {
            intake = intake.following_growth(path);
        }
        let (report, done) = intake.run(source);
        return show(&report, done, how.listing);
    }
    let mut report = Report::default();
    let folders = survey(source, &mut node, &wishes, placements, &mut report);
    eprint!("{}", report.problem_lines());
    let folders = folders.map_err(failure)?;
    if how.listing.json {
        json(&folders)?;
    } else {
        let titles = ["FOLDER", "MESSAGES", "BYTES"].map(str::to_owned).to_vec();
        let rows = folders
            .iter()
            .map(|it| vec![it.folder.clone(), it.messages.to_string(), crate::cli::listing::bytes(it.bytes)]);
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
        if report.copied + report.already_there + report.unconfirmed > 0 {
            eprintln!("mailnode: incomplete; run the command again to resume");
        }
        return Err(failure(stop));
    }
    Ok(if report.problem_count == 0 { Exit::Done } else { Exit::Refused })
}

pub(in crate::cli) fn failure(stop: Stop) -> Failure {
    match stop {
        Stop::Node(error) => Failure::Client(error),
        Stop::Source(reason) => Failure::Local(io::Error::other(reason)),
    }
}
