//! The text that tells a postmaster of spam that is held in the queue for the outside members of aliases.

use super::inert;
use super::letter::time;
use cluster::BodyReader;
use data_encoding::BASE64_MIME;
use mail_core::dkim::Source;
use mail_core::optional::Step;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::HELD_FIELD;
use model::mailbox::row::seconds;
use model::queue::row::QueueRow;
use model::queue::small_body;
use model::{GroupId, MessageId, UnixMillis};
use protocols::address::Address;
use protocols::imap::store::StoreError;
use protocols::mime::automatic::notice_header;
use spam::Excerpt;

/// A held message.
pub struct Held {
    pub shard: GroupId,
    pub id: MessageId,
    pub alias: String,
    /// Without its recipients.
    pub row: QueueRow,
}

/// Its entry in the list.
pub async fn describe_held(spam: &SpamFilter, held: Held) -> Result<String, StoreError> {
    let (bodies, Held { shard, id, alias, row }) = (spam.cluster.bodies(), held);
    let read = spam.read_shard(shard, move |from| {
        let small = small_body::of(from, id)?.map(BodyReader::from);
        let body = small.or_else(|| bodies.open_whole(&row.hash, row.size).ok());
        let excerpt = body.and_then(|body| Step::Score.run(id, || Excerpt::read(&mut Source(&body)).ok()).flatten());
        let author = excerpt.as_ref().and_then(|it| it.authors.first()).map_or(&row.sender, |it| &it.address);
        let subject = excerpt.as_ref().map_or("(the message cannot be read now)", |it| it.subject.as_str());
        let (author, alias, subject) = (inert::end(author), inert::end(&alias), inert::beginning(subject));
        let date = time(seconds(row.accepted_at));
        Ok(format!("From:    {author}\nTo:      {alias}\nSubject: {subject}\nDate:    {date}\nID:      {id}\n\n"))
    });
    read.await
}

/// The whole message, in 7 bits. `more` messages did not fit.
pub fn letter(
    to: &Address,
    (id, now): (MessageId, UnixMillis),
    entries: &str,
    more: usize,
    kept_until: UnixMillis,
) -> String {
    let mut text = format!(
        "The mail below was judged to be spam, so it was not forwarded to the remote\n\
         members of these aliases. If you do nothing, it can be deleted after\n{}.\n\n\
         Addresses and subjects were written by the senders and may be deceptive.\n\n{entries}",
        time(seconds(kept_until))
    );
    if more > 0 {
        text += &format!("{more} more did not fit. They are kept, and the next lists name them.\n\n");
    }
    text += "To send a message on, an administrator runs:\n\n    mailnode queue release ID\n\n\
             All held mail is shown by:\n\n    mailnode queue list --held\n";
    let text = text.replace('\n', "\r\n");
    let (encoding, text) =
        if text.is_ascii() { ("7bit", text) } else { ("base64", BASE64_MIME.encode(text.as_bytes())) };
    let domain = idna::domain_to_ascii(to.domain()).unwrap_or_default();
    let header = notice_header(&domain, Some(to), "Spam that was not forwarded", id, now);
    let header = format!("{header}{HELD_FIELD}: list\r\n");
    format!("{header}Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n{text}")
}
