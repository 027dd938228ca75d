//! Gathers all that `setup` needs from flags, an earlier run, the running node and the terminal. Changes nothing.

use super::SetupArguments;
use super::questions::{ask, confirm};
use crate::cli::arguments::PasswordSource;
use crate::cli::people::password::Mismatch;
use crate::cli::run::given;
use mail_api::admin::{AcmeOptions, DnsListChoice, SettingTexts};
use mail_core::directory::{is_single, local_domain, normalise_new_address};
use mail_core::ip::is_public;
use mail_operations::admin::setup::full_hostname;
use mail_operations::doctor::{WELL_KNOWN_LISTS, WELL_KNOWN_SERVER};
use model::directory::domain_of;
use node_server::admin::StatusReport;
use node_server::config::{Config, Settings, SetupFile, default_domain, default_hostname};
use node_server::doctor::local_addresses;
use std::io;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

pub struct Plan {
    pub file: SetupFile,
    /// Of a node that starts with `file`.
    pub config: Config,
    pub config_file: Option<PathBuf>,
    /// Whether the running node differs from `config`.
    pub needs_restart: bool,
    /// The administrator to create. It is in `file` too if the cluster's first start creates it.
    pub account: Option<String>,
    /// Of a new account; `None` generates one.
    pub password: Option<String>,
    /// `None` leaves ACME as it is.
    pub acme: Option<AcmeOptions>,
    /// The settings of a relay; empty leaves them as they are.
    pub relay: SettingTexts,
    pub outside_checks: bool,
    /// `None` leaves the DNS lists as they are.
    pub dns_lists: Option<DnsListChoice>,
    pub public_addresses: Vec<IpAddr>,
    pub waits: bool,
}

impl Plan {
    pub fn new(
        data: &Path,
        mut operator: Settings,
        flags: SetupArguments,
        running: Option<&StatusReport>,
    ) -> io::Result<Plan> {
        let stored = SetupFile::read(data).map_err(io::Error::other)?;
        let mut file = flags.file.clone().merge(stored.clone(), &operator).map_err(io::Error::other)?;
        let is_new = !data.join(storage::IDENTITY_FILE).exists();
        if flags.file.domain.is_none() && operator.domain.is_none() {
            // The remembered domain may be the typo that this run corrects.
            file.domain = domain_of_account(&flags.file).or(file.domain);
        }
        if let Some(join) = stored.join.as_ref().filter(|_| flags.file.join.is_none() && operator.join.is_none()) {
            let path = SetupFile::path(data);
            eprintln!("mailnode: resuming the join to {join}; to give it up, delete {}", path.display());
        }
        let hostname = match flags.file.hostname.or(running.and_then(full_name)).or(file.hostname.take()) {
            Some(name) => full_hostname(&name).map_err(|why| io::Error::other(format!("{name}: {why}")))?,
            None => ask("Host name of this server", "--hostname", &default_hostname(), full_hostname)?,
        };
        if is_new && file.join.is_none() {
            ask_for_names(&mut file, &hostname)?;
        }
        if let Some(account) = &file.account {
            let domain = file.domain.clone().unwrap_or_else(|| default_domain(&hostname));
            file.account = Some(address(account, &domain).map_err(io::Error::other)?);
        }
        let needs_restart =
            running.is_some_and(|node| node.hostname != hostname) || start_options(&file) != start_options(&stored);
        file.hostname = Some(hostname);
        // A node refuses these options without `--acme`; setup stores them for the cluster instead.
        let configured =
            if operator.acme { operator.acme_flags.clone() } else { std::mem::take(&mut operator.acme_flags) };
        let config_file = operator.config.clone();
        let config = file.clone().under(operator).and_then(Config::from_merged).map_err(io::Error::other)?;
        let password = file.account.as_ref().map(|account| password(account, &flags.password)).transpose()?.flatten();
        let account = file.account.clone();
        file.account.take_if(|_| !is_new && account != stored.account);
        let is_first = file.join.is_none() && (is_new || stored == SetupFile::default());
        let options = flags.acme.over(configured).of_node(true).map_err(io::Error::other)?.unwrap_or_default();
        // A further node does what its cluster does.
        let is_open = (is_new || !file.acme_decided) && file.join.is_none() && config.certificate.is_none();
        let orders = is_open && !flags.no_acme && accepts_acme(&options)?;
        if !is_open && !is_new && options != AcmeOptions::default() {
            eprintln!("mailnode: a repeated setup leaves ACME as it is; to change it: mailnode certificate on");
        }
        file.acme_decided = !orders;
        Ok(Plan {
            acme: orders.then_some(options),
            relay: flags.relay.settings()?,
            outside_checks: flags.outside_checks || (is_first && accepts_outside_checks()?),
            dns_lists: flags.dns_lists.choice(is_first)?,
            public_addresses: public_addresses(flags.public_address, &config, is_new)?,
            account,
            waits: !flags.no_wait,
            file,
            config,
            config_file,
            needs_restart,
            password,
        })
    }
}

