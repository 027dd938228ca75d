//! Runs a changing request: plans, adds the plan's mail and hints, and commits, until the response is known.

use super::send::Readiness;
use super::{DavBackend, has_cards};
use crate::accounts::Account;
use crate::dav::{Writing, ensure_hint, mirror_step, read_shard};
use crate::delegation::Target;
use crate::limits::dav::STEPS_MAX;
use crate::outbox::record_queued;
use crate::trace::TraceEvent;
use futures::FutureExt;
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectAction;
use model::mailbox::sharing::Grantee;
use protocols::dav::{self, Context, Error, Plan, Request, Response, Step, sharing};
use std::sync::Arc;

impl DavBackend {
    pub(super) async fn write(
        &self,
        owner: &Account,
        mut context: Context,
        request: Request,
    ) -> Result<Response, Error> {
        let request = Arc::new(request);
        for _ in 0..STEPS_MAX {
            if let Some(response) = self.step(owner, &mut context, &request).await? {
                return Ok(response);
            }
        }
        Err(Error::Unavailable)
    }

    /// Commits one transaction; `None` if more must follow.
    async fn step(
        &self,
        owner: &Account,
        context: &mut Context,
        request: &Arc<Request>,
    ) -> Result<Option<Response>, Error> {
        let (mut writing, mut charged) = (Writing::begin(&self.mailboxes, owner).await, 0);
        loop {
            context.now = self.now();
            let (mut plan, response) = match self.plan(owner, context.clone(), request.clone()).await? {
                Step::Done(plan, response) => (plan, Some(response)),
                Step::More(plan) => (plan, None),
            };
            if self.add_mail(owner, &mut plan, context, &mut charged).boxed().await? == Readiness::PlanAgain {
                continue;
            }
            for grantee in granted(&plan, context) {
                ensure_hint(&self.mailboxes, owner, &grantee).await?;
            }
            let queued = plan.transaction.messages.clone();
            if writing.commit(plan).await? {
                for new in &queued {
                    record_queued(owner, new, self.outbox.delivery.spam(), TraceEvent::AcceptedViaCalDav);
                }
                return Ok(response);
            }
        }
    }

    /// A change of cards is planned only on rows in which the vCards have caught up with JMAP.
    async fn plan(&self, owner: &Account, context: Context, request: Arc<Request>) -> Result<Step, Error> {
        let (target, owner) = (Target { shard: owner.shard, account: context.user.account }, owner.clone());
        let planning = read_shard(&self.mailboxes, target, move |shard| {
            let store = shard.store(&owner);
            if has_cards(&request.path)
                && let (mirroring, false) = mirror_step(&store)?
            {
                return Ok(Step::More(mirroring));
            }
            dav::write(&store, &context, &request)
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
