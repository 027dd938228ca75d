//! Notices what looks like an operator's mistake: a wrong filter or attribute, new ids, or an unfinished move.

use super::{Context, Planner};
use crate::limits::sync::{VANISHED_PERCENT_MAX, VANISHED_USERS_MAX};
use crate::sources::configured;
use crate::sources::sync::link_kind;
use crate::sources::sync::warnings::{Topic, examples};
use model::directory::{links, tenants, view};
use model::{Read, ReadError};
use std::collections::BTreeSet;

/// The domains of other sources of this kind, and those of other tenants. Out of any other domain a source may still
/// rename its accounts, as when a firm changes its name.
pub(super) fn ceded_domains(rows: &dyn Read, context: &Context) -> Result<BTreeSet<String>, ReadError> {
    let others = configured(rows)?.into_iter().filter(|other| link_kind(other) == context.kind);
    let mut ceded = BTreeSet::from_iter(others.flat_map(|other| other.domains));
    if tenants::exist(rows)? {
        let own: Result<Vec<_>, _> = context.source.domains.iter().map(|domain| tenants::of(rows, domain)).collect();
        let own = own?;
        for (domain, _) in view::domains(rows)? {
            if !own.contains(&tenants::of(rows, &domain)?) {
                ceded.insert(domain);
            }
        }
    }
    ceded.retain(|domain| !context.source.domains.contains(domain));
    Ok(ceded)
}

impl Planner<'_> {
    /// Takes the addresses of the accounts whose users have vanished in this run.
    pub(super) fn check_vanished_users(&mut self, addresses: &[String], known: usize) {
        let vanished = addresses.len();
        let are_all = vanished > 0 && (vanished == known || self.users.by_id.is_empty());
        if !are_all && !are_many(vanished, known) {
            return;
        }
        let advice = match addresses.iter().filter(|address| self.users.lists(address)).count() {
            0 => self.how_to_force(),
            reused => format!(
                "users with other ids have {reused} of their addresses, and --force would not give them the mail; if \
                 they are the same people, remove the source and add it under a new name with --adopt"
            ),
        };
        self.plan.stopped = Some(format!(
            "{vanished} of {known} users have vanished (the limit is {VANISHED_USERS_MAX} or \
             {VANISHED_PERCENT_MAX}%, and never all); {advice}"
        ));
    }

    /// A misspelt or unreadable attribute looks like an empty one, and mail for the aliases would bounce.
    pub(super) fn check_vanished_aliases(&mut self, affected: usize, with_aliases: usize) {
        if self.plan.stopped.is_none() && are_many(affected, with_aliases) {
            self.plan.stopped = Some(format!(
                "{affected} of {with_aliases} users with aliases would lose some (the limit is {VANISHED_USERS_MAX} \
                 or {VANISHED_PERCENT_MAX}%); {}",
                self.how_to_force()
            ));
        }
    }

    /// A wrong group filter or a lost right gives an empty result, and lists of the groups would bounce their mail.
    pub(super) fn check_vanished_groups(&self, names: &[&String], known: usize) -> Option<String> {
        let vanished = names.len();
        ((vanished > 0 && vanished == known) || are_many(vanished, known)).then(|| {
            format!(
                "{vanished} of {known} groups have vanished (the limit is {VANISHED_USERS_MAX} or \
                 {VANISHED_PERCENT_MAX}%, and never all): {}; only changes of groups are held back; {}",
                examples(names.iter()),
                self.how_to_force()
            )
        })
    }

    /// One large group can hide behind several small ones that are still readable.
    pub(super) fn check_stripped_users(&self, affected: usize, with_groups: usize) -> Option<String> {
        are_many(affected, with_groups).then(|| {
            format!(
                "{affected} of {with_groups} users with groups would lose all (the limit is {VANISHED_USERS_MAX} or \
                 {VANISHED_PERCENT_MAX}%); only changes of groups are held back; {}",
                self.how_to_force()
            )
        })
    }

    /// No run disables the accounts that a domain's earlier source has left behind.
    pub(super) fn warn_of_orphans(&mut self) -> Result<(), ReadError> {
        let Context { source, kind, .. } = self.context;
        for (account, row) in view::accounts(&self.rows)? {
            if row.enabled
                && self.context.covers(&row.address)
                && let Some(link) = links::of(&self.rows, account, *kind)?
                && link.source != source.name
            {
                let warning = format!(
                    "{}: still linked to {}, so its password fails but its app passwords work; link, unlink or \
                     disable it",
                    row.address, link.source
                );
                self.warn(Topic::Orphan, warning);
            }
        }
        Ok(())
    }

    fn how_to_force(&self) -> String {
        format!("if that is right, run: mailnode auth sync {} --force", self.context.source.name)
    }
}

fn are_many(part: usize, all: usize) -> bool {
    part > VANISHED_USERS_MAX.max(all * VANISHED_PERCENT_MAX / 100)
}
