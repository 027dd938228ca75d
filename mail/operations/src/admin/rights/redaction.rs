//! Removes from a reply what its caller must not see: the content of mail, and other domains.

use super::{domain_of, trace};
use crate::admin::Admin;
use mail_api::admin::{AdminReply, Caller, ConsoleReply, RoleName, SpamReply};

/// `traced` is what a trace has searched for.
pub fn redact(admin: &Admin, caller: &Caller, traced: &str, mut reply: AdminReply) -> AdminReply {
    if caller.role.name == RoleName::Admin {
        return reply;
    }
    if let AdminReply::Deleted(page) = &mut reply {
        page.messages.iter_mut().for_each(|message| (message.from, message.subject) = Default::default());
    }
    if let Some(domains) = caller.domains() {
        Tenant { admin, domains }.confine(traced, &mut reply);
    }
    reply
}

pub struct Tenant<'a> {
    admin: &'a Admin,
    domains: &'a [String],
}

impl Tenant<'_> {
    fn confine(&self, traced: &str, reply: &mut AdminReply) {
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
            AdminReply::Spam(SpamReply::Held(holds)) => holds.retain(|hold| self.owns(&hold.account)),
            AdminReply::Trace(report) => trace::confine(self, traced, &mut report.events),
            AdminReply::Console(ConsoleReply::Aliases(page)) => {
                page.items.iter_mut().for_each(|alias| drop_others(&mut alias.dead_ends))
            }
            _ => {}
        }
    }

    pub fn owns(&self, name: &str) -> bool {
        domain_of(name).is_some_and(|domain| self.domains.contains(&domain))
    }

    /// Whether an address or domain is local, but not the tenant's.
    pub fn is_others(&self, name: &str) -> bool {
        let is_local = |domain: String| self.admin.services.directory.is_local_domain(&domain).unwrap_or(true);
        !self.owns(name) && domain_of(name).is_some_and(is_local)
    }
}

pub fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| letter.is_whitespace() || "<>,;:()[]".contains(letter))
}
