//! Says what a rule does to local mail, where that may not be meant. Pure.

use mail_api::admin::SettingChange;
use mail_core::directory::routing::{Action, Hop, Pattern, Relay, Routing, Rule};
use model::directory::view;
use model::{Read, ReadError};
use std::collections::{BTreeMap, BTreeSet};

/// The notes on the rules that `changes` add. `routing` is the new table.
pub(super) fn of_changes(
    rows: &dyn Read,
    routing: &Routing,
    changes: &[SettingChange],
) -> Result<Vec<String>, ReadError> {
    let Some(change) = changes.iter().find(|change| change.name == "route") else { return Ok(Vec::new()) };
    let added = change.added.iter().filter_map(|item| item.parse::<Rule>().ok());
    added.filter_map(|rule| note(rows, routing, &rule).transpose()).collect()
}

/// What the operator has to do at the relay services that are new in the table.
pub(super) fn of_providers(old: &Routing, new: &Routing) -> Vec<String> {
    let providers = |routing: &Routing| {
        let of_rules = routing.rules().iter().filter(|rule| rule.is_smarthost()).filter_map(Rule::relay);
        let providers = of_rules.chain(routing.relay()).filter_map(|relay| relay.provider);
        BTreeMap::from_iter(providers.map(|provider| (provider.name, provider.advice)))
    };
    let known = providers(old);
    let added = providers(new).into_iter().filter(|(name, _)| !known.contains_key(name));
    added.map(|(name, advice)| format!("the relay is {name}: {advice}")).collect()
}

/// A list is replaced as a whole, so setting one relay's login removes those of the others.
pub(super) fn of_lost_logins(old: &Routing, new: &Routing) -> BTreeSet<String> {
    let had_login = |relay: &&Relay| old.relays().any(|was| was.address == relay.address && was.login.is_some());
    let has_login = |relay: &&Relay| new.relays().any(|now| now.address == relay.address && now.login.is_some());
    let lost = new.relays().filter(had_login).filter(|relay| !has_login(relay));
    lost.map(|relay| format!("the relay {relay} is still in use, and has no login any more")).collect()
}

/// `rule` is one of `routing`.
pub(in crate::admin) fn note(rows: &dyn Read, routing: &Routing, rule: &Rule) -> Result<Option<String>, ReadError> {
    let hop = match &rule.action {
        Action::To(hop) | Action::Relay(hop) => hop,
        Action::Archive(_, address) => return unknown_archive(rows, routing, address),
        Action::Reject if rule.pattern == Pattern::Any && routing.rejects_everybody() => {
            return Ok(Some(format!("{rule} refuses all mail from other servers")));
        }
        Action::Tls(Some(_)) => {
            let text = |relay| format!("{rule} protects mail only as far as its next hop, such as the relay {relay}");
            return Ok(routing.relay().map(text));
        }
        Action::ByExchange(_) | Action::Tls(None) => return Ok(None),
        Action::From(_) | Action::Reject | Action::Accept | Action::HideClient => return Ok(None),
    };
    let fate = match hop {
        Hop::Host(relay) => format!("goes to {relay}"),
        Hop::Mx => "goes to the domain's MX hosts".to_owned(),
        Hop::Discard => "is discarded, and its sender is not told".to_owned(),
        Hop::Reject => "is refused".to_owned(),
    };
    if let Pattern::Domain(domain) = &rule.pattern
        && let Some(row) = view::domain(rows, domain)?
    {
        let mut text =
            format!("split delivery is in force for {domain}: mail to addresses without an account or alias {fate}");
        if row.catch_all.is_some() {
            text += "; its catch-all no longer applies to them";
        }
        return Ok(Some(text));
    }
    if let Pattern::Address(address) = &rule.pattern
        && let Some((name, _)) = view::named_by(rows, address)?
    {
        let owner = if view::account_id(rows, &name)?.is_some() { "account" } else { "alias" };
        return Ok(Some(format!("mail to {address} no longer reaches the {owner} {name}: it {fate}")));
    }
    Ok((*hop == Hop::Discard).then(|| format!("mail to {} {fate}", rule.pattern)))
}

fn unknown_archive(rows: &dyn Read, routing: &Routing, address: &str) -> Result<Option<String>, ReadError> {
    let text = || format!("the archive address {address} leads to no account, so copies are lost until it does");
    Ok(routing.is_dead_archive(rows, address)?.then(text))
}
