//! Runs JMAP's calls about calendars on the backend of CalDAV, which gathers their rights and commits their plans.

use super::store::identifier;
use crate::dav_service::{DavBackend, Planned, Via};
use futures::FutureExt;
use mail_core::accounts::Account;
use mail_core::delegation::Target;
use mail_core::directory::Directory;
use mail_flow::dav::{grantee, in_directory, read_shard};
use mail_flow::imip::authenticated_sender;
use mail_flow::outbox::Outbox;
use mail_mailbox::Mailboxes;
use model::mailbox::sharing::Grantee;
use protocols_dav::{Context, Error, Store};
use protocols_jmap::MethodError;
use protocols_jmap::calendar_call::{Answer, CalendarCall, CalendarMethod, Subject, Task};
use protocols_jmap::calendars::{self, Access, Change, GetAvailability, Outcome, Set};
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The calendars of one account, for one call of one user.
struct Opened {
    backend: DavBackend,
    owner: Account,
    context: Context,
}

/// The response. Rights are read anew for each call (I18).
pub(super) async fn call_calendars(
    mailboxes: &Mailboxes,
    user: &Account,
    outbox: &Outbox,
    call: CalendarCall,
) -> Result<Value, MethodError> {
    let backend = DavBackend { mailboxes: mailboxes.clone(), outbox: outbox.clone() };
    let (owner, context) = backend.open(user, call.account).boxed().await?;
    let opened = Opened { backend, owner, context };
    match call.task {
        Task::Method(CalendarMethod::Read(reading), arguments, _) => {
            opened.look(move |access: &Access<'_>| calendars::read(access, reading, arguments)).await
        }
        Task::Method(CalendarMethod::Set(subject), arguments, created) => {
            let (set, changes) = Set::parse(subject, arguments, created)?;
            opened.set(subject, set, changes).boxed().await
        }
        Task::Method(CalendarMethod::GetAvailability, arguments, _) => {
            let GetAvailability { address, range } = GetAvailability::parse(arguments)?;
            opened.look(|access: &Access<'_>| access.calendars().map(drop)).await?;
            GetAvailability::response(opened.backend.busy_time(&opened.context, address, range).boxed().await?)
        }
        Task::Answer(answer) => opened.answer(answer).boxed().await,
        Task::Inspect(message) => {
            let inspect = move |access: &Access<'_>| {
                let sender = authenticated_sender(&message.header);
                calendars::inspect(access.store, access.context, message.attached.as_ref(), sender.as_deref())
            };
            opened.look(inspect).await
        }
        Task::Apply(attached, header, wishes) => {
            let planner = move |store: &dyn Store, context: &Context| {
                calendars::apply(store, context, &attached, authenticated_sender(&header).as_deref(), &wishes)
            };
            opened.backend.change(&opened.owner, opened.context, Via::Jmap, planner).boxed().await?
        }
    }
}

impl Opened {
    /// Reads behind a read barrier, on a blocking thread.
    async fn look<T, R>(&self, read: R) -> Result<T, MethodError>
    where
        T: Send + 'static,
        R: FnOnce(&Access<'_>) -> Result<T, MethodError> + Send + 'static,
    {
        let (owner, context) = (self.owner.clone(), self.context.clone());
        let target = Target { shard: owner.shard, account: context.user.account };
        let directory = self.backend.outbox.directory.clone();
        let reading = read_shard(&self.backend.mailboxes, target, move |shard| {
            let (store, name) = (shard.store(&owner), |whom: &Grantee| identifier(&directory, whom));
            Ok(read(&Access { store: &store, context: &context, identifier: &name }))
        });
        reading.await?
    }

    async fn state(&self, subject: Subject) -> Result<String, MethodError> {
        self.look(move |access: &Access<'_>| access.state(subject)).await
    }

    async fn set(&self, subject: Subject, mut set: Set, changes: Vec<Change>) -> Result<Value, MethodError> {
        let old_state = self.state(subject).await?;
        set.check_state(&old_state)?;
        let mut is_down = false;
        for change in changes {
            let change = Arc::new(change);
            // Each further change would wait for a leader again (I10).
            let committed = if is_down { Err(Error::Unavailable) } else { self.commit(change.clone()).await };
            is_down = matches!(committed, Err(Error::Unavailable));
            set.record(&change, committed.unwrap_or_else(|error| Err(error.into())));
        }
        let new_state = if is_down { None } else { self.state(subject).await.ok() };
        Ok(set.response(&old_state, new_state))
    }

    async fn commit(&self, change: Arc<Change>) -> Result<Outcome, Error> {
        let (grantees, directory) = (self.grantees(change.identifiers()).await?, self.backend.outbox.directory.clone());
        let planner = move |store: &dyn Store, context: &Context| -> Planned<Outcome> {
            let name = |whom: &Grantee| identifier(&directory, whom);
            Ok(change.plan(&Access { store, context, identifier: &name }))
        };
        self.backend.change(&self.owner, Context { grantees, ..self.context.clone() }, Via::Jmap, planner).await
    }

    /// Those with whom the owner may share.
    async fn grantees(&self, identifiers: Vec<String>) -> Result<BTreeMap<String, Grantee>, Error> {
        if identifiers.is_empty() {
            return Ok(BTreeMap::new());
        }
        let (directory, owner) = (&self.backend.outbox.directory, self.owner.id);
        if !directory.catch_up().await {
            return Err(Error::Unavailable);
        }
        let look = move |directory: &Directory| -> Result<BTreeMap<String, Grantee>, Error> {
            let mut found = BTreeMap::new();
            for name in identifiers {
                found.extend(grantee(directory, owner, &name)?.map(|whom| (name, whom)));
            }
            Ok(found)
        };
        in_directory(directory, look).await
    }

    async fn answer(&self, answer: Answer) -> Result<Value, MethodError> {
        let planner = move |store: &dyn Store, context: &Context| -> Planned<Result<Value, MethodError>> {
            let inviter = authenticated_sender(&answer.header);
            calendars::answer(store, context, &answer, inviter.as_deref())
                .map(|(plan, response)| (plan, Some(response)))
        };
        self.backend.change(&self.owner, self.context.clone(), Via::Jmap, planner).await?
    }
}
