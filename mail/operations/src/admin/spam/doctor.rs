//! What `doctor` says about the spam filter.

use crate::admin::Admin;
use mail_api::admin::{Finding, Severity};

/// Traps that have no effect.
pub async fn spam_findings(admin: &Admin) -> Vec<Finding> {
    let (filter, values) = (&admin.services.spam, admin.services.settings.current());
    let mut findings = Vec::new();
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
    findings
}
