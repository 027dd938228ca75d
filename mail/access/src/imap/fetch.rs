//! FETCH: renders a plan on blocking threads, slice by slice, with the machine's own pure function.
//!
//! A message that is left out is one that does not exist: only rows that show everything acknowledged say so. What
//! exists and cannot be had now, rows or bytes, is an error (I2). A lost body fails the command only after the other
//! messages were sent.

use super::fetch_output::{MessageSink, Slice};
use crate::limits::{LOOKUP_BODIES, LOOKUP_MESSAGES};
use cluster::runtime::Instant;
use mail_core::accounts::Account;
use mail_mailbox::reading::digests::Part;
use mail_mailbox::reading::lookup::{Found, Lookup, Wanted};
use mail_mailbox::reading::preview::preview;
use mail_mailbox::{Mailboxes, blocking_io, unread};
use model::{AccountId, FolderId, GroupId, ReadError, Uid};
use protocols_base::mime::is_lost;
use protocols_base::store::StoreError;
use protocols_imap::fetch::{self, FetchItem, FetchNeeds, FetchPlan, FetchTarget, MessageFacts, RenderError};
use protocols_imap::store::Fetched;
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::{CancellationToken, DropGuard};

/// Why messages were left out.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Outcome {
    missing: bool,
    unknown_encoding: bool,
    /// No node has a sound body.
    has_lost: bool,
}

impl Outcome {
    pub fn with(self, other: Outcome) -> Outcome {
        Outcome {
            missing: self.missing || other.missing,
            unknown_encoding: self.unknown_encoding || other.unknown_encoding,
            has_lost: self.has_lost || other.has_lost,
        }
    }

    pub fn answer(self) -> Result<Fetched, StoreError> {
        let Outcome { missing, unknown_encoding, has_lost } = self;
        if has_lost { Err(StoreError::Unavailable) } else { Ok(Fetched { missing, unknown_encoding }) }
    }
}

/// A FETCH being rendered on this node.
pub(super) struct Rendering {
    mailboxes: Mailboxes,
    shard: GroupId,
    /// Given away while a thread renders.
    work: Option<Box<Work>>,
    outcome: Outcome,
    failure: Option<StoreError>,
    stale: bool,
    account: AccountId,
    /// Rendering ends with the run.
    _cancels: DropGuard,
}

struct Work {
    lookup: Lookup,
    plan: Arc<FetchPlan>,
    wanted: Wanted,
    /// The message to go on with.
    next: usize,
    /// The message for which newer rows were read, because its body is nowhere.
    looked_again: Option<Uid>,
    /// Bytes of its response that went out already.
    sent: u64,
    outcome: Outcome,
}

impl Rendering {
    /// Prepares to render messages of `folder`, whatever the plan calls it.
    pub async fn start(
        mailboxes: &Mailboxes,
        owner: &Account,
        folder: FolderId,
        plan: Arc<FetchPlan>,
        patience: Option<Duration>,
    ) -> Result<Rendering, StoreError> {
        let cancelled = CancellationToken::new();
        let cancels = cancelled.clone().drop_guard();
        let lookup = mailboxes.lookup(owner, folder, patience, cancelled).await?;
        let (wanted, stale) = (wanted(plan.items.needs), lookup.stale);
        let outcome = Outcome::default();
        let work = Some(Box::new(Work { lookup, plan, wanted, next: 0, looked_again: None, sent: 0, outcome }));
        let (mailboxes, shard, account) = (mailboxes.clone(), owner.shard, owner.id);
        Ok(Rendering { mailboxes, shard, work, outcome, failure: None, stale, account, _cancels: cancels })
    }

