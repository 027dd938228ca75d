//! `account password-link`.

use super::arguments::PasswordLinkArguments;
use super::exit::{Exit, Failure};
use super::listing;
use super::run::{done, unexpected};
use mail_api::password_link::LinkCommand;
use node_server::admin::{AdminCommand, AdminReply, Client};

pub fn run(client: &mut Client, arguments: PasswordLinkArguments) -> Result<Exit, Failure> {
    let PasswordLinkArguments { address, valid, revoke, listing: how } = arguments;
    if revoke {
        return done(client, AdminCommand::PasswordLink(LinkCommand::Revoke { address }));
    }
    let command = AdminCommand::PasswordLink(LinkCommand::Create { address, valid_seconds: valid });
    let AdminReply::PasswordLink(link) = client.call(command)? else { return Err(unexpected()) };
    if how.json {
        return listing::json(&link);
    }
    eprintln!("Anyone with this link can set the password, once, until {}:", link.expires);
    // Alone on standard output, for scripts.
    listing::print(&format!("{}\n", link.url))
}
