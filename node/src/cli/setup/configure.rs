//! The steps of `setup` that change the cluster. Each adds what is missing and leaves what exists.

use super::plan::Plan;
use crate::admin::{AdminCommand, AdminError, AdminReply, Client, ClientError};
use crate::boot::PASSWORD_FILE;
use crate::cli::exit::Failure;
use crate::cli::listing::print;
use crate::cli::run::{unexpected, weakness};
use crate::config::default_domain;
use mail::doctor::{WELL_KNOWN_LISTS, WELL_KNOWN_SERVER};
use mail_api::admin::{
    CertificateCommand, CertificateList, CertificateReply, SettingTexts, SettingsCommand, SettingsEdit, SettingsReply,
};
use protocols::address::is_at_or_below;
use std::{fs, io};

/// Returns the domain whose records are to be published.
pub fn run(plan: &mut Plan) -> Result<String, Failure> {
    joined(plan)?;
    let domain = domain(plan)?;
    if let Some(address) = &plan.account {
        account(plan, address)?;
        plan.file.account = None;
        plan.file.write(&plan.config.data)?;
    }
    if plan.outside_checks {
        outside_checks(plan)?;
    }
    acme(plan)?;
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
    let take = |reply| if let AdminReply::Domains(items) = reply { Some(items) } else { None };
    let items = Client::connect(&plan.config.data)?.list(AdminCommand::DomainList, take, |item| item.name.clone())?;
    let (local, hostname) = (Vec::from_iter(items.into_iter().map(|item| item.name)), &plan.config.hostname);
    let public = local.iter().filter(|name| name.contains('.'));
    let nearest = public.clone().min_by_key(|name| !is_at_or_below(hostname, name));
    let name = plan.file.domain.as_ref().or(nearest).cloned().unwrap_or_else(|| default_domain(hostname));
    if !local.contains(&name) {
        plan.call(AdminCommand::DomainAdd { name: name.clone() })?;
        print(&format!("Added the domain {name}.\n"))?;
    }
    if public.into_iter().any(|other| *other != name) {
        print(&format!("This setup is for {name}. For each other domain: mailnode dns DOMAIN --check\n"))?;
    }
    Ok(name)
}

fn account(plan: &Plan, address: &str) -> Result<(), Failure> {
    let (password, first) = (plan.password.clone(), plan.config.data.join(PASSWORD_FILE));
    let is_unclaimed = plan.file.account.is_some() && first.exists();
    let reply = match plan.call(AdminCommand::AccountShow { address: address.to_owned() }) {
        // The first start has created it for this setup, with a password that nobody has seen.
        Ok(_) if is_unclaimed => plan.call(AdminCommand::AccountPassword { address: address.to_owned(), password })?,
        Ok(_) => return print(&format!("{address} exists already and keeps its password.\n")).map(drop),
        Err(ClientError::Node(AdminError::Refused(_))) => {
            plan.call(AdminCommand::AccountAdd { address: address.to_owned(), password, admin: true })?
        }
        Err(error) => return Err(error.into()),
    };
    print(&format!("Created the administrator {address}.\n"))?;
    if let AdminReply::Password(password) = reply {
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

fn outside_checks(plan: &Plan) -> Result<(), Failure> {
    let AdminReply::Settings(SettingsReply::List(items)) = plan.call(AdminCommand::Settings(SettingsCommand::List))?
    else {
        return Err(unexpected());
    };
    let mut values = SettingTexts::from([
        ("check-smtp".to_owned(), vec![WELL_KNOWN_SERVER.to_owned()]),
        ("check-dnsbl".to_owned(), WELL_KNOWN_LISTS.map(str::to_owned).to_vec()),
    ]);
    values.retain(|name, _| items.iter().any(|item| item.name == *name && item.value.is_empty()));
    if !values.is_empty() {
        plan.call(AdminCommand::Settings(SettingsCommand::Change(SettingsEdit { values, ..SettingsEdit::default() })))?;
    }
    Ok(())
}

fn acme(plan: &mut Plan) -> Result<(), Failure> {
    let Some(options) = plan.acme.take() else { return Ok(()) };
    let now = certificates(plan)?;
    if now.acme.is_none() && now.local.is_none_or(|local| local.self_signed) {
        let on = CertificateCommand::On { options: Box::new(options), reset: false };
        if let AdminReply::Certificate(CertificateReply::Acme(Some(acme))) = plan.call(AdminCommand::Certificate(on))? {
            print(&format!("Certificates are ordered from {}, under its terms of service.\n", acme.directory))?;
        }
    }
    plan.file.acme_decided = true;
    Ok(plan.file.write(&plan.config.data)?)
}

/// The first page, which has the hosts.
pub fn certificates(plan: &Plan) -> Result<CertificateList, Failure> {
    match plan.call(AdminCommand::Certificate(CertificateCommand::List { from: 0 }))? {
        AdminReply::Certificate(CertificateReply::List(list)) => Ok(*list),
        _ => Err(unexpected()),
    }
}
