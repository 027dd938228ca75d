//! `account password-link`.

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::run::done;
use crate::cli::time::parse_validity;
use clap::Args;
use mail_api::admin::command;
use node_server::admin::Client;
use node_server::terminal::Destructive;

/// Creates or revokes a link.
#[derive(Debug, Args)]
#[command(after_help = "The current password works until the link is used.\n\
    Using it removes the app passwords, passkeys and API tokens. A second factor stays on.\n\
    A new link or a new password revokes the account's previous link.\n\
    Example:\n  mailnode account password-link ann@example.org --valid 3d")]
pub struct PasswordLinkArguments {
    /// Account address
    pub address: String,
    /// Link lifetime, such as 30m, 1h or 2d
    #[arg(long, value_name = "TIME", default_value = "1d", value_parser = parse_validity)]
    pub valid: u64,
    /// Keep the app passwords, passkeys and API tokens when the link is used
    #[arg(long)]
    pub keep_credentials: bool,
    /// Revoke the account's link instead
    #[arg(long, conflicts_with_all = ["valid", "keep_credentials", "json"], add = Destructive)]
    pub revoke: bool,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}

pub fn run(client: &mut Client, arguments: PasswordLinkArguments) -> Result<Exit, Failure> {
    let PasswordLinkArguments { address, valid, keep_credentials, revoke, listing: how } = arguments;
    if revoke {
        return done(client, command::LinkRevoke { address });
    }
    let link = client.call(command::LinkCreate { address, valid_seconds: valid, keep_credentials })?;
    if how.json {
        return listing::json(&link);
    }
    eprintln!("Anyone with this link can set the password, once, until {}:", link.expires);
    // Alone on standard output, for scripts.
    listing::print(&format!("{}\n", link.url))
}
