//! Carries out a command against a running node and shows what came back.

use super::arguments::{
    AccountCommand, Command, DomainCommand, ImportKind, Listing, PasswordSource, ReportsCommand, SieveCommand,
};
use super::exit::{Exit, Failure};
use super::{
    access, address, consent, export, group, identity, import, listing, mail, members, password, queue, quota,
    sieve_global, status, waiting,
};
use ::mail::auth::passwords::strength::{self, Weak};
use ::mail::directory::login_name;
use mail_api::admin::AddressCommand;
use node_server::admin::{AdminCommand, AdminReply, Client, ClientError, some_of};
use std::io::{self, IsTerminal};
use std::path::Path;
use std::time::Duration;

/// How often `status --watch` asks.
const WATCH_INTERVAL: Duration = Duration::from_secs(2);

/// Runs one command against the node of `data`.
pub fn run(data: &Path, command: Command) -> Result<Exit, Failure> {
    match command {
        // Files are read before the node is asked: it does not wait long for a silent client.
        Command::Account(AccountCommand::Import { file, format, dry_run, listing }) => {
            return import::run(data, &file, format, dry_run, listing);
        }
        Command::Account(AccountCommand::Export { file, format, force }) => {
            return export::run(&mut Client::connect(data)?, file.as_deref(), format, force);
        }
        Command::Import(ImportKind::Mail(command)) => return mail::import(data, command),
        Command::Import(ImportKind::Personal(command)) => return super::personal::import(data, command),
        Command::Auth(command) => return super::auth::run(data, command),
        Command::Settings(command) => return super::settings::run(data, command),
        Command::Spam(command) => return super::spam::run(data, command),
        Command::Export(arguments) => return mail::export(data, arguments),
        Command::Backup(command) => return super::backup::run(data, command),
        Command::Restore(arguments) => return super::restore::run(data, arguments),
        _ => {}
    }
    let mut client = Client::connect(data)?;
    match command {
        Command::Domain(command) => domain(&mut client, command),
        Command::Dns { domain, check, listing: how } => identity::dns(&mut client, domain, check, how),
        Command::Account(command) => account(&mut client, command),
        Command::Group(command) => group::run(&mut client, command),
        Command::Quota(command) => quota::run(&mut client, command),
        Command::Undelete(arguments) => super::undelete::run(&mut client, &arguments),
        Command::Session(command) => access::session(&mut client, command),
        Command::AppPassword(command) => access::app_password(&mut client, command),
        Command::Passkey(command) => access::passkey(&mut client, command),
        Command::SecondFactor(command) => access::second_factor(&mut client, command),
        Command::Alias(command) => address::alias(&mut client, command),
        Command::CatchAll { domain, target, off: _ } => {
            address::change(&mut client, AdminCommand::CatchAll { domain, target })
        }
        Command::Status { listing: how, watch: false, jobs } => status(&mut client, how, jobs),
        Command::Status { listing: how, watch: true, .. } => watch(data, how),
        Command::Verify(how) => super::verify::run(&mut client, how),
        Command::Certificate(command) => super::certificate::run(&mut client, command),
        Command::Alert(command) => super::alert::run(&mut client, command),
        Command::ApiToken(command) => super::roles::api_token(&mut client, command),
        Command::Audit(arguments) => super::roles::audit(&mut client, &arguments),
        Command::Token(command) => members::token(&mut client, command),
        Command::Node(command) => members::node(&mut client, command),
        Command::Shard(command) => members::shard(&mut client, command),
        Command::Trace { about, listing: how } => trace(&mut client, about, how),
        Command::Sieve(SieveCommand::Global(command)) => sieve_global::run(&mut client, command),
        Command::Sieve(SieveCommand::Errors { address, listing: how }) => sieve_errors(&mut client, address, how),
        Command::Queue(command) => queue::run(&mut client, command),
        Command::Reports(ReportsCommand::List { domain, listing: how }) => reports(&mut client, domain, how),
        // These are carried out before.
        Command::Import(_)
        | Command::Auth(_)
        | Command::Settings(_)
        | Command::Spam(_)
        | Command::Export(_)
        | Command::Backup(_)
        | Command::Restore(_)
        | Command::Setup(_)
        | Command::Doctor(_)
        | Command::PamHelper(_)
        | Command::Completions { .. }
        | Command::Cluster(_)
        | Command::Sieve(_) => Ok(Exit::Done),
    }
}

fn status(client: &mut Client, how: Listing, lists_jobs: bool) -> Result<Exit, Failure> {
    match client.call(AdminCommand::Status)? {
        AdminReply::Status(report) if lists_jobs => status::show_jobs(&report.jobs, how),
        AdminReply::Status(report) => status::show(&report, how),
        _ => Err(unexpected()),
    }
}

fn trace(client: &mut Client, about: String, how: Listing) -> Result<Exit, Failure> {
    match client.call(AdminCommand::Trace { about })? {
        AdminReply::Trace(report) => listing::trace(&report, how),
        _ => Err(unexpected()),
    }
}

fn sieve_errors(client: &mut Client, address: String, how: Listing) -> Result<Exit, Failure> {
    match client.call(AdminCommand::SieveFailures { address })? {
        AdminReply::SieveFailures(failures) => listing::sieve_failures(&failures, how),
        _ => Err(unexpected()),
    }
}

fn reports(client: &mut Client, domain: Option<String>, how: Listing) -> Result<Exit, Failure> {
    match client.call(AdminCommand::ReportList { domain })? {
        AdminReply::Reports(reports) => listing::reports(&reports, how),
        _ => Err(unexpected()),
    }
}

