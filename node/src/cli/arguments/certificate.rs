//! `certificate`

use super::Listing;
use clap::Subcommand;
use node_server::config::AcmeFlags;

/// `certificate …`
#[derive(Debug, Subcommand)]
pub enum CertificateCommand {
    /// List certificates, and why a name has none yet
    List(Listing),
    /// Retry missing and due certificates now, or renew others ahead of time
    #[command(after_help = "The cluster orders in the background. Each order counts against the CA's rate limits.")]
    Renew {
        /// Renew these even if they are not due
        #[arg(value_name = "NAME", group = "forced")]
        names: Vec<String>,
        /// Renew all even if they are not due
        #[arg(long, group = "forced")]
        all: bool,
        /// Replace their private keys too
        #[arg(long, requires = "forced")]
        new_key: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Turn ACME on for the cluster, or change its options; accepts the CA's terms of service
    On {
        /// Use the defaults for options that are not given, instead of their stored values
        #[arg(long)]
        reset: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
        /// What is changed
        #[command(flatten)]
        flags: Box<AcmeFlags>,
    },
    /// Stop ordering and renewing; the certificates stay in use
    Off,
}
