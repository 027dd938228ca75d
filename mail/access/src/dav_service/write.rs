//! Runs a changing request: plans, adds the plan's mail and hints, and commits, until the response is known.

mod cancel;
mod refile;

use super::send::Readiness;
use super::{DavBackend, has_cards};
use crate::limits::dav::STEPS_MAX;
use futures::FutureExt;
use mail_core::accounts::Account;
use mail_core::delegation::Target;
use mail_core::trace::TraceEvent;
use mail_flow::dav::{Writing, ensure_hint, in_directory, mirror_step, read_shard};
use mail_flow::outbox::record_queued;
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectAction;
use model::mailbox::sharing::Grantee;
use protocols_dav::context::profile;
use protocols_dav::write::refile::{creates_event, foreign_destination};
use protocols_dav::{Context, Error, Plan, Request, Response, Step, Store, sharing};
use std::sync::Arc;

/// A plan, and the result once it is committed; `None` if another plan must follow.
pub(crate) type Planned<T> = Result<(Plan, Option<T>), Error>;

/// The protocol of a change, which the trace of its mail names.
#[derive(Clone, Copy)]
pub(crate) enum Via {
    CalDav,
    Jmap,
}

impl DavBackend {
    pub(super) async fn write(&self, owner: &Account, context: Context, request: Request) -> Result<Response, Error> {
        let id = context.user.account;
        let is_crossing = foreign_destination(id, &request).is_some();
        if !is_crossing && !creates_event(&request) {
            return self.write_within(owner, context, request).boxed().await;
        }

        let row = in_directory(&self.outbox.directory, move |directory| Ok(directory.account_by_id(id)?)).await?;
        let user = Account::of(id, row.ok_or_else(Error::not_found)?);
        match is_crossing {
            true => self.cross((&user, owner), context, request).boxed().await,
            false => self.create_event((&user, owner), context, request).boxed().await,
        }
    }

    /// A change of cards is planned only on rows in which the vCards have caught up with JMAP.
    async fn write_within(&self, owner: &Account, context: Context, request: Request) -> Result<Response, Error> {
        let planner = move |store: &dyn Store, context: &Context| -> Planned<Response> {
            if has_cards(&request.path)
                && let (mirroring, false) = mirror_step(store)?
            {
                return Ok((mirroring, None));
            }
            Ok(match protocols_dav::write(store, context, &request)? {
                Step::Done(plan, response) => (plan, Some(response)),
                Step::More(plan) => (plan, None),
            })
        };
        self.change(owner, context, Via::CalDav, planner).await
    }

    /// Commits the plans of `planner` with their mail. It runs on a blocking thread, and again when its plan is stale.
    /// After `Unavailable`, the change may have been made.
    pub(crate) async fn change<T, P>(
        &self,
        owner: &Account,
        mut context: Context,
        via: Via,
        planner: P,
    ) -> Result<T, Error>
    where
        T: Send + 'static,
        P: Fn(&dyn Store, &Context) -> Planned<T> + Send + Sync + 'static,
    {
        let planner = Arc::new(planner);
        for _ in 0..STEPS_MAX {
            if let Some(result) = self.step(owner, &mut context, via, &planner).await? {
                return Ok(result);
            }
        }
        Err(Error::Unavailable)
    }

    /// Commits one transaction; `None` if more must follow.
    async fn step<T, P>(
        &self,
        owner: &Account,
        context: &mut Context,
        via: Via,
        planner: &Arc<P>,
    ) -> Result<Option<T>, Error>
    where
        T: Send + 'static,
        P: Fn(&dyn Store, &Context) -> Planned<T> + Send + Sync + 'static,
    {
        let (submitted, accepted) = match via {
            Via::CalDav => (TraceEvent::SubmittedViaCalDav, TraceEvent::AcceptedViaCalDav),
            Via::Jmap => (TraceEvent::SubmittedViaJmap, TraceEvent::AcceptedViaJmap),
        };
        let (mut writing, mut charged) = (Writing::begin(&self.mailboxes, owner).await, 0);
        loop {
            context.now = self.now();
            let (mut plan, result) = self.plan(owner, context.clone(), planner.clone()).await?;
            let readiness = self.add_mail(owner, &mut plan, context, submitted, &mut charged).boxed().await?;
            if readiness == Readiness::PlanAgain {
                continue;
            }
            for grantee in granted(&plan, context) {
                ensure_hint(&self.mailboxes, owner, &grantee).await?;
            }
            let queued = plan.transaction.messages.clone();
            if writing.commit(plan).await? {
                for new in &queued {
                    record_queued(owner, new, self.outbox.delivery.spam(), accepted);
                }
                return Ok(result);
            }
        }
    }

    async fn plan<T, P>(&self, owner: &Account, context: Context, planner: Arc<P>) -> Planned<T>
    where
        T: Send + 'static,
        P: Fn(&dyn Store, &Context) -> Planned<T> + Send + Sync + 'static,
    {
        let target = Target { shard: owner.shard, account: context.user.account };
        let (owner, outbox) = (owner.clone(), self.outbox.clone());
        let planning = read_shard(&self.mailboxes, target, move |shard| {
            let mut store = shard.store(&owner);
            store.policy = Some(outbox.policy(context.now));
            let owner = profile::as_sender(store.rows(), &context.owner)?;
            planner(&store, &Context { owner, ..context })
        });
        planning.await
    }
}

/// Those whom the request names, and who may read after the plan.
fn granted(plan: &Plan, context: &Context) -> Vec<Grantee> {
    let lists = plan.transaction.objects.iter().filter(|batch| batch.kind == Kind::DAV_SHARING);
    let readers = lists.flat_map(|batch| &batch.changes).flat_map(|change| match &change.action {
        ObjectAction::Create(value) | ObjectAction::Update { value, .. } => sharing::readers(value),
        ObjectAction::Destroy => Vec::new(),
    });
    readers.filter(|reader| context.grantees.values().any(|named| named == reader)).collect()
}
