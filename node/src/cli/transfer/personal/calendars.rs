//! `import calendar` and `import dav`.

use super::super::{encoding, imap_server, mail};
use super::{Failure, Report, TransferClient};
use crate::cli::arguments::Listing;
use crate::cli::people::import::about;
use crate::cli::people::password;
use clap::Args;
use encoding_rs::Encoding;
use migration::{CalendarFiles, import_server};
use node_server::http_client::Login;
use node_server::terminal::Destructive;
use node_server::text_file;
use std::io;
use std::path::PathBuf;
use url::Url;
use zeroize::Zeroizing;

const FILES_HELP: &str = "\
One file goes into the default calendar. In a directory or an archive, each file goes into the
calendar that it names. No mail is sent, and no event is replaced, so the command can be repeated.

Examples:
  mailnode import calendar ann@example.org holidays.ics --calendar Holidays
  mailnode import calendar ann@example.org ann@example.org.ical.zip";

const SERVER_HELP: &str = "\
Copies all of the user's calendars and address books, or the one that the URL names. The source
server is not modified, and no mail is sent. The password is read from a prompt, standard input or
a file, and sent to no other host. Run the command again to import what has been added since.

Example:
  mailnode import dav ann@example.org cloud.example.net --user ann";

/// `import calendar …`
#[derive(Debug, Args)]
#[command(after_help = FILES_HELP)]
pub struct CalendarArguments {
    /// Account to import into
    pub address: String,
    /// An .ics file, a directory, a zip file, or - for standard input
    path: PathBuf,
    /// Import everything into the calendar with this name or ID, created if missing
    #[arg(long, value_name = "NAME")]
    calendar: Option<String>,
    /// Code page of a file that is not UTF-8, such as windows-1250 or shift_jis [default: guessed]
    #[arg(long, value_name = "NAME", value_parser = encoding::parse)]
    encoding: Option<&'static Encoding>,
    /// How the report is shown
    #[command(flatten)]
    pub listing: Listing,
}

/// `import dav …`
#[derive(Debug, Args)]
#[command(after_help = SERVER_HELP)]
pub struct DavArguments {
    /// Account to import into
    pub address: String,
    /// Host name or URL of the source server; with http://, the password and data are sent in cleartext
    url: String,
    /// User name on the source server
    #[arg(long)]
    user: String,
    /// Read the password from the first line of this file
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// Trust only this server certificate (PEM)
    #[arg(long, value_name = "FILE")]
    trust_certificate: Option<PathBuf>,
    /// Do not verify the server certificate
    #[arg(long, conflicts_with = "trust_certificate", add = Destructive)]
    insecure: bool,
    /// How the report is shown
    #[command(flatten)]
    pub listing: Listing,
}

pub fn from_files(node: &mut TransferClient, from: &CalendarArguments, report: &mut Report) -> Result<(), Failure> {
    let decode = |bytes: Zeroizing<Vec<u8>>| encoding::convert(bytes, from.encoding);
    let (address, calendar) = (from.address.as_str(), from.calendar.as_deref());
    CalendarFiles { node, address, calendar, decode: &decode, report }.import(&from.path).map_err(mail::failure)
}

pub fn from_server(node: &mut TransferClient, from: &DavArguments, report: &mut Report) -> Result<(), Failure> {
    let url = server_url(&from.url)?;
    let certificate = imap_server::certificate(from.trust_certificate.as_deref(), from.insecure)?;
    let password = Zeroizing::new(match &from.password_file {
        Some(file) => text_file::secret(file).map_err(|error| about(file, &error))?,
        None => password::existing(&format!("Password for {} at {}: ", from.user, url.host_str().unwrap_or_default()))?,
    });
    let login = Login::new(url, &from.user, &password, certificate.config().map_err(io::Error::other)?)?;
    import_server(node, &login, report).map_err(mail::failure)
}

/// The errors do not repeat the text, which may have a password.
fn server_url(text: &str) -> io::Result<Url> {
    let url = if text.contains("://") { Url::parse(text) } else { Url::parse(&format!("https://{text}")) };
    let invalid = |reason: &str| io::Error::new(io::ErrorKind::InvalidInput, reason);
    let url = url.ok().filter(|url| matches!(url.scheme(), "https" | "http"));
    let url = url.ok_or_else(|| invalid("expected a host name, or a URL that begins with https://"))?;
    if !url.username().is_empty() || url.password().is_some() {
        return Err(invalid("the URL must have no user and no password; use --user and --password-file"));
    }
    Ok(url)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_has_tls_unless_its_url_says_otherwise() {
        let parse = |text| server_url(text).map(String::from).map_err(|error| error.to_string());
        assert_eq!(parse("old.example.org:8443/dav").unwrap(), "https://old.example.org:8443/dav");
        assert_eq!(parse("http://old.example.org").unwrap(), "http://old.example.org/");
        assert!(parse("ftp://old.example.org").is_err());
        assert!(!parse("https://ann:hush@old.example.org").unwrap_err().contains("hush"));
    }
}
