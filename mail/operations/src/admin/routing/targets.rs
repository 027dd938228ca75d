//! Says what becomes of the final targets of a recipient, and which archives get a copy. Pure.

use super::steps::Steps;
use mail::directory::routing::{Action, Hop, Routing};
use mail::limits::admin::EXPLAINED_STEPS_MAX;
use mail::recipients::Resolved;
use mail_api::admin::RouteStepKind as Kind;
use model::directory::view::Target;
use std::collections::BTreeMap;

/// `sender` is empty for the null sender.
pub(super) fn describe(routing: &Routing, sender: &str, resolved: &Resolved) -> Steps {
    let mut steps = Steps::default();
    for target in resolved.targets.iter().take(EXPLAINED_STEPS_MAX) {
        match target {
            Target::Account { address, folder, .. } => {
                let place = folder.as_ref().map(|name| format!(", in the folder {name} if that exists"));
                let text = format!("Delivered to the mailbox of {address}{}.", place.unwrap_or_default());
                steps.add(Kind::Mailbox, address, text);
            }
            Target::Outside(address) => outside(routing, sender, address, &mut steps),
        }
    }
    let more = resolved.targets.len().saturating_sub(EXPLAINED_STEPS_MAX);
    if more > 0 {
        let text = format!("{more} more targets are not shown (limit: {EXPLAINED_STEPS_MAX}).");
        steps.add(Kind::Omitted, &resolved.recipient.address.to_string(), text);
    }
    steps
}

fn outside(routing: &Routing, sender: &str, address: &str, steps: &mut Steps) {
    let rule = routing.deciding_rule(sender, address);
    let (kind, fate) = match routing.next_hop(sender, address) {
        Hop::Host(host) if rule.is_some() => (Kind::NextHop, format!("is sent to {host}")),
        Hop::Host(host) => (Kind::Relay, format!("is sent to the relay {host}, because no rule matches")),
        Hop::Mx => (Kind::Mx, "is sent to the MX hosts of its domain".to_owned()),
        Hop::Discard => (Kind::Discard, "is discarded, and its sender is not told".to_owned()),
    };
    steps.add_by(rule, kind, address, format!("Mail to {address} {fate}."));
}

/// `copies` are the recipients that delivery adds. Each is shown with one of the rules that name it.
pub(super) fn archives(routing: &Routing, sender: &str, resolved: &Resolved, copies: &[Resolved]) -> Steps {
    let reached = resolved.targets.iter().map(|target| match target {
        Target::Account { address, .. } | Target::Outside(address) => address.clone(),
    });
    let mut rules = BTreeMap::new();
    for address in [sender.to_owned(), resolved.recipient.address.to_string()].into_iter().chain(reached) {
        for rule in routing.archive_rules(&address) {
            if let Action::Archive(archive) = &rule.action {
                rules.entry(archive.clone()).or_insert(rule);
            }
        }
    }
    let mut steps = Steps::default();
    for copy in copies.iter().take(EXPLAINED_STEPS_MAX) {
        let address = &copy.recipient.address;
        let name = format!("{}@{}", address.local_part(), address.domain_unicode());
        let text = format!("A copy goes to the archive {name}, and the sender is not told.");
        steps.add_by(rules.get(&name).copied(), Kind::Archive, &name, text);
    }
    steps
}