/// Shows it until it is interrupted; a node that does not answer is asked again.
#[expect(clippy::disallowed_methods, reason = "an interval that a person asked for, on a thread of its own")]
fn watch(data: &Path, how: Listing) -> Result<Exit, Failure> {
    loop {
        if !how.json && io::stdout().is_terminal() {
            // Erases the screen and goes to its upper left corner (ECMA-48).
            listing::print_raw("\x1b[2J\x1b[H")?;
        }
        let shown = Client::connect(data).map_err(Failure::from).and_then(|mut client| status(&mut client, how, false));
        match shown {
            Ok(_) => {}
            Err(Failure::Local(error)) => return Err(Failure::Local(error)),
            Err(failure) => drop(failure.tell()),
        }
        std::thread::sleep(WATCH_INTERVAL);
    }
}

fn domain(client: &mut Client, command: DomainCommand) -> Result<Exit, Failure> {
    match command {
        DomainCommand::Add { name } => done(client, AdminCommand::DomainAdd { name }),
        DomainCommand::Remove { name } => done(client, AdminCommand::DomainRemove { name }),
        DomainCommand::Alias { domain, target, off: _ } => {
            address::change(client, AdminCommand::Address(AddressCommand::DomainAlias { domain, target }))
        }
        DomainCommand::Dkim(command) => identity::dkim(client, command),
        DomainCommand::List(how) => {
            let take = |reply| if let AdminReply::Domains(items) = reply { Some(items) } else { None };
            let items = client.list(AdminCommand::DomainList, take, |item| item.name.clone())?;
            listing::domains(&items, how)
        }
    }
}

fn account(client: &mut Client, command: AccountCommand) -> Result<Exit, Failure> {
    match command {
        AccountCommand::Add { address, password, admin } => {
            let password = given(&address, &password)?;
            let weakness = weakness(&address, password.as_deref());
            with_password(client, AdminCommand::AccountAdd { address, password, admin }, weakness)
        }
        AccountCommand::Password { address, password } => {
            let password = given(&address, &password)?;
            let weakness = weakness(&address, password.as_deref());
            with_password(client, AdminCommand::AccountPassword { address, password }, weakness)
        }
        AccountCommand::Role(arguments) => super::roles::set(client, arguments),
        AccountCommand::PasswordLink(arguments) => super::password_link::run(client, arguments),
        AccountCommand::Access { address, valid } => {
            let AdminReply::Password(password) =
                client.call(AdminCommand::AccountAccess { address, valid_seconds: valid })?
            else {
                return Err(unexpected());
            };
            // Alone on its line, for scripts.
            listing::print(&format!("{password}\n"))
        }
        // They are carried out before this is called.
        AccountCommand::Import { .. } | AccountCommand::Export { .. } => Ok(Exit::Done),
        AccountCommand::Disable { address } => done(client, AdminCommand::AccountEnable { address, enabled: false }),
        AccountCommand::Enable { address } => {
            address::change(client, AdminCommand::AccountEnable { address, enabled: true })
        }
        AccountCommand::Share { address, off } => done(client, AdminCommand::AccountShare { address, shared: !off }),
        AccountCommand::Remove { address, consent, wait } => {
            consent::ask(consent, &format!("{address} and all its mail will be removed."))?;
            remove_account(client, address, wait)
        }
        AccountCommand::Show { address, listing } => super::send_as::show_account(client, address, listing),
        AccountCommand::Address(command) => address::account(client, command),
        AccountCommand::SendAs(command) => super::send_as::run(client, command),
        AccountCommand::FromCheck { mode, listing } => super::send_as::from_check(client, mode, listing),
        AccountCommand::List(how) => {
            let take = |reply| if let AdminReply::Accounts(items) = reply { Some(items) } else { None };
            let items = client.list(AdminCommand::AccountList, take, |item| item.address.clone())?;
            listing::accounts(&items, how)
        }
    }
}

fn remove_account(client: &mut Client, address: String, wait: bool) -> Result<Exit, Failure> {
    let AdminReply::Removed(removed) = client.call(AdminCommand::AccountRemove { address })? else {
        return Err(unexpected());
    };
    if !removed.aliases.is_empty() {
        listing::print(&format!("also removed aliases: {}\n", some_of(&removed.aliases)))?;
    }
    if !removed.still_there.is_empty() {
        listing::print(&format!("still referenced by: {}\n", some_of(&removed.still_there)))?;
    }
    if wait { waiting::for_mail(client, &removed) } else { Ok(Exit::Done) }
}

pub(super) fn done(client: &mut Client, command: AdminCommand) -> Result<Exit, Failure> {
    client.call(command)?;
    Ok(Exit::Done)
}

fn with_password(client: &mut Client, command: AdminCommand, weakness: Option<Weak>) -> Result<Exit, Failure> {
    if let AdminReply::Password(password) = client.call(command)? {
        println!("password: {password}");
    }
    if let Some(weak) = weakness {
        eprintln!("mailnode: warning: weak password accepted ({weak})");
    }
    Ok(Exit::Done)
}

/// The rules that bind users who choose their own password are only advice for the administrator.
pub(super) fn weakness(address: &str, password: Option<&str>) -> Option<Weak> {
    strength::check(&login_name(address), password?).err()
}

/// The password that was given; `None` lets the node make one.
pub(super) fn given(address: &str, source: &PasswordSource) -> io::Result<Option<String>> {
    if source.generate {
        Ok(None)
    } else if source.password_stdin {
        password::from_standard_input().map(Some)
    } else {
        password::from_terminal(address)
    }
}

pub(super) fn unexpected() -> Failure {
    Failure::Client(ClientError::Broken(io::Error::other("unexpected reply from the node")))
}
