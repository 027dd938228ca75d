//! `doctor`: asks the running node, or checks this machine itself when there is none.

use super::systemd;
use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use clap::Args;
use mail_api::admin::{DoctorRequest, Finding, Severity, command};
use mail_core::settings::Values;
use node_server::admin::{Client, ClientError};
use node_server::config::{Config, Service, Settings};
use node_server::terminal::printable::printable;
use node_server::{doctor, net};
use std::io::{self, ErrorKind};
use std::net::UdpSocket;
use std::sync::Arc;

/// `doctor`
#[derive(Debug, Args)]
pub struct DoctorArguments {
    /// Use Gmail, Spamhaus and SpamCop where the settings check-smtp and check-dnsbl name nothing
    #[arg(long)]
    pub outside_checks: bool,
    /// How the findings are shown
    #[command(flatten)]
    pub listing: Listing,
}

pub fn run(mut settings: Settings, arguments: &DoctorArguments) -> Result<Exit, Failure> {
    let data = Config::data_directory(settings.clone()).map_err(io::Error::other)?;
    let request = DoctorRequest { outside_checks: arguments.outside_checks };
    let findings = match Client::connect_now(&data) {
        Err(absent @ ClientError::NotRunning(_)) => {
            systemd::adopt_environment(&data)?;
            settings.data = Some(data);
            let mut findings = without_node(Config::settle(settings).map_err(io::Error::other)?, request)?;
            let remedy = "start it and repeat this: the cluster's settings, certificates and records were left out";
            findings.push(Severity::Warning.finding("node", absent.to_string(), remedy));
            findings
        }
        client => ask(&mut client?, request)?,
    };
    if arguments.listing.json { listing::json(&findings) } else { print(&findings) }?;
    Ok(if findings.iter().any(is_problem) { Exit::Refused } else { Exit::Done })
}

pub fn is_problem(finding: &Finding) -> bool {
    finding.severity == Severity::Problem
}

pub fn ask(client: &mut Client, request: DoctorRequest) -> Result<Vec<Finding>, Failure> {
    Ok(client.call(command::Doctor(request))?)
}

fn without_node(config: Config, request: DoctorRequest) -> io::Result<Vec<Finding>> {
    let (values, config) = (Values::of_node(&config.overrides), Arc::new(config));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let findings = runtime.block_on(doctor::check(&config, &values, request));
    runtime.shutdown_background();
    Ok([findings, ports(&config)].concat())
}

/// Binds and releases each port of a node that is not running.
pub fn ports(config: &Config) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (service, addresses) in config.listeners.iter().filter(|(service, _)| config.binds(**service)) {
        for address in addresses {
            let error = if *service == Service::Cluster {
                UdpSocket::bind(address).err()
            } else if let Err(net::NetworkError::Bind { error, .. }) = net::bind(service.name(), *address) {
                Some(error)
            } else {
                None
            };
            let Some(error) = error else { continue };
            let remedy = match error.kind() {
                ErrorKind::AddrInUse => format!(
                    "{}, or stop the program that this shows: ss -lntup sport :{}",
                    net::how_to_move(service.name()),
                    address.port()
                ),
                ErrorKind::PermissionDenied => "run this as root".to_owned(),
                _ => "give --bind an address of this machine".to_owned(),
            };
            let severity = if config.is_optional(*service) { Severity::Warning } else { Severity::Problem };
            findings.push(severity.finding("ports", format!("{service} cannot listen on {address}: {error}"), remedy));
        }
    }
    if findings.is_empty() {
        findings.push(Finding::ok("ports", "all ports are free"));
    }
    findings
}

pub fn print(findings: &[Finding]) -> Result<Exit, Failure> {
    let mut lines = String::new();
    for Finding { check, severity, text, remedy } in findings {
        lines += &format!("{:9}{check:13}{}\n", severity.word(), printable(text));
        if !remedy.is_empty() {
            lines += &format!("{:22}-> {remedy}\n", "");
        }
    }
    listing::print(&lines)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::TcpListener;

    #[test]
    fn a_port_in_use_is_a_problem_unless_its_listener_is_optional() {
        let (tcp, udp) = (TcpListener::bind("127.0.0.1:0").unwrap(), UdpSocket::bind("127.0.0.1:0").unwrap());
        let mut config = Config::from_merged(Settings::default()).unwrap();
        for (service, address, severity) in [
            (Service::Smtp, tcp.local_addr(), Severity::Problem),
            (Service::Cluster, udp.local_addr(), Severity::Problem),
            (Service::Pop3, tcp.local_addr(), Severity::Warning),
        ] {
            config.listeners = [(service, vec![address.unwrap()])].into();
            assert_eq!(Vec::from_iter(ports(&config).iter().map(|found| found.severity)), [severity], "{service}");
        }
    }
}
