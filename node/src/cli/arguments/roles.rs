//! Arguments of `account role`, `api-token` and `audit`.

use super::Listing;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use mail_api::admin::RoleName;
use std::time::Duration;

/// `account role`
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  mailnode account role ann@example.org help-desk\n  \
    mailnode account role ben@example.org domain-admin --domain example.org")]
pub struct RoleArguments {
    /// Account address
    pub address: String,
    /// New role
    #[arg(value_parser = role_name(), required_unless_present = "remove")]
    pub role: Option<RoleName>,
    /// Domain of a domain-admin; repeat for several
    #[arg(long = "domain", value_name = "DOMAIN", required_if_eq("role", "domain-admin"))]
    pub domains: Vec<String>,
    /// Make the account a plain user
    #[arg(long, conflicts_with_all = ["role", "domains"])]
    pub remove: bool,
}

/// `api-token`
#[derive(Debug, Subcommand)]
pub enum ApiTokenCommand {
    /// Create a token and print it, once
    #[command(after_help = "Examples:\n  mailnode api-token create monitoring --role read-only\n  \
        mailnode api-token create shop --role domain-admin --domain shop.example --valid 30d")]
    Create {
        /// Name that identifies it in the audit log
        name: String,
        /// What it may do
        #[arg(long, value_parser = role_name())]
        role: RoleName,
        /// Domain of a domain-admin; repeat for several
        #[arg(long = "domain", value_name = "DOMAIN", required_if_eq("role", "domain-admin"))]
        domains: Vec<String>,
        /// Token lifetime, such as 12h, 30d or 2y
        #[arg(long, value_name = "TIME", default_value = "90d", value_parser = validity)]
        valid: Duration,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// List tokens, also expired ones
    List(Listing),
    /// Revoke a token on all nodes
    Revoke {
        /// Token name
        name: String,
    },
}

/// `audit`
#[derive(Debug, Args)]
pub struct AuditArguments {
    /// Show only changes with this text in their actor, IP address or action
    pub search: Option<String>,
    /// Number of changes to show
    #[arg(long, value_name = "COUNT", default_value_t = 50)]
    pub limit: usize,
    /// How it is shown
    #[command(flatten)]
    pub listing: Listing,
}

fn role_name() -> impl TypedValueParser<Value = RoleName> {
    PossibleValuesParser::new(["admin", "domain-admin", "help-desk", "read-only"])
        .try_map(|name| serde_json::from_value::<RoleName>(name.into()))
}

fn validity(text: &str) -> Result<std::time::Duration, &'static str> {
    mail::units::duration(text).ok_or("expected a duration such as 12h or 90d")
}
