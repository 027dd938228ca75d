//! Every place in which a change can name a person. No match here has a wildcard, so that a new kind of change or rule
//! cannot bypass the mapping of the old host's users to accounts.

use super::change::Change;
use mail_core::directory::routing::{Action, Pattern, Rule};

impl Change {
    /// The addresses that it leads to, matches or grants. Its own [`Self::account`] is not among them as such.
    pub fn named(&self) -> Vec<String> {
        let mut named = Vec::new();
        self.clone().visit_named(&mut |address| named.push(address.clone()));
        named
    }

    /// The same change with other addresses for its account and for all that it names.
    pub fn mapped(&self, map: impl Fn(&str) -> String) -> Change {
        let mut change = self.clone();
        let mut replace = |address: &mut String| *address = map(address.as_str());
        change.visit_named(&mut replace);
        match &mut change {
            Change::Account(item) => replace(&mut item.address),
            Change::Forward { address, .. }
            | Change::SendAs { address, .. }
            | Change::Mail { address, .. }
            | Change::Quota { of: address, .. } => replace(address),
            Change::Domain(_)
            | Change::DomainAlias { .. }
            | Change::DkimKey { .. }
            | Change::Setting { .. }
            | Change::RelayLogin { .. }
            | Change::Alias { .. }
            | Change::CatchAll { .. } => {}
        }
        change
    }

    fn visit_named(&mut self, visit: &mut dyn FnMut(&mut String)) {
        match self {
            Change::Alias { targets, .. } => targets.iter_mut().for_each(visit),
            Change::Forward { forward, .. } => forward.targets.iter_mut().for_each(visit),
            Change::CatchAll { target: address, .. } | Change::SendAs { sender: address, .. } => visit(address),
            Change::Setting { name: "route", item } => visit_rule(item, visit),
            // The logins are those of other hosts.
            Change::Setting { .. }
            | Change::RelayLogin { .. }
            | Change::Domain(_)
            | Change::DomainAlias { .. }
            | Change::DkimKey { .. }
            | Change::Account(_)
            | Change::Mail { .. }
            | Change::Quota { .. } => {}
        }
    }
}

/// The text keeps its spelling unless an address changes.
fn visit_rule(text: &mut String, visit: &mut dyn FnMut(&mut String)) {
    let Ok(before) = text.parse::<Rule>() else { return };
    let mut rule = before.clone();
    match &mut rule.pattern {
        Pattern::Address(address) => visit(address),
        Pattern::Domain(_) | Pattern::Subdomains(_) | Pattern::Any => {}
    }
    match &mut rule.action {
        Action::Archive(_, address) => visit(address),
        Action::To(_)
        | Action::Relay(_)
        | Action::From(_)
        | Action::ByExchange(_)
        | Action::Tls(_)
        | Action::Reject
        | Action::Accept
        | Action::HideClient => {}
    }
    if rule != before {
        *text = rule.to_string();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_of_rule_and_grant_is_mapped() {
        let rules = "bob@a.test=discard bob@a.test=b.test:25 relay:bob@a.test=mx from:bob@a.test=b.test:587 \
            from:bob@a.test=reject from:bob@a.test=accept from:bob@a.test=hide-client archive:*=bob@a.test \
            archive-from:bob@a.test=x@b.test archive-to:bob@a.test=bob+in@a.test";
        let rules = rules.split(' ').map(|item| Change::Setting { name: "route", item: item.to_owned() });
        let grant = Change::SendAs { address: "bob@a.test".to_owned(), sender: "bob+x@a.test".to_owned() };
        for change in rules.chain([grant]) {
            let mapped = change.mapped(|address| address.replace("bob", "rob"));
            assert_eq!(mapped.to_string(), change.to_string().replace("bob", "rob"));
            assert!(change.named().iter().any(|address| address.starts_with("bob")), "{change}");
        }
    }
}
