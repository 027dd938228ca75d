//! Arguments of `undelete`.

use super::{Consent, Listing};
use crate::cli::time::parse_time;
use clap::Args;

pub(super) const HELP: &str = "\
Messages return to their folders with their flags, under new UIDs.
A removed account is created again, with a new password.

Examples:
  mailnode undelete ann@example.org --list
  mailnode undelete ann@example.org --folder INBOX --since 2h
  mailnode undelete ann@example.org --purge
  mailnode undelete --retention 30d";

/// `undelete …`
#[derive(Debug, Args)]
pub struct UndeleteArguments {
    /// Address of an existing or removed account
    #[arg(required_unless_present_any = ["retention", "list"])]
    pub address: Option<String>,
    /// Only mail from this folder and its subfolders
    #[arg(long)]
    pub folder: Option<String>,
    /// Only mail deleted since then: 2h, 3d, 2027-01-31 or RFC 3339
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub since: Option<u64>,
    /// Only this message from --list; can be repeated
    #[arg(long)]
    pub id: Vec<String>,
    /// List the mail instead of restoring it; without ADDRESS, the removed accounts
    #[arg(long, conflicts_with = "purge")]
    pub list: bool,
    /// Erase the mail for good instead of restoring it
    #[arg(long)]
    pub purge: bool,
    /// Use the mail of this removed account, which had the address before
    #[arg(long, value_name = "ID")]
    pub removed: Option<u64>,
    /// Restore a removed account under another address
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["list", "purge"])]
    pub into: Option<String>,
    /// Show or set how long deleted mail is kept; 0 is off [default: 14d]
    #[arg(long, value_name = "TIME", value_parser = parse_retention)]
    #[arg(conflicts_with_all = ["address", "folder", "since", "id", "list", "purge", "removed", "into"])]
    pub retention: Option<Option<u64>>,
    /// Confirmation
    #[command(flatten)]
    pub consent: Consent,
    /// How the result is shown
    #[command(flatten)]
    pub listing: Listing,
}

fn parse_retention(text: &str) -> Result<u64, String> {
    mail::units::seconds(text).ok_or_else(|| "expected a time such as 14d or 12h, or 0".to_owned())
}
