//! What the old host has locked, unlocked or removed since an earlier run.

use super::super::change::{Change, forward_value, quota_value, targets_value};
use super::super::plan::{Plan, Step};
use super::super::report::{Findings, Status};
use super::Node;
use super::ledger::NAME;
use mail_api::admin::{ImportItem, command};
use node_server::admin::ClientError;

const OTHER_PASSWORD: &str = "its password has changed on the old host, and not here";

impl Node {
    /// For a run that only compares: names the accounts that the old host has closed further since they were imported.
    pub(super) fn check_logins(&self, steps: &[Step], findings: &mut Findings) {
        for Step { place, change, .. } in steps.iter().filter(|step| self.ledger.has(&step.change)) {
            let Change::Account(ImportItem { address, disabled, .. }) = change else { continue };
            if !self.accounts.contains(address) || self.disabled.contains(address) {
                continue;
            }
            if *disabled {
                findings.add(Status::Unsafe, place, format!("{address} is locked on the old host, but enabled here"));
            } else if self.ledger.differs(change) {
                findings.add(Status::Unsafe, place, format!("{address}: {OTHER_PASSWORD}"));
            }
        }
    }

    /// For an account that exists here. The node has no command that replaces a hash.
    pub(super) fn revisit(
        &mut self,
        step: &Step,
        item: &ImportItem,
        is_dry_run: bool,
        findings: &mut Findings,
    ) -> Result<(), ClientError> {
        let (Step { place, change, .. }, address) = (step, &item.address);
        let current = self.renames.step(step);
        let account = &current.change;
        let (is_disabled, has_other_password) = (self.disabled.contains(address), self.ledger.differs(change));
        if !self.ledger.has(change) {
            self.ledger.add(change, &self.renames);
        }
        if has_other_password {
            let how = format!("set it with `mailnode account password {}`", self.renames.current(address));
            let status = if is_disabled || item.disabled { Status::NotCarried } else { Status::Unsafe };
            findings.add(status, place, format!("{account}: {OTHER_PASSWORD}; {how}"));
        }
        let (there, here) = if item.disabled { ("locked", "enabled") } else { ("unlocked", "disabled") };
        if is_disabled == item.disabled {
            self.ledger.set_disabled(change, is_disabled);
            if !has_other_password {
                findings.add(Status::Present, place, current.text());
            }
        // Enabling it would let the replaced password in.
        } else if self.ledger.was_disabled(change) != is_disabled || is_disabled && has_other_password {
            findings.add(Status::Kept, place, format!("{account}: it is {there} on the old host, but {here} here"));
        } else {
            let enable = command::AccountEnable { address: self.renames.current(address), enabled: !item.disabled };
            match if is_dry_run { Ok(()) } else { self.client.call(enable).map(drop) } {
                Ok(()) => {
                    self.ledger.set_disabled(change, item.disabled);
                    findings.add(Status::Carried, place, format!("{account} ({there} on the old host)"));
                }
                Err(error) if error.is_refusal() => findings.add(Status::Error, place, format!("{account}: {error}")),
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Removes the redirections and lifted quotas that only an earlier run has found, and names the rest.
    pub(super) fn withdraw(&mut self, plan: &mut Plan, is_dry_run: bool) -> Result<(), ClientError> {
        let has_errors = plan.findings.count(Status::Error) > 0;
        for key in self.ledger.keys_besides(&plan.keys) {
            let words = key.strip_prefix("setting ").unwrap_or(key.as_str());
            let (kind, name) = words.split_once(' ').unwrap_or((words, ""));
            let Some(here) = self.value_here(kind, name)? else {
                self.ledger.remove(&key);
                continue;
            };
            let name_here = self.name_here(kind, name);
            let shown = key.strip_suffix(name).map_or_else(|| key.clone(), |start| format!("{start}{name_here}"));
            let discarded = name.strip_suffix("=discard").filter(|_| kind == "route");
            let is_lifted = kind == "quota" && plan.unlimited.contains(name);
            let obstacle = if discarded.is_none() && !is_lifted && !matches!(kind, "alias" | "forward" | "catch-all") {
                Some("the import does not remove such things")
            } else if !self.ledger.wrote(&key, &here) {
                Some("it was changed here")
            } else if !self.ledger.is_of_this_origin(&key) {
                Some("it came from another configuration")
            } else if has_errors || plan.skipped.contains(discarded.unwrap_or(name)) {
                Some("not everything could be read")
            } else {
                None
            };
            if let Some(obstacle) = obstacle {
                let text = format!("{shown}: no longer found on the old host, but not removed here, since {obstacle}");
                let status = if self.gives_access(kind, name)? { Status::Unsafe } else { Status::NotCarried };
                plan.findings.add(status, NAME, text);
                continue;
            }
            match if is_dry_run { Ok(()) } else { self.remove(kind, name_here.clone()) } {
                Ok(()) => {
                    self.forget(kind, &name_here);
                    self.ledger.remove(&key);
                    plan.findings.add(Status::Carried, NAME, format!("removal of {shown}, as on the old host"));
                }
                Err(error) if error.is_refusal() => plan.findings.add(Status::Error, NAME, format!("{shown}: {error}")),
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Whether what is left here of a key lets somebody log in, send or relay.
    fn gives_access(&mut self, kind: &str, name: &str) -> Result<bool, ClientError> {
        Ok(match (kind, name.split_once(' ')) {
            ("account", _) => !self.disabled.contains(name),
            ("send-as", Some((account, sender))) => {
                let sender = self.ledger.written(&format!("{kind} {name}"), sender);
                self.details(account)?.is_some_and(|details| details.send_as.contains(&sender))
            }
            _ => kind == "trusted-network",
        })
    }

    /// The name in a key of the ledger, after renames. A rule or grant has kept the addresses it was made with.
    fn name_here(&self, kind: &str, name: &str) -> String {
        match kind {
            "route" => {
                let written = self.ledger.written_rule(name);
                if self.has_rule(&written) { written } else { self.renames.rule(name) }
            }
            "send-as" => {
                let (account, sender) = name.split_once(' ').unwrap_or((name, ""));
                format!("{} {}", self.renames.current(account), self.ledger.written(&format!("{kind} {name}"), sender))
            }
            "account" | "forward" | "quota" => self.renames.current(name),
            _ => name.to_owned(),
        }
    }

    fn has_rule(&self, rule: &str) -> bool {
        self.settings.iter().any(|known| known.name == "route" && known.cluster.iter().any(|item| item == rule))
    }

    /// `None` if it is known to be gone here too. Empty for what is never removed.
    fn value_here(&mut self, kind: &str, name: &str) -> Result<Option<String>, ClientError> {
        let domain = self.domains.iter().find(|known| known.name == name);
        Ok(match kind {
            "alias" => self.aliases.get(name).map(|known| targets_value(&known.targets)),
            "catch-all" => domain.and_then(|known| known.catch_all.as_ref()).map(|target| target.to_lowercase()),
            "domain" => domain.map(|_| String::new()),
            "domain-alias" => domain.and_then(|known| known.alias_of.clone()),
            "route" => self.has_rule(&self.name_here(kind, name)).then(|| name.to_owned()),
            "quota" => self.quotas.iter().find(|it| it.of == name).map(|it| quota_value(it.bytes, it.messages)),
            "account" => self.accounts.contains(name).then(String::new),
            "forward" => self.details(name)?.and_then(|details| details.forward).as_ref().map(forward_value),
            _ => match self.settings.iter().find(|known| known.name == kind) {
                Some(known) => known.cluster.iter().find(|item| !known.is_list || item.as_str() == name).cloned(),
                None => Some(String::new()),
            },
        })
    }

    fn remove(&mut self, kind: &str, name: String) -> Result<(), ClientError> {
        match kind {
            "alias" => self.client.call(command::AliasRemove { address: name }).map(drop),
            "forward" => self.client.call(command::AccountForward { address: name, forward: None }).map(drop),
            "quota" => self.client.call(command::QuotaRemove { of: name }),
            "catch-all" => self.client.call(command::CatchAll { domain: name, target: None }).map(drop),
            _ => self.client.call(command::RouteRemove { rules: vec![name], confirmed: false }).map(drop),
        }
    }

    /// Frees the address for what takes its place in this run.
    fn forget(&mut self, kind: &str, name: &str) {
        if kind == "alias" {
            self.aliases.remove(name);
        }
        if let Some(known) = self.settings.iter_mut().find(|known| known.name == kind) {
            known.cluster.retain(|item| item != name);
        }
    }
}
