//! `quota`

use super::Listing;
use clap::{ArgGroup, Subcommand};

const EXAMPLES: &str = "\
Examples:
  mailnode quota set default 5G                    per account
  mailnode quota set example.net 20G               per account in this domain
  mailnode quota set ann@example.org 50G --messages 500000
  mailnode quota set ann@example.org --unlimited";

/// `quota …`
#[derive(Debug, Subcommand)]
pub enum QuotaCommand {
    /// Set a per-account quota; the most specific quota applies
    #[command(after_help = EXAMPLES)]
    #[command(override_usage = "mailnode quota set [OPTIONS] <SCOPE> <SIZE|--messages <MESSAGES>|--unlimited>")]
    #[command(group(ArgGroup::new("limit").required(true).multiple(true).args(["size", "messages", "unlimited"])))]
    Set {
        /// Account address, domain (applies to each of its accounts), or `default`
        #[arg(value_name = "SCOPE")]
        of: String,
        /// Maximum total size of messages, such as 500M, 5G or 1T; 0 means no limit
        #[arg(value_parser = parse_size)]
        size: Option<u64>,
        /// Maximum number of messages; 0 means no limit
        #[arg(long)]
        messages: Option<u64>,
        /// Set no limit, overriding the domain and default quotas
        #[arg(long, conflicts_with_all = ["size", "messages"])]
        unlimited: bool,
    },
    /// Remove a quota, so that the domain or default quota applies
    Remove {
        /// Account address, domain, or `default`
        #[arg(value_name = "SCOPE")]
        of: String,
    },
    /// Show a quota and current usage
    Show {
        /// Account address, domain, or `default`
        #[arg(value_name = "SCOPE")]
        of: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// List all configured quotas
    List(Listing),
}

fn parse_size(text: &str) -> Result<u64, &'static str> {
    mail::units::bytes(text).ok_or("expected a size such as 500M or 5G; the units are K, M, G and T")
}
