//! A FETCH as the session's driver sees it: rendered on this node, or streamed from the node with the replica.

use super::fetch::{Outcome, Rendering};
use super::fetch_output::{Piece, Slice};
use super::fetch_stream::{Chunk, Fetch};
use mail_core::accounts::Account;
use mail_core::delegation::Answers;
use mail_mailbox::Mailboxes;
use model::FolderId;
use protocols_base::store::StoreError;
use protocols_imap::fetch::FetchPlan;
use protocols_imap::store::Reply;
use std::io;
use std::sync::Arc;
use std::time::Duration;

/// A FETCH being rendered.
pub struct FetchRun(Source);

enum Source {
    Here(Box<Rendering>),
    Streamed(Box<Receiving>),
}

struct Receiving {
    chunks: Answers<Fetch>,
    /// Taken early, because it says whether the rows are stale.
    first: Option<Chunk>,
    stale: bool,
    is_between_responses: bool,
    outcome: Result<Outcome, StoreError>,
}

impl FetchRun {
    /// Prepares to render messages of `folder`, whatever the plan calls it.
    pub(super) async fn start(
        mailboxes: &Mailboxes,
        owner: &Account,
        folder: FolderId,
        plan: Arc<FetchPlan>,
        patience: Option<Duration>,
    ) -> Result<FetchRun, StoreError> {
        if patience.is_none() || mailboxes.delegator().runs_here(owner.shard) {
            let rendering = Rendering::start(mailboxes, owner, folder, plan, patience).await?;
            return Ok(FetchRun(Source::Here(Box::new(rendering))));
        }
        let fetch = Fetch::new(owner.clone(), folder, &plan, patience);
        let mut chunks = mailboxes.delegator().stream(owner, fetch, mailboxes);
        let first = chunks.next().await?;
        let (stale, outcome) = (first.as_ref().is_some_and(|chunk| chunk.stale), Ok(Outcome::default()));
        let receiving = Receiving { chunks, first, stale, is_between_responses: true, outcome };
        Ok(FetchRun(Source::Streamed(Box::new(receiving))))
    }

    /// The next slice for the client, empty when nothing was rendered in one turn; `None` when everything is rendered.
    ///
    /// # Errors
    /// When a response broke off in its middle: nothing that follows would be understood, so the connection has to be
    /// closed.
    pub async fn next_slice(&mut self) -> io::Result<Option<Vec<Piece>>> {
        match &mut self.0 {
            Source::Here(rendering) => Ok(rendering.next_slice().await?.map(Slice::into_pieces)),
            Source::Streamed(receiving) => receiving.next_slice().await,
        }
    }

    /// Whether the slices so far end between two responses, where an untagged one may stand.
    pub fn is_between_responses(&self) -> bool {
        match &self.0 {
            Source::Here(rendering) => rendering.is_between_responses(),
            Source::Streamed(receiving) => receiving.is_between_responses,
        }
    }

    /// Whether what is rendered may be behind what was acknowledged elsewhere.
    pub fn is_stale(&self) -> bool {
        match &self.0 {
            Source::Here(rendering) => rendering.is_stale(),
            Source::Streamed(receiving) => receiving.stale,
        }
    }

    /// The answer for the machine, once there are no more slices.
    pub fn answer(self) -> Result<Reply, StoreError> {
        let outcome = match self.0 {
            Source::Here(rendering) => rendering.failure().map_or(Ok(rendering.outcome()), Err),
            Source::Streamed(receiving) => receiving.outcome,
        };
        outcome?.answer().map(Reply::Fetched)
    }
}

impl Receiving {
    async fn next_slice(&mut self) -> io::Result<Option<Vec<Piece>>> {
        let next = match self.first.take() {
            Some(chunk) => Ok(Some(chunk)),
            None => self.chunks.next().await,
        };
        let chunk = match next {
            Ok(Some(chunk)) => chunk,
            _ if !self.is_between_responses => return Err(io::Error::other("no replica can finish a FETCH response")),
            Ok(None) => return Ok(None),
            Err(error) => {
                self.outcome = Err(error);
                return Ok(None);
            }
        };
        self.is_between_responses = chunk.open_bytes == 0 && (self.is_between_responses || chunk.finished > 0);
        self.outcome = self.outcome.map(|outcome| outcome.with(chunk.outcome));
        Ok(Some(if chunk.bytes.is_empty() { Vec::new() } else { vec![Piece::Bytes(Vec::from(chunk.bytes))] }))
    }
}
