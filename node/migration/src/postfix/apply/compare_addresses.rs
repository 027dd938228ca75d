//! Asks the node where each address of the old host leads, as `route explain` does, and reports every difference.

use super::super::plan::{End, Expected, Plan};
use super::super::report::{Findings, Status};
use super::{Mode, Node};
use mail_api::admin::{RouteStep, RouteStepKind as Kind, command};
use node_server::admin::ClientError;
use std::collections::{BTreeSet, HashSet};

/// Recipients that one line names: enough to recognise the fault.
const NAMED_MAX: usize = 5;

/// What the comparison needs of a plan.
pub(super) struct OldAddresses {
    expected: Vec<Expected>,
    keys: HashSet<String>,
}

impl OldAddresses {
    pub fn take(plan: &mut Plan) -> OldAddresses {
        OldAddresses { expected: std::mem::take(&mut plan.expected), keys: plan.keys.clone() }
    }

    /// Whether a step passes something that the import did not make.
    fn is_foreign(&self, step: &RouteStep) -> bool {
        let domain = step.address.rsplit('@').next().unwrap_or_default();
        let key = match (step.kind, &step.rule) {
            (Kind::Alias, _) => format!("alias {}", step.address),
            (Kind::Forwarding, _) => format!("forward {}", step.address),
            (Kind::CatchAll, _) => format!("catch-all {domain}"),
            (Kind::DomainAlias, _) => format!("domain-alias {domain}"),
            (Kind::NextHop | Kind::Discard | Kind::Refused, Some(rule)) => format!("setting route {rule}"),
            _ => return false,
        };
        !self.keys.contains(&key)
    }
}

impl Node {
    /// An import leaves what was changed here, so it calls the resulting differences kept. A check does not ask why.
    pub(super) fn compare_addresses(
        &mut self,
        old: &OldAddresses,
        mode: Mode,
        findings: &mut Findings,
    ) -> Result<(), ClientError> {
        for expected in
            old.expected.iter().filter(|it| !old.keys.contains(&format!("setting route {}=reject", it.address)))
        {
            let steps = match self.client.call(command::RouteExplain { address: expected.address.clone(), from: None })
            {
                Ok(explanation) => explanation.steps,
                Err(error) if error.is_refusal() => {
                    findings.add(Status::Error, &expected.address, format!("it gets no mail here: {error}"));
                    continue;
                }
                Err(error) => return Err(error),
            };
            findings.compared.addresses += 1;

            let is_abridged = steps.iter().any(|step| step.kind == Kind::Omitted);
            if is_abridged {
                findings.unchecked(format!("all members of the long list {}", expected.address));
            }
            let Some(text) = self.difference(expected, &steps, is_abridged) else { continue };
            let is_changed_here = steps.iter().any(|step| old.is_foreign(step))
                || expected.passed.iter().any(|met| self.kept.contains(met) || self.removed.contains(met))
                || expected.passed.iter().any(|met| self.renames.current(met) != *met);
            let status = if is_changed_here && mode == Mode::Import { Status::Kept } else { Status::Error };
            findings.add(status, &expected.address, text);
        }
        self.name_dead_ends(old, findings)
    }

    /// A target that was dead on the old host too is no difference, but its mail is lost here without a bounce.
    fn name_dead_ends(&mut self, old: &OldAddresses, findings: &mut Findings) -> Result<(), ClientError> {
        for alias in self.client.list(command::AliasList, |item| item.address.clone())? {
            if !alias.dead_ends.is_empty() && old.keys.contains(&format!("alias {}", alias.address)) {
                let text = format!("no account or alias is {}; see: mailnode alias list", alias.dead_ends.join(", "));
                findings.add(Status::NotCarried, &alias.address, text);
            }
        }
        Ok(())
    }

    fn difference(&self, expected: &Expected, steps: &[RouteStep], is_abridged: bool) -> Option<String> {
        let here = BTreeSet::from_iter(steps.iter().filter_map(|step| match step.kind {
            Kind::Mailbox => Some(End::Mailbox(step.address.clone())),
            Kind::NextHop | Kind::Relay | Kind::Mx => Some(End::Outside(step.address.to_lowercase())),
            _ => None,
        }));
        let there = BTreeSet::from_iter(expected.ends.iter().map(|end| match end {
            End::Mailbox(address) => End::Mailbox(self.renames.current(address)),
            other => other.clone(),
        }));
        let explain = format!("see: mailnode route explain {}", expected.address);

        if here.is_empty() {
            // The operator has decided that nothing takes the command's place.
            if there.iter().eq([&End::Program]) && steps.iter().any(|step| step.kind == Kind::Discard) {
                return None;
            }
            let refusal = steps.iter().find(|step| step.kind == Kind::StrangerRefused);
            let refusal = refusal.map(|step| format!(" ({})", step.text)).unwrap_or_default();
            return Some(format!("its mail went to {}, and reaches nobody here{refusal}; {explain}", named(&there)));
        }

        // Whoever is the postmaster stands for root, and a route for a command.
        let (missing, surplus) = (&there - &here, &here - &there);
        let is_routed = steps.iter().any(|step| step.kind == Kind::NextHop) && !surplus.is_empty();
        let is_replaced = |end: &End| *end == End::Postmaster || (*end == End::Program && is_routed);
        let surplus = if missing.iter().any(is_replaced) { BTreeSet::new() } else { surplus };
        let missing = BTreeSet::from_iter(missing.into_iter().filter(|end| !is_replaced(end) && !is_abridged));

        let lost = (!missing.is_empty()).then(|| format!("no longer reaches {}", named(&missing)));
        let gained = (!surplus.is_empty()).then(|| format!("now also reaches {}", named(&surplus)));
        let changes = Vec::from_iter(lost.into_iter().chain(gained));
        (!changes.is_empty()).then(|| format!("its mail {}; {explain}", changes.join(", and ")))
    }
}

fn named(ends: &BTreeSet<End>) -> String {
    let first = Vec::from_iter(ends.iter().take(NAMED_MAX).map(End::to_string)).join(", ");
    match ends.len().saturating_sub(NAMED_MAX) {
        0 => first,
        more => format!("{first} and {more} more"),
    }
}
