//! Reads the headers of retained messages. One that cannot be read is still listed and restored (I16). Blocks.

use super::filter::Found;
use crate::limits::THREAD_HEADER_BYTES_MAX;
use crate::limits::undelete::LISTED_CHARACTERS_MAX;
use cluster::Bodies;
use mail_api::undelete::DeletedMessage;
use mail_core::body::beginning;
use mail_core::optional::Step;
use mail_core::threads::keys_of_stored;
use mail_core::time::rfc3339;
use model::mailbox::retained::Retained;
use model::mailbox::thread::ThreadKeys;
use model::{BodyHash, MessageId};
use protocols::mime::{Envelope, header_in_utf8};
use std::io;

/// The items as `MailboxCommand::Undelete` names them.
pub fn thread_keys(bodies: &Bodies, found: &Found) -> Vec<(MessageId, ThreadKeys)> {
    let keys = |id, item: &Retained| {
        keys_of_stored(bodies, &item.message()?.hash).map_err(|error| Step::Threading.report_failure(id, error)).ok()
    };
    found.items.iter().map(|(id, item)| (*id, keys(id, item).unwrap_or_default())).collect()
}

/// The messages among the items.
pub fn describe(bodies: &Bodies, found: &Found) -> Vec<DeletedMessage> {
    let describe = |(id, item): &(MessageId, Retained)| {
        let (message, folder) = (item.message()?, item.origin.as_ref()?.name.clone());
        let read = Step::Preview.run(id, || author_and_subject(bodies, &message.hash));
        let read = read.and_then(|read| read.map_err(|error| Step::Preview.report_failure(id, error)).ok());
        let [from, subject] = read.unwrap_or_default();
        Some(DeletedMessage {
            id: id.to_hex(),
            deleted: rfc3339(id.millis()),
            folder,
            size: message.size,
            from,
            subject,
        })
    };
    found.items.iter().filter_map(describe).collect()
}

fn author_and_subject(bodies: &Bodies, hash: &BodyHash) -> io::Result<[String; 2]> {
    let header = beginning(&bodies.open_body(hash)?, THREAD_HEADER_BYTES_MAX)?;
    let envelope = Envelope::parse(&header_in_utf8(&header));
    let author = envelope.from.first().and_then(|from| from.decoded_name().or_else(|| from.address()));
    let cut = |text: Option<String>| text.unwrap_or_default().chars().take(LISTED_CHARACTERS_MAX).collect();
    Ok([author, envelope.decoded_subject()].map(cut))
}
