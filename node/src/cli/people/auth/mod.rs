//! `auth …`: configures, tests and synchronises login sources.

mod ldap;
mod oidc;
mod output;
mod pam;

use super::{address, password};
use crate::cli::arguments::{Consent, Listing};
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::{json, print};
use crate::cli::run::call;
use crate::cli::{consent, waiting};
use clap::{Args, Subcommand};
use mail_api::admin::{LoginOutcome, Source, SourceChange, SourceOptions, SyncJob, command};
use node_server::admin::Client;
use node_server::terminal::Destructive;
use std::io::{self, IsTerminal};
use std::path::Path;

const ADD_HELP: &str = "\
The source is tried first, and stored only if it works.

Examples:
  mailnode auth add pam --domain example.org
  mailnode auth add ldap --help";

const TEST_HELP: &str = "\
Changes nothing here, but the source may count a wrong password.
The exit code is 1 when the login would be rejected, and 4 when the source is unavailable.";

const SYNC_HELP: &str = "\
The node continues when the command is interrupted. The exit code is 1 when the run has stopped
because too many users, aliases or groups have vanished, and 4 when the source is unavailable.";

/// `auth …`
#[derive(Debug, Subcommand)]
pub enum AuthCommand {
    /// Add a login source for some domains
    #[command(subcommand, after_help = ADD_HELP)]
    Add(Box<SourceKind>),
    /// Change a login source; options that are not given keep their values
    #[command(subcommand)]
    Set(Box<SourceKind>),
    /// List login sources and their last synchronisation
    List(Listing),
    /// Show the options of a login source
    Show {
        /// Name of the source
        name: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove a login source; its accounts and their mail stay
    #[command(add = Destructive)]
    Remove {
        /// Name of the source
        name: String,
        /// Whether it asks
        #[command(flatten)]
        consent: Consent,
    },
    /// Show each step of a login, and the cause of a failure
    #[command(after_help = TEST_HELP)]
    Test {
        /// Address that logs in
        address: String,
        /// Read a password to check from standard input, instead of asking on the terminal
        #[arg(long)]
        password_stdin: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Copy the users of PAM or LDAP to accounts now
    #[command(after_help = SYNC_HELP)]
    Sync {
        /// Name of the source [default: all]
        name: Option<String>,
        /// Only show what would change
        #[arg(long)]
        dry_run: bool,
        /// Continue even if many users, aliases or groups have vanished
        #[arg(long, requires = "name", add = Destructive)]
        force: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Link an account to the PAM or LDAP user with its address; removes its local password
    Link {
        /// Address of the account
        address: String,
        /// Link it to this user of the OpenID provider instead, and keep its password
        #[arg(long)]
        subject: Option<String>,
    },
    /// Make a linked account a local one
    #[command(add = Destructive)]
    Unlink {
        /// Address of the account
        address: String,
        /// Remove only the link to this source [default: all]
        #[arg(long, value_name = "NAME")]
        source: Option<String>,
    },
}

/// The kind of a source, with its flags.
#[derive(Debug, Subcommand)]
pub enum SourceKind {
    /// The system's users, through PAM
    Pam(Box<SourceFlags<pam::PamFlags>>),
    /// LDAP or Active Directory
    Ldap(Box<SourceFlags<ldap::LdapFlags>>),
    /// Single sign-on with an OpenID provider
    Oidc(Box<SourceFlags<oidc::OidcFlags>>),
}

/// All flags of one kind.
#[derive(Debug, Args)]
pub struct SourceFlags<Own: Args> {
    /// Of every kind
    #[command(flatten)]
    pub common: CommonFlags,
    /// Of this kind
    #[command(flatten)]
    pub own: Own,
}

/// The flags that every kind has.
#[derive(Debug, Args)]
pub struct CommonFlags {
    /// Name of the source [default: its kind]
    #[arg(long)]
    pub name: Option<String>,
    /// Local domain whose users it has; repeat it to give all of them
    #[arg(long = "domain", value_name = "DOMAIN", value_delimiter = ',')]
    pub domains: Vec<String>,
    /// Take over existing accounts that have a user's address and no role
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true", hide_possible_values = true)]
    pub adopt: Option<bool>,
    /// PAM and LDAP: put this before the names of its groups, such as corp.; '' for none
    #[arg(long, value_name = "PREFIX")]
    pub group_prefix: Option<String>,
    /// PAM and LDAP: let its users join this group although others have it; repeat it to give all, '' for none
    #[arg(long = "merge-group", value_name = "GROUP", value_delimiter = ',')]
    pub merge_groups: Vec<String>,
    /// PAM and LDAP: time between synchronisations; 0 for only on request [default: 15m]
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    pub sync_interval: Option<u64>,
    /// PAM and LDAP: in an outage, accept a password that was right this recently [default: 0]
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    pub outage_grace: Option<u64>,
    /// Time limit of one login [default: 10s]
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    pub timeout: Option<u64>,
    /// Store the source without trying it
    #[arg(long)]
    pub no_probe: bool,
    /// How it is shown
    #[command(flatten)]
    pub listing: Listing,
}

fn seconds(text: &str) -> Result<u64, &'static str> {
    mail_core::units::seconds(text).ok_or("expected 0, or a duration such as 30s, 15m or 8h")
}

pub fn run(data: &Path, command: AuthCommand) -> Result<Exit, Failure> {
    match command {
        AuthCommand::Add(kind) => store(data, *kind, true),
        AuthCommand::Set(kind) => store(data, *kind, false),
        AuthCommand::List(how) => output::sources(&call(data, command::AuthList)?, how),
        AuthCommand::Show { name, listing } => output::source(&call(data, command::AuthShow(name))?, listing),
        AuthCommand::Remove { name, consent } => {
            consent::ask(consent, &format!("Nobody will be able to log in through {name}. Accounts and mail stay."))?;
            call(data, command::AuthRemove(name)).map(|()| Exit::Done)
        }
        AuthCommand::Test { address, password_stdin, listing } => test(data, address, password_stdin, listing),
        AuthCommand::Sync { name, dry_run, force, listing } => sync(data, name, dry_run, force, listing),
        AuthCommand::Link { address, subject } => {
            address::change(&mut Client::connect(data)?, command::AuthLink { address, subject })
        }
        AuthCommand::Unlink { address, source } => {
            address::change(&mut Client::connect(data)?, command::AuthUnlink { address, source })
        }
    }
}

fn store(data: &Path, kind: SourceKind, is_new: bool) -> Result<Exit, Failure> {
    let blank = blank(&kind);
    let mut source = if is_new { blank } else { call(data, command::AuthShow(blank.name))?.source };
    let CommonFlags { no_probe, listing, .. } = apply(kind, &mut source)?;
    let change = SourceChange { source: source.clone(), probe: !no_probe };
    let stored = if is_new { call(data, command::AuthAdd(change))? } else { call(data, command::AuthSet(change))? };
    if listing.json { json(&stored) } else { print(&output::stored(&source, &stored)) }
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
        group_prefix: None,
        merge_groups: None,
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
    if !common.merge_groups.is_empty() {
        source.merge_groups = Some(common.merge_groups.clone());
    }
    source.group_prefix = common.group_prefix.clone().or(source.group_prefix.take());
    source.adopt = common.adopt.unwrap_or(source.adopt);
    source.sync_interval_seconds = common.sync_interval.or(source.sync_interval_seconds);
    source.outage_grace_seconds = common.outage_grace.unwrap_or(source.outage_grace_seconds);
    source.timeout_seconds = common.timeout.or(source.timeout_seconds);
    Ok(common)
}

fn test(data: &Path, address: String, password_stdin: bool, how: Listing) -> Result<Exit, Failure> {
    let ask = || password::existing(&format!("Password for {address} (leave empty to check the rest): "));
    let password = (password_stdin || io::stdin().is_terminal()).then(ask).transpose()?;
    let test = call(data, command::AuthTest { address, password: password.filter(|typed| !typed.is_empty()) })?;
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
        None => call(data, command::AuthList)?
            .into_iter()
            .filter(|item| item.sync.is_some())
            .map(|item| item.source.name)
            .collect(),
    };
    if names.is_empty() {
        return Ok(tell(&"there is no PAM or LDAP source; see: mailnode auth add --help", Exit::Refused));
    }
    let (mut jobs, mut exit) = (Vec::new(), Exit::Done);
    for name in names {
        let job = finished(data, command::AuthSync { name, dry_run, force })?;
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

fn finished(data: &Path, command: command::AuthSync) -> Result<SyncJob, Failure> {
    let mut job = call(data, command)?;
    waiting::until_done(|| {
        if job.is_running() {
            job = call(data, command::AuthJob(job.id.clone()))?;
        }
        Ok(job.is_running().then(|| format!("synchronising {}", job.source)))
    })?;
    Ok(job)
}
