//! `session`, `app-password`, `passkey` and `second-factor`.

use super::arguments::{AppPasswordCommand, Listing, PasskeyCommand, SecondFactorCommand, SessionCommand};
use super::exit::{Exit, Failure};
use super::listing;
use super::run::{done, unexpected};
use node_server::admin::{AccessChange, AccessItem, AdminCommand, AdminReply, Client};

pub fn session(client: &mut Client, command: SessionCommand) -> Result<Exit, Failure> {
    match command {
        SessionCommand::List { address, listing: how } => list(client, address, "session", how),
        SessionCommand::Revoke { address, id, all: _ } => {
            let change = id.map_or(AccessChange::EndSessions, |id| AccessChange::Remove { id });
            done(client, AdminCommand::Access { address, change })
        }
    }
}

pub fn app_password(client: &mut Client, command: AppPasswordCommand) -> Result<Exit, Failure> {
    match command {
        AppPasswordCommand::Add { address, name, protocols } => {
            let change = AccessChange::AddAppPassword { name, protocols };
            let AdminReply::Password(password) = client.call(AdminCommand::Access { address, change })? else {
                return Err(unexpected());
            };
            // Alone on its line, for scripts.
            listing::print(&format!("{password}\n"))
        }
        AppPasswordCommand::List { address, listing: how } => list(client, address, "app-password", how),
        AppPasswordCommand::Remove { address, id, all: _ } => {
            let ids = match id {
                Some(id) => vec![id],
                None => items(client, address.clone(), "app-password")?.iter().map(|item| item.id).collect(),
            };
            for id in ids {
                client.call(AdminCommand::Access { address: address.clone(), change: AccessChange::Remove { id } })?;
            }
            Ok(Exit::Done)
        }
    }
}

pub fn passkey(client: &mut Client, command: PasskeyCommand) -> Result<Exit, Failure> {
    match command {
        PasskeyCommand::List { address, listing: how } => list(client, address, "passkey", how),
        PasskeyCommand::Remove { address, id } => {
            done(client, AdminCommand::Access { address, change: AccessChange::RemovePasskey { id } })
        }
    }
}

pub fn second_factor(client: &mut Client, command: SecondFactorCommand) -> Result<Exit, Failure> {
    let address = match command {
        SecondFactorCommand::On { address } => address,
        SecondFactorCommand::Off { address } => {
            return done(client, AdminCommand::Access { address, change: AccessChange::RemoveSecondFactor });
        }
    };
    let change = AccessChange::SetSecondFactor;
    let AdminReply::SecondFactor(factor) = client.call(AdminCommand::Access { address, change })? else {
        return Err(unexpected());
    };
    let codes = factor.recovery_codes.join("\n  ");
    listing::print(&format!(
        "URI for the authenticator app:\n  {}\n\
         secret for manual entry:\n  {}\n\
         recovery codes (single use):\n  {codes}\n",
        factor.uri, factor.secret
    ))
}

fn list(client: &mut Client, address: String, kind: &str, how: Listing) -> Result<Exit, Failure> {
    listing::accesses(&items(client, address, kind)?, how)
}

fn items(client: &mut Client, address: String, kind: &str) -> Result<Vec<AccessItem>, Failure> {
    let change = if kind == "passkey" { AccessChange::ListPasskeys } else { AccessChange::List };
    let AdminReply::Accesses(mut items) = client.call(AdminCommand::Access { address, change })? else {
        return Err(unexpected());
    };
    items.retain(|item: &AccessItem| item.kind == kind);
    Ok(items)
}
