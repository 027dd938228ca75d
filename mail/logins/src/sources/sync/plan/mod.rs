//! Decides the changes that make the directory match a listing, without I/O. Each step is applied to an overlay of the
//! rows by the model's own rules, so later steps see it and a dry run is exact.

mod addresses;
mod attributes;
mod groups;
mod guards;
mod handovers;
mod successors;
#[cfg(test)]
mod tests;

pub use attributes::new_stamp;

use super::report::describe;
use super::users::Users;
use super::warnings::{Topic, Warnings};
use handovers::Referrers;
use mail_api::admin::Source;
use mail_core::quota::cap_refusal;
use model::directory::caps::Excess;
use model::directory::domain_of;
use model::directory::links::{self, LinkKind, Run, Standing};
use model::directory::send_as::Grant;
use model::directory::sync::{self, Batch, Linked, UserChange};
use model::directory::withheld::Holder;
use model::overlay::Overlay;
use model::{GroupId, Read, ReadError, Refusal, Reply};
use std::collections::{BTreeMap, BTreeSet};
use successors::without_successors;

/// A few changes, each with its user's id, that must share an entry. A run may be interrupted after any step.
pub type Step = Vec<(String, UserChange)>;

/// What stays the same during a run.
pub struct Context {
    pub source: Source,
    pub kind: LinkKind,
    pub run: Run,
    /// Not empty.
    pub shards: Vec<GroupId>,
}

#[derive(Debug, Default)]
pub struct Plan {
    pub steps: Vec<Step>,
    /// See [`Self::hold_groups`].
    pub held: Option<Vec<Step>>,
    /// The send-as grants that must end before the steps.
    pub revoked: Vec<Grant>,
    /// The addresses whose mail must wait after the steps. `None` without a complete listing.
    pub withheld: Option<BTreeMap<String, Holder>>,
    /// The ids of the users who leave all groups, because they or their domains have left the source.
    pub departed: BTreeSet<String>,
    /// The number of valid users.
    pub users: u64,
    /// Of the source's accounts after the last step, by user id.
    pub addresses: BTreeMap<String, String>,
    pub warnings: Warnings,
    /// Why it may be applied only by force.
    pub stopped: Option<String>,
    /// Whether only the changes of groups are stopped. Leavers must be disabled all the same.
    pub stops_only_groups: bool,
    /// Whether changes were left out because their accounts are newer than the listing.
    pub is_outdated: bool,
}

struct Planner<'a> {
    /// Before the first step.
    base: &'a dyn Read,
    rows: Overlay<'a>,
    /// Local domains that the source does not have, and in which it must leave its earlier accounts alone.
    ceded: BTreeSet<String>,
    context: &'a Context,
    users: &'a Users,
    /// Read when they are first needed.
    referrers: Option<Referrers>,
    plan: Plan,
}

impl Plan {
    /// Moves the changes of groups from the steps to [`Self::held`], but not those of departed users. No other step
    /// depends on them.
    pub fn hold_groups(&mut self) {
        let departed = &self.departed;
        let is_of_group = |step: &Step| match &step[..] {
            [(id, UserChange::JoinGroup(_) | UserChange::LeaveGroup(_))] => !departed.contains(id),
            _ => false,
        };
        let (held, others): (Vec<Step>, _) = std::mem::take(&mut self.steps).into_iter().partition(is_of_group);
        (self.held, self.steps) = (Some(held), others);
    }
}

impl Context {
    pub fn batch(&self, changes: Step) -> Batch {
        Batch { source: self.source.name.clone(), kind: self.kind, run: self.run, changes }
    }

    /// Whether an address is in the source's domains.
    pub fn covers(&self, address: &str) -> bool {
        self.source.domains.iter().any(|domain| domain == domain_of(address))
    }

    pub fn linked(&self, rows: &dyn Read, id: &str) -> Result<Option<Linked>, ReadError> {
        Linked::by_id(rows, self.kind, &self.source.name, id)
    }
}

/// Plans for a complete listing.
pub fn all(rows: &dyn Read, context: &Context, users: &Users) -> Result<Plan, ReadError> {
    let users = &*without_successors(rows, context, users)?;
    let mut planner = Planner::new(rows, context, users)?;
    planner.update_standings()?;
    planner.finish_renames()?;
    planner.rename_accounts()?;
    for user in users.by_id.values() {
        planner.add_account(user)?;
    }
    for user in users.by_id.values() {
        planner.update_attributes(user)?;
        planner.add_aliases(user)?;
    }
    planner.join_groups()?;
    let lost_groups = planner.leave_groups()?;
    planner.dismiss_departed()?;
    // Last, so that an alias that moves to another user always leads somewhere.
    planner.remove_aliases()?;
    planner.withhold_addresses()?;
    planner.warn_of_orphans()?;
    if planner.plan.stopped.is_none() && lost_groups.is_some() {
        (planner.plan.stopped, planner.plan.stops_only_groups) = (lost_groups, true);
    }
    Ok(planner.plan)
}

