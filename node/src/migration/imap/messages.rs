//! The bytes of messages. Each is asked for by a command of its own, so that a server may refuse one of them; several commands are under way.

use super::super::source::{Item, Offer, Stop, Take, Taken};
use super::connection::{Connection, ending};
use super::listing::attribute;
use super::value::{Value, literal_length, parse};
use crate::limits::IMPORT_REQUESTED_MAX;
use std::collections::VecDeque;
use std::io::{self, Read};

impl Connection {
    /// Offers these messages, and counts in `next` those that are done. The inner error ends the connection.
    pub fn fetch(
        &mut self,
        wanted: &[(u32, &Item)],
        next: &mut usize,
        place: &dyn Fn(u32) -> String,
        take: &mut Take<'_>,
    ) -> Result<io::Result<()>, Stop> {
        let (mut tags, mut asked) = (VecDeque::new(), wanted.iter());
        for (uid, item) in wanted {
            while tags.len() < IMPORT_REQUESTED_MAX
                && let Some((uid, _)) = asked.next()
            {
                match self.send(&format!("UID FETCH {uid} (BODY.PEEK[])")) {
                    Ok(tag) => tags.push_back(tag),
                    Err(error) => return Ok(Err(error)),
                }
            }
            let tag = tags.pop_front().unwrap_or_default();
            match self.fetch_one(&tag, item, place(*uid), take)? {
                Ok(()) => *next += 1,
                Err(error) => return Ok(Err(error)),
            }
        }
        Ok(Ok(()))
    }

    /// Reads to the end of one command.
    fn fetch_one(
        &mut self,
        tag: &str,
        item: &Item,
        place: String,
        take: &mut Take<'_>,
    ) -> Result<io::Result<()>, Stop> {
        let mut is_done = false;
        loop {
            let line = match self.line() {
                Ok(line) => line,
                Err(error) => return Ok(Err(error)),
            };
            let reason = match ending(&line, tag) {
                Some(_) if line.starts_with(b"* BYE") => return Ok(Err(io::Error::other("the server sent BYE"))),
                Some(_) if is_done => return Ok(Ok(())),
                Some(Ok(())) => "the server did not return the message; it may have been deleted".to_owned(),
                Some(Err(error)) => error.to_string(),
                None => {
                    match self.untagged(line, item, &place, is_done, take)? {
                        Ok(offered) => is_done |= offered,
                        Err(error) => return Ok(Err(error)),
                    }
                    continue;
                }
            };
            take(item, Offer { place, body: Err(reason) })?;
            return Ok(Ok(()));
        }
    }

    /// Reads the rest of an untagged response. Whether it had the message.
    fn untagged(
        &mut self,
        mut line: Vec<u8>,
        item: &Item,
        place: &str,
        is_done: bool,
        take: &mut Take<'_>,
    ) -> Result<io::Result<bool>, Stop> {
        let place = place.to_owned();
        if let Some(length) = literal_length(&line).filter(|_| !is_done && is_before_body(&line)) {
            let mut body = self.stream.by_ref().take(length);
            let taken = take(item, Offer { place, body: Ok(&mut Exact(&mut body)) })?;
            if let Taken::Broken(error) = taken {
                return Ok(Err(error));
            }
            // One that is refused is not read to its end.
            let rest = io::copy(&mut Exact(&mut body), &mut io::sink());
            let rest = rest.and_then(|_| self.response());
            return Ok(rest.map(|_| true));
        }
        if let Err(error) = self.complete(&mut line) {
            return Ok(Err(error));
        }
        // Small messages may come as strings.
        let values = parse(&line);
        let body = values.get(3).and_then(|attributes| attribute(attributes.list(), "BODY[]"));
        let Some(Value::Text(body)) = body.filter(|_| !is_done) else { return Ok(Ok(false)) };
        take(item, Offer { place, body: Ok(&mut body.as_slice()) })?;
        Ok(Ok(true))
    }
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
            0 if self.0.limit() > 0 && !into.is_empty() => Err(io::ErrorKind::UnexpectedEof.into()),
            length => Ok(length),
        }
    }
}
