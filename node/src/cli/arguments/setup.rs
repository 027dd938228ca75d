//! `setup`, `doctor` and `alert`.

use super::{Listing, PasswordSource};
use clap::{Args, Subcommand};
use node_server::config::{AcmeFlags, SetupFile};
use std::net::IpAddr;

pub(super) const SETUP_HELP: &str = "\
On a terminal, setup asks for what the flags leave open. It uses a running node or starts the
systemd service; otherwise it goes on as the node. It can be interrupted and repeated.
Unless you decline or have a certificate, it turns ACME on, which accepts the CA's terms.

Examples:
  mailnode setup
  mailnode setup --link
  mailnode setup --hostname mail.example.org --account ann@example.org --outside-checks
  mailnode setup --hostname mail2.example.org --join mail.example.org:7025 --token TOKEN";

/// `setup`
#[derive(Debug, Args)]
pub struct SetupArguments {
    /// Only print a link for setting up the running node in a browser; it works once
    #[arg(long, conflicts_with_all = ["SetupFile", "PasswordSource", "outside_checks", "no_wait", "no_acme"])]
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
    /// From now on, test port 25 against Gmail and look up the nodes in Spamhaus and SpamCop
    #[arg(long)]
    pub outside_checks: bool,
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

/// `alert …`
#[derive(Debug, Subcommand)]
pub enum AlertCommand {
    /// List the open alerts, and where alerts are sent
    List(Listing),
    /// Send a test alert by mail and webhook
    Test(Listing),
}
