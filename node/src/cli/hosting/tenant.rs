//! `domain tenant`, `domain directory` and `domain cap`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::people::address;
use clap::Args;
use mail_api::admin::{Tenancy, command};
use mail_core::units::plausible::small_size;
use node_server::admin::Client;
use node_server::terminal::Destructive;

/// `domain tenant`
#[derive(Debug, Args)]
pub struct TenantArguments {
    /// Domain name
    domain: String,
    /// Name of the tenant; its domains share folders only with each other
    tenant: Option<String>,
    /// Take the domain out of its tenant
    #[arg(long, conflicts_with = "tenant", add = Destructive)]
    off: bool,
    /// How it is shown
    #[command(flatten)]
    listing: Listing,
}

/// `domain directory`
#[derive(Debug, Args)]
pub struct DirectoryArguments {
    /// Domain name
    domain: String,
    /// Let its users see the names, addresses and busy times of their domain or tenant (the default)
    #[arg(long)]
    on: bool,
    /// Let its users see nobody, and nobody see them, unless they share
    #[arg(long, conflicts_with = "on", add = Destructive)]
    off: bool,
    /// How it is shown
    #[command(flatten)]
    listing: Listing,
}

/// `domain cap`
#[derive(Debug, Args)]
pub struct CapArguments {
    /// Domain name
    domain: String,
    /// Maximum number of accounts; 0 means no limit
    #[arg(long)]
    accounts: Option<u64>,
    /// Maximum sum of the accounts' quotas, such as 100G; 0 means no limit
    #[arg(long, value_name = "SIZE", value_parser = parse_size)]
    bytes: Option<u64>,
    /// Remove the cap
    #[arg(long, conflicts_with_all = ["accounts", "bytes"], add = Destructive)]
    off: bool,
    /// How it is shown
    #[command(flatten)]
    listing: Listing,
}

fn parse_size(text: &str) -> Result<u64, &'static str> {
    mail_core::units::bytes(text).ok_or("expected a size such as 500M or 100G: a whole number and K, M, G or T")
}

pub fn tenant(client: &mut Client, arguments: TenantArguments) -> Result<Exit, Failure> {
    let TenantArguments { domain, tenant, off, listing: how } = arguments;
    let tenancy = match off || tenant.is_some() {
        true => client.call(command::DomainTenant { domain, tenant })?,
        false => client.call(command::DomainTenancy { domain })?,
    };
    show(&tenancy, how)
}

pub fn directory(client: &mut Client, arguments: DirectoryArguments) -> Result<Exit, Failure> {
    let DirectoryArguments { domain, on, off, listing: how } = arguments;
    let tenancy = match on || off {
        true => client.call(command::DomainDirectory { domain, on })?,
        false => client.call(command::DomainTenancy { domain })?,
    };
    if how.json {
        return listing::json(&tenancy);
    }
    let row = |item: &Tenancy| {
        let state = if item.directory_off { "off" } else { "on" };
        vec![item.domain.clone(), item.tenant.clone().unwrap_or_default(), state.to_owned()]
    };
    listing::show(&[tenancy], how, &["DOMAIN", "TENANT", "DIRECTORY"], row)
}

/// A limit that is not given stays.
pub fn cap(client: &mut Client, arguments: CapArguments) -> Result<Exit, Failure> {
    let CapArguments { domain, accounts, bytes, off, listing: how } = arguments;
    let now = client.call(command::DomainTenancy { domain: domain.clone() })?;
    if !off && accounts.is_none() && bytes.is_none() {
        return show(&now, how);
    }
    if let Some(warning) = bytes.and_then(|bytes| small_size("the cap", bytes)) {
        address::warn(&warning);
    }
    let limit = |given: Option<u64>, kept: Option<u64>| given.or(kept).filter(|limit| *limit > 0 && !off);
    let (accounts, bytes) = (limit(accounts, now.accounts_max), limit(bytes, now.bytes_max));
    show(&client.call(command::DomainCap { domain, accounts, bytes })?, how)
}

fn show(tenancy: &Tenancy, how: Listing) -> Result<Exit, Failure> {
    tenancy.warnings.iter().for_each(|warning| address::warn(warning));
    if how.json {
        return listing::json(tenancy);
    }
    let unlimited = || "unlimited".to_owned();
    let size = |bytes: Option<u64>| bytes.map_or_else(unlimited, listing::bytes);
    let row = |item: &Tenancy| {
        let (tenant, accounts) = (item.tenant.clone().unwrap_or_default(), item.accounts.to_string());
        let accounts_max = item.accounts_max.map_or_else(unlimited, |most| most.to_string());
        vec![item.domain.clone(), tenant, accounts, accounts_max, size(item.bytes), size(item.bytes_max)]
    };
    let titles = ["DOMAIN", "TENANT", "ACCOUNTS", "ACCOUNT CAP", "SUM OF QUOTAS", "BYTE CAP"];
    listing::show(std::slice::from_ref(tenancy), how, &titles, row)
}
