//! What `doctor` says about the spam filter.

use super::dns_lists::CHECK;
use crate::admin::Admin;
use mail_api::admin::{Finding, Severity};

/// Traps that have no effect, and a filter without DNS lists.
pub async fn spam_findings(admin: &Admin) -> Vec<Finding> {
    let (filter, values) = (&admin.services.spam, admin.services.settings.current());
    let mut findings = Vec::new();
    // Without a quorum no address is a trap.
    if filter.is_on() && admin.services.directory.catch_up().await {
        for trap in &values.spam_traps {
            let Ok(address) = trap.parse() else { continue };
            if !filter.learner.is_trap(&address).await {
                let text = format!("the trap {trap} has no effect, because it is in use or not local");
                findings.push(Severity::Warning.finding("spam", text, "set spam-trap to unused local addresses"));
            }
        }
    }

    if filter.is_on() && values.dnsbl.is_empty() && values.uribl.is_empty() && !admin.services.cluster.is_witness() {
        let text = "the spam filter asks no DNS list, so it misses much bulk spam";
        findings.push(Severity::Skipped.finding(CHECK, text, "see: mailnode spam dns-lists show"));
    }
    findings
}
