//! Removes from a reply what its caller must not see: the content of mail, and other domains.

use super::domain_of;
use crate::admin::Admin;
use mail_api::admin::{AdminReply, Caller, RoleName, TraceItem};
use std::collections::BTreeSet;

const HIDDEN: &str = "(hidden)";

pub fn redact(admin: &Admin, caller: &Caller, mut reply: AdminReply) -> AdminReply {
    if caller.role.name == RoleName::Admin {
        return reply;
    }
    if let AdminReply::Deleted(page) = &mut reply {
        page.messages.iter_mut().for_each(|message| (message.from, message.subject) = Default::default());
    }
    if let Some(domains) = caller.domains() {
        Tenant { admin, domains }.confine(&mut reply);
    }
    reply
}

struct Tenant<'a> {
    admin: &'a Admin,
    domains: &'a [String],
}

impl Tenant<'_> {
    fn confine(&self, reply: &mut AdminReply) {
        let drop_others = |lines: &mut Vec<String>| lines.retain(|line| !words(line).any(|word| self.is_others(word)));
        match reply {
            AdminReply::Changed(change) => {
                [&mut change.updated, &mut change.warnings].into_iter().for_each(drop_others)
            }
            AdminReply::Removed(gone) => [&mut gone.aliases, &mut gone.still_there].into_iter().for_each(drop_others),
            AdminReply::RetainedAccounts(accounts) => accounts.retain(|account| self.owns(&account.address)),
            AdminReply::Reports(received) => {
                received.reports.retain(|report| self.owns(&report.domain));
                received.unreadable.retain(|report| self.owns(&report.domain));
            }
            AdminReply::Trace(report) => self.confine_trace(&mut report.events),
            _ => {}
        }
    }

    /// Keeps the messages from and to the tenant. Of incoming mail, it hides the other recipients.
    fn confine_trace(&self, events: &mut Vec<TraceItem>) {
        let names_own = |event: &TraceItem| addresses(event).any(|address| self.owns(address));
        let ids = |wanted: &dyn Fn(&TraceItem) -> bool| -> BTreeSet<String> {
            events.iter().filter(|event| !event.id.is_empty() && wanted(event)).map(|event| event.id.clone()).collect()
        };
        let (own, sent) = (ids(&names_own), ids(&|event| sender(event).is_some_and(|sender| self.owns(sender))));
        events.retain(|event| own.contains(&event.id) || names_own(event));
        for event in events {
            let is_visible = |address: &str| {
                self.owns(address)
                    || sender(event) == Some(address)
                    || sent.contains(&event.id) && !self.is_others(address)
            };
            let hidden: Vec<_> = addresses(event).filter(|address| !is_visible(address)).map(str::to_owned).collect();
            for text in event.details.values_mut().chain([&mut event.text]) {
                hidden.iter().for_each(|address| *text = text.replace(address, HIDDEN));
            }
        }
    }

    fn owns(&self, name: &str) -> bool {
        domain_of(name).is_some_and(|domain| self.domains.contains(&domain))
    }

    /// Whether an address or domain is local, but not the tenant's.
    fn is_others(&self, name: &str) -> bool {
        let is_local = |domain: String| self.admin.services.directory.is_local_domain(&domain).unwrap_or(true);
        !self.owns(name) && domain_of(name).is_some_and(is_local)
    }
}

fn sender(event: &TraceItem) -> Option<&str> {
    event.details.get("from").map(String::as_str)
}

fn addresses(event: &TraceItem) -> impl Iterator<Item = &str> {
    let details = event.details.iter().filter(|(name, _)| *name != "message_id");
    details.flat_map(|(_, text)| words(text)).filter(|word| word.contains('@'))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| letter.is_whitespace() || "<>,;:()[]".contains(letter))
}
