//! The time from the first start of a cluster to the end of its setup, and the steps that are possible only then.
//! The link to the wizard is a password link of the first administrator.

use super::{configure, full_hostname, host};
use crate::admin::access::password_link;
use crate::admin::addresses::aliases;
use crate::admin::arguments::{check_single, new_address};
use crate::admin::errors::transient;
use crate::admin::hosting::domains;
use crate::admin::people::rename;
use crate::admin::{Admin, unreadable};
use crate::limits::admin::{SETUP_ADDRESSES_MAX, SETUP_CORRECTION_MS, SETUP_LINK_VALID_SECONDS};
use cluster::Cluster;
use mail_api::admin::{AdminError, HostnameChange};
use mail_api::password_link::LinkItem;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, domain_of, registry, view};
use model::{AccountId, NodeId, mailbox};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

#[derive(Serialize, Deserialize)]
pub(super) struct FirstRun {
    /// The fingerprint of the cluster's CA. A restored cluster has another one.
    cluster: String,
    founder: NodeId,
    administrator: AccountId,
    /// The host whose addresses the operator has entered.
    pub(super) hostname: String,
    pub(super) public_addresses: Vec<IpAddr>,
}

/// What the founding node proposes once it has created the first administrator.
pub fn begin_first_run(cluster: &Cluster, administrator: AccountId) -> DirectoryCommand {
    let status = cluster.status();
    let (cluster, founder) = (status.ca_fingerprint, status.node);
    let run = FirstRun { cluster, founder, administrator, hostname: String::new(), public_addresses: Vec::new() };
    DirectoryCommand::SetSetting { name: registry::FIRST_RUN, value: run.encode().map(Into::into) }
}

impl FirstRun {
    fn encode(&self) -> Option<String> {
        serde_json::to_string(self).ok()
    }
}

/// The first run and the address of its administrator, unless it is over.
pub(super) fn current(admin: &Admin) -> Result<Option<(FirstRun, String)>, AdminError> {
    let directory = &admin.services.directory;
    let stored = directory.setting(&registry::FIRST_RUN).map_err(unreadable)?;
    let run = stored.and_then(|text| serde_json::from_str::<FirstRun>(&text).ok());
    let Some(run) = run.filter(|run| run.cluster == admin.services.cluster.status().ca_fingerprint) else {
        return Ok(None);
    };
    let account = directory.account_by_id(run.administrator).map_err(unreadable)?;
    Ok(account.filter(|row| row.admin && row.enabled).map(|row| (run, row.address)))
}

fn required(admin: &Admin) -> Result<(FirstRun, String), AdminError> {
    let reason = "this cluster is already set up; log in at /admin, or for a lost password run: \
                  mailnode account password-link ADDRESS";
    current(admin)?.ok_or_else(|| AdminError::refused(reason))
}

pub(super) async fn link(admin: &Admin) -> Result<LinkItem, AdminError> {
    let (run, address) = required(admin)?;
    let refused = |reason: &str| AdminError::refused(reason);
    if run.founder != admin.services.cluster.status().node {
        return Err(refused("this node has joined a cluster").remedy("create the link on the cluster's first node"));
    }
    let machine = host::machine(admin).await?;
    if !machine.has_wizard {
        return Err(refused("this binary was built without the web page; run setup without --link"));
    }
    let origin =
        machine.direct_origin.ok_or_else(|| refused("this node has no HTTPS port; run setup without --link"))?;
    let page = format!("{origin}/admin#/setup?token=");
    password_link::issue(admin, (run.administrator, address), &page, SETUP_LINK_VALID_SECONDS).await
}

pub(super) async fn set_host(admin: &Admin, typed: &str, public_addresses: Vec<IpAddr>) -> Result<(), AdminError> {
    let (run, _) = required(admin)?;
    let hostname = full_hostname(typed.trim()).map_err(|why| AdminError::refused(format!("{typed:?}: {why}")))?;
    if public_addresses.len() > SETUP_ADDRESSES_MAX {
        return Err(AdminError::refused(format!("expected at most {SETUP_ADDRESSES_MAX} public addresses")));
    }
    let is_fixed = host::machine(admin).await?.hostname_change == HostnameChange::Fixed;
    if is_fixed && hostname != admin.services.hostname {
        return Err(AdminError::refused("change the host name in the node's configuration, then restart it"));
    }
    // A swap cannot reopen a setup that has finished meanwhile. It also stores the audit record before the restart.
    let swaps = vec![Swap::new(
        registry::FIRST_RUN,
        run.encode(),
        FirstRun { hostname: hostname.clone(), public_addresses, ..run }.encode(),
    )];
    admin.change_directory(DirectoryCommand::SwapSettings { swaps }).await?;
    if is_fixed { Ok(()) } else { host::of(admin)?.set_hostname(hostname).await }
}

pub(super) async fn set_address(admin: &Admin, typed: &str) -> Result<(), AdminError> {
    let (run, old) = required(admin)?;
    check_single(typed).map_err(|_| AdminError::refused(format!("{typed:?}: expected one plain address")))?;
    let new = new_address(admin, typed.trim())?;
    if !domain_of(&new).contains('.') {
        return Err(AdminError::refused(format!("{typed:?}: expected a full domain such as example.org")));
    }
    if new == old {
        return Ok(());
    }
    configure::domain(admin, Some(domain_of(&new))).await?;
    rename::set_address(admin, &old, &new).await?;
    if is_in_use(admin, run.administrator, domain_of(&old)).await? {
        return Ok(());
    }
    // The old address is a placeholder or a typo. If its domain stayed local, no mail to that domain would leave.
    aliases::remove(admin, &old).await?;
    match domains::remove(admin, domain_of(&old)).await {
        Err(error) if !error.is_refusal() => Err(error),
        // It is refused while accounts or aliases use it.
        _ => Ok(()),
    }
}

/// Whether mail may come for the account's former address. A cluster that is run without setup stays in its first run.
async fn is_in_use(admin: &Admin, id: AccountId, former_domain: &str) -> Result<bool, AdminError> {
    let services = &admin.services;
    let Some(account) = services.directory.account_by_id(id).map_err(unreadable)? else { return Ok(true) };
    let is_old = services.clock.now().saturating_sub(account.created_at) > SETUP_CORRECTION_MS;
    let domain = services.directory.with_rows(|rows| view::domain(rows, former_domain)).map_err(unreadable)?;
    let has_catch_all = domain.is_some_and(|domain| domain.catch_all.is_some());
    let rows = services.cluster.read(account.shard).await;
    let rows = rows.map_err(transient)?;
    // Unlike the number of messages, this remembers those that POP3 has fetched.
    let mailbox = mailbox::row::account(&rows, id).map_err(unreadable)?;
    let had_mail = mailbox.is_some_and(|mailbox| mailbox.index.is_none_or(|index| index.threads > 0));
    Ok(is_old || has_catch_all || had_mail)
}

pub(super) async fn finish(admin: &Admin) -> Result<(), AdminError> {
    let Some((run, _)) = current(admin)? else { return Ok(()) };
    admin.change_directory(DirectoryCommand::SetPasswordLink { account: run.administrator, link: None }).await?;
    admin.set_setting(registry::FIRST_RUN, None).await.map(drop)
}
