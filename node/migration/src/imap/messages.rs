//! The bytes of messages. Each is asked for by a command of its own, so that a server may refuse one of them; several commands are under way.
//!
//! Dovecot works on those commands side by side, so a small message overtakes a large one. It then waits in a temporary
//! file, because messages get their UIDs here in the order in which they are offered.
//!
//! [`Sizes`] tells a message that the server has cut short from one whose size it has only estimated.

use super::super::record::{Hashes, Hashing};
use super::super::report::Report;
use super::super::source::{Digest, Item, Offer, Stop, Take, Taken};
use super::backoff::{REFUSED, THROTTLED, classify};
use super::connection::{Connection, ending};
use super::listing::attribute;
use super::stand_ins::{UNREADABLE, is_stand_in};
use super::value::{Value, literal_length, parse};
use mail_core::limits::MESSAGE_BYTES_MAX;
use node_server::limits::{
    IMPORT_ESTIMATES_MIN, IMPORT_REQUESTED_MAX, IMPORT_SHORTFALL_PERCENT_MAX, IMPORT_STAND_IN_HEADER_BYTES_MAX,
};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fs::File;
use std::io::{self, Read, Seek};

const NOT_RETURNED: &str = "the server did not return the message; it may have been deleted";

/// The messages of a folder that are still to be offered. Outlasts connections, so that none is offered twice.
pub struct Download<'a, 'b> {
    /// The folder's name, for the report.
    pub folder: String,
    /// With their UIDs, in order.
    pub left: VecDeque<(u32, &'a Item)>,
    /// Gets them.
    pub take: &'a mut Take<'b>,
    /// Gets the hash of each.
    pub hashes: &'a mut Hashes,
    /// Gets the length of each.
    pub sizes: &'a mut Sizes,
    /// Whether a message must be asked for again. The responses under way are discarded, since UIDs must ascend.
    pub starts_over: bool,
    /// Messages that have arrived before the first of `left`, by their UIDs, with their lengths.
    pub early: BTreeMap<u32, (File, u64)>,
    /// Gets the UIDs of stand-ins, in a folder that is not for mail. Elsewhere they are problems.
    pub not_mail: Option<&'a mut BTreeSet<u32>>,
}

/// Why a download ends early.
#[derive(Debug, thiserror::Error)]
pub enum Interruption {
    /// It may go on with a new connection.
    #[error(transparent)]
    Connection(#[from] io::Error),
    /// The import ends.
    #[error(transparent)]
    Stop(#[from] Stop),
}

impl Download<'_, '_> {
    /// Offers the messages that are left, from the folder that is selected.
    pub fn run(&mut self, connection: &mut Connection) -> Result<(), Interruption> {
        loop {
            self.starts_over = false;
            self.early.clear();
            self.request(connection)?;
            if !self.starts_over {
                return Ok(());
            }
        }
    }

    fn request(&mut self, connection: &mut Connection) -> Result<(), Interruption> {
        let mut unrequested = self.left.iter().map(|(uid, _)| *uid).collect::<Vec<_>>().into_iter();
        // One command at first: a server that has just throttled gets no burst, and a failure has one possible cause.
        let (mut pending, mut window) = (Vec::new(), 1);
        loop {
            self.offer_early(connection.is_exchange)?;
            let is_held_up = !self.early.is_empty() && !pending.is_empty();
            let room = if self.starts_over || is_held_up { 0 } else { window - pending.len() };
            for uid in unrequested.by_ref().take(room) {
                pending.push((connection.send(&format!("UID FETCH {uid} (BODY.PEEK[])"))?, uid));
            }
            if pending.is_empty() {
                return Ok(());
            }
            let line = connection.line()?;
            let ended = pending.iter().enumerate().find_map(|(at, (tag, _))| Some((at, ending(&line, tag)?)));
            let Some((at, result)) = ended else {
                self.untagged(connection, line)?;
                continue;
            };
            let (_, uid) = pending.remove(at);
            let missing = self.position(uid).filter(|_| !self.starts_over && !self.early.contains_key(&uid));
            match (result, missing) {
                (Err(error), _) if error.kind() != REFUSED => return Err(error.into()),
                (_, None) => {}
                (Err(error), Some(at)) => self.give_up(at, error.to_string())?,
                // Gmail: `OK Success [THROTTLED]`.
                (Ok(()), Some(_)) if classify(&line).kind() == THROTTLED => return Err(classify(&line).into()),
                (Ok(()), Some(at)) => self.give_up(at, NOT_RETURNED.to_owned())?,
            }
            window = IMPORT_REQUESTED_MAX.min(window + 1);
        }
    }

    /// Reports the message at this index of `left` as a problem.
    pub fn give_up(&mut self, at: usize, reason: String) -> Result<(), Stop> {
        self.offer(at, Err(reason)).map(drop)
    }

    /// Offers the message at this index of `left`, or sets it aside until its turn. The inner error is one of reading it.
    fn arrive(
        &mut self,
        at: usize,
        body: &mut dyn Read,
        length: u64,
        is_exchange: bool,
    ) -> Result<io::Result<()>, Stop> {
        let Some(&(uid, _)) = self.left.get(at).filter(|_| !self.starts_over) else { return Ok(Ok(())) };
        if at == 0 {
            return self.receive(body, length, is_exchange);
        }
        match set_aside(body) {
            Ok(file) => drop(self.early.insert(uid, (file, length))),
            // The first message that is asked for again is asked for alone, and needs no file.
            Err(_) => self.starts_over = true,
        }
        Ok(Ok(()))
    }

    /// Offers the messages that were set aside, as far as it is their turn.
    fn offer_early(&mut self, is_exchange: bool) -> Result<(), Interruption> {
        while !self.starts_over
            && let Some((uid, _)) = self.left.front()
            && let Some((mut file, length)) = self.early.remove(uid)
        {
            self.receive(&mut file, length, is_exchange)??;
        }
        Ok(())
    }

    /// Offers the first message that is left, unless it is a stand-in. The inner error is one of reading it.
    fn receive(&mut self, body: &mut dyn Read, length: u64, is_exchange: bool) -> Result<io::Result<()>, Stop> {
        let Some(&(uid, item)) = self.left.front() else { return Ok(Ok(())) };
        let mut start = Vec::new();
        if let Err(error) = Read::take(&mut *body, IMPORT_STAND_IN_HEADER_BYTES_MAX).read_to_end(&mut start) {
            return Ok(Err(error));
        }
        if is_stand_in(&start, uid, is_exchange) {
            let Some(not_mail) = &mut self.not_mail else { return self.offer(0, Err(UNREADABLE.to_owned())) };
            not_mail.insert(uid);
            self.left.pop_front();
            return Ok(Ok(()));
        }
        let is_short = !is_exchange && self.sizes.is_short(item, length);
        if is_short && self.sizes.repeats(uid) {
            self.starts_over = true;
            return Ok(Ok(()));
        }
        let mut whole = Hashing::new(Read::chain(start.as_slice(), body));
        let result = self.offer(0, Ok(&mut whole))?;
        // An empty one is in the report already.
        match (item.id, whole.hash().filter(|_| length > 0)) {
            (_, Some(hash)) if is_short => self.sizes.keep(item, length, hash),
            (Some(id), Some(hash)) => self.hashes.insert(id, hash),
            _ => {}
        }
        Ok(result)
    }

    fn offer(&mut self, at: usize, body: Result<&mut dyn Read, String>) -> Result<io::Result<()>, Stop> {
        let Some((uid, item)) = self.left.get(at) else { return Ok(Ok(())) };
        if let Taken::Broken(error) = (self.take)(item, Offer { place: format!("{}, UID {uid}", self.folder), body })? {
            return Ok(Err(error));
        }
        self.left.remove(at);
        Ok(Ok(()))
    }

    /// The index in `left` of a message that was requested.
    fn position(&self, uid: u32) -> Option<usize> {
        self.left.iter().take(IMPORT_REQUESTED_MAX).position(|(left, _)| *left == uid)
    }

    /// Reads the rest of an untagged response, and offers the message in it.
    fn untagged(&mut self, connection: &mut Connection, mut line: Vec<u8>) -> Result<(), Interruption> {
        let length = literal_length(&line).filter(|_| is_before_body(&line));
        if length.is_none() {
            connection.complete(&mut line)?;
        }
        let values = parse(&line);
        let attributes = values.get(3).map(Value::list).unwrap_or_default();
        // Where the UID follows the message, only the order of the commands identifies it.
        let at = attribute(attributes, "UID").and_then(Value::number).map_or(Some(0), |uid| self.position(uid));
        if let Some(length) = length {
            let mut body = connection.stream.by_ref().take(length);
            if let Some(at) = at {
                self.arrive(at, &mut Exact(&mut body), length, connection.is_exchange)??;
            }
            // One that is refused is not read to its end.
            io::copy(&mut Exact(&mut body), &mut io::sink())?;
            connection.response()?;
        } else if let (Some(at), Some(Value::Text(body))) = (at, attribute(attributes, "BODY[]"))
            && !body.eq_ignore_ascii_case(b"NIL")
        {
            // Small messages may come as strings.
            self.arrive(at, &mut body.as_slice(), body.len() as u64, connection.is_exchange)??;
        }
        Ok(())
    }
}

/// A copy that has no name, so that nothing of it stays behind.
fn set_aside(body: &mut dyn Read) -> io::Result<File> {
    let mut file = tempfile::tempfile()?;
    io::copy(&mut body.take(MESSAGE_BYTES_MAX + 1), &mut file)?;
    file.rewind()?;
    Ok(file)
}

/// Whether a line ends with the beginning of a message: `* 12 FETCH (UID 5 BODY[] {4711}`.
fn is_before_body(line: &[u8]) -> bool {
    let line = String::from_utf8_lossy(line).to_ascii_uppercase();
    line.starts_with("* ") && line.rsplit_once(" {").is_some_and(|(before, _)| before.ends_with("BODY[]"))
}

/// Reads all bytes that were announced; an earlier end is an error.
struct Exact<'a, R>(&'a mut io::Take<R>);

impl<R: Read> Read for Exact<'_, R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        match self.0.read(into)? {
            0 if self.0.limit() > 0 && !into.is_empty() => {
                Err(io::Error::new(io::ErrorKind::UnexpectedEof, "the server closed the connection within a message"))
            }
            length => Ok(length),
        }
    }
}

