//! Recognises by its bytes the copy that this history stored for the delivery of a salvaged message (I7).

use super::{Result, Salvage};
use crate::limits::{BODY_PIECE_BYTES, TRACE_FIELDS_BYTES_MAX};
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_mailbox::reading::source::MessageSource;
use model::mailbox::salvage::Salvaged;
use model::mailbox::{deliver, twin};
use model::{MessageId, Read, ReadError};
use protocols_base::mime::{ReadAt, fields, read_range};
use protocols_smtp::received::RECIPIENT_FIELDS;
use std::io;

impl Salvage {
    /// What to propose for `item`, whose body is staged: only its records if the account has the message.
    pub(super) async fn examined(&self, account: &Account, mut item: Salvaged) -> Result<Vec<Salvaged>> {
        if let Salvaged::Message { message, deliveries, unexamined, .. } = &mut item
            && !unexamined.is_empty()
        {
            let (id, hash, all) = (account.id, message.body.hash, unexamined.clone());
            let look = move |rows: &dyn Read| -> std::result::Result<_, ReadError> {
                let mut left = Vec::<MessageId>::new();
                for delivery in &all {
                    // No queue can store one that has a record, so the entry need not name it.
                    left.extend((!deliver::has_delivered(rows, *delivery, id)?).then_some(*delivery));
                }
                Ok((left, twin::candidates(rows, id, &all, &hash)?))
            };
            let (left, candidates) = self.read(account.shard, look).await?;
            let (bodies, body) = (self.0.cluster.bodies(), message.body.clone());
            let known = deliveries.clone();
            let compare = move || -> io::Result<bool> {
                let own = MessageSource::of(&bodies, &body);
                for other in candidates.iter().filter(|it| it.size.abs_diff(body.size) <= TRACE_FIELDS_BYTES_MAX as u64)
                {
                    let source = MessageSource::of(&bodies, other);
                    match is_same((&mut &own, body.size), (&mut &source, other.size), &known) {
                        Ok(false) => {}
                        // A copy that is lost or damaged is none. After any other error it is tried again.
                        Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::InvalidData) => {}
                        found => return found,
                    }
                }
                Ok(false)
            };
            if blocking(compare).await?? {
                return Ok(deliveries.iter().copied().map(Salvaged::Delivery).collect());
            }
            *unexamined = left;
        }
        Ok(vec![item])
    }
}

