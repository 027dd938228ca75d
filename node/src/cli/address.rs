//! `alias …`, and `account rename`, `name`, `forward` and `vacation`.

use super::arguments::{AccountAddressCommand, AliasCommand, MemberCommand, Members, VacationArguments};
use super::exit::{Exit, Failure};
use super::listing;
use super::run::unexpected;
use mail::time::rfc3339;
use mail_api::admin::{AddressChange, AddressCommand, Forwarding, Vacation};
use node_server::admin::{AdminCommand, AdminReply, Client, some_of};
use node_server::terminal::printable::printable;
use node_server::terminal::table;
use node_server::text_file;
use std::io;
use std::path::PathBuf;

pub fn alias(client: &mut Client, command: AliasCommand) -> Result<Exit, Failure> {
    let members = |Members { address, members }, add| AddressCommand::Members { address, members, add };
    let command = match command {
        AliasCommand::Add { address, targets } => AdminCommand::AliasAdd { address, targets },
        AliasCommand::Remove { address } => AdminCommand::AliasRemove { address },
        AliasCommand::Member(MemberCommand::Add(which)) => AdminCommand::Address(members(which, true)),
        AliasCommand::Member(MemberCommand::Remove(which)) => AdminCommand::Address(members(which, false)),
        AliasCommand::Senders { address, senders } => {
            AdminCommand::Address(AddressCommand::Senders { address, senders })
        }
        AliasCommand::List(how) => {
            let take = |reply| if let AdminReply::Aliases(items) = reply { Some(items) } else { None };
            let items = client.list(AdminCommand::AliasList, take, |item| item.address.clone())?;
            let exit = listing::aliases(&items, how);
            for item in items.iter().filter(|item| !how.json && !item.dead_ends.is_empty()) {
                warn(&format!("{} has targets that lead nowhere: {}", item.address, some_of(&item.dead_ends)));
            }
            return exit;
        }
    };
    change(client, command)
}

pub fn account(client: &mut Client, command: AccountAddressCommand) -> Result<Exit, Failure> {
    let command = match command {
        AccountAddressCommand::Rename { address: old, new_address: new } => {
            let note = format!("{old} is now an alias; mail programs must log in as {new}\n");
            change(client, AdminCommand::Address(AddressCommand::Rename { old, new }))?;
            return listing::print(&note);
        }
        AccountAddressCommand::Name { address, name } => AddressCommand::Name { address, name },
        AccountAddressCommand::Forward { address, targets, no_copy, off } => {
            AddressCommand::Forward { address, forward: (!off).then_some(Forwarding { targets, keeps_copy: !no_copy }) }
        }
        AccountAddressCommand::Vacation(arguments) => return vacation(client, arguments),
    };
    change(client, AdminCommand::Address(command))
}

/// Sends a command, and prints what else it has changed.
pub fn change(client: &mut Client, command: AdminCommand) -> Result<Exit, Failure> {
    if let AdminReply::Changed(AddressChange { replaced, updated, warnings }) = client.call(command)? {
        if !replaced.is_empty() {
            // All of them, so that a mistake can be undone.
            listing::print(&format!("replaced: {}\n", replaced.join(" ")))?;
        }
        if !updated.is_empty() {
            listing::print(&format!("also updated: {}\n", some_of(&updated)))?;
        }
        warnings.iter().for_each(|warning| warn(warning));
    }
    Ok(Exit::Done)
}

fn warn(text: &str) {
    eprintln!("mailnode: warning: {}", printable(text));
}

fn vacation(client: &mut Client, arguments: VacationArguments) -> Result<Exit, Failure> {
    let VacationArguments { address, text, file, subject, from, until, off, listing: how } = arguments;
    let (text, from, until) = (file.map(read).transpose()?.or(text), from.map(rfc3339), until.map(rfc3339));
    let account = AdminCommand::AccountShow { address: address.clone() };
    let is_change = [&text, &from, &until, &subject].iter().any(|option| option.is_some());
    let command = match is_change.then_some(Vacation { enabled: true, from, until, subject, text }) {
        None if !off => AddressCommand::VacationShow { address },
        vacation => AddressCommand::VacationSet { address, vacation },
    };
    let AdminReply::Vacation(reply) = client.call(AdminCommand::Address(command))? else { return Err(unexpected()) };
    if reply.enabled
        && let AdminReply::Account(account) = client.call(account)?
        && account.forward.is_some_and(|forward| !forward.keeps_copy)
    {
        warn("no reply is sent while the account is forwarded without a copy");
    }
    if how.json {
        return listing::json(&reply);
    }
    let state = Some(if reply.enabled { "on" } else { "off" }.to_owned());
    let rows = [("vacation", state), ("from", reply.from), ("until", reply.until), ("subject", reply.subject)];
    let rows: Vec<_> = rows.into_iter().filter_map(|(label, value)| Some(vec![label.to_owned(), value?])).collect();
    let text = reply.text.map(|text| format!("\n{}\n", text.trim_end().replace("\r\n", "\n")));
    listing::print(&(table(&rows) + &text.unwrap_or_default()))
}

fn read(path: PathBuf) -> io::Result<String> {
    let text =
        text_file::read(&path).map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", path.display())))?;
    if !text.guessed_lines().is_empty() {
        warn(&format!("{} is not UTF-8 and was read as Windows-1252; check the text", path.display()));
    }
    Ok(text.as_str().to_owned())
}
