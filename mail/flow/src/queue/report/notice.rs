//! Composes the reports that a plan asks for and stages their bytes: each becomes a queue message from the null sender.
//! It does not decide who is told.

use crate::delivery::from_nobody;
use crate::limits::queue::{RETURNED_BYTES_MAX, RETURNED_HEADER_BYTES_MAX};
use crate::queue::plan::{Notice, NoticeKind};
use crate::queue::result::{RecipientResult, Verdict};
use crate::recipients::ARCHIVE_COPY;
use cluster::{Bodies, BodyReader};
use mail_core::body::beginning;
use mail_core::directory::Directory;
use mail_core::dkim::{fallback_domain, local_domain_above};
use mail_core::ids;
use mail_core::retry::Retry;
use model::queue::NewQueued;
use model::queue::deliver_by::DeliverBy;
use model::queue::row::{Content, Notify, Progress, QueueRecipient, QueueRow};
use model::{BodyRef, MessageId, ReadError, UnixMillis};
use protocols_base::address::Address;
use protocols_smtp::bounce::{self, Action, Bounce, Original, RecipientStatus, Report};
use protocols_smtp::header_peek::HeaderPeek;
use protocols_smtp::{Body, OriginalRecipient, Recipient};
use std::io;
use std::sync::Arc;

/// What a report is made from.
pub struct Occasion<'a> {
    /// This node's name.
    pub hostname: &'a str,
    /// The domain of the report's author: [`author_domain`].
    pub domain: &'a str,
    /// The message reported on.
    pub row: &'a QueueRow,
    /// Until when it was to be delivered, if its sender said so.
    pub by: Option<DeliverBy>,
    /// Its bytes.
    pub body: &'a BodyReader,
    /// Whether the sender's mailbox is in this cluster: then the report gets its Return-Path here.
    pub sender_is_local: bool,
    /// The time.
    pub now: UnixMillis,
    /// How long the report itself is tried.
    pub retry: Retry,
}

/// Makes the queue message of a report, given with the id of its record. Blocks on the disk: not for an async worker.
///
/// # Errors
/// When the original cannot be read or the report cannot be staged. `Ok(None)` when there is nobody to tell.
pub fn compose(
    bodies: &Arc<Bodies>,
    occasion: &Occasion<'_>,
    (notice, record): (&Notice, MessageId),
) -> io::Result<Option<NewQueued>> {
    let row = occasion.row;
    // RFC 3461 section 4.3: the whole message only for failures, and only when it was asked for.
    let whole = notice.kind == NoticeKind::Failed
        && row.dsn.return_full == Some(true)
        && row.size <= RETURNED_BYTES_MAX as u64
        && !row.content.binary;
    let original = if whole { beginning(occasion.body, RETURNED_BYTES_MAX)? } else { header(occasion.body)? };
    compose_quoting(bodies, occasion, (notice, record), original, whole)
}

/// As [`compose`]. The report returns `original`: the `whole` message, or else a header section.
pub(in crate::queue) fn compose_quoting(
    bodies: &Arc<Bodies>,
    occasion: &Occasion<'_>,
    (notice, record): (&Notice, MessageId),
    original: Vec<u8>,
    whole: bool,
) -> io::Result<Option<NewQueued>> {
    let row = occasion.row;
    let Ok(to) = Address::parse(&row.sender) else { return Ok(None) };
    let message = ids::operation(occasion.now);
    let requires_tls = row.dsn.return_full == Some(false) && requires_tls(&original);
    // A salvage knows the other history's report by its Message-ID, which therefore must not name this node (I7).
    // The author's domain may do so.
    let (unique, domain) = match occasion.sender_is_local {
        true => (record.to_hex(), to.domain()),
        false => (message.to_hex(), occasion.hostname),
    };
    let id = (unique.as_str(), domain);
    let bounce = report(occasion, notice, (&to, id, requires_tls), (!whole).then_some(&original));
    let body = stage(bodies, occasion, &bounce, whole.then_some(&original))?;
    let content = Content {
        eight_bit: bounce.body != Body::SevenBit,
        binary: bounce.body == Body::Binary,
        smtp_utf8: bounce.smtputf8,
    };
    let mut row = from_nobody(row.sender.clone(), &body, content, occasion.now, occasion.retry.lifetime_ms);
    row.dsn.return_full = requires_tls.then_some(false);
    Ok(Some(NewQueued { message, body, row }))
}

/// The domain that a report on this message is from, in A-labels. It must be at or below a local domain, whose keys then sign the report:
/// the host name, else the local domain that the message came from or went to, else any. May read all domains: not for an async worker.
///
/// # Errors
/// When the directory cannot be read.
pub fn author_domain(directory: &Directory, hostname: &str, row: &QueueRow) -> Result<String, ReadError> {
    if local_domain_above(directory, hostname)?.is_some() {
        return Ok(hostname.to_owned());
    }
    // The sender must not learn the domain of an archive copy.
    let reported = row.recipients.iter().filter(|to| to.notify.success || to.notify.failure || to.notify.delay);
    let recipients = reported.filter(|to| to.progress.is_pending()).flat_map(|to| {
        // By ORCPT a sender could choose the domain of another tenant. A waiting copy does not record RCPT.
        let original = to.original.as_deref().filter(|_| !matches!(to.progress, Progress::PendingHandover(_)));
        to.progress.via().or(original).into_iter().chain([to.address.as_str()])
    });
    let addresses = std::iter::once(row.sender.as_str()).chain(recipients);
    for (_, domain) in addresses.filter_map(|address| address.rsplit_once('@')) {
        if let Some(domain) = local_domain_above(directory, domain)? {
            return Ok(domain);
        }
    }
    Ok(fallback_domain(directory)?.unwrap_or_else(|| hostname.to_owned()))
}