    /// See [`super::FetchRun::next_slice`].
    pub async fn next_slice(&mut self) -> io::Result<Option<Slice>> {
        let Some(mut work) = self.work.take() else { return Ok(None) };
        let turn = self.mailboxes.turns.take(self.account).await;
        let (work, mut slice, rendered) = blocking_io(move || {
            let mut slice = if work.has_many_envelopes() { Slice::large() } else { Slice::default() };
            let rendered = work.render(&mut slice, turn.end());
            Ok((work, slice, rendered))
        })
        .await?;
        self.outcome = self.outcome.with(work.outcome);
        match rendered {
            Ok(()) if work.is_over() => {}
            Ok(()) => self.work = Some(work),
            Err(Failure::Store(error)) => self.failure = Some(error),
            Err(Failure::Absent(uid)) => self.look_again(work, uid, &mut slice).await,
            Err(Failure::Torn(error)) => return Err(error),
        }
        Ok(Some(slice))
    }

    /// A body is nowhere: either its message was expunged since the rows were read, which newer rows show, or its bytes
    /// cannot be had.
    async fn look_again(&mut self, mut work: Box<Work>, uid: Uid, slice: &mut Slice) {
        if self.stale || work.looked_again == Some(uid) {
            tracing::warn!(uid, "no reachable node has a sound copy of a message body");
            (work.next, self.outcome.has_lost) = (work.next + 1, true);
            slice.end_response();
            self.work = Some(work);
            return;
        }
        match self.mailboxes.view(self.shard).await {
            Ok(view) => {
                (work.lookup.view, work.looked_again) = (view, Some(uid));
                // A record in the cache may outlive its message; the row decides.
                work.wanted.row = true;
                self.work = Some(work);
            }
            Err(error) => self.failure = Some(error),
        }
    }

    /// Whether the slices so far end between two responses, where an untagged one may stand.
    pub fn is_between_responses(&self) -> bool {
        self.work.as_ref().is_none_or(|work| work.sent == 0)
    }

    /// Whether what is rendered may be behind what was acknowledged elsewhere.
    pub fn is_stale(&self) -> bool {
        self.stale
    }

    /// Of the slices so far.
    pub fn outcome(&self) -> Outcome {
        self.outcome
    }

    /// Why rendering has ended early, between two responses.
    pub fn failure(&self) -> Option<StoreError> {
        self.failure
    }
}

/// What became of one message.
enum Rendered {
    Whole,
    Missing,
    UnknownEncoding,
    /// The slice is full; so much of the response has been rendered.
    Part(u64),
}

/// Why a plan was not rendered to its end.
enum Failure {
    /// The responses so far are whole.
    Store(StoreError),
    /// The same; the next message is in the rows, its body is not to be found.
    Absent(Uid),
    /// A response broke off.
    Torn(io::Error),
}

impl Work {
    fn is_over(&self) -> bool {
        self.next >= self.plan.messages.len()
    }

    fn has_many_envelopes(&self) -> bool {
        self.copies_envelopes() && self.plan.messages.len() - self.next > LOOKUP_MESSAGES
    }

    /// Whether a message costs no more than a copy of its ENVELOPE, once its record has that as text.
    fn copies_envelopes(&self) -> bool {
        self.wanted.digest == Some(Part::Summary) && !self.plan.items.needs.body
    }

    /// Renders until the slice has no room, the turn ends or everything is rendered; one message at least.
    fn render(&mut self, slice: &mut Slice, end: Instant) -> Result<(), Failure> {
        let plan = Arc::clone(&self.plan);
        // Rows that are looked up for a slice and not rendered in it are looked up again: a new batch needs room.
        let together = if plan.items.needs.body { LOOKUP_BODIES } else { LOOKUP_MESSAGES };
        let mut is_over = false;
        while !self.is_over() && slice.is_half_empty() && !is_over {
            let batch =
                plan.messages.get(self.next..).and_then(|rest| rest.chunks(together).next()).unwrap_or_default();
            let uids: Vec<Uid> = batch.iter().map(|target| target.state.uid).collect();
            let found = self.lookup.find(&uids, self.wanted).map_err(|error| self.failed(&error))?;
            let mut found = found.iter().peekable();
            for target in batch {
                if slice.is_full() || is_over {
                    break;
                }
                while found.next_if(|message| message.uid < target.state.uid).is_some() {}
                let message = found.next_if(|message| message.uid == target.state.uid);
                match self.render_one(target, message, slice)? {
                    Rendered::Whole => {}
                    Rendered::Missing => self.outcome.missing = true,
                    Rendered::UnknownEncoding => self.outcome.unknown_encoding = true,
                    Rendered::Part(sent) => {
                        self.sent = sent;
                        return Ok(());
                    }
                }
                (self.next, self.sent) = (self.next + 1, 0);
                slice.end_response();
                // For such copies the clock is read once per batch, which keeps it out of the hot loop.
                let was_copied =
                    self.copies_envelopes() && message.is_some_and(|found| found.envelope_text().is_some());
                is_over = !was_copied && Instant::now() >= end;
            }
            is_over |= Instant::now() >= end;
        }
        Ok(())
    }

