//! Makes one address lead to its targets, through the admin socket: by an alias, by forwarding the account of that
//! name, or by a route that discards. Repeating it changes nothing.

use super::record::{Record, State};
use super::renames::Renames;
use mail_api::admin::{Forwarding, RouteKind, command};
use mail_core::directory::login_name;
use node_server::admin::{Client, ClientError};
use std::collections::{BTreeMap, BTreeSet};

/// Where the mail of an address is to go. Without targets and `discards`, what was made for it is removed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Wanted {
    /// With its domain.
    pub address: String,
    /// With their domains. The address itself stands for its own mailbox.
    pub targets: Vec<String>,
    /// Whether its mail is dropped instead.
    pub discards: bool,
}

/// What came of one address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It was as wanted.
    Unchanged,
    /// It is as wanted now.
    Changed,
    /// It was set or changed by other means, and stays. The text is the command that removes that.
    Foreign(String),
    /// The node says no, for this reason.
    Refused(String),
}

/// The cluster's accounts, aliases and routes of single addresses, by normalised address.
#[derive(Debug)]
pub struct Addresses {
    accounts: BTreeSet<String>,
    aliases: BTreeMap<String, State>,
    routes: BTreeMap<String, State>,
    renames: Renames,
}

impl Addresses {
    /// Asks the node.
    ///
    /// # Errors
    /// When it does not answer.
    pub fn read(client: &mut Client) -> Result<Addresses, ClientError> {
        let accounts = client.list(command::AccountList, |item| item.address.clone())?;
        let aliases = client.list(command::AliasList, |item| item.address.clone())?;
        let rules = client.call(command::RouteList)?.rules.into_iter();
        let routes = rules.filter(|rule| matches!(rule.kind, RouteKind::Recipient | RouteKind::Relay)).map(|rule| {
            let state = if rule.target.as_deref() == Some("discard") { State::Discard } else { State::Routed };
            (login_name(&rule.pattern), state)
        });
        let accounts: BTreeSet<String> = accounts.iter().map(|item| login_name(&item.address)).collect();
        let aliases: BTreeMap<String, State> =
            aliases.iter().map(|item| (login_name(&item.address), State::Alias(folded(&item.targets)))).collect();
        Ok(Addresses { renames: Renames::among(&aliases, &accounts), accounts, aliases, routes: routes.collect() })
    }

    pub(super) fn has_aliases(&self) -> bool {
        !self.aliases.is_empty()
    }

    /// Whether a route names this address.
    pub(super) fn is_routed(&self, address: &str) -> bool {
        self.routes.contains_key(&login_name(address))
    }

    /// Whether an account has this address.
    pub fn is_account(&self, address: &str) -> bool {
        self.accounts.contains(&login_name(address))
    }

    /// Whether an account, alias or route has this address.
    pub fn has(&self, address: &str) -> bool {
        let address = login_name(address);
        self.accounts.contains(&address) || self.aliases.contains_key(&address) || self.routes.contains_key(&address)
    }

    /// Changes the address, unless it has a state that `record` does not explain, and notes the change there.
    ///
    /// # Errors
    /// When the node does not answer or has no quorum.
    pub fn apply(&mut self, client: &mut Client, record: &mut Record, wanted: &Wanted) -> Result<Outcome, ClientError> {
        let name = login_name(&wanted.address);
        let made = record.made.get(&name).cloned();
        let is_made = |here: &State| made.as_ref().is_some_and(|made| self.renames.explain(here, made));
        // A forwarding moves with its account.
        let current = self.renames.current(&name);
        let may_have_moved = matches!(made, Some(State::Forward { .. })) && current != name && !wanted.discards;
        let has_moved = may_have_moved && self.state(client, &current)?.as_ref().is_some_and(is_made);
        let address = if has_moved { current } else { name.clone() };
        let (old, (new, targets)) = (self.state(client, &address)?, self.wanted_state(&address, wanted));
        let is_own = old.as_ref().is_none_or(is_made);
        if old.is_none() || !is_own {
            record.made.remove(&name);
        }
        match &old {
            Some(_) if is_own && made == new => return Ok(Outcome::Unchanged),
            Some(old) if is_own && Some(old) == new.as_ref() => {
                record.made.insert(name, old.clone());
                return Ok(Outcome::Unchanged);
            }
            _ if old == new => return Ok(Outcome::Unchanged),
            Some(_) if !is_own && new.is_none() => return Ok(Outcome::Unchanged),
            Some(old) if !is_own => return Ok(Outcome::Foreign(removal(&address, old))),
            _ => {}
        }
        // The new state comes first, so that the address never refuses mail.
        let mut change = || {
            if let Some(new) = &new {
                self.set(client, &address, new, targets.clone())?;
            }
            match &old {
                Some(old) if new.as_ref().map(std::mem::discriminant) != Some(std::mem::discriminant(old)) => {
                    self.unset(client, &address, old)
                }
                _ => Ok(()),
            }
        };
        match change() {
            Ok(()) => {
                record.made.remove(&name);
                record.made.extend(new.map(|new| (name, new)));
                Ok(Outcome::Changed)
            }
            Err(error) if error.is_refusal() => Ok(Outcome::Refused(error.to_string())),
            Err(error) => Err(error),
        }
    }