fn requires_tls(header: &[u8]) -> bool {
    let mut peek = HeaderPeek::new();
    peek.feed(header);
    peek.facts().requires_tls
}

fn report(
    occasion: &Occasion<'_>,
    notice: &Notice,
    (to, id, requires_tls): (&Address, (&str, &str), bool),
    header: Option<&Vec<u8>>,
) -> Bounce {
    let row = occasion.row;
    let recipients: Vec<(Recipient, &RecipientResult)> = notice
        .results
        .iter()
        .filter_map(|result| Some((envelope_recipient(row.recipients.get(result.recipient as usize)?)?, result)))
        .collect();
    let statuses: Vec<RecipientStatus<'_>> =
        recipients.iter().map(|(recipient, result)| status(occasion, notice.kind, recipient, result)).collect();
    let body = body_of(row);
    let random = model::hex::encode(&ids::random::<12>());
    bounce::compose(&Report {
        hostname: occasion.hostname,
        domain: occasion.domain,
        to,
        envelope_id: row.dsn.envelope_id.as_deref(),
        arrival: Some(seconds(row.accepted_at)),
        deliver_by: occasion.by.map(|by| seconds(by.at)),
        recipients: &statuses,
        original: header.map_or(Original::Full { body }, |header| Original::Headers(header)),
        smtputf8: row.content.smtp_utf8,
        requires_tls,
        time: seconds(occasion.now),
        id,
        boundary: &random,
    })
}

fn status<'a>(
    occasion: &Occasion<'_>,
    kind: NoticeKind,
    recipient: &'a Recipient,
    result: &'a RecipientResult,
) -> RecipientStatus<'a> {
    let action = match (kind, result.verdict) {
        (NoticeKind::Failed, _) => Action::Failed,
        (NoticeKind::Delayed, _) => Action::Delayed,
        (NoticeKind::Succeeded, Verdict::Delivered) => Action::Delivered,
        (NoticeKind::Succeeded, _) => Action::Relayed,
    };
    RecipientStatus {
        recipient,
        action,
        status: result.status(),
        remote_host: result.host.as_deref(),
        reply: Some(&result.reply),
        last_attempt: Some(seconds(occasion.now)),
        retry_until: (kind == NoticeKind::Delayed).then(|| seconds(occasion.row.expires_at)),
    }
}

/// A recipient of a row as the SMTP types have it; `None` for an address that cannot be one.
pub fn envelope_recipient(kept: &QueueRecipient) -> Option<Recipient> {
    let original = kept.original.as_ref().and_then(|original| original.split_once(';'));
    // The mark of an archive copy stays in the row. An archive that is an alias is reported like any other.
    let original = match original {
        Some((ARCHIVE_COPY, archive)) if archive == kept.address => None,
        Some((ARCHIVE_COPY, archive)) => Some((if archive.is_ascii() { "rfc822" } else { "utf-8" }, archive)),
        original => original,
    };
    let original = original.map(|(address_type, address)| OriginalRecipient {
        address_type: address_type.to_owned(),
        address: address.to_owned(),
    });
    let Notify { success, failure, delay } = kept.notify;
    // The default is not said: hosts may have another one for delays.
    let notify = (kept.notify != Notify::default()).then_some(protocols_smtp::Notify { success, failure, delay });
    // The directory keeps local parts without quotes.
    let (local, domain) = kept.address.rsplit_once('@')?;
    let address = Address::parse(&kept.address).or_else(|_| Address::from_parts(local, domain)).ok()?;
    Some(Recipient { address, notify, original })
}

/// What the content of a queue message is.
pub fn body_of(row: &QueueRow) -> Body {
    match (row.content.binary, row.content.eight_bit) {
        (true, _) => Body::Binary,
        (false, true) => Body::EightBit,
        (false, false) => Body::SevenBit,
    }
}

fn stage(
    bodies: &Arc<Bodies>,
    occasion: &Occasion<'_>,
    bounce: &Bounce,
    original: Option<&Vec<u8>>,
) -> io::Result<BodyRef> {
    let mut staged = bodies.stage();
    if occasion.sender_is_local {
        staged.write(b"Return-Path: <>\r\n")?;
    }
    staged.write(&bounce.before)?;
    if let Some(original) = original {
        staged.write(original)?;
    }
    staged.write(&bounce.after)?;
    staged.finish()
}

/// The header section of a body with its empty line, cut to its bound at a line's end.
fn header(body: &BodyReader) -> io::Result<Vec<u8>> {
    let mut bytes = beginning(body, RETURNED_HEADER_BYTES_MAX)?;
    let end = bytes.windows(4).position(|four| four == b"\r\n\r\n").map(|at| at + 4);
    let end = end.or_else(|| bytes.windows(2).rposition(|two| two == b"\r\n").map(|at| at + 2));
    bytes.truncate(end.unwrap_or(bytes.len()));
    Ok(bytes)
}

fn seconds(at: UnixMillis) -> i64 {
    i64::try_from(at / 1000).unwrap_or(i64::MAX)
}
