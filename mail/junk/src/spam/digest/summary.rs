//! Reads what the digest needs from the body of a message. Every function here blocks.

use super::{doubt, inert};
use crate::limits::spam::learning::HEAD_BYTES_MAX;
use crate::spam::sender::Sender;
use crate::spam::{SpamFilter, message_key};
use mail_core::body::beginning;
use mail_core::dkim::Source;
use mail_core::optional::Step;
use model::AccountId;
use model::directory::spam::{Label, learned};
use model::mailbox::row::MessageRow;
use spam::Excerpt;
use std::io;

/// How a message is shown to its owner. Both texts are inert.
pub(super) struct Summary {
    pub from: String,
    pub subject: String,
}

impl SpamFilter {
    /// A message that cannot be read now is doubtful.
    pub fn is_doubtful_junk(&self, account: AccountId, row: &MessageRow) -> bool {
        let body = self.cluster.bodies().open_whole(&row.hash, row.size);
        let Ok(head) = body.and_then(|body| beginning(&body, HEAD_BYTES_MAX)) else { return true };
        let was_marked = || {
            let Some((excerpt, _)) = self.read_junk(row) else { return false };
            let sample = self.directory.with_rows(|rows| learned(rows, Some(account), message_key(&excerpt)));
            matches!(sample, Ok(Some(sample)) if sample.label == Label::Spam)
        };
        doubt::is_doubtful(&head, row.saved_at != row.internal_date, was_marked)
    }

    pub(super) fn summarise_junk(&self, row: &MessageRow) -> Summary {
        let Some((excerpt, head)) = self.read_junk(row) else {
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

    fn read_junk(&self, row: &MessageRow) -> Option<(Excerpt, Vec<u8>)> {
        let read = || -> io::Result<(Excerpt, Vec<u8>)> {
            let body = self.cluster.bodies().open_whole(&row.hash, row.size)?;
            Ok((Excerpt::read(&mut Source(&body))?, beginning(&body, HEAD_BYTES_MAX)?))
        };
        let read = Step::Score.run(row.hash.to_hex(), read)?;
        read.inspect_err(|error| tracing::info!(%error, hash = row.hash.to_hex(), "failed to read junk")).ok()
    }
}
