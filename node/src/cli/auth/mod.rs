//! `auth …`: configures, tests and synchronises login sources.

mod ldap;
mod oidc;
mod output;
mod pam;

use super::arguments::Listing;
use super::arguments::auth::{AuthCommand as Typed, CommonFlags, SourceKind};
use super::exit::{Exit, Failure, tell};
use super::listing::{json, print};
use super::run::unexpected;
use super::{address, consent, password, waiting};
use mail_api::admin::{AuthCommand, AuthReply, LoginOutcome, Source, SourceChange, SourceItem, SourceOptions, SyncJob};
use node_server::admin::{AdminCommand, AdminReply, Client};
use std::io::{self, IsTerminal};
use std::path::Path;

pub fn run(data: &Path, command: Typed) -> Result<Exit, Failure> {
    let change = |command| address::change(&mut Client::connect(data)?, AdminCommand::Auth(command));
    match command {
        Typed::Add(kind) => store(data, *kind, true),
        Typed::Set(kind) => store(data, *kind, false),
        Typed::List(how) => output::sources(&list(data)?, how),
        Typed::Show { name, listing } => output::source(&show(data, name)?, listing),
        Typed::Remove { name, consent } => {
            consent::ask(consent, &format!("Nobody will be able to log in through {name}. Accounts and mail stay."))?;
            change(AuthCommand::Remove(name))
        }
        Typed::Test { address, password_stdin, listing } => test(data, address, password_stdin, listing),
        Typed::Sync { name, dry_run, force, listing } => sync(data, name, dry_run, force, listing),
        Typed::Link { address, subject } => change(AuthCommand::Link { address, subject }),
        Typed::Unlink { address, source } => change(AuthCommand::Unlink { address, source }),
    }
}

/// Connects each time: the node does not wait while a secret is typed.
fn call(data: &Path, command: AuthCommand) -> Result<AuthReply, Failure> {
    let reply = Client::connect(data)?.call(AdminCommand::Auth(command))?;
    if let AdminReply::Auth(reply) = reply { Ok(reply) } else { Err(unexpected()) }
}

fn list(data: &Path) -> Result<Vec<SourceItem>, Failure> {
    if let AuthReply::Sources(items) = call(data, AuthCommand::List)? { Ok(items) } else { Err(unexpected()) }
}

fn show(data: &Path, name: String) -> Result<SourceItem, Failure> {
    if let AuthReply::Source(item) = call(data, AuthCommand::Show(name))? { Ok(*item) } else { Err(unexpected()) }
}

fn store(data: &Path, kind: SourceKind, is_new: bool) -> Result<Exit, Failure> {
    let blank = blank(&kind);
    let mut source = if is_new { blank } else { show(data, blank.name)?.source };
    let CommonFlags { no_probe, listing, .. } = apply(kind, &mut source)?;
    let change = Box::new(SourceChange { source: source.clone(), probe: !no_probe });
    match call(data, if is_new { AuthCommand::Add(change) } else { AuthCommand::Set(change) })? {
        AuthReply::Stored(stored) if listing.json => json(&stored),
        AuthReply::Stored(stored) => print(&output::stored(&source, &stored)),
        _ => Err(unexpected()),
    }
}

/// A source with the given name and all defaults.
fn blank(kind: &SourceKind) -> Source {
    let (common, options) = match kind {
        SourceKind::Pam(flags) => (&flags.common, SourceOptions::Pam(Default::default())),
        SourceKind::Ldap(flags) => (&flags.common, SourceOptions::Ldap(Box::default())),
        SourceKind::Oidc(flags) => (&flags.common, SourceOptions::Oidc(Box::default())),
    };
    Source {
        name: common.name.as_deref().unwrap_or(options.kind()).to_owned(),
        domains: Vec::new(),
        adopt: false,
        sync_interval_seconds: None,
        outage_grace_seconds: 0,
        timeout_seconds: None,
        options,
    }
}