    /// Rows could not be read.
    fn failed(&self, error: &ReadError) -> Failure {
        self.failure(unread(&self.lookup.view, error), error)
    }

    /// A body could not be read.
    fn unreadable(&self, uid: Uid, error: &io::Error) -> Failure {
        if is_lost(error) && self.sent == 0 {
            return Failure::Absent(uid);
        }
        if !self.lookup.cancelled.is_cancelled() {
            tracing::warn!(uid, %error, "failed to read a message body");
        }
        self.failure(StoreError::Unavailable, error)
    }

    fn failure(&self, answer: StoreError, error: &dyn Display) -> Failure {
        if self.sent == 0 { Failure::Store(answer) } else { Failure::Torn(io::Error::other(error.to_string())) }
    }

    fn render_one(&self, target: &FetchTarget, found: Option<&Found>, slice: &mut Slice) -> Result<Rendered, Failure> {
        let uid = target.state.uid;
        let Some(found) = found else {
            return match self.sent {
                // Old rows do not tell what was expunged from what has not come yet.
                0 if self.lookup.stale => Err(Failure::Store(StoreError::Unavailable)),
                0 => Ok(Rendered::Missing),
                _ => Err(Failure::Torn(io::ErrorKind::NotFound.into())),
            };
        };
        let body = self.lookup.source(found);
        let needs = self.plan.items.needs;
        let part = digest_part(FetchNeeds { envelope: needs.envelope && found.envelope_text().is_none(), ..needs });
        let digest = part.map(|part| self.lookup.digest(found, &body, part)).transpose();
        let digest = digest.map_err(|error| self.unreadable(uid, &error))?;
        if needs.body {
            body.prepare().map_err(|error| self.unreadable(uid, &error))?;
        }
        let wants_preview = self.plan.items.items.contains(&FetchItem::Preview);
        let facts = found.facts(digest.as_ref());
        let structure = facts.structure.filter(|_| wants_preview);
        let preview = structure.map(|structure| preview(facts.email_id, structure, &body)).transpose();
        let preview = preview.map_err(|error| self.unreadable(uid, &error))?;
        let facts = MessageFacts { preview: preview.as_deref(), ..facts };
        let mut sink = MessageSink::new(slice, &body, self.sent);
        match fetch::render(&self.plan.items, target, &facts, &mut &body, &mut sink) {
            Ok(()) => Ok(Rendered::Whole),
            Err(RenderError::UnknownEncoding) => Ok(Rendered::UnknownEncoding),
            Err(RenderError::Io(error)) if error.kind() == io::ErrorKind::WouldBlock => {
                Ok(Rendered::Part(sink.reached()))
            }
            Err(RenderError::Io(error)) => Err(Failure::Torn(error)),
            Err(error @ RenderError::MissingFact) => Err(Failure::Torn(io::Error::other(error))),
        }
    }
}

fn wanted(needs: FetchNeeds) -> Wanted {
    Wanted { row: needs.record || needs.body, thread: needs.thread, digest: digest_part(needs) }
}

fn digest_part(needs: FetchNeeds) -> Option<Part> {
    match (needs.envelope, needs.structure) {
        (true, true) => Some(Part::Whole),
        (true, false) => Some(Part::Summary),
        (false, true) => Some(Part::Structure),
        (false, false) => None,
    }
}
