//! Proposes plans in bounded entries, and plans again when a concurrent change has invalidated one.

use super::plan::{Context, Plan, Step};
use super::users::Users;
use super::warnings::{Topic, Warnings};
use super::{SyncOptions, link_kind, unavailable};
use crate::limits::sync::{REFERRER_WEIGHT, REFUSED_PLANS_MAX, REPLAN_WAIT};
use crate::sources::Sources;
use cluster::Cluster;
use cluster::runtime::{blocking, sleep};
use mail_api::admin::{AdminError, Source};
use mail_core::accounts::{Account, Proposer, renamed};
use mail_core::directory::{Directory, claims, references};
use mail_core::ids;
use mail_core::replication::propose::propose_in_directory;
use model::directory::DirectoryCommand;
use model::directory::links::{self, Run};
use model::directory::sync::{Linked, UserChange};
use model::limits::SYNC_CHANGES_PER_ENTRY_MAX;
use model::{Read, ReadError, Reply};
use std::collections::BTreeSet;
use std::sync::Arc;

/// What already names the addresses that the steps give to new holders. To be asked before they are applied.
fn inherited_by_new_holders(
    directory: &Directory,
    cluster: &Cluster,
    steps: &[Step],
) -> Result<Vec<String>, ReadError> {
    let claimed = Vec::from_iter(steps.iter().flatten().filter_map(|(_, change)| claims::of_change(change)));
    let addresses = directory.with_rows(|rows| claims::addresses(rows, &claimed))?;
    let rewritten = rewritten(steps);
    let (followed, others): (Vec<_>, Vec<_>) = addresses.into_iter().partition(|old| rewritten.contains(old.as_str()));
    let mut found = references::inherited(directory, cluster, &others)?;
    found.extend(references::in_routes(directory, &followed)?);
    // Lesser roles read the report too.
    let texts = found.into_iter().map(|(address, note)| match note.is_for_admins {
        true => format!("{address} is named by a route; see: mailnode route explain {address}"),
        false => note.text,
    });
    Ok(texts.collect())
}

/// The former addresses whose references the steps make follow a rename.
fn rewritten(steps: &[Step]) -> BTreeSet<&str> {
    let olds = steps.iter().flatten().filter_map(|(_, change)| match change {
        UserChange::UpdateReferrer { old, .. } => Some(old.as_str()),
        _ => None,
    });
    olds.collect()
}

impl Sources {
    /// To be called before the source is asked.
    pub(in crate::sources) async fn begin_run(&self, source: &Source) -> Result<Context, AdminError> {
        let (run, shards) = (self.new_run().await?, self.cluster.shards().collect());
        Ok(Context { source: source.clone(), kind: link_kind(source), run, shards })
    }

    pub(in crate::sources) async fn new_run(&self) -> Result<Run, AdminError> {
        self.catch_up().await?;
        let revision = self.directory.with_rows(links::revision).map_err(unavailable)?;
        Ok(Run { id: ids::operation(self.clock.now()), revision })
    }

    /// Returns the last plan, with the applied steps of the earlier ones before its own.
    pub(in crate::sources) async fn converge(
        &self,
        context: Context,
        users: Users,
        planner: fn(&dyn Read, &Context, &Users) -> Result<Plan, ReadError>,
        options: SyncOptions,
    ) -> Result<Plan, AdminError> {
        let (input, mut steps, mut refused) = (Arc::new((context, users)), Vec::new(), 0);
        let mut inherited = Warnings::new();
        while refused < REFUSED_PLANS_MAX {
            self.catch_up().await?;
            let (directory, cluster, shared) = (self.directory.clone(), self.cluster.clone(), Arc::clone(&input));
            let planned = blocking(move || {
                let plan = directory.with_rows(|rows| planner(rows, &shared.0, &shared.1))?;
                inherited_by_new_holders(&directory, &cluster, &plan.steps).map(|found| (plan, found))
            });
            let (mut plan, found) = planned.await.map_err(unavailable)?.map_err(unavailable)?;
            inherited.extend(found.iter().map(|text| (Topic::Inherited, text.clone())));
            plan.warnings.extend(inherited.iter().cloned());
            plan.stopped.take_if(|_| options.force);
            if options.dry_run || (plan.stopped.is_some() && !plan.stops_only_groups) {
                return Ok(plan);
            }
            if plan.stopped.is_some() {
                plan.hold_groups();
            }
            // A login has no report, and the next run replaces the warnings of the status.
            for warning in &found {
                tracing::warn!(source = input.0.source.name, warning, "an address has a new holder");
            }
            for grant in &plan.revoked {
                self.check_configured(&input.0.source)?;
                // Refused only if it has ended already.
                self.propose(grant.revocation()).await?;
                tracing::info!(account = grant.holder, sender = grant.sender, "send-as grant ended with its address");
            }
            let applied = self.apply(&input.0, &plan).await?;
            steps.extend(plan.steps.drain(..applied));
            if plan.steps.is_empty() {
                self.catch_up().await?;
                if let Some(withheld) = plan.withheld.take() {
                    self.withhold(&input.0.source, withheld).await?;
                    self.catch_up().await?;
                }
                return Ok(Plan { steps, ..plan });
            }
            refused += usize::from(applied == 0);
            sleep(REPLAN_WAIT).await;
        }
        Err(unavailable("the same accounts are being changed by another run; try again"))
    }

