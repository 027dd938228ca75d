//! The rows of a group at one moment, local or pinned on another node, behind the same interface.

use crate::limits::{VIEW_KEEP_ALIVE, VIEW_READ_TIMEOUT};
use crate::routing::message::{ViewQuery, ViewResponse, encode};
use crate::routing::view_cache::{Span, ViewCache, successor};
use crate::runtime::{Instant, Waiter, timeout_at};
use crate::transport::CallError;
use crate::transport::Duplex;
use bytes::Bytes;
use model::codec::decode;
use model::txn::Visit;
use model::{Read, ReadError};
use parking_lot::Mutex;
use std::fmt::Display;
use std::ops::Range;
use std::sync::Arc;

/// A group's rows at one moment. Reads block on the disk at worst, or on another node: do more than one or two on a
/// blocking thread. Needs a multi-threaded runtime when the rows are remote.
pub struct ReadView(Rows);

enum Rows {
    Here(storage::ReadView),
    There(Box<Pinned<Stream>>),
}

impl From<storage::ReadView> for ReadView {
    fn from(rows: storage::ReadView) -> Self {
        ReadView(Rows::Here(rows))
    }
}

impl ReadView {
    /// Whether the rows are on another node, whose failure ends the view.
    pub fn is_elsewhere(&self) -> bool {
        matches!(self.0, Rows::There(_))
    }

    /// Rows that the other end of `duplex` pins for as long as the stream is open.
    pub(super) fn pinned(duplex: Duplex) -> Self {
        let stream = Stream { duplex: Some(duplex), waiter: Waiter::here(), used: Instant::now() };
        ReadView(Rows::There(Box::new(Pinned(Mutex::new((stream, ViewCache::default()))))))
    }
}

impl Read for ReadView {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
        match &self.0 {
            Rows::Here(rows) => rows.get(key),
            Rows::There(rows) => rows.get(key),
        }
    }

    fn scan(&self, range: Range<&[u8]>, visit: &mut Visit<'_>) -> Result<(), ReadError> {
        match &self.0 {
            Rows::Here(rows) => rows.scan(range, visit),
            Rows::There(rows) => rows.scan(range, visit),
        }
    }
}

/// The node that pins the rows.
trait Peer {
    /// One round trip.
    fn ask(&mut self, query: &ViewQuery) -> Result<ViewResponse, ReadError>;

    /// Whether it would soon close the view as unused.
    fn is_idle(&self) -> bool;
}

/// Locked during a request and its response, which share a stream. Never during a visit, which may read too.
struct Pinned<P>(Mutex<(P, ViewCache)>);

impl<P: Peer> Read for Pinned<P> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
        let span = self.span_at(key, None)?;
        Ok(span.rows_from(key).first().filter(|(found, _)| &found[..] == key).map(|(_, value)| value.to_vec()))
    }

    fn scan(&self, range: Range<&[u8]>, visit: &mut Visit<'_>) -> Result<(), ReadError> {
        let mut start = Bytes::copy_from_slice(range.start);
        while &start[..] < range.end {
            let span = self.span_at(&start, Some(range.end))?;
            for (key, value) in span.rows_from(&start) {
                if &key[..] >= range.end || visit(key, value).is_break() {
                    return Ok(());
                }
            }
            start = span.end.clone();
        }
        Ok(())
    }
}

impl<P: Peer> Pinned<P> {
    /// A span that covers `start`, for a scan up to `end` or for that one row.
    fn span_at(&self, start: &[u8], end: Option<&[u8]>) -> Result<Arc<Span>, ReadError> {
        let mut locked = self.0.lock();
        let (peer, cache) = &mut *locked;
        if let Some(span) = cache.find(start) {
            if peer.is_idle() {
                peer.ask(&ViewQuery::Get(Bytes::copy_from_slice(start)))?;
            }
            return Ok(span);
        }
        let ahead = cache.miss(start).filter(|ahead| &ahead[..] > start);
        let key = Bytes::copy_from_slice(start);
        let span = match end.map(Bytes::copy_from_slice).max(ahead) {
            None => match peer.ask(&ViewQuery::Get(key.clone()))? {
                ViewResponse::Row(row) => {
                    Span { end: successor(&key), rows: Vec::from_iter(row.map(|row| (key, row))) }
                }
                other => return Err(unexpected(&other)),
            },
            Some(end) => match peer.ask(&ViewQuery::Scan { start: key, end: end.clone() })? {
                ViewResponse::Rows { rows, more } => {
                    Span { end: rows.last().filter(|_| more).map_or(end, |(last, _)| successor(last)), rows }
                }
                other => return Err(unexpected(&other)),
            },
        };
        Ok(cache.insert(start, span))
    }
}