    /// Notes the address in `record` if it is as wanted, whoever has made it so.
    pub(super) fn adopt(&self, client: &mut Client, record: &mut Record, wanted: &Wanted) -> Result<(), ClientError> {
        let address = login_name(&wanted.address);
        let (state, new) = (self.state(client, &address)?, self.wanted_state(&address, wanted).0);
        let agreed = new.filter(|new| state.as_ref().is_some_and(|here| self.renames.explain(here, new)));
        record.made.extend(agreed.map(|new| (address, new)));
        Ok(())
    }

    fn state(&self, client: &mut Client, address: &str) -> Result<Option<State>, ClientError> {
        let listed = self.routes.get(address).or_else(|| self.aliases.get(address));
        if listed.is_some() || !self.accounts.contains(address) {
            return Ok(listed.cloned());
        }
        let forward = client.call(command::AccountShow { address: address.to_owned() })?.forward;
        Ok(forward.map(|forward| State::Forward { targets: folded(&forward.targets), keeps_copy: forward.keeps_copy }))
    }

    /// Also gives the other targets as they were written: the case of a remote local part may matter.
    fn wanted_state(&self, address: &str, wanted: &Wanted) -> (Option<State>, Vec<String>) {
        let own = [address.to_owned(), login_name(&wanted.address)];
        let mut seen = BTreeSet::from(own.clone());
        let others: Vec<String> = wanted.targets.iter().filter(|to| seen.insert(login_name(to))).cloned().collect();
        let state = if wanted.discards {
            Some(State::Discard)
        } else if others.is_empty() {
            None
        } else if self.accounts.contains(address) {
            let keeps_copy = wanted.targets.iter().any(|to| own.contains(&login_name(to)));
            Some(State::Forward { targets: folded(&others), keeps_copy })
        } else {
            Some(State::Alias(folded(&others)))
        };
        (state, others)
    }

    fn set(&mut self, client: &mut Client, name: &str, new: &State, targets: Vec<String>) -> Result<(), ClientError> {
        let address = name.to_owned();
        match new {
            State::Alias(_) => {
                client.call(command::AliasAdd { address: address.clone(), targets })?;
                self.aliases.insert(address, new.clone());
            }
            State::Forward { keeps_copy, .. } => {
                let forward = Some(Forwarding { targets, keeps_copy: *keeps_copy });
                client.call(command::AccountForward { address, forward })?;
            }
            State::Discard => {
                let rules = vec![format!("{name}=discard")];
                client.call(command::RouteAdd { rules, replace: false, confirmed: false })?;
                self.routes.insert(address, State::Discard);
            }
            State::Routed => {}
        }
        Ok(())
    }

    fn unset(&mut self, client: &mut Client, name: &str, old: &State) -> Result<(), ClientError> {
        let address = name.to_owned();
        match old {
            State::Alias(_) => {
                client.call(command::AliasRemove { address })?;
                self.aliases.remove(name);
            }
            State::Forward { .. } => {
                client.call(command::AccountForward { address, forward: None })?;
            }
            State::Discard => {
                client.call(command::RouteRemove { rules: vec![format!("{name}=discard")], confirmed: false })?;
                self.routes.remove(name);
            }
            State::Routed => {}
        }
        Ok(())
    }
}

/// For comparing: normalised and sorted.
fn folded(targets: &[String]) -> Vec<String> {
    targets.iter().map(|target| login_name(target)).collect::<BTreeSet<_>>().into_iter().collect()
}

fn removal(address: &str, state: &State) -> String {
    match state {
        State::Alias(_) => format!("mailnode alias remove {address}"),
        State::Forward { .. } => format!("mailnode account forward {address} --off"),
        State::Discard | State::Routed => format!("mailnode route remove {address}"),
    }
}
