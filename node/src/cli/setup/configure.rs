//! Has the node run the steps that change the cluster (`mail_operations::admin::setup`), and reports them.

use super::plan::Plan;
use crate::cli::exit::Failure;
use crate::cli::listing::print;
use crate::cli::people::address::warn;
use crate::cli::run::weakness;
use crate::cli::settings::override_note;
use mail_api::admin::{SettingsEdit, SetupAdministrator, SetupDomain, command};
use mail_core::directory::routing::Relay;
use node_server::boot::PASSWORD_FILE;
use std::{fs, io};

/// Returns the domain whose records are to be published.
pub fn run(plan: &mut Plan) -> Result<String, Failure> {
    let is_further_node = plan.file.join.is_some();
    joined(plan)?;
    let domain = domain(plan)?;
    if let Some(address) = &plan.account {
        account(plan, address)?;
        plan.file.account = None;
        plan.file.write(&plan.config.data)?;
    }
    relay(plan)?;
    if plan.outside_checks {
        plan.call(command::SetupOutsideChecks { enabled: true })?;
    }
    super::dns_lists::configure(plan)?;
    acme(plan)?;
    // A further node may join while the wizard is still open.
    if !is_further_node {
        plan.call(command::SetupFinish)?;
    }
    Ok(domain)
}

/// Forgets the token, which has served.
fn joined(plan: &mut Plan) -> Result<(), Failure> {
    let (join, _) = (plan.file.join.take(), plan.file.token.take());
    plan.file.write(&plan.config.data)?;
    let status = super::status(&plan.config.data)?;
    if join.is_some() && status.nodes.len() < 2 {
        let reason = format!("{} holds a cluster of its own; only an empty data directory can join", status.data);
        return Err(io::Error::other(reason).into());
    }
    let (hostname, data, count) = (&status.hostname, &status.data, status.nodes.len());
    let size = if count > 1 { format!(" as one of {count} nodes") } else { String::new() };
    print(&format!("{hostname} is running{size}, with its data in {data}.\n")).map(drop)
}

fn domain(plan: &Plan) -> Result<String, Failure> {
    let SetupDomain { name, is_added, has_others } =
        plan.call(command::SetupDomain { name: plan.file.domain.clone() })?;
    if is_added {
        print(&format!("Added the domain {name}.\n"))?;
    }
    if has_others {
        print(&format!("This setup is for {name}. For each other domain: mailnode dns DOMAIN --check\n"))?;
    }
    Ok(name)
}

fn account(plan: &Plan, address: &str) -> Result<(), Failure> {
    let (password, first) = (plan.password.clone(), plan.config.data.join(PASSWORD_FILE));
    // The first start has created it for this setup, with a password that nobody has seen.
    let is_unclaimed = plan.file.account.is_some() && first.exists();
    let command = command::SetupAdministrator { address: address.to_owned(), password, is_unclaimed };
    let SetupAdministrator { is_unchanged, generated } = plan.call(command)?;
    if is_unchanged {
        return print(&format!("{address} exists already and keeps its password.\n")).map(drop);
    }
    print(&format!("Created the administrator {address}.\n"))?;
    if let Some(password) = generated {
        print(&format!("Its password is shown only once: {password}\n"))?;
    }
    if let Some(weak) = weakness(address, plan.password.as_deref()) {
        eprintln!("mailnode: warning: weak password accepted ({weak})");
    }
    if is_unclaimed {
        fs::remove_file(first)?;
    }
    Ok(())
}

fn relay(plan: &Plan) -> Result<(), Failure> {
    let Some(relay) = plan.relay.get("relay") else { return Ok(()) };
    let mut values = plan.relay.clone();
    let settings = plan.call(command::SettingsList)?;
    let stored = settings.iter().find(|setting| setting.name == "relay").and_then(|setting| setting.cluster.first());
    if let Some(old) = stored.filter(|old| !relay.contains(old)) {
        // These were given for the old relay. Without one, or with a known one, SPF terms are those of routes.
        values.entry("relay-login".to_owned()).or_default();
        if old.parse::<Relay>().is_ok_and(|old| old.provider.is_none()) {
            values.entry("relay-spf".to_owned()).or_default();
        }
    }

    let keeps_login = || settings.iter().any(|setting| setting.name == "relay-login" && !setting.cluster.is_empty());
    let has_login = values.get("relay-login").map_or_else(keeps_login, |login| !login.is_empty());

    let outcome = plan.call(command::SettingsChange(SettingsEdit { values, ..SettingsEdit::default() }))?;
    let how = if has_login { "with" } else { "without" };
    print(&format!("Outgoing mail goes through the relay {}, {how} a login.\n", relay.concat()))?;
    print(&outcome.overrides.iter().map(override_note).collect::<String>())?;
    outcome.warnings.iter().for_each(|warning| warn(warning));
    Ok(())
}

fn acme(plan: &mut Plan) -> Result<(), Failure> {
    let Some(options) = plan.acme.take() else { return Ok(()) };
    let listeners = super::status(&plan.config.data)?.listeners;
    let is_reachable = listeners.iter().any(|listener| matches!(listener.name.as_str(), "http" | "https"));
    if !is_reachable && options.dns_server.is_none() {
        warn(
            "ACME stays off: no CA can reach this node while other programs have its HTTP and HTTPS ports; see \
             \"Behind a web server\" in the manual",
        );
        return Ok(());
    }

    if let Some(directory) = plan.call(command::SetupAcme(Box::new(options)))? {
        print(&format!("Certificates are ordered from {directory}, under its terms of service.\n"))?;
    }
    plan.file.acme_decided = true;
    Ok(plan.file.write(&plan.config.data)?)
}
