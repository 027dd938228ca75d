//! The end of `setup`: checks the machine, prints the DNS records, and waits for them and for the certificate.

use super::plan::Plan;
use super::{pause, status};
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::print;
use crate::cli::operation::doctor;
use mail_api::admin::{DoctorRequest, ErrorKind, Finding, SetupProgress, command};
use mail_operations::doctor::result;
use node_server::admin::{Client, ClientError};
use node_server::limits::{CLI_WAIT_INTERVAL, SETUP_POLL_INTERVAL_MAX};
use std::net::SocketAddr;

pub fn run(plan: &Plan, domain: &str) -> Result<Exit, Failure> {
    let mut before = findings(plan)?;
    // The next steps deal with these.
    before.retain(|finding| match finding.check.as_str() {
        "records" | "certificate" => false,
        check => check != "address" || !doctor::is_problem(finding),
    });
    print("\n")?;
    doctor::print(&before)?;
    if let Some(zone) = progress(plan, domain)?.zone {
        print(&format!("\nPublish these DNS records:\n\n{zone}"))?;
    }
    if !plan.waits {
        print("\nOnce the records are published, check with: mailnode doctor\n")?;
        return print_login(plan);
    }
    print("\n")?;
    wait(|| missing_records(plan, domain))?;
    print("The needed DNS records are published.\n")?;
    if missing_certificate(plan, domain)?.is_some() {
        // Ends the back-off from the time when the name had no address.
        plan.call(command::CertificateRenew { names: Vec::new(), all: false, new_key: false })?;
        wait(|| missing_certificate(plan, domain))?;
    }
    let mut after = findings(plan)?;
    let is_new = |finding: &Finding| !before.contains(finding) && !["disk", "clock"].contains(&finding.check.as_str());
    after.retain(|finding| is_new(finding) || doctor::is_problem(finding));
    print("\n")?;
    doctor::print(&after)?;
    if after.iter().any(doctor::is_problem) {
        print("\nFix the problems above, then check with: mailnode doctor\n")?;
    }
    print_login(plan)
}

fn findings(plan: &Plan) -> Result<Vec<Finding>, Failure> {
    doctor::ask(&mut Client::connect(&plan.config.data)?, DoctorRequest::default())
}

fn progress(plan: &Plan, domain: &str) -> Result<SetupProgress, Failure> {
    let (domain, public_addresses) = (Some(domain.to_owned()), plan.public_addresses.clone());
    Ok(plan.call(command::SetupProgress { domain, public_addresses })?)
}

/// Polls until nothing is missing, and prints what is whenever that changes.
fn wait(missing: impl Fn() -> Result<Option<String>, Failure>) -> Result<(), Failure> {
    let (mut printed, mut interval) = (String::new(), CLI_WAIT_INTERVAL);
    loop {
        let what = match missing() {
            Ok(None) => return Ok(()),
            Ok(Some(what)) => what,
            Err(Failure::Client(ClientError::Node(why))) if why.kind == ErrorKind::Unavailable => {
                format!("the cluster: {why}")
            }
            Err(failure) => return Err(failure),
        };
        if what != printed {
            print(&format!("Waiting for {what}\n"))?;
            printed = what;
        }
        pause(interval);
        interval = (interval + interval / 4).min(SETUP_POLL_INTERVAL_MAX);
    }
}

fn missing_records(plan: &Plan, domain: &str) -> Result<Option<String>, Failure> {
    let mut lines = String::new();
    for record in progress(plan, domain)?.needed.iter().filter(|record| result(record) != "ok") {
        let remark = record.check.as_ref().map_or("", |check| &check.remark);
        lines += format!("\n  {:5}{}  {remark}", record.kind, record.name).trim_end();
    }
    Ok((!lines.is_empty()).then(|| format!("these records (resolvers may take up to an hour to see them):{lines}")))
}

fn missing_certificate(plan: &Plan, domain: &str) -> Result<Option<String>, Failure> {
    Ok(progress(plan, domain)?.pending_certificate.map(|pending| {
        let retry = if pending.has_failed { "\n  To retry at once: mailnode certificate renew" } else { "" };
        let reason = pending.reason.map(|reason| format!(": {reason}{retry}"));
        format!("the certificate of {}{}", plan.config.hostname, reason.unwrap_or_default())
    }))
}

fn print_login(plan: &Plan) -> Result<Exit, Failure> {
    let status = status(&plan.config.data)?;
    let port = |service: &str| {
        let listener = status.listeners.iter().find(|listener| listener.name == service)?;
        listener.address.parse::<SocketAddr>().ok().map(|address| address.port())
    };
    let (host, mut text) = (&status.hostname, "\n".to_owned());
    if let Some((imap, submission)) = port("imaps").zip(port("submissions")) {
        text += &format!("Mail programs use {host} with TLS: IMAP on port {imap}, submission on port {submission}.\n");
    }
    if let Some(port) = port("https") {
        let port = if port == 443 { String::new() } else { format!(":{port}") };
        text += &format!("Log in at https://{host}{port}/ with your full address.\n");
    }
    print(&text)
}