    /// Returns the number of steps before the first entry that was refused.
    async fn apply(&self, context: &Context, plan: &Plan) -> Result<usize, AdminError> {
        let mut applied = 0;
        for entry in entries(&plan.steps) {
            self.check_configured(&context.source)?;
            // Before the entry, whose outcome may stay unknown. A report is shortened, and a failed run has none.
            for (id, _) in entry.iter().flatten().filter(|(_, change)| matches!(change, UserChange::Adopt { .. })) {
                let account = plan.addresses.get(id).unwrap_or(id);
                tracing::info!(source = context.source.name, account, user = ?id, "adopting an account");
            }
            if self.propose(DirectoryCommand::Sync(context.batch(entry.concat()))).await? != Reply::Done {
                break;
            }
            applied += entry.len();
            for (id, change) in entry.iter().flatten() {
                if let UserChange::Rename { old, new } = change
                    && let Err(error) = self.follow_rename(context, id, old, new).await
                {
                    tracing::warn!(old, new, %error, "failed to update the subscriptions and identity after a rename");
                }
            }
        }
        Ok(applied)
    }

    async fn follow_rename(&self, context: &Context, id: &str, old: &str, new: &str) -> Result<(), AdminError> {
        let linked = self.directory.with_rows(|rows| context.linked(rows, id)).map_err(unavailable)?;
        let Some(Linked { account, row, .. }) = linked else { return Ok(()) };
        let owner = Account { id: account, shard: row.shard, address: new.to_owned() };
        let proposer = Proposer { cluster: self.cluster.clone(), clock: Arc::clone(&self.clock) };
        renamed::move_subscriptions(&proposer, &owner, old).await.map_err(unavailable)?;
        renamed::reset_identity(&proposer, &owner, old).await.map_err(unavailable)
    }

    pub(super) fn check_configured(&self, source: &Source) -> Result<(), AdminError> {
        if self.all().map_err(unavailable)?.contains(source) {
            return Ok(());
        }
        Err(unavailable(format!("{}: the source was changed or removed meanwhile", source.name)))
    }

    pub(in crate::sources) async fn propose(&self, command: DirectoryCommand) -> Result<Reply, AdminError> {
        let operation = ids::operation(self.clock.now());
        propose_in_directory(&self.cluster, operation, command).await.map_err(unavailable)
    }

    pub(super) async fn catch_up(&self) -> Result<(), AdminError> {
        self.directory.catch_up_for_change(&self.cluster).await.map_err(unavailable)
    }
}

/// Groups whole steps into entries.
pub(super) fn entries(mut steps: &[Step]) -> impl Iterator<Item = &[Step]> {
    std::iter::from_fn(move || {
        let mut total = 0;
        let overflow = steps.iter().position(|step| {
            total +=
                if matches!(step[..], [(_, UserChange::UpdateReferrer { .. })]) { REFERRER_WEIGHT } else { step.len() };
            total > SYNC_CHANGES_PER_ENTRY_MAX
        });
        let count = overflow.unwrap_or(steps.len()).max(1);
        steps.split_off(..count)
    })
}
