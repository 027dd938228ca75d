//! Reads what the digest needs from the body of a message. Every function here blocks.

use super::{doubt, inert};
use crate::limits::spam::learning::HEAD_BYTES_MAX;
use cluster::Cluster;
use mail_core::body::beginning;
use mail_core::dkim::Source;
use mail_core::optional::Step;
use mail_junk::spam::sender::Sender;
use mail_junk::spam::{SpamFilter, message_key};
use model::AccountId;
use model::directory::spam::{Label, learned};
use model::mailbox::row::MessageRow;
use spam::Excerpt;
use std::io;

/// How a message is shown to its owner. Both texts are inert.
pub struct Summary {
    pub from: String,
    pub subject: String,
}

/// A message that cannot be read now is doubtful.
pub fn is_doubtful_junk(spam: &SpamFilter, account: AccountId, row: &MessageRow) -> bool {
    let body = spam.node.cluster.bodies().open_whole(&row.hash, row.size);
    let Ok(head) = body.and_then(|body| beginning(&body, HEAD_BYTES_MAX)) else { return true };
    let was_marked = || {
        let Some((excerpt, _)) = read_junk(&spam.node.cluster, row) else { return false };
        let sample = spam.node.directory.with_rows(|rows| learned(rows, Some(account), message_key(&excerpt)));
        matches!(sample, Ok(Some(sample)) if sample.label == Label::Spam)
    };
    doubt::is_doubtful(&head, row.saved_at != row.internal_date, was_marked)
}

pub fn summarise_junk(cluster: &Cluster, row: &MessageRow) -> Summary {
    let Some((excerpt, head)) = read_junk(cluster, row) else {
        return Summary { from: "(unknown)".to_owned(), subject: "(the message cannot be read now)".to_owned() };
    };
    let author = excerpt.authors.first().map_or("(nobody)".to_owned(), |author| {
        let name = inert::beginning(&author.name.replace(['<', '>'], " "));
        format!("{name} <{}>", inert::end(&author.address)).trim_start().to_owned()
    });
    // A forged name must not gain credit from the server's own mail.
    let warning = if Sender::of_stored(&excerpt, &head).is_authenticated { "" } else { " (not verified)" };
    Summary { from: author + warning, subject: inert::beginning(&excerpt.subject) }
}

fn read_junk(cluster: &Cluster, row: &MessageRow) -> Option<(Excerpt, Vec<u8>)> {
    let read = || -> io::Result<(Excerpt, Vec<u8>)> {
        let body = cluster.bodies().open_whole(&row.hash, row.size)?;
        Ok((Excerpt::read(&mut Source(&body))?, beginning(&body, HEAD_BYTES_MAX)?))
    };
    let read = Step::Score.run(row.hash.to_hex(), read)?;
    read.inspect_err(|error| tracing::info!(%error, hash = row.hash.to_hex(), "failed to read junk")).ok()
}