/// Whether two messages of these sizes are equal below the fields of their deliveries, or are the report that each
/// history wrote as one of `deliveries`. What a script wrote in one of them may differ in its stamp. Blocks.
fn is_same(
    (one, size): (&mut dyn ReadAt, u64),
    (other, other_size): (&mut dyn ReadAt, u64),
    deliveries: &[MessageId],
) -> io::Result<bool> {
    let header = read_range(one, 0..size, TRACE_FIELDS_BYTES_MAX)?;
    let other_header = read_range(other, 0..other_size, TRACE_FIELDS_BYTES_MAX)?;
    if deliveries.iter().any(|delivery| is_report(&header, *delivery) && is_report(&other_header, *delivery)) {
        return Ok(true);
    }
    let (mut start, mut other_start) = (top_bytes(&header), top_bytes(&other_header));
    if let Some((own, other)) = Stamp::at(&header, start).zip(Stamp::at(&other_header, other_start))
        && own.is_like(&other, !deliveries.is_empty())
    {
        (start, other_start) = (own.end, other.end);
    }
    if size - start != other_size - other_start {
        return Ok(false);
    }
    for at in (0..size - start).step_by(BODY_PIECE_BYTES) {
        let piece = read_range(one, start + at..size, BODY_PIECE_BYTES)?;
        if piece != read_range(other, other_start + at..other_size, BODY_PIECE_BYTES)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// The first fields of a message that a script wrote: Auto-Submitted, and the Date and Message-ID of that run.
struct Stamp<'a> {
    auto_submitted: &'a [u8],
    /// The Message-ID without its node: the queue row, the account and the number in the run, with dots between.
    id: &'a str,
    /// The offset behind these fields.
    end: u64,
}

impl<'a> Stamp<'a> {
    fn at(header: &'a [u8], start: u64) -> Option<Self> {
        let mut all = fields(header.get(usize::try_from(start).ok()?..)?);
        let mut next = |name: &str| all.next().filter(|field| field.is(name));
        let (auto, date, id) = (next("Auto-Submitted")?, next("Date")?, next("Message-ID")?);
        let end = start + (auto.whole.len() + date.whole.len() + id.whole.len()) as u64;
        Some(Stamp { auto_submitted: auto.value, id: str::from_utf8(id.value).ok()?.trim().split_once('@')?.0, end })
    }

    /// Each history may have served one delivery from another row.
    fn is_like(&self, other: &Self, is_same_delivery: bool) -> bool {
        let places = self.id.split_once('.').zip(other.id.split_once('.'));
        self.auto_submitted == other.auto_submitted
            && places.is_some_and(|(own, other)| own.1 == other.1 && (is_same_delivery || own.0 == other.0))
    }
}

/// The Message-ID of a report to a local sender is its record, which is derived from its results.
fn is_report(header: &[u8], delivery: MessageId) -> bool {
    let id = fields(header).find(|field| field.name.eq_ignore_ascii_case(b"Message-ID"));
    id.is_some_and(|id| id.value.trim_ascii_start().starts_with(format!("<{}@", delivery.to_hex()).as_bytes()))
}

/// The length of the leading Return-Path, recipient's fields and verdict.
fn top_bytes(header: &[u8]) -> u64 {
    let is_ours = |name: &[u8]| {
        let mut ours = RECIPIENT_FIELDS.iter().chain(&["Return-Path", spam::field::NAME]);
        ours.any(|ours| name.eq_ignore_ascii_case(ours.as_bytes()))
    };
    fields(header).take_while(|field| is_ours(field.name)).map(|field| field.whole.len() as u64).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn are_same(one: &str, other: &str, deliveries: &[MessageId]) -> bool {
        is_same((&mut one.as_bytes(), one.len() as u64), (&mut other.as_bytes(), other.len() as u64), deliveries)
            .unwrap()
    }

    #[test]
    fn the_reports_of_one_delivery_may_differ_throughout() {
        let [delivery, another] = [1, 2].map(|random| MessageId::new(5, [random; 10]));
        let report = |id: MessageId, node| format!("Message-ID: <{}@example.org>\r\n\r\nby {node}", id.to_hex());
        assert!(are_same(&report(delivery, 1), &report(delivery, 2), &[delivery]));
        assert!(!are_same(&report(delivery, 1), &report(another, 2), &[delivery]));
        assert!(!are_same(&report(another, 1), &report(another, 2), &[delivery]));
    }

    #[test]
    fn what_a_script_wrote_for_one_delivery_may_differ_in_time_and_node() {
        let written = |second: u8, id: &str, text: &str| {
            let date = format!("Date: Fri, 1 Jan 2027 19:00:{second} +0000");
            format!("Auto-Submitted: auto-replied\r\n{date}\r\nMessage-ID: <{id}.example.org>\r\n\r\n{text}")
        };
        let (own, known) = (written(10, "a1.7.0@n1", "away"), [MessageId::new(5, [1; 10])]);
        assert!(are_same(&own, &written(20, "a1.7.0@node2", "away"), &[]));
        assert!(are_same(&own, &written(20, "b2.7.0@node2", "away"), &known));
        assert!(!are_same(&own, &written(20, "b2.7.0@node2", "away"), &[]));
        assert!(!are_same(&own, &written(20, "a1.7.1@node2", "away"), &known));
        assert!(!are_same(&own, &written(20, "a1.7.0@node2", "back"), &known));
    }

    #[test]
    fn only_the_fields_of_a_delivery_may_differ() {
        let rest = format!("Received: by us\r\nDelivered-To: list@x\r\n\r\n{}a", "x".repeat(2 * BODY_PIECE_BYTES));
        let own = format!("Return-Path: <>\r\nDelivered-To: a@x\r\n{}: no\r\n{rest}", spam::field::NAME);
        let is_twin = |rest: &str| are_same(&own, &format!("Return-Path: <>\r\n{rest}"), &[]);
        assert!(is_twin(&rest));
        for edited in [rest.replace("xa", "xb"), rest.replace("list", "team"), format!("X-A: 1\r\n{rest}")] {
            assert!(!is_twin(&edited));
        }
    }
}
