//! `import` and `export`: opens both sides, has the mail copied and shows the report.

use super::arguments::{ExportArguments, ImapArguments, ImportCommand, ImportOptions, Listing, PlaceOptions};
use super::exit::{Exit, Failure};
use super::import::about;
use super::listing::{json, print};
use super::password;
use crate::admin::TransferClient;
use crate::limits::IMPORT_LINE_BYTES_MAX;
use crate::migration::{
    Certificate, ImapServer, ImapSource, Intake, MaildirSource, MboxSource, Report, Source, Stop, Tls, Trust, Wishes,
    survey,
};
use crate::terminal::table;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

/// The ports of IMAP (RFC 9051 section 2.1, RFC 8314 section 3.2).
const IMAP_PORT: u16 = 143;
const IMAPS_PORT: u16 = 993;

/// Copies mail into a mailbox of the node of `data`.
pub fn import(data: &Path, command: ImportCommand) -> Result<Exit, Failure> {
    match command {
        ImportCommand::Maildir { address, directory, place, how } => {
            copy(data, &address, &mut MaildirSource::open(&directory).map_err(failure)?, wishes(place), how)
        }
        ImportCommand::Mbox { address, file, folder, how } => copy(
            data,
            &address,
            &mut MboxSource::open(&file, folder.as_deref()).map_err(failure)?,
            Wishes::default(),
            how,
        ),
        ImportCommand::Imap(arguments) => {
            let server = server(&arguments)?;
            let mut source = ImapSource::open(server).map_err(failure)?;
            copy(data, &arguments.address, &mut source, wishes(arguments.place), arguments.how)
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
    let folders = survey(source, &mut node, &wishes, &mut report).map_err(failure)?;
    eprint!("{}", report.problem_lines());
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

fn server(arguments: &ImapArguments) -> Result<ImapServer, Failure> {
    let (host, port) = host_and_port(&arguments.server, arguments.tls)?;
    let tls = arguments.tls.unwrap_or(if port == IMAP_PORT { Tls::Starttls } else { Tls::Implicit });
    let certificate = match &arguments.trust_certificate {
        Some(file) => Certificate::These(certificates(file)?),
        None if arguments.insecure => Certificate::Any,
        None => Certificate::Known,
    };
    let password = match &arguments.password_file {
        Some(file) => first_line(file).map_err(|error| about(file, &error))?,
        None => password::existing(&format!("Password for {} at {host}: ", arguments.user))?,
    };
    Ok(ImapServer { host, port, trust: Trust { tls, certificate }, user: arguments.user.clone(), password })
}

/// `host`, `host:port`, `[address]:port` or an IPv6 address alone.
fn host_and_port(text: &str, tls: Option<Tls>) -> io::Result<(String, u16)> {
    let usual = if matches!(tls, Some(Tls::Starttls | Tls::None)) { IMAP_PORT } else { IMAPS_PORT };
    let (host, port) = match text.rsplit_once(':') {
        Some((host, port)) if !host.contains(':') || host.ends_with(']') => (host, port.parse().ok()),
        _ => (text, Some(usual)),
    };
    let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
    let wrong = || io::Error::new(io::ErrorKind::InvalidInput, format!("{text}: expected HOST or HOST:PORT"));
    port.filter(|_| !host.is_empty()).map(|port| (host, port)).ok_or_else(wrong)
}

fn certificates(file: &Path) -> io::Result<Vec<CertificateDer<'static>>> {
    let found = CertificateDer::pem_file_iter(file).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let found = found.map_err(|error| about(file, &io::Error::other(error)))?;
    if found.is_empty() { Err(about(file, &io::Error::other("no certificate found"))) } else { Ok(found) }
}

fn first_line(file: &Path) -> io::Result<String> {
    let mut line = String::new();
    BufReader::new(File::open(file)?.take(IMPORT_LINE_BYTES_MAX as u64)).read_line(&mut line)?;
    Ok(line.trim_end_matches(['\r', '\n']).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_are_named_with_or_without_port() {
        let parse = |text: &str, tls| host_and_port(text, tls).ok();
        let found = |host: &str, port| Some((host.to_owned(), port));
        assert_eq!(parse("old.example.org", None), found("old.example.org", 993));
        assert_eq!(parse("old.example.org", Some(Tls::Starttls)), found("old.example.org", 143));
        assert_eq!(parse("127.0.0.1:10143", None), found("127.0.0.1", 10_143));
        assert_eq!(parse("[::1]:143", None), found("::1", 143));
        assert_eq!(parse("2001:db8::1", None), found("2001:db8::1", 993));
        assert_eq!((parse("host:x", None), parse(":143", None)), (None, None));
    }
}
