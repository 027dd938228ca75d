//! Applies a [`DomainFile`]. It sets what is unset and keeps what differs, so it can be repeated. It enables no account.

use super::super::report::Report;
use super::audience::{Audience, Unsafe, inherited, stranger};
use super::export::quotas;
use super::{ANYONE, Account, Alias, DomainFile, Quota};
use chrono::{DateTime, Utc};
use mail_api::admin::{
    AddressChange, AdminError, AliasItem, Command, DomainItem, GROUP_PREFIX, GroupItem, Vacation, command,
};
use model::directory::domain_of;
use node_server::admin::{Client, ClientError};
use std::collections::{BTreeMap, BTreeSet};

/// One run. Only a node that fails ends it; what the node refuses is a problem of the report.
pub(super) struct Import<'a> {
    pub client: &'a mut Client,
    pub report: &'a mut Report,
    pub audience: Audience,
    file: &'a DomainFile,
}

/// Applies a file, and adds its domain if that is new. The report is complete also when it ends early.
///
/// # Errors
/// When the domain cannot be added, it is an alias of one that is not local, or the node fails.
pub fn import(client: &mut Client, file: &DomainFile, report: &mut Report) -> Result<(), ClientError> {
    file.report_left_out(report);
    let domains = client.list(command::DomainList, |item| item.name.clone())?;
    let is_local = |name: &String| domains.iter().any(|item| item.name == *name);
    if let Some(target) = file.alias_of.as_ref().filter(|target| !is_local(target)) {
        let refusal = AdminError::refused(format!("{} is an alias of {target}, which is not local", file.domain));
        return Err(refusal.remedy("import that domain first").into());
    }
    if !is_local(&file.domain) {
        client.call(command::DomainAdd { name: file.domain.clone() })?;
        report.note(&file.domain, format!("added; see: mailnode dns {}", file.domain));
    }

    let mut run = Import { client, report, audience: Audience::default(), file };
    let stranger = run.tenant()?;
    let accounts = run.client.list(command::AccountList, |item| item.address.clone())?;
    let groups = run.client.call(command::GroupList)?;
    run.audience = Audience::new(file, accounts.into_iter().map(|item| item.address).collect(), &groups, stranger);

    let present = Vec::from_iter(file.accounts.iter().filter(|account| {
        let found = run.audience.check_account(&account.address);
        run.admit(&account.address, found)
    }));
    present.iter().try_for_each(|account| run.marks(account))?;
    file.groups.iter().try_for_each(|group| run.group(group, &groups))?;
    run.limits(&present)?;
    run.aliases()?;
    run.domain_addresses(&domains)?;
    for account in present {
        run.masks(account)?;
        run.forwarding(account)?;
        run.vacation(account)?;
        run.folder_shares(account)?;
        run.collection_shares(account)?;
    }
    Ok(())
}

