//! `sieve global …`

use super::arguments::{GlobalCommand, Listing};
use super::exit::{Exit, Failure};
use super::listing::{json, print, print_raw};
use super::run::{done, unexpected};
use super::sieve::read;
use mail::scripts::global::GLOBAL_SCRIPT_BYTES_MAX;
use node_server::admin::{AdminCommand, AdminReply, Client};
use std::collections::BTreeMap;
use std::io;

pub fn run(client: &mut Client, command: GlobalCommand) -> Result<Exit, Failure> {
    match command {
        GlobalCommand::Set { name, script } => {
            let text = String::from_utf8(read(&script, GLOBAL_SCRIPT_BYTES_MAX as u64)?).map_err(io::Error::other)?;
            done(client, AdminCommand::SieveSet { name, text: Some(text) })
        }
        GlobalCommand::Remove { name } => done(client, AdminCommand::SieveSet { name, text: None }),
        GlobalCommand::List(Listing { json: true }) => json(&scripts(client)?),
        GlobalCommand::List(_) => print(&scripts(client)?.into_keys().map(|name| name + "\n").collect::<String>()),
        GlobalCommand::Show { name } => match scripts(client)?.remove(&name) {
            Some(text) => print_raw(&text),
            None => Err(Failure::Local(io::Error::new(io::ErrorKind::NotFound, format!("{name}: no such script")))),
        },
    }
}

fn scripts(client: &mut Client) -> Result<BTreeMap<String, String>, Failure> {
    match client.call(AdminCommand::SieveList)? {
        AdminReply::Scripts(scripts) => Ok(scripts),
        _ => Err(unexpected()),
    }
}
