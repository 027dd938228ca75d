//! How far setup has come: its answers, the DNS records and the certificate.

use super::configure::{has_own_certificate, nearest_domain};
use super::{first_run, host};
use crate::admin::Admin;
use crate::doctor::{address_record, is_needed, to_publish, zone};
use mail_api::admin::{
    AdminError, CertificateState, DnsRecordItem, PendingCertificate, RelayProvider, SetupProgress, SetupStatus, command,
};
use mail_core::directory::routing::{PROVIDERS, Provider};
use model::directory::domain_of;
use std::net::IpAddr;

pub(super) async fn status(admin: &Admin) -> Result<SetupStatus, AdminError> {
    let services = &admin.services;
    // Another node may have served the previous step.
    services.directory.catch_up().await;
    let ((run, administrator), machine) = (first_run::current(admin)?.unzip(), host::machine(admin).await?);
    let given = run.filter(|run| run.hostname == services.hostname && !run.public_addresses.is_empty());
    let acme_directory = services.acme.status().await?.map(|acme| acme.directory);
    Ok(SetupStatus {
        domain: match &administrator {
            Some(address) => domain_of(address).to_owned(),
            None => nearest_domain(admin).await?,
        },
        administrator,
        hostname: services.hostname.clone(),
        next_hostname: machine.next_hostname,
        hostname_change: machine.hostname_change,
        public_addresses: given.map_or(machine.public_addresses, |run| run.public_addresses),
        origin: services.local_node.webmail_origin(),
        outside_checks: services.settings.current().check_smtp.is_some(),
        acme_directory,
        has_own_certificate: has_own_certificate(admin),
        relay_providers: PROVIDERS.iter().map(relay_provider).collect(),
        relay_provider: services.directory.routing().relay().and_then(|relay| Some(relay.provider?.id.to_owned())),
    })
}

fn relay_provider(provider: &Provider) -> RelayProvider {
    RelayProvider {
        id: provider.id.to_owned(),
        name: provider.name.to_owned(),
        address: provider.usual_address.to_owned(),
        advice: provider.advice.to_owned(),
    }
}

pub(super) async fn check(
    admin: &Admin,
    domain: Option<String>,
    addresses: Vec<IpAddr>,
) -> Result<SetupProgress, AdminError> {
    let status = status(admin).await?;
    let domain = domain.unwrap_or(status.domain);
    let addresses = if addresses.is_empty() { status.public_addresses } else { addresses };
    let command = command::DnsRecords { domain: domain.clone(), check: true };
    let own = addresses.iter().map(|address| address_record(&status.hostname, *address)).collect();
    let (own, records) = futures::join!(host::of(admin)?.check(own), admin.services.local_node.execute(admin, command));
    let records = records?;
    let split = |records: Vec<DnsRecordItem>| -> (Vec<_>, Vec<_>) {
        records.into_iter().partition(|record| is_needed(record, &domain))
    };
    let (needed, recommended) = split(to_publish(&records, &status.hostname, &addresses));
    let zone = (!needed.is_empty())
        .then(|| format!(";; Needed\n{}\n;; Recommended\n{};; End\n", zone(&needed), zone(&recommended)));
    let (needed, recommended) = split(records);
    let pending_certificate = pending_certificate(admin).await?;
    Ok(SetupProgress { addresses: own?, needed, recommended, zone, pending_certificate })
}

async fn pending_certificate(admin: &Admin) -> Result<Option<PendingCertificate>, AdminError> {
    // The first page has the hosts.
    let list = admin.services.acme.list(0, None).await?;
    let own = list.certificates.into_iter().find(|item| item.name == admin.services.hostname);
    let is_missing = !has_own_certificate(admin) && own.as_ref().is_none_or(|item| item.expires_at.is_none());
    Ok(list.acme.filter(|_| is_missing).map(|acme| PendingCertificate {
        has_failed: acme.problem.is_some() || own.as_ref().is_some_and(|item| item.state == CertificateState::Failed),
        reason: acme.problem.or(own.and_then(|item| item.reason)),
    }))
}