/// How the listed sizes of one server compare with its messages.
#[derive(Default)]
pub struct Sizes {
    exact: u64,
    /// Wrong, but not in the way of a message that is cut short.
    estimated: u64,
    /// UIDs of the current folder that were short once.
    repeated: BTreeSet<u32>,
    /// Those that were short again, with their lengths and hashes.
    kept: Vec<(Item, u64, Digest)>,
}

impl Sizes {
    /// Whether a message of this length lacks a part.
    pub fn is_short(&mut self, item: &Item, length: u64) -> bool {
        let Some(size) = item.size.filter(|size| *size > 0) else { return false };
        let is_always_exact = self.exact >= IMPORT_ESTIMATES_MIN && self.estimated == 0;
        let tolerated = if is_always_exact { 0 } else { size.saturating_mul(IMPORT_SHORTFALL_PERCENT_MAX) / 100 };
        if size.saturating_sub(length) > tolerated {
            return !self.are_estimates();
        }
        self.exact += u64::from(length == size);
        self.estimated += u64::from(length != size);
        false
    }

    /// Short messages are no evidence: a server may fail on all.
    fn are_estimates(&self) -> bool {
        self.estimated >= IMPORT_ESTIMATES_MIN && self.estimated > self.exact
    }

    /// Whether to ask for a short message again; true once.
    pub fn repeats(&mut self, uid: u32) -> bool {
        self.repeated.insert(uid)
    }

    /// Records a short message that was imported.
    pub fn keep(&mut self, item: &Item, length: u64, hash: Digest) {
        self.kept.push((item.clone(), length, hash));
    }

    /// Ends a folder. Its short messages are problems, unless later ones have shown that sizes are estimates.
    pub fn finish(&mut self, folder: &str, hashes: &mut Hashes, report: &mut Report) {
        self.repeated.clear();
        for (item, length, hash) in std::mem::take(&mut self.kept) {
            if !self.are_estimates() {
                let (uid, size) = (item.uid.unwrap_or_default(), item.bytes);
                let reason = format!(
                    "the server returned only {length} of {size} bytes; they were kept, and a rerun asks again"
                );
                report.problem(format!("{folder}, UID {uid}"), reason);
            } else if let Some(id) = item.id {
                hashes.insert(id, hash);
            }
        }
    }
}