impl Import<'_> {
    /// Whether a name may be used.
    pub fn admit(&mut self, place: &str, checked: Result<(), Unsafe>) -> bool {
        checked.map_err(|reason| self.report.problem(place, reason.to_string())).is_ok()
    }

    /// `None` if the node refuses it.
    fn attempt<C: Command>(&mut self, place: &str, command: C) -> Result<Option<C::Reply>, ClientError> {
        match self.client.call(command) {
            Err(error) if error.is_refusal() => {
                self.report.problem(place, error.to_string());
                Ok(None)
            }
            reply => reply.map(Some),
        }
    }

    /// Makes a change and counts it.
    pub fn change<C: Command>(&mut self, place: &str, command: C) -> Result<Option<C::Reply>, ClientError> {
        let reply = self.attempt(place, command)?;
        self.report.copied += u64::from(reply.is_some());
        Ok(reply)
    }

    /// As [`Self::change`], and passes the warnings on.
    fn redirect(&mut self, place: &str, command: impl Command<Reply = AddressChange>) -> Result<(), ClientError> {
        for warning in self.change(place, command)?.into_iter().flat_map(|change| change.warnings) {
            self.report.note(place, warning.text);
        }
        Ok(())
    }

    /// Whether nothing is set here. Otherwise it counts what is the same, and names what differs.
    pub fn is_unset<T: PartialEq>(&mut self, place: &str, here: Option<T>, wanted: T) -> bool {
        match here {
            None => return true,
            Some(here) if here == wanted => self.report.already_there += 1,
            Some(_) => self.report.problem(place, "it differs here, and was kept"),
        }
        false
    }

    /// Sets the tenant and the directory. Returns a domain that it then shares with, and that the file does not name.
    fn tenant(&mut self) -> Result<Option<String>, ClientError> {
        let file = self.file;
        let mut here = self.client.call(command::DomainTenancy { domain: file.domain.clone() })?;

        if let Some(tenant) = &file.tenant {
            let place = format!("the tenant {tenant}");
            if self.is_unset(&place, here.tenant.as_ref(), tenant) {
                let checked = stranger(self.client, file, Some(&tenant.to_lowercase()))?.map(Unsafe::Neighbour);
                if self.admit(&place, checked.map_or(Ok(()), Err)) {
                    let set = command::DomainTenant { domain: file.domain.clone(), tenant: Some(tenant.clone()) };
                    here = self.change(&place, set)?.unwrap_or(here);
                }
            }
        }
        if file.directory_off && self.is_unset("the directory", here.directory_off.then_some(()), ()) {
            self.change("the directory", command::DomainDirectory { domain: file.domain.clone(), on: false })?;
        }
        stranger(self.client, file, here.tenant.as_deref())
    }

    /// Before anything is shared with the account.
    fn marks(&mut self, account: &Account) -> Result<(), ClientError> {
        let address = &account.address;
        let here = self.client.call(command::AccountShow { address: address.clone() })?.item;

        if account.disabled && self.is_unset(address, (!here.enabled).then_some(()), ()) {
            // Not an attempt: it must not get its shares while it can log in.
            self.client.call(command::AccountEnable { address: address.clone(), enabled: false })?;
            self.report.copied += 1;
            self.report.note(address, "disabled, as in the file");
        }
        if account.shared && self.is_unset(address, here.shared.then_some(()), ()) {
            self.change(address, command::AccountShare { address: address.clone(), shared: true })?;
        }
        Ok(())
    }

    /// The members of other domains join with the files of those.
    fn group(&mut self, group: &GroupItem, here: &[GroupItem]) -> Result<(), ClientError> {
        let place = format!("the group {}", group.name);
        if !self.admit(&place, self.audience.check_group(&group.name)) {
            return Ok(());
        }

        let joined = BTreeSet::from_iter(here.iter().filter(|it| it.name == group.name).flat_map(|it| &it.members));
        let mut members = Vec::new();
        for member in group.members.iter().filter(|member| !joined.contains(member)) {
            if domain_of(member) != self.file.domain {
                self.report.leave_out(&place, format!("{member}, who is of another domain"));
            } else if self.admit(&place, self.audience.check_account(member)) {
                members.push(member.clone());
            }
        }

        if members.is_empty() {
            self.report.already_there += u64::from(!joined.is_empty());
            return Ok(());
        }

        let name = group.name.clone();
        let is_free = !joined.is_empty() || self.is_unused(&place, &name, &members)?;
        if !is_free
            || self
                .change(&place, command::Group { name, members, add: true, reuse: true, with_effects: false })?
                .is_none()
        {
            self.audience.give_up_group(&group.name);
        }
        Ok(())
    }

    /// Whether a new group gives its members nothing of a stranger: shares and lists outlive a group of that name.
    fn is_unused(&mut self, place: &str, name: &str, members: &[String]) -> Result<bool, ClientError> {
        let rehearsal =
            command::GroupDryRun { name: name.to_owned(), members: members.to_vec(), add: true, reuse: true };
        let Some(report) = self.attempt(place, rehearsal)? else { return Ok(false) };
        let inherited = inherited(self.file, &report.effects);
        Ok(self.admit(place, inherited.map_or(Ok(()), Err)))
    }

    /// The cap comes last, since it refuses quotas that rise above it.
    fn limits(&mut self, accounts: &[&Account]) -> Result<(), ClientError> {
        let (file, here) = (self.file, quotas(self.client)?);
        let of_accounts = accounts.iter().map(|account| (&account.address, account.quota));
        for (of, quota) in [(&file.domain, file.quota)].into_iter().chain(of_accounts) {
            let Some(quota @ Quota { bytes, messages }) = quota else { continue };
            let place = format!("the quota of {of}");
            if self.is_unset(&place, here.get(of), &quota) {
                self.change(&place, command::QuotaSet { of: of.clone(), bytes, messages })?;
            }
        }

        let tenancy = self.client.call(command::DomainTenancy { domain: file.domain.clone() })?;
        let (cap, here) = ((file.accounts_max, file.bytes_max), (tenancy.accounts_max, tenancy.bytes_max));
        if cap != (None, None) && self.is_unset("the cap", (here != (None, None)).then_some(here), cap) {
            self.change("the cap", command::DomainCap { domain: file.domain.clone(), accounts: cap.0, bytes: cap.1 })?;
        }
        Ok(())
    }

    /// All lists exist before any gets its members, since they may be members of each other.
    fn aliases(&mut self) -> Result<(), ClientError> {
        let here = self.client.list(command::AliasList, |item| item.address.clone())?;
        let here = BTreeMap::from_iter(here.iter().map(|item| (&item.address, item)));
        let nested = BTreeSet::from_iter(self.file.aliases.iter().flat_map(|alias| &alias.targets));

        let mut prepared = Vec::new();
        for alias in &self.file.aliases {
            if self.prepare(alias, here.get(&alias.address).copied(), nested.contains(&alias.address))? {
                prepared.push(alias);
            }
        }
        for Alias { address, targets, .. } in prepared {
            self.redirect(address, command::AliasAdd { address: address.clone(), targets: targets.clone() })?;
        }
        Ok(())
    }

    /// Whether the list is to get its members. It is restricted while it has none, so it is never open. A list without
    /// members has itself as its target.
    fn prepare(&mut self, alias: &Alias, here: Option<&AliasItem>, is_nested: bool) -> Result<bool, ClientError> {
        let Alias { address, targets, senders } = alias;
        let mut groups = targets.iter().filter_map(|target| target.strip_prefix(GROUP_PREFIX));
        let checked = groups.try_for_each(|group| self.audience.check_group(group));
        if !self.admit(address, checked) {
            return Ok(false);
        }

        let (empty, is_restricted) = (vec![address.clone()], *senders != [ANYONE]);
        let is_unfinished = |here: &&AliasItem| {
            let is_same = here.targets == *targets && here.senders == *senders;
            let has_other_senders = here.senders != [ANYONE] && here.senders != *senders;
            !is_same && !has_other_senders && (here.targets == empty || here.targets == *targets)
        };
        let finished = here.filter(|here| !is_unfinished(here)).map(|here| (&here.targets, &here.senders));
        if !self.is_unset(address, finished, (targets, senders)) {
            return Ok(false);
        }

        if here.is_none()
            && (is_restricted || is_nested)
            && self.attempt(address, command::AliasAdd { address: address.clone(), targets: empty })?.is_none()
        {
            return Ok(false);
        }
        let restriction = command::AliasSenders { address: address.clone(), senders: senders.clone() };
        Ok(!is_restricted || self.attempt(address, restriction)?.is_some())
    }

    /// The catch-all, and the domains that have the same addresses.
    fn domain_addresses(&mut self, domains: &[DomainItem]) -> Result<(), ClientError> {
        let (file, find) = (self.file, |name: &String| domains.iter().find(|item| item.name == *name));
        if let Some(target) = &file.catch_all
            && self.is_unset("the catch-all", find(&file.domain).and_then(|item| item.catch_all.as_ref()), target)
        {
            let set = command::CatchAll { domain: file.domain.clone(), target: Some(target.clone()) };
            self.redirect("the catch-all", set)?;
        }

        if let Some(target) = &file.alias_of {
            let place = format!("the alias domain {}", file.domain);
            if self.is_unset(&place, find(&file.domain).and_then(|item| item.alias_of.as_ref()), target) {
                self.mirror(&place, &file.domain, target)?;
            }
        }

        for name in &file.alias_domains {
            let place = format!("the alias domain {name}");
            if self.is_unset(&place, find(name).map(|item| item.alias_of.as_ref()), Some(&file.domain)) {
                self.mirror(&place, name, &file.domain)?;
            }
        }
        Ok(())
    }

    fn mirror(&mut self, place: &str, domain: &str, target: &str) -> Result<(), ClientError> {
        let set = command::DomainAlias { domain: domain.to_owned(), target: Some(target.to_owned()) };
        for warning in self.change(place, set)?.into_iter().flat_map(|report| report.change.warnings) {
            self.report.note(place, warning.text);
        }
        Ok(())
    }

    fn masks(&mut self, account: &Account) -> Result<(), ClientError> {
        for mask in &account.masks {
            let import = command::MaskImport { address: account.address.clone(), mask: mask.clone() };
            match self.attempt(&format!("the masked address {}", mask.email), import)? {
                Some(true) => self.report.copied += 1,
                Some(false) => self.report.already_there += 1,
                None => {}
            }
        }
        Ok(())
    }

    fn forwarding(&mut self, account: &Account) -> Result<(), ClientError> {
        let (address, Some(forward)) = (&account.address, &account.forward) else { return Ok(()) };
        let place = format!("the forwarding of {address}");
        let here = self.client.call(command::AccountShow { address: address.clone() })?.forward;
        if self.is_unset(&place, here.as_ref(), forward) {
            self.redirect(
                &place,
                command::AccountForward { address: address.clone(), forward: Some(forward.clone()) },
            )?;
        }
        Ok(())
    }

    fn vacation(&mut self, account: &Account) -> Result<(), ClientError> {
        let (address, Some(vacation)) = (&account.address, &account.vacation) else { return Ok(()) };
        let place = format!("the vacation reply of {address}");
        let until = vacation.until.as_deref().and_then(|until| DateTime::parse_from_rfc3339(until).ok());
        let has_text = vacation.text.as_deref().is_some_and(|text| !text.trim().is_empty());
        if until.is_some_and(|until| until <= Utc::now()) || !(vacation.enabled || has_text) {
            self.report.leave_out(place, "it is over");
            return Ok(());
        }

        let here = self.client.call(command::VacationShow { address: address.clone() })?;
        if self.is_unset(&place, (here != Vacation::default()).then(|| stored(&here)), stored(vacation)) {
            self.change(&place, command::VacationSet { address: address.clone(), vacation: Some(vacation.clone()) })?;
        }
        Ok(())
    }
}

/// What counts of a reply. The node drops an empty subject, and writes times in its own form.
fn stored(vacation: &Vacation) -> impl PartialEq + use<> {
    let Vacation { enabled, from, until, subject, text } = vacation.clone();
    let times = [from, until].map(|time| Some(DateTime::parse_from_rfc3339(&time?).ok()?.timestamp()));
    (enabled, times, subject.unwrap_or_default(), text)
}
