//! FETCH as delegated work: the rendered responses as a stream that another replica can continue at any byte.
//!
//! The client's node hashes what it has received of an unfinished response. The next replica renders that response from
//! its start, and continues only if its own first bytes have the same hash. So every response that the client gets whole
//! is exactly one replica's rendering.

use super::fetch::{Outcome, Rendering};
use super::fetch_output::Piece;
use bytes::Bytes;
use mail_core::accounts::Account;
use mail_core::delegation::{Out, Work};
use mail_mailbox::Mailboxes;
use model::FolderId;
use protocols_base::store::StoreError;
use protocols_imap::fetch::{FetchItems, FetchPlan, FetchTarget};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::io;
use std::sync::Arc;
use std::time::Duration;

/// What remains of a FETCH.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Fetch {
    owner: Account,
    folder: FolderId,
    items: Arc<FetchItems>,
    messages: VecDeque<FetchTarget>,
    patience: Option<Duration>,
    /// Of the response to the first of `messages`.
    received: Prefix,
    /// Has taken the bytes of `received`.
    #[serde(skip)]
    hasher: Box<blake3::Hasher>,
}

/// The first bytes of a response.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Prefix {
    length: u64,
    hash: [u8; 32],
}

/// The next bytes for the client; none when a turn has rendered nothing.
#[derive(Serialize, Deserialize)]
pub(super) struct Chunk {
    pub bytes: Bytes,
    /// Messages whose responses end in it, or that have none.
    pub finished: usize,
    /// How many of the last bytes belong to an unfinished response.
    pub open_bytes: usize,
    pub outcome: Outcome,
    pub stale: bool,
}

impl Fetch {
    pub fn new(owner: Account, folder: FolderId, plan: &FetchPlan, patience: Option<Duration>) -> Fetch {
        let (items, messages) = (plan.items.clone(), plan.messages.iter().copied().collect());
        Fetch { owner, folder, items, messages, patience, received: Prefix::default(), hasher: Box::default() }
    }
}

impl Work for Fetch {
    const KIND: &'static str = "imap.fetch";
    type Context = Mailboxes;
    type Answer = Chunk;

    fn is_progress(chunk: &Chunk) -> bool {
        chunk.finished > 0 || !chunk.bytes.is_empty()
    }

    fn advance(&mut self, chunk: &Chunk) {
        if chunk.finished > 0 {
            self.messages.drain(..chunk.finished.min(self.messages.len()));
            self.received.length = 0;
            self.hasher.reset();
        }
        let open = chunk.bytes.get(chunk.bytes.len().saturating_sub(chunk.open_bytes)..).unwrap_or_default();
        self.received.length += open.len() as u64;
        self.received.hash = *self.hasher.update(open).finalize().as_bytes();
    }

    async fn run(self, mailboxes: Mailboxes, out: Out<Chunk>) -> Result<(), StoreError> {
        let Fetch { owner, folder, items, messages, patience, received, .. } = self;
        if messages.is_empty() {
            return Ok(());
        }
        let plan = Arc::new(FetchPlan { folder, items, messages: Vec::from(messages) });
        let mut rendering = Rendering::start(&mailboxes, &owner, folder, plan, patience).await?;
        let mut cutter = Cutter::after(received, rendering.is_stale());
        while let Some(mut slice) = rendering.next_slice().await.map_err(torn)? {
            cutter.begin_slice(slice.take_ends(), rendering.outcome());
            let mut pieces = slice.into_pieces();
            if pieces.is_empty() {
                pieces.push(Piece::Bytes(Vec::new()));
            }
            for piece in pieces {
                match piece {
                    Piece::Bytes(bytes) => out.send(cutter.chunk(bytes)?).await,
                    Piece::Body(mut range) => {
                        while let Some((bytes, rest)) = range.next().await.map_err(torn)? {
                            out.send(cutter.chunk(bytes)?).await;
                            range = rest;
                        }
                    }
                }
            }
        }
        rendering.failure().map_or(Ok(()), Err)
    }
}

/// Another replica may be able to finish the response.
fn torn(error: io::Error) -> StoreError {
    tracing::warn!(%error, "failed to finish a FETCH response");
    StoreError::Unavailable
}

/// Makes chunks of rendered bytes, and leaves out those that the client has.
struct Cutter {
    /// Its length counts down to the first new byte.
    received: Prefix,
    hasher: Box<blake3::Hasher>,
    /// Offsets in the slice at which responses end, ascending.
    ends: VecDeque<u64>,
    /// Of the next byte in the slice.
    offset: u64,
    outcome: Outcome,
    stale: bool,
}

