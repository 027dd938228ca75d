//! `setup`: from a blank machine to a node with a domain, an account, DNS records and a certificate. Every step looks
//! at what exists first, so it can be interrupted and repeated.
//!
//! ```text
//! plan: flags and questions → here: a running node, the service, or this process → configure → publish
//! ```

mod configure;
mod dns_lists;
mod plan;
mod publish;
mod questions;
mod relay;

use super::arguments::PasswordSource;
use super::exit::{Exit, Failure};
use super::operation::{doctor, systemd};
use clap::Args;
use mail_api::admin::{Command, command};
use node_server::admin::{Client, ClientError, StatusReport};
use node_server::config::{self, AcmeFlags, Config, Settings, SetupFile};
use node_server::limits::CLI_WAIT_INTERVAL;
use node_server::{boot, privileges};
use plan::Plan;
use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;

pub const SETUP_HELP: &str = "\
On a terminal, setup asks for what the flags leave open. It uses a running node or starts the
systemd service; otherwise it goes on as the node. It can be interrupted and repeated.
Unless you decline or have a certificate, it turns ACME on, which accepts the CA's terms.

Examples:
  mailnode setup
  mailnode setup --link
  mailnode setup --hostname mail.example.org --account ann@example.org --outside-checks
  mailnode setup --dns-lists --spamhaus-key key.txt
  mailnode setup --relay email-smtp.eu-west-1.amazonaws.com --relay-login login.txt
  mailnode setup --hostname mail2.example.org --join mail.example.org:7025 --token TOKEN";

/// `setup`
#[derive(Debug, Args)]
pub struct SetupArguments {
    /// Only print a link for setting up the running node in a browser; it works once
    #[arg(long, conflicts_with_all = ["SetupFile", "PasswordSource", "RelayFlags", "dns_lists", "spamhaus_key", "outside_checks", "no_wait", "no_acme"])]
    pub link: bool,
    /// What later starts keep
    #[command(flatten)]
    pub file: SetupFile,
    /// The password of the first account
    #[command(flatten)]
    pub password: PasswordSource,
    /// Address for the A or AAAA record; may be repeated [default: this machine's public addresses]
    #[arg(long, value_name = "ADDR", env = "MAILNODE_PUBLIC_ADDRESS", hide_env = true, value_delimiter = ',')]
    pub public_address: Vec<IpAddr>,
    /// How mail leaves
    #[command(flatten)]
    pub relay: relay::RelayFlags,
    /// From now on, test port 25 against Gmail and look up the nodes in Spamhaus and SpamCop
    #[arg(long)]
    pub outside_checks: bool,
    /// What the spam filter asks
    #[command(flatten)]
    pub dns_lists: dns_lists::DnsListFlags,
    /// Do not wait for the DNS records and the certificate
    #[arg(long)]
    pub no_wait: bool,
    /// Do not turn ACME on
    #[arg(long)]
    pub no_acme: bool,
    /// How certificates are ordered
    #[command(flatten)]
    pub acme: AcmeFlags,
}

/// The node shares the terminal with setup, so it logs only what needs attention.
pub const LOG_FILTER: &str = "warn";

pub fn run(settings: Settings, arguments: SetupArguments) -> Result<Exit, Failure> {
    refuse_node_flags()?;
    let data = Config::data_directory(settings.clone()).map_err(io::Error::other)?;
    if arguments.link {
        return print_link(&data);
    }
    let is_service = systemd::adopt_environment(&data)?;
    let running = match status(&data) {
        Err(Failure::Client(ClientError::NotRunning(_))) => None,
        status => Some(status?),
    };
    let operator = config::with_file(Settings { data: Some(data.clone()), ..settings }).map_err(io::Error::other)?;
    if config::starts_as_witness(&data, operator.witness) {
        let text =
            "a witness needs no setup: start it with --witness, --join and --token, and run setup on a full node";
        return Ok(super::exit::tell(&text, Exit::Refused));
    }
    let plan = Plan::new(&data, operator, arguments, running.as_ref())?;
    if running.is_none() && !(is_service && systemd::is_running()) && !can_start(&plan.config)? {
        return Ok(Exit::NotStarted);
    }
    if running.is_none() && !is_service {
        return Ok(become_node(plan));
    }
    privileges::keep_files_private();
    let previous = SetupFile::read(&data).map_err(io::Error::other)?;
    plan.file.write(&data)?;
    if running.is_some() && plan.needs_restart && !(is_service && systemd::is_running()) {
        return Err(io::Error::other("the running node has other settings; stop it, then run setup again").into());
    }
    if (running.is_none() || plan.needs_restart) && !start_service(&data)? {
        if plan.config.certificate.is_some() {
            eprintln!("mailnode: the service's user must be able to read the certificate and its key,");
            eprintln!("and the service cannot see /root, /home or /tmp");
        }
        if running.is_some() {
            previous.write(&data)?;
            if start_service(&data)? {
                eprintln!("mailnode: the previous settings are in force again");
            }
        }
        let text = "the service did not start with these settings; see: journalctl -u mailnode";
        return Ok(super::exit::tell(&text, Exit::NotStarted));
    }
    finish(plan)
}