/// Plans for a user who logs in. The groups may be missing, and only a listing shows who else claims an alias.
pub fn login(rows: &dyn Read, context: &Context, users: &Users) -> Result<Plan, ReadError> {
    let users = &*without_successors(rows, context, users)?;
    let mut planner = Planner::new(rows, context, users)?;
    planner.rename_accounts()?;
    for user in users.by_id.values() {
        match planner.linked(&user.id)? {
            Some(linked) => planner.change_each(&user.id, new_stamp(&context.source, user, &linked.row))?,
            None => {
                planner.add_account(user)?;
                planner.update_attributes(user)?;
                planner.join_groups()?;
            }
        }
    }
    Ok(planner.plan)
}

impl<'a> Planner<'a> {
    fn new(rows: &'a dyn Read, context: &'a Context, users: &'a Users) -> Result<Self, ReadError> {
        let plan = Plan { users: users.by_id.len() as u64, warnings: users.warnings.clone(), ..Plan::default() };
        let ceded = guards::ceded_domains(rows, context)?;
        Ok(Planner { base: rows, rows: Overlay::new(rows), ceded, context, users, referrers: None, plan })
    }

    /// A user's account, if the source may change it.
    fn linked(&self, id: &str) -> Result<Option<Linked>, ReadError> {
        let linked = self.context.linked(&self.rows, id)?;
        Ok(linked.filter(|linked| !self.ceded.contains(domain_of(&linked.row.address))))
    }

    /// Adds a step, unless the model refuses it.
    fn attempt(&mut self, step: Step) -> Result<bool, ReadError> {
        let ended = self.grants_ended_by(&step)?;
        let batch = self.context.batch(step);
        match (sync::apply(&mut self.rows, 0, &batch)?, batch.changes.last()) {
            (Reply::Refused(Refusal::Stale), _) => self.plan.is_outdated = true,
            (Reply::Refused(refusal), Some((id, change))) => {
                let is_skipped = batch.changes.iter().any(|(_, change)| {
                    matches!(change, UserChange::Create { .. } | UserChange::Adopt { .. } | UserChange::Rename { .. })
                });
                let address = self.users.by_id.get(id).map(|user| &user.address);
                let who = address.or(self.plan.addresses.get(id)).unwrap_or(id);
                let cause = match refusal {
                    Refusal::Capped => {
                        let excess = Excess::of(&self.rows, domain_of(who), |rows| sync::apply(rows, 0, &batch))?;
                        excess.as_ref().map_or_else(|| "its domain's cap has no room".to_owned(), cap_refusal)
                    }
                    Refusal::Limit => "that would exceed a limit of the directory".to_owned(),
                    Refusal::Exists => "the address is taken".to_owned(),
                    Refusal::NotFound => "the domain is not local".to_owned(),
                    _ => "the directory does not allow it".to_owned(),
                };
                let what = if is_skipped { "create or rename the account".to_owned() } else { describe(change) };
                let warning = format!("{who}: cannot {what}, because {cause}");
                self.warn(if is_skipped { Topic::SkippedUser } else { Topic::Value }, warning);
            }
            _ => {
                self.plan.steps.push(batch.changes);
                self.plan.revoked.extend(ended);
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn change_each(&mut self, id: &str, changes: impl IntoIterator<Item = UserChange>) -> Result<(), ReadError> {
        changes.into_iter().try_for_each(|change| self.attempt(vec![(id.to_owned(), change)]).map(drop))
    }

    fn warn(&mut self, topic: Topic, warning: String) {
        self.plan.warnings.insert((topic, warning));
    }

    fn update_standings(&mut self) -> Result<(), ReadError> {
        let Context { source, kind, run, .. } = self.context;
        let (mut known, mut vanished) = (0, Vec::new());
        for (id, account) in links::accounts(&self.rows, *kind, &source.name)? {
            let Some(Linked { row, link, .. }) = Linked::of(&self.rows, account, *kind)? else { continue };
            if self.ceded.contains(domain_of(&row.address)) {
                if self.users.by_id.contains_key(&id) {
                    let cause = "its domain belongs to another source or tenant; see: mailnode auth unlink";
                    self.warn(Topic::SkippedUser, format!("{}: not synchronised, because {cause}", row.address));
                }
                continue;
            }
            let is_covered = self.context.covers(&row.address);
            self.plan.addresses.insert(id.clone(), row.address.clone());
            let standing = match self.users.by_id.get(&id) {
                Some(user) => attributes::standing(user),
                None if is_covered && !self.users.ambiguous.contains(&id) => Standing::Vanished,
                None => continue,
            };
            if link.standing != Standing::Vanished {
                known += 1;
                vanished.extend((standing == Standing::Vanished && !link.is_newer_than(*run)).then_some(row.address));
            }
            if standing != link.standing || (standing != Standing::Active && row.enabled) {
                self.change_each(&id, [UserChange::SetStanding(standing)])?;
            }
        }
        self.check_vanished_users(&vanished, known);
        Ok(())
    }
}
