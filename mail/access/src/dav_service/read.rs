//! Runs a reading request part by part on a node that has the shard. If that node is lost, another continues after
//! the last part that arrived.

use super::DavBackend;
use super::admission::ANONYMOUS;
use super::context::bare;
use bytes::Bytes;
use futures::{StreamExt, stream};
use mail_api::dav::DavResponse;
use mail_core::accounts::Account;
use mail_core::delegation::{Answers, Out, Target, Work};
use mail_flow::dav::{in_directory, person, read_shard, refusal};
use mail_mailbox::Mailboxes;
use model::AccountId;
use protocols_base::store::StoreError;
use protocols_dav::{Context, Cursor, Error, Head, Method, Part, Request};
use serde::{Deserialize, Serialize};
use std::io;
use std::sync::Arc;

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct ReadParts {
    /// Whose share of the node it counts against, so that guests cannot starve an owner.
    reader: AccountId,
    owner: Account,
    context: Context,
    request: Request,
    cursor: Option<Cursor>,
    is_done: bool,
}

/// A [`Part`] as it travels.
#[derive(Serialize, Deserialize)]
pub(super) struct Piece {
    head: Option<Head>,
    body: Bytes,
    next: Option<Cursor>,
}

impl Work for ReadParts {
    const KIND: &'static str = "dav.read";
    type Context = Mailboxes;
    type Answer = Result<Piece, Error>;

    fn advance(&mut self, answer: &Self::Answer) {
        self.cursor = answer.as_ref().ok().and_then(|piece| piece.next.clone());
        self.is_done = self.cursor.is_none();
    }

    async fn run(self, mailboxes: Mailboxes, out: Out<Self::Answer>) -> Result<(), StoreError> {
        let ReadParts { reader, owner, context, request, mut cursor, mut is_done } = self;
        let target = Target { shard: owner.shard, account: reader };
        let asked = Arc::new((owner, context, request));
        while !is_done {
            let (asked, position) = (asked.clone(), cursor.take());
            let reading = read_shard(&mailboxes, target, move |shard| {
                let (owner, context, request) = &*asked;
                protocols_dav::read(&shard.store(owner), context, request, position.as_ref())
            });
            let answer = match reading.await {
                // Another replica may do better.
                Err(Error::Unavailable) => return Err(StoreError::Unavailable),
                read => read.map(|Part { head, body, next }| Piece { head, body: body.into(), next }),
            };
            cursor = answer.as_ref().ok().and_then(|piece| piece.next.clone());
            is_done = cursor.is_none();
            out.send(answer).await;
        }
        Ok(())
    }
}

impl DavBackend {
    pub(super) async fn read(
        &self,
        reader: AccountId,
        owner: Account,
        context: Context,
        request: Request,
    ) -> Result<DavResponse, Error> {
        let target = Target { shard: owner.shard, account: reader };
        let work = ReadParts { reader, owner, context, request, cursor: None, is_done: false };
        let mut answers = self.mailboxes.delegator.stream(target, work, &self.mailboxes);
        let Piece { head, body, next } = next_piece(&mut answers).await?;
        let Head { status, headers } = head.ok_or(Error::Unavailable)?;
        let rest = next.map(|_| stream::try_unfold(Some(answers), later_piece).boxed());
        Ok(DavResponse { status, headers, body: body.into(), rest })
    }

    /// An unknown or disabled account looks like a wrong secret.
    pub(super) async fn read_published(&self, owner: AccountId, request: Request) -> Result<DavResponse, Error> {
        if !matches!(request.method, Method::Get | Method::Head) {
            return Err(Error::Status(403, "A published calendar can only be downloaded.".to_owned()));
        }
        let directory = &self.outbox.directory;
        if !directory.catch_up().await {
            return Err(Error::Unavailable);
        }
        let finding = in_directory(directory, move |directory| {
            let row = directory.account_by_id(owner)?.filter(|row| row.enabled);
            let owner = Account::of(owner, row.ok_or_else(Error::not_found)?);
            person(directory, &owner).map(|shown| (owner, shown))
        });
        let (owner, shown) = finding.await?;
        self.read(ANONYMOUS, owner, bare(self.now(), shown.clone(), shown), request).await
    }
}

async fn next_piece(answers: &mut Answers<ReadParts>) -> Result<Piece, Error> {
    answers.next().await.map_err(refusal)?.unwrap_or(Err(Error::Unavailable))
}

type Remaining = Option<Answers<ReadParts>>;

async fn later_piece(remaining: Remaining) -> io::Result<Option<(Vec<u8>, Remaining)>> {
    let Some(mut answers) = remaining else { return Ok(None) };
    match next_piece(&mut answers).await {
        Ok(Piece { body, next, .. }) => Ok(Some((body.into(), next.map(|_| answers)))),
        Err(error) => {
            tracing::info!(%error, "DAV response aborted");
            Err(io::Error::other(error))
        }
    }
}
