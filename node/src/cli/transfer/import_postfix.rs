//! `import postfix`: asks Postfix and Dovecot for their configuration, has it imported, and shows the report.

use super::mail::failure;
use crate::cli::arguments::Listing;
use crate::cli::consent::is_confirmed;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use crate::cli::people::import::about;
use clap::Args;
use migration::postfix::{Block, Doveadm, Files, Findings, Host, Mode, Node, Postconf, Postmap, Status, command, plan};
use migration::{Owner, Report, Stop};
use node_server::admin::{Client, ClientError, TransferClient};
use node_server::terminal::Destructive;
use node_server::text_file;
use std::collections::BTreeSet;
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};

pub const HELP: &str = "\
Run it as root on the old host. It reports what carries over and, line by line, what does not.
Then it compares both servers: where each address leads, and each login's folders. For that,
Dovecot must be running.
Where access may get wider, it exits with 1 until --accept names that line.
Run it again for new mail and the old host's changes; what was changed here stays.

Examples:
  mailnode import postfix --dry-run
  mailnode import postfix
  mailnode import postfix --check --accept content_filter --accept /etc/dovecot/users:7";

const NO_RECORD: &str = "\
Most of the old host's accounts exist here, but this node has no record of an import. Accounts are matched by \
address: whoever has an address here now gets the old user's mail. If there was an import, before a restore or on \
another node, what was removed here since comes back";

/// `import postfix …`
#[derive(Debug, Args)]
pub struct PostfixArguments {
    /// Only report; works without a running node
    #[arg(long)]
    pub dry_run: bool,
    /// Only compare the node with the old host
    #[arg(long, conflicts_with_all = ["dry_run", "merge", "merge_all"])]
    pub check: bool,
    /// Leave out mail, Sieve scripts and quotas
    #[arg(long)]
    pub no_mail: bool,
    /// This account is the old host's user of that address, and gets their mail
    #[arg(long, value_name = "ADDRESS")]
    pub merge: Vec<String>,
    /// The same for all accounts that were here before, except those with an administrative role
    #[arg(long, add = Destructive)]
    pub merge_all: bool,
    /// Accept the unsafe lines of the report that begin with this parameter, file or FILE:LINE (repeatable)
    #[arg(long, value_name = "PLACE", add = Destructive)]
    pub accept: Vec<String>,
    /// Postfix's configuration directory [default: that of postconf]
    #[arg(long, value_name = "DIRECTORY", conflicts_with = "postconf")]
    pub postfix_config: Option<PathBuf>,
    /// Saved output of `postconf -n`
    #[arg(long, value_name = "FILE")]
    pub postconf: Option<PathBuf>,
    /// Saved output of `postconf -x`, for the values that main.cf does not set
    #[arg(long, value_name = "FILE", requires = "postconf")]
    pub postconf_x: Option<PathBuf>,
    /// Dovecot's configuration file [default: that of doveconf]
    #[arg(long, value_name = "FILE", conflicts_with = "doveconf")]
    pub dovecot_config: Option<PathBuf>,
    /// Saved output of `doveconf -n`
    #[arg(long, value_name = "FILE")]
    pub doveconf: Option<PathBuf>,
    /// The host has no Dovecot
    #[arg(long, conflicts_with_all = ["doveconf", "dovecot_config"])]
    pub no_dovecot: bool,
    /// Home of the users for whom Dovecot cannot be asked, such as /var/vmail/%d/%n
    #[arg(long, value_name = "TEMPLATE")]
    pub home: Option<String>,
    /// Read tables, users, keys and mail from a copy of the host in this directory
    #[arg(long, value_name = "DIRECTORY", default_value = "/")]
    pub root: PathBuf,
    /// How the report is shown
    #[command(flatten)]
    pub listing: Listing,
}

