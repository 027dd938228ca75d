//! `sieve`: errors of a script, and what it does with a message. Needs no running node.

use super::sieve_global::{GLOBAL_HELP, GlobalCommand};
use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::print;
use crate::cli::people::import::about;
use chrono::Local;
use clap::{Args, Subcommand};
use node_server::limits::SIEVE_MESSAGE_BYTES_MAX;
use node_server::text_file;
use protocols_base::address::Address;
use protocols_base::mime::{addresses, fields};
use protocols_imap::limits::managesieve::SCRIPT_BYTES_MAX;
use protocols_sieve::limits::sieve::REDIRECTS_DEFAULT;
use protocols_sieve::{Account, Library, Occasion, Script, compile_new, run};
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

/// `sieve …`
#[derive(Debug, Subcommand)]
pub enum SieveCommand {
    /// Check a script for errors
    #[command(
        after_help = "The exit code is 1 when the script has errors.\nExample:\n  mailnode sieve check rules.sieve"
    )]
    Check {
        /// Script file
        script: PathBuf,
        /// The limit of redirects
        #[command(flatten)]
        limit: RedirectLimit,
    },
    /// Trace a script against a message without storing or sending anything
    #[command(
        after_help = "Assumes that every mailbox exists, no message is a duplicate,\nand there are no contacts or annotations.\n\
        Included scripts are read from the script's directory, as NAME or NAME.sieve.\nExample:\n  mailnode sieve test rules.sieve message.eml --from ann@example.net"
    )]
    Test {
        /// Script file
        script: PathBuf,
        /// Message file (RFC 5322)
        message: PathBuf,
        /// Envelope sender, or "" for a bounce [default: the first address in From]
        #[arg(long)]
        from: Option<String>,
        /// Envelope recipient and owner of the script [default: the first address in To]
        #[arg(long)]
        to: Option<String>,
        /// The limit of redirects
        #[command(flatten)]
        limit: RedirectLimit,
    },
    /// Show the last runtime error of each of an account's scripts; affected messages went to the inbox
    Errors {
        /// Account address
        address: String,
        /// How they are shown
        #[command(flatten)]
        listing: Listing,
    },
    /// The scripts of an account
    #[command(flatten)]
    User(crate::cli::people::leaver::UserScriptCommand),
    /// Manage global scripts, which apply to all accounts
    #[command(subcommand, after_help = GLOBAL_HELP)]
    Global(GlobalCommand),
}

/// Replaces the setting in commands that run without a node.
#[derive(Clone, Copy, Debug, Args)]
pub struct RedirectLimit {
    /// Assume this value of the setting sieve-redirects
    #[arg(long, value_name = "N", default_value_t = REDIRECTS_DEFAULT)]
    redirects: usize,
}

/// Shows the errors and warnings of a script.
pub(in crate::cli) fn check(script: &Path, limit: RedirectLimit) -> Exit {
    match read_script(script, limit) {
        Ok(Ok(_)) => print("The script has no errors.\n").unwrap_or_else(Failure::tell),
        Ok(Err(exit)) => exit,
        Err(failure) => failure.tell(),
    }
}

/// Prints the warnings of a script to standard error.
pub(in crate::cli) fn warn(path: &Path, warnings: &[String]) {
    for warning in warnings {
        tell(&format!("warning: {}, {warning}", path.display()), Exit::Done);
    }
}

/// Compiles the script of a file, and shows its errors or warnings.
fn read_script(path: &Path, limit: RedirectLimit) -> Result<Result<Script, Exit>, Failure> {
    let source = read_source(path, SCRIPT_BYTES_MAX as u64)?;
    let compiled = compile_new(&source, limit.redirects).inspect(|script| warn(path, &script.warnings()));
    Ok(compiled.map_err(|errors| {
        for error in errors {
            tell(&format!("{}, {error}", path.display()), Exit::Refused);
        }
        Exit::Refused
    }))
}

