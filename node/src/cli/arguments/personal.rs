//! Imports of what a user has besides mail.

use super::{ImportCommand, Listing};
use clap::Subcommand;
use std::path::PathBuf;

const SIEVE_HELP: &str = "\
A single file is activated. In a directory, the script that .dovecot.sieve links to is activated.
Existing scripts are never replaced or deactivated.

Example:
  mailnode import sieve ann@example.org /var/vmail/example.org/ann";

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
    /// Everything else.
    #[command(flatten)]
    Personal(PersonalImport),
}

/// `import sieve|contacts|identities`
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
    /// Import contacts from a vCard file, or the CSV of Google or Outlook
    #[command(after_help = "Example:\n  mailnode import contacts ann@example.org contacts.vcf")]
    Contacts {
        /// Account to import into
        address: String,
        /// vCard or CSV file, or - for standard input
        file: PathBuf,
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
}