/// Imports into the node of `data`.
pub fn run(data: &Path, arguments: &PostfixArguments) -> Result<Exit, Failure> {
    let host = host(arguments)?;
    let node = match if arguments.dry_run { Client::connect_now(data) } else { Client::connect(data) } {
        Ok(client) => Some(Node::read(data, client).map_err(failure)?),
        Err(ClientError::NotRunning(_)) if arguments.dry_run => None,
        Err(error) => return Err(error.into()),
    };
    let none = BTreeSet::new();
    let planned = plan(&host, node.as_ref().map_or(&none, Node::accounts));
    let mut planned = if arguments.no_mail { planned.without_mail() } else { planned };
    let (mut findings, done) = match node {
        Some(mut node) if arguments.check => {
            node.recognise(&mut planned, &[]);
            node.apply(planned, Mode::Check, scripts)
        }
        Some(mut node) => {
            node.recognise(&mut planned, &arguments.merge);
            if arguments.merge_all || node.lacks_record() && may_merge_all(arguments)? {
                node.merge_all();
            } else if node.lacks_record() {
                node.add_nothing();
            }
            node.apply(planned, if arguments.dry_run { Mode::DryRun } else { Mode::Import }, scripts)
        }
        None => (planned.preview(), Ok(())),
    };
    if arguments.dry_run {
        findings.unchecked = vec!["addresses and mail, since this is a dry run".to_owned()];
    } else if done.is_err() {
        findings.unchecked("the rest, since the run is incomplete");
    }
    findings.accept(&arguments.accept);
    if arguments.check {
        findings.lines.retain(|line| matches!(line.status, Status::Error | Status::Unsafe));
    }
    show(&findings, arguments)?;
    if let Err(stop) = done {
        eprintln!("mailnode: incomplete; run the command again to resume");
        return Err(failure(stop));
    }
    let aliases = arguments.root.join("etc/aliases");
    if !arguments.dry_run && !arguments.check && aliases.is_file() {
        migration::aliases::adopt(data, &aliases)?;
    }
    Ok(if findings.obstacles().next().is_none() { Exit::Done } else { Exit::Refused })
}

fn may_merge_all(arguments: &PostfixArguments) -> io::Result<bool> {
    if !arguments.dry_run && io::stdin().is_terminal() {
        return is_confirmed(&format!("{NO_RECORD}. Any other answer imports nothing."));
    }
    eprintln!("mailnode: warning: {NO_RECORD}. Without --merge or --merge-all, nothing is imported.");
    Ok(false)
}

fn show(findings: &Findings, arguments: &PostfixArguments) -> Result<Exit, Failure> {
    if arguments.listing.json { json(&findings.judged()) } else { print(&findings.text(arguments.dry_run)) }
}

fn scripts(
    node: &mut TransferClient,
    path: &Path,
    owner: Owner,
    done: &mut BTreeSet<String>,
    report: &mut Report,
) -> Result<(), Stop> {
    super::personal::scripts::import_owned(node, path, Some(owner), done, report).map_err(|error| match error {
        Failure::Client(error) => Stop::Node(error),
        other => Stop::Source(other.to_string()),
    })
}

fn host(arguments: &PostfixArguments) -> io::Result<Host> {
    let postconf = |flag: &str| output("postconf", arguments.postfix_config.as_deref(), flag, "--postconf FILE");
    let (explicit, effective) = match &arguments.postconf {
        Some(file) => (saved(file)?, arguments.postconf_x.as_deref().map(saved).transpose()?.unwrap_or_default()),
        None => (postconf("-n")?, postconf("-x")?),
    };
    let dovecot = match &arguments.doveconf {
        Some(file) => saved(file)?,
        None if arguments.no_dovecot => String::new(),
        None => output("doveconf", arguments.dovecot_config.as_deref(), "-n", "--doveconf FILE or --no-dovecot")?,
    };

    let (files, mut dovecot) = (Files::below(&arguments.root), Block::parse(&dovecot).map_err(io::Error::other)?);
    dovecot.read_plugin_lists(&|path| files.text(path).ok());

    let is_live = arguments.root == Path::new("/");
    let has_dovecot = is_live && arguments.doveconf.is_none() && !arguments.no_dovecot;
    Ok(Host {
        postmap: (is_live && arguments.postconf.is_none()).then(|| Postmap(arguments.postfix_config.clone())),
        doveadm: has_dovecot.then(|| Doveadm::connect(arguments.dovecot_config.as_deref())).flatten(),
        home: arguments.home.clone(),
        postconf: Postconf::parse(&explicit, &effective).map_err(io::Error::other)?,
        dovecot,
        files,
        today: chrono::Utc::now().timestamp() / 86_400,
    })
}

fn saved(file: &Path) -> io::Result<String> {
    let text = text_file::read(file).map_err(|error| about(file, &error))?;
    crate::cli::flow::sieve::warn(file, node_server::table_file::encoding_note(&text).as_slice());
    Ok(text.as_str().to_owned())
}

fn output(program: &str, configuration: Option<&Path>, flag: &str, instead: &str) -> io::Result<String> {
    let output = command(program, configuration).arg(flag).output();
    let output = output.map_err(|error| io::Error::other(format!("cannot run {program}: {error}; use {instead}")))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(format!("`{program} {flag}` failed: {}", said.trim())));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