impl Cutter {
    fn after(received: Prefix, stale: bool) -> Cutter {
        let outcome = Outcome::default();
        Cutter { received, hasher: Box::default(), ends: VecDeque::new(), offset: 0, outcome, stale }
    }

    fn begin_slice(&mut self, ends: Vec<u64>, outcome: Outcome) {
        (self.ends, self.offset, self.outcome) = (VecDeque::from(ends), 0, outcome);
    }

    /// Takes the next bytes of the slice. `Unavailable` when they do not continue what the client has.
    fn chunk(&mut self, bytes: Vec<u8>) -> Result<Chunk, StoreError> {
        let mut bytes = Bytes::from(bytes);
        if self.received.length > 0 {
            let known = bytes.split_to(usize::try_from(self.received.length).unwrap_or(usize::MAX).min(bytes.len()));
            self.hasher.update(&known);
            self.received.length -= known.len() as u64;
            self.offset += known.len() as u64;
            let is_shorter = self.ends.front().is_some_and(|end| *end <= self.offset);
            if is_shorter || self.received.length == 0 && *self.hasher.finalize().as_bytes() != self.received.hash {
                tracing::info!("cannot resume a FETCH response: the message has changed or is gone");
                return Err(StoreError::Unavailable);
            }
        }
        let (mut open_from, mut finished) = (self.offset, 0);
        self.offset += bytes.len() as u64;
        while let Some(end) = self.ends.front().copied().filter(|end| *end <= self.offset) {
            self.ends.pop_front();
            (open_from, finished) = (end, finished + 1);
        }
        let open_bytes = usize::try_from(self.offset - open_from).map_err(|_| StoreError::Internal)?;
        Ok(Chunk { bytes, finished, open_bytes, outcome: self.outcome, stale: self.stale })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::{AccountId, Flags, GroupId, codec};
    use protocols_imap::fetch::Implied;
    use protocols_imap::store::MessageState;

    /// By UID; the second message has none.
    const RESPONSES: [&str; 4] = ["first response.", "", "third.", "the fourth response."];

    fn fetch() -> Fetch {
        let target = |uid| FetchTarget {
            sequence: uid + 1,
            state: MessageState { uid, modseq: 1, flags: Flags::NONE },
            flags_changed: false,
        };
        let items = Arc::new(FetchItems::new(Vec::new(), Arc::default(), false, Implied::default()));
        let plan = FetchPlan { folder: FolderId(1), items, messages: (0..4).map(target).collect() };
        let owner = Account { id: AccountId(1), shard: GroupId(1), address: "ann@example.org".into() };
        Fetch::new(owner, plan.folder, &plan, None)
    }

    /// What a replica sends that renders these responses, in pieces of `size` bytes.
    fn chunks(fetch: &Fetch, responses: [&str; 4], size: usize) -> Result<Vec<Chunk>, StoreError> {
        let fetch: Fetch = codec::decode(&codec::encode(fetch)).unwrap();
        let (mut text, mut ends) = (String::new(), Vec::new());
        for target in &fetch.messages {
            text += responses[target.state.uid as usize];
            ends.push(text.len() as u64);
        }
        let mut cutter = Cutter::after(fetch.received, false);
        cutter.begin_slice(ends, Outcome::default());
        text.as_bytes().chunks(size).map(|piece| cutter.chunk(piece.to_vec())).collect()
    }

    #[test]
    fn a_stream_is_the_same_wherever_and_however_often_it_is_resumed() {
        for first_size in 1..50 {
            let (mut fetch, mut received, mut size) = (fetch(), Vec::new(), first_size);
            while !fetch.messages.is_empty() {
                // Each replica dies after the first chunk with new bytes.
                for chunk in chunks(&fetch, RESPONSES, size).unwrap() {
                    fetch.advance(&chunk);
                    received.extend_from_slice(&chunk.bytes);
                    if !chunk.bytes.is_empty() {
                        break;
                    }
                }
                size = size % 7 + 1;
            }
            assert_eq!(received, RESPONSES.concat().as_bytes(), "{first_size}");
        }
    }

    #[test]
    fn a_response_that_has_changed_or_is_gone_is_not_continued() {
        let mut fetch = fetch();
        let begun = chunks(&fetch, RESPONSES, 6).unwrap();
        fetch.advance(&begun[0]);
        let repeated = chunks(&fetch, RESPONSES, 6).unwrap();
        assert_eq!([&repeated[0], &repeated[1]].map(Fetch::is_progress), [false, true]);
        for first in ["First response.", "first ", "fir", ""] {
            for size in [1, 4, 100] {
                let resumed = chunks(&fetch, [first, "", "first response.", "x"], size);
                assert_eq!(resumed.err(), Some(StoreError::Unavailable), "{first}");
            }
        }
    }
}
