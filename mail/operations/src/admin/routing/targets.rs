//! Says what becomes of the final targets of a recipient, and which archives get a copy. Pure.

use super::steps::Steps;
use crate::limits::admin::EXPLAINED_STEPS_MAX;
use mail::directory::routing::{Hop, Routing, Rule};
use mail::recipients::Resolved;
use mail_api::admin::RouteStepKind as Kind;
use model::directory::view::Target;
use protocols::address::Address;
use std::collections::BTreeMap;

/// `of_sender` is the rule for own clients. With `has_strangers` their mail is described too, where it goes another way.
pub(super) fn describe(routing: &Routing, of_sender: Option<&Rule>, has_strangers: bool, resolved: &Resolved) -> Steps {
    let mut steps = Steps::default();
    for target in resolved.targets.iter().take(EXPLAINED_STEPS_MAX) {
        match target {
            Target::Account { address, folder, .. } => {
                let place = folder.as_ref().map(|name| format!(", in the folder {name} if that exists"));
                let text = format!("Delivered to the mailbox of {address}{}.", place.unwrap_or_default());
                steps.add(Kind::Mailbox, address, text);
            }
            Target::Waiting { address, .. } => {
                let text = format!("Mail to {address} waits in the queue until its new user can have that address.");
                steps.add(Kind::Mailbox, address, text);
            }
            Target::Outside(address) => {
                outside(routing, of_sender, ("Mail", address), &mut steps);
                if has_strangers && routing.deciding_rule(of_sender, address) != routing.deciding_rule(None, address) {
                    outside(routing, None, ("A stranger's mail", address), &mut steps);
                }
            }
        }
    }
    let more = resolved.targets.len().saturating_sub(EXPLAINED_STEPS_MAX);
    if more > 0 {
        let text = format!("{more} more targets are not shown (limit: {EXPLAINED_STEPS_MAX}).");
        steps.add(Kind::Omitted, &resolved.recipient.address.to_string(), text);
    }
    steps
}

fn outside(routing: &Routing, of_sender: Option<&Rule>, (mail, address): (&str, &str), steps: &mut Steps) {
    let rule = routing.deciding_rule(of_sender, address);
    let (kind, fate) = match routing.next_hop(of_sender, address) {
        Hop::Host(host) if rule.is_some() => (Kind::NextHop, format!("is sent to {host}")),
        Hop::Host(host) => (Kind::Relay, format!("is sent to the relay {host}, because no rule matches")),
        Hop::Mx => (Kind::Mx, "is sent to the MX hosts of its domain".to_owned()),
        Hop::Discard => (Kind::Discard, "is discarded, and its sender is not told".to_owned()),
    };
    steps.add_by(rule, kind, address, format!("{mail} to {address} {fate}."));
}

/// `copies` are the recipients that delivery adds for these archives.
pub(super) fn archives(archives: &BTreeMap<String, Rule>, copies: &[Resolved]) -> Steps {
    let mut steps = Steps::default();
    for (name, rule) in archives.iter().take(EXPLAINED_STEPS_MAX) {
        let is_copied = Address::parse(name).is_ok_and(|to| copies.iter().any(|copy| copy.recipient.address == to));
        let text = match is_copied {
            true => format!("A copy goes to the archive {name}, and the sender is not told."),
            false => format!("The archive {name} leads to no account, so its copy is lost."),
        };
        steps.add_by(Some(rule), Kind::Archive, name, text);
    }
    steps
}
