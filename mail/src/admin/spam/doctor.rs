//! What `doctor` says about the spam filter.

use crate::admin::Admin;
use crate::admin::errors::unreadable;
use mail_api::admin::{AdminError, Finding, Severity};

/// Held accounts, and traps that have no effect.
///
/// # Errors
/// `Unavailable` when the rows cannot be read.
pub async fn spam_findings(admin: &Admin) -> Result<Vec<Finding>, AdminError> {
    let (filter, values) = (&admin.services.spam, admin.services.settings.current());
    let mut findings = Vec::new();
    for held in filter.held_accounts().map_err(unreadable)? {
        let text = format!("the outgoing mail of {} is held: {}", held.address, held.detail());
        findings.push(Severity::Warning.finding("spam", text, "check the account, then see: mailnode spam release -h"));
    }
    // Without a quorum no address is a trap.
    if filter.is_on() && admin.services.directory.catch_up().await {
        for trap in &values.spam_traps {
            let Ok(address) = trap.parse() else { continue };
            if !filter.is_trap(&address).await {
                let text = format!("the trap {trap} has no effect, because it is in use or not local");
                findings.push(Severity::Warning.finding("spam", text, "set spam-trap to unused local addresses"));
            }
        }
    }
    Ok(findings)
}
