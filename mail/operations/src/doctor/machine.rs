//! Judges the clock, and shows the findings of a survey as checks. Pure.

use mail_api::admin::Severity::{Problem, Skipped, Warning};
use mail_api::admin::{Finding, ListenerItem};
use mail_core::health::{self, Kind, Level};
use std::net::IpAddr;

/// `is_synchronized` is `None` when the system does not say.
pub fn clock(now: model::UnixMillis, is_synchronized: Option<bool>) -> Finding {
    let now = mail_core::time::rfc3339(now);
    match is_synchronized {
        Some(true) => Finding::ok("clock", format!("{now}, synchronized")),
        Some(false) => {
            let remedy = "certificates and signatures need the right time: timedatectl set-ntp true";
            Warning.finding("clock", format!("{now}, not synchronized"), remedy)
        }
        None => {
            let text = format!("{now}; timedatectl does not say whether it is synchronized");
            Skipped.finding("clock", text, "compare it with another clock, and make sure that NTP runs")
        }
    }
}

/// Whether other servers can deliver to these listeners.
pub fn smtp_port(listeners: &[ListenerItem]) -> Option<Finding> {
    let smtp = listeners.iter().filter(|listener| listener.name == "smtp");
    let standard = Vec::from_iter(smtp.filter_map(|listener| listener.address.strip_suffix(":25")));
    let is_loopback = |host: &&str| host.trim_matches(['[', ']']).parse().is_ok_and(|host: IpAddr| host.is_loopback());
    if !standard.is_empty() && standard.iter().all(is_loopback) {
        let remedy = "unless a proxy on this machine forwards to it, give --bind an address that they can reach";
        return Some(Warning.finding("ports", "port 25 is open only on loopback, not to other servers", remedy));
    }

    let is_standard = !standard.is_empty();
    let remedy = if listeners.iter().any(|listener| listener.name == "smtp") {
        "forward ports 25, 80 and 443 to the node's, or start it as root without --port-offset"
    } else {
        "when the node is to take mail, remove `smtp = []` from [listeners] in its configuration file"
    };
    (!is_standard)
        .then(|| Warning.finding("ports", "the node is not on port 25, to which other servers deliver", remedy))
}

/// A finding as `doctor` shows it on the node `here`; `None` for a notice and for what `doctor` measures itself.
pub fn of_survey(finding: &health::Finding, here: &str) -> Option<Finding> {
    let subject = finding.subject.as_str();
    let check = match finding.kind {
        _ if finding.level == Level::Notice => return None,
        Kind::Dns | Kind::Records | Kind::BlockList => return None,
        Kind::Disk if subject == here => return None,
        Kind::Disk | Kind::DiskFault | Kind::ErasedEarly => "disk",
        Kind::Clock => "clock",
        Kind::Listener => "ports",
        Kind::Certificate => "certificate",
        Kind::LoginSource | Kind::NoAdministrator | Kind::OrphanedToken => "login",
        Kind::AccountHeld | Kind::DnsList => "spam",
        Kind::DeadAlias => "aliases",
        Kind::StoppedMail => "settings",
        Kind::Milter => "milter",
        Kind::Backup => "backup",
        Kind::Archive => "archive",
        Kind::Queue | Kind::Relay | Kind::RelayDown => "outgoing",
        Kind::Blocked => "blocked",
        _ => "node",
    };
    let remedy = finding.remedy.clone().unwrap_or_else(|| match finding.kind {
        Kind::Certificate => "see: mailnode certificate list".to_owned(),
        Kind::LoginSource => format!("see: mailnode auth show {subject}"),
        _ => "see: mailnode status".to_owned(),
    });
    let stops_mail_here = finding.level == Level::Critical && (subject.is_empty() || subject == here);
    let severity = if stops_mail_here || finding.kind == Kind::LoginSource { Problem } else { Warning };
    Some(severity.finding(check, &finding.text, remedy))
}
