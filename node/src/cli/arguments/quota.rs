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

/// Bytes, with a unit in powers of 1,024.
fn parse_size(text: &str) -> Result<u64, String> {
    let digits = text.trim_end_matches(|character: char| !character.is_ascii_digit());
    let unit = text.get(digits.len()..).unwrap_or_default().to_ascii_uppercase();
    let shift = match unit.trim_end_matches("IB").trim_end_matches('B') {
        "" => 0,
        "K" => 10,
        "M" => 20,
        "G" => 30,
        "T" => 40,
        _ => return Err("unit must be K, M, G or T".to_owned()),
    };
    let number: u64 = digits.parse().map_err(|_| "expected a size such as 500M or 5G".to_owned())?;
    number.checked_mul(1 << shift).ok_or_else(|| "too large".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_have_units() {
        let sizes = ["0", "10", "1k", "500M", "5GiB", "2TB"].map(parse_size);
        assert_eq!(sizes, [0, 10, 1 << 10, 500 << 20, 5 << 30, 2 << 40].map(Ok));
        for bad in ["", "G", "5X", "1.5G", "-1", "99999999T"] {
            assert!(parse_size(bad).is_err(), "{bad}");
        }
    }
}
