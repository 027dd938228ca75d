//! The arguments of `account password-link`.

use super::Listing;
use super::cluster::parse_validity;
use clap::Args;

/// Creates or revokes a link.
#[derive(Debug, Args)]
#[command(after_help = "The current password works until the link is used. A second factor stays on.\n\
    A new link or a new password revokes the account's previous link.\n\
    Example:\n  mailnode account password-link ann@example.org --valid 3d")]
pub struct PasswordLinkArguments {
    /// Account address
    pub address: String,
    /// Link lifetime, such as 30m, 1h or 2d
    #[arg(long, value_name = "TIME", default_value = "1d", value_parser = parse_validity)]
    pub valid: u64,
    /// Revoke the account's link instead
    #[arg(long, conflicts_with_all = ["valid", "json"])]
    pub revoke: bool,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}
