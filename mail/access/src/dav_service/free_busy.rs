//! Answers a request for busy time (RFC 6638 section 5) from the accounts of its attendees.

use super::DavBackend;
use super::context::{access, bare};
use crate::limits::dav::FREE_BUSY_READS_MAX;
use cluster::runtime::blocking;
use futures::future::join_all;
use mail_core::accounts::Account;
use mail_core::delegation::{Call, Target};
use mail_core::directory::Directory;
use mail_core::quota::read_directory;
use mail_flow::dav::{account_at, in_directory, is_colleague, person, read_shard, refusal};
use mail_mailbox::Mailboxes;
use model::directory::tenants;
use protocols_base::store::StoreError;
use protocols_dav::schedule::{Availability, FreeBusyRequest, busy};
use protocols_dav::{Context, Error, Person, Request, Response};
use protocols_ical::time::Range;
use serde::{Deserialize, Serialize};

/// When one attendee, the context's owner, is busy.
#[derive(Serialize, Deserialize)]
pub(super) struct ReadBusy {
    owner: Account,
    context: Context,
    range: Range,
}

impl Call for ReadBusy {
    const KIND: &'static str = "dav.busy";
    type Context = Mailboxes;
    type Answer = Availability;

    async fn run(self, mailboxes: Mailboxes) -> Result<Availability, StoreError> {
        let ReadBusy { owner, mut context, range } = self;
        let target = Target { shard: owner.shard, account: context.user.account };
        let (cluster, directory) = (mailboxes.proposer.cluster.clone(), mailboxes.clone());
        let reading = read_shard(&mailboxes, target, move |shard| {
            let is_colleague = is_colleague(&read_directory(&cluster)?, &owner.address, &context.user.address)?;
            context.access = directory.grantees_at(owner.id, context.user.account, &context.access)?;
            busy(&shard.store(&owner), &context, range, is_colleague)
        });
        match reading.await {
            Ok(found) => Ok(found.map_or(Availability::Unknown, Availability::Known)),
            Err(Error::Unavailable) => Err(StoreError::Unavailable),
            // Too many instances, which another replica has too.
            Err(_) => Ok(Availability::Unavailable),
        }
    }
}

impl DavBackend {
    pub(super) async fn free_busy(
        &self,
        user: &Account,
        context: Context,
        request: Request,
    ) -> Result<Response, Error> {
        let groups = self.mailboxes.groups_of(user.id).await.map_err(refusal)?;
        let (access, Context { now, user: asking, .. }) = (access(user.id, &groups), context.clone());
        let look = move |directory: &Directory| {
            let request = FreeBusyRequest::parse(&context, &request.body)?;
            let found = request.attendees.iter().map(|address| attendee(directory, &context.user, address));
            let found = found.collect::<Result<Vec<_>, Error>>()?;
            Ok((request, found))
        };
        let (request, attendees) = in_directory(&self.outbox.directory, look).await?;
        let mut answers = Vec::with_capacity(attendees.len());
        for some in attendees.chunks(FREE_BUSY_READS_MAX) {
            let mut reads = Vec::new();
            for attendee in some {
                let call = attendee.clone().map(|(owner, shown)| {
                    let context = Context { access: access.clone(), ..bare(now, asking.clone(), shown) };
                    ReadBusy { owner, context, range: request.range }
                });
                reads.push(self.availability(call));
            }
            answers.extend(join_all(reads).await);
        }
        blocking(move || request.response(answers, now)).await.map_err(|_| Error::Unavailable)
    }

    /// When the user with this address is busy, if a request to the outbox would tell the context's user.
    pub(crate) async fn busy_time(
        &self,
        context: &Context,
        address: String,
        range: Range,
    ) -> Result<Availability, Error> {
        let (now, user, asking) = (context.now, context.user.clone(), context.user.clone());
        let groups = self.mailboxes.groups_of(user.account).await.map_err(refusal)?;
        let look = move |directory: &Directory| attendee(directory, &asking, &address);
        let call = in_directory(&self.outbox.directory, look).await?.map(|(owner, shown)| {
            let context = Context { access: access(user.account, &groups), ..bare(now, user, shown) };
            ReadBusy { owner, context, range }
        });
        Ok(self.availability(call).await)
    }

    async fn availability(&self, call: Option<ReadBusy>) -> Availability {
        let Some(call) = call else { return Availability::Unknown };
        let target = Target { shard: call.owner.shard, account: call.context.user.account };
        self.mailboxes.delegator.call(target, call, &self.mailboxes).await.unwrap_or(Availability::Unavailable)
    }
}

/// The enabled account of the user's tenant that has this address.
fn attendee(directory: &Directory, user: &Person, address: &str) -> Result<Option<(Account, Person)>, Error> {
    let Some((id, row)) = account_at(directory, address)?.filter(|(_, row)| row.enabled) else { return Ok(None) };
    if !directory.with_rows(|rows| tenants::accounts_may_share(rows, id, user.account))? {
        return Ok(None);
    }
    let owner = Account::of(id, row);
    let shown = person(directory, &owner)?;
    Ok(Some((owner, shown)))
}