fn print_link(data: &Path) -> Result<Exit, Failure> {
    let link = Client::connect(data)?.call(command::SetupLink)?;
    eprintln!("{}", boot::SETUP_LINK_HINT);
    // Alone on standard output, for scripts.
    super::listing::print(&format!("{}\n", link.url))
}

/// Whether its node answers.
fn start_service(data: &Path) -> io::Result<bool> {
    systemd::enable_and_restart()?;
    Ok(wait_for_node(data, systemd::is_running))
}

/// A flag before the command would be lost at the next start.
fn refuse_node_flags() -> io::Result<()> {
    let words = std::env::args_os().skip(1).take_while(|word| word != "setup");
    let mut names = words.filter_map(|word| Some(word.to_str()?.strip_prefix("--")?.split('=').next()?.to_owned()));
    match names.find(|name| name != "data" && name != "config") {
        Some(name) => Err(io::Error::other(format!(
            "put --{name} after `setup`; if `mailnode setup --help` does not list it, put it in the --config file"
        ))),
        None => Ok(()),
    }
}

/// Runs before anything is written, and prints what is in the way.
fn can_start(config: &Config) -> Result<bool, Failure> {
    boot::check_data_directory(config).map_err(io::Error::other)?;
    let mut problems = doctor::ports(config);
    problems.push(node_server::doctor::disk(&config.data));
    problems.retain(doctor::is_problem);
    doctor::print(&problems)?;
    Ok(problems.is_empty())
}

/// Runs the node, and the rest of the setup in a thread beside it.
fn become_node(plan: Plan) -> Exit {
    let config = plan.config.clone();
    let beside = move || {
        plan.file.write(&plan.config.data)?;
        let rest = move || {
            let mut start = format!("mailnode --data {}", plan.config.data.display());
            start.extend(plan.config_file.iter().map(|file| format!(" --config {}", file.display())));
            wait_for_node(&plan.config.data, || true);
            if let Err(failure) = finish(plan) {
                failure.tell();
                eprintln!("mailnode: setup has not finished; run it again");
            }
            // A closed standard output is no reason to stop the node.
            let _ = super::listing::print(&format!("\nThe node runs until you stop it. To start it again: {start}\n"));
        };
        std::thread::Builder::new().name("setup".to_owned()).spawn(rest).map(drop)
    };
    super::serve(config, Some(Box::new(beside)))
}

fn finish(mut plan: Plan) -> Result<Exit, Failure> {
    let domain = configure::run(&mut plan)?;
    publish::run(&plan, &domain)
}

fn wait_for_node(data: &Path, is_alive: impl Fn() -> bool) -> bool {
    while status(data).is_err() {
        if !is_alive() {
            return false;
        }
        pause(CLI_WAIT_INTERVAL);
    }
    true
}

fn status(data: &Path) -> Result<StatusReport, Failure> {
    Ok(Client::connect_now(data)?.call(command::Status)?)
}

impl Plan {
    /// On a connection of its own: the node closes idle ones, and may restart while setup waits.
    fn call<C: Command>(&self, command: C) -> Result<C::Reply, ClientError> {
        Client::connect(&self.config.data)?.call(command)
    }
}

#[expect(clippy::disallowed_methods, reason = "polls other processes and the DNS, on a thread of its own")]
fn pause(duration: Duration) {
    std::thread::sleep(duration);
}
