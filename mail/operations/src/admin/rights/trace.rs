//! Confines a trace to the mail of a domain administrator's domains.

use super::redaction::Tenant;
use mail_api::admin::TraceItem;
use mail_core::trace::{Subject, TraceEvent, sentence};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

const HIDDEN: &str = "(hidden)";
/// What is shown of a delivery for another tenant. Folders, hosts and replies are not.
const OUTCOME: [&str; 4] = ["from", "to", "attempt", "verdict"];

/// Keeps the messages from and to the tenant, and hides their other recipients.
pub fn confine(tenant: &Tenant, about: &str, events: &mut Vec<TraceItem>) {
    let about = about.trim().trim_matches(['<', '>']).to_lowercase();
    let subject = Subject::new(&about);
    let mut messages: BTreeMap<String, Vec<&mut TraceItem>> = BTreeMap::new();
    for (index, event) in events.iter_mut().enumerate() {
        messages.entry(message_key(index, event)).or_default().push(event);
    }
    let mut shown = BTreeSet::new();
    for (key, mut events) in messages {
        if !events.iter().flat_map(|event| addresses(event)).any(|address| tenant.owns(address)) {
            continue;
        }
        hide_others(tenant, &mut events);
        // Finding a message by a hidden recipient would reveal that recipient.
        let mut visible =
            events.iter().flat_map(|event| event.details.values()).flat_map(|text| text.split_whitespace());
        if message_id(&about) == Some(key.as_str()) || visible.any(|word| subject.matches(&word.to_lowercase())) {
            shown.insert(key);
        }
    }
    let all = std::mem::take(events).into_iter().enumerate();
    events.extend(all.filter(|(index, event)| shown.contains(&message_key(*index, event))).map(|(_, event)| event));
}

/// `events` are those of one message.
fn hide_others(tenant: &Tenant, events: &mut [&mut TraceItem]) {
    let is_shared = events.iter().flat_map(|event| addresses(event)).any(|address| tenant.is_others(address));
    let mut known = BTreeSet::new();
    for event in events.iter().filter(|event| is_envelope(event)) {
        known.extend(field(event, "from").chain(field(event, "header_from")).map(str::to_lowercase));
        // Only the recipients that the sender named: later ones can be members of another tenant's list.
        if field(event, "from").any(|sender| tenant.owns(sender)) {
            let is_logged_in = field(event, "account").any(|account| tenant.owns(account));
            let named = field(event, "to").filter(|to| !field(event, "expanded").any(|member| member == *to));
            known.extend(named.filter(|to| is_logged_in || !tenant.is_others(to)).map(str::to_lowercase));
        }
    }
    let is_visible = |address: &str| tenant.owns(address) || known.contains(&address.to_lowercase());
    for event in events {
        if is_shared && !is_envelope(event) {
            let is_own = field(event, "to").any(|to| is_visible(to) && !tenant.is_others(to));
            // The error of a script does not say whose it is.
            if !is_own && ["to", "error"].iter().any(|name| event.details.contains_key(*name)) {
                event.details.retain(|name, _| OUTCOME.contains(&name.as_str()));
            }
        }
        let mut hidden: Vec<_> = addresses(event).filter(|address| !is_visible(address)).map(str::to_owned).collect();
        // One address can be the end of another.
        hidden.sort_by_key(|address| Reverse(address.len()));
        for text in event.details.values_mut() {
            hidden.iter().for_each(|address| *text = text.replace(address, HIDDEN));
        }
        event.text = sentence(&event.event, &event.details);
    }
}

/// An early refusal has no id, and stands alone.
fn message_key(index: usize, event: &TraceItem) -> String {
    message_id(&event.id).map_or_else(|| index.to_string(), str::to_owned)
}

/// The parts of a message in the queue differ in the last digit of their ids.
fn message_id(id: &str) -> Option<&str> {
    id.get(..31)
}

fn is_envelope(event: &TraceItem) -> bool {
    TraceEvent::parse(&event.event).is_some_and(|known| known.is_envelope(&event.details))
}

fn field<'a>(event: &'a TraceItem, name: &'static str) -> impl Iterator<Item = &'a str> {
    event.details.get(name).into_iter().flat_map(|text| words(text)).filter(|word| word.contains('@'))
}

fn addresses(event: &TraceItem) -> impl Iterator<Item = &str> {
    let details = event.details.iter().filter(|(name, _)| *name != "message_id");
    details.flat_map(|(_, text)| words(text)).filter(|word| word.contains('@'))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| letter.is_whitespace() || "<>,;:()[]".contains(letter))
}
