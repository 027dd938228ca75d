//! Compares a change with what the cluster has.

use super::super::change::{Change, forward_value, masked, quota_value, targets_value};
use super::Node;
use mail_api::admin::{AccountDetails, SettingSource, command};
use mail_core::directory::routing::Rule;
use node_server::admin::ClientError;

const DIFFERS: &str = "the old host and this one differ";
const OTHER_SECRET: &str = "the secret has changed on the old host, and the import does not replace it here";
const REMOVED: &str = "not copied, since the account was removed here; for this mail, create it with \
                       `mailnode account add`, and run the import again with --merge ADDRESS";
const NO_ACCOUNT: &str = "not copied, since no account has this address here (see the account's line); free the \
                          address or create the account, and run the import again";
const NO_RECORD: &str = "not added, since this node has no record of an import; --merge-all adds it, and matches \
                         accounts by address";
const WOULD_TAKE: &str = "not made, since it would take the mail of an account or alias that could not be made; solve \
                          that error, and run the import again";
const TAKES: &str = "the catch-all here takes the mail of an account or alias that could not be made; solve that \
                     error, and run the import again";
const HELD: &str = "not made, since it names an account that was not imported; solve that account's conflict, and \
                    run the import again";
const OTHER_FORWARD: &str = "not set, since an earlier forwarding of this account was removed here, perhaps by \
                             `newaliases`; set this one with `mailnode account forward`";