fn apply(kind: SourceKind, source: &mut Source) -> io::Result<CommonFlags> {
    let common = match (kind, &mut source.options) {
        (SourceKind::Pam(flags), SourceOptions::Pam(options)) => pam::apply(flags.own, options).and(Ok(flags.common)),
        (SourceKind::Ldap(flags), SourceOptions::Ldap(options)) => {
            ldap::apply(flags.own, options).and(Ok(flags.common))
        }
        (SourceKind::Oidc(flags), SourceOptions::Oidc(options)) => {
            oidc::apply(flags.own, options).and(Ok(flags.common))
        }
        (_, options) => Err(io::Error::other(format!("{} is of the kind {}", source.name, options.kind()))),
    }?;
    if !common.domains.is_empty() {
        source.domains.clone_from(&common.domains);
    }
    source.adopt = common.adopt.unwrap_or(source.adopt);
    source.sync_interval_seconds = common.sync_interval.or(source.sync_interval_seconds);
    source.outage_grace_seconds = common.outage_grace.unwrap_or(source.outage_grace_seconds);
    source.timeout_seconds = common.timeout.or(source.timeout_seconds);
    Ok(common)
}

fn test(data: &Path, address: String, password_stdin: bool, how: Listing) -> Result<Exit, Failure> {
    let ask = || password::existing(&format!("Password for {address} (leave empty to check the rest): "));
    let password = (password_stdin || io::stdin().is_terminal()).then(ask).transpose()?;
    let command = AuthCommand::Test { address, password: password.filter(|typed| !typed.is_empty()) };
    let AuthReply::Tested(test) = call(data, command)? else { return Err(unexpected()) };
    let (exit, verdict) = match test.outcome {
        LoginOutcome::Accepted => (Exit::Done, "the password is accepted"),
        LoginOutcome::Possible => (Exit::Done, "a login is possible; no password was checked"),
        LoginOutcome::Rejected => (Exit::Refused, "the login is rejected"),
        LoginOutcome::Unavailable => (Exit::Unavailable, "the login fails temporarily"),
    };
    let printed = if how.json { json(&test) } else { print(&format!("{}{verdict}\n", output::steps(&test.steps))) };
    printed.and(Ok(exit))
}

fn sync(data: &Path, name: Option<String>, dry_run: bool, force: bool, how: Listing) -> Result<Exit, Failure> {
    let names = match name {
        Some(name) => vec![name],
        None => list(data)?.into_iter().filter(|item| item.sync.is_some()).map(|item| item.source.name).collect(),
    };
    if names.is_empty() {
        return Ok(tell(&"there is no PAM or LDAP source; see: mailnode auth add --help", Exit::Refused));
    }
    let (mut jobs, mut exit) = (Vec::new(), Exit::Done);
    for name in names {
        let job = finished(data, AuthCommand::Sync { name, dry_run, force })?;
        if let Some(report) = job.report.as_ref().filter(|_| !how.json) {
            print(&output::report(report))?;
        }
        if let Some(reason) = job.report.as_ref().and_then(|report| report.stopped.as_ref()) {
            exit = tell(&format!("{}: stopped: {reason}", job.source), Exit::Refused);
        } else if let Some(error) = &job.error {
            exit = tell(&format!("{}: {error}", job.source), Exit::Unavailable);
        }
        jobs.push(job);
    }
    if how.json { json(&jobs).and(Ok(exit)) } else { Ok(exit) }
}

fn finished(data: &Path, mut command: AuthCommand) -> Result<SyncJob, Failure> {
    let mut job = SyncJob::default();
    waiting::until_done(|| {
        let AuthReply::Job(latest) = call(data, command.clone())? else { return Err(unexpected()) };
        job = *latest;
        command = AuthCommand::Job(job.id.clone());
        Ok(job.is_running().then(|| format!("synchronising {}", job.source)))
    })?;
    Ok(job)
}
