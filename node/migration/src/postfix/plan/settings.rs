//! Parameters that are one setting each, and milters.

use super::super::parse::table::{unbraced, words};
use super::{Planner, dkim};
use mail_core::limits::MESSAGE_BYTES_MAX;
use mail_core::units::size_text;

pub(super) fn plan(planner: &mut Planner<'_>) {
    let postconf = &planner.host.postconf;
    let explicit = |name: &str| postconf.is_set(name).then(|| postconf.get(name));
    if postconf.is_on("smtpd_sasl_auth_enable") {
        planner.set("smtpd_sasl_auth_enable", "smtp-auth", "true", "other hosts need TLS for it");
    }
    if let Some(bytes) = explicit("message_size_limit") {
        if bytes.parse::<u64>().is_ok_and(|bytes| bytes == 0 || bytes > MESSAGE_BYTES_MAX) {
            planner.not_carried(
                "message_size_limit",
                format!("a message can have at most {}", size_text(MESSAGE_BYTES_MAX)),
            );
        } else {
            planner.set("message_size_limit", "message-size", bytes, "");
        }
    }
    if let Some(time) = explicit("maximal_queue_lifetime") {
        planner.set("maximal_queue_lifetime", "queue-expiry", with_unit(time, 'd'), "");
    }
    if let Some(time) = explicit("delay_warning_time") {
        let time = if time.starts_with('0') { "never".to_owned() } else { with_unit(time, 'h') };
        planner.set("delay_warning_time", "queue-delay-notice", time, "");
    }
    for word in words(&postconf.get("smtpd_milters")) {
        milter(planner, word);
    }
}

fn with_unit(time: String, default: char) -> String {
    if time.ends_with(|last: char| last.is_ascii_digit()) { format!("{time}{default}") } else { time }
}

/// `word` is an address, or `{ ADDRESS, NAME=VALUE… }`.
fn milter(planner: &mut Planner<'_>, word: &str) {
    let (host, parts) = (planner.host, words(unbraced(word)));
    let Some(address) = parts.first().copied() else { return };
    if let Some(program) = dkim::built_in(host, address) {
        let text = format!("{address} is {program}; mailnode signs, verifies and enforces DMARC itself");
        return planner.not_needed("smtpd_milters", text);
    }
    let own_action = parts.iter().find_map(|part| part.strip_prefix("default_action=")).map(str::to_owned);
    let is_optional = own_action.unwrap_or_else(|| host.postconf.get("milter_default_action")) == "accept";
    let prefix = if is_optional { "optional:" } else { "" };
    let (item, remark) = match address.strip_prefix("unix:").or(address.strip_prefix("local:")) {
        Some(path) => {
            // smtpd may run chrooted to the queue directory.
            let below = format!("{}/{}", host.postconf.get("queue_directory"), path.trim_start_matches('/'));
            let path = if path.starts_with('/') && !host.files.may_exist(&below) { path } else { below.as_str() };
            (format!("{prefix}unix:{path}"), "the node's user must be able to open this socket")
        }
        None => (format!("{prefix}{}", address.trim_start_matches("inet:")), ""),
    };
    planner.set("smtpd_milters", "milter", item, remark);
}
