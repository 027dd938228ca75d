//! Carries out a command against a running node and shows what came back.

use super::arguments::{Command, Listing, PasswordSource, ReportsCommand};
use super::exit::{Exit, Failure};
use super::flow::sieve::SieveCommand;
use super::flow::{queue, sieve_global};
use super::hosting::identity;
use super::listing;
use super::operation::{members, status};
use super::people::account::AccountCommand;
use super::people::{access, address, export, group, import, password, quota};
use super::transfer::mail;
use super::transfer::personal::ImportKind;
use mail_api::admin::{self, command};
use mail_core::directory::login_name;
use mail_logins::auth::passwords::strength::{self, Weak};
use node_server::admin::{Client, ClientError};
use std::io::{self, IsTerminal};
use std::path::Path;
use std::time::Duration;

/// How often `status --watch` asks.
const WATCH_INTERVAL: Duration = Duration::from_secs(2);

/// Runs one command against the node of `data`.
pub fn run(data: &Path, command: Command) -> Result<Exit, Failure> {
    match command {
        // Files are read before the node is asked: it does not wait long for a silent client.
        Command::Account(AccountCommand::Import { file, format, encoding, without_passwords, dry_run, listing }) => {
            return import::run(data, &file, format, encoding, without_passwords, dry_run, listing);
        }
        Command::Account(AccountCommand::Export { file, format, domains, force }) => {
            return export::run(&mut Client::connect(data)?, file.as_deref(), format, domains, force);
        }
        Command::Account(AccountCommand::Leave(arguments)) => return super::people::leaver::leave(data, arguments),
        Command::Import(ImportKind::Postfix(arguments)) => {
            return super::transfer::import_postfix::run(data, &arguments);
        }
        Command::Import(ImportKind::Mail(command)) => return mail::import(data, command),
        Command::Import(ImportKind::Personal(command)) => return super::transfer::personal::import(data, command),
        Command::Auth(command) => return super::people::auth::run(data, command),
        Command::Settings(command) => return super::settings::run(data, command),
        Command::Spam(command) => return super::flow::spam::run(data, command),
        Command::Export(arguments) => return mail::export(data, arguments),
        Command::Backup(command) => return super::operation::backup::run(data, command),
        Command::Restore(arguments) => return super::operation::restore::run(data, arguments),
        _ => {}
    }
    let mut client = Client::connect(data)?;
    match command {
        Command::Domain(command) => super::hosting::domain::run(&mut client, command),
        Command::Dns { domain, check, listing: how } => identity::dns(&mut client, domain, check, how),
        Command::Account(command) => super::people::account::run(&mut client, command),
        Command::Group(command) => group::run(&mut client, command),
        Command::Calendar(command) => super::people::calendar::run(&mut client, command),
        Command::Quota(command) => quota::run(&mut client, command),
        Command::Undelete(arguments) => super::people::undelete::run(data, &mut client, &arguments),
        Command::Session(command) => access::session(&mut client, command),
        Command::AppPassword(command) => access::app_password(&mut client, command),
        Command::Passkey(command) => access::passkey(&mut client, command),
        Command::SecondFactor(command) => access::second_factor(&mut client, command),
        Command::Alias(command) => address::alias(&mut client, command),
        Command::CatchAll { domain, target, off: _ } => {
            address::change(&mut client, command::CatchAll { domain, target })
        }
        Command::Status { listing: how, watch: false, jobs } => status(&mut client, how, jobs),
        Command::Status { listing: how, watch: true, .. } => watch(data, how),
        Command::Summary(how) => super::operation::summary::run(&mut client, how),
        Command::Verify(how) => super::operation::verify::run(&mut client, how),
        Command::Certificate(command) => super::hosting::certificate::run(&mut client, command),
        Command::Alert(command) => super::operation::alert::run(&mut client, command),
        Command::ApiToken(command) => super::people::roles::api_token(&mut client, command),
        Command::Audit(arguments) => super::people::roles::audit(&mut client, &arguments),
        Command::Token(command) => members::token(&mut client, command),
        Command::Node(command) => members::node(&mut client, command),
        Command::Shard(command) => members::shard(&mut client, command),
        Command::Trace { about, listing: how } => listing::trace(&client.call(command::Trace { about })?, how),
        Command::Sieve(SieveCommand::User(command)) => super::people::leaver::scripts(&mut client, command),
        Command::Sieve(SieveCommand::Global(command)) => sieve_global::run(&mut client, command),
        Command::Sieve(SieveCommand::Errors { address, listing: how }) => {
            listing::sieve_failures(&client.call(command::SieveFailures { address })?, how)
        }
        Command::Queue(command) => queue::run(&mut client, command),
        Command::Route(command) => super::flow::route::run(&mut client, command),
        Command::Reports(ReportsCommand::List { domain, listing: how }) => {
            listing::reports(&client.call(command::ReportList { domain })?, how)
        }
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
        | Command::Sendmail(_)
        | Command::Completions { .. }
        | Command::ManPages { .. }
        | Command::Cluster(_)
        | Command::Sieve(_) => Ok(Exit::Done),
    }
}

fn status(client: &mut Client, how: Listing, lists_jobs: bool) -> Result<Exit, Failure> {
    let report = client.call(command::Status)?;
    if lists_jobs { status::show_jobs(&report.jobs, how) } else { status::show(&report, how) }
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

/// On a connection of its own: the node closes one that is idle while a secret is typed or a pipe is read.
pub(super) fn call<C: admin::Command>(data: &Path, command: C) -> Result<C::Reply, Failure> {
    Ok(Client::connect(data)?.call(command)?)
}

pub(super) fn done(client: &mut Client, command: impl admin::Command) -> Result<Exit, Failure> {
    client.call(command)?;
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