/// Shows what a script does with a message.
pub(in crate::cli) fn test(
    script: &Path,
    message: &Path,
    from: Option<String>,
    to: Option<String>,
    limit: RedirectLimit,
) -> Result<Exit, Failure> {
    let folder = script.parent().map(Path::to_owned).unwrap_or_default();
    let script = match read_script(script, limit)? {
        Ok(script) => script,
        Err(exit) => return Ok(exit),
    };
    let message = read(message, SIEVE_MESSAGE_BYTES_MAX)?;
    let sender = match from.as_deref() {
        Some("" | "<>") => None,
        Some(from) => Some(parse(from)?),
        None => first_address(&message, "From"),
    };
    let recipient = match to {
        Some(to) => parse(&to)?,
        None => first_address(&message, "To").ok_or_else(|| wrong("the message has no recipient; use --to ADDRESS"))?,
    };
    let now = Local::now();
    let occasion = Occasion {
        sender,
        recipient: recipient.clone(),
        owner: recipient.clone(),
        mailbox: "INBOX".to_owned(),
        now: now.timestamp(),
        zone_minutes: i16::try_from(now.offset().local_minus_utc() / 60).unwrap_or_default(),
        hostname: recipient.domain().to_owned(),
        id: "test".to_owned(),
    };
    let size = message.len() as u64;
    let mut account = Files { folder, owner: recipient, redirects_max: limit.redirects };
    let outcome = run(&script, &occasion, (&mut &*message, size), &mut account)?;
    let mut text = String::new();
    for note in &outcome.notes {
        text.push_str(&format!("{note}\n"));
    }
    if outcome.actions.is_empty() {
        text.push_str("=> discard\n");
    }
    for action in &outcome.actions {
        text.push_str(&format!("=> {action}\n"));
    }
    print(&text)?;
    Ok(outcome.error.map_or(Exit::Done, |error| tell(&error.to_string(), Exit::Refused)))
}

fn first_address(message: &[u8], name: &str) -> Option<Address> {
    let field = fields(message).find(|field| field.is(name))?;
    let all = addresses(field.value);
    all.iter().filter_map(|address| address.address()).find_map(|address| Address::parse(&address).ok())
}

fn parse(address: &str) -> Result<Address, Failure> {
    Address::parse(address).map_err(|error| wrong(&format!("{address}: {error}")))
}

fn wrong(text: &str) -> Failure {
    Failure::Local(io::Error::new(io::ErrorKind::InvalidInput, text.to_owned()))
}

/// Reads a script as `import sieve` does, so that it means the same. UTF-8 with usual line ends stays as it is.
pub(in crate::cli) fn read_source(path: &Path, bytes_max: u64) -> io::Result<Vec<u8>> {
    let bytes = read(path, bytes_max)?;
    let text = text_file::Text::decode(&bytes).map_err(|error| about(path, &error))?;
    warn(path, node_server::table_file::encoding_note(&text).as_slice());
    let is_usual = str::from_utf8(&bytes).is_ok_and(|source| source.lines().eq(text.as_str().lines()));
    Ok(if is_usual { bytes } else { text.as_str().as_bytes().to_vec() })
}

/// Reads a file of a bounded size; errors name it.
pub(in crate::cli) fn read(path: &Path, bytes_max: u64) -> io::Result<Vec<u8>> {
    let bytes = File::open(path).and_then(|file| text_file::file_bytes(file, bytes_max));
    Ok(bytes.map_err(|error| about(path, &error))?.to_vec())
}

/// The account of a script that is a file.
struct Files {
    folder: PathBuf,
    owner: Address,
    redirects_max: usize,
}

impl Account for Files {
    fn has_mailbox(&mut self, _: &str) -> io::Result<bool> {
        Ok(true)
    }

    fn has_mailbox_id(&mut self, _: &str) -> io::Result<bool> {
        Ok(true)
    }

    fn has_special_use(&mut self, _: Option<&str>, _: &str) -> io::Result<bool> {
        Ok(true)
    }

    fn owns(&mut self, address: &Address) -> io::Result<bool> {
        Ok(*address == self.owner)
    }

    fn is_group(&mut self, _: &Address) -> io::Result<bool> {
        Ok(false)
    }

    fn is_duplicate(&mut self, _: &[u8; 32], _: u64) -> io::Result<bool> {
        Ok(false)
    }

    fn metadata(&mut self, _: Option<&str>, _: &str) -> io::Result<Option<String>> {
        Ok(None)
    }

    fn contacts(&mut self) -> io::Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn redirects_max(&self) -> usize {
        self.redirects_max
    }

    fn script(&mut self, _: Library, name: &str) -> io::Result<Option<Vec<u8>>> {
        // The name is no path.
        if name.contains(['/', '\\']) || name.starts_with('.') {
            return Ok(None);
        }
        for name in [name.to_owned(), format!("{name}.sieve")] {
            let path = self.folder.join(name);
            if path.is_file() {
                return read_source(&path, SCRIPT_BYTES_MAX as u64).map(Some);
            }
        }
        Ok(None)
    }
}