fn full_name(node: &StatusReport) -> Option<String> {
    full_hostname(&node.hostname).ok()
}

/// What a node reads only when it starts, apart from its host name.
fn start_options(file: &SetupFile) -> impl PartialEq {
    (&file.name, &file.advertise, &file.bind, file.port_offset, file.dns, &file.certificate, &file.private_key)
}

fn ask_for_names(file: &mut SetupFile, hostname: &str) -> io::Result<()> {
    let parse =
        |text: &str| local_domain(text).map_err(|error| format!("{error}; expected a domain such as example.org"));
    let domain = match file.domain.take().or(domain_of_account(file)) {
        Some(domain) => domain,
        None => ask("Mail domain", "--domain", &default_domain(hostname), parse)?,
    };
    let in_domain = |text: &str| {
        Some(address(text, &domain)?)
            .filter(|address| domain_of(address) == domain)
            .ok_or_else(|| format!("{text}: the first account must be in {domain}"))
    };
    file.account = Some(match &file.account {
        Some(account) => in_domain(account).map_err(io::Error::other)?,
        None => ask("First account, an administrator", "--account", &format!("admin@{domain}"), in_domain)?,
    });
    file.domain = Some(domain);
    Ok(())
}

fn domain_of_account(file: &SetupFile) -> Option<String> {
    file.account.as_deref().filter(|name| name.contains('@')).and_then(|name| local_domain(domain_of(name)).ok())
}

/// Asks again after a mismatch, which would otherwise cost all answers so far.
fn password(account: &str, source: &PasswordSource) -> io::Result<Option<String>> {
    loop {
        match given(account, source) {
            Err(error) if error.get_ref().is_some_and(|cause| cause.is::<Mismatch>()) => eprintln!("{error}"),
            result => return result,
        }
    }
}

/// A bare name is one in `domain`.
fn address(text: &str, domain: &str) -> Result<String, String> {
    let whole = if text.contains('@') { text.to_owned() } else { format!("{text}@{domain}") };
    if !is_single(&whole) {
        return Err(format!("{text}: expected one plain address, such as ann@{domain}"));
    }
    normalise_new_address(&whole).map_err(|error| format!("{text}: {error}; expected an address such as ann@{domain}"))
}

fn accepts_acme(options: &AcmeOptions) -> io::Result<bool> {
    let authority = options.directory.as_deref().unwrap_or("Let's Encrypt");
    Ok(confirm(&format!("Get certificates from {authority}, and accept its terms of service?"))?.unwrap_or(true))
}

fn accepts_outside_checks() -> io::Result<bool> {
    let lists = WELL_KNOWN_LISTS.join(" and ");
    let question = format!("Test outgoing mail against {WELL_KNOWN_SERVER},\nand watch {lists} for this server?");
    Ok(confirm(&question)?.unwrap_or(false))
}

fn public_addresses(given: Vec<IpAddr>, config: &Config, may_ask: bool) -> io::Result<Vec<IpAddr>> {
    if !given.is_empty() {
        return Ok(given);
    }
    let mut addresses = local_addresses(config);
    addresses.retain(|address| is_public(*address));
    if may_ask && !addresses.iter().any(IpAddr::is_ipv4) {
        let parse = |text: &str| {
            (!text.is_empty()).then(|| text.parse::<IpAddr>()).transpose().map_err(|error| error.to_string())
        };
        addresses.extend(ask("Public IPv4 address, if this server is behind NAT", "--public-address", "", parse)?);
    }
    Ok(addresses)
}
