//! Which messages belong to one thread: the proposer reads their headers, and the entry carries hashes, which the rules only
//! look up (I3, [`model::mailbox::thread`]).

use crate::body::{beginning, header_in_memory};
use crate::limits::THREAD_HEADER_BYTES_MAX;
use crate::optional::Step;
use cluster::Bodies;
use cluster::runtime::blocking;
use model::mailbox::MailboxCommand;
use model::mailbox::thread::ThreadKeys;
use model::{BodyHash, BodyRef};
use protocols_base::mime::Relations;
use std::sync::Arc;
use std::{fmt, io};

/// The keys of the new messages that a command brings, in the order of [`model::Command::Threaded`]; none for other commands.
///
/// # Errors
/// When a body cannot be read.
pub async fn keys_of(bodies: &Arc<Bodies>, command: &MailboxCommand) -> io::Result<Vec<ThreadKeys>> {
    let mut keys = Vec::new();
    for body in command.new_messages() {
        keys.push(keys_of_body(bodies, body).await?);
    }
    Ok(keys)
}

async fn keys_of_body(bodies: &Arc<Bodies>, body: &BodyRef) -> io::Result<ThreadKeys> {
    if let Some(bytes) = header_in_memory(bodies, body) {
        return Ok(keys_or_none(&body.hash, &bytes));
    }
    let (bodies, hash) = (bodies.clone(), body.hash);
    blocking(move || keys_of_stored(&bodies, &hash)).await?
}

/// The keys of a message that is being delivered. Blocks.
pub fn keys_of_arriving(bodies: &Bodies, body: &BodyRef) -> io::Result<ThreadKeys> {
    match header_in_memory(bodies, body) {
        Some(bytes) => Ok(keys_or_none(&body.hash, &bytes)),
        None => keys_of_stored(bodies, &body.hash),
    }
}

/// The keys of a stored message. Blocks.
///
/// # Errors
/// When no node has its body, or when it cannot be read now.
pub fn keys_of_stored(bodies: &Bodies, hash: &BodyHash) -> io::Result<ThreadKeys> {
    beginning(&bodies.open_body(hash)?, THREAD_HEADER_BYTES_MAX).map(|header| keys_or_none(hash, &header))
}

/// A message without keys starts a thread of its own.
fn keys_or_none(hash: &BodyHash, message: &[u8]) -> ThreadKeys {
    Step::Threading.run(fmt::from_fn(|out| out.write_str(&hash.to_hex())), || keys(message)).unwrap_or_default()
}

/// The keys of a message that begins with these bytes.
fn keys(message: &[u8]) -> ThreadKeys {
    let relations = Relations::parse(message.get(..THREAD_HEADER_BYTES_MAX).unwrap_or(message));
    keys_of_relations(&relations)
}

/// The keys of a message with this base subject and these ids.
pub fn keys_of_relations(relations: &Relations) -> ThreadKeys {
    ThreadKeys::new(hash(relations.subject.as_bytes()), relations.message_ids.iter().map(|id| hash(id)))
}

/// Keys of stored messages were made by it: it never changes.
fn hash(bytes: &[u8]) -> u64 {
    blake3::hash(bytes).as_bytes().first_chunk().copied().map_or(0, u64::from_be_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_keys_of_stored_mail_stay_what_they_are() {
        let message = b"Subject: Re: Lunch\r\nMessage-ID: <2@x>\r\nIn-Reply-To: <1@x>\r\n\r\nyes\r\n";
        let hex: Vec<String> =
            keys(message).as_slice().iter().map(|key| format!("{:016x}", u64::from_be_bytes(key.0))).collect();
        assert_eq!(hex, ["00f0b4709af11f19", "19710c62df1dc1cf"]);
    }

    #[test]
    fn an_answer_shares_a_key_with_what_it_answers() {
        let shared = |one: &str, two: &str| {
            let (one, two) = (keys(one.as_bytes()), keys(two.as_bytes()));
            one.as_slice().iter().any(|key| two.as_slice().contains(key))
        };
        let first = "Subject: Lunch\r\nMessage-ID: <1@x>\r\n\r\n";
        assert!(shared(first, "Subject: AW: lunch\r\nMessage-ID: <2@x>\r\nReferences: <1@x>\r\n\r\n"));
        assert!(!shared(first, "Subject: Dinner\r\nMessage-ID: <2@x>\r\nReferences: <1@x>\r\n\r\n"));
        assert!(!shared(first, "Subject: Lunch\r\nMessage-ID: <2@x>\r\n\r\n"));
    }
}