struct Stream {
    /// `None` after a failure: a late response would pass for that of the next request.
    duplex: Option<Duplex>,
    waiter: Waiter,
    used: Instant,
}

impl Peer for Stream {
    fn ask(&mut self, query: &ViewQuery) -> Result<ViewResponse, ReadError> {
        let failed = |error: &dyn Display| ReadError(format!("remote read failed: {error}"));
        let mut duplex = self.duplex.take().ok_or_else(|| failed(&"an earlier request has failed"))?;
        let asked = async {
            duplex.sender.send(encode(query)).await?;
            let answer = timeout_at(Instant::now() + VIEW_READ_TIMEOUT, duplex.receiver.next()).await;
            let answer = answer.map_err(|_| CallError::Unknown("request timed out".into()))??;
            answer.ok_or_else(|| CallError::Unknown("the remote node closed the read view".into()))
        };
        let answer = self.waiter.wait(asked).map_err(|error| failed(&error))?.map_err(|error| failed(&error))?;
        let response = decode(&answer)?;
        (self.duplex, self.used) = (Some(duplex), Instant::now());
        Ok(response)
    }

    fn is_idle(&self) -> bool {
        self.used.elapsed() > VIEW_KEEP_ALIVE
    }
}

fn unexpected(answer: &ViewResponse) -> ReadError {
    ReadError(match answer {
        ViewResponse::Failed(error) => format!("remote read failed: {error}"),
        _ => "remote read failed: response does not match the request".into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{VIEW_READ_AHEAD_AFTER, VIEW_READ_AHEAD_TRIES};
    use crate::routing::remote_view::look;
    use model::memory::MemoryTxn;
    use model::txn::{Txn, first_in};

    struct Counted {
        rows: MemoryTxn,
        gets: u32,
        scans: u32,
        is_idle: bool,
    }

    impl Peer for Counted {
        fn ask(&mut self, query: &ViewQuery) -> Result<ViewResponse, ReadError> {
            *(if matches!(query, ViewQuery::Get(_)) { &mut self.gets } else { &mut self.scans }) += 1;
            Ok(look(&self.rows, decode(&encode(query)).unwrap()))
        }

        fn is_idle(&self) -> bool {
            self.is_idle
        }
    }

    fn key(account: u64, number: u32) -> Vec<u8> {
        model::key::Key::table(b'M').number(account).uid(number).done()
    }

    /// The even numbers below 3,000 of three accounts: five responses for each.
    fn rows() -> MemoryTxn {
        let mut rows = MemoryTxn::new();
        for account in 0..3 {
            for number in (0..3_000_u32).step_by(2) {
                rows.put(&key(account, number), &number.to_be_bytes().repeat(50));
            }
        }
        rows
    }

    fn view() -> Pinned<Counted> {
        Pinned(Mutex::new((Counted { rows: rows(), gets: 0, scans: 0, is_idle: false }, ViewCache::default())))
    }

    fn requests(view: &Pinned<Counted>) -> (u32, u32) {
        let locked = view.0.lock();
        (locked.0.gets, locked.0.scans)
    }

    #[test]
    fn remembered_rows_equal_those_of_the_peer_in_any_order_of_reads() {
        let (rows, mut seed) = (rows(), 1_u64);
        let mut below = |bound: u32| {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (seed >> 33) as u32 % bound
        };
        for _ in 0..10 {
            let view = view();
            for _ in 0..100 {
                let (account, number) = (u64::from(below(4)), below(3_100));
                let start = key(account, number);
                assert_eq!(view.get(&start).unwrap(), rows.get(&start).unwrap());
                let (start, count) = (key(account, number.saturating_sub(below(900))), 1 + below(700) as usize);
                let end = key(account + u64::from(below(2)), number + 1);
                let first = |from: &dyn Read| first_in(from, &start[..]..&end[..], count).unwrap();
                assert_eq!(first(&view), first(&rows));
            }
        }
    }

    #[test]
    fn a_loop_over_rows_takes_a_round_trip_for_each_chunk() {
        let view = view();
        for number in (0..3_000).chain(0..3_000) {
            assert_eq!(view.get(&key(1, number)).unwrap().is_some(), number % 2 == 0);
        }
        assert_eq!(requests(&view), (VIEW_READ_AHEAD_AFTER, 5));
        view.0.lock().0.is_idle = true;
        view.get(&key(1, 0)).unwrap();
        assert_eq!(requests(&view), (VIEW_READ_AHEAD_AFTER + 1, 5), "the view is kept open");
    }

    #[test]
    fn reading_ahead_ends_when_it_does_not_pay() {
        let view = view();
        for number in (0..100).rev() {
            view.get(&key(1, number)).unwrap();
        }
        assert_eq!(requests(&view), (100 - VIEW_READ_AHEAD_TRIES, VIEW_READ_AHEAD_TRIES));
    }
}