pub(super) enum Standing {
    New,
    /// It is as the import left it, and the old host has changed it.
    Outdated,
    Present,
    /// Why it is not made.
    Kept(&'static str),
    /// Why it cannot be made.
    NotCarried(&'static str),
    /// It is here in this form, with an address that its account no longer has.
    Stale(String),
    /// Why it cannot be made until the operator acts.
    Failed(&'static str),
}

impl Standing {
    /// `is_same` is `None` if the cluster has nothing of this name.
    fn of(is_same: Option<bool>) -> Standing {
        match is_same {
            None => Standing::New,
            Some(true) => Standing::Present,
            Some(false) => Standing::Kept(DIFFERS),
        }
    }
}

impl Node {
    pub(super) fn standing(&mut self, change: &Change) -> Result<Standing, ClientError> {
        // The node does not show these.
        let is_secret = matches!(
            change,
            Change::DkimKey { .. } | Change::RelayLogin { .. } | Change::Setting { name: "route-login", .. }
        );
        let takes_mail = matches!(change, Change::CatchAll { domain, .. } if self.held.lacks_address_at(domain));
        Ok(match self.compare(change)? {
            Standing::New if self.adds_nothing => Standing::Failed(NO_RECORD),
            Standing::Present if is_secret && self.ledger.differs(change) => Standing::NotCarried(OTHER_SECRET),
            Standing::New if matches!(change, Change::Forward { .. }) && self.ledger.differs(change) => {
                Standing::NotCarried(OTHER_FORWARD)
            }
            Standing::New if self.ledger.has(change) => {
                Standing::Kept("it was imported before, and removed here since")
            }
            Standing::New | Standing::Outdated if self.held.has(change) => Standing::Failed(HELD),
            Standing::New if takes_mail => Standing::Failed(WOULD_TAKE),
            _ if takes_mail => Standing::Failed(TAKES),
            standing => standing,
        })
    }

    fn compare(&mut self, change: &Change) -> Result<Standing, ClientError> {
        if let Some(doubt) = change.account().and_then(|owner| self.refused.get(owner)) {
            return Ok(Standing::Failed(doubt.text()));
        }
        match (change.account(), change) {
            (None, _) | (_, Change::Account(_)) => {}
            (Some(owner), _) if self.accounts.contains(owner) || self.new_accounts.contains(owner) => {}
            (Some(owner), Change::Mail { .. }) if self.removed.contains(owner) => {
                return Ok(Standing::NotCarried(REMOVED));
            }
            (_, Change::Mail { .. }) => return Ok(Standing::Failed(NO_ACCOUNT)),
            _ => return Ok(Standing::Kept("there is no such account here")),
        }
        let is_same = match change {
            Change::Domain(name) => self.domains.iter().any(|known| known.name == *name).then_some(true),
            Change::DomainAlias { domain, .. } => {
                let known = self.domains.iter().find(|known| known.name == *domain);
                return Ok(self.by_value(change, known.and_then(|known| known.alias_of.clone())));
            }
            Change::CatchAll { domain, .. } => {
                let known = self.domains.iter().find(|known| known.name == *domain);
                let target = known.and_then(|known| known.catch_all.as_ref());
                return Ok(self.by_value(change, target.map(|target| target.to_lowercase())));
            }
            Change::DkimKey { domain, selector, .. } if self.domains.iter().any(|known| known.name == *domain) => {
                let keys = self.client.call(command::DkimList { domain: domain.clone() })?;
                keys.iter().any(|key| key.selector == *selector).then_some(true)
            }
            Change::DkimKey { .. } | Change::Mail { .. } => None,
            Change::Account(item) if self.aliases.contains_key(&item.address) => Some(false),
            Change::Account(item) if self.renames.is_taken(&item.address) => Some(false),
            // One that exists is revisited instead.
            Change::Account(_) => None,
            Change::Alias { address, .. } if self.accounts.contains(address) => Some(false),
            Change::Alias { address, .. } => {
                return Ok(self.by_value(change, self.aliases.get(address).map(|known| targets_value(&known.targets))));
            }
            Change::Forward { address, .. } => {
                let known = self.details(address)?.and_then(|details| details.forward);
                return Ok(self.by_value(change, known.as_ref().map(forward_value)));
            }
            Change::SendAs { address, sender } => {
                let grants = self.details(address)?.map(|details| details.send_as).unwrap_or_default();
                if !grants.contains(&self.renames.current(sender)) {
                    let written = self.ledger.written(&change.key(), sender);
                    return Ok(self.lacking(change, grants.contains(&written).then_some(written)));
                }
                Some(true)
            }
            Change::Quota { of, .. } => {
                // The default without limits appears with the first quota of any account.
                let is_set =
                    |bytes: Option<u64>, messages: Option<u64>| of != "default" || bytes.or(messages).is_some();
                let known = self.quotas.iter().find(|known| known.of == *of && is_set(known.bytes, known.messages));
                return Ok(self.by_value(change, known.map(|known| quota_value(known.bytes, known.messages))));
            }
            Change::Setting { name: "route", item } => {
                return Ok(match self.setting("route", &self.renames.rule(item)) {
                    Standing::New => {
                        let written = self.ledger.written_rule(item);
                        let is_here = matches!(self.setting("route", &written), Standing::Present);
                        self.lacking(change, is_here.then_some(written))
                    }
                    standing => standing,
                });
            }
            Change::Setting { name, item } => return Ok(self.setting(name, item)),
            Change::RelayLogin { relay, login } => {
                if !self.settings.iter().any(|known| known.name == "relay" && known.value.contains(relay)) {
                    return Ok(Standing::Kept("the relay is another one here"));
                }
                return Ok(self.setting("relay-login", login));
            }
        };
        Ok(Standing::of(is_same))
    }

    /// `here` is spelled as [`Change::value`] is.
    fn by_value(&self, change: &Change, here: Option<String>) -> Standing {
        match here {
            Some(here) if here != change.value() && self.ledger.wrote(&change.key(), &here) => Standing::Outdated,
            here => Standing::of(here.map(|here| here == change.value())),
        }
    }

    pub(super) fn details(&mut self, address: &str) -> Result<Option<AccountDetails>, ClientError> {
        if !self.accounts.contains(address) {
            return Ok(None);
        }
        let show = command::AccountShow { address: self.renames.current(address) };
        let mut details = self.client.call(show)?;
        self.renames.undo(details.forward.iter_mut().flat_map(|forward| forward.targets.iter_mut()));
        Ok(Some(details))
    }

    fn setting(&self, name: &str, item: &str) -> Standing {
        let Some(known) = self.settings.iter().find(|known| known.name == name) else { return Standing::New };
        let is_overridden = !matches!(known.source, SettingSource::Default | SettingSource::Cluster);
        let stored = if is_overridden { &known.value } else { &known.cluster };
        let (shown, rule) = (masked(name, item), item.parse::<Rule>().ok().filter(|_| name == "route"));
        let rules = || stored.iter().filter_map(|item| item.parse::<Rule>().ok());
        if stored.contains(&shown) || rule.as_ref().is_some_and(|rule| rules().any(|known| known == *rule)) {
            return Standing::Present;
        }
        if is_overridden {
            return Standing::Kept("this node's flags or file set it");
        }
        if let Some((host, _)) = item.split_once('=').filter(|_| name == "route-login") {
            let mut routes = self.settings.iter().filter(|known| known.name == "route").flat_map(|known| &known.value);
            if !routes.any(|route| route.ends_with(&format!("={host}"))) {
                return Standing::Kept("no route here uses this host");
            }
        }
        if !known.is_list && stored.iter().any(|here| self.ledger.wrote(&format!("setting {name}"), here)) {
            return Standing::Outdated;
        }
        let is_taken = rule.is_some_and(|rule| rules().any(|known| known.conflicts_with(&rule)));
        Standing::of((is_taken || !known.is_list && !stored.is_empty()).then_some(false))
    }
}
