//! Recognises by its bytes the copy that this history stored for the delivery of a salvaged message (I7).

use super::{Result, Salvage};
use crate::accounts::Account;
use crate::limits::{BODY_PIECE_BYTES, TRACE_FIELDS_BYTES_MAX};
use crate::mailbox::source::MessageSource;
use cluster::runtime::blocking;
use model::mailbox::salvage::Salvaged;
use model::mailbox::twin;
use model::{MessageId, Read, ReadError};
use protocols::mime::{ReadAt, fields, read_range};
use protocols::smtp::received::RECIPIENT_FIELDS;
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
                    left.extend((!twin::is_stored(rows, id, *delivery)?).then_some(*delivery));
                }
                Ok((left, twin::candidates(rows, id, &all, &hash)?))
            };
            let (left, candidates) = self.read(account.shard, look).await?;
            let (bodies, body) = (self.0.cluster.bodies(), message.body.clone());
            let compare = move || -> io::Result<bool> {
                let own = MessageSource::of(&bodies, &body);
                for other in candidates.iter().filter(|it| it.size.abs_diff(body.size) <= TRACE_FIELDS_BYTES_MAX as u64)
                {
                    match is_same(&mut &own, body.size, &mut &MessageSource::of(&bodies, other), other.size) {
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

/// Whether two messages of these sizes are equal below the fields of their deliveries. Blocks.
fn is_same(one: &mut dyn ReadAt, size: u64, other: &mut dyn ReadAt, other_size: u64) -> io::Result<bool> {
    let start = top_bytes(&read_range(one, 0..size, TRACE_FIELDS_BYTES_MAX)?);
    let other_start = top_bytes(&read_range(other, 0..other_size, TRACE_FIELDS_BYTES_MAX)?);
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

    #[test]
    fn only_the_fields_of_a_delivery_may_differ() {
        let rest = format!("Received: by us\r\nDelivered-To: list@x\r\n\r\n{}a", "x".repeat(2 * BODY_PIECE_BYTES));
        let own = format!("Return-Path: <>\r\nDelivered-To: a@x\r\n{}: no\r\n{rest}", spam::field::NAME);
        let is_twin = |rest: &str| {
            let other = format!("Return-Path: <>\r\n{rest}");
            is_same(&mut own.as_bytes(), own.len() as u64, &mut other.as_bytes(), other.len() as u64).unwrap()
        };
        assert!(is_twin(&rest));
        for edited in [rest.replace("xa", "xb"), rest.replace("list", "team"), format!("X-A: 1\r\n{rest}")] {
            assert!(!is_twin(&edited));
        }
    }
}
