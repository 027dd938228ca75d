//! Finds addresses whose mail is refused although nobody has asked for that: emptied lists, and the postmaster of a
//! cluster without an administrator.

use crate::limits::health::ROWS_PER_PAGE;
use mail_core::health::Level::{Notice, Warning};
use mail_core::health::fault_tolerance::some_of;
use mail_core::health::{Finding, Findings, Kind};
use model::directory::aliases::{self, Senders};
use model::directory::view::{self, NoTarget, Routes};
use model::directory::{domain_of, groups};
use model::{AccountId, Read, ReadError};
use std::collections::BTreeSet;

/// Reads about `rows_max` aliases; the kind is unchecked if there are more.
pub(super) fn dead_aliases(rows: &dyn Read, routes: &dyn Routes, rows_max: usize) -> Result<Findings, ReadError> {
    let mut check = AliasCheck { rows, routes, groups: None };
    let mut all = Findings::default();
    let mut after: Option<String> = None;
    for _ in 0..rows_max.div_ceil(ROWS_PER_PAGE) {
        let mut page = view::aliases_after(rows, after.as_deref(), ROWS_PER_PAGE)?;
        for (address, alias) in &page {
            all.found.extend(check.judge(address, &alias.targets)?);
        }
        if page.len() < ROWS_PER_PAGE {
            return Ok(all);
        }
        after = page.pop().map(|(address, _)| address);
    }
    all.skip(&[Kind::DeadAlias], None);
    Ok(all)
}

struct AliasCheck<'a> {
    rows: &'a dyn Read,
    routes: &'a dyn Routes,
    /// The groups that have a member. Read at the first need.
    groups: Option<BTreeSet<String>>,
}

impl AliasCheck<'_> {
    fn judge(&mut self, address: &str, targets: &[String]) -> Result<Option<Finding>, ReadError> {
        if view::is_diverted(self.rows, self.routes, address, true)? {
            return Ok(None);
        }
        let mut empty = Vec::new();
        for group in targets.iter().filter_map(|target| groups::of_target(target)) {
            if !self.has_members(&group)? {
                empty.push(group);
            }
        }
        let dead_end =
            if empty.len() == targets.len() { Some(NoTarget::Unknown) } else { self.dead_end(address, targets)? };
        let is_closed = aliases::senders(self.rows, address)? == Some(Senders::default());
        let empty = (!empty.is_empty()).then(|| format!("no account is in the group {}", some_of(&empty)));
        let fault = match (dead_end, empty) {
            (Some(NoTarget::Loop), _) => "is a loop, so its mail is refused".to_owned(),
            (Some(_), Some(empty)) => format!("leads to nobody, so its mail is refused: {empty}"),
            (Some(_), None) => "leads to nobody, so its mail is refused".to_owned(),
            (None, _) if is_closed => "has no allowed sender, so its mail is refused".to_owned(),
            (None, Some(empty)) => format!("reaches only some of its targets: {empty}"),
            (None, None) => return Ok(None),
        };
        let finding = Finding::new(Kind::DeadAlias, Warning, address, format!("the alias {address} {fault}"));
        Ok(Some(finding.remedy("correct or remove it; see: mailnode alias list")))
    }

    fn has_members(&mut self, group: &str) -> Result<bool, ReadError> {
        if self.groups.is_none() {
            let mut filled: BTreeSet<String> = BTreeSet::new();
            for (name, account) in groups::members(self.rows)? {
                if !filled.contains(&name) && view::account(self.rows, account)?.is_some() {
                    filled.insert(name);
                }
            }
            self.groups = Some(filled);
        }
        Ok(self.groups.as_ref().is_some_and(|filled| filled.contains(group)))
    }

    /// Most aliases name an account, a group or another server directly, and need not be expanded.
    fn dead_end(&mut self, address: &str, targets: &[String]) -> Result<Option<NoTarget>, ReadError> {
        for target in targets {
            let is_alive = match groups::of_target(target) {
                Some(group) => self.has_members(&group)?,
                None => {
                    view::account_id(self.rows, target)?.is_some()
                        || view::domain(self.rows, domain_of(target))?.is_none()
                }
            };
            if is_alive {
                return Ok(None);
            }
        }
        Ok(view::expand_routed(self.rows, address, self.routes)?.err())
    }
}

/// Reads about `rows_max` accounts; the kind is unchecked if there are more, and none of these administers.
pub(super) fn no_administrator(rows: &dyn Read, routes: &dyn Routes, rows_max: usize) -> Result<Findings, ReadError> {
    let mut all = Findings::default();
    let mut after = AccountId(0);
    for _ in 0..rows_max.div_ceil(ROWS_PER_PAGE) {
        let page = view::accounts_after(rows, after, ROWS_PER_PAGE)?;
        if page.iter().any(|(_, row)| row.admin && row.enabled) {
            return Ok(all);
        }
        match page.last().filter(|_| page.len() == ROWS_PER_PAGE) {
            Some((last, _)) => after = *last,
            None => {
                all.found.extend(without_administrator(rows, routes)?);
                return Ok(all);
            }
        }
    }
    all.skip(&[Kind::NoAdministrator], None);
    Ok(all)
}

/// A notice if every domain has a postmaster: some sites are administered from the command line alone.
fn without_administrator(rows: &dyn Read, routes: &dyn Routes) -> Result<Option<Finding>, ReadError> {
    let domains = view::domains(rows)?;
    let mut lacking = Vec::new();
    for (domain, _) in &domains {
        let postmaster = format!("postmaster@{domain}");
        if view::expand_routed(rows, &postmaster, routes)?.is_err() {
            lacking.push(postmaster);
        }
    }
    let (level, text) = match lacking.is_empty() {
        true => (Notice, "no enabled account is an administrator".to_owned()),
        false => (Warning, format!("no enabled account is an administrator, so nobody reads {}", some_of(&lacking))),
    };
    let finding = Finding::new(Kind::NoAdministrator, level, "", text);
    Ok((!domains.is_empty()).then(|| finding.remedy("add one: mailnode account add ADDRESS --admin")))
}
